//! A store's licence page: its seats, its machines, and dropping a dead one.

use actix_web::web::Query;
use domain::ids::TillId;
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::{Lenient, parsed};
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::rights::ViewStores;
use web::routes::{get, post};
use web::site::Pages;
use web::texts::Texts;

use super::StoreAgent;
use super::leases::{LeaseState, Leases};
use crate::banner::{advice, banner};
use crate::documents::seats_of;
use crate::heartbeat::VerifiedGrant;
use crate::rights::FreeSeats;

const PATH: &str = "/licence";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "licence-title", right: ViewStores, group: MenuGroup::Settings, position: 11 }];

impl AppState for StoreAgent {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(super) fn pages(agent: StoreAgent) -> Pages {
    let routes = || {
        vec![get(PATH, Some(ViewStores), |route| route.to(show)), post(PATH, Some(FreeSeats), |route| route.to(change))]
    };
    Pages::new(&MENU, routes, agent.clone()).banner(move |l10n, _| Some(banner(l10n, agent.fault()?)))
}

#[derive(Deserialize)]
struct SeatsQuery {
    /// The redirect after a change names it here.
    done: String,
}

#[derive(Deserialize)]
struct SeatsForm {
    #[serde(rename = "do")]
    button: SeatsButton,
    #[serde(deserialize_with = "parsed")]
    till: Option<u32>,
}

#[derive(PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum SeatsButton {
    Drop,
    #[serde(other)]
    Check,
}

async fn show(page: Page<ViewStores, StoreAgent>, query: Query<Lenient<SeatsQuery>>) -> HttpResult {
    render(&page, Flash::done(page.l10n.find(&format!("seats-done-{}", query.done))))
}

async fn change(page: Page<FreeSeats, StoreAgent>, FormBody(form): FormBody<Lenient<SeatsForm>>) -> HttpResult {
    let outcome = match form.button {
        SeatsButton::Drop => drop_till(&page, form.till).await,
        SeatsButton::Check => check_in(&page).await,
    };
    outcome.or_else(|refusal| render(&page, Flash::refused(refusal, form.pairs)))
}

async fn drop_till(page: &Page<FreeSeats, StoreAgent>, till: Option<u32>) -> HttpResult {
    let is_dropped = till.is_some_and(|till| page.leases.lock().drop_till(TillId(till)));
    if !is_dropped {
        return Err(HttpError::not_found(page.tr("seats-no-machine")));
    }
    page.leases.save().await;
    Ok(redirect(&format!("{PATH}?done=drop")))
}

async fn check_in(page: &Page<FreeSeats, StoreAgent>) -> HttpResult {
    page.check_in().await.map_err(|_| HttpError::busy(page.tr("seats-no-answer")))?;
    Ok(redirect(&format!("{PATH}?done=check")))
}

fn render<R>(page: &Page<R, StoreAgent>, flash: Flash) -> HttpResult {
    let mut leases = page.leases.lock().clone();
    let mut sections = Vec::new();
    if let Some(fault) = leases.fault(page.clock.trusted().ms()) {
        sections.push(advice(&page.l10n, fault));
    }
    sections.extend([terms(page, &leases), machines(page, &leases)]);
    if !page.may(FreeSeats) {
        for section in &mut sections {
            section.forms.clear();
        }
    }
    page.render_sheet(&page.tr("licence-title"), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

fn terms<R>(page: &Page<R, StoreAgent>, leases: &Leases) -> Section {
    let mut section = Section::new(page.tr("seats-share"));
    section.forms.push(Form::post("", PATH, vec![button("check", page.tr("seats-check"))]));
    let Some(VerifiedGrant { licence: Some(licence), allotment, .. }) = &leases.terms else {
        return section.note(page.tr("seats-no-licence"));
    };

    section.facts = crate::tables::terms(&page.l10n, licence);
    let confirmed = page.l10n.time(allotment.issued_ms, &page.clock);
    section.facts.push((page.tr("seats-confirmed"), confirmed));
    for product in licence.products.keys() {
        let used = seats_of(&leases.in_use(), product);
        let allotted = seats_of(&allotment.seats, product);
        let label = page.l10n.tr_with("seats-in-use", [("product", product.as_str().into())]);
        section.facts.push((label, format!("{used} / {allotted}")));
    }
    section
}

fn machines<R>(page: &Page<R, StoreAgent>, leases: &Leases) -> Section {
    let table = ReportBuilder::new(&leases.machines)
        .text("seats_till", |machine| machine.till)
        .text("seats_computer", |machine| machine.computer.name.clone())
        .text("seats_seen", |machine| page.l10n.time(machine.seen_ms, &page.clock))
        .text("seats_state", |machine| match machine.state {
            LeaseState::Seated => page.tr("seats-seated"),
            LeaseState::Running => page.tr("seats-running"),
            LeaseState::Provisional => page.tr("seats-provisional"),
            LeaseState::Refused(reason) => page.l10n.tr_with("seats-refused", [("code", reason.code().into())]),
            LeaseState::Off => page.tr("seats-off"),
        })
        .table();
    let mut section =
        Section::new(page.tr("seats-machines")).table(&page.l10n, &table, &page.tr("seats-none"), |_| None);

    let mut tills: Vec<_> = leases.machines.iter().map(|machine| machine.till.to_string()).collect();
    tills.dedup();
    if !tills.is_empty() {
        let tills = FieldKind::Choice(tills.iter().map(|till| choice(till, till)).collect());
        let form = Form::post(page.tr("seats-drop"), PATH, vec![button("drop", page.tr("seats-drop"))]);
        let fields = vec![Field::new("till", page.tr("column-seats-till"), tills)];
        section.forms.push(form.note(page.tr("seats-drop-note")).fields(fields));
    }
    section
}
