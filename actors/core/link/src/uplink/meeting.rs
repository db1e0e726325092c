//! Compares this node's history with the cursor of the node above. A restored database recovers its lost documents
//! before anything is sent.

use super::UplinkContext;
use super::gaps::GapCrossing;
use super::session::{UplinkError, unexpected};
use crate::chain::ChainPosition;
use crate::connection::Connection;
use crate::document::{DOCUMENTS, NumberedDocument};
use crate::frame::{Backfill, Frame};
use crate::identity::{self, Identity};
use crate::outbox::{self, OutboxHeads};
use crate::recovery::{self, BACKFILL_TIMEOUT, RecoveryProgress};
use crate::session::LinkIncident;
use crate::session::meeting::{HandshakeVerdict, OwnHistory};

/// Check that the two histories match, and recover any documents that are missing here. Returns the cursor above.
pub(super) async fn compare(
    context: &UplinkContext,
    connection: &mut Connection,
    peer: &str,
    identity: Identity,
    heads: OutboxHeads,
    mut applied: ChainPosition,
) -> Result<ChainPosition, UplinkError> {
    let UplinkContext { database, settings, .. } = context;
    let own_chain = if applied.sequence == heads.acked.sequence {
        Some(heads.acked.chain)
    } else {
        outbox::chain_at(&database.reader, applied.sequence).await?
    };
    let mut own = OwnHistory { last: heads.last, acked: heads.acked, compared: identity.compared };
    let mut verdict = own.compare_with(peer, applied, own_chain);
    if context.restore.is_some() && matches!(verdict, Ok(HandshakeVerdict::Recover) | Err(LinkIncident::Fork { .. })) {
        own.acked = rewind(context, connection, peer, own.acked, applied).await?;
        verdict = own.compare_with(peer, applied, own_chain);
    }

    match (verdict?, &context.restore) {
        (HandshakeVerdict::Proceed, _) => {
            if applied.sequence < own.acked.sequence && !can_resend(context, peer, &own, applied).await? {
                let stored = context.stored.as_deref().ok_or_else(|| own.too_old(peer, applied))?;
                applied = GapCrossing { context, stored, connection, applied }.send_copies(own.acked).await?;
            }
            if !identity.compared {
                recovery::finish_without_recovery(database, context.restore.as_deref()).await?;
            }
        }
        (HandshakeVerdict::Renew, Some(_)) => {
            identity::renew(database).await?;
            context.note.forget().await;
            context.compared.send_replace(false);
            return Err(UplinkError::OldCopy);
        }
        (HandshakeVerdict::Recover, Some(restore)) => {
            let mut recovery = RecoveryProgress::begin(peer, own.acked, applied);
            while !recovery.is_done() {
                let batch = backfill(connection, recovery.place).await?;
                if !is_next(recovery.place, &batch) {
                    let not_kept =
                        || LinkIncident::NotKept { whose: settings.me.name.clone(), after: recovery.place.sequence };
                    let stored = context.stored.as_deref().ok_or_else(not_kept)?;
                    GapCrossing { context, stored, connection, applied }.take_copies(restore.as_ref()).await?;
                    break;
                }
                let last = recovery.verify_batch(&batch)?;
                recovery.commit_batch(database, restore.as_ref(), &batch, last).await?;
            }
            recovery.finish(database, &settings.me).await?;
        }
        (HandshakeVerdict::Renew | HandshakeVerdict::Recover, None) => {
            let what = format!("it has {} documents of ours, we made {}", applied.sequence, own.last.sequence);
            return Err(LinkIncident::Protocol { whose: peer.to_owned(), what }.into());
        }
    }

    // A database that was compared and has no note is not trusted after a restart.
    context.note.save(database, None).await;
    context.compared.send_replace(true);
    Ok(applied)
}

/// Whether `batch` begins with the number after `place`. Otherwise the archive has lost what lies between.
fn is_next(place: ChainPosition, batch: &[NumberedDocument]) -> bool {
    batch.first().is_some_and(|first| first.place.sequence == place.sequence + 1)
}

/// The node above has lost documents that it had acknowledged. This is false if the first of them has left the archive.
async fn can_resend(
    context: &UplinkContext,
    peer: &str,
    own: &OwnHistory,
    applied: ChainPosition,
) -> Result<bool, UplinkError> {
    let page = outbox::after(&context.database.reader, applied.sequence, own.acked.sequence, 1, 1).await?;
    tracing::warn!(
        above = peer,
        from = applied.sequence,
        upto = own.acked.sequence,
        "the node above was restored from an older copy: documents are sent again"
    );
    Ok(is_next(applied, &page.documents))
}

/// Go back to a place that both histories share, and return it. That is `acked`, unless the node above was restored
/// and a copy of this machine then sent it other documents. Those acknowledged after the place become pending again.
async fn rewind(
    context: &UplinkContext,
    connection: &mut Connection,
    peer: &str,
    acked: ChainPosition,
    applied: ChainPosition,
) -> Result<ChainPosition, UplinkError> {
    let database = &context.database;
    if acked.sequence == 0 {
        return Ok(acked);
    }

    // The steps double. Going back too far is harmless: the recovery drops what the node above has already.
    let mut sequence = acked.sequence.min(applied.sequence.saturating_sub(1));
    let mut step = 1;
    let shared = loop {
        let diverged = || LinkIncident::Diverged { whose: peer.to_owned() };
        let place = if sequence == acked.sequence {
            acked
        } else {
            ChainPosition { sequence, chain: outbox::chain_at(&database.reader, sequence).await?.ok_or_else(diverged)? }
        };
        let theirs = backfill(connection, place).await?;
        let continues = |next: &NumberedDocument| next.place == place.next(next.document.id, &next.document.body);
        let is_beyond_archive = place == acked && !is_next(place, &theirs);
        if is_beyond_archive || theirs.first().is_some_and(continues) {
            break place;
        }
        if sequence == 0 {
            return Err(diverged().into());
        }
        sequence = sequence.saturating_sub(step);
        step = step.saturating_mul(2);
    };

    if shared != acked {
        let transaction = database.begin().await?;
        outbox::unacknowledge(&transaction, shared).await?;
        transaction.commit().await?;
        tracing::warn!(
            above = peer,
            from = shared.sequence,
            upto = acked.sequence,
            "the node above has another machine's documents in place of ours: ours will be sent again"
        );
    }
    Ok(shared)
}

/// The next batch of our documents that the node above has after `place`.
async fn backfill(connection: &mut Connection, place: ChainPosition) -> Result<Vec<NumberedDocument>, UplinkError> {
    connection.send(&Frame::Backfill(Backfill { channel: DOCUMENTS, after: place.sequence, chain: place.chain }))?;
    match tokio::time::timeout(BACKFILL_TIMEOUT, connection.frame()).await.map_err(|_| UplinkError::NoBackfill)?? {
        Frame::Data(data) if data.channel == DOCUMENTS => Ok(data.documents),
        other => Err(unexpected(&other)),
    }
}
