//! The records of stores and tills for programs. A PUT replaces a record or adds it, so it may be repeated.

use actix_web::HttpRequest;
use actix_web::web::{Path, Query};
use domain::business_day::DayEnd;
use domain::ids::TillAddress;
use domain::zone::Zone;
use messages::v1::business::{Directory, StoreRecord, TillDevices, TillRecord};
use messages::v1::licence::Product;
use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::{Value, json};
use web::body::Json;
use web::forms::FormError;
use web::http_error::HttpError;
use web::page::Page;
use web::rights::{OperateTills, ViewStores};
use web::routes::GuardedRoute;
use web::routes::api::{JsonResponse, JsonResult, get, post, put};

use super::joining::{self, IssuedCode};
use super::{StoreOrTill, StoresState, till};
use crate::devices;
use crate::rights::ManageBusiness;

pub(super) fn routes() -> impl Iterator<Item = GuardedRoute> {
    let view = Some(ViewStores);
    let operate = Some(OperateTills);
    let manage = Some(ManageBusiness);
    let for_stores = [
        get("/api/v1/stores", view, stores, "Every store with its tills, closed ones too, by code."),
        get("/api/v1/stores/{store}", view, store, "One store with its tills."),
        put("/api/v1/stores/{store}/tills/{till}", operate, put_till, "Add a till or replace its record."),
        post("/api/v1/stores/{store}/tills/{till}/code", operate, till_code, "Make a code for `store-node join`.")
            .repeatable()
            .documented(|operation| operation.note("It replaces the till's unused ones. The store must be online.")),
        post("/api/v1/stores/{store}/tills/{till}/revoke", operate, revoke_till, "Revoke the till's machine.")
            .documented(|operation| operation.note("Its store refuses it at once, or when the store is back online.")),
    ];
    let of_chain = [
        put("/api/v1/stores/{store}", manage, put_store, "Add a store or replace its record."),
        post("/api/v1/stores/{store}/code", manage, store_code, "Make a code for `store-node join`.")
            .repeatable()
            .documented(|operation| operation.note("It replaces the store's unused ones.")),
    ];
    for_stores.into_iter().map(GuardedRoute::for_stores).chain(of_chain)
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "StoreRecord")]
struct StoreWithTills<'a> {
    #[serde(flatten)]
    store: &'a StoreRecord,
    /// Only the answer to a GET has them.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Vec<TillRecord>")]
    tills: Option<Vec<&'a TillRecord>>,
}

impl<'a> StoreWithTills<'a> {
    fn of(directory: &'a Directory, store: &'a StoreRecord) -> StoreWithTills<'a> {
        StoreWithTills { store, tills: Some(directory.tills_of(&store.code).collect()) }
    }
}

/// It is `None` if a program has left the field out, as those do that are older than the field.
type SentValue<T> = Option<T>;

fn sent<'de, D: Deserializer<'de>, T: Deserialize<'de>>(deserializer: D) -> Result<SentValue<T>, D::Error> {
    T::deserialize(deserializer).map(Some)
}

/// A field that is left out becomes empty. A null stands for the value of the business.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
struct StoreFields {
    name: String,
    address: String,
    phone: String,
    tax_number: Option<String>,
    /// A code of ISO 3166.
    country: Option<String>,
    /// It is en, ru or uk.
    language: Option<String>,
    /// An IANA time zone, such as "Europe/London".
    zone: Option<Zone>,
    product: Option<Product>,
    /// A business day ends at this hour. If it is left out, it stays as it is.
    #[serde(deserialize_with = "sent")]
    #[schemars(with = "Option<DayEnd>")]
    day_end_hour: SentValue<Option<DayEnd>>,
    is_closed: bool,
    /// It is ignored, so that the answer to a GET can be sent back.
    #[serde(rename = "code")]
    _code: Option<String>,
    /// These are ignored too.
    #[serde(rename = "tills")]
    _tills: Vec<Value>,
}

/// A field that is left out becomes empty.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct TillFields {
    name: String,
    /// It is en, ru or uk. A null stands for the language of the store.
    language: Option<String>,
    // It is read in a second step, because a record ignores the kinds of device that it does not know.
    #[schemars(with = "TillDevices")]
    devices: serde_json::Map<String, Value>,
    is_closed: bool,
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct CodeOptions {
    /// The HOST:PORT at which the new machine reaches its server, if not the likeliest.
    server: String,
}

fn refusal<R>(page: &Page<R, StoresState>, error: impl Into<FormError>) -> HttpError {
    error.into().for_program(&page.l10n)
}

