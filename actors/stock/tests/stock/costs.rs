//! Costs that were worked out by hand, and the real data against the model.

use chrono::TimeDelta;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use harness::effort;
use sandbox::books::{Books, Moment, all_day_sums, assert_same, document, pieces, receipt};
use sandbox::{in_system, model, retail};
use stock::rules::recipe::Recipe;
use stock::rules::supply::ItemDemand;

pub(super) fn day(day: i64) -> Moment {
    "2026-02-28T12:00:00Z".parse::<Moment>().expect("a time") + TimeDelta::days(day)
}

pub(super) fn with_books(test: impl AsyncFnOnce(&Books)) {
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let till_state = Books::open(folder.path(), day(30), ["A", "B", "C"].map(str::to_owned)).await;
        test(&till_state).await;
        till_state.history().await;
    });
}

async fn sell(till_state: &Books, sequence: u64, on: i64, whole: i64) {
    till_state
        .take(&[receipt(
            ("S1", 1, sequence),
            day(on),
            false,
            &[("A".to_owned(), pieces(whole), Money::from_minor(3_000))],
        )])
        .await;
    till_state.stock.catch_up().await.expect("posted");
}

pub(super) async fn refusal(till_state: &Books, document: StockDocument) -> String {
    till_state.stock.enter("test", document).await.expect_err("refused").to_string()
}

#[test]
fn a_late_price_revalues_the_sales_after_it_and_the_other_store_and_says_so() {
    with_books(async |till_state| {
        till_state.stock.add_warehouse("W").await.expect("a warehouse");
        let first = till_state.enter(document(StockDocumentKind::Delivery, "S1", day(1), &[("A", 10, "10.00")])).await;
        till_state.enter(document(StockDocumentKind::Delivery, "S1", day(2), &[("A", 10, "20.00")])).await;
        sell(till_state, 1, 3, 8).await;
        assert_eq!(till_state.held("S1", "A").await, [12_000, 18_000, 22_000]);
        let sent = till_state
            .enter(StockDocument {
                party: "W".to_owned(),
                ..document(StockDocumentKind::Transfer, "S1", day(4), &[("A", 4, "")])
            })
            .await;
        till_state.enter(till_state.stock.receive("test", sent.id).await.expect("a draft")).await;
        assert_eq!(till_state.held("W", "A").await, [4_000, 6_000, 6_000]);

        let mut correction = till_state.stock.correct("test", first.id).await.expect("a draft");
        correction.lines[0].price = "12.00".parse().ok();
        let id = till_state.enter(correction).await.id;
        assert_eq!(till_state.held("S1", "A").await, [8_000, 12_800, 16_000]);
        assert_eq!(till_state.held("W", "A").await, [4_000, 6_400, 6_400]);
        let said = format!(
            "SELECT store, movements, average, fifo FROM stock_revaluation WHERE document = {id} ORDER BY store"
        );
        let said: Vec<(String, i64, i64, i64)> = till_state.rows(&said).await;
        assert_eq!(said, [("S1".to_owned(), 2, -1_200, -2_000), ("W".to_owned(), 1, 400, 400)]);
        let error = till_state.stock.reverse("test", sent.id).await.expect_err("it has arrived").to_string();
        assert!(error.contains("reverse that receipt first"), "{error}");
    });
}

#[test]
fn goods_sold_before_their_delivery_cost_what_it_says_and_leave_no_value_behind() {
    with_books(async |till_state| {
        till_state.enter(document(StockDocumentKind::Delivery, "S1", day(1), &[("A", 1, "10.00")])).await;
        sell(till_state, 1, 2, 4).await;
        assert_eq!(till_state.held("S1", "A").await, [-3_000, -3_000, -3_000]);
        till_state.enter(document(StockDocumentKind::Delivery, "S1", day(3), &[("A", 3, "11.00")])).await;
        assert_eq!(till_state.held("S1", "A").await, [0; 3]);
        let cost =
            &format!("SELECT CAST(SUM(fifo) AS BIGINT) FROM {} WHERE kind IN ('sale', 'shortfall')", all_day_sums());
        assert_eq!(till_state.rows::<i64>(cost).await, [-4_300]);
    });
}

