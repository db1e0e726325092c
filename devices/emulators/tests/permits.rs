//! The driver of TS PIoT against its simulator, against answers of every shape, and against a schema that others wrote.

mod schema;

use std::sync::Arc;
use std::time::Duration;

use devices::access::{DeviceAccess, DeviceOptions, OptionError};
use devices::permits::{self, ANSWER_TIMEOUT, CLIENT_TOKEN, PermitAnswer, PermitError, PermitService};
use devices::port::{self, BytePort, Connector};
use domain::marking::UnitStanding;
use emulators::control::Controllable;
use emulators::fault::InjectedFault;
use emulators::http;
use emulators::permits::PermitsHandle;
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt;
use tokio::time::Instant;

const CODE: &str = "010460000000008421A1\u{1d}93abcd";

fn driver(connector: Connector, options: DeviceOptions) -> Box<dyn PermitService> {
    permits::driver(connector, DeviceAccess { options, ..DeviceAccess::default() })
}

/// Returns what the driver makes of this body.
async fn read(body: &Value) -> Result<PermitAnswer, PermitError> {
    let mut response = Vec::new();
    http::put_response("200 OK", "application/json", "", body.to_string().as_bytes(), &mut response);
    let connector: Connector = Arc::new(move || {
        let response = response.clone();
        Box::pin(async move {
            let (host, mut end) = port::memory();
            tokio::spawn(async move {
                end.write_all(&response).await.ok();
                tokio::io::copy(&mut end, &mut tokio::io::sink()).await.ok();
            });
            Ok(Box::new(host) as Box<dyn BytePort>)
        })
    });
    driver(connector, PermitsHandle::new().options()).check(CODE).await
}

fn standing(answer: Result<PermitAnswer, PermitError>) -> Option<UnitStanding> {
    match answer {
        Ok(PermitAnswer::Checked { status, .. }) => Some(status.standing),
        _ => None,
    }
}

fn good_entry() -> Value {
    let unit = json!({ "found": true, "verified": true, "utilised": true, "realizable": true });
    json!({ "code": 0, "reqId": "id-1", "reqTimestamp": "1767225600000", "codes": [unit] })
}

#[tokio::test(start_paused = true)]
async fn the_control_port_sets_what_the_module_answers() {
    let module = PermitsHandle::new();
    let mut driver = driver(module.connector(), module.options());
    let control = |word, rest: &str| module.run_control(word, rest).expect("a command");
    assert_eq!(driver.registrar().await.as_deref(), Ok("00106100000001"));
    assert_eq!(standing(driver.check(CODE).await), Some(UnitStanding::ForSale));
    control("unit", "sold 010460000000008421A1~193abcd").expect("a state");
    assert_eq!(standing(driver.check(CODE).await), Some(UnitStanding::Sold));
    control("mode", "local").expect("a mode");
    assert_eq!(standing(driver.check(CODE).await), Some(UnitStanding::ForSale));
    control("mode", "emergency").expect("a mode");
    assert_eq!(driver.check(CODE).await, Ok(PermitAnswer::Emergency));
    assert!(control("unit", "sold 4600000000084").is_err() && control("mode", "off").is_err());
}

#[tokio::test(start_paused = true)]
async fn a_silent_module_is_given_up_in_time_and_asked_again() {
    let module = PermitsHandle::new();
    let mut driver = driver(module.connector(), module.options());
    module.set_fault(InjectedFault::Offline);
    let began = Instant::now();
    assert_eq!(driver.check(CODE).await, Err(PermitError::NoAnswer));
    assert!(began.elapsed() < ANSWER_TIMEOUT + Duration::from_millis(100));
    module.set_fault(InjectedFault::Slow(Duration::from_secs(3)));
    assert_eq!(standing(driver.check(CODE).await), Some(UnitStanding::ForSale));
}

#[tokio::test(start_paused = true)]
async fn a_missing_or_wrong_key_permits_nothing() {
    let module = PermitsHandle::new();
    let unset = driver(module.connector(), DeviceOptions::default()).check(CODE).await;
    assert_eq!(unset, Err(OptionError::Missing("client_id").into()));
    let wrong = driver(module.connector(), module.options().with(CLIENT_TOKEN, "other")).check(CODE).await;
    assert_eq!(wrong, Err(PermitError::Failed(401)));
}

#[tokio::test(start_paused = true)]
async fn both_versions_and_an_emergency_in_the_body_are_read() {
    for listed in [json!([good_entry()]), json!({ "codesResponse": [good_entry()] })] {
        assert_eq!(standing(read(&json!({ "codesResponse": listed })).await), Some(UnitStanding::ForSale));
    }
    assert_eq!(read(&json!({ "code": 203 })).await, Ok(PermitAnswer::Emergency));
}

#[tokio::test(start_paused = true)]
async fn whatever_is_not_a_clear_yes_permits_nothing() {
    for body in [json!(null), json!([]), json!({ "codesResponse": 5 }), json!({ "codesResponse": [{ "codes": [] }] })] {
        assert_eq!(read(&body).await, Err(PermitError::Garbled), "{body}");
    }
    let of_entry = [
        ("code", json!(500)),
        ("reqId", json!("a&Time=1")),
        ("reqId", json!("9".repeat(65))),
        ("reqTimestamp", json!(u64::MAX)),
        ("isCheckedOffline", json!(true)),
    ];
    let of_unit = [
        ("verified", json!(false)),
        ("errorCode", json!(7)),
        ("isBlocked", json!("true")),
        ("sold", json!(1)),
        ("expireDate", json!("soon")),
        ("mrp", json!(i64::MAX)),
        ("smp", json!(-1)),
    ];
    for (holder, changes) in [("", &of_entry[..]), ("/codes/0", &of_unit[..])] {
        for (name, value) in changes {
            let mut entry = good_entry();
            entry.pointer_mut(holder).expect("an object")[name] = value.clone();
            let answer = read(&json!({ "codesResponse": [entry] })).await;
            assert_ne!(standing(answer), Some(UnitStanding::ForSale), "{name}: {value}");
        }
    }
}
