//! Adds and removes agents, and gives them their tokens.

use std::collections::BTreeSet;

use data_encoding::HEXLOWER;
use domain::{require, validation_error};
use serde::Deserialize;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::routes::{GuardedRoute, get, post};

use super::{ManagerPage, change_venue, choices, sales};
use crate::rights::ManageTickets;

const PATH: &str = "/tickets/agents";
const TOKEN_BYTES: usize = 16;

pub(super) const MENU_ITEM: MenuItem =
    MenuItem { href: PATH, label: "agents-title", right: ManageTickets, group: MenuGroup::Tickets, position: 51 };

pub(super) fn routes() -> [GuardedRoute; 2] {
    [get(PATH, Some(ManageTickets), |route| route.to(page)), post(PATH, Some(ManageTickets), |route| route.to(act))]
}

/// Lists the agents of this page together with those of the settings file.
pub(super) async fn names(page: &ManagerPage) -> Result<BTreeSet<String>, HttpError> {
    let mut names = page.run(&page.l10n, |venue, _| Ok(venue.agents().names())).await?;
    names.extend(page.agents.keys().cloned());
    Ok(names)
}

async fn render(page: &ManagerPage, flash: Flash, new_token: Option<Section>) -> HttpResult {
    let l10n = &page.l10n;
    let names = names(page).await?;
    let is_in_file = |name: &String| page.agents.contains_key(name);
    let table = ReportBuilder::new(&names)
        .text("name", |name| (*name).clone())
        .text("token", |name| if is_in_file(name) { l10n.tr("agents-in-file") } else { l10n.tr("agents-made-here") })
        .table();
    let section = Section::new(l10n.tr("agents-title")).note(l10n.tr("agents-help"));
    let mut section = section.table(l10n, &table, &l10n.tr("agents-none"), |_| None);
    section.links.extend(page.link("agents-sales", format!("{}?by=channel", sales::PATH)));

    let name = Field::new("name", l10n.tr("column-name"), FieldKind::Text);
    section.forms.push(Form::post("", PATH, vec![button("add", l10n.tr("agents-add"))]).fields(vec![name]));
    let stored: Vec<&String> = names.iter().filter(|name| !is_in_file(name)).collect();
    if !stored.is_empty() {
        let buttons = vec![
            button("renew", l10n.tr("agents-renew")).asks(l10n.tr("agents-renew-sure")),
            button("remove", l10n.tr("agents-remove")).asks(l10n.tr("agents-remove-sure")),
        ];
        let agent = Field::new("agent", l10n.tr("agents-agent"), choices(stored));
        section.forms.push(Form::post("", PATH, buttons).fields(vec![agent]));
    }

    let sections = new_token.into_iter().chain([section]).collect();
    page.render_sheet(&l10n.tr("agents-title"), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

async fn page(page: ManagerPage) -> HttpResult {
    render(&page, Flash::default(), None).await
}

#[derive(Deserialize)]
struct AgentForm {
    #[serde(rename = "do")]
    action: AgentAction,
    /// A new agent gets this name.
    name: String,
    agent: String,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum AgentAction {
    Renew,
    Remove,
    #[serde(other)]
    Add,
}

/// Returns the section that shows a new token, which is stored only as its hash.
async fn carry_out(page: &ManagerPage, form: &AgentForm) -> Result<Option<Section>, HttpError> {
    let l10n = &page.l10n;
    let is_new = form.action == AgentAction::Add;
    let name = if is_new { form.name.trim().to_owned() } else { form.agent.clone() };
    if page.agents.contains_key(&name) {
        return Err(web::forms::refuse_value(l10n, &validation_error!("", "bad-agent-in-file", name = name)));
    }
    if form.action == AgentAction::Remove {
        let by = page.principal.name.clone();
        return page.run(l10n, move |venue, now| venue.remove_agent(&name, &by, now)).await.map(|()| None);
    }

    let token = HEXLOWER.encode(&rand::random::<[u8; TOKEN_BYTES]>());
    let hash = blake3::hash(token.as_bytes());
    let mut section = Section::new(name.clone()).note(l10n.tr("agents-token-once"));
    section.facts.push((l10n.tr("column-token"), token));
    let stored = change_venue(page, move |venue, now| {
        let known = venue.agents().names();
        if is_new {
            require!(
                known.iter().all(|other| other.to_lowercase() != name.to_lowercase()),
                "",
                "bad-twice",
                name = name
            );
        } else {
            require!(known.contains(&name), "", "bad-unknown", name = name);
        }
        venue.put_agent(&name, hash, now)
    });
    stored.await.map(|()| Some(section))
}

async fn act(page: ManagerPage, FormBody(form): FormBody<Lenient<AgentForm>>) -> HttpResult {
    match carry_out(&page, &form).await {
        Ok(None) => Ok(redirect(PATH)),
        Ok(new_token) => render(&page, Flash::default(), new_token).await,
        Err(refusal) => render(&page, Flash::refused(refusal, form.pairs), None).await,
    }
}
