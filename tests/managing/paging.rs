//! Long reports and searches come in pages that lose and repeat nothing, and a browser fetches them by itself.

use chrono::TimeDelta;
use db::scratch::run;
use domain::money::Money;
use messages::v1::receipt::Receipt;
use sandbox::books::{Books, Moment, pieces, receipt};
use sandbox::browser::Browser;
use sandbox::in_system;
use sandbox::management::{TWO_MONDAYS, between, office, user};
use sandbox::shop::Shop;
use sandbox::visitor::Visitor;
use web::rights::Role;

use super::tasks::sign_in;

fn morning() -> Moment {
    "2026-06-06T08:00:00+03:00".parse().expect("a time")
}

/// A second apart, on the `day` after [`morning`].
fn bags(store: &str, day: i64, count: i64, is_return: bool) -> Vec<Receipt> {
    let lines = [("BAG".to_owned(), pieces(1), Money::from_minor(700))];
    let one = |nth: i64| {
        let at = morning() + TimeDelta::days(day) + TimeDelta::seconds(nth);
        receipt((store, 1, (day * 10_000 + nth).cast_unsigned()), at, is_return, &lines)
    };
    (1..=count).map(one).collect()
}

/// The rows of each page.
async fn pages(visitor: &Visitor, path: &str) -> Vec<Vec<String>> {
    let mut pages = Vec::new();
    let mut next = Some(path.to_owned());
    while let Some(path) = next.filter(|_| pages.len() < 20) {
        let page = visitor.page(&path).await;
        let rows = between(&page, "<tbody>", "\n</tbody>").split("\n<tr>").skip(1);
        pages.push(rows.filter(|row| !row.contains("\"empty\"")).map(str::to_owned).collect());
        next =
            page.contains("rel=\"next\"").then(|| between(&page, "rel=\"next\" href=\"", "\"").replace("&#38;", "&"));
    }
    pages
}

#[test]
#[ignore = "slow"]
fn the_pages_of_a_report_are_its_file() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(TWO_MONDAYS).await;
        let admin = shop.visitor("admin").await;
        let database = office(&mut shop);
        let till_state = Books::on(database.clone(), morning(), []).await;
        for (store, day, count) in [("A", 0, 200), ("B", 0, 200), ("C", 0, 200), ("A", 1, 300), ("B", 1, 1)] {
            till_state.take(&bags(store, day, count, true)).await;
        }
        let days = "from=2026-06-01&to=2026-06-08";
        let all = pages(&admin, &format!("/reports/returns?{days}")).await;
        assert_eq!(Vec::from_iter(all.iter().map(Vec::len)), [400, 500, 2]);
        let file = admin.page(&format!("/reports/returns/export?{days}&format=csv")).await;
        let address = |line: &str| format!("/receipts/{}", Vec::from_iter(line.split(',').skip(1).take(3)).join("/"));
        let linked = Vec::from_iter(all.iter().flatten().map(|row| between(row, "href=\"", "\"")));
        assert_eq!(linked, Vec::from_iter(file.lines().skip(1).map(address)));
        let first = admin.page(&format!("/reports/returns?{days}")).await;
        let total = between(&first, "<tfoot>", "</tfoot>").replace(['\u{a0}', '\u{202f}', ','], "");
        assert!(total.contains("This page") && total.contains(">2800.00<"), "{total}");

        let own = user(&mut shop, "own", Role::StoreAdmin, &["B", "C"]).await;
        assert_eq!(pages(&own, &format!("/reports/returns?{days}&after=2026-06-06/A")).await.concat().len(), 401);

        // A store's day that is too much for a page gets one to itself.
        shop.run(r#"{"do":"close_shift","counted":"5000.00","approver":"9"}"#).await;
        shop.run(
            "{\"do\":\"close_shift\",\"store\":\"S2\",\"counted\":\"0.00\",\"approver\":\"9\"}\n{\"do\":\"settle\"}",
        )
        .await;
        for report in ["reconcile", "four_way"] {
            let path = format!("/reports/{report}?{days}");
            let whole = pages(&admin, &path).await;
            let grow = "UPDATE sales_store SET receipts = receipts + $1 WHERE store IN ('S1', 'S2')";
            run(&database.writer, grow, [20_000_i64.into()]).await.expect("it is changed");
            let cut = pages(&admin, &path).await;
            run(&database.writer, grow, [(-20_000_i64).into()]).await.expect("it is changed");
            assert_eq!((whole.concat().len(), whole.len(), cut.len()), (3, 1, 4));
            assert_eq!(cut.concat(), whole.concat());
        }
        shop.close().await;
    });
}

#[test]
#[ignore = "needs Chromium and its driver"]
fn a_browser_searches_on_by_itself_and_keeps_what_it_has_found() {
    in_system(async {
        let mut shop = Shop::open_on_server().await;
        shop.run(TWO_MONDAYS).await;
        let till_state = Books::on(office(&mut shop), morning(), []).await;
        till_state.take(&bags("A", 0, 3_500, false)).await;
        let admin = user(&mut shop, "reader", Role::HqAnalyst, &[]).await;
        let search = "/receipts?item=milk";
        assert_eq!(Vec::from_iter(pages(&admin, search).await.iter().map(Vec::len)), [2]);

        // A day whose index lacks a receipt is read whole, which takes more than one page.
        let miscount = "UPDATE sales_store SET receipts = receipts + 1 WHERE store = 'A'";
        run(&office(&mut shop).writer, miscount, []).await.expect("it is changed");
        assert_eq!(Vec::from_iter(pages(&admin, search).await.iter().map(Vec::len)), [1, 1]);

        let browser = Browser::open(shop.folder.path()).await;
        sign_in(&browser, &admin.at, "reader").await;
        browser.go(&format!("{}{search}", admin.at)).await;
        browser
            .holds("[...document.querySelectorAll('tbody th')].map((it) => it.innerText).join() == 'S1/1-2,S1/1-1'")
            .await;
        browser.holds("!document.querySelector('a[rel=next], [aria-busy]')").await;
        browser.close().await;
        shop.close().await;
    });
}
