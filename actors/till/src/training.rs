//! Training: a second till inside the real one, with a scratch database and simulated devices. Nothing is sent or kept.
//!
//! After a crash in training the real till comes back: training is not restored.

use std::io;
use std::sync::Arc;

use db::database::Database;
use devices::fiscal::NoFiscalDevice;
use domain::rights::{RightRequest, TillRight};
use domain::sale_error::SaleError;
use messages::v1::document::AuditKind;
use messages::v1::till::{TillCommand, TillError, TillReply};
use migrations::TillMigrator;
use runtime::spec::StartError;
use sea_orm::DbErr;

use crate::settings::{DeviceFactory, Peripherals, TillPorts, TillSettings, TrainingGround};
use crate::storage::store::TillChanges;
use crate::till::Till;
use crate::till_state::{TillState, refused};
use crate::till_status::JournalRecord;

pub(crate) struct Training {
    ground: Option<TrainingGround>,
    /// The training till, while training is on.
    till: Option<Box<Till>>,
}

impl Training {
    /// Deletes earlier training data, which a crash may have left behind.
    pub(crate) fn new(ground: Option<TrainingGround>) -> Training {
        let training = Training { ground, till: None };
        training.clear();
        training
    }

    pub(crate) fn till(&self) -> Option<&Till> {
        self.till.as_deref()
    }

    fn clear(&self) {
        if let Some(ground) = &self.ground
            && let Err(error) = remove_folder(ground)
        {
            tracing::warn!(%error, "cannot empty the training folder");
        }
    }
}

impl Till {
    pub(crate) async fn in_training(&mut self, command: TillCommand) -> Result<TillReply, TillError> {
        match (command, &mut self.training.till) {
            (TillCommand::Train { on: true }, Some(_)) => Err(refused(SaleError::Training)),
            (TillCommand::Train { on: false }, Some(_)) => self.end_training().await,
            (command, Some(till)) => Box::pin(till.execute(command)).await,
            (_, None) => Err(refused(SaleError::NothingAsked)),
        }
    }

    pub(crate) async fn begin_training(&mut self) -> Result<TillReply, TillError> {
        let till_state = &mut self.till_state;
        if till_state.receipt().is_some() || till_state.has_unfinished_work() {
            return Err(refused(SaleError::ReceiptOpen));
        }
        let Some(ground) = &self.training.ground else { return Err(refused(SaleError::NoTraining)) };
        let permitted = till_state.permit(RightRequest::Right(TillRight::Train)).await?;
        let note = till_state.audit(AuditKind::TrainingBegan, String::new(), String::new());
        till_state.commit(permitted.and(TillChanges::of(vec![JournalRecord::TrainingBegan]).noting(note))).await?;

        // The same cancel key must stop the simulated terminals.
        let counter =
            Peripherals { cancel: self.devices.cancel.clone(), training: None, ..ground.counter.as_ref().clone() };
        let mut till = training_till(till_state, ground, counter)
            .await
            .map_err(|error| TillError::NotStored { reason: error.to_string() })?;
        if till.devices.printer.is_some() && self.devices.printer.is_some() {
            // A printer takes one connection at a time.
            till.devices.printer.clone_from(&self.devices.printer);
        }
        self.training.till = Some(Box::new(till));
        Ok(TillReply::default())
    }

    /// Discards any open or parked training receipts.
    async fn end_training(&mut self) -> Result<TillReply, TillError> {
        let note = self.till_state.audit(AuditKind::TrainingEnded, String::new(), String::new());
        self.till_state.commit(TillChanges::of(vec![JournalRecord::TrainingEnded]).noting(note)).await?;
        if let Some(till) = self.training.till.take() {
            till.till_state.database.close().await.ok();
        }
        self.training.clear();
        Ok(TillReply::default())
    }
}

/// The training till could not be set up.
#[derive(Debug, thiserror::Error)]
enum TrainingError {
    #[error(transparent)]
    Folder(#[from] io::Error),
    #[error(transparent)]
    Database(#[from] DbErr),
    #[error(transparent)]
    Start(#[from] StartError),
    #[error(transparent)]
    SignOn(#[from] TillError),
}

async fn training_till(
    till_state: &TillState,
    ground: &TrainingGround,
    counter: Peripherals,
) -> Result<Till, TrainingError> {
    remove_folder(ground)?;
    std::fs::create_dir_all(&ground.folder)?;
    let file = ground.folder.join("training.sqlite");
    let database = Database::open_sqlite::<TillMigrator>(&file).await?;

    let settings = TillSettings { training: true, on_step: None, ..till_state.settings.clone() };
    let no_device: DeviceFactory = Arc::new(|| Box::new(NoFiscalDevice));
    let ports = TillPorts {
        database,
        catalogue: till_state.catalogue.clone(),
        clock: till_state.clock.clone(),
        disk: till_state.disk.clone(),
        device: if till_state.is_fiscal() { ground.device.clone() } else { no_device },
        upstream: None,
        views: None,
        outbox_bell: None,
        compared: None,
        counter,
        participants: Vec::new(),
        licence: None,
    };

    let mut till = Till::open(settings, ports).await?;
    if let Some(operator) = till_state.status().operator.clone() {
        let signed_on = TillChanges::of(vec![JournalRecord::SignedOn(operator)]);
        till.till_state.commit(signed_on).await?;
    }
    Ok(till)
}

fn remove_folder(ground: &TrainingGround) -> io::Result<()> {
    match std::fs::remove_dir_all(&ground.folder) {
        Ok(()) => Ok(()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
    }
}
