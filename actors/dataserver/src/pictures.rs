//! Makes the small picture that is kept for an item and sent to every store.

use domain::validation::ValidationError;
use domain::validation_error;
use image::codecs::jpeg::JpegEncoder;
use image::{DynamicImage, Rgb, RgbImage};

/// A photo then takes about 10 kB, and is sharp on a page or a key of a till.
const SIDE_PIXELS: u32 = 256;
const JPEG_QUALITY: u8 = 82;

/// A JPEG file that we have written, so it has nothing of the original but its pixels.
#[derive(Clone, derive_more::Debug)]
#[debug("ItemPicture({} bytes)", _0.len())]
pub struct ItemPicture(pub(crate) Vec<u8>);

impl ItemPicture {
    /// Keeps the proportions, and makes transparent pixels white.
    pub fn shrink(original: DynamicImage) -> Result<ItemPicture, ValidationError> {
        let fits = original.width().max(original.height()) <= SIDE_PIXELS;
        let pixels = if fits { original } else { original.thumbnail(SIDE_PIXELS, SIDE_PIXELS) }.into_rgba8();
        let on_white = RgbImage::from_fn(pixels.width(), pixels.height(), |x, y| {
            let [red, green, blue, opacity] = pixels.get_pixel(x, y).0;
            let ink = |channel: u8| (u16::from(u8::MAX - channel) * u16::from(opacity) / u16::from(u8::MAX)) as u8;
            Rgb([red, green, blue].map(|channel| u8::MAX - ink(channel)))
        });
        let mut file = Vec::new();
        let written = JpegEncoder::new_with_quality(&mut file, JPEG_QUALITY).encode_image(&on_white);
        written.map_err(|_| validation_error!("", "bad-picture-format"))?;
        Ok(ItemPicture(file))
    }
}
