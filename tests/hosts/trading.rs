//! Cashiers who sell to customers' accounts, and a web shop that tops one up. They count what they were confirmed.

use std::cell::Cell;
use std::fmt;
use std::time::Duration;

use futures_util::future::join_all;
use portable_pty::CommandBuilder;
use sandbox::terminal::{CASH, Terminal};
use tokio::time::{Instant, sleep};

use crate::hosts::chain::{HostedChain, OfficeClient, TILL_TOKEN, program_path, until};
use crate::hosts::host::{Host, NETWORK, SHOPS};

pub(crate) const WEB_CARD: &str = "7000";
const CUSTOMER_KEY: &str = "\x1bOS";
const PAUSE: Duration = Duration::from_millis(700);

/// Returns the card of the one customer who buys at `shop`.
pub(crate) fn card_of(shop: Host) -> String {
    shop.0.replace('S', "700")
}

#[derive(Default)]
pub(crate) struct TillTally {
    pub(crate) receipts: Cell<i64>,
    pub(crate) paid_from_account: Cell<i64>,
}

#[derive(Default)]
pub(crate) struct SalesTally {
    /// They are in the order of [`SHOPS`].
    pub(crate) tills: [TillTally; 3],
    pub(crate) top_ups: Cell<i64>,
    pub(crate) longest_sale: Cell<Duration>,
}

impl SalesTally {
    pub(crate) fn receipts(&self) -> Vec<i64> {
        self.tills.iter().map(|till| till.receipts.get()).collect()
    }

    /// Waits until every till has closed `count` more receipts.
    pub(crate) async fn sell_more(&self, count: i64) {
        for (till, before) in self.tills.iter().zip(self.receipts()) {
            let sold = || till.receipts.get() - before;
            until("more sales", async || if sold() >= count { Ok(()) } else { Err(sold().to_string()) }).await;
        }
    }
}

impl fmt::Display for SalesTally {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let receipts: i64 = self.receipts().iter().sum();
        let from_accounts: i64 = self.tills.iter().map(|till| till.paid_from_account.get()).sum();
        write!(f, "{receipts} receipts, {from_accounts} paid from accounts, and {} top-ups", self.top_ups.get())
    }
}

pub(crate) struct Traders {
    tills: Vec<Terminal>,
    web_shop: OfficeClient,
}

impl Traders {
    pub(crate) async fn open(chain: &HostedChain) -> Traders {
        Traders { tills: join_all(SHOPS.map(|shop| open_till(chain, shop))).await, web_shop: OfficeClient::default() }
    }

    /// Trades without a break until `events` are over, and then finishes what was begun.
    pub(crate) async fn trade_during<T>(&mut self, chain: &HostedChain, events: impl Future<Output = T>) -> T {
        let tally = &chain.tally;
        let is_over = &Cell::new(false);
        let selling = self.tills.iter_mut().zip(SHOPS).zip(&tally.tills).map(|((till, shop), counts)| async move {
            while !is_over.get() {
                let began = Instant::now();
                sell(till, shop, counts).await;
                tally.longest_sale.update(|longest| longest.max(began.elapsed()));
                sleep(PAUSE).await;
            }
        });
        let topping_up = async {
            while !is_over.get() {
                self.web_shop.top_up(WEB_CARD, 1, tally.top_ups.get()).await;
                tally.top_ups.update(|count| count + 1);
                sleep(PAUSE).await;
            }
        };
        let events = Box::pin(async {
            let outcome = events.await;
            is_over.set(true);
            outcome
        });
        tokio::join!(events, join_all(selling), topping_up).0
    }
}

async fn open_till(chain: &HostedChain, shop: Host) -> Terminal {
    let file = chain.path(&format!("{}-till.toml", shop.0));
    let settings = format!(
        "roles = [\"till\"]\nstore = {:?}\ndata = \"/var/lib/openstore-till\"\nlisten = \"\"\nballast_mib = 0\n[till]\n\
         number = 1\nserver = \"ws://127.0.0.1:7800\"\ntoken = {TILL_TOKEN:?}\nfiscal = \"memory\"\nlanguage = \"en\"\n",
        shop.0,
    );
    std::fs::write(&file, settings).unwrap();
    until("the store's server", async || shop.curl(7800, "/health/ready", &[]).await).await;
    let mut command = CommandBuilder::new(NETWORK);
    command.args(["on", shop.0, &program_path("store-node"), "till", "--config", &file]);
    let mut till = Terminal::run(command);
    till.open_shift().await;
    till
}

/// The customer pays cash if the store holds no right to their money and cannot ask for one.
async fn sell(till: &mut Terminal, shop: Host, tally: &TillTally) {
    let number = tally.receipts.get() + 1;
    let closed = format!("RECEIPT {number:08} CLOSED");
    assert!(till.scan_first().await, "the till has ended");
    till.press(CUSTOMER_KEY).await;
    till.shows("Find a customer").await;
    till.scan(&card_of(shop)).await;
    till.shows("Customer added").await;
    till.press("+").await;
    till.shows(" PAYMENT ").await;
    till.key_in("PRE\r").await;
    if till.led_to(&closed).await.expect("the till stays") {
        tally.paid_from_account.update(|count| count + 1);
    } else {
        till.press(CASH).await;
        till.shows(&closed).await;
    }
    tally.receipts.set(number);
}
