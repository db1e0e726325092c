//! The other way from the one-time link: the owner names the backups of a lost machine, and this one takes its place.

use actix_web::HttpRequest;
use actix_web::http::header::{HeaderValue, REFRESH};
use actix_web::web::Data;
use askama::Template;
use chrono::NaiveDateTime;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use runtime::clock::Clock;
use serde::{Deserialize, Serialize};
use sheets::cell::DateOrder;
use web::forms::{Field, FieldKind, FormState};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::redirect;
use web::texts::Localizer;

use super::SetupState;
use super::claim::{LinkForm, LinkKey};

pub(super) const PATH: &str = "/start/restore";
const FIELD_BYTES_MAX: usize = 1_000;

/// The owner has typed this. `place` is a folder or the address of a bucket.
#[derive(Clone)]
pub struct RestoreRequest {
    pub place: String,
    pub access_key: String,
    pub secret_key: String,
    pub region: String,
    pub recovery_key: String,
    /// The newest backup up to this minute of the machine's clock is wanted.
    pub until: Option<NaiveDateTime>,
}

/// `times` are those of the backups that the place has.
#[derive(Clone)]
pub enum RestoreFailure {
    MistypedKey,
    OtherKey,
    NoBackups,
    ReplacedKey {
        times: Vec<NaiveDateTime>,
    },
    TooEarly {
        times: Vec<NaiveDateTime>,
    },
    Damaged {
        file: String,
        times: Vec<NaiveDateTime>,
    },
    LaterVersion {
        software: String,
    },
    /// It gives the reason in English.
    Unreadable(String),
}

#[derive(Clone, Default)]
pub(super) enum RestoreProgress {
    #[default]
    NotAsked,
    Fetching(RestoreRequest),
    Failed(RestoreRequest, RestoreFailure),
    Fetched(FetchedBackup),
}

/// It has been checked, and is whole.
#[derive(Clone, Copy)]
pub struct FetchedBackup {
    /// It counts milliseconds since 1970.
    pub at_ms: i64,
    /// It is `None` if the pages stay where they are.
    pub pages_port: Option<u16>,
}

impl FetchedBackup {
    fn pages_address(self, request: &HttpRequest) -> String {
        match self.pages_port.zip(web::channel::requested_host(request)) {
            Some((port, asked)) => format!("//{}:{port}/backups", asked.host()),
            None => "/backups".to_owned(),
        }
    }
}

#[derive(Template)]
#[template(path = "setup_restore.html")]
struct RestoreTemplate<'a> {
    form: &'a FormState,
    /// While there is one, it stands in place of the form.
    status: Option<String>,
    pages_address: Option<String>,
}

impl RestoreFailure {
    fn into_error(self, l10n: &Localizer) -> ValidationError {
        let list =
            |times: Vec<NaiveDateTime>| Vec::from_iter(times.into_iter().map(|time| l10n.moment(time))).join(", ");
        match self {
            RestoreFailure::MistypedKey => validation_error!("recovery_key", "bad-recovery-key"),
            RestoreFailure::OtherKey => validation_error!("recovery_key", "bad-recovery-key-other"),
            RestoreFailure::ReplacedKey { times } => {
                validation_error!("recovery_key", "bad-recovery-key-replaced", times = list(times))
            }
            RestoreFailure::NoBackups => validation_error!("place", "bad-backup-none"),
            RestoreFailure::TooEarly { times } => validation_error!("until", "bad-backup-early", times = list(times)),
            RestoreFailure::Damaged { file, times } if times.is_empty() => {
                validation_error!("place", "bad-backup-damaged-all", file = file)
            }
            RestoreFailure::Damaged { file, times } => {
                validation_error!("until", "bad-backup-damaged", file = file, times = list(times))
            }
            RestoreFailure::LaterVersion { software } => {
                validation_error!("place", "bad-backup-later", software = software)
            }
            RestoreFailure::Unreadable(why) => validation_error!("place", "bad-backup-place", why = why),
        }
    }
}

impl RestoreTemplate<'_> {
    fn optional_fields(&self) -> [Field; 4] {
        let field = |name, label, kind| self.form.field(name, label, kind).optional();
        [
            field("access_key", "restore-access-key", FieldKind::Text),
            field("secret_key", "restore-secret-key", FieldKind::Password),
            field("region", "restore-region", FieldKind::Text),
            field("until", "restore-until", FieldKind::Moment),
        ]
    }
}

#[derive(Serialize, Deserialize)]
struct RestoreForm {
    place: String,
    access_key: String,
    secret_key: String,
    region: String,
    recovery_key: String,
    until: Option<String>,
}

impl RestoreRequest {
    fn read(form: &FormState) -> Result<RestoreRequest, ValidationError> {
        for (name, text) in &form.values {
            require!(text.len() <= FIELD_BYTES_MAX, name, "bad-backup-too-long");
        }
        let RestoreForm { place, access_key, secret_key, region, recovery_key, until } = form.read();
        require!(!place.is_empty(), "place", "bad-backup-none");
        let until = until.map(|typed| sheets::cell::moment(&typed, DateOrder::Unknown)).transpose();
        let until = until.map_err(|_| validation_error!("until", "bad-backup-time"))?;
        Ok(RestoreRequest { place, access_key, secret_key, region, recovery_key, until })
    }

    fn into_form(self) -> RestoreForm {
        let RestoreRequest { place, access_key, secret_key, region, recovery_key, until } = self;
        let until = until.map(|until| until.format("%Y-%m-%dT%H:%M").to_string());
        RestoreForm { place, access_key, secret_key, region, recovery_key, until }
    }
}

fn render(body: &RestoreTemplate<'_>) -> HttpResult {
    super::render_alone(&body.form.l10n, "restore-title", body)
}

fn render_form(form: &FormState) -> HttpResult {
    Ok(form.with_status(render(&RestoreTemplate { form, status: None, pages_address: None })?))
}

pub(super) async fn page(setup: Data<SetupState>, request: HttpRequest, LinkForm(mut form): LinkForm) -> HttpResult {
    let l10n = &form.l10n;
    let (status, pages_address) = match setup.first_run.restore_progress() {
        RestoreProgress::NotAsked => return render_form(&form),
        RestoreProgress::Failed(asked, failure) => {
            form.fill(&asked.into_form());
            let invalid = failure.into_error(&form.l10n);
            return render_form(&form.refused(invalid));
        }
        RestoreProgress::Fetching(_) => (l10n.tr("restore-fetching"), None),
        RestoreProgress::Fetched(backup) => {
            // The shop's own zone is not known yet, and a new computer is often set to another.
            let clock = Clock::system();
            let time = format!("{} (UTC{})", l10n.time(backup.at_ms, &clock), clock.local(backup.at_ms).offset());
            (l10n.tr_with("restore-fetched", [("time", time.into())]), Some(backup.pages_address(&request)))
        }
    };
    let refresh = pages_address.as_ref().map_or_else(|| "2".to_owned(), |address| format!("20; url={address}"));
    let mut page = render(&RestoreTemplate { form: &form, status: Some(status), pages_address })?;
    page.headers_mut().insert(REFRESH, HeaderValue::try_from(refresh).map_err(HttpError::internal)?);
    Ok(page)
}

pub(super) async fn save(setup: Data<SetupState>, LinkForm(form): LinkForm) -> HttpResult {
    match RestoreRequest::read(&form) {
        Ok(asked) => setup.first_run.ask_to_restore(asked),
        Err(invalid) => return render_form(&form.refused(invalid)),
    }
    Ok(redirect(&web::address::with_query(PATH, [("key", form.read::<LinkKey>().key.as_str())])))
}
