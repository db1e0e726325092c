//! Receipts of other systems' tills.

use backoffice::reports;
use domain::ids::ReceiptId;
use expect_test::expect;
use harness::receipt::bread_sale;
use messages::v1::exchange::{ForeignReceipt, ImportRecord};
use messages::v1::receipt::Receipt;
use sea_orm::ConnectionTrait;
use uuid::Uuid;
use web::report::ReportArguments;

use super::with_intake;

/// All have the number 1, as on tills that start again every shift.
fn receipt(id: u128, workstation: &str, total: &str, change: impl FnOnce(&mut ForeignReceipt)) -> ImportRecord {
    let sale = bread_sale("S1", 1, "2019-03-01T10:00:00+03:00".parse().unwrap(), total);
    let receipt = Receipt { uid: ReceiptId(Uuid::from_u128(id)), shift: 0, ..sale };
    let mut foreign = ForeignReceipt { workstation: workstation.into(), cancelled: false, receipt };
    change(&mut foreign);
    ImportRecord::Receipt(Box::new(foreign))
}

#[test]
fn foreign_receipts_are_booked_once_and_apart_from_our_tills() {
    with_intake(async |intake| {
        let own = "INSERT INTO till_state (store, till, last_sequence, last_receipt_ms, last_total, shift, shift_open) \
                   VALUES ('S1', 1, 0, 0, 0, 1, TRUE)";
        let database = intake.node.database();
        database.writer.execute_unprepared(own).await.unwrap();
        let records = [
            receipt(1, "1", "10", |_| ()),
            receipt(2, "Kiosk", "20", |_| ()),
            receipt(3, "1", "40", |foreign| foreign.cancelled = true),
            receipt(1, "1", "10", |_| ()),
            receipt(1, "1", "11", |_| ()),
            receipt(4, "1", "80", |foreign| foreign.receipt.tenders.clear()),
            receipt(5, "1", "80", |foreign| foreign.receipt.lines[0].name.push('\0')),
            receipt(Uuid::now_v7().as_u128(), "1", "80", |_| ()),
        ];
        expect![[r#"
            line 5: the receipt was skipped: it is already booked with a total of 10.00
            line 6: the receipt was skipped: its tenders less the change make 0.00, its total says 80.00
            line 7: the receipt was skipped: a text has a null character, or a code has more than 512 bytes
            line 8: the receipt was skipped: till 1 of S1 is ours, and sends its receipts itself
            receipts: 3 new, 1 unchanged, 4 skipped"#]]
        .assert_eq(&intake.take(&records).await);
        assert_eq!(
            intake.take(&[records[0].clone(), receipt(6, "01", "5", |_| ())]).await,
            "receipts: 1 new, 1 unchanged"
        );
        let arguments = ReportArguments { by: Some("till".into()), ..ReportArguments::default() };
        let table = reports::REPORTS.find("sales").unwrap().run(&database.reader, &arguments).await.unwrap();
        let rows = table.rows.iter().map(|row| row.iter().map(ToString::to_string).collect::<Vec<_>>().join(" "));
        expect![[r#"
            S1/1000001 2 15.00 0.00 15.00 0.00 2 15.00 0.00 0.00 15.00 0.00
            S1/2742579 1 20.00 0.00 20.00 0.00 1 20.00 0.00 0.00 20.00 0.00"#]]
        .assert_eq(&rows.collect::<Vec<_>>().join("\n"));
        let tills = backoffice::tills::states(&database.reader).await.unwrap();
        assert_eq!(tills.iter().map(|till| till.last_sequence).collect::<Vec<_>>(), [0, 3, 1]);
    });
}
