//! Links from the rows of a report to the receipts that they sum up.

use web::address::{escaped, with_query};
use web::report::{ReportArguments, ReportTable};
use web::table::Table;

const RECEIPTS: &str = "/receipts";
/// Columns that narrow down receipts, and the search's name for each.
const KEYS: [(&str, &str); 11] = [
    ("cashier", "cashier"),
    ("group", "group"),
    ("day", "from"),
    ("day", "to"),
    ("store", "store"),
    ("till", "till"),
    ("shift", "shift"),
    ("hour", "hour"),
    ("operator", "cashier"),
    ("product", "item"),
    ("tender", "tender"),
];
/// The first of these columns that a report has carries the link.
const LINKED: [&str; 7] = ["number", "receipt", "receipts", "lines", "net", "shift", "hour"];

/// The receipts of the report's days and store. Of two values of a name the first counts.
pub(super) fn receipts(arguments: &ReportArguments, mut pairs: Vec<(&str, String)>) -> String {
    let period =
        [("from", arguments.from), ("to", arguments.to)].map(|(name, day)| (name, day.map(|day| day.to_string())));
    for (name, value) in period.into_iter().chain([("store", arguments.store.clone())]) {
        let is_open = pairs.iter().all(|(known, _)| *known != name);
        pairs.extend(value.filter(|_| is_open).map(|value| (name, value)));
    }
    with_query(RECEIPTS, pairs.iter().map(|(name, value)| (*name, value.as_str())))
}

/// The parts are the receipt's store, till and number.
fn receipt_address<'a>(parts: impl Iterator<Item = &'a str>) -> String {
    let parts: Vec<_> = parts.map(escaped).collect();
    format!("{RECEIPTS}/{}", parts.join("/"))
}

/// In the report of cashiers these columns lead to their own receipts.
const KINDS: [(&str, &str); 3] = [
    ("hand_discounts", "with_discounts"),
    ("without_receipt", "return_without_receipt"),
    ("voided_lines", "with_voids"),
];

pub(super) fn link_rows(table: &mut Table, report: &str, made: &ReportTable, arguments: &ReportArguments) {
    for (column, kind) in KINDS.into_iter().filter_map(|(name, kind)| Some((made.column(name)?, kind))) {
        for (drawn, row) in table.rows.iter_mut().zip(&made.rows) {
            drawn[column].link =
                Some(receipts(arguments, vec![("cashier", row[0].to_string()), ("kind", kind.to_owned())]));
        }
    }
    let Some((name, linked)) = LINKED.into_iter().find_map(|name| Some((name, made.column(name)?))) else { return };
    for (drawn, row) in table.rows.iter_mut().zip(&made.rows) {
        let cell = |name: &str| made.column(name).map(|column| row[column].to_string());

        drawn[linked].link = match name {
            "number" => match ["store", "till", "number"].map(cell) {
                [Some(store), Some(till), Some(number)] => {
                    let parts = [store.as_str(), &till, &number];
                    (!parts.contains(&"")).then(|| receipt_address(parts.into_iter()))
                }
                _ => None,
            },
            "receipt" => cell(name).filter(|key| key.contains('/')).map(|key| receipt_address(key.split('/'))),
            _ => {
                let mut pairs: Vec<_> =
                    KEYS.into_iter().filter_map(|(column, name)| Some((name, cell(column)?))).collect();
                // The operator in a shift's row is only one of those who sold in it.
                if made.column("shift").is_some() {
                    pairs.retain(|(name, _)| *name != "cashier");
                }
                // Grouped by till, the key is "S1/2".
                if let Some((store, till)) = cell("till").as_ref().and_then(|key| key.split_once('/')) {
                    pairs = vec![("store", store.to_owned()), ("till", till.to_owned())];
                }
                pairs.extend(cell("vat").filter(|_| made.column("vat") == Some(0)).map(|rate| ("vat", rate)));
                pairs.push(("kind", if report.starts_with("voids") { "with_voids" } else { "closed" }.to_owned()));
                // Items without a group, and receipts that are no longer kept, cannot be searched for.
                pairs.iter().all(|(_, value)| !value.is_empty()).then(|| receipts(arguments, pairs))
            }
        };
    }
}
