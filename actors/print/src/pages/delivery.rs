//! The route by which a print server on a machine of its own takes tickets from its store server.

use actix_web::HttpResponse;
use messages::v1::kitchen::{DELIVERED_MAX, Deliver};
use web::body::Json;
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::rights::ServeGuests;

use super::spooler_answer;
use crate::tree::PrintServer;

pub(super) async fn receive(page: Page<ServeGuests, PrintServer>, Json(deliver): Json<Deliver>) -> HttpResult {
    if deliver.tickets.len() > DELIVERED_MAX {
        return Err(HttpError::too_large(format!("At most {DELIVERED_MAX} tickets are taken at once.")).as_json());
    }
    let delivered = spooler_answer(page.spooler.reference().ask(deliver).await).map_err(HttpError::as_json)?;
    Ok(HttpResponse::Ok().json(delivered))
}
