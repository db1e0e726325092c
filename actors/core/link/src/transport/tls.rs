//! TLS of links: certificates of our own authorities on both ends, with rustls and ring.
//!
//! A lower node trusts the authority that it was enrolled with and no other, and does not check the host name. A
//! listener has a second certificate for people's browsers: nodes ask for theirs by a separate name.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, ring, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::{CertificateError, ClientConfig, DigitallySignedStruct, Error, ServerConfig, SignatureScheme, version};

use crate::gate::LinkGate;
use crate::trust::TrustError;
use crate::trust::browsers::BrowserCertificate;
use crate::trust::certificate::{self, CertificateUsage};

/// The server name (SNI) that nodes send.
pub(super) const SERVER_NAME: &str = "link.openstore.internal";

/// Returns the ciphers of all TLS that a node speaks.
#[expect(deprecated, reason = "the provider with post-quantum keys needs cmake and minutes to build")]
pub fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(ring::default_provider())
}

/// Which authority a listener must be certified by.
#[derive(Clone, Debug)]
pub(crate) enum AuthorityPin {
    Trusted(Vec<CertificateDer<'static>>),
    /// During enrolment only the authority's fingerprint is known.
    Fingerprint([u8; 16]),
    /// Any listener will do for the introduction of a join code, which holds no secret and carries its own proof.
    ProvenLater,
}

/// The TLS server configuration of the node that owns `gate`.
pub fn server(gate: &LinkGate, browsers: Arc<BrowserCertificate>) -> Result<ServerConfig, TrustError> {
    let provider = crypto_provider();
    let (chain, key) = gate.authority().listener(gate.me())?;
    let links = Arc::new(CertifiedKey::from_der(chain, key, &provider)?);
    let config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&version::TLS13, &version::TLS12])?
        .with_no_client_auth()
        .with_cert_resolver(Arc::new(ServerNameResolver { links, browsers }));
    Ok(config)
}

/// The TLS server configuration of a port that only browsers use.
pub fn browser_server(browsers: Arc<BrowserCertificate>) -> Result<ServerConfig, TrustError> {
    let config = ServerConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&version::TLS13, &version::TLS12])?
        .with_no_client_auth()
        .with_cert_resolver(browsers);
    Ok(config)
}

impl ResolvesServerCert for BrowserCertificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.current())
    }
}

#[derive(Debug)]
struct ServerNameResolver {
    links: Arc<CertifiedKey>,
    browsers: Arc<BrowserCertificate>,
}

impl ResolvesServerCert for ServerNameResolver {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(if hello.server_name() == Some(SERVER_NAME) { self.links.clone() } else { self.browsers.current() })
    }
}

pub(super) fn client(pin: AuthorityPin) -> Result<ClientConfig, Error> {
    let provider = crypto_provider();
    let pinned = PinnedVerifier { pin, provider: provider.clone() };
    let config = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&version::TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(pinned))
        .with_no_client_auth();
    Ok(config)
}

#[derive(Debug)]
struct PinnedVerifier {
    pin: AuthorityPin,
    provider: Arc<CryptoProvider>,
}

impl PinnedVerifier {
    fn is_trusted(&self, chain: &[CertificateDer<'_>]) -> bool {
        match &self.pin {
            AuthorityPin::Trusted(trusted) => certificate::check(trusted, chain, CertificateUsage::Upper).is_ok(),
            AuthorityPin::ProvenLater => true,
            AuthorityPin::Fingerprint(wanted) => chain.iter().any(|authority| {
                certificate::fingerprint(authority) == Some(*wanted)
                    && certificate::check(std::slice::from_ref(authority), chain, CertificateUsage::Upper).is_ok()
            }),
        }
    }
}

impl ServerCertVerifier for PinnedVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let chain: Vec<_> = std::iter::once(end_entity).chain(intermediates).cloned().collect();
        if self.is_trusted(&chain) {
            Ok(ServerCertVerified::assertion())
        } else {
            Err(Error::InvalidCertificate(CertificateError::UnknownIssuer))
        }
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signed, &self.provider.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signed, &self.provider.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
