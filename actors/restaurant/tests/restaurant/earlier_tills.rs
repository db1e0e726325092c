//! A till of an earlier release in a restaurant whose menu has taxes that it does not know.

use sandbox::cafe::*;
use sandbox::in_system;
use sandbox::line::Faults;

#[test]
fn an_earlier_till_is_shown_only_the_dishes_and_orders_that_it_taxes_rightly() {
    in_system(async {
        let mut dishes = numbered_dishes(2, 1);
        dishes[1].vat = "8.875".parse().expect("a rate");
        let cafe = Cafe::open(Plan::of(1, dishes)).await;
        let plain = cafe.seat(0, "1").await;
        let fine = cafe.seat(0, "2").await;
        cafe.send(0, plain, &["0"]).await;
        cafe.send(0, fine, &["0", "1"]).await;
        cafe.agree().await;

        cafe.line.set(Faults { missing_field: Some("has_named_taxes"), ..Faults::default() }, 0);
        cafe.sees(1, "less", |view| view.is_online && view.menu.dishes.len() == 1 && view.floor.orders.len() == 1)
            .await;
        assert_eq!(cafe.view(1).menu.dishes[0].name, "Dish 0");
        assert_eq!(cafe.pay(1, plain).await.total.to_string(), "90.01");

        cafe.line.set(Faults::default(), 0);
        cafe.sees(1, "all again", |view| view.menu.dishes.len() == 2 && view.floor.orders.contains_key(&fine)).await;
        cafe.close().await;
    });
}
