//! Plain sales have no rows of their own, and still count one by one for whatever asks about a past moment.

use std::cell::Cell;

use chrono::TimeDelta;
use db::scratch;
use domain::ids::TillId;
use domain::money::Money;
use domain::stock::document::{StockDocument, StockDocumentKind};
use messages::v1::receipt::Receipt;
use runtime::clock::Clock;
use sandbox::books::{Books, Moment, add_items, document, pieces};
use sandbox::{in_system, movements, stock_room};
use stock::rules::{MovementKey, StockValue};
use stock::{PlainSale, SalesPack};

use super::drafts::{DraftForm, cells};
use super::partitions::{assert_equals_rebuild, hour, one_piece, open, other_process};

/// They fill two packs, and leave some with the balance.
const SALES: u32 = 40;

fn minute(number: u32) -> Moment {
    hour(2) + TimeDelta::minutes(number.into())
}

fn sale_at(number: u32) -> Receipt {
    one_piece("S1", number.into(), minute(number), false)
}

async fn deliver(books: &Books, at: Moment, count: i64, price: &str) -> StockDocument {
    books.enter(document(StockDocumentKind::Delivery, "S1", at, &[("A", count, price)])).await
}

async fn post(books: &Books, receipts: impl IntoIterator<Item = Receipt>) {
    books.take(&Vec::from_iter(receipts)).await;
    books.stock.catch_up().await.expect("posted");
}

#[test]
fn a_stored_pack_keeps_its_meaning_and_a_cut_one_is_refused() {
    let bytes = vec![0x80, 0xf0, 0xb2, 0x52, 4, 14, 0xd0, 0x0f, 1, 0x9f, 0x1f, 99, 3, 2, b'P', b'Z'];
    let sale = PlainSale {
        key: MovementKey { at_ms: 86_400_000, till: 2, rank: 7, number: 7, line: 1_000 },
        day: "1970-01-01".parse().expect("a day"),
        quantity: pieces(-2),
        value: StockValue { average: Money::from_minor(-50), fifo: Money::from_minor(-52) },
        about: "PZ",
    };
    assert_eq!(SalesPack::from_column(Some(bytes.repeat(2))).sales().expect("read"), [sale, sale]);
    for length in 1..bytes.len() {
        SalesPack::from_column(Some(bytes[..length].to_vec())).sales().expect_err("it is cut");
    }
}

#[test]
fn sales_give_the_same_movements_in_any_order_and_few_rows_in_their_own() {
    in_system(async {
        let (_folder, books) = open(&["S1"]).await;
        deliver(&books, minute(20), 100, "3.00").await;
        let posters = [books.stock.clone(), other_process(&books)];
        let shuffled = Vec::from_iter((1..=SALES).map(|nth| sale_at(nth * 17 % (SALES + 1))));
        for (step, receipts) in shuffled.chunks(3).enumerate() {
            books.take(receipts).await;
            posters[step / 2 % 2].catch_up().await.expect("posted");
        }
        let as_posted = movements::all(&books.database).await;
        assert_eq!(as_posted.len(), 42);
        assert_eq!(books.held("S1", "A").await, [61_000, 18_300, 18_300]);

        books.stock.rebuild().await.expect("rebuilt");
        assert_eq!(movements::all(&books.database).await, as_posted);
        let rows = books.rows::<i64>("SELECT COUNT(*) FROM stock_movement").await[0];
        assert!(rows < 10, "{rows} rows");
    });
}

#[test]
fn a_return_gets_the_cost_of_its_sale_wherever_that_is_kept() {
    in_system(async {
        let (_folder, books) = open(&["S1"]).await;
        deliver(&books, hour(1), 19, "1.00").await;
        deliver(&books, minute(21), 20, "2.00").await;
        let sold = Vec::from_iter((1..=SALES).map(sale_at));
        post(&books, sold.clone()).await;

        let returned = [1, 14, 20, 21, 40].into_iter().zip(SALES + 1..).map(|(sale, number)| Receipt {
            of: Some(sold[sale - 1].uid),
            ..one_piece("S1", number.into(), minute(number), true)
        });
        post(&books, returned).await;
        let all = movements::all(&books.database).await;
        let costs = all.iter().filter(|movement| movement.kind == "return").map(|movement| movement.average);
        assert_eq!(Vec::from_iter(costs), [100, 100, 100, 200, 200]);
        assert_eq!(all.len(), 48);
        assert_equals_rebuild(&books).await;
    });
}

