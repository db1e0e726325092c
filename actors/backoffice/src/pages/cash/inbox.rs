//! Tells the owner of cash that is missing, or that has not reached the bank.

use std::rc::Rc;

use db::filter::SqlFilter;
use domain::money::Money;
use migrations::trade::cash_entry::Column;
use program::staff::WorkTime;
use runtime::clock::DAY_MS;
use sea_orm::sea_query::{Expr, ExprTrait};
use sea_orm::{ColumnTrait, QueryFilter};
use web::components::{PageLink, StatusTone, dotted};
use web::contributions::{Contribution, ContributionResult, InboxEntry, PageTopic};
use web::http_error::HttpError;
use web::rights::ViewSales;

use super::entry_form::dialog_address;
use super::{CashPage, over_or_short, read_staff, till_name};
use crate::cash::entries::{self, CashEntry, CashEntryKind};
use crate::cash::{self, drawers};
use crate::rights::KeepCash;

/// A difference and a banking wait this long for somebody to look at them.
pub(super) const OPEN_MS: i64 = 35 * DAY_MS;
/// A bank has credited a bag by then.
const TRANSIT_MS: i64 = 7 * DAY_MS;
/// The inbox has this many entries of each kind. The next ones follow when those are dealt with.
const ENTRIES_MAX: usize = 5;

pub(super) async fn contribute(page: CashPage, topic: Rc<PageTopic>) -> ContributionResult {
    if !matches!(*topic, PageTopic::Inbox) || !page.may(ViewSales) {
        return Ok(Contribution::default());
    }
    let reader = &page.database.reader;
    let now_ms = page.clock.now_ms();
    let limit = difference_max(&page).await?;
    let mut inbox = drawer_entries(&page, page.principal.stores.only(), limit).await?;

    let is_own = |entry: &&CashEntry| page.principal.stores.has(&entry.store);
    for kind in [CashEntryKind::Count, CashEntryKind::Arrival] {
        let differing = entries::of_kind(kind)
            .filter(Column::AtMs.gte(now_ms - OPEN_MS))
            .filter(entries::is_unanswered())
            .filter(Expr::cust("ABS(difference)").gt(limit.minor()));
        let differing = entries::read(reader, differing).await.map_err(HttpError::internal)?;
        inbox.extend(differing.iter().rev().filter(is_own).take(ENTRIES_MAX).map(|it| difference_entry(&page, it)));
    }
    let overdue = entries::in_transit(reader, None, now_ms - OPEN_MS..=now_ms - TRANSIT_MS).await;
    let overdue = overdue.map_err(HttpError::internal)?;
    inbox.extend(overdue.iter().filter(is_own).take(ENTRIES_MAX).map(|banking| overdue_entry(&page, banking)));
    inbox.extend(super::cashiers::inbox_entries(&page).await?);
    Ok(Contribution::of_inbox(inbox))
}

pub(super) async fn difference_max(page: &CashPage) -> Result<Money, HttpError> {
    cash::difference_max(&page.database.reader, page.site.directory().country()).await.map_err(HttpError::internal)
}

/// Without `stores` it looks at all.
pub(super) async fn drawer_entries(
    page: &CashPage,
    stores: Option<Vec<&str>>,
    limit: Money,
) -> Result<Vec<InboxEntry>, HttpError> {
    let mut recent = SqlFilter::default();
    recent.and("closed_ms > ?", page.clock.now_ms() - OPEN_MS);
    recent.among("store", stores);
    let found = drawers::unexplained(&page.database.reader, recent, limit).await.map_err(HttpError::internal)?;
    let staff = read_staff(page, found.iter().map(|drawer| drawer.operator.as_str()).collect()).await?;
    let directory = page.site.directory();
    let entry = |drawer: &drawers::UnexplainedDrawer| {
        let till = till_name(page, &drawer.store, drawer.till);
        let result = over_or_short(page, Money::from_minor(drawer.over_short));
        let moment = page.l10n.time(drawer.closed_ms, &page.clock.of_store(&drawer.store));
        let cashier = staff.member(&drawer.operator, WorkTime::At(drawer.closed_ms)).name_or_number();
        let dialog = dialog_address(&drawer.store, CashEntryKind::Explanation, &drawer.key());
        InboxEntry {
            tone: StatusTone::Warning,
            icon: "cash",
            title: page.l10n.tr_with("cash-drawer-differs", [("till", till.into()), ("result", result.into())]),
            place: dotted(&[directory.store_name(&drawer.store), &cashier, &moment]),
            advice: page.tr("cash-drawer-advice"),
            action: page.may(KeepCash).then(|| PageLink::new(page.tr("cash-title-explanation"), dialog)),
        }
    };
    Ok(found.iter().map(entry).collect())
}

fn place_of(page: &CashPage, entry: &CashEntry) -> String {
    let moment = page.l10n.time(entry.at_ms, &page.clock.of_store(&entry.store));
    dotted(&[page.site.directory().store_name(&entry.store), &entry.who, &moment])
}

/// Says how a count or an arrival has compared with the books.
pub(super) fn difference_title(page: &CashPage, entry: &CashEntry) -> Option<String> {
    let difference = entry.difference.filter(|difference| !difference.is_zero() && !entry.is_of_whole_drawer())?;
    let result = over_or_short(page, difference);
    let key = if entry.kind == CashEntryKind::Count { "cash-safe-differs" } else { "cash-arrival-differs" };
    Some(page.l10n.tr_with(key, [("result", result.into())]))
}

fn difference_entry(page: &CashPage, entry: &CashEntry) -> InboxEntry {
    let dialog = dialog_address(&entry.store, CashEntryKind::Explanation, &entry.id);
    InboxEntry {
        tone: StatusTone::Warning,
        icon: "bank",
        title: difference_title(page, entry).unwrap_or_default(),
        place: place_of(page, entry),
        advice: page.tr("cash-difference-advice"),
        action: page.may(KeepCash).then(|| PageLink::new(page.tr("cash-title-explanation"), dialog)),
    }
}

fn overdue_entry(page: &CashPage, banking: &CashEntry) -> InboxEntry {
    let amount = page.amount(banking.amount.unwrap_or_default());
    let dialog = dialog_address(&banking.store, CashEntryKind::Arrival, &banking.id);
    InboxEntry {
        tone: StatusTone::Warning,
        icon: "bank",
        title: page.l10n.tr_with("cash-not-arrived", [("amount", amount.into())]),
        place: place_of(page, banking),
        advice: page.tr("cash-not-arrived-advice"),
        action: page.may(KeepCash).then(|| PageLink::new(page.tr("cash-title-arrival"), dialog)),
    }
}
