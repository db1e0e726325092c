//! Turns an uploaded picture into the black dots that a receipt printer can print.
//!
//! An upload stores nothing. Its answer goes into a hidden field, and is saved with the rest of the form.

use std::io::Cursor;

use actix_web::web::Payload;
use actix_web::{HttpRequest, HttpResponse};
use data_encoding::BASE64;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use image::imageops::{BiLevel, dither};
use image::{DynamicImage, GrayImage, ImageFormat, Luma};
use messages::v1::settings::Logo;
use web::http_error::HttpResult;
use web::pictures::PictureLimits;

use super::OwnerPage;

pub(crate) const PATH: &str = "/settings/logo";
pub(crate) const LIMITS: PictureLimits = PictureLimits { megabytes: 5, side_pixels: 6_000 };
/// The printable width of a 58 mm roll, so that the logo fits every printer.
const WIDTH_DOTS: u32 = 384;
/// Two and a half centimetres of paper on every receipt.
const HEIGHT_DOTS: u32 = 200;
/// Shades this close to white or black are not dithered, which keeps a scan's background and letters clean.
const FLAT_SHADES: u8 = 64;

pub(super) async fn upload(page: OwnerPage, request: HttpRequest, body: Payload) -> HttpResult {
    let logo = LIMITS.receive(&page.l10n, &request, body, from_picture).await?;
    Ok(HttpResponse::Ok().json(serde_json::json!({ "value": to_field(&logo) })))
}

fn from_picture(picture: DynamicImage) -> Result<Logo, ValidationError> {
    let fits = picture.width() <= WIDTH_DOTS && picture.height() <= HEIGHT_DOTS;
    let picture = if fits { picture } else { picture.thumbnail(WIDTH_DOTS, HEIGHT_DOTS) };
    let mut shades = on_white_paper(&picture);
    // The library's dithering needs a neighbour to the right.
    require!(shades.width() > 1, "logo", "bad-logo-blank");
    dither(&mut shades, &BiLevel);

    let row_bytes = shades.width().div_ceil(8) as usize;
    let mut dots = vec![0_u8; row_bytes * shades.height() as usize];
    for (x, y, _) in shades.enumerate_pixels().filter(|(.., shade)| shade.0[0] == 0) {
        dots[y as usize * row_bytes + x as usize / 8] |= 0x80 >> (x % 8);
    }
    require!(dots.iter().any(|byte| *byte != 0), "logo", "bad-logo-blank");
    Ok(Logo::from_rows(shades.width() as u16, shades.height() as u16, &dots))
}

/// Transparent pixels become white.
fn on_white_paper(picture: &DynamicImage) -> GrayImage {
    let pixels = picture.to_luma_alpha8();
    GrayImage::from_fn(pixels.width(), pixels.height(), |x, y| {
        let [shade, opacity] = pixels.get_pixel(x, y).0;
        let ink = u16::from(u8::MAX - shade) * u16::from(opacity) / u16::from(u8::MAX);
        Luma([match u8::MAX - ink as u8 {
            dark if dark < FLAT_SHADES => 0,
            light if light > u8::MAX - FLAT_SHADES => u8::MAX,
            between => between,
        }])
    })
}

/// The logo as the text of a hidden field: "WIDTH HEIGHT DOTS".
pub(super) fn to_field(logo: &Logo) -> String {
    format!("{} {} {}", logo.width, logo.height, logo.dots)
}

pub(super) fn from_field(text: &str) -> Result<Logo, ValidationError> {
    let read = || {
        let mut parts = text.splitn(3, ' ');
        let width = parts.next()?.parse().ok()?;
        let height = parts.next()?.parse().ok()?;
        Some(Logo { width, height, dots: parts.next()?.to_owned() })
    };
    read().filter(|logo| logo.rows().is_ok()).ok_or_else(|| validation_error!("logo", "bad-picture-format"))
}

/// The address of a picture that shows the dots; `None` if they do not fill the logo's size.
pub(super) fn data_url(logo: &Logo) -> Option<String> {
    let dots = logo.rows().ok()?;
    let row_bytes = usize::from(logo.width).div_ceil(8);
    let picture = GrayImage::from_fn(logo.width.into(), logo.height.into(), |x, y| {
        let is_black = dots[y as usize * row_bytes + x as usize / 8] & (0x80 >> (x % 8)) != 0;
        Luma([if is_black { 0 } else { u8::MAX }])
    });
    let mut png = Cursor::new(Vec::new());
    picture.write_to(&mut png, ImageFormat::Png).ok()?;
    Some(format!("data:image/png;base64,{}", BASE64.encode(png.get_ref())))
}
