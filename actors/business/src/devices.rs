//! The form for a till's devices, and its test print. The till's page and the first-run wizard both include them.
//!
//! People choose how a device is connected and type a plain address. The record holds what a settings file would.

use std::sync::LazyLock;

use askama::Template;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use futures_util::future::BoxFuture;
use link::enrolment::code::ServerAddress;
use messages::v1::business::{DeviceRecord, TillDevices, TillRecord};
use web::components::icon;
use web::forms::{FormData, choice, text};
use web::texts::{Language, Localizer, Texts};

use crate::controls::FormControl;

static TEXTS: LazyLock<Texts> = web::locales!("devices.ftl");

/// The ways to connect a device, as the form names them. An empty text means that there is no device.
const NETWORK: &str = "network";
const CABLE: &str = "cable";
const SIMULATED: &str = "simulated";

const TCP: &str = "tcp://";
const SERIAL: &str = "serial://";
const USB_PRINTER: &str = "/dev/usb/lp";
const MEMORY: &str = "memory";
const BAUD: &str = "?baud=";
/// One of these follows [`BAUD`] in an address. The last two are the usual settings of Mettler and Massa-K scales.
const SPEEDS: [&str; 8] = ["9600", "4800", "19200", "38400", "57600", "115200", "9600&frame=7e1", "4800&frame=8e1"];
const ADDRESS_CHARS_MAX: usize = 300;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeviceKind {
    Printer,
    CardTerminal,
    Fiscal,
    Scale,
    Scanner,
    Display,
    QrTerminal,
}

impl DeviceKind {
    /// The form shows them in this order.
    const ALL: [DeviceKind; 7] = [
        DeviceKind::Printer,
        DeviceKind::CardTerminal,
        DeviceKind::Fiscal,
        DeviceKind::Scale,
        DeviceKind::Scanner,
        DeviceKind::Display,
        DeviceKind::QrTerminal,
    ];

    /// Its key in a record and in a settings file.
    fn key(self) -> &'static str {
        match self {
            DeviceKind::Printer => "printer",
            DeviceKind::CardTerminal => "card_terminal",
            DeviceKind::Fiscal => "fiscal",
            DeviceKind::Scale => "scale",
            DeviceKind::Scanner => "scanner",
            DeviceKind::Display => "display",
            DeviceKind::QrTerminal => "qr_terminal",
        }
    }

    fn field(self, part: &str) -> String {
        format!("{}.{part}", self.key())
    }

    fn slot(self, devices: &mut TillDevices) -> &mut Option<DeviceRecord> {
        match self {
            DeviceKind::Printer => &mut devices.printer,
            DeviceKind::CardTerminal => &mut devices.card_terminal,
            DeviceKind::Fiscal => &mut devices.fiscal,
            DeviceKind::Scale => &mut devices.scale,
            DeviceKind::Scanner => &mut devices.scanner,
            DeviceKind::Display => &mut devices.display,
            DeviceKind::QrTerminal => &mut devices.qr_terminal,
        }
    }

    fn of(self, devices: &TillDevices) -> Option<DeviceRecord> {
        self.slot(&mut devices.clone()).take()
    }

    /// The port at which such a device listens as it leaves the factory, if makers agree on one.
    fn usual_port(self, protocol: &str) -> Option<u16> {
        match (self, protocol) {
            (DeviceKind::Printer, _) => Some(9100),
            (DeviceKind::CardTerminal | DeviceKind::QrTerminal, _) => Some(20007),
            (DeviceKind::Fiscal, "atol") => Some(16732),
            (DeviceKind::Fiscal, _) => Some(7778),
            (DeviceKind::Scale | DeviceKind::Scanner | DeviceKind::Display, _) => None,
        }
    }

    fn usual_speed(self) -> &'static str {
        if self == DeviceKind::Fiscal { "115200" } else { "9600" }
    }
}

/// Why a node did not carry out an order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderRefused {
    /// A word that chooses a translated text, such as "offline".
    pub code: String,
    /// It is in English.
    pub text: String,
}

