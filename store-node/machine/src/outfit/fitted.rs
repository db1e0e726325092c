//! The customer display and the scanner of the outfit in force.

use cashier::scanner::ScannerSource;
use devices::display::{CustomerDisplay, DisplayError};
use devices::port::Connector;
use futures_util::future::BoxFuture;
use tokio::sync::watch;

use super::fitter::ActiveEquipment;

/// The display of the outfit in force, if that has one.
pub(crate) struct FittedDisplay {
    equipment: watch::Receiver<ActiveEquipment>,
    display: Option<Box<dyn CustomerDisplay>>,
}

impl FittedDisplay {
    pub(crate) fn new(mut equipment: watch::Receiver<ActiveEquipment>) -> FittedDisplay {
        equipment.mark_changed();
        FittedDisplay { equipment, display: None }
    }
}

impl CustomerDisplay for FittedDisplay {
    fn show<'a>(&'a mut self, lines: &'a [String; 2]) -> BoxFuture<'a, Result<(), DisplayError>> {
        if self.equipment.has_changed().unwrap_or_default() {
            self.display = self.equipment.borrow_and_update().outfit.display.as_ref().map(|make| make());
        }
        match &mut self.display {
            Some(display) => display.show(lines),
            None => Box::pin(std::future::ready(Ok(()))),
        }
    }
}

/// The scanner of the outfit in force, if that has one.
pub(crate) struct FittedScanner(pub(crate) watch::Receiver<ActiveEquipment>);

impl ScannerSource for FittedScanner {
    fn connector(&mut self) -> Option<Connector> {
        self.0.borrow_and_update().outfit.scanner.clone()
    }

    fn changed(&mut self) -> BoxFuture<'_, ()> {
        Box::pin(async {
            if self.0.changed().await.is_err() {
                std::future::pending().await
            }
        })
    }
}
