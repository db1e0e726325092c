//! What a till's screens show: the till's view, combined with the state of the line to the store and of the licence.
//!
//! The till knows nothing about its link and the link nothing about screens; they meet here. A restart loses nothing:
//! both are asked again.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use actix::Message;
use domain::ids::{StoreId, TillId};
use domain::money::Money;
use domain::receipt::ReceiptKind;
use futures_util::future::LocalBoxFuture;
use licence::till::LeaseClient;
use link::uplink::{Status, UplinkStatus};
use messages::v1::view::{StatusLight, TillMode, TillView};
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use runtime::spec::StartError;
use serde::Serialize;
use till::ShowTill;
use tokio::sync::watch;
use tokio::time::{Instant, MissedTickBehavior};

/// How often the line is checked; the cashier sees its state in minutes.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// If the line does not report its state within this time, the last known state stays on the screen.
const LOOK_TIMEOUT: Duration = Duration::from_secs(2);

/// A factory that also reports to `trouble` why it failed, and when it no longer does.
pub fn telling<A: 'static>(
    factory: impl Fn() -> LocalBoxFuture<'static, Result<A, StartError>> + 'static,
    trouble: watch::Sender<Option<String>>,
) -> impl Fn() -> LocalBoxFuture<'static, Result<A, StartError>> + 'static {
    let trouble = Arc::new(trouble);
    move || {
        let built = factory();
        let trouble = trouble.clone();
        Box::pin(async move {
            let built = built.await;
            trouble.send_replace(built.as_ref().err().map(ToString::to_string));
            built
        })
    }
}

/// The till's own views; `None` until the first one.
pub type RawViews = watch::Receiver<Option<Arc<TillView>>>;

#[derive(Clone)]
pub struct TerminalWindow {
    pub show: ActorRef<ShowTill>,
    pub link: ActorRef<Status>,
    pub raw: RawViews,
    pub(crate) told: watch::Receiver<crate::managing::till::CashierMessage>,
    pub shown: watch::Sender<Arc<TillView>>,
    pub clock: Clock,
    pub licence: Option<LeaseClient>,
    /// None until the line has reported its state.
    pub line: Option<UplinkStatus>,
    /// The till reads it, and only a new connection takes it back.
    pub(crate) is_turned_out: Arc<AtomicBool>,
}

#[derive(Clone, Debug, Serialize)]
pub struct WindowState {
    pub version: u64,
    pub screens: usize,
}

/// The current state of the line; none: it did not report. Sender: its own task. Answer: none. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
struct Line(Option<UplinkStatus>);

/// The till has a new view. Sender: its own task. Answer: none. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
struct Seen(Arc<TillView>);

impl TerminalWindow {
    /// What is shown before the till has shown anything.
    pub fn blank(store: StoreId, till: TillId) -> TillView {
        let nothing_known = StatusLight { works: false, since: None, reason: None };
        TillView {
            version: 0,
            store,
            till,
            operator: None,
            shift: None,
            shift_expired: false,
            sequence: 1,
            mode: TillMode::SignedOff,
            kind: ReceiptKind::Sale,
            lines: Vec::new(),
            last_line: None,
            total: Money::ZERO,
            discount: Money::ZERO,
            tax: domain::tax::TaxSummary::default(),
            tenders: Vec::new(),
            due: Money::ZERO,
            change: None,
            fiscal: StatusLight { works: true, since: None, reason: None },
            printer: None,
            place: Box::default(),
            server: nothing_known,
            unsent: 0,
            oldest_unsent: None,
            restored: None,
            catalogue_version: 0,
            asks: None,
            training: false,
            customer: None,
            discounts: Vec::new(),
            due_in_cash: Money::ZERO,
            locked: None,
            terminal: None,
            parked: 0,
            account: None,
            disk_percent: None,
            closed: None,
            returned: None,
            exchange: None,
            approval: None,
            unsettled: None,
            licence: None,
            returns_only: false,
            promotions: Vec::new(),
            due_by_tender: Vec::new(),
            message: None,
        }
    }

    fn lay_over(&self, view: &TillView) -> TillView {
        let mut view = view.clone();
        view.licence = self.licence.as_ref().and_then(LeaseClient::notice).map(Box::new);
        view.message = self.told.borrow().clone().filter(|(_, until)| Instant::now() < *until).map(|(text, _)| text);
        if let Some(line) = &self.line {
            view.server = StatusLight {
                works: line.connected,
                since: line.since_ms.map(|at_ms| self.clock.local(at_ms)),
                reason: if line.connected { None } else { line.last_error.as_deref().map(Into::into) },
            };
            view.unsent = line.lag;
            view.oldest_unsent = line.oldest_unsent_ms.map(|at_ms| self.clock.local(at_ms));
        }
        view
    }

    fn put_up(&self, view: &TillView) {
        let view = self.lay_over(view);
        self.shown.send_if_modified(|shown| {
            let new = **shown != view;
            if new {
                *shown = Arc::new(view);
            }
            new
        });
    }
}

impl Actor for TerminalWindow {
    type State = WindowState;

    async fn started(&mut self, scope: &Scope<TerminalWindow>) -> Result<(), StartError> {
        if let Ok(view) = self.show.ask_within(LOOK_TIMEOUT, ShowTill).await {
            self.put_up(&view);
        }
        // In its own task, so that a slow line never delays what the till shows.
        let link = self.link.clone();
        let told = scope.me::<Line>();
        scope.spawn(async move {
            let mut ticks = tokio::time::interval(POLL_INTERVAL);
            ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
            loop {
                ticks.tick().await;
                let line = link.ask_within(LOOK_TIMEOUT, Status).await.ok();
                told.ask(Line(line)).await.ok();
            }
        });
        let me = scope.me::<Seen>();
        let mut raw = self.raw.clone();
        scope.spawn(async move {
            while raw.changed().await.is_ok() {
                let seen = raw.borrow_and_update().clone();
                if let Some(view) = seen {
                    // A newer view may replace it in the queue: screens only need the latest one.
                    me.ask(Seen(view)).await.ok();
                }
            }
        });
        Ok(())
    }

    fn observe(&self) -> WindowState {
        WindowState { version: self.shown.borrow().version, screens: self.shown.receiver_count() }
    }
}

impl Handle<Seen> for TerminalWindow {
    async fn handle(&mut self, Seen(view): Seen, _: &Scope<TerminalWindow>) {
        self.put_up(&view);
    }
}

impl Handle<Line> for TerminalWindow {
    async fn handle(&mut self, Line(line): Line, _: &Scope<TerminalWindow>) {
        if let Some(line) = line.as_ref().filter(|line| line.connected || line.is_turned_out()) {
            self.is_turned_out.store(!line.connected, Ordering::Relaxed);
        }
        self.line = line.or_else(|| self.line.take());
        let seen = self.raw.borrow().clone();
        if let Some(view) = seen {
            self.put_up(&view);
        }
    }
}
