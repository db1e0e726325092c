//! The waiter's screen within a session: when it is in front, and how its effects reach the desk and the till.

mod touching;

use std::collections::VecDeque;
use std::sync::Arc;

use chrono::{DateTime, FixedOffset};
use domain::money::Money;
use domain::tender::TenderKind;
use futures_util::future::{FutureExt, LocalBoxFuture, OptionFuture};
use messages::v1::receipt::Receipt;
use messages::v1::till::{CardCommand, TillCommand, TillError, TillReply};
use messages::v1::view::TillView;
use restaurant::bill;
use restaurant::command::{DecideTicket, OrderCommand, OrderResult, Request};
use restaurant::order::{CheckId, OrderHead};
use restaurant::order_error::OrderError;
use restaurant::reports::cash_up::CashUp;
use restaurant::tree::TillDesk;
use restaurant::view::RestaurantView;
use tui::input::{CommandFailure, ScreenEffect, ScreenInput};
use tui::key::{KeyCode, KeyEvent};
use tui::model::{MessageKind, ScreenMessage, ViewModel};
use tui::plugin::{PluginEffect, PluginFactory, ScreenHost, ScreenPlugin, is_barcode};
use tui::touch::TouchPlugin;
use uuid::Uuid;

use super::{KitchenTexts, QuickPayment, QuickWay, WaiterEffect, WaiterScreen};

struct WaiterSession {
    desk: TillDesk,
    waiter: WaiterScreen,
    /// The request that the next input waits for.
    running: Option<LocalBoxFuture<'static, FinishedCommand>>,
    /// Its result waits here between `changed` and `on_changed`.
    finished: Option<FinishedCommand>,
    /// This command waits for a supervisor.
    unapproved: Option<OrderCommand>,
    /// The check of the open receipt, or of the one whose change is shown.
    paying: Option<CheckInPayment>,
    /// It follows once the check is on the receipt, and then its tip.
    charge: Option<QuickPayment>,
    /// The cashier's screen was asked for.
    wants_cashier_screen: bool,
    /// The bell has rung for these online orders.
    announced: Vec<Uuid>,
    /// A tip for a check that costs nothing is charged once its receipt has closed.
    lone_tip: Option<Money>,
    /// Each card that has paid the last receipt gets its slip, one after the other.
    unprinted_slips: VecDeque<TillCommand>,
    /// A guest's answer has led to it.
    queued: Option<WaiterEffect>,
    cash_up: Option<LocalBoxFuture<'static, Option<CashUp>>>,
}

struct FinishedCommand {
    command: OrderCommand,
    outcome: OrderResult,
}

struct CheckInPayment {
    check: CheckId,
    head: OrderHead,
    /// The next order then begins without a tap.
    is_at_counter: bool,
}

/// Makes the waiter's screen of a till. A counter works by order numbers even if there are tables.
pub fn plugin(desk: TillDesk, is_counter: bool, kitchen_texts: KitchenTexts) -> PluginFactory {
    Arc::new(move |language| {
        Box::new(WaiterSession {
            desk: desk.clone(),
            waiter: WaiterScreen::new(language, is_counter, kitchen_texts),
            running: None,
            finished: None,
            unapproved: None,
            paying: None,
            charge: None,
            wants_cashier_screen: false,
            announced: Vec::new(),
            lone_tip: None,
            unprinted_slips: VecDeque::new(),
            queued: None,
            cash_up: None,
        })
    })
}

/// The cashier's screen has nothing to do or to say.
fn is_till_idle(host: &dyn ScreenHost, till: &TillView) -> bool {
    host.takes_items(till) && !is_selling_goods(till)
}

/// A receipt is open, or the till is set to returns or to training.
fn is_selling_goods(till: &TillView) -> bool {
    !till.lines.is_empty()
        || till.exchange.is_some()
        || till.kind == domain::receipt::ReceiptKind::Return
        || till.training
}

impl WaiterSession {
    fn view(&self) -> Arc<RestaurantView> {
        self.desk.views.borrow().clone()
    }

    fn run(&mut self, till: &TillView, command: OrderCommand) {
        let desk = self.desk.desk.reference();
        let request = Request::new(till.operator.as_deref().unwrap_or_default(), command.clone());
        let running = async move {
            let outcome = desk.ask(request).await.unwrap_or(Err(OrderError::NoAnswer));
            FinishedCommand { command, outcome }
        };
        self.running = Some(running.boxed_local());
    }

