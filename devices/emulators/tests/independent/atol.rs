//! The tasks that our ATOL driver sends, validated by ATOL's own driver.

use std::path::Path;
use std::process::Stdio;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use chrono::NaiveDate;
use devices::fiscal::atol::{Atol, TIME_ZONE};
use devices::fiscal::{
    FiscalDevice, FiscalKind, FiscalLine, FiscalPayments, FiscalReceipt, FiscalSettings, FiscalSubject, LineDetails,
    LineMark, MarkedUnit, PaymentMethod,
};
use devices::port::{self, BytePort, Connector};
use domain::money::Money;
use domain::quantity::{Quantity, Unit};
use domain::receipt::fiscal::{Buyer, CorrectionBasis, SalePermit};
use domain::vat::VatRate;
use emulators::atol::{AtolHandle, EmulatorSettings};
use emulators::http::{self, ParseProgress};
use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};

const REQUEST_BYTES_MAX: usize = 1 << 16;

/// A way to the emulator on which every task is noted.
fn recording(inner: Connector, tasks: Arc<Mutex<Vec<Value>>>) -> Connector {
    Arc::new(move || {
        let inner = inner.clone();
        let tasks = tasks.clone();
        let (host, mut wire) = port::memory();
        tokio::spawn(async move {
            let mut bytes = Vec::new();
            while http::read_request(&bytes, REQUEST_BYTES_MAX) == ParseProgress::Part {
                assert_ne!(wire.read_buf(&mut bytes).await.expect("a request"), 0);
            }
            if let ParseProgress::Whole(request) = http::read_request(&bytes, REQUEST_BYTES_MAX)
                && let Ok(body) = serde_json::from_slice::<Value>(request.body)
            {
                tasks.lock().expect("the tasks").extend(body["request"].as_array().expect("a list").clone());
            }
            let mut device = inner().await.expect("a port");
            device.write_all(&bytes).await.expect("it listens");
            tokio::io::copy(&mut device, &mut wire).await.expect("it answers");
        });
        Box::pin(async move { Ok(Box::new(host) as Box<dyn BytePort>) })
    })
}

fn line(subject: FiscalSubject, method: PaymentMethod, percent: u32) -> FiscalLine {
    FiscalLine {
        name: "Товар".to_owned(),
        quantity: Quantity::ONE,
        unit: Unit::Piece,
        price: Money::from_minor(100),
        amount: Money::from_minor(100),
        vat: VatRate::percent(percent),
        details: LineDetails { subject, method, ..LineDetails::default() },
    }
}

/// A receipt with every value that the driver can write.
fn full_receipt() -> FiscalReceipt {
    let mut lines = vec![
        FiscalLine { unit: Unit::Kilogram, ..line(FiscalSubject::Goods, PaymentMethod::Full, 10) },
        line(FiscalSubject::ExciseGoods, PaymentMethod::Full, 22),
        line(FiscalSubject::ExciseGoods, PaymentMethod::PartlyOnCredit, 5),
        line(FiscalSubject::Service, PaymentMethod::OnCredit, 7),
    ];
    lines.extend([0, 5, 7, 10, 20, 22].map(|percent| line(FiscalSubject::Payment, PaymentMethod::Advance, percent)));
    let permit = SalePermit { request: "b2a0e9b7".to_owned(), timestamp: 1_795_750_000_000, offline: None };
    let mark = |line| LineMark {
        line,
        code: format!("010460123456789321{line}\u{1d}938p9E"),
        permission: Some(permit.clone()),
    };
    let part = Money::from_minor(250);
    FiscalReceipt {
        operator: "Иванова".to_owned(),
        operator_tax_number: Some("500100732259".to_owned()),
        lines,
        marks: vec![mark(0), mark(1)],
        payments: FiscalPayments { cash: part, electronic: part, prepaid: part, credit: part },
        buyer: Buyer {
            contact: "+79160001122".into(), name: "ООО Ромашка".into(), tax_number: "7707083893".into()
        },
        ..FiscalReceipt::default()
    }
}

async fn tasks_of_a_day() -> Vec<Value> {
    let emulator = AtolHandle::new(EmulatorSettings::default());
    let tasks = Arc::new(Mutex::new(Vec::new()));
    let mut settings = FiscalSettings::default();
    settings.access.options = settings.access.options.with(TIME_ZONE, "2");
    let mut driver = Atol::new(recording(emulator.connector(), tasks.clone())).with_settings(settings);

    let sale = full_receipt();
    let cheese = MarkedUnit { code: sale.marks[0].code.clone(), quantity: Quantity::ONE, unit: Unit::Kilogram };
    let free = FiscalLine { amount: Money::ZERO, ..line(FiscalSubject::Goods, PaymentMethod::Full, 22) };
    let basis = CorrectionBasis { date: NaiveDate::from_ymd_opt(2026, 2, 27).expect("a day"), order: "7".to_owned() };
    driver.open_shift("Иванова").await.expect("a shift");
    driver.check_mark(FiscalKind::Sale, &cheese).await.expect("a check");
    for receipt in [
        sale.clone(),
        FiscalReceipt { kind: FiscalKind::Return, ..sale.clone() },
        FiscalReceipt { lines: vec![free], ..FiscalReceipt::default() },
        FiscalReceipt { correction: Some(basis), ..sale },
    ] {
        driver.register(&receipt).await.expect("a receipt");
    }
    driver.cash_in(Money::from_minor(100)).await.expect("cash in");
    driver.close_shift("Иванова").await.expect("a Z report");
    tasks.lock().expect("the tasks").clone()
}

async fn verdicts(tasks: &[String]) -> Vec<String> {
    let library = std::env::var("ATOL_LIBRARY").expect("ATOL_LIBRARY names libfptr10.so");
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/atol_validate.py");
    // The library writes its logs into the home folder.
    let home = tempfile::tempdir().expect("a folder");
    let mut command = tokio::process::Command::new("python3");
    command.arg(script).arg(library).env("HOME", home.path());
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true).spawn().expect("python");
    child.stdin.take().expect("it is piped").write_all(tasks.join("\n").as_bytes()).await.expect("it listens");
    let output = tokio::time::timeout(Duration::from_secs(60), child.wait_with_output()).await;
    let output = output.expect("it takes less").expect("python");
    String::from_utf8_lossy(&output.stdout).lines().map(str::to_owned).collect()
}

#[tokio::test]
#[ignore = "needs ATOL's driver 10.10.8: set ATOL_LIBRARY to its libfptr10.so"]
async fn the_makers_driver_accepts_our_tasks() {
    // The maker has no validator for tasks without parameters, and validates a correction only with a device. So a
    // correction is shown to it as a sale, and its own three fields go unseen.
    let with_parameters =
        tasks_of_a_day().await.into_iter().filter(|task| task.as_object().is_some_and(|task| task.len() > 1));
    let tasks: Vec<String> = with_parameters.map(|task| task.to_string().replace("sellCorrection", "sell")).collect();
    assert_eq!(verdicts(&tasks).await, ["valid"; 9], "{tasks:#?}");

    // It does look at the fields that matter here.
    let sale = tasks.iter().find(|task| task.contains("vat122")).expect("the sale");
    let values = ["vat122", "exciseWithMarking", "itemDryForSale", "partialPayment", "2023.11.21"];
    let verdicts = verdicts(&values.map(|value| sale.replace(value, "wrong"))).await;
    assert!(verdicts.len() == values.len() && verdicts.iter().all(|said| said.contains("(wrong)")), "{verdicts:#?}");
}
