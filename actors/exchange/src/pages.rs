//! The pages of the exchange, the same at a head office and at a store: partners, their journals, and single entries.

mod tables;

use std::sync::LazyLock;
use std::time::Duration;

use actix_web::HttpResponse;
use actix_web::http::header::CACHE_CONTROL;
use actix_web::web::Query;
use chrono::NaiveDate;
use serde::Deserialize;
use tokio::sync::watch;
use web::address::escaped;
use web::body::Form as Submitted;
use web::forms::{self, Field, Filled, Form, Kind, button};
use web::layout::Frame;
use web::live::Fragment;
use web::page::Ground;
use web::refusal::Refusal;
use web::report::export::attachment;
use web::rights::{OperateExchange, Right};
use web::routes::{Guarded, get, post};
use web::sheet::{Section, Sheet, Told, seen_at};
use web::site::{MenuGroup, MenuItem, Pages};
use web::table::Table;
use web::texts::{Texts, Words};

use crate::batch::Period;
use crate::journal::{Entry, EntryKind, State};
use crate::partner::{Exchange, Partner};
use crate::{formats, serve};

const PATH: &str = "/exchange";
const JOURNAL: &str = "/exchange/journal";
const ENTRY: &str = "/exchange/entry";
const FILE: &str = "/exchange/file";
const LIVE: &str = "/exchange/live";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "exchange-title", right: Right::OperateExchange, group: MenuGroup::Connections }];
/// Journal entries on one page.
const ENTRIES_MAX: usize = 50;
/// An open page polls the database, because another process may be doing the work.
const REFRESH_EVERY: Duration = Duration::from_secs(2);
const REFRESH_WITHIN: Duration = Duration::from_secs(10);
static TEXTS: LazyLock<Texts> = web::locales!("exchange.ftl");

type Page = web::page::Page<OperateExchange, Exchange>;
type Answer = Result<HttpResponse, Refusal>;

impl Ground for Exchange {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

/// The pages, and the routes on which partners call us.
pub fn pages(exchange: Exchange) -> Pages {
    Pages::new(&MENU, routes, exchange)
}

fn routes() -> Vec<Guarded> {
    let right = Some(Right::OperateExchange);
    let mut routes = vec![
        get(PATH, right, |route| route.to(overview)),
        get(LIVE, right, |route| route.to(live)),
        get(JOURNAL, right, |route| route.to(journal)),
        post(JOURNAL, right, |route| route.to(act)),
        get(ENTRY, right, |route| route.to(entry)),
        get(FILE, right, |route| route.to(file)),
    ];
    routes.extend(formats::all().iter().flat_map(|kind| (kind.routes)()));
    routes
}

/// The query of all these pages.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Chosen {
    partner: String,
    number: i64,
    /// Only entries older than this one.
    before: Option<i64>,
    /// The button that was just pressed.
    done: String,
}

impl Chosen {
    fn partner<'a>(&self, page: &'a Page) -> Result<&'a Partner, Refusal> {
        page.partner(&self.partner).ok_or_else(|| Refusal::not_found(page.say("partner-unknown")))
    }

    async fn entry(&self, page: &Page) -> Result<Entry, Refusal> {
        let entry = self.partner(page)?.entry(self.number).await.map_err(Refusal::failed)?;
        entry.ok_or_else(|| Refusal::not_found(page.say("entry-unknown")))
    }
}

fn address(path: &str, partner: &Partner) -> String {
    format!("{path}?partner={}", escaped(&partner.name))
}

fn entry_address(path: &str, partner: &Partner, entry: &Entry) -> String {
    format!("{}&number={}", address(path, partner), entry.number)
}

fn section(table: Table, live: Option<&'static str>) -> Section {
    let mut section = Section::new(&table.caption);
    (section.table, section.live) = (Some(table), live);
    section
}

