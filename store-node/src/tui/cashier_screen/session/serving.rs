//! The waiter's screen within a session: when it is in front, and how its effects reach the desk and the till.

use std::io;
use std::sync::Arc;

use chrono::{DateTime, FixedOffset};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use futures_util::future::{FutureExt, LocalBoxFuture, OptionFuture};
use messages::v1::till::{Slip, TillCommand, TillError, TillReply};
use messages::v1::view::TillView;
use restaurant::bill;
use restaurant::command::{DecideTicket, OrderCommand, OrderResult, Request};
use restaurant::order::{CheckId, OrderHead};
use restaurant::order_error::OrderError;
use restaurant::tree::TillDesk;
use restaurant::view::RestaurantView;

use super::ScreenSession;
use crate::tui::cashier_screen::ScreenOptions;
use crate::tui::model::{MessageKind, ScreenMessage, ViewModel};
use crate::tui::screen::{self, CommandFailure, ScreenEffect, ScreenInput, ScreenPage, ScreenStage};
use crate::tui::waiter::{WaiterEffect, WaiterScreen};

/// What comes in a burst and is shorter was typed by a quick hand.
const BARCODE_CHARS_MIN: usize = 8;

pub(super) fn is_barcode(data: &str) -> bool {
    data.len() >= BARCODE_CHARS_MIN && data.bytes().take(4).all(|it| it.is_ascii_digit())
}

/// A burst that is no barcode, as the keys that were pressed.
pub(super) fn typed(data: &str) -> impl Iterator<Item = ScreenInput> {
    data.chars().map(KeyCode::Char).chain([KeyCode::Enter]).map(|code| ScreenInput::Key(code.into()))
}

pub(super) struct WaiterSession {
    desk: TillDesk,
    waiter: WaiterScreen,
    /// The request that the next input waits for.
    running: Option<LocalBoxFuture<'static, (OrderCommand, OrderResult)>>,
    /// Waits for a supervisor.
    unapproved: Option<OrderCommand>,
    /// The check of the open receipt, or of the one whose change is shown.
    paying: Option<(CheckId, OrderHead)>,
    /// The cashier's screen was asked for.
    is_aside: bool,
}

impl WaiterSession {
    pub(super) fn new(options: &ScreenOptions) -> Option<WaiterSession> {
        let desk = options.desk.clone()?;
        let waiter = WaiterScreen::new(options.language, options.is_counter);
        Some(WaiterSession { desk, waiter, running: None, unapproved: None, paying: None, is_aside: false })
    }

    pub(super) fn is_busy(&self) -> bool {
        self.running.is_some()
    }

    /// The answer to its request, or `None` when the view has changed.
    pub(super) async fn next(&mut self) -> Option<(OrderCommand, OrderResult)> {
        tokio::select! {
            biased;
            Some(done) = OptionFuture::from(self.running.as_mut()) => {
                self.running = None;
                Some(done)
            }
            Ok(()) = self.desk.views.changed() => None,
            else => std::future::pending().await,
        }
    }

    fn view(&self) -> Arc<RestaurantView> {
        self.desk.views.borrow().clone()
    }

    fn run(&mut self, till: &TillView, command: OrderCommand) {
        let desk = self.desk.desk.reference();
        let request = Request::new(till.operator.as_deref().unwrap_or_default(), command.clone());
        self.running =
            Some(async move { (command, desk.ask(request).await.unwrap_or(Err(OrderError::NoAnswer))) }.boxed_local());
    }
}

impl ScreenSession {
    /// The cashier's screen has nothing to do or to say.
    fn is_till_idle(&self, till: &TillView) -> bool {
        let has_receipt =
            !till.lines.is_empty() || till.exchange.is_some() || till.kind == domain::receipt::ReceiptKind::Return;
        let is_telling = self.screen.help.is_some() || self.screen.refusal().is_some();
        self.screen.stage(till) == ScreenStage::Sale && !has_receipt && !is_telling && !till.training
    }

    /// Returns the input if it is for the cashier's screen.
    pub(super) fn serve(&mut self, till: &TillView, input: ScreenInput) -> io::Result<Option<ScreenInput>> {
        self.screen.follow(till);
        let is_idle = self.is_till_idle(till);
        let Some(serving) = self.serving.as_mut().filter(|_| is_idle) else { return Ok(Some(input)) };
        let scanned_check = if let ScreenInput::Scan(data) = &input { bill::read_code(data) } else { None };
        let effect = match input {
            ScreenInput::Key(KeyEvent {
                code: KeyCode::Char('r' | 'к'), modifiers: KeyModifiers::CONTROL, ..
            }) => {
                serving.is_aside = !serving.is_aside;
                None
            }
            _ if scanned_check.is_some() => scanned_check.map(WaiterEffect::Pay),
            input if serving.is_aside => return Ok(Some(input)),
            // These keys only put the change away.
            ScreenInput::Key(key)
                if self.screen.closed.is_some()
                    && matches!(key.code, KeyCode::Enter | KeyCode::Esc | KeyCode::Char('+')) =>
            {
                return Ok(Some(input));
            }
            ScreenInput::Key(key) => serving.waiter.press(&serving.view(), key),
            ScreenInput::Scan(data) if is_barcode(&data) && serving.waiter.is_idle() => {
                return Ok(Some(ScreenInput::Scan(data)));
            }
            // Its digits would choose from the list.
            ScreenInput::Scan(data) if is_barcode(&data) && serving.waiter.is_asking() => Some(WaiterEffect::Bell),
            ScreenInput::Scan(data) => {
                self.inputs = typed(&data).chain(std::mem::take(&mut self.inputs)).collect();
                None
            }
            ScreenInput::Early(_) => None,
            ScreenInput::Known(_) | ScreenInput::Found { .. } => return Ok(Some(input)),
        };
        (self.screen.closed, self.screen.notice, self.screen.restored_read, serving.paying) = (None, None, true, None);
        self.carry_out(till, effect)
    }

