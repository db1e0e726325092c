//! The report on what has been sent and has not arrived. It shows the present, whatever the period.

use std::collections::BTreeMap;

use domain::stock::document::StockDocument;
use sea_orm::DatabaseConnection;
use web::report::{Report, ReportArguments, ReportBuilder, ReportFuture, ReportResult, ReportSpec};

use super::{METHOD, StockPeriod, number, stock_spec};
use crate::catalogue::NamesByCode;
use crate::rules::StockValue;
use crate::rules::document::outstanding;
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

async fn read_table(period: StockPeriod<'_>) -> ReportResult {
    let mut all = Vec::new();
    for transfer in documents::queries::open_transfers(period.db).await? {
        if period
            .stores
            .as_ref()
            .is_some_and(|stores| !stores.contains(&transfer.store) && !stores.contains(&transfer.party))
        {
            continue;
        }
        let arrivals = documents::answers(period.db, transfer.id).await?;
        let mut values = BTreeMap::<String, StockValue>::new();
        for id in arrivals.iter().map(|document| document.id).chain([transfer.id]) {
            let rows = ledger::of_document(period.db, id).await?.into_iter();
            for row in rows.filter(|row| row.movement.kind != crate::rules::MovementType::WriteOff) {
                let value = values.entry(row.movement.item).or_default();
                *value = *value - row.effect.value;
            }
        }
        let heading = StockDocument { lines: Vec::new(), ..transfer.clone() };
        let lines = outstanding(&transfer, &arrivals).into_iter();
        all.extend(lines.map(|line| (heading.clone(), values.remove(&line.item).unwrap_or_default(), line)));
    }
    let names = NamesByCode::of(period.db, all.iter().map(|(_, _, line)| line.item.as_str()).collect()).await?;
    let rows = ReportBuilder::new(&all)
        .text("item", |(_, _, line)| &line.item)
        .text("name", |(_, _, line)| names.get(&line.item));
    let rows = rows
        .text("number", |(transfer, _, _)| number(transfer))
        .text("day", |(transfer, _, _)| transfer.at.unwrap_or_default().date_naive());
    let rows =
        rows.text("to_store", |(transfer, _, _)| &transfer.party).quantity("quantity", |(_, _, line)| line.quantity);
    Ok(rows.money("value", |(_, value, _)| period.method.of(*value).minor()).summed().table())
}
