//! Takes back an entry of the log of changes. It is an ordinary change, with the same checks and rights.

use db::changes::StoredChange;
use db::changes::{self, undone};
use domain::ids::{ItemCode, OperatorNumber, StoreId};
use messages::v1::catalogue::{ITEMS, OPERATORS, Operator};
use messages::v1::settings::TILL_SETTINGS;
use serde_json::{Map, Value, json};
use web::address::with_query;
use web::body::FormBody;
use web::forms::{FormData, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::redirect;
use web::rights::ChangeCatalogue;

use super::till_settings::{SettingsOrigin, in_force};
use super::{CatalogueState, failed, staff};
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::publisher::log::item_record;
use crate::requests::{NewOperator, PutTillSettings, SettingsKey};
use crate::{browse, sections};

async fn entry<R>(page: &Page<R, CatalogueState>, sent: &FormData, areas: &[&str]) -> Result<StoredChange, HttpError> {
    let entry = changes::read(&page.reader, text(sent, "id")).await.map_err(failed)?;
    entry.filter(|entry| areas.contains(&entry.area.as_str())).ok_or_else(HttpError::no_such_page)
}

async fn publish<R>(
    page: &Page<R, CatalogueState>,
    StoredChange { area, subject: key, .. }: &StoredChange,
    version: RowVersion,
    edit: Option<RowEdit>,
) -> HttpResult {
    let edit = edit.ok_or_else(|| HttpError::conflict(page.tr("undo-refused")))?;
    page.change.edit(&page.l10n, &page.principal, Some(version), edit).await?;
    Ok(redirect(&with_query("/changes", [("area", area.as_str()), ("subject", key)])))
}

pub(super) async fn item_or_settings(
    page: Page<ChangeCatalogue, CatalogueState>,
    FormBody(sent): FormBody<FormData>,
) -> HttpResult {
    let entry = entry(&page, &sent, &[ITEMS, TILL_SETTINGS]).await?;
    let StoredChange { area, subject: key, action, fields } = &entry;
    let version =
        RowVersion::read(&page.reader, if area == ITEMS { ITEMS } else { TILL_SETTINGS }, key).await.map_err(failed)?;
    let edit = if area == ITEMS {
        let current = browse::item(&page.reader, key).await.map_err(failed)?.map_or(Value::Null, item_record);
        undone(&current, fields).and_then(|earlier| match action.as_str() {
            "added" => Some(RowEdit::RemoveItem(ItemCode(key.clone()))),
            _ => serde_json::from_value(earlier).ok().map(RowEdit::PutItem),
        })
    } else {
        let (section, store) =
            key.split_once('/').map_or((key.as_str(), None), |(name, store)| (name, StoreId::new(store).ok()));
        let kind = sections::find(section).map_err(|_| HttpError::no_such_page())?;
        let (current, whose) = in_force(&page.reader, kind, store.as_ref()).await.map_err(failed)?;
        let key = SettingsKey { section: section.to_owned(), store };
        undone(&current, fields).filter(|_| (whose == SettingsOrigin::Own) != (action == "removed")).map(|earlier| {
            match action.as_str() {
                "added" => RowEdit::RemoveSettings(key),
                _ => RowEdit::PutSettings(PutTillSettings { key, json: earlier.to_string() }),
            }
        })
    };
    publish(&page, &entry, version, edit).await
}

/// The log has no PINs and cards, so a change of those stays, and a removed cashier must be added anew.
pub(super) async fn cashier(page: staff::StaffPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let entry = entry(&page, &sent, &[OPERATORS]).await?;
    let StoredChange { subject: number, action, fields, .. } = &entry;
    let (stored, version) = staff::find(&page, number).await?;
    let open: Map<_, _> = fields
        .clone()
        .into_iter()
        .filter(|(name, _)| action != "added" || !["pin", "card"].contains(&name.as_str()))
        .collect();
    let edit = match stored.and_then(|stored| undone(&json!(stored), &open)) {
        Some(_) if action == "added" => Some(RowEdit::RemoveOperator(OperatorNumber(number.clone()))),
        earlier => {
            let earlier = earlier.and_then(|value| serde_json::from_value::<Operator>(value).ok());
            let new = earlier.map(|operator| NewOperator {
                number: operator.number,
                name: operator.name,
                pin: None,
                role: operator.role,
                card: None,
                stores: Some(operator.stores),
            });
            new.map(|new| staff::put(&page, &page.l10n, new, true)).transpose()?
        }
    };
    publish(&page, &entry, version, edit).await
}
