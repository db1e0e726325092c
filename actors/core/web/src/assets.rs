//! The style sheets and scripts of all pages, inside the binary. Their address has their hash, so a browser keeps them
//! for good and gets new ones after an upgrade.

use std::sync::LazyLock;

use actix_web::http::header::{self, ContentType};
use actix_web::{HttpResponse, mime, web};
use sha2::{Digest, Sha256};

struct Asset {
    name: &'static str,
    text: &'static str,
}

pub const CONSOLE_CSS: &str = include_str!("../assets/console.css");
const ASSETS: [Asset; 5] = [
    Asset { name: "live.js", text: include_str!("../assets/live.js") },
    Asset { name: "console.css", text: CONSOLE_CSS },
    Asset { name: "console.js", text: include_str!("../assets/console.js") },
    Asset { name: "pickers.js", text: include_str!("../assets/pickers.js") },
    Asset { name: "tables.js", text: include_str!("../assets/tables.js") },
];
const FOR_GOOD: &str = "public, max-age=31536000, immutable";

static VERSION: LazyLock<String> = LazyLock::new(|| {
    let hash = ASSETS.iter().fold(Sha256::new(), |hash, asset| hash.chain_update(asset.text)).finalize();
    hash.iter().take(6).map(|byte| format!("{byte:02x}")).collect()
});

pub(crate) fn address(name: &str) -> String {
    format!("/assets/{}/{name}", *VERSION)
}

/// Whether `path` is the address of an asset of this version.
pub(crate) fn is_address(path: &str) -> bool {
    ASSETS.iter().any(|asset| path == address(asset.name))
}

pub fn css_address() -> String {
    address("console.css")
}

pub fn js_address() -> String {
    address("live.js")
}

pub fn configure(config: &mut web::ServiceConfig) {
    for Asset { name, text } in ASSETS {
        config.route(&format!("/assets/{{version}}/{name}"), web::get().to(move || async move { file(name, text) }));
    }
}

/// Answers with a style sheet or script that browsers keep for good, so its address must change with its text.
pub fn file(name: &str, text: &'static str) -> HttpResponse {
    let kind = if name.ends_with(".css") { mime::TEXT_CSS_UTF_8 } else { mime::APPLICATION_JAVASCRIPT_UTF_8 };
    HttpResponse::Ok().insert_header(ContentType(kind)).insert_header((header::CACHE_CONTROL, FOR_GOOD)).body(text)
}
