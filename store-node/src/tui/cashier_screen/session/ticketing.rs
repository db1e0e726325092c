//! The box office within a session: when it is in front, and how its effects reach the office and the till.

use std::io;
use std::sync::Arc;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use domain::quantity::Quantity;
use domain::rights::{RightRequest, TillRight};
use futures_util::future::{FutureExt, LocalBoxFuture, OptionFuture};
use messages::v1::till::{ReturnLine, TillCommand, TillError, TillReply};
use messages::v1::view::TillView;
use runtime::reference::ActorRef;
use tickets::code::{self, CodeError};
use tickets::office::BoxOfficeHandle;
use tickets::ticket::{self, TicketId, TicketOrder};
use tickets::ticket_error::TicketError;
use tickets::ticket_replica::ReplicaView;
use tickets::wire::TicketRequest;
use till::TellEnds;

use super::ScreenSession;
use super::serving::{is_barcode, typed};
use crate::tui::box_office::{BoxOffice, BoxOfficeEffect, BoxOfficeJob, JobOutcome};
use crate::tui::cashier_screen::ScreenOptions;
use crate::tui::model::ViewModel;
use crate::tui::screen::{self, CommandFailure, ReturnDialog, ScreenEffect, ScreenInput, ScreenPage, ScreenStage};

type FinishedJob = (BoxOfficeJob, Result<JobOutcome, TicketError>);

pub(super) struct BoxOfficeSession {
    office: BoxOfficeHandle,
    /// Has the till print what waits.
    print: ActorRef<TellEnds>,
    screen: BoxOffice,
    /// The job that the next input waits for.
    running: Option<LocalBoxFuture<'static, FinishedJob>>,
    /// Waits for a supervisor.
    unapproved: Option<BoxOfficeJob>,
    /// Its sale is being looked up for a return.
    refunding: Option<TicketId>,
    /// The other screen was asked for: the box office during a receipt, or the cashier's without one.
    is_switched: bool,
}

async fn work(
    office: BoxOfficeHandle,
    print: ActorRef<TellEnds>,
    by: String,
    job: BoxOfficeJob,
) -> Result<JobOutcome, TicketError> {
    let find = async |text: String| office.ask(&TicketRequest::Find(text)).await.map(JobOutcome::Found);
    match job {
        BoxOfficeJob::Watch(session) => office.watch(session).await.map(|()| JobOutcome::Nothing),
        BoxOfficeJob::Find(text) => find(text).await,
        BoxOfficeJob::Bookings(text) => office.ask(&TicketRequest::Bookings(text)).await.map(JobOutcome::Bookings),
        BoxOfficeJob::Book(wish) => office.ask(&TicketRequest::Book(wish)).await.map(JobOutcome::Booked),
        BoxOfficeJob::Reprint(paper) => {
            let count = office.step(|counter| counter.reprint(paper.map(|it| *it))).await?;
            print.tell_lossy(TellEnds);
            Ok(JobOutcome::Reprinted(count))
        }
        BoxOfficeJob::Excuse(ticket, code) => {
            office.ask::<()>(&TicketRequest::Excuse { ticket, by }).await?;
            find(code).await
        }
        BoxOfficeJob::Scan { code, is_exit, is_waved: false } => {
            Ok(JobOutcome::Judged(office.scan(&code, is_exit).await))
        }
        BoxOfficeJob::Scan { code, is_exit, is_waved: true } => {
            Ok(JobOutcome::Judged(office.wave_through(&code, is_exit).await))
        }
    }
}

/// Chooses a ticket's line for a return. False if the sale has none that is left.
fn pick(back: &mut ReturnDialog, ticket: TicketId) -> bool {
    let sold = back.found.receipt.lines.iter().filter(|line| line.ticket == Some(ticket::key(ticket)));
    back.pick(&sold.map(|line| ReturnLine { line: line.line, quantity: Quantity::ONE }).collect::<Vec<_>>())
}

impl BoxOfficeSession {
    pub(super) fn new(options: &ScreenOptions) -> Option<BoxOfficeSession> {
        let (office, print) = options.office.clone()?;
        let screen = BoxOffice::new(options.language);
        Some(BoxOfficeSession {
            office,
            print,
            screen,
            running: None,
            unapproved: None,
            refunding: None,
            is_switched: false,
        })
    }

    pub(super) fn is_busy(&self) -> bool {
        self.running.is_some()
    }

    /// The result of its job, or `None` when the view has changed.
    pub(super) async fn next(&mut self) -> Option<FinishedJob> {
        tokio::select! {
            biased;
            Some(done) = OptionFuture::from(self.running.as_mut()) => {
                self.running = None;
                Some(done)
            }
            Ok(()) = self.office.views.changed() => None,
            else => std::future::pending().await,
        }
    }

