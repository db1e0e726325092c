//! Receipts that are whole on some disk come back, whichever databases are damaged or copied.

use std::fs;
use std::net::TcpListener;
use std::path::Path;
use std::process::Command;

use sandbox::in_system;
use sandbox::program::{Program, binary, free_port, output_of};
use sandbox::terminal::CASH;

use super::chain::ChainComputer;
use super::clocks::{issue_gift_card, offer_gift_card};
use super::computer::{ShopComputer, shows};
use super::lost_computer::back_up;

const SALES: &str = "/api/v1/reports/sales?by=store";

fn damage(database: &Path) {
    fs::remove_file(db::backup::with_suffix(database, "-wal")).ok();
    fs::write(database, [7; 8_192]).unwrap();
}

#[test]
#[ignore = "slow"]
fn a_shop_gets_its_pages_back_from_a_busy_port_and_keeps_them_beside_a_damaged_till() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        shop.stop();
        let address = shop.at.trim_start_matches("http://").to_owned();
        let other_program = sandbox::until("the port", async || TcpListener::bind(&address).ok()).await;
        shop.start(None);
        shop.terminal().shows("press Enter to sell without it").await;
        shop.terminal().press("\r").await;
        drop(other_program);
        shop.owner().await;

        shop.stop();
        damage(&shop.path("data/S0001/till-1/till.sqlite"));
        let mut service = Command::new(binary("store-node"));
        service.args(["run", "--no-screen"]).current_dir(shop.path(""));
        for variable in ["OPENSTORE_STORE__LISTEN", "OPENSTORE_STORE__TOUCH__LISTEN"] {
            service.env(variable, format!("127.0.0.1:{}", free_port()));
        }
        let other_program = TcpListener::bind("127.0.0.1:0").unwrap();
        service.env("OPENSTORE_STORE__LISTEN", other_program.local_addr().unwrap().to_string());
        let running = Program::spawn(&mut service, shop.path("service.log"));
        let owner = shop.owner().await;
        for alarm in ["till_damaged", "port_busy"] {
            shows(&owner, "/api/v1/alarms", alarm).await;
        }

        drop(running);
        damage(&shop.path("data/S0001/store.sqlite"));
        let _running = Program::spawn(&mut service, shop.path("service.log"));
        shows(&shop.owner().await, "/inbox", "The database of the store is damaged").await;
    });
}

#[test]
#[ignore = "slow"]
fn a_damaged_till_gets_the_receipts_of_a_whole_server_before_a_restore() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        let balance = issue_gift_card(&shop.owner().await, "").await;
        shop.sell(1).await;
        shop.command(&["backup", "copy"]).unwrap();
        offer_gift_card(&mut shop, &balance).await;
        shows(&shop.owner().await, SALES, "\"2.00\"").await;
        shows(&shop.owner().await, &balance, "\"49.00\"").await;

        for (damaged, sales) in [(&["till-1/till"][..], 2), (&["till-1/till", "store"], 3)] {
            shop.stop();
            for name in damaged {
                damage(&shop.path(format!("data/S0001/{name}.sqlite")));
            }
            let report = shop.command(&["restore", "copy"]).unwrap();
            assert!(report.contains("has its receipts back from its store"), "{report}");
            shop.start(None);
            let owner = shop.owner().await;
            shows(&owner, SALES, &format!("\"{sales}.00\"")).await;
            shop.scan_milk().await;
            shop.terminal().pay(CASH).await;
            shows(&owner, SALES, &format!("\"{}.00\"", sales + 1)).await;
            shows(&owner, &balance, "\"balance\":\"49.00\"").await;
        }
    });
}