impl OrderRefused {
    /// `prefix` and the code name the text. A code without one is told in the node's own words.
    pub(crate) fn message(&self, l10n: &Localizer, prefix: &str) -> String {
        let key = format!("{prefix}-{}", self.code.replace('_', "-"));
        let why = || [("why", self.text.as_str().into())];
        l10n.find_with(&key, why()).unwrap_or_else(|| l10n.tr_with(&format!("{prefix}-other"), why()))
    }
}

/// Gives the head office its knowledge of drivers, and a way to reach a till.
pub trait DevicePorts: Send + Sync + 'static {
    /// The protocols that can be chosen, the usual one first. It is empty if there is no choice.
    fn protocols(&self, kind: DeviceKind) -> Vec<&'static str>;
    /// Whether a till can read this address, and will accept it from a record.
    fn is_usable(&self, address: &str) -> bool;
    /// Waits until the till has the devices of this record, and has it print. It takes a minute at most.
    fn test_print<'a>(&'a self, till: &'a TillRecord, who: &'a str) -> BoxFuture<'a, Result<(), OrderRefused>>;
}

/// One mistake for each device that a till could not use. Its field is the form's, such as "printer.address".
pub fn check_devices(ports: &dyn DevicePorts, devices: &TillDevices) -> Vec<ValidationError> {
    let mut lines = Vec::new();
    let mut mistakes = Vec::new();
    for kind in DeviceKind::ALL {
        let Some(device) = kind.of(devices) else { continue };
        if let Err(invalid) = check_device(ports, kind, &device) {
            mistakes.push(invalid);
            continue;
        }

        let line = device.address.split(BAUD).next().unwrap_or_default().to_owned();
        // A cable leads to one device, but one terminal on the network may take both cards and QR codes.
        if line.contains("/dev/") && lines.contains(&line) {
            mistakes.push(validation_error!(kind.field("address"), "bad-device-shared"));
        } else {
            lines.push(line);
        }
    }
    mistakes
}

fn check_device(ports: &dyn DevicePorts, kind: DeviceKind, device: &DeviceRecord) -> Result<(), ValidationError> {
    let address = device.address.as_str();
    let field = kind.field("address");
    require!(address.len() <= ADDRESS_CHARS_MAX, field, "bad-length", max = ADDRESS_CHARS_MAX);
    if let Some(host) = address.strip_prefix(TCP) {
        require!(ServerAddress::new(host, false).is_ok() && ports.is_usable(address), field, "bad-device-network");
    } else if address == MEMORY {
        require!(kind != DeviceKind::Scanner, kind.field("line"), "bad-device-line");
    } else if kind == DeviceKind::Printer {
        let is_cable = address.starts_with(SERIAL) || address.starts_with(USB_PRINTER);
        require!(is_cable && ports.is_usable(address), field, "bad-printer-cable");
    } else {
        let is_serial = address.starts_with(SERIAL) && !address.contains(USB_PRINTER);
        require!(is_serial && ports.is_usable(address), field, "bad-device-cable");
    }
    if let Some(protocol) = &device.protocol {
        let is_known = ports.protocols(kind).contains(&protocol.as_str());
        require!(is_known, kind.field("protocol"), "bad-device-protocol", given = protocol);
    }
    Ok(())
}

/// The form's values for these devices.
pub fn form_values(devices: &TillDevices) -> FormData {
    let mut form_data = FormData::new();
    for kind in DeviceKind::ALL {
        let device = kind.of(devices);
        let whole = device.as_ref().map_or("", |device| device.address.as_str());
        let (rest, speed) = whole.split_once(BAUD).unwrap_or((whole, kind.usual_speed()));
        let (line, address) = match rest.strip_prefix(TCP) {
            Some(host) => (NETWORK, host),
            None if rest.is_empty() => ("", ""),
            None if rest == MEMORY => (SIMULATED, ""),
            None => (CABLE, rest.trim_start_matches(SERIAL)),
        };
        let protocol = device.as_ref().and_then(|device| device.protocol.as_deref()).unwrap_or_default();
        let parts = [("line", line), ("address", address), ("speed", speed), ("protocol", protocol)];
        form_data.extend(parts.map(|(part, value)| (kind.field(part), value.to_owned())));
    }
    form_data
}

