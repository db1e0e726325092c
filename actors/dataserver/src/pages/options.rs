//! Answers the pickers of all features with items and groups.

use actix_web::HttpResponse;
use actix_web::web::Query;
use serde::Deserialize;
use web::contributions::SearchText;
use web::forms::lenient::Lenient;
use web::forms::picker::{OPTIONS_MAX, PickerOption, VALUES_MAX};
use web::forms::texts;
use web::http_error::HttpResult;
use web::page::Page;
use web::rights::ViewCatalogue;

use super::catalogue::code_and_barcode;
use super::{CatalogueState, failed};
use crate::browse;
use crate::item_index::{ItemOrder, ItemSelection};

#[derive(Deserialize)]
pub(super) struct OptionsQuery {
    of: OptionKind,
    find: String,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum OptionKind {
    Groups,
    Goods,
    #[serde(other)]
    Items,
}

pub(super) async fn list(page: Page<ViewCatalogue, CatalogueState>, query: Query<Lenient<OptionsQuery>>) -> HttpResult {
    let mut codes = Vec::from_iter(texts(&query.pairs, "value").take(VALUES_MAX).map(str::to_owned));
    let is_search = codes.is_empty();
    let mut options = Vec::new();

    if is_search && query.of != OptionKind::Items {
        let text = SearchText::new(&query.find);
        let groups = page.index.groups().await.map_err(failed)?;
        for group in groups.into_iter().filter(|group| text.matches(&group.name)).take(OPTIONS_MAX) {
            let value =
                if query.of == OptionKind::Goods { format!("group: {}", group.name) } else { group.name.clone() };
            let note = page.l10n.tr_with("group-size", [("count", group.items.into())]);
            options.push(PickerOption { value, label: group.name, note });
        }
    }
    if query.of != OptionKind::Groups {
        if is_search {
            let selection = ItemSelection { text: query.find.clone(), ..ItemSelection::default() };
            codes = page.index.find(selection, ItemOrder::BY_NAME, 0..OPTIONS_MAX).await.map_err(failed)?.codes;
        }
        for item in browse::with_codes(&page.reader, &codes).await.map_err(failed)? {
            options.push(PickerOption { note: code_and_barcode(&item), value: item.code.0, label: item.name });
        }
    }
    Ok(HttpResponse::Ok().json(options))
}
