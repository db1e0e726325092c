//! Shows where a store's cash is now: in the drawers, in the safe, or on its way to the bank.

use std::collections::BTreeMap;

use actix_web::web::Query;
use askama::Template;
use chrono::{Days, NaiveDate};
use domain::money::Money;
use program::staff::{Staff, WorkTime};
use runtime::clock::{Clock, DAY_MS};
use web::components::{FigureRow, KeyFigure, PageLink, StatusBadge, StatusTone, dotted, icon};
use web::contributions::InboxEntry;
use web::forms::FormState;
use web::forms::lenient::Lenient;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::places::store_choices;
use web::rights::ViewSales;
use web::table::Table;
use web::texts::Localizer;

use super::entry_form::{EntryChoice, EntryDialog, dialog_address, entry_name};
use super::{
    CashPage, CashState, HISTORY, PATH, address, exceptions, inbox, over_or_short, read_staff, require_store, till_name,
};
use crate::books;
use crate::cash::drawers::{self, Drawer};
use crate::cash::entries::{self, CashEntry, CashEntryKind};
use crate::cash::safe::{COUNT_HOLDS_MS, SafeBook};
use crate::pages::books::cards::{AmountRow, AmountsCard};
use crate::pages::books::payouts;
use crate::pages::reports;
use crate::rights::KeepCash;

/// The table has all open drawers, and this many closed ones of the last week.
const CLOSED_SHOWN_MAX: usize = 8;
const CLOSED_SHOWN_MS: i64 = 7 * DAY_MS;
const PAYOUTS_SHOWN_MAX: usize = 5;
const PAYOUTS_SHOWN_DAYS: Days = Days::new(35);

struct DrawerRow {
    name: String,
    time: String,
    /// These are the float, cash in, cash out, what is expected and what was counted.
    amounts: [String; 5],
    result: StatusBadge,
    /// It is empty unless the terminal's slip differed from the receipts.
    cards: String,
    /// It leads to the dialog for an explanation.
    href: Option<String>,
    explanation: String,
}

pub(super) struct TableCard {
    pub(super) title: String,
    pub(super) link: PageLink,
    pub(super) table: Table,
}

#[derive(Template)]
#[template(path = "cash.html")]
struct CashTemplate<'a> {
    l10n: &'a Localizer,
    actions: Vec<PageLink>,
    done: Option<StatusBadge>,
    /// It is not refused, because a cut-off till may not have sent its closing yet.
    is_overdrawn: bool,
    figures: FigureRow<'a>,
    warnings: Vec<InboxEntry>,
    drawers: Vec<DrawerRow>,
    all_drawers: String,
    statements: Vec<AmountsCard>,
    tables: Vec<TableCard>,
    dialog: Option<EntryDialog<'a>>,
}

#[derive(Template)]
#[template(path = "cash_stores.html")]
struct StoresTemplate<'a> {
    l10n: &'a Localizer,
    warnings: Vec<InboxEntry>,
    stores: Vec<PageLink>,
}

pub(super) async fn page(page: Page<ViewSales, CashState>, query: Query<Lenient<EntryChoice>>) -> HttpResult {
    let page = page.erase_right();
    let form = FormState::new(page.l10n, query.pairs.clone());
    if !query.store.is_empty() {
        return render(&page, &query, form).await;
    }

    let directory = page.site.directory();
    let stores = store_choices(&directory, directory.store_codes().filter(|code| page.principal.stores.has(code)), &[]);
    if let [only] = stores.as_slice() {
        return render(&page, &EntryChoice::of_store(&only.value), form).await;
    }
    let limit = inbox::difference_max(&page).await?;
    let body = StoresTemplate {
        l10n: &page.l10n,
        warnings: inbox::drawer_entries(&page, page.principal.stores.only(), limit).await?,
        stores: stores.into_iter().map(|store| PageLink::new(store.label, address(PATH, &store.value))).collect(),
    };
    page.render_console(&page.tr("report-cash"), PATH, None, &body)
}

