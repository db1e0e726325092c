//! Encrypted backups leave the computer, and a new one sells again from them.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use db::database::Database;
use migrations::ServerMigrator;
use reqwest::{Method, StatusCode};
use sandbox::program::{Program, free_port, output_of};
use sandbox::visitor::Visitor;
use sandbox::{in_system, until};
use serde_json::json;

use super::chain::{ChainComputer, ComputerKind};
use super::computer::{PASSWORD, ShopComputer, between, shows};

/// It is a well-formed key of nobody's backups.
pub(super) fn other_key() -> String {
    let made = output_of(&mut Command::new("age-keygen")).unwrap();
    made.lines().last().unwrap().to_owned()
}

/// Returns the bytes that the backup has written.
pub(super) async fn back_up(owner: &Visitor) -> u64 {
    assert_eq!(owner.send_json(Method::POST, "/api/v1/backups", &json!({})).await["is_made"], true);
    owner.json("/api/v1/backups").await["backups"][0]["bytes"].as_u64().unwrap()
}

fn files_in(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::from_iter(fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()));
    files.sort();
    files
}

#[test]
#[ignore = "needs moto"]
fn a_new_computer_sells_again_from_a_bucket_by_pages_alone() {
    in_system(async {
        let scratch = tempfile::tempdir().unwrap();
        let port = free_port();
        let server = PathBuf::from(std::env::var("MOTO_SERVER").expect("MOTO_SERVER names the program"));
        let mut s3 =
            Program::begin(&server, &["-H", "127.0.0.1", "-p", &port.to_string()], scratch.path().join("s3.log"));
        s3.listens(port).await;
        let bucket = format!("http://127.0.0.1:{port}/corner");
        let address = format!("{bucket}/shop");

        let mut old = ShopComputer::set_up("store").await;
        let first = old.sell(1).await;
        let owner = old.owner().await;
        assert!(owner.page("/setup").await.contains("/backups/place"));
        shows(&owner, "/inbox", "Backups stay on this computer").await;
        let place = [("do", "bucket"), ("address", address.as_str()), ("access_key", "key"), ("secret_key", "secret")];
        assert!(owner.post("/backups/place", &place).await.unwrap_err().contains("the bucket does not exist"));
        assert!(harness::http_client().put(&bucket).send().await.unwrap().status().is_success());
        owner.submit("/backups/place", &place).await;
        shows(&owner, "/inbox", "The recovery key is not printed yet").await;
        let printed = between(&owner.page("/backups/key").await, "class=\"recovery-key\">", "<").to_owned();
        owner.submit("/backups/key", &[("do", "kept")]).await;
        assert!(!owner.page("/inbox").await.contains("/backups/"));
        let second = old.sell(2).await;
        back_up(&owner).await;
        drop(old);

        let mut new = ShopComputer::new();
        let link_key = new.link_key().await;
        assert!(new.open_page(&format!("/start?key={link_key}")).await.unwrap().contains("Restore a backup"));
        let mistyped = format!("{}Q", &printed[..printed.len() - 2]);
        for (recovery_key, answer) in [
            (mistyped, "is mistyped"),
            (other_key(), "another recovery key"),
            (printed.to_lowercase(), "is whole, and OpenStore is starting"),
        ] {
            let form = [
                ("key", link_key.as_str()),
                ("place", &address),
                ("access_key", "key"),
                ("secret_key", "secret"),
                ("recovery_key", &recovery_key),
            ];
            assert!(!new.path("backup-to-restore").exists() && !new.path("unpacked-backup.new").exists());
            assert_eq!(new.post_openly("/start/restore", &form).await, StatusCode::SEE_OTHER);
            let page = format!("/start/restore?key={link_key}");
            until(answer, async || new.open_page(&page).await.filter(|page| page.contains(answer))).await;
        }

        new.terminal().shows(" LOCKED ").await;
        assert_eq!([new.receipt(1).await, new.receipt(2).await], [first, second]);
        // The lost computer may have sold more after its last backup.
        new.scan_milk().await;
        let owner = new.owner().await;
        let audit = shows(&owner, "/api/v1/reports/audit?kind=receipt_missing", "\"3-").await;
        let last_skipped: u64 = between(&audit, "\"3-", "\"").parse().unwrap();
        assert!(last_skipped > 1_000, "{audit}");
        new.take_cash(last_skipped + 1).await;
        back_up(&owner).await;
        assert_eq!(owner.json("/api/v1/backups").await["backups"].as_array().unwrap().len(), 3);
    });
}

