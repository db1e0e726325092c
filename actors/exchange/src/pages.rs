//! The pages of the exchange, the same at a head office and at a store: partners, their journals, and single entries.

mod editor;
mod inputs;
mod partner_form;
mod tables;

use std::rc::Rc;
use std::sync::LazyLock;
use std::time::Duration;

use actix_web::HttpResponse;
use actix_web::http::header::CACHE_CONTROL;
use actix_web::web::Query;
use chrono::NaiveDate;
use domain::word::word_of;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use web::address::escaped;
use web::body::FormBody;
use web::components::{PageLink, StatusTone};
use web::contributions::{Contribution, ContributionResult, InboxEntry, PageTopic};
use web::forms::lenient::ActionForm;
use web::forms::picker::STORE_OPTIONS;
use web::forms::{self, Field, FieldKind, Form, FormData, button};
use web::http_error::{HttpError, HttpResult};
use web::layout::PageFrame;
use web::live::Fragment;
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::export::attachment;
use web::rights::ConnectSystems;
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::table::Table;
use web::texts::{Localizer, Texts};

use crate::batch::ExportPeriod;
use crate::journal::{EntryKind, ExchangeEntry, ExchangeState};
use crate::partner::{Exchange, Partner};
use crate::rights::OperateExchange;
use crate::{formats, serve};

const PATH: &str = "/exchange";
const JOURNAL: &str = "/exchange/journal";
const ENTRY: &str = "/exchange/entry";
const FILE: &str = "/exchange/file";
const PARTNER: &str = "/exchange/partner";
const LIVE: &str = "/exchange/live";
const MENU: [MenuItem; 1] = [MenuItem {
    href: PATH,
    label: "exchange-title",
    right: OperateExchange,
    group: MenuGroup::Connections,
    position: 10,
}];
/// Journal entries on one page.
const ENTRIES_MAX: usize = 50;
/// An open page polls the database, because another process may be doing the work.
const REFRESH_INTERVAL: Duration = Duration::from_secs(2);
const REFRESH_TIMEOUT: Duration = Duration::from_secs(10);
static TEXTS: LazyLock<Texts> = web::locales!("exchange.ftl", "partner-form.ftl");

type ExchangePage = Page<OperateExchange, Exchange>;

impl AppState for Exchange {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

/// The pages, and the routes on which partners call us.
pub fn pages(exchange: Exchange) -> Pages {
    Pages::new(&MENU, routes, exchange).contributes(contribute)
}

async fn contribute(page: Page<(), Exchange>, topic: Rc<PageTopic>) -> ContributionResult {
    let mut inbox = Vec::new();
    if matches!(*topic, PageTopic::Inbox) && page.leads_to(JOURNAL) {
        for partner in page.partners() {
            let status = partner.status().await.map_err(HttpError::internal)?;
            let key = match status.error {
                Some(_) => "inbox-partner",
                None if status.import_remarks > 0 => "inbox-remarks",
                None => continue,
            };
            inbox.push(InboxEntry {
                tone: StatusTone::Warning,
                icon: "alert",
                title: page.l10n.tr_with(key, [("partner", partner.title().into())]),
                place: String::new(),
                advice: page.tr(&format!("{key}-advice")),
                action: Some(PageLink::new(page.tr("journal-title"), address(JOURNAL, &partner))),
            });
        }
    }
    Ok(Contribution::of_inbox(inbox))
}

fn routes() -> Vec<GuardedRoute> {
    let right = Some(OperateExchange);
    let mut routes = vec![
        get(PATH, right, |route| route.to(overview)),
        get(LIVE, right, |route| route.to(live)),
        get(JOURNAL, right, |route| route.to(journal)),
        post(JOURNAL, right, |route| route.to(act)),
        get(ENTRY, right, |route| route.to(entry)),
        get(FILE, right, |route| route.to(file)),
    ];
    routes.extend(program::records::routes::<Exchange>());
    routes.extend(formats::all().iter().flat_map(|kind| (kind.routes)()));
    routes
}

/// The query of all these pages.
#[derive(Default, Deserialize)]
#[serde(default)]
struct PartnerQuery {
    partner: String,
    number: i64,
    /// Only entries older than this one.
    before: Option<i64>,
    /// The button that was just pressed.
    done: String,
}

impl PartnerQuery {
    fn partner(&self, page: &ExchangePage) -> Result<Partner, HttpError> {
        page.partner(&self.partner).ok_or_else(|| HttpError::not_found(page.tr("partner-unknown")))
    }