#[test]
fn stock_is_kept_from_the_earliest_document_and_no_receipt_is_posted_twice() {
    with_books(async |till_state| {
        for (sequence, on) in [(1, 1), (2, 5), (3, 9)] {
            sell(till_state, sequence, on, 1).await;
        }
        assert_eq!(till_state.held("S1", "A").await, [0; 3]);
        till_state.enter(document(StockDocumentKind::Delivery, "S1", day(8), &[("A", 10, "1.00")])).await;
        till_state.stock.catch_up().await.expect("posted");
        assert_eq!(till_state.held("S1", "A").await[0], 9_000);
        till_state.enter(document(StockDocumentKind::Count, "S1", day(4), &[("A", 5, "2.00")])).await;
        till_state.stock.catch_up().await.expect("posted");
        assert_eq!(till_state.held("S1", "A").await, [13_000, 1_671, 1_600]);
        assert_eq!(
            till_state.rows::<i64>(&format!("SELECT CAST(SUM(sold) AS BIGINT) FROM {}", all_day_sums())).await,
            [2_000]
        );
    });
}

#[test]
fn places_are_counted_apart_and_a_full_count_empties_what_was_not_found() {
    with_books(async |till_state| {
        let in_back = |document| StockDocument { place: "Back room".to_owned(), ..document };
        till_state
            .enter(in_back(document(StockDocumentKind::Delivery, "S1", day(1), &[("A", 10, "1.00"), ("B", 5, "2.00")])))
            .await;
        till_state.enter(in_back(document(StockDocumentKind::Move, "S1", day(2), &[("A", 4, ""), ("B", 1, "")]))).await;
        sell(till_state, 1, 3, 1).await;
        till_state
            .enter(StockDocument {
                is_full: true,
                ..in_back(document(StockDocumentKind::Count, "S1", day(4), &[("A", 2, ""), ("A", 3, "")]))
            })
            .await;
        assert_eq!(
            [till_state.held("S1", "A").await, till_state.held("S1", "B").await],
            [[8_000, 800, 800], [1_000, 200, 200]]
        );
    });
}

#[test]
fn what_must_not_be_posted_is_refused_with_its_line_and_changes_nothing() {
    with_books(async |till_state| {
        let invoice = |on| StockDocument {
            reference: "77".to_owned(),
            ..document(StockDocumentKind::Delivery, "S1", day(on), &[("A", 1, "1.00")])
        };
        let first = till_state.enter(invoice(1)).await;
        till_state.stock.close("test", day(5).date_naive()).await.expect("closed");
        let huge = DocumentLine { price: "999999999.00".parse().ok(), ..DocumentLine::new("A", pieces(99_999)) };
        for (document, why) in [
            (invoice(6), "Invoice no.: this invoice is already posted as S1-1."),
            (invoice(5), "Days up to 2026-03-05 are closed: use a later date."),
            (invoice(31), "Time: it is in the future."),
            (
                document(StockDocumentKind::Delivery, "S1", day(6), &[("A", 1, "1.00"), ("B", 1, "")]),
                "Line 2, Price: it is empty.",
            ),
            (document(StockDocumentKind::WriteOff, "S1", day(6), &[("X", 1, "")]), "Line 1, Item: “X” is not the code"),
            (
                document(StockDocumentKind::WriteOff, "S1", day(6), &[("A", -1, "")]),
                "Line 1, Quantity: -1 is not between",
            ),
            (document(StockDocumentKind::Production, "S1", day(6), &[("A", 1, "")]), "“A” has no recipe"),
            (document(StockDocumentKind::Arrival, "S1", day(6), &[("A", 1, "")]), "is based on is not posted"),
            (
                StockDocument {
                    party: "S9".to_owned(),
                    ..document(StockDocumentKind::Transfer, "S1", day(6), &[("A", 1, "")])
                },
                "no store “S9”",
            ),
            (StockDocument { lines: vec![huge], ..invoice(6) }, "Line 1, Amount"),
        ] {
            let said = refusal(till_state, document).await;
            assert!(said.contains(why), "{said}");
        }
        assert!(till_state.stock.reverse("test", first.id).await.is_err());
        assert_eq!(till_state.rows::<i64>("SELECT COUNT(*) FROM stock_document").await, [1]);
        till_state.stock.close("test", day(0).date_naive()).await.expect("opened again");
        till_state.stock.reverse("test", first.id).await.expect("reversed");
        assert_eq!(till_state.enter(invoice(5)).await.number, 2);

        let of = |part: &str| Recipe {
            is_made_to_order: true,
            yields: Quantity::ONE,
            parts: vec![(part.to_owned(), Quantity::ONE)],
        };
        till_state.stock.put_recipe("B", of("C")).await.expect("a recipe");
        assert!(
            till_state
                .stock
                .put_recipe("C", of("B"))
                .await
                .expect_err("a circle")
                .to_string()
                .contains("would contain itself")
        );
    });
}

