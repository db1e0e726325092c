//! Taps of a cashier. Each does what one or two keys do, by the same functions.

use domain::ids::ItemCode;
use messages::v1::till::{DiscountBy, TillCommand};
use messages::v1::view::{TillMode, TillView};
use tui::entry;
use tui::input::ScreenEffect;
use tui::key::KeyCode;
use tui::key_names;
use tui::tap::{KeyboardLayer, ReceiptDelivery, ScreenTap, SeenTap};

use super::scene::SceneCounter;
use super::typing::TypingState;
use super::{
    CashierMenu, Confirmation, DialogFieldKind, FormDialog, HandoverField, RECEIPT_SCOPES, Screen, ScreenPage,
    ScreenStage,
};
use super::{QuickAddField, RefundWay};
use crate::actions::{self, ActionScope, CashierAction};
use crate::shop::CommandWord;

/// No key of a keypad types more.
const TYPED_CHARS_MAX: usize = 4;

/// What only a touch screen shows of the screen's state.
#[derive(Clone, Debug, Default)]
pub(crate) struct TouchState {
    /// A browser has the till, and not the terminal.
    pub(crate) is_in_control: bool,
    /// The tiles are those of this group; `None` means the favourites.
    pub(crate) group: Option<String>,
    /// The cashier has asked for this keyboard, in place of the one that suits the field.
    pub(crate) keyboard: Option<KeyboardLayer>,
    pub(crate) delivery: ReceiptDelivery,
    /// This is how the customer wanted the receipt that was closed last.
    pub(crate) closed_delivery: ReceiptDelivery,
    /// The product's own screen changes it whenever its buttons take on another meaning.
    pub(crate) product_scene: u64,
    pub(super) scenes: SceneCounter,
    pub(super) weighing: ScanWeighing,
}

/// A touch screen weighs scanned goods by itself, and asks for their weight if that fails.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum ScanWeighing {
    #[default]
    Idle,
    Weighing,
    /// The scan is being repeated for its question.
    Failed,
}

impl Screen {
    pub(super) fn on_tap(&mut self, view: &TillView, seen: SeenTap) -> Option<ScreenEffect> {
        if !self.is_meant(view, &seen) {
            return None;
        }
        // No scanner taps, so what is typed from here on is not a barcode.
        self.typing = TypingState::default();
        if self.serves_customer() { self.tap_by_customer(view, seen.tap) } else { self.tap_by_cashier(view, seen.tap) }
    }

    /// Takes a tap that was meant, and for which the product's screen has no use.
    pub(crate) fn on_passed_tap(&mut self, view: &TillView, tap: ScreenTap) -> Option<ScreenEffect> {
        self.typing = TypingState::default();
        let action = self.tap_by_cashier(view, tap);
        self.before_sending(view, action)
    }

    pub(super) fn tap_by_cashier(&mut self, view: &TillView, tap: ScreenTap) -> Option<ScreenEffect> {
        let stage = self.stage(view);
        match tap {
            ScreenTap::Key(name) => return self.pressed(view, key_names::named(&name)?),
            ScreenTap::Type(text) => {
                if let Some(form) = self.open_form_mut(view).filter(|form| form.is_replaceable && form.at == 0) {
                    form.fields[0].value.clear();
                }
                let keys = text.chars().take(TYPED_CHARS_MAX).map(KeyCode::Char);
                return keys.fold(None, |_, key| self.pressed(view, key.into()));
            }
            ScreenTap::Erase => return self.pressed(view, KeyCode::Backspace.into()),
            ScreenTap::Next => return self.go_on(view),
            ScreenTap::Back => return self.go_back(view),
            ScreenTap::Action { name, argument } => return self.tap_action(view, actions::by_name(&name)?, argument),
            ScreenTap::Row(row) => return self.tap_row(view, row),
            ScreenTap::Item(code) => return self.tap_item(view, code, false),
            ScreenTap::Weigh(code) => return self.tap_item(view, code, true),
            ScreenTap::Receipt(delivery) => return self.choose_delivery(view, delivery),
            ScreenTap::Home | ScreenTap::Parked if self.return_to_sale(view) != ScreenStage::Sale => {
                return self.refuse_elsewhere(view);
            }
            ScreenTap::Home => self.closed = None,
            ScreenTap::Parked => return self.send_by_hand(TillCommand::ListParked),
            ScreenTap::CancelExchange if stage == ScreenStage::Sale => {
                return self.open(ScreenPage::Ask(Confirmation::CancelExchange));
            }
            ScreenTap::Dismiss => self.dismiss_all(),
            ScreenTap::Amount(amount) if matches!(stage, ScreenStage::Payment { .. }) => self.entry.set(&amount),
            ScreenTap::Amount(amount) => return self.overlay.set_handover(HandoverField::FloatLeft, &amount),
            ScreenTap::Reason(reason) => return self.overlay.set_handover(HandoverField::Reason, &reason),
            ScreenTap::Field(scope) if stage == ScreenStage::Receipts => {
                return self.change_receipt_search(|dialog| dialog.scope = scope.min(RECEIPT_SCOPES.len() - 1));
            }
            ScreenTap::Field(place) => self.focus_field(view, place),
            ScreenTap::Operator(number) if stage == ScreenStage::SignOn => self.choose_operator(&number),
            ScreenTap::Group(group) => self.touch.group = group,
            ScreenTap::Keyboard(layer) => self.touch.keyboard = layer,
            ScreenTap::Line(line) => self.selected = Some(line),
            ScreenTap::Quantity { line, quantity } if stage == ScreenStage::Sale => {
                return self.send_by_hand(TillCommand::ChangeQuantity { line, quantity });
            }
            ScreenTap::Remove { line } if stage == ScreenStage::Sale => {
                return self.send_by_hand(TillCommand::VoidLine { line, quantity: None });
            }
            ScreenTap::Percent { line, hundredths }
                if matches!(self.overlay.page, ScreenPage::Menu { menu: CashierMenu::Discounts, .. }) =>
            {
                let by = DiscountBy::Percent { hundredths };
                return self.send_by_hand(TillCommand::Discount { line, by, reason: String::new() });
            }
            ScreenTap::TakeBack { line, quantity } => return self.take_back(line, quantity),
            ScreenTap::ReturnReason { line, reason } => self.overlay.toggle_reason(line, reason),
            ScreenTap::SelfService => self.hand_to_customers(),
            ScreenTap::Operator(_)
            | ScreenTap::CancelExchange
            | ScreenTap::Quantity { .. }
            | ScreenTap::Remove { .. }
            | ScreenTap::Percent { .. } => {}
            ScreenTap::Language(_) | ScreenTap::Help(_) | ScreenTap::Attend(_) | ScreenTap::Product(_) => {}
        }
        None
    }

