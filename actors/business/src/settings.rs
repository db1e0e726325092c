//! The owner's settings: the pages Business, Taxes, Receipt and Safeguards, and the parts of them that set-up uses too.

pub(crate) mod company;
pub mod defaults;
mod limits;
pub(crate) mod logo;
pub mod ports;
pub(crate) mod preview;
pub(crate) mod receipt;
pub(crate) mod safeguards;
mod scope;
pub(crate) mod tax_form;
pub(crate) mod taxes;

use std::sync::{Arc, LazyLock};

use domain::ids::StoreId;
use messages::v1::settings::SettingsSection;
use serde::Deserialize;
use web::authentication::Principal;
use web::http_error::HttpError;
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::rights::{Right, ViewStores};
use web::routes::{GuardedRoute, api, get, post};
use web::site::Pages;
use web::texts::Texts;

use crate::records::BusinessRecords;
use crate::rights::ManageBusiness;
use ports::{DrawExample, TillData};

/// The state that the settings pages share.
#[derive(Clone)]
pub struct BusinessSettings {
    pub records: BusinessRecords,
    pub tills: Arc<dyn TillData>,
    pub draw_example: DrawExample,
}

static TEXTS: LazyLock<Texts> = web::locales!("records.ftl", "settings.ftl", "setup.ftl");

impl AppState for BusinessSettings {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

type OwnerPage = Page<ManageBusiness, BusinessSettings>;

const RIGHT: Right = ManageBusiness;
const MENU: [MenuItem; 4] = [
    MenuItem { href: company::PATH, label: "business-title", right: RIGHT, group: MenuGroup::Settings, position: 10 },
    MenuItem { href: taxes::PATH, label: "taxes-title", right: RIGHT, group: MenuGroup::Settings, position: 20 },
    MenuItem { href: receipt::PATH, label: "receipt-title", right: RIGHT, group: MenuGroup::Settings, position: 40 },
    MenuItem { href: safeguards::PATH, label: "safeguards-title", right: RIGHT, group: MenuGroup::Team, position: 20 },
];

pub fn pages(settings: BusinessSettings) -> Pages {
    Pages::new(&MENU, routes, settings).contributes(limits::contribute)
}

fn routes() -> Vec<GuardedRoute> {
    vec![
        get(company::PATH, Some(RIGHT), |route| route.to(company::page)),
        post(company::PATH, Some(RIGHT), |route| route.to(company::save)),
        api::get(
            company::API,
            Some(ViewStores),
            company::show_json,
            "The business: its name, country, currency and time zone.",
        )
        .documented(|operation| operation.note("The answer is 404 until it has been set up."))
        .for_stores(),
        api::put(company::API, Some(RIGHT), company::put_json, "Set up or change the business.").documented(
            |operation| operation.note("It may be repeated. The currency cannot change once a receipt has arrived."),
        ),
        get(safeguards::PATH, Some(RIGHT), |route| route.to(safeguards::page)),
        post(safeguards::PATH, Some(RIGHT), |route| route.to(safeguards::save)),
        api::get(safeguards::API, Some(RIGHT), safeguards::show_json, "The safeguards that are in force."),
        api::put(
            safeguards::API,
            Some(RIGHT),
            safeguards::put_json,
            "Choose the safeguards. One that is left out is off.",
        ),
        get(limits::PATH, Some(RIGHT), |route| route.to(limits::page)),
        post(limits::PATH, Some(RIGHT), |route| route.to(limits::choose)),
        get(taxes::PATH, Some(RIGHT), |route| route.to(taxes::page)),
        post(taxes::PATH, Some(RIGHT), |route| route.to(taxes::save)),
        get(receipt::PATH, Some(RIGHT), |route| route.to(receipt::page)),
        post(receipt::PATH, Some(RIGHT), |route| route.to(receipt::save)),
        post(logo::PATH, Some(RIGHT), |route| route.to(logo::upload)),
        post(preview::PATH, Some(RIGHT), |route| route.to(preview::fragment)),
    ]
}

/// The query of a settings page.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct PageQuery {
    /// The code of the store whose own settings are meant; empty for the whole business.
    store: String,
    saved: bool,
}

impl BusinessSettings {
    /// The section that was published for exactly this store, or with `None` for the chain.
    pub(crate) async fn own_section<S: SettingsSection>(
        &self,
        store: Option<&StoreId>,
    ) -> Result<Option<S>, HttpError> {
        let published = self.tills.section(S::NAME, store).await?;
        published.map(serde_json::from_value).transpose().map_err(HttpError::internal)
    }

    /// The section as this store's tills use it: their store's own, else the chain's. `None`: neither was published.
    pub(crate) async fn section_in_force<S: SettingsSection>(
        &self,
        store: Option<&StoreId>,
    ) -> Result<Option<S>, HttpError> {
        match self.own_section(store).await? {
            None if store.is_some() => self.own_section(None).await,
            own => Ok(own),
        }
    }

    pub(crate) async fn put_section<S: SettingsSection>(
        &self,
        who: &Principal,
        store: Option<&StoreId>,
        section: &S,
    ) -> Result<(), HttpError> {
        let json = serde_json::to_value(section).map_err(HttpError::internal)?;
        self.tills.put_section(who, S::NAME, store, Some(json)).await
    }
}

/// A warning names at most so many stores.
const NAMED_STORES_MAX: usize = 10;

fn short_list(mut names: Vec<&str>) -> String {
    if names.len() > NAMED_STORES_MAX {
        names.truncate(NAMED_STORES_MAX);
        names.push("…");
    }
    names.join(", ")
}
