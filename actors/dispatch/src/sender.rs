//! Sends the deliveries of one channel. Webhooks are signed as the Standard Webhooks specification says.

use std::time::Duration;

use anyhow::{Context, anyhow, ensure};
use data_encoding::BASE64;
use futures_util::future::join_all;
use lettre::address::Envelope;
use lettre::{Address, AsyncSmtpTransport, AsyncTransport, Tokio1Executor};
use migrations::database::Database;
use migrations::{rows, run};
use program::http::{self, Method};
use ring::hmac;
use sea_orm::DbErr;

use crate::now_ms;
use crate::outbox::MAIL;
use crate::settings::{Settings, Webhook};

const DEADLINE: Duration = Duration::from_secs(30);
/// A delivery whose sender died is due again after this. Longer than [`DEADLINE`].
const CLAIM_MS: i64 = 60_000;
/// After the last of these waits, almost a day after the first try, a delivery is given up.
const WAITS_S: [i64; 9] = [5, 30, 120, 600, 1_800, 3_600, 10_800, 21_600, 43_200];
const ERROR_CHARS_MAX: usize = 300;

pub(crate) enum Channel {
    Mail(AsyncSmtpTransport<Tokio1Executor>, Address),
    Webhook(Box<Webhook>, hmac::Key),
}

impl Channel {
    pub(crate) fn all(settings: &Settings) -> anyhow::Result<Vec<Channel>> {
        let mut channels = Vec::new();
        if let Some(mail) = &settings.mail {
            let transport =
                AsyncSmtpTransport::<Tokio1Executor>::from_url(&mail.url).context("the URL of [dispatch.mail]")?;
            channels.push(Channel::Mail(transport.build(), mail.from.email.clone()));
        }
        for hook in &settings.webhooks {
            channels.push(Channel::Webhook(Box::new(hook.clone()), hmac::Key::new(hmac::HMAC_SHA256, &hook.key()?)));
        }
        Ok(channels)
    }

    pub(crate) fn name(&self) -> String {
        match self {
            Channel::Mail(..) => MAIL.to_owned(),
            Channel::Webhook(hook, _) => hook.channel(),
        }
    }

    async fn send(&self, id: &str, target: &str, body: &[u8]) -> anyhow::Result<()> {
        match self {
            Channel::Mail(transport, from) => {
                let envelope = Envelope::new(Some(from.clone()), vec![target.parse()?])?;
                transport.send_raw(&envelope, body).await.map_err(|error| anyhow!("{error}"))?;
            }
            Channel::Webhook(hook, key) => {
                let timestamp = (now_ms() / 1_000).to_string();
                let signed = hmac::sign(key, &[format!("{id}.{timestamp}.").as_bytes(), body].concat());
                let signature = format!("v1,{}", BASE64.encode(signed.as_ref()));
                let headers = [
                    ("content-type", "application/json"),
                    ("webhook-id", id),
                    ("webhook-timestamp", &timestamp),
                    ("webhook-signature", &signature),
                ];
                let (answer, _) =
                    http::call(Method::POST, &hook.url, &headers, body.to_vec(), hook.ca_file.clone()).await?;
                ensure!(answer.status().is_success(), "the answer was {}", answer.status());
            }
        }
        Ok(())
    }

    /// Until nothing is due, or nothing of a batch got through.
    pub(crate) async fn send_due(&self, database: &Database) -> Result<(), DbErr> {
        // Mail servers allow a client few connections.
        let at_once = if matches!(self, Channel::Mail(..)) { 2 } else { 32 };
        let due =
            format!("SELECT id FROM delivery WHERE channel = $1 AND due_ms <= $2 ORDER BY due_ms LIMIT {at_once}");
        let claim = format!(
            "UPDATE delivery SET due_ms = $2 + {CLAIM_MS} WHERE due_ms <= $2 AND id IN ({due}) RETURNING id, target, body, tries"
        );
        let now = || [self.name().into(), now_ms().into()];
        while !rows::<String>(&database.reader, &due, now()).await?.is_empty() {
            let batch: Vec<(String, String, Vec<u8>, i64)> = rows(&database.writer, &claim, now()).await?;
            let sent = batch.iter().map(async |(id, target, body, _)| {
                tokio::time::timeout(DEADLINE, self.send(id, target, body))
                    .await
                    .context("no answer within 30 seconds")?
            });
            let (sent, transaction) = (join_all(sent).await, database.begin().await?);
            for ((id, _, _, tries), sent) in batch.iter().zip(&sent) {
                let Err(error) = sent else {
                    let done =
                        "UPDATE delivery SET tries = tries + 1, due_ms = NULL, error = '', body = $2 WHERE id = $1";
                    run(&transaction, done, [id.into(), Vec::<u8>::new().into()]).await?;
                    continue;
                };
                let error: String = format!("{error:#}").chars().take(ERROR_CHARS_MAX).collect();
                let due_ms = usize::try_from(*tries)
                    .ok()
                    .and_then(|tries| WAITS_S.get(tries))
                    .map(|wait_s| now_ms() + wait_s * 1_000);
                if due_ms.is_none() {
                    tracing::error!(channel = self.name(), id, error, "a delivery was given up");
                }
                let failed = "UPDATE delivery SET tries = tries + 1, due_ms = $2, error = $3 WHERE id = $1";
                run(&transaction, failed, [id.into(), due_ms.into(), error.into()]).await?;
            }
            transaction.commit().await?;
            if sent.iter().all(Result::is_err) {
                break;
            }
        }
        Ok(())
    }
}
