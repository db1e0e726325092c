//! The shell of a simulated terminal that speaks HTTP: its links, its memory file and its control port.

use std::fs::File;
use std::io;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use devices::access::DeviceOptions;
use devices::port::{BytePort, Connector};
use devices::terminal::TerminalTotals;
use domain::country::currency_code;
use domain::money::Money;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::bank::{BankLedger, Cardholder, Charge};
use crate::control::{self, ControlError, Controllable, set_fault};
use crate::fault::InjectedFault;
use crate::http::DeviceRequest;
use crate::listen::{self, Emulated};
use crate::terminal::SimulatedTerminal;
use crate::{journal, web_server};

/// A link that waits for a customer looks this often whether the payment has ended.
const POLL_PAUSE: Duration = Duration::from_millis(50);
/// A bank gives this code for a card without money.
const NO_FUNDS: u8 = 51;

/// What every such terminal has.
pub(crate) struct WebTerminalState<E> {
    pub(crate) ledger: BankLedger,
    pub(crate) fault: InjectedFault,
    /// It is the letters of ISO 4217.
    pub(crate) currency: &'static str,
    unsaved: Vec<E>,
}

impl<E> WebTerminalState<E> {
    /// Returns when a customer who is asked now has paid, or `None` if nobody comes.
    pub(crate) fn customer_done_at(&self, now: Instant) -> Option<Instant> {
        match self.fault {
            InjectedFault::Hang => None,
            InjectedFault::Slow(delay) => Some(now + delay),
            _ => Some(now),
        }
    }

    /// Returns the code with which the bank declines. It approves a part of `whole` only if the till allows that.
    pub(crate) fn decline_code(&self, whole: Option<Money>) -> Option<u8> {
        match (self.fault, self.ledger.cardholder, whole) {
            (InjectedFault::Refuse(code), ..) => Some(code),
            (_, Cardholder::Has(balance), Some(whole)) if balance < whole => Some(NO_FUNDS),
            _ => None,
        }
    }
}

pub(crate) enum WebReply {
    Now(Vec<u8>),
    /// The answer comes when the operation with this name has ended.
    After(String),
}

/// The protocol of one terminal.
pub(crate) trait WebTerminalMachine: Send + Sized + 'static {
    /// A change that outlives a restart.
    type Event: Clone + Serialize + DeserializeOwned + Send;

    fn new(state: WebTerminalState<Self::Event>) -> Self;
    fn options() -> DeviceOptions;
    fn state(&mut self) -> &mut WebTerminalState<Self::Event>;
    fn apply(&mut self, event: Self::Event);
    /// Ends an operation whose customer is done.
    fn finish_due(&mut self, now: Instant);
    fn receive(&mut self, request: &DeviceRequest<'_>, now: Instant) -> WebReply;

    /// Returns the answer that [`WebReply::After`] has promised, once there is one.
    fn promised(&self, _: &str) -> Option<Vec<u8>> {
        None
    }

    fn record(&mut self, event: Self::Event) {
        self.state().unsaved.push(event.clone());
        self.apply(event);
    }
}

struct Device<M> {
    machine: M,
    file: Option<File>,
}

/// Clones are the same terminal.
struct Handle<M> {
    device: Arc<Mutex<Device<M>>>,
    /// It is incremented to drop all links.
    cut: watch::Sender<u64>,
}

impl<M> Clone for Handle<M> {
    fn clone(&self) -> Handle<M> {
        Handle { device: self.device.clone(), cut: self.cut.clone() }
    }
}

/// Fails if no country trades in the currency, or if the memory file cannot be read.
pub(crate) fn start<M: WebTerminalMachine>(
    currency: u16,
    memory: Option<&Path>,
) -> io::Result<Box<dyn SimulatedTerminal>> {
    let unknown = || io::Error::new(io::ErrorKind::InvalidInput, format!("the currency {currency} is not known"));
    let currency = currency_code(currency).ok_or_else(unknown)?;
    let ledger = BankLedger::default();
    let mut machine = M::new(WebTerminalState { ledger, fault: InjectedFault::None, currency, unsaved: Vec::new() });
    let file = memory.map(|path| journal::restore(path, |event| machine.apply(event))).transpose()?;
    Ok(Box::new(Handle { device: Arc::new(Mutex::new(Device { machine, file })), cut: watch::Sender::new(0) }))
}

