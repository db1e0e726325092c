//! The authority of an upper node: a key that certifies the nodes below, and the upper node itself.
//!
//! One file holds its key and all certificates, so that a change of the key is atomic. After a key rotation the
//! previous authority's certificates stay valid, and it cross-signs the new authority so that nodes that know only the
//! old one can verify it. The old key is then deleted.

use std::path::{Path, PathBuf};
use std::time::Duration;

use data_encoding::HEXLOWER;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, PKCS_ECDSA_P256_SHA256, PublicKeyData, SanType, SerialNumber, date_time_ymd,
};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use sha2::{Digest, Sha256};

use super::certificate::{self, CertificateUsage, to_pem};
use super::key::{NodeKey, PublicKey};
use super::{TrustError, files};
use crate::apply::Peer;

/// The file in the folder of keys.
const FILE: &str = "authority.pem";
const WANTED: &str = "the key and the certificate of an authority";
/// Older authorities that are still trusted; the certificate of each is sent in every Challenge.
const OLDER_MAX: usize = 3;

/// A certificate authority with its private key.
#[derive(derive_more::Debug)]
#[debug("CertificateAuthority({})", HEXLOWER.encode(&self.fingerprint()))]
pub struct CertificateAuthority {
    folder: PathBuf,
    key: KeyPair,
    /// Its own certificate, then those of older authorities that are still trusted.
    trusted: Vec<CertificateDer<'static>>,
    /// Cross-certificates, newest first: each authority signed by its predecessor.
    cross_certificates: Vec<CertificateDer<'static>>,
}

/// The key and chain that an upper node presents on every connection. Generated at each start and never stored.
#[derive(Debug)]
pub(crate) struct UpperProof {
    pub(crate) key: NodeKey,
    pub(crate) chain: Vec<CertificateDer<'static>>,
}

impl CertificateAuthority {
    /// The authority in `folder`, made if there is none.
    pub fn open_or_make(folder: &Path) -> Result<CertificateAuthority, TrustError> {
        let file = folder.join(FILE);
        if let Some(authority) = CertificateAuthority::read(folder)? {
            return Ok(authority);
        }
        files::create(&file, &CertificateAuthority::make(folder)?.pem_text())?;
        CertificateAuthority::read(folder)?.ok_or(TrustError::Content { file, wanted: WANTED })
    }

    /// Replace the authority in `folder` with a new one. Certificates of older ones stay valid unless `forget`.
    pub fn change(folder: &Path, forget: bool) -> Result<CertificateAuthority, TrustError> {
        let old = CertificateAuthority::open_or_make(folder)?;
        let mut new = CertificateAuthority::make(folder)?;
        if !forget {
            new.cross_certificates.push(authority_params(&new.key).signed_by(&new.key, &old.issuer())?.der().clone());
            new.cross_certificates.extend(old.cross_certificates.iter().take(OLDER_MAX - 1).cloned());
            new.trusted.extend(old.trusted.iter().take(OLDER_MAX).cloned());
        }
        files::replace(&folder.join(FILE), &new.pem_text())?;
        Ok(new)
    }

    fn make(folder: &Path) -> Result<CertificateAuthority, TrustError> {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let own = authority_params(&key).self_signed(&key)?.der().clone();
        Ok(CertificateAuthority { folder: folder.to_owned(), key, trusted: vec![own], cross_certificates: Vec::new() })
    }

    fn read(folder: &Path) -> Result<Option<CertificateAuthority>, TrustError> {
        let file = folder.join(FILE);
        let Some(text) = files::read(&file)? else { return Ok(None) };
        let invalid_content = || TrustError::Content { file: file.clone(), wanted: WANTED };
        let blocks = pem::parse_many(&text).map_err(|_| invalid_content())?;
        let (secret, public): (Vec<_>, Vec<_>) =
            blocks.into_iter().partition(|block| block.tag() != certificate::PEM_TAG);

        let secret = secret.first().ok_or_else(invalid_content)?;
        let secret = PrivatePkcs8KeyDer::from(secret.contents());
        let key =
            KeyPair::from_pkcs8_der_and_sign_algo(&secret, &PKCS_ECDSA_P256_SHA256).map_err(|_| invalid_content())?;

        let certificates = public.into_iter().map(|block| CertificateDer::from(block.into_contents()));
        let (trusted, cross_certificates): (Vec<_>, Vec<_>) = certificates.partition(certificate::is_self_issued);
        let key_digest = Sha256::digest(key.subject_public_key_info());
        match trusted.first().and_then(certificate::fingerprint) {
            Some(fingerprint) if key_digest.starts_with(&fingerprint) => {
                Ok(Some(CertificateAuthority { folder: folder.to_owned(), key, trusted, cross_certificates }))
            }
            _ => Err(invalid_content()),
        }
    }