fn draw_live(page: &Page, title: &str, from: &str, sheet: &Sheet) -> Answer {
    sheet.answer(&Frame { live: Some(from), ..page.site.frame(title, PATH, &page.visitor) })
}

async fn overview(page: Page) -> Answer {
    let partners = tables::partners(&page.words, page.partners()).await.map_err(Refusal::failed)?;
    let sheet = Sheet { sections: vec![section(partners, Some("partners"))], ..Sheet::default() };
    draw_live(&page, &page.say("exchange-title"), LIVE, &sheet)
}

/// The stream ends when the database fails, and the page then says that it is out of date.
async fn live(page: Page, chosen: Query<Chosen>) -> Answer {
    let one = if chosen.partner.is_empty() { None } else { Some(chosen.partner(&page)?.clone()) };
    let (words, all) = (page.words, page.partners().to_vec());
    let (sender, receiver) = watch::channel(fragments(&words, &all, one.as_ref()).await.map_err(Refusal::failed)?);
    actix_web::rt::spawn(async move {
        while tokio::time::timeout(REFRESH_EVERY, sender.closed()).await.is_err()
            && let Ok(Ok(fresh)) = tokio::time::timeout(REFRESH_WITHIN, fragments(&words, &all, one.as_ref())).await
        {
            sender.send_replace(fresh);
        }
    });
    page.stream(receiver, |_, fragments| fragments.clone())
}

async fn fragments(words: &Words, all: &[Partner], one: Option<&Partner>) -> anyhow::Result<Vec<Fragment>> {
    let partners = tables::partners(words, one.map_or(all, std::slice::from_ref)).await?;
    let mut fragments = vec![Fragment { name: "partners", html: partners.to_string() }];
    if let Some(partner) = one {
        let entries = partner.journal(None, ENTRIES_MAX as u64).await?;
        fragments.push(Fragment { name: "journal", html: tables::journal(words, partner, &entries).to_string() });
    }
    Ok(fragments)
}

async fn journal(page: Page, chosen: Query<Chosen>) -> Answer {
    draw_journal(&page, &chosen, Told::done(page.words.find(&format!("exchange-done-{}", chosen.done)))).await
}

async fn draw_journal(page: &Page, chosen: &Chosen, told: Told) -> Answer {
    let (words, partner) = (&page.words, chosen.partner(page)?);
    let here = address(JOURNAL, partner);
    let table = tables::partners(words, std::slice::from_ref(partner)).await.map_err(Refusal::failed)?;
    let mut state = section(table, Some("partners"));
    state.title = words.say("exchange-state");
    state.facts = tables::settings(words, partner);
    let mut actions = Section::new(words.say("exchange-actions"));
    actions.forms = vec![
        Form::post("", &here, vec![button("run", words.say("exchange-run"))]),
        Form::post(words.say("resend-title"), &here, vec![button("resend", words.say("resend-button"))])
            .note(words.say("resend-note"))
            .fields(period_fields(page)),
    ];

    let entries = partner.journal(chosen.before, ENTRIES_MAX as u64).await.map_err(Refusal::failed)?;
    let mut list = section(tables::journal(words, partner, &entries), chosen.before.is_none().then_some("journal"));
    list.links.extend(chosen.before.map(|_| (words.say("journal-newest"), here.clone())));
    if let Some(last) = entries.get(ENTRIES_MAX - 1) {
        list.links.push((words.say("journal-older"), format!("{here}&before={}", last.number)));
    }
    let title = words.with("partner-title", [("partner", partner.name.as_str().into())]);
    draw_live(
        page,
        &title,
        &address(LIVE, partner),
        &Sheet { told, sections: vec![state, actions, list], ..Sheet::default() },
    )
}

fn period_fields(page: &Page) -> Vec<Field> {
    let today = page.clock.now().date_naive().to_string();
    vec![
        Field::new("from", page.say("resend-from"), Kind::Day).with(&today),
        Field::new("to", page.say("resend-to"), Kind::Day).with(&today),
        Field::new("store", page.say("resend-store"), Kind::Text).optional(),
    ]
}

