//! The days and hours at which a dish is served.

use std::collections::BTreeSet;

use chrono::{Datelike, NaiveDateTime};
use domain::hours::Hours;
use domain::text::name_form;
use domain::validation::ValidationError;
use domain::validation_error;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use strum::VariantArray;
use web::texts::{Language, Localizer};

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema, VariantArray, strum::Display,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
#[schemars(inline)]
pub enum MenuDay {
    Mon,
    Tue,
    Wed,
    Thu,
    Fri,
    Sat,
    Sun,
}

impl MenuDay {
    pub fn label(self, l10n: &Localizer) -> String {
        l10n.tr(&format!("menu-day-{self}"))
    }

    fn parse(text: &str) -> Result<MenuDay, ValidationError> {
        let typed = name_form(text.trim());
        let is_meant = |day: &MenuDay| {
            Language::ALL.into_iter().any(|language| name_form(&day.label(&crate::localizer(language))) == typed)
        };
        MenuDay::VARIANTS
            .iter()
            .copied()
            .find(is_meant)
            .ok_or_else(|| validation_error!("", "bad-menu-day", given = text))
    }

    /// Reads a day or a range such as "Fri-Mon", in any of the languages.
    pub(crate) fn parse_range(text: &str) -> Result<Vec<MenuDay>, ValidationError> {
        let (first, last) = text.split_once(['-', '–']).unwrap_or((text, text));
        let first = MenuDay::parse(first)?;
        let last = MenuDay::parse(last)?;
        let onwards = MenuDay::VARIANTS.iter().copied().cycle().skip(first as usize);
        Ok(onwards.take_while(|day| *day != last).chain([last]).collect())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ServingTimes {
    pub hours: Option<Hours>,
    /// Without any it is served every day.
    pub days: BTreeSet<MenuDay>,
}

impl ServingTimes {
    pub fn is_always(&self) -> bool {
        self.hours.is_none() && self.days.is_empty()
    }

    /// `at` is the store's time. Hours past midnight belong to the day on which they began.
    pub fn contain(&self, at: NaiveDateTime) -> bool {
        let is_late = self.hours.is_some_and(|hours| hours.began_the_day_before(at.time()));
        let weekday = if is_late { at.weekday().pred() } else { at.weekday() };
        let day = MenuDay::VARIANTS[weekday.num_days_from_monday() as usize];
        self.hours.is_none_or(|hours| hours.contain(at.time())) && (self.days.is_empty() || self.days.contains(&day))
    }
}
