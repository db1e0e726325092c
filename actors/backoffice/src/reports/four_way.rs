//! Each closed shift as four parties counted it: the till's journal, this database, the fiscal device and the bank
//! terminals. A shift gets one `ok` row, or a row for each difference with the document that explains it.
//!
//! Receipts are decoded only where the sums differ. A party that gave no figure has an empty cell.

use std::collections::HashMap;

use db::{QueryExt, SelectExt};
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use messages::v1::document::{DeviceTotals, ShiftClosed, ShiftTotals};
use messages::v1::receipt::Receipt;
use migrations::trade::shift;
use sea_orm::sea_query::{Expr, Query};
use sea_orm::{ColumnTrait, Condition, DatabaseConnection, EntityTrait, FromQueryResult};
use web::report::{
    Report, ReportArguments, ReportError, ReportFuture, ReportParameter, ReportResult, ReportSpec, not_too_many,
};

use super::reconcile;
use super::rows::{DOCUMENTS_MAX, of_shifts, read_of, shifts, within};
use super::trade_spec;
use crate::find_receipt::is_closed;

const ONLY: ReportParameter = ReportParameter { name: "only", values: &["differences"] };

/// Documents that are named for one difference.
const NAMED_MAX: usize = 10;

/// A word for what differs, and the documents: receipts by their numbers, fiscal ones after "#".
type Finding = (&'static str, Vec<String>);

/// The count and net sum of the stored sales and returns.
#[derive(Default, FromQueryResult)]
struct StoredSums {
    receipts: i64,
    net: i64,
}

#[derive(FromQueryResult)]
struct ShiftSumsRow {
    store: String,
    till: i64,
    shift: i64,
    #[sea_orm(nested)]
    sums: StoredSums,
}

#[derive(FromQueryResult)]
struct ReceiptBody {
    kind: String,
    body: Vec<u8>,
}

struct ShiftReceipt {
    is_closed: bool,
    receipt: Receipt,
}

struct ShiftCounts {
    shift: shift::Model,
    totals: ShiftTotals,
    stored: StoredSums,
    devices: Option<DeviceTotals>,
}

fn devices_of(shift: &shift::Model) -> Result<Option<DeviceTotals>, ReportError> {
    let closed: Option<ShiftClosed> = shift.closing.as_deref().map(|body| read_of(shift, body)).transpose()?;
    Ok(closed.and_then(|closed| closed.devices).map(|devices| *devices))
}

impl ShiftCounts {
    fn journal(&self) -> Money {
        self.totals.sales - self.totals.returns
    }

    fn had_no_fiscal_device(&self) -> bool {
        self.devices.as_ref().is_some_and(|devices| devices.fiscal.is_none())
    }

    fn paid_by(&self, kind: TenderKind) -> Money {
        self.totals.tenders.iter().filter(|total| total.tender == kind).map(|total| total.sales - total.returns).sum()
    }

    fn terminals(&self) -> impl Iterator<Item = (TenderKind, Option<Money>)> {
        self.devices.iter().flat_map(|devices| devices.terminals.iter().copied())
    }

    async fn receipts(&self, database: &DatabaseConnection) -> Result<Vec<ShiftReceipt>, ReportError> {
        let select = "SELECT kind, body FROM receipt WHERE business_day = $1 AND store = $2 AND till + 0 = $3 AND shift + 0 = $4 ORDER BY at_ms LIMIT $5";
        let shift::Model { business_day, ref store, till, shift, .. } = self.shift;
        let values = [business_day.into(), store.into(), till.into(), shift.into(), (DOCUMENTS_MAX as i64 + 1).into()];
        let rows: Vec<ReceiptBody> = not_too_many(db::sql(select, values).fetch_rows(database).await?, DOCUMENTS_MAX)?;
        rows.iter()
            .map(|row| Ok(ShiftReceipt { is_closed: is_closed(&row.kind), receipt: read_of(&self.shift, &row.body)? }))
            .collect()
    }

    async fn findings(&self, database: &DatabaseConnection) -> Result<Vec<Finding>, ReportError> {
        let mut findings = Vec::new();
        let journal_receipts = (self.totals.sales_count + self.totals.returns_count).cast_signed();
        if self.stored.receipts != journal_receipts || self.stored.net != self.journal().minor() {
            findings.push(("office_differs", reconcile::suspects(database, &self.shift).await?));
        }
        if let Some(devices) =
            self.devices.as_ref().filter(|devices| devices.fiscal.is_some_and(|sum| sum != self.journal()))
        {
            let receipts = self.receipts(database).await?;
            let unknown = receipts.iter().filter(|row| row.is_closed && row.receipt.fiscal.is_none());
            let strays = devices.strays.iter().map(|(number, total)| format!("#{number} ({total})"));
            findings
                .push(("fiscal_differs", strays.chain(unknown.map(|row| row.receipt.sequence.to_string())).collect()));
        }
        for (kind, reading) in self.terminals() {
            match reading {
                None => findings.push(("terminal_silent", Vec::new())),
                Some(reading) if reading == self.paid_by(kind) => {}
                Some(reading) => findings.push(self.at_terminal(database, kind, reading).await?),
            }
        }
        Ok(findings)
    }

    /// A terminal counts from its last settlement, which may be before this shift. Of the two ways to read it, the one
    /// that is nearer to the journal is taken.
    async fn leave_out_earlier_payments(&mut self, database: &DatabaseConnection) -> Result<(), ReportError> {
        if self.terminals().all(|(kind, reading)| reading.is_none_or(|amount| amount == self.paid_by(kind))) {
            return Ok(());
        }
        let before = shift::Entity::find_by_id((self.shift.store.clone(), self.shift.till, self.shift.shift - 1));
        let before =
            before.fetch_optional(database).await?.as_ref().map(devices_of).transpose()?.flatten().unwrap_or_default();
        let own = |(kind, reading): (TenderKind, Option<Money>)| {
            let before =
                before.terminals.iter().find(|(other, _)| *other == kind).and_then(|(_, sum)| *sum).unwrap_or_default();
            (
                kind,
                reading.map(|amount| {
                    std::cmp::min_by_key(amount, amount - before, |way| (*way - self.paid_by(kind)).abs())
                }),
            )
        };
        let terminals = self.terminals().map(own).collect();
        self.devices.get_or_insert_default().terminals = terminals;
        Ok(())
    }

    async fn at_terminal(
        &self,
        database: &DatabaseConnection,
        kind: TenderKind,
        reading: Money,
    ) -> Result<Finding, ReportError> {
        let gap = (reading - self.paid_by(kind)).abs();
        // A payment without the terminal's proof, or any receipt with just the sum that is missing.
        let is_suspect = |ShiftReceipt { is_closed, receipt }: &&ShiftReceipt| {
            let mut paid = receipt.tenders.iter().filter(|tender| tender.tender == kind);
            paid.any(|tender| tender.proof.is_none() || tender.amount == gap)
                || (!is_closed && receipt.kind == ReceiptKind::Sale && receipt.total == gap)
        };
        let receipts = self.receipts(database).await?;
        Ok((
            "terminal_differs",
            receipts.iter().filter(is_suspect).map(|row| row.receipt.sequence.to_string()).collect(),
        ))
    }
}

pub struct FourWayReport;

impl Report<DatabaseConnection> for FourWayReport {
    fn spec(&self) -> ReportSpec {
        trade_spec("four_way").taking(&[ONLY])
    }

    fn table<'a>(&'a self, database: &'a DatabaseConnection, arguments: &'a ReportArguments) -> ReportFuture<'a> {
        Box::pin(read_table(database, arguments))
    }
}

