//! The head office's licence pages: status and installation, stores, machines.

use actix_web::HttpResponse;
use actix_web::web::Query;
use domain::ids::{StoreId, TillId};
use serde::Deserialize;
use web::body::Form as Sent;
use web::forms::{Field, Filled, Form, Kind, button, text};
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::report::export;
use web::rights::{ManageLicence, Right, ViewStores};
use web::routes::{Guarded, get, post};
use web::sheet::{ROWS_SHOWN, Section, Sheet, Told, seen_at};
use web::site::{MenuGroup, MenuItem, Pages};
use web::texts::Texts;

use crate::authority::Authority;
use crate::pool::Refused;
use crate::registry::RegistryError;
use crate::signed::Signed;
use crate::{banner, tables};

pub(crate) const STATUS: &str = "/licence";
const STORES: &str = "/licence/stores";
const MACHINES: &str = "/licence/machines";
const MENU: [MenuItem; 1] =
    [MenuItem { href: STATUS, label: "licence-title", right: Right::ViewStores, group: MenuGroup::Settings }];
const TABS: [(&str, &str); 3] = [(STATUS, "pool-status"), (STORES, "pool-stores"), (MACHINES, "pool-machines")];

type Viewer = Page<ViewStores, Authority>;
type Administrator = Page<ManageLicence, Authority>;
type Answer = Result<HttpResponse, Refusal>;

