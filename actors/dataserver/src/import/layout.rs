//! Decides which column of a file holds which field: the user's choice, then a remembered one, then the known names.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use domain::validation::ValidationError;
use domain::{require, validation_error};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use sheets::{Row, key, stem};

use super::view::{ColumnView, ImportView};
use crate::requests::ImportSubject;

pub(super) const ODOO: &str = "Odoo";
pub(super) const SHOPIFY: &str = "Shopify";
pub(super) const WOOCOMMERCE: &str = "WooCommerce";

/// Another program's export.
struct ForeignSystem {
    name: &'static str,
    /// The header has a name of each of these lists.
    signs: &'static [&'static str],
    /// Names that mean something only in this program, written like the lists of names beside this file.
    columns: &'static str,
}

const SYSTEMS: [ForeignSystem; 6] = [
    ForeignSystem {
        name: "Loyverse",
        signs: &["handle", "sold by weight|track stock|артикул|ref"],
        columns: "handle: handle\ncode: sku|ref",
    },
    ForeignSystem {
        name: SHOPIFY,
        signs: &["handle|url handle", "title|variant sku|variant price"],
        columns: "handle: url handle\ngroup: type|custom product type\ntaxable: variant taxable|charge tax",
    },
    ForeignSystem {
        name: "Square",
        signs: &["item name", "token|variation name"],
        columns: "spare_code: token\noption: variation name\nskip_row: archived",
    },
    ForeignSystem {
        name: WOOCOMMERCE,
        signs: &[
            "regular price|базовая цена|звичайна ціна|regulärer preis|precio normal|tarif régulier|prezzo di listino|preço promocional",
            "type|тип|typ|tipo|id",
        ],
        columns: "code: ref\nspare_code: id\nrow_type: type|тип|typ|tipo\nparent: родительский|батьківський\n\
                  taxable: tax status|статус налога|статус податку",
    },
    ForeignSystem {
        name: ODOO,
        signs: &[
            "internal reference|default_code|interne referenz|внутренняя ссылка|внутрішнє посилання|external id|categ_id",
        ],
        columns: "spare_code: external id|id\noption: variant values|attribute values",
    },
    ForeignSystem {
        name: "1C",
        signs: &["номенклатура|вид номенклатуры|это группа|це група|наименование полное"],
        columns: "",
    },
];

/// Whether the remark after a known name, as a key, gives it another meaning or unit: "Price (cost)", "Tare, g".
fn changes_meaning(field: &str, remark: &str) -> bool {
    let says = |words: &str| words.split('|').any(|word| remark.contains(word));
    match field {
        // Shopify's free attributes, such as the age for which a toy is made.
        _ if says("metafields") => true,
        "price" => {
            ["net", "old"].contains(&remark)
                || says("cost|purchase|wholesale|excl|exvat|cents|per100")
                || says("за100|гурт|закуп|опт|безндс|безпдв|стара|себестоим|собіварт|коп|тыс|тис")
        }
        "vat" => !says("rate|percent|sale|verkauf|ставка"),
        "tare" => !says("kg|кг"),
        "shelf_life_days" => !says("day|дн|сут|діб"),
        _ => false,
    }
}

/// Whether the rest of a price's name, as a key, only gives the currency, or says "each" or "with VAT".
fn is_price_detail(rest: &str) -> bool {
    let words =
        "in|rub|uah|eur|usd|gbp|each|perunit|incvat|inclvat|incltax|withvat|в|рублях|руб|грн|сндс|зпдв|за|1|шт|ед|од";
    rest.is_empty() || words.split('|').any(|word| rest.strip_prefix(word).is_some_and(is_price_detail))
}

/// Whether a key is that of "Option 1 value", in one of the languages of Loyverse.
fn is_option_value(key: &str) -> bool {
    let says = |words: &str| words.split('|').any(|word| key.contains(word));
    says("option|opción|опци|опці|параметр") && says("1|2|3") && says("value|valor|valeur|wert|значен")
}

/// A user's choice of columns.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct ColumnMapping {
    /// Digests of the names in the header for which it was made.
    header: BTreeSet<String>,
    /// The field of each column, by its name in lower case; empty if the column is ignored.
    pub(crate) fields: BTreeMap<String, String>,
}

impl ColumnMapping {
    /// The same for all files with the same columns, in any order.
    pub(super) fn header_hash(&self) -> String {
        digest(&self.header.iter().map(String::as_str).collect::<String>())
    }
}

#[derive(Clone, Debug)]
pub(crate) struct ImportLayout {
    pub(super) columns: Vec<ColumnView>,
    /// The fields that the file has, with their column indexes.
    pub(super) places: Vec<(&'static str, usize)>,
    pub(super) system: Option<&'static str>,
    /// The file uses our own names only, so a gap in it is a mistake and not another program's habit.
    pub(super) is_native: bool,
    pub(crate) mapping: ColumnMapping,
}

/// Each field with each of its names as a key, its own name first unless the line gives it a later place.
fn names(list: &'static str) -> impl Iterator<Item = (&'static str, String)> {
    let lines = list.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(':'));
    lines.flat_map(|(field, names)| {
        let own = names.split('|').all(|name| name.trim() != field).then_some(field);
        own.into_iter().chain(names.split('|')).map(move |name| (field, key(name)))
    })
}

