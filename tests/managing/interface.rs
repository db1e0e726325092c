//! The interface for machines, as Schemathesis and Prometheus's own tool judge it.

use std::io::Write;
use std::process::{Command, Stdio};

use reqwest::Method;
use sandbox::house::{House, block};
use sandbox::in_system;
use sandbox::management::{TWO_MONDAYS, between, json, store};
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::Value;

const MONITORING: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy/monitoring");

async fn passes(mut command: Command, input: String) {
    let run = move || {
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
        child.stdin.take().map(|mut stdin| stdin.write_all(input.as_bytes())).transpose()?;
        child.wait_with_output()
    };
    let ended = tokio::task::spawn_blocking(run).await.expect("no panic").expect("the program runs");
    assert!(
        ended.status.success(),
        "{}{}",
        String::from_utf8_lossy(&ended.stdout),
        String::from_utf8_lossy(&ended.stderr)
    );
}

/// Every operation is described, and no generated request gets a 5xx or an answer outside its description.
async fn is_as_described(admin: &Visitor, role: &str) {
    let document = json(admin, "/api/openapi.json").await;
    for (path, item) in document["paths"].as_object().expect("paths") {
        assert!(
            item.as_object().is_some_and(|it| it.values().all(|operation| operation["summary"].is_string())),
            "{path}"
        );
    }
    assert!(admin.page("/interface").await.contains("GET /api/v1/reports/{name}"));
    let issued =
        admin.post("/users/tokens", &[("do", "issue"), ("name", "fuzzer"), ("role", role)]).await.expect("a token");
    let token = between(&issued, "os_", "<").split([' ', '.']).next().expect("a token");
    let folder = tempfile::tempdir().expect("a folder");
    let seed = harness::effort::first_seed().to_string();
    let examples = harness::effort::share("2", "200");
    let checks = "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance";
    let mut command = Command::new(std::env::var("INTERFACE_PYTHON").expect("INTERFACE_PYTHON is set"));
    command.current_dir(folder.path()).args(["-c", "from schemathesis.cli import schemathesis; schemathesis()", "run"]);
    command.args([&format!("{}/api/openapi.json", admin.at), "--header", &format!("Authorization: Bearer os_{token}")]);
    command.args(["--checks", checks, "--phases", "examples,fuzzing", "--max-examples", examples, "--seed", &seed]);
    command.args(["--suppress-health-check", "all", "--warnings", "off", "--no-color"]);
    passes(command, String::new()).await;
}

#[test]
#[ignore = "needs INTERFACE_PYTHON, a Python with the package schemathesis"]
fn the_head_offices_interface_is_as_described() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(TWO_MONDAYS).await;
        is_as_described(&shop.visitor("admin").await, "hq_admin").await;
        shop.close().await;
    });
}

#[test]
#[ignore = "needs INTERFACE_PYTHON, a Python with the package schemathesis"]
fn a_store_servers_interface_is_as_described() {
    in_system(async {
        let house = House::open(1, 0).await;
        house.session(house.add_hall(block("Blue hall", 2, 5)).await).await;
        is_as_described(&Visitor::admin_of(&house.chain, &store("S1")).await, "store_admin").await;
        house.close().await;
    });
}

#[test]
#[ignore = "needs promtool"]
fn promtool_accepts_the_metrics_and_the_rules_and_every_query_names_a_metric_that_exists() {
    in_system(async {
        let token = "a-long-token-for-the-metrics-of-a-test".to_owned();
        let mut shop = Shop::open_with(async |options| options.ops_token = Some(token.clone())).await;
        let request =
            shop.visitor("admin").await.ask(Method::GET, "/metrics").header("accept", "text/plain").bearer_auth(&token);
        let metrics = request.send().await.expect("an answer").text().await.expect("text");
        let promtool = |args: &[&str]| {
            let mut command = Command::new("promtool");
            command.current_dir(MONITORING).args(args);
            command
        };
        passes(promtool(&["check", "metrics"]), metrics.clone()).await;
        passes(promtool(&["check", "rules", "rules.yml"]), String::new()).await;

        let read = |name: &str| std::fs::read_to_string(format!("{MONITORING}/{name}")).expect("a file");
        let dashboard: Value = serde_json::from_str(&read("dashboard.json")).expect("JSON");
        let panels = dashboard["panels"].as_array().expect("panels").iter();
        let queries = panels.flat_map(|panel| panel["targets"].as_array().expect("queries")).map(|it| &it["expr"]);
        let rules = Vec::from_iter(
            queries.zip(0..).map(|(query, nth)| serde_json::json!({ "record": format!("panel_{nth}"), "expr": query })),
        );
        let as_rules = serde_json::json!({ "groups": [{ "name": "panels", "rules": rules }] }).to_string();
        passes(promtool(&["check", "rules", "/dev/stdin"]), as_rules.clone()).await;
        let all = as_rules + &read("rules.yml");
        let names = all
            .split(|letter: char| !letter.is_ascii_lowercase() && letter != '_')
            .filter(|it| it.starts_with("openstore_"));
        assert!(names.clone().count() > 15);
        for name in names {
            assert!(metrics.contains(&format!("\n{name}")), "{name}");
        }
        shop.close().await;
    });
}
