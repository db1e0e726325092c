//! What ties items together: the product whose variants they are, their brand and their tags.
//!
//! A product has no record of its own. It exists for as long as an item names it, so that every variant is a whole item
//! to the tills and exports that know nothing of products.

use std::cmp::Ordering;
use std::fmt;
use std::str::FromStr;

use rust_decimal::Decimal;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{CODE_CHARS_MAX, Item, NAME_CHARS_MAX};
use crate::text::name_form;
use crate::validation::{ValidationError, check_count, check_text};
use crate::{require, validation_error};

pub const OPTIONS_MAX: usize = 3;
/// A till offers this many variants of one product, and a page edits as many.
pub const VARIANTS_MAX: usize = 500;
/// This limit holds for the name and the value of an option, for a brand and for a tag.
pub const LABEL_CHARS_MAX: usize = 64;
pub const TAGS_MAX: usize = 30;
const TAG_SEPARATORS: [char; 4] = ['|', ',', ';', '\n'];

/// Sizes of clothes from the smallest on. Names that "=" joins are the same size.
const CLOTHES_SIZES: &str = "3xs=xxxs|2xs=xxs|xs=x-small=x small=extra small|s=small|m=medium|l=large|\
                             xl=x-large=x large=extra large|2xl=xxl=xx-large=xx large|3xl=xxxl|4xl=xxxxl|5xl|6xl";

/// Children's sizes in years are sorted among those in months.
const YEAR_WORDS: &str = "y|yr|yrs|year|years|год|года|лет|рік|роки|років";

/// It is written as `Size: M`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct VariantOption {
    pub name: String,
    pub value: String,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("\"{text:.80}\" is not an option: NAME: VALUE is expected")]
pub struct NotVariantOption {
    text: String,
}

impl VariantOption {
    /// Reads an option as it was typed into a form or a cell.
    pub fn read(text: &str) -> Result<VariantOption, ValidationError> {
        text.parse().map_err(|_| validation_error!("", "bad-option-text", given = format!("{text:.80}")))
    }

    /// Makes a valid option of texts from another program's file. Returns `None` if one of them is empty.
    pub fn tidied(name: &str, value: &str) -> Option<VariantOption> {
        Some(VariantOption { name: tidied_label(&name.replace(':', " "))?, value: tidied_label(value)? })
    }
}

/// Makes a valid brand, tag or part of an option of any text. Returns `None` if nothing is left of it.
pub fn tidied_label(text: &str) -> Option<String> {
    let words = text.split(|sign: char| sign.is_whitespace() || sign.is_control()).filter(|word| !word.is_empty());
    let line = Vec::from_iter(words).join(" ").replace('|', "/");
    Some(format!("{line:.LABEL_CHARS_MAX$}").trim_end().to_owned()).filter(|label| !label.is_empty())
}

/// Joins the options beyond the last that a product may have to that one, and numbers those that share a name.
pub fn fitted_options(all: Vec<VariantOption>) -> Vec<VariantOption> {
    let mut fitted: Vec<VariantOption> = Vec::new();
    for mut option in all {
        if fitted.len() == OPTIONS_MAX
            && let Some(last) = fitted.pop()
        {
            let name = format!("{} / {}", last.name, option.name);
            let value = format!("{} / {}", last.value, option.value);
            option = VariantOption::tidied(&name, &value).unwrap_or(last);
        }
        if fitted.iter().any(|known| known.name == option.name) {
            let room = LABEL_CHARS_MAX - 2;
            option.name = format!("{:.room$} {}", option.name, fitted.len() + 1);
        }
        fitted.push(option);
    }
    fitted
}

impl FromStr for VariantOption {
    type Err = NotVariantOption;

    fn from_str(text: &str) -> Result<VariantOption, NotVariantOption> {
        let (name, value) = text.split_once(':').ok_or_else(|| NotVariantOption { text: text.to_owned() })?;
        Ok(VariantOption { name: name.trim().to_owned(), value: value.trim().to_owned() })
    }
}

impl TryFrom<String> for VariantOption {
    type Error = NotVariantOption;

    fn try_from(text: String) -> Result<VariantOption, NotVariantOption> {
        text.parse()
    }
}

impl From<VariantOption> for String {
    fn from(option: VariantOption) -> String {
        option.to_string()
    }
}

impl fmt::Display for VariantOption {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.name, self.value)
    }
}

/// Lists and promotions can select the items that share one of these.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
pub enum ItemFacet {
    /// The code of a product stands for all its variants.
    Product(String),
    Brand(String),
    Tag(String),
}

impl ItemFacet {
    pub fn text(&self) -> &str {
        match self {
            ItemFacet::Product(text) | ItemFacet::Brand(text) | ItemFacet::Tag(text) => text,
        }
    }

    /// The case of a brand or a tag does not matter, while that of a code does.
    pub fn is_same(&self, other: &ItemFacet) -> bool {
        match (self, other) {
            (ItemFacet::Brand(own), ItemFacet::Brand(other)) | (ItemFacet::Tag(own), ItemFacet::Tag(other)) => {
                own.chars().flat_map(char::to_lowercase).eq(other.chars().flat_map(char::to_lowercase))
            }
            _ => self == other,
        }
    }
}

impl Item {
    pub fn facets(&self) -> Vec<ItemFacet> {
        let product = self.variant_of.iter().cloned().map(ItemFacet::Product);
        let brand = self.brand.iter().cloned().map(ItemFacet::Brand);
        product.chain(brand).chain(self.tags.iter().cloned().map(ItemFacet::Tag)).collect()
    }

