//! Reads the events of the process's terminal, and translates its keys.

use std::io;
use std::time::Instant;

use crossterm::event::{self, Event, EventStream, KeyModifiers};
use futures_util::stream::{self, StreamExt};

use crate::input::{InputEvent, InputStream};
use crate::key::{KeyCode, KeyEvent, KeyEventKind};

/// Longer than any code.
const EVENTS_AT_ONCE_MAX: usize = 512;

/// Events that wait together get one time, so a stall of this process while it reads them does not split a scan.
pub fn terminal_events() -> InputStream {
    let stamp = |waiting: Vec<io::Result<Event>>| {
        let now = Instant::now();
        stream::iter(waiting.into_iter().filter_map(move |event| heard(event, now)))
    };
    EventStream::new().ready_chunks(EVENTS_AT_ONCE_MAX).flat_map(stamp).boxed_local()
}

/// Keeps key and resize events, and drops the rest.
fn heard(event: io::Result<Event>, at: Instant) -> Option<io::Result<InputEvent>> {
    match event {
        Ok(Event::Key(key)) => Some(Ok(InputEvent::Key(translate(key), at))),
        Ok(Event::Resize(..)) => Some(Ok(InputEvent::Resized)),
        Ok(Event::FocusGained | Event::FocusLost | Event::Mouse(_) | Event::Paste(_)) => None,
        Err(error) => Some(Err(error)),
    }
}

fn translate(key: event::KeyEvent) -> KeyEvent {
    let code = match key.code {
        event::KeyCode::Char(character) => KeyCode::Char(character),
        event::KeyCode::F(number) => KeyCode::F(number),
        event::KeyCode::Enter => KeyCode::Enter,
        event::KeyCode::Esc => KeyCode::Esc,
        event::KeyCode::Tab => KeyCode::Tab,
        event::KeyCode::Backspace => KeyCode::Backspace,
        event::KeyCode::Delete => KeyCode::Delete,
        event::KeyCode::Insert => KeyCode::Insert,
        event::KeyCode::Up => KeyCode::Up,
        event::KeyCode::Down => KeyCode::Down,
        event::KeyCode::Left => KeyCode::Left,
        event::KeyCode::Right => KeyCode::Right,
        event::KeyCode::PageUp => KeyCode::PageUp,
        event::KeyCode::PageDown => KeyCode::PageDown,
        event::KeyCode::Home => KeyCode::Home,
        event::KeyCode::End => KeyCode::End,
        _ => KeyCode::Other,
    };
    let kind = match key.kind {
        event::KeyEventKind::Press => KeyEventKind::Press,
        event::KeyEventKind::Repeat => KeyEventKind::Repeat,
        event::KeyEventKind::Release => KeyEventKind::Release,
    };
    KeyEvent { code, is_control: key.modifiers.contains(KeyModifiers::CONTROL), kind }
}
