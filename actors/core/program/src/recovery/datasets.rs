//! Datasets after a restore: their versions jump, and the rows that revoke something are put back.

use db::trail::Redo;
use link::datasets;
use link::notifier::Notifier;
use messages::v1::catalogue::OPERATORS;
use serde::{Deserialize, Serialize};

use super::RedoOutcome;
use crate::feature::NodeContext;

/// It sorts before the kinds of features, so that versions have jumped before they publish anything.
const REDO: &str = "dataset_row";

#[derive(Serialize, Deserialize)]
struct RowState {
    dataset: String,
    key: String,
    /// `None` if the row was removed.
    body: Option<Vec<u8>>,
}

/// Makes a restore put this row back as it is now.
pub fn redo(dataset: &str, key: &str, body: Option<&[u8]>) -> Redo {
    let state = RowState { dataset: dataset.to_owned(), key: key.to_owned(), body: body.map(<[u8]>::to_vec) };
    Redo::of_record(REDO, &format!("{dataset} {key}"), &state)
}

/// `own` are the datasets to which this server gives versions. `published` tells its other processes of a change.
pub fn take_part(context: &NodeContext, own: &'static [&'static str], published: Notifier) {
    let bells = [context.datasets_changed.clone(), published];
    let table = context.datasets.clone();
    let to_ring = bells.clone();
    context.restore_steps.prepare(REDO, async move || {
        table.jump(own).await?;
        to_ring.iter().for_each(Notifier::notify);
        Ok(())
    });
    let database = context.database.clone();
    let directory = context.directory.clone();
    context.restore_steps.redo(REDO, async move |RowState { dataset, key, body }| {
        let Some(&dataset) = own.iter().find(|own| **own == dataset) else { return Ok(RedoOutcome::Lost) };
        let transaction = database.begin().await?;
        let is_new = !datasets::read::contains_key(&transaction, dataset, &key).await?;
        match body {
            // A restore lets nobody in whom the backup does not know: it may be the answer to a break-in.
            Some(_) if is_new && dataset == OPERATORS => return Ok(RedoOutcome::Lost),
            Some(body) => datasets::put(&transaction, dataset, vec![(key, body)]).await?,
            None => datasets::remove(&transaction, dataset, vec![key]).await?,
        };
        transaction.commit().await?;
        bells.iter().for_each(Notifier::notify);
        directory.refresh().await?;
        Ok(RedoOutcome::Done)
    });
}