    fn view(&self) -> Arc<ReplicaView> {
        self.office.views.borrow().clone()
    }

    fn run(&mut self, till: &TillView, job: BoxOfficeJob) {
        let by = format!("{} (#{})", till.operator.as_deref().unwrap_or_default(), till.till);
        let work = work(self.office.clone(), self.print.clone(), by, job.clone());
        self.running = Some(work.map(|done| (job, done)).boxed_local());
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ActiveScreen {
    /// It is busy with something that must be finished first.
    Till,
    /// It takes items, and Ctrl+R leads away from it.
    Receipt,
    BoxOffice,
    Gate,
}

impl ScreenSession {
    fn front(&self, till: &TillView) -> ActiveScreen {
        let Some(ticketing) = &self.ticketing else { return ActiveScreen::Till };
        if ticketing.view().gate(till.till).is_some() {
            return if ticketing.is_switched { ActiveScreen::Receipt } else { ActiveScreen::Gate };
        }
        let is_telling = self.screen.help.is_some() || self.screen.refusal().is_some();
        let is_sale = self.screen.stage(till) == ScreenStage::Sale && till.kind == domain::receipt::ReceiptKind::Sale;
        match (till.lines.is_empty() != ticketing.is_switched, is_sale && !is_telling && !till.training) {
            (_, false) => ActiveScreen::Till,
            (true, true) => ActiveScreen::BoxOffice,
            (false, true) => ActiveScreen::Receipt,
        }
    }

    /// Returns the input if it is for the cashier's screen.
    pub(super) fn sell_tickets(&mut self, till: &TillView, input: ScreenInput) -> io::Result<Option<ScreenInput>> {
        if let (Some(ticketing), ScreenInput::Scan(data), ScreenPage::Back(back)) =
            (&self.ticketing, &input, &mut self.screen.page)
            && code::read(data, &ticketing.view().programme.keys).is_ok_and(|grant| pick(back, grant.id))
        {
            return Ok(None);
        }
        let front = self.front(till);
        let Some(ticketing) = self.ticketing.as_mut().filter(|_| front != ActiveScreen::Till) else {
            return Ok(Some(input));
        };
        let view = ticketing.view();
        let now = ticketing.office.clock.now();
        let screen = &mut ticketing.screen;
        let effect = match input {
            ScreenInput::Key(KeyEvent {
                code: KeyCode::Char('r' | 'к'), modifiers: KeyModifiers::CONTROL, ..
            }) => {
                ticketing.is_switched = !ticketing.is_switched;
                None
            }
            ScreenInput::Scan(data) if front == ActiveScreen::Gate => screen.scan_at_gate(data),
            ScreenInput::Key(key) if front == ActiveScreen::Gate => screen.press_at_gate(key),
            ScreenInput::Scan(data)
                if view.gate(till.till).is_none() && code::read(&data, &[]) != Err(CodeError::Foreign) =>
            {
                ticketing.is_switched = !till.lines.is_empty();
                Some(BoxOfficeEffect::Run(BoxOfficeJob::Find(data)))
            }
            input if front == ActiveScreen::Receipt => return Ok(Some(input)),
            // These keys only put the change away.
            ScreenInput::Key(key)
                if self.screen.closed.is_some()
                    && matches!(key.code, KeyCode::Enter | KeyCode::Esc | KeyCode::Char('+')) =>
            {
                return Ok(Some(input));
            }
            ScreenInput::Key(key) => screen.press(&view, now, key),
            ScreenInput::Scan(data) if is_barcode(&data) && screen.is_asking() => Some(BoxOfficeEffect::Bell),
            ScreenInput::Scan(data) if is_barcode(&data) => {
                ticketing.is_switched = false;
                return Ok(Some(ScreenInput::Scan(data)));
            }
            ScreenInput::Scan(data) => {
                self.inputs = typed(&data).chain(std::mem::take(&mut self.inputs)).collect();
                None
            }
            ScreenInput::Early(_) => None,
            ScreenInput::Known(_) | ScreenInput::Found { .. } => return Ok(Some(input)),
        };
        (self.screen.closed, self.screen.notice, self.screen.restored_read) = (None, None, true);
        self.carry_out_tickets(till, effect)
    }

    fn carry_out_tickets(
        &mut self,
        till: &TillView,
        effect: Option<BoxOfficeEffect>,
    ) -> io::Result<Option<ScreenInput>> {
        let (Some(ticketing), Some(effect)) = (&mut self.ticketing, effect) else { return Ok(None) };
        let command = match effect {
            BoxOfficeEffect::Pass(key) => return Ok(Some(ScreenInput::Key(key))),
            BoxOfficeEffect::Bell => return self.act(till, Some(ScreenEffect::Bell), false).map(|_| None),
            BoxOfficeEffect::Add(order) => TillCommand::Scan { data: order.code(), quantity: None },
            BoxOfficeEffect::Refund(found) => {
                (ticketing.refunding, ticketing.is_switched) = (Some(found.sold.ticket.grant.id), false);
                TillCommand::FindSale { text: found.sold.issue.receipt.to_string() }
            }
            BoxOfficeEffect::Run(job @ (BoxOfficeJob::Reprint(_) | BoxOfficeJob::Excuse(..))) => {
                let asked = if matches!(job, BoxOfficeJob::Reprint(_)) {
                    RightRequest::Right(TillRight::Reprint)
                } else {
                    RightRequest::FullRefund
                };
                ticketing.unapproved = Some(job);
                TillCommand::Permit(asked)
            }
            BoxOfficeEffect::Run(job) => {
                ticketing.run(till, job);
                return Ok(None);
            }
        };
        self.act(till, Some(ScreenEffect::Send(command)), false).map(|_| None)
    }

    pub(super) fn ticket_job_done(&mut self, finished: Option<FinishedJob>) -> io::Result<()> {
        self.stale = true;
        let till = self.view();
        let effect = self
            .ticketing
            .as_mut()
            .zip(finished)
            .and_then(|(it, (job, done))| it.screen.on_job_done(it.office.clock.now(), job, done));
        self.carry_out_tickets(&till, effect).map(drop)
    }

    /// Gives an answer of the till to the screen that waits for it.
    pub(super) fn answered_to_box_office(
        &mut self,
        till: &TillView,
        command: &TillCommand,
        answer: Result<TillReply, CommandFailure>,
    ) -> Option<ScreenEffect> {
        let Some(ticketing) = &mut self.ticketing else { return self.answered_to_waiter(till, command, answer) };
        let is_order = matches!(command, TillCommand::Scan { data, .. } if TicketOrder::read(data).is_some());
        if let (Err(CommandFailure::Till(TillError::Refused { code, text, facts })), true) = (&answer, is_order) {
            let refusal = screen::UnreadError {
                code: code.clone(),
                text: text.clone(),
                facts: (**facts).clone(),
                subject: None,
                keyed: false,
            };
            return ticketing.screen.refuse(self.texts.refusal(&refusal)).map(|_| ScreenEffect::Bell);
        }
        let is_allowed = answer.is_ok() && matches!(command, TillCommand::Permit(_) | TillCommand::Approve { .. });
        let is_asking = till.asks.is_some() || matches!(answer, Err(CommandFailure::Till(TillError::Asks(_))));
        let approved = ticketing.unapproved.take_if(|_| is_allowed || !is_asking).filter(|_| is_allowed);
        let added = (is_order && answer.is_ok()).then(|| ticketing.screen.added()).flatten();
        if let Some(BoxOfficeEffect::Run(job)) = added.or(approved.map(BoxOfficeEffect::Run)) {
            ticketing.run(till, job);
        }
        let is_ended = answer.as_ref().is_ok_and(|reply| reply.receipt.is_some() || reply.line.is_some());
        ticketing.is_switched &= !is_ended || ticketing.view().gate(till.till).is_some();
        let action = self.screen.answered(till, command, answer);
        if let (Some(id), ScreenPage::Back(back)) = (ticketing.refunding.take(), &mut self.screen.page) {
            pick(back, id);
        }
        action
    }

    pub(super) fn add_box_office(&mut self, till: &TillView, model: &mut ViewModel) {
        if let Some(ticketing) = &mut self.ticketing {
            ticketing.screen.figures = self.texts.at(&till.place);
        }
        let Some(BoxOfficeSession { office, screen, .. }) = &self.ticketing else { return };
        let view = office.views.borrow().clone();
        let now = office.clock.now();
        let gate = view.gate(till.till);
        screen.add_banner(&view, gate.is_some(), model);
        match self.front(till) {
            ActiveScreen::Gate => screen.cover_gate(&view, gate.unwrap_or_default(), now, model),
            ActiveScreen::BoxOffice if self.screen.closed.is_none() => screen.cover(&view, now, model),
            ActiveScreen::Receipt => {
                let key = if gate.is_some() {
                    screen.localizer().tr("key-gate")
                } else {
                    screen.localizer().tr("key-tickets")
                };
                model.keys.insert(model.keys.len().min(1), ("Ctrl+R".to_owned(), key));
            }
            ActiveScreen::BoxOffice | ActiveScreen::Till => {}
        }
    }
}
