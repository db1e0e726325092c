//! The screen as a self-checkout: what a customer may tap, when the attendant is called, and what happens when the
//! customer walks away. The till itself keeps the rules about ages and money.

use domain::ids::OperatorNumber;
use domain::receipt::ReceiptKind;
use messages::v1::till::{AttendantTask, SelfServiceCommand, TillCommand, TillPrompt, TillReply};
use messages::v1::view::{TillMode, TillView};
use serde::Deserialize;
use tui::input::ScreenEffect;
use tui::key::KeyCode;
use tui::tap::ScreenTap;
use web::texts::Language;

use super::typing::PendingLookup;
use super::{FormDialog, FormKind, Screen, ScreenPage, ScreenStage, UnreadError};

/// After this many idle seconds the screen asks whether the customer is still there.
const STILL_THERE_S: u32 = 60;
/// After this many it cancels the receipt, so that the next customer does not pay for it.
const ABANDONED_S: u32 = 90;
const THANKS_S: u32 = 15;
/// An attendant who has walked off must not leave the cashier's screen to the customers.
const STAFF_IDLE_S: u32 = 60;

#[derive(Clone, Debug, Default)]
pub struct Kiosk {
    /// An attendant has the cashier's screen.
    pub(crate) is_staffed: bool,
    /// The customer has chosen it, in place of the store's.
    pub(crate) language: Option<Language>,
    /// The attendant keys a number and a PIN into it.
    pub(crate) form: Option<FormDialog>,
    /// It says why the attendant's last try has failed.
    pub(crate) attendant_refusal: Option<UnreadError>,
    is_browsing: bool,
    call: Option<AttendantCall>,
    pub(super) idle_seconds: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AttendantCall {
    Age {
        years: u8,
    },
    Void {
        line: u32,
    },
    Help,
    /// The till waits for a device or for an answer that no customer can give.
    Stuck,
}

impl AttendantCall {
    /// Lists what the attendant may decide. A badge does the first.
    pub fn tasks(self) -> Vec<AttendantTask> {
        match self {
            AttendantCall::Age { years } => vec![AttendantTask::ConfirmAge { years }, AttendantTask::RefuseAge],
            AttendantCall::Void { line } => vec![AttendantTask::Void { line }, AttendantTask::Dismiss],
            AttendantCall::Help => vec![AttendantTask::TakeOver, AttendantTask::Dismiss],
            AttendantCall::Stuck => vec![AttendantTask::TakeOver],
        }
    }
}

/// An attendant has decided this on a screen of their own.
#[derive(Clone, Deserialize)]
pub struct AttendantDecision {
    /// It is the number of the receipt whose call the attendant saw.
    pub receipt: u64,
    pub task: AttendantTask,
    pub operator: OperatorNumber,
    pub pin: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KioskStage {
    Closed,
    Shopping,
    Browsing,
    /// The till asks for a variant, or for the code of a single piece.
    Asking,
    Paying,
    Stuck,
    Thanks,
    StillThere,
    Attending,
}

fn is_for_customer(prompt: &TillPrompt) -> bool {
    use TillPrompt::{Item, Mark, Serial, Stamp};
    matches!(prompt, Item { .. } | Mark { .. } | Stamp { .. } | Serial { .. })
}

/// Whatever else a cashier has begun at this till, a customer must not finish it.
fn is_plain_sale(view: &TillView) -> bool {
    let is_special = view.exchange.is_some() || view.order.is_some() || view.correction.is_some();
    view.kind == ReceiptKind::Sale && !is_special && !view.training && !view.returns_only
}

impl Screen {
    /// Makes the screen a self-checkout, or a cashier's again.
    pub fn set_self_service(&mut self, is_on: bool) {
        if is_on != self.kiosk.is_some() {
            self.kiosk = is_on.then(Kiosk::default);
            self.hand_to_customers();
        }
    }

    pub(super) fn hand_to_customers(&mut self) {
        let Some(kiosk) = &mut self.kiosk else { return };
        *kiosk = Kiosk { language: kiosk.language, ..Kiosk::default() };
        self.open(ScreenPage::Base);
        self.sign_on.clear();
        self.help = None;
        self.closed = None;
        self.selected = None;
        self.dismiss_all();
    }

    pub(crate) fn serves_customer(&self) -> bool {
        self.kiosk.as_ref().is_some_and(|kiosk| !kiosk.is_staffed)
    }

    /// Returns `None` unless a customer has the screen.
    pub fn kiosk_stage(&self, view: &TillView) -> Option<KioskStage> {
        let kiosk = self.kiosk.as_ref().filter(|kiosk| !kiosk.is_staffed)?;
        Some(if kiosk.form.is_some() { KioskStage::Attending } else { self.customer_stage(kiosk, view) })
    }

