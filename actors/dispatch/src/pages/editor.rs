//! Adds, changes and removes the mail server, a recipient of alarms or a webhook.

use actix_web::web::Query;
use data_encoding::BASE64;
use domain::validation::ValidationError;
use domain::validation_error;
use domain::word::word_of;
use program::events::EventKind;
use program::events::EventPublisher;
use program::records::Author;
use ring::rand::SystemRandom;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::sync::Arc;
use strum::VariantArray;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::{ActionForm, EditAction, Lenient};
use web::forms::picker::STORE_OPTIONS;
use web::forms::{self, Choice, Field, FieldKind, Form, FormData, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ConnectSystems;
use web::texts::{Language, Localizer};

use super::deliveries;
use crate::book::{ChannelEdit, ChannelEditError};
use crate::saved::SavedReports;
use crate::stored::{MailSecurity, StoredChannel};

pub(super) const PATH: &str = "/deliveries/channel";
const SECRET_BYTES: usize = 32;

type EditorPage = Page<ConnectSystems, SavedReports>;

#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum ChannelKind {
    Recipient,
    Webhook,
    #[serde(other)]
    Mail,
}

impl ChannelKind {
    /// An empty id leads to a new one.
    pub(super) fn address(self, id: &str) -> String {
        with_query(PATH, [("kind", word_of(&self)), ("id", id)])
    }

    pub(super) fn text(self, l10n: &Localizer, part: &str) -> String {
        l10n.tr(&format!("channel-{}-{part}", word_of(&self)))
    }
}

#[derive(Deserialize)]
pub(super) struct ChannelQuery {
    kind: ChannelKind,
    id: String,
    saved: bool,
}

pub(super) async fn page(page: EditorPage, query: Query<Lenient<ChannelQuery>>) -> HttpResult {
    OpenChannel::find(&page, &query).await?.render(&page, Flash::done(query.saved.then(|| page.tr("done-save"))))
}

pub(super) async fn save(
    page: EditorPage,
    query: Query<Lenient<ChannelQuery>>,
    FormBody(sent): FormBody<ActionForm<EditAction>>,
) -> HttpResult {
    let open = OpenChannel::find(&page, &query).await?;
    if let Some(stale) = open.form(&page.l10n).stale(&page.l10n, &sent.pairs).filter(|_| open.stored.is_some()) {
        return open.render(&page, stale);
    }
    match open.store(&page, &sent).await {
        Ok(next) => Ok(redirect(&next)),
        Err(refusal) => open.render(&page, Flash::refused(refusal, sent.pairs)),
    }
}

pub(super) fn event_label(l10n: &Localizer, event: &str) -> String {
    l10n.tr(&format!("event-{}", event.replace(['.', '_'], "-")))
}

fn event_choices(l10n: &Localizer) -> Vec<Choice> {
    EventKind::names().into_iter().map(|event| choice(event, event_label(l10n, event))).collect()
}

fn field(l10n: &Localizer, name: &str, kind: FieldKind) -> Field {
    let key =
        if name == "certificate" { "form-certificate".to_owned() } else { format!("input-{}", name.replace('_', "-")) };
    Field::new(name, l10n.tr(&key), kind).help(l10n.find(&format!("{key}-help")).unwrap_or_default())
}

struct OpenChannel {
    kind: ChannelKind,
    stored: Option<StoredChannel>,
}

impl OpenChannel {
    async fn find(page: &EditorPage, query: &ChannelQuery) -> Result<OpenChannel, HttpError> {
        let stored = page.outbox.channels.reload().await.map_err(HttpError::internal)?.remove(&query.id);
        let kind = match stored {
            Some(StoredChannel::Mail(_)) => ChannelKind::Mail,
            Some(StoredChannel::Recipient(_)) => ChannelKind::Recipient,
            Some(StoredChannel::Webhook(_)) => ChannelKind::Webhook,
            None if query.id.is_empty() => query.kind,
            None => return Err(HttpError::no_such_page()),
        };
        Ok(OpenChannel { kind, stored })
    }

    fn fields(&self, l10n: &Localizer) -> Vec<Field> {
        let field = |name, kind| field(l10n, name, kind);
        let stores = field("stores", FieldKind::Texts).picks(STORE_OPTIONS, '\n');
        let certificate = field("certificate", FieldKind::Area).optional();
        let heading = self.kind.text(l10n, "title");
        match self.kind {
            ChannelKind::Mail => {
                let ways = MailSecurity::VARIANTS
                    .iter()
                    .map(word_of)
                    .map(|way| choice(way, l10n.tr(&format!("security-{way}"))));
                vec![
                    field("sender", FieldKind::Text).heading(heading),
                    field("server", FieldKind::Text),
                    field("security", FieldKind::Choice(ways.collect())),
                    field("user", FieldKind::Text).optional(),
                    field("password", FieldKind::Password).optional(),
                    field("port", FieldKind::Whole).optional().folded(l10n.tr("channel-more")),
                    certificate,
                ]
            }
            ChannelKind::Recipient => {
                let languages = Language::ALL.map(|language| choice(language.code(), language.name()));
                vec![
                    field("address", FieldKind::Text).heading(heading),
                    field("language", FieldKind::Choice(languages.into())),
                    stores,
                ]
            }
            ChannelKind::Webhook => vec![
                field("name", FieldKind::Text).fixed(self.stored.is_some()).heading(heading),
                field("url", FieldKind::Text),
                field("events", FieldKind::Words(event_choices(l10n))),
                stores.folded(l10n.tr("channel-more")),
                field("events_per_call", FieldKind::Whole).optional(),
                certificate,
            ],
        }
    }