/// The devices that a sent form names, or every mistake in it.
pub fn read(ports: &dyn DevicePorts, sent: &FormData) -> Result<TillDevices, Vec<ValidationError>> {
    let mut devices = TillDevices::default();
    let mut mistakes = Vec::new();
    for kind in DeviceKind::ALL {
        match read_device(kind, sent) {
            Ok(device) => *kind.slot(&mut devices) = device,
            Err(invalid) => mistakes.push(invalid),
        }
    }
    mistakes.extend(check_devices(ports, &devices));
    if mistakes.is_empty() { Ok(devices) } else { Err(mistakes) }
}

fn read_device(kind: DeviceKind, sent: &FormData) -> Result<Option<DeviceRecord>, ValidationError> {
    let part = |name: &str| text(sent, &kind.field(name));
    let typed = part("address");
    let protocol = part("protocol");
    let address = match part("line") {
        "" => return Ok(None),
        SIMULATED => MEMORY.to_owned(),
        NETWORK => {
            let host = typed.trim_start_matches(TCP);
            let has_port = host.contains(':') && !host.ends_with(']');
            match kind.usual_port(protocol) {
                _ if has_port => format!("{TCP}{host}"),
                Some(port) => format!("{TCP}{host}:{port}"),
                None => return Err(validation_error!(kind.field("address"), "bad-device-port")),
            }
        }
        CABLE if typed.starts_with(USB_PRINTER) => typed.to_owned(),
        CABLE => {
            let speed = match part("speed") {
                "" => kind.usual_speed(),
                speed => speed,
            };
            format!("{SERIAL}{typed}{BAUD}{speed}")
        }
        _ => return Err(validation_error!(kind.field("line"), "bad-device-line")),
    };
    Ok(Some(DeviceRecord { address, protocol: (!protocol.is_empty()).then(|| protocol.to_owned()) }))
}

struct DeviceFold {
    kind: DeviceKind,
    title: String,
    /// "Network, 192.168.1.30:9100".
    summary: String,
    note: Option<String>,
    is_open: bool,
    controls: Vec<FormControl>,
}

/// One fold for each device, without a `<form>` around them. Put `{{ devices|safe }}` directly into a card.
#[derive(Template)]
#[template(path = "stores/devices.html")]
pub struct DevicesForm {
    l10n: Localizer,
    folds: Vec<DeviceFold>,
}

impl DevicesForm {
    /// `values` come from [`form_values`] or from the browser, and `mistakes` from [`read`].
    pub fn new(
        ports: &dyn DevicePorts,
        language: Language,
        values: &FormData,
        mistakes: &[ValidationError],
    ) -> DevicesForm {
        let l10n = Localizer::new(&TEXTS, language);
        let folds = DeviceKind::ALL.map(|kind| fold(ports, &l10n, kind, values, mistakes));
        DevicesForm { l10n, folds: folds.into() }
    }

    /// Where the country's law requires a fiscal device, its fold comes first and says so.
    #[must_use]
    pub fn requiring_fiscal(mut self, is_required: bool) -> DevicesForm {
        if is_required {
            self.folds.sort_by_key(|fold| fold.kind != DeviceKind::Fiscal);
            self.folds[0].is_open = true;
            self.folds[0].note = Some(self.l10n.tr("device-fiscal-required"));
        }
        self
    }

    /// Marks the devices that these keys of the till's settings file decide.
    #[must_use]
    pub fn overridden_by(mut self, keys: &[String]) -> DevicesForm {
        for fold in self.folds.iter_mut().filter(|fold| keys.iter().any(|key| key == fold.kind.key())) {
            fold.summary = self.l10n.tr("device-in-file");
            fold.note = Some(self.l10n.tr_with("device-overridden", [("key", fold.kind.key().into())]));
        }
        self
    }