pub(super) async fn render(page: &CashPage, choice: &EntryChoice, mut form: FormState) -> HttpResult {
    let store = choice.store.as_str();
    require_store(page, store)?;
    let reader = &page.database.reader;
    let now_ms = page.clock.now_ms();
    let shown_ms = if choice.kind() == Some(CashEntryKind::Explanation) { inbox::OPEN_MS } else { CLOSED_SHOWN_MS };
    let book = SafeBook::read(reader, store, now_ms - shown_ms).await.map_err(HttpError::internal)?;
    let in_transit = entries::in_transit(reader, Some(store), now_ms - COUNT_HOLDS_MS..=i64::MAX).await;
    let view = CashView {
        page,
        store,
        clock: page.clock.of_store(store),
        staff: read_staff(page, book.drawers.iter().map(|drawer| drawer.operator.as_str()).collect()).await?,
        limit: inbox::difference_max(page).await?,
        in_transit: in_transit.map_err(HttpError::internal)?,
        floats_waiting: drawers::floats_waiting(reader, store).await.map_err(HttpError::internal)?,
        book,
    };

    let banking = view.in_transit.iter().find(|banking| banking.id == choice.about);
    if let Some(amount) = banking.and_then(|banking| banking.amount).filter(|_| !form.has("amount")) {
        form.set("amount", amount.to_string());
    }
    let drawer = view.book.drawers.iter().find(|drawer| drawer.key() == choice.about);
    let earlier = drawer.and_then(|drawer| drawer.closing.as_ref()?.explanation.as_ref());
    if let Some(earlier) = earlier.filter(|_| !form.has("amount")) {
        form.set("amount", earlier.amount.map(|amount| amount.to_string()).unwrap_or_default());
        form.set("note", &earlier.note);
    }
    let kind = choice.kind().filter(|_| page.may(KeepCash));
    let paid_out = drawers::paid_out(reader, store, &choice.about).await.map_err(HttpError::internal)?;
    let paid_out = paid_out.map(|paid| dotted(&[&page.amount(paid.amount), &paid.reason]));
    let made = entries::find(reader, &choice.made).await.map_err(HttpError::internal)?;
    let closed_until = program::books::closed_until(reader).await.map_err(HttpError::internal)?;
    let body = CashTemplate {
        l10n: &page.l10n,
        actions: view.actions(),
        done: made.filter(|entry| entry.store == store).map(|entry| view.outcome(&entry, closed_until)),
        is_overdrawn: view.book.balance().is_some_and(Money::is_negative),
        figures: FigureRow { figures: &view.figures() },
        warnings: inbox::drawer_entries(page, Some(vec![store]), view.limit).await?,
        drawers: view.drawer_rows(),
        tables: exceptions::read(page, store).await?.into_iter().chain(recent_payouts(page).await?).collect(),
        all_drawers: address(&reports::path("cash"), store),
        statements: [view.safe()].into_iter().chain(view.bankings()).collect(),
        dialog: kind.map(|kind| {
            EntryDialog::new(&form, choice, kind, paid_out.unwrap_or_else(|| view.subject(kind, &choice.about)))
        }),
    };
    Ok(form.with_status(page.render_console(&page.tr("report-cash"), PATH, None, &body)?))
}

/// Payouts belong to the whole business, so a store's own staff do not see them.
async fn recent_payouts(page: &CashPage) -> Result<Option<TableCard>, HttpError> {
    if !page.leads_to(payouts::PATH) {
        return Ok(None);
    }
    let today = page.clock.today();
    let days = today - PAYOUTS_SHOWN_DAYS..=today + PAYOUTS_SHOWN_DAYS;
    let mut recent = books::payouts::list(&page.database.reader, days).await.map_err(HttpError::internal)?;
    recent.truncate(PAYOUTS_SHOWN_MAX);
    let link = PageLink::new(page.tr("payouts-all"), payouts::PATH);
    let card = TableCard { title: page.tr("payouts-recent"), link, table: payouts::table(page, &recent) };
    Ok((!recent.is_empty()).then_some(card))
}

struct CashView<'a> {
    page: &'a CashPage,
    store: &'a str,
    clock: Clock,
    book: SafeBook,
    floats_waiting: Money,
    in_transit: Vec<CashEntry>,
    staff: Staff,
    limit: Money,
}

