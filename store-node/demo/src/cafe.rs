//! The café of the demonstration: its menu, its emulated printers, which run out of paper now and then, and a cook who
//! works at the kitchen screen.

mod menu;
pub mod waiter;

use std::time::Duration;

use anyhow::Context;
use domain::ids::StoreId;
use emulators::escpos::PrinterHandle;
use emulators::fault::InjectedFault;
use emulators::listen::{DeviceListener, listen_tcp};
use messages::v1::kitchen::{KitchenPrinter, Outlet, Route, Routing, SetRouting, TicketState};
use print::queue::ScreenAction;
use print::spooler::{ListJobs, Watch};
use print::tree::PrintServer;
use restaurant::menu_keeper::PutSetup;
use restaurant::setup::{RestaurantSetup, Room};
use restaurant::tree::RestaurantHandle;
use restaurant_office::MenuBook;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::shopper::{DemoPace, Footfall};
use crate::chain::Chain;
use crate::closing_check::ClosingCheck;
use crate::market::Market;

pub use menu::{items, setup};

pub(super) const FOLDER: &str = "openstore-demo-service";
pub(super) const SIZE: &str = "a café with guests, two waiters, a kitchen and a bar";
const SCREEN: &str = "Kitchen";
/// Name, protocol and backup. The bar has a cheap printer that gives no proof.
const PRINTERS: [(&str, &str, Option<&str>); 3] =
    [("Grill", "escpos-epson", Some("Pass")), ("Bar", "escpos", Some("Pass")), ("Pass", "escpos-epson", None)];
const PAPER_LIFETIME: Duration = Duration::from_secs(20);
/// This is long enough for the backup to take over.
const ROLL_CHANGE_TIME: Duration = Duration::from_secs(9);
const COOKS_FOR_MS: i64 = 30_000;
/// The last tickets come out within this time.
const CLOSING_DELAY: Duration = Duration::from_secs(3);
const COUNTED_MAX: u32 = 10_000;

struct EmulatedPrinter {
    device: PrinterHandle,
    /// The port closes when this is dropped.
    _listener: DeviceListener,
}

pub(super) struct Cafe {
    print: PrintServer,
    printers: Vec<EmulatedPrinter>,
    cook: JoinHandle<()>,
    /// The tasks of the waiters, and the one that empties the paper rolls.
    tasks: Vec<JoinHandle<()>>,
}

/// The lines of the welcome that say where to look.
pub(super) fn pages(door: &str) -> String {
    format!(
        "  The café         http://{door}/restaurant/menu    menu, printers and reports; the same user
  Waiter's phone   http://{door}/tables             the same user, or operator 1 with PIN 1111
  Kitchen screen   http://{door}/kitchen/screen?name={SCREEN}"
    )
}

/// The menu goes through the head office, where visitors can edit it.
async fn publish_menu(chain: &Chain, restaurant: &RestaurantHandle, market: Market) -> anyhow::Result<()> {
    const MENU_DEADLINE: Duration = Duration::from_secs(60);
    let whole = setup(market);
    chain
        .hq()?
        .site()
        .app_state::<MenuBook>()
        .context("the head office has no menu")?
        .start_with(whole.own_menu())
        .await?;
    let rooms = whole.rooms.into_iter().map(Room::arranged).collect();
    restaurant
        .put_setup
        .ask(PutSetup(RestaurantSetup { rooms, service: whole.service, ..RestaurantSetup::default() }))
        .await??;
    let mut menu = restaurant.menu.clone();
    tokio::time::timeout(MENU_DEADLINE, menu.wait_for(|published| !published.content.is_empty()))
        .await
        .context("the menu did not reach the café")??;
    Ok(())
}

