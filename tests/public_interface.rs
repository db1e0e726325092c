//! Golden files of what other programs rely on: commands, routes, OpenAPI documents, metrics, link requests and
//! serialised types.
//!
//! A line may be added to these files. A line that changes or goes may break a program or the data of a release.
//! `UPDATE_EXPECT=1 cargo test --workspace --test all public_interface` writes them again.

mod link_requests;
mod serialised;

use std::collections::BTreeSet;
use std::process::Command;

use expect_test::expect_file;
use messages::v1::licence::Product;
use reqwest::Method;
use sandbox::in_system;
use sandbox::program::binary;
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use serde_json::Value;
use web::site::Site;

const OPS_TOKEN: &str = "a-long-token-for-the-metrics-of-a-test";

fn assert_golden(name: &str, lines: impl IntoIterator<Item = String>) {
    let text: String = lines.into_iter().map(|line| format!("{}\n", line.trim_end())).collect();
    let golden = expect_file![format!("{}/public_interface/{name}.txt", env!("CARGO_MANIFEST_DIR"))];
    // The library would print both texts whole, and the difference would be lost among them.
    if std::env::var_os("UPDATE_EXPECT").is_none() {
        let recorded = golden.data();
        let recorded = BTreeSet::from_iter(recorded.lines());
        let actual = BTreeSet::from_iter(text.lines());
        assert!(recorded == actual, "{name}.txt: lost {:#?}, new {:#?}", &recorded - &actual, &actual - &recorded);
    }
    golden.assert_eq(&text);
}

/// Returns the help of a command, followed by that of its subcommands.
fn help_lines(program: &str, command: &[&str]) -> Vec<String> {
    let output = Command::new(binary(program)).args(command).arg("--help").env("COLUMNS", "100").output().unwrap();
    assert!(output.status.success(), "{program} {command:?}");
    let help = String::from_utf8(output.stdout).unwrap();
    let mut lines = vec![format!("==== {program} {}", command.join(" "))];
    lines.extend(help.lines().map(str::to_owned));

    let listed = help.lines().skip_while(|line| *line != "Commands:").take_while(|line| !line.is_empty());
    let subcommands = listed.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    for subcommand in subcommands.filter(|name| !["", "help"].contains(name)) {
        lines.extend(help_lines(program, &[command, &[subcommand]].concat()));
    }
    lines
}

fn route_lines(site: &Site) -> BTreeSet<String> {
    let lines = site.routes().into_iter().map(|route| {
        let right = route.right.map_or_else(|| "anybody".to_owned(), |right| format!("{right:?}"));
        let scope = if route.is_for_stores { ", also for one store" } else { "" };
        format!("{} {}: {right}{scope}", route.path, route.method)
    });
    lines.collect()
}

/// Prose may be improved freely. A field that is named "description" is an object, and stays.
fn remove_prose(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|name, field| !(["summary", "description"].contains(&name.as_str()) && field.is_string()));
            fields.values_mut().for_each(remove_prose);
        }
        Value::Array(values) => values.iter_mut().for_each(remove_prose),
        _ => {}
    }
}

/// Returns a line for each operation and each component.
async fn openapi_lines(admin: &Visitor, address: &str) -> BTreeSet<String> {
    let mut document: Value = serde_json::from_str(&admin.page(address).await).unwrap();
    remove_prose(&mut document);
    document.sort_all_objects();
    let mut lines = BTreeSet::new();
    for (group, members) in ["paths", "components"].iter().flat_map(|part| document[part].as_object().unwrap()) {
        lines.extend(members.as_object().unwrap().iter().map(|(name, member)| format!("{group} {name} {member}")));
    }
    lines
}

#[test]
fn commands_and_flags_are_as_recorded() {
    for program in ["hq-node", "store-node", "emulator"] {
        assert_golden(&format!("help-{program}"), help_lines(program, &[]));
    }
}

#[test]
fn routes_operations_and_metrics_of_the_head_office_are_as_recorded() {
    in_system(async {
        let mut shop = Shop::open_with(async |options| options.ops_token = Some(OPS_TOKEN.to_owned())).await;
        let admin = shop.visitor("admin").await;
        assert_golden("routes-hq", route_lines(shop.chain().hq().unwrap().site()));
        assert_golden("openapi-hq", openapi_lines(&admin, "/api/openapi.json").await);
        assert_golden("openapi-accounts", openapi_lines(&admin, "/api/accounts/openapi.json").await);
        // The package ships this copy.
        let accounts: serde_json::Value =
            serde_json::from_str(&admin.page("/api/accounts/openapi.json").await).unwrap();
        expect_file![concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy/accounts-openapi.json")]
            .assert_eq(&format!("{accounts:#}\n"));

        let response = admin.ask(Method::GET, "/metrics").bearer_auth(OPS_TOKEN).send().await.unwrap();
        let metrics = response.text().await.unwrap();
        let names = metrics.lines().filter_map(|line| line.strip_prefix("# TYPE "));
        assert_golden("metrics", names.map(str::to_owned).collect::<BTreeSet<_>>());
        shop.close().await;
    });
}

#[test]
fn routes_and_operations_of_a_store_server_are_as_recorded_in_every_product() {
    in_system(async {
        let mut retail_lines = BTreeSet::new();
        for (name, product) in [("store", Product::Store), ("service", Product::Service), ("show", Product::Show)] {
            let mut shop = Shop::open_with(async |options| options.product = product).await;
            let store = shop.store.clone();
            let admin = Visitor::admin_of(shop.chain(), &store).await;
            let routes = route_lines(&shop.chain().store(&store).unwrap().site);
            let operations = openapi_lines(&admin, "/api/openapi.json").await;

            // The files of the other products list only what they add.
            let lines = &routes | &operations;
            let mut lacking = &retail_lines - &lines;
            // This operation names the product's own reports, so each file records it.
            lacking.retain(|line| !line.starts_with("/api/v1/reports/{name} get "));
            assert_eq!(lacking, BTreeSet::new(), "{name} lacks these");
            assert_golden(&format!("routes-{name}"), &routes - &retail_lines);
            assert_golden(&format!("openapi-{name}"), &operations - &retail_lines);
            if product == Product::Store {
                retail_lines = lines;
            }
            shop.close().await;
        }
    });
}

#[test]
fn serialised_types_keep_their_fields_and_variants() {
    assert_golden("serialised", serialised::shapes());
}

/// The numbers reach the wire. The names do not, so a line may change when a type is only renamed.
#[test]
fn link_requests_keep_their_own_numbers() {
    let requests = link_requests::declared();
    for pair in requests.windows(2) {
        assert_ne!(pair[0].number, pair[1].number, "`{}` and `{}` share a number", pair[0].line(), pair[1].line());
    }
    assert_golden("link-requests", requests.iter().map(link_requests::DeclaredRequest::line));
}
