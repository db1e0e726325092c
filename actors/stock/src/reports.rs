//! Reports on a period, from the sums of days and from documents.

use std::collections::BTreeMap;

use chrono::NaiveDate;
use db::filter::SqlFilter;
use db::{Executor, QueryExt};
use domain::money::Money;
use domain::quantity::Quantity;
use domain::stock::document::{DocumentLine, StockDocument, StockDocumentKind};
use domain::stock::{PER_LINE, StockValue};
use domain::validation::check_count;
use domain::vat::VatRate;
use messages::v1::exchange::ExchangedStockDocument;
use sea_orm::{DatabaseConnection, DbErr, FromQueryResult};
use web::report::{ReportBuilder, ReportCell, ReportColumn, ReportTable, percent};

use crate::catalogue::{self, NamesByCode};
use crate::rows::{in_stores, sum, values};
use crate::vat_book;
use crate::{StockError, closing, documents, ledger, setup};

pub(crate) const NAMES: [&str; 8] =
    ["margin", "turnover", "losses", "suppliers", "vat_sales", "vat_purchases", "on_the_way", "revaluations"];
pub(crate) const MARGIN_BY: [&str; 4] = ["item", "group", "store", "day"];
/// Documents that are read at once, and for one report.
const PAGE_DOCUMENTS: usize = 200;
const DOCUMENTS_MAX: usize = 200_000;
/// Lines of documents in one file for the accountant.
const EXPORTED_LINES_MAX: usize = 300_000;
/// A longer report is refused, since a cut one would have wrong totals.
const ROWS_MAX: usize = 1_000_000;

/// How stock is valued; also the name of its column.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::Display, strum::EnumString, strum::VariantArray)]
#[strum(serialize_all = "snake_case")]
pub(crate) enum CostMethod {
    #[default]
    Average,
    Fifo,
}

impl CostMethod {
    pub(crate) fn of(self, value: StockValue) -> Money {
        if self == CostMethod::Average { value.average } else { value.fifo }
    }
}

pub(crate) struct StockPeriod<'a> {
    pub(crate) db: &'a DatabaseConnection,
    /// `None`: the whole chain.
    pub(crate) stores: Option<Vec<String>>,
    pub(crate) from: NaiveDate,
    pub(crate) to: NaiveDate,
    pub(crate) method: CostMethod,
}

/// The label is an item, a group, a store or a day.
#[derive(FromQueryResult)]
struct MarginRow {
    label: String,
    sold: i64,
    revenue: i64,
    cost: i64,
}

#[derive(FromQueryResult)]
struct TurnoverRow {
    store: String,
    opening: i64,
    delivered: i64,
    transferred_in: i64,
    transferred_out: i64,
    produced: i64,
    cost_of_sales: i64,
    written_off: i64,
    stocktakes: i64,
}

impl TurnoverRow {
    /// Returns the changes of value in the order of the report's columns.
    fn changes(&self) -> [i64; 7] {
        [
            self.delivered,
            self.transferred_in,
            self.transferred_out,
            self.produced,
            self.cost_of_sales,
            self.written_off,
            self.stocktakes,
        ]
    }
}

#[derive(FromQueryResult)]
struct LossRow {
    item: String,
    reason: String,
    quantity: i64,
    value: i64,
}

#[derive(FromQueryResult)]
struct RevaluationRow {
    item: String,
    day: NaiveDate,
    store: String,
    cause: String,
    number: String,
    movements: i64,
    value_change: i64,
}

