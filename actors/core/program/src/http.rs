//! One request to somebody else's server, over HTTP or HTTPS. Redirects are not followed.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, ensure};
use bytes::Bytes;
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::header::{HOST, USER_AGENT};
pub use hyper::{Method, Uri};
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_util::either::Either;
use tokio_util::task::AbortOnDropHandle;

const TLS_FAILED: &str = "TLS failed (a private certificate needs `ca_file`, the host as subjectAltName, and CA:FALSE)";

/// The answer's body can be read as long as this is kept.
pub type HttpConnection = AbortOnDropHandle<hyper::Result<()>>;

/// The caller sets the deadline. Without `ca_file` the system's certificates are trusted.
pub async fn call(
    method: Method,
    uri: &Uri,
    headers: &[(&str, &str)],
    body: Vec<u8>,
    ca_file: Option<PathBuf>,
) -> anyhow::Result<(Response<Incoming>, HttpConnection)> {
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let request = Request::builder()
        .method(method)
        .uri(format!("{}{query}", uri.path()))
        .header(HOST, uri.authority().map_or("", |authority| authority.as_str()))
        .header(USER_AGENT, concat!("OpenStore/", env!("CARGO_PKG_VERSION")));
    let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
    let request = request.body(Full::new(Bytes::from(body)))?;

    let host = uri.host().unwrap_or_default().trim_matches(['[', ']']);
    let is_tls = uri.scheme_str() == Some("https");
    let port = uri.port_u16().unwrap_or(if is_tls { 443 } else { 80 });
    let socket = TcpStream::connect((host, port)).await.context("cannot connect")?;
    let stream = if is_tls {
        let connector = tokio::task::spawn_blocking(move || tls(ca_file.as_deref())).await??;
        Either::Left(connector.connect(ServerName::try_from(host.to_owned())?, socket).await.context(TLS_FAILED)?)
    } else {
        Either::Right(socket)
    };
    // Some old servers expect header names in their usual case.
    let handshake = hyper::client::conn::http1::Builder::new().title_case_headers(true).handshake(TokioIo::new(stream));
    let (mut sender, connection) = handshake.await?;
    let connection = AbortOnDropHandle::new(tokio::spawn(connection));
    Ok((sender.send_request(request).await?, connection))
}

fn tls(ca_file: Option<&Path>) -> anyhow::Result<TlsConnector> {
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(match ca_file {
        Some(file) => CertificateDer::pem_file_iter(file)
            .and_then(Iterator::collect::<Result<Vec<_>, _>>)
            .with_context(|| format!("cannot read {}", file.display()))?,
        None => rustls_native_certs::load_native_certs().certs,
    });
    ensure!(!roots.is_empty(), "no trusted certificates were found: check `ca_file`");
    let config = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    Ok(Arc::new(config).into())
}