    /// Each control, with its device in its label.
    pub(crate) fn controls(&self) -> impl Iterator<Item = FormControl> {
        self.folds.iter().flat_map(|fold| {
            let named = |control: &FormControl| FormControl {
                label: format!("{}, {}", fold.title, control.label),
                ..control.clone()
            };
            fold.controls.iter().map(named)
        })
    }
}

fn fold(
    ports: &dyn DevicePorts,
    l10n: &Localizer,
    kind: DeviceKind,
    values: &FormData,
    mistakes: &[ValidationError],
) -> DeviceFold {
    let name = kind.key().replace('_', "-");
    let control = |part: &str, class| {
        let label = l10n.tr(&format!("device-{part}"));
        FormControl { class, ..FormControl::new(&kind.field(part), label, values) }.marked(l10n, mistakes)
    };
    let none = l10n.find(&format!("device-{name}-none")).unwrap_or_else(|| l10n.tr("device-none"));
    let ways = [NETWORK, CABLE, SIMULATED].into_iter().filter(|way| kind != DeviceKind::Scanner || *way != SIMULATED);
    let ways = ways.map(|way| choice(way, l10n.tr(&format!("device-line-{way}"))));
    let line = control("line", "device-line").among([choice("", none)].into_iter().chain(ways));
    let hint = if kind == DeviceKind::Printer { "device-printer-hint" } else { "device-address-hint" };
    let address = control("address", "if-wired").hint(l10n.tr(hint));
    let speeds = SPEEDS.map(|speed| choice(speed, speed.replace("&frame=", ", ").to_uppercase()));
    let speed = control("speed", "if-cable").among(speeds);

    let way = line.choices.iter().find(|way| way.value == line.value).map_or("", |way| way.label.as_str());
    let is_wired = [NETWORK, CABLE].contains(&line.value.as_str());
    let summary = if is_wired { format!("{way}, {}", address.value) } else { way.to_owned() };
    let mut controls = vec![line, address, speed];
    let protocols = ports.protocols(kind);
    if let Some(usual) = protocols.first() {
        let mut protocol = control("protocol", "if-present");
        if protocol.value == *usual {
            protocol.value.clear();
        }
        let offer = |name: &&str| {
            let label = l10n.find(&format!("protocol-{name}")).unwrap_or_else(|| (*name).to_owned());
            choice(if name == usual { "" } else { name }, label)
        };
        controls.push(protocol.among(protocols.iter().map(offer)));
    }
    let is_open = kind == DeviceKind::Printer || controls.iter().any(|control| control.error.is_some());
    DeviceFold { kind, title: l10n.tr(&format!("device-{name}")), summary, note: None, is_open, controls }
}

/// A notice that reports the outcome of an action. A template shows it with `{{ outcome|safe }}`.
#[derive(Clone, Debug, Template)]
#[template(path = "stores/outcome.html")]
pub struct OutcomeNotice {
    pub is_good: bool,
    pub text: String,
}

/// Orders a test print on the devices of `till`, which must be saved first, and says what came of it.
pub async fn test_print(ports: &dyn DevicePorts, language: Language, till: &TillRecord, who: &str) -> OutcomeNotice {
    let l10n = Localizer::new(&TEXTS, language);
    let is_simulated = till.devices.printer.as_ref().is_some_and(|printer| printer.address == MEMORY);
    match ports.test_print(till, who).await {
        Ok(()) if is_simulated => OutcomeNotice { is_good: true, text: l10n.tr("print-simulated") },
        Ok(()) => OutcomeNotice { is_good: true, text: l10n.tr("print-done") },
        Err(refused) => OutcomeNotice { is_good: false, text: refused.message(&l10n, "print") },
    }
}

/// A mistake of [`check_devices`] in English, for the API.
pub(crate) fn explain(invalid: &ValidationError) -> String {
    web::forms::explain(&Localizer::new(&TEXTS, Language::En), invalid)
}