    pub(super) fn dismiss_all(&mut self) {
        self.overlay.clear_refusals();
        self.overlay.notice = None;
        self.restored_read = true;
    }

    /// Returns the form that takes the keys now.
    pub(crate) fn open_form_at(&self, stage: ScreenStage) -> Option<&FormDialog> {
        match (stage, &self.overlay.page) {
            (ScreenStage::SignOn, _) => Some(&self.sign_on),
            (ScreenStage::Asking, _) => self.prompt.asking.as_ref()?.form.as_ref(),
            (ScreenStage::Form, ScreenPage::Form(form)) => Some(form),
            _ => None,
        }
    }

    fn open_form_mut(&mut self, view: &TillView) -> Option<&mut FormDialog> {
        match (self.stage(view), &mut self.overlay.page) {
            (ScreenStage::SignOn, _) => Some(&mut self.sign_on),
            (ScreenStage::Asking, _) => self.prompt.asking.as_mut()?.form.as_mut(),
            (ScreenStage::Form, ScreenPage::Form(form)) => Some(form),
            _ => None,
        }
    }

    fn choose_operator(&mut self, number: &str) {
        self.dismiss_all();
        self.sign_on.clear();
        self.sign_on.is_replaceable = false;
        if !number.is_empty() {
            self.sign_on.fill(DialogFieldKind::Operator, number);
            self.sign_on.go_to(DialogFieldKind::Pin);
        }
    }

    fn focus_field(&mut self, view: &TillView, place: usize) {
        self.touch.keyboard = None;
        if let Some(form) = self.open_form_mut(view) {
            form.at = place.min(form.fields.len() - 1);
            form.fields[form.at].toggle();
        } else if let ScreenPage::Count(count) = &mut self.overlay.page {
            count.at = place.min(count.last());
        } else if let ScreenPage::QuickAdd(dialog) = &mut self.overlay.page {
            let is_name = place == QuickAddField::Name as usize && dialog.name.is_some();
            dialog.field = if is_name { QuickAddField::Name } else { QuickAddField::Price };
        } else if let ScreenPage::Back(dialog) = &mut self.overlay.page {
            dialog.way = RefundWay::ALL.get(place).copied().unwrap_or_default();
        }
    }

    fn go_on(&mut self, view: &TillView) -> Option<ScreenEffect> {
        self.closed = None;
        self.touch.keyboard = None;
        if let Some(form) = self.open_form_mut(view)
            && form.is_at_last_question()
            && (!form.fields[form.at].value.is_empty() || form.kind.may_leave_empty(form.at))
        {
            form.at = form.fields.len() - 1;
        }
        self.pressed(view, KeyCode::Enter.into())
    }

    /// Esc would first dismiss a refusal, and then clear a field. A button that says Back must go back.
    fn go_back(&mut self, view: &TillView) -> Option<ScreenEffect> {
        self.dismiss_all();
        if let Some(form) = self.open_form_mut(view) {
            form.clear();
        }
        let escape = KeyCode::Esc.into();
        match (self.stage(view), &mut self.overlay.page) {
            (ScreenStage::Count, _) => return self.overlay.turn_to(ScreenPage::Base),
            // The change stays in view behind the form that mails its receipt.
            (ScreenStage::Form, _) => return self.key_on_form(escape),
            (ScreenStage::Back, _) => return self.overlay.turn_to(ScreenPage::Base),
            (ScreenStage::Search, ScreenPage::Search(search)) => search.at = None,
            _ => {}
        }
        self.pressed(view, escape)
    }

