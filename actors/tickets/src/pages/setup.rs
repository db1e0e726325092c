//! The pages of the set-up: shows, prices, seasons and passes, gates.

use actix_web::web::Query;
use messages::v1::settings::TaxRules;
use program::taxes::read_tax_rules;
use serde::Deserialize;
use serde_json::{Value, json};
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, FormData, button, cell};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::texts::Localizer;

use super::grid::CellKind::{Decimal, List, Text, Whole};
use super::grid::{InputGrid, grid_field, grid_values, read_grid};
use super::{ManagerPage, details, read, renaming, taxes};
use crate::setup::{Gate, Pass, PretixEvent, RefundRule, Season, Show, TicketPrice, UNLIMITED_VISITS, VenueSetup};

pub(super) const PATH: &str = "/tickets/setup";
/// The grids with a column for tax.
const TAXED_GRIDS: [&str; 2] = ["shows", "passes"];

#[derive(Deserialize)]
pub(super) struct VenueSetupQuery {
    tab: String,
    done: String,
}

/// The other fields depend on the tab, which reads and validates them.
#[derive(Deserialize)]
pub(super) struct VenueSetupForm {
    tab: String,
}

/// A part of the set-up, with a page of its own. Names are those of the fields of [`VenueSetup`].
struct Tab {
    name: &'static str,
    address: &'static str,
    grids: &'static [InputGrid],
    numbers: &'static [&'static str],
}

const TABS: [Tab; 4] = [
    Tab {
        name: "shows",
        address: PATH,
        grids: &[
            InputGrid {
                name: "shows",
                columns: &[
                    ("name", Text),
                    ("minutes", Whole),
                    ("vat", Decimal),
                    ("age", Whole),
                    ("certificate", Text),
                    ("rules", Text),
                ],
            },
            InputGrid { name: "refunds", columns: &[("rules", Text), ("days", Whole), ("percent", Whole)] },
        ],
        numbers: &[],
    },
    Tab {
        name: "prices",
        address: "/tickets/setup?tab=prices",
        grids: &[InputGrid {
            name: "prices",
            columns: &[("scale", Text), ("zone", Text), ("tariff", Text), ("price", Decimal), ("least", Whole)],
        }],
        numbers: &["hold_minutes", "release_minutes", "public_percent", "visitor_seats", "collect_hours"],
    },
    Tab {
        name: "seasons",
        address: "/tickets/setup?tab=seasons",
        grids: &[
            InputGrid {
                name: "seasons",
                columns: &[("name", Text), ("price", Decimal), ("sessions", List), ("zone", Text)],
            },
            InputGrid {
                name: "passes",
                columns: &[
                    ("name", Text),
                    ("price", Decimal),
                    ("vat", Decimal),
                    ("visits", Whole),
                    ("days", Whole),
                    ("hall", Text),
                ],
            },
        ],
        numbers: &[],
    },
    Tab {
        name: "gates",
        address: "/tickets/setup?tab=gates",
        grids: &[
            InputGrid { name: "gates", columns: &[("name", Text), ("till", Whole), ("admits", List)] },
            InputGrid { name: "pretix", columns: &[("key", Text), ("products", List), ("hall", Text)] },
        ],
        numbers: &["doors_minutes"],
    },
];

impl Tab {
    fn named(name: &str) -> &'static Tab {
        TABS.iter().find(|tab| tab.name == name).unwrap_or(&TABS[0])
    }

    fn fields(&self, l10n: &Localizer) -> Vec<Field> {
        let mut fields: Vec<Field> = self.grids.iter().map(|grid| grid_field(l10n, *grid)).collect();
        for (index, name) in self.numbers.iter().enumerate() {
            let label = l10n.tr(&format!("setup-{}", name.replace('_', "-")));
            let mut field = Field::new(*name, label, FieldKind::Whole);
            // The forms of earlier releases lack these, which then stay as they are.
            if ["visitor_seats", "collect_hours"].contains(name) {
                field = field.optional();
            }
            if index == 0 {
                field = field.heading(l10n.tr("setup-limits"));
            }
            fields.push(field);
        }
        fields
    }

    fn form(&self, l10n: &Localizer, setup: &VenueSetup, tax: &TaxRules) -> Form {
        let mut values = json!(setup);
        for (index, show) in setup.shows.iter().enumerate().filter(|(_, show)| show.age.is_none()) {
            values["shows"][index]["age"] = show.details.rating.as_str().into();
        }
        for (index, _) in setup.passes.iter().enumerate().filter(|(_, pass)| pass.visits == UNLIMITED_VISITS) {
            values["passes"][index]["visits"].take();
        }
        for name in TAXED_GRIDS {
            taxes::show_classes(tax, &mut values[name]);
        }
        for grid in self.grids {
            values[grid.name] = grid_values(&values[grid.name]);
        }
        let form = Form::post("", PATH, vec![button("save", l10n.tr("save"))]).hidden("tab", self.name);
        form.fields(self.fields(l10n)).editing(&values)
    }

    /// Reads the fields of the set-up that this page changes.
    fn read(&self, l10n: &Localizer, sent: &FormData, tax: &TaxRules) -> Result<Value, HttpError> {
        let mut values = read(l10n, &self.fields(l10n), sent)?;
        for grid in self.grids {
            let mut classes = Vec::new();
            if TAXED_GRIDS.contains(&grid.name) {
                classes = taxes::read_classes(l10n, tax, &mut values[grid.name])?;
            }
            values[grid.name] = match grid.name {
                "shows" => json!(read_shows(l10n, *grid, &mut values)?),
                "refunds" => json!(read_grid::<RefundRule>(l10n, *grid, &values)?),
                "prices" => json!(read_grid::<TicketPrice>(l10n, *grid, &values)?),
                "seasons" => json!(read_grid::<Season>(l10n, *grid, &values)?),
                "passes" => json!(read_grid::<Pass>(l10n, *grid, &values)?),
                "gates" => json!(read_grid::<Gate>(l10n, *grid, &values)?),
                _ => json!(read_grid::<PretixEvent>(l10n, *grid, &values)?),
            };
            for (index, class) in classes.into_iter().enumerate() {
                values[grid.name][index]["tax_class"] = json!(class);
            }
        }
        Ok(values)
    }
}

