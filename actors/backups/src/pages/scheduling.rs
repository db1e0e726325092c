//! The parts of the page that list the backups and set their schedule.

use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

use migrations::changes::{self, Change};
use migrations::database::Location;
use migrations::node_settings;
use runtime::concerns::Concern;
use serde_json::json;
use web::forms::{self, Field, Filled, Form, Kind, button};
use web::page::Page;
use web::refusal::Refusal;
use web::sheet::Section;
use web::table::{Cell, TableOf};
use web::texts::Words;

use super::{Admin, Backups, PATH};
use crate::schedule::{SETTING, Schedule, Scheduler};

/// A longer backup goes on without the visitor.
const BACKUP_AWAITED: Duration = Duration::from_secs(20);
const EVERY_MINUTES_MAX: u32 = 7 * 24 * 60;
const KEPT_MAX: u32 = 1_000;

fn fields(words: &Words, scheduler: &Scheduler) -> Vec<Field> {
    let mut fields = vec![
        Field::new("every_minutes", words.say("field-every-minutes"), Kind::Whole),
        Field::new("folder", words.say("field-folder"), Kind::Text).optional(),
        Field::new("keep_last", words.say("field-keep-last"), Kind::Whole),
        Field::new("keep_days", words.say("field-keep-days"), Kind::Whole),
    ];
    if scheduler.machine.nodes.iter().any(|node| matches!(node.location(), Some(Location::Postgres(_)))) {
        fields.push(Field::new("pg_dump", words.say("field-pg-dump"), Kind::Flag));
    }
    fields
}

fn form(words: &Words, scheduler: &Scheduler, schedule: &Schedule) -> Form {
    Form::post("", PATH, vec![button("save", words.say("save"))])
        .fields(fields(words, scheduler))
        .editing(&json!(schedule))
}

fn is_on_same_disk(folder: &Path, data: &Path) -> bool {
    folder.metadata().ok().zip(data.metadata().ok()).is_some_and(|(folder, data)| folder.dev() == data.dev())
}

pub(super) async fn sections(page: &Admin) -> anyhow::Result<Vec<Section>> {
    let words = &page.words;
    let Some(scheduler) = &page.scheduler else {
        return Ok(vec![Section::new(words.say("stored")).note(words.say("made-elsewhere"))]);
    };
    let schedule = scheduler.schedule().await?;
    let table = TableOf::new(words.say("stored"), scheduler.stored(&schedule).await?)
        .text(words.say("column-at"), |it| words.time(it.at_ms, &page.clock))
        .number(words.say("column-megabytes"), |it| words.count(it.bytes.div_ceil(1_000_000)))
        .text(words.say("field-folder"), |it| {
            Cell::text(it.folder.file_name().unwrap_or_default().to_string_lossy().into_owned()).tone("wide")
        });
    let mut stored = Section::of(table.or(words.say("stored-none")));
    if schedule.every_minutes == 0 {
        stored.note = words.say("schedule-off");
    } else if schedule.folder.as_ref().is_none_or(|folder| is_on_same_disk(folder, &scheduler.machine.data)) {
        stored.note = words.say("same-disk");
    }
    let failure = page.server.concerns.current().remove(&Concern::BackupFailed);
    stored.facts.extend(failure.map(|why| (words.say("last-failure"), why)));
    stored.facts.push((words.say("stored-in"), scheduler.folder(&schedule).display().to_string()));
    stored.forms.push(Form::post("", PATH, vec![button("back_up", words.say("back-up"))]));

    let mut setting = Section::new(words.say("schedule"));
    if scheduler.machine.schedule.is_some() {
        setting.note = words.say("schedule-in-file");
        setting.facts = vec![
            (words.say("field-every-minutes"), words.count(schedule.every_minutes)),
            (words.say("field-folder"), scheduler.folder(&schedule).display().to_string()),
        ];
    } else {
        setting.note = words.say("folder-help");
        setting.forms.push(form(words, scheduler, &schedule));
    }
    Ok(vec![stored, setting])
}

/// Returns false if the backup is still being made.
pub(super) async fn back_up<R>(page: &Page<R, Backups>) -> Result<bool, Refusal> {
    let scheduler = page.scheduler.clone().ok_or_else(|| Refusal::against_rules(page.say("made-elsewhere")))?;
    let making = actix_web::rt::spawn(async move { scheduler.back_up().await });
    let Ok(made) = tokio::time::timeout(BACKUP_AWAITED, making).await else { return Ok(false) };
    let failed =
        |error: anyhow::Error| Refusal::conflict(page.words.with("not-made", [("why", error.to_string().into())]));
    made.map_err(Refusal::failed)?.map(|()| true).map_err(failed)
}

pub(super) async fn save(page: &Admin, sent: &Filled) -> Result<(), Refusal> {
    let words = &page.words;
    let scheduler =
        page.scheduler.as_ref().filter(|it| it.machine.schedule.is_none()).ok_or_else(Refusal::no_such_page)?;
    let before = scheduler.schedule().await.map_err(Refusal::failed)?;
    if let Some(stale) = form(words, scheduler, &before).stale(words, sent).and_then(|told| told.refusal) {
        return Err(stale);
    }
    let values = forms::read(words, &fields(words, scheduler), sent).map_err(Refusal::against_rules)?;
    let schedule: Schedule = serde_json::from_value(values.into()).map_err(Refusal::failed)?;
    if schedule.every_minutes > EVERY_MINUTES_MAX
        || !(1..=KEPT_MAX).contains(&schedule.keep_last)
        || schedule.keep_days > KEPT_MAX
    {
        let limits = [("minutes", EVERY_MINUTES_MAX.into()), ("max", KEPT_MAX.into())];
        return Err(Refusal::against_rules(words.with("schedule-limits", limits)));
    }
    let is_usable = |folder: &Path| {
        folder.is_absolute() && folder.is_dir() && nix::unistd::access(folder, nix::unistd::AccessFlags::W_OK).is_ok()
    };
    if !schedule.folder.as_deref().is_none_or(is_usable) {
        return Err(Refusal::against_rules(words.say("folder-unusable")));
    }
    let stored = async {
        let transaction = page.server.database.begin().await?;
        node_settings::write(&transaction, SETTING, &schedule).await?;
        let change = Change::between("backups", "schedule", &json!(before), &json!(schedule));
        changes::write(&transaction, &page.visitor.name, page.clock.now_ms(), [change]).await?;
        transaction.commit().await
    };
    stored.await.map_err(Refusal::failed)
}
