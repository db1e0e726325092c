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
use web::body::Form;
use web::forms::{self, Filled};
use web::page::Page;
use web::places::{store_choices, store_names};
use web::refusal::Refusal;
use web::rights::{ChangeCatalogue, Right, Stores, ViewCatalogue};
use web::sheet::{Section, Sheet, seen_at};
use web::table::{Cell, Table, TableOf};
use web::texts::Words;

use super::edit::{self, Edit};
use super::{Answer, Catalogue, failed};
use crate::browse;
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::requests::{PutTillSettings, SettingsKey};
use crate::sections::{SECTIONS, SectionKind, find};

pub const PATH: &str = "/tills/settings";
/// How many store overrides the index page lists. A sensibly configured chain has far fewer.
const KEYS_SHOWN_MAX: usize = 2_000;

pub async fn index(page: Page<ViewCatalogue, Catalogue>) -> Answer {
    let words = &page.words;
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
    keys.retain(|key| is_visible(&page.visitor.stores, key));
    let mut section = Section::new(words.say("settings-sections"));
    section.note = words.say("settings-note");
    if cut_short {
        section.note = format!("{} {}", section.note, words.say("settings-cut-short"));
    }
    section.table = Some(table(words, &page.site.directory(), &keys));
    page.draw_sheet(&words.say("settings-menu"), PATH, &Sheet { sections: vec![section], ..Sheet::default() })
}

/// Whether the key of a published section is that of the chain or of one of `stores`.
pub(super) fn is_visible(stores: &Stores, key: &str) -> bool {
    key.split_once('/').is_none_or(|(_, store)| stores.has(store))
}

fn table(words: &Words, directory: &Directory, keys: &[String]) -> Table {
    let own =
        |name: &str| store_names(directory, keys.iter().filter_map(|key| key.strip_prefix(name)?.strip_prefix('/')));
    TableOf::new(words.say("settings-sections"), SECTIONS.map(|kind| (kind.name, sections::title(words, kind.name))))
        .text(words.say("settings-section"), |(name, (title, _))| Cell::link(title, format!("{PATH}/{name}")))
        .text(words.say("settings-about"), |(_, (_, about))| Cell::text(about).tone("wide"))
        .text(words.say("settings-all-stores"), |(name, _)| match keys.iter().any(|key| key == name) {
            true => Cell::text(words.say("settings-changed")),
            false => Cell::text(words.say("settings-built-in")).tone("quiet"),
        })
        .text(words.say("settings-own-stores"), |&(name, _)| Cell::text(own(name)).tone("wide"))
        .or(String::new())
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct Asked {
    store: String,
    saved: bool,
}

#[derive(Template)]
#[template(path = "till_section.html")]
struct Body<'a> {
    words: &'a Words,
    about: String,
    address: &'a str,
    store: &'a str,
    stores: Vec<forms::Choice>,
    saved: bool,
    edit: Edit<'a>,
}

fn place(store: &str) -> Result<Option<StoreId>, Refusal> {
    let store = store.trim();
    let parsed = (!store.is_empty()).then(|| StoreId::new(store)).transpose();
    parsed.map_err(|error| Refusal::bad_request(format!("{error}.")))
}

fn known(words: &Words, section: &str) -> Result<SectionKind, Refusal> {
    find(section).map_err(|error| Refusal::not_found(error.said(words) + "."))
}

/// Where the effective settings come from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whose {
    /// Published for exactly the store, or the chain, that was asked for.
    Own,
    Chain,
    BuiltIn,
}

/// The effective settings for a store or the chain.
pub async fn in_force(
    reader: &DatabaseConnection,
    kind: SectionKind,
    store: Option<&StoreId>,
) -> Result<(Value, Whose), DbErr> {
    if let Some(own) = browse::till_section(reader, kind, store).await? {
        return Ok((own, Whose::Own));
    }
    let chain = if store.is_some() { browse::till_section(reader, kind, None).await? } else { None };
    Ok(chain.map_or_else(|| (kind.defaults(), Whose::BuiltIn), |chain| (chain, Whose::Chain)))
}

/// The effective settings as the API and the command show them.
///
/// Programs rely on a `language` in the receipt's section. It is empty where the receipt follows its store's record.
pub async fn for_programs(
    reader: &DatabaseConnection,
    kind: SectionKind,
    store: Option<&StoreId>,
) -> Result<Value, DbErr> {
    let (mut value, _) = in_force(reader, kind, store).await?;
    if let Some(fields) = value.as_object_mut().filter(|_| kind.name == <ReceiptText as settings::Section>::NAME) {
        let is_set_up = read_business(reader).await?.business.is_some();
        fields.entry("language").or_insert(if is_set_up { "" } else { ReceiptText::UNRECORDED_LANGUAGE }.into());
    }
    Ok(value)
}

