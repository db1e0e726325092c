//! Makes deliveries: finished mails and webhook bodies, as statements for the caller's transaction.

use std::sync::Arc;

use chrono::{DateTime, SecondsFormat};
use lettre::Message;
use lettre::message::{Mailbox, MultiPart, SinglePart};
use migrations::database::Database;
use program::feature::Host;
use sea_orm::{ConnectionTrait, DbErr, Statement};
use serde_json::{Value, json};
use uuid::Uuid;
use web::refusal::Refusal;
use web::texts::{Language, Words};

use crate::settings::{Settings, Webhook};
use crate::{TEXTS, now_ms};

pub(crate) const MAIL: &str = "mail";
const KEPT_MS: i64 = 7 * 86_400_000;
/// RFC 5321.
const ADDRESS_BYTES_MAX: usize = 254;
/// With this many mails unsent, no more are taken from people and programs. Alarms and reports still are.
const WAITING_MAX: i64 = 10_000;
/// Of one mail; its subject counts all.
const ALARMS_LISTED_MAX: usize = 200;

#[derive(Clone)]
pub struct Outbox {
    pub(crate) database: Database,
    pub(crate) settings: Arc<Settings>,
}

/// An alarm that began or ended.
pub struct Alarm {
    pub event: &'static str,
    /// Empty for the head office.
    pub store: String,
    /// One line in each of [`Language::ALL`].
    pub lines: [String; 3],
    pub data: Value,
}

pub(crate) fn address(words: &Words, typed: &str) -> Result<Mailbox, Refusal> {
    let address = typed.trim().parse().ok().filter(|_| typed.len() <= ADDRESS_BYTES_MAX);
    let refused = || {
        Refusal::against_rules(
            words.with("not-an-address", [("given", typed.chars().take(80).collect::<String>().into())]),
        )
    };
    address.map(|address| Mailbox::new(None, address)).ok_or_else(refused)
}

impl Outbox {
    pub fn of(host: &Host) -> Outbox {
        Outbox { database: host.database.clone(), settings: Arc::new(host.sections.get().cloned().unwrap_or_default()) }
    }

    pub fn sends_mail(&self) -> bool {
        self.settings.mail.is_some()
    }

    fn queued(&self, id: Uuid, [channel, target, subject]: [&str; 3], body: Vec<u8>) -> Statement {
        let insert = "INSERT INTO delivery VALUES ($1, $2, $3, $4, $5, $6, 0, $2, '')";
        let (id, subject) = (id.simple().to_string(), subject.replace('\0', ""));
        migrations::sql(
            &self.database.writer,
            insert,
            [id.into(), now_ms().into(), channel.into(), target.into(), subject.into(), body.into()],
        )
    }

    /// `None` if this node sends no mail.
    pub(crate) fn mail(
        &self,
        to: &Mailbox,
        subject: &str,
        text: String,
        file: Option<SinglePart>,
    ) -> Option<Statement> {
        let (from, id) = (self.settings.mail.as_ref()?.from.clone(), Uuid::now_v7());
        let (message_id, subject) =
            (format!("<{}@{}>", id.simple(), from.email.domain()), subject.replace(char::is_control, " "));
        let head = Message::builder().from(from).to(to.clone()).subject(&subject).message_id(Some(message_id));
        let message = match file {
            Some(file) => head.multipart(MultiPart::mixed().singlepart(SinglePart::plain(text)).singlepart(file)),
            None => head.singlepart(SinglePart::plain(text)),
        };
        let message = message.expect("it has a sender and a recipient");
        Some(self.queued(id, [MAIL, to.email.as_ref(), &subject], message.formatted()))
    }

    /// Queues a mail to an address that somebody typed; a refusal is in their `language`.
    pub async fn send_mail(&self, language: Language, to: &str, subject: &str, text: String) -> Result<(), Refusal> {
        let words = Words::new(&TEXTS, language);
        let mail = self.mail(&address(&words, to)?, subject, text, None);
        let mail = mail.ok_or_else(|| Refusal::against_rules(words.say("no-mail")))?;
        let waiting = "SELECT COUNT(*) FROM delivery WHERE channel = $1 AND due_ms IS NOT NULL";
        let waiting: Vec<i64> =
            migrations::rows(&self.database.reader, waiting, [MAIL.into()]).await.map_err(Refusal::failed)?;
        if waiting.iter().any(|count| *count >= WAITING_MAX) {
            return Err(Refusal::busy(words.say("mail-queue-full")));
        }
        self.database.writer.execute_raw(mail).await.map(drop).map_err(Refusal::failed)
    }

    pub(crate) fn call(&self, hook: &Webhook, event: &str, data: &Value) -> Statement {
        let at =
            DateTime::from_timestamp_millis(now_ms()).unwrap_or_default().to_rfc3339_opts(SecondsFormat::Millis, true);
        let body = json!({ "type": event, "timestamp": at, "data": data }).to_string();
        self.queued(Uuid::now_v7(), [&hook.channel(), hook.url.host().unwrap_or_default(), event], body.into_bytes())
    }

    /// A call for each webhook that wants this event of this store.
    pub(crate) fn calls(&self, event: &str, store: &str, data: &Value) -> Vec<Statement> {
        let hooks = self.settings.webhooks.iter().filter(|hook| hook.wants(event) && hook.stores.has(store));
        hooks.map(|hook| self.call(hook, event, data)).collect()
    }

    /// Each recipient gets one mail for all of them, so that a cut backbone is one mail and not a thousand.
    pub fn alarms(&self, alarms: &[Alarm]) -> Vec<Statement> {
        let mut statements: Vec<_> = alarms.iter().flat_map(|it| self.calls(it.event, &it.store, &it.data)).collect();
        for recipient in &self.settings.alarms {
            let nth = Language::ALL.iter().position(|language| *language == recipient.language).unwrap_or_default();
            let lines = Vec::from_iter(
                alarms.iter().filter(|it| recipient.stores.has(&it.store)).map(|it| it.lines[nth].as_str()),
            );
            let subject = match lines[..] {
                [] => continue,
                [only] => only.to_owned(),
                [first, ..] => format!("{first} (+{})", lines.len() - 1),
            };
            statements.extend(self.mail(
                &recipient.to,
                &subject,
                lines[..lines.len().min(ALARMS_LISTED_MAX)].join("\n"),
                None,
            ));
        }
        statements
    }

    /// Ids begin with their time, so the oldest are found without an index of their own.
    pub(crate) async fn prune(&self) -> Result<u64, DbErr> {
        let old = "DELETE FROM delivery WHERE id IN (SELECT id FROM delivery WHERE id < $1 ORDER BY id LIMIT 20000)";
        migrations::run(&self.database.writer, old, [format!("{:012x}", now_ms() - KEPT_MS).into()]).await
    }
}
