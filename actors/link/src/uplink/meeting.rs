//! Compares this node's history with the cursor of the node above. A restored database recovers its lost documents
//! before anything is sent.

use super::Wiring;
use super::session::{Stop, unexpected};
use crate::chain::Place;
use crate::document::{DOCUMENTS, Numbered};
use crate::frame::{Backfill, Frame};
use crate::identity::{self, Identity};
use crate::line::Line;
use crate::outbox::{self, Heads};
use crate::recovery::{self, BACKFILL_WITHIN, Recovery};
use crate::session::Incident;
use crate::session::meeting::{Own, Verdict};

/// Check that the two histories match, and recover any documents that are missing here.
pub(super) async fn compare(
    wiring: &Wiring,
    line: &mut Line,
    peer: &str,
    identity: Identity,
    heads: Heads,
    applied: Place,
) -> Result<(), Stop> {
    let Wiring { database, settings, .. } = wiring;
    let here = if applied.sequence == heads.acked.sequence {
        Some(heads.acked.chain)
    } else {
        outbox::chain_at(&database.reader, applied.sequence).await?
    };
    let mut own = Own { last: heads.last, acked: heads.acked, compared: identity.compared };
    let mut verdict = own.meets(peer, applied, here);
    if wiring.restore.is_some() && matches!(verdict, Ok(Verdict::Recover) | Err(Incident::Fork { .. })) {
        own.acked = rewind(wiring, line, peer, own.acked, applied).await?;
        verdict = own.meets(peer, applied, here);
    }
    match (verdict?, &wiring.restore) {
        (Verdict::GoOn, _) => {
            if applied.sequence < own.acked.sequence {
                let again =
                    outbox::after(&database.reader, applied.sequence, own.acked.sequence, 1, 1).await?.documents;
                if again.first().is_none_or(|first| first.place.sequence != applied.sequence + 1) {
                    return Err(own.too_old(peer, applied).into());
                }
                tracing::warn!(
                    above = peer,
                    from = applied.sequence,
                    upto = own.acked.sequence,
                    "the node above was restored from an older copy: documents are sent again"
                );
            }
            if !identity.compared {
                recovery::nothing_is_missing(database, wiring.restore.as_deref()).await?;
            }
        }
        (Verdict::Renew, Some(_)) => {
            identity::renew(database).await?;
            wiring.note.forget().await;
            wiring.compared.send_replace(false);
            return Err(Stop::OldCopy);
        }
        (Verdict::Recover, Some(restore)) => {
            let mut recovery = Recovery::begin(peer, own.acked, applied);
            while !recovery.is_done() {
                let batch = backfill(line, recovery.place).await?;
                let last = recovery.follow(&batch)?;
                recovery.take(database, restore.as_ref(), &batch, last).await?;
            }
            recovery.finish(database, &settings.me).await?;
        }
        (Verdict::Renew | Verdict::Recover, None) => {
            let what = format!("it has {} documents of ours, we made {}", applied.sequence, own.last.sequence);
            return Err(Incident::Protocol { whose: peer.to_owned(), what }.into());
        }
    }
    // A database that was compared and has no note is not trusted after a restart.
    wiring.note.keep(database, None).await;
    wiring.compared.send_replace(true);
    Ok(())
}

/// Go back to a place that both histories share, and return it. That is `acked`, unless the node above was restored
/// and a copy of this machine then sent it other documents. Those acknowledged after the place become pending again.
async fn rewind(wiring: &Wiring, line: &mut Line, peer: &str, acked: Place, applied: Place) -> Result<Place, Stop> {
    let database = &wiring.database;
    if acked.sequence == 0 {
        return Ok(acked);
    }
    // The steps double. Going back too far is harmless: the recovery drops what the node above has already.
    let (mut sequence, mut step) = (acked.sequence.min(applied.sequence.saturating_sub(1)), 1);
    let shared = loop {
        let diverged = || Incident::Diverged { whose: peer.to_owned() };
        let place = if sequence == acked.sequence {
            acked
        } else {
            Place { sequence, chain: outbox::chain_at(&database.reader, sequence).await?.ok_or_else(diverged)? }
        };
        let theirs = backfill(line, place).await?;
        if theirs.first().is_some_and(|next| next.place == place.next(next.document.id, &next.document.body)) {
            break place;
        }
        if sequence == 0 {
            return Err(diverged().into());
        }
        (sequence, step) = (sequence.saturating_sub(step), step.saturating_mul(2));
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
async fn backfill(line: &mut Line, place: Place) -> Result<Vec<Numbered>, Stop> {
    line.send(&Frame::Backfill(Backfill { channel: DOCUMENTS, after: place.sequence, chain: place.chain }))?;
    match tokio::time::timeout(BACKFILL_WITHIN, line.frame()).await.map_err(|_| Stop::NoBackfill)?? {
        Frame::Data(data) if data.channel == DOCUMENTS => Ok(data.documents),
        other => Err(unexpected(&other)),
    }
}
