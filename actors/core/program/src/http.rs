//! Requests to somebody else's server, over HTTP or HTTPS. Redirects are not followed, and no proxy is used.

pub mod public;

use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use bytes::Bytes;
pub use hyper::Uri;
use reqwest::{Client, ClientBuilder, Url, redirect, retry};
pub use reqwest::{Method, Response, StatusCode};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, RootCertStore};

/// Some servers close an idle connection after two seconds, and a call that meets the closing would fail.
const IDLE_TIMEOUT: Duration = Duration::from_millis(1_500);
const PASTED_BYTES_MAX: usize = 20_000;
const TLS_FAILED: &str = "TLS failed (a private certificate needs `ca_file`, the host as subjectAltName, and CA:FALSE)";

/// Says where the certificates come from that vouch for a server.
pub enum TrustedRoots {
    System,
    PemFile(PathBuf),
    PemText(String),
}

impl TrustedRoots {
    pub fn of_settings(certificate: Option<&str>, ca_file: Option<&Path>) -> TrustedRoots {
        match (certificate, ca_file) {
            (Some(text), _) => TrustedRoots::PemText(text.to_owned()),
            (None, Some(file)) => TrustedRoots::PemFile(file.to_owned()),
            (None, None) => TrustedRoots::System,
        }
    }

    /// It may read files, and fails if it finds no usable certificate.
    fn load(&self) -> anyhow::Result<RootCertStore> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(match self {
            TrustedRoots::System => rustls_native_certs::load_native_certs().certs,
            TrustedRoots::PemFile(file) => CertificateDer::pem_file_iter(file)
                .and_then(Iterator::collect::<Result<Vec<_>, _>>)
                .with_context(|| format!("cannot read {}", file.display()))?,
            TrustedRoots::PemText(text) => CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<_, _>>()?,
        });
        ensure!(!roots.is_empty(), "no trusted certificates were found: check `ca_file`");
        Ok(roots)
    }
}

/// Tells whether somebody has pasted a usable certificate, and has not pasted its key with it.
pub fn is_pasted_certificate(text: &str) -> bool {
    let is_plausible = text.len() <= PASTED_BYTES_MAX && !text.contains("PRIVATE KEY");
    is_plausible && TrustedRoots::PemText(text.to_owned()).load().is_ok()
}

/// The caller sets the deadline.
///
/// Each call has a connection of its own and reads the certificates again, so a renewed file needs no restart.
pub async fn call(
    method: Method,
    uri: &Uri,
    headers: &[(&str, &str)],
    body: Vec<u8>,
    trusted: TrustedRoots,
) -> anyhow::Result<Response> {
    HttpEndpoint::new(uri, trusted, 0).await?.call(method, headers, body).await
}

/// Makes many calls to one address, over connections that it keeps open. Its clones share them.
#[derive(Clone)]
pub struct HttpEndpoint {
    client: Client,
    url: Url,
}

impl HttpEndpoint {
    /// Reads the certificates, but does not connect yet. At most `idle_max` connections stay open between calls.
    pub async fn new(uri: &Uri, trusted: TrustedRoots, idle_max: usize) -> anyhow::Result<HttpEndpoint> {
        let roots = match uri.scheme_str() {
            Some("https") => tokio::task::spawn_blocking(move || trusted.load()).await??,
            _ => RootCertStore::empty(),
        };
        Ok(HttpEndpoint { client: client_builder(roots, idle_max)?.build()?, url: uri.to_string().parse()? })
    }

    /// The caller sets the deadline. A connection is used again only if the answer is read to its end.
    pub async fn call(&self, method: Method, headers: &[(&str, &str)], body: Vec<u8>) -> anyhow::Result<Response> {
        runtime::rehearsal::may_send()?;
        let request = self.client.request(method, self.url.clone()).body(body);
        let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
        request.send().await.map_err(explain)
    }
}

/// Returns the next part of an answer's body, or `None` at its end.
pub async fn read_chunk(response: &mut Response) -> anyhow::Result<Option<Bytes>> {
    response.chunk().await.map_err(explain)
}

/// Reads the whole body of an answer, and gives up as soon as it is longer than `bytes_max`.
pub async fn read_body(mut response: Response, bytes_max: usize) -> anyhow::Result<Vec<u8>> {
    let mut body = Vec::new();
    while let Some(chunk) = read_chunk(&mut response).await? {
        ensure!(body.len() + chunk.len() <= bytes_max, "length limit exceeded");
        body.extend_from_slice(&chunk);
    }
    Ok(body)
}

fn client_builder(roots: RootCertStore, idle_max: usize) -> anyhow::Result<ClientBuilder> {
    let tls = ClientConfig::builder_with_provider(link::transport::tls::crypto_provider())
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    let builder = Client::builder()
        .tls_backend_preconfigured(tls)
        .user_agent(concat!("OpenStore/", env!("CARGO_PKG_VERSION")))
        // Some old servers expect header names in their usual case.
        .http1_title_case_headers()
        .redirect(redirect::Policy::none())
        .retry(retry::never())
        .no_proxy()
        .pool_idle_timeout(IDLE_TIMEOUT)
        .pool_max_idle_per_host(idle_max);
    // The library's own limits on a silent peer may be shorter than the caller's deadline.
    let builder = builder.tcp_keepalive(None).tcp_keepalive_interval(None).tcp_keepalive_retries(None);
    #[cfg(target_os = "linux")]
    let builder = builder.tcp_user_timeout(None);
    Ok(builder)
}

/// Keeps the step that failed and its cause. The address is dropped, because its query may hold a secret.
fn explain(error: reqwest::Error) -> anyhow::Error {
    let is_connect = error.is_connect();
    let error = anyhow::Error::new(error.without_url());
    let cause = anyhow!(error.root_cause().to_string());
    if !is_connect {
        return cause;
    }
    // Only the error of a TLS handshake arrives as one I/O error within another.
    let mut wrapped = error.chain().filter_map(|link| link.downcast_ref::<io::Error>()?.get_ref());
    cause.context(if wrapped.any(|inner| inner.is::<io::Error>()) { TLS_FAILED } else { "cannot connect" })
}
