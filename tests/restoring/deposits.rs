//! Customers order goods, pay deposits, and collect or cancel.

use anyhow::ensure;
use domain::customer_order::{CustomerOrderStatus, OrderCustomer};
use domain::money::Money;
use domain::tender::TenderKind;
use messages::v1::orders::{CollectedGoods, CustomerOrderCommand, NewOrderAtTill};
use messages::v1::till::{TillCommand, TillReply};
use rand::RngExt;
use reqwest::Method;
use serde_json::{Value, json};

use super::checks::soon;
use super::company::Server::Shop;
use super::history::Trial;

const ORDERS: &str = "/api/v1/customer-orders";

pub(super) struct PlacedOrder {
    id: String,
    number: String,
    deposit: Money,
    status: CustomerOrderStatus,
}

impl Trial {
    fn any_deposit(&mut self) -> Money {
        Money::from_minor(self.random.random_range(1..5_000))
    }

    fn note_order(&mut self, id: String, number: String, deposit: Money) {
        self.history.take_number(&format!("customer's order {number}"));
        self.history.customer_orders.push(PlacedOrder { id, number, deposit, status: CustomerOrderStatus::Open });
    }

    /// Tries again until the head office answers.
    async fn ask_about_order(&self, command: CustomerOrderCommand) -> TillReply {
        soon(async || Ok(self.company.till(Shop).ask(TillCommand::Order(command.clone())).await?)).await
    }

    async fn pay_for_order(&mut self, amount: Money) {
        let pay = TillCommand::Pay { tender: TenderKind::Cash, amount, number: None };
        let paid = soon(async || Ok(self.company.till(Shop).ask(pay.clone()).await?)).await;
        self.keep(*paid.receipt.expect("it is enough"));
    }

    pub(super) async fn order_at_till(&mut self) {
        let deposit = self.any_deposit();
        self.scan(Shop, "MILK").await;
        let customer = OrderCustomer { name: self.name("Buyer"), ..OrderCustomer::default() };
        let new = NewOrderAtTill { customer, deposit, ..NewOrderAtTill::default() };
        let order = self.ask_about_order(CustomerOrderCommand::Place(new)).await.order.expect("it is placed").summary;
        self.pay_for_order(deposit).await;
        self.note_order(order.id.to_string(), order.number, deposit);
    }

    pub(super) async fn order_on_the_web(&mut self) {
        let deposit = self.any_deposit();
        let office = self.company.office();
        let lines = json!([{ "item": "MILK", "quantity": "1" }]);
        let order = json!({ "store": "S1", "customer": { "name": "Web" }, "lines": lines, "allow_backorder": true });
        let order = office.send_json(Method::POST, ORDERS, &order).await;
        let [id, number] = ["id", "number"].map(|field| order[field].as_str().expect("it is a text").to_owned());
        let payment = json!({ "amount": deposit, "reference": "card" });
        office.send_json(Method::POST, &format!("{ORDERS}/{id}/deposits"), &payment).await;
        self.note_order(id, number, deposit);
    }

    /// Notes that the oldest open order ends so, and returns it as it was.
    async fn end_order(&mut self, status: CustomerOrderStatus) -> PlacedOrder {
        let is_open = |order: &PlacedOrder| order.status == CustomerOrderStatus::Open;
        if !self.history.customer_orders.iter().any(is_open) {
            self.order_at_till().await;
        }
        let order = self.history.customer_orders.iter_mut().find(|order| is_open(order)).expect("one is open");
        let ended = PlacedOrder { id: order.id.clone(), number: order.number.clone(), deposit: Money::ZERO, status };
        std::mem::replace(order, ended)
    }

    pub(super) async fn collect_order(&mut self) {
        let number = self.end_order(CustomerOrderStatus::Collected).await.number;
        let opened = self.ask_about_order(CustomerOrderCommand::Collect { number, goods: CollectedGoods::All }).await;
        self.pay_for_order(opened.due.expect("something is due")).await;
    }

    pub(super) async fn refund_order(&mut self) {
        let PlacedOrder { id, deposit, .. } = self.end_order(CustomerOrderStatus::Cancelled).await;
        let office = self.company.office();
        let refund = json!({ "amount": deposit, "reference": "transfer" });
        soon(async || office.try_send_json(Method::POST, &format!("{ORDERS}/{id}/refunds"), &refund).await).await;
        office.send_json(Method::POST, &format!("{ORDERS}/{id}/cancel"), &Value::Null).await;
    }

    /// A head office that lacks a receipt still shows its order as open, but refuses the first tender.
    pub(super) async fn check_no_order_is_given_twice(&self) {
        let till = self.company.till(Shop);
        for order in self.history.customer_orders.iter().filter(|order| order.status != CustomerOrderStatus::Open) {
            let collect = CustomerOrderCommand::Collect { number: order.number.clone(), goods: CollectedGoods::All };
            if let Ok(opened) = till.ask(TillCommand::Order(collect)).await {
                let amount = opened.due.unwrap_or_default();
                let paid = till.ask(TillCommand::Pay { tender: TenderKind::Cash, amount, number: None }).await;
                assert!(paid.is_err(), "order {} is given twice", order.number);
                till.ask(TillCommand::Cancel).await.expect("it is cancelled");
            }
        }
    }

    pub(super) async fn deposits_are_whole(&self) -> anyhow::Result<()> {
        let office = self.company.office();
        for placed in &self.history.customer_orders {
            let order = office.try_send_json(Method::GET, &format!("{ORDERS}/{}", placed.id), &Value::Null).await?;
            let expected = json!([placed.number, placed.status, placed.deposit]);
            ensure!(json!([order["number"], order["status"], order["deposit"]]) == expected, "{expected}: {order}");
        }
        let rows = office.json("/api/v1/reports/orders_deposits?format=json").await;
        let held =
            rows.as_array().into_iter().flatten().filter_map(|row| row["held_after"].as_str()?.parse::<Money>().ok());
        let paid: Money = self.history.customer_orders.iter().map(|order| order.deposit).sum();
        ensure!(held.sum::<Money>() == paid, "open orders have {paid}, and the report says {rows}");
        Ok(())
    }
}
