//! Gives several cashiers one role, or removes them.

use actix_web::web::Query;
use messages::v1::catalogue::{Operator, OperatorRole};
use serde::Deserialize;
use web::body::FormBody;
use web::bulk::{BulkActions, BulkSelection, PickedRows};
use web::components::{Panel, PanelRow, StatusTone};
use web::forms::lenient::{EditAction, Lenient};
use web::forms::{self, ACTION, FieldKind, Form, FormData, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{PageLayout, ROWS_SHOWN, redirect};
use web::texts::Localizer;

use super::staff::{self, OperatorLookup, StaffPage};
use super::till_settings::sections::ROLES;
use super::{edit, people};
use crate::publisher::edits::RowEdit;
use crate::requests::NewOperator;

pub(super) const PATH: &str = "/tills/people/bulk";

pub(super) fn actions(l10n: &Localizer) -> BulkActions {
    let buttons = ["role", "remove"].map(|action| button(action, l10n.tr(&format!("people-bulk-{action}"))));
    BulkActions { address: PATH.to_owned(), hidden: FormData::new(), buttons: buttons.into() }
}

/// It refuses all of them if the visitor does not manage one.
async fn look_up(page: &StaffPage, picked: &PickedRows<'_>) -> Result<Vec<OperatorLookup>, HttpError> {
    let mut found = Vec::new();
    for number in &picked.0 {
        found.push(staff::find(page, number).await?);
    }
    Ok(found)
}

fn role_fields(l10n: &Localizer) -> Vec<forms::Field> {
    vec![edit::field(l10n, "person", "role", FieldKind::Choice(edit::choices(l10n, ROLES.map(|(_, name)| name))))]
}

#[derive(Deserialize)]
pub(super) struct StaffBulkForm {
    /// To save is to give them all one role.
    #[serde(rename = "do")]
    action: EditAction,
    selection: BulkSelection,
}

pub(super) async fn page(page: StaffPage, query: Query<Lenient<StaffBulkForm>>) -> HttpResult {
    let l10n = &page.l10n;
    let picked = PickedRows::read(l10n, &query.selection)?;
    let operators = Vec::from_iter(look_up(&page, &picked).await?.into_iter().filter_map(|lookup| lookup.stored));

    let action = if query.action == EditAction::Remove { "remove" } else { "role" };
    let title = l10n.tr(&format!("people-bulk-{action}"));
    let fields = if query.action == EditAction::Remove { Vec::new() } else { role_fields(l10n) };
    let form = Form::post("", PATH, vec![button("", &title)]).hidden(ACTION, action).fields(fields);
    let table = people::table(l10n, &page.site.directory(), &operators);
    let section =
        picked.confirmation(l10n, form, table, people::PATH).note(l10n.tr(&format!("people-bulk-{action}-note")));
    let mut layout = PageLayout { sections: vec![section], ..PageLayout::default() };
    if leaves_no_approver(&page, &picked).await? {
        let warning = PanelRow {
            icon: "alert",
            tone: StatusTone::Warning,
            title: l10n.tr("people-bulk-last-advice"),
            ..PanelRow::default()
        };
        layout.panels.push(Panel { title: l10n.tr("people-bulk-last"), rows: vec![warning], ..Panel::default() });
    }
    page.render_sheet(&title, people::PATH, &layout)
}

/// A list too long for one page is taken to have somebody.
async fn leaves_no_approver(page: &StaffPage, picked: &PickedRows<'_>) -> Result<bool, HttpError> {
    let everybody = staff::list(page, "", ROWS_SHOWN).await?;
    let mut others = everybody.operators.iter().filter(|operator| !picked.0.contains(operator.number.0.as_str()));
    Ok(everybody.next.is_none() && others.all(|operator| operator.role == OperatorRole::Cashier))
}

/// Each cashier is changed separately. Sending the form again completes an interrupted change.
pub(super) async fn submit(page: StaffPage, FormBody(sent): FormBody<Lenient<StaffBulkForm>>) -> HttpResult {
    let l10n = &page.l10n;
    let new_role = if sent.action == EditAction::Remove { None } else { Some(read_role(l10n, &sent.pairs)?) };
    for OperatorLookup { stored, version } in look_up(&page, &PickedRows::read(l10n, &sent.selection)?).await? {
        let Some(Operator { number, name, .. }) = stored else { continue };
        let edit = match new_role {
            Some(role) => RowEdit::PutOperator(NewOperator {
                number,
                name,
                role,
                pin: None,
                card: None,
                stores: None,
                tax_number: None,
            }),
            None => RowEdit::RemoveOperator(number),
        };
        page.change.edit(l10n, &page.principal, Some(version), edit).await?;
    }
    Ok(redirect(&format!("{}?saved=true", people::PATH)))
}

fn read_role(l10n: &Localizer, sent: &FormData) -> Result<OperatorRole, HttpError> {
    OperatorRole::deserialize(&forms::read(l10n, &role_fields(l10n), sent)?["role"]).map_err(HttpError::internal)
}
