//! The REST API for items, operators, barcode rules and till settings. Errors are JSON: `{"code", "text"}`.

pub mod operators;
pub mod till_settings;

use std::time::Duration;

use actix_web::HttpResponse;
use actix_web::web::{Json, Path, Payload, Query};
use domain::ids::ItemCode;
use messages::v1::catalogue::{BarcodeRule, Item};
use runtime::reference::SendError;
use sea_orm::DbErr;
use serde_json::{Value, json};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{ChangeCatalogue, ViewCatalogue};

use super::catalogue::Asked;
use super::changes::answered;
use super::{Answer, Catalogue, imports};
use crate::browse;
use crate::invalid::english;
use crate::requests::{ImportPhase, PublishError, Published, PutBarcodeRules, PutItems, RemoveItems};

/// How long a request waits for its import. After that the import continues in the background.
const IMPORT_WAITS: Duration = Duration::from_secs(60);

/// The publisher's result or error as JSON.
fn published(answer: Result<Result<Published, PublishError>, SendError>) -> Answer {
    answered(&english(), answer).map(|done| HttpResponse::Ok().json(done)).map_err(Refusal::as_json)
}

fn failed(error: DbErr) -> Refusal {
    super::failed(error).as_json()
}

pub async fn items(page: Page<ViewCatalogue, Catalogue>, asked: Query<Asked>) -> Answer {
    let after = Some(asked.after.as_str()).filter(|after| !after.is_empty());
    let found = browse::items(&page.reader, &asked.code, &asked.name, after, browse::PAGE_ROWS_MAX).await;
    let found = found.map_err(failed)?;
    Ok(HttpResponse::Ok().json(json!({ "items": found.items, "next_after": found.next_after })))
}

pub async fn item(page: Page<ViewCatalogue, Catalogue>, code: Path<String>) -> Answer {
    let found = browse::item(&page.reader, &code).await.map_err(failed)?;
    let item = found.ok_or_else(|| Refusal::not_found(english().say("item-unknown")).as_json())?;
    Ok(HttpResponse::Ok().json(item))
}

/// The body may omit the code, since it is in the URL.
pub async fn put_item(page: Page<ChangeCatalogue, Catalogue>, code: Path<String>, body: Json<Value>) -> Answer {
    let refuse = |text: String| Refusal::bad_request(text).as_json();
    let mut body = body.into_inner();
    let Some(fields) = body.as_object_mut() else { return Err(refuse("An item is a JSON object.".to_owned())) };
    let code = code.into_inner();
    if fields.get("code").is_some_and(|inside| inside.as_str() != Some(&code)) {
        return Err(refuse("The code in the body is not the code in the address.".to_owned()));
    }
    fields.insert("code".to_owned(), code.into());
    let item: Item =
        serde_json::from_value(body).map_err(|error| refuse(format!("The item cannot be used: {error}.")))?;
    published(page.change.put_items.ask(PutItems { items: vec![item] }).await)
}

pub async fn put_items(page: Page<ChangeCatalogue, Catalogue>, body: Json<Vec<Item>>) -> Answer {
    published(page.change.put_items.ask(PutItems { items: body.into_inner() }).await)
}

pub async fn remove_item(page: Page<ChangeCatalogue, Catalogue>, code: Path<String>) -> Answer {
    published(page.change.remove_items.ask(RemoveItems { codes: vec![ItemCode(code.into_inner())] }).await)
}

/// A CSV body; answers when the import has ended, or 202 when it takes longer.
pub async fn import(page: Page<ChangeCatalogue, Catalogue>, asked: Query<imports::Asked>, body: Payload) -> Answer {
    imports::begin(&page, &english(), &asked, body).await.map_err(Refusal::as_json)?;
    let view = imports::ended(&page, IMPORT_WAITS).await;
    Ok(match view.phase {
        ImportPhase::Done => HttpResponse::Ok().json(view),
        ImportPhase::Refused | ImportPhase::Failed => {
            let text = view.failure.clone().unwrap_or_else(|| {
                format!("{} of {} rows cannot be used; nothing was changed.", view.bad_rows, view.rows)
            });
            let refusal = Refusal::against_rules(text);
            HttpResponse::build(refusal.status())
                .json(json!({ "code": refusal.code(), "text": refusal.text(), "import": view }))
        }
        ImportPhase::None | ImportPhase::Checking | ImportPhase::Applying => HttpResponse::Accepted().json(view),
    })
}

pub async fn put_barcode_rules(page: Page<ChangeCatalogue, Catalogue>, body: Json<Vec<BarcodeRule>>) -> Answer {
    published(page.change.put_barcode_rules.ask(PutBarcodeRules { rules: body.into_inner() }).await)
}
