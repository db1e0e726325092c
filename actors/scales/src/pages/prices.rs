//! Whether everything in the shop shows the same price, live.

use askama::Template;
use chrono::Utc;
use link::downlinks::PeerStatus;
use messages::v1::catalogue::ITEMS;
use runtime::clock::Clock;
use web::http_error::HttpResult;
use web::live::Fragment;
use web::page::Page;
use web::rights::ViewStores;
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::{ScalesState, labels, scales};
use crate::coherence::{Coherence, CorrectShare};
use crate::shop::ShopNow;
use crate::view::ScalePhase;

pub const PATH: &str = "/prices";
pub const TITLE: &str = "prices-menu";

#[derive(Template)]
#[template(path = "prices.html")]
struct PricesTemplate<'a> {
    l10n: &'a Localizer,
    figures: String,
    tills: String,
}

#[derive(Template)]
#[template(path = "prices_figures.html")]
struct FiguresTemplate<'a> {
    l10n: &'a Localizer,
    now: &'a ShopNow,
}

/// This line stands above the figures.
struct PricesVerdict {
    class: &'static str,
    text: String,
}

struct ShareFigure {
    title: String,
    link: &'static str,
    value: String,
    note: String,
}

impl FiguresTemplate<'_> {
    fn verdict(&self) -> PricesVerdict {
        let l10n = self.l10n;
        let now = self.now;
        let Coherence { tills, scales, labels, .. } = now.coherence;
        let shares = [("tills", tills), ("scales", scales), ("labels", labels)];
        let shares = shares.map(|(name, share)| (name, share.to_string().into()));
        let silent = silent_devices(now);

        let warning = if !now.is_current() {
            l10n.tr_with("prices-stale", [("age", age(l10n, now.at_ms).into())])
        } else if !now.is_planned {
            l10n.tr("prices-unplanned")
        } else if now.coherence.version == 0 {
            l10n.tr("prices-none")
        } else if !now.coherence.is_whole() {
            l10n.tr_with("prices-differ", shares)
        } else if !silent.is_empty() {
            l10n.tr_with("prices-unconfirmed", [("names", silent.join(", ").into())])
        } else {
            return PricesVerdict { class: "done", text: l10n.tr_with("prices-same", shares) };
        };
        PricesVerdict { class: "warning", text: warning }
    }

    /// A store without scales, or without labels to replace, gets no figure for them.
    fn shares(&self) -> Vec<ShareFigure> {
        let coherence = self.now.coherence;
        [
            self.figure("prices-tills", "#tills", Some(coherence.tills)),
            self.figure("prices-scales", scales::PATH, Some(coherence.scales)),
            self.figure("prices-labels", labels::PATH, self.now.is_planned.then_some(coherence.labels)),
        ]
        .into_iter()
        .flatten()
        .collect()
    }

    fn figure(&self, title: &str, link: &'static str, share: Option<CorrectShare>) -> Option<ShareFigure> {
        let l10n = self.l10n;
        let title = l10n.tr(title);
        let share = match share {
            Some(share) if self.now.is_current() => share,
            _ => return Some(ShareFigure { title, link, value: l10n.tr("state-unknown"), note: String::new() }),
        };
        let note = match share.of - share.right {
            0 if share.of == 0 => return None,
            0 => l10n.tr("share-whole"),
            left => l10n.tr_with("share-left", [("left", l10n.count(left).into())]),
        };
        Some(ShareFigure { title, link, value: share.to_string(), note })
    }
}

/// Names the tills and scales that do not answer, and so cannot confirm their prices.
fn silent_devices(now: &ShopNow) -> Vec<&str> {
    let mut names: Vec<&str> = now.tills.iter().filter(|till| !till.connected).map(|till| till.name.as_str()).collect();
    for (name, scale) in now.scales.iter() {
        if matches!(scale.phase, ScalePhase::Failing | ScalePhase::Waiting) {
            names.push(name);
        }
    }
    names
}

fn age(l10n: &Localizer, at_ms: i64) -> String {
    if at_ms > 0 { l10n.ago(at_ms, Utc::now().timestamp_millis()) } else { l10n.tr("state-unknown") }
}

fn figures(l10n: &Localizer, now: &ShopNow) -> String {
    FiguresTemplate { l10n, now }.render().unwrap_or_default()
}

fn unknown_cell(l10n: &Localizer) -> Cell {
    Cell::text(l10n.tr("state-unknown")).tone("quiet")
}

/// A till has no status until it has connected once.
fn line_cell(l10n: &Localizer, now: &ShopNow, till: Option<&PeerStatus>) -> Cell {
    if !now.is_current() {
        return unknown_cell(l10n);
    }
    match till {
        Some(till) if till.connected => Cell::text(l10n.tr("till-online")).tone("good"),
        Some(till) => Cell::text(format!("{}, {}", l10n.tr("till-offline"), age(l10n, till.since_ms))).tone("bad"),
        None => Cell::text(l10n.tr("till-offline")).tone("bad"),
    }
}

fn prices_cell(l10n: &Localizer, now: &ShopNow, till: Option<&PeerStatus>) -> Cell {
    let Some(till) = till else { return unknown_cell(l10n) };
    let behind = match till.datasets.get(ITEMS) {
        Some(version) if now.is_current() => now.coherence.version.saturating_sub(*version),
        _ => return unknown_cell(l10n),
    };
    if behind == 0 {
        return Cell::text(l10n.tr("till-newest")).tone(if till.connected { "good" } else { "quiet" });
    }
    let changes = [("n", behind.into()), ("changes", l10n.count(behind).into())];
    Cell::text(l10n.tr_with("till-behind", changes)).tone("bad")
}

fn tills(l10n: &Localizer, now: &ShopNow, clock: &Clock) -> String {
    let directory = clock.directory();
    let seen = now.tills.iter().map(|till| (till.name.as_str(), Some(till)));
    let absent = now.absent.iter().map(|name| (name.as_str(), None));
    TableOf::new(l10n.tr("tills-caption"), seen.chain(absent))
        .text(l10n.tr("column-till"), |(name, _)| Cell::text(directory.node_name(name)))
        .text(l10n.tr("column-line"), |(_, till)| line_cell(l10n, now, *till))
        .text(l10n.tr("column-since"), |(_, till)| l10n.time(till.map_or(0, |till| till.since_ms), clock))
        .text(l10n.tr("column-prices"), |(_, till)| prices_cell(l10n, now, *till))
        .or(l10n.tr("tills-none"))
        .render()
        .unwrap_or_default()
}

pub async fn page(page: Page<ViewStores, ScalesState>) -> HttpResult {
    let l10n = &page.l10n;
    let now = page.shop.borrow().clone();
    let tills = tills(l10n, &now, &page.clock);
    page.render_live(
        &page.tr(TITLE),
        PATH,
        "/live/prices",
        &PricesTemplate { l10n, figures: figures(l10n, &now), tills },
    )
}

pub async fn live(page: Page<ViewStores, ScalesState>) -> HttpResult {
    let clock = page.clock.clone();
    page.stream(page.shop.clone(), move |l10n, now| {
        vec![
            Fragment { name: "figures", html: figures(l10n, now) },
            Fragment { name: "tills", html: tills(l10n, now, &clock) },
        ]
    })
}
