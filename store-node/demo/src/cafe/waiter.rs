//! A simulated waiter: a few tables at once, from the first drink to the payment. The terrace is left to the visitor.

use std::time::Duration;

use domain::ids::TillId;
use domain::money::Money;
use domain::tender::TenderKind;
use futures_util::future::join_all;
use machine::nodes::TillNode;
use messages::v1::kitchen::OrderKind;
use messages::v1::till::{TillCommand, TillReply};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use restaurant::bill;
use restaurant::command::{OrderCommand, Request};
use restaurant::menu::{ChosenModifier, DishChoice, Menu};
use restaurant::order::{Order, OrderId};
use restaurant::tree::TillDesk;
use tokio::sync::Mutex;

use crate::goods::{self, DemoOperator};
use crate::market::Market;
use crate::shopper::{DemoPace, Footfall};

const TABLES_EACH: u32 = 4;
const FLOAT: Money = Money::from_minor(500_000);
/// More receipts than any table of the demonstration needs.
const RECEIPTS_MAX: usize = 12;

struct Waiter {
    till: TillNode,
    desk: TillDesk,
    operator: DemoOperator,
    pace: DemoPace,
    market: Market,
    /// One receipt at a time.
    at_till: Mutex<()>,
}

/// Serves until the task is dropped.
pub async fn work(till: TillNode, number: TillId, pace: DemoPace, footfall: Footfall, market: Market) {
    let Some(desk) = till.desk.clone() else { return };
    let Some(operator) = goods::operator_of(market, number.0.into()) else { return };
    let waiter = Waiter { till, desk, operator, pace, market, at_till: Mutex::new(()) };
    let tables = (1..=TABLES_EACH).map(|table| (number.0 - 1) * TABLES_EACH + table);
    join_all(tables.map(|table| waiter.keep_serving(table, footfall))).await;
}

/// Random modifiers that satisfy `groups`.
pub fn modifiers(menu: &Menu, groups: &[String], random: &mut StdRng) -> Vec<ChosenModifier> {
    let mut chosen = Vec::new();
    for group in groups.iter().filter_map(|name| menu.groups.get(name)) {
        for _ in 0..random.random_range(group.least..=group.most) {
            let Some(modifier) = group.modifiers.choose(random) else { break };
            let nested = modifiers(menu, &modifier.groups, random);
            chosen.push(ChosenModifier { group: group.name.clone(), name: modifier.name.clone(), nested });
        }
    }
    chosen
}

impl Waiter {
    async fn keep_serving(&self, table: u32, footfall: Footfall) {
        let mut random = StdRng::seed_from_u64(table.into());
        for round in 0..u64::MAX {
            self.pause(&mut random, footfall.pause_ms(20_000, round * u64::from(TABLES_EACH))).await;
            self.serve(&mut random, table).await;
        }
    }

    /// Waits `about_ms` of the café's time, give or take half.
    async fn pause(&self, random: &mut StdRng, about_ms: u64) {
        let ms = random.random_range(about_ms / 2..=about_ms * 3 / 2) / u64::from(self.pace.0);
        tokio::time::sleep(Duration::from_millis(ms)).await;
    }

    /// A refusal is no matter: the visitor may have stopped a dish or paid the table.
    async fn ask_desk(&self, command: OrderCommand) -> Option<OrderId> {
        self.desk.desk.reference().ask(Request::new(self.operator.name, command)).await.ok()?.ok()?
    }

    async fn ask_till(&self, command: TillCommand) -> Option<TillReply> {
        self.till.commands.ask(command).await.ok()?.ok()
    }

    fn order(&self, id: OrderId) -> Option<Order> {
        self.desk.views.borrow().floor.orders.get(&id).map(|order| Order::clone(order))
    }

    async fn serve(&self, random: &mut StdRng, table: u32) -> Option<()> {
        let guests = random.random_range(1..=4);
        let order = self
            .ask_desk(OrderCommand::Open { kind: OrderKind::Table, table: Some(table.to_string()), guests })
            .await?;

        let menu = self.desk.views.borrow().menu.clone();
        for seat in (1..=guests).flat_map(|seat| [seat; 3]) {
            let Some(dish) = menu.dishes.choose(random) else { break };
            let choice =
                DishChoice { modifiers: modifiers(&menu, &dish.groups, random), ..DishChoice::plain(&dish.code.0) };
            self.ask_desk(OrderCommand::Add { order, check: None, choice, count: 1, seat, course: None }).await;
            self.pause(random, 2_000).await;
        }

        self.ask_desk(OrderCommand::Send { order }).await;
        for _ in 0..2 {
            self.pause(random, 40_000).await;
            self.ask_desk(OrderCommand::Fire { order }).await;
        }

        let check = self.order(order)?.checks.swap_remove(0);
        let last = check.lines.last().map(|line| vec![(line.id, 1)]).unwrap_or_default();
        let command = match random.random_range(0..8) {
            0 => OrderCommand::Void { picks: last, reason: "It took too long".to_owned(), is_wasted: false },
            1 => {
                OrderCommand::Service { check: check.id, is_charged: false, reason: "The guest refused it".to_owned() }
            }
            2 | 3 => OrderCommand::SplitBySeat { check: check.id },
            4 => OrderCommand::PreBill { check: check.id, parts: guests, print: None },
            _ => OrderCommand::Tip {
                order: Some(order),
                amount: self.market.money(Money::from_minor(20_000)),
                is_by_card: false,
                waiter: None,
            },
        };
        self.ask_desk(command).await;
        self.pause(random, 30_000).await;
        self.take_payment(random, order).await
    }

    async fn take_payment(&self, random: &mut StdRng, order: OrderId) -> Option<()> {
        let _turn = self.at_till.lock().await;
        // The demonstration keeps its data, so it may find a receipt or a shift of another day.
        self.ask_till(TillCommand::Cancel).await;
        if self.till.views.borrow().shift_overdue {
            self.ask_till(TillCommand::CloseShift { counted: None }).await;
        }
        if self.till.show.ask(till::ShowTill).await.ok()?.shift.is_none() {
            let operator = self.operator.number.clone();
            let pin = self.operator.pin.clone();
            self.ask_till(TillCommand::OpenShift { operator, pin, float: self.market.money(FLOAT) }).await;
        }

        for _ in 0..RECEIPTS_MAX {
            let data = bill::code(self.order(order)?.checks[0].id);
            let reply = self.ask_till(TillCommand::Scan { data, quantity: None }).await;
            if let Some(amount) = reply.and_then(|reply| reply.due) {
                let tender = if random.random_ratio(1, 3) { TenderKind::Cash } else { TenderKind::Card };
                self.ask_till(TillCommand::Pay { tender, amount, number: None }).await;
            }
            self.pause(random, 4_000).await;
        }
        None
    }
}
