//! A restaurant for tests and benches: a head office, a store server, tills with open shifts, and a printer on the
//! network for each station.

use std::collections::BTreeMap;
use std::sync::Arc;

use chrono::TimeDelta;
use demo::cafe;
use demo::chain::{Chain, ChainOptions};
use demo::market::Market;
use domain::ids::{ItemCode, OperatorNumber, StoreId, TillId};
use domain::money::Money;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use emulators::escpos::PrinterHandle;
use emulators::listen::{DeviceListener, listen_tcp};
use messages::v1::catalogue::Item;
use messages::v1::kitchen::{KitchenPrinter, OrderKind, Outlet, Route, Routing, SetRouting, TicketState};
use messages::v1::licence::Product;
use messages::v1::receipt::Receipt;
use messages::v1::till::{TillCommand, TillError, TillReply};
use print::queue::PrintJob;
use print::spooler::ListJobs;
use print::tree::PrintServer;
use program::settings::ConfigSections;
use restaurant::bill;
use restaurant::command::{OrderCommand, OrderResult, Request};
use restaurant::menu::DishChoice;
use restaurant::menu_keeper::PutSetup;
use restaurant::order::{CheckId, Order, OrderId};
use restaurant::setup::{MenuEntry, RestaurantSetup, Room};
use restaurant::tree::{RestaurantHandle, TillDesk};
use restaurant::view::RestaurantView;
use runtime::clock::Clock;
use serde_json::Value;

use crate::PATIENCE;
use crate::line::{self, Line};
use crate::paper::{self, Copy};
use crate::until;

const JOBS_LISTED_MAX: u32 = 100_000;

/// Dishes of the demonstration's menu that need no modifiers.
pub const BORSCHT: &str = "11";
pub const SALAD: &str = "12";
pub const BURGER: &str = "22";
pub const SALMON: &str = "23";
pub const FRIES: &str = "33";
pub const ESPRESSO: &str = "51";
pub const TEA: &str = "53";
pub const BEER: &str = "55";
/// It has no station.
pub const WATER: &str = "56";

pub struct Plan {
    pub tills: u32,
    pub items: Vec<Item>,
    pub setup: RestaurantSetup,
    /// Each has a printer of its name.
    pub stations: Vec<String>,
    pub clock: Clock,
    pub sections: ConfigSections,
    pub has_fiscal_devices: bool,
    /// The head office is on PostgreSQL if the tests have a server.
    pub is_office_on_server: bool,
}

impl Plan {
    /// The demonstration's menu. "pass" is the backup of "grill".
    pub fn cafe(tills: u32) -> Plan {
        Plan {
            tills,
            items: cafe::items(Market::Generic),
            setup: cafe::setup(Market::Generic),
            stations: ["grill", "bar", "kitchen", "pass"].map(str::to_owned).into(),
            clock: Clock::by_hand("2026-06-01T12:00:00+03:00".parse().expect("a time")),
            sections: ConfigSections::default(),
            has_fiscal_devices: true,
            is_office_on_server: false,
        }
    }

    /// Each group of `items` has a station; there are fifty tables and no service charge.
    pub fn of(tills: u32, items: Vec<Item>) -> Plan {
        let mut stations: Vec<String> = items.iter().filter_map(|item| item.group.clone()).collect();
        stations.sort();
        stations.dedup();
        let entry =
            |name: &String| MenuEntry { what: name.clone(), station: Some(name.clone()), ..MenuEntry::default() };
        let rooms = vec![Room {
            name: "Hall".to_owned(),
            tables: (1..=50).map(|it| it.to_string()).collect(),
            ..Room::default()
        }];
        let setup =
            RestaurantSetup { entries: stations.iter().map(entry).collect(), rooms, ..RestaurantSetup::default() };
        Plan { items, setup, stations, ..Plan::cafe(tills) }
    }
}

