//! Draws a view-model. The layout is the same on every screen: the last line and the total never move, and a refusal
//! has its own line, so that it displaces nothing. A taller terminal shows more of the receipt.

mod dialog;
mod digits;
mod figures;
mod panes;
mod table;
mod venue;

use ratatui::Frame;
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect, Size};
use ratatui::style::{Color, Modifier, Style};
use ratatui::symbols::border;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Clear, Paragraph, Widget, Wrap};

use super::model::{FrameMode, LightModel, MessageKind, Overlay, Prompt, ScreenMessage, ViewModel};

/// The smallest supported size: the default window of a terminal.
pub const WIDTH_MIN: u16 = 80;
pub const HEIGHT_MIN: u16 = 24;

/// From this window width on, the quick keys and the other keys are shown beside the receipt, in a panel.
const PANEL_FROM: u16 = 100;
const PANEL_WIDTH: u16 = 25;

/// From this window size on, the last line and the total are twice as high.
const LARGE_FROM: Size = Size::new(120, 38);

/// Rows under the receipt besides the figures: three rules, message, input, status and the border.
const FIXED_ROWS: u16 = 7;

/// Text is in the terminal's own colour, the only one that is readable on both dark and light backgrounds.
pub(super) const QUIET: Style = Style::new().fg(Color::Reset);
pub(super) const STRONG: Style = QUIET.add_modifier(Modifier::BOLD);

/// Where the parts are. Columns inside keep one cell free at each border.
struct ScreenAreas {
    table: Rect,
    first_rule: u16,
    last: Rect,
    total: Rect,
    second_rule: u16,
    message: Rect,
    prompt: Rect,
    third_rule: u16,
    status: Rect,
}

impl ScreenAreas {
    fn of(area: Rect) -> ScreenAreas {
        let row = |y, height| Rect { x: area.x + 2, y, width: area.width - 4, height };
        let large = area.width >= LARGE_FROM.width && area.height >= LARGE_FROM.height;
        let (last_rows, total_rows) = if large { (6, 10) } else { (3, 5) };
        let first_rule = area.bottom() - FIXED_ROWS - last_rows - total_rows;
        let last = row(first_rule + 1, last_rows);
        let total = row(last.bottom(), total_rows);
        let second_rule = total.bottom();
        ScreenAreas {
            table: row(area.y + 1, first_rule - area.y - 1),
            first_rule,
            last,
            total,
            second_rule,
            message: row(second_rule + 1, 1),
            prompt: row(second_rule + 2, 1),
            third_rule: second_rule + 3,
            status: row(second_rule + 4, 1),
        }
    }
}

pub fn draw(model: &ViewModel, frame: &mut Frame<'_>) {
    let area = frame.area();
    if area.width < WIDTH_MIN || area.height < HEIGHT_MIN {
        let warning = Paragraph::new(model.too_small.as_str()).style(STRONG).wrap(Wrap { trim: true });
        return frame.render_widget(warning, area);
    }

    let areas = ScreenAreas::of(area);
    let buffer = frame.buffer_mut();
    draw_frame(model, area, &areas, buffer);
    let overlay_area = Rect { y: area.y + 1, height: areas.second_rule - area.y - 1, ..areas.table };
    match &model.cover {
        Some(Overlay::Panes(pair)) => panes::draw(pair, overlay_area, buffer),
        Some(Overlay::List(list)) => panes::pane(list, overlay_area, buffer),
        Some(Overlay::Hall { pane, lines, cursor }) => venue::hall(pane, lines, *cursor, overlay_area, buffer),
        Some(Overlay::Answer(tone, lines)) => venue::answer(*tone, lines, overlay_area, buffer),
        None => draw_receipt(model, area, &areas, buffer),
    }

    draw_status(model, areas.status, buffer);
    let mut cursor = draw_prompt(&model.prompt, areas.prompt, buffer);
    if let Some(dialog) = &model.dialog {
        cursor = dialog::draw(dialog, overlay_area, buffer);
    }
    if let Some(message) = &model.message {
        // A box leaves the total in sight, unless the place above it is taken by a dialog.
        let box_end = if model.dialog.is_some() || model.cover.is_some() { areas.second_rule } else { areas.total.y };
        draw_message(message, areas.message, box_end, buffer);
    }
    if let Some(cursor) = cursor {
        frame.set_cursor_position(cursor);
    }
}

fn draw_receipt(model: &ViewModel, area: Rect, areas: &ScreenAreas, buffer: &mut Buffer) {
    let panel = if area.width >= PANEL_FROM { PANEL_WIDTH } else { 0 };
    let receipt = Rect { width: areas.table.width - panel, ..areas.table };
    table::draw(&model.table, receipt, buffer);
    if panel > 0 {
        draw_panel(model, Rect { x: receipt.right(), width: panel, ..areas.table }, buffer);
    }
    figures::last(&model.last, model.change.as_ref(), areas.last, buffer);
    figures::total(&model.total, areas.total, buffer);
}

