//! The simulated printer, used by a client that others wrote.

use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use devices::port::PortAddress;
use emulators::escpos::PrinterHandle;
use emulators::listen::listen_tcp;

#[tokio::test]
#[ignore = "needs python-escpos 3.1: set ESCPOS_PYTHON to a Python that has it"]
async fn python_escpos_prints_a_receipt() {
    let python = std::env::var("ESCPOS_PYTHON").expect("ESCPOS_PYTHON names a Python");
    let printer = PrinterHandle::new();
    let listening = listen_tcp(&printer, "127.0.0.1:0".parse().expect("an address")).await.expect("a link");
    let PortAddress::Tcp { host, port } = listening.address() else { panic!("it listens elsewhere") };
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/escpos_receipt.py");
    let mut client = tokio::process::Command::new(python);
    client.arg(script).arg(host).arg(port.to_string()).stdin(Stdio::null()).kill_on_drop(true);
    let output = tokio::time::timeout(Duration::from_secs(60), client.output()).await;
    let output = output.expect("a receipt takes less").expect("python");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    assert_eq!(String::from_utf8_lossy(&output.stdout).lines().next(), Some("True 2"));
    let paper: Vec<String> = printer.paper().into_iter().filter(|line| !line.is_empty()).collect();
    let expected =
        ["TOTAL 89.90", "Cheese, 1 pc", "[barcode: 4601234567893]", "[QR: t=20261123T1200&s=89.90]", "----8<----"];
    assert_eq!((paper.iter().map(String::as_str).collect::<Vec<_>>(), printer.pulses()), (expected.to_vec(), 1));
}