    fn pem_text(&self) -> String {
        let certificates = self.trusted.iter().chain(&self.cross_certificates);
        certificates.fold(self.key.serialize_pem(), |text, der| text + &to_pem(der))
    }

    fn issuer(&self) -> Issuer<'static, &KeyPair> {
        Issuer::new(authority_params(&self.key), &self.key)
    }

    /// Certificates of this authority, and of older ones that are still trusted.
    pub fn trusted(&self) -> &[CertificateDer<'static>] {
        &self.trusted
    }

    /// The folder of keys in which it is kept.
    pub(super) fn folder(&self) -> &Path {
        &self.folder
    }

    pub fn fingerprint(&self) -> [u8; 16] {
        self.trusted.first().and_then(certificate::fingerprint).unwrap_or_default()
    }

    /// A certificate for a lower node with `key`, and the authorities that it is to trust, as text.
    pub fn certify(&self, key: &PublicKey, peer: &Peer, from_s: u64, until_s: u64) -> Result<String, TrustError> {
        let mut params = node_params(peer, CertificateUsage::Lower)?;
        params.not_before = date_time_ymd(1970, 1, 1) + Duration::from_secs(from_s);
        params.not_after = date_time_ymd(1970, 1, 1) + Duration::from_secs(until_s);
        let own = params.signed_by(key, &self.issuer())?;
        Ok(self.trusted.iter().fold(to_pem(own.der()), |text, der| text + &to_pem(der)))
    }

    /// What the upper node `me` signs its Challenges with.
    pub(crate) fn upper_proof(&self, me: &Peer) -> Result<UpperProof, TrustError> {
        let key = NodeKey::make()?;
        let own = node_params(me, CertificateUsage::Upper)?.signed_by(&key.public(), &self.issuer())?;
        Ok(UpperProof { chain: self.chain(own.der()), key })
    }

    /// The TLS chain and key that a listener shows to nodes.
    pub(crate) fn listener(
        &self,
        me: &Peer,
    ) -> Result<(Vec<CertificateDer<'static>>, PrivateKeyDer<'static>), TrustError> {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let own = node_params(me, CertificateUsage::Upper)?.signed_by(&key, &self.issuer())?;
        let mut chain = self.chain(own.der());
        // A node that is being enrolled knows the authority by its fingerprint only.
        chain.extend(self.trusted.first().cloned());
        Ok((chain, PrivatePkcs8KeyDer::from(key.serialize_der()).into()))
    }

    /// Certify another authority, which has `params` and `key`. Returns the chain from it to this one.
    pub(super) fn cross_sign(
        &self,
        params: &CertificateParams,
        key: &KeyPair,
    ) -> Result<Vec<CertificateDer<'static>>, TrustError> {
        let mut params = params.clone();
        params.use_authority_key_identifier_extension = true;
        Ok(self.chain(params.signed_by(key, &self.issuer())?.der()))
    }

    fn chain(&self, own: &CertificateDer<'static>) -> Vec<CertificateDer<'static>> {
        std::iter::once(own).chain(&self.cross_certificates).cloned().collect()
    }
}

/// For an authority: its name is derived from its key, so that no two have the same.
fn authority_params(key: &KeyPair) -> CertificateParams {
    let digest = HEXLOWER.encode(&Sha256::digest(key.subject_public_key_info()));
    let mut params = named_params(&format!("OpenStore authority {}", &digest[..16]));
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

fn node_params(peer: &Peer, usage: CertificateUsage) -> Result<CertificateParams, TrustError> {
    let mut params = named_params(&peer.name);
    params.subject_alt_names = vec![SanType::URI(certificate::uri(peer).try_into()?)];
    params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
    params.extended_key_usages = vec![match usage {
        CertificateUsage::Upper => ExtendedKeyUsagePurpose::ServerAuth,
        CertificateUsage::Lower => ExtendedKeyUsagePurpose::ClientAuth,
    }];
    Ok(params)
}

/// Parameters with a common name and a random serial number, with no expiry.
pub(super) fn named_params(name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, name);
    params.serial_number = Some(SerialNumber::from_slice(&rand::random::<[u8; 16]>()));
    params.not_before = date_time_ymd(2000, 1, 1);
    params.not_after = date_time_ymd(9999, 12, 31);
    params
}
