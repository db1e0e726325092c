//! Shows a refusal as a page in the visitor's language, under their menu.

use actix_web::body::{BoxBody, MessageBody};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::middleware::Next;
use actix_web::web::Data;
use actix_web::{Error, HttpMessage, HttpRequest, HttpResponse, ResponseError};
use askama::Template;

use crate::authentication::{Authenticator, Principal};
use crate::http_error::{ErrorTemplate, HttpError};
use crate::site::Site;
use crate::texts::{Language, Localizer, language_of};
use crate::{console, layout};

#[derive(Template)]
#[template(path = "refusal_in_frame.html")]
struct InFrame<'a> {
    page: ErrorTemplate<'a>,
    back: String,
}

/// The refusal under the menu, with a link back; `None` unless the visitor has signed in.
async fn in_frame(request: &HttpRequest, refusal: &HttpError, language: Language) -> Option<HttpResponse> {
    let site = request.app_data::<Data<Site>>()?;
    let admitted = request.extensions().get::<Principal>().cloned();
    let principal = match admitted {
        Some(principal) => principal,
        // Looking up the session is what failed: do not wait for the database twice.
        None if refusal.status().is_server_error() => return None,
        None => request.app_data::<Data<Authenticator>>()?.authenticate(request).await.ok()??,
    };
    let principal = Principal { language, ..principal };
    let l10n = Localizer::of_kit(language);
    let page = ErrorTemplate { l10n, code: refusal.code(), text: refusal.message(&l10n) };
    let body = InFrame { page, back: layout::previous_address(request) };
    let mut answer = console::titled_page(&site.frame(&l10n.tr("did-not-work"), "", &principal), &body).ok()?;
    *answer.status_mut() = refusal.status();
    Some(answer)
}

fn asks_for_json(request: &HttpRequest) -> bool {
    request.query_string().split('&').any(|pair| pair == "format=json")
}

/// Middleware that renders refusal pages in the visitor's language and with their menu, or as JSON if the address has
/// `format=json`.
pub async fn in_language(
    request: ServiceRequest,
    next: Next<impl MessageBody + 'static>,
) -> Result<ServiceResponse<BoxBody>, Error> {
    // The call consumes the request.
    let language = language_of(request.request());
    let answer = next.call(request).await?;
    let refusal = answer.response().error().and_then(|error| error.as_error::<HttpError>());
    match refusal.filter(|refusal| refusal.is_page()).cloned() {
        Some(refusal) if asks_for_json(answer.request()) => {
            Ok(answer.into_response(refusal.as_json().error_response()))
        }
        Some(refusal) => {
            let refusal = refusal.with_language(language);
            let page = in_frame(answer.request(), &refusal, language).await;
            Ok(answer.into_response(page.unwrap_or_else(|| refusal.error_response())))
        }
        None => Ok(answer.map_into_boxed_body()),
    }
}
