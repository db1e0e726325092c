//! The form for adding and editing one item.

use actix_web::web::Query;
use domain::barcode::is_gtin_length;
use domain::ids::ItemCode;
use domain::item::variant::{VariantOption, read_tags};
use domain::item::{FIELDS, Item, ItemField, ItemFieldKind, read_pack};
use domain::quantity::Unit;
use domain::text::is_same_name;
use link::datasets::read::count;
use messages::v1::catalogue::{ARCHIVED_ITEMS, ITEMS};
use sea_orm::DbErr;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use uuid::Uuid;
use web::address::with_query;
use web::body::FormBody;
use web::components::PageLink;
use web::contributions::{ChangingGoods, PageTopic, SEARCH_HITS_MAX, gather};
use web::forms::lenient::{self, EditAction, Lenient, parsed};
use web::forms::picker::{GROUP_OPTIONS, ITEM_OPTIONS, PRODUCT_OPTIONS};
use web::forms::{self, Field, FieldKind, FormData, choice};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::redirect;
use web::rights::ChangeCatalogue;
use web::texts::Localizer;

use super::edit::{self, EditForm, HiddenInput};
use super::options::BRAND_OPTIONS;
use super::{CatalogueState, archive, catalogue, failed, groups, prices_in_force};
use crate::invalid::label;
use crate::item_index::{ItemOrder, ItemSelection};
use crate::publisher::edits::{RowEdit, RowVersion};
use crate::tax_classes::TaxClasses;
use crate::{browse, import, rules};

pub const PATH: &str = "/catalogue/edit";
/// It is above the numbers that scales and fruit have.
const FIRST_MADE_CODE: u64 = 100_001;
const MADE_CODE_TRIES: usize = 100;

/// The classes with their taxes. An item keeps a class that was removed until somebody chooses another.
fn class_choices(l10n: &Localizer, classes: &TaxClasses, stored: Option<&Item>) -> FieldKind {
    let mut choices = vec![choice("", l10n.tr("item-tax-class-none"))];
    let own = stored.and_then(|item| item.tax_class.as_ref());
    let offered = classes.all().iter().filter(|class| !class.is_archived || own == Some(&class.id));
    choices.extend(offered.map(|class| choice(&class.id.0, catalogue::class_text(l10n, class))));
    let removed = own.filter(|id| classes.by_id(id).is_none());
    choices.extend(removed.map(|id| choice(&id.0, catalogue::removed_class_text(l10n, id))));
    FieldKind::Choice(choices)
}

/// The class stands before the rate that it replaces. A shop without classes is not asked for one.
pub(super) fn fields(l10n: &Localizer, is_new: bool, classes: &TaxClasses, stored: Option<&Item>) -> Vec<Field> {
    let has_classes = !classes.all().is_empty() || stored.is_some_and(|item| item.tax_class.is_some());
    let mut ordered: Vec<&ItemField> = Vec::new();
    for field in FIELDS.iter().filter(|field| field.kind != ItemFieldKind::TaxClass) {
        if has_classes && field.kind == ItemFieldKind::Vat {
            ordered.extend(FIELDS.iter().find(|class| class.kind == ItemFieldKind::TaxClass));
        }
        ordered.push(field);
    }

    let mut inputs = Vec::new();
    for field in ordered {
        let is_required = field.needed && field.name != "code" && !(has_classes && field.kind == ItemFieldKind::Vat);
        for &name in field.columns() {
            let kind = input_kind(l10n, field.kind, classes, stored);
            let input = edit::field(l10n, "item", name, kind).fixed(name == "code" && !is_new);
            let input = match name {
                "code" => input.heading(l10n.tr("item-facts")),
                "marked" => input.folded(l10n.tr("item-rules")),
                "group" => input.suggests(GROUP_OPTIONS),
                "deposit" => input.suggests(ITEM_OPTIONS),
                "brand" => input.folded(l10n.tr("item-facets")).suggests(BRAND_OPTIONS),
                "variant_of" => input.suggests(PRODUCT_OPTIONS),
                _ => input,
            };
            inputs.push(if is_required { input } else { input.optional() });
        }
    }
    inputs
}

