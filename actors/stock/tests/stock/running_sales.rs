//! A sale goes on from a balance in memory, and adds to the day that the balance holds.

use db::scratch;
use domain::stock::document::StockDocumentKind;
use sandbox::books::{Books, document};
use sandbox::in_system;
use stock::Stock;
use web::report::ReportArguments;

use super::partitions::{assert_equals_rebuild, hour, one_piece, open, other_process, sales};
use super::turnover::{report, total};

async fn sell(books: &Books, poster: &Stock, sequence: u64, at_hour: i64) {
    books.take(&[one_piece("S1", sequence, hour(at_hour), false)]).await;
    poster.catch_up().await.expect("posted");
}

async fn costs_by_day(books: &Books) -> Vec<i64> {
    let mut costs = Vec::new();
    for day in [0, 24, 48].map(|number| hour(number).date_naive()) {
        costs.push(total(&report(books, "stock_margin", &ReportArguments::between(day, day)).await, "cost"));
    }
    costs
}

#[test]
fn a_balance_is_read_again_only_after_somebody_else_has_changed_the_store() {
    in_system(async {
        let (_folder, books) = open(&["S1"]).await;
        let poster = other_process(&books);
        sell(&books, &poster, 1, 1).await;
        let damage = "UPDATE stock_balance SET balance = $1";
        scratch::run(&books.database.writer, damage, [vec![0_u8].into()]).await.expect("damaged");
        sell(&books, &poster, 2, 2).await;

        sell(&books, &books.stock, 3, 3).await;
        sell(&books, &poster, 4, 4).await;
        books.enter(document(StockDocumentKind::Delivery, "S1", hour(5), &[("A", 10, "2.00")])).await;
        sell(&books, &poster, 5, 6).await;
        assert_eq!(books.held("S1", "A").await, [6_000, 1_200, 1_200]);
        assert_equals_rebuild(&books).await;
    });
}

#[test]
fn a_balance_of_a_rolled_back_step_is_forgotten_though_another_change_takes_its_revision() {
    in_system(async {
        let (_folder, books) = open(&["S1"]).await;
        let poster = other_process(&books);
        let writer = &books.database.writer;
        // A step writes its cursors after the balances.
        let trap = "ALTER TABLE stock_cursor ADD COLUMN trap BIGINT CHECK (trap IS NOT NULL)";
        scratch::run(writer, trap, []).await.expect("added");
        books.take(&sales("S1", 2)).await;
        poster.catch_up().await.expect_err("the cursor is refused");
        scratch::run(writer, "ALTER TABLE stock_cursor DROP COLUMN trap", []).await.expect("dropped");

        books.take(&[one_piece("S1", 3, hour(3), false)]).await;
        books.stock.catch_up().await.expect("posted");
        sell(&books, &poster, 4, 4).await;
        assert_eq!(books.held("S1", "A").await, [-3_000, -300, -300]);
    });
}

#[test]
fn each_sale_counts_on_its_day_through_late_receipts_a_closing_and_a_rebuild() {
    in_system(async {
        let (_folder, books) = open(&["S1"]).await;
        for (sequence, at_hour) in (1..).zip([1, 2, 25, 3, 26]) {
            sell(&books, &books.stock, sequence, at_hour).await;
        }
        assert_eq!(costs_by_day(&books).await, [300, 200, 0]);

        // The balance still holds the second day when it is closed.
        books.stock.close("test", hour(24).date_naive()).await.expect("closed");
        assert_equals_rebuild(&books).await;
        assert_eq!(costs_by_day(&books).await, [300, 200, 0]);

        sell(&books, &books.stock, 6, 27).await;
        assert_eq!(costs_by_day(&books).await, [300, 200, 100]);
        assert_equals_rebuild(&books).await;
        assert_eq!(costs_by_day(&books).await, [300, 200, 100]);
    });
}