    fn carry_out(&mut self, till: &TillView, effect: WaiterEffect) -> Option<PluginEffect> {
        let view = self.view();
        match effect {
            WaiterEffect::Pass(key) => Some(PluginEffect::Pass(ScreenInput::Key(key))),
            WaiterEffect::Bell => Some(PluginEffect::Bell),
            WaiterEffect::Send(command) => Some(PluginEffect::Send(command)),
            WaiterEffect::ReadCashUp => {
                let desk = self.desk.clone();
                let waiter = till.operator.clone().unwrap_or_default();
                self.cash_up = Some(async move { desk.cash_up(waiter).await }.boxed_local());
                None
            }
            WaiterEffect::Pay(check) => {
                self.lone_tip = None;
                let is_at_counter = self.waiter.is_at_counter(&view);
                let head = view.floor.check(check).map(|(order, _)| order.head.clone());
                self.paying = head.map(|head| CheckInPayment { check, head, is_at_counter });
                Some(PluginEffect::Send(TillCommand::Scan { data: bill::code(check), quantity: None }))
            }
            WaiterEffect::PayAtOnce(charge) => {
                self.charge = Some(charge);
                self.carry_out(till, WaiterEffect::Pay(charge.check))
            }
            WaiterEffect::Decide(ticket, decision) => {
                match self.desk.desk.reference().tell(DecideTicket(ticket, decision)) {
                    Ok(_) => None,
                    Err(_) => Some(PluginEffect::Bell),
                }
            }
            WaiterEffect::Run(command) => {
                match command.needs(&view.floor, &view.menu, till.operator.as_deref().unwrap_or_default()) {
                    Some(right) => {
                        self.unapproved = Some(command);
                        Some(PluginEffect::Send(TillCommand::Permit(right)))
                    }
                    None => {
                        self.run(till, command);
                        None
                    }
                }
            }
        }
    }

    /// Runs the waiting command once the till allows it, and drops it when the till no longer asks for approval.
    fn follow_approval(&mut self, till: &TillView, command: &TillCommand, answer: &Result<TillReply, CommandFailure>) {
        let is_allowed = answer.is_ok() && matches!(command, TillCommand::Permit(_) | TillCommand::Approve { .. });
        let is_asking = till.asks.is_some() || matches!(answer, Err(CommandFailure::Till(TillError::Asks(_))));
        if is_allowed && let Some(approved) = self.unapproved.take() {
            let is_by_supervisor = answer.as_ref().is_ok_and(|reply| reply.is_approved);
            self.run(till, if is_by_supervisor { approved.approved() } else { approved });
        } else if !is_asking {
            self.unapproved = None;
        }
    }

    fn ring_for_online_orders(&mut self) -> Option<PluginEffect> {
        let waiting = Vec::from_iter(self.view().floor.inbox.waiting.iter().map(|order| order.id));
        let has_new = waiting.iter().any(|id| !self.announced.contains(id));
        self.announced = waiting;
        has_new.then_some(PluginEffect::Bell)
    }

    /// The check is on the receipt, and so is its tip.
    fn pay_at_once(
        &mut self,
        host: &mut dyn ScreenHost,
        till: &TillView,
        payment: QuickPayment,
    ) -> Option<ScreenEffect> {
        let in_cash = |amount| TillCommand::Pay { tender: TenderKind::Cash, amount, number: None };
        Some(ScreenEffect::Send(match payment.way {
            _ if till.due.is_zero() => {
                self.lone_tip = Some(payment.tip).filter(|tip| tip.is_positive());
                in_cash(Money::ZERO)
            }
            QuickWay::Card => return host.pay_by_card(till),
            QuickWay::Tab(hold) => TillCommand::Card(CardCommand::Charge { hold }),
            QuickWay::ExactCash => in_cash(till.due_in_cash),
            QuickWay::Banknote(worth) => in_cash(worth),
        }))
    }

