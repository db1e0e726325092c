//! Adds, changes and removes a partner. Its name and format stay, because its journal depends on them.

use actix_web::web::Query;
use program::records::Author;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use web::address::with_query;
use web::body::FormBody;
use web::components::{Panel, PanelRow};
use web::forms::lenient::{EditAction, Lenient};
use web::forms::{self, Field, FieldKind, Form, FormData, button};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ConnectSystems;

use super::inputs::{self, PartnerInput, PartnerInputGroup};
use super::partner_form::PartnerSurroundings;
use super::{JOURNAL, PARTNER, PATH};
use crate::format::set_option;
use crate::formats;
use crate::partner::Exchange;
use crate::partner_book::{PARTNERS_MAX, PartnerEdit, PartnerEditError};
use crate::settings::{NAME_BYTES_MAX, PartnerAccessError, PartnerSettings, is_partner_name};

type EditorPage = Page<ConnectSystems, Exchange>;

/// Its other fields depend on the partner's format.
#[derive(Deserialize)]
pub(super) struct PartnerForm {
    #[serde(rename = "do")]
    action: EditAction,
    name: String,
}

/// It names either a stored partner, or the format of a new one.
#[derive(Deserialize)]
pub(super) struct PartnerEditorQuery {
    partner: String,
    kind: String,
}

struct OpenPartner {
    /// A new partner has no name, and its stored value is null.
    name: String,
    stored: Value,
    format: &'static str,
    groups: Vec<PartnerInputGroup>,
}

pub(super) async fn page(page: EditorPage, query: Query<Lenient<PartnerEditorQuery>>) -> HttpResult {
    if query.partner.is_empty() && query.kind.is_empty() {
        return choose_format(&page);
    }
    OpenPartner::find(&page, &query).await?.render(&page, Flash::default())
}

fn choose_format(page: &EditorPage) -> HttpResult {
    let rows = formats::names().into_iter().map(|name| PanelRow {
        title: page.tr(&format!("format-{name}")),
        note: page.tr(&format!("format-{name}-about")),
        href: with_query(PARTNER, [("kind", name)]),
        ..PanelRow::default()
    });
    let panels = vec![Panel { title: page.tr("format-question"), rows: rows.collect(), ..Panel::default() }];
    page.render_sheet(&page.tr("partner-add"), PATH, &PageLayout { panels, ..PageLayout::default() })
}

pub(super) async fn save(
    page: EditorPage,
    query: Query<Lenient<PartnerEditorQuery>>,
    FormBody(sent): FormBody<Lenient<PartnerForm>>,
) -> HttpResult {
    let open = OpenPartner::find(&page, &query).await?;
    if let Some(stale) = open.form(&page).stale(&page.l10n, &sent.pairs).filter(|_| !open.is_new()) {
        return open.render(&page, stale);
    }
    match open.store(&page, &sent).await {
        Ok(next) => Ok(redirect(&next)),
        Err(refusal) => open.render(&page, Flash::refused(refusal, sent.pairs)),
    }
}

impl OpenPartner {
    async fn find(page: &EditorPage, query: &PartnerEditorQuery) -> Result<OpenPartner, HttpError> {
        let name = query.partner.clone();
        let stored = page.book.stored().await.map_err(HttpError::internal)?.remove(&name).unwrap_or_default();
        let wanted = if name.is_empty() { Some(query.kind.as_str()) } else { stored["format"].as_str() };
        let format = formats::names().into_iter().find(|known| Some(*known) == wanted && !page.book.is_in_file(&name));
        let format = format.ok_or_else(|| HttpError::not_found(page.tr("partner-unknown")))?;
        Ok(OpenPartner { name, stored, format, groups: inputs::of_format(format) })
    }

    fn is_new(&self) -> bool {
        self.stored.is_null()
    }

    fn inputs(&self) -> impl Iterator<Item = &PartnerInput> {
        self.groups.iter().flat_map(|group| &group.inputs)
    }

    fn fields(&self, page: &EditorPage) -> Vec<Field> {
        let name = Field::new("name", page.tr("input-name"), FieldKind::Text).help(page.tr("input-name-help"));
        let mut fields = vec![name.fixed(!self.is_new()).heading(page.tr(&format!("format-{}", self.format)))];
        for (group_index, group) in self.groups.iter().enumerate() {
            for (index, input) in group.inputs.iter().enumerate() {
                let field = input.field(&page.l10n, input.stored_in(&self.stored));
                let begins_fold = group_index > 0 && index == 0;
                fields.push(if begins_fold { field.folded(page.tr(&format!("inputs-{}", group.name))) } else { field });
            }
        }
        fields
    }

