//! Keys and certificates: who a node is, and how it proves it.
//!
//! A lower node has an Ed25519 key and a certificate of the authority above it ([`credentials`]). An upper node is an
//! authority ([`authority`]) and certifies itself at each start. Both sign the handshake ([`proof`]); what a
//! certificate says is read and checked in one place ([`certificate`]). People are shown a certificate of a second
//! authority ([`browsers`]).
//!
//! Must never: let a private key out of its file, or trust a date from a lower node's clock.

pub mod authority;
pub mod browsers;
pub mod certificate;
pub mod credentials;
mod files;
pub mod key;
pub mod proof;

use std::path::PathBuf;

/// The folder of keys and certificates in a node's data folder.
pub const FOLDER: &str = "link";

/// Why keys or certificates cannot be used. The messages are for the machine's operator.
#[derive(Debug, thiserror::Error)]
pub enum TrustError {
    #[error("{} cannot be read or written: {source}; check the permissions of its folder", file.display())]
    File { file: PathBuf, source: std::io::Error },
    #[error("{} does not hold {wanted}: restore it from a backup, or enrol this node again", file.display())]
    Content { file: PathBuf, wanted: &'static str },
    #[error("{} does not hold {wanted}: see tls_certificate and tls_key in [link]", file.display())]
    Given { file: PathBuf, wanted: &'static str },
    #[error("TLS cannot be set up: {0}")]
    Tls(#[from] rustls::Error),
    #[error("a key or a certificate cannot be made: {0}")]
    Make(#[from] rcgen::Error),
    #[error("the answer of the node above cannot be used: {0}")]
    Answer(String),
}
