//! The page that says how much of the programme a venue takes, and what of its own it gives up for that.

use std::collections::BTreeSet;

use domain::require;
use serde::Deserialize;
use serde_json::json;
use tickets::chain::content::{ChainProgramme, FollowedPart, VenueMembership};
use tickets::chain::merge::{differing_names, has_zone};
use tickets::setup::VenueSetup;
use web::body::FormBody;
use web::forms::lenient::{Lenient, Repeated};
use web::forms::{Field, FieldKind, Form, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};

use super::planner::VenuePlanner;
use super::venues::follows_text;
use super::{MEMBERSHIP, PATH, address};

const PARTS: [FollowedPart; 3] = [FollowedPart::Everything, FollowedPart::Shows, FollowedPart::Nothing];

async fn render(planner: &VenuePlanner, flash: Flash) -> HttpResult {
    let VenuePlanner { page, store, file } = planner;
    let l10n = &page.l10n;
    let chain = page.programme().await.map_err(HttpError::internal)?;
    let venue = page.schedule(store).await.map_err(HttpError::internal)?.programme;
    let form = |button| Form::post("", address(MEMBERSHIP, store), vec![button]);

    let parts = PARTS.map(|part| choice(<&str>::from(part), follows_text(l10n, part)));
    let mut fields = vec![Field::new("follows", l10n.tr("chain-follows"), FieldKind::Choice(parts.into()))];
    let differing = differing_names(&chain, &venue, FollowedPart::Everything);
    if !differing.is_empty() {
        let names = FieldKind::Words(differing.iter().map(|name| choice(name, name)).collect());
        fields.push(Field::new("replaces", l10n.tr("chain-replaces"), names).help(l10n.tr("chain-replaces-help")));
    }
    let mut section = Section::new(l10n.tr("chain-title")).note(l10n.tr("chain-follows-help"));
    section.forms.push(form(button("save", l10n.tr("save"))).fields(fields).editing(&json!(file.membership)));
    section.facts.extend(file.receipt.refusal.iter().map(|it| (l10n.tr("chain-refused"), it.text(l10n.language()))));
    let lacking = chain.prices.iter().filter(|price| !has_zone(&venue, &price.zone));
    let lacking = BTreeSet::from_iter(lacking.map(|price| price.zone.as_str()));
    if !lacking.is_empty() {
        section.facts.push((l10n.tr("chain-zones-lacking"), Vec::from_iter(lacking).join(", ")));
    }

    let mut sections = vec![section];
    if chain == ChainProgramme::default() && !venue.setup.shows.is_empty() {
        let mut start = Section::new(l10n.tr("chain-empty"));
        start.forms.push(form(button("adopt", l10n.tr("chain-adopt"))));
        sections.insert(0, start);
    }
    page.render_sheet(&planner.name(), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

pub(super) async fn page(planner: VenuePlanner) -> HttpResult {
    render(&planner, Flash::default()).await
}

/// Fills an empty programme with what the venue has.
async fn adopt(VenuePlanner { page, store, .. }: &VenuePlanner) -> Result<(), HttpError> {
    let venue = page.schedule(store).await.map_err(HttpError::internal)?.programme;
    let copy = |before| {
        require!(before == VenueSetup::default(), "", "bad-chain-not-empty");
        Ok(VenueSetup::clone(&venue.setup))
    };
    page.edit(&page.principal.name, copy).await.map_err(|error| error.refusal(&page.l10n))
}

#[derive(Deserialize)]
pub(super) struct MembershipForm {
    #[serde(rename = "do")]
    action: MembershipAction,
    follows: String,
    replaces: Repeated,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum MembershipAction {
    Adopt,
    #[serde(other)]
    Save,
}

async fn save(planner: &VenuePlanner, sent: &MembershipForm) -> Result<(), HttpError> {
    let page = &planner.page;
    let follows = if sent.action == MembershipAction::Adopt {
        adopt(planner).await?;
        FollowedPart::Everything
    } else {
        let typed = sent.follows.as_str();
        let unknown = || HttpError::against_rules(page.l10n.tr_with("bad-unknown", [("name", typed.into())]));
        PARTS.into_iter().find(|part| <&str>::from(part) == typed).ok_or_else(unknown)?
    };
    let membership = VenueMembership { follows, replaces: sent.replaces.iter().cloned().collect() };
    page.set_membership(&page.principal.name, &planner.store, membership)
        .await
        .map_err(|error| error.refusal(&page.l10n))
}

pub(super) async fn act(planner: VenuePlanner, FormBody(sent): FormBody<Lenient<MembershipForm>>) -> HttpResult {
    match save(&planner, &sent).await {
        Ok(()) => Ok(redirect(PATH)),
        Err(refusal) => render(&planner, Flash::refused(refusal, sent.pairs)).await,
    }
}
