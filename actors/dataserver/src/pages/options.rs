//! Answers the pickers of all features with items, groups, products, brands and tags.

use actix_web::HttpResponse;
use actix_web::web::Query;
use domain::item::variant::ItemFacet;
use domain::search::SearchText;
use sea_orm::DbErr;
use serde::Deserialize;
use web::forms::lenient::Lenient;
use web::forms::picker::{OPTIONS_MAX, PickerOption, PickerQuery};
use web::http_error::HttpResult;
use web::page::Page;
use web::rights::ViewCatalogue;

use super::catalogue::code_and_barcode;
use super::{CatalogueState, failed};
use crate::browse;
use crate::item_index::{FacetCount, ItemOrder, ItemSelection};

pub(super) const BRAND_OPTIONS: &str = "/catalogue/options?of=brands";
pub(super) const TAG_OPTIONS: &str = "/catalogue/options?of=tags";

type OptionsPage = Page<ViewCatalogue, CatalogueState>;

#[derive(Deserialize)]
pub(super) struct OptionsQuery {
    of: OptionKind,
    picker: PickerQuery,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum OptionKind {
    Groups,
    Goods,
    Products,
    Brands,
    Tags,
    #[serde(other)]
    Items,
}

pub(super) async fn list(page: OptionsPage, query: Query<Lenient<OptionsQuery>>) -> HttpResult {
    let mut codes = query.picker.values().to_vec();
    let is_search = codes.is_empty();
    let mut options = Vec::new();

    if is_search && matches!(query.of, OptionKind::Groups | OptionKind::Goods) {
        let text = SearchText::new(query.picker.find());
        let groups = page.index.groups().await.map_err(failed)?;
        for group in groups.into_iter().filter(|group| text.matches(&group.name)).take(OPTIONS_MAX) {
            let value =
                if query.of == OptionKind::Goods { format!("group: {}", group.name) } else { group.name.clone() };
            let note = page.l10n.tr_with("group-size", [("count", group.items.into())]);
            options.push(PickerOption { value, label: group.name, note });
        }
    }
    if is_search {
        options.extend(facet_options(&page, &query).await.map_err(failed)?);
    }
    if matches!(query.of, OptionKind::Items | OptionKind::Goods) {
        if is_search {
            let selection = ItemSelection { text: query.picker.find().to_owned(), ..ItemSelection::default() };
            codes = page.index.find(selection, ItemOrder::BY_NAME, 0..OPTIONS_MAX).await.map_err(failed)?.codes;
        }
        for item in browse::with_codes(&page.reader, &codes).await.map_err(failed)? {
            options.push(PickerOption { note: code_and_barcode(&item), value: item.code.0, label: item.name });
        }
    }
    Ok(HttpResponse::Ok().json(options))
}

async fn facet_options(page: &OptionsPage, query: &OptionsQuery) -> Result<Vec<PickerOption>, DbErr> {
    let mut found = Vec::new();
    if matches!(query.of, OptionKind::Products | OptionKind::Goods) {
        found = page.index.products(query.picker.find(), 0..OPTIONS_MAX).await?.products;
    }
    let text = SearchText::new(query.picker.find());
    let is_wanted = |facet: &ItemFacet| match query.of {
        OptionKind::Brands => matches!(facet, ItemFacet::Brand(_)),
        OptionKind::Tags => matches!(facet, ItemFacet::Tag(_)),
        other => other == OptionKind::Goods,
    };
    let labels = page.index.labels().await?.into_iter();
    found.extend(labels.filter(|label| is_wanted(&label.facet) && text.matches(&label.name)).take(OPTIONS_MAX));

    let option = |FacetCount { facet, name, items }| {
        let kind = match facet {
            ItemFacet::Product(_) => "product",
            ItemFacet::Brand(_) => "brand",
            ItemFacet::Tag(_) => "tag",
        };
        let value =
            if query.of == OptionKind::Goods { format!("{kind}: {}", facet.text()) } else { facet.text().to_owned() };
        let note = page.l10n.tr_with(&format!("{kind}-size"), [("count", items.into())]);
        PickerOption { value, label: name, note }
    };
    Ok(found.into_iter().map(option).collect())
}