impl StockPeriod<'_> {
    fn filter(&self) -> SqlFilter {
        let mut filter = in_stores(self.stores.as_deref());
        filter.and("day >= ?", self.from);
        filter.and("day <= ?", self.to);
        filter
    }

    pub(crate) async fn report(&self, name: &str, by: &str) -> Result<ReportTable, StockError> {
        Ok(match name {
            "turnover" => self.turnover().await?,
            "losses" => self.losses().await?,
            "suppliers" => self.suppliers().await?,
            "vat_sales" => self.vat_sales().await?,
            "vat_purchases" => self.vat_purchases().await?,
            "on_the_way" => self.on_the_way().await?,
            "revaluations" => self.revaluations().await?,
            _ => self.margin(by).await?,
        })
    }

    async fn margin(&self, by: &str) -> Result<ReportTable, DbErr> {
        const SOLD: &str = "CASE WHEN about = '' THEN item ELSE about END";
        let (by, key) = match by {
            "store" => ("store", "store".to_owned()),
            "day" => ("day", "CAST(day AS TEXT)".to_owned()),
            "group" => ("group", format!("COALESCE((SELECT item_group FROM stock_item WHERE code = {SOLD}), '')")),
            _ => ("item", SOLD.to_owned()),
        };
        let SqlFilter { sql: filter, values } = self.filter();
        let cost = sum(&format!("-{}", self.method));
        let sold = sum("sold");
        let revenue = sum("revenue");
        let text = format!(
            "SELECT {key} AS label, {sold} AS sold, {revenue} AS revenue, {cost} AS cost FROM stock_day \
             WHERE {filter} AND kind IN ('sale', 'return', 'shortfall') \
             GROUP BY 1 HAVING {sold} <> 0 OR {revenue} <> 0 OR {cost} <> 0"
        );
        let mut found: Vec<MarginRow> = db::sql(text, values).fetch_rows(self.db).await?;
        found.sort_by_cached_key(|row| (if by == "day" { 0 } else { row.cost - row.revenue }, row.label.clone()));
        let mut rows = ReportBuilder::new(&found).text(by, |row| &row.label);
        if by == "item" {
            let names = NamesByCode::of(self.db, found.iter().map(|row| row.label.as_str()).collect()).await?;
            rows = rows
                .text("name", |row| names.get(&row.label))
                .quantity("sold", |row| Quantity::from_thousandths(row.sold));
        }
        let rows = rows.money("revenue", |row| row.revenue).summed().money("cost", |row| row.cost).summed();
        Ok(rows
            .money("margin", |row| row.revenue - row.cost)
            .summed()
            .quantity("margin_percent", |row| percent(row.revenue - row.cost, row.revenue))
            .table())
    }

    /// Each store's value from the start of the period to its end.
    async fn turnover(&self) -> Result<ReportTable, DbErr> {
        const COLUMNS: [(&str, &str); 7] = [
            ("delivered", "'delivery', 'supplier_return'"),
            ("transferred_in", "'arrival'"),
            ("transferred_out", "'dispatch'"),
            ("produced", "'production', 'ingredient'"),
            ("cost_of_sales", "'sale', 'return', 'shortfall'"),
            ("written_off", "'write_off'"),
            ("stocktakes", "'count'"),
        ];
        let method = self.method;
        let mut filter = in_stores(self.stores.as_deref());
        let from = filter.bind(self.from);
        let to = filter.bind(self.to);
        let sums = COLUMNS.map(|(name, kinds)| {
            let total = sum(&format!("CASE WHEN day <= {to} AND kind IN ({kinds}) THEN d.{method} END"));
            format!("{total} AS {name}")
        });
        let text = format!(
            "SELECT s.store AS store, MAX(s.{method}) - {} AS opening, {} \
             FROM (SELECT store, {method} FROM stock_store WHERE {}) s \
             LEFT JOIN stock_day d ON d.store = s.store AND day >= {from} GROUP BY s.store ORDER BY s.store",
            sum(&format!("d.{method}")),
            sums.join(", "),
            filter.sql,
        );
        let found: Vec<TurnoverRow> = db::sql(text, filter.values).fetch_rows(self.db).await?;
        let mut rows = ReportBuilder::new(found)
            .text("store", |row| row.store.clone())
            .money("opening", |row| row.opening)
            .summed();
        for (nth, (name, _)) in COLUMNS.into_iter().enumerate() {
            rows = rows.money(name, |row| row.changes()[nth]).summed();
        }
        Ok(rows.money("closing", |row| row.opening + row.changes().iter().sum::<i64>()).summed().table())
    }

    async fn losses(&self) -> Result<ReportTable, DbErr> {
        let SqlFilter { sql: filter, values } = self.filter();
        let quantity = sum("quantity");
        let value = sum(&self.method.to_string());
        let text = format!(
            "SELECT item, CASE WHEN kind = 'count' THEN kind ELSE about END AS reason, {quantity} AS quantity, \
             {value} AS value FROM stock_day WHERE {filter} AND kind IN ('write_off', 'count') \
             GROUP BY 1, 2 HAVING {quantity} <> 0 OR {value} <> 0 ORDER BY 4, 1, 2"
        );
        let found: Vec<LossRow> = db::sql(text, values).fetch_rows(self.db).await?;
        let names = NamesByCode::of(self.db, found.iter().map(|row| row.item.as_str()).collect()).await?;
        let rows = ReportBuilder::new(&found)
            .text("item", |row| &row.item)
            .text("name", |row| names.get(&row.item))
            .word("reason", |row| &row.reason);
        Ok(rows
            .quantity("quantity", |row| Quantity::from_thousandths(row.quantity))
            .money("value", |row| row.value)
            .summed()
            .table())
    }

    /// Passes on the period's posted documents of these kinds, a page at a time.
    async fn each_document(
        &self,
        kinds: &str,
        mut see: impl FnMut(StockDocument) -> Result<(), StockError>,
    ) -> Result<(), StockError> {
        let SqlFilter { sql: filter, values } = self.filter();
        let text = format!(
            "SELECT id FROM stock_document WHERE {filter} AND state = 'posted' AND kind IN ({kinds}) ORDER BY day, id"
        );
        let ids: Vec<i64> = db::sql(text, values).fetch_column(self.db).await?;
        check_count("documents", ids.len(), DOCUMENTS_MAX)?;
        for some in ids.chunks(PAGE_DOCUMENTS) {
            documents::queries::by_ids(self.db, some).await?.into_iter().try_for_each(&mut see)?;
        }
        Ok(())
    }

    async fn suppliers(&self) -> Result<ReportTable, StockError> {
        #[derive(Default)]
        struct Record {
            deliveries: i64,
            differing: i64,
            expected: Quantity,
            missing: Quantity,
            damaged: Quantity,
            bought: Money,
            returned: Money,
        }
        let mut all = BTreeMap::<String, Record>::new();
        let add = |document: StockDocument| {
            let it = all.entry(document.party.clone()).or_default();
            if document.kind == StockDocumentKind::SupplierReturn {
                it.returned += document.amount();
                return Ok(());
            }
            (it.deliveries, it.bought) = (it.deliveries + 1, it.bought + document.amount());
            it.differing += i64::from(document.lines.iter().any(DocumentLine::differs));
            for line in &document.lines {
                let expected = line.expected.unwrap_or(line.quantity);
                (it.expected, it.damaged) = (it.expected + expected, it.damaged + line.damaged);
                it.missing = it.missing + (expected - line.quantity).max(Quantity::ZERO);
            }
            Ok(())
        };
        self.each_document("'delivery', 'supplier_return'", add).await?;
        let suppliers = setup::suppliers(self.db).await?;
        let filled =
            |it: &Record| percent((it.expected - it.missing - it.damaged).thousandths(), it.expected.thousandths());
        let rows = ReportBuilder::new(all).text("supplier", |it| suppliers.get(&it.0).map_or("", |known| &known.name));
        let rows =
            rows.count("deliveries", |it| it.1.deliveries).summed().count("differing", |it| it.1.differing).summed();
        let rows = rows.quantity("expected", |it| it.1.expected).quantity("missing", |it| it.1.missing);
        let rows = rows.quantity("damaged", |it| it.1.damaged).quantity("fill_percent", |it| filled(&it.1));
        Ok(rows
            .money("bought", |it| it.1.bought.minor())
            .summed()
            .money("returned", |it| it.1.returned.minor())
            .summed()
            .table())
    }

    async fn vat_sales(&self) -> Result<ReportTable, StockError> {
        let closed = closing::closed(self.db).await?;
        // Stores that keep no stock pay VAT too.
        let found =
            vat_book::entries(self.db, closed, self.from..=self.to, self.stores.as_deref(), ROWS_MAX + 1).await?;
        check_count("lines", found.len(), ROWS_MAX)?;
        let rows = ReportBuilder::new(&found).text("day", |entry| entry.day).text("store", |entry| &entry.store);
        let rows = rows.word("entry", |entry| if entry.is_late { "late_receipts" } else { "receipts" });
        Ok(vat_columns(rows, |entry| (VatRate::from_number(entry.rate), entry.gross - entry.vat, entry.vat)))
    }

    async fn vat_purchases(&self) -> Result<ReportTable, StockError> {
        let suppliers = setup::suppliers(self.db).await?;
        let mut all = Vec::new();
        let add = |mut document: StockDocument| {
            let mut rates = BTreeMap::<VatRate, [i64; 2]>::new();
            let sign = if document.kind == StockDocumentKind::Delivery { 1 } else { -1 };
            for line in std::mem::take(&mut document.lines) {
                let [net, vat] = rates.entry(line.vat.unwrap_or(VatRate::None)).or_default();
                (*net, *vat) = (*net + sign * line.amount().minor(), *vat + sign * line.vat_amount().minor());
            }
            all.extend(rates.into_iter().map(|(rate, [net, vat])| (document.clone(), (rate, net, vat))));
            Ok(())
        };
        self.each_document("'delivery', 'supplier_return'", add).await?;
        let supplier = |document: &StockDocument| suppliers.get(&document.party).cloned().unwrap_or_default();
        let rows = ReportBuilder::new(&all).text("day", |it| it.0.at.unwrap_or_default().date_naive());
        let rows = rows.word("entry", |it| domain::word::word_of(&it.0.kind)).text("number", |it| number(&it.0));
        let rows = rows.text("reference", |it| &it.0.reference).text("supplier", |it| supplier(&it.0).name);
        Ok(vat_columns(rows.text("tax_number", |it| supplier(&it.0).tax_number), |it| it.1))
    }

    /// What has been sent and has not arrived, now.
    async fn on_the_way(&self) -> Result<ReportTable, DbErr> {
        let mut all = Vec::new();
        for transfer in documents::queries::open_transfers(self.db).await? {
            if self
                .stores
                .as_ref()
                .is_some_and(|stores| !stores.contains(&transfer.store) && !stores.contains(&transfer.party))
            {
                continue;
            }
            let arrivals = documents::answers(self.db, transfer.id).await?;
            let mut values = BTreeMap::<String, StockValue>::new();
            for id in arrivals.iter().map(|document| document.id).chain([transfer.id]) {
                let rows = ledger::of_document(self.db, id).await?.into_iter();
                for row in rows.filter(|row| row.movement.kind != domain::stock::MovementType::WriteOff) {
                    let value = values.entry(row.movement.item).or_default();
                    *value = *value - row.effect.value;
                }
            }
            let heading = StockDocument { lines: Vec::new(), ..transfer.clone() };
            let lines = transfer.outstanding(&arrivals).into_iter();
            all.extend(lines.map(|line| (heading.clone(), values.remove(&line.item).unwrap_or_default(), line)));
        }
        let names = NamesByCode::of(self.db, all.iter().map(|it| it.2.item.as_str()).collect()).await?;
        let rows = ReportBuilder::new(&all).text("item", |it| &it.2.item).text("name", |it| names.get(&it.2.item));
        let rows = rows.text("number", |it| number(&it.0)).text("day", |it| it.0.at.unwrap_or_default().date_naive());
        let rows = rows.text("to_store", |it| &it.0.party).quantity("quantity", |it| it.2.quantity);
        Ok(rows.money("value", |it| self.method.of(it.1).minor()).summed().table())
    }

    async fn revaluations(&self) -> Result<ReportTable, StockError> {
        revaluations(self.db, self.method, self.filter()).await
    }

    /// The period's documents that change the value of stock. Goods that leave have their cost by the method.
    pub(crate) async fn for_accountant(&self) -> Result<Vec<ExchangedStockDocument>, StockError> {
        let mut found = Vec::new();
        let mut lines = 0;
        let mut all = Vec::new();
        let add = |document: StockDocument| {
            lines += document.lines.len();
            found.push(document);
            Ok(check_count("lines", lines, EXPORTED_LINES_MAX)?)
        };
        self.each_document(
            "'delivery', 'supplier_return', 'count', 'write_off', 'transfer', 'arrival', 'production'",
            add,
        )
        .await?;
        let suppliers = setup::suppliers(self.db).await?;
        for document in found {
            let items =
                catalogue::items(self.db, document.lines.iter().map(|line| line.item.as_str()).collect()).await?;
            let effects = line_effects(self.db, &document).await?;
            let line = |(line, LineEffect { quantity, value }): (&DocumentLine, LineEffect)| {
                let (name, unit) = items
                    .get(&line.item)
                    .map_or((line.item.clone(), Default::default()), |item| (item.name.clone(), item.unit));
                match document.kind {
                    StockDocumentKind::Count => (name, unit, quantity, self.method.of(value)),
                    kind if kind.has_supplier() => (name, unit, line.accepted(), line.amount()),
                    _ => (name, unit, line.quantity, self.method.of(value).abs()),
                }
            };
            let lines = document.lines.iter().zip(effects).map(line).collect();
            let supplier =
                suppliers.get(&document.party).filter(|_| document.kind.has_supplier()).cloned().unwrap_or_default();
            all.push(ExchangedStockDocument {
                document,
                supplier_name: supplier.name,
                tax_number: supplier.tax_number,
                lines,
            });
        }
        Ok(all)
    }
}

