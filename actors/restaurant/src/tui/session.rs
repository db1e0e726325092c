//! The waiter's screen within a session: when it is in front, and how its effects reach the desk and the till.

use std::sync::Arc;

use chrono::{DateTime, FixedOffset};
use futures_util::future::{FutureExt, LocalBoxFuture, OptionFuture};
use messages::v1::till::{Slip, TillCommand, TillError, TillReply};
use messages::v1::view::TillView;
use tui::input::{CommandFailure, ScreenEffect, ScreenInput};
use tui::key::{KeyCode, KeyEvent};
use tui::model::{MessageKind, ScreenMessage, ViewModel};
use tui::plugin::{PluginEffect, PluginFactory, ScreenHost, ScreenPlugin, is_barcode};

use super::{KitchenTexts, WaiterEffect, WaiterScreen};
use crate::bill;
use crate::command::{DecideTicket, OrderCommand, OrderResult, Request};
use crate::order::{CheckId, OrderHead};
use crate::order_error::OrderError;
use crate::tree::TillDesk;
use crate::view::RestaurantView;

struct WaiterSession {
    desk: TillDesk,
    waiter: WaiterScreen,
    /// The request that the next input waits for.
    running: Option<LocalBoxFuture<'static, (OrderCommand, OrderResult)>>,
    /// Its result waits here between `changed` and `on_changed`.
    finished: Option<(OrderCommand, OrderResult)>,
    /// Waits for a supervisor.
    unapproved: Option<OrderCommand>,
    /// The check of the open receipt, or of the one whose change is shown.
    paying: Option<(CheckId, OrderHead)>,
    /// The cashier's screen was asked for.
    is_aside: bool,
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
            is_aside: false,
        })
    })
}

/// The cashier's screen has nothing to do or to say.
fn is_till_idle(host: &dyn ScreenHost, till: &TillView) -> bool {
    let has_receipt =
        !till.lines.is_empty() || till.exchange.is_some() || till.kind == domain::receipt::ReceiptKind::Return;
    host.takes_items(till) && !has_receipt && !till.training
}

impl WaiterSession {
    fn view(&self) -> Arc<RestaurantView> {
        self.desk.views.borrow().clone()
    }

    fn run(&mut self, till: &TillView, command: OrderCommand) {
        let desk = self.desk.desk.reference();
        let request = Request::new(till.operator.as_deref().unwrap_or_default(), command.clone());
        self.running =
            Some(async move { (command, desk.ask(request).await.unwrap_or(Err(OrderError::NoAnswer))) }.boxed_local());
    }

    fn carry_out(&mut self, till: &TillView, effect: WaiterEffect) -> Option<PluginEffect> {
        match effect {
            WaiterEffect::Pass(key) => Some(PluginEffect::Pass(ScreenInput::Key(key))),
            WaiterEffect::Bell => Some(PluginEffect::Bell),
            WaiterEffect::Print(command) => Some(PluginEffect::Send(command)),
            WaiterEffect::Pay(check) => {
                self.paying = self.view().floor.check(check).map(|(order, _)| (check, order.head.clone()));
                Some(PluginEffect::Send(TillCommand::Scan { data: bill::code(check), quantity: None }))
            }
            WaiterEffect::Decide(ticket, decision) => {
                self.desk.desk.reference().tell(DecideTicket(ticket, decision)).err().map(|_| PluginEffect::Bell)
            }
            WaiterEffect::Run(command) => match command.needs(&self.view().floor) {
                Some(asked) => {
                    self.unapproved = Some(command);
                    Some(PluginEffect::Send(TillCommand::Permit(asked)))
                }
                None => {
                    self.run(till, command);
                    None
                }
            },
        }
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
                Some(finished) = OptionFuture::from(self.running.as_mut()) => {
                    self.running = None;
                    self.finished = Some(finished);
                }
                Ok(()) = self.desk.views.changed() => {}
                else => std::future::pending().await,
            }
        })
    }

    fn on_changed(&mut self, till: &TillView) -> Option<PluginEffect> {
        let (command, outcome) = self.finished.take()?;
        let effect = self.waiter.on_result(&self.view(), &command, outcome);
        self.carry_out(till, effect?)
    }

    fn on_input(&mut self, host: &mut dyn ScreenHost, till: &TillView, input: ScreenInput) -> Option<PluginEffect> {
        if !is_till_idle(host, till) {
            return Some(PluginEffect::Pass(input));
        }
        let scanned_check = if let ScreenInput::Scan(data) = &input { bill::read_code(data) } else { None };
        let effect = match input {
            ScreenInput::Key(KeyEvent { code: KeyCode::Char('r' | 'к'), is_control: true, .. }) => {
                self.is_aside = !self.is_aside;
                None
            }
            _ if scanned_check.is_some() => scanned_check.map(WaiterEffect::Pay),
            input if self.is_aside => return Some(PluginEffect::Pass(input)),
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
            ScreenInput::Known(_) | ScreenInput::Found { .. } => return Some(PluginEffect::Pass(input)),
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
        match answer {
            Ok(_) if is_check => {
                host.on_answer(till, command, answer);
                host.open_payment();
                None
            }
            Err(CommandFailure::Till(TillError::Refused { code, text, facts }))
                if is_check && !host.awaits_answer() =>
            {
                let refusal = host.refusal_text(self.waiter.language, &code, &text, &facts);
                self.is_aside = false;
                self.waiter.refuse(refusal).map(|_| ScreenEffect::Bell)
            }
            answer => {
                let is_allowed =
                    answer.is_ok() && matches!(command, TillCommand::Permit(_) | TillCommand::Approve { .. });
                let is_asking = till.asks.is_some() || matches!(answer, Err(CommandFailure::Till(TillError::Asks(_))));
                if let Some(approved) = self.unapproved.take_if(|_| is_allowed || !is_asking).filter(|_| is_allowed) {
                    self.run(till, approved);
                }
                let is_closed = answer.as_ref().is_ok_and(|reply| reply.change.is_some() && reply.receipt.is_some());
                self.paying.take_if(|_| till.lines.is_empty() && !is_closed && !host.shows_change());
                let action = host.on_answer(till, command, answer);
                let Some((check, head)) = self.paying.as_ref().filter(|_| is_closed) else { return action };
                self.waiter.paid(&self.view(), *check);
                // The guest needs the number that will be called.
                let rows = vec![(bill::place(head, &crate::localizer(self.waiter.language)), String::new())];
                action.or(head
                    .table
                    .is_none()
                    .then(|| ScreenEffect::Send(TillCommand::PrintSlip(Slip { rows, code: String::new() }))))
            }
        }
    }

    fn present(&mut self, host: &dyn ScreenHost, till: &TillView, now: DateTime<FixedOffset>, model: &mut ViewModel) {
        let is_idle = is_till_idle(host, till);
        let view = self.view();
        self.waiter.figures = self.waiter.figures.at(&till.place);
        self.waiter.follow(&view);
        self.waiter.add_light(&view, model);
        if is_idle && !self.is_aside && !host.shows_change() {
            return self.waiter.cover(&view, now, model);
        }
        if is_idle && self.is_aside {
            model.keys.insert(0, ("Ctrl+R".to_owned(), self.waiter.localizer().tr("key-orders")));
        }
        if let Some((_, head)) = self.paying.as_ref().filter(|_| model.message.is_none()) {
            let text = bill::place(head, &crate::localizer(self.waiter.language));
            model.message = Some(ScreenMessage { kind: MessageKind::Notice, text, way_out: String::new() });
        }
    }
}
