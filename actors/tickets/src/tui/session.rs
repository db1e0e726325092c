//! The box office within a session: when it is in front, and how its effects reach the office and the till.

use std::sync::Arc;

use chrono::{DateTime, FixedOffset};
use domain::quantity::Quantity;
use domain::rights::{RightRequest, TillRight};
use futures_util::future::{FutureExt, LocalBoxFuture, OptionFuture};
use messages::v1::till::{ReturnLine, TillCommand, TillError, TillReply};
use messages::v1::view::TillView;
use tui::input::{CommandFailure, ScreenEffect, ScreenInput};
use tui::key::{KeyCode, KeyEvent};
use tui::model::ViewModel;
use tui::plugin::{PluginEffect, PluginFactory, ScreenHost, ScreenPlugin, is_barcode};

use super::{BoxOffice, BoxOfficeEffect, BoxOfficeJob, JobOutcome};
use crate::code::{self, CodeError};
use crate::office::BoxOfficeHandle;
use crate::ticket::{self, TicketId, TicketOrder};
use crate::ticket_error::TicketError;
use crate::ticket_replica::ReplicaView;
use crate::wire::TicketRequest;

/// Has the till print the tickets that wait.
pub type PrintTrigger = Arc<dyn Fn() + Send + Sync>;

type FinishedJob = (BoxOfficeJob, Result<JobOutcome, TicketError>);

struct BoxOfficeSession {
    office: BoxOfficeHandle,
    print: PrintTrigger,
    screen: BoxOffice,
    /// The job that the next input waits for.
    running: Option<LocalBoxFuture<'static, FinishedJob>>,
    /// Its result waits here between `changed` and `on_changed`.
    finished: Option<FinishedJob>,
    /// This job waits for a supervisor.
    unapproved: Option<BoxOfficeJob>,
    /// The sale of this ticket is being looked up for a return.
    refunding: Option<TicketId>,
    /// The other screen was asked for: the box office during a receipt, or the cashier's without one.
    is_switched: bool,
}

/// Makes the screen of a box office or a gate.
pub fn plugin(office: BoxOfficeHandle, print: PrintTrigger) -> PluginFactory {
    Arc::new(move |language| {
        Box::new(BoxOfficeSession {
            office: office.clone(),
            print: print.clone(),
            screen: BoxOffice::new(language),
            running: None,
            finished: None,
            unapproved: None,
            refunding: None,
            is_switched: false,
        })
    })
}

