//! The routes of Checkbox's cloud API and of its local program, and their answers.
//!
//! The cloud answers a request for a document with an unfinished status, and shows the result when it is asked again.

use chrono::{DateTime, Utc};
use devices::web_client::JSON;
use domain::zone::Zone;
use serde::Deserialize;
use serde_json::{Value, json};
use uuid::Uuid;

use super::cash_register::{CheckboxDocument, CheckboxKind, Draft, EmulatedShift, Refusal, SoftwareRegister};
use super::{LICENCE, PIN, sale};
use crate::fault::InjectedFault;
use crate::http::{self, DeviceRequest};

const SELLER: &str = "ТОВ \"Приклад\"";
const ADDRESS: &str = "м. Київ, вул. Зразкова, 1";
/// A client gets this many offline codes if it names no count.
const CODES_USUAL: usize = 2_000;
/// The id of every X report, which changes nothing.
const X_REPORT: Uuid = Uuid::nil();

pub(super) struct Server {
    pub(super) register: SoftwareRegister,
    pub(super) fault: InjectedFault,
    token: String,
}

enum Reply {
    Json(Value),
    Text(String),
    Unauthorized,
    NotFound,
}

#[derive(Deserialize)]
struct GoOffline {
    go_offline_date: Option<DateTime<Utc>>,
    fiscal_code: Option<String>,
}

impl Server {
    pub(super) fn new(register: SoftwareRegister) -> Server {
        Server { register, fault: InjectedFault::None, token: Uuid::now_v7().simple().to_string() }
    }

    /// Returns `None` if the answer is lost.
    pub(super) fn receive(&mut self, request: &DeviceRequest<'_>) -> Option<Vec<u8>> {
        let reply = self.route(request);
        let has_changed = request.method == "POST" && !self.register.unsaved.is_empty();
        if has_changed && self.fault == InjectedFault::NoAnswerAfterCommit {
            self.fault = InjectedFault::None;
            return None;
        }
        let refused = |code: Option<&str>, message: &str| json!({ "code": code, "message": message }).to_string();
        let (status, content_type, body) = match reply {
            Ok(Reply::Json(body)) => ("200 OK", JSON, body.to_string()),
            Ok(Reply::Text(text)) => ("200 OK", "text/plain; charset=utf-8", text),
            Ok(Reply::Unauthorized) => ("401 Unauthorized", JSON, refused(None, "not signed in")),
            Ok(Reply::NotFound) => ("404 Not Found", JSON, refused(None, "not found")),
            Err(refusal) => {
                let code = match refusal {
                    Refusal::KnownId => Some("receipt.already_exists"),
                    Refusal::NoShift => Some("shift.not_opened"),
                    _ => None,
                };
                ("400 Bad Request", JSON, refused(code, &refusal.to_string()))
            }
        };
        // Clients read the service's clock from it.
        let date = self.register.now().format("Date: %a, %d %b %Y %H:%M:%S GMT\r\n").to_string();
        let mut bytes = Vec::new();
        http::put_response(status, content_type, &date, body.as_bytes(), &mut bytes);
        Some(bytes)
    }

    fn route(&mut self, request: &DeviceRequest<'_>) -> Result<Reply, Refusal> {
        let (path, query) = request.path.split_once('?').unwrap_or((request.path, ""));
        let Some(route) = path.strip_prefix("/api/v1/") else { return Ok(Reply::NotFound) };
        let steps: Vec<&str> = route.split('/').collect();
        let body = serde_json::from_slice(request.body).ok().filter(Value::is_object).unwrap_or_else(|| json!({}));

        let has_licence = request.header("X-License-Key") == LICENCE;
        if steps == ["cashier", "signinPinCode"] {
            let signed_in = Reply::Json(json!({ "type": "bearer", "access_token": self.token }));
            return Ok(if has_licence && body["pin_code"] == PIN { signed_in } else { Reply::Unauthorized });
        }
        if let InjectedFault::Refuse(code) = self.fault
            && request.method == "POST"
        {
            return Err(Refusal::Injected(code));
        }
        let is_local = matches!(steps[0], "kasa" | "shift" | "receipt")
            || matches!(route, "tax/taxes" | "shifts") && request.header("X-License-Key").is_empty();
        if is_local {
            return self.local(request.method, &steps, body);
        }
        if !has_licence || request.header("Authorization").strip_prefix("Bearer ") != Some(&self.token) {
            return Ok(Reply::Unauthorized);
        }
        match request.method {
            "POST" => self.cloud_command(&steps, body),
            _ => Ok(self.cloud_question(&steps, query)),
        }
    }