    fn customer_stage(&self, kiosk: &Kiosk, view: &TillView) -> KioskStage {
        let can_take_cards = view.counter.has_card_terminal && view.unsettled.is_none();
        match self.stage(view) {
            _ if kiosk.call == Some(AttendantCall::Stuck) => KioskStage::Stuck,
            ScreenStage::Terminal { lost: false } => KioskStage::Paying,
            ScreenStage::Waiting if self.sent => KioskStage::Paying,
            ScreenStage::Terminal { lost: true } | ScreenStage::Waiting => KioskStage::Stuck,
            ScreenStage::Asking if self.prompt.asking.as_ref().is_some_and(|asking| is_for_customer(&asking.ask)) => {
                KioskStage::Asking
            }
            ScreenStage::Asking if !self.sent => KioskStage::Stuck,
            ScreenStage::Asking | ScreenStage::Sale | ScreenStage::Payment { .. }
                if can_take_cards && is_plain_sale(view) =>
            {
                let may_have_left = kiosk.idle_seconds >= STILL_THERE_S && self.may_abandon(view);
                match self.closed {
                    Some(_) => KioskStage::Thanks,
                    None if may_have_left => KioskStage::StillThere,
                    None if kiosk.is_browsing => KioskStage::Browsing,
                    None => KioskStage::Shopping,
                }
            }
            _ => KioskStage::Closed,
        }
    }

    /// A customer who waits for the attendant has not left, and money that was taken is for a person to give back.
    fn may_abandon(&self, view: &TillView) -> bool {
        let is_called = self.kiosk.as_ref().is_some_and(|kiosk| kiosk.call.is_some()) || view.age_check.is_some();
        !view.lines.is_empty() && view.mode == TillMode::Selling && !is_called
    }

    pub fn attendant_call(&self, view: &TillView) -> Option<AttendantCall> {
        let kiosk = self.kiosk.as_ref().filter(|kiosk| !kiosk.is_staffed)?;
        if self.customer_stage(kiosk, view) == KioskStage::Stuck {
            return Some(AttendantCall::Stuck);
        }
        kiosk.call.or(view.age_check.as_ref().map(|check| AttendantCall::Age { years: check.years }))
    }

    pub(super) fn scan_by_customer(&mut self, view: &TillView, data: String) -> Option<ScreenEffect> {
        let call = self.attendant_call(view);
        let kiosk = self.kiosk.as_ref()?;
        let badge_task = match kiosk.form.as_ref().map(|form| form.kind) {
            Some(FormKind::Attend(task)) => task,
            _ => call.map_or(AttendantTask::TakeOver, |call| call.tasks()[0]),
        };
        match self.customer_stage(kiosk, view) {
            KioskStage::Closed | KioskStage::Stuck => self.look_up(data.clone(), PendingLookup::Badge(data)),
            KioskStage::Asking => self.scan_on_prompt(data),
            KioskStage::Paying => self.overlay.refuse("scan_while_paying", Some(data)),
            _ => {
                if self.closed.is_some() {
                    self.greet_next_customer();
                }
                self.send_scanned(TillCommand::SelfService(SelfServiceCommand::Scan { data, badge_task }))
            }
        }
    }

    pub(super) fn tap_by_customer(&mut self, view: &TillView, tap: ScreenTap) -> Option<ScreenEffect> {
        let stage = self.kiosk_stage(view)?;
        let kiosk = self.kiosk.as_mut()?;
        match (stage, tap) {
            (KioskStage::Paying, tap @ ScreenTap::Back)
            | (KioskStage::Asking, tap @ (ScreenTap::Back | ScreenTap::Row(_))) => {
                return self.tap_by_cashier(view, tap);
            }
            (KioskStage::Paying, _) => {}
            (_, ScreenTap::Language(language)) => kiosk.language = Some(language),
            (_, ScreenTap::Attend(task)) => {
                let kind = FormKind::Attend(task);
                kiosk.form = Some(FormDialog { kind, ..kiosk.form.take().unwrap_or_else(|| FormDialog::new(kind)) });
                kiosk.attendant_refusal = None;
            }
            (KioskStage::Attending, tap) => return self.tap_by_attendant(tap),
            (KioskStage::Stuck, _) => {}
            (_, ScreenTap::Help(is_wanted)) => kiosk.call = is_wanted.then_some(AttendantCall::Help),
            (_, ScreenTap::Dismiss) => self.dismiss_all(),
            (KioskStage::Thanks, ScreenTap::Home) => self.greet_next_customer(),
            (KioskStage::Thanks, ScreenTap::Receipt(delivery)) => return self.choose_delivery(view, delivery),
            (KioskStage::Browsing, ScreenTap::Back) => kiosk.is_browsing = false,
            (KioskStage::Shopping | KioskStage::Browsing, ScreenTap::Group(group)) => {
                kiosk.is_browsing = true;
                self.touch.group = group;
            }
            (KioskStage::Browsing, ScreenTap::Item(code) | ScreenTap::Weigh(code)) => {
                kiosk.is_browsing = false;
                return self.send_by_hand(TillCommand::SelfService(SelfServiceCommand::Pick { code }));
            }
            (KioskStage::Shopping, ScreenTap::Remove { line }) => kiosk.call = Some(AttendantCall::Void { line }),
            (KioskStage::Shopping, ScreenTap::Next) if kiosk.call.is_none() => {
                return self.send_by_hand(TillCommand::SelfService(SelfServiceCommand::Pay));
            }
            _ => {}
        }
        None
    }