/// "Dish N" has the code N. Stations and two rates of VAT take turns, and prices end in odd pennies.
pub fn numbered_dishes(count: u32, stations: u32) -> Vec<Item> {
    let dish = |number: u32| {
        let price = Money::from_minor(9_001 + 137 * i64::from(number % 97));
        let vat = [10, 22][number as usize % 2];
        let item = Item::new(ItemCode(number.to_string()), format!("Dish {number}"), price, VatRate::percent(vat));
        Item { group: Some(format!("s{}", number % stations)), ..item }
    };
    (0..count).map(dish).collect()
}

pub struct Cafe {
    pub chain: Chain,
    pub store: StoreId,
    pub line: Line,
    pub printers: BTreeMap<String, (PrinterHandle, DeviceListener)>,
    pub folder: tempfile::TempDir,
}

pub fn outlet(name: &str, address: String) -> Outlet {
    let printer = Some(KitchenPrinter { address, protocol: "escpos-epson".to_owned(), columns: 42 });
    Outlet { name: name.to_owned(), printer, backup: None }
}

/// Each outlet gets the station of its name.
pub fn routing(outlets: Vec<Outlet>) -> Routing {
    let route = |Outlet { name, .. }: &Outlet| Route {
        station: Some(name.clone()),
        kind: None,
        hours: None,
        outlet: name.clone(),
        stale_minutes: None,
    };
    Routing { routes: outlets.iter().map(route).collect(), outlets, language: "ru".to_owned() }
}

impl Cafe {
    pub async fn open(plan: Plan) -> Cafe {
        Cafe::open_with(plan, |_| {}).await
    }

    pub async fn open_with(plan: Plan, adjust: impl FnOnce(&mut ChainOptions)) -> Cafe {
        let folder = tempfile::tempdir().expect("a folder");
        let store = StoreId::new("S1").expect("a code");
        let mut options = ChainOptions::new(folder.path().to_owned(), plan.clock);
        let line = Line::default();
        (options.product, options.features) = (Product::Service, line::features);
        options.has_fiscal_devices = plan.has_fiscal_devices;
        if plan.is_office_on_server {
            let address = db::scratch::address(folder.path(), "hq").await;
            options.databases.extend(address.map(|address| ("hq".to_owned(), address)));
        }
        options.sections.insert(store.to_string(), plan.sections.with(line.clone()));
        adjust(&mut options);
        let chain = Chain::start(options).await.expect("the chain starts");
        let mut cafe = Cafe { chain, store, line, printers: BTreeMap::new(), folder };
        let dishes = plan.items.len();
        cafe.chain.put_items(plan.items).await.expect("the dishes are published");
        cafe.chain.ensure_store(&cafe.store).await.expect("the store starts");
        plan.setup.check().expect("the set-up is right");
        cafe.server().put_setup.ask(PutSetup(plan.setup)).await.expect("an answer").expect("it is stored");
        for name in plan.stations {
            let device = PrinterHandle::new();
            let port = listen_tcp(&device, ([127, 0, 0, 1], 0).into()).await.expect("a port");
            cafe.printers.insert(name, (device, port));
        }
        if !cafe.printers.is_empty() {
            cafe.route(cafe.outlets()).await;
        }
        for number in 1..=plan.tills {
            cafe.chain.ensure_till(&cafe.store, TillId(number)).await.expect("the till starts");
        }
        // A till's menu comes by another way than its catalogue, and may be there first.
        cafe.chain.settle(PATIENCE).await.expect("the catalogue arrives");
        for number in 1..=plan.tills {
            cafe.open_shift(number).await;
            cafe.sees(number, "the menu", |view| view.is_online && view.menu.dishes.len() == dishes).await;
            let node = &cafe.chain.till(&cafe.store, TillId(number)).expect("the till runs").node;
            let has_routes = async || actor_state(node, "print/spooler").await["outlets"] != 0;
            until("the routes", async || (cafe.printers.is_empty() || has_routes().await).then_some(())).await;
        }
        cafe
    }

    pub fn outlets(&self) -> Vec<Outlet> {
        let of = |(name, (_, port)): (&String, &(PrinterHandle, DeviceListener))| Outlet {
            backup: (name == "grill").then(|| "pass".to_owned()),
            ..outlet(name, port.address().to_string())
        };
        self.printers.iter().map(of).collect()
    }

