//! Outages, wrong dates and changed settings at a chain that has paid.

use std::fs;

use chrono::TimeDelta;
use exchange::settings::ExchangeSettings;
use licence::documents::{Licence, RETAIL, SCALES};
use licence::reason::LicenceReason;
use messages::v1::licence::NextShift::{NeedsSupervisor, Refused};
use program::settings::ConfigSections;
use runtime::clock::Clock;
use sandbox::{eventually, in_system};
use serde_json::json;

use super::nodes::{LicensedNodes, MANAGER, PATIENCE, terms};
use super::{NOT_LICENSED, rush};

fn until_new_year(serial: u64) -> Licence {
    Licence { issued: "2027-03-01".parse().unwrap(), expires: "2027-12-31".parse().ok(), ..terms(serial, 1) }
}

#[test]
fn a_new_till_uses_a_spare_seat_while_the_head_office_is_away() {
    in_system(async {
        let chain = LicensedNodes::start(Some(terms(1, 2))).await;
        let store = chain.store(1, 1).await;
        rush(&store, 1).await;
        store.set_line(false).await;
        let paid = chain.till(&store, 2).await;
        let unpaid = chain.till(&store, 3).await;
        paid.work().await;
        paid.shows(Some(("overdue", NeedsSupervisor)));
        assert_eq!(unpaid.open(MANAGER).await.unwrap_err(), NOT_LICENSED);
        unpaid.node.node.shutdown().await;
        store.set_line(true).await;
        store.check_in().await;
        paid.heartbeat().await;
        paid.shows(None);
    });
}

#[test]
fn a_wrong_date_at_a_store_or_till_neither_stops_a_till_nor_gives_a_seat() {
    for (store_days, till_days) in [(400, 0), (0, 60), (-9_000, 0)] {
        in_system(async {
            let mut chain = LicensedNodes::start(Some(until_new_year(1))).await;
            let now = chain.clock.now();
            chain.clock = Clock::by_hand(now + TimeDelta::days(store_days));
            let store = chain.store(1, 1).await;
            chain.clock = Clock::by_hand(now + TimeDelta::days(till_days) + TimeDelta::minutes(11));
            let paid = chain.till(&store, 1).await;
            let unpaid = chain.till(&store, 2).await;
            paid.work().await;
            paid.shows(None);
            unpaid.shows(Some(("no-seat", Refused)));
        });
    }
}

#[test]
fn a_wrong_year_at_the_head_office_closes_no_store() {
    in_system(async {
        let mut chain = LicensedNodes::start(Some(until_new_year(1))).await;
        let at_head_office = chain.clock.clone();
        chain.clock = Clock::by_hand(at_head_office.now());
        let store = chain.store(1, 1).await;
        let till = chain.till(&store, 1).await;
        at_head_office.set(chain.clock.now() + TimeDelta::days(365));
        store.check_in().await;
        till.heartbeat().await;
        till.shows(Some(("expired", NeedsSupervisor)));
        till.work().await;

        chain.restart_hq("hq").await;
        chain.install(until_new_year(2)).await;
        store.check_in().await;
        till.heartbeat().await;
        till.shows(None);
    });
}

#[test]
fn a_head_office_lost_without_a_backup_starts_again_with_serial_1() {
    in_system(async {
        let mut chain = LicensedNodes::start(None).await;
        let install = async |chain: &LicensedNodes, serial| {
            let id = chain.registry().pool().await.unwrap().chain_id();
            chain.install(Licence { chain: Some(id), ..terms(serial, 1) }).await;
        };
        install(&chain, 7).await;
        let store = chain.store(1, 1).await;
        let till = chain.till(&store, 1).await;
        chain.restart_hq("empty").await;
        chain.hq.admit_store(&store.id, super::nodes::TOKEN).await.unwrap();
        eventually("the store at the new head office", PATIENCE, async || {
            store.agent.check_in().await.expect_err("an empty head office does not undo the licence");
            chain.registry().stores().await.unwrap().pop()
        })
        .await;
        chain.pass(TimeDelta::days(20));
        till.work().await;
        install(&chain, 1).await;
        store.check_in().await;
        till.heartbeat().await;
        till.shows(None);
    });
}

#[test]
fn licence_files_that_can_be_neither_read_nor_written_stop_nothing() {
    in_system(async {
        let chain = LicensedNodes::start(Some(terms(1, 1))).await;
        let store = chain.store(1, 1).await;
        let till = chain.till(&store, 1).await;
        till.node.node.shutdown().await;
        store.node.node.shutdown().await;
        for file in [&till.file, &store.folder.join("licence.json")] {
            fs::remove_file(file).unwrap();
            fs::create_dir(file).unwrap();
        }
        let till = chain.start_again(till, super::computer(1)).await;
        till.work().await;
        let store = chain.store(1, 1).await;
        till.set_line(true).await;
        till.work().await;
        assert_eq!(rush(&store, 2).await, [1]);
    });
}

#[test]
fn a_module_that_was_not_bought_starts_a_grace_in_the_store_that_uses_it() {
    in_system(async {
        let mut chain = LicensedNodes::start(Some(terms(1, 2))).await;
        let other = chain.store(2, 1).await;
        let partners = json!({ "erp": { "format": "poslog", "to": chain.folder.path().join("out") } });
        chain.sections = ConfigSections::default().with(serde_json::from_value::<ExchangeSettings>(partners).unwrap());
        let store = chain.store(1, 1).await;
        let till = chain.till(&store, 1).await;
        assert_eq!(store.agent.fault(), None, "a licence that names no modules includes all");

        let mut limited = terms(2, 2);
        limited.products.get_mut(RETAIL).unwrap().modules = Some([SCALES.to_owned()].into());
        chain.install(limited).await;
        assert_eq!(chain.registry().pool().await.unwrap().fault().unwrap().reason, LicenceReason::NoModule);
        chain.pass(TimeDelta::days(30));
        store.check_in().await;
        other.check_in().await;
        let sale = till.work().await;
        chain.pass(TimeDelta::days(1));
        assert_eq!(till.open(MANAGER).await.unwrap_err(), NOT_LICENSED);
        till.shows(Some(("no-module", Refused)));
        other.check_in().await;
        assert_eq!(other.agent.fault(), None);
        till.open(MANAGER).await.unwrap();
        till.refund(sale).await;

        chain.install(terms(3, 2)).await;
        store.check_in().await;
        till.close().await;
        till.work().await;
    });
}
