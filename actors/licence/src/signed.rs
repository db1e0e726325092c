//! Signed documents and their files.
//!
//! A document is the base64 of: the signer's public key (32 bytes), the signature (64 bytes) and the signed text. That
//! text is `oslic1/KIND/` followed by JSON with sorted keys and no spaces, so one kind never passes for another.

use std::marker::PhantomData;

use data_encoding::BASE64_NOPAD;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::keys::{LicencePublicKey, SecretKey};
use crate::reason::LicenceReason;

/// Leaves room for a whole mail around the licence.
pub const FILE_BYTES_MAX: usize = 64 << 10;
const FORMAT: &str = "oslic1/";
const LINE_CHARS: usize = 64;

pub trait Signable: Serialize + DeserializeOwned {
    const KIND: &'static str;
}

/// A document whose signature has not been checked yet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent, bound = "")]
pub struct Signed<D> {
    base64: String,
    #[serde(skip)]
    kind: PhantomData<D>,
}

impl<D: Signable> Signed<D> {
    pub fn new(document: &D, key: &SecretKey) -> Signed<D> {
        let mut json = serde_json::to_value(document).expect("a document can be written as JSON");
        json.sort_all_objects();
        let text = format!("{FORMAT}{}/{json}", D::KIND).into_bytes();
        Signed { base64: BASE64_NOPAD.encode(&key.sign(&text)), kind: PhantomData }
    }

    /// Returns the document, if one of the `trusted` keys signed it. Fails with one of the first four reasons.
    pub fn verify(&self, trusted: &[LicencePublicKey]) -> Result<D, LicenceReason> {
        let bytes = BASE64_NOPAD.decode(self.base64.as_bytes()).map_err(|_| LicenceReason::Unreadable)?;
        let (key, rest) = bytes.split_first_chunk::<32>().ok_or(LicenceReason::Unreadable)?;
        let (signature, text) = rest.split_first_chunk::<64>().ok_or(LicenceReason::Unreadable)?;
        let named = text.strip_prefix(FORMAT.as_bytes()).ok_or(LicenceReason::Unreadable)?;
        let json = named.strip_prefix(format!("{}/", D::KIND).as_bytes()).ok_or(LicenceReason::WrongKind)?;

        let key = trusted.iter().find(|trusted| trusted.0 == *key).ok_or(LicenceReason::UnknownKey)?;
        if !key.has_signed(text, signature) {
            return Err(LicenceReason::Forged);
        }
        serde_json::from_slice(json).map_err(|_| LicenceReason::Unreadable)
    }

    pub fn to_file(&self) -> String {
        let lines: Vec<_> = self.base64.as_bytes().chunks(LINE_CHARS).map(String::from_utf8_lossy).collect();
        let kind = D::KIND.to_uppercase();
        let body = lines.join("\n");
        format!("-----BEGIN OPENSTORE {kind}-----\n{body}\n-----END OPENSTORE {kind}-----\n")
    }

    /// Reads the first document in a file. Tolerates what editors and mail programs do: UTF-16, text around it, quote
    /// marks, rewrapped lines, typographic dashes.
    pub fn from_file(file: &[u8]) -> Result<Signed<D>, LicenceReason> {
        if file.len() > FILE_BYTES_MAX {
            return Err(LicenceReason::Unreadable);
        }

        let (text, ..) = encoding_rs::UTF_8.decode(file);
        let mut text = text.into_owned();
        text.retain(|sign| sign.is_ascii_alphanumeric() || "+/-–—".contains(sign));
        let (_, rest) = text.split_once("BEGINOPENSTORE").ok_or(LicenceReason::Unreadable)?;
        let (inside, _) = rest.split_once("ENDOPENSTORE").ok_or(LicenceReason::Unreadable)?;
        // The kind in the header is skipped: only the signed one counts.
        Ok(Signed { base64: inside.split(['-', '–', '—']).skip(1).collect(), kind: PhantomData })
    }
}
