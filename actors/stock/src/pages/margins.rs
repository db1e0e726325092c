//! Prices by margin rules. They become the draft of a price document, which is published like any other.

use std::collections::{BTreeMap, BTreeSet};

use actix_web::web::Query;
use domain::item::Item;
use domain::limits::AMOUNT_MAX;
use domain::money::Money;
use domain::prices::{ItemPrices, PriceDocument, PriceQuery, PriceRow};
use domain::promotion::TargetGroups;
use domain::quantity::Quantity;
use domain::receipt::PriceVat;
use domain::validation::ValidationError;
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
use web::forms::picker::GROUP_OPTIONS;
use web::forms::{FieldKind, Form, button, choice};
use web::page::Page;
use web::page_layout::Section;
use web::page_layout::redirect;
use web::report::{ReportBuilder, ReportTable, percent};
use web::rights::ChangeCatalogue;

use super::context::{StockContext, StoreSelection, ViewQuery};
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
    /// It has the price that is in force.
    item: Item,
    cost: Money,
    /// The price includes VAT at this rate.
    vat: VatRate,
    price: Money,
}

impl PriceProposal {
    fn margin(&self, price: Money) -> Option<Quantity> {
        let net = price - self.vat.contained_in(price);
        percent((net - self.cost).minor(), net.minor())
    }
}

/// Proposes prices for a store by its own cost, or else for the chain by the cost of all its stock.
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
    let price_query = PriceQuery { places: &places, at: context.now_in(store), version: u64::MAX };
    let tax = read_tax_rules(db, Some(store).filter(|store| !store.is_empty())).await?;
    let is_tax_added = is_vat_on_top || tax.price_vat == PriceVat::Added;

    let mut proposals = Vec::new();
    for ItemBalance { item: code, quantity, value } in &stock {
        let Some(mut item) = items.remove(code) else { continue };
        if item.open_price.is_some() || item.gift_card {
            continue;
        }
        if let Some(prices) = prices.get(code) {
            prices.put_on(&mut item, price_query);
        }
        let cost = unit_cost(*quantity, *value).filter(|cost| (1..=AMOUNT_MAX.minor()).contains(cost));
        let Some(cost) = cost.map(Money::from_minor) else { continue };
        let Some(rule) = MarginRule::find(&rules, item.group.as_deref().unwrap_or_default()) else { continue };

        let vat = if is_tax_added { VatRate::None } else { item.rate_among(&tax.classes) };
        let price = rule.price(cost, vat);
        let current = item.price.rounded();
        if price > current || (price < current && direction == PriceDirection::Both) {
            proposals.push(PriceProposal { item, cost, vat, price });
        }
    }
    Ok(proposals)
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
    let settings = setup::margin_settings(context.db()).await?;
    let store = context.store(&stores)?;
    let proposals = proposals(context, store, query.direction).await?;
    let table = proposals_table(&proposals);
    if context.wants_file() {
        return context.file("prices", table).await;
    }

    let mut proposed = context.table(context.tr("proposed-prices"), &table, |_| None).files(&context.current_address());
    let mut fields = Vec::from_iter(context.store_field(&stores, store, StoreSelection::OneOrAll));
    fields.extend([
        context.filter("direction", FieldKind::Choice(context.word_choices(["only_raise", "both"]))),
        context.method_field(),
    ]);
    proposed.filter = Some(Form::get(MARGINS, fields, context.tr("show")));
    if !proposals.is_empty() {
        let buttons = vec![button("draft", context.tr("draft-prices"))];
        proposed.forms.push(Form::post("", context.current_address(), buttons));
    }
    context.render(context.tr("tab-margins"), MARGINS, vec![rules_section(context, &settings), proposed])
}

fn proposals_table(proposals: &[PriceProposal]) -> ReportTable {
    ReportBuilder::new(proposals)
        .text("item", |proposal| &proposal.item.code)
        .text("name", |proposal| &proposal.item.name)
        .money("unit_cost", |proposal| proposal.cost.minor())
        .money("price_now", |proposal| proposal.item.price.rounded().minor())
        .quantity("margin_percent", |proposal| proposal.margin(proposal.item.price.rounded()))
        .money("new_price", |proposal| proposal.price.minor())
        .quantity("new_margin_percent", |proposal| proposal.margin(proposal.price))
        .table()
}

