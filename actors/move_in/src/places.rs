//! Asks which of our stores each shop of the earlier till is.

use std::collections::{BTreeMap, BTreeSet};

use db::Executor;
use domain::text::is_same_name;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use imports::{ImportQuestion, ImportReport, Phrase};
use messages::v1::business::Directory;
use sea_orm::DbErr;

use crate::state::{MoveState, MoveUndo};

const QUESTION: &str = "store:";
const LEAVE_OUT: &str = "-";
const PLACES_MAX: usize = 300;
/// A page with more stores than this offers only those whose names begin like the shop's.
const OFFERED_MAX: usize = 100;

#[derive(Clone, Debug, PartialEq)]
struct OwnStore {
    code: String,
    name: String,
    /// Our tills have made receipts in it.
    has_sold: bool,
}

/// It has our stores, and what was answered about any file of the move.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct StoreChoices {
    stores: Vec<OwnStore>,
    answers: BTreeMap<String, String>,
}

/// It has the first line on which each shop of a file is named. The name is empty where the file names none.
#[derive(Default)]
pub(crate) struct PlacesOfFile(BTreeMap<String, u64>);

impl PlacesOfFile {
    pub(crate) fn note(&mut self, name: &str, line: u64) -> Result<(), ValidationError> {
        if !self.0.contains_key(name) {
            require!(self.0.len() < PLACES_MAX, "place", "move-many-places", max = PLACES_MAX);
            self.0.insert(name.to_owned(), line);
        }
        Ok(())
    }
}

impl StoreChoices {
    pub(crate) async fn read(
        db: &dyn Executor,
        directory: &Directory,
        state: &MoveState,
    ) -> Result<StoreChoices, DbErr> {
        let trading = trade::stores::all(db).await?;
        let mut codes = Vec::from_iter(directory.store_codes().chain(trading.iter().map(|store| store.as_str())));
        codes.sort_unstable();
        codes.dedup();
        let mut stores = Vec::new();
        for code in codes {
            let is_trading = trading.iter().any(|store| store.as_str() == code);
            let has_sold = is_trading && MoveUndo::count_receipts(db, Default::default(), Some(code)).await? > 0;
            stores.push(OwnStore { code: code.to_owned(), name: directory.store_name(code).to_owned(), has_sold });
        }
        let given = state.files.iter().flat_map(|file| file.options.answer.iter().chain(&file.stock_options.answer));
        let about_named = given.filter_map(|pair| pair.split_once('=')).filter(|(key, _)| key.len() > QUESTION.len());
        let answers = about_named.filter(|(key, _)| key.starts_with(QUESTION));
        Ok(StoreChoices { stores, answers: answers.map(|(key, store)| (key.to_owned(), store.to_owned())).collect() })
    }

    pub(crate) fn has_several(&self) -> bool {
        self.stores.len() > 1
    }

    /// Asks about those of these stores that have sold. Returns the ones whose stock is to be replaced all the same.
    pub(crate) fn ask_about_sales(&self, counted: &BTreeSet<&str>, report: &mut ImportReport) -> BTreeSet<String> {
        let mut recounted = BTreeSet::new();
        for store in self.stores.iter().filter(|store| store.has_sold && counted.contains(store.code.as_str())) {
            let text = report.kind.phrase(|words| words.text("import-ask-recount", &[("name", store.name.clone())]));
            let question = ImportQuestion::new(format!("recount:{}", store.code), text)
                .choice("yes", report.kind.text("import-recount-yes"))
                .choice("no", report.kind.text("import-recount-no"));
            recounted.extend(report.ask(question).filter(|answer| answer == "yes").map(|_| store.code.clone()));
        }
        recounted
    }

    /// Returns the code of our store for each shop that has one. The others are left out, or still in question.
    pub(crate) fn assign(
        &self,
        places: &PlacesOfFile,
        report: &mut ImportReport,
    ) -> Result<BTreeMap<String, String>, ValidationError> {
        if self.stores.is_empty() && !places.0.is_empty() {
            return Err(validation_error!("", "move-no-store"));
        }
        let is_plain = self.stores.len() == 1 && places.0.keys().filter(|name| !name.is_empty()).count() <= 1;
        let mut assigned = BTreeMap::new();
        for (name, line) in &places.0 {
            let key = format!("{QUESTION}{}", sheets::excerpt(name).replace('=', " "));
            let is_namesake = |store: &&OwnStore| is_same_name(&store.name, name) || store.code == *name;
            let likely = self.stores.iter().find(is_namesake).or(self.stores.first().filter(|_| is_plain));
            let is_valid = |answer: &&String| *answer == LEAVE_OUT || self.stores.iter().any(|it| it.code == **answer);
            let assumed = self.answers.get(&key).filter(is_valid).or(likely.map(|store| &store.code));
            let given = report.options.answer_to(&key);

            let text = if name.is_empty() { "import-ask-store-unnamed" } else { "import-ask-store" };
            let text = report.kind.phrase(|words| words.text(text, &[("name", sheets::excerpt(name))]));
            let mut question = ImportQuestion::new(key.clone(), text);
            let first_letter = |text: &str| text.to_lowercase().chars().next();
            let is_offered = |store: &&OwnStore| {
                self.stores.len() <= OFFERED_MAX
                    || first_letter(&store.name) == first_letter(name)
                    || name.is_empty()
                    || [assumed.map(String::as_str), given].contains(&Some(&store.code))
            };
            for store in self.stores.iter().filter(is_offered) {
                question = question.choice(&store.code, Phrase::verbatim(&store.name));
            }
            question = question.choice(LEAVE_OUT, report.kind.text("import-leave-out"));
            let answer = report.ask(question.assuming(assumed.map(String::as_str)).about_line(*line, Vec::new()));
            assigned.extend(answer.filter(|store| store != LEAVE_OUT).map(|store| (name.clone(), store)));
        }
        Ok(assigned)
    }
}
