//! The screen as a supervised actor: keys, scans and views in, commands and frames out.
//!
//! It owns only the terminal and half-typed input. After a restart it reopens the terminal and shows the till's current
//! receipt. Inputs wait in one bounded queue, and each command is answered before the next input is handled. Only Esc
//! skips the queue, while a payment terminal is busy.

mod finding;
mod session;

use std::cell::{Cell, RefCell};
use std::io;
use std::pin::Pin;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Instant;

use actix::Message;
use crossterm::event::{Event, EventStream, KeyEvent};
use devices::scanner::WedgeSettings;
use devices::terminal::CancelSignal;
use futures_util::future::BoxFuture;
use futures_util::stream::{self, Stream, StreamExt};
use messages::v1::catalogue::Item;
use messages::v1::settings::{CashRules, EntryLimits, KeyBindings, QuickKeys};
use messages::v1::till::TillCommand;
use messages::v1::view::TillView;
use restaurant::tree::TillDesk;
use runtime::actor::{Actor, Handle, Scope};
use runtime::clock::Clock;
use runtime::reference::ActorRef;
use runtime::spec::{ChildSpec, StartError};
use serde::Serialize;
use tickets::office::BoxOfficeHandle;
use till::TellEnds;
use tokio::sync::{Mutex, mpsc, watch};

use super::display::{Console, ScreenOutput, TimedKey};
use super::texts::Language;
use session::ScreenSession;

/// Capacity of the scan channel from the mailbox to the session, which drains it at once.
const SCANS_MAX: usize = 16;

/// Longer than any code.
const EVENTS_AT_ONCE_MAX: usize = 512;

/// Finds goods by a text.
pub type GoodsFinder = Arc<dyn Fn(String) -> BoxFuture<'static, Vec<Item>> + Send + Sync>;
/// Returns the current value of a settings section; polled about once a second.
pub type SettingSource<S> = Arc<dyn Fn() -> S + Send + Sync>;

/// The screen's settings, and what it uses besides the till.
#[derive(Clone)]
pub struct ScreenOptions {
    pub language: Language,
    /// For a screen whose language may change while it runs.
    pub language_now: Option<SettingSource<Language>>,
    pub scanner: WedgeSettings,
    /// The till's own.
    pub clock: Clock,
    /// Rung when the cashier wants the payment terminal to stop.
    pub cancel: CancelSignal,
    /// Finds goods by a part of their name or the beginning of their code. None: there is no search.
    pub finder: Option<GoodsFinder>,
    /// Finds the goods that a whole code means. None: no code is known.
    pub look_up: Option<GoodsFinder>,
    pub limits: SettingSource<EntryLimits>,
    pub bindings: SettingSource<KeyBindings>,
    pub quick_keys: SettingSource<QuickKeys>,
    pub cash: SettingSource<CashRules>,
    /// Why the till cannot start; none while it can.
    pub trouble: Option<watch::Receiver<Option<String>>>,
    /// In a restaurant, what the waiter's screen works with.
    pub desk: Option<TillDesk>,
    /// That screen works by order numbers even if there are tables.
    pub is_counter: bool,
    /// The store's server runs in this process, and stops when the cashier leaves.
    pub has_server: bool,
    /// At a venue, what the box office's screen works with, and how it has the till print tickets.
    pub office: Option<(BoxOfficeHandle, ActorRef<TellEnds>)>,
}

impl Default for ScreenOptions {
    fn default() -> ScreenOptions {
        ScreenOptions {
            language: Language::default(),
            language_now: None,
            scanner: WedgeSettings::default(),
            clock: Clock::system(),
            cancel: CancelSignal::default(),
            finder: None,
            look_up: None,
            limits: Arc::new(EntryLimits::default),
            bindings: Arc::new(KeyBindings::default),
            quick_keys: Arc::new(QuickKeys::default),
            cash: Arc::new(CashRules::default),
            trouble: None,
            desk: None,
            is_counter: false,
            has_server: false,
            office: None,
        }
    }
}

/// The screen's connections.
#[derive(Clone)]
struct ScreenPorts {
    till: ActorRef<TillCommand>,
    views: watch::Receiver<Arc<TillView>>,
    /// Set to true when the cashier leaves.
    quit: watch::Sender<bool>,
    options: ScreenOptions,
}

/// An event from the terminal or from a separate scanner.
#[derive(Clone, Debug)]
enum InputEvent {
    Key(KeyEvent, Instant),
    Scan(String),
    Resized,
}

type InputStream = Pin<Box<dyn Stream<Item = io::Result<InputEvent>>>>;

/// A code from a scanner that is not a keyboard wedge. Sender: [`crate::scanner`]. Answer: none. Repeat: no, it would
/// be a second scan.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
pub struct Scanned(pub String);

