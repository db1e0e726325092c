//! Calls to a partner over HTTP or HTTPS. Redirects are not followed, so credentials go only where the settings say.

use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use data_encoding::BASE64;
use program::http::{Method, Response, StatusCode, read_body, read_chunk};
use tokio::io::AsyncWriteExt;

use crate::batch::ExportBatch;
use crate::journal::one_line;
use crate::partner::Partner;
use crate::settings::{PartnerAddress, PartnerSettings, parse_http_url};

const ANSWER_BYTES_MAX: usize = 1 << 20;
/// This limits a whole download or upload. The partner's timeout limits each pause in it.
pub(crate) const TRANSFER_TIMEOUT: Duration = Duration::from_secs(3_600);

#[derive(Clone, Debug)]
pub struct PartnerResponse {
    pub status: u16,
    pub body: Vec<u8>,
}

/// Post with the partner's credentials and timeout. Any status is `Ok`; an answer above 1 MiB is an error.
pub async fn post(
    partner: &Partner,
    url: &str,
    headers: &[(&str, &str)],
    body: Vec<u8>,
) -> anyhow::Result<PartnerResponse> {
    let answer = async {
        let response = call(partner, Method::POST, url, headers, body).await?;
        let status = response.status().as_u16();
        let body = read_body(response, ANSWER_BYTES_MAX).await;
        let body = body.map_err(|error| anyhow!("cannot read the answer: {error}"))?;
        Ok(PartnerResponse { status, body })
    };
    partner.in_time(answer).await
}

/// Post the batch as a file, with its id as `Idempotency-Key`. Any 2xx status confirms it.
pub async fn deliver(partner: &Partner, url: &str, batch: &ExportBatch) -> anyhow::Result<String> {
    let key = batch.id.to_string();
    let name = format!("attachment; filename=\"{}\"", partner.format.file_name(batch));
    let headers =
        [("content-type", partner.format.content_type()), ("content-disposition", &name), ("idempotency-key", &key)];
    let PartnerResponse { status, body } = post(partner, url, &headers, partner.bytes(batch).await?).await?;
    let answer = one_line(&format!("HTTP {status} {}", String::from_utf8_lossy(&body)));
    ensure!((200..300).contains(&status), answer);
    Ok(answer)
}

/// Download a file, and import it if it differs from the last download.
pub async fn fetch(partner: &Partner, url: &str) -> anyhow::Result<()> {
    let mut response = partner.in_time(call(partner, Method::GET, url, &[], Vec::new())).await?;
    if response.status() == StatusCode::NO_CONTENT {
        return Ok(());
    }
    ensure!(response.status() == StatusCode::OK, "HTTP {}", response.status());

    let mut file = tokio::fs::File::from_std(partner.temp_file()?);
    let mut bytes = 0;
    let download = async {
        while let Some(data) = partner.in_time(read_chunk(&mut response)).await? {
            bytes += data.len() as u64;
            let settings = &partner.settings;
            ensure!(bytes <= settings.file_bytes_max(), "the file is larger than {} MB", settings.file_mb_max);
            file.write_all(&data).await?;
        }
        Ok(file.flush().await?)
    };
    tokio::time::timeout(TRANSFER_TIMEOUT, download).await.context("the download takes more than an hour")??;
    drop(response);

    let file = file.into_std().await;
    let mut inbox = partner.inbox.lock().await;
    let digest = Some(partner.digest(&file).await?);
    if inbox.fetched != digest {
        partner.import(&PartnerAddress::Url(url.to_owned()).to_string(), None, file).await?;
        inbox.fetched = digest;
    }
    Ok(())
}

async fn call(
    partner: &Partner,
    method: Method,
    url: &str,
    headers: &[(&str, &str)],
    body: Vec<u8>,
) -> anyhow::Result<Response> {
    let settings = &partner.settings;
    let credentials = authorization(settings);
    let headers: Vec<_> =
        credentials.iter().map(|value| ("authorization", value.as_str())).chain(headers.iter().copied()).collect();
    let trusted = settings.trusted_roots();
    program::http::call(method, &parse_http_url(url)?, &headers, body, trusted).await
}

fn authorization(settings: &PartnerSettings) -> Option<String> {
    if let Some(user) = &settings.remote_user {
        let pair = format!("{user}:{}", settings.remote_password.as_deref().unwrap_or_default());
        return Some(format!("Basic {}", BASE64.encode(pair.as_bytes())));
    }
    settings.remote_token.as_ref().map(|token| format!("Bearer {token}"))
}
