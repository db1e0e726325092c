//! Menus and confirmations. No irreversible action takes only one key press.

use domain::customer_order::CustomerOrderKind;
use domain::money::Money;
use domain::tender::TenderKind;
use messages::v1::document::CashKind;
use messages::v1::orders::CustomerOrderCommand;
use messages::v1::receipt::Receipt;
use messages::v1::till::TillCommand;
use messages::v1::view::TillView;
use tui::input::ScreenEffect;
use tui::key::{KeyCode, KeyEvent};
use tui::navigation::by_digit;

use super::{CashierOverlay, Confirmation, FormDialog, FormKind, Screen, ScreenPage};
use crate::actions::{self, ActionScope, CashierAction};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CashierMenu {
    /// F9 opens this menu.
    Cashier,
    CashIn,
    CashOut,
    /// Leave the till for a while, or for good.
    Away,
    Discounts,
    Returns,
    Orders,
    /// What a supervisor saw on the paper.
    Settle,
    Ways(WayUse),
}

/// What a row of a menu leads to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MenuAction {
    Act(CashierAction),
    Form(FormKind),
    MakerCoupon,
    LineDiscount {
        percent: bool,
    },
    LinePrice,
    RemoveDiscount {
        of_line: bool,
    },
    /// Exempt the buyer from tax or, on an exempt receipt, charge it again.
    Exemption,
    NoReceipt,
    CancelExchange,
    /// It is the place of a way among those of the view.
    PayByWay {
        place: usize,
        purpose: WayUse,
    },
}

#[derive(Clone, Copy)]
pub struct MenuRow {
    pub digit: char,
    /// Key of its text.
    pub text: &'static str,
    pub(super) pick: MenuAction,
}

/// Says what a named way to pay is chosen for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WayUse {
    Payment(Money),
    /// The sale with this number was really paid that way.
    Correction(u64),
}

impl MenuRow {
    /// Returns the owner's own name for the row, which stands in place of its text.
    pub fn name<'a>(&self, view: &'a TillView) -> Option<&'a str> {
        let MenuAction::PayByWay { place, .. } = self.pick else { return None };
        view.ways.get(place).map(|way| way.name.as_str())
    }

    /// Returns the most that the row's way may pay, if it buys only eligible goods.
    pub fn limit(&self, view: &TillView) -> Option<Money> {
        let MenuAction::PayByWay { place, purpose: WayUse::Payment(_) } = self.pick else { return None };
        view.way_limits.get(&view.ways.get(place)?.id).copied()
    }

    /// Returns the row's entry in the list of actions, if it has one.
    pub fn act(&self) -> Option<CashierAction> {
        match self.pick {
            MenuAction::Act(act) => Some(act),
            _ => None,
        }
    }
}

const fn row(digit: char, text: &'static str, pick: MenuAction) -> MenuRow {
    MenuRow { digit, text, pick }
}

const fn cash(digit: char, text: &'static str, kind: CashKind) -> MenuRow {
    row(digit, text, MenuAction::Form(FormKind::MoveCash(kind)))
}

const CASH_IN: [MenuRow; 2] = [cash('1', "menu-loan", CashKind::Loan), cash('2', "menu-paid-in", CashKind::PaidIn)];
const CASH_OUT: [MenuRow; 2] =
    [cash('1', "menu-pickup", CashKind::Pickup), cash('2', "menu-paid-out", CashKind::PaidOut)];
