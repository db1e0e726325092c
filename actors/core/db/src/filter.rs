//! The condition of a search whose parts depend on what was asked for. Values are always bound.

use std::collections::HashMap;
use std::ops::RangeInclusive;
use std::sync::LazyLock;

use domain::search::{SearchText, fold};
use sea_orm::{DbBackend, Value};

use crate::Executor;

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

    pub fn within(&mut self, column: &str, range: RangeInclusive<impl Into<Value>>) {
        let (first, last) = range.into_inner();
        self.and(&format!("{column} >= ?"), first);
        self.and(&format!("{column} <= ?"), last);
    }

    /// Matches rows of these days by `day_column`, and by their column `store`. `None` allows any store.
    pub fn of_stores(day_column: &str, days: RangeInclusive<impl Into<Value>>, stores: Option<&[String]>) -> SqlFilter {
        let mut filter = SqlFilter::default();
        filter.within(day_column, days);
        filter.among("store", stores.map(|stores| stores.iter().map(String::as_str).collect()));
        filter
    }

    /// `None` allows any value.
    pub fn among(&mut self, column: &str, values: Option<Vec<&str>>) {
        let Some(values) = values else { return };
        // NULL matches nothing, and keeps an empty list valid.
        let placeholders: Vec<_> =
            values.into_iter().map(|value| self.bind(value)).chain(["NULL".to_owned()]).collect();
        self.sql += &format!(" AND {column} IN ({})", placeholders.join(", "));
    }

    /// Returns the condition that `column` has all the words of `text`. The column must hold what [`fold`] gives, which
    /// makes this several times as fast as [`SqlFilter::contains`].
    pub fn has_words(&mut self, column: &str, text: &SearchText) -> String {
        let conditions = text.words().iter().map(|word| self.like(column, word));
        Vec::from_iter(conditions.chain(text.is_empty().then(|| "1 = 1".to_owned()))).join(" AND ")
    }

    fn like(&mut self, column: &str, word: &str) -> String {
        let pattern = format!("%{}%", word.replace('!', "!!").replace('%', "!%").replace('_', "!_"));
        // SQLite checks the escape character again for every row. Without one, PostgreSQL takes a backslash for it.
        let escape = if pattern.contains(['!', '\\']) { " ESCAPE '!'" } else { "" };
        format!("{column} LIKE {}{escape}", self.bind(pattern))
    }

    /// Each word of `text` is in one of the columns, which hold texts as they were typed.
    /// Neither database folds as we do, so the pattern spells out each letter's forms.
    pub fn contains(&mut self, db: &dyn Executor, columns: &[&str], text: &str) {
        let backend = db.backend();
        let is_sqlite = backend == DbBackend::Sqlite;
        let operator = if is_sqlite { "GLOB" } else { "~" };
        let joined = format!(
            "({})",
            Vec::from_iter(columns.iter().map(|column| format!("COALESCE({column}, '')"))).join(" || ' ' || ")
        );
        for word in SearchText::new(text).words() {
            let pattern = String::from_iter(word.chars().map(|letter| letter_pattern(letter, backend)));
            let placeholder = self.bind(if is_sqlite { format!("*{pattern}*") } else { pattern });
            self.sql += &format!(" AND {} {operator} {placeholder}", with_signs_folded(&joined, word));
        }
    }
}

/// Returns SQL for `column` without the signs that `word` has lost, and with its letters that fold into two spelt out.
fn with_signs_folded(column: &str, word: &str) -> String {
    let signs = "'’ʼ-–ßæÆœŒ".chars().map(String::from).filter(|sign| !word.contains(sign));
    signs.fold(column.to_owned(), |column, sign| match fold(&sign) {
        folded if word.contains(&folded) => format!("REPLACE({column}, '{}', '{folded}')", sign.replace('\'', "''")),
        _ => column,
    })
}

/// Returns a pattern for all forms of a folded `letter`: a glob for SQLite, and a regular expression for PostgreSQL.
fn letter_pattern(letter: char, backend: DbBackend) -> String {
    static FORMS: LazyLock<HashMap<String, String>> = LazyLock::new(|| {
        let mut forms = HashMap::<String, String>::new();
        for form in ('A'..='\u{4ff}').chain('\u{1ea0}'..='\u{1ef9}').filter(|form| form.is_alphabetic()) {
            forms.entry(fold(&form.to_string())).or_default().push(form);
        }
        forms
    });
    match (letter, FORMS.get(&letter.to_string())) {
        ('^' | ']' | '\\', _) if backend == DbBackend::Sqlite => letter.to_string(),
        ('^' | ']' | '\\', _) => format!("\\{letter}"),
        (_, Some(forms)) => format!("[{forms}]"),
        _ if letter.is_alphabetic() => format!("[{letter}{}]", letter.to_uppercase()),
        _ => format!("[{letter}]"),
    }
}