fn draw_frame(model: &ViewModel, area: Rect, areas: &ScreenAreas, buffer: &mut Buffer) {
    let (set, [left, right]) = match model.mood {
        FrameMode::Sale => (border::PLAIN, ["├", "┤"]),
        FrameMode::Return => (border::DOUBLE, ["╟", "╢"]),
        FrameMode::Training => (border::QUADRANT_OUTSIDE, ["▌", "▐"]),
        FrameMode::Stopped => (border::THICK, ["┠", "┨"]),
    };
    let style = Style::new().fg(colours(model.mood).accent);
    let document = format!(" {} ", model.document);
    let room = area.width.saturating_sub(4 + width(&document));
    let place = cut(&format!(" {} ", model.place), room);
    Block::bordered()
        .border_set(set)
        .border_style(style)
        .title_top(Line::from(Span::styled(place, STRONG)))
        .title_top(Line::from(Span::styled(document, QUIET)).right_aligned())
        .title_bottom(key_hints(model, area.width - 2))
        .render(area, buffer);

    // An overlay covers the first rule.
    let covered_rules = usize::from(model.cover.is_some());
    for y in [areas.first_rule, areas.second_rule, areas.third_rule].into_iter().skip(covered_rules) {
        let line = rule_text(&model.training, area.width - 2);
        buffer.set_string(area.x, y, format!("{left}{line}{right}"), style);
    }
    if let Some(banner) = &model.banner {
        let text = cut(&format!(" {banner} "), areas.status.width);
        buffer.set_string(areas.status.x, areas.third_rule, text, Style::new().fg(Color::Black).bg(Color::Yellow));
    }
}

/// A rule across the frame; in training it repeats the word for training.
fn rule_text(training: &str, columns: u16) -> String {
    let plain = "─".repeat(usize::from(columns));
    if training.is_empty() {
        return plain;
    }
    let piece = format!("── {training} ──");
    let words = piece.repeat(usize::from(columns / width(&piece).max(1)));
    let rest = columns.saturating_sub(width(&words));
    words + &"─".repeat(usize::from(rest))
}

/// Lists as many keys as fit; the first are the most needed.
fn key_hints(model: &ViewModel, room: u16) -> Line<'static> {
    let mut spans = vec![Span::raw(" ")];
    let mut used = 1;
    for (key, word) in &model.keys {
        used += width(key) + width(word) + 4;
        if used > room {
            break;
        }
        spans.extend([Span::styled(key.clone(), STRONG), Span::styled(format!(" {word}   "), QUIET)]);
    }
    if let Some(last) = spans.last_mut() {
        *last = Span::styled(last.content.trim_end().to_owned() + " ", last.style);
    }
    Line::from(spans)
}

/// The keys beside the receipt: what to press, and the label.
fn draw_panel(model: &ViewModel, area: Rect, buffer: &mut Buffer) {
    const KEY: u16 = 4;
    let inside = Rect { x: area.x + 3, width: area.width - 3, ..area };
    for y in area.top()..area.bottom() {
        buffer.set_string(area.x + 1, y, "│", QUIET);
    }
    for (y, (key, label)) in (inside.y..inside.bottom()).zip(&model.panel) {
        let from = KEY.max(width(key) + 1);
        buffer.set_string(inside.x, y, key, STRONG);
        buffer.set_string(inside.x + from, y, cut(label, inside.width.saturating_sub(from)), QUIET);
    }
}

/// A text that is too long for the line goes into a box that ends above row `box_end`.
fn draw_message(message: &ScreenMessage, area: Rect, box_end: u16, buffer: &mut Buffer) {
    let (mark, style) = match message.kind {
        MessageKind::Refusal => ("!", Style::new().fg(Color::White).bg(Color::Red).add_modifier(Modifier::BOLD)),
        MessageKind::Notice => ("✓", Style::new().fg(Color::Green).add_modifier(Modifier::BOLD)),
    };
    if message.kind == MessageKind::Refusal {
        buffer.set_style(area, style);
    }
    let room = area.width.saturating_sub(width(&message.way_out) + 2);
    put_right(&message.way_out, area, 0, style, buffer);
    let line = format!("{mark} {}", message.text);
    if !line.contains('\n') && width(&line) <= room {
        return buffer.set_string(area.x, area.y, line, style);
    }

    buffer.set_string(area.x, area.y, format!("{mark} ▴"), style);
    let rows: Vec<String> = message.text.lines().flat_map(|text| wrap(text, area.width - 4)).collect();
    let height = u16::try_from(rows.len() + 2).unwrap_or(u16::MAX).min(box_end - 1);
    let place = Rect { y: box_end - height, height, ..area };
    Clear.render(place, buffer);
    Block::bordered().style(style).render(place, buffer);
    for (y, row) in (place.y + 1..place.bottom() - 1).zip(rows) {
        buffer.set_string(place.x + 2, y, row, style);
    }
}