const AWAY: [MenuRow; 3] = [
    row('1', "menu-lock", MenuAction::Act(CashierAction::Lock)),
    row('2', "menu-break", MenuAction::Act(CashierAction::Break)),
    row('3', "menu-sign-off", MenuAction::Act(CashierAction::SignOff)),
];
const DISCOUNTS: [MenuRow; 9] = [
    row('1', "menu-line-percent", MenuAction::LineDiscount { percent: true }),
    row('2', "menu-line-sum", MenuAction::LineDiscount { percent: false }),
    row('3', "menu-receipt-percent", MenuAction::Form(FormKind::Discount { line: None, percent: true })),
    row('4', "menu-line-price", MenuAction::LinePrice),
    row('5', "menu-receipt-sum", MenuAction::Form(FormKind::Discount { line: None, percent: false })),
    row('6', "menu-line-remove", MenuAction::RemoveDiscount { of_line: true }),
    row('7', "menu-receipt-remove", MenuAction::RemoveDiscount { of_line: false }),
    row('8', "menu-maker-coupon", MenuAction::MakerCoupon),
    // It has a letter, so that a barcode which is scanned into this menu cannot take an exemption back.
    row('x', "menu-exempt", MenuAction::Exemption),
];
const RETURNS: [MenuRow; 7] = [
    row('1', "menu-return-receipt", MenuAction::Form(FormKind::FindSale)),
    row('2', "menu-return-no-receipt", MenuAction::NoReceipt),
    row('3', "menu-return-fiscal", MenuAction::Form(FormKind::ReturnByFiscalCode)),
    row('4', "menu-buy-back", MenuAction::Act(CashierAction::BuyBack)),
    row('5', "menu-correct", MenuAction::Act(CashierAction::CorrectTender)),
    row('6', "menu-cancel-exchange", MenuAction::CancelExchange),
    row('7', "menu-correction", MenuAction::Form(FormKind::Correction)),
];
const ORDERS: [MenuRow; 6] = [
    row('1', "menu-find-order", MenuAction::Form(FormKind::FindOrder)),
    row('2', "menu-new-order", MenuAction::Form(FormKind::PlaceOrder(CustomerOrderKind::Order))),
    row('3', "menu-new-layaway", MenuAction::Form(FormKind::PlaceOrder(CustomerOrderKind::Layaway))),
    row('4', "menu-new-quote", MenuAction::Form(FormKind::PlaceOrder(CustomerOrderKind::Quote))),
    row('5', "menu-pay-debt", MenuAction::Form(FormKind::Debtor)),
    row('6', "menu-stock", MenuAction::Form(FormKind::CheckStock)),
];
const SETTLE: [MenuRow; 2] = [
    row('1', "menu-settle-made", MenuAction::Form(FormKind::Settle { made: true })),
    row('2', "menu-settle-not-made", MenuAction::Form(FormKind::Settle { made: false })),
];

/// Lists the tenders to which `sale` can be corrected at this till.
pub fn corrected_tenders(view: &TillView, sale: &Receipt) -> impl Iterator<Item = TenderKind> {
    let qr = view.counter.has_qr_terminal.then_some(TenderKind::Qr);
    let named = (!view.ways.is_empty()).then_some(TenderKind::Named);
    let on_account = sale.may_go_on_account().then_some(TenderKind::Credit);
    [TenderKind::Cash, TenderKind::Card].into_iter().chain(qr).chain(named).chain(on_account)
}

/// Lists the rows of a menu in digit order; the cashier's menu lists the actions that have a digit. Never change a
/// digit: cashiers know them by heart.
pub fn rows(menu: CashierMenu, view: &TillView) -> Vec<MenuRow> {
    let rows: &[MenuRow] = match menu {
        CashierMenu::Cashier => {
            let with_digit = |action: &actions::ActionDefinition| {
                action.digit.map(|digit| row(digit, action.text, MenuAction::Act(action.act)))
            };
            return actions::ALL.iter().filter_map(with_digit).collect();
        }
        CashierMenu::Ways(purpose) => {
            let way_row = |(digit, place)| row(digit, "key-named", MenuAction::PayByWay { place, purpose });
            return ('1'..='9').zip(0..view.ways.len().max(1)).map(way_row).collect();
        }
        CashierMenu::CashIn => &CASH_IN,
        CashierMenu::CashOut => &CASH_OUT,
        CashierMenu::Away => &AWAY,
        CashierMenu::Discounts => &DISCOUNTS,
        CashierMenu::Returns => &RETURNS,
        CashierMenu::Orders => &ORDERS,
        CashierMenu::Settle => &SETTLE,
    };
    let has_fiscal_storage = view.printer.is_none();
    let needs_storage = |pick| matches!(pick, MenuAction::Form(FormKind::ReturnByFiscalCode | FormKind::Correction));
    let is_offered = |row: &&MenuRow| match row.pick {
        MenuAction::MakerCoupon => !has_fiscal_storage,
        pick => has_fiscal_storage || !needs_storage(pick),
    };
    rows.iter().filter(is_offered).copied().collect()
}