fn input_kind(l10n: &Localizer, kind: ItemFieldKind, classes: &TaxClasses, stored: Option<&Item>) -> FieldKind {
    match kind {
        ItemFieldKind::Vat => FieldKind::TaxRate,
        ItemFieldKind::Text | ItemFieldKind::Hours | ItemFieldKind::Weight => FieldKind::Text,
        ItemFieldKind::Texts => FieldKind::Texts,
        ItemFieldKind::Amount => FieldKind::Price,
        ItemFieldKind::Amounts(_) => FieldKind::Amount,
        ItemFieldKind::Whole(_) => FieldKind::Whole,
        ItemFieldKind::Flag => FieldKind::Flag,
        ItemFieldKind::TaxClass => class_choices(l10n, classes, stored),
        ItemFieldKind::Unit => {
            FieldKind::Choice(Unit::ALL.map(|unit| choice(unit.symbol(), l10n.tr(&format!("item-unit-{unit}")))).into())
        }
    }
}

pub(super) fn to_form(item: &Item) -> Value {
    let mut form = serde_json::to_value(item).unwrap_or_default();
    if item.tax_class.is_some() {
        form["vat"] = Value::Null;
    }
    for field in FIELDS {
        if let ItemFieldKind::Amounts(names) = field.kind
            && let Value::Array(ends) = form[field.name].take()
        {
            for (name, end) in names.into_iter().zip(ends) {
                form[name] = end;
            }
        }
    }
    form
}