    fn carry_out(&mut self, till: &TillView, effect: Option<WaiterEffect>) -> io::Result<Option<ScreenInput>> {
        let (Some(serving), Some(effect)) = (&mut self.serving, effect) else { return Ok(None) };
        let action = match effect {
            WaiterEffect::Pass(key) => return Ok(Some(ScreenInput::Key(key))),
            WaiterEffect::Bell => Some(ScreenEffect::Bell),
            WaiterEffect::Print(command) => Some(ScreenEffect::Send(command)),
            WaiterEffect::Pay(check) => {
                serving.paying = serving.view().floor.check(check).map(|(order, _)| (check, order.head.clone()));
                Some(ScreenEffect::Send(TillCommand::Scan { data: bill::code(check), quantity: None }))
            }
            WaiterEffect::Decide(ticket, decision) => {
                serving.desk.desk.reference().tell(DecideTicket(ticket, decision)).err().map(|_| ScreenEffect::Bell)
            }
            WaiterEffect::Run(command) => match command.needs(&serving.view().floor) {
                Some(asked) => {
                    serving.unapproved = Some(command);
                    Some(ScreenEffect::Send(TillCommand::Permit(asked)))
                }
                None => {
                    serving.run(till, command);
                    None
                }
            },
        };
        self.act(till, action, false).map(|_| None)
    }

    pub(super) fn served(&mut self, done: Option<(OrderCommand, OrderResult)>) -> io::Result<()> {
        self.stale = true;
        let till = self.view();
        let effect = self
            .serving
            .as_mut()
            .zip(done)
            .and_then(|(it, (command, outcome))| it.waiter.on_result(&it.view(), &command, outcome));
        self.carry_out(&till, effect).map(drop)
    }

    /// Gives an answer of the till to the screen that waits for it.
    pub(super) fn answered_to_waiter(
        &mut self,
        till: &TillView,
        command: &TillCommand,
        answer: Result<TillReply, CommandFailure>,
    ) -> Option<ScreenEffect> {
        let Some(serving) = &mut self.serving else { return self.screen.answered(till, command, answer) };
        let is_check = matches!(command, TillCommand::Scan { data, .. } if bill::read_code(data).is_some())
            && self.screen.stage(till) == ScreenStage::Sale;
        match answer {
            Ok(_) if is_check => {
                self.screen.answered(till, command, answer);
                self.screen.page = ScreenPage::Payment;
                None
            }
            Err(CommandFailure::Till(TillError::Refused { code, text, facts })) if is_check && !self.screen.sent => {
                let refusal = screen::UnreadError { code, text, facts: *facts, subject: None, keyed: false };
                serving.is_aside = false;
                serving.waiter.refuse(self.texts.refusal(&refusal)).map(|_| ScreenEffect::Bell)
            }
            answer => {
                let is_allowed =
                    answer.is_ok() && matches!(command, TillCommand::Permit(_) | TillCommand::Approve { .. });
                let is_asking = till.asks.is_some() || matches!(answer, Err(CommandFailure::Till(TillError::Asks(_))));
                if let Some(approved) = serving.unapproved.take_if(|_| is_allowed || !is_asking).filter(|_| is_allowed)
                {
                    serving.run(till, approved);
                }
                let is_closed = answer.as_ref().is_ok_and(|reply| reply.change.is_some() && reply.receipt.is_some());
                serving.paying.take_if(|_| till.lines.is_empty() && !is_closed && self.screen.closed.is_none());
                let action = self.screen.answered(till, command, answer);
                let Some((check, head)) = serving.paying.as_ref().filter(|_| is_closed) else { return action };
                serving.waiter.paid(&serving.view(), *check);
                // The guest needs the number that will be called.
                let rows = vec![(bill::place(head, &restaurant::localizer(self.texts.language())), String::new())];
                action.or(head
                    .table
                    .is_none()
                    .then(|| ScreenEffect::Send(TillCommand::PrintSlip(Slip { rows, code: String::new() }))))
            }
        }
    }

    pub(super) fn add_waiter(&mut self, till: &TillView, now: DateTime<FixedOffset>, model: &mut ViewModel) {
        let is_idle = self.is_till_idle(till);
        let Some(serving) = &mut self.serving else { return };
        let view = serving.view();
        serving.waiter.figures = self.texts.at(&till.place);
        serving.waiter.follow(&view);
        serving.waiter.add_light(&view, model);
        if is_idle && !serving.is_aside && self.screen.closed.is_none() {
            return serving.waiter.cover(&view, now, model);
        }
        if is_idle && serving.is_aside {
            model.keys.insert(0, ("Ctrl+R".to_owned(), serving.waiter.localizer().tr("key-orders")));
        }
        if let Some((_, head)) = serving.paying.as_ref().filter(|_| model.message.is_none()) {
            let text = bill::place(head, &restaurant::localizer(self.texts.language()));
            model.message = Some(ScreenMessage { kind: MessageKind::Notice, text, way_out: String::new() });
        }
    }
}
