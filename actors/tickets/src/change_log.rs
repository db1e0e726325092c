//! Words the difference between two programmes for the log of changes, at a venue and at the head office.

use std::collections::BTreeMap;

use db::changes::{LoggedChange, RecordsBySubject};
use db::trail::Redo;
use serde_json::{Value, json};
use web::components::dotted;

use crate::programme::Programme;
use crate::setup::VenueSetup;
use crate::venue::Venue;
use crate::wording::minute_text;

pub const AREA: &str = "programme";

fn owned((name, value): (&String, &Value)) -> (String, Value) {
    (name.clone(), value.clone())
}

fn flat(record: Value) -> Value {
    let fields = [&record, &record["details"]].into_iter().filter_map(Value::as_object).flatten();
    fields.filter(|(name, value)| !["id", "details"].contains(&name.as_str()) && *value != "").map(owned).collect()
}

/// The keys of shows and scales outlive a renaming.
fn setup_records(setup: &VenueSetup) -> RecordsBySubject {
    let mut records = BTreeMap::new();
    for show in &setup.shows {
        records.insert(format!("show {}", show.id), flat(json!(show)));
    }
    for scale in &setup.scales {
        let mut record = json!({});
        for price in setup.prices.iter().filter(|price| price.scale == scale.name) {
            let least = price.least.map(|least| format!("{least}+")).unwrap_or_default();
            record[dotted(&[&price.zone, &price.tariff, &least])] = json!(price.price);
        }
        record["name"] = json!(scale.name);
        records.insert(format!("scale {}", scale.id), record);
    }
    for rule in &setup.refunds {
        let record = records.entry(format!("rules {}", rule.rules)).or_insert_with(|| json!({ "name": rule.rules }));
        record[rule.days.to_string()] = format!("{} %", rule.percent).into();
    }
    for (tariff, rule) in &setup.tariff_rules {
        records.entry(format!("tariff {tariff}")).or_insert(json!(rule))["name"] = json!(tariff);
    }
    records.extend(setup.seasons.iter().map(|season| (format!("season {}", season.name), flat(json!(season)))));
    records.extend(setup.passes.iter().map(|pass| (format!("pass {}", pass.name), flat(json!(pass)))));
    records.extend(setup.gates.iter().map(|gate| (format!("gate {}", gate.name), flat(json!(gate)))));
    let numbers =
        json!(setup).as_object().into_iter().flatten().filter(|(_, value)| value.is_number()).map(owned).collect();
    records.insert("limits".to_owned(), numbers);
    records
}

pub(crate) fn venue_records(venue: &Venue) -> RecordsBySubject {
    let programme: &Programme = &venue.programme();
    let mut records = setup_records(&programme.setup);
    for (id, hall) in venue.timetable().halls().iter().filter(|(_, hall)| !hall.design.is_removed) {
        let zones = Vec::from_iter(hall.plan.zones_in_use().map(|(_, zone)| &zone.name));
        let record = json!({ "name": hall.design.name, "seats": hall.plan.capacity(), "zones": zones });
        records.insert(format!("hall {id}"), record);
    }
    for (id, session, _) in venue.sessions() {
        let record = json!({
            "name": format!("{}, {}", session.show, minute_text(session.starts)),
            "hall": programme.hall_name(session.hall),
            "scale": session.scale,
            "series": session.series,
            "sales_from": session.sales_from.map(minute_text),
            "is_draft": session.is_draft.then_some(true),
            "is_cancelled": session.is_cancelled.then_some(true),
        });
        records.insert(format!("session {id:010}"), flat(record));
    }
    records
}

pub fn of_setup(before: &VenueSetup, after: &VenueSetup) -> Vec<LoggedChange> {
    between(&setup_records(before), &setup_records(after))
}

/// The log lists a record by its field `name`.
pub(crate) fn between(before: &RecordsBySubject, after: &RecordsBySubject) -> Vec<LoggedChange> {
    let named = |mut change: LoggedChange| {
        change.subject = std::mem::take(&mut change.name);
        change.redone_by(Redo::step(db::trail::LOG_ONLY, &()))
    };
    LoggedChange::between_lists(AREA, before, after).into_iter().map(named).collect()
}