fn vat_columns<T>(rows: ReportBuilder<T>, of: impl Fn(&T) -> (VatRate, i64, i64)) -> ReportTable {
    let rows =
        rows.text("vat_rate", |it| of(it).0).money("net", |it| of(it).1).summed().money("vat", |it| of(it).2).summed();
    rows.money("gross", |it| of(it).1 + of(it).2).summed().table()
}

/// As people say it: "S1-12". Empty for a draft.
pub(crate) fn number(document: &StockDocument) -> String {
    if document.number == 0 { String::new() } else { format!("{}-{}", document.store, document.number) }
}

#[derive(Clone, Copy, Default)]
pub(crate) struct LineEffect {
    pub(crate) quantity: Quantity,
    pub(crate) value: StockValue,
}

/// Returns what each line of a posted document did to its own item.
pub(crate) async fn line_effects(db: &DatabaseConnection, document: &StockDocument) -> Result<Vec<LineEffect>, DbErr> {
    let mut effects = vec![Default::default(); document.lines.len()];
    for row in ledger::of_document(db, document.id).await? {
        let nth = row.movement.key.line / PER_LINE - 1;
        let part = row.movement.key.line % PER_LINE;
        let is_own = if document.kind == StockDocumentKind::Production { part == PER_LINE - 1 } else { part == 0 };
        let effect = usize::try_from(nth).ok().filter(|_| is_own).and_then(|nth| effects.get_mut(nth));
        if let Some(effect) = effect {
            *effect = LineEffect { quantity: row.effect.quantity, value: row.effect.value };
        }
    }
    Ok(effects)
}