async fn stores(page: Page<ViewStores, StoresState>) -> JsonResponse<Vec<StoreWithTills<'static>>> {
    let directory = page.records.directory();
    let visible = directory.stores.values().filter(|store| page.principal.stores.has(store.code.as_str()));
    JsonResponse::ok(&visible.map(|store| StoreWithTills::of(&directory, store)).collect::<Vec<_>>())
}

async fn store(page: Page<ViewStores, StoresState>, subject: Path<StoreOrTill>) -> JsonResult<StoreWithTills<'static>> {
    let store = subject.store(&page)?;
    Ok(JsonResponse::ok(&StoreWithTills::of(&page.records.directory(), &store)))
}

async fn put_store(
    page: Page<ManageBusiness, StoresState>,
    subject: Path<StoreOrTill>,
    Json(fields): Json<StoreFields>,
) -> JsonResult<StoreWithTills<'static>> {
    let _editing = page.editing.lock().await;
    let known = subject.store(&page);
    let stored_day_end = known.as_ref().ok().and_then(|store| store.day_end_hour);
    let known = known.map(|store| store.code);
    let code = known.or_else(|_| joining::new_store_code(&subject.store)).map_err(|error| refusal(&page, error))?;
    let StoreFields {
        name, address, phone, tax_number, country, language, zone, product, day_end_hour, is_closed, ..
    } = fields;
    let store = StoreRecord {
        code,
        name,
        address,
        phone,
        tax_number,
        country,
        language,
        zone,
        product,
        day_end_hour: day_end_hour.unwrap_or(stored_day_end),
        is_closed,
    };
    page.records.put_store(&page.principal.name, &store).await.map_err(|error| refusal(&page, error))?;
    Ok(JsonResponse::ok(&StoreWithTills { store: &store, tills: None }))
}

fn read_devices(
    page: &Page<OperateTills, StoresState>,
    fields: serde_json::Map<String, Value>,
) -> Result<TillDevices, HttpError> {
    // The record leaves `permits` out while there are none.
    let mut kinds = json!(TillDevices::default());
    kinds["permits"] = Value::Null;
    if let Some(unknown) = fields.keys().find(|kind| kinds.get(kind).is_none()) {
        return Err(HttpError::bad_request(format!("\"{unknown}\" is not a kind of device.")));
    }
    let parsed: TillDevices =
        serde_json::from_value(fields.into()).map_err(|error| HttpError::bad_request(format!("devices: {error}.")))?;
    match devices::check_devices(&*page.devices, &parsed).first() {
        Some(invalid) => Err(HttpError::against_rules(format!("{}: {}", invalid.field, devices::explain(invalid)))),
        None => Ok(parsed),
    }
}

async fn put_till(
    page: Page<OperateTills, StoresState>,
    subject: Path<StoreOrTill>,
    Json(fields): Json<TillFields>,
) -> JsonResult<TillRecord> {
    let _editing = page.editing.lock().await;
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
    page.records.put_till(&page.principal.name, &till).await.map_err(|error| refusal(&page, error))?;
    Ok(JsonResponse::ok(&till))
}

async fn revoke_till(page: Page<OperateTills, StoresState>, subject: Path<StoreOrTill>) -> JsonResult<TillRecord> {
    let _editing = page.editing.lock().await;
    let till = till::revoked(&page, &subject.till(&page)?).map_err(|error| refusal(&page, error))?;
    page.records.put_till(&page.principal.name, &till).await.map_err(|error| refusal(&page, error))?;
    Ok(JsonResponse::ok(&till))
}

#[derive(Serialize, JsonSchema)]
#[schemars(rename = "JoinCode")]
struct CodeResponse {
    code: String,
    server: String,
    /// It counts milliseconds since 1970.
    expires_ms: i64,
}

fn code_response(IssuedCode { code, expires_ms, .. }: IssuedCode) -> JsonResponse<CodeResponse> {
    JsonResponse::ok(&CodeResponse { code: code.to_string(), server: code.server.to_string(), expires_ms })
}

async fn store_code(
    page: Page<ManageBusiness, StoresState>,
    request: HttpRequest,
    subject: Path<StoreOrTill>,
    options: Query<CodeOptions>,
) -> JsonResult<CodeResponse> {
    let store = subject.store(&page)?;
    let issued =
        joining::issue_for_store(&page, &store, &joining::office_listener(&page, &request), &options.server).await;
    Ok(code_response(issued.map_err(|error| refusal(&page, error))?))
}

async fn till_code(
    page: Page<OperateTills, StoresState>,
    subject: Path<StoreOrTill>,
    options: Query<CodeOptions>,
) -> JsonResult<CodeResponse> {
    let store = subject.store(&page)?;
    let till = subject.till(&page)?;
    let issued = joining::issue_for_till(&page, &store, &till, &options.server).await;
    Ok(code_response(issued.map_err(|error| refusal(&page, error))?))
}
