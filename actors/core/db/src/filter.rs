//! The condition of a search whose parts depend on what was asked for. Values are always bound.

use sea_orm::{DbBackend, Value};

use crate::Executor;

const SEARCH_CHARS_MAX: usize = 200;
const APOSTROPHES: &str = "'’‘ʼ`";

#[derive(Debug)]
pub struct SqlFilter {
    pub sql: String,
    pub values: Vec<Value>,
}

impl Default for SqlFilter {
    fn default() -> SqlFilter {
        SqlFilter { sql: "1 = 1".to_owned(), values: Vec::new() }
    }
}

impl SqlFilter {
    /// Binds a value, and returns its placeholder.
    pub fn bind(&mut self, value: impl Into<Value>) -> String {
        self.values.push(value.into());
        format!("${}", self.values.len())
    }

    /// Each `?` in `condition` stands for `value`.
    pub fn and(&mut self, condition: &str, value: impl Into<Value>) {
        let placeholder = self.bind(value);
        self.sql += &format!(" AND ({})", condition.replace('?', &placeholder));
    }

    /// `None` allows any value.
    pub fn among(&mut self, column: &str, values: Option<Vec<&str>>) {
        let Some(values) = values else { return };
        // NULL matches nothing, and keeps an empty list valid.
        let placeholders: Vec<_> =
            values.into_iter().map(|value| self.bind(value)).chain(["NULL".to_owned()]).collect();
        self.sql += &format!(" AND {column} IN ({})", placeholders.join(", "));
    }

    /// Binds `word`, and returns the condition that `column` has it. Both must be folded already, which makes this
    /// several times as fast as [`SqlFilter::contains`].
    pub fn has_folded(&mut self, column: &str, word: &str) -> String {
        let pattern = format!("%{}%", word.replace('!', "!!").replace('%', "!%").replace('_', "!_"));
        // SQLite checks the escape character again for every row. Without one, PostgreSQL takes a backslash for it.
        let escape = if pattern.contains(['!', '\\']) { " ESCAPE '!'" } else { "" };
        format!("{column} LIKE {}{escape}", self.bind(pattern))
    }

    /// One of the columns has the first 200 characters of `text` in it, in any case and with any kind of apostrophe.
    /// SQLite folds only Latin letters and PostgreSQL goes by its locale, so the pattern spells out each letter's forms.
    pub fn contains(&mut self, db: &dyn Executor, columns: &[&str], text: &str) {
        if text.is_empty() {
            return;
        }
        let backend = db.backend();
        let is_sqlite = backend == DbBackend::Sqlite;
        let pattern: String =
            text.chars().take(SEARCH_CHARS_MAX).map(|letter| letter_pattern(letter, backend)).collect();
        let operator = if is_sqlite { "GLOB" } else { "~" };
        let placeholder = self.bind(if is_sqlite { format!("*{pattern}*") } else { pattern });
        let conditions = Vec::from_iter(columns.iter().map(|column| format!("{column} {operator} {placeholder}")));
        self.sql += &format!(" AND ({})", conditions.join(" OR "));
    }
}

/// Returns a pattern for all forms of `letter`: a glob for SQLite, and a regular expression for PostgreSQL.
fn letter_pattern(letter: char, backend: DbBackend) -> String {
    match letter {
        '^' | ']' | '\\' if backend == DbBackend::Sqlite => letter.to_string(),
        '^' | ']' | '\\' => format!("\\{letter}"),
        _ if APOSTROPHES.contains(letter) => format!("[{APOSTROPHES}]"),
        'е' | 'Е' | 'ё' | 'Ё' => "[еЕёЁ]".to_owned(),
        _ if letter.is_alphabetic() => format!("[{letter}{}{}]", letter.to_lowercase(), letter.to_uppercase()),
        _ => format!("[{letter}]"),
    }
}

/// Finds what [`SqlFilter::contains`] would, in texts that the database cannot read.
pub(crate) struct SearchedText(String);

impl SearchedText {
    pub(crate) fn new(text: &str) -> SearchedText {
        SearchedText(folded(text.chars().take(SEARCH_CHARS_MAX)))
    }

    pub(crate) fn is_in(&self, text: &str) -> bool {
        self.0.is_empty() || folded(text.chars()).contains(&self.0)
    }
}

fn folded(letters: impl Iterator<Item = char>) -> String {
    let fold = |letter| match letter {
        'ё' => 'е',
        _ if APOSTROPHES.contains(letter) => '\'',
        _ => letter,
    };
    letters.flat_map(char::to_lowercase).map(fold).collect()
}