/// Draw the page. A refused form keeps what was typed.
async fn draw<R>(
    page: &Page<R, Catalogue>,
    kind: SectionKind,
    store: Option<&StoreId>,
    saved: bool,
    refused: Option<(&Filled, &Refusal)>,
) -> Answer {
    let words = &page.words;
    store.map_or(Ok(()), |store| page.visitor.require_store(store.as_str()))?;
    let (value, whose) = in_force(&page.reader, kind, store).await.map_err(failed)?;
    let fields = sections::fields(words, kind.name);
    let filled = match refused {
        Some((filled, _)) => filled.clone(),
        None => edit::opened(&fields, &sections::to_form(kind.name, &value)),
    };
    let code = store.map_or("", StoreId::as_str);
    let directory = page.site.directory();
    let codes = directory.store_codes().filter(|code| page.visitor.stores.has(code));
    let stores = store_choices(&directory, codes.chain(store.map(StoreId::as_str)), &[code]);
    let note = match (whose, store) {
        (Whose::Own, Some(_)) => "section-store-own",
        (Whose::Chain, _) => "section-store-of-chain",
        (Whose::BuiltIn, Some(_)) => "section-store-built-in",
        (Whose::Own, None) => "section-chain-changed",
        (Whose::BuiltIn, None) => "section-chain-built-in",
    };
    let back_to = if store.is_some() { "section-use-chain" } else { "section-use-built-in" };
    let (title, about) = sections::title(words, kind.name);
    let (address, refusal) = (format!("{PATH}/{}", kind.name), refused.map(|(_, refusal)| refusal));
    let edit = Edit {
        words,
        refusal,
        to_confirm: None,
        note: words.say(note),
        action: address.clone(),
        hidden: ("store", code.to_owned()),
        fields: forms::draw(words, "section", &fields, &filled)?,
        may_change: page.may(Right::ChangeCatalogue),
        remove: (whose == Whose::Own).then(|| (words.say(back_to), words.say("section-remove-sure"))),
        back: (words.say("section-all"), PATH),
    };
    let body = Body { words, about, address: &address, store: code, stores, saved, edit };
    edit::answer(page, &title, PATH, &body, refusal)
}

pub async fn page(page: Page<ViewCatalogue, Catalogue>, section: Path<String>, asked: Query<Asked>) -> Answer {
    draw(&page, known(&page.words, &section)?, place(&asked.store)?.as_ref(), asked.saved, None).await
}

type Editor = Page<ChangeCatalogue, Catalogue>;

async fn change(page: &Editor, kind: SectionKind, store: Option<&StoreId>, sent: &mut Filled) -> Result<(), Refusal> {
    let (words, fields) = (&page.words, sections::fields(&page.words, kind.name));
    let key = SettingsKey { section: kind.name.to_owned(), store: store.cloned() };
    let version = RowVersion::read(&page.reader, TILL_SETTINGS, &key.to_string()).await.map_err(failed)?;
    let (current, whose) = in_force(&page.reader, kind, store).await.map_err(failed)?;
    edit::require_fresh(words, &fields, Some(&sections::to_form(kind.name, &current)), sent)?;
    let edit = if edit::removes(sent) {
        RowEdit::RemoveSettings(key)
    } else {
        let value = forms::read(words, &fields, sent).and_then(|read| sections::from_form(words, kind.name, read));
        let mut value = value.map_err(Refusal::against_rules)?;
        sections::keep_receipt_design(kind.name, &current, &mut value);
        // Tax classes have a page of their own. A store that has none of its own goes on following the chain's.
        if let Some(classes) = current.get("classes").filter(|_| whose == Whose::Own) {
            value["classes"] = classes.clone();
        }
        RowEdit::PutSettings(PutTillSettings { key, json: value.to_string() })
    };
    page.change.edit(words, &page.visitor, Some(version), edit).await.map(|_| ())
}

pub async fn save(page: Editor, section: Path<String>, Form(mut sent): Form<Filled>) -> Answer {
    let (kind, store) = (known(&page.words, &section)?, place(forms::text(&sent, "store"))?);
    match change(&page, kind, store.as_ref(), &mut sent).await {
        Ok(()) => {
            let store = store.map(|store| escaped(store.as_str())).unwrap_or_default();
            Ok(seen_at(&format!("{PATH}/{}?store={store}&saved=true", kind.name)))
        }
        Err(refusal) => draw(&page, kind, store.as_ref(), false, Some((&sent, &refusal))).await,
    }
}
