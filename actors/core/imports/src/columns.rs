//! Decides which column holds which field: the user's choice, then a remembered one, then the known headings.

use std::collections::{BTreeMap, HashSet};

use domain::validation::ValidationError;
use domain::{require, validation_error};
use serde::{Serialize, Serializer};
use sheets::{Row, cell, excerpt, key};

use crate::mappings::SavedMapping;
use crate::options::{COLUMN_QUESTION, NO_COLUMN};
use crate::{HeadingMeaning, ImportQuestion, ImportReport, Phrase};

/// A question offers at most this many columns. Any other can be chosen in the table.
const OFFERED_MAX: usize = 8;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct ImportColumn {
    /// It is named as in the header, and `#3` if it is the third and has no name of its own.
    pub name: String,
    /// It is `None` if the column is ignored.
    pub field: Option<&'static str>,
    /// A person has said what it is, now or for an earlier file.
    #[serde(skip)]
    pub is_chosen: bool,
    /// Its heading is on the list of the kind, though it may be ignored.
    #[serde(skip)]
    pub is_known: bool,
    /// An open question is about it.
    #[serde(skip)]
    pub is_doubtful: bool,
}

/// The columns of a file. They are serialised as a list.
#[derive(Clone, Debug, Default)]
pub struct ImportColumns {
    pub all: Vec<ImportColumn>,
    /// It holds what must be remembered if the file is applied.
    pub mapping: SavedMapping,
}

impl Serialize for ImportColumns {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        self.all.serialize(to)
    }
}

impl ImportColumns {
    /// A column whose name is empty or repeated is told apart by its number.
    fn named(header: &[String]) -> ImportColumns {
        let mut seen = HashSet::new();
        let mut all = Vec::with_capacity(header.len());
        for (at, name) in header.iter().enumerate() {
            let mut name = format!("{:.80}", cell::single_spaced(name));
            let is_unique = !name.is_empty() && seen.insert(name.to_lowercase());
            if !is_unique {
                name = format!("#{} {name}", at + 1);
            }
            all.push(ImportColumn { name: name.trim().to_owned(), ..ImportColumn::default() });
        }

        let names = header.iter().filter(|name| !name.is_empty());
        let mut mapping =
            SavedMapping { header: names.map(|name| crate::digest(&key(name))).collect(), ..SavedMapping::default() };
        if mapping.header.is_empty() {
            // Files without a header are alike if they are equally wide.
            mapping.header.insert(header.len().to_string());
        }
        ImportColumns { all, mapping }
    }

    /// Returns the index of the first column with this field.
    pub fn of(&self, field: &str) -> Option<usize> {
        self.all.iter().position(|column| column.field == Some(field))
    }

    pub fn all_of(&self, field: &str) -> Vec<usize> {
        (0..self.all.len()).filter(|at| self.all[*at].field == Some(field)).collect()
    }

    pub fn has(&self, field: &str) -> bool {
        self.of(field).is_some()
    }

    /// Tells whether the column has no field, and nobody has said that it is to be ignored.
    pub fn is_free(&self, at: usize) -> bool {
        self.all[at].field.is_none() && !self.all[at].is_chosen
    }

    /// Returns the free columns that have numbers in `rows`, and mostly so.
    pub fn free_with_numbers(&self, rows: &[Row]) -> Vec<usize> {
        let has_numbers = |at: &usize| {
            let filled = rows.iter().map(|row| row.cell(*at)).filter(|text| !text.is_empty());
            let numbers = filled.clone().filter(|text| cell::is_number(text.trim_end_matches('%'))).count();
            numbers * 2 > filled.count()
        };
        (0..self.all.len()).filter(|at| self.is_free(*at)).filter(has_numbers).collect()
    }

    /// Finds a column by its name, or as `#3`.
    pub(crate) fn place(&self, name: &str) -> Option<usize> {
        let lower = name.to_lowercase();
        let named = self.all.iter().position(|column| column.name.to_lowercase() == lower);
        let numbered = || name.strip_prefix('#')?.parse::<usize>().ok()?.checked_sub(1);
        let alike = || self.all.iter().position(|column| !name.starts_with('#') && key(&column.name) == key(name));
        named.or_else(numbered).or_else(alike).filter(|at| *at < self.all.len())
    }

    fn choose(&mut self, at: usize, field: Option<&'static str>) {
        let column = &mut self.all[at];
        column.field = field;
        column.is_chosen = true;
        self.mapping.fields.insert(column.name.to_lowercase(), field.unwrap_or_default().to_owned());
    }

    /// The same sender may add or drop a column, but then a column's number means nothing.
    fn nearest<'a>(&self, saved: &'a [SavedMapping]) -> Option<&'a SavedMapping> {
        let header = &self.mapping.header;
        let distance = |other: &&SavedMapping| other.header.symmetric_difference(header).count();
        let is_near = |other: &&SavedMapping| {
            let has_all = other.fields.keys().all(|name| !name.starts_with('#') && self.place(name).is_some());
            let distance_max = if has_all { header.len() / 3 } else { 0 };
            distance(other) <= distance_max
        };
        saved.iter().filter(is_near).min_by_key(distance)
    }
}

