//! The page "Upgrades", and the entry in the inbox when a rollout has stopped by itself.

mod api;
pub(crate) mod progress;

use std::rc::Rc;

use actix_web::web::Payload;
use askama::Template;
use serde::Deserialize;
use web::body::FormBody;
use web::components::{PageLink, StatusTone};
use web::contributions::{Contribution, ContributionResult, InboxEntry, PageTopic};
use web::forms::lenient::Lenient;
use web::forms::{self, Field, FieldKind, Form, FormData, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::live::Fragment;
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::table::{Cell, TableOf};
use web::texts::{Localizer, Texts};

use crate::keys::pinned_keys;
use crate::local::folder::MIB;
use crate::local::launcher::running_version;
use crate::office::watcher::RolloutWatcher;
use crate::office::{RolloutError, releases, rollouts};
use crate::release::{SignedManifest, this_platform};
use crate::rights::UpgradeMachines;
use crate::rules::{
    DEFAULT_PATIENCE_MINUTES, DEFAULT_SOAK_MINUTES, DEFAULT_STAGES, FailedMachines, RolloutPhase, RolloutPlan,
};

type UpgradesPage = Page<UpgradeMachines, RolloutWatcher>;

const PATH: &str = "/upgrades";
const LIVE: &str = "/live/upgrades";
const UPLOAD: &str = "/upgrades/upload";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "upgrades-title", right: UpgradeMachines, group: MenuGroup::System, position: 45 }];

impl AppState for RolloutWatcher {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(watcher: RolloutWatcher) -> Pages {
    Pages::new(&MENU, routes, watcher).contributes(contribute)
}

fn routes() -> Vec<GuardedRoute> {
    let right = Some(UpgradeMachines);
    let pages = [
        get(PATH, right, |route| route.to(show)),
        post(PATH, right, |route| route.to(submit)),
        get(LIVE, right, |route| route.to(live)),
        post(UPLOAD, right, |route| route.to(upload)),
    ];
    pages.into_iter().chain(api::routes()).collect()
}

fn refusal(l10n: &Localizer, error: RolloutError) -> HttpError {
    let sentence = error.sentence(l10n);
    match error {
        RolloutError::Database(error) => HttpError::internal(error),
        RolloutError::Stages(_) => HttpError::about_field("stages", &sentence),
        RolloutError::ChangedMeanwhile | RolloutError::AlreadyRunning | RolloutError::VersionTaken => {
            HttpError::conflict(sentence)
        }
        _ => HttpError::against_rules(sentence),
    }
}

async fn show(page: UpgradesPage) -> HttpResult {
    render(&page, Flash::default()).await
}

async fn render(page: &UpgradesPage, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let overview = page.refresh().await.map_err(HttpError::internal)?;
    let releases = releases::list(&page.database.reader).await.map_err(HttpError::internal)?;

    let mut sections = Vec::new();
    if overview.rollout.is_some() {
        let summary = progress::summary(l10n, &page.site, &overview).map_err(HttpError::internal)?;
        let mut stages = Section::new(l10n.tr("rollout-title"));
        stages.html = format!(r#"<div data-live="summary">{summary}</div>"#);
        let mut machines = Section::of(progress::machines(l10n, &page.site, &overview));
        machines.live = Some("machines");
        sections.extend([stages, machines]);
    }
    sections.push(release_section(page, &releases)?);
    if !releases.is_empty() {
        let form = |action| Form::post("", PATH, vec![action]);
        if overview.rollout.as_ref().is_none_or(|rollout| rollout.phase != RolloutPhase::Running) {
            if page.own_machine.is_some() && releases[0].version > running_version() {
                let install = form(button("install", l10n.tr("install-button")));
                let failed = overview.rollout.as_ref().filter(|last| last.phase == RolloutPhase::Failed);
                let is_untried = |release: &&SignedManifest| {
                    release.version > running_version()
                        && failed.is_none_or(|last| last.plan.version != release.version)
                };
                let offered = releases.iter().find(is_untried).unwrap_or(&releases[0]).version;
                let install =
                    install.fields(vec![version_field(l10n, "installed", &releases).with(offered.to_string())]);
                sections.push(form_section(l10n.tr("install-title"), install).note(l10n.tr("install-note")));
            }
            if !is_single_shop(page) {
                let start = form(button("start", l10n.tr("start-button"))).fields(plan_fields(l10n, &releases));
                sections.push(form_section(l10n.tr("start-title"), start));
            }
        }
        let remove = form(button("remove", l10n.tr("remove-title")).asks(l10n.tr("remove-question")));
        let remove = remove.fields(vec![version_field(l10n, "removed", &releases)]);
        sections.push(form_section(l10n.tr("remove-title"), remove).folded());
    }
    page.render_live_sheet(
        &l10n.tr("upgrades-title"),
        PATH,
        LIVE,
        &PageLayout { flash, sections, ..PageLayout::default() },
    )
}

fn form_section(title: String, form: Form) -> Section {
    let mut section = Section::new(title);
    section.forms.push(form);
    section
}

#[derive(Template)]
#[template(path = "upload.html")]
struct UploadForm<'a> {
    l10n: &'a Localizer,
    address: &'a str,
}

fn release_section(page: &UpgradesPage, releases: &[SignedManifest]) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let own_keys = page.own_machine.as_ref().map(|own| pinned_keys(&own.keys_file));
    let key = |release: &&SignedManifest| {
        let cell = Cell::text(format!("{:.12}…", release.key));
        let is_unknown = own_keys.as_ref().is_some_and(|keys| !release.is_signed_by(keys));
        if is_unknown { cell.tone("bad").note(l10n.tr("release-key-unknown")) } else { cell }
    };
    let table = TableOf::new(l10n.tr("releases-title"), releases)
        .text(l10n.tr("column-version"), |release| Cell::text(release.version).note(&release.platform))
        .text(l10n.tr("field-release-key"), key)
        .number(l10n.tr("column-mib"), |release| l10n.count(release.bytes.div_ceil(MIB)))
        .or(l10n.tr("releases-none"));
    let note = l10n.tr_with("releases-note", [("version", running_version().to_string().into())]);
    let mut section = Section::of(table).note(note);
    section.html = UploadForm { l10n, address: UPLOAD }.render().map_err(HttpError::internal)?;
    Ok(section)
}

