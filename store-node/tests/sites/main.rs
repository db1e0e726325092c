//! The sites of real processes as curl and OpenSSL see them: certificates, the one site of a shop, and one sign-in in a
//! chain.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on stops where it stands")]

mod certificates;
mod machine;
mod one_sign_in;
mod one_site;
