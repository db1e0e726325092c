//! Makes the small picture that is kept for an item and sent to every store.

use domain::validation::ValidationError;
use image::DynamicImage;
use web::pictures::{PictureLimits, small_jpeg, smaller_jpeg};

/// A photo then takes about 10 kB, and is sharp on a page or a key of a till.
const SIDE_PIXELS: u32 = 256;

/// A JPEG file that we have written, so it has nothing of the original but its pixels.
#[derive(Clone, derive_more::Debug)]
#[debug("ItemPicture({} bytes)", _0.len())]
pub struct ItemPicture(pub(crate) Vec<u8>);

impl ItemPicture {
    /// They admit a phone's photo of 50 megapixels.
    pub const LIMITS: PictureLimits = PictureLimits { megabytes: 20, side_pixels: 8_200 };

    pub fn shrink(original: DynamicImage) -> Result<ItemPicture, ValidationError> {
        small_jpeg(&original, SIDE_PIXELS).map(ItemPicture)
    }

    /// `file` is a larger picture that we have written.
    pub fn of_jpeg(file: &[u8]) -> Option<ItemPicture> {
        smaller_jpeg(file, SIDE_PIXELS).map(|smaller| ItemPicture(smaller.file))
    }
}