fn version_field(l10n: &Localizer, name: &str, releases: &[SignedManifest]) -> Field {
    let versions = releases.chunk_by(|one, other| one.version == other.version).map(|builds| builds[0].version);
    Field::new(name, l10n.tr("column-version"), FieldKind::Choice(versions.map(|each| choice(each, each)).collect()))
}

fn plan_fields(l10n: &Localizer, releases: &[SignedManifest]) -> Vec<Field> {
    vec![
        version_field(l10n, "version", releases),
        Field::new("stages", l10n.tr("field-stages"), FieldKind::Texts)
            .help(l10n.tr("stages-help"))
            .with(DEFAULT_STAGES.join("\n")),
        Field::new("soak_minutes", l10n.tr("soak-label"), FieldKind::Whole)
            .help(l10n.tr("soak-help"))
            .with(DEFAULT_SOAK_MINUTES.to_string()),
        Field::new("patience_minutes", l10n.tr("patience-label"), FieldKind::Whole)
            .help(l10n.tr("patience-help"))
            .with(DEFAULT_PATIENCE_MINUTES.to_string()),
    ]
}

#[derive(Deserialize)]
struct UpgradesForm {
    #[serde(rename = "do")]
    action: UpgradeAction,
    /// It is the version of the release that is to be removed.
    removed: String,
    /// It is the version that the head office's own machine is to get.
    installed: String,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum UpgradeAction {
    Start,
    Install,
    Stop,
    Resume,
    Skip,
    Remove,
    #[serde(other)]
    Unknown,
}

async fn submit(page: UpgradesPage, FormBody(form): FormBody<Lenient<UpgradesForm>>) -> HttpResult {
    match carry_out(&page, &form).await {
        Ok(()) => Ok(redirect(PATH)),
        Err(refusal) => render(&page, Flash::refused(refusal, form.pairs)).await,
    }
}

async fn carry_out(page: &UpgradesPage, form: &Lenient<UpgradesForm>) -> Result<(), HttpError> {
    let database = &page.database;
    let directory = page.directory.current();
    let who = &page.principal.name;
    let done = match form.action {
        UpgradeAction::Start => {
            let plan = read_plan(page, &form.pairs).await?;
            rollouts::start(database, &directory, page.own_machine.as_ref(), who, plan).await
        }
        UpgradeAction::Install => {
            require_installable(page, &form.installed).await?;
            install(page, &form.installed).await
        }
        UpgradeAction::Stop => rollouts::stop(database, who).await,
        UpgradeAction::Resume => rollouts::resume(database, &directory, who, FailedMachines::Retry).await,
        UpgradeAction::Skip => rollouts::resume(database, &directory, who, FailedMachines::Skip).await,
        UpgradeAction::Remove => match form.removed.parse() {
            Ok(version) => releases::remove(database, who, version).await,
            Err(_) => Err(RolloutError::NoRelease),
        },
        UpgradeAction::Unknown => return Err(HttpError::bad_request(page.tr("refused-form"))),
    };
    done.map_err(|error| refusal(&page.l10n, error))
}

/// Says at once what this computer would otherwise wait for.
async fn require_installable(page: &UpgradesPage, version: &str) -> Result<(), HttpError> {
    let Some(own) = &page.own_machine else { return Ok(()) };
    let releases = releases::list(&page.database.reader).await.map_err(HttpError::internal)?;
    let builds = Vec::from_iter(releases.iter().filter(|release| release.version.to_string() == version));
    let refusal = match builds.iter().find(|build| build.platform == this_platform()) {
        None if !builds.is_empty() => "refused-other-system",
        Some(build) if !build.is_signed_by(&pinned_keys(&own.keys_file)) => "refused-other-supplier",
        _ => return Ok(()),
    };
    Err(HttpError::against_rules(page.tr(refusal)))
}

/// Upgrades the store in whose process the head office runs. A single shop has no use for earlier releases afterwards.
async fn install(page: &UpgradesPage, version: &str) -> Result<(), RolloutError> {
    let own = page.own_machine.as_ref().ok_or(RolloutError::OfficeOlder)?;
    let version = version.parse().map_err(|_| RolloutError::NoRelease)?;
    let stages = vec![own.store.clone()];
    let plan = RolloutPlan { version, stages, soak_minutes: 0, patience_minutes: DEFAULT_PATIENCE_MINUTES };
    let who = &page.principal.name;
    rollouts::start(&page.database, &page.directory.current(), Some(own), who, plan).await?;
    if is_single_shop(page) {
        for earlier in releases::list(&page.database.reader).await?.iter().filter(|release| release.version < version) {
            releases::remove(&page.database, who, earlier.version).await?;
        }
    }
    Ok(())
}

fn is_single_shop(page: &UpgradesPage) -> bool {
    page.own_machine.is_some() && page.directory.current().stores.len() == 1
}

async fn read_plan(page: &UpgradesPage, form: &FormData) -> Result<RolloutPlan, HttpError> {
    let releases = releases::list(&page.database.reader).await.map_err(HttpError::internal)?;
    forms::read_struct(&page.l10n, &plan_fields(&page.l10n, &releases), form)
}

async fn upload(page: UpgradesPage, file: Payload) -> HttpResult {
    api::store_upload(&page, file).await.map_err(HttpError::as_json)?;
    Ok(redirect(PATH))
}

async fn live(page: UpgradesPage) -> HttpResult {
    // Another process may have drawn the page.
    page.refresh().await.map_err(HttpError::internal)?;
    let site = page.site.clone();
    page.stream(page.view.subscribe(), move |l10n, overview| {
        let parts = [
            ("summary", progress::summary(l10n, &site, overview)),
            ("machines", progress::machines(l10n, &site, overview).render()),
        ];
        parts.into_iter().filter_map(|(name, html)| Some(Fragment { name, html: html.ok()? })).collect()
    })
}

async fn contribute(page: Page<(), RolloutWatcher>, topic: Rc<PageTopic>) -> ContributionResult {
    if !matches!(*topic, PageTopic::Inbox) || !page.leads_to(PATH) {
        return Ok(Contribution::default());
    }
    let stored = rollouts::current(&page.database.reader).await.map_err(HttpError::internal)?;
    let had = stored.as_ref().filter(|stored| stored.rollout.phase == RolloutPhase::Finished).and_then(|stored| {
        let has_own = stored.rollout.stores.keys().eq([&page.own_machine.as_ref()?.store]);
        Some(stored.rollout.plan.version).filter(|version| has_own && *version > running_version())
    });
    let behind = had.map(|version| InboxEntry {
        tone: StatusTone::Warning,
        icon: "download",
        title: page.l10n.tr_with("single-behind", [("version", version.to_string().into())]),
        place: page.tr("upgrades-title"),
        advice: page.tr("advice-behind"),
        action: Some(PageLink::new(page.tr("upgrades-title"), PATH)),
    });
    let halted = stored.filter(|stored| stored.rollout.phase.has_halted());
    let entry = halted.map(|stored| InboxEntry {
        tone: StatusTone::Bad,
        icon: "download",
        title: page.tr("inbox-halted"),
        place: progress::headline(&page.l10n, &stored.rollout),
        advice: progress::advice(&page.l10n, &stored.rollout),
        action: Some(PageLink::new(page.tr("upgrades-title"), PATH)),
    });
    Ok(Contribution { inbox: Vec::from_iter(entry.or(behind)), ..Contribution::default() })
}