#[test]
#[ignore = "slow"]
fn a_copied_till_is_salvaged_and_a_damaged_one_repaired() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let office = ChainComputer::office(folder.path(), None).await;
        let owner = office.owner().await;
        let has_sales = async |sum: u32| shows(&owner, SALES, &format!("\"{sum}.00\"")).await;
        let mut server = office.add_below().await;
        let mut till = server.add_below().await;
        till.keyboard(3).await.sell_milk().await;
        has_sales(1).await;
        till.stop();
        let [data, image] = ["data", "image"].map(|name| till.folder.join(name));
        output_of(Command::new("cp").arg("-a").args([&data, &image])).unwrap();
        till.start().await;
        till.keyboard(3).await.sell_milk().await;
        has_sales(2).await;

        // The image sells under a used number while the server is off.
        server.stop();
        till.stop();
        fs::remove_dir_all(&data).unwrap();
        fs::rename(&image, &data).unwrap();
        till.start().await;
        till.keyboard(3).await.sell_milk().await;
        server.start().await;
        till.keyboard(3).await.shows("needs a new code").await;
        till.stop();
        fs::rename(&data, &image).unwrap();
        till.enrol_at(&server);
        till.start().await;
        let mut keyboard = till.keyboard(3).await;
        keyboard.shows("An earlier shift is open").await;
        keyboard.sell_milk().await;
        has_sales(3).await;

        server.stop();
        keyboard.shows("No server").await;
        let salvage = || server.command(&["salvage", image.to_str().unwrap()]).unwrap();
        assert!(salvage().contains("S1/3-3 of"));
        assert!(salvage().contains("0 new receipts"));
        server.start().await;
        has_sales(4).await;
        keyboard.shows("Online").await;
        keyboard.close_shift().await;
        let findings = shows(&owner, "/api/v1/reports/reconcile", "numbers_skipped").await;
        let compared = shows(&owner, "/api/v1/reports/four_way", "\"ok\"").await;
        assert_eq!(
            compared.matches("\"4.00\"").count(),
            2,
            "the Z report has the salvaged sale: {compared} {findings}"
        );

        till.stop();
        damage(&data.join("S1/till-3/till.sqlite"));
        assert!(till.command(&["repair"]).unwrap().contains("till S1/3 was damaged"));
        till.start().await;
        till.keyboard(3).await.sell_milk().await;
        has_sales(5).await;
        let shifts = owner.json("/api/v1/reports/shifts").await;
        let number: u32 = shifts[1]["shift"].as_str().unwrap().parse().unwrap();
        assert!(number > 10, "a lost shift may have had the next number");
    });
}

#[test]
#[ignore = "slow"]
fn salvaged_receipts_settle_a_drawer_that_was_counted_and_bring_a_shift_that_was_never_sent() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let office = ChainComputer::office(folder.path(), None).await;
        let owner = office.owner().await;
        let mut server = office.add_below().await;
        let mut till = server.add_below().await;
        till.keyboard(3).await.sell_milk().await;
        shows(&owner, SALES, "\"1.00\"").await;
        server.stop();
        let mut keyboard = till.keyboard(3).await;
        keyboard.sell_milk().await;
        keyboard.take_cash_out("0.40").await;
        keyboard.close_shift().await;
        till.stop();
        till.start().await;
        till.keyboard(3).await.sell_milk().await;
        till.stop();

        let lost = till.folder.join("lost");
        fs::rename(till.folder.join("data"), &lost).unwrap();
        server.start().await;
        till.enrol_at(&server);
        till.start().await;
        let mut keyboard = till.keyboard(3).await;
        keyboard.shows("An earlier shift is open").await;
        keyboard.sell_milk().await;
        keyboard.close_shift().await;
        let over_short = async || {
            let shifts = owner.json("/api/v1/reports/shifts").await;
            shifts[0]["over_short"].as_str()?.parse::<domain::money::Money>().ok()
        };
        let before = sandbox::until("the count", over_short).await;

        server.stop();
        assert!(server.command(&["salvage", lost.to_str().unwrap()]).unwrap().contains("2 new receipts"));
        server.start().await;
        shows(&owner, SALES, "\"4.00\"").await;
        assert_eq!((before - over_short().await.unwrap()).to_string(), "0.60");
        shows(&owner, "/api/v1/reports/shifts", "\"shift\":\"2\"").await;
        assert_eq!(owner.json("/api/v1/reports/shifts").await[0]["receipts"], 3);
    });
}

