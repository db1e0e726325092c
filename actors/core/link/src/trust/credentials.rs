//! A lower node's credentials: its key, its certificate, and the authorities that it trusts. One file, replaced as a
//! whole when the certificate is renewed.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicI64, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use chrono::Utc;
use rustls::pki_types::CertificateDer;

use super::certificate::{self, CertificateUsage, VerifiedCertificate, to_pem};
use super::key::NodeKey;
use super::{TrustError, files};
use crate::apply::Peer;

/// The file in the folder of keys.
const FILE: &str = "credentials.pem";
const WANTED: &str = "the key and the certificate of this node";

#[derive(Debug)]
pub struct Credentials {
    file: PathBuf,
    key: NodeKey,
    held: Mutex<HeldCertificate>,
    /// How far ahead the upper node's clock was at the last handshake.
    ahead_ms: AtomicI64,
}

#[derive(Debug)]
struct HeldCertificate {
    verified: VerifiedCertificate,
    certificate: CertificateDer<'static>,
    trusted: Vec<CertificateDer<'static>>,
}

impl Credentials {
    /// Load the credentials from `folder`; `None` if the node is not enrolled.
    pub fn open(folder: &Path) -> Result<Option<Credentials>, TrustError> {
        let file = folder.join(FILE);
        let Some(text) = files::read(&file)? else { return Ok(None) };
        let invalid_content = || TrustError::Content { file: file.clone(), wanted: WANTED };
        let key = NodeKey::from_pem(&text).ok_or_else(invalid_content)?;
        let held = HeldCertificate::read(certificate::all_in(&text), &key).map_err(|_| invalid_content())?;
        Ok(Some(Credentials { file, key, held: Mutex::new(held), ahead_ms: AtomicI64::new(0) }))
    }

    /// Store the answer to the enrolment of `me`: its certificate first, then the authorities to trust.
    pub(crate) fn save(
        folder: &Path,
        key: NodeKey,
        me: &Peer,
        answer: Vec<CertificateDer<'static>>,
    ) -> Result<Credentials, TrustError> {
        let held = HeldCertificate::read(answer, &key)?;
        if held.verified.peer != *me {
            let Peer { name, role } = &held.verified.peer;
            return Err(TrustError::Answer(format!("its certificate is for {role} \"{name}\"")));
        }
        let credentials =
            Credentials { file: folder.join(FILE), key, held: Mutex::new(held), ahead_ms: AtomicI64::new(0) };
        credentials.write(&credentials.lock())?;
        Ok(credentials)
    }

    /// Store a new certificate for the same key.
    pub(crate) fn renew(&self, answer: &str) -> Result<(), TrustError> {
        let renewed = HeldCertificate::read(certificate::all_in(answer), &self.key)?;
        let mut held = self.lock();
        if renewed.verified.peer != held.verified.peer || renewed.verified.until_s < held.verified.until_s {
            return Err(TrustError::Answer("its certificate is not a newer one of this node".to_owned()));
        }
        self.write(&renewed)?;
        *held = renewed;
        Ok(())
    }

    pub fn peer(&self) -> Peer {
        self.lock().verified.peer.clone()
    }

    /// Until when the certificate is valid, in seconds since 1970.
    pub fn until_s(&self) -> u64 {
        self.lock().verified.until_s
    }

    pub(crate) fn certificate(&self) -> CertificateDer<'static> {
        self.lock().certificate.clone()
    }

    pub(crate) fn trusted(&self) -> Vec<CertificateDer<'static>> {
        self.lock().trusted.clone()
    }

    pub(crate) fn sign(&self, text: &[u8]) -> Result<Vec<u8>, TrustError> {
        self.key.sign(text)
    }

    /// Record the upper node's time, against which certificates are checked.
    pub(crate) fn set_time(&self, upper_ms: u64) {
        let ahead = i64::try_from(upper_ms).unwrap_or(i64::MAX).saturating_sub(Utc::now().timestamp_millis());
        self.ahead_ms.store(ahead, Ordering::Relaxed);
    }

    /// Whether renewal is due: two thirds of the certificate's lifetime have passed.
    pub(crate) fn is_due(&self) -> bool {
        let VerifiedCertificate { from_s, until_s, .. } = self.lock().verified;
        self.upper_now_s() >= until_s.saturating_sub(until_s.saturating_sub(from_s) / 3)
    }

    pub(crate) fn has_expired(&self) -> bool {
        self.upper_now_s() > self.until_s()
    }

    fn upper_now_s(&self) -> u64 {
        let now = Utc::now().timestamp_millis().saturating_add(self.ahead_ms.load(Ordering::Relaxed));
        u64::try_from(now).unwrap_or_default() / 1_000
    }

    fn write(&self, held: &HeldCertificate) -> Result<(), TrustError> {
        let certificates = std::iter::once(&held.certificate).chain(&held.trusted);
        files::replace(&self.file, &certificates.fold(self.key.to_pem(), |text, der| text + &to_pem(der)))
    }

    fn lock(&self) -> MutexGuard<'_, HeldCertificate> {
        // The value is replaced in one step, so a panic elsewhere cannot corrupt it.
        self.held.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl HeldCertificate {
    /// The certificate of `key`, and after it the authorities to trust.
    fn read(certificates: Vec<CertificateDer<'static>>, key: &NodeKey) -> Result<HeldCertificate, TrustError> {
        let mut certificates = certificates.into_iter();
        let certificate = certificates.next().ok_or_else(|| TrustError::Answer("it has no certificate".to_owned()))?;
        let trusted: Vec<_> = certificates.collect();
        let verified = certificate::check(&trusted, std::slice::from_ref(&certificate), CertificateUsage::Lower)
            .map_err(|fault| TrustError::Answer(fault.to_string()))?;
        if verified.key != Some(key.public()) {
            return Err(TrustError::Answer("its certificate is for another key".to_owned()));
        }
        Ok(HeldCertificate { verified, certificate, trusted })
    }
}
