//! Gives the page and the list of items their costs, margins and stock.

use std::collections::BTreeSet;

use domain::ids::StoreId;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::PriceVat;
use messages::v1::settings::TaxRules;
use program::taxes::read_tax_rules;
use sea_orm::DbErr;
use web::address::with_query;
use web::components::{KeyFigure, PageLink, Panel, PanelRow};
use web::contributions::{ChangingGoods, Contribution, ItemTopic, ListColumn, PANEL_ROWS_MAX};
use web::report::percent;
use web::table::Cell;

use super::PanelPage;
use crate::documents::queries;
use crate::pages::list::unit_cost;
use crate::pages::{DOCUMENT, ITEM, MARGINS};
use crate::reports::CostMethod;
use crate::rows::KEYS_MAX;
use crate::rules::supply::MarginRule;
use crate::{balances, setup};
use domain::stock::document::StockDocument;
use domain::word::word_of;
use web::components::dotted;
use web::contributions::GoodsUse;

pub(super) async fn contribute(page: &PanelPage, topic: &ItemTopic) -> Result<Contribution, DbErr> {
    let code = topic.item.code.0.as_str();
    let stores = store_codes(topic);
    let mut balances =
        balances::of_item(&page.stock.database.reader, code, stores.as_deref(), CostMethod::Average).await?;
    if balances.is_empty() {
        return Ok(Contribution::default());
    }

    let mut figures = Vec::new();
    // Stock below zero has only an estimated cost.
    let on_hand = || balances.iter().filter(|balance| balance.quantity > 0);
    let cost = unit_cost(on_hand().map(|balance| balance.quantity).sum(), on_hand().map(|balance| balance.value).sum());
    if let Some(cost) = cost.map(Money::from_minor).filter(|cost| cost.is_positive()) {
        figures.push(KeyFigure::new(page.tr("average-cost"), page.amount(cost)));
        figures.extend(margin_figure(page, topic, cost).await?);
    }
    let quantity = |thousandths| page.l10n.quantity(Quantity::from_thousandths(thousandths), topic.item.unit);
    figures.push(KeyFigure::new(page.tr("tab-stock"), quantity(balances.iter().map(|balance| balance.quantity).sum())));

    balances.sort_by_key(|balance| balance.quantity);
    let directory = page.site.directory();
    let rows = balances.iter().take(PANEL_ROWS_MAX).map(|balance| PanelRow {
        title: directory.store_name(&balance.store).to_owned(),
        href: with_query(ITEM, [("item", code), ("store", &balance.store)]),
        value: quantity(balance.quantity),
        ..PanelRow::default()
    });
    let adjust = page.may(crate::rights::HandleGoods).then(|| PanelRow {
        title: page.tr("adjust-apply"),
        href: with_query(crate::pages::ADJUST, [("item", code)]),
        ..PanelRow::default()
    });
    let panel = Panel {
        position: 20,
        title: page.tr("stock-by-store"),
        link: Some(PageLink::new(page.tr("see-all"), with_query(ITEM, [("item", code)]))),
        rows: rows.chain(adjust).collect(),
        ..Panel::default()
    };
    Ok(Contribution { figures, ..Contribution::of_panels(vec![panel]) })
}

/// Tells of the stock that is left of the items, and of the margins of the groups.
pub(super) async fn uses(page: &PanelPage, goods: &ChangingGoods) -> Result<Contribution, DbErr> {
    let db = &page.stock.database.reader;
    let mut rules = setup::margin_settings(db).await?.rules;
    rules.retain(|rule| !rule.group.is_empty() && goods.touches_group(&rule.group));
    let label = |rule: &MarginRule| format!("{}: {} %", rule.group, page.l10n.number(&rule.margin.to_string()));
    let links = rules.iter().map(|rule| PageLink::new(label(rule), MARGINS)).collect();
    let mut uses = Contribution::of_uses(page.tr("tab-margins"), links);

    let names_some = |document: &StockDocument| document.lines.iter().any(|line| goods.items.contains_key(&line.item));
    for document in queries::unfinished(db).await?.into_iter().filter(names_some) {
        let link = PageLink::new(crate::reports::number(&document), format!("{DOCUMENT}?id={}", document.id));
        let link = if document.number == 0 { PageLink { label: page.l10n.word("draft"), ..link } } else { link };
        let used = GoodsUse { kind: page.l10n.word(word_of(&document.kind)), link };
        uses.uses.extend(page.principal.stores.has(&document.store).then_some(used));
    }

    let mut left = Vec::new();
    for codes in Vec::from_iter(goods.items.keys().map(String::as_str)).chunks(KEYS_MAX) {
        left.extend(balances::of_items(db, codes.to_vec(), None).await?.into_iter().filter(|it| it.quantity != 0));
    }
    let stocked = BTreeSet::from_iter(left.iter().map(|balance| &balance.item));
    let quantity = Quantity::from_thousandths(left.iter().map(|balance| balance.quantity).sum());
    let amount = match Vec::from_iter(stocked)[..] {
        [] => return Ok(uses),
        [code] => page.l10n.quantity(quantity, goods.items[code].unit),
        ref several => page.l10n.tr_with("left-items", [("count", several.len().into())]),
    };
    let value = page.amount(Money::from_minor(left.iter().map(|balance| balance.value).sum()));
    let note = if goods.has_successor { value } else { page.l10n.tr_with("left-worth", [("value", value.into())]) };
    let link = PageLink::new(dotted(&[&amount, &note]), with_query(ITEM, [("item", left[0].item.as_str())]));
    uses.uses.insert(0, GoodsUse { kind: page.tr("tab-stock"), link });
    Ok(uses)
}

