//! Simulator of TS PIoT, the module through which a till asks Russia's marking system about a unit.
//!
//! Every well-formed code is for sale until the simulator is told otherwise. It never learns of a sale by itself: the
//! real system hears of it from the fiscal data operator.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use chrono::Utc;
use data_encoding::BASE64;
use devices::access::DeviceOptions;
use devices::permits::{CLIENT_ID, CLIENT_TOKEN};
use devices::port::{BytePort, Connector};
use domain::barcode::mark::UnitCode;
use serde_json::{Value, json};
use uuid::Uuid;

use crate::control::{self, ControlError, Controllable};
use crate::fault::InjectedFault;
use crate::http::DeviceRequest;
use crate::listen::{self, Emulated};
use crate::web_server::{self, json_response};

const KNOWN_CLIENT: &str = "7c9e6679-7425-40de-944b-e07fc1f90ae7";
const KNOWN_TOKEN: &str = "emulated-token";
const OFFLINE_INSTANCE: &str = "4c182ce0-a325-42a9-ab9e-b5e562cc8721";
const OFFLINE_VERSION: &str = "52cadcfe-a28f-4877-8b2f-da0481ddf1fa";
/// It remembers the states of this many units.
const UNITS_MAX: usize = 10_000;
/// A unit in the state `min_price` or `max_price` has this limit, in kopecks.
const PRICE_LIMIT: i64 = 15_000;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum SystemMode {
    #[default]
    Online,
    /// The internet is down, and the shop's copy answers.
    Local,
    Emergency,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum UnitState {
    #[default]
    ForSale,
    Sold,
    Blocked,
    Expired,
    Unknown,
    NotInCirculation,
    /// It may not cost less than 150.00.
    MinPrice,
    /// It may not cost more than 150.00.
    MaxPrice,
}

#[derive(Debug, thiserror::Error)]
pub enum UnitError {
    #[error("this is not the whole code of a marked unit")]
    NotACode,
    #[error("the states of {UNITS_MAX} units are set already")]
    TooMany,
}

#[derive(Debug, Default)]
struct PermitModule {
    fault: InjectedFault,
    mode: SystemMode,
    /// The key is the unit's identity.
    units: BTreeMap<String, UnitState>,
    checks: u64,
}

/// Clones are the same module.
#[derive(Clone, Debug, Default)]
pub struct PermitsHandle(Arc<Mutex<PermitModule>>);

impl PermitsHandle {
    pub fn new() -> PermitsHandle {
        PermitsHandle::default()
    }

    /// Opens a new link in memory each time. It must be used inside a runtime, which then serves the link.
    pub fn connector(&self) -> Connector {
        listen::connector(self)
    }

    /// Returns the id and the token that it wants from a driver.
    pub fn options(&self) -> DeviceOptions {
        DeviceOptions::default().with(CLIENT_ID, KNOWN_CLIENT).with(CLIENT_TOKEN, KNOWN_TOKEN)
    }

    pub fn set_fault(&self, fault: InjectedFault) {
        self.lock().fault = fault;
    }

    pub fn set_mode(&self, mode: SystemMode) {
        self.lock().mode = mode;
    }

    pub fn set_unit(&self, code: &str, state: UnitState) -> Result<(), UnitError> {
        let unit = UnitCode::parse(code).ok_or(UnitError::NotACode)?;
        let units = &mut self.lock().units;
        if units.len() >= UNITS_MAX && !units.contains_key(&unit.identity) {
            return Err(UnitError::TooMany);
        }
        units.insert(unit.identity, state);
        Ok(())
    }

    /// Returns how many checks it has answered.
    pub fn checks(&self) -> u64 {
        self.lock().checks
    }

    fn lock(&self) -> MutexGuard<'_, PermitModule> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn control_unit(&self, arguments: &str) -> Result<Value, ControlError> {
        let (state, code) = arguments.split_once(' ').unwrap_or((arguments, ""));
        let state = state.parse::<UnitState>().map_err(|error| ControlError::BadArgument(error.into()))?;
        self.set_unit(code, state).map_err(|error| ControlError::Refused(error.into()))?;
        Ok(Value::Null)
    }
}

impl PermitModule {
    fn answer(&mut self, request: &DeviceRequest<'_>) -> Vec<u8> {
        match (self.fault, request.method, request.path) {
            (InjectedFault::Garbage, ..) => json_response("200 OK", &json!("garbage")),
            (InjectedFault::Refuse(code), ..) => json_response("200 OK", &json!({ "error": { "errorCode": code } })),
            (_, "POST", "/api/v1/info") => {
                let info = json!({
                    "kktSerial": "00106100000001",
                    "fnSerial": "9999078900000001",
                    "kktInn": "7707083893",
                    "codesCheckTimeout": 1500,
                });
                json_response("200 OK", &info)
            }
            (_, "POST", "/api/v1/codes/check") => self.check(&serde_json::from_slice(request.body).unwrap_or_default()),
            _ => failure("404 Not Found"),
        }
    }