fn list_of(subject: ImportSubject) -> &'static str {
    match subject {
        ImportSubject::Items => include_str!("item-columns.txt"),
        ImportSubject::Cashiers => include_str!("cashier-columns.txt"),
    }
}

/// The fields that a column can be mapped to.
pub(crate) fn fields(subject: ImportSubject) -> Vec<&'static str> {
    let mut fields: Vec<&str> = names(list_of(subject)).map(|(field, _)| field).collect();
    fields.dedup();
    fields
}

/// Tells a cell of the header from a cell of the title above it.
pub(crate) fn recogniser(
    subject: ImportSubject,
    map: &[String],
    remembered: &[ColumnMapping],
) -> impl Fn(&str) -> bool + use<> {
    let chosen = map.iter().filter_map(|pair| Some(pair.rsplit_once('=')?.0));
    let own = chosen.chain(remembered.iter().flat_map(|mapping| mapping.fields.keys().map(String::as_str)));
    let own = own.filter(|name| !name.starts_with('#')).map(key).filter(|name| !name.is_empty());
    let known: HashSet<String> = names(list_of(subject)).map(|(_, name)| name).chain(own).collect();
    let prices: Vec<String> = names(list_of(subject)).filter(|pair| pair.0 == "price").map(|pair| pair.1).collect();
    move |cell| {
        let key = key(cell);
        let is_price = |name: &String| key.strip_prefix(name).is_some_and(is_price_detail);
        known.contains(&key) || known.contains(&stem(cell)) || prices.iter().any(is_price)
    }
}

/// The first 16 hex digits of the SHA-256 of `text`.
pub(super) fn digest(text: &str) -> String {
    Sha256::digest(text).iter().take(8).map(|byte| format!("{byte:02x}")).collect()
}

impl ImportLayout {
    /// `map` holds the user's pairs "COLUMN=FIELD". The columns are listed in `view` even if they cannot be used.
    pub(crate) fn of(
        header: &[String],
        map: &[String],
        remembered: &[ColumnMapping],
        view: &mut ImportView,
    ) -> Result<ImportLayout, ValidationError> {
        let mut seen = HashSet::new();
        let column = |(at, name): (usize, &String)| {
            let name = format!("{:.80}", sheets::cell::single_spaced(name));
            let is_own = !name.is_empty() && seen.insert(name.to_lowercase());
            ColumnView { name: if is_own { name } else { format!("#{} {name}", at + 1) }.trim().into(), field: None }
        };
        let columns = header.iter().enumerate().map(column).collect();
        let named = header.iter().filter(|name| !name.is_empty()).map(|name| digest(&key(name)));
        let mapping = ColumnMapping { header: named.collect(), fields: BTreeMap::new() };
        let mut layout = ImportLayout { columns, places: Vec::new(), system: None, is_native: false, mapping };
        let found = layout.choose(map, remembered, view).and_then(|()| layout.recognise(header, view));
        let last = layout.columns.iter().zip(header).rposition(|(at, name)| at.field.is_some() || !name.is_empty());
        view.columns = layout.columns[..last.map_or(0, |last| last + 1)].to_vec();
        view.system = layout.system;
        found?;
        let keys: &[&str] = match view.subject {
            ImportSubject::Items => &["code", "barcodes", "name", "handle", "spare_code"],
            ImportSubject::Cashiers => &["number"],
        };
        require!(keys.iter().any(|field| layout.has(field)), keys[0], "bad-no-key-column");
        require!(layout.places.len() > 1, layout.places[0].0, "bad-only-column");
        layout.is_native =
            layout.has("code") && layout.places.iter().all(|(field, at)| key(field) == key(&header[*at]));
        Ok(layout)
    }

    pub(super) fn has(&self, field: &str) -> bool {
        self.places.iter().any(|(known, _)| *known == field)
    }

