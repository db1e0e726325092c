//! Lets people pick things by name where a field holds their codes. Without script the field stays a plain one.
//!
//! The script asks the field's source with `find=TEXT` for offers, and with `value=A&value=B` for the names of what the
//! field already holds. Both answers are lists of [`PickerOption`].

use domain::search::SearchText;
use messages::v1::business::StoreRecord;
use serde::{Deserialize, Serialize};

use super::Field;
use crate::forms::lenient::Repeated;

/// An answer to `find` has at most this many options of one kind.
pub const OPTIONS_MAX: usize = 8;
/// The script leaves a field with more values as text.
pub const VALUES_MAX: usize = 100;

pub const STORE_OPTIONS: &str = "/choose-store/options";
/// It offers customers by the numbers of their cards.
pub const CUSTOMER_OPTIONS: &str = "/accounts/options";
pub const ITEM_OPTIONS: &str = "/catalogue/options?of=items";
pub const GROUP_OPTIONS: &str = "/catalogue/options?of=groups";
/// It offers the products that have variants, by their codes.
pub const PRODUCT_OPTIONS: &str = "/catalogue/options?of=products";
/// It offers items by their codes, and others as "group: NAME", "product: CODE", "brand: NAME" and "tag: NAME".
pub const GOODS_OPTIONS: &str = "/catalogue/options?of=goods";

#[derive(Deserialize)]
pub struct PickerQuery {
    find: String,
    #[serde(rename = "value")]
    values: Repeated,
}

impl PickerQuery {
    pub fn find(&self) -> &str {
        &self.find
    }

    /// Returns the values whose names are wanted. There are none in a search.
    pub fn values(&self) -> &[String] {
        &self.values[..self.values.len().min(VALUES_MAX)]
    }
}

#[derive(Serialize)]
pub struct PickerOption {
    pub value: String,
    pub label: String,
    pub note: String,
}

impl PickerOption {
    pub fn of_store(store: &StoreRecord) -> PickerOption {
        PickerOption { value: store.code.to_string(), label: store.name.clone(), note: store.address.clone() }
    }
}

/// Answers a picker's `query` from a list that is in memory.
pub fn options_for(query: &PickerQuery, all: impl Iterator<Item = PickerOption>) -> Vec<PickerOption> {
    let values = query.values();
    if !values.is_empty() {
        return all.filter(|option| values.contains(&option.value)).collect();
    }
    let typed = SearchText::new(query.find());
    all.filter(|option| typed.matches(&option.label) || typed.matches(&option.value)).take(OPTIONS_MAX).collect()
}

#[derive(Clone, Copy, Debug)]
pub(super) struct PickerBinding {
    pub(super) source: &'static str,
    /// It is `None` for a field of one value.
    pub(super) separator: Option<char>,
    /// In a table only this column has the picker.
    pub(super) column: &'static str,
}

impl Field {
    /// Makes a picker of a field that holds several values between separators.
    pub fn picks(self, source: &'static str, separator: char) -> Field {
        Field { picker: Some(PickerBinding { source, separator: Some(separator), column: "" }), ..self }
    }

    /// Offers values while one is typed. Any other may be typed too.
    pub fn suggests(self, source: &'static str) -> Field {
        self.suggests_in("", source)
    }

    /// Does the same in one column of a table.
    pub fn suggests_in(self, column: &'static str, source: &'static str) -> Field {
        Field { picker: Some(PickerBinding { source, separator: None, column }), ..self }
    }

    pub(super) fn source_of_input(&self, input_name: &str) -> Option<&'static str> {
        self.picker.filter(|picker| input_name.rsplit('.').next() == Some(picker.column)).map(|picker| picker.source)
    }
}
