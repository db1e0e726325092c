//! The picture at the top of a receipt.

use data_encoding::BASE64;
use serde::{Deserialize, Serialize};

/// A picture in black and white, as a receipt printer takes it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Logo {
    /// In dots, from 1 to [`Logo::WIDTH_MAX`].
    pub width: u16,
    /// In dots, from 1 to [`Logo::HEIGHT_MAX`].
    pub height: u16,
    /// The rows in Base64. A dot is one bit, the highest bit comes first and 1 is black. A row is padded to whole bytes.
    pub dots: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LogoError {
    #[error("a logo has from 1 by 1 to {} by {} dots", Logo::WIDTH_MAX, Logo::HEIGHT_MAX)]
    Size,
    #[error("the dots of the logo are not {bytes} bytes in Base64")]
    Dots { bytes: usize },
}

impl Logo {
    /// The narrowest printers for paper of 80 mm have this many dots in a row.
    pub const WIDTH_MAX: u16 = 512;
    /// This takes 32 mm of paper.
    pub const HEIGHT_MAX: u16 = 256;

    /// A logo of these rows, each padded to whole bytes.
    pub fn from_rows(width: u16, height: u16, rows: &[u8]) -> Logo {
        Logo { width, height, dots: BASE64.encode(rows) }
    }

    /// The bytes of its rows, if it is within the limits and has just the dots that its size says.
    pub fn rows(&self) -> Result<Vec<u8>, LogoError> {
        if !(1..=Logo::WIDTH_MAX).contains(&self.width) || !(1..=Logo::HEIGHT_MAX).contains(&self.height) {
            return Err(LogoError::Size);
        }
        let bytes = usize::from(self.width.div_ceil(8)) * usize::from(self.height);
        if self.dots.len() != BASE64.encode_len(bytes) {
            return Err(LogoError::Dots { bytes });
        }
        let rows = BASE64.decode(self.dots.as_bytes()).ok();
        rows.filter(|rows| rows.len() == bytes).ok_or(LogoError::Dots { bytes })
    }
}