pub(crate) async fn revaluations_by(
    db: &dyn Executor,
    method: CostMethod,
    document: i64,
) -> Result<ReportTable, StockError> {
    // The partial index needs the first condition.
    let filter = SqlFilter { sql: "document > 0 AND document = $1".to_owned(), values: values![document] };
    revaluations(db, method, filter).await
}

/// Lists what late documents and receipts changed in the movements after them.
async fn revaluations(db: &dyn Executor, method: CostMethod, filter: SqlFilter) -> Result<ReportTable, StockError> {
    let text = format!(
        "SELECT r.item AS item, r.day AS day, r.store AS store, COALESCE(d.kind, 'late_receipts') AS cause, \
         COALESCE(d.store || '-' || CAST(d.number AS TEXT), '') AS number, r.movements AS movements, \
         r.{method} AS value_change FROM (SELECT * FROM stock_revaluation WHERE {}) r \
         LEFT JOIN stock_document d ON d.id = r.document ORDER BY r.day DESC, r.store, r.item LIMIT {ROWS_MAX} + 1",
        filter.sql
    );
    let found: Vec<RevaluationRow> = db::sql(text, filter.values).fetch_rows(db).await?;
    check_count("lines", found.len(), ROWS_MAX)?;
    let rows = ReportBuilder::new(&found)
        .text("item", |row| &row.item)
        .text("day", |row| row.day)
        .text("store", |row| &row.store);
    let rows = rows
        .word("cause", |row| &row.cause)
        .text("number", |row| &row.number)
        .count("movements", |row| row.movements)
        .summed();
    Ok(rows
        .column(ReportColumn::money("value_change"), |row| ReportCell::Money(Money::from_minor(row.value_change)))
        .summed()
        .table())
}
