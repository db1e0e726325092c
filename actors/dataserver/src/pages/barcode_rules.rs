//! Lists and edits the rules by which tills read a shop's own barcodes, and adds those that label scales need.

use actix_web::web::Query;
use domain::barcode::in_store::{BadRule, LABEL_CHARS_MAX};
use domain::word::word_of;
use messages::v1::catalogue::{BarcodeKind, BarcodeRule};
use messages::v1::scales::{LabelValue, Scales};
use serde::Deserialize;
use serde_json::json;
use web::address::with_query;
use web::body::FormBody;
use web::forms::lenient::{ActionForm, EditAction, Lenient};
use web::forms::{self, Field, FieldKind, Form, FormData, button, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::rights::ChangeCatalogue;
use web::table::{Cell, TableOf};
use web::texts::Localizer;

use super::{CatalogueState, edit, failed};
use crate::browse;
use crate::publisher::edits::RowEdit;
use crate::rules::rule_key;

pub(super) const PATH: &str = "/catalogue/barcodes";
const KINDS: [BarcodeKind; 5] =
    [BarcodeKind::Weight, BarcodeKind::Price, BarcodeKind::Pieces, BarcodeKind::Coupon, BarcodeKind::Card];

type RulesPage = Page<ChangeCatalogue, CatalogueState>;

#[derive(Deserialize)]
pub(super) struct BarcodeRuleQuery {
    /// It is the key of the rule that is being edited.
    rule: String,
    saved: bool,
}

/// People count positions from 1.
#[derive(Deserialize)]
struct TypedRule {
    prefix: String,
    kind: BarcodeKind,
    length: usize,
    item_from: usize,
    item_digits: usize,
    value_from: usize,
    value_digits: usize,
    decimals: Option<u32>,
}

fn usual_decimals(kind: BarcodeKind) -> u32 {
    match kind {
        BarcodeKind::Weight => 3,
        BarcodeKind::Price => 2,
        BarcodeKind::Pieces | BarcodeKind::Coupon | BarcodeKind::Card => 0,
    }
}

/// Label scales print this layout.
fn usual_rule(prefix: String, kind: BarcodeKind) -> BarcodeRule {
    BarcodeRule { prefix, length: 13, item: [2, 5], value: [7, 5], decimals: usual_decimals(kind), kind }
}

fn key_of(rule: &BarcodeRule) -> String {
    rule_key(&rule.prefix, rule.length)
}

/// Adds a rule for each prefix of the scales that has none. A stored rule stays, because labels on the shelves follow it.
pub(super) async fn add_for_scales(page: &RulesPage, scales: &Scales) -> Result<(), HttpError> {
    let mut rules = browse::barcode_rules(&page.reader).await.map_err(failed)?;
    let stored_count = rules.len();
    for device in &scales.devices {
        let department =
            scales.departments.iter().find(|known| known.name == device.department).cloned().unwrap_or_default();
        for (prefix, kind) in
            [(department.weight_prefix, BarcodeKind::Weight), (department.piece_prefix, BarcodeKind::Pieces)]
        {
            let kind = if department.value == LabelValue::Sum { BarcodeKind::Price } else { kind };
            let needed = usual_rule(format!("{prefix:02}"), kind);
            if !rules.iter().any(|rule| rule.length == needed.length && needed.prefix.starts_with(&rule.prefix)) {
                rules.push(needed);
            }
        }
    }
    let added = rules.split_off(stored_count);
    if !added.is_empty() {
        page.change.edit(&page.l10n, &page.principal, None, RowEdit::PutBarcodeRules(added)).await?;
    }
    Ok(())
}

fn kind_text(l10n: &Localizer, kind: BarcodeKind) -> String {
    l10n.tr(&format!("barcode-kind-{}", word_of(&kind)))
}

fn fields(l10n: &Localizer, stored: Option<&BarcodeRule>) -> Vec<Field> {
    let field = |name, kind| edit::field(l10n, "barcode", name, kind);
    let kinds = KINDS.map(|kind| choice(word_of(&kind), kind_text(l10n, kind)));
    vec![
        field("prefix", FieldKind::Text).fixed(stored.is_some()),
        field("length", FieldKind::Whole).fixed(stored.is_some()),
        field("kind", FieldKind::Choice(kinds.into())),
        field("item_from", FieldKind::Whole).folded(l10n.tr("barcode-layout")),
        field("item_digits", FieldKind::Whole),
        field("value_from", FieldKind::Whole),
        field("value_digits", FieldKind::Whole),
        field("decimals", FieldKind::Whole).optional(),
    ]
}

fn form(l10n: &Localizer, stored: Option<&BarcodeRule>) -> Form {
    let save = button("save", l10n.tr("save"));
    let form = match stored {
        Some(rule) => {
            let remove = button("remove", l10n.tr("part-remove")).asks(l10n.tr("barcode-remove-sure"));
            Form::post("", with_query(PATH, [("rule", key_of(rule).as_str())]), vec![save, remove])
        }
        None => Form::post(l10n.tr("barcode-add"), PATH, vec![save]).main_action(l10n.tr("barcode-add")),
    };
    let rule = stored.cloned().unwrap_or_else(|| usual_rule(String::new(), BarcodeKind::Weight));
    form.fields(fields(l10n, stored)).editing(&json!({
        "prefix": rule.prefix,
        "length": rule.length,
        "kind": rule.kind,
        "item_from": rule.item[0].saturating_add(1),
        "item_digits": rule.item[1],
        "value_from": rule.value[0].saturating_add(1),
        "value_digits": rule.value[1],
        "decimals": Some(rule.decimals).filter(|decimals| *decimals != usual_decimals(rule.kind)),
    }))
}

fn read_rule(l10n: &Localizer, sent: &FormData) -> Result<BarcodeRule, HttpError> {
    let typed = forms::read(l10n, &fields(l10n, None), sent)?;
    let typed: TypedRule = serde_json::from_value(typed.into()).map_err(HttpError::internal)?;
    let refusal = |key| HttpError::against_rules(l10n.tr_with(key, [("max", LABEL_CHARS_MAX.into())]));
    let offset = |position: usize| position.checked_sub(1).ok_or_else(|| refusal("barcode-bad-layout"));
    let rule = BarcodeRule {
        prefix: typed.prefix,
        length: typed.length,
        item: [offset(typed.item_from)?, typed.item_digits],
        value: [offset(typed.value_from)?, typed.value_digits],
        decimals: typed.decimals.unwrap_or(usual_decimals(typed.kind)),
        kind: typed.kind,
    };
    match rule.checked() {
        Ok(_) => Ok(rule),
        Err(BadRule::Prefix(_) | BadRule::Length(_)) => Err(refusal("barcode-bad-prefix")),
        Err(BadRule::Decimals { .. }) => Err(refusal("barcode-bad-decimals")),
        Err(_) => Err(refusal("barcode-bad-layout")),
    }
}

fn render(page: &RulesPage, rules: &[BarcodeRule], stored: Option<&BarcodeRule>, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let title = l10n.tr("barcodes-menu");
    let mut section = Section::new(&title).note(l10n.tr("barcodes-note"));
    if stored.is_none() {
        let table = TableOf::new(title.clone(), rules)
            .text(l10n.tr("barcode-prefix"), |rule| {
                Cell::link(&rule.prefix, with_query(PATH, [("rule", key_of(rule).as_str())]))
            })
            .text(l10n.tr("barcode-kind"), |rule| kind_text(l10n, rule.kind))
            .number(l10n.tr("barcode-length"), |rule| l10n.count(rule.length));
        section.table = Some(table.or(l10n.tr("barcodes-none")));
    }
    section.forms.push(form(l10n, stored));
    page.render_sheet(&title, PATH, &PageLayout { flash, sections: vec![section], ..PageLayout::default() })
}

pub(super) async fn page(page: RulesPage, query: Query<Lenient<BarcodeRuleQuery>>) -> HttpResult {
    let rules = browse::barcode_rules(&page.reader).await.map_err(failed)?;
    let stored = rules.iter().find(|rule| key_of(rule) == query.rule);
    render(&page, &rules, stored, Flash::done(query.saved.then(|| page.tr("saved"))))
}

pub(super) async fn save(
    page: RulesPage,
    query: Query<Lenient<BarcodeRuleQuery>>,
    FormBody(sent): FormBody<ActionForm<EditAction>>,
) -> HttpResult {
    let l10n = &page.l10n;
    let rules = browse::barcode_rules(&page.reader).await.map_err(failed)?;
    let stored = rules.iter().find(|rule| key_of(rule) == query.rule);
    if let Some(stale) = form(l10n, stored).stale(l10n, &sent.pairs) {
        return render(&page, &rules, stored, stale);
    }
    let is_taken = |key: String| key != query.rule && rules.iter().any(|rule| key_of(rule) == key);
    let edit = match read_rule(l10n, &sent.pairs) {
        _ if sent.action == EditAction::Remove => Ok(RowEdit::RemoveBarcodeRule { key: query.rule.clone() }),
        Ok(rule) if is_taken(key_of(&rule)) => Err(HttpError::conflict(l10n.tr("barcode-taken"))),
        read => read.map(|rule| RowEdit::PutBarcodeRules(vec![rule])),
    };
    match edit {
        Ok(edit) => {
            page.change.edit(l10n, &page.principal, None, edit).await.map(|_| redirect(&format!("{PATH}?saved=true")))
        }
        Err(refusal) => render(&page, &rules, stored, Flash::refused(refusal, sent.pairs)),
    }
}
