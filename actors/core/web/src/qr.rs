//! QR codes as pictures in a page.

use askama::Template;
use qrcode::{Color, QrCode};

/// Readers need this many white modules around a QR code.
const MARGIN: usize = 4;

#[derive(Template)]
#[template(
    ext = "html",
    source = r##"<svg class="qr" role="img" aria-label="{{ label }}" width="208" height="208" viewBox="0 0 {{ size }} {{ size }}" shape-rendering="crispEdges"><rect width="100%" height="100%" fill="#fff"/><path d="{{ path }}"/></svg>"##
)]
struct QrTemplate {
    label: String,
    size: usize,
    path: String,
}

/// Returns the markup of the code of `text`, or `None` if that is too long for one.
pub fn picture(label: String, text: &str) -> Option<String> {
    let code = QrCode::new(text).ok()?;
    let dark = code.to_colors().into_iter().enumerate().filter(|(_, color)| *color == Color::Dark);
    let path =
        dark.map(|(at, _)| format!("M{} {}h1v1h-1z", at % code.width() + MARGIN, at / code.width() + MARGIN)).collect();
    QrTemplate { label, size: code.width() + 2 * MARGIN, path }.render().ok()
}
