//! A chain of three computers is shut for up to 400 days, sells under wrong clocks, and loses databases and disks.
//! Each receipt that is whole on some disk must count once, on its right day or listed as misdated.
//!
//! `OPENSTORE_RESTORE_SEEDS` sets the number of seeds. A failure leaves its folders and logs.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use chrono::{DateTime, NaiveDate, TimeDelta, Timelike, Utc};
use futures_util::future::join_all;
use harness::effort;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use reqwest::Method;
use sandbox::in_system;
use sandbox::office::until_ok;
use serde_json::{Value, json};

use super::chain::{ChainComputer, ComputerKind};

const ROUNDS: usize = 2;
const DAY_S: i64 = 86_400;
const GAP_DAYS: [i64; 4] = [1, 1, 40, 400];
const LEAP_DAYS: [i64; 4] = [-500, -10, 10, 365];
const ARCHIVE_DAYS: i64 = 35;
const COMPUTERS: [ComputerKind; 3] = [ComputerKind::Office, ComputerKind::Server, ComputerKind::Till];
const TILLS: [u32; 3] = [1, 2, 3];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Loss {
    Nothing,
    /// The server's own database is damaged, and its tills' are whole.
    Database,
    Disk,
    DiskAndBackups,
}

#[derive(Debug)]
struct RoundPlan {
    gap_days: i64,
    leaping: ComputerKind,
    leap_days: i64,
    switched_off: Option<ComputerKind>,
    /// This till closes its shift after each sale, and the others keep theirs.
    closing_till: u32,
    /// They are in the order of [`COMPUTERS`].
    losses: [Loss; 3],
}

impl RoundPlan {
    fn new(random: &mut StdRng) -> RoundPlan {
        let losses: [&[Loss]; 3] = [
            &[Loss::Nothing, Loss::Database, Loss::Disk],
            &[Loss::Nothing, Loss::Database, Loss::Disk, Loss::DiskAndBackups],
            &[Loss::Nothing, Loss::Nothing, Loss::DiskAndBackups],
        ];
        RoundPlan {
            gap_days: *GAP_DAYS.choose(random).unwrap(),
            leaping: *COMPUTERS.choose(random).unwrap(),
            leap_days: *LEAP_DAYS.choose(random).unwrap(),
            switched_off: *[None, None, Some(ComputerKind::Office), Some(ComputerKind::Server)].choose(random).unwrap(),
            closing_till: random.random_range(1..=3),
            losses: losses.map(|possible| *possible.choose(random).unwrap()),
        }
    }
}

#[derive(Debug)]
struct Sale {
    till: u32,
    number: i64,
    day: NaiveDate,
    is_lost: bool,
}

struct AgeingChain {
    computers: [ChainComputer; 3],
    /// The true time is so many seconds after that of the test.
    ahead_s: i64,
    /// It has every receipt that a customer has got, by its id.
    sales: BTreeMap<String, Sale>,
    backed_up: BTreeSet<String>,
}

/// Returns the number of each receipt by its id. Tills keep that as text, and servers as bytes.
fn receipts_in(file: &Path) -> BTreeMap<String, i64> {
    let select = "SELECT lower(iif(typeof(uid) = 'blob', hex(uid), replace(uid, '-', ''))), sequence FROM receipt";
    if file.exists() { pairs_in(file, select) } else { BTreeMap::new() }
}

fn pairs_in<T: rusqlite::types::FromSql>(file: &Path, select: &str) -> BTreeMap<String, T> {
    let database = rusqlite::Connection::open_with_flags(file, rusqlite::OpenFlags::SQLITE_OPEN_READ_ONLY).unwrap();
    let mut statement = database.prepare(select).unwrap();
    statement.query_map([], |row| Ok((row.get(0)?, row.get(1)?))).unwrap().map(Result::unwrap).collect()
}

impl AgeingChain {
    async fn open(folder: &Path) -> AgeingChain {
        // The test begins tomorrow at nine, so that no day ends by itself.
        let ahead_s = DAY_S + 9 * 3_600 - i64::from(Utc::now().num_seconds_from_midnight());
        let office = ChainComputer::office(folder, Some(ahead_s)).await;
        let server = office.add_below().await;
        office.add_hosted_till().await;
        let till = server.add_below().await;
        let computers = [office, server, till];
        let mut chain = AgeingChain { computers, ahead_s, sales: BTreeMap::new(), backed_up: BTreeSet::new() };
        chain.sell(&TILLS, 1).await;
        chain.check().await;
        for server in &chain.computers[..2] {
            server.command(&["backup", "copy"]).unwrap();
        }
        chain.backed_up.extend(chain.sales.keys().cloned());
        chain
    }

    fn now(&self) -> DateTime<Utc> {
        Utc::now() + TimeDelta::seconds(self.ahead_s)
    }

    fn computer_of(&self, till: u32) -> &ChainComputer {
        &self.computers[if till == 3 { 2 } else { 1 }]
    }

    fn till_file(&self, till: u32) -> PathBuf {
        self.computer_of(till).folder.join(format!("data/S1/till-{till}/till.sqlite"))
    }

    /// The servers' come first, in the order of [`COMPUTERS`].
    fn databases(&self) -> Vec<PathBuf> {
        let [office, server, _] = &self.computers;
        let of_servers = [office.folder.join("data/hq.sqlite"), server.folder.join("data/S1/store.sqlite")];
        of_servers.into_iter().chain(TILLS.map(|till| self.till_file(till))).collect()
    }