async fn read_table(database: &DatabaseConnection, arguments: &ReportArguments) -> ReportResult {
    let closed = shifts(database, arguments, Condition::all().add(shift::Column::ClosedMs.is_not_null())).await?;
    let sums = "COUNT(*) AS receipts, CAST(SUM(CASE WHEN kind = 'sale' THEN total ELSE -total END) AS BIGINT) AS net";
    let mut select = Query::select();
    select.columns(["store", "till", "shift"]).expr(Expr::cust(sums)).from("receipt");
    select.cond_where(within(arguments).add(Expr::cust("kind IN ('sale', 'return')")));
    let mut stored = HashMap::new();
    // By day too, so that SQLite stays on the index of days.
    select.add_group_by([Expr::cust("business_day, store, till, shift")]);
    for row in select.fetch_rows::<ShiftSumsRow>(database).await? {
        let sums: &mut StoredSums = stored.entry((row.store, row.till, row.shift)).or_default();
        sums.receipts += row.sums.receipts;
        sums.net += row.sums.net;
    }
    let mut all = Vec::new();
    for shift in closed {
        let totals = read_of(&shift, shift.totals.as_deref().unwrap_or_default())?;
        let devices = devices_of(&shift)?;
        let stored = stored.remove(&(shift.store.clone(), shift.till, shift.shift)).unwrap_or_default();
        let mut counted = ShiftCounts { shift, totals, stored, devices };
        counted.leave_out_earlier_payments(database).await?;
        let mut findings = counted.findings(database).await?;
        if findings.is_empty() && arguments.chosen(ONLY.name).is_none() {
            findings.push(("ok", Vec::new()));
        }
        all.push((counted, findings));
    }
    let rows = all.iter().flat_map(|(counted, findings)| findings.iter().map(move |finding| (counted, finding)));
    let sum = |amounts: Vec<Money>| (!amounts.is_empty()).then(|| amounts.into_iter().sum::<Money>().minor());
    let mut made = of_shifts(rows.collect(), |(counted, _)| &counted.shift)
        .money("journal", |(counted, _)| counted.journal().minor())
        .money("office", |(counted, _)| counted.stored.net);
    if all.is_empty() || !all.iter().all(|(counted, _)| counted.had_no_fiscal_device()) {
        made = made.money("fiscal", |(counted, _)| {
            counted.devices.as_ref().and_then(|devices| devices.fiscal).map(Money::minor)
        });
    }
    let made = made
        .money("cashless", |(counted, _)| sum(counted.terminals().map(|(kind, _)| counted.paid_by(kind)).collect()))
        .money("terminal", |(counted, _)| sum(counted.terminals().filter_map(|(_, reading)| reading).collect()))
        .word("result", |(_, (result, _))| *result)
        .text("document", |(_, (_, named))| named[..named.len().min(NAMED_MAX)].join(", "));
    Ok(made.table())
}
