//! The texts that are signed in the handshake. Pure functions; the bytes are specified in `docs/reference/protocol.md`.
//!
//! Each text begins with its purpose and a zero byte, and contains a fresh nonce from the other side, so a signature
//! cannot be replayed on another connection or for another purpose.

use data_encoding::HEXLOWER;
use rustls::pki_types::CertificateDer;
use sha2::{Digest, Sha256};

use crate::frame::headers::encode_peer;
use crate::frame::{Frame, FrameError, Hello};

const UPPER: &[u8] = b"openstore link 1 upper\0";
const LOWER: &[u8] = b"openstore link 1\0";
/// How the token field of a Hello begins if the node has a key instead: 32 random bytes in hexadecimal follow.
const KEY_PREFIX: &str = "key:";

/// The token field of a node with a key: a marker, and a nonce for the upper node to sign.
pub fn hello_token() -> String {
    format!("{KEY_PREFIX}{}", HEXLOWER.encode(&rand::random::<[u8; 32]>()))
}

pub fn shows_key(token: &str) -> bool {
    token.starts_with(KEY_PREFIX)
}

/// What the upper node signs in its Challenge.
pub fn upper_text(hello: &Hello, nonce: &[u8; 32], time_ms: u64) -> Result<Vec<u8>, FrameError> {
    let hello_digest = Sha256::digest(Frame::Hello(hello.clone()).encode()?);
    Ok([UPPER, hello_digest.as_slice(), nonce, &time_ms.to_le_bytes()].concat())
}

/// What the lower node signs in its Auth. `upper` is the certificate that the upper node presented.
pub fn lower_text(hello: &Hello, nonce: &[u8; 32], upper: &CertificateDer<'_>) -> Vec<u8> {
    let fingerprint = Sha256::digest(upper);
    let start = [LOWER, nonce, fingerprint.as_slice()].concat();
    [&start, &encode_peer(&hello.name, hello.role)[..], &hello.incarnation.to_le_bytes()].concat()
}
