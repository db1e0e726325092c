//! Whom a port with TLS trusts, tried against a server on loopback.

use std::sync::Arc;

use devices::access::{CERTIFICATE, DeviceOptions};
use devices::port::{PortAddress, PortError};
use rcgen::{BasicConstraints, Certificate, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

struct Identity {
    certificate: Certificate,
    key: KeyPair,
}

/// The certificate never names the address at which the server is reached.
fn terminal_params() -> CertificateParams {
    CertificateParams::new(["terminal.invalid".to_owned()]).unwrap()
}

fn self_signed() -> Identity {
    let key = KeyPair::generate().unwrap();
    Identity { certificate: terminal_params().self_signed(&key).unwrap(), key }
}

/// All of them have the same name, so only their keys tell them apart.
fn authority() -> CertifiedIssuer<'static, KeyPair> {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, "Terminal fleet");
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
}

fn signed_by(authority: &CertifiedIssuer<'static, KeyPair>, params: &CertificateParams) -> Identity {
    let key = KeyPair::generate().unwrap();
    Identity { certificate: params.signed_by(&key, authority).unwrap(), key }
}

/// Returns whether a port opens to this server and carries its greeting.
async fn is_trusted(server: &Identity, option: Option<String>) -> bool {
    #[expect(deprecated, reason = "the product uses this provider")]
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let key = provider.key_provider.load_private_key(PrivateKeyDer::Pkcs8(server.key.serialize_der().into())).unwrap();
    let resolver = SingleCertAndKey::from(CertifiedKey::new(vec![server.certificate.der().clone()], key));
    let config = ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions().unwrap();
    let acceptor = TlsAcceptor::from(Arc::new(config.with_no_client_auth().with_cert_resolver(Arc::new(resolver))));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = PortAddress::Https { host: "127.0.0.1".to_owned(), port: listener.local_addr().unwrap().port() };
    tokio::spawn(async move {
        let mut stream = acceptor.accept(listener.accept().await?.0).await?;
        stream.write_all(b"hello").await?;
        stream.shutdown().await
    });

    let options = DeviceOptions::default().with(CERTIFICATE, option.unwrap_or_default());
    assert_eq!(options.check(&[CERTIFICATE]), Ok(()));
    match options.connector(address)().await {
        Ok(mut port) => {
            let mut greeting = [0; 5];
            port.read_exact(&mut greeting).await.unwrap();
            assert_eq!(&greeting, b"hello");
            true
        }
        Err(error) => {
            let is_about_certificate = error.to_string().contains("invalid peer certificate");
            assert!(matches!(error, PortError::NotOpened { .. }) && is_about_certificate, "{error}");
            false
        }
    }
}

#[tokio::test]
async fn a_given_certificate_is_trusted_under_any_name_and_no_other_is() {
    let terminal = self_signed();
    assert!(is_trusted(&terminal, Some(terminal.certificate.pem())).await);
    assert!(!is_trusted(&self_signed(), Some(terminal.certificate.pem())).await);
}

#[tokio::test]
async fn a_copy_of_the_given_certificate_is_refused_without_its_key() {
    let copy = Identity { key: KeyPair::generate().unwrap(), ..self_signed() };
    assert!(!is_trusted(&copy, Some(copy.certificate.pem())).await);
}

#[tokio::test]
async fn a_given_authority_is_trusted_under_any_name_and_no_other_is() {
    let maker = authority();
    assert!(is_trusted(&signed_by(&maker, &terminal_params()), Some(maker.pem())).await);
    assert!(!is_trusted(&signed_by(&authority(), &terminal_params()), Some(maker.pem())).await);
    assert!(!is_trusted(&self_signed(), Some(maker.pem())).await);

    let mut expired = terminal_params();
    expired.not_after = rcgen::date_time_ymd(2001, 1, 1);
    assert!(!is_trusted(&signed_by(&maker, &expired), Some(maker.pem())).await);
}

#[tokio::test]
async fn a_self_signed_certificate_is_refused_without_the_option() {
    let key = KeyPair::generate().unwrap();
    let certificate = CertificateParams::new(["127.0.0.1".to_owned()]).unwrap().self_signed(&key).unwrap();
    assert!(!is_trusted(&Identity { certificate, key }, None).await);
}

#[test]
fn the_option_takes_no_key_and_no_other_text() {
    let terminal = self_signed();
    assert!(!CERTIFICATE.takes(&(terminal.certificate.pem() + &terminal.key.serialize_pem())));
    assert!(!CERTIFICATE.takes("a certificate"));
}
