//! A waiter's own page: the tabs on cards, the slips whose tips are to be entered, and the cash-up.

use domain::money::Money;
use messages::v1::till::{CardCommand, CardHold, Slip, TillCommand};
use restaurant::bill;
use restaurant::reports::cash_up::CashUp;
use restaurant::view::RestaurantView;
use serde::{Deserialize, Serialize};
use tui::tap::ScreenTap;
use uuid::Uuid;

use super::{OrderPane, WaiterTap};
use crate::cards::{close_to_card, on_card, order_of};
use crate::dialogs::WaiterDialog;
use crate::guest::GuestForm;
use crate::prompts::WaiterPrompt;
use crate::{WaiterEffect, WaiterMode, WaiterScreen};

/// No tip has more digits.
const KEYED_MAX: i64 = 99_999_999;

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum ShiftTap {
    Open,
    CashUp,
    NewTab,
    Choose(Uuid),
    SaveTip(Uuid, Money),
    PrintSlip(Uuid),
    PayPart(Uuid),
    CloseTab(Uuid),
    Release(Uuid),
    CashTip,
    PrintCashUp,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct ShiftPageState {
    /// Without one, the oldest slip that waits for its tip is chosen.
    chosen: Option<Uuid>,
    /// The digits so far, which end with the cents.
    pub(super) keyed: Option<i64>,
    pub(super) cash_up: CashUpState,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) enum CashUpState {
    #[default]
    Hidden,
    Reading,
    Unreachable,
    Shown(CashUp),
}

#[derive(Hash)]
pub(super) struct ShiftScene {
    chosen: Option<Uuid>,
    is_cash_up: bool,
}

/// A row of the cash-up, on the page and on paper.
pub(super) struct CashUpRow {
    /// It is the key of its label.
    pub(super) key: &'static str,
    pub(super) amount: Money,
}

impl From<ShiftTap> for WaiterTap {
    fn from(tap: ShiftTap) -> WaiterTap {
        WaiterTap::Shift(tap)
    }
}

/// Returns the rows about sales, payments, tips, and what is handed in.
pub(super) fn cash_up_rows(it: &CashUp) -> [Vec<CashUpRow>; 4] {
    let row = |key, minor| CashUpRow { key, amount: Money::from_minor(minor) };
    let to_pool = (it.pooled_tips != 0).then(|| row("shift-to-pool", -it.pooled_tips));
    let tips = [row("shift-card-tips", it.card_tips), row("shift-cash-tips", it.cash_tips)].into_iter().chain(to_pool);
    [
        vec![
            row("shift-dishes", it.sales),
            row("shift-service", it.service),
            row("shift-sales-total", it.sales + it.service),
        ],
        vec![
            row("shift-cards", it.card),
            row("shift-cash", it.cash),
            row("shift-other-tenders", it.other_tenders),
            row("shift-taken", it.card + it.cash + it.other_tenders),
        ],
        tips.chain([row("shift-earned", it.card_tips_kept() + it.cash_tips)]).collect(),
        vec![
            row("shift-cash", it.cash),
            row("shift-own-tips", -it.card_tips_kept()),
            row("shift-hand-in", it.hand_in()),
        ],
    ]
}

impl WaiterScreen {
    fn known_hold(&self, id: Uuid) -> Option<&CardHold> {
        self.till.tips.holds.iter().find(|hold| hold.id == id)
    }

    pub(super) fn chosen_hold(&self) -> Option<&CardHold> {
        let chosen = self.touch.shift.as_ref()?.chosen.and_then(|id| self.known_hold(id));
        chosen.or_else(|| self.till.tips.holds.iter().find(|hold| hold.awaits_tip()))
    }

    pub(super) fn shift_scene(&self) -> Option<ShiftScene> {
        let is_cash_up = self.touch.shift.as_ref()?.cash_up != CashUpState::Hidden;
        Some(ShiftScene { chosen: self.chosen_hold().map(|hold| hold.id), is_cash_up })
    }

    /// `None` means that the server has not answered.
    pub(crate) fn show_cash_up(&mut self, cash_up: Option<CashUp>) {
        if let Some(shift) = self.touch.shift.as_mut().filter(|shift| shift.cash_up != CashUpState::Hidden) {
            shift.cash_up = cash_up.map_or(CashUpState::Unreachable, CashUpState::Shown);
        }
    }

    /// Its figures are those of one person at one moment.
    pub(crate) fn close_cash_up(&mut self) {
        self.touch.shift.take_if(|shift| shift.cash_up != CashUpState::Hidden);
    }

    fn cash_up_slip(&self, cash_up: &CashUp) -> Slip {
        let l10n = self.localizer();
        let mut rows = vec![(l10n.tr("shift-cash-up"), cash_up.waiter.clone())];
        rows.push((self.figures.date_and_time(self.now), String::new()));
        for part in cash_up_rows(cash_up) {
            rows.push(Default::default());
            rows.extend(
                part.iter().map(|row| (l10n.tr(row.key), bill::printable_money(row.amount, &self.bill_localizer()))),
            );
        }
        Slip { rows, code: String::new() }
    }

    /// The keypad sends the taps of every keyboard, of which none is dropped as a double tap.
    pub(super) fn key_tip(&mut self, tap: &ScreenTap) -> Option<WaiterEffect> {
        let shift = self.touch.shift.as_mut()?;
        let before = shift.keyed.unwrap_or(0);
        let keyed = match tap {
            ScreenTap::Type(digits) => format!("{before}{digits}").parse().ok()?,
            ScreenTap::Erase => before / 10,
            _ => return None,
        };
        if keyed > KEYED_MAX {
            return Some(WaiterEffect::Bell);
        }
        shift.keyed = Some(keyed);
        None
    }

    pub(super) fn tap_in_shift(&mut self, view: &RestaurantView, tap: ShiftTap) -> Option<WaiterEffect> {
        match tap {
            ShiftTap::Open => {
                let closing = self.go_to_floor(view);
                self.wants_list = false;
                self.touch.shift = Some(ShiftPageState::default());
                return closing;
            }
            ShiftTap::CashUp => {
                self.touch.shift = Some(ShiftPageState { cash_up: CashUpState::Reading, ..ShiftPageState::default() });
                return Some(WaiterEffect::ReadCashUp);
            }
            ShiftTap::NewTab => return self.begin(WaiterDialog::Guest(Box::new(GuestForm::opening_tab_on_card()))),
            ShiftTap::Choose(hold) => {
                self.touch.shift = Some(ShiftPageState { chosen: Some(hold), ..ShiftPageState::default() })
            }
            ShiftTap::SaveTip(hold, tip) => {
                self.touch.shift = Some(ShiftPageState::default());
                return self.save_tip(hold, tip);
            }
            ShiftTap::PrintSlip(hold) => return self.print_tip_slip(self.known_hold(hold)?).map(WaiterEffect::Send),
            ShiftTap::PayPart(hold) => {
                self.show(WaiterMode::Order(order_of(view, self.known_hold(hold)?)?.head.id));
                self.turn_to(OrderPane::Parts);
            }
            ShiftTap::CloseTab(hold) => {
                let hold = self.known_hold(hold)?;
                let payment = close_to_card(order_of(view, hold)?.checks.first()?, hold, Money::ZERO);
                return Some(WaiterEffect::PayAtOnce(payment));
            }
            ShiftTap::Release(hold) => return Some(on_card(CardCommand::Release { hold })),
            ShiftTap::CashTip => {
                return self.begin(WaiterDialog::Ask(WaiterPrompt::CashTip { order: None, waiter: None }));
            }
            ShiftTap::PrintCashUp => {
                let CashUpState::Shown(cash_up) = &self.touch.shift.as_ref()?.cash_up else { return None };
                return Some(WaiterEffect::Send(TillCommand::PrintSlip(self.cash_up_slip(cash_up))));
            }
        }
        None
    }
}
