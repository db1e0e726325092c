//! The condition of a search whose parts depend on what was asked for. Values are always bound.

use sea_orm::Value;

#[derive(Debug)]
pub struct Filter {
    pub sql: String,
    pub values: Vec<Value>,
}

impl Default for Filter {
    fn default() -> Filter {
        Filter { sql: "1 = 1".to_owned(), values: Vec::new() }
    }
}

impl Filter {
    /// Binds a value, and returns its placeholder.
    pub fn bind(&mut self, value: impl Into<Value>) -> String {
        self.values.push(value.into());
        format!("${}", self.values.len())
    }

    /// Each `?` in `condition` stands for `value`.
    pub fn and(&mut self, condition: &str, value: impl Into<Value>) {
        let place = self.bind(value);
        self.sql += &format!(" AND ({})", condition.replace('?', &place));
    }

    /// `None` allows any value.
    pub fn among(&mut self, column: &str, values: Option<Vec<&str>>) {
        let Some(values) = values else { return };
        let places: Vec<_> = values.into_iter().map(|value| self.bind(value)).chain(["NULL".to_owned()]).collect();
        self.sql += &format!(" AND {column} IN ({})", places.join(", "));
    }

    /// One of the columns has `text` in it. SQLite folds only Latin letters, so other alphabets are tried as typed, in
    /// lower case and with a capital.
    pub fn contains(&mut self, columns: &[&str], text: &str) {
        let (lower, mut tests) = (text.to_lowercase(), Vec::new());
        let capital: String = lower.chars().take(1).flat_map(char::to_uppercase).chain(lower.chars().skip(1)).collect();
        let forms = if text.is_ascii() { vec![lower] } else { vec![lower, capital, text.to_owned()] };
        for form in forms.into_iter().filter(|form| !form.is_empty()) {
            let place = self.bind(format!("%{}%", form.replace('!', "!!").replace('%', "!%").replace('_', "!_")));
            tests.extend(columns.iter().map(|column| format!("LOWER({column}) LIKE LOWER({place}) ESCAPE '!'")));
        }
        if !tests.is_empty() {
            self.sql += &format!(" AND ({})", tests.join(" OR "));
        }
    }
}