async fn run_job(
    office: BoxOfficeHandle,
    print: PrintTrigger,
    by: String,
    job: BoxOfficeJob,
) -> Result<JobOutcome, TicketError> {
    let find = async |text: String| office.ask(&TicketRequest::Find(text)).await.map(JobOutcome::Found);
    match job {
        BoxOfficeJob::Watch(session) => office.watch(session).await.map(|()| JobOutcome::Nothing),
        BoxOfficeJob::Find(text) => find(text).await,
        BoxOfficeJob::Bookings(text) => office.ask(&TicketRequest::Bookings(text)).await.map(JobOutcome::Bookings),
        BoxOfficeJob::Book(request) => office.ask(&TicketRequest::Book(request)).await.map(JobOutcome::Booked),
        BoxOfficeJob::Reprint(paper) => {
            let count = office.step(|counter| counter.reprint(paper.map(|paper| *paper))).await?;
            print();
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
fn pick_ticket_line(host: &mut dyn ScreenHost, ticket: TicketId) -> bool {
    let Some(sale) = host.returned_sale() else { return false };
    let sold = sale.lines.iter().filter(|line| line.ticket == Some(ticket::key(ticket)));
    let lines: Vec<_> = sold.map(|line| ReturnLine { line: line.line, quantity: Quantity::ONE }).collect();
    host.pick_for_return(&lines)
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

impl BoxOfficeSession {
    fn view(&self) -> Arc<ReplicaView> {
        self.office.views.borrow().clone()
    }

    fn start_job(&mut self, till: &TillView, job: BoxOfficeJob) {
        let by = format!("{} (#{})", till.operator.as_deref().unwrap_or_default(), till.till);
        let work = run_job(self.office.clone(), self.print.clone(), by, job.clone());
        self.running = Some(work.map(|done| (job, done)).boxed_local());
    }

    fn front(&self, host: &dyn ScreenHost, till: &TillView) -> ActiveScreen {
        if self.view().gate(till.till).is_some() {
            return if self.is_switched { ActiveScreen::Receipt } else { ActiveScreen::Gate };
        }
        let is_sale = host.takes_items(till) && till.kind == domain::receipt::ReceiptKind::Sale;
        if !is_sale || till.training {
            return ActiveScreen::Till;
        }
        let has_receipt = !till.lines.is_empty();
        let shows_box_office = if has_receipt { self.is_switched } else { !self.is_switched };
        if shows_box_office { ActiveScreen::BoxOffice } else { ActiveScreen::Receipt }
    }

    fn carry_out(&mut self, till: &TillView, effect: BoxOfficeEffect) -> Option<PluginEffect> {
        let command = match effect {
            BoxOfficeEffect::Pass(key) => return Some(PluginEffect::Pass(ScreenInput::Key(key))),
            BoxOfficeEffect::Bell => return Some(PluginEffect::Bell),
            BoxOfficeEffect::Add(order) => TillCommand::Scan { data: order.code(), quantity: None },
            BoxOfficeEffect::Refund(found) => {
                self.refunding = Some(found.sold.ticket.grant.id);
                self.is_switched = false;
                TillCommand::FindSale { text: found.sold.issue.receipt.to_string() }
            }
            BoxOfficeEffect::Run(job @ (BoxOfficeJob::Reprint(_) | BoxOfficeJob::Excuse(..))) => {
                let request = if matches!(job, BoxOfficeJob::Reprint(_)) {
                    RightRequest::Right(TillRight::Reprint)
                } else {
                    RightRequest::FullRefund
                };
                self.unapproved = Some(job);
                TillCommand::Permit(request)
            }
            BoxOfficeEffect::Run(job) => {
                self.start_job(till, job);
                return None;
            }
        };
        Some(PluginEffect::Send(command))
    }
}

impl ScreenPlugin for BoxOfficeSession {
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
                Ok(()) = self.office.views.changed() => {}
                else => std::future::pending().await,
            }
        })
    }

    fn on_changed(&mut self, till: &TillView) -> Option<PluginEffect> {
        let (job, outcome) = self.finished.take()?;
        let effect = self.screen.on_job_done(self.office.clock.now(), job, outcome);
        self.carry_out(till, effect?)
    }

    fn on_input(&mut self, host: &mut dyn ScreenHost, till: &TillView, input: ScreenInput) -> Option<PluginEffect> {
        if let ScreenInput::Scan(data) = &input
            && host.returned_sale().is_some()
            && code::read(data, &self.view().programme.keys).is_ok_and(|grant| pick_ticket_line(host, grant.id))
        {
            return None;
        }
        let front = self.front(host, till);
        if front == ActiveScreen::Till {
            return Some(PluginEffect::Pass(input));
        }

        let view = self.view();
        let now = self.office.clock.now();
        let screen = &mut self.screen;
        let effect = match input {
            ScreenInput::Key(KeyEvent { code: KeyCode::Char('r' | 'к'), is_control: true, .. }) => {
                self.is_switched = !self.is_switched;
                None
            }
            ScreenInput::Scan(data) if front == ActiveScreen::Gate => screen.scan_at_gate(data),
            ScreenInput::Key(key) if front == ActiveScreen::Gate => screen.press_at_gate(key),
            ScreenInput::Scan(data)
                if view.gate(till.till).is_none() && code::read(&data, &[]) != Err(CodeError::Foreign) =>
            {
                self.is_switched = !till.lines.is_empty();
                Some(BoxOfficeEffect::Run(BoxOfficeJob::Find(data)))
            }
            input if front == ActiveScreen::Receipt => return Some(PluginEffect::Pass(input)),
            // These keys only put the change away.
            ScreenInput::Key(key)
                if host.shows_change() && matches!(key.code, KeyCode::Enter | KeyCode::Esc | KeyCode::Char('+')) =>
            {
                return Some(PluginEffect::Pass(input));
            }
            ScreenInput::Key(key) => screen.press(&view, now, key),
            ScreenInput::Scan(data) if is_barcode(&data) && screen.is_asking() => Some(BoxOfficeEffect::Bell),
            ScreenInput::Scan(data) if is_barcode(&data) => {
                self.is_switched = false;
                return Some(PluginEffect::Pass(ScreenInput::Scan(data)));
            }
            ScreenInput::Scan(data) => {
                host.clear_notices();
                return Some(PluginEffect::Retype(data));
            }
            ScreenInput::Early(_) => None,
            ScreenInput::Known(_) | ScreenInput::Found { .. } => return Some(PluginEffect::Pass(input)),
        };
        host.clear_notices();
        self.carry_out(till, effect?)
    }

    fn on_answer(
        &mut self,
        host: &mut dyn ScreenHost,
        till: &TillView,
        command: &TillCommand,
        answer: Result<TillReply, CommandFailure>,
    ) -> Option<ScreenEffect> {
        let is_order = matches!(command, TillCommand::Scan { data, .. } if TicketOrder::read(data).is_some());
        if is_order && let Err(CommandFailure::Till(TillError::Refused { code, text, facts })) = &answer {
            let refusal = host.refusal_text(self.screen.language, code, text, facts);
            return self.screen.refuse(refusal).map(|_| ScreenEffect::Bell);
        }

        let is_allowed = answer.is_ok() && matches!(command, TillCommand::Permit(_) | TillCommand::Approve { .. });
        let is_asking = till.asks.is_some() || matches!(answer, Err(CommandFailure::Till(TillError::Asks(_))));
        if is_allowed {
            if let Some(job) = self.unapproved.take() {
                self.start_job(till, job);
            }
        } else if !is_asking {
            self.unapproved = None;
        }
        if is_order
            && answer.is_ok()
            && let Some(BoxOfficeEffect::Run(job)) = self.screen.added()
        {
            self.start_job(till, job);
        }

        let has_changed_receipt = answer.as_ref().is_ok_and(|reply| reply.receipt.is_some() || reply.line.is_some());
        if has_changed_receipt && self.view().gate(till.till).is_none() {
            self.is_switched = false;
        }

        let action = host.on_answer(till, command, answer);
        if let Some(id) = self.refunding.take() {
            pick_ticket_line(host, id);
        }
        action
    }

    fn present(&mut self, host: &dyn ScreenHost, till: &TillView, _: DateTime<FixedOffset>, model: &mut ViewModel) {
        self.screen.figures = self.screen.figures.at(&till.place);
        let BoxOfficeSession { office, screen, .. } = &*self;
        let view = office.views.borrow().clone();
        let now = office.clock.now();
        let gate = view.gate(till.till);
        screen.add_banner(&view, gate.is_some(), model);

        match self.front(host, till) {
            ActiveScreen::Gate => screen.cover_gate(&view, gate.unwrap_or_default(), now, model),
            ActiveScreen::BoxOffice if !host.shows_change() => screen.cover(&view, now, model),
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
