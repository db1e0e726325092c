//! The pages on which an owner chooses where encrypted backups go, and prints their recovery key.

use std::time::Duration;

use db::changes::{self, LoggedChange};
use db::node_settings;
use serde::Deserialize;
use serde_json::json;
use web::body::FormBody;
use web::forms::lenient::Lenient;
use web::forms::{Field, FieldKind, Form, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, PageLayout, Section, redirect};

use super::scheduling::{self, mark_folder, scheduler_of};
use super::{BackupsPage, KEY, NEW_KEY, PATH, PLACE};
use crate::machine::OFFICE_SETTINGS;
use crate::repository::{BackupPlace, S3Bucket};
use crate::schedule::BackupSchedule;
use crate::scheduler::SETTING;
use crate::setup::{self, BackupSetup};

const CHECK_TIMEOUT: Duration = Duration::from_secs(20);
const FIELD_BYTES_MAX: usize = 1_000;

#[derive(Deserialize)]
pub(super) struct PlaceForm {
    #[serde(rename = "do")]
    action: PlaceAction,
    folder: String,
    address: String,
    region: String,
    access_key: String,
    secret_key: String,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum PlaceAction {
    Disk,
    Bucket,
    HeadOffice,
    Decline,
    #[serde(other)]
    Unknown,
}

async fn read_setup(page: &BackupsPage) -> Result<BackupSetup, HttpError> {
    BackupSetup::read(&page.server).await.map_err(HttpError::internal)
}

async fn render(page: &BackupsPage, flash: Flash) -> HttpResult {
    let scheduler = scheduler_of(page)?;
    let place = read_setup(page).await?.place;
    let (folder, bucket) = match place.clone() {
        Some(BackupPlace::Folder(folder)) => (folder.display().to_string(), S3Bucket::default()),
        Some(BackupPlace::S3(bucket)) => (String::new(), bucket),
        _ => (String::new(), S3Bucket::default()),
    };
    let text = |name: &str, label: &str| Field::new(name, page.tr(label), FieldKind::Text);

    let mut disk = Section::new(page.tr("place-disk")).note(page.tr("place-disk-help"));
    let fields = vec![text("folder", "field-folder").wide().with(folder)];
    disk.forms.push(Form::post("", PLACE, vec![button("disk", page.tr("place-use-disk"))]).fields(fields));

    let mut online = Section::new(page.tr("place-bucket")).note(page.tr("place-bucket-help"));
    let fields = vec![
        text("address", "field-bucket-address").wide().with(bucket.address),
        text("access_key", "field-access-key").with(bucket.access_key),
        Field::new("secret_key", page.tr("field-secret-key"), FieldKind::Password),
        text("region", "field-region").optional().with(bucket.region),
    ];
    online.forms.push(Form::post("", PLACE, vec![button("bucket", page.tr("place-use-bucket"))]).fields(fields));

    let mut neither = Section::new(page.tr("place-none")).note(page.tr("place-none-help"));
    let decline = button("decline", page.tr("place-decline")).asks(page.tr("place-decline-sure"));
    neither.forms.push(Form::post("", PLACE, vec![decline]));

    let mut sections = vec![disk, online, neither];
    if scheduler.machine.office_address.is_some() {
        let mut office = Section::new(page.tr("place-office")).note(page.tr("place-office-help"));
        office.forms.push(Form::post("", PLACE, vec![button("head_office", page.tr("place-use-office"))]));
        sections.insert(0, office);
    }
    page.render_sheet(&page.tr("place-title"), PATH, &PageLayout { flash, sections, ..PageLayout::default() })
}

/// Tries the place and stores it. `None` gives up the place that was chosen before.
pub(super) async fn choose(page: &BackupsPage, place: Option<BackupPlace>) -> Result<(), HttpError> {
    let scheduler = scheduler_of(page)?;
    if let Some(place) = &place {
        let unusable =
            |why: String| HttpError::against_rules(page.l10n.tr_with("place-unusable", [("why", why.into())]));
        if json!(place).to_string().len() > 4 * FIELD_BYTES_MAX {
            return Err(unusable(page.tr("place-too-long")));
        }
        if let BackupPlace::Folder(folder) = place {
            let data = scheduler.machine.data.canonicalize().map_err(HttpError::internal)?;
            if folder.canonicalize().is_ok_and(|folder| folder.starts_with(data)) {
                return Err(unusable(page.tr("place-in-data")));
            }
            mark_folder(&page.l10n, &scheduler, folder).await?;
        }
        let tried =
            tokio::time::timeout(CHECK_TIMEOUT, async { scheduler.repository(place).await?.prepare().await }).await;
        tried.map_err(|_| unusable(page.tr("place-silent")))?.map_err(|error| unusable(format!("{error:#}")))?;
    }

    let before = read_setup(page).await?;
    let schedule = scheduler.schedule().await.map_err(HttpError::internal)?;
    let describe = |place: &Option<BackupPlace>| json!({ "folder": place.as_ref().map(BackupPlace::address) });
    let stored = async {
        let transaction = page.server.database.begin().await?;
        if place != before.place {
            setup::set_stored(&transaction, &[]).await?;
        }
        if place.is_some() && scheduler.machine.schedule.is_none() {
            let default = BackupSchedule::default().every_minutes;
            let every_minutes = if schedule.every_minutes == 0 { default } else { schedule.every_minutes };
            node_settings::write(&transaction, SETTING, &BackupSchedule { every_minutes, folder: None, ..schedule })
                .await?;
        }
        let change = LoggedChange::between("backups", "schedule", &describe(&before.place), &describe(&place));
        let secrets = &page.server.secrets;
        let after = BackupSetup { is_place_declined: place.is_none(), place, ..before };
        changes::write(
            &transaction,
            &page.principal.name,
            page.clock.now_ms(),
            [change.redone_by(after.redo(secrets))],
        )
        .await?;
        after.write(&transaction, secrets).await?;
        transaction.commit().await
    };
    stored.await.map_err(HttpError::internal)
}

pub(super) async fn page(page: BackupsPage) -> HttpResult {
    render(&page, Flash::default()).await
}

pub(super) async fn submit(page: BackupsPage, FormBody(form): FormBody<Lenient<PlaceForm>>) -> HttpResult {
    let place = match form.action {
        PlaceAction::Disk => Some(BackupPlace::Folder(form.folder.clone().into())),
        PlaceAction::Bucket => Some(BackupPlace::S3(S3Bucket {
            address: form.address.clone(),
            region: form.region.clone(),
            access_key: form.access_key.clone(),
            secret_key: form.secret_key.clone(),
        })),
        PlaceAction::HeadOffice => Some(BackupPlace::HeadOffice),
        PlaceAction::Decline => None,
        PlaceAction::Unknown => return Err(HttpError::no_such_page()),
    };
    let next = if place.is_some() { KEY } else { PATH };
    match choose(&page, place).await {
        Ok(()) => Ok(redirect(next)),
        Err(refusal) => render(&page, Flash::refused(refusal, form.pairs)).await,
    }
}

/// The sheet has all that a restore on a new machine needs, except the secret key of a bucket.
pub(super) async fn key_page(page: BackupsPage) -> HttpResult {
    let scheduler = scheduler_of(&page)?;
    let key = scheduler.recovery_key().await.map_err(HttpError::internal)?;
    let setup = read_setup(&page).await?;

    let mut sheet = Section::new(page.tr("key-sheet")).note(page.tr("key-help"));
    let business = page.site.directory().business.as_ref().map(|business| business.name.clone()).unwrap_or_default();
    sheet.facts.push((page.tr("key-of"), web::components::dotted(&[&business, &page.site.name])));
    sheet.facts.push((page.tr("key-printed"), page.l10n.time(page.clock.now_ms(), &page.clock)));
    sheet.facts.extend(setup.place.as_ref().map(|place| (page.tr("key-place"), scheduler.address_of(place))));
    if let Some(BackupPlace::S3(bucket)) = &setup.place {
        sheet.facts.push((page.tr("field-access-key"), bucket.access_key.clone()));
        sheet.facts.push((page.tr("field-secret-key"), page.tr("key-secret-apart")));
    }
    let steps = match scheduler.machine.settings_files.as_slice() {
        [] => "key-steps-by-hand",
        [only] if only.name == OFFICE_SETTINGS => "key-steps-office",
        _ => "key-steps-text",
    };
    sheet.facts.push((page.tr("key-steps"), page.tr(steps)));
    // The key has only letters, digits and hyphens.
    sheet.html = format!(r#"<p id="recovery-key" class="recovery-key">{}</p>"#, key.for_paper());
    sheet.html += &format!(r#"<p><button class="btn" data-print hidden>{}</button></p>"#, page.tr("key-print"));
    if !setup.is_key_kept {
        sheet.forms.push(Form::post("", KEY, vec![button("kept", page.tr("key-kept"))]));
    }
    let mut sections = vec![sheet];
    if setup.is_key_kept {
        let mut stolen = Section::new(page.tr("key-stolen")).note(page.tr("key-stolen-help"));
        stolen.forms.push(Form::post(
            "",
            NEW_KEY,
            vec![button("new", page.tr("key-new")).asks(page.tr("key-new-sure"))],
        ));
        sections.push(stolen);
    }
    page.render_sheet(&page.tr("key-title"), PATH, &PageLayout { sections, ..PageLayout::default() })
}

pub(super) async fn note_key_kept(page: &BackupsPage) -> Result<(), HttpError> {
    let setup = BackupSetup { is_key_kept: true, ..read_setup(page).await? };
    setup.write(&page.server.database.writer, &page.server.secrets).await.map_err(HttpError::internal)
}

pub(super) async fn submit_key(page: BackupsPage) -> HttpResult {
    note_key_kept(&page).await?;
    // The page of backups shows a failure.
    let done = scheduling::back_up(&page).await.map_or("", |is_made| if is_made { "made" } else { "begun" });
    Ok(redirect(&format!("{PATH}?done={done}")))
}

pub(super) async fn replace_key(page: BackupsPage) -> HttpResult {
    // A key that can no longer be read must be replaceable too.
    let old = scheduler_of(&page)?.recovery_key().await.ok();
    setup::replace_key(&page.server, old.as_ref(), &page.principal.name, page.clock.now_ms())
        .await
        .map_err(HttpError::internal)?;
    Ok(redirect(KEY))
}