impl CashierOverlay {
    pub(super) fn open_menu(&mut self) -> Option<ScreenEffect> {
        self.turn_to(ScreenPage::Menu { menu: CashierMenu::Cashier, at: 0 })
    }
}

impl Screen {
    pub(super) fn key_on_menu(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        let ScreenPage::Menu { menu, at } = self.overlay.page else { return None };
        let rows = rows(menu, view);
        match key.code {
            KeyCode::Esc if matches!(menu, CashierMenu::Ways(WayUse::Payment(_))) => {
                self.overlay.turn_to(ScreenPage::Payment)
            }
            KeyCode::Esc | KeyCode::F(9) => {
                let returns_to_main = matches!(menu, CashierMenu::CashIn | CashierMenu::CashOut | CashierMenu::Away)
                    && key.code == KeyCode::Esc;
                if returns_to_main { self.overlay.open_menu() } else { self.overlay.turn_to(ScreenPage::Base) }
            }
            KeyCode::Up => {
                self.overlay.turn_to(ScreenPage::Menu { menu, at: at.checked_sub(1).unwrap_or(rows.len() - 1) })
            }
            KeyCode::Down => self.overlay.turn_to(ScreenPage::Menu { menu, at: (at + 1) % rows.len() }),
            KeyCode::Enter => rows.get(at).and_then(|row| self.pick(view, row.pick)),
            KeyCode::Char(c) => match rows.iter().find(|row| row.digit == c) {
                Some(row) => self.pick(view, row.pick),
                None => Some(ScreenEffect::Bell),
            },
            _ => None,
        }
    }

    fn pick(&mut self, view: &TillView, pick: MenuAction) -> Option<ScreenEffect> {
        match pick {
            MenuAction::Act(act) => {
                self.overlay.page = ScreenPage::Base;
                self.act(view, act, None)
            }
            MenuAction::Form(FormKind::PlaceOrder(_)) if view.lines.iter().all(|line| line.voided) => {
                self.overlay.page = ScreenPage::Base;
                self.overlay.refuse("order_without_goods", None)
            }
            MenuAction::Form(kind @ FormKind::PlaceOrder(_)) if !self.scripted => {
                let on_sale = view.account.as_ref().and_then(|account| account.record.as_ref());
                self.open(ScreenPage::Form(super::FormDialog::for_order(kind, on_sale)))
            }
            MenuAction::Form(FormKind::Debtor) => self.open_customers(super::CustomerUse::PayDebt),
            MenuAction::Form(kind) => self.open_form(kind),
            MenuAction::LineDiscount { .. } | MenuAction::LinePrice | MenuAction::MakerCoupon => {
                let Some(line) = self.current_line(view).map(|line| line.line) else {
                    self.overlay.page = ScreenPage::Base;
                    return self.overlay.refuse("no_line", None);
                };
                self.open_form(match pick {
                    MenuAction::LineDiscount { percent } => FormKind::Discount { line: Some(line), percent },
                    MenuAction::MakerCoupon => FormKind::MakerCoupon { line },
                    _ if view.correction.is_some() => FormKind::RestateLine { line },
                    _ => FormKind::ChangePrice { line },
                })
            }
            MenuAction::RemoveDiscount { of_line } => {
                let line = self.current_line(view).map(|line| line.line).filter(|_| of_line);
                self.open(ScreenPage::Ask(Confirmation::RemoveDiscount { line }))
            }
            MenuAction::Exemption if view.tax.exemption.is_none() => self.open_form(FormKind::Exempt),
            MenuAction::Exemption => {
                self.overlay.page = ScreenPage::Base;
                self.send_by_hand(TillCommand::Exempt { reason: None })
            }
            MenuAction::CancelExchange => self.open(ScreenPage::Ask(Confirmation::CancelExchange)),
            MenuAction::PayByWay { place, purpose } => {
                self.overlay.page = ScreenPage::Base;
                let tender = TenderKind::Named;
                let way = view.ways.get(place).map(|way| way.id.clone());
                let limit = way.as_ref().and_then(|id| view.way_limits.get(id)).copied();
                self.send_by_hand(match purpose {
                    WayUse::Payment(amount) => {
                        // The menu has shown the limit, which stands for "all" with this way.
                        let amount = limit.filter(|limit| amount == view.due && limit.is_positive()).unwrap_or(amount);
                        TillCommand::Pay { tender, amount, number: way }
                    }
                    WayUse::Correction(sale) => TillCommand::CorrectTender { sequence: Some(sale), tender, way },
                })
            }
            MenuAction::NoReceipt => {
                self.overlay.page = ScreenPage::Base;
                self.send_by_hand(TillCommand::ToggleReturn)
            }
        }
    }

