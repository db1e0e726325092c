//! A certificate for browsers that somebody else has issued, in files that another program may renew.

use std::path::Path;
use std::sync::Arc;

use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use sha2::{Digest, Sha256};

use super::CertificateFiles;
use crate::transport::tls::crypto_provider;
use crate::trust::TrustError;

pub(super) struct ExternalCertificate {
    files: CertificateFiles,
    /// This is the digest of the texts that `current` was made from.
    digest: [u8; 32],
    current: Arc<CertifiedKey>,
}

/// The contents of the two files.
struct PemTexts {
    chain: Vec<u8>,
    key: Vec<u8>,
}

impl ExternalCertificate {
    pub(super) fn open(files: CertificateFiles) -> Result<ExternalCertificate, TrustError> {
        let texts = PemTexts::read(&files)?;
        Ok(ExternalCertificate { current: texts.parse(&files)?, digest: texts.digest(), files })
    }

    pub(super) fn current(&self) -> Arc<CertifiedKey> {
        self.current.clone()
    }

    /// Take what is in the files now. On an error nothing changes.
    pub(super) fn refresh(&mut self) -> Result<(), TrustError> {
        let texts = PemTexts::read(&self.files)?;
        if texts.digest() != self.digest {
            self.current = texts.parse(&self.files)?;
            self.digest = texts.digest();
            tracing::info!(file = %self.files.certificate.display(), "a renewed certificate for browsers is in use");
        }
        Ok(())
    }
}

impl PemTexts {
    fn read(files: &CertificateFiles) -> Result<PemTexts, TrustError> {
        let read =
            |file: &Path| std::fs::read(file).map_err(|source| TrustError::File { file: file.to_owned(), source });
        Ok(PemTexts { chain: read(&files.certificate)?, key: read(&files.key)? })
    }

    fn digest(&self) -> [u8; 32] {
        Sha256::new().chain_update(&self.chain).chain_update(&self.key).finalize().into()
    }

    fn parse(&self, files: &CertificateFiles) -> Result<Arc<CertifiedKey>, TrustError> {
        let unusable = |file: &Path, wanted| TrustError::Given { file: file.to_owned(), wanted };
        let chain = CertificateDer::pem_slice_iter(&self.chain).collect::<Result<Vec<_>, _>>().ok();
        let chain = chain.filter(|chain| !chain.is_empty());
        let chain = chain.ok_or_else(|| unusable(&files.certificate, "whole certificates in PEM"))?;
        let key = PrivateKeyDer::from_pem_slice(&self.key).map_err(|_| unusable(&files.key, "a private key in PEM"))?;
        let certified = CertifiedKey::from_der(chain, key, &crypto_provider());
        certified.map(Arc::new).map_err(|_| unusable(&files.key, "the private key of the certificate beside it"))
    }
}
