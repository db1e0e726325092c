//! A partner's settings, and its actor: schedule, retry, and one worker among several processes.

use std::fs;
use std::time::Duration;

use chrono::TimeDelta;
use exchange::batch::ExportPeriod;
use exchange::journal::PartnerStatus;
use exchange::settings::ExchangeSettings;
use runtime::node::{Node, Tree};
use sea_orm::DbBackend;
use serde_json::json;

use crate::delivery::with_folder;
use crate::office::{ExchangeRig, collect, keys_of, noon};
use crate::trade::{self, DAY};

async fn start(office: &ExchangeRig) -> Node {
    let mut tree = Tree::new("hq");
    exchange::tree::add_actors(&mut tree, &office.exchange);
    tree.start().await
}

async fn until(office: &ExchangeRig, is_reached: impl Fn(&PartnerStatus) -> bool) {
    let look = async || {
        let status = office.partner.status().await.expect("status");
        if is_reached(&status) { Ok(()) } else { Err(format!("{status:?}")) }
    };
    harness::eventually("a status of the partner", Duration::from_secs(30), Duration::from_millis(20), look).await;
}

#[actix::test]
async fn the_actor_sends_at_its_time_or_on_request_and_retries() {
    let (office, out) = with_folder(json!({"format": "json", "at": ["23:30"]})).await;
    let all = trade::documents();
    let sent = async || {
        let now_ms = Some(office.partner.clock.now_ms());
        until(&office, |status| status.last_sent_ms == now_ms && status.waiting == 0 && status.error.is_none()).await;
        collect(out.path())
    };
    office.record(&all[..3]).await;
    let mut nodes = vec![start(&office).await];
    if office.database.reader.get_database_backend() == DbBackend::Postgres {
        until(&office, |status| status.is_running).await;
        nodes.push(start(&office.reopen().await).await);
    }
    office.partner.resend(&ExportPeriod::days(DAY, DAY), "anna").await.expect("queued");
    assert_eq!(sent().await, keys_of(&all[..3]), "only the resend, since it is noon");

    fs::remove_dir_all(out.path()).expect("the share is away");
    office.partner.clock.set(noon() + TimeDelta::hours(12));
    until(&office, |status| status.is_running && status.error.is_some() && status.retry_ms.is_some()).await;
    fs::create_dir(out.path()).expect("the share is back");
    assert_eq!(sent().await, keys_of(&all[..3]));

    office.record(&all[3..]).await;
    office.partner.clock.set(noon() + TimeDelta::hours(13));
    office.partner.run_now().await.expect("asked");
    assert_eq!(sent().await, keys_of(&all[3..]));
    for node in nodes {
        assert_eq!(node.shutdown().await, [""; 0]);
    }
}

#[test]
fn invalid_settings_are_refused_by_name_and_show_no_secret() {
    let file = tempfile::NamedTempFile::new().expect("a file");
    let read = |table: &str| {
        fs::write(&file, format!("data = 'data'\n[exchange]\n{table}\n")).expect("written");
        ExchangeSettings::read(Some(file.path()), "OPENSTORE_UNSET").map(drop).map_err(|error| format!("{error:#}"))
    };
    let valid = "ERP-1 = { format = 'frontol', to = 'out', at = ['23:30'], since = 2026-01-01, stores = [12], default_vat = 20 }";
    assert_eq!(read(valid), Ok(()));
    for (table, reason) in [
        ("erp = { format = 'csv', too = 'out' }", "`too`"),
        ("erp = { to = 'out' }", "`format` is missing"),
        ("erp = { format = 'sap', to = 'out' }", "frontol"),
        ("erp = { format = 'csv' }", "set `from`"),
        ("erp = { format = 'csv', to = 'out', options.colour = 1 }", "`colour`"),
        ("erp = { format = 'csv', to = 'ftp://me:secret@erp.invalid' }", "must begin with http"),
        ("erp = { format = 'csv', to = 'http://me:secret@erp.invalid' }", "`remote_user`"),
        ("erp = { format = 'csv', to = 'http://erp.invalid:99999' }", "invalid address"),
        ("erp = { format = 'csv', to = 'out', timeout_s = 0 }", "`timeout_s`"),
        ("erp = { format = 'commerceml', user = 'erp', password = '' }", "`password`"),
        ("erp = { format = 'csv', to = 'out', remote_token = secret }", "line 3"),
        ("erp = { format = 'csv', to = 'http://me:secret?@erp.invalid' }", "invalid address"),
        ("erp = { format = 'csv', to = 'erp.invalid:80/sales' }", "begins with http"),
        ("erp = { format = 'csv', to = '~/out' }", "without ~"),
        (r"erp = { format = 'csv', from = '\\erp\share' }", "mounted folder"),
        ("format = 'csv'", "a table [exchange.NAME]"),
        ("'a/b' = { format = 'csv', to = 'out' }", "a name is"),
    ] {
        let error = read(table).expect_err(table);
        assert!(error.contains(reason) && !error.contains("secret"), "{error}");
    }
}
