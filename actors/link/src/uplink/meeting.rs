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
    let own = Own { last: heads.last, acked: heads.acked, compared: identity.compared };
    let verdict = own.meets(peer, applied, here)?;
    match (verdict, &wiring.restore) {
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
            let mut recovery = Recovery::begin(database, peer, own, applied).await?;
            while !recovery.is_done() {
                let Place { sequence, chain } = recovery.place;
                line.send(&Frame::Backfill(Backfill { channel: DOCUMENTS, after: sequence, chain }))?;
                let lost = tokio::time::timeout(BACKFILL_WITHIN, backfilled(line)).await;
                let batch = lost.map_err(|_| Stop::NoBackfill)??;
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

async fn backfilled(line: &mut Line) -> Result<Vec<Numbered>, Stop> {
    match line.frame().await? {
        Frame::Data(data) if data.channel == DOCUMENTS => Ok(data.documents),
        other => Err(unexpected(&other)),
    }
}
