//! Prices by margin rules. They become the draft of a price document, which is published like any other.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use domain::item::Item;
use domain::money::Money;
use domain::prices::{ItemPrices, PriceDocument, PriceQuery, PriceRow};
use domain::promotion::TargetGroups;
use domain::quantity::Quantity;
use domain::receipt::PriceVat;
use domain::validation_error;
use domain::vat::VatRate;
use link::datasets::read::by_keys;
use messages::v1::promotions::{GROUPS_KEY, PRICES, PROMOTIONS};
use program::taxes::read_tax_rules;
use serde::Deserialize;
use serde_json::json;
use sheets::cell;
use web::body::FormBody;
use web::forms::lenient::{Lenient, filled_rows};
use web::forms::{FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::Section;
use web::report::{ReportBuilder, percent};
use web::rights::ChangeCatalogue;

use super::context::{StockContext, ViewQuery, typed};
use super::list::unit_cost;
use super::{MARGINS, PageResult, StockBackend, label};
use crate::balances::{self, ItemBalance};
use crate::rules::supply::MarginRule;
use crate::setup::{self, MarginSettings};
use crate::{StockError, catalogue};

const RULE_COLUMNS: [&str; 3] = ["group", "margin_percent", "ending"];

#[derive(Deserialize)]
pub(super) struct MarginsQuery {
    direction: PriceDirection,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum PriceDirection {
    Both,
    #[serde(other)]
    OnlyRaise,
}

#[derive(Deserialize)]
pub(super) struct MarginsForm {
    #[serde(rename = "do")]
    action: MarginsAction,
    #[serde(deserialize_with = "filled_rows")]
    rules: Vec<RuleRow>,
    vat_on_top: bool,
}

#[derive(Clone, Copy, PartialEq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum MarginsAction {
    Rules,
    #[serde(other)]
    Draft,
}

#[derive(Default, PartialEq, Deserialize)]
struct RuleRow {
    group: String,
    margin_percent: String,
    ending: String,
}

struct PriceProposal {
    /// With the price that is in force.
    item: Item,
    cost: Money,
    /// In the price.
    vat: VatRate,
    price: Money,
}

impl PriceProposal {
    fn margin(&self, price: Money) -> Option<Quantity> {
        let net = price - self.vat.contained_in(price);
        percent((net - self.cost).minor(), net.minor())
    }
}

/// For a store by its own cost, or else for the chain by the cost of all its stock.
async fn proposals(
    context: &StockContext,
    store: &str,
    direction: PriceDirection,
) -> Result<Vec<PriceProposal>, StockError> {
    let db = context.db();
    let MarginSettings { rules, is_vat_on_top } = setup::margin_settings(context.db()).await?;
    if rules.is_empty() {
        return Ok(Vec::new());
    }
    let stock = balances::item_totals(db, context.scope(store).as_deref(), context.method()).await?;
    let codes = || stock.iter().map(|balance| balance.item.as_str());
    let mut items = catalogue::items(db, codes().collect()).await?;
    let prices: BTreeMap<String, ItemPrices> = by_keys(db, PRICES, codes().collect::<Vec<_>>()).await?;
    let groups: TargetGroups = by_keys(db, PROMOTIONS, [GROUPS_KEY]).await?.remove(GROUPS_KEY).unwrap_or_default();
    let id = store.parse().ok();
    let places = id.as_ref().map(|id| groups.places(id)).unwrap_or_default();
    let wanted = PriceQuery { places: &places, at: context.now_in(store), version: u64::MAX };
    let only_raise = direction == PriceDirection::OnlyRaise;
    let tax = read_tax_rules(db, Some(store).filter(|store| !store.is_empty())).await?;
    let is_tax_added = is_vat_on_top || tax.price_vat == PriceVat::Added;
    let vat_in_price = |item: &Item| if is_tax_added { VatRate::None } else { item.rate_among(&tax.classes) };
    let propose = |ItemBalance { item: code, quantity, value }: &ItemBalance| {
        let mut item = items.remove(code).filter(|item| item.open_price.is_none() && !item.gift_card)?;
        prices.get(code).into_iter().for_each(|prices| prices.put_on(&mut item, wanted));
        let cost = unit_cost(*quantity, *value).filter(|cost| (1..=domain::limits::AMOUNT_MAX.minor()).contains(cost));
        let cost = Money::from_minor(cost?);
        let vat = vat_in_price(&item);
        let price = MarginRule::find(&rules, item.group.as_deref().unwrap_or_default())?.price(cost, vat);
        let now = item.price.rounded();
        (price > now || (price < now && !only_raise)).then_some(PriceProposal { item, cost, vat, price })
    };
    Ok(stock.iter().filter_map(propose).collect())
}

pub(super) async fn page(
    page: Page<ChangeCatalogue, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<MarginsQuery>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), MARGINS, view);
    draw(context, &query).await
}