    async fn entry(&self, page: &ExchangePage) -> Result<ExchangeEntry, HttpError> {
        let entry = self.partner(page)?.entry(self.number).await.map_err(HttpError::internal)?;
        entry.ok_or_else(|| HttpError::not_found(page.tr("entry-unknown")))
    }
}

fn address(path: &str, partner: &Partner) -> String {
    format!("{path}?partner={}", escaped(&partner.name))
}

fn entry_address(path: &str, partner: &Partner, entry: &ExchangeEntry) -> String {
    format!("{}&number={}", address(path, partner), entry.number)
}

fn section(table: Table, live: Option<&'static str>) -> Section {
    let mut section = Section::new(&table.caption);
    section.table = Some(table);
    section.live = live;
    section
}

fn render_live(page: &ExchangePage, title: &str, from: &str, layout: &PageLayout) -> HttpResult {
    layout.respond(&PageFrame { live: Some(from), ..page.site.frame(title, PATH, &page.principal) })
}

async fn overview(page: ExchangePage) -> HttpResult {
    let partners = tables::partners(&page.l10n, &page.partners()).await.map_err(HttpError::internal)?;
    let live = (!partners.rows.is_empty()).then_some("partners");
    let mut actions = vec![
        PageLink::new(page.tr("partners-set-up"), PARTNER),
        PageLink::new(page.tr("partner-add"), format!("{PARTNER}?new=true")),
    ];
    actions.retain(|_| page.may(ConnectSystems));
    let layout = PageLayout { actions, sections: vec![section(partners, live)], ..PageLayout::default() };
    render_live(&page, &page.tr("exchange-title"), LIVE, &layout)
}

/// The stream ends when the database fails, and the page then says that it is out of date.
async fn live(page: ExchangePage, query: Query<PartnerQuery>) -> HttpResult {
    let selected = if query.partner.is_empty() { None } else { Some(query.partner(&page)?) };
    let l10n = page.l10n;
    let all = page.partners();
    let (sender, receiver) =
        watch::channel(fragments(&l10n, &all, selected.as_ref()).await.map_err(HttpError::internal)?);
    actix_web::rt::spawn(async move {
        while tokio::time::timeout(REFRESH_INTERVAL, sender.closed()).await.is_err()
            && let Ok(Ok(fresh)) =
                tokio::time::timeout(REFRESH_TIMEOUT, fragments(&l10n, &all, selected.as_ref())).await
        {
            sender.send_replace(fresh);
        }
    });
    page.stream(receiver, |_, fragments| fragments.clone())
}

async fn fragments(l10n: &Localizer, all: &[Partner], selected: Option<&Partner>) -> anyhow::Result<Vec<Fragment>> {
    let partners = tables::partners(l10n, selected.map_or(all, std::slice::from_ref)).await?;
    let mut fragments = vec![Fragment { name: "partners", html: partners.to_string() }];
    if let Some(partner) = selected {
        let entries = partner.journal(None, ENTRIES_MAX as u64).await?;
        fragments.push(Fragment { name: "journal", html: tables::journal(l10n, partner, &entries).to_string() });
    }
    Ok(fragments)
}

async fn journal(page: ExchangePage, query: Query<PartnerQuery>) -> HttpResult {
    // Another process may have saved the partner a moment ago.
    page.reload().await.map_err(HttpError::internal)?;
    render_journal(&page, &query, Flash::done(page.l10n.find(&format!("exchange-done-{}", query.done)))).await
}

async fn render_journal(page: &ExchangePage, query: &PartnerQuery, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let partner = &query.partner(page)?;
    let here = address(JOURNAL, partner);

    let table = tables::partners(l10n, std::slice::from_ref(partner)).await.map_err(HttpError::internal)?;
    let mut state = section(table, Some("partners"));
    state.title = l10n.tr("exchange-state");
    state.facts = tables::settings(l10n, partner);

    let mut actions = Section::new(l10n.tr("exchange-actions"));
    actions.forms = vec![
        Form::post("", &here, vec![button("run", l10n.tr("exchange-run"))]),
        Form::post(l10n.tr("resend-title"), &here, vec![button("resend", l10n.tr("resend-button"))])
            .note(l10n.tr("resend-note"))
            .fields(period_fields(page)),
    ];

    let entries = partner.journal(query.before, ENTRIES_MAX as u64).await.map_err(HttpError::internal)?;
    let mut list = section(tables::journal(l10n, partner, &entries), query.before.is_none().then_some("journal"));
    if query.before.is_some() {
        list.links.push((l10n.tr("journal-newest"), here.clone()));
    }
    if let Some(last) = entries.get(ENTRIES_MAX - 1) {
        list.links.push((l10n.tr("journal-older"), format!("{here}&before={}", last.number)));
    }

    let title = l10n.tr_with("partner-title", [("partner", partner.title().into())]);
    let mut layout = PageLayout { flash, sections: vec![state, actions, list], ..PageLayout::default() };
    if page.book.is_in_file(&partner.name) {
        layout.sections[0].note = l10n.tr("partner-in-file");
    } else if page.may(ConnectSystems) {
        layout.actions.push(PageLink::new(l10n.tr("partner-edit"), address(PARTNER, partner)));
    }
    render_live(page, &title, &address(LIVE, partner), &layout)
}

fn period_fields(page: &ExchangePage) -> Vec<Field> {
    let today = page.clock.now().date_naive().to_string();
    vec![
        Field::new("from", page.tr("resend-from"), FieldKind::Day).with(&today),
        Field::new("to", page.tr("resend-to"), FieldKind::Day).with(&today),
        Field::new("store", page.tr("resend-store"), FieldKind::Text).optional().suggests(STORE_OPTIONS),
    ]
}

fn period(page: &ExchangePage, form_data: &FormData) -> Result<ExportPeriod, HttpError> {
    #[derive(Deserialize)]
    struct Typed {
        from: NaiveDate,
        to: NaiveDate,
        store: Option<String>,
    }
    let typed = forms::read(&page.l10n, &period_fields(page), form_data)
        .map_err(|refusal| HttpError::bad_request(refusal.text()))?;
    let Typed { from, to, store } = serde_json::from_value(typed.into()).map_err(HttpError::internal)?;
    if to < from {
        return Err(HttpError::bad_request(page.tr("resend-backwards")));
    }
    Ok(ExportPeriod { stores: store.into_iter().collect(), ..ExportPeriod::days(from, to) })
}

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum JournalAction {
    Run,
    Resend,
    Skip,
    #[serde(other)]
    Unknown,
}

async fn act(
    page: ExchangePage,
    query: Query<PartnerQuery>,
    FormBody(form): FormBody<ActionForm<JournalAction>>,
) -> HttpResult {
    let partner = &query.partner(&page)?;

    match perform(&page, partner, query.number, &form).await {
        Ok(()) => Ok(redirect(&format!("{}&done={}", address(JOURNAL, partner), word_of(&form.action)))),
        Err(refusal) => render_journal(&page, &query, Flash::refused(refusal, form.pairs)).await,
    }
}

async fn perform(
    page: &ExchangePage,
    partner: &Partner,
    entry_number: i64,
    form: &ActionForm<JournalAction>,
) -> Result<(), HttpError> {
    let result = match form.action {
        JournalAction::Run => partner.run_now().await,
        JournalAction::Resend => partner.resend(&period(page, &form.pairs)?, &page.principal.name).await,
        JournalAction::Skip => partner.skip(entry_number, &page.principal.name).await,
        JournalAction::Unknown => return Err(HttpError::no_such_page()),
    };
    result.map_err(|error| {
        let message = page.l10n.tr_with("exchange-refused", [("reason", format!("{error:#}").into())]);
        HttpError::against_rules(message)
    })
}

async fn entry(page: ExchangePage, query: Query<PartnerQuery>) -> HttpResult {
    let l10n = &page.l10n;
    let partner = &query.partner(&page)?;
    let entry = query.entry(&page).await?;

    let mut about = Section::new(l10n.tr(&format!("entry-kind-{}", entry.kind)));
    about.facts = tables::entry(l10n, partner, &entry);
    if partner.batch(entry.number).await.map_err(HttpError::internal)?.is_some() {
        about.links.push((l10n.tr("entry-download"), entry_address(FILE, partner, &entry)));
    }
    about.links.push((l10n.tr("journal-title"), address(JOURNAL, partner)));
    let is_outgoing = matches!(entry.kind, EntryKind::Export | EntryKind::Resend);
    let is_unfinished = matches!(entry.state, ExchangeState::Waiting | ExchangeState::Working);
    if is_outgoing && is_unfinished {
        let skip = button("skip", l10n.tr("entry-skip")).asks(l10n.tr("entry-skip-question"));
        about.forms.push(Form::post("", entry_address(JOURNAL, partner, &entry), vec![skip]));
    }

    let mut sections = vec![about];
    if matches!(entry.kind, EntryKind::Import) {
        let mut oddities = section(tables::oddities(l10n, &entry), None);
        if usize::try_from(entry.oddity_count).is_ok_and(|count| count > entry.oddities.len()) {
            let counts = [("shown", entry.oddities.len().into()), ("count", entry.oddity_count.into())];
            oddities.note = l10n.tr_with("oddities-cut", counts);
        }
        sections.push(oddities);
    }

    let title = [("partner", partner.title().into()), ("number", entry.number.to_string().into())];
    page.render_sheet(&l10n.tr_with("entry-title", title), PATH, &PageLayout { sections, ..PageLayout::default() })
}

async fn file(page: ExchangePage, query: Query<PartnerQuery>) -> HttpResult {
    let partner = &query.partner(&page)?;
    let batch = partner.batch(query.number).await.map_err(HttpError::internal)?;
    let batch = batch.ok_or_else(|| HttpError::not_found(page.tr("entry-no-file")))?;
    let file = partner.render(&batch).await.map_err(HttpError::internal)?;
    Ok(HttpResponse::Ok()
        .content_type(partner.format.content_type())
        .insert_header(attachment(&partner.format.file_name(&batch)))
        .insert_header((CACHE_CONTROL, "no-store"))
        .body(serve::body(file)))
}
