//! The shop's style sheets and scripts. Their address has their digest, so a browser asks for them only once.

use std::sync::LazyLock;

use actix_web::HttpRequest;
use web::http_error::{HttpError, HttpResult};

use super::paths::ROOT;

const TEXTS_BY_NAME: [(&str, &str); 7] = [
    ("console.css", web::assets::CONSOLE_CSS),
    ("pages.css", include_str!("../../../../assets/pages.css")),
    ("book.css", include_str!("../../../../assets/book.css")),
    ("book.js", include_str!("../../../../assets/book.js")),
    ("elements.js", include_str!("../../../../assets/elements.js")),
    ("plan.js", include_str!("../../../../assets/plan.js")),
    ("purchase.js", include_str!("../../../assets/purchase.js")),
];

pub(super) static FOLDER: LazyLock<String> =
    LazyLock::new(|| format!("{ROOT}/assets/{:016x}", tickets::digest(&TEXTS_BY_NAME)));

pub(super) async fn file(request: HttpRequest) -> HttpResult {
    let wanted = request.match_info().query("name");
    let (name, text) =
        TEXTS_BY_NAME.into_iter().find(|(name, _)| *name == wanted).ok_or_else(HttpError::no_such_page)?;
    Ok(web::assets::file(name, text))
}