#[test]
#[ignore = "needs age"]
fn a_disk_gets_only_changes_and_a_missing_disk_or_a_damaged_piece_is_noticed() {
    in_system(async {
        let scratch = tempfile::tempdir().unwrap();
        let disk = scratch.path().join("disk");
        let place = disk.to_str().unwrap();
        fs::create_dir(&disk).unwrap();
        let mut shop = ShopComputer::set_up("store").await;
        let first = shop.sell(1).await;
        let owner = shop.owner().await;
        let chosen = owner.send_json(Method::PUT, "/api/v1/backups/place", &json!({ "folder": place })).await;
        let key = chosen["recovery_key"].as_str().unwrap();
        let office = Database::open_sqlite::<ServerMigrator>(&shop.path("data/hq/hq.sqlite")).await.unwrap();
        db::scratch::run(&office.writer, "CREATE TABLE years_of_trade AS SELECT randomblob(5000000)", [])
            .await
            .unwrap();
        office.close().await.unwrap();
        let whole_bytes = back_up(&owner).await;
        let idle_bytes = back_up(&owner).await;
        assert!(idle_bytes * 50 < whole_bytes, "{idle_bytes} of {whole_bytes}");
        owner.submit("/backups", &[("do", "rehearse")]).await;

        let repository = files_in(&disk).pop().unwrap();
        let packs = files_in(&repository.join("packs"));
        for file in packs.iter().chain(&files_in(&repository.join("snapshots"))) {
            let mut age = Command::new("age");
            age.args(["--decrypt", "--output", "/dev/null", "--identity"]).arg(shop.path("data/hq/recovery-key.txt"));
            output_of(age.arg(file)).unwrap();
        }

        let unplugged = scratch.path().join("unplugged");
        fs::rename(&disk, &unplugged).unwrap();
        fs::create_dir(&disk).unwrap();
        assert!(owner.post("/backups", &[("do", "back_up")]).await.unwrap_err().contains("disk is not connected"));
        shows(&owner, "/api/v1/alarms", "backup_failed").await;
        shows(&owner, "/inbox", "the backup disk is not connected").await;
        assert!(!owner.page("/backups").await.contains("would be lost with it"));
        fs::remove_dir(&disk).expect("nothing was written into the bare folder");
        fs::rename(&unplugged, &disk).unwrap();

        let damage_largest = |packs: &[PathBuf]| {
            let largest = packs.iter().max_by_key(|pack| pack.metadata().unwrap().len()).unwrap();
            let mut bytes = fs::read(largest).unwrap();
            let middle = bytes.len() / 2;
            bytes[middle] ^= 1;
            fs::write(largest, bytes).unwrap();
        };
        damage_largest(&packs);
        let refusal = shop.command(&["backup", "verify", place, "--recovery-key", key]).unwrap_err().message;
        assert!(refusal.contains("is missing or damaged"), "{refusal}");
        assert!(owner.post("/backups", &[("do", "rehearse")]).await.unwrap_err().contains("is missing or damaged"));
        back_up(&owner).await;
        // A backup finds the damage by itself too.
        let mut rewritten = files_in(&repository.join("packs"));
        rewritten.retain(|pack| !packs.contains(pack));
        damage_largest(&rewritten);
        assert!(back_up(&owner).await * 2 > whole_bytes);

        shop.stop();
        let before = files_in(&shop.path("data"));
        let refusal = shop.command(&["restore", place, "--recovery-key", &other_key()]).unwrap_err().message;
        assert!(refusal.contains("another recovery key"), "{refusal}");
        assert_eq!(files_in(&shop.path("data")), before);
        fs::write(shop.path("data/hq/hq.sqlite"), "damaged").unwrap();
        fs::remove_file(shop.path("data/hq/hq.sqlite-wal")).ok();
        shop.start(None);
        shop.terminal().shows("press Enter to sell without it").await;
        shop.terminal().press("\r").await;
        until("the notice", async || shop.open_page("/").await.filter(|page| page.contains("is damaged"))).await;
        shop.stop();
        shop.command(&["restore", place]).unwrap();
        shop.start(None);
        assert_eq!(shop.receipt(1).await, first);
    });
}