fn store_codes(topic: &ItemTopic) -> Option<Vec<String>> {
    topic.stores.only().map(|codes| codes.into_iter().map(str::to_owned).collect())
}

/// Takes the tax out of prices.
struct NetPrices {
    taxes: TaxRules,
    is_tax_added: bool,
}

impl NetPrices {
    async fn read(page: &PanelPage, store: Option<&StoreId>) -> Result<NetPrices, DbErr> {
        let db = &page.stock.database.reader;
        let taxes = read_tax_rules(db, store.map(StoreId::as_str)).await?;
        let is_tax_added = taxes.price_vat == PriceVat::Added || setup::margin_settings(db).await?.is_vat_on_top;
        Ok(NetPrices { taxes, is_tax_added })
    }

    /// It is the price which most stores have. An open price has none.
    fn of(&self, topic: &ItemTopic) -> Option<Money> {
        let price = topic.prices.first().filter(|_| topic.item.open_price.is_none())?.price.rounded();
        let tax = topic.item.rate_among(&self.taxes.classes).contained_in(price);
        Some(if self.is_tax_added { price } else { price - tax })
    }
}

async fn margin_figure(page: &PanelPage, topic: &ItemTopic, cost: Money) -> Result<Option<KeyFigure>, DbErr> {
    let Some(in_force) = topic.prices.first() else { return Ok(None) };
    let Some(net) = NetPrices::read(page, in_force.stores.first()).await?.of(topic) else { return Ok(None) };
    let profit = net - cost;
    let amounts = [("profit", page.amount(profit).into()), ("price", page.amount(in_force.price.rounded()).into())];
    let note = page.l10n.tr_with("margin-at", amounts);
    let margin = percent(profit.minor(), net.minor());
    Ok(margin.map(|margin| KeyFigure::new(page.tr("column-margin"), page.l10n.percent(margin)).note(note)))
}

pub(super) async fn columns(page: &PanelPage, rows: &[ItemTopic]) -> Result<Contribution, DbErr> {
    let codes = rows.iter().map(|row| row.item.code.0.as_str()).collect();
    let balances = balances::of_items(&page.stock.database.reader, codes, store_codes(&rows[0]).as_deref()).await?;
    if balances.is_empty() {
        return Ok(Contribution::default());
    }
    let net_prices = NetPrices::read(page, rows[0].stores.0.first()).await?;

    let of_row = |row: &ItemTopic| Vec::from_iter(balances.iter().filter(|balance| balance.item == row.item.code.0));
    let margin = |row: &ItemTopic| {
        let on_hand = || of_row(row).into_iter().filter(|balance| balance.quantity > 0);
        let cost =
            unit_cost(on_hand().map(|balance| balance.quantity).sum(), on_hand().map(|balance| balance.value).sum());
        let cost = cost.filter(|cost| *cost > 0)?;
        let net = net_prices.of(row)?.minor();
        let cell = Cell::text(page.l10n.percent(percent(net - cost, net)?));
        Some(if net < cost { cell.tone("bad") } else { cell })
    };
    let stock = |row: &ItemTopic| {
        let thousandths = of_row(row).iter().map(|balance| balance.quantity).reduce(i64::saturating_add)?;
        Some(Cell::text(page.l10n.quantity(Quantity::from_thousandths(thousandths), row.item.unit)))
    };
    let column = |position, title, cell: &dyn Fn(&ItemTopic) -> Option<Cell>| ListColumn {
        position,
        title: page.tr(title),
        cells: rows.iter().map(|row| cell(row).unwrap_or_default()).collect(),
    };
    let columns = vec![column(10, "column-margin", &margin), column(20, "tab-stock", &stock)];
    Ok(Contribution { columns, ..Contribution::default() })
}
