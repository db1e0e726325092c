//! Till settings: one page per section, for the chain or for one store.

pub mod sections;

use actix_web::web::{Path, Query};
use askama::Template;
use domain::ids::StoreId;
use messages::v1::business::Directory;
use messages::v1::settings::{self, ReceiptText, TILL_SETTINGS};
use program::directory::read_business;
use sea_orm::{DatabaseConnection, DbErr};
use serde::Deserialize;
use serde_json::Value;
use web::address::escaped;
use web::body::FormBody;
use web::forms::{self, FormData};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section, redirect};
use web::places::{store_choices, store_names};
use web::rights::{ChangeCatalogue, StoreScope, ViewCatalogue};
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::edit::{self, EditForm, HiddenInput, ParentPageLink, RemoveButton};
use super::{CatalogueState, failed};
use crate::browse;
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::requests::{PutTillSettings, SettingsKey};
use crate::sections::{SECTIONS, SectionKind, find};

pub const PATH: &str = "/tills/settings";
/// How many store overrides the index page lists. A sensibly configured chain has far fewer.
const KEYS_SHOWN_MAX: usize = 2_000;

pub async fn index(page: Page<ViewCatalogue, CatalogueState>) -> HttpResult {
    let l10n = &page.l10n;
    let mut keys: Vec<String> = Vec::new();
    let cut_short = loop {
        let more = browse::till_settings(&page.reader, keys.last().map(String::as_str), browse::PAGE_ROWS_MAX);
        let more = more.await.map_err(failed)?;
        let at_end = more.len() < browse::PAGE_ROWS_MAX;
        keys.extend(more);
        if at_end || keys.len() >= KEYS_SHOWN_MAX {
            break !at_end;
        }
    };
    keys.retain(|key| is_visible(&page.principal.stores, key));

    let mut section = Section::new(l10n.tr("settings-sections"));
    section.note = l10n.tr("settings-note");
    if cut_short {
        section.note = format!("{} {}", section.note, l10n.tr("settings-cut-short"));
    }
    section.table = Some(table(l10n, &page.site.directory(), &keys));
    page.render_sheet(&l10n.tr("settings-menu"), PATH, &PageLayout { sections: vec![section], ..PageLayout::default() })
}

/// Whether the key of a published section is that of the chain or of one of `stores`.
pub(super) fn is_visible(stores: &StoreScope, key: &str) -> bool {
    key.split_once('/').is_none_or(|(_, store)| stores.has(store))
}

fn table(l10n: &Localizer, directory: &Directory, keys: &[String]) -> Table {
    let own =
        |name: &str| store_names(directory, keys.iter().filter_map(|key| key.strip_prefix(name)?.strip_prefix('/')));
    TableOf::new(l10n.tr("settings-sections"), SECTIONS.map(|kind| kind.name))
        .text(l10n.tr("settings-section"), |name| Cell::link(sections::title(l10n, name), format!("{PATH}/{name}")))
        .text(l10n.tr("settings-about"), |name| Cell::text(sections::description(l10n, name)).tone("wide"))
        .text(l10n.tr("settings-all-stores"), |name| {
            if keys.iter().any(|key| key == name) {
                Cell::text(l10n.tr("settings-changed"))
            } else {
                Cell::text(l10n.tr("settings-built-in")).tone("quiet")
            }
        })
        .text(l10n.tr("settings-own-stores"), |name| Cell::text(own(name)).tone("wide"))
        .or(String::new())
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct SettingsQuery {
    store: String,
    saved: bool,
}

#[derive(Template)]
#[template(path = "till_section.html")]
struct SettingsTemplate<'a> {
    l10n: &'a Localizer,
    about: String,
    address: &'a str,
    store: &'a str,
    stores: Vec<forms::Choice>,
    saved: bool,
    edit: EditForm<'a>,
}

fn parse_store(store: &str) -> Result<Option<StoreId>, HttpError> {
    let store = store.trim();
    let parsed = (!store.is_empty()).then(|| StoreId::new(store)).transpose();
    parsed.map_err(|error| HttpError::bad_request(format!("{error}.")))
}

fn find_section(l10n: &Localizer, section: &str) -> Result<SectionKind, HttpError> {
    find(section).map_err(|error| HttpError::not_found(error.message(l10n) + "."))
}

/// Where the effective settings come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingsOrigin {
    /// Published for exactly the store, or the chain, that was asked for.
    Own,
    Chain,
    BuiltIn,
}

pub struct EffectiveSettings {
    pub value: Value,
    pub origin: SettingsOrigin,
}

/// Reads the effective settings for a store or the chain.
pub async fn in_force(
    reader: &DatabaseConnection,
    kind: SectionKind,
    store: Option<&StoreId>,
) -> Result<EffectiveSettings, DbErr> {
    if let Some(own) = browse::till_section(reader, kind, store).await? {
        return Ok(EffectiveSettings { value: own, origin: SettingsOrigin::Own });
    }
    let chain = if store.is_some() { browse::till_section(reader, kind, None).await? } else { None };
    Ok(match chain {
        Some(value) => EffectiveSettings { value, origin: SettingsOrigin::Chain },
        None => EffectiveSettings { value: kind.defaults(), origin: SettingsOrigin::BuiltIn },
    })
}

/// The effective settings as the API and the command show them.
///
/// Programs rely on a `language` in the receipt's section. It is empty where the receipt follows its store's record.
pub async fn for_programs(
    reader: &DatabaseConnection,
    kind: SectionKind,
    store: Option<&StoreId>,
) -> Result<Value, DbErr> {
    let mut value = in_force(reader, kind, store).await?.value;
    if kind.name == <ReceiptText as settings::SettingsSection>::NAME
        && let Some(fields) = value.as_object_mut()
    {
        let is_set_up = read_business(reader).await?.business.is_some();
        fields.entry("language").or_insert(if is_set_up { "" } else { ReceiptText::UNRECORDED_LANGUAGE }.into());
    }
    Ok(value)
}

