//! Google's protobuf library checks both directions against the `.proto` file of Spoleto.Marking.TsPiot.

use std::path::Path;
use std::process::Command;
use std::sync::{Arc, Mutex};

use devices::permits::PermitAnswer;
use devices::port::{self, BytePort, Connector};
use devices::web_client::BODY_BYTES_MAX;
use domain::marking::{UnitStanding, UnitStatus};
use domain::money::Money;
use emulators::http::{self, ParseProgress};
use emulators::permits::{PermitsHandle, SystemMode, UnitState};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::{CODE, driver, read};

/// Passes each request on to the module, and notes the bodies of both directions.
fn recording(module: &PermitsHandle, exchanges: Arc<Mutex<Vec<Value>>>) -> Connector {
    let module = module.connector();
    Arc::new(move || {
        let opening = module();
        let exchanges = exchanges.clone();
        Box::pin(async move {
            let mut device = opening.await?;
            let (host, mut end) = port::memory();
            tokio::spawn(async move {
                let mut sent = Vec::new();
                while matches!(http::read_request(&sent, BODY_BYTES_MAX), ParseProgress::Part) {
                    sent.push(end.read_u8().await.expect("a request"));
                }
                let mut received = Vec::new();
                device.write_all(&sent).await.expect("a link");
                device.read_to_end(&mut received).await.expect("an answer");
                exchanges.lock().expect("a lock").push(exchange(&sent, &received));
                end.write_all(&received).await.expect("a link");
            });
            Ok(Box::new(host) as Box<dyn BytePort>)
        })
    })
}

fn exchange(sent: &[u8], received: &[u8]) -> Value {
    let ParseProgress::Whole(request) = http::read_request(sent, BODY_BYTES_MAX) else { panic!("no request") };
    let response = http::split_response(received).expect("a response");
    let text = |body| String::from_utf8_lossy(body).into_owned();
    json!({ "path": request.path, "request": text(request.body), "answer": text(response.body) })
}

#[tokio::test]
#[ignore = "needs grpcio-tools 1.86 and Spoleto.Marking.TsPiot: set TSPIOT_PYTHON and TSPIOT_SOURCE"]
async fn a_foreign_schema_takes_our_messages_and_we_read_its_answer() {
    let python = std::env::var("TSPIOT_PYTHON").expect("TSPIOT_PYTHON names a Python");
    let source = std::env::var("TSPIOT_SOURCE").expect("TSPIOT_SOURCE names a checkout");
    let module = PermitsHandle::new();
    let exchanges = Arc::default();
    let mut driver = driver(recording(&module, Arc::clone(&exchanges)), module.options());
    driver.registrar().await.expect("an answer");
    for state in [UnitState::ForSale, UnitState::Unknown, UnitState::Expired, UnitState::MinPrice, UnitState::MaxPrice]
    {
        module.set_unit(CODE, state).expect("a code");
        driver.check(CODE).await.expect("an answer");
    }
    module.set_mode(SystemMode::Local);
    driver.check(CODE).await.expect("an answer");

    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("testdata/tspiot_schema.py");
    let recorded = json!(*exchanges.lock().expect("a lock")).to_string();
    let output = Command::new(python).arg(script).arg(source).arg(recorded).output().expect("python");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));

    let written: Value = serde_json::from_slice(&output.stdout).expect("an answer in JSON");
    let Ok(PermitAnswer::Checked { status, permit }) = read(&written).await else { panic!("{written} is not read") };
    let expected = UnitStatus {
        standing: UnitStanding::ForSale,
        expires: "2027-03-01T00:00:00Z".parse().ok(),
        price_min: Some(Money::from_minor(13_500)),
        price_max: Some(Money::from_minor(18_500)),
    };
    assert_eq!((status, permit.request.as_str(), permit.timestamp), (expected, "request-1", 1_767_225_600_000));
}
