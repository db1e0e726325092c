//! Words the head office's changes for the log of changes, and says how a restore does them again.

use db::changes::LoggedChange;
use db::trail::Redo;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tickets::chain::content::{ChainProgramme, VenueMembership};
use tickets::change_log;

use crate::file::GivenOrder;
pub(crate) use tickets::change_log::AREA;

/// Each can be stored any number of times.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ProgrammeEvent {
    Saved { revision: i64, programme: ChainProgramme },
    Membership { store: String, revision: i64, membership: VenueMembership },
    Ordered { store: String, given: Box<GivenOrder> },
}

impl ProgrammeEvent {
    pub(crate) fn redo(&self) -> Redo {
        let key = matches!(self, ProgrammeEvent::Saved { .. }).then(|| AREA.to_owned());
        Redo { key, ..Redo::step(AREA, self) }
    }
}

pub(crate) fn of_programme(before: &ChainProgramme, after: &ChainProgramme) -> Vec<LoggedChange> {
    change_log::of_setup(&before.clone().into(), &after.clone().into())
}

pub(crate) fn of_membership(store: &str, before: &VenueMembership, after: &VenueMembership) -> LoggedChange {
    of_store(store, &json!(before), &json!(after))
}

pub(crate) fn of_order(store: &str, given: &GivenOrder) -> LoggedChange {
    let mut change = of_store(store, &Value::Null, &json!(given.order.change));
    change.fields.retain(|_, values| ![json!([]), json!(0), json!("")].contains(&values[1]));
    LoggedChange {
        name: format!("{}, {}", given.record.subject, tickets::wording::minute_text(given.record.first_start)),
        ..change
    }
}

fn of_store(store: &str, before: &Value, after: &Value) -> LoggedChange {
    let change = LoggedChange { store: store.to_owned(), ..LoggedChange::between(AREA, store, before, after) };
    change.redone_by(Redo::step(db::trail::LOG_ONLY, &()))
}