#[derive(Clone, Copy)]
enum FormState<'a> {
    Opened,
    Saved,
    /// The form keeps what was typed.
    Refused {
        form_data: &'a FormData,
        refusal: &'a HttpError,
    },
}

/// Returns the key of the text that says where the settings come from.
fn origin_note(origin: SettingsOrigin, store: Option<&StoreId>) -> &'static str {
    match (origin, store) {
        (SettingsOrigin::Own, Some(_)) => "section-store-own",
        (SettingsOrigin::Chain, _) => "section-store-of-chain",
        (SettingsOrigin::BuiltIn, Some(_)) => "section-store-built-in",
        (SettingsOrigin::Own, None) => "section-chain-changed",
        (SettingsOrigin::BuiltIn, None) => "section-chain-built-in",
    }
}

async fn render<R>(
    page: &Page<R, CatalogueState>,
    kind: SectionKind,
    store: Option<&StoreId>,
    state: FormState<'_>,
) -> HttpResult {
    let l10n = &page.l10n;
    if let Some(store) = store {
        page.principal.require_store(store.as_str())?;
    }

    let EffectiveSettings { value, origin } = in_force(&page.reader, kind, store).await.map_err(failed)?;
    let fields = sections::fields(l10n, kind.name);
    let form_data = match state {
        FormState::Refused { form_data, .. } => form_data.clone(),
        FormState::Opened | FormState::Saved => edit::initial_form_data(&fields, &sections::to_form(kind.name, &value)),
    };

    let code = store.map_or("", StoreId::as_str);
    let directory = page.site.directory();
    let codes = directory.store_codes().filter(|code| page.principal.stores.has(code));
    let stores = store_choices(&directory, codes.chain(store.map(StoreId::as_str)), &[code]);

    let back_to = if store.is_some() { "section-use-chain" } else { "section-use-built-in" };
    let title = sections::title(l10n, kind.name);
    let about = sections::description(l10n, kind.name);
    let address = format!("{PATH}/{}", kind.name);
    let refusal = if let FormState::Refused { refusal, .. } = state { Some(refusal) } else { None };
    let saved = matches!(state, FormState::Saved);
    let edit = EditForm {
        l10n,
        refusal,
        to_confirm: None,
        note: l10n.tr(origin_note(origin, store)),
        action: address.clone(),
        hidden: HiddenInput { name: "store", value: code.to_owned() },
        fields: forms::render(l10n, "section", &fields, &form_data)?,
        may_change: page.may(ChangeCatalogue),
        remove: (origin == SettingsOrigin::Own)
            .then(|| RemoveButton { label: l10n.tr(back_to), confirmation: l10n.tr("section-remove-sure") }),
        back: ParentPageLink { label: l10n.tr("section-all"), href: PATH },
    };
    let body = SettingsTemplate { l10n, about, address: &address, store: code, stores, saved, edit };
    edit::respond(page, &title, PATH, &body, refusal)
}

pub async fn page(
    page: Page<ViewCatalogue, CatalogueState>,
    section: Path<String>,
    query: Query<SettingsQuery>,
) -> HttpResult {
    let kind = find_section(&page.l10n, &section)?;
    let store = parse_store(&query.store)?;
    let state = if query.saved { FormState::Saved } else { FormState::Opened };
    render(&page, kind, store.as_ref(), state).await
}

type SettingsPage = Page<ChangeCatalogue, CatalogueState>;

async fn change(
    page: &SettingsPage,
    kind: SectionKind,
    store: Option<&StoreId>,
    form_data: &mut FormData,
) -> Result<(), HttpError> {
    let l10n = &page.l10n;
    let fields = sections::fields(&page.l10n, kind.name);
    let key = SettingsKey { section: kind.name.to_owned(), store: store.cloned() };
    let version = RowVersion::read(&page.reader, TILL_SETTINGS, &key.to_string()).await.map_err(failed)?;
    let EffectiveSettings { value: current, origin } = in_force(&page.reader, kind, store).await.map_err(failed)?;
    edit::require_fresh(l10n, &fields, Some(&sections::to_form(kind.name, &current)), form_data)?;

    let edit = if edit::is_removal(form_data) {
        RowEdit::RemoveSettings(key)
    } else {
        let form = forms::read(l10n, &fields, form_data).map_err(HttpError::against_rules)?;
        let mut value = sections::from_form(l10n, kind.name, form)?;
        sections::keep_receipt_design(kind.name, &current, &mut value);
        // Tax classes have a page of their own. A store that has none of its own goes on following the chain's.
        if let Some(classes) = current.get("classes")
            && origin == SettingsOrigin::Own
        {
            value["classes"] = classes.clone();
        }
        RowEdit::PutSettings(PutTillSettings { key, json: value.to_string() })
    };
    page.change.edit(l10n, &page.principal, Some(version), edit).await.map(|_| ())
}

pub async fn save(
    page: SettingsPage,
    section: Path<String>,
    FormBody(mut form_data): FormBody<FormData>,
) -> HttpResult {
    let kind = find_section(&page.l10n, &section)?;
    let store = parse_store(forms::text(&form_data, "store"))?;
    match change(&page, kind, store.as_ref(), &mut form_data).await {
        Ok(()) => {
            let store = store.map(|store| escaped(store.as_str())).unwrap_or_default();
            Ok(redirect(&format!("{PATH}/{}?store={store}&saved=true", kind.name)))
        }
        Err(refusal) => {
            render(&page, kind, store.as_ref(), FormState::Refused { form_data: &form_data, refusal: &refusal }).await
        }
    }
}
