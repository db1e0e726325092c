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
use restaurant::tree::RestaurantHandle;
use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::shopper::DemoPace;
use crate::chain::Chain;
use crate::closing_check::ClosingCheck;

pub use menu::{items, setup};

pub(super) const FOLDER: &str = "openstore-demo-service";
pub(super) const SIZE: &str = "a café with guests, two waiters, a kitchen and a bar";
const SCREEN: &str = "Kitchen";
/// Name, protocol and backup. The bar has a cheap printer that gives no proof.
const PRINTERS: [(&str, &str, Option<&str>); 3] =
    [("Grill", "escpos-epson", Some("Pass")), ("Bar", "escpos", Some("Pass")), ("Pass", "escpos-epson", None)];
const PAPER_LIFETIME: Duration = Duration::from_secs(20);
/// Long enough for the backup to take over.
const ROLL_TAKES: Duration = Duration::from_secs(9);
const COOKS_FOR_MS: i64 = 30_000;
/// For the last tickets to come out.
const CLOSING: Duration = Duration::from_secs(3);
const COUNTED_MAX: u32 = 10_000;

pub(super) struct Cafe {
    print: PrintServer,
    printers: Vec<(PrinterHandle, DeviceListener)>,
    cook: JoinHandle<()>,
    /// The tasks of the waiters, and the one that empties the paper rolls.
    busy: Vec<JoinHandle<()>>,
}

/// The lines of the welcome that say where to look.
pub(super) fn pages(door: &str) -> String {
    format!(
        "  The café         http://{door}/restaurant/menu    menu, printers and reports; the same user
  Waiter's phone   http://{door}/tables             the same user, or operator 1 with PIN 1111
  Kitchen screen   http://{door}/kitchen/screen?name={SCREEN}"
    )
}

impl Cafe {
    pub(super) async fn open(chain: &Chain, store: &StoreId, pace: DemoPace) -> anyhow::Result<Cafe> {
        let site = &chain.store(store)?.site;
        let (restaurant, print) =
            site.app_state::<RestaurantHandle>().zip(site.app_state::<PrintServer>()).context("no restaurant runs")?;
        // What a visitor has changed in an earlier run stays.
        if restaurant.menu.borrow().setup.entries.is_empty() {
            restaurant.put_setup.ask(PutSetup(setup())).await?.map_err(anyhow::Error::msg)?;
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
            printers.push((device, port));
        }
        let route = |(station, outlet): (Option<&str>, &str)| Route {
            station: station.map(str::to_owned),
            kind: None,
            hours: None,
            outlet: outlet.to_owned(),
            stale_minutes: None,
        };
        let routes =
            [(Some("grill"), "Grill"), (Some("bar"), "Bar"), (Some("kitchen"), SCREEN), (None, "Pass")].map(route);
        let routing = Routing { outlets, routes: routes.into(), language: "en".to_owned() };
        print.spooler.reference().ask(SetRouting(routing)).await?.map_err(anyhow::Error::msg)?;

        let mut busy = vec![actix::spawn(use_up_paper([0, 1].map(|index| printers[index].0.clone())))];
        for (store, till) in chain.tills() {
            busy.push(actix::spawn(waiter::work(chain.till(&store, till)?.clone(), till, pace)));
        }
        Ok(Cafe { cook: actix::spawn(cook(print.clone())), print: print.clone(), printers, busy })
    }

    /// Sends the waiters home. Returns what became of the tickets, and whether the kitchen has them all.
    pub(super) async fn close(&self) -> anyhow::Result<ClosingCheck> {
        self.busy.iter().for_each(JoinHandle::abort);
        self.printers.iter().for_each(|(device, _)| device.set_fault(InjectedFault::None));
        sleep(CLOSING).await;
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

async fn use_up_paper(printers: [PrinterHandle; 2]) {
    for printer in printers.iter().cycle() {
        sleep(PAPER_LIFETIME).await;
        printer.set_fault(InjectedFault::PaperOut);
        sleep(ROLL_TAKES).await;
        printer.set_fault(InjectedFault::None);
    }
}

/// Does what the page of the screen does, and bumps each ticket after a while.
async fn cook(print: PrintServer) {
    let mut touches = Vec::new();
    loop {
        let jobs = print.spooler.reference().ask(Watch { screen: SCREEN.to_owned(), touches }).await;
        let touch = |job: print::queue::PrintJob| match job.stage {
            TicketState::Sending => Some((job.ticket.id, ScreenAction::Seen)),
            TicketState::Shown if print.clock.now_ms() - job.fresh_ms > COOKS_FOR_MS => {
                Some((job.ticket.id, ScreenAction::Bump))
            }
            _ => None,
        };
        touches = jobs.ok().and_then(Result::ok).unwrap_or_default().into_iter().filter_map(touch).collect();
        sleep(Duration::from_secs(1)).await;
    }
}
