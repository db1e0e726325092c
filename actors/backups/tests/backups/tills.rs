//! A restore leaves every whole till of the machine as it is.

use std::fs;
use std::path::Path;

use backups::commands::{BackupArgs, WholeTill, run_restore};
use backups::machine::{BackupMachine, NodeData, NodeKind};
use backups::repairing::clear_for_refill;
use db::database::Location;
use sea_orm::{ConnectionTrait, Database};

/// Makes a database that has only what tells installations apart, and a file beside it that no backup has.
async fn start_node(data: &Path, node: &NodeData) {
    let file = data.join(&node.file);
    fs::create_dir_all(file.parent().unwrap()).unwrap();
    let database = Database::connect(format!("sqlite://{}?mode=rwc", file.display())).await.unwrap();
    let create = "CREATE TABLE seaql_migrations AS SELECT 'first' AS version, 1 AS applied_at";
    database.execute_unprepared(create).await.unwrap();
    database.close().await.unwrap();
    fs::write(file.with_file_name("paired-screens"), "a tablet").unwrap();
}

fn till(number: u32) -> NodeData {
    NodeData { name: format!("S1/{number}"), kind: NodeKind::Till, file: format!("till-{number}/till.sqlite").into() }
}

async fn back_up(machine: &BackupMachine, to: &Path) -> String {
    let args = BackupArgs { to: to.to_owned(), backup: None, pg_dump: false, encrypted: Default::default() };
    args.run(|| Ok(machine.clone())).await.unwrap()
}

#[tokio::test]
async fn a_damaged_till_holds_up_no_backup_and_is_refilled_until_a_restore_succeeds() {
    let folder = tempfile::tempdir().unwrap();
    let data = folder.path().join("data");
    let copy = folder.path().join("copy");
    let kind = NodeKind::Server(Location::File(data.join("store.sqlite")));
    let nodes = vec![NodeData { name: "S1".to_owned(), kind, file: "store.sqlite".into() }, till(1), till(2)];
    let machine = BackupMachine::new(data.clone(), nodes.clone());
    for node in &nodes {
        start_node(&data, node).await;
    }
    fs::write(data.join("till-2/till.sqlite"), [7; 8_192]).unwrap();
    let report = back_up(&machine, &copy).await;
    assert!(report.contains("till S1/2 is damaged, and is left out") && !report.contains("S1/1"), "{report}");

    assert_eq!(clear_for_refill(&machine, &copy).await.unwrap(), ["S1/2"]);
    // The refill has made a new database, and then failed.
    start_node(&data, &nodes[2]).await;
    assert_eq!(clear_for_refill(&machine, &copy).await.unwrap(), ["S1/2"]);

    let report = run_restore(&machine, &copy, WholeTill::Spared, &hq_node::rights::all()).await.unwrap();
    assert_eq!(report.matches("was left as it is").count(), 2, "{report}");
    assert_eq!(clear_for_refill(&machine, &copy).await.unwrap(), [""; 0]);
}

#[tokio::test]
async fn every_whole_till_stays_with_its_screens_even_one_that_was_added_after_the_backup() {
    let folder = tempfile::tempdir().unwrap();
    let data = folder.path().join("data");
    let copy = folder.path().join("copy");
    let office = NodeData::head_office(Path::new("hq"), Location::File(data.join("hq/hq.sqlite")));
    let nodes = vec![office, till(1), till(2), till(3), till(4)];
    let machine = BackupMachine::new(data.clone(), nodes.clone());
    for node in &nodes[..4] {
        start_node(&data, node).await;
    }
    back_up(&machine, &copy).await;
    start_node(&data, &nodes[4]).await;
    fs::write(data.join("till-3/till.sqlite"), "damaged").unwrap();

    let report = run_restore(&machine, &copy, WholeTill::Spared, &hq_node::rights::all()).await.unwrap();
    let is_paired = |number: u32| data.join(format!("till-{number}/paired-screens")).exists();
    assert_eq!([1, 2, 3, 4].map(is_paired), [true, true, false, true], "{report}");
    assert_eq!(report.matches("was left as it is").count(), 3, "{report}");
    assert!(report.contains("WARNING: what till S1/3 sold after the backup is lost"), "{report}");
}
