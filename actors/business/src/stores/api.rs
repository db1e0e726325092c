//! The records of stores and tills for programs. A PUT replaces a record or adds it, so it may be repeated.

use actix_web::web::{Path, Query};
use actix_web::{HttpRequest, HttpResponse};
use domain::ids::TillAddress;
use domain::zone::Zone;
use messages::v1::business::{Directory, StoreRecord, TillDevices, TillRecord};
use messages::v1::licence::Product;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use web::body::Json;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::{ManageBusiness, OperateTills, ViewStores};

use super::joining::{self, IssuedCode};
use super::{FormRejection, StoreOrTill, StoresState, till};
use crate::devices;

#[derive(Serialize)]
struct StoreWithTills<'a> {
    #[serde(flatten)]
    store: &'a StoreRecord,
    tills: Vec<&'a TillRecord>,
}

impl<'a> StoreWithTills<'a> {
    fn of(directory: &'a Directory, store: &'a StoreRecord) -> StoreWithTills<'a> {
        StoreWithTills { store, tills: directory.tills_of(&store.code).collect() }
    }
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct StoreFields {
    name: String,
    address: String,
    phone: String,
    tax_number: Option<String>,
    country: Option<String>,
    language: Option<String>,
    zone: Option<Zone>,
    product: Option<Product>,
    is_closed: bool,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct TillFields {
    name: String,
    language: Option<String>,
    /// It is read in a second step, because a record ignores the kinds of device that it does not know.
    devices: serde_json::Map<String, Value>,
    is_closed: bool,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct CodeOptions {
    server: String,
}

fn refusal<R>(page: &Page<R, StoresState>, why: impl Into<FormRejection>) -> HttpError {
    why.into().refusal(&page.l10n)
}

/// Every refusal of the API is JSON.
fn in_json(answer: Result<impl Serialize, HttpError>) -> HttpResult {
    answer.map(|body| HttpResponse::Ok().json(body)).map_err(HttpError::as_json)
}

pub(super) async fn stores(page: Page<ViewStores, StoresState>) -> HttpResponse {
    let directory = page.records.directory();
    let own = directory.stores.values().filter(|store| page.principal.stores.has(store.code.as_str()));
    HttpResponse::Ok().json(own.map(|store| StoreWithTills::of(&directory, store)).collect::<Vec<_>>())
}

pub(super) async fn store(page: Page<ViewStores, StoresState>, subject: Path<StoreOrTill>) -> HttpResult {
    let store = subject.store(&page).map_err(HttpError::as_json)?;
    Ok(HttpResponse::Ok().json(StoreWithTills::of(&page.records.directory(), &store)))
}

pub(super) async fn put_store(
    page: Page<ManageBusiness, StoresState>,
    subject: Path<StoreOrTill>,
    Json(fields): Json<StoreFields>,
) -> HttpResult {
    let _editing = page.editing.lock().await;
    let putting = async {
        let known = subject.store(&page).map(|store| store.code);
        let code = known.or_else(|_| joining::new_store_code(&subject.store)).map_err(|why| refusal(&page, why))?;
        let StoreFields { name, address, phone, tax_number, country, language, zone, product, is_closed } = fields;
        let store = StoreRecord { code, name, address, phone, tax_number, country, language, zone, product, is_closed };
        page.records.put_store(&page.principal.name, &store).await.map_err(|why| refusal(&page, why))?;
        Ok(store)
    };
    in_json(putting.await)
}

fn read_devices(
    page: &Page<OperateTills, StoresState>,
    given: serde_json::Map<String, Value>,
) -> Result<TillDevices, HttpError> {
    let kinds = json!(TillDevices::default());
    if let Some(unknown) = given.keys().find(|kind| kinds.get(kind).is_none()) {
        return Err(HttpError::bad_request(format!("\"{unknown}\" is not a kind of device.")));
    }
    let read: TillDevices =
        serde_json::from_value(given.into()).map_err(|error| HttpError::bad_request(format!("devices: {error}.")))?;
    match devices::check_devices(&*page.devices, &read).first() {
        Some(invalid) => Err(HttpError::against_rules(format!("{}: {}", invalid.field, devices::explain(invalid)))),
        None => Ok(read),
    }
}

pub(super) async fn put_till(
    page: Page<OperateTills, StoresState>,
    subject: Path<StoreOrTill>,
    Json(fields): Json<TillFields>,
) -> HttpResult {
    let _editing = page.editing.lock().await;
    let putting = async {
        let store = subject.store(&page)?.code;
        let number = subject.till.ok_or_else(HttpError::no_such_page)?;
        let address = TillAddress { store: store.clone(), till: number };
        let known = page.records.directory().tills.get(&address).cloned();
        let till = TillRecord {
            name: fields.name,
            language: fields.language,
            is_closed: fields.is_closed,
            ..known.unwrap_or_else(|| TillRecord::new(store, number))
        };
        let till = till.with_devices(read_devices(&page, fields.devices)?);
        page.records.put_till(&page.principal.name, &till).await.map_err(|why| refusal(&page, why))?;
        Ok(till)
    };
    in_json(putting.await)
}

pub(super) async fn revoke_till(page: Page<OperateTills, StoresState>, subject: Path<StoreOrTill>) -> HttpResult {
    let _editing = page.editing.lock().await;
    let revoking = async {
        let till = till::revoked(&page, &subject.till(&page)?).map_err(|why| refusal(&page, why))?;
        page.records.put_till(&page.principal.name, &till).await.map_err(|why| refusal(&page, why))?;
        Ok(till)
    };
    in_json(revoking.await)
}

fn code_body(IssuedCode { code, expires_ms, .. }: IssuedCode) -> Value {
    json!({ "code": code.to_string(), "server": code.server.to_string(), "expires_ms": expires_ms })
}

pub(super) async fn store_code(
    page: Page<ManageBusiness, StoresState>,
    request: HttpRequest,
    subject: Path<StoreOrTill>,
    options: Query<CodeOptions>,
) -> HttpResult {
    let store = subject.store(&page).map_err(HttpError::as_json)?;
    let issued =
        joining::issue_for_store(&page, &store, &joining::office_listener(&page, &request), &options.server).await;
    in_json(issued.map(code_body).map_err(|why| refusal(&page, why)))
}

pub(super) async fn till_code(
    page: Page<OperateTills, StoresState>,
    subject: Path<StoreOrTill>,
    options: Query<CodeOptions>,
) -> HttpResult {
    let store = subject.store(&page).map_err(HttpError::as_json)?;
    let till = subject.till(&page).map_err(HttpError::as_json)?;
    let issued = joining::issue_for_till(&page, &store, &till, &options.server).await;
    in_json(issued.map(code_body).map_err(|why| refusal(&page, why)))
}
