//! Crosses a [gap](crate::gaps) in either direction, before the session begins.

use db::database::Database;
use db::{QueryExt, SelectExt};
use domain::ids::{StoreId, TillAddress};
use messages::codec::from_body;
use migrations::link::copy_progress;
use sea_orm::sea_query::OnConflict;
use sea_orm::{DatabaseTransaction, DbErr, EntityTrait, IntoActiveModel};

use super::UplinkContext;
use super::session::{UplinkError, unexpected};
use crate::chain::{ChainPosition, number, signed};
use crate::connection::Connection;
use crate::document::{DOCUMENTS, NumberedDocument};
use crate::frame::{AskCopies, AskTills, Frame, Skip};
use crate::gaps::{self, StoredDocuments, StoredPosition, TillHolding};
use crate::outbox::{self, narrow};
use crate::recovery::{BACKFILL_TIMEOUT, RestoreDocuments};
use crate::session::LinkIncident;
use crate::{apply, archive, inbox};

pub(super) struct GapCrossing<'a> {
    pub(super) context: &'a UplinkContext,
    pub(super) stored: &'a dyn StoredDocuments,
    pub(super) connection: &'a mut Connection,
    /// The cursor of the node above.
    pub(super) applied: ChainPosition,
}

impl GapCrossing<'_> {
    /// This database has gone back. It takes copies of what it lacks, and the heads of its tills.
    pub(super) async fn take_copies(mut self, restore: &dyn RestoreDocuments) -> Result<(), UplinkError> {
        let database = &self.context.database;
        let me = &self.context.settings.me;
        tracing::warn!("the archive above does not reach back to this database: taking copies of stored documents");
        let is_new = outbox::heads(&database.reader).await?.last.sequence == 0;
        let store = StoreId::new(me.store_code()).map_err(|error| DbErr::Type(error.to_string()))?;

        for holding in self.holdings_above().await? {
            let till = TillAddress { store: store.clone(), till: holding.till };
            let own = self.stored.extent(&database.reader, &till).await?.end;
            let mut position = if is_new && own.receipt == 0 { holding.stored.recent } else { own };
            loop {
                let answer = self.ask(&Frame::AskCopies(AskCopies { till: till.till.0, position })).await?;
                let Frame::Copies(copies) = answer else { return Err(unexpected(&answer)) };
                if copies.documents.is_empty() {
                    break;
                }
                position = copies.end;
                let documents = Vec::from_iter(copies.documents.into_iter().map(|numbered| numbered.document));
                let transaction = database.begin().await?;
                restore.restore(&transaction, &documents).await?;
                transaction.commit().await?;
            }

            if me.till().is_none() {
                let transaction = database.begin().await?;
                inbox::skip_till(&transaction, &till, holding.head()).await?;
                transaction.commit().await?;
            }
        }
        Ok(())
    }

    /// The node above has gone back. It gets copies of what it lacks, and a new cursor, which this returns.
    pub(super) async fn send_copies(mut self, acked: ChainPosition) -> Result<ChainPosition, UplinkError> {
        let database = &self.context.database;
        let me = &self.context.settings.me;
        tracing::warn!("the archive here does not reach back to the node above: sending copies of stored documents");
        let holdings = self.holdings_above().await?;
        let tills = match me.till() {
            Some(own) => vec![own],
            None => apply::heads_of_peer(&database.reader, me).await?.into_iter().map(|(till, _)| till).collect(),
        };

        for till in tills {
            let above = holdings.iter().find(|holding| holding.till == till.till).map(|holding| holding.stored.end);
            let queueing = queue_copies(self.context, self.stored, &till, above.unwrap_or_default(), self.applied);
            // Reading the line also answers its pings.
            tokio::select! {
                queued = queueing => queued?,
                frame = self.connection.frame() => return Err(unexpected(&frame?)),
            }
        }

        // The archive may have documents that are not stored in any other way.
        let archived = archive::after(&database.reader, archive::OWN, self.applied.sequence).await?;
        let place = archived.first().map_or(acked, |first| first.place);
        // The chain before the first of them is not known. So the cursor skips that one too, and it follows as a copy.
        if let Some(NumberedDocument { mut document, .. }) = archived.into_iter().next() {
            document.origin = gaps::origin_of_copy(document.origin.store, document.origin.till);
            let transaction = database.begin().await?;
            outbox::append_copies(&transaction, vec![document], me.till().as_ref()).await?;
            transaction.commit().await?;
        }
        self.connection.send(&Frame::Skip(Skip {
            channel: DOCUMENTS,
            sequence: place.sequence,
            chain: place.chain,
        }))?;
        copy_progress::Entity::delete_many().execute(&database.writer).await?;
        Ok(place)
    }

    async fn holdings_above(&mut self) -> Result<Vec<TillHolding>, UplinkError> {
        let answer = self.ask(&Frame::AskTills(AskTills { channel: DOCUMENTS })).await?;
        let Frame::Tills(tills) = answer else { return Err(unexpected(&answer)) };
        from_body(&tills.body).map_err(|error| {
            let what = format!("its list of tills cannot be read: {error}");
            LinkIncident::Protocol { whose: "the node above".to_owned(), what }.into()
        })
    }

    async fn ask(&mut self, question: &Frame) -> Result<Frame, UplinkError> {
        self.connection.send(question)?;
        let answer = tokio::time::timeout(BACKFILL_TIMEOUT, self.connection.frame()).await;
        Ok(answer.map_err(|_| UplinkError::NoBackfill)??)
    }
}

/// It goes on where an earlier session has stopped, so that a bad line cannot fill the outbox with the same copies.
async fn queue_copies(
    context: &UplinkContext,
    stored: &dyn StoredDocuments,
    till: &TillAddress,
    above: StoredPosition,
    applied: ChainPosition,
) -> Result<(), DbErr> {
    let database = &context.database;
    let own_till = context.settings.me.till();
    let mut position = queued_upto(database, till, applied).await?.unwrap_or(above);
    loop {
        let page = gaps::copies_after(stored, &database.reader, till, position).await?;
        if page.documents.is_empty() {
            return Ok(());
        }
        position = page.end;
        let transaction = database.begin().await?;
        outbox::append_copies(&transaction, page.documents, own_till.as_ref()).await?;
        save_progress(&transaction, till, applied, position).await?;
        transaction.commit().await?;
    }
}

async fn queued_upto(
    database: &Database,
    till: &TillAddress,
    applied: ChainPosition,
) -> Result<Option<StoredPosition>, DbErr> {
    let row = copy_progress::Entity::find_by_id(i64::from(till.till.0)).fetch_optional(&database.reader).await?;
    let Some(row) = row.filter(|row| row.applied_seq.cast_unsigned() == applied.sequence) else { return Ok(None) };
    Ok(Some(StoredPosition { shift: narrow(row.shift)?, receipt: number(row.receipt)?, notes: narrow(row.notes)? }))
}

async fn save_progress(
    transaction: &DatabaseTransaction,
    till: &TillAddress,
    applied: ChainPosition,
    position: StoredPosition,
) -> Result<(), DbErr> {
    use copy_progress::Column;
    let row = copy_progress::Model {
        till: till.till.0.into(),
        applied_seq: signed(applied.sequence)?,
        shift: position.shift.into(),
        receipt: signed(position.receipt)?,
        notes: position.notes.into(),
    };
    let replace = OnConflict::column(Column::Till)
        .update_columns([Column::AppliedSeq, Column::Shift, Column::Receipt, Column::Notes])
        .to_owned();
    copy_progress::Entity::insert(row.into_active_model()).on_conflict(replace).execute(transaction).await.map(drop)
}
