//! A receipt for programs: as JSON, or by mail to a customer.

use actix_web::HttpResponse;
use actix_web::web::Path;
use serde::Deserialize;
use serde_json::json;
use web::body::Json;
use web::refusal::Refusal;

use crate::Reader;
use crate::view::{Number, find, send};

pub(crate) async fn receipt(page: Reader, number: Path<Number>) -> Result<HttpResponse, Refusal> {
    let (state, receipt) = find(&page, &number).await.map_err(Refusal::as_json)?;
    Ok(HttpResponse::Ok().json(json!({ "state": state, "receipt": receipt })))
}

#[derive(Deserialize)]
pub(crate) struct Recipient {
    to: String,
}

pub(crate) async fn mail(
    page: Reader,
    number: Path<Number>,
    recipient: Json<Recipient>,
) -> Result<HttpResponse, Refusal> {
    send(&page, &number, &recipient.to).await.map_err(Refusal::as_json)?;
    Ok(HttpResponse::Accepted().finish())
}
