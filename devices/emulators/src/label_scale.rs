//! Simulators of label-printing scales: one handle, whatever protocol the scale speaks.
//!
//! A simulated scale keeps its articles as the bytes that the protocol brought, so it can only print what was really
//! sent. Many live in one process: a scale is its memory and, for each address it listens on, one task.
//!
//! Files: `model` is what every scale has, `listen` moves the bytes, `control` is the control port for other processes.
//! Each protocol has a file that runs its commands.

use std::fmt::Debug;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use chrono::{Local, NaiveDateTime};
use devices::frames::FrameDecoder;
use devices::label_scale::{self, BarcodeValue, LabelScaleProtocol, ScaleItem, ScaleTotal, ScaleTransport};
use domain::quantity::Quantity;
use tokio::sync::watch;

use crate::fault::{InjectedFault, LostHalf};

pub(crate) use model::EmulatedScaleState;
pub use model::{EmulatedLabel, LabelScaleSettings, NotWeighed};

mod cas_cl5000;
mod control;
mod listen;
mod massak_vpm;
mod mertech;
mod model;
mod shtrih_print;

/// A protocol chosen at compile time. Other callers take one from the list of protocols.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LabelScaleKind {
    ShtrihPrint,
    MassakVpm,
    CasCl5000,
    Mertech,
}

/// A handle for controlling and inspecting a simulated label scale. Clones share the device.
#[derive(Clone, Debug)]
pub struct LabelScaleHandle {
    shared: Arc<Shared>,
    /// The transport of the connections that this handle serves.
    transport: ScaleTransport,
}

#[derive(Debug)]
struct Shared {
    device: Mutex<Device>,
    /// Incremented to drop all connections.
    cut: watch::Sender<u64>,
}

#[derive(Debug)]
struct Device {
    model: EmulatedScaleState,
    scale: Box<dyn ScaleFrontEnd>,
}

/// The protocol-specific part of a simulated scale.
pub(crate) trait ScaleFrontEnd: Debug + Send {
    fn item(&self, plu: u32) -> Option<ScaleItem>;

    fn plus(&self) -> Vec<u32>;

    /// What this article's barcode encodes; `None` if the layout is not simulated. On most scales this is set by hand.
    fn barcode_value(&self, _item: &ScaleItem, model: &EmulatedScaleState) -> Option<BarcodeValue> {
        Some(model.settings.barcode_value)
    }

    /// Take bytes of one host and append the answers.
    fn receive(&mut self, host: &mut HostConnection, model: &mut EmulatedScaleState, bytes: &[u8], out: &mut Vec<u8>);
}

/// The state of one host's connection.
pub(crate) struct HostConnection {
    pub(crate) transport: ScaleTransport,
    /// The sender's address, when hosts share a socket.
    pub(crate) peer: Option<SocketAddr>,
    /// On a serial line: an answer that was not acknowledged.
    pub(crate) unacknowledged: Option<Vec<u8>>,
    /// A partly received frame.
    partial_frame: Vec<u8>,
}

impl HostConnection {
    fn new(transport: ScaleTransport, peer: Option<SocketAddr>) -> HostConnection {
        HostConnection { transport, peer, unacknowledged: None, partial_frame: Vec::new() }
    }

    /// Decode the complete frames received so far.
    pub(crate) fn frames<I>(&mut self, mut decoder: FrameDecoder<I>, bytes: &[u8]) -> Vec<I> {
        decoder.feed(&self.partial_frame);
        decoder.feed(bytes);
        let decoded = std::iter::from_fn(|| decoder.next_item()).collect();
        self.partial_frame = decoder.rest().to_vec();
        decoded
    }
}

impl LabelScaleHandle {
    pub fn new(kind: LabelScaleKind, settings: LabelScaleSettings) -> LabelScaleHandle {
        let name = match kind {
            LabelScaleKind::ShtrihPrint => "shtrih-print",
            LabelScaleKind::MassakVpm => "massak-vpm",
            LabelScaleKind::CasCl5000 => "cas-cl5000",
            LabelScaleKind::Mertech => "mertech",
        };
        LabelScaleHandle::for_protocol(label_scale::find(name).expect("it is in the list"), settings)
    }

    pub fn for_protocol(protocol: &LabelScaleProtocol, settings: LabelScaleSettings) -> LabelScaleHandle {
        let device = Mutex::new(Device { model: EmulatedScaleState::new(settings), scale: front_end(protocol) });
        LabelScaleHandle {
            shared: Arc::new(Shared { device, cut: watch::Sender::new(0) }),
            transport: ScaleTransport::Tcp,
        }
    }

