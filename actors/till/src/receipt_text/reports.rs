//! X and Z reports and the slips of cash movements, which a till without a fiscal device prints itself.

use chrono::{DateTime, FixedOffset};
use devices::printer::PrintLine;
use domain::ids::{StoreId, TillId};
use domain::money::Money;
use domain::vat::VatRate;
use messages::v1::document::{CashKind, CashMoved, ShiftTotals};
use messages::v1::settings::ReceiptText;
use messages::v1::till::OpenCheck;

use super::layout::{SlipLayout, Style};
use super::words::{SlipLocalizer, Translations};
use super::{PrintContext, with_banners};

const X_REPORT: Translations = ["X REPORT", "X-ОТЧЁТ", "X-ЗВІТ"];
const Z_REPORT: Translations = ["Z REPORT", "Z-ОТЧЁТ", "Z-ЗВІТ"];
const NOT_FISCAL: Translations = ["NOT A FISCAL DOCUMENT", "НЕФИСКАЛЬНЫЙ ДОКУМЕНТ", "НЕФІСКАЛЬНИЙ ДОКУМЕНТ"];
const SHIFT: Translations = ["Shift", "Смена", "Зміна"];
const CASHIER: Translations = ["Cashier", "Кассир", "Касир"];
const OPENED: Translations = ["Opened", "Открыта", "Відкрито"];
const BUSINESS_DAY: Translations = ["Business day", "Торговый день", "Торговий день"];
const SALES: Translations = ["Sales", "Продажи", "Продажі"];
const RETURNS: Translations = ["Returns", "Возвраты", "Повернення"];
const NET: Translations = ["Takings", "Выручка", "Виторг"];
const DEPOSITS: Translations = ["Less deposits", "Минус авансы", "Мінус аванси"];
const DEBTS: Translations = ["Less debts paid", "Минус оплата долгов", "Мінус сплата боргів"];
const SOLD: Translations = ["Sold", "Продано", "Продано"];
const TIPS: Translations = ["Tips at the terminal", "Чаевые на терминале", "Чайові на терміналі"];
const CANCELLED: Translations = ["Cancelled", "Отменено", "Скасовано"];
const EXEMPT: Translations = ["exempt sales", "освобождено от налога", "звільнено від податку"];
const TAXED_ON: Translations = ["on", "с суммы", "із суми"];
const NOT_TAXED: Translations = ["Not taxed", "Без налога", "Без податку"];
const FLOAT: Translations = ["Float", "Размен", "Розмін"];
const CASH_IN: Translations = ["Cash in", "Внесено", "Внесено"];
const CASH_OUT: Translations = ["Cash out", "Изъято", "Вилучено"];
const EXPECTED: Translations = ["Expected in the drawer", "Должно быть в ящике", "Має бути в скриньці"];
const COUNTED: Translations = ["Counted", "Пересчитано", "Перераховано"];
const NOT_COUNTED: Translations = ["The drawer was not counted", "Ящик не пересчитан", "Скриньку не перераховано"];
const OVER: Translations = ["Over", "Излишек", "Надлишок"];
const SHORT: Translations = ["Short", "Недостача", "Нестача"];
const UNPAID: Translations = ["Unpaid orders", "Неоплаченные заказы", "Неоплачені замовлення"];
const AMOUNT: Translations = ["Amount", "Сумма", "Сума"];
const SIGNATURE: Translations = ["Signature", "Подпись", "Підпис"];

/// The totals of a shift, and where and when they were taken.
pub(crate) struct ShiftReport<'a> {
    pub(crate) store: &'a StoreId,
    pub(crate) till: TillId,
    pub(crate) at: DateTime<FixedOffset>,
    pub(crate) totals: &'a ShiftTotals,
    /// Only a Z report has one.
    pub(crate) count: Option<DrawerCount>,
    pub(crate) open_checks: &'a [OpenCheck],
}

#[derive(Clone, Copy, Debug)]
pub(crate) enum DrawerCount {
    Counted(Money),
    NotCounted,
}

