//! Orders through REST: how long the head office takes to store one, and how soon the kitchen has a rush of them.

use std::time::Instant;

use reqwest::Method;
use runtime::clock::Clock;
use sandbox::cafe::{Cafe, Plan, numbered_dishes};
use sandbox::until;
use sandbox::visitor::{PASSWORD, Visitor};
use serde_json::json;
use web::rights::Role;

use crate::bare::Bare;
use crate::table::{Table, Times, ms};

const ORDERS: &str = "/api/v1/online-orders";
/// An order stores about this much, with its entry in the trail.
const COMMIT_BYTES: usize = 3_000;

pub(crate) async fn measure(table: &mut Table) {
    for (dishes, orders) in [(150, 40), (1_500, 400)] {
        let cafe = Cafe::open(Plan { clock: Clock::system(), ..Plan::of(1, numbered_dishes(dishes, 6)) }).await;
        let bare = Bare::open(&cafe.folder.path().join("bare.sqlite")).await;
        let office = cafe.chain.hq().expect("it runs");
        access::sign_in::put(office.database(), "site", Role::HqAdmin, PASSWORD).await.expect("a user");
        let site = Visitor::sign_in(&format!("http://{}", office.addr()), "site", PASSWORD).await.expect("a session");
        let lines = [1, 2, 3].map(|back| json!({ "dish": (dishes - back).to_string(), "count": 1 }));
        let order = json!({ "dining": "takeaway", "name": "Ann", "lines": lines });
        until("the menu", async || site.try_send_json(Method::POST, &format!("{ORDERS}/quote"), &order).await.ok())
            .await;

        let mut answers = Times::default();
        let mut commits = Times::default();
        let began = Instant::now();
        for _ in 0..orders {
            let sent = Instant::now();
            site.send_json(Method::POST, ORDERS, &order).await;
            answers.add(sent.elapsed());
            commits.add(bare.commits(1, COMMIT_BYTES).await);
        }
        cafe.printed(3 * orders).await;
        let printed = began.elapsed();
        let [answer, commit] = [&mut answers, &mut commits].map(|times| ms(times.median()));
        let what = format!("an order from {dishes} dishes");
        table.row(&what, format!("{answer:.1} ms"), format!("bare commit, {commit:.1} ms"), answer / commit);
        table.note(format!("{orders} orders in a row are on paper after {printed:.1?}"));
        bare.close().await;
        cafe.close().await;
    }
}
