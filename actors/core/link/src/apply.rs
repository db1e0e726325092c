//! What a node does with the documents it receives.

use std::sync::Arc;

use db::{Executor, SelectExt};
use domain::ids::{StoreId, TillAddress, TillId};
use futures_util::future::BoxFuture;
use migrations::link::origin_head;
use sea_orm::{ColumnTrait, Condition, DatabaseTransaction, DbErr, EntityTrait, QueryFilter, QueryOrder};

use crate::chain::{ChainHash, ChainPosition};
use crate::document::Origin;
use crate::incoming::IncomingDocument;

/// A node at the other end of a link.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Peer {
    /// Its name: "hq", "S0012", "S0012/3".
    pub name: String,
    pub role: PeerRole,
}

impl Peer {
    /// Returns the code of a store, or of a till's store, with which the till's name begins.
    pub fn store_code(&self) -> &str {
        self.name.split('/').next().unwrap_or_default()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
#[derive(strum::Display, strum::EnumString, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum PeerRole {
    Till,
    Store,
    Hq,
}

impl PeerRole {
    pub fn as_str(self) -> &'static str {
        self.into()
    }

    pub fn from_word(word: &str) -> Option<PeerRole> {
        word.parse().ok()
    }
}

impl Peer {
    /// Returns `None` unless it is a till.
    pub fn till(&self) -> Option<TillAddress> {
        TillAddress::parse(&self.name).filter(|_| self.role == PeerRole::Till)
    }

    /// Whether this node may deliver documents from `origin`: a till only its own, a store those of its tills.
    pub fn speaks_for(&self, origin: &Origin) -> bool {
        match self.role {
            PeerRole::Till => self.till().is_some_and(|own| own.store == origin.store && own.till == origin.till),
            PeerRole::Store => self.name == origin.store.as_str(),
            PeerRole::Hq => false,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ApplyOutcome {
    Applied,
    /// Its business key already existed; nothing was changed.
    Duplicate,
    /// It cannot be applied. It and all that follows from the same till are kept, shown to the operator and retried.
    Park {
        reason: String,
    },
    /// A newer kind than this version knows; kept until the upgrade.
    Unsupported,
}

/// Applies documents to this node's database.
pub trait Apply: Send + Sync + 'static {
    /// Apply a batch in the transaction that also moves the cursor: one outcome per document, in order. An error aborts
    /// the whole batch, which is then retried; a document that is parked or unsupported must have left nothing behind.
    ///
    /// At the head office a batch may hold documents of hundreds of stores, so avoid a statement for each store.
    fn apply<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        batch: &'a [IncomingDocument],
    ) -> BoxFuture<'a, Result<Vec<ApplyOutcome>, DbErr>>;

    /// The head office awaits this before it begins a transaction. A feature that has fallen behind may slow the stores
    /// down here, for a limited time.
    fn ready(&self) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }
}

/// A feature's part in the transaction that applies documents.
pub trait DocumentHook: Send + Sync + 'static {
    /// It gets the documents of a batch that were applied, in order. An error aborts the whole batch.
    fn applied<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        documents: &'a [&'a IncomingDocument],
    ) -> BoxFuture<'a, Result<(), DbErr>>;

    /// See [`Apply::ready`].
    fn ready(&self) -> BoxFuture<'_, ()> {
        Box::pin(async {})
    }
}

/// Applies documents to the ledger, and then shows them to each hook. No hook depends on another.
#[derive(Clone)]
pub struct DocumentPipeline {
    ledger: Arc<dyn Apply>,
    hooks: Vec<Arc<dyn DocumentHook>>,
}

impl DocumentPipeline {
    pub fn new(ledger: impl Apply) -> DocumentPipeline {
        DocumentPipeline { ledger: Arc::new(ledger), hooks: Vec::new() }
    }

    pub fn add(&mut self, hook: Arc<dyn DocumentHook>) {
        self.hooks.push(hook);
    }
}

impl Apply for DocumentPipeline {
    fn apply<'a>(
        &'a self,
        transaction: &'a DatabaseTransaction,
        batch: &'a [IncomingDocument],
    ) -> BoxFuture<'a, Result<Vec<ApplyOutcome>, DbErr>> {
        Box::pin(async move {
            let outcomes = self.ledger.apply(transaction, batch).await?;
            let mut applied = Vec::with_capacity(batch.len());
            for (document, outcome) in batch.iter().zip(&outcomes) {
                applied.extend((*outcome == ApplyOutcome::Applied).then_some(document));
            }
            for hook in &self.hooks {
                hook.applied(transaction, &applied).await?;
            }
            Ok(outcomes)
        })
    }

    fn ready(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            for hook in &self.hooks {
                hook.ready().await;
            }
            self.ledger.ready().await;
        })
    }
}

/// The last document of a till that is committed here, applied or parked, with its chain. Equal to the till's own
/// [`crate::outbox::chain_head`] when everything has been delivered.
pub async fn origin_head(db: &dyn Executor, store: &StoreId, till: TillId) -> Result<Option<(u64, ChainHash)>, DbErr> {
    let row =
        origin_head::Entity::find_by_id((store.as_str().to_owned(), i64::from(till.0))).fetch_optional(db).await?;
    let Some(row) = row else { return Ok(None) };
    let place = ChainPosition::from_row(row.sequence, &row.chain)?;
    Ok(Some((place.sequence, place.chain)))
}

/// Lists the tills that `peer` speaks for, with their heads, if any of their documents are here.
pub(crate) async fn heads_of_peer(db: &dyn Executor, peer: &Peer) -> Result<Vec<(TillAddress, ChainPosition)>, DbErr> {
    let own_till = peer.till().map(|address| origin_head::Column::Till.eq(i64::from(address.till.0)));
    let of_peer = Condition::all().add(origin_head::Column::Store.eq(peer.store_code())).add_option(own_till);
    let rows =
        origin_head::Entity::find().filter(of_peer).order_by_asc(origin_head::Column::Till).fetch_all(db).await?;
    rows.iter().map(head_of).collect()
}

fn head_of(row: &origin_head::Model) -> Result<(TillAddress, ChainPosition), DbErr> {
    let store = StoreId::new(&row.store).map_err(|error| DbErr::Type(error.to_string()))?;
    let till = TillId(crate::outbox::narrow(row.till)?);
    Ok((TillAddress { store, till }, ChainPosition::from_row(row.sequence, &row.chain)?))
}

/// [`origin_head`] of every till that ever delivered here, by store and till.
pub async fn origin_heads(db: &dyn Executor) -> Result<Vec<(TillAddress, u64, ChainHash)>, DbErr> {
    let rows = origin_head::Entity::find()
        .order_by_asc(origin_head::Column::Store)
        .order_by_asc(origin_head::Column::Till)
        .fetch_all(db)
        .await?;
    rows.iter().map(|row| head_of(row).map(|(till, place)| (till, place.sequence, place.chain))).collect()
}
