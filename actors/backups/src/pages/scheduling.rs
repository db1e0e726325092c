//! The parts of the page that list the backups and set their schedule.

use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

use db::changes::{self, LoggedChange};
use db::database::Location;
use db::node_settings;
use runtime::concerns::Concern;
use serde_json::json;
use web::forms::{self, Field, FieldKind, Form, FormData, button};
use web::http_error::HttpError;
use web::page::Page;
use web::page_layout::Section;
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::{BackupsPage, BackupsState, PATH};
use crate::schedule::BackupSchedule;
use crate::scheduler::{BackupScheduler, SETTING};

/// A longer backup goes on without the visitor.
const BACKUP_AWAITED: Duration = Duration::from_secs(20);
const EVERY_MINUTES_MAX: u32 = 7 * 24 * 60;
const KEPT_MAX: u32 = 1_000;

fn fields(l10n: &Localizer, scheduler: &BackupScheduler) -> Vec<Field> {
    let mut fields = vec![
        Field::new("every_minutes", l10n.tr("field-every-minutes"), FieldKind::Whole),
        Field::new("folder", l10n.tr("field-folder"), FieldKind::Text).optional(),
        Field::new("keep_last", l10n.tr("field-keep-last"), FieldKind::Whole),
        Field::new("keep_days", l10n.tr("field-keep-days"), FieldKind::Whole),
    ];
    if scheduler.machine.nodes.iter().any(|node| matches!(node.location(), Some(Location::Postgres(_)))) {
        fields.push(Field::new("pg_dump", l10n.tr("field-pg-dump"), FieldKind::Flag));
    }
    fields
}

fn form(l10n: &Localizer, scheduler: &BackupScheduler, schedule: &BackupSchedule) -> Form {
    Form::post("", PATH, vec![button("save", l10n.tr("save"))])
        .fields(fields(l10n, scheduler))
        .editing(&json!(schedule))
}

fn is_on_same_disk(folder: &Path, data: &Path) -> bool {
    folder.metadata().ok().zip(data.metadata().ok()).is_some_and(|(folder, data)| folder.dev() == data.dev())
}

pub(super) async fn sections(page: &BackupsPage) -> anyhow::Result<Vec<Section>> {
    let l10n = &page.l10n;
    let Some(scheduler) = &page.scheduler else {
        return Ok(vec![Section::new(l10n.tr("stored")).note(l10n.tr("made-elsewhere"))]);
    };
    let schedule = scheduler.schedule().await?;
    let table = TableOf::new(l10n.tr("stored"), scheduler.stored(&schedule).await?)
        .text(l10n.tr("column-at"), |backup| l10n.time(backup.at_ms, &page.clock))
        .number(l10n.tr("column-megabytes"), |backup| l10n.count(backup.bytes.div_ceil(1_000_000)))
        .text(l10n.tr("field-folder"), |backup| {
            Cell::text(backup.folder.file_name().unwrap_or_default().to_string_lossy().into_owned()).tone("wide")
        });
    let mut stored = Section::of(table.or(l10n.tr("stored-none")));
    if schedule.every_minutes == 0 {
        stored.note = l10n.tr("schedule-off");
    } else if schedule.folder.as_ref().is_none_or(|folder| is_on_same_disk(folder, &scheduler.machine.data)) {
        stored.note = l10n.tr("same-disk");
    }
    let failure = page.server.concerns.current().remove(&Concern::BackupFailed);
    stored.facts.extend(failure.map(|why| (l10n.tr("last-failure"), why)));
    stored.facts.push((l10n.tr("stored-in"), scheduler.folder(&schedule).display().to_string()));
    stored.forms.push(Form::post("", PATH, vec![button("back_up", l10n.tr("back-up"))]));

    Ok(vec![stored, schedule_section(l10n, scheduler, &schedule)])
}

fn schedule_section(l10n: &Localizer, scheduler: &BackupScheduler, schedule: &BackupSchedule) -> Section {
    let mut section = Section::new(l10n.tr("schedule"));
    if scheduler.machine.schedule.is_some() {
        section.note = l10n.tr("schedule-in-file");
        section.facts = vec![
            (l10n.tr("field-every-minutes"), l10n.count(schedule.every_minutes)),
            (l10n.tr("field-folder"), scheduler.folder(schedule).display().to_string()),
        ];
    } else {
        section.note = l10n.tr("folder-help");
        section.forms.push(form(l10n, scheduler, schedule));
    }
    section
}

/// Returns false if the backup is still being made.
pub(super) async fn back_up<R>(page: &Page<R, BackupsState>) -> Result<bool, HttpError> {
    let scheduler = page.scheduler.clone().ok_or_else(|| HttpError::against_rules(page.tr("made-elsewhere")))?;
    let making = actix_web::rt::spawn(async move { scheduler.back_up().await });
    let Ok(made) = tokio::time::timeout(BACKUP_AWAITED, making).await else { return Ok(false) };
    let failed =
        |error: anyhow::Error| HttpError::conflict(page.l10n.tr_with("not-made", [("why", error.to_string().into())]));
    made.map_err(HttpError::internal)?.map(|()| true).map_err(failed)
}

pub(super) async fn save(page: &BackupsPage, sent: &FormData) -> Result<(), HttpError> {
    let l10n = &page.l10n;
    let scheduler = page
        .scheduler
        .as_ref()
        .filter(|scheduler| scheduler.machine.schedule.is_none())
        .ok_or_else(HttpError::no_such_page)?;
    let before = scheduler.schedule().await.map_err(HttpError::internal)?;
    if let Some(stale) = form(l10n, scheduler, &before).stale(l10n, sent).and_then(|flash| flash.refusal) {
        return Err(stale);
    }

    let values = forms::read(l10n, &fields(l10n, scheduler), sent)?;
    let schedule: BackupSchedule = serde_json::from_value(values.into()).map_err(HttpError::internal)?;
    check_schedule(l10n, &schedule)?;

    let stored = async {
        let transaction = page.server.database.begin().await?;
        node_settings::write(&transaction, SETTING, &schedule).await?;
        let change = LoggedChange::between("backups", "schedule", &json!(before), &json!(schedule));
        changes::write(&transaction, &page.principal.name, page.clock.now_ms(), [change]).await?;
        transaction.commit().await
    };
    stored.await.map_err(HttpError::internal)
}

fn check_schedule(l10n: &Localizer, schedule: &BackupSchedule) -> Result<(), HttpError> {
    if schedule.every_minutes > EVERY_MINUTES_MAX
        || !(1..=KEPT_MAX).contains(&schedule.keep_last)
        || schedule.keep_days > KEPT_MAX
    {
        let limits = [("minutes", EVERY_MINUTES_MAX.into()), ("max", KEPT_MAX.into())];
        return Err(HttpError::against_rules(l10n.tr_with("schedule-limits", limits)));
    }

    let is_usable = |folder: &Path| {
        folder.is_absolute() && folder.is_dir() && nix::unistd::access(folder, nix::unistd::AccessFlags::W_OK).is_ok()
    };
    if !schedule.folder.as_deref().is_none_or(is_usable) {
        return Err(HttpError::against_rules(l10n.tr("folder-unusable")));
    }
    Ok(())
}
