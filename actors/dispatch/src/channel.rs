//! One attempt to hand a mail to its server or a call to its webhook, and what the answer asks of the sender.
//! Webhooks are signed and answered as the Standard Webhooks specification says.

use std::time::Duration;

use anyhow::Context;
use data_encoding::BASE64;
use lettre::address::Envelope;
use lettre::transport::smtp::client::{Certificate, Tls, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use lettre::{Address, AsyncSmtpTransport, AsyncTransport, Tokio1Executor};
use program::http::{self, Method, TrustedRoots, Uri};
use ring::hmac;

use crate::now_ms;
use crate::settings::{DispatchSettings, MailSettings, Webhook};

/// The queue knows the mail channel by this name.
pub(crate) const MAIL: &str = "mail";
const DEADLINE: Duration = Duration::from_secs(30);
/// A receiver may ask for a pause of at most a day.
const PAUSE_MAX_MS: i64 = 86_400_000;
/// These refuse our sign-in and not the mail, which goes out once the settings are corrected.
pub(crate) const SIGN_IN_CODES: [&str; 4] = ["530", "534", "535", "538"];

pub(crate) enum DeliveryChannel {
    Mail(AsyncSmtpTransport<Tokio1Executor>, Address),
    Webhook(Box<Webhook>, hmac::Key),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RetryAdvice {
    Retry,
    /// The receiver has refused this delivery for good.
    GiveUp,
    /// The receiver wants nothing before this time, in Unix milliseconds.
    PauseUntil(i64),
    /// The receiver wants nothing any more.
    Stop,
}

pub(crate) struct DeliveryError {
    pub(crate) reason: String,
    pub(crate) advice: RetryAdvice,
}

impl From<anyhow::Error> for DeliveryError {
    fn from(error: anyhow::Error) -> DeliveryError {
        DeliveryError { reason: format!("{error:#}"), advice: RetryAdvice::Retry }
    }
}

/// A server without SMTPUTF8 takes a domain in other alphabets only as Punycode.
pub(crate) fn with_ascii_domain(address: &Address) -> Address {
    if address.domain().is_ascii() {
        return address.clone();
    }
    let Ok(domain) = idna::domain_to_ascii(address.domain()) else { return address.clone() };
    Address::new(address.user(), domain).unwrap_or_else(|_| address.clone())
}

/// Relays refuse a greeting that is not a full domain name, so a bare host name is put into the sender's domain.
fn greeting(from: &Address) -> String {
    let host = nix::unistd::gethostname().unwrap_or_default().to_string_lossy().to_lowercase();
    let is_plain = host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-".contains(&byte));
    if !is_plain || host.is_empty() || host.starts_with("localhost") {
        from.domain().to_owned()
    } else if host.contains('.') {
        host
    } else {
        format!("{host}.{}", from.domain())
    }
}

pub(crate) fn without_credentials(url: &str) -> Uri {
    match url.rsplit_once('@') {
        Some((_, server)) => format!("smtp://{server}").parse().unwrap_or_default(),
        None => url.parse().unwrap_or_default(),
    }
}

fn mail_channel(mail: &MailSettings) -> anyhow::Result<DeliveryChannel> {
    let from = with_ascii_domain(&mail.from.email);
    let mut transport =
        AsyncSmtpTransport::<Tokio1Executor>::from_url(&mail.url).context("the URL of [dispatch.mail]")?;

    let server = without_credentials(&mail.url);
    // A path in the URL is the name to greet with.
    if server.path().len() <= 1 {
        transport = transport.hello_name(ClientId::Domain(greeting(&from)));
    }
    let pem = match &mail.ca_file {
        Some(file) => Some(std::fs::read(file).with_context(|| format!("cannot read {}", file.display()))?),
        None => mail.certificate.clone().map(String::into_bytes),
    };
    if let Some(pem) = pem {
        let tls = TlsParameters::builder(server.host().unwrap_or_default().trim_matches(['[', ']']).to_owned());
        let tls = tls.add_root_certificate(Certificate::from_pem(&pem)?).build()?;
        transport = transport.tls(if mail.url.starts_with("smtps:") { Tls::Wrapper(tls) } else { Tls::Required(tls) });
    }
    Ok(DeliveryChannel::Mail(transport.build(), from))
}

/// Reads the header `Retry-After`, which has seconds or a date.
fn retry_at_ms(text: &str) -> Option<i64> {
    let wait_ms = match text.trim().parse::<i64>() {
        Ok(seconds) => seconds.saturating_mul(1_000),
        Err(_) => chrono::DateTime::parse_from_rfc2822(text).ok()?.timestamp_millis() - now_ms(),
    };
    Some(now_ms() + wait_ms.clamp(0, PAUSE_MAX_MS))
}

impl DeliveryChannel {
    pub(crate) fn all(settings: &DispatchSettings) -> anyhow::Result<Vec<DeliveryChannel>> {
        let mut channels = Vec::new();
        if let Some(mail) = &settings.mail {
            channels.push(mail_channel(mail)?);
        }
        for hook in &settings.webhooks {
            let key = hmac::Key::new(hmac::HMAC_SHA256, &hook.key()?);
            channels.push(DeliveryChannel::Webhook(Box::new(hook.clone()), key));
        }
        Ok(channels)
    }

    pub(crate) fn name(&self) -> String {
        match self {
            DeliveryChannel::Mail(..) => MAIL.to_owned(),
            DeliveryChannel::Webhook(hook, _) => hook.channel(),
        }
    }

    /// It ends within 30 seconds.
    pub(crate) async fn send(&self, event_id: &str, target: &str, body: &[u8]) -> Result<(), DeliveryError> {
        let sending = async {
            match self {
                DeliveryChannel::Mail(transport, from) => send_mail(transport, from, target, body).await,
                DeliveryChannel::Webhook(hook, key) => call_webhook(hook, key, event_id, body).await,
            }
        };
        tokio::time::timeout(DEADLINE, sending).await.context("no answer within 30 seconds")?
    }
}

async fn send_mail(
    transport: &AsyncSmtpTransport<Tokio1Executor>,
    from: &Address,
    to: &str,
    body: &[u8],
) -> Result<(), DeliveryError> {
    let to = with_ascii_domain(&to.parse().context("the address")?);
    let needs_utf8 = !to.user().is_ascii();
    let envelope = Envelope::new(Some(from.clone()), vec![to]).context("the envelope")?;
    let Err(error) = transport.send_raw(&envelope, body).await else { return Ok(()) };

    let is_about_sign_in = error.status().is_some_and(|code| SIGN_IN_CODES.contains(&code.to_string().as_str()));
    let is_final = (error.is_permanent() && !is_about_sign_in) || (error.is_client() && needs_utf8);
    let advice = if is_final { RetryAdvice::GiveUp } else { RetryAdvice::Retry };
    Err(DeliveryError { reason: error.to_string(), advice })
}

async fn call_webhook(hook: &Webhook, key: &hmac::Key, id: &str, body: &[u8]) -> Result<(), DeliveryError> {
    let timestamp = (now_ms() / 1_000).to_string();
    let signed = hmac::sign(key, &[format!("{id}.{timestamp}.").as_bytes(), body].concat());
    let signature = format!("v1,{}", BASE64.encode(signed.as_ref()));
    let headers = [
        ("content-type", "application/json"),
        ("webhook-id", id),
        ("webhook-timestamp", &timestamp),
        ("webhook-signature", &signature),
    ];

    let trusted = TrustedRoots::of_settings(hook.certificate.as_deref(), hook.ca_file.as_deref());
    let answer = http::call(Method::POST, &hook.url, &headers, body.to_vec(), trusted).await?;
    let retry_at_ms = answer.headers().get("retry-after").and_then(|value| retry_at_ms(value.to_str().ok()?));
    let advice = match answer.status().as_u16() {
        200..300 => return Ok(()),
        410 => RetryAdvice::Stop,
        _ => retry_at_ms.map_or(RetryAdvice::Retry, RetryAdvice::PauseUntil),
    };
    Err(DeliveryError { reason: format!("the answer was {}", answer.status()), advice })
}