    fn form(&self, l10n: &Localizer) -> Form {
        let mut buttons = vec![button("save", l10n.tr("save"))];
        let mut values = json!({ "language": l10n.language().code() });
        if let Some(stored) = &self.stored {
            buttons.push(button("remove", l10n.tr("delete")).asks(l10n.tr("channel-remove-question")));
            values = json!(stored);
            // The form carries its initial values in a hidden field.
            values["password"] = Value::Null;
        }
        let id = self.stored.as_ref().map(StoredChannel::id).unwrap_or_default();
        Form::post("", self.kind.address(&id), buttons).fields(self.fields(l10n)).editing(&values)
    }

    fn render(&self, page: &EditorPage, flash: Flash) -> HttpResult {
        let l10n = &page.l10n;
        let title = if self.stored.is_some() { l10n.tr("deliveries") } else { self.kind.text(l10n, "add") };
        let mut section = Section::new(&title).note(self.kind.text(l10n, "about"));
        if let Some(StoredChannel::Webhook(hook)) = &self.stored {
            section.facts.push((l10n.tr("webhook-secret"), hook.secret.clone()));
        }
        section.forms.push(self.form(l10n));
        page.render_sheet(
            &title,
            deliveries::PATH,
            &PageLayout { flash, sections: vec![section], ..PageLayout::default() },
        )
    }

    fn refusal(&self, l10n: &Localizer, invalid: &ValidationError) -> HttpError {
        let reason = forms::explain(l10n, invalid);
        match self.fields(l10n).iter().find(|field| field.name == invalid.field) {
            Some(field) => HttpError::invalid_field(l10n, &field.name, &field.label, &reason),
            None => HttpError::against_rules(reason),
        }
    }

    fn read(&self, page: &EditorPage, sent: &FormData) -> Result<StoredChannel, HttpError> {
        let mut typed = Value::from(forms::read(&page.l10n, &self.fields(&page.l10n), sent)?);
        let stored = json!(self.stored);
        typed["kind"] = json!(self.kind);
        typed["stores"] = store_codes(page, &typed).map_err(|invalid| self.refusal(&page.l10n, &invalid))?;
        // A stored password is never sent to another server.
        if typed["password"].is_null() && ["server", "user"].iter().all(|name| typed[name] == stored[name]) {
            typed["password"] = stored["password"].clone();
        }
        if self.kind == ChannelKind::Webhook {
            typed["secret"] = if stored.is_null() { new_secret()?.into() } else { stored["secret"].clone() };
        }
        serde_json::from_value(typed).map_err(HttpError::internal)
    }

    /// Returns the address to go on to. For a new webhook it is the page that shows its secret.
    async fn store(&self, page: &EditorPage, sent: &ActionForm<EditAction>) -> Result<String, HttpError> {
        let is_removal = sent.action == EditAction::Remove && self.stored.is_some();
        let after = if is_removal { None } else { Some(self.read(page, &sent.pairs)?) };
        let edit = ChannelEdit { before: self.stored.as_ref(), after: after.as_ref() };
        let author = Author { who: &page.principal.name, at_ms: page.clock.now_ms() };
        let events = EventPublisher::new(Arc::new(page.outbox.clone()));
        page.outbox.channels.apply(edit, author, events).await.map_err(|error| match error {
            ChannelEditError::Invalid(invalid) => self.refusal(&page.l10n, &invalid),
            ChannelEditError::Database(error) => HttpError::internal(error),
        })?;
        Ok(match after {
            Some(hook @ StoredChannel::Webhook(_)) if self.stored.is_none() => {
                self.kind.address(&hook.id()) + "&saved=true"
            }
            _ => with_query(deliveries::PATH, [("saved", "true")]),
        })
    }
}

fn store_codes(page: &EditorPage, typed: &Value) -> Result<Value, ValidationError> {
    let directory = page.site.directory();
    let code = |name: &str| {
        let store = directory.stores.get(directory.code_of(name));
        store.map(|store| store.code.to_string()).ok_or_else(|| validation_error!("stores", "bad-channel-store"))
    };
    forms::rows_of(typed, "stores").filter_map(Value::as_str).map(code).collect()
}

fn new_secret() -> Result<String, HttpError> {
    let key = ring::rand::generate::<[u8; SECRET_BYTES]>(&SystemRandom::new()).map_err(HttpError::internal)?;
    Ok(format!("whsec_{}", BASE64.encode(&key.expose())))
}