#[test]
#[ignore = "slow"]
fn pages_show_each_sale_and_the_stock_after_it_while_tills_go_on_selling() {
    in_system(async {
        let (mut shop, stock, admin) = stock_room::open().await;
        let now = stock_room::at("11:00");
        shop.chain().set_time(None, now);
        let database = shop.chain().hq().expect("it runs").database().clone();
        add_items(&database, ["A".to_owned()]).await;
        let books = Books { database, stock, clock: Clock::by_hand(now) };
        let at = |minute: u32| stock_room::at(&format!("09:{minute:02}"));
        deliver(&books, at(0), 50, "1.00").await;
        let on_other_till = |nth: u32| Receipt { till: TillId(9), ..one_piece("S1", nth.into(), at(nth), false) };
        post(&books, (1..=SALES).map(on_other_till)).await;

        let listed = cells(&admin, "/stock/item?item=A&store=S1", &["stock"]).await;
        assert_eq!(listed, Vec::from_iter((10..=50).map(|left| left.to_string())));
        for sold in [0, 1, 14, 15, 16, 31, 32, 39, 40] {
            let address = format!("/stock?store=S1&at=2026-06-01T09:{sold:02}");
            assert_eq!(cells(&admin, &address, &["quantity", "value"]).await, [format!("{0} {0}.00", 50 - sold)]);
        }

        let count = document(StockDocumentKind::Count, "S1", at(20) + TimeDelta::seconds(30), &[("A", 28, "")]);
        let id = books.stock.save("test", count).await.expect("a draft").id;
        let differences = format!("/stock/document?id={id}&view=differences");
        assert_eq!(cells(&admin, &differences, &["book", "value"]).await, ["30 -2.00"]);

        // Neither page may read the balance before a sale and the movements after it.
        let is_selling = Cell::new(true);
        let selling = async {
            for nth in SALES + 1..=2 * SALES {
                post(&books, [Receipt { till: TillId(9), ..one_piece("S1", nth.into(), at(50), false) }]).await;
            }
            is_selling.set(false);
        };
        let keeps_showing = async |address: &str, column: &str| {
            while is_selling.get() {
                assert_eq!(cells(&admin, address, &[column]).await, ["30"], "{address}");
            }
        };
        let past_stock = "/stock?store=S1&at=2026-06-01T09:20";
        deliver(&books, at(45), SALES.into(), "1.00").await;
        tokio::join!(selling, keeps_showing(past_stock, "quantity"), keeps_showing(&differences, "book"));

        DraftForm::open(&admin, id).await.press(&admin, "post").await.expect("posted");
        assert_eq!(books.held("S1", "A").await, [8_000, 800, 800]);
        shop.close().await;
    });
}

#[test]
fn a_full_count_and_a_change_of_cost_know_when_the_goods_were_sold_out() {
    in_system(async {
        let (_folder, books) = open(&["S1"]).await;
        add_items(&books.database, ["B".to_owned()]).await;
        deliver(&books, hour(1), 19, "1.00").await;
        post(&books, (1..=SALES).map(sale_at)).await;

        let cost_change = |at| document(StockDocumentKind::CostChange, "S1", at, &[("A", 1, "5.00")]);
        books.stock.enter("test", cost_change(minute(20))).await.expect_err("none is left");
        books.enter(cost_change(minute(19))).await;
        for (at, lines) in [(minute(20), 1), (minute(19), 2)] {
            let count = document(StockDocumentKind::Count, "S1", at, &[("B", 0, "")]);
            assert_eq!(books.enter(StockDocument { is_full: true, ..count }).await.lines.len(), lines, "{at}");
        }
    });
}

#[test]
fn sales_before_the_next_document_go_when_the_first_one_is_reversed() {
    in_system(async {
        let (_folder, books) = open(&[]).await;
        let first = deliver(&books, hour(0), 10, "1.00").await;
        deliver(&books, minute(4), 10, "2.00").await;
        post(&books, (1..=5).map(sale_at)).await;
        books.stock.reverse("test", first.id).await.expect("reversed");
        assert_eq!(books.held("S1", "A").await, [8_000, 1_600, 1_600]);
    });
}

#[test]
fn sales_that_had_rows_before_an_upgrade_count_once_beside_packed_ones() {
    const DOWNGRADE: [&str; 3] = [
        "ALTER TABLE stock_movement DROP COLUMN earlier_sales",
        "ALTER TABLE stock_balance DROP COLUMN recent_sales",
        "DELETE FROM seaql_migrations WHERE version = 'm20270102_stock_sales_packs'",
    ];
    const OLD_SALE: &str = "INSERT INTO stock_movement (store, item, at_ms, till, number, line, kind, day, place, given, \
        about, quantity, average, fifo, shortfall_average, shortfall_fifo) \
        VALUES ('S1', 'A', $1, 2, $2, 1000, 'sale', '2026-03-01', '', -1000, '', -1000, -100, -100, 0, 0)";
    in_system(async {
        let (folder, old) = open(&["S1"]).await;
        post(&old, [1, 3].map(sale_at)).await;
        for statement in DOWNGRADE {
            scratch::run(&old.database.writer, statement, []).await.expect(statement);
        }
        for number in [1, 3] {
            let key = [minute(number).timestamp_millis().into(), i64::from(number).into()];
            scratch::run(&old.database.writer, OLD_SALE, key).await.expect("inserted");
        }
        old.database.clone().close().await.expect("closed");

        let books = Books { database: scratch::open(folder.path(), "hq.sqlite").await, ..old };
        let books = Books { stock: other_process(&books), ..books };
        post(&books, [sale_at(4)]).await;
        post(&books, [sale_at(2)]).await;
        deliver(&books, hour(1), 9, "11.00").await;
        assert_eq!(movements::count_by_tills(&books.database).await, 4);
        assert_eq!(books.held("S1", "A").await, [6_000, 6_000, 6_600]);
        assert_equals_rebuild(&books).await;
    });
}