pub(crate) fn shift_report(settings: &ReceiptText, report: &ShiftReport<'_>, paper: &PrintContext) -> Vec<PrintLine> {
    let totals = report.totals;
    let mut slip = SlipBuilder::new(settings, paper);
    slip.heading(report.store, if report.count.is_some() { Z_REPORT } else { X_REPORT });
    slip.occasion(report.till, totals.shift, report.at);
    slip.row(slip.l10n.tr(OPENED), &slip.l10n.date_and_time(totals.opened_at));
    slip.row(slip.l10n.tr(BUSINESS_DAY), &slip.l10n.date(totals.business_day));
    slip.sheet.rule('-');
    slip.takings(totals);
    slip.sheet.rule('-');
    if slip.taxes(totals) {
        slip.sheet.rule('-');
    }
    slip.drawer(totals, report.count);
    if !report.open_checks.is_empty() {
        slip.sheet.rule('-');
        slip.open_checks(report.open_checks);
    }
    slip.finish()
}

pub(crate) fn open_checks_slip(settings: &ReceiptText, checks: &[OpenCheck], paper: &PrintContext) -> Vec<PrintLine> {
    let mut slip = SlipBuilder::new(settings, paper);
    slip.open_checks(checks);
    slip.finish()
}

pub(crate) fn cash_slip(settings: &ReceiptText, moved: &CashMoved, paper: &PrintContext) -> Vec<PrintLine> {
    let title = match moved.kind {
        CashKind::Loan => ["CASH IN", "ВНЕСЕНИЕ", "ВНЕСЕННЯ"],
        CashKind::Pickup => ["CASH OUT", "ИЗЪЯТИЕ", "ВИЛУЧЕННЯ"],
        CashKind::PaidIn => ["PAID IN", "ПРИХОД", "НАДХОДЖЕННЯ"],
        CashKind::PaidOut => ["PAID OUT", "РАСХОД", "ВИДАТОК"],
    };
    let mut slip = SlipBuilder::new(settings, paper);
    slip.heading(&moved.store, title);
    slip.occasion(moved.till, moved.shift, moved.at);
    slip.sheet.rule('-');
    slip.total(AMOUNT, moved.amount.abs());
    if !moved.reason.is_empty() {
        slip.sheet.text(&moved.reason, 0, Style::default());
    }
    slip.sheet.text("", 0, Style::default());
    slip.row(slip.l10n.tr(SIGNATURE), "______________");
    slip.finish()
}

/// A report or a slip while it is being drawn.
struct SlipBuilder<'a> {
    settings: &'a ReceiptText,
    paper: &'a PrintContext,
    l10n: SlipLocalizer,
    sheet: SlipLayout,
}