impl Ground for Authority {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(authority: Authority) -> Pages {
    let trouble = authority.trouble.subscribe();
    Pages::new(&MENU, routes, authority).banner(move |words, _| Some(banner::banner(words, (*trouble.borrow())?)))
}

fn routes() -> Vec<Guarded> {
    let (view, manage) = (Some(Right::ViewStores), Some(Right::ManageLicence));
    vec![
        get(STATUS, view, |route| route.to(|page, query| show(STATUS, page, query))),
        get(STORES, view, |route| route.to(|page, query| show(STORES, page, query))),
        get(MACHINES, view, |route| route.to(|page, query| show(MACHINES, page, query))),
        post(STATUS, manage, |route| route.to(|page, sent| submit(STATUS, page, sent))),
        post(STORES, manage, |route| route.to(|page, sent| submit(STORES, page, sent))),
        post(MACHINES, manage, |route| route.to(|page, sent| submit(MACHINES, page, sent))),
    ]
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Options {
    store: String,
    format: Option<String>,
    done: bool,
}

async fn show(tab: &'static str, page: Viewer, options: Query<Options>) -> Answer {
    let done = options.done.then(|| page.say(if tab == STATUS { "pool-installed" } else { "pool-dropped" }));
    draw(tab, &page, &options, Told::done(done)).await
}

async fn draw<R>(tab: &'static str, page: &Page<R, Authority>, options: &Options, told: Told) -> Answer {
    let sections = if tab == STATUS {
        status(page).await?
    } else {
        let only = match options.store.trim() {
            "" => None,
            typed => Some(store_called(page, typed).ok_or_else(|| Refusal::not_found(page.say("pool-not-found")))?),
        };
        let limit = options.format.is_none().then_some(ROWS_SHOWN as u64 + 1);
        let registry = page.registry().await.map_err(Refusal::failed)?;
        let shares = registry.find_stores(only.as_ref().map(StoreId::as_str), limit).await.map_err(Refusal::failed)?;
        let clock = &page.site.clock;
        let (name, title, table) = match tab {
            STORES => ("licence-stores", "pool-stores", tables::stores(&page.words, &shares, clock)),
            _ => ("licence-machines", "pool-machines", tables::machines(&page.words, &shares, clock)),
        };
        if let Some(format) = &options.format {
            return export::answer(name, format, &table);
        }
        let list = Section::new(page.say(title)).note(page.say("pool-seen-note"));
        let mut list = list
            .table(&page.words, &table.with_names(&page.site.directory()), &page.say("pool-empty"), |_| None)
            .files(tab);
        let filter = Field::new("store", page.say("column-store"), Kind::Search).optional().with(&options.store);
        list.filter = Some(Form::get(tab, vec![filter], page.say("pool-show")));
        list.forms.extend(page.may(Right::ManageLicence).then(|| drop_form(tab, page)));
        vec![list]
    };
    let tabs = TABS.map(|(href, label)| (href, page.say(label))).into();
    page.draw_sheet(&page.say("licence-title"), STATUS, &Sheet { told, tabs, tab, sections, ..Sheet::default() })
}

/// The tables show names, so a form takes a store's name as well as its code.
fn store_called<R>(page: &Page<R, Authority>, typed: &str) -> Option<StoreId> {
    page.site.directory().code_of(typed).parse().ok()
}

async fn status<R>(page: &Page<R, Authority>) -> Result<Vec<Section>, Refusal> {
    let (pool, words) = (page.refresh().await.map_err(Refusal::failed)?, &page.words);
    let (mut chain, mut terms) = (Section::new(page.say("pool-chain")), Section::new(page.say("pool-terms")));
    chain.facts = tables::chain(words, &pool, &page.site.clock);
    match pool.terms() {
        Some(licence) => {
            terms.facts = tables::terms(words, licence);
            chain = chain.table(words, &tables::seats(&pool), "", |_| None);
        }
        None => terms.note = page.say("pool-no-licence"),
    }
    if page.may(Right::ManageLicence) {
        let file = Field::new("licence", page.say("pool-file"), Kind::Area).help(page.say("pool-file-help"));
        let install = vec![button("install", page.say("pool-install"))];
        terms.forms.push(Form::post(page.say("pool-install"), STATUS, install).fields(vec![file]));
    }
    Ok(pool.trouble().map(|trouble| banner::advice(words, trouble)).into_iter().chain([chain, terms]).collect())
}

fn drop_form<R>(tab: &'static str, page: &Page<R, Authority>) -> Form {
    let mut fields = vec![Field::new("store", page.say("column-store"), Kind::Text)];
    let (title, question) = if tab == STORES {
        ("pool-drop-store", "pool-drop-store-sure")
    } else {
        fields.push(Field::new("till", page.say("column-till"), Kind::Whole));
        ("pool-drop-machine", "pool-drop-machine-sure")
    };
    Form::post(page.say(title), tab, vec![button("drop", page.say("pool-drop")).asks(page.say(question))])
        .fields(fields)
}

async fn submit(tab: &'static str, page: Administrator, sent: Sent<Filled>) -> Answer {
    let why = match apply(tab, &page, &sent).await {
        Ok(()) => return Ok(seen_at(&format!("{tab}?done=true"))),
        Err(RegistryError::Database(error)) => return Err(Refusal::failed(error)),
        Err(RegistryError::Refused(Refused::Licence(reason))) => banner::refusal(&page.words, reason),
        Err(RegistryError::Refused(Refused::NoLicence)) => page.say("pool-no-licence"),
        Err(RegistryError::Refused(Refused::NotFound)) => page.say("pool-not-found"),
        Err(RegistryError::Refused(Refused::TooManyDrops)) => page.say("pool-too-many-drops"),
    };
    draw(tab, &page, &Options::default(), Told::refused(Refusal::against_rules(why), sent.into_inner())).await
}

async fn apply(tab: &str, page: &Administrator, sent: &Filled) -> Result<(), RegistryError> {
    let (registry, by) = (page.registry().await?, &page.visitor.name);
    let store = || store_called(page, text(sent, "store")).ok_or(Refused::NotFound);
    match tab {
        STATUS => {
            registry.install(&Signed::from_file(text(sent, "licence").as_bytes()).map_err(Refused::from)?).await?;
            tracing::info!(%by, "licence installed");
        }
        STORES => {
            registry.drop_store(&store()?).await?;
            tracing::info!(%by, store = text(sent, "store"), "store dropped from the licence");
        }
        _ => {
            let till = text(sent, "till").parse().map_err(|_| Refused::NotFound)?;
            registry.drop_machine(&store()?, TillId(till)).await?;
            tracing::info!(%by, store = text(sent, "store"), till, "machine dropped from the licence");
        }
    }
    page.refresh().await.map(drop)
}