    pub async fn route(&self, outlets: Vec<Outlet>) {
        let set = self.print_server().spooler.reference().ask(SetRouting(routing(outlets))).await;
        set.expect("an answer").expect("the routes are stored");
    }

    pub async fn open_shift(&self, till: u32) {
        let operator = OperatorNumber(till.to_string());
        let pin = "1111".to_owned();
        self.key(till, TillCommand::OpenShift { operator, pin, float: Money::ZERO }).await.expect("the shift opens");
    }

    pub fn server(&self) -> RestaurantHandle {
        self.chain
            .store(&self.store)
            .expect("the store runs")
            .site
            .app_state::<RestaurantHandle>()
            .expect("it has one")
            .clone()
    }

    pub fn print_server(&self) -> PrintServer {
        self.chain
            .store(&self.store)
            .expect("the store runs")
            .site
            .app_state::<PrintServer>()
            .expect("it has one")
            .clone()
    }

    pub fn desk(&self, till: u32) -> &TillDesk {
        self.chain.till(&self.store, TillId(till)).expect("the till runs").desk.as_ref().expect("it has a desk")
    }

    /// Of a till; 0 is the server.
    pub fn view(&self, till: u32) -> Arc<RestaurantView> {
        if till == 0 { self.server().views.borrow().clone() } else { self.desk(till).views.borrow().clone() }
    }

    pub fn order(&self, till: u32, order: OrderId) -> Order {
        Order::clone(self.view(till).floor.orders.get(&order).expect("the order is open"))
    }

    pub async fn sees(&self, till: u32, what: &str, is_so: impl Fn(&RestaurantView) -> bool) {
        until(&format!("{what} at {till}"), async || is_so(&self.view(till)).then_some(())).await;
    }

    /// Waits until every till is online and has the server's orders.
    pub async fn agree(&self) {
        let agrees = |till: u32| {
            let view = self.view(till);
            view.is_online && view.unsent == 0 && view.floor.orders == self.view(0).floor.orders
        };
        until("all tills agree", async || self.chain.tills().iter().all(|(_, till)| agrees(till.0)).then_some(()))
            .await;
    }

    /// Cuts or mends the line of a till, and waits until it has noticed.
    pub async fn link(&mut self, till: u32, is_up: bool) {
        self.chain.set_till_link(&self.store, TillId(till), is_up).await.expect("the till answers");
        self.sees(till, "the state of the line", |view| view.is_online == is_up).await;
    }

    pub fn pass(&self, minutes: i64) {
        self.chain.clock().set(self.chain.clock().now() + TimeDelta::minutes(minutes));
    }

    /// As "Waiter N" at that till; 0 is a phone.
    pub async fn ask(&self, till: u32, command: OrderCommand) -> OrderResult {
        let to = if till == 0 { self.server().requests } else { self.desk(till).desk.reference() };
        to.ask_within(PATIENCE, Request::new(&format!("Waiter {till}"), command)).await.expect("an answer")
    }

    pub async fn run(&self, till: u32, command: OrderCommand) {
        let told = format!("{command:?}");
        self.ask(till, command).await.unwrap_or_else(|refusal| panic!("{told} at {till}: {refusal:?}"));
    }

    /// At the counter if `table` is empty.
    pub async fn seat(&self, till: u32, table: &str) -> OrderId {
        let kind = if table.is_empty() { OrderKind::Counter } else { OrderKind::Table };
        let open = OrderCommand::Open { kind, table: Some(table.to_owned()), guests: 2 };
        self.ask(till, open).await.expect("it opens").expect("it is named")
    }

    /// Adds the dishes, each as a line, and sends them.
    pub async fn send(&self, till: u32, order: OrderId, dishes: &[&str]) {
        for dish in dishes {
            self.run(till, add(order, dish, 1)).await;
        }
        self.run(till, OrderCommand::Send { order }).await;
    }

    pub async fn key(&self, till: u32, command: TillCommand) -> Result<TillReply, TillError> {
        self.chain.ask(&self.store, TillId(till), PATIENCE, command).await.expect("the till answers")
    }

