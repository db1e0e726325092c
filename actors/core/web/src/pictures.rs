//! Takes uploaded pictures, and says where the picture of an item is served.

use std::io::Cursor;
use std::time::Duration;

use actix_web::HttpRequest;
use actix_web::web::Payload;
use domain::validation::ValidationError;
use domain::validation_error;
use image::codecs::jpeg::JpegEncoder;
use image::{DynamicImage, ImageDecoder, ImageError, ImageReader, Limits, Rgb, RgbImage};
use tokio::sync::Semaphore;

use crate::address::with_query;
use crate::body_limits::announces_more_than;
use crate::forms::explain;
use crate::http_error::HttpError;
use crate::texts::Localizer;

pub const ITEM_PICTURE: &str = "/catalogue/picture";
const UPLOAD_DEADLINE: Duration = Duration::from_secs(60);
const JPEG_QUALITY: u8 = 82;

/// A photo takes hundreds of megabytes while it is decoded, so only one is decoded at a time.
static DECODING: Semaphore = Semaphore::const_new(1);

/// The address changes with the picture's `version`, so a browser may keep what it gets.
pub fn item_picture_address(code: &str, version: u64) -> String {
    with_query(ITEM_PICTURE, [("code", code), ("version", &version.to_string())])
}

/// Keeps the proportions, and makes transparent pixels white. The file has nothing of the original but its pixels.
pub fn small_jpeg(original: &DynamicImage, side_pixels: u32) -> Result<Vec<u8>, ValidationError> {
    let fits = original.width().max(original.height()) <= side_pixels;
    let pixels = if fits { original.to_rgba8() } else { original.thumbnail(side_pixels, side_pixels).into_rgba8() };
    let on_white = RgbImage::from_fn(pixels.width(), pixels.height(), |x, y| {
        let [red, green, blue, opacity] = pixels.get_pixel(x, y).0;
        let ink = |channel: u8| (u16::from(u8::MAX - channel) * u16::from(opacity) / u16::from(u8::MAX)) as u8;
        Rgb([red, green, blue].map(|channel| u8::MAX - ink(channel)))
    });
    let mut file = Vec::new();
    let written = JpegEncoder::new_with_quality(&mut file, JPEG_QUALITY).encode_image(&on_white);
    written.map_err(|_| validation_error!("", "bad-picture-format"))?;
    Ok(file)
}

pub struct SizedJpeg {
    pub file: Vec<u8>,
    pub width: u32,
    pub height: u32,
}

/// Shrinks a file that [`small_jpeg`] has written even more. It takes a processor for some milliseconds.
pub fn smaller_jpeg(file: &[u8], side_pixels: u32) -> Option<SizedJpeg> {
    let picture = image::load_from_memory(file).ok()?.thumbnail(side_pixels, side_pixels);
    Some(SizedJpeg { file: small_jpeg(&picture, side_pixels).ok()?, width: picture.width(), height: picture.height() })
}

#[derive(Clone, Copy)]
pub struct PictureLimits {
    pub megabytes: usize,
    /// A small file can describe a huge picture, so its sides are limited too.
    pub side_pixels: u32,
}

impl PictureLimits {
    pub fn bytes(self) -> usize {
        self.megabytes << 20
    }

    /// Returns the sentence that refuses a large file. The page says it too, before it sends anything.
    pub fn too_large(self, l10n: &Localizer) -> String {
        l10n.tr_with("picture-too-large", [("max", self.megabytes.into())])
    }

    /// Reads a body that is a PNG or JPEG file, and converts it on another thread. Refusals are JSON, for the script.
    pub async fn receive<T: Send + 'static>(
        self,
        l10n: &Localizer,
        request: &HttpRequest,
        body: Payload,
        convert: fn(DynamicImage) -> Result<T, ValidationError>,
    ) -> Result<T, HttpError> {
        let too_large = || HttpError::too_large(self.too_large(l10n)).as_json();
        let broken_off = || HttpError::bad_request(l10n.tr("picture-broken-off")).as_json();
        if announces_more_than(request, self.bytes() as u64) {
            return Err(too_large());
        }
        let file = match tokio::time::timeout(UPLOAD_DEADLINE, body.to_bytes_limited(self.bytes())).await {
            Ok(Ok(Ok(file))) => file,
            Ok(Err(_)) => return Err(too_large()),
            Ok(Ok(Err(_))) | Err(_) => return Err(broken_off()),
        };

        let converted = self.read(file.into(), convert).await;
        converted.map_err(|invalid| HttpError::against_rules(explain(l10n, &invalid)).as_json())
    }

    /// Converts a PNG or JPEG file on another thread.
    pub async fn read<T: Send + 'static>(
        self,
        file: Vec<u8>,
        convert: fn(DynamicImage) -> Result<T, ValidationError>,
    ) -> Result<T, ValidationError> {
        let turn = tokio::time::timeout(UPLOAD_DEADLINE, DECODING.acquire()).await;
        let turn = turn.map_err(|_| validation_error!("", "picture-broken-off"))?;
        let converted = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            match self.decode(&file) {
                Ok(picture) => convert(picture),
                Err(ImageError::Limits(_)) => Err(validation_error!("", "bad-picture-pixels", max = self.side_pixels)),
                Err(_) => Err(validation_error!("", "bad-picture-format")),
            }
        });
        converted.await.map_err(|_| validation_error!("", "bad-picture-format"))?
    }

    fn decode(self, file: &[u8]) -> Result<DynamicImage, ImageError> {
        let mut limits = Limits::default();
        limits.max_image_width = Some(self.side_pixels);
        limits.max_image_height = Some(self.side_pixels);
        let mut reader = ImageReader::new(Cursor::new(file)).with_guessed_format()?;
        reader.limits(limits);
        let mut decoder = reader.into_decoder()?;
        // A phone stores its photos on their side, with a note that says so.
        let orientation = decoder.orientation()?;
        let mut picture = DynamicImage::from_decoder(decoder)?;
        picture.apply_orientation(orientation);
        Ok(picture)
    }
}