impl ImportReport {
    /// Returns a test for the cells of a header: it knows the headings of the kind, and those that people have named.
    pub fn heading_test(&self, saved: &[SavedMapping]) -> impl Fn(&str) -> bool + use<> {
        let chosen = self.options.map.iter().filter_map(|pair| pair.rsplit_once('=')).map(|(column, _)| column);
        let named = chosen.chain(saved.iter().flat_map(|mapping| mapping.fields.keys().map(String::as_str)));
        let named: HashSet<String> = named.filter(|name| !name.starts_with('#')).map(key).collect();
        let headings = self.kind.headings();
        move |text| headings.meaning(text).is_some() || !key(text).is_empty() && named.contains(&key(text))
    }

    /// Lists the columns, and gives them the fields that the user has chosen now or for a file with such a header.
    ///
    /// # Errors
    /// A choice names an unknown column or field, or a column or field twice. The columns are listed all the same.
    pub fn choose_columns(&mut self, header: &[String], saved: &[SavedMapping]) -> Result<(), ValidationError> {
        self.columns = ImportColumns::named(header);
        let headings = self.kind.headings();
        for pair in self.options.column_choices() {
            let known = || headings.fields().join(", ");
            let refused = || validation_error!("map", "bad-map", given = excerpt(&pair), known = known());
            let (name, wanted) = pair.rsplit_once('=').ok_or_else(refused)?;
            let missing = || validation_error!(excerpt(name), "bad-column-missing");
            let at = self.columns.place(name.trim()).ok_or_else(missing)?;
            require!(self.columns.is_free(at), excerpt(name), "bad-column-twice");

            let is_ignored = wanted.trim().is_empty();
            let field = if is_ignored { None } else { Some(headings.field_named(wanted).ok_or_else(refused)?) };
            if let Some(field) = field {
                require!(self.has_room_for(field), field, "bad-column-twice");
            }
            self.columns.choose(at, field);
        }
        if let Some(nearest) = self.columns.nearest(saved) {
            self.recall(nearest);
        }
        Ok(())
    }

    fn has_room_for(&self, field: &str) -> bool {
        !self.columns.has(field) || self.kind.headings().may_repeat(field)
    }

    fn recall(&mut self, saved: &SavedMapping) {
        self.columns.mapping.answers = saved.answers.clone();
        for (name, field) in &saved.fields {
            let field = self.kind.fields().iter().copied().find(|known| known == field);
            let Some(at) = self.columns.place(name).filter(|at| self.columns.is_free(*at)) else { continue };
            if field.is_none_or(|field| self.has_room_for(field)) {
                self.columns.choose(at, field);
                self.note("remembered", "", self.columns.all[at].name.clone());
            }
        }
    }

    /// Gives the free columns the fields that their headings mean. Two columns with an equal claim are a question,
    /// unless `rows`, the first of the file, show that one is empty or that both say the same.
    pub fn recognise_columns(&mut self, header: &[String], rows: &[Row]) {
        let headings = self.kind.headings();
        let meanings = Vec::from_iter(header.iter().map(|name| headings.meaning(name)));
        self.assign_meanings(&meanings, rows);
    }

    /// Takes back what [`ImportReport::recognise_columns`] has decided or asked. People's choices stay.
    pub fn forget_recognised_columns(&mut self) {
        self.questions.retain(|question| !question.key.starts_with(COLUMN_QUESTION));
        self.notes.retain(|note| note.kind != "rival-columns");
        for column in self.columns.all.iter_mut().filter(|column| !column.is_chosen) {
            column.field = None;
            column.is_doubtful = false;
        }
    }

    /// Assigns fields for a feature that tells the meaning of each column itself.
    pub fn assign_meanings(&mut self, meanings: &[Option<HeadingMeaning>], rows: &[Row]) {
        let headings = self.kind.headings();
        let mut claims = BTreeMap::<&'static str, BTreeMap<usize, Vec<usize>>>::new();
        for (at, meaning) in meanings.iter().enumerate() {
            let Some(meaning) = meaning else { continue };
            self.columns.all[at].is_known = true;
            if let Some(field) = meaning.field.filter(|_| self.columns.is_free(at)) {
                claims.entry(field).or_default().entry(meaning.weakness).or_default().push(at);
            }
        }

        for (field, by_weakness) in claims {
            let mut groups = by_weakness.into_values();
            let Some(strongest) = groups.next().filter(|_| self.has_room_for(field)) else { continue };
            if headings.may_repeat(field) {
                for at in strongest {
                    self.columns.all[at].field = Some(field);
                }
            } else if let Some(winner) = self.settle_rivals(field, &strongest, rows) {
                let name = self.columns.all[winner].name.clone();
                for loser in groups.flatten() {
                    self.note("rival-columns", &name, self.columns.all[loser].name.clone());
                }
            }
        }
    }