    fn form(&self, page: &EditorPage) -> Form {
        let mut values =
            Value::from_iter(self.inputs().map(|input| (&input.path, input.shown(input.stored_in(&self.stored)))));
        values["name"] = json!(self.name);
        let mut buttons = vec![button("save", page.tr("save"))];
        if self.is_new() {
            // Otherwise the first export would bring all history to a system that may have it already.
            values["since"] = json!(page.clock.now().date_naive());
            values["every_s"] = json!(PartnerSettings::default().every_s);
        } else {
            buttons.push(button("remove", page.tr("partner-remove")).asks(page.tr("partner-remove-question")));
        }
        let address = with_query(PARTNER, [("partner", self.name.as_str()), ("kind", self.format)]);
        Form::post("", address, buttons).fields(self.fields(page)).editing(&values)
    }

    fn render(&self, page: &EditorPage, flash: Flash) -> HttpResult {
        let title = if self.is_new() {
            page.tr("partner-add")
        } else {
            page.l10n.tr_with("partner-title", [("partner", self.name.as_str().into())])
        };
        let note = if self.format == formats::transit::KIND.name { "partner-databases" } else { "partner-places" };
        let mut section = Section::new(&title).note(page.tr(note));
        section.forms.push(self.form(page));
        page.render_sheet(&title, PATH, &PageLayout { flash, sections: vec![section], ..PageLayout::default() })
    }

    fn read(&self, page: &EditorPage, sent: &FormData) -> Result<Value, HttpError> {
        let l10n = &page.l10n;
        let typed = forms::read(l10n, &self.fields(page), sent)?;
        let schemes = formats::make(self.format, Map::new()).map_err(HttpError::internal)?.schemes();
        let around = PartnerSurroundings { directory: &page.site.directory(), data_folder: &page.book.folder, schemes };

        let mut settings = Map::from_iter([("format".to_owned(), self.format.into())]);
        for input in self.inputs() {
            let value = input.read(&typed[&input.path], input.stored_in(&self.stored), &around).map_err(|invalid| {
                HttpError::invalid_field(l10n, &input.path, &input.label(l10n), &forms::explain(l10n, &invalid))
            })?;
            if !value.is_null() {
                set_option(&mut settings, &input.path, value);
            }
        }
        drop_unused_secrets(&mut settings, sent);
        let parsed =
            PartnerSettings::deserialize(&settings).map_err(|error| HttpError::against_rules(error.to_string()))?;
        parsed.check_access().map_err(|error| HttpError::against_rules(page.tr(access_text_key(error))))?;
        Ok(settings.into())
    }

    /// Returns the address to go on to.
    async fn store(&self, page: &EditorPage, sent: &Lenient<PartnerForm>) -> Result<String, HttpError> {
        let l10n = &page.l10n;
        let name = if self.is_new() { sent.name.as_str() } else { &self.name };
        if !is_partner_name(name) {
            let reason = l10n.tr_with("partner-bad-name", [("max", NAME_BYTES_MAX.into())]);
            return Err(HttpError::about_field("name", &reason));
        }
        let is_removal = sent.action == EditAction::Remove && !self.is_new();
        let after = if is_removal { Value::Null } else { self.read(page, &sent.pairs)? };

        let edit = PartnerEdit { name, before: &self.stored, after };
        let author = Author { who: &page.principal.name, at_ms: page.clock.now_ms() };
        page.book.apply(edit, author).await.map_err(|error| match error {
            PartnerEditError::Conflict => {
                HttpError::conflict(page.tr(if self.is_new() { "partner-taken" } else { "stale-form" }))
            }
            PartnerEditError::TooMany => {
                HttpError::against_rules(l10n.tr_with("partner-too-many", [("max", PARTNERS_MAX.into())]))
            }
            PartnerEditError::Invalid(_) => {
                HttpError::against_rules(l10n.tr_with("exchange-refused", [("reason", error.to_string().into())]))
            }
            PartnerEditError::Database(error) => HttpError::internal(error),
        })?;
        page.reload().await.map_err(HttpError::internal)?;
        Ok(if is_removal { PATH.to_owned() } else { with_query(JOURNAL, [("partner", name), ("done", "save")]) })
    }
}

/// A stored password goes with its user, and a token gives way to a user. What was typed just now is never dropped.
fn drop_unused_secrets(settings: &mut Map<String, Value>, sent: &FormData) {
    let mut unused = vec![if settings.contains_key("remote_user") { "remote_token" } else { "remote_password" }];
    if !settings.contains_key("user") {
        unused.push("password");
    }
    for secret in unused.into_iter().filter(|secret| forms::text(sent, secret).is_empty()) {
        settings.remove(secret);
    }
}

fn access_text_key(error: PartnerAccessError) -> &'static str {
    match error {
        PartnerAccessError::NoPlace => "partner-needs-place",
        PartnerAccessError::HalfOfSignIn | PartnerAccessError::NoRemoteUser => "partner-needs-password",
        PartnerAccessError::UserAndAddresses | PartnerAccessError::UserAndToken => "partner-needs-one-way",
    }
}
