//! Turns an uploaded picture into the black dots that a receipt printer can print.
//!
//! An upload stores nothing. Its answer goes into a hidden field, and is saved with the rest of the form.

use std::io::Cursor;
use std::time::Duration;

use actix_web::web::Payload;
use actix_web::{HttpRequest, HttpResponse};
use data_encoding::BASE64;
use domain::validation::ValidationError;
use domain::{require, validation_error};
use image::imageops::{BiLevel, dither};
use image::{DynamicImage, GrayImage, ImageDecoder, ImageError, ImageFormat, ImageReader, Limits, Luma};
use messages::v1::settings::Logo;
use web::http_error::{HttpError, HttpResult};
use web::routes::announces_more_than;
use web::texts::Localizer;

use super::OwnerPage;

pub(crate) const PATH: &str = "/settings/logo";
const FILE_MEGABYTES_MAX: usize = 5;
pub(crate) const FILE_BYTES_MAX: usize = FILE_MEGABYTES_MAX << 20;
const UPLOAD_DEADLINE: Duration = Duration::from_secs(60);
/// A small file can describe a huge picture, so its sides are limited too.
const SIDE_PIXELS_MAX: u32 = 6_000;
/// The printable width of a 58 mm roll, so that the logo fits every printer.
const WIDTH_DOTS: u32 = 384;
/// Two and a half centimetres of paper on every receipt.
const HEIGHT_DOTS: u32 = 200;
/// Shades this close to white or black are not dithered, which keeps a scan's background and letters clean.
const FLAT_SHADES: u8 = 64;

/// The sentence that refuses a file over the limit. The page says it too, before it sends anything.
pub(crate) fn too_large(l10n: &Localizer) -> String {
    l10n.tr_with("logo-too-large", [("max", FILE_MEGABYTES_MAX.into())])
}

pub(super) async fn upload(page: OwnerPage, request: HttpRequest, body: Payload) -> HttpResult {
    let too_large = || HttpError::too_large(too_large(&page.l10n)).as_json();
    if announces_more_than(&request, FILE_BYTES_MAX as u64) {
        return Err(too_large());
    }
    let file = match tokio::time::timeout(UPLOAD_DEADLINE, body.to_bytes_limited(FILE_BYTES_MAX)).await {
        Ok(Ok(Ok(file))) => file,
        Ok(Err(_)) => return Err(too_large()),
        Ok(Ok(Err(_))) | Err(_) => return Err(HttpError::bad_request(page.tr("logo-broken-off")).as_json()),
    };
    let converted = tokio::task::spawn_blocking(move || from_picture(&file)).await.map_err(HttpError::internal)?;
    match converted {
        Ok(logo) => Ok(HttpResponse::Ok().json(serde_json::json!({ "value": to_field(&logo) }))),
        Err(invalid) => Err(HttpError::against_rules(web::forms::explain(&page.l10n, &invalid)).as_json()),
    }
}

fn from_picture(file: &[u8]) -> Result<Logo, ValidationError> {
    let picture = decode(file).map_err(|error| match error {
        ImageError::Limits(_) => validation_error!("logo", "bad-logo-pixels", max = SIDE_PIXELS_MAX),
        _ => validation_error!("logo", "bad-logo-format"),
    })?;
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

fn decode(file: &[u8]) -> Result<DynamicImage, ImageError> {
    let mut limits = Limits::default();
    limits.max_image_width = Some(SIDE_PIXELS_MAX);
    limits.max_image_height = Some(SIDE_PIXELS_MAX);
    let mut reader = ImageReader::new(Cursor::new(file)).with_guessed_format()?;
    reader.limits(limits);
    let mut decoder = reader.into_decoder()?;
    // A phone stores its photos on their side, with a note that says so.
    let orientation = decoder.orientation()?;
    let mut picture = DynamicImage::from_decoder(decoder)?;
    picture.apply_orientation(orientation);
    Ok(picture)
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
    read().filter(|logo| logo.rows().is_ok()).ok_or_else(|| validation_error!("logo", "bad-logo-format"))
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