    pub(super) fn key_on_question(&mut self, view: &TillView, key: KeyEvent) -> Option<ScreenEffect> {
        let ScreenPage::Ask(question) = &self.overlay.page else { return None };
        let question = question.clone();
        if let Some(row) = by_digit(key.code).filter(|row| *row < self.overlay.causes().len()) {
            return self.correct_cause(row);
        }
        if by_digit(key.code).is_some_and(|row| self.overlay.choose_retendered(row)) {
            return None;
        }
        let tender = match (self.shop.act_of(&key, ActionScope::Payment), &question) {
            (Some(CashierAction::Pay(tender)), Confirmation::CorrectTender(sale)) => {
                corrected_tenders(view, sale).find(|offered| *offered == tender)
            }
            _ => None,
        };

        // Questions that follow a typed number have keys of their own: Enter and + are what the hand presses next.
        let is_confirmed = match question {
            Confirmation::Number { .. } => matches!(key.code, KeyCode::Char('*' | 'y' | 'Y' | 'д' | 'Д')),
            Confirmation::CloseShift(closing) => return self.key_on_closing(view, closing, key),
            Confirmation::Void { .. } => matches!(key.code, KeyCode::Enter | KeyCode::Char('-') | KeyCode::Delete),
            Confirmation::CorrectTender(_) => tender.is_some(),
            _ => key.code == KeyCode::Enter,
        };
        if !is_confirmed && key.code != KeyCode::Esc {
            return Some(ScreenEffect::Bell);
        }

        self.overlay.page = ScreenPage::Base;
        match question {
            Confirmation::Number { command, behind, .. } => {
                self.overlay.page = *behind;
                self.confirmed = is_confirmed;
                if !is_confirmed {
                    self.type_number_again();
                    return None;
                }
                self.send_by_hand(*command)
            }
            _ if !is_confirmed => None,
            Confirmation::CloseShift(_) => None,
            Confirmation::Void { line } => self.send_by_hand(TillCommand::VoidLine { line, quantity: None }),
            Confirmation::Cancel | Confirmation::GiveUp => self.send_by_hand(TillCommand::Cancel),
            Confirmation::CloseExpired => self.send_by_hand(TillCommand::CloseShift { counted: None }),
            Confirmation::RemoveDiscount { line } => self.send_by_hand(TillCommand::RemoveDiscount { line }),
            Confirmation::CancelOrder(order) => {
                self.send_by_hand(TillCommand::Order(CustomerOrderCommand::Cancel { number: order.number }))
            }
            Confirmation::CancelExchange => self.send_by_hand(TillCommand::CancelExchange),
            Confirmation::CorrectTender(sale) if tender == Some(TenderKind::Named) => {
                self.open(ScreenPage::Menu { menu: CashierMenu::Ways(WayUse::Correction(sale.sequence)), at: 0 })
            }
            Confirmation::CorrectTender(sale) => self.send_by_hand(TillCommand::CorrectTender {
                sequence: Some(sale.sequence),
                tender: tender?,
                way: None,
            }),
            Confirmation::Retender { receipt, tender, .. } => {
                self.send_by_hand(TillCommand::CorrectTender { sequence: Some(receipt), tender, way: None })
            }
            Confirmation::Leave if self.touch.is_in_control => Some(ScreenEffect::Bell),
            Confirmation::Leave => Some(ScreenEffect::Leave),
        }
    }

    /// A number typed before F5 is the percentage, so the form opens at the reason.
    pub(super) fn discount_form(&mut self, line: Option<u32>, percent: &str) -> Option<ScreenEffect> {
        let mut form = FormDialog::prefilled(FormKind::Discount { line, percent: true }, percent);
        if tui::entry::hundredths(percent).is_none() {
            return self.overlay.refuse("bad_percent", None);
        }
        form.at = 1;
        self.open(ScreenPage::Form(form))
    }
}
