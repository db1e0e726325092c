//! The head office's part. All of its state is in the database, so any process and any command can act on it.

pub(crate) mod distributor;
pub mod releases;
pub mod rollouts;
pub mod watcher;

use sea_orm::DbErr;
use web::texts::{Language, Localizer};

use crate::rules::stages::{STAGES_MAX, StageError};

#[derive(Debug, thiserror::Error, strum::IntoStaticStr)]
#[error("{}", self.sentence(&Localizer::new(&crate::TEXTS, Language::En)))]
#[strum(serialize_all = "kebab-case")]
pub enum RolloutError {
    NotRelease,
    Altered,
    BrokenOff,
    VersionTaken,
    TooManyReleases,
    NoRoom,
    NoRelease,
    InUse,
    OfficeOlder,
    Downgrade,
    AlreadyRunning,
    NoRollout,
    ChangedMeanwhile,
    Stages(StageError),
    Database(#[from] DbErr),
}

impl RolloutError {
    pub(crate) fn sentence(&self, l10n: &Localizer) -> String {
        match self {
            RolloutError::Stages(StageError::Unknown(word)) => l10n.tr_with("stages-unknown", [("word", word.into())]),
            RolloutError::Stages(StageError::Repeated(word)) => {
                l10n.tr_with("stages-repeated", [("word", word.into())])
            }
            RolloutError::Stages(StageError::NotRising) => l10n.tr("stages-not-rising"),
            RolloutError::Stages(StageError::NoStores) => l10n.tr("stages-empty"),
            RolloutError::Stages(StageError::TooMany) => l10n.tr_with("stages-too-many", [("max", STAGES_MAX.into())]),
            RolloutError::Database(_) => l10n.tr("refused-database"),
            other => l10n.tr(&format!("refused-{}", <&str>::from(other))),
        }
    }
}
