//! Keys, whether they come from a terminal, a script or another view.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyCode {
    Char(char),
    F(u8),
    Enter,
    Esc,
    Tab,
    Backspace,
    Delete,
    Insert,
    Up,
    Down,
    Left,
    Right,
    PageUp,
    PageDown,
    Home,
    End,
    /// No screen uses this key.
    Other,
}

impl KeyCode {
    pub fn as_char(self) -> Option<char> {
        match self {
            KeyCode::Char(character) => Some(character),
            _ => None,
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyEventKind {
    Press,
    Repeat,
    Release,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeyEvent {
    pub code: KeyCode,
    /// Ctrl is held. No other modifier means anything to a screen.
    pub is_control: bool,
    pub kind: KeyEventKind,
}

impl KeyEvent {
    /// The character is pressed together with Ctrl.
    pub fn control(character: char) -> KeyEvent {
        KeyEvent { is_control: true, ..KeyCode::Char(character).into() }
    }
}

impl From<KeyCode> for KeyEvent {
    fn from(code: KeyCode) -> KeyEvent {
        KeyEvent { code, is_control: false, kind: KeyEventKind::Press }
    }
}

/// Keys with the time they were pressed, for a screen without a terminal.
pub type TimedKey = (KeyEvent, std::time::Instant);
