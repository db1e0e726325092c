//! The node's own certificate for browsers.
//!
//! It is stored, and replaced only when it lacks a name or is about to expire: a browser in which somebody has accepted
//! the warning remembers this very certificate, and refuses the next one.

use std::net::{Ipv4Addr, Ipv6Addr};
use std::sync::Arc;
use std::time::Duration;

use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{PrivateKeyDer, UnixTime};
use rustls::sign::CertifiedKey;

use super::CertificateStatus;
use super::authority::{BrowserAuthority, PossibleTimes, is_valid};
use crate::addresses::HostName;
use crate::transport::tls::crypto_provider;
use crate::trust::authority::CertificateAuthority;
use crate::trust::certificate::{self, to_pem};
use crate::trust::{TrustError, files};

/// The file in the folder of keys.
const FILE: &str = "browser-certificate.pem";
/// A certificate is replaced this long before it expires.
const RENEW_BEFORE_S: u64 = 30 * 86_400;

/// What a certificate should be valid for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct WantedNames {
    /// From the settings. If the authority may not certify one of them, it is replaced.
    pub(super) configured: Vec<HostName>,
    /// What the machine is called and where it is now. Nothing here replaces the authority, which phones have installed.
    pub(super) found: Vec<HostName>,
}

impl WantedNames {
    fn all(&self) -> Vec<HostName> {
        let mut all = vec![
            HostName::Dns("localhost".to_owned()),
            HostName::Ip(Ipv4Addr::LOCALHOST.into()),
            HostName::Ip(Ipv6Addr::LOCALHOST.into()),
        ];
        for name in self.configured.iter().chain(&self.found) {
            if !all.contains(name) {
                all.push(name.clone());
            }
        }
        all
    }
}

pub(super) struct OwnCertificate {
    issuers: Issuers,
    wanted: WantedNames,
    /// The wanted names that the authority may certify.
    names: Vec<HostName>,
    current: Arc<CertifiedKey>,
}

struct Issuers {
    browsers: BrowserAuthority,
    links: Arc<CertificateAuthority>,
}

impl OwnCertificate {
    pub(super) fn open(
        links: Arc<CertificateAuthority>,
        wanted: WantedNames,
        now: PossibleTimes,
    ) -> Result<OwnCertificate, TrustError> {
        let browsers = BrowserAuthority::open_or_make(links.folder(), &wanted.all(), &wanted.configured)?;
        let issuers = Issuers { browsers, links };
        let names = issuers.allowed(&wanted);
        let stored = files::read(&issuers.links.folder().join(FILE))?.and_then(|text| parse(&text).ok());
        let current = match stored.filter(|stored| issuers.is_good(stored, &names, now)) {
            Some(stored) => stored,
            None => issuers.issue(&names, now)?,
        };
        Ok(OwnCertificate { issuers, wanted, names, current })
    }

    pub(super) fn current(&self) -> Arc<CertifiedKey> {
        self.current.clone()
    }

    /// Replace the certificate if it will not do for `wanted` at `now`. On an error the old one stays.
    pub(super) fn refresh(&mut self, wanted: WantedNames, now: PossibleTimes) -> Result<(), TrustError> {
        if wanted != self.wanted {
            self.names = self.issuers.allowed(&wanted);
            self.wanted = wanted;
        }
        if !self.issuers.is_good(&self.current, &self.names, now) {
            self.current = self.issuers.issue(&self.names, now)?;
        }
        Ok(())
    }

    pub(super) fn status(&self) -> CertificateStatus {
        let left_out = self.wanted.all().into_iter().filter(|name| !self.names.contains(name)).collect();
        let authority = Some(self.issuers.browsers.public());
        CertificateStatus { authority, names: self.names.clone(), left_out, problem: None }
    }
}

impl Issuers {
    fn allowed(&self, wanted: &WantedNames) -> Vec<HostName> {
        let (allowed, refused): (Vec<_>, Vec<_>) =
            wanted.all().into_iter().partition(|name| self.browsers.may_certify(name));
        for name in refused {
            tracing::warn!(%name, "the certificate for browsers lacks a name; add it to tls_names in [link]");
        }
        allowed
    }

    fn is_good(&self, certified: &CertifiedKey, names: &[HostName], now: PossibleTimes) -> bool {
        let soon = UnixTime::since_unix_epoch(Duration::from_secs(now.latest.as_secs() + RENEW_BEFORE_S));
        let chain = &certified.cert;
        is_valid(&self.browsers.certificate, chain, names, now.earliest)
            && self.links.trusted().first().is_some_and(|links| is_valid(links, chain, &[], soon))
    }

