//! The pages of the set-up: shows, prices, seasons and passes, gates.

use actix_web::web::Query;
use messages::v1::settings::TaxRules;
use program::taxes::read_tax_rules;
use serde_json::{Value, json};
use web::body::Form as Sent;
use web::forms::{Field, Filled, Form, Kind, button, text};
use web::refusal::Refusal;
use web::sheet::{Section, Sheet, Told, seen_at};
use web::texts::Words;

use super::Is::{Decimal, List, Text, Whole};
use super::{Answer, Grid, Manager, grid_field, grid_values, read, read_grid, taxes};
use crate::setup::Setup;

pub(super) const PATH: &str = "/tickets/setup";
/// The grids with a column for tax.
const TAXED_GRIDS: [&str; 2] = ["shows", "passes"];

/// A part of the set-up, with a page of its own. Names are those of the fields of [`Setup`].
struct Tab {
    name: &'static str,
    address: &'static str,
    grids: &'static [Grid],
    numbers: &'static [&'static str],
}

const TABS: [Tab; 4] = [
    Tab {
        name: "shows",
        address: PATH,
        grids: &[
            (
                "shows",
                &[
                    ("name", Text),
                    ("minutes", Whole),
                    ("vat", Decimal),
                    ("age", Whole),
                    ("certificate", Text),
                    ("rules", Text),
                ],
            ),
            ("refunds", &[("rules", Text), ("days", Whole), ("percent", Whole)]),
        ],
        numbers: &[],
    },
    Tab {
        name: "prices",
        address: "/tickets/setup?tab=prices",
        grids: &[(
            "prices",
            &[("scale", Text), ("zone", Text), ("tariff", Text), ("price", Decimal), ("least", Whole)],
        )],
        numbers: &["hold_minutes", "release_minutes", "public_percent", "visitor_seats", "collect_hours"],
    },
    Tab {
        name: "seasons",
        address: "/tickets/setup?tab=seasons",
        grids: &[
            ("seasons", &[("name", Text), ("price", Decimal), ("sessions", List), ("zone", Text)]),
            (
                "passes",
                &[
                    ("name", Text),
                    ("price", Decimal),
                    ("vat", Decimal),
                    ("visits", Whole),
                    ("days", Whole),
                    ("hall", Text),
                ],
            ),
        ],
        numbers: &[],
    },
    Tab {
        name: "gates",
        address: "/tickets/setup?tab=gates",
        grids: &[
            ("gates", &[("name", Text), ("till", Whole), ("admits", List)]),
            ("pretix", &[("key", Text), ("products", List), ("hall", Text)]),
        ],
        numbers: &["doors_minutes"],
    },
];

impl Tab {
    fn named(filled: &Filled) -> &'static Tab {
        TABS.iter().find(|tab| tab.name == text(filled, "tab")).unwrap_or(&TABS[0])
    }

    fn fields(&self, words: &Words) -> Vec<Field> {
        let number = |(at, name): (usize, &&str)| {
            let field = Field::new(*name, words.say(&format!("setup-{}", name.replace('_', "-"))), Kind::Whole);
            // The forms of earlier releases lack these, which then stay as they are.
            let field = if ["visitor_seats", "collect_hours"].contains(name) { field.optional() } else { field };
            if at == 0 { field.heading(words.say("setup-limits")) } else { field }
        };
        self.grids
            .iter()
            .map(|grid| grid_field(words, *grid))
            .chain(self.numbers.iter().enumerate().map(number))
            .collect()
    }

    fn form(&self, words: &Words, setup: &Setup, tax: &TaxRules) -> Form {
        let mut values = json!(setup);
        TAXED_GRIDS.iter().for_each(|name| taxes::show_classes(tax, &mut values[name]));
        self.grids.iter().for_each(|(name, _)| values[name] = grid_values(&values[name]));
        let form = Form::post("", PATH, vec![button("save", words.say("save"))]).hidden("tab", self.name);
        form.fields(self.fields(words)).editing(&values)
    }

    /// The fields of the set-up that this page changes.
    fn read(&self, words: &Words, sent: &Filled, tax: &TaxRules) -> Result<Value, Refusal> {
        let mut values = read(words, &self.fields(words), sent)?;
        for grid in self.grids {
            let mut classes = Vec::new();
            if TAXED_GRIDS.contains(&grid.0) {
                classes = taxes::read_classes(words, tax, &mut values[grid.0])?;
            }
            values[grid.0] = match grid.0 {
                "shows" => json!(read_grid::<crate::setup::Show>(words, *grid, &values)?),
                "refunds" => json!(read_grid::<crate::setup::RefundRule>(words, *grid, &values)?),
                "prices" => json!(read_grid::<crate::setup::Price>(words, *grid, &values)?),
                "seasons" => json!(read_grid::<crate::setup::Season>(words, *grid, &values)?),
                "passes" => json!(read_grid::<crate::setup::Pass>(words, *grid, &values)?),
                "gates" => json!(read_grid::<crate::setup::Gate>(words, *grid, &values)?),
                _ => json!(read_grid::<crate::setup::Pretix>(words, *grid, &values)?),
            };
            for (index, class) in classes.into_iter().enumerate() {
                values[grid.0][index]["tax_class"] = json!(class);
            }
        }
        Ok(values)
    }
}

async fn tax_rules(page: &Manager) -> Result<TaxRules, Refusal> {
    read_tax_rules(&page.settings.reader, None).await.map_err(Refusal::failed)
}

fn draw(page: &Manager, tab: &Tab, setup: &Setup, tax: &TaxRules, told: Told) -> Answer {
    let words = &page.words;
    let mut edit = Section::new(words.say(&format!("tab-{}", tab.name)));
    edit.forms.push(tab.form(words, setup, tax));
    let tabs = TABS.iter().map(|tab| (tab.address, words.say(&format!("tab-{}", tab.name)))).collect();
    let sheet = Sheet { told, tabs, tab: tab.address, sections: vec![edit], ..Sheet::default() };
    page.draw_sheet(&words.say("setup-title"), PATH, &sheet)
}

pub(super) async fn page(page: Manager, query: Query<Filled>) -> Answer {
    let programme = page.run(&page.words, |venue, _| Ok(venue.programme())).await?;
    draw(
        &page,
        Tab::named(&query),
        &programme.setup,
        &tax_rules(&page).await?,
        Told::done((text(&query, "done") == "save").then(|| page.say("saved"))),
    )
}

pub(super) async fn save(page: Manager, Sent(sent): Sent<Filled>) -> Answer {
    let (tab, words) = (Tab::named(&sent), &page.words);
    let setup = &page.run(words, |venue, _| Ok(venue.programme())).await?.setup;
    let tax = &tax_rules(&page).await?;
    if let Some(stale) = tab.form(words, setup, tax).stale(words, &sent) {
        return draw(&page, tab, setup, tax, stale);
    }
    let saved = async {
        let changed = tab.read(words, &sent, tax)?;
        let put = page.change(words, move |venue, now| {
            let mut all = json!(venue.programme().setup);
            changed
                .as_object()
                .into_iter()
                .flatten()
                .filter(|(_, value)| !value.is_null())
                .for_each(|(name, value)| all[name] = value.clone());
            venue.put_setup(serde_json::from_value(all).expect("each part has been read as its type"), now)
        });
        put.await
    };
    match saved.await {
        Ok(()) => Ok(seen_at(&format!("{PATH}?tab={}&done=save", tab.name))),
        Err(refusal) => draw(&page, tab, setup, tax, Told::refused(refusal, sent)),
    }
}