    /// Closes whatever the cashier may simply walk away from, and returns the stage that is left.
    pub(super) fn return_to_sale(&mut self, view: &TillView) -> ScreenStage {
        self.help = None;
        if self.prompt.asking.is_none() && self.overlay.page != ScreenPage::Base {
            self.open(ScreenPage::Base);
        }
        self.stage(view)
    }

    fn refuse_elsewhere(&mut self, view: &TillView) -> Option<ScreenEffect> {
        match self.stage(view) {
            ScreenStage::Payment { .. } => self.overlay.refuse("payment_begun", None),
            _ => Some(ScreenEffect::Bell),
        }
    }

    fn tap_action(&mut self, view: &TillView, act: CashierAction, argument: String) -> Option<ScreenEffect> {
        // The goods of an unknown barcode are looked for by name, and keep their quantity.
        let argument = match &self.overlay.page {
            ScreenPage::QuickAdd(dialog) if act == CashierAction::Search => {
                dialog.quantity.map_or(argument, |quantity| format!("{quantity}*"))
            }
            _ => argument,
        };
        let scope = actions::of(act).on;
        let mut stage = self.stage(view);
        if !matches!(stage, ScreenStage::Payment { .. }) || scope == ActionScope::Sale {
            stage = self.return_to_sale(view);
        }
        let is_possible = match stage {
            _ if act == CashierAction::Leave => false,
            ScreenStage::Sale => scope.includes(ActionScope::Sale),
            ScreenStage::Payment { begun: true } if act == CashierAction::ToReceipt => false,
            ScreenStage::Payment { .. } => scope.includes(ActionScope::Payment),
            ScreenStage::SignOn | ScreenStage::Expired => act == CashierAction::Menu && view.mode != TillMode::Locked,
            _ => false,
        };
        if !is_possible {
            return self.refuse_elsewhere(view);
        }
        self.overlay.notice = None;
        if !matches!(act, CashierAction::Copy | CashierAction::Mail) {
            self.closed = None;
        }
        self.act(view, act, Some(CommandWord { act, argument, word: String::new() }))
    }

    fn tap_row(&mut self, view: &TillView, row: usize) -> Option<ScreenEffect> {
        match (self.stage(view), &mut self.overlay.page) {
            (ScreenStage::Asking, _) => {
                self.prompt.asking.as_mut().filter(|asking| asking.form.is_none())?.at = Some(row)
            }
            (ScreenStage::Menu, ScreenPage::Menu { at, .. }) => *at = row,
            (ScreenStage::List, ScreenPage::List(list)) => list.at = row,
            (ScreenStage::Receipts, ScreenPage::Receipts(dialog)) => {
                dialog.at = row.min(dialog.found.len().saturating_sub(1));
                self.touch.keyboard = None;
                return None;
            }
            (ScreenStage::Customers, ScreenPage::Customers(dialog)) => {
                let choice = dialog.choice(row)?;
                return self.send_by_hand(choice);
            }
            (ScreenStage::QuickAdd, ScreenPage::QuickAdd(dialog)) => {
                dialog.choose_group(row);
                self.touch.keyboard = None;
                return None;
            }
            (ScreenStage::Ask | ScreenStage::Report, _) => {
                return if self.overlay.choose_retendered(row) { None } else { self.correct_cause(row) };
            }
            _ => return None,
        }
        self.closed = None;
        self.pressed(view, KeyCode::Enter.into())
    }

    /// A number that was keyed before the tile is its quantity, and then the scale is not asked.
    fn tap_item(&mut self, view: &TillView, code: ItemCode, is_weighed: bool) -> Option<ScreenEffect> {
        let quantity = match (self.stage(view), &self.overlay.page) {
            (ScreenStage::Search, ScreenPage::Search(search)) => search.quantity,
            (ScreenStage::Sale | ScreenStage::QuickKeys, _) => entry::quantity(self.entry.take().trim_end_matches('*')),
            _ => return None,
        };
        self.closed = None;
        self.overlay.notice = None;
        if !is_weighed || quantity.is_some() {
            return self.sell_chosen(code, quantity);
        }
        self.overlay.page = ScreenPage::Base;
        self.chosen_item = Some(code.clone());
        self.send_by_hand(TillCommand::Weigh { data: code.0, tare: None })
    }

    pub(super) fn choose_delivery(&mut self, view: &TillView, delivery: ReceiptDelivery) -> Option<ScreenEffect> {
        if self.closed.is_some() {
            self.touch.closed_delivery = delivery;
            return None;
        }
        self.touch.delivery = delivery;
        let is_wanted = delivery == ReceiptDelivery::Print;
        let changes_paper = view.printer.is_some() && view.counter.is_paperless == is_wanted;
        changes_paper.then_some(ScreenEffect::Send(TillCommand::Paper { is_wanted }))
    }
}
