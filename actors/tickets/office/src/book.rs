//! The head office's side. All of it is in the database, under one lock, so any of its processes can answer.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use db::changes::LoggedChange;
use db::database::Database;
use db::trail::{self, TrailAction};
use db::{Executor, node_settings};
use domain::validation::ValidationError;
use domain::validation_error;
use link::apply::Peer;
use link::requests::{RequestRefusal, Responder, require_store};
use runtime::clock::Clock;
use sea_orm::{DatabaseTransaction, DbErr};
use tickets::chain::content::{ChainProgramme, VenueMembership};
use tickets::chain::wire::{OfficeNews, ProgrammeDelivery, SyncProgrammeRpc, VenueNews};
use tickets::schedule::VenueSchedule;
use tickets::setup::{VenueSetup, check_distinct, check_name};
use uuid::Uuid;
use web::idempotency::KeyedRequest;

use crate::file::{OPEN_ORDERS_MAX, PlanningRequest, VenueFile};
use crate::log::{self, ProgrammeEvent};

const CONTENT: &str = "programme/content";
const REVISION: &str = "programme/revision";
/// This setting has the code of each venue as a key, and serves as the lock.
const VENUES: &str = "programme/venues";
const ORDERS_AT_ONCE_MAX: usize = 10;

pub(crate) enum ProgrammeBookError {
    Invalid(ValidationError),
    Database(DbErr),
}

impl From<ValidationError> for ProgrammeBookError {
    fn from(invalid: ValidationError) -> ProgrammeBookError {
        ProgrammeBookError::Invalid(invalid)
    }
}

impl From<DbErr> for ProgrammeBookError {
    fn from(error: DbErr) -> ProgrammeBookError {
        ProgrammeBookError::Database(error)
    }
}

#[derive(Clone)]
pub struct ProgrammeBook {
    pub(crate) database: Database,
    pub(crate) clock: Clock,
    venue_count: Arc<AtomicUsize>,
}

fn file_setting(store: &str) -> String {
    format!("programme/venue/{store}")
}

fn schedule_setting(store: &str) -> String {
    format!("programme/schedule/{store}")
}

async fn read_file(db: &dyn Executor, store: &str) -> Result<VenueFile, DbErr> {
    node_settings::read(db, &file_setting(store)).await
}

async fn change_file(
    transaction: &DatabaseTransaction,
    store: &str,
    change: impl FnOnce(&mut VenueFile),
) -> Result<(), DbErr> {
    let mut venues: BTreeMap<String, ()> = node_settings::read(transaction, VENUES).await?;
    if venues.insert(store.to_owned(), ()).is_none() {
        node_settings::write(transaction, VENUES, &venues).await?;
    }
    let mut file = read_file(transaction, store).await?;
    change(&mut file);
    node_settings::write(transaction, &file_setting(store), &file).await
}

async fn apply(transaction: &DatabaseTransaction, event: ProgrammeEvent) -> Result<(), DbErr> {
    match event {
        ProgrammeEvent::Saved { revision, programme } => {
            if revision > node_settings::read(transaction, REVISION).await? {
                node_settings::write(transaction, REVISION, &revision).await?;
                node_settings::write(transaction, CONTENT, &programme).await?;
            }
            Ok(())
        }
        ProgrammeEvent::Membership { store, revision, membership } => {
            let change = |file: &mut VenueFile| {
                if revision > file.membership_revision {
                    file.membership_revision = revision;
                    file.membership = membership;
                }
            };
            change_file(transaction, &store, change).await
        }
        ProgrammeEvent::Ordered { store, given } => change_file(transaction, &store, |file| file.add(*given)).await,
    }
}

impl ProgrammeBook {
    pub(crate) fn new(database: Database, clock: Clock) -> ProgrammeBook {
        ProgrammeBook { database, clock, venue_count: Arc::default() }
    }

    /// This is the count at the last call of [`ProgrammeBook::stores`].
    pub fn venue_count(&self) -> usize {
        self.venue_count.load(Ordering::Relaxed)
    }