/// The column "Age" holds a number, or a rating with letters.
fn read_shows(l10n: &Localizer, grid: InputGrid, values: &mut Value) -> Result<Vec<Show>, HttpError> {
    let mut ratings = Vec::new();
    for row in values[grid.name].as_array_mut().into_iter().flatten() {
        let rating = cell(row, "age").filter(|age| age.contains(char::is_alphabetic));
        if rating.is_some() {
            row["age"].take();
        }
        ratings.push(rating.unwrap_or_default());
    }
    let mut shows: Vec<Show> = read_grid(l10n, grid, values)?;
    for (show, rating) in shows.iter_mut().zip(ratings) {
        show.details.rating = rating;
    }
    Ok(shows)
}

async fn tax_rules(page: &ManagerPage) -> Result<TaxRules, HttpError> {
    read_tax_rules(&page.settings.reader, None).await.map_err(HttpError::internal)
}

async fn render(page: &ManagerPage, tab: &Tab, setup: &VenueSetup, tax: &TaxRules, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let mut edit = Section::new(l10n.tr(&format!("tab-{}", tab.name)));
    let mut halls = page.run(l10n, |venue, _| Ok(venue.halls())).await?;
    halls.retain(|_, hall| !hall.design.is_removed);
    let hall_names = halls.values().map(|hall| &hall.design.name);
    let form = tab
        .form(l10n, setup, tax)
        .offering_names("vat", tax.classes.iter().map(|class| &class.name))
        .offering_names("rules", setup.refunds.iter().map(|rule| &rule.rules))
        .offering_names("scale", setup.prices.iter().map(|price| &price.scale))
        .offering_names("tariff", setup.prices.iter().map(|price| &price.tariff))
        .offering_names("zone", halls.values().flat_map(|hall| &hall.plan.zones).map(|zone| &zone.name))
        .offering_names("hall", hall_names.clone())
        .offering_names("admits", hall_names);
    edit.forms.push(form);
    let tabs = TABS.iter().map(|tab| (tab.address, l10n.tr(&format!("tab-{}", tab.name)))).collect();
    let sections = [edit].into_iter().chain(details::links(l10n, tab.name, setup)).collect();
    let layout = PageLayout { flash, tabs, tab: tab.address, sections, ..PageLayout::default() };
    page.render_sheet(&l10n.tr("setup-title"), PATH, &layout)
}

pub(super) async fn page(page: ManagerPage, query: Query<Lenient<VenueSetupQuery>>) -> HttpResult {
    let programme = page.run(&page.l10n, |venue, _| Ok(venue.programme())).await?;
    let tax = tax_rules(&page).await?;
    let done = (query.done == "save").then(|| page.tr("saved"));
    render(&page, Tab::named(&query.tab), &programme.setup, &tax, Flash::done(done)).await
}

pub(super) async fn save(page: ManagerPage, FormBody(form): FormBody<Lenient<VenueSetupForm>>) -> HttpResult {
    let tab = Tab::named(&form.tab);
    let sent = form.pairs;
    let l10n = &page.l10n;
    let setup = &page.run(l10n, |venue, _| Ok(venue.programme())).await?.setup;
    let tax = &tax_rules(&page).await?;
    if let Some(stale) = tab.form(l10n, setup, tax).stale(l10n, &sent) {
        return render(&page, tab, setup, tax, stale).await;
    }

    let saved = async {
        let changed = tab.read(l10n, &sent, tax)?;
        let sent = sent.clone();
        let clock = page.clock.clone();
        page.change(l10n, move |venue, now| {
            let programme = venue.programme();
            let mut setup = merge(&programme.setup, &changed);
            renaming::carry_over(&mut setup, &programme, &sent, now);
            venue.change_setup(setup, now, &clock)
        })
        .await
    };
    match saved.await {
        Ok(()) => Ok(redirect(&format!("{PATH}?tab={}&done=save", tab.name))),
        Err(refusal) => render(&page, tab, setup, tax, Flash::refused(refusal, sent)).await,
    }
}

/// Replaces the fields of the set-up for which `changed` has a value.
fn merge(setup: &VenueSetup, changed: &Value) -> VenueSetup {
    let mut merged = json!(setup);
    for (name, value) in changed.as_object().into_iter().flatten() {
        if !value.is_null() {
            merged[name] = value.clone();
        }
    }
    serde_json::from_value(merged).expect("each part has been read as its type")
}
