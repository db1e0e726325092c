//! Customers' orders on the screen.

use domain::customer_order::{
    CustomerOrderKind, CustomerOrderLineView, CustomerOrderStatus, CustomerOrderSummary, CustomerOrderView,
    OrderCustomer,
};
use domain::ids::ItemCode;
use domain::quantity::Unit;
use messages::v1::orders::CustomerOrderCommand;
use messages::v1::till::{TillCommand, TillReply};

use super::fixture::{Fingers, check, empty, money, now, pressed, quantity, sale};

fn layaway() -> CustomerOrderView {
    let summary = CustomerOrderSummary {
        id: Default::default(),
        number: "S1/2-117".to_owned(),
        kind: CustomerOrderKind::Layaway,
        status: CustomerOrderStatus::Open,
        store: "S1".parse().unwrap(),
        placed_on: now().date_naive(),
        due: Some(now().date_naive()),
        customer: OrderCustomer {
            name: "Анна Петренко".to_owned(),
            phone: "0501234567".to_owned(),
            ..Default::default()
        },
        reference: String::new(),
        total: money("2598.00"),
        deposit: money("500.00"),
        balance: money("799.00"),
        to_refund: money("0"),
    };
    let line = CustomerOrderLineView {
        item: ItemCode("COAT-M".to_owned()),
        name: "Пальто вовняне, M".to_owned(),
        quantity: quantity("2"),
        unit: Unit::Piece,
        amount: money("2598.00"),
        collected: quantity("1"),
        reserved: quantity("1"),
    };
    CustomerOrderView { summary, note: String::new(), lines: vec![line] }
}

#[tokio::test]
async fn an_order_needs_goods_and_a_name() {
    check("orders_menu", &pressed(sale(), "<F11>").await);
    check("orders_new", &pressed(sale(), "<F11>3Ann<Enter>").await);
    assert_eq!(Fingers::on(empty()).press("<F11>2").await, []);
    let sent = Fingers::on(sale()).press("<F11>2Ann Lee<Enter>07700900123<Enter><Enter>20<Enter>").await;
    let [TillCommand::Order(CustomerOrderCommand::Place(new))] = &sent[..] else { panic!("{sent:?}") };
    assert_eq!((&*new.customer.name, &*new.customer.phone, new.deposit), ("Ann Lee", "07700900123", money("20")));
}

#[tokio::test]
async fn a_found_order_shows_what_is_left_and_cancelling_it_asks_first() {
    let mut fingers = Fingers::on(empty());
    let orders = Some(vec![layaway().summary, layaway().summary]);
    fingers.press_with("<F11>1<Enter>", Ok(TillReply { orders, ..TillReply::default() })).await;
    check("orders_found", &fingers);
    fingers.press_with("1", Ok(TillReply { order: Some(Box::new(layaway())), ..TillReply::default() })).await;
    check("orders_one", &fingers);
    assert_eq!(fingers.press("6").await, []);
    check("orders_cancel", &fingers);
}
