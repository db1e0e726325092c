//! The names of keys, and their notation in scripts: `3*4600000000015<Enter><+>500<Enter>`.

use crate::key::{KeyCode, KeyEvent};

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeysError {
    #[error(
        "\"<{0}>\" is not a key: <Enter>, <Esc>, <F1> to <F12>, <+>, <Del>, <Up>, <Ctrl+L> and the like are expected"
    )]
    Unknown(String),
    #[error("a \"<\" has no \">\" after it; the character itself is written \"<lt>\"")]
    Unclosed,
}

/// Read keys: characters stand for themselves, named keys are in angle brackets.
pub fn parse(text: &str) -> Result<Vec<KeyEvent>, KeysError> {
    let mut keys = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        if first == '<' {
            let (name, after) = rest[1..].split_once('>').ok_or(KeysError::Unclosed)?;
            keys.push(named(name).ok_or_else(|| KeysError::Unknown(name.to_owned()))?);
            rest = after;
        } else {
            keys.push(KeyEvent::from(KeyCode::Char(first)));
            rest = &rest[first.len_utf8()..];
        }
    }
    Ok(keys)
}

/// Names of keys, in any case; the first is the one that is shown.
const NAMES: [(KeyCode, &[&str]); 17] = [
    (KeyCode::Enter, &["Enter", "CR", "Return"]),
    (KeyCode::Esc, &["Esc", "Escape"]),
    (KeyCode::Tab, &["Tab"]),
    (KeyCode::Backspace, &["BS", "Backspace"]),
    (KeyCode::Delete, &["Del", "Delete"]),
    (KeyCode::Up, &["Up"]),
    (KeyCode::Down, &["Down"]),
    (KeyCode::Left, &["Left"]),
    (KeyCode::Right, &["Right"]),
    (KeyCode::PageUp, &["PgUp", "PageUp"]),
    (KeyCode::PageDown, &["PgDn", "PageDown"]),
    (KeyCode::Home, &["Home"]),
    (KeyCode::End, &["End"]),
    (KeyCode::Insert, &["Ins", "Insert"]),
    (KeyCode::Char(' '), &["Space"]),
    (KeyCode::Char('<'), &["lt"]),
    (KeyCode::Char('>'), &["gt"]),
];

/// The key with this name ("F3", "Ctrl+P", "ё"), without the angle brackets.
pub fn named(name: &str) -> Option<KeyEvent> {
    let lower = name.to_lowercase();
    if let Some(control) = lower.strip_prefix("ctrl+") {
        let mut characters = control.chars();
        let key = KeyEvent::control(characters.next()?);
        return characters.next().is_none().then_some(key);
    }
    if let Some((code, _)) = NAMES.iter().find(|(_, names)| names.iter().any(|known| known.to_lowercase() == lower)) {
        return Some(KeyEvent::from(*code));
    }
    if let Some(number @ 1..=12) = lower.strip_prefix('f').and_then(|number| number.parse().ok()) {
        return Some(KeyEvent::from(KeyCode::F(number)));
    }
    let mut characters = name.chars();
    let only = characters.next()?;
    characters.next().is_none().then(|| KeyEvent::from(KeyCode::Char(only)))
}

/// The name under which a key is bound and shown.
pub fn name_of(key: &KeyEvent) -> String {
    match key.code {
        KeyCode::Char(c) if key.is_control => format!("Ctrl+{}", c.to_uppercase()),
        KeyCode::Char(c) => c.to_lowercase().to_string(),
        KeyCode::F(number) => format!("F{number}"),
        code => {
            NAMES.iter().find(|(known, _)| *known == code).map_or_else(String::new, |(_, names)| names[0].to_owned())
        }
    }
}