/// `text` broken at spaces into rows of at most `room` columns.
fn wrap(text: &str, room: u16) -> Vec<String> {
    let mut rows: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        match rows.last_mut().filter(|row| width(row).saturating_add(width(word)) < room) {
            Some(row) => *row = format!("{row} {word}"),
            None => rows.push(cut(word, room)),
        }
    }
    rows
}

/// Draws the input line. Returns the cursor position if the line is active.
fn draw_prompt(prompt: &Prompt, area: Rect, buffer: &mut Buffer) -> Option<Position> {
    buffer.set_string(area.x, area.y, "▸", STRONG);
    let room = area.width.saturating_sub(3 + width(&prompt.busy));
    let text = cut_front(&prompt.text, room.saturating_sub(1));
    if text.is_empty() {
        buffer.set_string(
            area.x + 3,
            area.y,
            cut(&prompt.hint, room.saturating_sub(1)),
            QUIET.add_modifier(Modifier::DIM),
        );
    }
    buffer.set_string(area.x + 2, area.y, &text, STRONG);
    put_right(&prompt.busy, area, 0, STRONG, buffer);
    let cursor = Position { x: area.x + 2 + width(&text), y: area.y };
    prompt.active.then_some(cursor)
}

struct ModeColours {
    accent: Color,
    /// Text on the accent has this colour.
    text: Color,
}

fn colours(mood: FrameMode) -> ModeColours {
    match mood {
        FrameMode::Sale => ModeColours { accent: Color::Cyan, text: Color::Black },
        FrameMode::Return => ModeColours { accent: Color::Yellow, text: Color::Black },
        FrameMode::Training => ModeColours { accent: Color::Magenta, text: Color::White },
        FrameMode::Stopped => ModeColours { accent: Color::Red, text: Color::White },
    }
}

fn draw_status(model: &ViewModel, area: Rect, buffer: &mut Buffer) {
    let colours = colours(model.mood);
    let badge = Style::new().fg(colours.text).bg(colours.accent);
    let mode = format!(" {} ", model.mode);
    let room = area.width.saturating_sub(width(&model.unsent) + 1);
    let details = fitted_details(&model.lights, room.saturating_sub(width(&mode)));

    let mut spans = vec![Span::styled(mode, badge.add_modifier(Modifier::BOLD))];
    for (light, detail) in model.lights.iter().zip(details) {
        let (shape, style) = match light.works {
            Some(true) => ("●", Style::new().fg(Color::Green)),
            Some(false) => ("○", Style::new().fg(Color::Red).add_modifier(Modifier::BOLD)),
            None => ("○", QUIET),
        };
        spans.push(Span::raw(format!("  {} ", light.word)));
        spans.push(Span::styled(shape, style));
        if !detail.is_empty() {
            spans.push(Span::styled(format!(" {detail}"), style));
        }
    }
    buffer.set_line(area.x, area.y, &Line::from(spans), room);
    put_right(&model.unsent, area, 0, Style::new(), buffer);
}

/// The texts after the status lights. The longest is shortened until all lights fit.
fn fitted_details(lights: &[LightModel], room: u16) -> Vec<String> {
    let mut details: Vec<String> = lights.iter().map(|light| light.detail.clone()).collect();
    let shapes: u16 = lights.iter().map(|light| width(&light.word) + 4).sum();
    while shapes + details.iter().map(|detail| width(detail) + 1).sum::<u16>() > room {
        let Some(longest) = details.iter_mut().max_by_key(|detail| width(detail)) else { break };
        match width(longest) {
            0 => break,
            1 | 2 => longest.clear(),
            columns => *longest = cut(longest, columns - 1),
        }
    }
    details
}

/// Columns of `text` in a terminal.
pub(super) fn width(text: &str) -> u16 {
    u16::try_from(Span::raw(text).width()).unwrap_or(u16::MAX)
}

/// `text` in at most `room` columns, with "…" where it was cut.
pub(super) fn cut(text: &str, room: u16) -> String {
    if width(text) <= room {
        return text.to_owned();
    }
    let mut shortened = text.to_owned();
    while width(&shortened) >= room.max(1) && shortened.pop().is_some() {}
    if room > 0 { shortened + "…" } else { shortened }
}

/// The end of `text` in at most `room` columns, so that the last characters typed stay visible.
fn cut_front(text: &str, room: u16) -> String {
    let mut from = 0;
    while width(&text[from..]) > room {
        from += text[from..].chars().next().map_or(1, char::len_utf8);
    }
    text[from..].to_owned()
}

pub(super) fn put_right(text: &str, area: Rect, row: u16, style: Style, buffer: &mut Buffer) {
    let text = cut(text, area.width);
    buffer.set_string(area.right() - width(&text), area.y + row, &text, style);
}
