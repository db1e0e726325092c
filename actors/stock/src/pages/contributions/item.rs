//! Gives the page of an item its cost, its margin and its stock in each store.

use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::PriceVat;
use program::taxes::read_tax_rules;
use sea_orm::DbErr;
use web::address::with_query;
use web::components::{KeyFigure, PageLink, Panel, PanelRow};
use web::contributions::{Contribution, ItemTopic, PANEL_ROWS_MAX};
use web::report::percent;

use super::PanelPage;
use crate::pages::ITEM;
use crate::pages::list::unit_cost;
use crate::reports::CostMethod;
use crate::{balances, setup};

pub(super) async fn contribute(page: &PanelPage, topic: &ItemTopic) -> Result<Contribution, DbErr> {
    let code = topic.item.code.0.as_str();
    let stores: Option<Vec<String>> = topic.stores.only().map(|codes| codes.into_iter().map(str::to_owned).collect());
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
    let panel = Panel {
        position: 20,
        title: page.tr("stock-by-store"),
        link: Some(PageLink::new(page.tr("see-all"), with_query(ITEM, [("item", code)]))),
        rows: rows.collect(),
        ..Panel::default()
    };
    Ok(Contribution { figures, ..Contribution::of_panels(vec![panel]) })
}

/// The margin is that of the price which most stores have, without its tax.
async fn margin_figure(page: &PanelPage, topic: &ItemTopic, cost: Money) -> Result<Option<KeyFigure>, DbErr> {
    let db = &page.stock.database.reader;
    let Some(in_force) = topic.prices.first() else { return Ok(None) };
    let taxes = read_tax_rules(db, in_force.stores.first().map(|store| store.as_str())).await?;
    let is_tax_added = taxes.price_vat == PriceVat::Added || setup::margin_settings(db).await?.is_vat_on_top;
    let price = in_force.price.rounded();
    let net = if is_tax_added { price } else { price - topic.item.rate_among(&taxes.classes).contained_in(price) };

    let profit = net - cost;
    let note =
        page.l10n.tr_with("margin-at", [("profit", page.amount(profit).into()), ("price", page.amount(price).into())]);
    let margin = percent(profit.minor(), net.minor());
    Ok(margin.map(|margin| KeyFigure::new(page.tr("column-margin"), page.l10n.percent(margin)).note(note)))
}
