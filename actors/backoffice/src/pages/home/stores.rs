//! Lists the stores with the highest sales on the home page, and says whether all sales have arrived.

use std::cmp::Reverse;

use domain::money::Money;
use web::components::{PageLink, Panel, PanelRow, StatusBadge, StatusTone, Trend};
use web::contributions::PANEL_ROWS_MAX;
use web::report::ReportArguments;
use web::rights::ViewSales;
use web::texts::Localizer;

use super::HomePage;
use super::period::{HomePeriod, PeriodSums};
use crate::net_sales::NetSales;
use crate::now::view::{ChainView, ContactStatus, StoreView};
use crate::pages::{day, query, sales, stores};

pub(super) fn panel(page: &HomePage, chain: &ChainView<'_>, sums: &PeriodSums) -> Panel {
    let mut best: Vec<_> = chain.stores.iter().collect();
    best.sort_by_cached_key(|store| Reverse(sold_by(store, sums).amount));
    let link = page.link("home-tills", "/business/stores".to_owned());
    Panel {
        title: page.tr("menu-group-stores"),
        link: link.map(|(label, href)| PageLink { label, href }),
        rows: best.into_iter().take(PANEL_ROWS_MAX).map(|store| row(page, store, sums, chain.now_ms)).collect(),
        empty: page.tr("stores-empty"),
        footnote: footnote(&page.l10n, chain),
        ..Panel::default()
    }
}

fn sold_by(store: &StoreView<'_>, sums: &PeriodSums) -> NetSales {
    match sums.period {
        HomePeriod::Today => store.now.sold(),
        _ => sums.by_store.now.get(&store.now.code).copied().unwrap_or_default(),
    }
}

fn row(page: &HomePage, store: &StoreView<'_>, sums: &PeriodSums, now_ms: i64) -> PanelRow {
    let l10n = &page.l10n;
    let code = &store.now.code;
    let href = match sums.period {
        _ if !page.may(ViewSales) => stores::PATH.to_owned(),
        HomePeriod::Today => day::address(code, None),
        _ => query::link(sales::PATH, &ReportArguments { store: Some(code.clone()), ..sums.arguments.clone() }, None),
    };
    let row = PanelRow {
        title: store.name.to_owned(),
        href,
        badge: contact_badge(l10n, store, now_ms),
        ..PanelRow::default()
    };
    let sold = sold_by(store, sums);
    if sold.receipts == 0 && matches!(store.contact, ContactStatus::Offline | ContactStatus::Unknown) {
        return row;
    }
    PanelRow {
        note: l10n.tr_with("home-receipts", [("count", l10n.count(sold.sale_receipts).into())]),
        value: page.amount(Money::from_minor(sold.amount)),
        trend: sums.by_store.before.get(code).and_then(|before| Trend::between(l10n, before.amount, sold.amount)),
        ..row
    }
}

fn contact_badge(l10n: &Localizer, store: &StoreView<'_>, now_ms: i64) -> Option<StatusBadge> {
    if store.contact != ContactStatus::Online {
        let tone = if store.contact == ContactStatus::Offline { StatusTone::Bad } else { StatusTone::Neutral };
        return Some(StatusBadge { text: stores::contact(l10n, store.contact, store.since_ms, now_ms).text, tone });
    }
    let offline = store.tills.iter().filter(|till| till.contact == ContactStatus::Offline).count();
    let text = l10n.tr_with("home-tills-offline", [("n", offline.into())]);
    (offline > 0).then_some(StatusBadge { text, tone: StatusTone::Warning })
}

fn footnote(l10n: &Localizer, chain: &ChainView<'_>) -> String {
    match chain.stores.len() {
        0 => String::new(),
        1..=PANEL_ROWS_MAX => delivery_text(l10n, chain),
        all => {
            let online = chain.stores.iter().filter(|store| store.contact == ContactStatus::Online).count();
            let counted = l10n.tr_with("home-stores-online", [("online", online.into()), ("all", all.into())]);
            format!("{counted} {}", delivery_text(l10n, chain))
        }
    }
}

fn delivery_text(l10n: &Localizer, chain: &ChainView<'_>) -> String {
    if !chain.stores.iter().all(StoreView::is_complete) {
        l10n.tr("home-not-reporting")
    } else if chain.parked > 0 {
        l10n.tr("home-parked")
    } else if chain.stores.iter().any(|store| store.now.unsent() > 0) {
        l10n.tr("home-arriving")
    } else {
        l10n.tr("home-all-received")
    }
}
