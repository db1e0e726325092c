//! Adds stock, costs and margins to the pages of other features.

mod debts;
mod home;
mod item;
mod search;

use std::rc::Rc;

use web::contributions::{Contribution, ContributionResult, PageTopic};
use web::http_error::HttpError;
use web::page::Page;

use super::StockBackend;
use crate::rights::{ViewDebts, ViewQuantities, ViewStock};

type PanelPage = Page<(), StockBackend>;

pub(super) async fn contribute(page: PanelPage, topic: Rc<PageTopic>) -> ContributionResult {
    let answer = match &*topic {
        PageTopic::Search(text) if page.may(ViewQuantities) => search::contribute(&page, text).await,
        // The other topics are about costs and margins.
        _ if !page.may(ViewStock) => Ok(Contribution::default()),
        PageTopic::Home(period) => home::contribute(&page, period).await,
        PageTopic::Item(topic) => item::contribute(&page, topic).await,
        PageTopic::Uses(goods) => item::uses(&page, goods).await,
        PageTopic::ItemList(rows) => item::columns(&page, rows).await,
        PageTopic::ItemTabs { shown, stores } => home::low_stock_tab(&page, shown, stores).await,
        _ => Ok(Contribution::default()),
    };
    let mut answer = answer.map_err(HttpError::internal)?;
    if matches!(*topic, PageTopic::Home(_)) && page.may(ViewDebts) {
        answer.panels.extend(debts::panel(&page).await.map_err(HttpError::internal)?);
    }
    Ok(answer)
}