    fn tap_by_attendant(&mut self, tap: ScreenTap) -> Option<ScreenEffect> {
        let kiosk = self.kiosk.as_mut()?;
        let form = kiosk.form.as_mut()?;
        let key = match tap {
            ScreenTap::Type(text) => KeyCode::Char(text.chars().next()?),
            ScreenTap::Erase => KeyCode::Backspace,
            ScreenTap::Next => KeyCode::Enter,
            ScreenTap::Field(place) => {
                form.at = place.min(form.fields.len() - 1);
                return None;
            }
            ScreenTap::Keyboard(layer) => {
                self.touch.keyboard = layer;
                return None;
            }
            ScreenTap::Back => {
                kiosk.form = None;
                return None;
            }
            _ => return None,
        };
        let step = form.key(key.into());
        self.apply_form_step(step)
    }

    /// Takes a decision only if it answers the call that is open now.
    pub fn attend_from_afar(&mut self, view: &TillView, decision: AttendantDecision) -> Option<ScreenEffect> {
        let AttendantDecision { receipt, task, operator, pin } = decision;
        let is_open = receipt == view.sequence && self.attendant_call(view)?.tasks().contains(&task);
        // That would leave the cashier's screen to whoever stands at the till.
        if !is_open || task == AttendantTask::TakeOver {
            return None;
        }
        self.send_unasked(TillCommand::SelfService(SelfServiceCommand::Attend { operator, pin, task }))
    }

    pub(super) fn show_served(&mut self, reply: TillReply) {
        if let (Some(task), Some(kiosk)) = (reply.attended, &mut self.kiosk) {
            let is_staffed = task == AttendantTask::TakeOver;
            *kiosk = Kiosk { is_staffed, language: kiosk.language, ..Kiosk::default() };
            self.closed = None;
            if task == AttendantTask::RefuseAge {
                self.overlay.refuse("too_young", None);
            }
        } else if reply.receipt.is_some() {
            self.show_closed(reply);
        }
    }

    /// Returns the command that drops a question which the customer cannot answer. The attendant is then called.
    pub(super) fn after_customer_answer(&mut self, command: &TillCommand, has_failed: bool) -> Option<TillCommand> {
        let kiosk = self.kiosk.as_mut().filter(|kiosk| !kiosk.is_staffed)?;
        kiosk.idle_seconds = 0;
        if self.prompt.asking.as_ref().is_some_and(|asking| !is_for_customer(&asking.ask))
            && has_failed
            && *command != TillCommand::Decline
        {
            kiosk.call = Some(AttendantCall::Help);
            return Some(TillCommand::Decline);
        }
        match command {
            TillCommand::SelfService(SelfServiceCommand::Attend { .. }) if has_failed => {
                kiosk.attendant_refusal = self.overlay.take_refusal();
                kiosk.form.iter_mut().for_each(FormDialog::clear);
            }
            TillCommand::SelfService(SelfServiceCommand::Abandon) if has_failed => {
                kiosk.call = Some(AttendantCall::Stuck)
            }
            TillCommand::SelfService(SelfServiceCommand::Abandon) => self.greet_next_customer(),
            _ => {}
        }
        None
    }

    fn greet_next_customer(&mut self) {
        self.closed = None;
        self.touch.group = None;
        self.kiosk = Some(Kiosk::default());
        self.dismiss_all();
    }

    /// Counts a second in which nobody has done anything. Call it only while no command is in flight.
    pub fn second_passed(&mut self, view: &TillView) -> Option<ScreenEffect> {
        let stage = self.kiosk_stage(view);
        let kiosk = self.kiosk.as_mut()?;
        kiosk.idle_seconds = kiosk.idle_seconds.saturating_add(1);
        let idle = kiosk.idle_seconds;
        let is_uncalled = kiosk.call.is_none() && idle >= STILL_THERE_S;
        match stage {
            None if idle >= STAFF_IDLE_S => self.hand_to_customers(),
            Some(KioskStage::Attending) if idle >= STAFF_IDLE_S => kiosk.form = None,
            Some(KioskStage::Thanks) if idle >= THANKS_S => self.greet_next_customer(),
            Some(KioskStage::Shopping | KioskStage::Browsing) if is_uncalled && view.lines.is_empty() => {
                self.greet_next_customer();
            }
            Some(KioskStage::Shopping | KioskStage::Browsing) if is_uncalled && view.mode == TillMode::Paying => {
                kiosk.call = Some(AttendantCall::Stuck);
            }
            Some(KioskStage::Asking) if idle >= STILL_THERE_S => return self.send_unasked(TillCommand::Decline),
            Some(KioskStage::StillThere) if idle >= ABANDONED_S => {
                return self.send_unasked(TillCommand::SelfService(SelfServiceCommand::Abandon));
            }
            _ => {}
        }
        None
    }

    /// Sends a command that no input of this screen has led to.
    fn send_unasked(&mut self, command: TillCommand) -> Option<ScreenEffect> {
        self.sent = true;
        self.send_scanned(command)
    }
}
