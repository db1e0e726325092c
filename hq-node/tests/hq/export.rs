//! `exchange export` only reads, as the reports do.

use std::process::Command;

use sea_orm::ConnectionTrait;

const SALE: &str = "<POSLog><Transaction><BusinessUnit><UnitID>1</UnitID></BusinessUnit>\
    <WorkstationID>1</WorkstationID><SequenceNumber>1</SequenceNumber><RetailTransaction>\
    <LineItem><Sale><ItemID>tea</ItemID><ExtendedAmount>6</ExtendedAmount><Quantity>1</Quantity></Sale></LineItem>\
    <LineItem><Tender TenderType='Cash'><Amount>6</Amount></Tender></LineItem></RetailTransaction>\
    <EndDateTime>2026-03-14T10:00:00+03:00</EndDateTime></Transaction></POSLog>";
const DOWNGRADE: &str = "DROP TABLE exchange_partner; DROP TABLE exchange_entry; DROP TABLE exchange_cursor; \
    DELETE FROM seaql_migrations WHERE version = 'm20261225_exchange'";

#[test]
fn a_database_from_before_the_exchange_is_exported_and_not_upgraded() {
    let folder = tempfile::tempdir().unwrap();
    let exchange = |arguments: &str| {
        let mut command = Command::new(sandbox::program::binary("hq-node"));
        command.current_dir(&folder).args(["exchange", "--data", "."]).args(arguments.split(' '));
        let output = command.output().unwrap();
        String::from_utf8([output.stdout, output.stderr].concat()).unwrap()
    };
    std::fs::write(folder.path().join("sale.xml"), SALE).unwrap();
    exchange("import sale.xml --format poslog");
    runtime::system::run(async {
        let address = format!("sqlite://{}", folder.path().join("hq.sqlite").display());
        let database = sea_orm::Database::connect(address).await.unwrap();
        database.execute_unprepared(DOWNGRADE).await.unwrap();
        database.close().await.unwrap();
    });
    let exported = exchange("export --format poslog --foreign --from 2026-03-14");
    assert!(exported.contains("<ItemID>tea</ItemID>"), "{exported}");
    assert!(exchange("status").contains("earlier version"));
}