    /// Returns what is due.
    pub async fn claim(&self, till: u32, check: CheckId) -> Result<Money, TillError> {
        let reply = self.key(till, TillCommand::Scan { data: bill::code(check), quantity: None }).await?;
        Ok(reply.due.expect("something is due"))
    }

    pub async fn cash(&self, till: u32, amount: Money) -> Result<Receipt, TillError> {
        let reply = self.key(till, TillCommand::Pay { tender: TenderKind::Cash, amount, number: None }).await?;
        Ok(*reply.receipt.expect("it is covered"))
    }

    /// The first check of the order, or its next part.
    pub async fn pay(&self, till: u32, order: OrderId) -> Receipt {
        let due = self.claim(till, self.order(till, order).checks[0].id).await.expect("the check is claimed");
        self.cash(till, due).await.expect("the receipt closes")
    }

    pub async fn jobs(&self) -> Vec<(PrintJob, TicketState)> {
        let listed = self.print_server().spooler.reference().ask_within(PATIENCE, ListJobs(JOBS_LISTED_MAX)).await;
        listed.expect("an answer").expect("a list")
    }

    /// Waits until the print server has proof of `count` tickets, and makes sure that it knows no others.
    pub async fn printed(&self, count: usize) {
        let confirmed =
            |jobs: &Vec<(PrintJob, TicketState)>| jobs.iter().filter(|it| it.1 == TicketState::Confirmed).count();
        let what = format!("{count} tickets are confirmed");
        let jobs = until(&what, async || Some(self.jobs().await).filter(|jobs| confirmed(jobs) >= count)).await;
        assert_eq!(jobs.len(), count, "{jobs:#?}");
    }

    /// Whether no ticket is left at a till or at the restaurant server.
    pub async fn is_handed_over(&self) -> bool {
        let mut nodes = vec![(
            &self.chain.store(&self.store).expect("the store runs").node,
            "restaurant/server",
            "tickets_undelivered",
        )];
        let tills =
            self.chain.tills().into_iter().map(|(store, till)| self.chain.till(&store, till).expect("the till runs"));
        nodes.extend(tills.map(|till| (&till.node, "print/spooler", "open")));
        for (node, path, count) in nodes {
            if actor_state(node, path).await[count] != 0 {
                return false;
            }
        }
        true
    }

    pub fn printer(&self, name: &str) -> &PrinterHandle {
        &self.printers[name].0
    }

    pub fn paper(&self, name: &str) -> Vec<Copy> {
        paper::copies(self.printer(name))
    }

    pub fn all_paper(&self) -> Vec<Copy> {
        self.printers.keys().flat_map(|name| self.paper(name)).collect()
    }

    /// Returns the rows of all days.
    pub async fn report(&self, name: &str) -> Vec<Value> {
        self.chain.settle(PATIENCE).await.expect("the receipts arrive");
        let report = restaurant::reports::REPORTS.find(name).expect("a report");
        let table = report.run(&self.server().reports, &Default::default()).await.expect("the report runs");
        serde_json::from_value(web::report::render::json(&table)).expect("rows")
    }

    /// The closed receipts of all tills.
    pub async fn receipts(&self) -> Vec<Receipt> {
        let mut receipts = Vec::new();
        for (store, till) in self.chain.tills() {
            let database = &self.chain.till(&store, till).expect("the till runs").database;
            let ended = till::records::receipts(database, 0, u64::from(u32::MAX)).await.expect("they are read");
            receipts.extend(ended.into_iter().filter(|ended| ended.is_closed()).map(|ended| ended.receipt));
        }
        receipts
    }

    pub async fn close(self) {
        self.chain.stop().await;
    }
}

/// In the first course, whatever the menu says.
pub fn add(order: OrderId, dish: &str, count: u32) -> OrderCommand {
    OrderCommand::Add { order, check: None, choice: DishChoice::plain(dish), count, seat: 0, course: Some(1) }
}

async fn actor_state(node: &runtime::node::Node, path: &str) -> serde_json::Value {
    let tree = node.inspect().await.expect("the tree");
    let child = tree.children.iter().find(|child| child.path == path).expect("the actor is in the tree");
    serde_json::to_value(child).expect("JSON")["state"].take()
}
