//! Finds a receipt by its number for the site's search, and lists the latest purchases on a customer's page.

use std::cmp::Reverse;
use std::rc::Rc;

use chrono::Days;
use sea_orm::DbErr;
use trade::receipts::{self, ReceiptKey, StoredReceiptKind};
use web::address::with_query;
use web::components::{PageLink, Panel, PanelRow, StatusBadge, StatusTone, dotted};
use web::contributions::{Contribution, ContributionResult, PANEL_ROWS_MAX, PageTopic};
use web::http_error::HttpError;
use web::page::Page;
use web::rights::ViewSales;

use crate::list::item_names;
use crate::search::{PAGE_BUDGET, ReceiptFilter, SearchCursor, search};
use crate::{LoadedReceipt, PATH, ReceiptsState, address, number};

type PanelPage = Page<(), ReceiptsState>;

pub(crate) async fn contribute(page: PanelPage, topic: Rc<PageTopic>) -> ContributionResult {
    let panel = match &*topic {
        PageTopic::Search(text) if page.may(ViewSales) => match by_number(&page, text.as_str()).await {
            // The codes of stores are usually in capitals, which few people type.
            Ok(None) => by_number(&page, &text.as_str().to_uppercase()).await,
            found => found,
        },
        PageTopic::Customer { numbers, may_see_numbers } if page.may(ViewSales) => purchases(&page, numbers)
            .await
            .map(|panel| Some(Panel { link: panel.link.filter(|_| *may_see_numbers), ..panel })),
        _ => Ok(None),
    };
    Ok(Contribution::of_panels(panel.map_err(HttpError::internal)?.into_iter().collect()))
}

async fn by_number(page: &PanelPage, typed: &str) -> Result<Option<Panel>, DbErr> {
    let Some(key) = ReceiptKey::parse(typed) else { return Ok(None) };
    let found = receipts::listing(&page.reader, &key).await?;
    let Some(found) = found.filter(|found| page.principal.stores.has(found.address.store.as_str())) else {
        return Ok(None);
    };
    let store = found.address.store.as_str();
    let row = PanelRow {
        icon: "receipt",
        title: number(store, found.address.till, found.sequence),
        href: address(store, found.address.till, found.sequence),
        note: page.site.directory().store_name(store).to_owned(),
        value: page.amount(found.total),
        ..PanelRow::default()
    };
    Ok(Some(Panel { title: page.tr("menu-receipts"), rows: vec![row], ..Panel::default() }))
}

/// The daily sums say where and when the customer came, so only the receipts of their last visits are read.
async fn purchases(page: &PanelPage, numbers: &[String]) -> Result<Panel, DbErr> {
    let mut visits = Vec::new();
    for number in numbers {
        let all = trade::sales::visits(&page.reader, number).await?.into_iter();
        visits.extend(all.filter(|visit| page.principal.stores.has(visit.store.as_str())).map(|visit| (number, visit)));
    }
    visits.sort_by_key(|(_, visit)| Reverse(visit.day));

    let mut found = Vec::new();
    for (number, visit) in visits.iter().take(PANEL_ROWS_MAX) {
        let filter = ReceiptFilter {
            from: visit.day,
            stores: Some(vec![visit.store.to_string()]),
            kind: "closed",
            customer: Some((*number).clone()),
            ..ReceiptFilter::default()
        };
        let start = SearchCursor { day: visit.day, before_ms: i64::MAX };
        found.extend(search(&page.reader, &filter, start, PAGE_BUDGET).await?.receipts);
    }
    found.sort_by_key(|loaded| Reverse(loaded.receipt.at));

    let link = visits.first().map(|(number, visit)| {
        let from = (visit.day - Days::new(365)).to_string();
        let query = [("customer", number.as_str()), ("kind", "closed"), ("from", &from)];
        PageLink::new(page.tr("see-all"), with_query(PATH, query))
    });
    Ok(Panel {
        title: page.tr("purchases"),
        link,
        rows: found.iter().take(PANEL_ROWS_MAX).map(|loaded| purchase_row(page, loaded)).collect(),
        empty: page.tr("purchases-none"),
        ..Panel::default()
    })
}

fn purchase_row(page: &PanelPage, loaded: &LoadedReceipt) -> PanelRow {
    let receipt = &loaded.receipt;
    let is_return = loaded.kind == StoredReceiptKind::Return;
    let moment = page.l10n.moment(receipt.at.naive_local());
    PanelRow {
        icon: "receipt",
        title: item_names(receipt),
        href: loaded.address(),
        note: dotted(&[&moment, page.site.directory().store_name(receipt.store.as_str())]),
        badge: is_return.then(|| StatusBadge { text: page.l10n.word(loaded.kind.as_str()), tone: StatusTone::Info }),
        value: page.amount(receipt.total),
        ..PanelRow::default()
    }
}
