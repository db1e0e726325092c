//! Answers a peer that crosses a [gap](crate::gaps).

use domain::ids::{StoreId, TillAddress, TillId};
use messages::codec::to_body;

use super::DownlinkContext;
use super::handshake::DownlinkError;
use crate::apply::{self, Peer};
use crate::chain::ChainPosition;
use crate::document::{DOCUMENTS, NumberedDocument};
use crate::frame::{AskCopies, Copies, Frame, Skip, Tills};
use crate::gaps::{self, StoredDocuments, TillHolding};
use crate::inbox::{self, TakeError};
use crate::incidents::{LINK_GAP, record_incident};
use crate::session::LinkIncident;

pub(super) struct GapAnswers<'a> {
    pub(super) context: &'a DownlinkContext,
    pub(super) peer: &'a Peer,
    /// The cursor that the peer was told in the Welcome.
    pub(super) applied: ChainPosition,
}

impl GapAnswers<'_> {
    pub(super) async fn tills(&self) -> Result<Frame, DownlinkError> {
        let reader = &self.context.database.reader;
        let mut holdings = Vec::new();
        for (till, ChainPosition { sequence, chain }) in apply::heads_of_peer(reader, self.peer).await? {
            let stored = self.stored()?.extent(reader, &till).await?;
            holdings.push(TillHolding { till: till.till, sequence, chain, stored });
        }
        Ok(Frame::Tills(Tills { channel: DOCUMENTS, body: to_body(&holdings) }))
    }

    pub(super) async fn copies(&self, asked: AskCopies) -> Result<Frame, DownlinkError> {
        let store = StoreId::new(self.peer.store_code()).map_err(|error| self.broken(error.to_string()))?;
        let till = TillAddress { store, till: TillId(asked.till) };
        if self.peer.till().is_some_and(|own| own != till) {
            return Err(LinkIncident::NotItsOwn { whose: self.peer.name.clone(), origin: till.to_string() }.into());
        }
        let page = gaps::copies_after(self.stored()?, &self.context.database.reader, &till, asked.position).await?;
        let unplaced = page.documents.into_iter().map(|copy| NumberedDocument::new(ChainPosition::default(), copy));
        Ok(Frame::Copies(Copies { end: page.end, documents: unplaced.collect() }))
    }

    pub(super) async fn skip(&self, skip: Skip) -> Result<(), DownlinkError> {
        if skip.sequence <= self.applied.sequence {
            return Err(self.broken(format!("it skips back to document {}", skip.sequence)));
        }
        let database = &self.context.database;
        let place = ChainPosition { sequence: skip.sequence, chain: skip.chain };
        let transaction = database.begin().await?;
        inbox::skip(&transaction, self.peer, self.applied, place).await.map_err(|error| match error {
            TakeError::Database(error) => DownlinkError::Database(error),
            _ => DownlinkError::Replaced,
        })?;
        transaction.commit().await?;

        let text = format!(
            "This database is from long ago, so {} sends its stored receipts again. The report \"Reconcile\" lists \
             the numbers that are still missing afterwards.",
            self.peer.name
        );
        Ok(record_incident(database, LINK_GAP, self.peer, &skip.sequence.to_string(), text).await?)
    }

    fn stored(&self) -> Result<&dyn StoredDocuments, LinkIncident> {
        let not_kept = || LinkIncident::NotKept { whose: self.peer.name.clone(), after: self.applied.sequence };
        self.context.stored.as_deref().ok_or_else(not_kept)
    }

    fn broken(&self, what: String) -> DownlinkError {
        LinkIncident::Protocol { whose: self.peer.name.clone(), what }.into()
    }
}
