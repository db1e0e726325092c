//! The transit database, as a back-office sees it.

use exchange::batch::ExportBatch;
use messages::v1::document::Document;
use messages::v1::exchange::{ImportRecord, ItemChange};
use sea_orm::{ConnectionTrait, DatabaseConnection, Statement};
use serde_json::json;
use tempfile::TempDir;

use crate::office::ExchangeRig;
use crate::trade::{self, Sums, minor};

struct BackOffice {
    office: ExchangeRig,
    url: String,
    database: DatabaseConnection,
    _folder: TempDir,
}

impl BackOffice {
    async fn new() -> BackOffice {
        let folder = tempfile::tempdir().expect("a folder");
        let postgres = db::scratch::empty_address(folder.path(), "transit").await;
        let url = postgres.unwrap_or_else(|| format!("sqlite:{}/transit.db", folder.path().display()));
        let office = ExchangeRig::new(json!({"format": "transit", "from": url, "to": url})).await;
        office.partner.receive().await.expect("the tables");
        BackOffice {
            database: sea_orm::Database::connect(&url).await.expect("connected"),
            office,
            url,
            _folder: folder,
        }
    }

    async fn run(&self, sql: &str) {
        self.database.execute_unprepared(sql).await.expect(sql);
    }

    async fn select(&self, column: &str, from: &str) -> Vec<String> {
        let sql = format!("SELECT CAST({column} AS TEXT) FROM {from}");
        let rows =
            self.database.query_all_raw(Statement::from_string(self.database.get_database_backend(), &sql)).await;
        rows.expect(&sql).iter().map(|row| row.try_get_by_index(0).expect("a text")).collect()
    }

    async fn deliver(&self, documents: &[Document]) -> anyhow::Result<String> {
        let partner = &self.office.partner;
        let batch = ExportBatch::of("sales", documents.to_vec())?;
        partner.format.deliver(partner, &self.url, &batch).await
    }

    /// Run `sql`, let OpenStore look, and return the states of all packages.
    async fn signal(&self, sql: &str) -> Vec<String> {
        self.run(sql).await;
        self.office.partner.receive().await.expect("a round");
        self.select("state", "in_packages ORDER BY id").await
    }
}

pub(crate) async fn round_trip(documents: &[Document]) -> Vec<Sums> {
    let back = BackOffice::new().await;
    back.office.record(documents).await;
    back.office.partner.send().await.expect("sent");
    let mut all = Vec::new();
    for receipt in back.select("receipt", "out_receipts WHERE processed = 0").await {
        let sum = async |column: &str, table: &str| -> i64 {
            back.select(column, &format!("out_{table} WHERE receipt = '{receipt}'"))
                .await
                .iter()
                .map(|cell| minor(cell))
                .sum()
        };
        let total = sum("amount", "lines").await;
        let vat = sum("vat", "lines").await;
        let discount = sum("discount", "lines").await;
        assert_eq!(total, sum("total", "receipts").await);
        all.push(Sums { total, vat, discount, paid: sum("amount", "payments").await });
    }
    all
}

#[actix::test]
async fn a_batch_is_written_whole_and_once() {
    let back = BackOffice::new().await;
    let documents = trade::documents();
    back.run("ALTER TABLE out_shifts RENAME TO away").await;
    assert!(back.deliver(&documents).await.is_err());
    assert_eq!(back.select("count(*)", "out_receipts").await, ["0"]);

    back.run("ALTER TABLE away RENAME TO out_shifts").await;
    back.deliver(&documents).await.expect("delivered");
    for (table, count) in [("out_receipts", "50"), ("out_cash", "9"), ("out_shifts", "3")] {
        assert_eq!(back.select("count(*)", table).await, [count]);
    }
    assert_eq!(back.select("name", "out_lines WHERE code = '00042' LIMIT 1").await, ["Сир м'який, ґатунок №1"]);

    back.run("UPDATE out_receipts SET processed = 1; DELETE FROM out_cash").await;
    back.deliver(&documents).await.expect("repeated as after a crash");
    assert_eq!(back.select("count(*)", "out_cash").await, ["0"]);
    let answer = back.deliver(&documents[1..]).await.expect("sent again in another batch");
    assert_eq!(answer, "new rows: receipts 0, lines 0, payments 0, cash 9, shifts 0");
    assert_eq!(back.select("count(*)", "out_receipts WHERE processed = 1").await, ["50"]);
}

#[actix::test]
async fn a_package_waits_for_its_signal_and_gets_an_answer() {
    let back = BackOffice::new().await;
    back.signal("INSERT INTO in_items (package, code, price, group_name) VALUES (7, '007', 1.799, 'Fuel')").await;
    back.signal("INSERT INTO in_items (package, code, price) VALUES (7, '008', 'dear')").await;
    assert_eq!(back.office.imported(), []);

    let states = back.signal("INSERT INTO in_packages (id, kind) VALUES (6, 'all_items'), (7, 'all_items')").await;
    assert_eq!(states, ["failed", "done"], "an empty package must not empty the catalogue");
    let fuel = ItemChange { price: "1.799".parse().ok(), group: Some("Fuel".into()), ..ItemChange::of("007") };
    let expected = [ImportRecord::ReplaceItems, fuel.into(), ItemChange::of("008").into()];
    assert_eq!(back.office.imported(), expected);
    let problems = "in_problems JOIN in_items ON row_id = id WHERE reason LIKE '%dear%'";
    assert_eq!(back.select("code", problems).await, ["008"]);

    // As after a crash between the import and the answer.
    let crash = "UPDATE in_packages SET state = 'working' WHERE id = 7; DELETE FROM in_problems";
    assert_eq!(back.signal(crash).await, ["failed", "done"]);
    assert_eq!(back.office.imported(), expected);
    assert_eq!(back.select("code", problems).await, ["008"]);

    back.run("INSERT INTO in_customers (package, cards) VALUES (6, '0071')").await;
    assert_eq!(
        back.signal("UPDATE in_packages SET state = 'ready', kind = 'customers' WHERE id = 6").await,
        ["done"; 2]
    );
    assert!(matches!(&back.office.imported()[3..], [ImportRecord::Customer(customer)] if customer.cards == ["0071"]));
}

#[actix::test]
async fn a_table_without_some_of_the_fiscal_columns_is_still_read() {
    let back = BackOffice::new().await;
    for column in ["service", "excise", "excise_stamp"] {
        back.run(&format!("ALTER TABLE in_items DROP COLUMN {column}")).await;
    }
    back.run("INSERT INTO in_items (package, code, customs_code) VALUES (1, 'A', '2204')").await;
    assert_eq!(back.signal("INSERT INTO in_packages (id) VALUES (1)").await, ["done"]);
    let wine = ItemChange { customs_code: Some("2204".into()), ..ItemChange::of("A") };
    assert_eq!(back.office.imported(), [wine.into()]);
}
