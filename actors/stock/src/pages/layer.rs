//! The middleware of the stock routes: it reads the body within stock's limits, brings the index of the catalogue up
//! to date, and words errors in the visitor's language.

use std::fmt;

use actix_web::body::BoxBody;
use actix_web::dev::{Payload, ServiceRequest, ServiceResponse};
use actix_web::middleware::{Next, from_fn};
use actix_web::{Error, HttpMessage, HttpRequest, HttpResponse, ResponseError, Route};
use domain::stock::document::LINES_MAX;
use domain::validation::ValidationError;
use web::body::{BodyFormat, BufferedBody, JsonLimits, RequestBodyError};
use web::http_error::HttpError;
use web::openapi::operation::OperationPart;
use web::page::Page;
use web::page::relay::RelayedCause;
use web::rights::RequiredRight;
use web::texts::Localizer;

use super::{
    API_DOCUMENTS, API_IMPORT, API_IMPORT_STEP, API_RECIPES, API_RECIPES_STEP, LINES_FILE, RECIPES_FILE, StockBackend,
    error_message,
};
use crate::StockError;
use crate::invoice::FILE_BYTES_MAX;
use crate::rights::{ViewQuantities, ViewStock};

/// A page of a document has 200 lines.
const FORM_BYTES_MAX: usize = 1 << 20;
/// It leaves room for a line too many, so that the refusal can speak of lines.
const DOCUMENT_LIMITS: JsonLimits = JsonLimits { containers: LINES_MAX + 1_000, values: 12 * LINES_MAX };

/// A handler returns it, and the middleware turns it into a refusal.
#[derive(Debug)]
pub(super) enum StockPageError {
    Ledger(StockError),
    /// Several fields of a form are wrong.
    Fields(Vec<ValidationError>),
    Refused(HttpError),
}

impl<E: Into<StockError>> From<E> for StockPageError {
    fn from(error: E) -> StockPageError {
        StockPageError::Ledger(error.into())
    }
}

impl From<HttpError> for StockPageError {
    fn from(refusal: HttpError) -> StockPageError {
        StockPageError::Refused(refusal)
    }
}

pub(super) fn refuse_fields(l10n: &Localizer, errors: &[ValidationError]) -> HttpError {
    HttpError::of_fields(
        errors.iter().map(|invalid| web::forms::refusal(l10n, error_message(l10n, invalid), invalid)).collect(),
    )
}

impl fmt::Display for StockPageError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StockPageError::Ledger(error) => error.fmt(f),
            StockPageError::Fields(errors) => write!(f, "{} fields are wrong", errors.len()),
            StockPageError::Refused(refusal) => refusal.fmt(f),
        }
    }
}

impl OperationPart for StockPageError {}

impl ResponseError for StockPageError {
    /// The middleware replaces it. The default would show the database's words on a route that lacks the middleware.
    fn error_response(&self) -> HttpResponse {
        HttpResponse::InternalServerError().finish()
    }
}

impl StockPageError {
    fn response(&self, l10n: &Localizer, format: BodyFormat) -> HttpResponse {
        let refusal = match self {
            StockPageError::Ledger(StockError::Invalid(invalid)) => {
                HttpError::against_rules(error_message(l10n, invalid))
            }
            StockPageError::Fields(errors) => refuse_fields(l10n, errors),
            StockPageError::Ledger(StockError::Unknown) => HttpError::no_such_page(),
            StockPageError::Ledger(StockError::Database(error)) => HttpError::internal(error),
            StockPageError::Refused(refusal) => refusal.clone(),
        };
        let mut response = HttpResponse::from_error(for_sender(refusal, format));
        if let StockPageError::Ledger(StockError::Database(error)) = self {
            response.extensions_mut().insert(RelayedCause(error.to_string()));
        }
        response
    }
}

/// The route may show costs, so it needs the right to see them beside its own.
pub(super) fn layered(route: Route) -> Route {
    layered_for::<ViewStock>(route)
}

/// The handler itself leaves out the costs for a visitor who may not see them.
pub(super) fn without_costs(route: Route) -> Route {
    layered_for::<ViewQuantities>(route)
}

/// The route needs the right `R` beside its own.
pub(super) fn layered_for<R: RequiredRight>(route: Route) -> Route {
    route.wrap(from_fn(around_handler::<R>))
}

/// Refusals are responses, because an error would bypass the middleware that adds the security headers.
async fn around_handler<R: RequiredRight>(
    mut request: ServiceRequest,
    next: Next<BoxBody>,
) -> Result<ServiceResponse, Error> {
    match request.extract::<Page<R, StockBackend>>().await {
        Ok(page) => handle(page.erase_right(), request, next).await,
        Err(refusal) => Ok(request.error_response(refusal)),
    }
}

async fn handle(
    page: Page<(), StockBackend>,
    mut request: ServiceRequest,
    next: Next<BoxBody>,
) -> Result<ServiceResponse, Error> {
    let format = body_format(request.request());
    let payload = request.take_payload();
    match read_body(&page.l10n, request.request(), payload, FILE_BYTES_MAX, format).await {
        Ok(body) => request.extensions_mut().insert(body),
        Err(refusal) => return Ok(request.error_response(refusal)),
    };

    let answer = match page.stock.index_catalogue().await.and(page.stock.list_places().await) {
        Ok(()) => next.call(request).await?,
        Err(error) => request.error_response(StockPageError::from(error)),
    };
    let error = answer.response().error().and_then(Error::as_error::<StockPageError>);
    Ok(match error.map(|error| error.response(&page.l10n, format)) {
        Some(refusal) => answer.into_response(refusal),
        None => answer,
    })
}

pub(super) fn body_format(request: &HttpRequest) -> BodyFormat {
    match request.match_pattern().as_deref() {
        Some(LINES_FILE | RECIPES_FILE | API_IMPORT | API_IMPORT_STEP | API_RECIPES | API_RECIPES_STEP) => {
            BodyFormat::File
        }
        Some(API_DOCUMENTS) => BodyFormat::Json(DOCUMENT_LIMITS),
        Some(path) if path.starts_with("/api/") => BodyFormat::Json(JsonLimits::USUAL),
        _ => BodyFormat::Form,
    }
}

pub(super) async fn read_body(
    l10n: &Localizer,
    request: &HttpRequest,
    payload: Payload,
    bytes_max: usize,
    format: BodyFormat,
) -> Result<BufferedBody, HttpError> {
    let bytes_max = if matches!(format, BodyFormat::Form) { bytes_max.min(FORM_BYTES_MAX) } else { bytes_max };
    BufferedBody::read(request, payload, bytes_max, format).await.map_err(|error| match error {
        RequestBodyError::TooManyBytes(_) => HttpError::too_large(too_large(l10n, bytes_max)).as_json(),
        other => other.refusal().for_request(request),
    })
}

pub(super) fn too_large(l10n: &Localizer, bytes_max: usize) -> String {
    l10n.tr_with("too-large", [("max", (bytes_max >> 10).into())])
}

/// Files and JSON are sent by scripts, which read refusals as JSON.
pub(super) fn for_sender(refusal: HttpError, format: BodyFormat) -> HttpError {
    if matches!(format, BodyFormat::Form) { refusal } else { refusal.as_json() }
}