impl CashView<'_> {
    fn time(&self, at_ms: i64) -> String {
        self.page.l10n.time(at_ms, &self.clock)
    }

    fn actions(&self) -> Vec<PageLink> {
        let action = |label, kind| PageLink::new(self.page.tr(label), dialog_address(self.store, kind, ""));
        let actions = [
            action("cash-title-other", CashEntryKind::FromBank),
            action("cash-title-count", CashEntryKind::Count),
            action("cash-title-banking", CashEntryKind::Banking),
        ];
        if self.page.may(KeepCash) { actions.into() } else { Vec::new() }
    }

    fn outcome(&self, entry: &CashEntry, closed_until: Option<NaiveDate>) -> StatusBadge {
        if let Some(text) = inbox::difference_title(self.page, entry) {
            return StatusBadge { text, tone: StatusTone::Warning };
        }
        if closed_until.is_some_and(|until| entry.day <= until) {
            return StatusBadge { text: self.page.tr("cash-saved-late"), tone: StatusTone::Warning };
        }
        let key = if entry.difference == Some(Money::ZERO) { "cash-agrees" } else { "cash-saved" };
        StatusBadge { text: self.page.tr(key), tone: StatusTone::Good }
    }

    /// Returns the sentence with which a dialog begins.
    fn subject(&self, kind: CashEntryKind, about: &str) -> String {
        let l10n = &self.page.l10n;
        let banking = self.in_transit.iter().find(|banking| banking.id == about);
        let drawer = self.book.drawers.iter().find(|drawer| drawer.key() == about);
        if let Some(banking) = banking {
            let amount = self.page.amount(banking.amount.unwrap_or_default());
            return dotted(&[&amount, &banking.note, &self.time(banking.at_ms)]);
        }
        if let Some((drawer, closing)) = drawer.and_then(|drawer| Some(drawer).zip(drawer.closing.as_ref())) {
            let expected = self.page.amount(closing.expected);
            let counted = self.page.amount(closing.counted);
            let amounts = l10n.tr_with("cash-expected", [("expected", expected.into()), ("counted", counted.into())]);
            let left = closing.handover.float_left;
            let sums =
                [("left", self.page.amount(left).into()), ("bag", self.page.amount(closing.expected - left).into())];
            let advice = if left.is_positive() { l10n.tr_with("cash-count-bag", sums) } else { String::new() };
            return dotted(&[&self.drawer_name(drawer), &self.time(closing.at_ms), &amounts, &advice]);
        }
        match kind {
            CashEntryKind::Count => l10n.tr("cash-count-help"),
            CashEntryKind::Explanation if drawer.is_some() => l10n.tr("cash-lost-help"),
            _ => String::new(),
        }
    }

    fn figures(&self) -> Vec<KeyFigure> {
        let CashView { page, book, .. } = self;
        let open = Vec::from_iter(book.drawers.iter().filter(|drawer| drawer.closing.is_none()));
        let in_drawers = self.floats_waiting + open.iter().map(|drawer| drawer.expected()).sum();
        let counted = book.since_count().first().map_or_else(
            || page.tr("cash-never-counted"),
            |count| page.l10n.tr_with("cash-counted", [("when", self.time(count.at_ms).into())]),
        );
        let in_safe = book.balance().map_or_else(|| "–".to_owned(), |balance| page.amount(balance));
        let sent: Money = self.in_transit.iter().filter_map(|banking| banking.amount).sum();
        vec![
            KeyFigure::new(page.tr("cash-in-drawers"), page.amount(in_drawers))
                .note(page.l10n.tr_with("cash-tills-open", [("count", open.len().into())])),
            KeyFigure::new(page.tr("cash-in-safe"), in_safe).note(counted),
            KeyFigure::new(page.tr("cash-sent"), page.amount(sent))
                .note(page.l10n.tr_with("cash-to-confirm", [("count", self.in_transit.len().into())])),
        ]
    }

    fn drawer_name(&self, drawer: &Drawer) -> String {
        let at_ms = drawer.closing.as_ref().map_or(drawer.opened_ms, |closing| closing.at_ms);
        let cashier = self.staff.member(&drawer.operator, WorkTime::At(at_ms));
        dotted(&[&till_name(self.page, self.store, drawer.till), &cashier.name_or_number()])
    }

    fn drawer_rows(&self) -> Vec<DrawerRow> {
        let since_ms = self.page.clock.now_ms() - CLOSED_SHOWN_MS;
        let open = self.book.drawers.iter().filter(|drawer| drawer.closing.is_none());
        let is_recent = |drawer: &&Drawer| drawer.closing.as_ref().is_some_and(|closing| closing.at_ms >= since_ms);
        let closed = self.book.drawers.iter().filter(is_recent).take(CLOSED_SHOWN_MAX);
        open.chain(closed).map(|drawer| self.drawer_row(drawer)).collect()
    }

    fn drawer_row(&self, drawer: &Drawer) -> DrawerRow {
        let page = self.page;
        let closing = drawer.closing.as_ref();
        let counted = closing.filter(|closing| closing.is_counted).map(|closing| closing.counted);
        let explanation = closing.and_then(|closing| closing.explanation.as_ref());
        let moved = |amount: Money| Some(amount).filter(|amount| !amount.is_zero());
        let cards = closing.and_then(|closing| moved(closing.card_difference?)).map(|it| over_or_short(page, it));
        let badge = |key, tone| StatusBadge { text: page.tr(key), tone };
        let result = match counted.map(|counted| counted - drawer.expected()) {
            None if closing.is_none() => badge("cash-open", StatusTone::Info),
            None => badge("cash-not-counted", StatusTone::Warning),
            Some(Money::ZERO) if cards.is_some() => badge("cash-check-cards", StatusTone::Warning),
            Some(Money::ZERO) => badge("cash-exact", StatusTone::Good),
            Some(difference) => {
                let stands_out = difference.abs() > self.limit && explanation.is_none();
                let tone = if stands_out { StatusTone::Warning } else { StatusTone::Neutral };
                StatusBadge { text: over_or_short(page, difference), tone }
            }
        };

        let amounts =
            [Some(drawer.float), moved(drawer.cash_in()), moved(drawer.cash_out()), Some(drawer.expected()), counted];
        let is_over = closing.is_some() || drawer.is_overdue(page.clock.now_ms());
        let may_explain = is_over && page.may(KeepCash);
        DrawerRow {
            name: self.drawer_name(drawer),
            time: self.time(closing.map_or(drawer.opened_ms, |closing| closing.at_ms)),
            amounts: amounts.map(|amount| amount.map_or_else(|| "–".to_owned(), |amount| page.amount(amount))),
            result,
            cards: cards
                .map(|text| page.l10n.tr_with("cash-cards-differ", [("difference", text.into())]))
                .unwrap_or_default(),
            href: may_explain.then(|| dialog_address(self.store, CashEntryKind::Explanation, &drawer.key())),
            explanation: explanation.map_or_else(|| self.handover_note(drawer), |entry| entry.note.clone()),
        }
    }

    /// Says what the cashier has said at the closing, and whether the float that was left for the shift was there.
    fn handover_note(&self, drawer: &Drawer) -> String {
        let handover = drawer.closing.as_ref().map(|closing| closing.handover.clone()).unwrap_or_default();
        let sentence = |key, amount: Money| match amount.is_positive() {
            true => self.page.l10n.tr_with(key, [("amount", self.page.amount(amount).into())]),
            false => String::new(),
        };
        let lacking = sentence("cash-float-lacking", drawer.float_short());
        dotted(&[&lacking, &handover.reason, &sentence("cash-float-left", handover.float_left)])
    }

    fn safe(&self) -> AmountsCard {
        let page = self.page;
        let row = |label, amount: Money| AmountRow { label, amount: page.amount(amount), ..AmountRow::default() };
        let mut rows = Vec::new();
        if let [count, moves @ ..] = self.book.since_count() {
            let counted = row(entry_name(&page.l10n, count.kind), count.balance.unwrap_or_default());
            rows.push(AmountRow { note: self.time(count.at_ms), ..counted });
            let mut by_kind: BTreeMap<&str, Money> = BTreeMap::new();
            for line in moves {
                *by_kind.entry(line.kind).or_default() += line.change.unwrap_or_default();
            }
            let mut sums = Vec::from_iter(by_kind);
            sums.sort_by_key(|(_, change)| change.is_negative());
            rows.extend(sums.into_iter().map(|(kind, change)| row(entry_name(&page.l10n, kind), change)));
            let now = row(page.tr("cash-in-safe-now"), self.book.balance().unwrap_or_default());
            rows.push(AmountRow { class: "total", ..now });
        } else {
            rows.push(AmountRow { label: page.tr("cash-count-first"), ..AmountRow::default() });
        }
        let link = Some(PageLink::new(page.tr("cash-history"), address(HISTORY, self.store)));
        AmountsCard { title: page.tr("cash-safe"), link, rows }
    }

    fn bankings(&self) -> Option<AmountsCard> {
        let page = self.page;
        let row = |banking: &CashEntry| {
            let confirming = dialog_address(self.store, CashEntryKind::Arrival, &banking.id);
            let may_confirm = page.may(KeepCash);
            AmountRow {
                label: page.tr(if may_confirm { "cash-title-arrival" } else { "cash-line-banking" }),
                note: dotted(&[&self.time(banking.at_ms), &banking.note]),
                href: if may_confirm { confirming } else { String::new() },
                amount: page.amount(banking.amount.unwrap_or_default()),
                class: "to-do",
            }
        };
        let rows = Vec::from_iter(self.in_transit.iter().map(row));
        (!rows.is_empty()).then(|| AmountsCard { title: page.tr("cash-sent"), link: None, rows })
    }
}
