//! A receipt for programs: as JSON, or by mail to a customer.

use actix_web::HttpResponse;
use actix_web::web::Path;
use serde::Deserialize;
use serde_json::json;
use web::body::Json;
use web::http_error::{HttpError, HttpResult};

use crate::ReceiptsPage;
use crate::view::{ReceiptPath, find, send};

pub(crate) async fn receipt(page: ReceiptsPage, number: Path<ReceiptPath>) -> HttpResult {
    let (state, receipt) = find(&page, &number).await.map_err(HttpError::as_json)?;
    Ok(HttpResponse::Ok().json(json!({ "state": state.as_str(), "receipt": receipt })))
}

#[derive(Deserialize)]
pub(crate) struct MailBody {
    to: String,
}

pub(crate) async fn mail(page: ReceiptsPage, number: Path<ReceiptPath>, recipient: Json<MailBody>) -> HttpResult {
    send(&page, &number, &recipient.to).await.map_err(HttpError::as_json)?;
    Ok(HttpResponse::Accepted().finish())
}