    /// The field's cell; `None` if the file has no such column.
    pub(super) fn cell<'r>(&self, row: &'r Row, field: &str) -> Option<&'r str> {
        self.places.iter().find(|(known, _)| *known == field).map(|(_, at)| row.cell(*at))
    }

    fn assign(&mut self, field: &'static str, at: usize) {
        self.columns[at].field = Some(field);
        self.places.push((field, at));
    }

    fn place(&self, name: &str) -> Option<usize> {
        let lower = name.to_lowercase();
        let numbered = || name.strip_prefix('#')?.parse::<usize>().ok()?.checked_sub(1);
        let named = self.columns.iter().position(|column| column.name.to_lowercase() == lower);
        named.or_else(numbered).filter(|at| *at < self.columns.len())
    }

    fn is_free(&self, at: usize) -> bool {
        self.columns[at].field.is_none() && !self.mapping.fields.contains_key(&self.columns[at].name.to_lowercase())
    }

    /// Take the user's choice, and then what was chosen for the same header before.
    fn choose(
        &mut self,
        map: &[String],
        remembered: &[ColumnMapping],
        view: &mut ImportView,
    ) -> Result<(), ValidationError> {
        for pair in map {
            let refused = || validation_error!("map", "bad-map", given = pair, known = fields(view.subject).join(", "));
            let (name, wanted) = pair.rsplit_once('=').ok_or_else(refused)?;
            let at = self.place(name.trim()).ok_or_else(|| validation_error!(name, "bad-column-missing"))?;
            require!(self.is_free(at), name, "bad-column-twice");
            if !wanted.trim().is_empty() {
                let field = names(list_of(view.subject)).find(|(_, name)| *name == key(wanted)).ok_or_else(refused)?.0;
                require!(!self.has(field), field, "bad-column-twice");
                self.assign(field, at);
            }
            self.keep_choice(at);
        }
        let header = &self.mapping.header;
        let distance = |other: &&ColumnMapping| other.header.symmetric_difference(header).count();
        // The same sender may add or drop a column, but then a column's number means nothing.
        let is_near = |other: &&ColumnMapping| {
            let has_all = other.fields.keys().all(|name| !name.starts_with('#') && self.place(name).is_some());
            distance(other) <= if has_all { header.len() / 3 } else { 0 }
        };
        if let Some(same) = remembered.iter().filter(is_near).min_by_key(distance) {
            same.fields.iter().for_each(|(name, field)| self.recall(name, field, view));
        }
        Ok(())
    }

    fn keep_choice(&mut self, at: usize) {
        let ColumnView { name, field } = &self.columns[at];
        self.mapping.fields.insert(name.to_lowercase(), field.unwrap_or_default().to_owned());
    }

    fn recall(&mut self, name: &str, field: &str, view: &mut ImportView) {
        let Some(at) = self.place(name).filter(|at| self.is_free(*at) && !self.has(field)) else { return };
        if let Some(field) = fields(view.subject).into_iter().find(|known| *known == field) {
            self.assign(field, at);
        }
        self.keep_choice(at);
        view.note("remembered", "", &self.columns[at].name);
    }

    fn recognise(&mut self, header: &[String], view: &mut ImportView) -> Result<(), ValidationError> {
        let keys: Vec<String> = header.iter().map(|name| key(name)).collect();
        let stems: Vec<String> = header.iter().map(|name| stem(name)).collect();
        let is_items = view.subject == ImportSubject::Items;
        let has_any = |names: &&str| names.split('|').any(|name| keys.contains(&key(name)));
        let system = SYSTEMS.iter().find(|system| is_items && system.signs.iter().all(has_any));
        self.system = system.map(|system| system.name);
        let lists = [system.map_or("", |system| system.columns), list_of(view.subject)];
        for (field, name) in lists.into_iter().flat_map(names) {
            let is_other = |at: usize| changes_meaning(field, keys[at].trim_start_matches(&name));
            let is_price = |at: usize| field == "price" && keys[at].strip_prefix(&name).is_some_and(is_price_detail);
            let fits = |at: &usize| keys[*at] == name || stems[*at] == name && !is_other(*at) || is_price(*at);
            let mut fitting: Vec<usize> = (0..keys.len()).filter(fits).filter(|at| self.is_free(*at)).collect();
            let is_retail = |at: usize| ["retail", "розн", "роздр"].iter().any(|word| keys[at].contains(word));
            fitting.sort_by_key(|at| (keys[*at] != name, !is_retail(*at)));
            for at in fitting {
                let Some(&(_, first)) = self.places.iter().find(|(known, _)| *known == field) else {
                    self.assign(field, at);
                    continue;
                };
                let taken = &self.columns[first].name;
                if !self.mapping.fields.contains_key(&taken.to_lowercase()) {
                    let differs = header[first].to_lowercase() != header[at].to_lowercase();
                    require!(differs, field, "bad-same-columns", first = first + 1, second = at + 1);
                    let rival = &self.columns[at].name;
                    if !view.notes.iter().any(|note| note.examples.contains(rival)) {
                        view.note("rival-columns", taken, rival);
                    }
                }
            }
        }
        for (at, key) in keys.iter().enumerate().filter(|_| is_items) {
            let field = match key.as_str() {
                _ if !self.is_free(at) => continue,
                _ if self.has("handle") && is_option_value(key) => "option",
                "id" if system.is_none() && !self.has("code") && !self.has("barcodes") => "code",
                "description" | "itemdescription" | "itemdesc" if system.is_none() && !self.has("name") => "spare_name",
                "наименованиеполное" | "полноенаименование" | "повненайменування" => {
                    "spare_name"
                }
                _ if !self.has("vat") && super::drafts::tax_of_column(&header[at]).is_some() => "tax",
                _ => continue,
            };
            self.assign(field, at);
        }
        Ok(())
    }
}
