//! Calls to a partner over HTTP or HTTPS. Redirects are not followed, so credentials go only where the settings say.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use bytes::Bytes;
use data_encoding::BASE64;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, HOST, USER_AGENT};
use hyper::{Method, Request, Response, StatusCode, Uri};
use hyper_util::rt::TokioIo;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_util::either::Either;
use tokio_util::task::AbortOnDropHandle;

use crate::batch::Batch;
use crate::journal::one_line;
use crate::partner::{Partner, blocking};
use crate::settings::Address;

const TLS_FAILED: &str = "TLS failed (a private certificate needs `ca_file`, the host as subjectAltName, and CA:FALSE)";
const ANSWER_BYTES_MAX: usize = 1 << 20;
/// For a whole download or upload. The partner's timeout limits each pause in it.
pub(crate) const TRANSFER_WITHIN: Duration = Duration::from_secs(3_600);

#[derive(Clone, Debug)]
pub struct Answer {
    pub status: u16,
    pub body: Vec<u8>,
}

/// Post with the partner's credentials and timeout. Any status is `Ok`; an answer above 1 MiB is an error.
pub async fn post(partner: &Partner, url: &str, headers: &[(&str, &str)], body: Vec<u8>) -> anyhow::Result<Answer> {
    let answer = async {
        let (response, _connection) = call(partner, Method::POST, url, headers, body).await?;
        let status = response.status().as_u16();
        let body = Limited::new(response.into_body(), ANSWER_BYTES_MAX).collect().await;
        let body = body.map_err(|error| anyhow!("cannot read the answer: {error}"))?;
        Ok(Answer { status, body: body.to_bytes().into() })
    };
    partner.in_time(answer).await
}

/// Post the batch as a file, with its id as `Idempotency-Key`. Any 2xx status confirms it.
pub async fn deliver(partner: &Partner, url: &str, batch: &Batch) -> anyhow::Result<String> {
    let (key, name) = (batch.id.to_string(), format!("attachment; filename=\"{}\"", partner.format.file_name(batch)));
    let headers =
        [("content-type", partner.format.content_type()), ("content-disposition", &name), ("idempotency-key", &key)];
    let Answer { status, body } = post(partner, url, &headers, partner.bytes(batch).await?).await?;
    let answer = one_line(&format!("HTTP {status} {}", String::from_utf8_lossy(&body)));
    ensure!((200..300).contains(&status), answer);
    Ok(answer)
}

/// Download a file, and import it if it differs from the last download.
pub async fn fetch(partner: &Partner, url: &str) -> anyhow::Result<()> {
    let (mut response, connection) = partner.in_time(call(partner, Method::GET, url, &[], Vec::new())).await?;
    if response.status() == StatusCode::NO_CONTENT {
        return Ok(());
    }
    ensure!(response.status() == StatusCode::OK, "HTTP {}", response.status());
    let (mut file, mut bytes) = (tokio::fs::File::from_std(partner.temp_file()?), 0);
    let download = async {
        while let Some(frame) = partner.in_time(async { Ok(response.frame().await.transpose()?) }).await? {
            let data = frame.into_data().unwrap_or_default();
            bytes += data.len() as u64;
            let settings = &partner.settings;
            ensure!(bytes <= settings.file_bytes_max(), "the file is larger than {} MB", settings.file_mb_max);
            file.write_all(&data).await?;
        }
        Ok(file.flush().await?)
    };
    tokio::time::timeout(TRANSFER_WITHIN, download).await.context("the download takes more than an hour")??;
    drop(connection);
    let (file, mut inbox) = (file.into_std().await, partner.inbox.lock().await);
    let digest = Some(partner.digest(&file).await?);
    if inbox.fetched != digest {
        partner.import(&Address::Url(url.to_owned()).to_string(), None, file).await?;
        inbox.fetched = digest;
    }
    Ok(())
}

pub(crate) fn parse(url: &str) -> anyhow::Result<Uri> {
    let invalid = || format!("invalid address {}", Address::Url(url.to_owned()));
    let uri: Uri = url.parse().with_context(invalid)?;
    let authority = uri.authority().filter(|authority| !authority.host().is_empty()).with_context(invalid)?;
    ensure!(
        !authority.as_str().contains('@'),
        "put credentials in `remote_user` and `remote_password`, not in the address"
    );
    ensure!(authority.port().is_some() || authority.as_str() == authority.host(), invalid());
    Ok(uri)
}

/// The connection lasts as long as the handle.
async fn call(
    partner: &Partner,
    method: Method,
    url: &str,
    headers: &[(&str, &str)],
    body: Vec<u8>,
) -> anyhow::Result<(Response<Incoming>, AbortOnDropHandle<hyper::Result<()>>)> {
    let (uri, settings) = (parse(url)?, &partner.settings);
    let query = uri.query().map(|query| format!("?{query}")).unwrap_or_default();
    let mut request = Request::builder()
        .method(method)
        .uri(format!("{}{query}", uri.path()))
        .header(HOST, uri.authority().map_or("", |authority| authority.as_str()))
        .header(USER_AGENT, concat!("OpenStore/", env!("CARGO_PKG_VERSION")));
    if let Some(user) = &settings.remote_user {
        let pair = format!("{user}:{}", settings.remote_password.as_deref().unwrap_or_default());
        request = request.header(AUTHORIZATION, format!("Basic {}", BASE64.encode(pair.as_bytes())));
    } else if let Some(token) = &settings.remote_token {
        request = request.header(AUTHORIZATION, format!("Bearer {token}"));
    }
    let request = headers.iter().fold(request, |request, (name, value)| request.header(*name, *value));
    let request = request.body(Full::new(Bytes::from(body)))?;

    let (host, is_tls) = (uri.host().unwrap_or_default().trim_matches(['[', ']']), uri.scheme_str() == Some("https"));
    let port = uri.port_u16().unwrap_or(if is_tls { 443 } else { 80 });
    let socket = TcpStream::connect((host, port)).await.context("cannot connect")?;
    let stream = if is_tls {
        let ca_file = settings.ca_file.clone();
        let connector = blocking(move || tls(ca_file.as_deref())).await?;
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
