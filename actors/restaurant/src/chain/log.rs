//! Words a change of the menu for the log of changes, with an entry for each dish, group and modifier that differs.

use db::Executor;
use db::changes::{LoggedChange, RecordsBySubject};
use domain::item::Item;
use link::datasets::read;
use messages::v1::catalogue::ITEMS;
use sea_orm::DbErr;
use serde_json::{Value, json};

use super::menus::StoreMenuRow;
use crate::setup::{ALL_ITEMS, MenuContent, MenuEntry, RestaurantSetup};

pub const AREA: &str = "menu";

fn entry_records(entries: &[MenuEntry]) -> RecordsBySubject {
    let record = |entry: &MenuEntry| {
        let mut fields = json!(entry);
        fields["what"] = Value::Null;
        (entry.what.clone(), fields)
    };
    entries.iter().map(record).collect()
}

fn modifier_records(content: &MenuContent) -> RecordsBySubject {
    let mut records = RecordsBySubject::new();
    for group in &content.groups {
        let names = Vec::from_iter(group.modifiers.iter().map(|modifier| &modifier.name));
        records.insert(
            group.name.clone(),
            json!({ "least": group.least, "most": group.most, "free": group.free, "sequence": names }),
        );
        for modifier in &group.modifiers {
            let mut fields = json!(modifier);
            fields["name"] = Value::Null;
            records.insert(format!("{}: {}", group.name, modifier.name), fields);
        }
    }
    records
}

fn override_records(store: &str, row: &StoreMenuRow) -> RecordsBySubject {
    let mut records = RecordsBySubject::from([(store.to_owned(), json!({ "has_own_menu": row.has_own_menu() }))]);
    for own in &row.overrides.modifiers {
        records.insert(format!("{}: {}", own.group, own.name), json!({ "price": own.price, "is_off": own.is_off }));
    }
    records
}

pub fn of_chain(before: &MenuContent, after: &MenuContent) -> Vec<LoggedChange> {
    let mut changes =
        LoggedChange::between_lists(AREA, &entry_records(&before.entries), &entry_records(&after.entries));
    if changes.is_empty() {
        let sequence = |content: &MenuContent| json!({ "sequence": Vec::from_iter(content.entries.iter().map(|entry| &entry.what)) });
        changes.push(LoggedChange::between(AREA, ALL_ITEMS, &sequence(before), &sequence(after)));
    }
    changes.extend(LoggedChange::between_lists(AREA, &modifier_records(before), &modifier_records(after)));
    changes
}

pub fn of_store(store: &str, before: &StoreMenuRow, after: &StoreMenuRow) -> Vec<LoggedChange> {
    let mut changes = LoggedChange::between_lists(
        AREA,
        &entry_records(&before.overrides.entries),
        &entry_records(&after.overrides.entries),
    );
    changes.extend(LoggedChange::between_lists(
        AREA,
        &override_records(store, before),
        &override_records(store, after),
    ));
    for change in &mut changes {
        change.store = store.to_owned();
    }
    changes
}

fn room_records(setup: &RestaurantSetup) -> RecordsBySubject {
    let rooms = setup.rooms.iter().map(|room| (room.name.clone(), json!({ "tables": room.tables })));
    let service = json!({ "service": setup.service, "service_scope": setup.service_scope });
    rooms.chain([("%".to_owned(), service)]).collect()
}

/// Words a change of a store's own menu, its rooms or its service charge.
pub(crate) fn of_setup(store: &str, before: &RestaurantSetup, after: &RestaurantSetup) -> Vec<LoggedChange> {
    let mut changes = of_chain(&before.own_menu(), &after.own_menu());
    changes.extend(LoggedChange::between_lists(AREA, &room_records(before), &room_records(after)));
    for change in &mut changes {
        change.store = store.to_owned();
    }
    changes
}

/// The list of changes shows no store, so the name has that too.
pub async fn name_dishes(db: &dyn Executor, changes: &mut [LoggedChange]) -> Result<(), DbErr> {
    let subjects = Vec::from_iter(changes.iter().map(|change| change.subject.as_str()));
    let items = read::by_keys::<Item>(db, ITEMS, subjects).await?;
    for change in changes.iter_mut().filter(|change| change.subject != change.store) {
        let dish = items.get(&change.subject).map_or("", |item| &item.name);
        change.name = web::components::dotted(&[dish, &change.store]);
    }
    Ok(())
}