impl<'a> SlipBuilder<'a> {
    fn new(settings: &'a ReceiptText, paper: &'a PrintContext) -> SlipBuilder<'a> {
        SlipBuilder { settings, paper, l10n: paper.localizer(settings), sheet: paper.sheet(settings) }
    }

    fn heading(&mut self, store: &StoreId, title: Translations) {
        let paper = self.paper;
        self.sheet.text(&paper.business_name(store), 0, Style { centre: true, ..Style::BOLD });
        let details = [paper.branch_name(store), paper.of_store(|store| &store.address), paper.tax_number()];
        for detail in details.iter().filter(|detail| !detail.is_empty()) {
            self.sheet.text(detail, 0, Style::CENTRED);
        }
        self.sheet.text(self.l10n.tr(title), 0, Style { double: true, ..Style::CENTRED });
    }

    fn occasion(&mut self, till: TillId, shift: u32, at: DateTime<FixedOffset>) {
        let paper = self.paper;
        self.row(&self.l10n.date_and_time(at), &paper.till_label(self.l10n, till));
        self.row(self.l10n.tr(SHIFT), &shift.to_string());
        if !paper.operator.is_empty() {
            self.row(self.l10n.tr(CASHIER), &paper.operator);
        }
    }

    fn takings(&mut self, totals: &ShiftTotals) {
        self.counted(SALES, totals.sales_count, totals.sales);
        self.counted(RETURNS, totals.returns_count, -totals.returns);
        self.total(NET, totals.sales - totals.returns);
        for tender in &totals.tenders {
            let net = self.l10n.figure(tender.sales - tender.returns);
            self.sheet.columns(self.l10n.tender(tender.tender), 2, &net, Style::default());
        }
        if !totals.unsold.is_zero() {
            self.sum(DEPOSITS, -totals.unsold.deposits);
            self.sum(DEBTS, -totals.unsold.debts);
            self.total(SOLD, totals.sales - totals.returns - totals.unsold.total());
        }
        if !totals.tips.is_empty() {
            self.row(self.l10n.tr(TIPS), &self.l10n.figure(totals.tips.iter().map(|(_, tips)| *tips).sum::<Money>()));
        }
        self.counted(CANCELLED, totals.cancelled_count, totals.cancelled);
    }

    /// Writes each tax on sales less returns. Returns whether there was any row.
    fn taxes(&mut self, totals: &ShiftTotals) -> bool {
        let l10n = self.l10n;
        let rows_before = self.sheet.lines.len();
        for tax in totals.each_tax() {
            let name = format!("{} {}", l10n.tax_name(&tax.name), l10n.rate(tax.rate));
            let base = l10n.figure(tax.base.sales - tax.base.returns);
            let amount = l10n.figure(tax.amount.sales - tax.amount.returns);
            self.row(&format!("{name} {} {base}", l10n.tr(TAXED_ON)), &amount);
            let exempt = tax.exempt.sales - tax.exempt.returns;
            if !exempt.is_zero() {
                self.sheet.columns(l10n.tr(EXEMPT), 2, &l10n.figure(exempt), Style::default());
            }
        }
        for untaxed in totals.vat.iter().filter(|total| total.rate == VatRate::None) {
            let exempt = totals.exempt.sales - totals.exempt.returns;
            self.sum(NOT_TAXED, untaxed.sales - untaxed.returns - exempt);
        }
        self.sheet.lines.len() > rows_before
    }

    fn drawer(&mut self, totals: &ShiftTotals, count: Option<DrawerCount>) {
        self.sum(FLOAT, totals.float);
        self.sum(CASH_IN, totals.cash_in);
        self.sum(CASH_OUT, totals.cash_out);
        self.total(EXPECTED, totals.cash_expected);
        match count {
            Some(DrawerCount::Counted(counted)) => {
                self.sum(COUNTED, counted);
                let difference = counted - totals.cash_expected;
                if !difference.is_zero() {
                    self.total(if difference.is_negative() { SHORT } else { OVER }, difference.abs());
                }
            }
            Some(DrawerCount::NotCounted) => self.sheet.text(self.l10n.tr(NOT_COUNTED), 0, Style::BOLD),
            None => {}
        }
    }

    fn open_checks(&mut self, checks: &[OpenCheck]) {
        self.counted(UNPAID, checks.len() as u64, checks.iter().map(|check| check.amount).sum());
        for OpenCheck { place, waiter, amount } in checks {
            self.sheet.columns(&format!("{place}, {waiter}"), 2, &self.l10n.figure(*amount), Style::default());
        }
    }

    fn row(&mut self, left: &str, right: &str) {
        self.sheet.columns(left, 0, right, Style::default());
    }

    fn sum(&mut self, label: Translations, amount: Money) {
        self.row(self.l10n.tr(label), &self.l10n.figure(amount));
    }

    fn counted(&mut self, label: Translations, count: u64, amount: Money) {
        self.row(&format!("{}: {count}", self.l10n.tr(label)), &self.l10n.figure(amount));
    }

    fn total(&mut self, label: Translations, amount: Money) {
        self.sheet.columns(self.l10n.tr(label), 0, &self.paper.with_currency(self.l10n, amount), Style::BOLD);
    }

    fn finish(mut self) -> Vec<PrintLine> {
        self.sheet.lines.push(PrintLine::Cut);
        let warning = self.paper.needs_fiscal_device().then_some(NOT_FISCAL);
        with_banners(self.sheet.lines, self.settings, self.paper, warning)
    }
}