    /// Returns the name of the item's product, or its own name if the product has none.
    pub fn product_name(&self) -> &str {
        self.base_name.as_deref().unwrap_or(&self.name)
    }

    /// Returns what tells the item from the other variants of its product, such as "M / Red".
    pub fn variant_text(&self) -> String {
        Vec::from_iter(self.variant_options.iter().map(|option| option.value.as_str())).join(" / ")
    }
}

/// Sorts the values of an option as a shop hangs them: sizes from the smallest on, then numbers, then words.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum ValueRank {
    /// A size such as "S/M" has two places.
    Size(Vec<usize>),
    /// The text tells "32W" from "32L".
    Number(Decimal, String),
    Word(String),
}

impl ValueRank {
    fn of(value: &str) -> ValueRank {
        let word = name_form(value);
        let place = |part: &str| CLOTHES_SIZES.split('|').position(|names| names.split('=').any(|name| name == part));
        if let Some(places) = word.split('/').map(str::trim).map(place).collect() {
            return ValueRank::Size(places);
        }
        let digits = word.split(|sign: char| !sign.is_ascii_digit() && !".,".contains(sign)).next();
        let unit = word.rsplit(|sign: char| sign.is_ascii_digit()).next().unwrap_or_default().trim();
        let is_age = YEAR_WORDS.split('|').any(|years| years == unit);
        match digits.unwrap_or_default().replace(',', ".").parse::<Decimal>() {
            Ok(years) if is_age => ValueRank::Number(years.saturating_mul(Decimal::from(12)), word),
            Ok(number) => ValueRank::Number(number, word),
            Err(_) => ValueRank::Word(word),
        }
    }
}

pub fn compare_values(one: &str, other: &str) -> Ordering {
    ValueRank::of(one).cmp(&ValueRank::of(other)).then_with(|| one.cmp(other))
}

/// Sorts the variants of one product by their first option, then by the next.
pub fn sort_variants(variants: &mut [Item]) {
    variants.sort_by_cached_key(|item| {
        let ranks = Vec::from_iter(item.variant_options.iter().map(|option| ValueRank::of(&option.value)));
        (ranks, item.name.clone(), item.code.clone())
    });
}

pub(super) fn check(item: &Item) -> Result<(), ValidationError> {
    match &item.variant_of {
        Some(product) => check_text("variant_of", product, CODE_CHARS_MAX)?,
        None => require!(item.base_name.is_none() && item.variant_options.is_empty(), "variant_of", "bad-no-product"),
    }
    if let Some(name) = &item.base_name {
        check_text("base_name", name, NAME_CHARS_MAX)?;
    }
    check_count("variant_options", item.variant_options.len(), OPTIONS_MAX)?;
    for (index, option) in item.variant_options.iter().enumerate() {
        check_listed("variant_options", &option.name)?;
        check_listed("variant_options", &option.value)?;
        require!(!option.name.contains(':'), "variant_options", "bad-option-text", given = option);
        let is_first = item.variant_options[..index].iter().all(|earlier| earlier.name != option.name);
        require!(is_first, "variant_options", "bad-option-twice", given = option.name);
    }
    if let Some(brand) = &item.brand {
        check_text("brand", brand, LABEL_CHARS_MAX)?;
    }
    check_count("tags", item.tags.len(), TAGS_MAX)?;
    for tag in &item.tags {
        check_text("tags", tag, LABEL_CHARS_MAX)?;
        require!(!tag.contains(TAG_SEPARATORS), "tags", "bad-tag", given = tag);
    }
    Ok(())
}

/// Reads a list of tags as people and other programs write it. Each tag comes once. Of too many, one more than
/// [`TAGS_MAX`] are returned.
pub fn read_tags(text: &str) -> Vec<String> {
    let mut tags = Vec::new();
    for tag in text.split(TAG_SEPARATORS).filter_map(tidied_label) {
        if tags.len() <= TAGS_MAX && !tags.contains(&tag) {
            tags.push(tag);
        }
    }
    tags
}

/// A cell of a file separates the entries of a list by a bar.
fn check_listed(field: &str, text: &str) -> Result<(), ValidationError> {
    check_text(field, text, LABEL_CHARS_MAX)?;
    require!(!text.contains('|'), field, "bad-bar", given = text);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_sorted_as_a_shop_hangs_them() {
        let mut values = ["Red", "10", "XL", "9,5", "s", "Medium", "blue", "2XL", "9", "32W", "32L", "XS"];
        values.sort_by(|one, other| compare_values(one, other));
        assert_eq!(values, ["XS", "s", "Medium", "XL", "2XL", "9", "9,5", "10", "32L", "32W", "blue", "Red"]);

        let in_order = ["S", "S/M", "M", "M / L", "0-3m", "6-12m", "12-18m", "2-3y", "10-11 years", "One size"];
        assert!(in_order.is_sorted_by(|one, other| compare_values(one, other).is_lt()));
    }

    #[test]
    fn options_beyond_the_third_join_it() {
        let options = ["Size: M", "Size: 32", "Colour: Red", "Fit: Slim", "Time: 10:30"];
        let fitted = fitted_options(options.map(|text| VariantOption::read(text).expect("an option")).into());
        let texts = Vec::from_iter(fitted.iter().map(ToString::to_string));
        assert_eq!(texts, ["Size: M", "Size 2: 32", "Colour / Fit / Time: Red / Slim / 10:30"]);
    }
}