#[test]
#[ignore = "slow"]
fn a_salvaged_receipt_reaches_its_gift_card_after_later_sales() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        let balance = issue_gift_card(&shop.owner().await, "").await;
        shop.sell(1).await;
        shop.command(&["backup", "copy"]).unwrap();
        offer_gift_card(&mut shop, &balance).await;
        shop.receipt(2).await;
        shop.stop();
        shop.command(&["restore", "copy", "--replace-till"]).unwrap();
        shop.start(None);
        shows(&shop.owner().await, &balance, "\"balance\":\"50.00\"").await;
        shop.has_rights_again().await;
        offer_gift_card(&mut shop, &balance).await;
        shows(&shop.owner().await, SALES, "\"2.00\"").await;
        shows(&shop.owner().await, &balance, "\"balance\":\"49.00\"").await;

        shop.stop();
        assert!(shop.command(&["salvage", "data/replaced-1"]).unwrap().contains("S0001/1-2 of"));
        shop.start(None);
        let owner = shop.owner().await;
        shows(&owner, SALES, "\"3.00\"").await;
        shows(&owner, &balance, "\"balance\":\"48.00\"").await;
    });
}

#[test]
#[ignore = "slow"]
fn a_replaced_server_that_joins_again_says_what_to_do_and_loses_no_sale() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let mut office = ChainComputer::office(folder.path(), None).await;
        let mut server = office.add_below().await;
        server.keyboard(1).await.sell_milk().await;
        shows(&office.owner().await, SALES, "\"1.00\"").await;
        let manager = server.owner().await;
        office.stop();
        server.keyboard(1).await.sell_milk().await;
        shows(&manager, SALES, "\"2.00\"").await;
        server.stop();
        office.start().await;
        let owner = office.owner().await;

        let [data, old, new] = ["data", "old", "new"].map(|name| server.folder.join(name));
        fs::rename(&data, &old).unwrap();
        server.enrol_at(&office);
        server.start().await;
        server.keyboard(1).await.sell_milk().await;
        shows(&owner, SALES, "\"2.00\"").await;

        let mut swap = async |aside: &Path, back: &Path| {
            server.stop();
            fs::rename(&data, aside).unwrap();
            fs::rename(back, &data).unwrap();
            server.enrol_at(&office);
            server.start().await;
        };
        swap(&new, &old).await;
        shows(&owner, "/inbox", "A machine is refused").await;
        shows(&owner, "/api/v1/nodes", "store-node salvage").await;
        swap(&old, &new).await;
        server.owner().await;
        server.stop();
        server.command(&["salvage", "old"]).unwrap();
        server.start().await;
        shows(&owner, SALES, "\"3.00\"").await;
    });
}

#[test]
#[ignore = "long"]
fn a_damaged_till_and_a_revoked_server_raise_alarms_and_backups_go_on() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let office = ChainComputer::office(folder.path(), None).await;
        let mut server = office.add_below().await;
        office.add_hosted_till().await;
        server.keyboard(2).await.sell_milk().await;
        server.stop();
        damage(&server.folder.join("data/S1/till-2/till.sqlite"));
        server.start().await;
        shows(&office.owner().await, "/api/v1/alarms", "till_damaged").await;
        let manager = server.owner().await;
        back_up(&manager).await;
        manager.submit("/backups", &[("do", "rehearse")]).await;

        office.command(&["node", "revoke", "S1"]).unwrap();
        shows(&manager, "/inbox", "The head office no longer admits this server").await;
    });
}

#[test]
#[ignore = "slow"]
fn a_z_report_is_backed_up_before_the_computer_is_switched_off() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let office = ChainComputer::office(folder.path(), None).await;
        let mut server = office.add_below().await;
        let mut till = server.keyboard(1).await;
        till.sell_milk().await;
        let owner = server.owner().await;
        owner.submit("/backups/place", &[("do", "head_office")]).await;
        back_up(&owner).await;
        till.close_shift().await;
        shows(&owner, "/api/v1/reports/four_way", "\"ok\"").await;
        server.shut_down().await;
        server.start().await;
        let state = server.owner().await.json("/api/v1/backups").await;
        assert_eq!(state["backups"].as_array().unwrap().len(), 2, "{state}");
    });
}

#[test]
#[ignore = "slow"]
fn a_store_starts_and_sells_although_its_log_cannot_be_written() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let office = ChainComputer::office(folder.path(), None).await;
        let mut server = office.add_below().await;
        server.owner().await;
        server.stop();
        let mut command = tokio::process::Command::from(server.program(&["run"]));
        let _process = command.stderr(fs::File::create("/dev/full").unwrap()).kill_on_drop(true).spawn().unwrap();
        server.keyboard(1).await.sell_milk().await;
        shows(&office.owner().await, SALES, "\"1.00\"").await;
    });
}
