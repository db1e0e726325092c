//! Renames a group, or merges it into another. The page first shows what follows it.

use actix_web::web::Query;
use domain::item::group::GroupRename;
use domain::text::is_same_name;
use serde::Deserialize;
use web::address::with_query;
use web::body::FormBody;
use web::contributions::ChangingGoods;
use web::forms::lenient::Lenient;
use web::forms::picker::GROUP_OPTIONS;
use web::forms::{Field, FieldKind, Form, button, explain};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{PageLayout, Section, redirect};
use web::rights::ChangeCatalogue;

use super::{CatalogueState, catalogue, failed, groups, uses};
use crate::publisher::edits::RowEdit;

pub(super) const PATH: &str = "/catalogue/groups/rename";

type RenamePage = Page<ChangeCatalogue, CatalogueState>;

#[derive(Deserialize)]
pub(super) struct RenameForm {
    from: String,
    to: String,
}

pub(super) fn address(group: &str) -> String {
    with_query(PATH, [("from", group)])
}

pub(super) async fn page(page: RenamePage, query: Query<Lenient<RenameForm>>) -> HttpResult {
    let l10n = &page.l10n;
    let all = page.index.groups().await.map_err(failed)?;
    let own = all.iter().find(|group| group.name == query.from);
    let own = own.ok_or_else(|| HttpError::not_found(page.tr("group-unknown")))?;
    let other = all.iter().find(|group| group.name != own.name && is_same_name(&group.name, &query.to));
    let rename = GroupRename { from: own.name.clone(), to: other.map_or(&query.to, |other| &other.name).clone() };

    let title = l10n.tr_with("group-rename-title", [("name", own.name.as_str().into())]);
    let name = Field::new("to", page.tr("group-new-name"), FieldKind::Text).help(page.tr("group-new-name-help"));
    let name = name.suggests(GROUP_OPTIONS).with(if query.to.is_empty() { &own.name } else { &query.to });
    let mut entry = Section::new(&title);
    entry.forms.push(Form::get(PATH, vec![name], page.tr("upload-preview")).hidden("from", &own.name));
    let mut layout = PageLayout { sections: vec![entry], ..PageLayout::default() };
    if query.to.is_empty() || rename.to == rename.from {
        return page.render_sheet(&title, groups::PATH, &layout);
    }
    if let Err(invalid) = rename.check() {
        layout.flash.refusal = Some(HttpError::about_field("to", &explain(l10n, &invalid)));
        return page.render_sheet(&title, groups::PATH, &layout);
    }

    let kind = if other.is_some() { "merge" } else { "rename" };
    let facts = [("count", own.items.into()), ("to", rename.to.as_str().into())];
    let mut effect = Section::new(page.tr("group-effect")).note(l10n.tr_with(&format!("group-{kind}-effect"), facts));
    let apply = Form::post("", PATH, vec![button("", page.tr(&format!("group-{kind}-apply")))]);
    effect.filter = Some(apply.hidden("from", &rename.from).hidden("to", &rename.to));
    layout.sections.push(effect);
    let goods = ChangingGoods { groups: vec![rename.from, rename.to], ..ChangingGoods::default() };
    uses::add(&page, goods, &mut layout, 1).await;
    page.render_sheet(&title, groups::PATH, &layout)
}

pub(super) async fn submit(page: RenamePage, FormBody(form): FormBody<Lenient<RenameForm>>) -> HttpResult {
    let rename = GroupRename { from: form.from.clone(), to: form.to.clone() };
    let changed = page.change.edit(&page.l10n, &page.principal, None, RowEdit::RenameGroup(rename)).await?.changed;
    Ok(redirect(&with_query(catalogue::PATH, [("group", form.to.as_str()), ("changed", &changed.to_string())])))
}