fn period(page: &Page, filled: &Filled) -> Result<Period, Refusal> {
    #[derive(Deserialize)]
    struct Typed {
        from: NaiveDate,
        to: NaiveDate,
        store: Option<String>,
    }
    let typed = forms::read(&page.words, &period_fields(page), filled).map_err(Refusal::bad_request)?;
    let Typed { from, to, store } = serde_json::from_value(typed.into()).map_err(Refusal::failed)?;
    if to < from {
        return Err(Refusal::bad_request(page.say("resend-backwards")));
    }
    Ok(Period { stores: store.into_iter().collect(), ..Period::days(from, to) })
}

async fn act(page: Page, chosen: Query<Chosen>, Submitted(filled): Submitted<Filled>) -> Answer {
    let (partner, action) = (chosen.partner(&page)?, forms::text(&filled, forms::ACTION));
    let done = async {
        let done = match action {
            "run" => partner.run_now().await,
            "resend" => partner.resend(&period(&page, &filled)?, &page.visitor.name).await,
            "skip" => partner.skip(chosen.number, &page.visitor.name).await,
            _ => return Err(Refusal::no_such_page()),
        };
        let refused = |error| page.words.with("exchange-refused", [("reason", format!("{error:#}").into())]);
        done.map_err(|error| Refusal::against_rules(refused(error)))
    };
    match done.await {
        Ok(()) => Ok(seen_at(&format!("{}&done={action}", address(JOURNAL, partner)))),
        Err(refusal) => draw_journal(&page, &chosen, Told::refused(refusal, filled.clone())).await,
    }
}

async fn entry(page: Page, chosen: Query<Chosen>) -> Answer {
    let (words, partner, entry) = (&page.words, chosen.partner(&page)?, chosen.entry(&page).await?);
    let mut about = Section::new(words.say(&format!("entry-kind-{}", entry.kind)));
    about.facts = tables::entry(words, partner, &entry);
    if partner.batch(entry.number).await.map_err(Refusal::failed)?.is_some() {
        about.links.push((words.say("entry-download"), entry_address(FILE, partner, &entry)));
    }
    about.links.push((words.say("journal-title"), address(JOURNAL, partner)));
    if matches!((entry.kind, entry.state), (EntryKind::Export | EntryKind::Resend, State::Waiting | State::Working)) {
        let skip = button("skip", words.say("entry-skip")).asks(words.say("entry-skip-question"));
        about.forms.push(Form::post("", entry_address(JOURNAL, partner, &entry), vec![skip]));
    }
    let mut sections = vec![about];
    if matches!(entry.kind, EntryKind::Import) {
        let mut oddities = section(tables::oddities(words, &entry), None);
        if usize::try_from(entry.oddity_count).is_ok_and(|count| count > entry.oddities.len()) {
            let counts = [("shown", entry.oddities.len().into()), ("count", entry.oddity_count.into())];
            oddities.note = words.with("oddities-cut", counts);
        }
        sections.push(oddities);
    }
    let title = [("partner", partner.name.as_str().into()), ("number", entry.number.to_string().into())];
    page.draw_sheet(&words.with("entry-title", title), PATH, &Sheet { sections, ..Sheet::default() })
}

async fn file(page: Page, chosen: Query<Chosen>) -> Answer {
    let partner = chosen.partner(&page)?;
    let batch = partner.batch(chosen.number).await.map_err(Refusal::failed)?;
    let batch = batch.ok_or_else(|| Refusal::not_found(page.say("entry-no-file")))?;
    let file = partner.render(&batch).await.map_err(Refusal::failed)?;
    Ok(HttpResponse::Ok()
        .content_type(partner.format.content_type())
        .insert_header(attachment(&partner.format.file_name(&batch)))
        .insert_header((CACHE_CONTROL, "no-store"))
        .body(serve::body(file)))
}