pub(super) fn from_form(l10n: &Localizer, mut form: Map<String, Value>) -> Result<Item, HttpError> {
    let unusable = |why: String| HttpError::against_rules(l10n.tr_with("item-unusable", [("why", why.into())]));
    form.retain(|name, value| {
        !["vat", "tax_class"].contains(&name.as_str()) || value.as_str().is_some_and(|text| !text.is_empty())
    });
    match (form.contains_key("tax_class"), form.contains_key("vat")) {
        // The publisher gives an item the rate of its class.
        (true, false) => {
            form.insert("vat".to_owned(), "none".into());
        }
        (false, true) => (),
        (true, true) | (false, false) => return Err(HttpError::about_field("vat", &l10n.tr("item-tax-class-or-rate"))),
    }

    for field in FIELDS {
        match field.kind {
            ItemFieldKind::Amounts(names) => {
                let ends = names.map(|name| form.remove(name).unwrap_or_default());
                let value = match ends.iter().filter(|end| !end.is_null()).count() {
                    0 => Value::Null,
                    1 => return Err(HttpError::against_rules(l10n.tr("item-half-a-range"))),
                    _ => json!(ends),
                };
                form.insert(field.name.to_owned(), value);
            }
            ItemFieldKind::Weight | ItemFieldKind::Vat | ItemFieldKind::Hours => {
                if let Some(Value::String(text)) = form.get(field.name) {
                    let value = import::read(field.kind, text);
                    form[field.name] = value.map_err(|invalid| {
                        let reason = forms::explain(l10n, &invalid);
                        HttpError::invalid_field(l10n, field.name, &label(l10n, "item", field.name), &reason)
                    })?;
                }
            }
            // Tariffs and invoices print the code in groups.
            ItemFieldKind::Text if field.name == "customs_code" => {
                if let Some(Value::String(text)) = form.get_mut(field.name) {
                    text.retain(|sign| !sign.is_whitespace() && sign != '.');
                }
            }
            ItemFieldKind::Texts if field.name == "tags" => {
                let lines = form.get(field.name).and_then(Value::as_array).into_iter().flatten();
                let tags = read_tags(&Vec::from_iter(lines.filter_map(Value::as_str)).join("\n"));
                form.insert(field.name.to_owned(), json!(tags));
            }
            ItemFieldKind::Texts => {
                let mistake_in = |line: &str| match field.name {
                    "pack_barcodes" => read_pack(line).err(),
                    "variant_options" => VariantOption::read(line).err(),
                    _ => None,
                };
                let lines = form.get(field.name).and_then(Value::as_array).into_iter().flatten();
                if let Some(invalid) = lines.filter_map(Value::as_str).find_map(mistake_in) {
                    let reason = forms::explain(l10n, &invalid);
                    return Err(HttpError::invalid_field(l10n, field.name, &label(l10n, "item", field.name), &reason));
                }
            }
            _ => (),
        }
    }
    serde_json::from_value(Value::Object(form)).map_err(|error| unusable(error.to_string()))
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub struct ItemQuery {
    code: String,
    /// A new item begins with these, which come from the line of a stock document.
    new_code: String,
    new_name: String,
    /// Saving leads back to this stock document.
    document: Option<u64>,
}

type ItemPage = Page<ChangeCatalogue, CatalogueState>;

/// The list of an item's fields reads the others.
#[derive(Deserialize)]
pub struct ItemForm {
    #[serde(rename = "do")]
    action: EditAction,
    #[serde(deserialize_with = "parsed")]
    is_new: Option<bool>,
    code: String,
    name: String,
    /// The visitor was asked about this price, and has saved again.
    confirmed_price: String,
}

impl ItemForm {
    fn is_new(&self) -> bool {
        self.is_new == Some(true)
    }
}

async fn render(
    page: &ItemPage,
    query: &ItemQuery,
    is_new: bool,
    form_data: &FormData,
    refusal: Option<&HttpError>,
    to_confirm: Option<String>,
) -> HttpResult {
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;
    let ItemForm { code, name, .. } = lenient::read(form_data);
    let stored = if is_new { None } else { browse::item(&page.reader, &code).await.map_err(failed)? };
    let l10n = &page.l10n;
    let title = if is_new { l10n.tr("item-new") } else { name };

    let priced = prices_in_force::read(page, Vec::from_iter(stored.clone())).await.map_err(failed)?;
    let overridden = priced.first().filter(|priced| priced.is_overridden());
    let note = overridden.map(|priced| l10n.tr_with("item-overridden", [("price", priced.price_text(page).into())]));

    let body = EditForm {
        l10n,
        refusal,
        to_confirm,
        note: note.unwrap_or_default(),
        action: query.document.map_or_else(|| PATH.to_owned(), |id| format!("{PATH}?document={id}")),
        hidden: HiddenInput { name: "is_new", value: is_new.to_string() },
        fields: forms::render(l10n, "item", &fields(l10n, is_new, &classes, stored.as_ref()), form_data, refusal)?,
        may_change: true,
        remove: None,
        back: PageLink::new(l10n.tr("catalogue-back"), catalogue::PATH),
    };
    edit::respond(page, &title, catalogue::PATH, &body, refusal)
}

pub async fn page(page: ItemPage, query: Query<ItemQuery>) -> HttpResult {
    let is_new = query.code.is_empty();
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;
    let form_data = if is_new {
        let first_class = classes.all().first().map(|class| &class.id);
        let is_barcode =
            is_gtin_length(query.new_code.len()) && query.new_code.bytes().all(|byte| byte.is_ascii_digit());
        forms::fill(
            &fields(&page.l10n, is_new, &classes, None),
            &json!({
                "code": query.new_code,
                "name": query.new_name,
                "barcodes": is_barcode.then_some([&query.new_code]),
                "discountable": true,
                "tax_class": first_class,
            }),
        )
    } else {
        let found = browse::item(&page.reader, &query.code).await.map_err(failed)?;
        let item = found.ok_or_else(|| HttpError::not_found(page.tr("item-unknown")))?;
        edit::initial_form_data(&fields(&page.l10n, is_new, &classes, Some(&item)), &to_form(&item))
    };
    render(&page, &query, is_new, &form_data, None, None).await
}

/// The question about a price that is probably mistyped.
pub(super) fn price_question(l10n: &Localizer, old: Option<&Item>, new: &Item) -> Option<String> {
    // An open price is entered at the till, so the catalogue's may well be zero.
    let is_free = |item: &Item| item.price.is_zero() && item.open_price.is_none();
    let price = ("new", l10n.money(new.price).into());
    if new.price.is_zero() {
        return (is_free(new) && !old.is_some_and(is_free)).then(|| l10n.tr_with("edit-price-zero", [price]));
    }
    let old = old.filter(|old| rules::price_jumps(old.price, new.price))?;
    Some(l10n.tr_with("edit-price-jump", [("old", l10n.money(old.price).into()), price]))
}

/// Stock keeps its number when the unit changes, so 40 lb would become 40 pieces.
async fn unit_question(page: &ItemPage, old: Option<&Item>, new: &Item) -> Option<String> {
    let old = old.filter(|old| old.unit != new.unit)?;
    let goods = ChangingGoods { items: [(old.code.0.clone(), old.clone())].into(), ..ChangingGoods::default() };
    let stock = gather(&page.site, &page.principal, PageTopic::Uses(goods)).await.figures.into_iter().next()?;
    Some(page.l10n.tr_with("edit-unit-has-stock", [("stock", stock.value.into())]))
}

/// Makes a number that no item has had, and that a cashier would not key for another.
async fn free_code(page: &ItemPage) -> Result<String, DbErr> {
    let known = count(&page.reader, ITEMS).await? + count(&page.reader, ARCHIVED_ITEMS).await?;
    for number in (FIRST_MADE_CODE + known..).take(MADE_CODE_TRIES) {
        let code = number.to_string();
        let selection = ItemSelection { text: code.clone(), ..ItemSelection::default() };
        let is_found = page.index.find(selection, ItemOrder::BY_NAME, 0..1).await?.total > 0;
        if !is_found && archive::read(&page.reader, &code).await?.is_none() {
            return Ok(code);
        }
    }
    Ok(Uuid::now_v7().simple().to_string())
}

async fn change(page: &ItemPage, query: &ItemQuery, sent: &mut Lenient<ItemForm>) -> HttpResult {
    let l10n = &page.l10n;
    let is_new = sent.is_new();
    if is_new && sent.code.is_empty() {
        sent.value.code = free_code(page).await.map_err(failed)?;
    }
    let code = ItemCode(sent.code.clone());
    let version = RowVersion::read(&page.reader, ITEMS, &code.0).await.map_err(failed)?;
    let stored = browse::item(&page.reader, &code.0).await.map_err(failed)?;
    let classes = TaxClasses::read(&page.reader).await.map_err(failed)?;

    let fields = fields(l10n, is_new, &classes, stored.as_ref());
    if is_new && stored.is_some() {
        let reason = l10n.tr_with("item-there-already", [("code", code.0.into())]);
        return Err(HttpError::about_field("code", &reason));
    }
    // Another item would inherit the stock and the sales of the archived one.
    if is_new
        && let Some(archived) = archive::read(&page.reader, &code.0).await.map_err(failed)?
        && !is_same_name(&archived.item.name, &sent.name)
    {
        let reason = l10n.tr_with("item-code-archived", [("name", archived.item.name.into())]);
        return Err(HttpError::about_field("code", &reason));
    }
    edit::require_fresh(l10n, &fields, stored.as_ref().map(to_form).as_ref(), &mut sent.pairs)?;
    if sent.action == EditAction::Remove {
        archive::require_no_deposit(page, &[&code.0]).await?;
        page.change.edit(l10n, &page.principal, Some(version), RowEdit::RemoveItem(code)).await?;
        return Ok(redirect(catalogue::PATH));
    }

    let mut form = forms::read(l10n, &fields, &sent.pairs)?;
    form.insert("code".to_owned(), code.0.into());
    let mut item = from_form(l10n, form)?;
    if let Some(group) = &mut item.group {
        *group = groups::usual_spelling(page, group).await?;
    }
    // Nobody is asked to confirm what would then be refused.
    rules::check_item(&item).map_err(|invalid| invalid.refusal(l10n))?;
    let price = item.price.to_string();
    let questions = [price_question(l10n, stored.as_ref(), &item), unit_question(page, stored.as_ref(), &item).await];
    let questions = Vec::from_iter(questions.into_iter().flatten()).join(" ");
    if sent.confirmed_price != price && !questions.is_empty() {
        return render(page, query, is_new, &sent.pairs, Some(&HttpError::conflict(questions)), Some(price)).await;
    }

    let twin = other_with_new_barcode(page, stored.as_ref(), &item).await?.unwrap_or_default();
    let address = with_query(&catalogue::item_address(&item), [("twin", twin.as_str())]);
    page.change.edit(l10n, &page.principal, Some(version), RowEdit::PutItem(Box::new(item))).await?;
    // Only the item's page warns about a shared barcode.
    let document = query.document.filter(|_| twin.is_empty());
    Ok(redirect(&document.map_or(address, |id| format!("/stock/document?id={id}"))))
}

/// Returns the code of another item that has one of the barcodes which this one is given.
pub(super) async fn other_with_new_barcode(
    page: &ItemPage,
    stored: Option<&Item>,
    item: &Item,
) -> Result<Option<String>, HttpError> {
    for barcode in item.barcodes.iter().filter(|barcode| stored.is_none_or(|old| !old.barcodes.contains(barcode))) {
        let selection = ItemSelection { text: barcode.clone(), ..ItemSelection::default() };
        let found = page.index.find(selection, ItemOrder::BY_NAME, 0..SEARCH_HITS_MAX).await.map_err(failed)?;
        let others = browse::with_codes(&page.reader, &found.codes).await.map_err(failed)?;
        if let Some(other) = others.into_iter().find(|other| other.barcodes.contains(barcode)) {
            return Ok(Some(other.code.0));
        }
    }
    Ok(None)
}

pub async fn save(
    page: ItemPage,
    query: Query<ItemQuery>,
    FormBody(mut sent): FormBody<Lenient<ItemForm>>,
) -> HttpResult {
    match change(&page, &query, &mut sent).await {
        Ok(answer) => Ok(answer),
        Err(refusal) => render(&page, &query, sent.is_new(), &sent.pairs, Some(&refusal), None).await,
    }
}