#[test]
#[ignore = "slow"]
fn a_repaired_computer_takes_the_shop_back_from_a_borrowed_one_with_the_sales_of_both() {
    in_system(async {
        let mut own = ShopComputer::set_up("store").await;
        own.sell(1).await;
        own.command(&["backup", "copy"]).unwrap();
        own.sell(2).await;
        own.stop();
        fs::create_dir_all(own.path("data/hq/store-backups/of-another-store")).unwrap();
        fs::rename(own.path("data"), own.path("in repair")).unwrap();

        own.command(&["restore", "copy"]).unwrap();
        own.start(None);
        let has_sales =
            async |shop: &ShopComputer, sum| shows(&shop.owner().await, "/api/v1/reports/sales?by=store", sum).await;
        own.scan_milk().await;
        own.terminal().pay(sandbox::terminal::CASH).await;
        has_sales(&own, "\"2.00\"").await;
        own.command(&["backup", "of the borrowed one"]).unwrap();
        own.stop();

        fs::remove_dir_all(own.path("data")).unwrap();
        fs::rename(own.path("in repair"), own.path("data")).unwrap();
        own.command(&["restore", "of the borrowed one"]).unwrap();
        assert!(own.path("data/hq/store-backups/of-another-store").exists());
        own.start(None);
        has_sales(&own, "\"3.00\"").await;
    });
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_dump_of_postgres_gets_only_changes_and_comes_back_whole() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let Some(url) = db::scratch::address(folder.path(), "hq.sqlite").await else { return };
        let settings = format!("database = {url:?}\nadmin_password = {PASSWORD:?}");
        let mut office = ChainComputer::new(ComputerKind::Office, folder.path().join("office"), &settings);
        office.start().await;
        let owner = office.owner().await;
        let run_sql = |text| output_of(Command::new("psql").args([url.as_str(), "--command", text])).unwrap();
        run_sql("CREATE TABLE years AS SELECT nth, md5(nth::text) FROM generate_series(1, 250000) nth");
        let whole_bytes = back_up(&owner).await;
        run_sql("DELETE FROM years WHERE nth = 7");
        let changed_bytes = back_up(&owner).await;
        assert!(changed_bytes * 20 < whole_bytes, "{changed_bytes} of {whole_bytes}");

        office.stop();
        let report = office.command(&["restore", "data/backups"]).unwrap();
        assert!(report.contains("hq.pg_dump"), "{report}");
        let mut restore = Command::new("pg_restore");
        let script = output_of(restore.args(["--table=years", "--file=-"]).arg(office.folder.join("data/hq.pg_dump")));
        let rows = run_sql("COPY years TO STDOUT");
        assert!(rows.lines().count() == 249_999 && script.unwrap().contains(&rows));
    });
}

