//! Prices by margin rules. They become the draft of a price document, which is published like any other.

use std::collections::{BTreeMap, BTreeSet};

use domain::item::Item;
use domain::money::Money;
use domain::prices::{ItemPrices, PriceDocument, PriceQuery, PriceRow};
use domain::promotion::TargetGroups;
use domain::quantity::Quantity;
use domain::receipt::PriceVat;
use domain::stock::supply::MarginRule;
use domain::validation_error;
use domain::vat::VatRate;
use link::datasets::read::by_keys;
use messages::v1::promotions::{GROUPS_KEY, PRICES, PROMOTIONS};
use program::taxes::read_tax_rules;
use serde_json::json;
use sheets::cell;
use web::forms::{FieldKind, Form, button, choice};
use web::page_layout::Section;
use web::report::{ReportBuilder, percent};

use super::list::unit_cost;
use super::page_request::{PageRequest, PageResponse, typed};
use super::{MARGINS, PageResult, label};
use crate::balances::{self, ItemBalance};
use crate::setup::{self, MarginSettings};
use crate::{StockError, catalogue};

const RULE_COLUMNS: [&str; 3] = ["group", "margin_percent", "ending"];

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
async fn proposals(request: &PageRequest, store: &str) -> Result<Vec<PriceProposal>, StockError> {
    let db = request.db();
    let MarginSettings { rules, is_vat_on_top } = setup::margin_settings(request.db()).await?;
    if rules.is_empty() {
        return Ok(Vec::new());
    }
    let stock = balances::item_totals(db, request.scope(store).as_deref(), request.method()).await?;
    let codes = || stock.iter().map(|balance| balance.item.as_str());
    let mut items = catalogue::items(db, codes().collect()).await?;
    let prices: BTreeMap<String, ItemPrices> = by_keys(db, PRICES, codes().collect::<Vec<_>>()).await?;
    let groups: TargetGroups = by_keys(db, PROMOTIONS, [GROUPS_KEY]).await?.remove(GROUPS_KEY).unwrap_or_default();
    let id = store.parse().ok();
    let places = id.as_ref().map(|id| groups.places(id)).unwrap_or_default();
    let wanted = PriceQuery { places: &places, at: request.now_in(store), version: u64::MAX };
    let only_raise = request.param("direction") != "both";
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

pub(super) async fn page(request: &PageRequest) -> PageResult {
    let stores = request.stores().await?;
    let MarginSettings { rules, is_vat_on_top } = setup::margin_settings(request.db()).await?;
    let store = request.store(&stores)?;
    let all = proposals(request, store).await?;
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
    if request.wants_file() {
        return request.file("prices", table).await;
    }
    let mut proposed = request.table(request.tr("proposed-prices"), &table, |_| None).files(&request.current_address());
    let mut fields = Vec::from_iter(request.store_field(&stores, store, true));
    fields.extend([
        request.filter("direction", FieldKind::Choice(request.word_choices(["only_raise", "both"]))),
        request.method_field(),
    ]);
    proposed.filter = Some(Form::get(MARGINS, fields, request.tr("show")));
    proposed.forms.extend(
        (!all.is_empty())
            .then(|| Form::post("", request.current_address(), vec![button("draft", request.tr("draft-prices"))])),
    );
    let columns = RULE_COLUMNS.map(|name| choice(name, label(&request.l10n, name))).into();
    let listed: Vec<_> = rules
        .iter()
        .map(|rule| json!({ "group": rule.group, "margin_percent": rule.margin, "ending": rule.ending }))
        .collect();
    let form = Form::post(
        if rules.is_empty() { String::new() } else { request.tr("edit") },
        request.current_address(),
        vec![button("rules", request.tr("save"))],
    );
    let form = form
        .fields(vec![request.field("rules", FieldKind::Rows(columns)), request.field("vat_on_top", FieldKind::Flag)]);
    let mut edit = Section::new(label(&request.l10n, "rules")).note(request.tr("rules-note"));
    let group = |rule: &MarginRule| if rule.group.is_empty() { request.tr("all-goods") } else { rule.group.clone() };
    edit.facts = rules
        .iter()
        .map(|rule| (group(rule), format!("{} %", request.l10n.number(&rule.margin.to_string()))))
        .collect();
    edit.forms.push(form.editing(&json!({ "rules": listed, "vat_on_top": is_vat_on_top })));
    request.render(request.tr("menu-stock"), MARGINS, vec![edit, proposed])
}

pub(super) async fn act(request: &PageRequest) -> PageResult {
    if request.action() == "rules" {
        let rule = |(number, [group, margin, ending]): (usize, [&str; 3])| {
            let percent = margin.trim_end_matches('%').trim().replace(',', ".").parse();
            let margin = percent.map_err(|_| {
                validation_error!(
                    format!("{number}.margin_percent"),
                    "form-not-percent",
                    given = sheets::excerpt(margin)
                )
            })?;
            let ending = typed(&format!("{number}.ending"), ending, |text| cell::money(text, request.decimals()))?;
            Ok::<_, StockError>(MarginRule { group: group.to_owned(), margin, ending })
        };
        let rules = request.sent_rows("rules", RULE_COLUMNS).into_iter().map(rule).collect::<Result<_, _>>()?;
        request.stock().put_margin_rules(rules, !request.sent("vat_on_top").is_empty()).await?;
        return Ok(PageResponse::Go(request.address_with("done", "saved")));
    }
    let stores = request.stores().await?;
    let store = request.store(&stores)?;
    let row = |it: PriceProposal| PriceRow { item: it.item.code, price: it.price.into(), pack: None };
    let prices = PriceDocument {
        name: format!("{} {}", request.tr("tab-margins"), request.l10n.day(request.today())),
        stores: BTreeSet::from_iter((stores.len() > 1 && !store.is_empty()).then(|| store.to_owned())),
        rows: proposals(request, store).await?.into_iter().map(row).collect(),
        ..PriceDocument::default()
    };
    let id = (request.office.ports.draft_prices)(request.principal.name.clone(), prices).await;
    Ok(PageResponse::Go(format!(
        "/price-documents/{}",
        id.map_err(|why| validation_error!("", "bad-prices-draft", why = why))?
    )))
}