#[test]
fn an_order_covers_lead_time_and_interval_in_whole_packs() {
    let stock = pieces(10);
    let used = pieces(56);
    let least = pieces(5);
    let pack = pieces(12);
    let need =
        ItemDemand { stock, used, least, pack, days: 28, lead_days: 2, interval_days: 7, ..ItemDemand::default() };
    assert_eq!((need.to_order(), need.days_left()), (pieces(24), Some(5)));
    assert_eq!(ItemDemand { coming: pieces(1), ..need }.to_order(), pieces(12));
    assert_eq!(ItemDemand { coming: pieces(13), ..need }.to_order(), Quantity::ZERO);
    assert_eq!(ItemDemand { stock: pieces(-40), pack: Quantity::ZERO, ..need }.to_order(), pieces(23));
}

#[test]
#[ignore = "needs the data in OPENSTORE_SHARED"]
fn on_real_data_sales_with_made_up_deliveries_equal_the_model_and_a_rebuild() {
    let data = effort::real_data("online_retail");
    in_system(async {
        let folder = tempfile::tempdir().expect("a folder");
        let retail = retail::load(&data);
        let till_state = Books::open(folder.path(), retail.end(), retail.items.clone()).await;
        retail.play(&till_state).await;
        let expected = model::history(retail.events());
        assert_same(&till_state.history().await, &expected, "as it came");
        assert_eq!(till_state.stock.rebuild().await.expect("rebuilt").1, 0);
        assert_same(&till_state.history().await, &expected, "rebuilt");
    });
}

#[test]
fn an_invoice_is_known_again_in_another_spelling() {
    with_books(async |books| {
        let invoice = |reference: &str| StockDocument {
            reference: reference.to_owned(),
            ..document(StockDocumentKind::Delivery, "S1", day(1), &[("A", 1, "1.00")])
        };
        for new in ["BK-1001", "РН 7", "1/12", "11/2", "BK-10010", "-", "?"] {
            books.enter(invoice(new)).await;
        }
        for (again, first) in
            [("bk 1001", "S1-1"), ("BK1001.", "S1-1"), ("bk 10 01", "S1-1"), ("рн-7", "S1-2"), ("1-12", "S1-3")]
        {
            assert!(refusal(books, invoice(again)).await.contains(first), "{again}");
        }

        let old = books.enter(invoice("OLD-1")).await;
        let respell = "UPDATE stock_document SET reference = 'old 1' WHERE reference = 'BK-10010'";
        db::scratch::run(&books.database.writer, respell, []).await.expect("an earlier release allowed it");
        books.enter(books.stock.correct("test", old.id).await.expect("a draft")).await;
    });
}