#[test]
#[ignore = "needs faketime"]
fn old_backups_take_their_packs_with_them_and_leave_the_newest_whole() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        let schedule = [("do", "save"), ("every_minutes", "60"), ("keep_last", "1"), ("keep_days", "0")];
        shop.owner().await.submit("/backups", &schedule).await;
        let mut earlier_packs = Vec::new();
        for (number, clock) in (1..).zip(["+0h", "+7h", "+14h"]) {
            shop.start(Some(clock));
            shop.sell(number).await;
            back_up(&shop.owner().await).await;
            earlier_packs.extend(files_in(&files_in(&shop.path("data/backups"))[0].join("packs")));
        }
        assert_eq!(files_in(&files_in(&shop.path("data/backups"))[0].join("snapshots")).len(), 1);
        assert!(earlier_packs.iter().any(|pack| !pack.exists()), "{earlier_packs:?}");

        // The last backup counts, and not the one with the latest date.
        shop.owner()
            .await
            .submit("/backups", &[&schedule[..2], &[("keep_last", "2"), ("keep_days", "0")]].concat())
            .await;
        // A snapshot that is listed and cannot be fetched keeps its packs, although no other one names them.
        let repository = files_in(&shop.path("data/backups")).remove(0);
        let snapshot = files_in(&repository.join("snapshots")).remove(0);
        let packs = files_in(&repository.join("packs"));
        fs::rename(&snapshot, shop.path("snapshot")).unwrap();
        harness::system::make_link(&snapshot, "nowhere");
        shop.start(Some("+365d"));
        back_up(&shop.owner().await).await;
        assert!(packs.iter().all(|pack| pack.exists()), "{packs:?}");
        fs::rename(shop.path("snapshot"), &snapshot).unwrap();
        shop.start(Some("+15h"));
        shop.sell(4).await;
        back_up(&shop.owner().await).await;

        shop.stop();
        let too_early = shop.command(&["restore", "data/backups", "--until", "2020-01-01T00:00"]).unwrap_err().message;
        assert!(too_early.contains("you can choose among: 20"), "{too_early}");
        shop.command(&["restore", "data/backups", "--replace-till"]).unwrap();
        shop.start(Some("+15h"));
        shop.receipt(4).await;
    });
}

#[test]
#[ignore = "slow"]
fn a_new_computer_backs_up_to_the_disk_that_it_was_restored_from() {
    in_system(async {
        let scratch = tempfile::tempdir().unwrap();
        let [old_path, new_path] = ["old", "new"].map(|name| scratch.path().join(name));
        fs::create_dir(&old_path).unwrap();
        let old = ShopComputer::set_up("store").await;
        let owner = old.owner().await;
        let chosen = owner.send_json(Method::PUT, "/api/v1/backups/place", &json!({ "folder": old_path })).await;
        back_up(&owner).await;
        drop(old);
        fs::rename(&old_path, &new_path).unwrap();

        let mut new = ShopComputer::new();
        let link_key = new.link_key().await;
        let recovery_key = chosen["recovery_key"].as_str().unwrap();
        let form = [("key", link_key.as_str()), ("place", new_path.to_str().unwrap()), ("recovery_key", recovery_key)];
        assert_eq!(new.post_openly("/start/restore", &form).await, StatusCode::SEE_OTHER);
        new.terminal().shows(" LOCKED ").await;
        let owner = new.owner().await;
        shows(&owner, "/backups", new_path.to_str().unwrap()).await;
        back_up(&owner).await;
        assert!(!new.path("backup-to-restore").exists() && !new.path("backup-to-restore.fresh").exists());
    });
}

