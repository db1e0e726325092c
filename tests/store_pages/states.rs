//! The pages show what is true of scales, tills and stores, and say "unknown" where nobody can know.

use backoffice::now::view::ContactStatus;
use backoffice::pages::TradeState;
use domain::ids::TillId;
use runtime::supervisor::SupervisorOrder;
use scales::view::{ScalePhase, ScaleView};
use web::rights::StoreScope;

use super::days::row;
use super::*;

const GREEN: &str = "class=\"good\"";

impl Store {
    /// The page, once it contains `text`.
    async fn shows(&self, path: &str, session: &str, text: &str) -> String {
        eventually(text, PATIENCE, async || Some(self.page(path, session).await).filter(|page| page.contains(text)))
            .await
    }
}

#[test]
#[ignore = "slow"]
fn a_scale_is_not_up_to_date_while_its_planner_keeper_or_watch_is_stopped() {
    in_system(async {
        let store = Store::open(Clock::system()).await;
        let session = store.sign_in("admin").await;
        let node = &store.chain.store(&store.store).expect("a store").node;
        store.shows("/scales", &session, GREEN).await;

        node.order("scales/planner", SupervisorOrder::Stop).await.expect("an actor");
        store.chain.put_items(vec![item(2, "Ham", 25_000)]).await.expect("goods");
        let page = store.shows("/", &session, "have not reached the scales").await;
        assert!(page.contains("/scales\">0/1<") && page.contains("/labels\">unknown<"), "{page}");
        assert_eq!(store.device.items()[1].price.minor(), 20_000);
        for path in ["/scales", "/scales/deli", "/scales/deli/goods"] {
            assert!(!store.page(path, &session).await.contains(GREEN), "{path}");
        }
        node.order("scales/planner", SupervisorOrder::Start).await.expect("an actor");
        assert!(store.shows("/scales", &session, GREEN).await.contains(" s ago)"));
        assert_eq!(store.device.items()[1].price.minor(), 25_000);

        node.order("scale-deli/keeper", SupervisorOrder::Stop).await.expect("an actor");
        store.shows("/scales/deli", &session, "not being monitored").await;
        node.order("shop/watch", SupervisorOrder::Stop).await.expect("an actor");
        assert_eq!(store.shows("/", &session, "This data is out of date").await.matches(">unknown<").count(), 3);
        store.chain.stop().await;
    });
}

#[test]
fn a_scale_whose_keeper_hangs_becomes_outdated_or_unknown() {
    let scale = ScaleView { phase: ScalePhase::Equal, version: 5, heard_ms: Some(0), ..ScaleView::default() };
    let phases =
        [(5, 61_000), (6, 1_000), (5, 181_000)].map(|(version, now_ms)| scale.checked(Some(version), now_ms).phase);
    assert_eq!(phases, [ScalePhase::Equal, ScalePhase::Outdated, ScalePhase::Unknown]);
}

#[test]
#[ignore = "slow"]
fn the_head_office_shows_offline_tills_and_stores_with_their_age_and_no_false_zero() {
    in_system(async {
        let mut store = Store::open(Clock::system()).await;
        let session = store.go_to_hq().await;
        let code = store.store.clone();
        let till = TillId(1);
        store.chain.ensure_till(&code, till).await.expect("a till");
        store.open_shift(till).await;
        store.sells(till, 1).await;
        store.chain.settle(PATIENCE).await.expect("all has arrived");
        store.shows("/stores", &session, ">10.00<").await;
        store.shows("/", &session, "No sales are waiting to be sent").await;
        assert_eq!(row(&store.page("/stores", &session).await, "S1/1")[1], "online");
        old_reports_say_nothing(&store);

        store.chain.set_till_link(&code, till, false).await.expect("it is cut");
        let page = store.shows("/stores", &session, ">0/1<").await;
        assert!(row(&page, "S1/1")[1].starts_with("offline, ") && row(&page, "S1/1")[1].ends_with(" s"), "{page}");
        assert_eq!((page.matches(GREEN).count(), row(&page, "S1 online")[4]), (1, "unknown"));

        store.chain.set_store_link(&code, false).await.expect("it is cut");
        let page = store.shows("/stores", &session, "Stores offline: 1").await;
        assert_eq!(row(&page, "S1 offline, ")[3..5], ["?/1", "unknown"]);
        assert!(row(&page, "S1/1")[1].starts_with("unknown, ") && !page.contains(GREEN), "{page}");
        assert!(store.page("/", &session).await.contains("Not all tills are reporting"));

        // A restarted head office still knows what it has received.
        let received = row(&page, "S1 offline")[5..7].join(" ");
        store.chain.crash_hq().await.expect("it starts again");
        let session = store.go_to_hq().await;
        let page = store.shows("/stores", &session, "Stores offline: 1").await;
        assert_eq!(row(&page, "S1 offline")[5..7].join(" "), received);
        store
            .chain
            .hq()
            .expect("a head office")
            .node()
            .order("trade/watch", SupervisorOrder::Stop)
            .await
            .expect("an actor");
        assert!(store.shows("/", &session, "This data is out of date").await.contains(">unknown, "));
        store.chain.stop().await;
    });
}

/// An online till becomes unknown if the snapshot or its store's report is old, or if its store never reports.
fn old_reports_say_nothing(store: &Store) {
    let trade = store.chain.hq().expect("a head office").site().app_state::<TradeState>().expect("pages");
    let now = trade.now.borrow().as_ref().clone();
    let mut late = now.clone();
    let mut earlier_version = now.clone();
    late.at_ms += 60_000;
    earlier_version.stores[0].link.as_mut().expect("a link").presence = None;
    let cases = [(&now, now.at_ms), (&now, now.valid_until_ms + 1), (&late, now.at_ms), (&earlier_version, now.at_ms)];
    let contacts =
        cases.map(|(snapshot, now_ms)| snapshot.view(&StoreScope::default(), now_ms).stores[0].tills[0].contact);
    assert_eq!(
        contacts,
        [ContactStatus::Online, ContactStatus::Unknown, ContactStatus::Unknown, ContactStatus::Unknown]
    );
}