async fn draw(context: &StockContext, query: &MarginsQuery) -> PageResult {
    let stores = context.stores().await?;
    let MarginSettings { rules, is_vat_on_top } = setup::margin_settings(context.db()).await?;
    let store = context.store(&stores)?;
    let all = proposals(context, store, query.direction).await?;
    let rows = ReportBuilder::new(&all)
        .text("item", |proposal| &proposal.item.code)
        .text("name", |proposal| &proposal.item.name)
        .money("unit_cost", |proposal| proposal.cost.minor());
    let rows = rows
        .money("price_now", |proposal| proposal.item.price.rounded().minor())
        .quantity("margin_percent", |proposal| proposal.margin(proposal.item.price.rounded()));
    let table = rows
        .money("new_price", |proposal| proposal.price.minor())
        .quantity("new_margin_percent", |proposal| proposal.margin(proposal.price))
        .table();
    if context.wants_file() {
        return context.file("prices", table).await;
    }
    let mut proposed = context.table(context.tr("proposed-prices"), &table, |_| None).files(&context.current_address());
    let mut fields = Vec::from_iter(context.store_field(&stores, store, true));
    fields.extend([
        context.filter("direction", FieldKind::Choice(context.word_choices(["only_raise", "both"]))),
        context.method_field(),
    ]);
    proposed.filter = Some(Form::get(MARGINS, fields, context.tr("show")));
    proposed.forms.extend(
        (!all.is_empty())
            .then(|| Form::post("", context.current_address(), vec![button("draft", context.tr("draft-prices"))])),
    );
    let columns = RULE_COLUMNS.map(|name| choice(name, label(&context.l10n, name))).into();
    let listed: Vec<_> = rules
        .iter()
        .map(|rule| json!({ "group": rule.group, "margin_percent": rule.margin, "ending": rule.ending }))
        .collect();
    let form = Form::post(
        if rules.is_empty() { String::new() } else { context.tr("edit") },
        context.current_address(),
        vec![button("rules", context.tr("save"))],
    );
    let form = form
        .fields(vec![context.field("rules", FieldKind::Rows(columns)), context.field("vat_on_top", FieldKind::Flag)]);
    let mut edit = Section::new(label(&context.l10n, "rules")).note(context.tr("rules-note"));
    let group = |rule: &MarginRule| if rule.group.is_empty() { context.tr("all-goods") } else { rule.group.clone() };
    edit.facts = rules
        .iter()
        .map(|rule| (group(rule), format!("{} %", context.l10n.number(&rule.margin.to_string()))))
        .collect();
    edit.forms.push(form.editing(&json!({ "rules": listed, "vat_on_top": is_vat_on_top })));
    context.render(context.tr("menu-stock"), MARGINS, vec![edit, proposed])
}

pub(super) async fn act(
    page: Page<ChangeCatalogue, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<MarginsQuery>>,
    FormBody(form): FormBody<Lenient<MarginsForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), MARGINS, view);
    match save(context, &query, &form).await {
        Ok(next) => Ok(context.note_and_redirect(form.pairs, &next)),
        Err(error) => {
            context.refuse_form(error.into(), form.pairs)?;
            draw(context, &query).await
        }
    }
}

/// Returns the address to go on to.
async fn save(context: &StockContext, query: &MarginsQuery, form: &MarginsForm) -> Result<String, StockError> {
    if form.action == MarginsAction::Rules {
        let rule = |(number, RuleRow { group, margin_percent: margin, ending }): (usize, &RuleRow)| {
            let percent = margin.trim_end_matches('%').trim().replace(',', ".").parse();
            let margin = percent.map_err(|_| {
                validation_error!(
                    format!("{number}.margin_percent"),
                    "form-not-percent",
                    given = sheets::excerpt(margin)
                )
            })?;
            let ending = typed(&format!("{number}.ending"), ending, |text| cell::money(text, context.decimals()))?;
            Ok::<_, StockError>(MarginRule { group: group.to_owned(), margin, ending })
        };
        let rules = (1..).zip(&form.rules).map(rule).collect::<Result<_, _>>()?;
        context.stock().put_margin_rules(rules, form.vat_on_top).await?;
        return Ok(context.address_with("done", "saved"));
    }
    let stores = context.stores().await?;
    let store = context.store(&stores)?;
    let row = |proposal: PriceProposal| PriceRow { item: proposal.item.code, price: proposal.price.into(), pack: None };
    let prices = PriceDocument {
        name: format!("{} {}", context.tr("tab-margins"), context.l10n.day(context.today())),
        stores: BTreeSet::from_iter((stores.len() > 1 && !store.is_empty()).then(|| store.to_owned())),
        rows: proposals(context, store, query.direction).await?.into_iter().map(row).collect(),
        ..PriceDocument::default()
    };
    let id = (context.page.ports.draft_prices)(context.principal.name.clone(), prices).await;
    Ok(format!("/price-documents/{}", id.map_err(|why| validation_error!("", "bad-prices-draft", why = why))?))
}