    fn cloud_question(&mut self, steps: &[&str], query: &str) -> Reply {
        let count = form_urlencoded::parse(query.as_bytes()).find(|(name, _)| name == "count");
        let count = count.and_then(|(_, count)| count.parse().ok()).unwrap_or(CODES_USUAL);
        let register = &self.register;
        Reply::Json(match steps {
            ["cashier", "me"] => json!({
                "full_name": "Касир",
                "organization": { "title": SELLER, "edrpou": "99999999", "tax_number": "999999999999" },
            }),
            ["cashier", "shift"] => json!(register.open_shift().map(shift_json)),
            ["cashier", "tax"] | ["tax"] => sale::taxes(),
            ["cash-registers", "info"] => json!({
                "fiscal_number": register.fiscal_number, "title": "Крамниця", "address": ADDRESS, "is_test": true,
                "offline_mode": register.is_offline(), "stay_offline": register.is_held_offline,
                "has_shift": register.open_shift().is_some(),
            }),
            ["cash-registers", "ask-offline-codes"] => {
                if !register.is_offline() {
                    self.register.issue_codes(count);
                }
                json!({ "status": "DONE" })
            }
            ["cash-registers", "get-offline-codes"] => {
                register.codes.iter().take(count).map(|code| json!({ "fiscal_code": code })).collect()
            }
            ["cash-registers", "get-offline-codes-count"] => {
                json!({ "available": register.codes.len(), "enough_offline_codes": !register.codes.is_empty() })
            }
            ["shifts"] => json!({ "results": self.shifts() }),
            ["shifts", id] => match register.shift.as_ref().filter(|shift| id.parse() == Ok(shift.opening.id)) {
                Some(shift) => shift_json(shift),
                None => return Reply::NotFound,
            },
            ["receipts", id] => return self.receipt(id),
            ["reports", id, "text"] if id.parse() == Ok(X_REPORT) => return self.x_report(),
            ["receipts" | "reports", id, "text"] => return self.text(id),
            _ => return Reply::NotFound,
        })
    }

    fn cloud_command(&mut self, steps: &[&str], body: Value) -> Result<Reply, Refusal> {
        let draft = match steps {
            ["cashier", "signout"] => return Ok(Reply::Json(json!({}))),
            ["cash-registers", "go-offline"] => {
                let asked = GoOffline::deserialize(&body).map_err(|_| Refusal::Invalid("its code or date"))?;
                self.register.go_offline(asked.fiscal_code, asked.go_offline_date)?;
                return Ok(Reply::Json(json!({ "status": "ok" })));
            }
            ["cash-registers", "go-online"] => {
                self.register.go_online();
                return Ok(Reply::Json(json!({ "status": "ok" })));
            }
            ["reports"] => {
                self.register.open_shift().ok_or(Refusal::NoShift)?;
                return Ok(Reply::Json(json!({ "id": X_REPORT, "is_z_report": false })));
            }
            ["shifts"] => Draft::without_money(CheckboxKind::ShiftOpen, body),
            ["shifts", "close"] => Draft::without_money(CheckboxKind::ZReport, body),
            ["receipts", "sell-offline"] if !body["fiscal_code"].is_string() || !body["fiscal_date"].is_string() => {
                return Err(Refusal::Invalid("it lacks its offline code or date"));
            }
            ["receipts", "sell" | "sell-offline"] => sale::receipt(body, false, &self.register)?,
            ["receipts", "service"] => sale::cash_movement(body)?,
            _ => return Ok(Reply::NotFound),
        };
        let document = self.register.make(draft)?;
        Ok(Reply::Json(match document.kind {
            CheckboxKind::ZReport => {
                json!({ "id": self.register.shift.as_ref().map(|shift| shift.opening.id), "status": "CLOSING" })
            }
            CheckboxKind::ShiftOpen => json!({ "id": document.id, "status": "CREATED" }),
            _ => json!({ "id": document.id, "status": "CREATED", "shift": self.register.open_shift().map(shift_json) }),
        }))
    }

    fn local(&mut self, method: &str, steps: &[&str], body: Value) -> Result<Reply, Refusal> {
        let register = &self.register;
        let draft = match (method, steps) {
            ("GET", ["kasa", "status"]) => {
                return Ok(Reply::Json(json!({
                    "fiscal_number": register.fiscal_number, "online_status": !register.is_offline(),
                    "offline_codes": register.codes.len(),
                })));
            }
            ("GET", ["tax", "taxes"]) => return Ok(Reply::Json(sale::taxes())),
            ("GET", ["shift"]) => return Ok(Reply::Json(json!(register.open_shift().map(shift_json)))),
            ("GET", ["shifts"]) => return Ok(Reply::Json(self.shifts())),
            ("GET", ["receipt", id]) => return Ok(self.receipt(id)),
            ("GET", ["receipt", id, "txt"]) => return Ok(self.text(id)),
            ("POST", ["shift", "xreport", "txt"]) => return Ok(self.x_report()),
            ("POST", ["shift", "open"]) => Draft::without_money(CheckboxKind::ShiftOpen, body),
            ("POST", ["shift", "close"]) => Draft::without_money(CheckboxKind::ZReport, body),
            ("POST", ["receipt", "sell"]) => sale::receipt(body, true, register)?,
            ("POST", ["receipt", "service"]) => sale::cash_movement(body)?,
            _ => return Ok(Reply::NotFound),
        };
        // The local program fetches its offline codes by itself.
        if draft.kind == CheckboxKind::ShiftOpen && !register.is_offline() {
            self.register.issue_codes(CODES_USUAL);
        }
        let document = self.register.make(draft)?;
        Ok(Reply::Json(self.receipt_json(&document)))
    }

