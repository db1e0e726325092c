//! The one-time token of an enrolment, as it is printed and typed. Pure.

use std::fmt;
use std::str::FromStr;

use data_encoding::{BASE32_NOPAD, HEXLOWER};
use sha2::{Digest, Sha256};

use crate::apply::Peer;
use crate::trust::key::PublicKey;

const PREFIX: &str = "OS1-";
const BYTES: usize = 8 + 20 + 16;

/// `OS1-` and 71 base32 characters: the id, the secret and the authority's fingerprint.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[debug("EnrolmentToken({})", self.id_text())]
pub struct EnrolmentToken {
    id: [u8; 8],
    secret: [u8; 20],
    /// The first 16 bytes of the SHA-256 of the authority's public key.
    pub authority: [u8; 16],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("this is not an enrolment token: expected \"OS1-\" and 71 letters and digits, as printed by the node above")]
pub struct BadToken;

impl EnrolmentToken {
    pub(super) fn draw(authority: [u8; 16]) -> EnrolmentToken {
        EnrolmentToken { id: rand::random(), secret: rand::random(), authority }
    }

    /// The token of a join code. Its authority is learnt from the server, which proves that it knows the secret.
    pub(super) fn derived(stretched: &[u8; 32]) -> EnrolmentToken {
        let id = std::array::from_fn(|index| stretched[index]);
        let secret = std::array::from_fn(|index| stretched[id.len() + index]);
        EnrolmentToken { id, secret, authority: [0; 16] }
    }

    /// The id by which the node above finds the token.
    pub fn id_text(&self) -> String {
        HEXLOWER.encode(&self.id)
    }

    /// Proof that the bearer of the token asks for a certificate for this key: HMAC-SHA256 in hexadecimal.
    pub fn proof(&self, peer: &Peer, key: &PublicKey) -> String {
        super::proof(&self.proving_key(), &super::text(&self.id_text(), peer, key))
    }

    /// What the node above stores instead of the secret.
    pub fn proving_key(&self) -> [u8; 32] {
        Sha256::digest([b"openstore enrolment secret\0".as_slice(), &self.secret].concat()).into()
    }
}

impl fmt::Display for EnrolmentToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let bytes = [self.id.as_slice(), &self.secret, &self.authority].concat();
        write!(f, "{PREFIX}{}", BASE32_NOPAD.encode(&bytes))
    }
}

impl FromStr for EnrolmentToken {
    type Err = BadToken;

    fn from_str(text: &str) -> Result<EnrolmentToken, BadToken> {
        let letters = text.trim().to_ascii_uppercase();
        let letters = letters.strip_prefix(PREFIX).ok_or(BadToken)?;
        let bytes = BASE32_NOPAD.decode(letters.as_bytes()).map_err(|_| BadToken)?;
        let bytes: [u8; BYTES] = bytes.try_into().map_err(|_| BadToken)?;
        let (id, rest) = bytes.split_first_chunk().ok_or(BadToken)?;
        let (secret, authority) = rest.split_first_chunk().ok_or(BadToken)?;
        Ok(EnrolmentToken { id: *id, secret: *secret, authority: authority.try_into().map_err(|_| BadToken)? })
    }
}
