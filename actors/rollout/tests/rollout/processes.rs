//! Rollouts to real processes, with everything going wrong that can.

use std::process::Command;
use std::time::Duration;

use futures_util::future::join_all;
use harness::effort;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use reqwest::Method;
use sandbox::program::{binary, output_of};
use sandbox::terminal::Terminal;
use sandbox::{in_system, until};
use serde_json::json;

use crate::rollout::chain::{PADDING_BYTES, TestChain, TestMachine, close_shift, later};
use crate::rollout::line::MeteredLine;

async fn sell_in_new_shift(till: &mut Terminal, sequence: u64) {
    till.open_shift().await;
    till.sell(sequence).await;
}

/// S1 is a server and a till, and S2 is one process with two tills. The long run adds 17 processes, which makes 20.
#[test]
#[ignore = "slow"]
fn fault_a_chain_is_upgraded_through_bad_releases_a_cut_line_and_power_cuts() {
    in_system(async {
        let is_whole = effort::setting("OPENSTORE_TEST_WHOLE_ROLLOUT").unwrap_or_else(effort::is_long);
        let tills_of_others: &[u32] = if is_whole { &[4, 3, 3, 3] } else { &[] };
        let chain = TestChain::open(2 + tills_of_others.len()).await;
        let line = MeteredLine::to(chain.port).await;
        let server = chain.server("S1", line.port);
        let counter = chain.till(&server, 1);
        let whole_store = chain.whole_store("S2");
        let mut processes = vec![server.run()];
        let mut till = counter.terminal();
        let mut whole_till = whole_store.run_with_screen();
        tokio::join!(sell_in_new_shift(&mut till, 1), sell_in_new_shift(&mut whole_till, 1));

        let mut other_counters = Vec::new();
        let mut other_tills = Vec::new();
        for (store, tills) in (3..).map(|number| format!("S{number}")).zip(tills_of_others) {
            let server = chain.server(&store, chain.port);
            processes.push(server.run());
            let counters = Vec::from_iter((1..=*tills).map(|number| chain.till(&server, number)));
            other_tills.extend(join_all(counters.iter().map(after_one_shift)).await);
            other_counters.extend(counters);
            chain.knows(&store).await;
        }
        chain.knows("S1").await;
        chain.knows("S2").await;
        let start = |version: &str| {
            chain.rollout(&["start", version, "--stage", "S1", "--stage", "100%", "--soak-minutes", "0"])
        };

        // A stranger's release is not even fetched.
        chain.publish(&later(1), "strangers.key");
        start(&later(1));
        chain.reaches("failed", &[("S1", "wrong_signature")]).await;
        assert!(line.received() < PADDING_BYTES / 2);
        let has_alarm = async || chain.admin.page("/api/v1/alarms").await.contains("upgrade_stopped");
        until("the alarm", async || has_alarm().await.then_some(())).await;
        assert!(chain.admin.page("/inbox").await.contains("An upgrade has stopped"));
        assert!(chain.try_rollout(&["status"]).is_err());

        // The line breaks during the download, and the till sells on.
        let received_before = line.received();
        line.break_after(PADDING_BYTES * 3 / 4);
        server.touch("stall");
        chain.publish(&later(2), "ours.key");
        start(&later(2));
        until("a broken line", async || line.is_broken().then_some(())).await;
        till.sell(2).await;
        line.mend();

        // The release migrates the server's database, and crashes.
        server.migrate_during_trial("store.sqlite").await;
        till.sell(3).await;
        server.remove("stall");
        let status = chain.reaches("failed", &[("S1", "went_back")]).await;
        assert!(status.contains("exit status: 3") && status.contains("a library is missing"), "{status}");
        assert!(processes[0].said().contains("the release has failed, so the machine goes back"));
        assert_eq!(counter.starts() + &whole_store.starts(), "", "the failure has stopped the rollout");

        chain.admin.submit("/upgrades", &[("do", "resume")]).await;
        chain.reaches("running", &[("S1", "upgraded"), ("S1/1", "waits_for_shift"), ("S2", "waiting")]).await;
        assert!(chain.rollout(&["status"]).contains("This stage waits for late machines until"));
        let received = line.received() - received_before;
        println!("{received} bytes came down the line for a release of {PADDING_BYTES}");
        assert!((PADDING_BYTES..PADDING_BYTES * 3 / 2).contains(&received), "it travels once, and resumes");

        // The till loses its power when the release has migrated its database.
        counter.touch("stall");
        close_shift(&mut till, 3).await;
        counter.migrate_during_trial("till-1/till.sqlite").await;
        drop(till);
        counter.remove("stall");
        let mut till = counter.terminal();
        chain.reaches("running", &[("S1/1", "upgraded")]).await;

        let seeded = other_counters.iter().zip(other_tills).zip(effort::first_seed()..);
        let mut other_tills = join_all(seeded.map(|((counter, till), seed)| cut_power(counter, till, seed))).await;

        // One open shift keeps the server and the other till of its process waiting.
        chain.reaches("running", &[("S2", "waits_for_shift"), ("S2/2", "waits_for_shift")]).await;
        assert_eq!(whole_store.starts(), "");
        tokio::join!(close_shift(&mut whole_till, 1), sell_in_new_shift(&mut till, 4));
        let status = chain.reaches("finished", &[("S2/1", "upgraded"), ("S2/2", "upgraded")]).await;
        assert_eq!(status.matches("\"upgraded\"").count(), 4 + processes.len() + other_tills.len(), "{status}");

        join_all(other_tills.iter_mut().chain([&mut whole_till]).map(|till| sell_in_new_shift(till, 2))).await;
        chain.has_receipts(6 + 2 * other_tills.len() as u64).await;
        assert!(processes.iter_mut().all(|server| server.is_running()));
        until("the end of the alarm", async || (!has_alarm().await).then_some(())).await;
        assert!(chain.rollout(&["status"]).contains("has passed all stages"));
        let log = chain.admin.page("/api/v1/changes?area=upgrades").await;
        assert!(log.contains(r#"["running","failed"]"#) && log.contains(r#""who":"admin""#), "{log}");
        let refusal = chain.try_rollout(&["start", &later(1), "--stage", "100%"]).unwrap_err().message;
        assert!(refusal.contains("already runs a later version"), "{refusal}");
        commands_run_in_the_newest_version(&server);
    });
}

#[test]
#[ignore = "slow"]
fn a_restored_head_office_does_not_go_on_with_a_rollout_by_itself() {
    in_system(async {
        let mut chain = TestChain::open(1).await;
        chain.admin.send_json(Method::PUT, "/api/v1/stores/S1", &json!({ "name": "Corner" })).await;
        chain.publish(&later(1), "release.key");
        chain.rollout(&["start", &later(1), "--stage", "S1"]);
        chain.reaches("running", &[]).await;
        chain.restore().await;
        chain.reaches("stopped", &[]).await;
    });
}

async fn after_one_shift(counter: &TestMachine) -> Terminal {
    let mut till = counter.terminal();
    sell_in_new_shift(&mut till, 1).await;
    close_shift(&mut till, 1).await;
    till
}

/// Kills a till at a random moment of its switch, and starts it again.
async fn cut_power(counter: &TestMachine, till: Terminal, seed: u64) -> Terminal {
    let has_begun = async || (!counter.starts().is_empty()).then_some(());
    sandbox::eventually("a trial", 5 * sandbox::PATIENCE, has_begun).await;
    tokio::time::sleep(Duration::from_millis(StdRng::seed_from_u64(seed).random_range(0..6_000))).await;
    drop(till);
    counter.terminal()
}

fn commands_run_in_the_newest_version(server: &TestMachine) {
    let back_up = |command: &mut Command, name: &str| {
        output_of(command.arg("backup").arg(server.folder.join(name)).arg("--config").arg(server.settings())).unwrap();
        server.starts().matches("backup").count()
    };
    assert_eq!(back_up(&mut Command::new(binary("store-node")), "first"), 1, "the release has made the backup");
    assert!(server.folder.join("first/S1").exists() && !server.folder.join("first/installed-releases").exists());

    let mut newer_package = Command::new(binary("store-node"));
    assert_eq!(back_up(newer_package.env("OPENSTORE_RELEASE_VERSION", later(3)), "second"), 1, "a newer package wins");
}

#[test]
#[ignore = "slow"]
fn fault_machines_that_hang_lack_room_or_take_no_part_are_named_and_passed() {
    in_system(async {
        let chain = TestChain::open(4).await;
        let keyless = chain.server("S1", chain.port);
        keyless.remove("release-keys");
        let opted_out = chain.server("S2", chain.port).with("enabled = false");
        let full = chain.server("S3", chain.port).with("keep_free_mib = 4000000000");
        let hanging = chain.server("S4", chain.port).with("ready_within_s = 1");
        hanging.touch("stall");
        let machines = [keyless, opted_out, full, hanging];
        let mut servers = machines.each_ref().map(TestMachine::run);
        join_all(machines.iter().map(|machine| chain.knows(&machine.store))).await;
        let version = later(1);
        chain.publish(&version, "ours.key");

        let form = |stages| {
            [
                ("do", "start"),
                ("version", &*version),
                ("stages", stages),
                ("soak_minutes", "0"),
                ("patience_minutes", "60"),
            ]
        };
        assert!(chain.admin.post("/upgrades", &form("S1, S9")).await.unwrap_err().contains("neither an open store"));
        chain.admin.submit("/upgrades", &form("S1, S2\nS3\nS4")).await;
        chain.reaches("unproven", &[("S1", "no_key"), ("S2", "opted_out"), ("S3", "waiting"), ("S4", "waiting")]).await;
        chain.rollout(&["resume"]);
        assert!(chain.reaches("failed", &[("S3", "disk_full")]).await.contains("MiB are needed"));

        let skip =
            async || chain.admin.send_json(Method::POST, "/api/v1/rollout/resume", &json!({ "failed": "skip" })).await;
        skip().await;
        chain.reaches("unproven", &[]).await;
        skip().await;
        assert!(chain.reaches("failed", &[("S4", "went_back")]).await.contains("not ready within 1 s"));
        assert!(chain.admin.page("/upgrades").await.contains("It runs its previous version"));
        skip().await;
        chain.reaches("running", &[("S3", "disk_full"), ("S4", "went_back")]).await;
        assert!(servers.iter_mut().all(|server| server.is_running()));

        assert!(chain.rollout(&["status"]).contains("Make room and resume"));

        let not_signed = chain.try_rollout(&["sign", "hq.toml", "--key", "ours.key", "--version", &version]);
        assert!(not_signed.unwrap_err().message.contains("hq.toml cannot be signed: it is not a program"));
        let not_signed = chain.try_rollout(&["sign", binary("hq-node").to_str().unwrap(), "--key", "ours.key"]);
        assert!(not_signed.unwrap_err().message.contains("the program is not store-node"));

        assert!(chain.try_rollout(&["remove", &version]).unwrap_err().message.contains("Stop its rollout first"));
        chain.rollout(&["stop"]);
        chain.rollout(&["remove", &version]);
        assert_eq!(chain.admin.json("/api/v1/releases").await, json!({ "releases": [] }));
    });
}

/// Only the long run sends the built program, since it is hundreds of megabytes without optimisation.
#[test]
#[ignore = "slow"]
fn a_large_release_is_never_in_memory_and_receipts_pass_it() {
    in_system(async {
        let chain = TestChain::open(1).await;
        let machine = chain.server("S1", chain.port);
        let server = machine.run();
        let mut till = chain.till(&machine, 1).with("enabled = false").terminal();
        sell_in_new_shift(&mut till, 1).await;
        chain.knows("S1").await;

        let program =
            effort::setting("OPENSTORE_TEST_PROGRAM").or_else(|| effort::is_long().then(|| binary("store-node")));
        let is_real = program.is_some();
        let program = program.unwrap_or_else(|| {
            let file = chain.folder.path().join("program");
            let script = format!("#!/bin/sh\nexec {:?} \"$@\"\n{}", binary("store-node"), "#".repeat(48 << 20));
            std::fs::write(&file, script).unwrap();
            file
        });
        let program_mib = program.metadata().unwrap().len() >> 20;
        let file = chain.rollout(&["sign", program.to_str().unwrap(), "--key", "ours.key", "--version", &later(1)]);
        let memory_before = chain.office.peak_memory_mib();
        let upload = chain.admin.ask(Method::POST, "/api/v1/releases").timeout(5 * sandbox::PATIENCE);
        upload
            .body(std::fs::read(chain.folder.path().join(file)).unwrap())
            .send()
            .await
            .unwrap()
            .error_for_status()
            .unwrap();
        let growth = chain.office.peak_memory_mib().saturating_sub(memory_before);
        println!("an upload of {program_mib} MiB raised the head office's peak by {growth} MiB");
        assert!(growth < program_mib * 3 / 4);

        let plan = json!({ "version": later(1), "stages": ["100%"], "soak_minutes": 0, "patience_minutes": 60 });
        let started = chain.admin.send_json(Method::PUT, "/api/v1/rollout", &plan).await;
        let repeated = chain.admin.send_json(Method::PUT, "/api/v1/rollout", &plan).await;
        assert_eq!(started["rollout"]["attempt"], repeated["rollout"]["attempt"]);
        until("a download", async || machine.folder.join("data/installed-releases").exists().then_some(())).await;
        till.sell(2).await;
        chain.has_receipts(2).await;
        println!("when the receipt had arrived: {}", chain.admin.page("/api/v1/rollout").await);
        // A download gives way to a busy processor too, so its end may be minutes away.
        if !is_real {
            return;
        }
        chain.reaches("finished", &[("S1", "upgraded"), ("S1/1", "opted_out")]).await;
        till.sell(3).await;
        chain.has_receipts(3).await;
        assert_eq!(server.said().matches("trying a release").count(), 1);
    });
}