    fn check(&mut self, request: &Value) -> Vec<u8> {
        let client = &request["client_info"];
        if client["id"] != KNOWN_CLIENT || client["token"] != KNOWN_TOKEN {
            return failure("401 Unauthorized");
        }
        let Some(codes) = decoded_codes(request) else { return failure("400 Bad Request") };

        self.checks += 1;
        if self.mode == SystemMode::Emergency {
            return json_response("203 Non-Authoritative Information", &json!({ "code": 203, "message": "emergency" }));
        }
        let entry = json!({
            "code": 0,
            "codes": codes.iter().map(|code| self.describe(code)).collect::<Vec<_>>(),
            "reqId": Uuid::from_u128(self.checks.into()).to_string(),
            "reqTimestamp": Utc::now().timestamp_millis(),
            "isCheckedOffline": self.mode == SystemMode::Local,
        });
        json_response("200 OK", &json!({ "codesResponse": { "codesResponse": [entry] } }))
    }

    fn describe(&self, code: &str) -> Value {
        let unit = UnitCode::parse(code);
        let state_of = |unit: &UnitCode| self.units.get(&unit.identity).copied().unwrap_or_default();
        let state = unit.as_ref().map_or(UnitState::Unknown, state_of);
        let is_blocked = state == UnitState::Blocked;
        if self.mode == SystemMode::Local {
            return json!({
                "cis": code,
                "isBlocked": is_blocked,
                "inst": OFFLINE_INSTANCE,
                "version": OFFLINE_VERSION,
            });
        }

        let is_found = state != UnitState::Unknown;
        let mut described = json!({
            "cis": code,
            "found": is_found,
            "valid": unit.is_some(),
            "verified": is_found,
            "utilised": is_found,
            "realizable": is_found && !matches!(state, UnitState::Sold | UnitState::NotInCirculation),
            "sold": state == UnitState::Sold,
            "isBlocked": is_blocked,
            "errorCode": if is_found { 0 } else { 10 },
        });
        if let Some(price) = unit.and_then(|unit| unit.retail_price()) {
            described["mrp"] = json!(price.minor());
        }
        match state {
            UnitState::Expired => described["expireDate"] = json!("2020-01-01T00:00:00.000Z"),
            UnitState::MinPrice => described["smp"] = json!(PRICE_LIMIT),
            UnitState::MaxPrice => described["mrp"] = json!(PRICE_LIMIT),
            _ => {}
        }
        described
    }
}

fn decoded_codes(request: &Value) -> Option<Vec<String>> {
    let decoded = |code: &Value| String::from_utf8(BASE64.decode(code.as_str()?.as_bytes()).ok()?).ok();
    request["codes"].as_array().filter(|codes| !codes.is_empty())?.iter().map(decoded).collect()
}

fn failure(status: &str) -> Vec<u8> {
    json_response(status, &json!({ "message": status }))
}

impl Emulated for PermitsHandle {
    async fn serve(&self, mut port: impl BytePort + 'static) {
        let Some(received) = web_server::receive(&mut port).await else { return };
        let fault = self.lock().fault;
        match fault {
            InjectedFault::Offline => return web_server::stay_silent(&mut port).await,
            InjectedFault::Slow(delay) => tokio::time::sleep(delay).await,
            _ => {}
        }
        let answer = match received.parse() {
            Some(request) => self.lock().answer(&request),
            None => failure("400 Bad Request"),
        };
        web_server::respond(&mut port, &answer).await;
    }
}

impl Controllable for PermitsHandle {
    const WORDS: &'static str = "fault WORD, mode online|local|emergency, \
        unit for_sale|sold|blocked|expired|unknown|not_in_circulation|min_price|max_price CODE, or checks";
    const SHOWN: &'static [&'static str] = &["checks"];
    const FAULTS: &'static [&'static str] = &["offline", "slow", "garbage", "refuse"];

    fn run_control(&self, word: &str, rest: &str) -> Option<Result<Value, ControlError>> {
        Some(match word {
            "fault" => control::set_fault::<Self>(rest, |fault| self.set_fault(fault)),
            "mode" => control::set(rest, |mode| self.set_mode(mode)),
            "unit" => self.control_unit(rest),
            "checks" => Ok(json!(self.checks())),
            _ => return None,
        })
    }
}
