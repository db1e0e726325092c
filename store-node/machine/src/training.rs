//! Where a till trains: with emulated devices in this process, and a folder that is emptied.

use std::path::Path;
use std::sync::Arc;

use devices::fiscal::FiscalDevice;
use devices::fiscal::shtrih::Shtrih;
use devices::terminal::PaymentTerminal;
use devices::terminal::zvt::Zvt;
use emulators::shtrih::{EmulatorHandle, EmulatorSettings};
use emulators::zvt::{TerminalHandle, TerminalSettings};
use till::{Peripherals, PrinterFactory, TerminalFactory, TrainingGround};

/// Each training starts with a new fiscal device. The paper is real, if the till has a printer.
pub fn training_setup(till_folder: &Path, printer: Option<PrinterFactory>) -> TrainingGround {
    TrainingGround {
        folder: till_folder.join("training"),
        device: Arc::new(|| {
            let emulator = EmulatorHandle::new(EmulatorSettings::default());
            Box::new(Shtrih::new(emulator.connector())) as Box<dyn FiscalDevice>
        }),
        counter: Arc::new(Peripherals {
            card_terminal: Some(terminal(TerminalHandle::new(TerminalSettings::default()))),
            qr_terminal: Some(terminal(TerminalHandle::new(TerminalSettings::default()))),
            printer,
            ..Peripherals::default()
        }),
    }
}

/// The driver of an emulated terminal.
fn terminal(handle: TerminalHandle) -> TerminalFactory {
    Arc::new(move || Box::new(Zvt::new(handle.connector())) as Box<dyn PaymentTerminal>)
}