    async fn sell(&mut self, tills: &[u32], closing_till: u32) {
        let sell_at = async |&till: &u32| {
            let mut keyboard = self.computer_of(till).keyboard(till).await;
            keyboard.sell_milk().await;
            if till == closing_till {
                keyboard.close_shift().await;
            }
        };
        join_all(tills.iter().map(sell_at)).await;
        for &till in tills {
            let mut new = receipts_in(&self.till_file(till));
            new.retain(|id, _| !self.sales.contains_key(id));
            assert_eq!(new.len(), 1, "till {till} has made {new:?}");
            let (id, number) = new.pop_first().unwrap();
            let earlier = self.sales.values().find(|sale| sale.till == till && sale.number == number);
            assert!(earlier.is_none(), "the number of {earlier:?} is used again");
            self.sales.insert(id, Sale { till, number, day: self.now().date_naive(), is_lost: false });
        }
    }

    async fn trade_under_a_wrong_clock(&mut self, plan: &RoundPlan) {
        self.computers.iter_mut().for_each(ChainComputer::stop);
        self.ahead_s += plan.gap_days * DAY_S;
        // No process runs for the hour after which it would empty its archive.
        for file in self.databases().iter().filter(|_| plan.gap_days > ARCHIVE_DAYS) {
            rusqlite::Connection::open(file).unwrap().execute("DELETE FROM document_block", []).unwrap();
        }
        for computer in self.computers.iter_mut().filter(|computer| Some(computer.kind) != plan.switched_off) {
            let error_days = if computer.kind == plan.leaping { plan.leap_days } else { 0 };
            computer.ahead_s = Some(self.ahead_s + error_days * DAY_S);
            computer.start().await;
        }
        let tills = if plan.switched_off == Some(ComputerKind::Server) { &TILLS[2..] } else { &TILLS };
        self.sell(tills, plan.closing_till).await;
    }

    fn lose(&mut self, losses: [Loss; 3]) {
        self.computers.iter_mut().for_each(ChainComputer::stop);
        let databases = self.databases();
        for (nth, loss) in losses.into_iter().enumerate() {
            match loss {
                Loss::Nothing => {}
                Loss::Database => fs::remove_file(&databases[nth]).unwrap(),
                Loss::Disk | Loss::DiskAndBackups => {
                    fs::remove_dir_all(self.computers[nth].folder.join("data")).unwrap()
                }
            }
        }
        let on_disks = BTreeMap::from_iter(databases.iter().flat_map(|file| receipts_in(file)));
        for (id, sale) in &mut self.sales {
            sale.is_lost = !on_disks.contains_key(id) && !self.backed_up.contains(id);
        }
    }

    /// Does what the manual says, with the clocks put right.
    async fn recover(&mut self, losses: [Loss; 3]) {
        for (nth, loss) in losses.into_iter().enumerate() {
            self.computers[nth].ahead_s = Some(self.ahead_s);
            if matches!(loss, Loss::Database | Loss::Disk) {
                self.computers[nth].command(&["restore", "copy"]).unwrap();
            }
            if losses[..=nth].contains(&Loss::DiskAndBackups) {
                self.computers[nth].enrol_at(&self.computers[nth - 1]);
            }
            self.computers[nth].start().await;
        }
        let time = json!({ "at_ms": self.now().timestamp_millis() });
        self.computers[0].owner().await.send_json(Method::POST, "/api/v1/clock", &time).await;
    }

    async fn check(&self) {
        let whole = BTreeMap::from_iter(self.sales.iter().filter(|(_, sale)| !sale.is_lost));
        let days = until_ok("every whole receipt at the head office", async || {
            let days: BTreeMap<String, String> =
                pairs_in(&self.databases()[0], "SELECT lower(hex(uid)), business_day FROM receipt");
            let missing = Vec::from_iter(whole.iter().filter(|(id, _)| !days.contains_key(**id)));
            if missing.is_empty() { Ok(days) } else { Err(format!("{missing:?}")) }
        })
        .await;
        assert!(days.keys().all(|id| self.sales.contains_key(id)), "{days:?}");

        let owner = self.computers[0].owner().await;
        let by_store = owner.json("/api/v1/reports/sales?by=store").await;
        assert_eq!(by_store[0]["sales"], format!("{}.00", days.len()), "each counts once");
        let misdated = owner.json("/api/v1/misdated-receipts").await;
        for (id, sale) in whole.into_iter().filter(|(id, sale)| days[*id] != sale.day.to_string()) {
            let names_it = |run: &Value| {
                let numbers = run["proposal"]["first"].as_i64()..=run["proposal"]["last"].as_i64();
                run["proposal"]["till"] == sale.till && numbers.contains(&Some(sale.number))
            };
            assert!(misdated["runs"].as_array().unwrap().iter().any(names_it), "{sale:?} counts for {}", days[id]);
        }
    }
}

#[test]
#[ignore = "needs faketime"]
fn whole_receipts_count_once_through_random_gaps_leaps_and_lost_computers() {
    let first = effort::first_seed();
    for seed in first..first + effort::setting("OPENSTORE_RESTORE_SEEDS").unwrap_or(effort::share(2, 200)) {
        let mut random = StdRng::seed_from_u64(seed);
        let folder = tempfile::tempdir().unwrap().keep();
        in_system(async {
            let mut chain = AgeingChain::open(&folder).await;
            for plan in [(); ROUNDS].map(|()| RoundPlan::new(&mut random)) {
                println!("seed {seed} in {}: {plan:?}", folder.display());
                chain.trade_under_a_wrong_clock(&plan).await;
                chain.lose(plan.losses);
                chain.recover(plan.losses).await;
                chain.sell(&TILLS, plan.closing_till).await;
                chain.check().await;
                if plan.losses[1] == Loss::DiskAndBackups {
                    fs::remove_dir_all(chain.computers[1].folder.join("copy")).unwrap();
                    chain.computers[1].command(&["backup", "copy"]).unwrap();
                }
            }
        });
        fs::remove_dir_all(folder).unwrap();
    }
}