    fn on_receipt_closed(
        &mut self,
        host: &mut dyn ScreenHost,
        till: &TillView,
        receipt: &Receipt,
    ) -> Option<ScreenEffect> {
        let view = self.view();
        self.waiter.follow_till(till);
        if let Some(CheckInPayment { check, head, is_at_counter }) = &self.paying {
            self.waiter.paid(&view, *check);
            self.waiter.remember_guest(head);
            self.waiter.last_paid_waiter = head.tip_owner().cloned();
            if *is_at_counter && host.is_touched() {
                host.clear_notices();
                self.waiter.thank_guest(head, receipt);
            }
        }
        if let Some(check) = receipt.check.as_deref().filter(|check| check.is_reopened) {
            self.wants_cashier_screen = false;
            self.waiter.note_kept_tip(check);
        }
        if let Some(amount) = self.lone_tip.take() {
            return Some(ScreenEffect::Send(TillCommand::Card(CardCommand::TipOnly { of: receipt.uid, amount })));
        }
        let is_own =
            |hold: &&messages::v1::till::CardHold| hold.slip().is_some_and(|slip| slip.sequence == receipt.sequence);
        let own = till.tips.holds.iter().filter(|hold| hold.awaits_tip()).filter(is_own);
        self.unprinted_slips = own.filter_map(|hold| self.waiter.print_tip_slip(hold)).collect();
        self.unprinted_slips.pop_front().map(ScreenEffect::Send)
    }
}

impl ScreenPlugin for WaiterSession {
    fn is_busy(&self) -> bool {
        self.running.is_some()
    }

