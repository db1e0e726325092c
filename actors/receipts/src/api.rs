//! A receipt for programs: as JSON, or by mail to a customer.

use actix_web::HttpResponse;
use actix_web::web::Path;
use messages::v1::receipt::Receipt;
use schemars::JsonSchema;
use sea_orm::Iterable;
use serde::{Deserialize, Serialize};
use trade::receipts::StoredReceiptKind;
use web::body::Json;
use web::rights::ViewSales;
use web::routes::GuardedRoute;
use web::routes::api::{JsonError, JsonResponse, JsonResult, get, post};

use crate::LoadedReceipt;
use crate::ReceiptsPage;
use crate::rights::MailReceipts;
use crate::view::{ReceiptPath, find, send};

pub(crate) fn routes() -> [GuardedRoute; 2] {
    let routes = [
        get("/api/v1/receipts/{store}/{till}/{sequence}", Some(ViewSales), receipt, "One receipt."),
        post(
            "/api/v1/receipts/{store}/{till}/{sequence}/mail",
            Some(MailReceipts),
            mail,
            "Queue a sale or a return as a mail.",
        )
        .documented(|operation| {
            operation.note("Each request sends one mail. It is refused with 422 if this server sends no mail.");
            operation.status("202", "The mail is queued.");
        }),
    ];
    routes.map(GuardedRoute::for_stores)
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct FoundReceipt {
    #[schemars(extend("enum" = Vec::from_iter(StoredReceiptKind::iter().map(StoredReceiptKind::as_str))))]
    state: &'static str,
    receipt: Receipt,
}

async fn receipt(page: ReceiptsPage, number: Path<ReceiptPath>) -> JsonResult<FoundReceipt> {
    let LoadedReceipt { kind, receipt, .. } = find(&page, &number).await?;
    Ok(JsonResponse::ok(&FoundReceipt { state: kind.as_str(), receipt }))
}

#[derive(Deserialize, JsonSchema)]
#[schemars(inline)]
struct MailBody {
    #[schemars(email)]
    to: String,
}

async fn mail(
    page: ReceiptsPage,
    number: Path<ReceiptPath>,
    recipient: Json<MailBody>,
) -> Result<HttpResponse, JsonError> {
    send(&page, &number, &recipient.to).await?;
    Ok(HttpResponse::Accepted().finish())
}
