//! QR codes as pictures in a page.

use askama::Template;
use qrcode::bits::Bits;
use qrcode::{Color, EcLevel, QrCode, Version};

/// Readers need this many white modules around a QR code.
const MARGIN: usize = 4;
/// This designator says that the bytes are UTF-8.
const UTF_8: u32 = 26;
const VERSION_MAX: i16 = 40;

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

/// Readers guess the encoding unless a code names it.
fn encode(text: &str) -> Option<QrCode> {
    if text.is_ascii() {
        return QrCode::new(text).ok();
    }
    (1..=VERSION_MAX).find_map(|version| {
        let mut bits = Bits::new(Version::Normal(version));
        bits.push_eci_designator(UTF_8).ok()?;
        bits.push_byte_data(text.as_bytes()).ok()?;
        bits.push_terminator(EcLevel::M).ok()?;
        QrCode::with_bits(bits, EcLevel::M).ok()
    })
}

/// Returns the markup of the code of `text`, or `None` if that is too long for one.
pub fn picture(label: String, text: &str) -> Option<String> {
    let code = encode(text)?;
    let dark = code.to_colors().into_iter().enumerate().filter(|(_, color)| *color == Color::Dark);
    let path =
        dark.map(|(at, _)| format!("M{} {}h1v1h-1z", at % code.width() + MARGIN, at / code.width() + MARGIN)).collect();
    QrTemplate { label, size: code.width() + 2 * MARGIN, path }.render().ok()
}