pub struct CashierScreen {
    session: Option<ScreenSession>,
    scans: mpsc::Sender<String>,
    state: Rc<RefCell<ScreenState>>,
}

/// What monitoring shows of a screen: no goods and no money.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ScreenState {
    pub language: Language,
    pub inputs_waiting: usize,
    pub commands_sent: u64,
    pub refusals_unread: usize,
    pub frames: u64,
    /// The time from sending a scan to the till until its line is on the screen.
    pub scan_to_line_us_last: u64,
    pub scan_to_line_us_max: u64,
}

impl CashierScreen {
    /// A screen on the terminal of this process. `quit` becomes true when the cashier asks to leave, or the terminal is
    /// gone.
    pub fn spec(
        path: impl Into<String>,
        till: ActorRef<TillCommand>,
        views: watch::Receiver<Arc<TillView>>,
        options: ScreenOptions,
        quit: watch::Sender<bool>,
    ) -> ChildSpec<CashierScreen> {
        let ports = ScreenPorts { till, views, quit, options };
        let display = || Console::open().map(|console| Box::new(console) as Box<dyn ScreenOutput>);
        CashierScreen::child(path, ports, display, || timed(EventStream::new()))
    }

    /// A screen without a terminal: keys come from a channel, frames go to what `display` makes.
    pub fn headless(
        path: impl Into<String>,
        till: ActorRef<TillCommand>,
        views: watch::Receiver<Arc<TillView>>,
        options: ScreenOptions,
        quit: watch::Sender<bool>,
        keys: mpsc::Receiver<TimedKey>,
        display: impl Fn() -> Box<dyn ScreenOutput> + 'static,
    ) -> ChildSpec<CashierScreen> {
        let ports = ScreenPorts { till, views, quit, options };
        // The channel outlives a crash of the screen: keys pressed meanwhile wait in it.
        let keys = Arc::new(Mutex::new(keys));
        let typed = move || {
            let next = |keys: Arc<Mutex<mpsc::Receiver<TimedKey>>>| async move {
                let (key, at) = keys.lock().await.recv().await?;
                Some((Ok(InputEvent::Key(key, at)), keys))
            };
            stream::unfold(keys.clone(), next).boxed_local()
        };
        CashierScreen::child(path, ports, move || Ok(display()), typed)
    }

    fn child(
        path: impl Into<String>,
        ports: ScreenPorts,
        display: impl Fn() -> io::Result<Box<dyn ScreenOutput>> + 'static,
        keys: impl Fn() -> InputStream + 'static,
    ) -> ChildSpec<CashierScreen> {
        let started_before = Cell::new(false);
        ChildSpec::new(path, "cashier_screen", move || {
            let built = display().map_err(StartError::new).map(|display| {
                let state =
                    Rc::new(RefCell::new(ScreenState { language: ports.options.language, ..ScreenState::default() }));
                let again = started_before.replace(true);
                let (scans, scanned) = mpsc::channel(SCANS_MAX);
                let session = ScreenSession::new(ports.clone(), display, keys(), scanned, state.clone(), again);
                CashierScreen { session: Some(session), scans, state }
            });
            std::future::ready(built)
        })
    }
}

/// Events that wait together get one time, so a stall of this process while it reads them does not split a scan.
fn timed(events: EventStream) -> InputStream {
    let stamp = |waiting: Vec<io::Result<Event>>| {
        let now = Instant::now();
        stream::iter(waiting.into_iter().filter_map(move |event| heard(event, now)))
    };
    events.ready_chunks(EVENTS_AT_ONCE_MAX).flat_map(stamp).boxed_local()
}

/// Keeps key and resize events, and drops the rest.
fn heard(event: io::Result<Event>, at: Instant) -> Option<io::Result<InputEvent>> {
    match event {
        Ok(Event::Key(key)) => Some(Ok(InputEvent::Key(key, at))),
        Ok(Event::Resize(..)) => Some(Ok(InputEvent::Resized)),
        Ok(Event::FocusGained | Event::FocusLost | Event::Mouse(_) | Event::Paste(_)) => None,
        Err(error) => Some(Err(error)),
    }
}

impl Actor for CashierScreen {
    type State = ScreenState;

    async fn started(&mut self, scope: &Scope<CashierScreen>) -> Result<(), StartError> {
        if let Some(session) = self.session.take() {
            scope.spawn(session.run());
        }
        Ok(())
    }

    fn observe(&self) -> ScreenState {
        self.state.borrow().clone()
    }
}

impl Handle<Scanned> for CashierScreen {
    async fn handle(&mut self, Scanned(data): Scanned, _: &Scope<CashierScreen>) {
        // A session that has ended takes no scans: the cashier left.
        self.scans.send(data).await.ok();
    }
}
