//! A script sells from the catalogue of a head office in another process.

use std::fs;
use std::process::Command;

use sandbox::in_system;
use sandbox::program::{Program, binary, free_port, output_of};

const TOKEN: &str = "the token of the replayed store";
const SCRIPT: &str = r#"{"do": "open_shift", "store": "S1", "till": 1, "at": "2026-12-25T09:00:00", "operator": "1", "float": "0"}
{"do": "settle"}
{"do": "receipt", "lines": [{"code": "G599", "quantity": "2"}], "tenders": [{"tender": "cash", "amount": "14.00"}]}
"#;

#[test]
fn settling_waits_for_the_catalogue_of_a_head_office_elsewhere() {
    in_system(async {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name);
        let run = |program, arguments: &[&str]| {
            output_of(Command::new(binary(program)).current_dir(&folder).args(arguments)).unwrap()
        };
        let port = free_port();
        let stores = format!("stores = [{{ store = \"S1\", token = {TOKEN:?} }}]");
        fs::write(path("hq.toml"), format!("data = {:?}\nlisten = \"127.0.0.1:{port}\"\n{stores}", path("hq")))
            .unwrap();
        let items = Vec::from_iter((0..600).map(|number| format!("G{number},Goods {number},7.00,10")));
        fs::write(path("items.csv"), format!("code,name,price,vat\n{}", items.join("\n"))).unwrap();
        fs::write(path("day.jsonl"), SCRIPT).unwrap();
        let serve =
            || Program::start("hq-node", &["serve", "--config", &path("hq.toml").to_string_lossy()], path("log"));
        let mut office = serve();
        office.listens(port).await;
        // The command needs a database that exists and is not open.
        office.kill();
        run("hq-node", &["import", "items", "items.csv", "--config", "hq.toml"]);
        let mut office = serve();
        office.listens(port).await;

        run("store-node", &["replay", "day.jsonl", "--hq", &format!("ws://127.0.0.1:{port}/link"), "--token", TOKEN]);
        let sales = run("hq-node", &["report", "sales", "--config", "hq.toml"]);
        assert!(sales.contains("14.00"), "{sales}");
    });
}