    fn settle_rivals(&mut self, field: &'static str, rivals: &[usize], rows: &[Row]) -> Option<usize> {
        let is_filled = |at: &usize| rows.iter().any(|row| !row.cell(*at).is_empty());
        let filled = Vec::from_iter(rivals.iter().copied().filter(is_filled));
        let first = *filled.first().or(rivals.first())?;
        if filled.iter().all(|at| rows.iter().all(|row| row.cell(*at) == row.cell(first))) {
            self.columns.all[first].field = Some(field);
            return Some(first);
        }
        self.ask_for_column(field, &filled);
        None
    }

    fn column_question(&mut self, field: &str, text: Phrase, candidates: &[usize]) -> ImportQuestion {
        let mut question = ImportQuestion::new(format!("{COLUMN_QUESTION}{field}"), text);
        for at in candidates.iter().take(OFFERED_MAX) {
            question = question.choice(format!("#{}", at + 1), Phrase::verbatim(&self.columns.all[*at].name));
        }
        question
    }

    fn mark_doubtful(&mut self, candidates: &[usize]) {
        for at in candidates {
            self.columns.all[*at].is_doubtful = true;
        }
    }

    /// Returns the free columns with an unknown heading, if most of their values in the first rows pass `fits`.
    pub fn unknown_columns(&self, fits: impl Fn(&str) -> bool) -> Vec<usize> {
        let has_fitting_values = |at: &usize| {
            let values = self.first_values(*at);
            values.iter().filter(|text| fits(text)).count() * 4 > values.len() * 3
        };
        let is_unknown = |at: &usize| self.columns.is_free(*at) && !self.columns.all[*at].is_known;
        (0..self.columns.all.len()).filter(is_unknown).filter(has_fitting_values).collect()
    }

    /// Returns the starts of the cells that a column has in the rows that are shown, without the empty ones.
    pub fn first_values(&self, at: usize) -> Vec<&str> {
        let cells = self.sample.iter().filter_map(|row| row.cells.get(at));
        cells.map(|cell| cell.text.as_str()).filter(|text| !text.is_empty()).collect()
    }

    /// Tells whether the file has a column for the field, or a question about it.
    pub fn has_or_asks(&self, field: &str) -> bool {
        let key = format!("{COLUMN_QUESTION}{field}");
        self.columns.has(field) || self.questions.iter().any(|question| question.key == key)
    }

    /// Asks whether one of the `candidates` has a field that the file lacks by its headings. Without candidates it
    /// asks only whether to go on.
    pub fn ask_about_missing(&mut self, field: &str, candidates: &[usize]) {
        if !self.has_or_asks(field) {
            let key = if candidates.is_empty() { "import-lacks-column" } else { "import-suspect-column" };
            let text = self.kind.phrase(|words| words.text(key, &[("field", words.label(field))]));
            self.suspect_column(field, text, candidates);
        }
    }

    /// Asks which of the `candidates` holds a field. The answer is a choice of columns for the next check.
    pub fn ask_for_column(&mut self, field: &str, candidates: &[usize]) {
        let text = self.kind.phrase(|words| words.text("import-which-column", &[("field", words.label(field))]));
        let question = self.column_question(field, text, candidates);
        self.mark_doubtful(candidates);
        self.ask(question);
    }

    /// Asks whether one of the `candidates` holds a field that the file may also lack.
    pub fn suspect_column(&mut self, field: &str, text: Phrase, candidates: &[usize]) {
        let question = self.column_question(field, text, candidates);
        if self.ask(question.choice(NO_COLUMN, self.kind.text("import-no-column")).remembered()).is_none() {
            self.mark_doubtful(candidates);
        }
    }

    /// Asks whether an ignored column has the field, since the sums would then be right. `accept` labels the answer yes.
    pub fn propose_column(&mut self, field: &str, at: usize, text: Phrase, accept: Phrase) {
        let mut question = ImportQuestion::new(format!("{COLUMN_QUESTION}{field}"), text)
            .choice(format!("#{}", at + 1), accept)
            .choice(NO_COLUMN, self.kind.text("import-no-column"));
        question.is_about_total = true;
        if self.ask(question.remembered()).is_none() {
            self.mark_doubtful(&[at]);
        }
    }

    /// Asks for a field that the file must have, unless it has it or that is asked already.
    ///
    /// # Errors
    /// There are no `candidates`.
    pub fn require_column(&mut self, field: &str, candidates: &[usize]) -> Result<(), ValidationError> {
        if !self.has_or_asks(field) {
            require!(!candidates.is_empty(), field, "bad-column-missing");
            self.ask_for_column(field, candidates);
        }
        Ok(())
    }
}