    /// Returns the codes of the venues that have ever reported.
    pub async fn stores(&self) -> Result<Vec<String>, DbErr> {
        let venues: BTreeMap<String, ()> = node_settings::read(&self.database.reader, VENUES).await?;
        self.venue_count.store(venues.len(), Ordering::Relaxed);
        Ok(venues.into_keys().collect())
    }

    pub async fn programme(&self) -> Result<ChainProgramme, DbErr> {
        node_settings::read(&self.database.reader, CONTENT).await
    }

    pub(crate) async fn revision(&self) -> Result<i64, DbErr> {
        node_settings::read(&self.database.reader, REVISION).await
    }

    pub(crate) async fn file(&self, store: &str) -> Result<VenueFile, DbErr> {
        read_file(&self.database.reader, store).await
    }

    pub(crate) async fn schedule(&self, store: &str) -> Result<VenueSchedule, DbErr> {
        node_settings::read(&self.database.reader, &schedule_setting(store)).await
    }

    async fn lock(&self) -> Result<DatabaseTransaction, DbErr> {
        let transaction = self.database.begin().await?;
        node_settings::read_for_update::<()>(&transaction, VENUES).await?;
        Ok(transaction)
    }

    async fn record(
        &self,
        transaction: &DatabaseTransaction,
        who: &str,
        event: ProgrammeEvent,
        logged: Vec<LoggedChange>,
    ) -> Result<(), DbErr> {
        trail::write(transaction, &TrailAction::unlisted(event.redo())).await?;
        db::changes::write(transaction, who, self.clock.now_ms(), logged).await?;
        apply(transaction, event).await
    }

    pub(crate) async fn redo(&self, event: ProgrammeEvent) -> Result<(), DbErr> {
        let transaction = self.lock().await?;
        apply(&transaction, event).await?;
        transaction.commit().await
    }

    /// A save without a change counts too: that is how a restored programme is confirmed (I-T15).
    fn revision_after(&self, last: i64) -> i64 {
        self.clock.now_ms().max(last + 1)
    }

    pub(crate) async fn edit(
        &self,
        who: &str,
        edit: impl FnOnce(VenueSetup) -> Result<VenueSetup, ValidationError>,
    ) -> Result<(), ProgrammeBookError> {
        let transaction = self.lock().await?;
        let before: ChainProgramme = node_settings::read(&transaction, CONTENT).await?;
        let setup = VenueSetup::from(before.clone());
        let programme = ChainProgramme::checked(edit(setup.clone())?, &setup)?;
        let revision = self.revision_after(node_settings::read(&transaction, REVISION).await?);
        let logged = log::of_programme(&before, &programme);
        self.record(&transaction, who, ProgrammeEvent::Saved { revision, programme }, logged).await?;
        Ok(transaction.commit().await?)
    }

    pub(crate) async fn set_membership(
        &self,
        who: &str,
        store: &str,
        membership: VenueMembership,
    ) -> Result<(), ProgrammeBookError> {
        check_distinct(membership.replaces.iter().cloned())?;
        membership.replaces.iter().try_for_each(|name| check_name(name))?;
        let transaction = self.lock().await?;
        let file = read_file(&transaction, store).await?;
        let logged = vec![log::of_membership(store, &file.membership, &membership)];
        let revision = self.revision_after(file.membership_revision);
        let event = ProgrammeEvent::Membership { store: store.to_owned(), revision, membership };
        self.record(&transaction, who, event, logged).await?;
        Ok(transaction.commit().await?)
    }

    /// All are stored or none, but each venue then answers for itself.
    pub(crate) async fn order(
        &self,
        who: &str,
        key: Option<&KeyedRequest>,
        requests: &[PlanningRequest],
    ) -> Result<(), ProgrammeBookError> {
        let transaction = self.lock().await?;
        let work = async { self.store_orders(&transaction, who, requests).await.map(|()| 0) };
        program::idempotency::once(&transaction, &self.clock, key, work).await?;
        Ok(transaction.commit().await?)
    }