impl<M: WebTerminalMachine> Handle<M> {
    /// Finishes any work that is due, runs `act`, and saves the resulting events.
    fn with<T>(&self, act: impl FnOnce(&mut M) -> T) -> T {
        let mut device = self.device.lock().unwrap_or_else(PoisonError::into_inner);
        let Device { machine, file } = &mut *device;
        machine.finish_due(Instant::now());
        let value = act(machine);
        match file {
            Some(file) => journal::save(file, &mut machine.state().unsaved),
            None => machine.state().unsaved.clear(),
        }
        value
    }

    /// Returns `None` if a fault loses the answer.
    fn receive(&self, request: &DeviceRequest<'_>) -> Option<WebReply> {
        self.with(|machine| {
            let charges_before = machine.state().ledger.charges().len();
            let now = Instant::now();
            let reply = machine.receive(request, now);
            machine.finish_due(now);
            let state = machine.state();
            if state.fault == InjectedFault::NoAnswerAfterCommit && state.ledger.charges().len() > charges_before {
                state.fault = InjectedFault::None;
                return None;
            }
            Some(reply)
        })
    }

    async fn wait_for(&self, operation: &str) -> Vec<u8> {
        loop {
            if let Some(answer) = self.with(|machine| machine.promised(operation)) {
                return answer;
            }
            tokio::time::sleep(POLL_PAUSE).await;
        }
    }

    async fn exchange(&self, port: &mut impl BytePort) {
        let Some(received) = web_server::receive(port).await else { return };
        if self.with(|machine| machine.state().fault) == InjectedFault::Offline {
            return web_server::stay_silent(port).await;
        }
        let reply = match received.parse() {
            Some(request) => self.receive(&request),
            None => Some(WebReply::Now(web_server::json_response("400 Bad Request", &json!({})))),
        };
        let answer = match reply {
            None => return,
            Some(WebReply::Now(answer)) => answer,
            // The operation goes on when the till hangs up.
            Some(WebReply::After(operation)) => tokio::select! {
                biased;
                answer = self.wait_for(&operation) => answer,
                () = web_server::stay_silent(port) => return,
            },
        };
        web_server::respond(port, &answer).await;
    }
}

impl<M: WebTerminalMachine> Emulated for Handle<M> {
    async fn serve(&self, mut port: impl BytePort + 'static) {
        let mut cut = self.cut.subscribe();
        tokio::select! {
            biased;
            _ = cut.changed() => {}
            () = self.exchange(&mut port) => {}
        }
    }
}

impl<M: WebTerminalMachine> Controllable for Handle<M> {
    const WORDS: &'static str = "fault WORD, customer WORDS, charges, totals or cut";
    const SHOWN: &'static [&'static str] = &["charges", "totals"];
    const FAULTS: &'static [&'static str] = &["refuse", "offline", "no_answer_after_commit", "slow", "hang"];

    fn run_control(&self, word: &str, rest: &str) -> Option<Result<Value, ControlError>> {
        Some(match word {
            "fault" => set_fault::<Self>(rest, |fault| self.with(|machine| machine.state().fault = fault)),
            "customer" => control::set(rest, |cardholder| self.expect(cardholder)),
            "charges" => Ok(json!(self.charges())),
            "totals" => Ok(json!(self.totals())),
            "cut" => {
                self.cut.send_modify(|cuts| *cuts += 1);
                Ok(Value::Null)
            }
            _ => return None,
        })
    }
}

impl<M: WebTerminalMachine> SimulatedTerminal for Handle<M> {
    fn connector(&self) -> Connector {
        listen::connector(self)
    }

    fn options(&self) -> DeviceOptions {
        M::options()
    }

    fn expect(&self, cardholder: Cardholder) {
        self.with(|machine| machine.state().ledger.cardholder = cardholder);
    }

    fn charges(&self) -> Vec<Charge> {
        self.with(|machine| machine.state().ledger.charges().to_vec())
    }

    fn totals(&self) -> TerminalTotals {
        self.with(|machine| machine.state().ledger.totals())
    }
}
