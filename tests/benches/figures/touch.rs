//! Time from a tap to its line on a touch screen, beside that from a scan to its line in the terminal of the same till;
//! and the memory of the page and of the process over many receipts. Chromium runs on this machine, without a GPU.

use std::time::Duration;

use cashier::ScreenOptions;
use cashier::touch::{CODE_LIFETIME, TouchSite};
use domain::ids::TillId;
use machine::nodes::ScreenParts;
use machine::touch::TouchServer;
use messages::v1::machines::ScreenRole;
use sandbox::touch::Tablet;
use serde_json::json;
use web::client::TrustedProxies;

use crate::counter::{Counter, name};
use crate::screen::{PACE, TimedTerminal};
use crate::table::{Table, Times, memory_mb, ms};
use crate::turns::Turn;

const GOODS: u64 = 100_000;
const TIMED_RECEIPTS: u64 = 50;
const LINES: u64 = 12;
const RECEIPTS: u64 = 2_000;
/// Memory is read after each such number of receipts. The first of them fill the caches.
const RECEIPTS_PER_READING: u64 = 250;

/// It times each tap from the lifting of the finger until the frame with the new line has been painted.
const STOPWATCH: &str = "(() => {
    const items = () => document.querySelector('.totals dt')?.textContent;
    document.addEventListener('pointerup', (event) => {
        const before = items();
        window.tapTime = new Promise((resolve) => {
            const watch = new MutationObserver(() => {
                if (items() === before) return;
                watch.disconnect();
                requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - event.timeStamp)));
            });
            watch.observe(document, { subtree: true, childList: true, characterData: true });
        });
    }, true);
    return true;
})()";

/// It sells two tiles for cash, as often as it is told. Its taps carry later times, so that it need not wait.
const SELLER: &str = "async (receipts) => {
    const found = async (selector) => {
        while (!document.querySelector(selector)) await new Promise((resolve) => setTimeout(resolve, 2));
        return document.querySelector(selector);
    };
    const steps = ['.stack:not([inert]) > .goods .tile', '.tiles:has(.count) .tile + .tile', '.side:has(li + li) .go:enabled',
                   '.quick .btn', '.ask .answers .dark'];
    for (let sold = 0; sold < receipts; sold++) {
        for (const step of steps) {
            const button = await found(step);
            window.skipped = (window.skipped ?? 0) + 1000;
            const timeStamp = { value: performance.now() + window.skipped };
            button.dispatchEvent(Object.defineProperty(new MouseEvent('click', { bubbles: true }), 'timeStamp', timeStamp));
        }
    }
    return true;
}";

struct MemoryReading {
    page_mb: f64,
    page_nodes: f64,
    process_mb: f64,
}

pub(crate) async fn measure(table: &mut Table) {
    let folder = tempfile::tempdir().expect("a folder");
    let server = TouchServer::start(TouchSite::default(), "127.0.0.1:0", None, TrustedProxies::default());
    let server = server.await.expect("a port");
    let touch = Some(server.site.clone());
    let screen = ScreenParts { options: ScreenOptions::default(), is_counter: false, quit: None, touch };
    let mut terminal = TimedTerminal::at(Counter::with_screen(folder.path(), GOODS, Some(screen)).await).await;

    let _turn = Turn::take();
    let mut scans = time_scans(&mut terminal).await;
    let counter = terminal.leave().await;
    let pairings = server.site.till(TillId(1)).expect("the till has a screen").pairings;
    let code = pairings.make_code(ScreenRole::Till, CODE_LIFETIME).expect("a code");
    let tablet = Tablet::switch_on().await;
    tablet.pair(&format!("http://{}/?code={code}", server.address)).await;
    let mut taps = time_taps(&tablet).await;
    table.row(
        "touch: tap to line, p99",
        format!("{:.2} ms", ms(taps.per_mille(990))),
        format!("scan to line in the terminal: {:.2} ms", ms(scans.per_mille(990))),
        taps.per_mille(990).as_secs_f64() / scans.per_mille(990).as_secs_f64(),
    );
    table.note(format!("tap to line: {}; scan to line: {}", taps.spread(), scans.spread()));

    let mut readings = Vec::new();
    for _ in 0..RECEIPTS / RECEIPTS_PER_READING {
        tablet.browser.value(&format!("({SELLER})({RECEIPTS_PER_READING})")).await;
        tablet.spot_of(".tile").await;
        readings.push(read_memory(&tablet).await);
    }
    assert_eq!(counter.till.views.borrow().sequence, 2 * TIMED_RECEIPTS + RECEIPTS + 1);
    let mut row = |what: &str, of: fn(&MemoryReading) -> f64| {
        let first = of(&readings[0]);
        let last = of(&readings[readings.len() - 1]);
        let limit = format!("after {RECEIPTS_PER_READING}: {first:.1}");
        table.row(what, format!("after {RECEIPTS}: {last:.1}"), limit, last / first);
        table.note(Vec::from_iter(readings.iter().map(|reading| format!("{:.1}", of(reading)))).join(", "));
    };
    row("touch: the page's heap, MB", |reading| reading.page_mb);
    row("touch: the page's nodes", |reading| reading.page_nodes);
    row("touch: the process, MB", |reading| reading.process_mb);
    tablet.switch_off().await;
    server.stop().await;
    counter.close().await;
}

async fn time_scans(terminal: &mut TimedTerminal) -> Times {
    let mut times = Times::default();
    for receipt in 0..TIMED_RECEIPTS {
        for line in 1..=LINES {
            tokio::time::sleep(PACE).await;
            let number = (receipt * LINES + line) * 163 % GOODS + 1;
            let began = terminal.scanned(number).await;
            times.add(terminal.sees(&name(number)).await - began);
        }
        let due = terminal.counter.till.views.borrow().due;
        terminal.counter.pay(due).await;
    }
    times
}

async fn time_taps(tablet: &Tablet) -> Times {
    tablet.browser.value(STOPWATCH).await;
    let mut times = Times::default();
    for _ in 0..TIMED_RECEIPTS {
        for line in 1..=LINES {
            tablet.tap(&format!(".tile:nth-child({line})")).await;
            // Asking the browser takes processor time, which must not fall into the measurement.
            tokio::time::sleep(2 * PACE).await;
            let took = tablet.browser.value("tapTime").await.as_f64().expect("milliseconds");
            times.add(Duration::from_secs_f64(took / 1e3));
        }
        tablet.tap_all(&["Pay", ".quick .btn", "Next sale"]).await;
    }
    times
}

async fn read_memory(tablet: &Tablet) -> MemoryReading {
    tablet.browser.devtools("HeapProfiler.collectGarbage", json!({})).await;
    let heap = tablet.browser.devtools("Runtime.getHeapUsage", json!({})).await;
    let counters = tablet.browser.devtools("Memory.getDOMCounters", json!({})).await;
    MemoryReading {
        page_mb: heap["usedSize"].as_f64().expect("bytes") / 1e6,
        page_nodes: counters["nodes"].as_f64().expect("a count"),
        process_mb: memory_mb("VmRSS"),
    }
}
