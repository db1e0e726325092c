//! Keys that move through a list or choose from it.

use crate::key::KeyCode;

/// How many rows PgUp and PgDn move.
const PAGE_ROWS: usize = 8;

/// The selected row after a navigation key, in a list of `count` rows.
pub fn moved(at: usize, count: usize, code: KeyCode) -> Option<usize> {
    let last = count.saturating_sub(1);
    Some(match code {
        KeyCode::Up => at.saturating_sub(1),
        KeyCode::Down => (at + 1).min(last),
        KeyCode::PageUp => at.saturating_sub(PAGE_ROWS),
        KeyCode::PageDown => (at + PAGE_ROWS).min(last),
        KeyCode::Home => 0,
        KeyCode::End => last,
        _ => return None,
    })
}

/// The row that a digit names: the first nine have one.
pub fn by_digit(code: KeyCode) -> Option<usize> {
    match code {
        KeyCode::Char(c) => c.to_digit(10).and_then(|digit| usize::try_from(digit).ok()?.checked_sub(1)),
        _ => None,
    }
}