    fn changed(&mut self) -> LocalBoxFuture<'_, ()> {
        Box::pin(async {
            tokio::select! {
                biased;
                () = std::future::ready(()), if self.queued.is_some() => {}
                Some(finished) = OptionFuture::from(self.running.as_mut()) => {
                    self.running = None;
                    self.finished = Some(finished);
                }
                Some(cash_up) = OptionFuture::from(self.cash_up.as_mut()) => {
                    self.cash_up = None;
                    self.waiter.show_cash_up(cash_up);
                }
                Ok(()) = self.desk.views.changed() => {}
                else => std::future::pending().await,
            }
        })
    }

    fn on_changed(&mut self, till: &TillView) -> Option<PluginEffect> {
        self.waiter.follow_till(till);
        let Some(FinishedCommand { command, outcome }) = self.finished.take() else {
            return match self.queued.take() {
                Some(effect) => self.carry_out(till, effect),
                None => self.ring_for_online_orders(),
            };
        };
        let effect = self.waiter.on_result(&self.view(), &command, outcome);
        self.carry_out(till, effect?)
    }

    fn on_input(&mut self, host: &mut dyn ScreenHost, till: &TillView, input: ScreenInput) -> Option<PluginEffect> {
        if !is_till_idle(host, till) {
            return Some(PluginEffect::Pass(input));
        }

        self.waiter.follow_till(till);
        self.waiter.set_touched(host.is_touched());
        let scanned_check = if let ScreenInput::Scan(data) = &input { bill::read_code(data) } else { None };
        let effect = match input {
            ScreenInput::Key(KeyEvent { code: KeyCode::Char('r' | 'к'), is_control: true, .. }) => {
                self.wants_cashier_screen = !self.wants_cashier_screen;
                None
            }
            _ if scanned_check.is_some() => scanned_check.map(WaiterEffect::Pay),
            input if self.wants_cashier_screen => return Some(PluginEffect::Pass(input)),
            // These keys only put the change away.
            ScreenInput::Key(key)
                if host.shows_change() && matches!(key.code, KeyCode::Enter | KeyCode::Esc | KeyCode::Char('+')) =>
            {
                return Some(PluginEffect::Pass(input));
            }
            ScreenInput::Key(key) => self.waiter.press(&self.view(), key),
            ScreenInput::Scan(data) if is_barcode(&data) && self.waiter.is_idle() => {
                return Some(PluginEffect::Pass(ScreenInput::Scan(data)));
            }
            // Its digits would choose from the list.
            ScreenInput::Scan(data) if is_barcode(&data) && self.waiter.is_asking() => Some(WaiterEffect::Bell),
            ScreenInput::Scan(data) => {
                host.clear_notices();
                self.paying = None;
                return Some(PluginEffect::Retype(data));
            }
            ScreenInput::Early(_) => None,
            ScreenInput::Tap(_) | ScreenInput::Known(_) | ScreenInput::Found { .. } => {
                return Some(PluginEffect::Pass(input));
            }
        };
        host.clear_notices();
        self.paying = None;
        self.carry_out(till, effect?)
    }

    fn on_answer(
        &mut self,
        host: &mut dyn ScreenHost,
        till: &TillView,
        command: &TillCommand,
        answer: Result<TillReply, CommandFailure>,
    ) -> Option<ScreenEffect> {
        let is_check = matches!(command, TillCommand::Scan { data, .. } if bill::read_code(data).is_some())
            && host.is_on_receipt(till);
        let charge = self.charge.take().filter(|charge| charge.due == till.due);
        if matches!(command, TillCommand::SignOn { .. } | TillCommand::OpenShift { .. } | TillCommand::Pay { .. }) {
            self.waiter.close_cash_up();
        }
        match answer {
            Ok(_) if is_check => {
                host.on_answer(till, command, answer);
                host.open_payment();
                if self.paying.as_ref().is_some_and(|paying| paying.head.is_prepaid()) {
                    let on_credit = TillCommand::Pay { tender: TenderKind::Credit, amount: till.due, number: None };
                    return Some(ScreenEffect::Send(on_credit));
                }
                let tip = charge?.tip;
                if tip.is_zero() || till.due.is_zero() {
                    return self.pay_at_once(host, till, charge?);
                }
                self.charge = charge;
                Some(ScreenEffect::Send(TillCommand::Tip { amount: tip }))
            }
            Ok(_) if charge.is_some() && matches!(command, TillCommand::Tip { .. }) => {
                host.on_answer(till, command, answer);
                self.pay_at_once(host, till, charge?)
            }
            // The waiter has only gone back to the check, so there is nothing to report.
            Ok(_) if *command == TillCommand::Cancel && !host.awaits_answer() => {
                self.paying = None;
                host.on_answer(till, command, answer);
                host.clear_notices();
                None
            }
            Err(CommandFailure::Till(TillError::Refused { code, text, facts }))
                if is_check && !host.awaits_answer() =>
            {
                let refusal = host.refusal_text(self.waiter.language, &code, &text, &facts);
                self.wants_cashier_screen = false;
                self.waiter.refuse(refusal).map(|_| ScreenEffect::Bell)
            }
            answer => {
                self.follow_approval(till, command, &answer);
                let closed = answer.as_ref().ok().filter(|reply| reply.change.is_some());
                let closed = closed.and_then(|reply| reply.receipt.clone());
                if till.lines.is_empty() && closed.is_none() && !host.shows_change() {
                    self.paying = None;
                }
                let host_effect = host.on_answer(till, command, answer);
                let own_effect = closed.and_then(|receipt| self.on_receipt_closed(host, till, &receipt));
                let is_slip = matches!(command, TillCommand::PrintSlip(_));
                let next_slip = || self.unprinted_slips.pop_front_if(|_| is_slip).map(ScreenEffect::Send);
                host_effect.or(own_effect).or_else(next_slip)
            }
        }
    }

    fn touch(&mut self) -> Option<&mut dyn TouchPlugin> {
        Some(self)
    }

    fn present(&mut self, host: &dyn ScreenHost, till: &TillView, now: DateTime<FixedOffset>, model: &mut ViewModel) {
        let is_idle = is_till_idle(host, till);
        let view = self.view();
        self.waiter.follow_till(till);
        self.waiter.now = now;
        self.waiter.set_touched(host.is_touched());
        self.waiter.follow(&view);
        self.waiter.add_light(&view, model);

        if is_idle && !self.wants_cashier_screen && !host.shows_change() {
            return self.waiter.cover(&view, now, model);
        }
        if is_idle && self.wants_cashier_screen {
            model.keys.insert(0, ("Ctrl+R".to_owned(), self.waiter.localizer().tr("key-orders")));
        }
        if model.message.is_none()
            && (!is_idle || host.shows_change())
            && let Some(CheckInPayment { head, .. }) = &self.paying
        {
            let l10n = restaurant::localizer(self.waiter.language);
            let online = head.online.iter().flat_map(|label| label.texts(&l10n));
            let text = Vec::from_iter([bill::place(head, &l10n)].into_iter().chain(online)).join(" · ");
            model.message = Some(ScreenMessage { kind: MessageKind::Notice, text, way_out: String::new() });
        }
    }
}