#[test]
#[ignore = "slow"]
fn the_first_page_refuses_the_backup_of_a_later_version() {
    in_system(async {
        let disk = tempfile::tempdir().unwrap();
        let old = ShopComputer::set_up("store").await;
        let owner = old.owner().await;
        let chosen = owner.send_json(Method::PUT, "/api/v1/backups/place", &json!({ "folder": disk.path() })).await;
        let office = Database::open_sqlite::<ServerMigrator>(&old.path("data/hq/hq.sqlite")).await.unwrap();
        let later_step = "INSERT INTO seaql_migrations (version, applied_at) VALUES ('m29990101_later', 1)";
        db::scratch::run(&office.writer, later_step, []).await.unwrap();
        office.close().await.unwrap();
        back_up(&owner).await;
        drop(old);

        let mut new = ShopComputer::new();
        let link_key = new.link_key().await;
        let recovery_key = chosen["recovery_key"].as_str().unwrap();
        let place = disk.path().to_str().unwrap();
        let form = [("key", link_key.as_str()), ("place", place), ("recovery_key", recovery_key)];
        assert_eq!(new.post_openly("/start/restore", &form).await, StatusCode::SEE_OTHER);
        let page = format!("/start/restore?key={link_key}");
        until("the refusal", async || new.open_page(&page).await.filter(|page| page.contains("later version"))).await;
        assert!(!new.path("backup-to-restore").exists());
    });
}

#[test]
#[ignore = "slow"]
fn the_only_owner_gets_a_new_password_from_the_shops_own_program() {
    in_system(async {
        let shop = ShopComputer::set_up("store").await;
        assert!(shop.open_page("/sign-in").await.unwrap().contains("store-node user add"));
        assert!(shop.command(&["user", "add", "Admin"]).unwrap_err().message.contains("there is a user \"admin\""));
        let said = shop.command(&["user", "add", "admin"]).unwrap();
        let password = between(&said, "as hq_admin with the password ", "\n");
        Visitor::sign_in(&shop.at, "admin", password).await.unwrap().page("/users").await;
    });
}

#[test]
#[ignore = "slow"]
fn a_basket_that_was_open_during_a_backup_is_salvaged_as_it_was_paid() {
    in_system(async {
        let mut shop = ShopComputer::set_up("store").await;
        shop.sell(1).await;
        shop.scan_milk().await;
        shop.command(&["backup", "copy"]).unwrap();
        let paid = shop.take_cash(2).await;
        super::clocks::count_milk(&shop.owner().await, "7").await;
        shop.stop();
        fs::rename(shop.path("data"), shop.path("lost")).unwrap();

        shop.command(&["restore", "copy"]).unwrap();
        shop.start(None);
        shop.scan_milk().await;
        shop.terminal().pay(sandbox::terminal::CASH).await;
        shows(&shop.owner().await, "/api/v1/reports/sales?by=store", "\"2.00\"").await;
        shop.stop();
        let report = shop.command(&["salvage", "lost"]).unwrap();
        assert!(report.contains("S0001/1-2 of") && report.contains("Count S0001-1"), "{report}");
        shop.start(None);
        shows(&shop.owner().await, "/api/v1/reports/sales?by=store", "\"3.00\"").await;
        assert_eq!(shop.receipt(2).await, paid);
    });
}

#[test]
#[ignore = "slow"]
fn a_replaced_key_restores_only_a_backup_that_is_chosen_by_its_time() {
    in_system(async {
        let disk = tempfile::tempdir().unwrap();
        let place = disk.path().to_str().unwrap();
        let mut shop = ShopComputer::set_up("store").await;
        let owner = shop.owner().await;
        let chosen = owner.send_json(Method::PUT, "/api/v1/backups/place", &json!({ "folder": place })).await;
        back_up(&owner).await;
        owner.submit("/backups/key/new", &[]).await;
        back_up(&owner).await;
        shop.stop();

        let old = ["backup", "verify", place, "--recovery-key", chosen["recovery_key"].as_str().unwrap()];
        assert!(shop.command(&old).unwrap_err().message.contains("a new recovery key has replaced this one"));
        shop.command(&[&old[..], &["--until", "2999-01-01T00:00"]].concat()).unwrap();
        shop.command(&["restore", place]).unwrap();
        shop.start(None);
        shows(&shop.owner().await, "/backups", "Test a restore").await;
    });
}