impl Cafe {
    pub(super) async fn open(
        chain: &Chain,
        store: &StoreId,
        pace: DemoPace,
        footfall: Footfall,
        market: Market,
    ) -> anyhow::Result<Cafe> {
        let site = &chain.store(store)?.site;
        let restaurant = site.app_state::<RestaurantHandle>().context("no restaurant runs")?;
        let print = site.app_state::<PrintServer>().context("no restaurant runs")?;
        // What a visitor has changed in an earlier run stays.
        if restaurant.menu.borrow().content.is_empty() {
            publish_menu(chain, restaurant, market).await?;
        }

        let mut printers = Vec::new();
        let mut outlets = vec![Outlet { name: SCREEN.to_owned(), printer: None, backup: Some("Pass".to_owned()) }];
        for (name, protocol, backup) in PRINTERS {
            let device = PrinterHandle::new();
            let port = listen_tcp(&device, ([127, 0, 0, 1], 0).into()).await?;
            let printer = Some(KitchenPrinter {
                address: port.address().to_string(),
                protocol: protocol.to_owned(),
                columns: 42,
            });
            outlets.push(Outlet { name: name.to_owned(), printer, backup: backup.map(str::to_owned) });
            printers.push(EmulatedPrinter { device, _listener: port });
        }
        let routes = vec![
            route(Some("grill"), "Grill"),
            route(Some("bar"), "Bar"),
            route(Some("kitchen"), SCREEN),
            route(None, "Pass"),
        ];
        let routing = Routing { outlets, routes, language: "en".to_owned() };
        print.spooler.reference().ask(SetRouting(routing)).await?.map_err(anyhow::Error::msg)?;

        let grill_and_bar = [printers[0].device.clone(), printers[1].device.clone()];
        let mut tasks = vec![actix::spawn(use_up_paper(grill_and_bar))];
        for (store, till) in chain.tills() {
            tasks.push(actix::spawn(waiter::work(chain.till(&store, till)?.clone(), till, pace, footfall, market)));
        }
        Ok(Cafe { cook: actix::spawn(cook(print.clone())), print: print.clone(), printers, tasks })
    }

    /// Sends the waiters home. Returns what became of the tickets, and whether the kitchen has them all.
    pub(super) async fn close(&self) -> anyhow::Result<ClosingCheck> {
        self.tasks.iter().for_each(JoinHandle::abort);
        for printer in &self.printers {
            printer.device.set_fault(InjectedFault::None);
        }
        sleep(CLOSING_DELAY).await;
        self.cook.abort();

        let jobs = self.print.spooler.reference().ask(ListJobs(COUNTED_MAX)).await?.map_err(anyhow::Error::msg)?;
        let rerouted = jobs.iter().filter(|(job, _)| job.is_rerouted).count();
        let waiting = jobs.iter().filter(|(_, state)| *state >= TicketState::Sending).count();
        let text = format!(
            "\nKitchen tickets: {}, of which {rerouted} went to the backup printer and {waiting} still wait.\n",
            jobs.len()
        );
        Ok(ClosingCheck { text, passed: waiting == 0 })
    }
}

fn route(station: Option<&str>, outlet: &str) -> Route {
    Route {
        station: station.map(str::to_owned),
        kind: None,
        hours: None,
        outlet: outlet.to_owned(),
        stale_minutes: None,
    }
}

async fn use_up_paper(printers: [PrinterHandle; 2]) {
    for printer in printers.iter().cycle() {
        sleep(PAPER_LIFETIME).await;
        printer.set_fault(InjectedFault::PaperOut);
        sleep(ROLL_CHANGE_TIME).await;
        printer.set_fault(InjectedFault::None);
    }
}

/// Does what the page of the screen does, and bumps each ticket after a while.
async fn cook(print: PrintServer) {
    let mut touches = Vec::new();
    loop {
        let jobs = print.spooler.reference().ask(Watch { screen: SCREEN.to_owned(), touches }).await;
        touches = Vec::new();
        for job in jobs.ok().and_then(Result::ok).unwrap_or_default() {
            let action = match job.stage {
                TicketState::Sending => ScreenAction::Seen,
                TicketState::Shown if print.clock.now_ms() - job.fresh_ms > COOKS_FOR_MS => ScreenAction::Bump,
                _ => continue,
            };
            touches.push((job.ticket.id, action));
        }
        sleep(Duration::from_secs(1)).await;
    }
}
