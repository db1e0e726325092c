//! A key that derives secrets, and hides values from those who only carry or store them.

use data_encoding::BASE64URL_NOPAD;
use ring::aead::{Aad, CHACHA20_POLY1305, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use ring::hmac;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::json;

#[derive(Clone, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SealingKey(pub(super) [u8; 32]);

impl SealingKey {
    pub fn random() -> SealingKey {
        SealingKey(rand::random())
    }

    /// What it seals is only as safe as `secret` is hard to guess.
    pub fn of_secret(secret: &str) -> SealingKey {
        SealingKey(blake3::derive_key("OpenStore sealing key", secret.as_bytes()))
    }

    /// JSON keeps the parts apart, so that no two lists give the same tag.
    fn tag(&self, purpose: &[&str]) -> hmac::Tag {
        hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &self.0), json!(purpose).to_string().as_bytes())
    }

    /// Returns 43 characters that are fit for an address.
    pub fn derive(&self, purpose: &[&str]) -> String {
        BASE64URL_NOPAD.encode(self.tag(purpose).as_ref())
    }

    fn cipher(&self, purpose: &[&str]) -> LessSafeKey {
        LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, self.tag(purpose).as_ref()).expect("a tag has 32 bytes"))
    }

    pub fn seal(&self, purpose: &[&str], value: &impl Serialize) -> String {
        let nonce: [u8; NONCE_LEN] = rand::random();
        let mut bytes = json!(value).to_string().into_bytes();
        self.cipher(purpose)
            .seal_in_place_append_tag(Nonce::assume_unique_for_key(nonce), Aad::empty(), &mut bytes)
            .expect("only hundreds of gigabytes are too long");
        BASE64URL_NOPAD.encode(&[nonce.as_slice(), &bytes].concat())
    }

    /// Returns `None` unless this key has sealed the text for the same purpose.
    pub fn open<T: DeserializeOwned>(&self, purpose: &[&str], sealed: &str) -> Option<T> {
        let mut bytes = BASE64URL_NOPAD.decode(sealed.as_bytes()).ok()?;
        let (nonce, body) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        let plain =
            self.cipher(purpose).open_in_place(Nonce::assume_unique_for_key(*nonce), Aad::empty(), body).ok()?;
        serde_json::from_slice(plain).ok()
    }
}