    /// Only the latest shift is listed.
    fn shifts(&self) -> Value {
        self.register.shift.iter().map(shift_json).collect()
    }

    fn document(&self, id: &str) -> Option<&CheckboxDocument> {
        self.register.find(id.parse().ok()?)
    }

    fn receipt(&self, id: &str) -> Reply {
        self.document(id).map_or(Reply::NotFound, |document| Reply::Json(self.receipt_json(document)))
    }

    fn receipt_json(&self, document: &CheckboxDocument) -> Value {
        let kyiv: Zone = "Europe/Kyiv".parse().expect("the zones are built in");
        let tax_url = format!(
            "https://cabinet.tax.gov.ua/cashregs/check?id={}&{}&fn={}&sm={}",
            document.fiscal_code,
            kyiv.local(&document.at).format("date=%Y%m%d&time=%H%%3A%M%%3A%S"),
            self.register.fiscal_number,
            document.total()
        );
        json!({
            "id": document.id, "type": document.kind, "status": if document.is_rejected { "ERROR" } else { "DONE" },
            "total_sum": document.total().minor(), "fiscal_code": document.fiscal_code, "fiscal_date": document.at,
            "is_created_offline": document.is_offline, "control_number": document.is_offline.then_some("9999"),
            "tax_url": tax_url, "transaction": transaction_json(document),
            "shift": self.register.shift.as_ref().map(shift_json),
        })
    }

    /// It is far shorter than the real layout.
    fn text(&self, id: &str) -> Reply {
        let Some(document) = self.document(id) else { return Reply::NotFound };
        let mut lines = vec![SELLER.to_owned(), ADDRESS.to_owned()];
        for item in document.request["goods"].as_array().into_iter().flatten() {
            lines.extend(item["good"]["name"].as_str().or(item["name"].as_str()).map(str::to_owned));
        }
        if document.kind != CheckboxKind::ZReport {
            lines.push(format!("СУМА {}", document.total()));
        }
        lines.push(format!("ЧЕК № {}", document.fiscal_code));
        lines.push(if document.is_offline { "ОФЛАЙН" } else { "ОНЛАЙН" }.to_owned());
        lines.push(format!("ФН ПРРО {}", self.register.fiscal_number));
        lines.push(if document.kind == CheckboxKind::ZReport { "Z-ЗВІТ" } else { "ТЕСТОВИЙ ЧЕК" }.to_owned());
        Reply::Text(lines.join("\n"))
    }

    fn x_report(&self) -> Reply {
        let Some(EmulatedShift { sums, .. }) = self.register.open_shift() else { return Reply::NotFound };
        let sales = sums.cash_sales + sums.card_sales;
        Reply::Text(format!("{SELLER}\nX-ЗВІТ\nПродаж {sales}\nГотівка в касі {}", sums.drawer))
    }
}

fn transaction_json(document: &CheckboxDocument) -> Value {
    if document.is_rejected {
        let message = "the tax office rejects it";
        return json!({ "status": "ERROR", "response_status": "ERROR", "response_error_message": message });
    }
    let field = if document.is_offline { "offline_id" } else { "response_id" };
    json!({ "status": "DONE", field: document.fiscal_code })
}

fn shift_json(shift: &EmulatedShift) -> Value {
    let EmulatedShift { serial, opening, closing, sums } = shift;
    json!({
        "id": opening.id, "serial": serial, "status": if closing.is_some() { "CLOSED" } else { "OPENED" },
        "opened_at": opening.at, "closed_at": closing.as_ref().map(|closing| closing.at),
        "initial_transaction": transaction_json(opening),
        "closing_transaction": closing.as_ref().map(transaction_json),
        "z_report": closing.as_ref().map(|closing| json!({ "id": closing.id, "is_z_report": true })),
        "balance": {
            "balance": sums.drawer.minor(), "cash_sales": sums.cash_sales.minor(),
            "card_sales": sums.card_sales.minor(), "cash_returns": sums.cash_returns.minor(),
            "card_returns": sums.card_returns.minor(), "service_in": sums.service_in.minor(),
            "service_out": sums.service_out.minor(),
        },
    })
}
