//! Words the head office's changes for the log of changes, and says how a restore does them again.

use std::collections::{BTreeMap, BTreeSet};

use db::changes::LoggedChange;
use db::trail::Redo;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use web::components::dotted;

use super::content::{ChainProgramme, VenueMembership};
use super::file::GivenOrder;

pub(super) const AREA: &str = "programme";

/// Each can be stored any number of times.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ProgrammeEvent {
    Saved { revision: i64, programme: ChainProgramme },
    Membership { store: String, revision: i64, membership: VenueMembership },
    Ordered { store: String, given: Box<GivenOrder> },
}

impl ProgrammeEvent {
    pub(super) fn redo(&self) -> Redo {
        let key = matches!(self, ProgrammeEvent::Saved { .. }).then(|| AREA.to_owned());
        Redo { key, ..Redo::step(AREA, self) }
    }
}

/// Returns each show, scale and rule as a flat record with a name, under a key that outlives a renaming.
fn records(programme: &ChainProgramme) -> BTreeMap<String, Value> {
    let mut records = BTreeMap::new();
    for show in &programme.shows {
        let parts = [json!(show), json!(show.details)];
        let fields = parts.iter().filter_map(Value::as_object).flatten();
        let fields = fields.filter(|(name, value)| !["id", "details"].contains(&name.as_str()) && *value != "");
        records.insert(format!("show {}", show.id), fields.map(|(name, value)| (name, value.clone())).collect());
    }
    for scale in &programme.scales {
        let mut record = json!({});
        for price in programme.prices.iter().filter(|price| price.scale == scale.name) {
            let least = price.least.map(|least| format!("{least}+")).unwrap_or_default();
            record[dotted(&[&price.zone, &price.tariff, &least])] = json!(price.price);
        }
        record["name"] = json!(scale.name);
        records.insert(format!("scale {}", scale.id), record);
    }
    for rule in &programme.refunds {
        let record = records.entry(format!("rules {}", rule.rules)).or_insert_with(|| json!({ "name": rule.rules }));
        record[rule.days.to_string()] = format!("{} %", rule.percent).into();
    }
    for (tariff, rule) in &programme.tariff_rules {
        records.entry(format!("tariff {tariff}")).or_insert(json!(rule))["name"] = json!(tariff);
    }
    records
}

pub(super) fn of_programme(before: &ChainProgramme, after: &ChainProgramme) -> Vec<LoggedChange> {
    let before = records(before);
    let after = records(after);
    let change = |key| {
        let old = before.get(key).unwrap_or(&Value::Null);
        let mut change = LoggedChange::between(AREA, "", old, after.get(key).unwrap_or(&Value::Null));
        change.subject = std::mem::take(&mut change.name);
        change.redone_by(Redo::step(db::trail::LOG_ONLY, &()))
    };
    BTreeSet::from_iter(before.keys().chain(after.keys())).into_iter().map(change).collect()
}

pub(super) fn of_membership(store: &str, before: &VenueMembership, after: &VenueMembership) -> LoggedChange {
    of_store(store, &json!(before), &json!(after))
}

pub(super) fn of_order(store: &str, given: &GivenOrder) -> LoggedChange {
    let mut change = of_store(store, &Value::Null, &json!(given.order.change));
    change.fields.retain(|_, values| ![json!([]), json!(0), json!("")].contains(&values[1]));
    LoggedChange {
        name: format!("{}, {}", given.record.subject, crate::wording::minute_text(given.record.first_start)),
        ..change
    }
}

fn of_store(store: &str, before: &Value, after: &Value) -> LoggedChange {
    let change = LoggedChange { store: store.to_owned(), ..LoggedChange::between(AREA, store, before, after) };
    change.redone_by(Redo::step(db::trail::LOG_ONLY, &()))
}
