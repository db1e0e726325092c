//! Ends several promotions or price changes at once.

use actix_web::web::Query;
use domain::promotion::Promotion;
use web::body::FormBody;
use web::bulk::{BulkActions, BulkSelection, PickedRows};
use web::forms::lenient::Lenient;
use web::forms::{Form, FormData, button};
use web::http_error::{HttpError, HttpResult};
use web::page_layout::{Flash, redirect};
use web::texts::Localizer;

use super::{EditorPage, PRICES, PROMOTIONS, record, refusal, render};
use crate::book::{BookRecord, RecordSummary};

fn list_path<R: BookRecord>() -> &'static str {
    if R::KIND == Promotion::KIND { PROMOTIONS } else { PRICES }
}

pub(super) fn actions(l10n: &Localizer, list_path: &str) -> BulkActions {
    BulkActions {
        address: format!("{list_path}/end"),
        hidden: FormData::new(),
        buttons: vec![button("end", l10n.tr("bulk-end"))],
    }
}

/// Leaves out those that have ended meanwhile, so the form may be sent twice.
async fn unended<R: BookRecord>(page: &EditorPage, picked: &PickedRows<'_>) -> Result<Vec<RecordSummary>, HttpError> {
    let mut found = Vec::new();
    for id in &picked.0 {
        let id = id.parse().map_err(|_| HttpError::no_such_page())?;
        let summary = page.summary::<R>(id).await.map_err(HttpError::internal)?;
        found.extend(summary.filter(|summary| record::can_end(summary, page.now())));
    }
    Ok(found)
}

pub(super) async fn page<R: BookRecord>(page: EditorPage, query: Query<Lenient<BulkSelection>>) -> HttpResult {
    let l10n = &page.l10n;
    let path = list_path::<R>();
    let picked = PickedRows::read(l10n, &query)?;
    let title = l10n.tr("bulk-end");
    let table = record::summary_table(l10n, path, title.clone(), &unended::<R>(&page, &picked).await?, page.now());
    let BulkActions { address, buttons, .. } = actions(l10n, path);
    let section = picked.confirmation(l10n, Form::post("", address, buttons), table, path);
    render(&page, &title, path, Flash::default(), vec![section.note(l10n.tr("bulk-end-note"))])
}

pub(super) async fn submit<R: BookRecord>(
    page: EditorPage,
    FormBody(sent): FormBody<Lenient<BulkSelection>>,
) -> HttpResult {
    for summary in unended::<R>(&page, &PickedRows::read(&page.l10n, &sent)?).await? {
        let id = u32::try_from(summary.id).map_err(HttpError::internal)?;
        page.end::<R>(&page.principal.name, id, None).await.map_err(|error| refusal(&page.l10n, error))?;
    }
    Ok(redirect(list_path::<R>()))
}
