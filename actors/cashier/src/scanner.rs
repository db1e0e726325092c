//! A scanner with its own line: each code that it reads goes to the cashier's screen, like a burst of keys.
//!
//! Owns only the line; a restart reopens it. A missing scanner does not stop anybody: codes can be typed meanwhile, and
//! the scanner reconnects on its own.
//!
//! Must never: show scanned data in its state or in the log. It may be a card.

use actix::Message;
use devices::port::Connector;
use devices::scanner::WedgeSettings;
use devices::scanner::line::{LineScanner, ScannerEvent};
use futures_util::future::BoxFuture;
use runtime::actor::{Actor, Handle, Scope};
use runtime::reference::ActorRef;
use runtime::spec::StartError;
use serde::Serialize;

use crate::Scanned;

/// Tells where the scanner is, which may change while the till runs.
pub trait ScannerSource {
    /// Returns `None` while the till has no scanner.
    fn connector(&mut self) -> Option<Connector>;
    /// Waits until the line must be opened anew.
    fn changed(&mut self) -> BoxFuture<'_, ()>;
}

impl ScannerSource for Connector {
    fn connector(&mut self) -> Option<Connector> {
        Some(self.clone())
    }

    fn changed(&mut self) -> BoxFuture<'_, ()> {
        Box::pin(std::future::pending())
    }
}

pub struct Scanner {
    /// The listening task takes it at the start.
    source: Option<Box<dyn ScannerSource>>,
    settings: WedgeSettings,
    screen: ActorRef<Scanned>,
    state: ScannerState,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct ScannerState {
    pub scans: u64,
    pub failure: Option<String>,
}

/// The scanner has read something. Sender: its own task. Answer: none. Repeat: no, an item would be sold twice.
#[derive(Clone, Debug, Message)]
#[rtype(result = "()")]
struct Said(ScannerEvent);

impl Scanner {
    pub fn new(source: impl ScannerSource + 'static, settings: WedgeSettings, screen: ActorRef<Scanned>) -> Scanner {
        Scanner { source: Some(Box::new(source)), settings, screen, state: ScannerState::default() }
    }
}

/// Never ends.
async fn listen(line: Option<LineScanner>, scanner: &ActorRef<Said>) {
    let Some(mut line) = line else { return std::future::pending().await };
    loop {
        scanner.ask(Said(line.next().await)).await.ok();
    }
}

impl Actor for Scanner {
    type State = ScannerState;

    async fn started(&mut self, scope: &Scope<Scanner>) -> Result<(), StartError> {
        let Some(mut source) = self.source.take() else { return Ok(()) };
        let settings = self.settings.clone();
        let me = scope.me::<Said>();
        scope.spawn(async move {
            loop {
                let line = source.connector().map(|connector| LineScanner::new(connector, settings.clone()));
                tokio::select! {
                    () = source.changed() => {}
                    () = listen(line, &me) => {}
                }
            }
        });
        Ok(())
    }

    fn observe(&self) -> ScannerState {
        self.state.clone()
    }
}

impl Handle<Said> for Scanner {
    async fn handle(&mut self, Said(event): Said, _: &Scope<Scanner>) {
        match event {
            ScannerEvent::Scan(data) => {
                self.state.scans += 1;
                // While the screen restarts, the scan waits in its mailbox. If that is full, it becomes a dead letter.
                self.screen.tell(Scanned(data)).ok();
            }
            ScannerEvent::Lost { reason } => {
                tracing::warn!(reason, "the scanner is not there");
                self.state.failure = Some(reason);
            }
            ScannerEvent::Back => {
                tracing::info!("the scanner is back");
                self.state.failure = None;
            }
        }
    }
}