    pub fn set_fault(&self, fault: InjectedFault) {
        self.device().model.fault = fault;
    }

    pub fn fault(&self) -> InjectedFault {
        self.device().model.fault
    }

    /// Whether somebody is in the menu of the scale.
    pub fn set_busy(&self, is_busy: bool) {
        self.device().model.is_busy = is_busy;
    }

    /// Select an article at the keypad, or clear the selection.
    pub fn select(&self, plu: Option<u32>) {
        self.device().model.selected = plu;
    }

    /// Put this much on the platform, in kilograms, in place of what was there.
    pub fn put(&self, weight: Quantity) {
        self.device().model.grams = i16::try_from(weight.thousandths()).unwrap_or(i16::MAX);
    }

    /// Select an article, weigh or count it, and take the label.
    pub fn weigh(&self, plu: u32, quantity: Quantity) -> Result<EmulatedLabel, NotWeighed> {
        let mut device = self.device();
        let item = device.scale.item(plu).ok_or(NotWeighed::NoPlu { plu })?;
        let value = device.scale.barcode_value(&item, &device.model).ok_or(NotWeighed::Layout)?;
        device.model.print(item, quantity, value)
    }

    /// Every article in memory, in the order of their PLU, as the scale would print it.
    pub fn items(&self) -> Vec<ScaleItem> {
        let device = self.device();
        device.scale.plus().into_iter().filter_map(|plu| device.scale.item(plu)).collect()
    }

    /// Articles in memory.
    pub fn count(&self) -> usize {
        self.device().scale.plus().len()
    }

    /// The last printed label as SVG.
    pub fn last_label(&self) -> Option<String> {
        let device = self.device();
        device.model.labels.back().map(|label| label.svg(&device.model.settings.shop))
    }

    /// The last ten thousand printed labels.
    pub fn labels(&self) -> Vec<EmulatedLabel> {
        self.device().model.labels.iter().cloned().collect()
    }

    pub fn totals(&self) -> Vec<ScaleTotal> {
        self.device().model.totals.values().copied().collect()
    }

    /// Pairs of key and PLU.
    pub fn hot_keys(&self) -> Vec<(u16, u32)> {
        self.device().model.hot_keys.iter().map(|(key, plu)| (*key, *plu)).collect()
    }

    pub fn clock(&self) -> NaiveDateTime {
        self.device().model.clock()
    }

    /// Cut every link, as a pulled cable does.
    pub fn cut_links(&self) {
        self.shared.cut.send_modify(|cuts| *cuts += 1);
    }

    fn device(&self) -> MutexGuard<'_, Device> {
        // Ignore poisoning: a panic in a command fails its own test, and the device should keep running.
        let mut device = self.shared.device.lock().unwrap_or_else(PoisonError::into_inner);
        device.model.now = Local::now().naive_local();
        device.model.instant = Instant::now();
        device
    }

    /// Process input and append the reply to `out`. Returns how long to delay the reply.
    fn feed(&self, host: &mut HostConnection, bytes: &[u8], out: &mut Vec<u8>) -> Duration {
        let mut device = self.device();
        let Device { model, scale } = &mut *device;
        model.request_count = model.request_count.wrapping_add(1);
        let lost = model.fault.lost_half(model.request_count);
        if model.fault == InjectedFault::Offline || lost == Some(LostHalf::Request) {
            return Duration::ZERO;
        }

        model.committed = false;
        scale.receive(host, model, bytes, out);
        match model.fault {
            InjectedFault::NoAnswerAfterCommit if model.committed => {
                model.fault = InjectedFault::None;
                out.clear();
            }
            InjectedFault::Loses(_) if lost == Some(LostHalf::Answer) => out.clear(),
            InjectedFault::Garbage => out.iter_mut().for_each(|byte| *byte = !*byte),
            InjectedFault::Slow(delay) => return delay,
            _ => {}
        }
        Duration::ZERO
    }
}

/// Creates the protocol-specific part of a simulated scale.
fn front_end(protocol: &LabelScaleProtocol) -> Box<dyn ScaleFrontEnd> {
    match protocol.name {
        "shtrih-print" | "shtrih-print-serial" => Box::new(shtrih_print::EmulatedShtrihPrint::default()),
        "massak-vpm" => Box::new(massak_vpm::EmulatedMassak::default()),
        "mertech" => Box::new(mertech::EmulatedMertech::default()),
        "cas-cl5000" => Box::new(cas_cl5000::EmulatedCas::default()),
        name => unreachable!("the label scale protocol {name} has no emulator"),
    }
}
