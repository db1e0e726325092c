//! Time from the end of a scan to its line on the cashier's screen, compared with the theoretical minimum: the till's
//! own answer plus one frame at sixty frames per second.

use std::time::{Duration, Instant};

use cashier::{CashierScreen, ScreenOptions};
use domain::money::Money;
use runtime::node::{Node, Tree};
use runtime::spec::Strategy;
use tokio::sync::{mpsc, watch};
use tokio::time::MissedTickBehavior;
use tui::display::{Headless, HeadlessContents};
use tui::key::TimedKey;
use tui::key_names::parse;
use web::texts::Language;

use crate::counter::{Counter, barcode, name};
use crate::table::{Table, Times, ms};
use crate::turns::Turn;

const GOODS: u64 = 5_000;
const SCANS: u64 = 300;
/// Scans per receipt: half through the screen, half directly to the till.
const RECEIPT_SCANS: u64 = 20;
const BURSTS: u64 = 10;
const BURST: u64 = 10;
const FRAME: Duration = Duration::from_nanos(1_000_000_000 / 60);
/// Pause between scans. Not a multiple of a frame, so that scans fall anywhere within one.
pub(crate) const PACE: Duration = Duration::from_millis(37);
const PATIENCE: Duration = Duration::from_secs(10);

pub(crate) struct TimedTerminal {
    pub(crate) counter: Counter,
    node: Node,
    keys: mpsc::Sender<TimedKey>,
    frames: watch::Receiver<HeadlessContents>,
}

pub(crate) async fn measure(table: &mut Table) {
    let folder = tempfile::tempdir().expect("a folder");
    let counter = Counter::open(folder.path(), GOODS).await;
    let mut terminal = TimedTerminal::at(counter).await;

    let mut lines = Times::default();
    let mut answers = Times::default();
    let mut pace = tokio::time::interval(PACE);
    pace.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut due = Money::ZERO;
    let mut frames = 0;
    let _turn = Turn::take();
    for n in 1..=SCANS {
        pace.tick().await;
        let drawn = terminal.frames.borrow().frames;
        let began = terminal.scanned(2 * n).await;
        let shown = terminal.sees(&name(2 * n)).await - began;
        frames += terminal.frames.borrow().frames - drawn;
        pace.tick().await;
        let began = Instant::now();
        due = terminal.counter.scan(2 * n + 1).await.due.unwrap_or(due);
        // The first ones are for warming up.
        if n > 5 {
            answers.add(began.elapsed());
            lines.add(shown);
        }
        if 2 * n % RECEIPT_SCANS == 0 {
            terminal.counter.pay(due).await;
        }
    }
    let mut bursts = Times::default();
    for burst in 0..BURSTS {
        pace.tick().await;
        let first = 1_000 + burst * BURST;
        let mut began = Instant::now();
        for number in first..first + BURST {
            began = terminal.scanned(number).await;
        }
        bursts.add(terminal.sees(&name(first + BURST - 1)).await - began);
        let due = terminal.counter.till.views.borrow().due;
        terminal.counter.pay(due).await;
    }
    let limit = answers.per_mille(990) + FRAME;
    table.row(
        "screen: scan to line, p99",
        format!("{:.2} ms", ms(lines.per_mille(990))),
        format!("till answers (p99 {:.2} ms) and a frame: {:.2} ms", ms(answers.per_mille(990)), ms(limit)),
        lines.per_mille(990).as_secs_f64() / limit.as_secs_f64(),
    );
    table.note(format!("scan to line: {}", lines.spread()));
    table.note(format!("the till's answer alone: {}", answers.spread()));
    table.note(format!(
        "{:.2} frames drawn until the line is seen; {BURST} scans at once: the last line after {}",
        frames as f64 / SCANS as f64,
        bursts.spread(),
    ));
    terminal.leave().await.close().await;
}

impl TimedTerminal {
    pub(crate) async fn at(counter: Counter) -> TimedTerminal {
        let (keys, typed) = mpsc::channel(1_024);
        let (quit, _leaves) = watch::channel(false);
        let (headless, frames) = Headless::new(80, 25);
        let mut tree = Tree::new("screen");
        tree.group("screen", Strategy::OneForOne);
        tree.child(CashierScreen::headless(
            "screen/1",
            counter.till.commands.clone(),
            counter.till.views.clone(),
            ScreenOptions { language: Language::En, ..ScreenOptions::default() },
            quit,
            typed,
            move || Box::new(headless.clone()),
        ));
        let node = tree.start().await;
        TimedTerminal { counter, node, keys, frames }
    }

    pub(crate) async fn leave(self) -> Counter {
        self.node.shutdown().await;
        self.counter
    }

    /// Type a barcode like a scanner. Returns the time of the last key.
    pub(crate) async fn scanned(&self, number: u64) -> Instant {
        let mut at = Instant::now();
        for key in parse(&format!("{}<Enter>", barcode(number))).expect("keys") {
            at = Instant::now();
            self.keys.send((key, at)).await.expect("a screen that listens");
        }
        at
    }

    /// Wait for the frame that shows `what`. Returns its time.
    pub(crate) async fn sees(&mut self, what: &str) -> Instant {
        let seen = async {
            loop {
                self.frames.changed().await.expect("a screen that draws");
                let at = Instant::now();
                if self.frames.borrow_and_update().text().contains(what) {
                    return at;
                }
            }
        };
        match tokio::time::timeout(PATIENCE, seen).await {
            Ok(at) => at,
            Err(_) => panic!("\"{what}\" never came; the screen is\n{}", self.frames.borrow().text()),
        }
    }
}
