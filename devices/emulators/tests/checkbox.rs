//! The Checkbox driver against its emulator, in both editions.

use std::sync::Arc;

use chrono::TimeDelta;
use devices::access::DeviceAccess;
use devices::fiscal::checkbox::{Checkbox, Edition};
use devices::fiscal::{FiscalDevice, FiscalLine, FiscalPayments, FiscalReceipt, LineDetails, ReceiptLookup};
use domain::money::Money;
use domain::quantity::Quantity;
use emulators::EmulatorSettings;
use emulators::checkbox::{self, CheckboxHandle, CheckboxKind};
use tempfile::TempDir;
use uuid::Uuid;

use line::Line;

mod foreign;
mod line;
mod losses;
mod offline;
mod recorded;
mod trade;

const EDITIONS: [Edition; 2] = [Edition::Cloud, Edition::Kasa];

/// What outlives a driver.
struct Bench {
    edition: Edition,
    service: CheckboxHandle,
    line: Line,
    folder: TempDir,
}

impl Bench {
    fn new(edition: Edition) -> Bench {
        let service = CheckboxHandle::new(EmulatorSettings::default());
        service.limit_codes(10);
        // Hundreds of benches each wait for their files to be synced, which takes no time in memory.
        let folder = TempDir::new_in("/dev/shm").or_else(|_| TempDir::new()).expect("a folder");
        Bench { edition, service, line: Line::default(), folder }
    }

    fn access(&self) -> DeviceAccess {
        DeviceAccess { host: String::new(), options: checkbox::options(), folder: Some(self.folder.path().join("own")) }
    }

    fn driver(&self) -> Checkbox {
        self.driver_with(self.access())
    }

    fn driver_with(&self, access: DeviceAccess) -> Checkbox {
        let service = self.service.clone();
        Checkbox::new(self.edition, self.line.to(self.service.connector()), access, Arc::new(move || service.now()))
    }

    async fn opened(&self) -> Checkbox {
        let mut driver = self.driver();
        driver.open_shift("").await.expect("a shift");
        driver
    }

    async fn cut(&self, driver: &mut Checkbox) {
        self.line.set_cut(true);
        driver.state().await.expect("it works offline");
    }

    /// The line works again, and the idle till asks for the state.
    async fn mend(&self, driver: &mut Checkbox) {
        self.line.set_cut(false);
        self.service.advance(TimeDelta::minutes(3));
        driver.state().await.expect("a state");
    }

    fn kinds(&self) -> Vec<CheckboxKind> {
        self.service.documents().iter().map(|document| document.kind).collect()
    }
}

fn is_found(search: &ReceiptLookup) -> bool {
    matches!(search, ReceiptLookup::Found(_))
}

fn money(text: &str) -> Money {
    text.parse().expect(text)
}

fn piece(name: &str, price: &str) -> FiscalLine {
    FiscalLine {
        name: name.to_owned(),
        quantity: Quantity::ONE,
        unit: Default::default(),
        price: money(price),
        amount: money(price),
        vat: "20".parse().expect("a rate"),
        details: LineDetails { code: "17".to_owned(), ..LineDetails::default() },
    }
}

fn for_cash(lines: Vec<FiscalLine>) -> FiscalReceipt {
    let payments = FiscalPayments { cash: lines.iter().map(|line| line.amount).sum(), ..FiscalPayments::default() };
    FiscalReceipt { uid: Uuid::now_v7(), lines, payments, ..FiscalReceipt::default() }
}

fn sale(price: &str) -> FiscalReceipt {
    for_cash(vec![piece("Хліб", price)])
}
