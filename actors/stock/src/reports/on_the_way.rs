//! The report on what has been sent and has not arrived. It shows the present, whatever the period.

use std::collections::BTreeMap;

use domain::stock::document::{DocumentLine, StockDocument};
use sea_orm::{DatabaseConnection, DbErr};
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::{METHOD, StockPeriod, number, stock_spec};
use crate::catalogue::NamesByCode;
use crate::rules::document::outstanding;
use crate::rules::{MovementType, StockValue};
use crate::{documents, ledger};

pub(super) struct StockOnTheWayReport;

impl Report<DatabaseConnection> for StockOnTheWayReport {
    fn spec(&self) -> ReportSpec {
        stock_spec("stock_on_the_way").taking(&[METHOD])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(StockPeriod::new(database, arguments)))
    }
}

struct TransitRow {
    /// It is without its lines.
    transfer: StockDocument,
    line: DocumentLine,
    value: StockValue,
}

/// Returns each item's value that was sent, less what has arrived.
async fn values_in_transit(
    db: &DatabaseConnection,
    transfer: &StockDocument,
    arrivals: &[StockDocument],
) -> Result<BTreeMap<String, StockValue>, DbErr> {
    let mut values = BTreeMap::<String, StockValue>::new();
    for id in arrivals.iter().map(|document| document.id).chain([transfer.id]) {
        for row in ledger::of_document(db, id).await? {
            if row.movement.kind != MovementType::WriteOff {
                let value = values.entry(row.movement.item).or_default();
                *value = *value - row.effect.value;
            }
        }
    }
    Ok(values)
}

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    let mut rows = Vec::new();
    for transfer in documents::queries::open_transfers(period.db).await? {
        if let Some(stores) = &period.stores
            && !stores.contains(&transfer.store)
            && !stores.contains(&transfer.party)
        {
            continue;
        }

        let arrivals = documents::answers(period.db, transfer.id).await?;
        let mut values = values_in_transit(period.db, &transfer, &arrivals).await?;
        let heading = StockDocument { lines: Vec::new(), ..transfer.clone() };
        for line in outstanding(&transfer, &arrivals) {
            let value = values.remove(&line.item).unwrap_or_default();
            rows.push(TransitRow { transfer: heading.clone(), line, value });
        }
    }

    let names = NamesByCode::of(period.db, rows.iter().map(|row| row.line.item.as_str()).collect()).await?;
    Ok(ReportBuilder::new(&rows)
        .text("item", |row| &row.line.item)
        .text("name", |row| names.get(&row.line.item))
        .text("number", |row| number(&row.transfer))
        .text("day", |row| row.transfer.at.unwrap_or_default().date_naive())
        .text("to_store", |row| &row.transfer.party)
        .quantity("quantity", |row| row.line.quantity)
        .money("value", |row| period.method.of(row.value).minor())
        .summed()
        .table())
}