    async fn store_orders(
        &self,
        transaction: &DatabaseTransaction,
        who: &str,
        requests: &[PlanningRequest],
    ) -> Result<(), ProgrammeBookError> {
        let programme = node_settings::read(transaction, CONTENT).await?;
        for request in requests {
            let store = request.store.clone();
            if read_file(transaction, &store).await?.waiting.len() >= OPEN_ORDERS_MAX {
                return Err(validation_error!("", "bad-orders-waiting", name = store, max = OPEN_ORDERS_MAX).into());
            }
            let schedule = node_settings::read(transaction, &schedule_setting(&store)).await?;
            let given = Box::new(request.given(who, self.clock.now_ms(), &programme, &schedule)?);
            let logged = vec![log::of_order(&store, &given)];
            self.record(transaction, who, ProgrammeEvent::Ordered { store, given }, logged).await?;
        }
        Ok(())
    }

    /// Takes the refusals of these orders out of the inbox.
    pub(crate) async fn note_refusals(&self, store: &str, orders: &[Uuid]) -> Result<(), DbErr> {
        let transaction = self.lock().await?;
        let note = |file: &mut VenueFile| {
            for record in file.orders.iter_mut().filter(|record| orders.contains(&record.id)) {
                record.is_noted = record.outcome.is_some();
            }
        };
        change_file(&transaction, store, note).await?;
        transaction.commit().await
    }

    /// Only what was saved before a restore is taken, so that no venue can otherwise set the programme of the others.
    async fn take_back(&self, store: &str, lost: ProgrammeDelivery) -> Result<(), DbErr> {
        let ProgrammeDelivery { revisions, membership, programme } = lost;
        let restored_ms = program::recovery::last_restore_ms(&self.database.reader).await?;
        if restored_ms.is_none_or(|restored_ms| restored_ms < revisions.programme.max(revisions.membership)) {
            return Ok(());
        }
        let transaction = self.lock().await?;
        if revisions.programme > node_settings::read(&transaction, REVISION).await? {
            let logged = log::of_programme(&node_settings::read(&transaction, CONTENT).await?, &programme);
            let saved = ProgrammeEvent::Saved { revision: revisions.programme, programme };
            self.record(&transaction, store, saved, logged).await?;
        }
        let joined = ProgrammeEvent::Membership { store: store.to_owned(), revision: revisions.membership, membership };
        apply(&transaction, joined).await?;
        transaction.commit().await
    }

    /// A venue without news costs two reads.
    async fn exchange(&self, store: &str, mut news: VenueNews) -> Result<OfficeNews, DbErr> {
        if let Some(lost) = news.newer.take() {
            self.take_back(store, lost).await?;
        }
        let mut file = self.file(store).await?;
        let has_new_receipt = news.receipt.as_ref().is_some_and(|receipt| *receipt != file.receipt);
        if has_new_receipt || news.schedule.is_some() || !news.outcomes.is_empty() {
            let transaction = self.lock().await?;
            if let Some(schedule) = &news.schedule {
                node_settings::write(&transaction, &schedule_setting(store), schedule).await?;
            }
            change_file(&transaction, store, |file| file.take(&news)).await?;
            transaction.commit().await?;
            file = self.file(store).await?;
        }

        // The programme is read last, so it is never older than its revision or than an order that needs it.
        let revisions = file.due_revisions(self.revision().await?);
        let mut delivery = None;
        if news.receipt.is_none_or(|receipt| receipt.revisions != revisions) {
            let programme = if file.is_following() { self.programme().await? } else { ChainProgramme::default() };
            delivery = Some(ProgrammeDelivery { revisions, membership: file.membership, programme });
        }
        file.waiting.truncate(ORDERS_AT_ONCE_MAX);
        Ok(OfficeNews { delivery, orders: file.waiting, schedule_digest: file.schedule_digest })
    }
}

impl Responder<SyncProgrammeRpc> for ProgrammeBook {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store follows the programme")
    }

    async fn respond(&self, from: &Peer, news: VenueNews) -> Result<OfficeNews, RequestRefusal> {
        self.exchange(&from.name, news).await.map_err(RequestRefusal::other)
    }
}
