//! Tells what the headings of a file of items or cashiers mean, and which of two has the better claim to a field.

use imports::mappings::SavedMapping;
use imports::{HeadingMeaning, Headings, ImportKind, ImportReport};
use sheets::{key, stem};

use super::layout::is_side_column;
use super::systems::ForeignSystem;

pub(crate) static ITEM_FILE: ImportKind = ImportKind::new("items", &crate::TEXTS, include_str!("item-columns.txt"));
pub(crate) static CASHIER_FILE: ImportKind =
    ImportKind::new("cashiers", &crate::TEXTS, include_str!("cashier-columns.txt"));

/// How closely a heading follows a listed one. The closest comes first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum HeadingFit {
    Exact,
    /// Its remark says "retail".
    Retail,
    /// It has another remark, such as a currency or a shop.
    Remarked,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum HeadingList {
    OfProgram,
    General,
}

/// A column's claim to a field. Of two claims to one field the lesser wins, and equal ones are a question.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ColumnClaim {
    field: &'static str,
    list: HeadingList,
    place: usize,
    fit: HeadingFit,
    /// It is set for a field whose leftmost column may be taken without a question.
    column: Option<usize>,
}

/// Tells whether the remark after a known name, as a key, gives it another meaning or unit: "Price (cost)", "Tare, g".
pub(super) fn changes_meaning(field: &str, remark: &str) -> bool {
    let contains_any = |words: &str| words.split('|').any(|word| remark.contains(word));
    match field {
        // Shopify has free attributes, such as the age for which a toy is made.
        _ if contains_any("metafields") => true,
        "price" => {
            ["net", "old"].contains(&remark)
                || contains_any("cost|purchase|wholesale|excl|exvat|cents|per100")
                || contains_any("за100|гурт|закуп|опт|безндс|безпдв|стара|себестоим|собіварт|коп|тыс|тис")
        }
        "vat" => !contains_any("rate|percent|sale|verkauf|ставка"),
        "service" | "excise" | "excise_stamp" | "alcohol" => !contains_any("yes|да|так"),
        "tare" => !contains_any("kg|кг"),
        "shelf_life_days" => !contains_any("day|дн|сут|діб"),
        _ => false,
    }
}

/// Tells whether the rest of a price's name, as a key, only gives the currency, or says "each" or "with VAT".
fn is_price_detail(rest: &str) -> bool {
    let words =
        "in|rub|uah|eur|usd|gbp|each|perunit|incvat|inclvat|incltax|withvat|в|рублях|руб|грн|сндс|зпдв|за|1|шт|ед|од";
    rest.is_empty() || words.split('|').any(|word| rest.strip_prefix(word).is_some_and(is_price_detail))
}

/// Finds the listed price that a key begins with, if only details follow it.
fn detailed_price(headings: &Headings, whole: &str) -> Option<HeadingMeaning> {
    let ends = whole.char_indices().map(|(at, _)| at).filter(|at| is_price_detail(&whole[*at..]));
    let meanings = ends.filter_map(|at| headings.meaning(&whole[..at]));
    meanings.filter(|meaning| meaning.field == Some("price")).min_by_key(|meaning| meaning.place)
}

/// Returns the test that tells a cell of the header from a cell of a title or of an item.
pub(crate) fn header_test(report: &ImportReport, saved: &[SavedMapping]) -> impl Fn(&str) -> bool + use<> {
    let is_known = report.heading_test(saved);
    let headings = report.kind.headings();
    move |cell| is_known(cell) || is_known(&key(cell)) || detailed_price(headings, &key(cell)).is_some()
}

impl ColumnClaim {
    fn by(headings: &Headings, list: HeadingList, heading: &str) -> Option<ColumnClaim> {
        let whole = key(heading);
        let stem = stem(heading);
        let remark = whole.strip_prefix(&stem).unwrap_or_default();
        let is_retail = ["retail", "розн", "роздр"].iter().any(|word| whole.contains(word));
        let loose_fit = if is_retail { HeadingFit::Retail } else { HeadingFit::Remarked };
        let claim = |meaning: Option<HeadingMeaning>, fit| {
            let HeadingMeaning { field, place, .. } = meaning?;
            Some(ColumnClaim { field: field?, list, place, fit, column: None })
        };

        let exact = claim(headings.meaning(&whole), HeadingFit::Exact);
        let remarked = claim(headings.meaning(&stem), loose_fit).filter(|claim| !changes_meaning(claim.field, remark));
        let detailed = claim(detailed_price(headings, &whole), loose_fit);
        [exact, remarked, detailed].into_iter().flatten().min_by_key(|claim| (claim.place, claim.fit))
    }
}

/// The claims of all columns of a file, by their index.
pub(super) struct ColumnClaims(Vec<Option<ColumnClaim>>);

impl ColumnClaims {
    pub(super) fn of(kind: &ImportKind, system: Option<&ForeignSystem>, header: &[String]) -> ColumnClaims {
        let of_program = Headings::parse(system.map_or("", |system| system.columns));
        let claim_of = |(at, heading): (usize, &String)| {
            if system.is_some_and(|system| system.is_misleading(heading)) {
                return None;
            }
            let general = || ColumnClaim::by(kind.headings(), HeadingList::General, heading);
            let claim = ColumnClaim::by(&of_program, HeadingList::OfProgram, heading).or_else(general)?;
            // Two such columns must not hold up a file: the left one is read, and a note names the other.
            if is_side_column(claim.field) || claim.field == "tax_number" {
                return Some(ColumnClaim { column: Some(at), ..claim });
            }
            // Only these can become a wrong amount. Programs rely on the order in which other fields are chosen.
            let lower = heading.to_lowercase();
            let is_asked = claim.field == "price" || lower.starts_with("outlet_tax_");
            let first_namesake = header.iter().position(|other| other.to_lowercase() == lower);
            Some(ColumnClaim { column: first_namesake.filter(|_| !is_asked), ..claim })
        };
        ColumnClaims(header.iter().enumerate().map(claim_of).collect())
    }

    /// Returns the columns that are named exactly as a kind of barcode, the best first.
    pub(super) fn barcode_columns(&self) -> Vec<usize> {
        let is_barcodes = |claim: ColumnClaim| claim.field == "barcodes" && claim.fit == HeadingFit::Exact;
        let mut columns = Vec::from_iter((0..self.0.len()).filter(|at| self.0[*at].is_some_and(is_barcodes)));
        columns.sort_by_key(|at| self.0[*at]);
        columns
    }

    /// Returns the groups of columns that have an equal claim.
    pub(super) fn equal_groups(&self) -> Vec<Vec<usize>> {
        let mut columns = Vec::from_iter((0..self.0.len()).filter(|at| self.0[*at].is_some()));
        columns.sort_by_key(|at| self.0[*at]);
        let groups = columns.chunk_by(|one, other| self.0[*one] == self.0[*other]);
        groups.filter(|group| group.len() > 1).map(Vec::from).collect()
    }

    pub(super) fn meanings(&self) -> Vec<Option<HeadingMeaning>> {
        let meaning = |claim: ColumnClaim| {
            let weakness = self.0.iter().flatten().filter(|other| **other < claim).count();
            HeadingMeaning { field: Some(claim.field), weakness, place: claim.place }
        };
        self.0.iter().map(|claim| claim.map(meaning)).collect()
    }
}