    fn issue(&self, names: &[HostName], now: PossibleTimes) -> Result<Arc<CertifiedKey>, TrustError> {
        let key = KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?;
        let mut text = key.serialize_pem() + &to_pem(&self.browsers.certify(&key, names, now)?);
        text.extend(self.browsers.bridge_to(&self.links)?.iter().map(to_pem));
        // A full disk must not lock the browsers out: the certificate then lasts until the next start.
        if let Err(error) = files::replace(&self.links.folder().join(FILE), &text) {
            tracing::error!(%error, "the certificate for browsers cannot be stored");
        }
        let names: Vec<String> = names.iter().map(HostName::to_string).collect();
        tracing::info!(names = names.join(" "), "a certificate for browsers was issued");
        parse(&text)
    }
}

fn parse(text: &str) -> Result<Arc<CertifiedKey>, TrustError> {
    let key =
        PrivateKeyDer::from_pem_slice(text.as_bytes()).map_err(|error| rustls::Error::General(error.to_string()))?;
    Ok(Arc::new(CertifiedKey::from_der(certificate::all_in(text), key, &crypto_provider())?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(number: u64) -> UnixTime {
        UnixTime::since_unix_epoch(Duration::from_secs((20_800 + number) * 86_400))
    }

    fn on(number: u64) -> PossibleTimes {
        PossibleTimes::between(day(number), day(number))
    }

    fn names(texts: &[&str]) -> Vec<HostName> {
        texts.iter().map(|text| text.parse().unwrap()).collect()
    }

    fn found(texts: &[&str]) -> WantedNames {
        WantedNames { configured: Vec::new(), found: names(texts) }
    }

    fn open(folder: &tempfile::TempDir, wanted: WantedNames, now: PossibleTimes) -> OwnCertificate {
        OwnCertificate::open(Arc::new(CertificateAuthority::open_or_make(folder.path()).unwrap()), wanted, now).unwrap()
    }

    #[test]
    fn it_is_kept_until_a_name_is_new_or_it_nearly_expires() {
        let folder = tempfile::tempdir().unwrap();
        let first = open(&folder, found(&["192.168.1.5", "shop"]), on(0));
        let installed = first.issuers.browsers.certificate.clone();

        let mut own = open(&folder, found(&["192.168.1.5"]), on(365));
        assert_eq!(own.current.cert, first.current.cert);

        own.refresh(found(&["192.168.1.5"]), on(367)).unwrap();
        assert!(is_valid(&installed, &own.current.cert, &names(&["192.168.1.5"]), day(700)));

        own.refresh(found(&["10.1.2.3"]), on(368)).unwrap();
        assert!(is_valid(&installed, &own.current.cert, &names(&["10.1.2.3"]), day(368)));

        // The machine's clock was a year ahead, and is put right.
        own.refresh(found(&["10.1.2.3"]), on(1)).unwrap();
        assert!(is_valid(&installed, &own.current.cert, &names(&["10.1.2.3"]), day(1)));
    }

    #[test]
    fn while_the_clock_is_in_doubt_it_is_valid_at_both_times() {
        let folder = tempfile::tempdir().unwrap();
        let mut own = open(&folder, found(&[]), on(0));
        let installed = own.issuers.browsers.certificate.clone();
        let first = own.current.cert.clone();
        own.refresh(found(&[]), PossibleTimes::between(day(100), day(9_000))).unwrap();
        assert_eq!(own.current.cert, first);

        own.refresh(found(&[]), PossibleTimes::between(day(100), day(600))).unwrap();
        assert!([100, 600].iter().all(|number| is_valid(&installed, &own.current.cert, &[], day(*number))));
    }

    #[test]
    fn only_a_configured_name_replaces_the_authority() {
        let folder = tempfile::tempdir().unwrap();
        let first = open(&folder, found(&["shop", "203.0.113.7"]), on(0));
        let authority = &first.issuers.browsers;
        assert!(names(&["shop", "203.0.113.7", "other.local"]).iter().all(|name| authority.may_certify(name)));
        assert!(!names(&["big.shop", "203.0.113.8", "bank.example"]).iter().any(|name| authority.may_certify(name)));

        let moved = open(&folder, found(&["shop", "203.0.113.8"]), on(1));
        assert_eq!(moved.issuers.browsers.certificate, authority.certificate);
        assert_eq!(moved.status().left_out, names(&["203.0.113.8"]));

        let told = open(&folder, WantedNames { configured: names(&["203.0.113.8"]), found: Vec::new() }, on(2));
        assert_ne!(told.issuers.browsers.certificate, authority.certificate);
        assert!(is_valid(&told.issuers.browsers.certificate, &told.current.cert, &names(&["203.0.113.8"]), day(2)));
    }
}