fn rules_section(context: &StockContext, settings: &MarginSettings) -> Section {
    let mut section = Section::new(label(&context.l10n, "rules")).note(context.tr("rules-note"));
    let mut rows = Vec::new();
    for rule in &settings.rules {
        let group = if rule.group.is_empty() { context.tr("all-goods") } else { rule.group.clone() };
        section.facts.push((group, format!("{} %", context.l10n.number(&rule.margin.to_string()))));
        rows.push(json!({ "group": rule.group, "margin_percent": rule.margin, "ending": rule.ending }));
    }

    let title = if settings.rules.is_empty() { String::new() } else { context.tr("edit") };
    let columns = RULE_COLUMNS.map(|name| choice(name, label(&context.l10n, name))).into();
    let form = Form::post(title, context.current_address(), vec![button("rules", context.tr("save"))])
        .fields(vec![
            context.field("rules", FieldKind::Rows(columns)).suggests_in("group", GROUP_OPTIONS),
            context.field("vat_on_top", FieldKind::Flag),
        ])
        .editing(&json!({ "rules": rows, "vat_on_top": settings.is_vat_on_top }));
    section.forms.push(form);
    section
}

pub(super) async fn act(
    page: Page<ChangeCatalogue, StockBackend>,
    view: Query<Lenient<ViewQuery>>,
    query: Query<Lenient<MarginsQuery>>,
    FormBody(form): FormBody<Lenient<MarginsForm>>,
) -> PageResult {
    let context = &StockContext::new(page.erase_right(), MARGINS, view);
    let outcome = match form.action {
        MarginsAction::Rules => save_rules(context, &form).await,
        MarginsAction::Draft => draft_prices(context, &query).await,
    };
    match outcome {
        Ok(next) => Ok(redirect(&next)),
        Err(error) => {
            context.refuse_form(error.into(), form.pairs)?;
            draw(context, &query).await
        }
    }
}

fn read_rule(context: &StockContext, number: usize, row: &RuleRow) -> Result<MarginRule, ValidationError> {
    let Ok(margin) = row.margin_percent.trim_end_matches('%').trim().replace(',', ".").parse() else {
        let field = format!("{number}.margin_percent");
        return Err(validation_error!(field, "form-not-percent", given = sheets::excerpt(&row.margin_percent)));
    };
    let ending =
        cell::optional(&format!("{number}.ending"), &row.ending, |text| cell::money(text, context.decimals()))?;
    Ok(MarginRule { group: row.group.clone(), margin, ending })
}

/// Returns the address to go on to.
async fn save_rules(context: &StockContext, form: &MarginsForm) -> Result<String, StockError> {
    let mut rules = Vec::new();
    for (number, row) in (1..).zip(&form.rules) {
        rules.push(read_rule(context, number, row)?);
    }
    context.visitors_stock().put_margin_rules(rules, form.vat_on_top).await?;
    Ok(context.address_with("done", "saved"))
}

/// Returns the address of the new price document.
async fn draft_prices(context: &StockContext, query: &MarginsQuery) -> Result<String, StockError> {
    let stores = context.stores().await?;
    let store = context.store(&stores)?;
    let is_for_chain = store.is_empty() || stores.len() <= 1;
    let row = |proposal: PriceProposal| PriceRow { item: proposal.item.code, price: proposal.price.into(), pack: None };
    let prices = PriceDocument {
        name: format!("{} {}", context.tr("tab-margins"), context.l10n.day(context.today())),
        stores: if is_for_chain { BTreeSet::new() } else { BTreeSet::from([store.to_owned()]) },
        rows: proposals(context, store, query.direction).await?.into_iter().map(row).collect(),
        ..PriceDocument::default()
    };

    let drafted = (context.page.ports.draft_prices)(context.principal.name.clone(), prices).await;
    let id = drafted.map_err(|why| validation_error!("", "bad-prices-draft", why = why))?;
    Ok(format!("/price-documents/{id}"))
}
