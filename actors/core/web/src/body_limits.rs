//! Limits on the size of request bodies. Routes set them, and the readers of bodies apply them.

use actix_web::HttpRequest;

/// The largest bodies that are read.
#[derive(Clone, Copy, Debug)]
pub struct BodyLimits {
    pub json_bytes_max: usize,
    pub form_bytes_max: usize,
}

impl BodyLimits {
    /// A server without pages takes only the sign-in form of its operations.
    pub(crate) fn of(request: &HttpRequest) -> BodyLimits {
        request.app_data().copied().unwrap_or(BodyLimits { json_bytes_max: 16 * 1024, form_bytes_max: 16 * 1024 })
    }
}

/// Whether the request announces a body of more than `bytes_max`, so that it can be refused before it is read.
pub fn announces_more_than(request: &HttpRequest, bytes_max: u64) -> bool {
    let announced = request.headers().get("content-length").and_then(|bytes| bytes.to_str().ok()?.parse().ok());
    announced > Some(bytes_max)
}
