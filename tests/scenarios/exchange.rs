//! Split refunds, exchanges and corrected tenders, as the head office counts them.

use backoffice::reports::REPORTS;
use sandbox::{check, check_and};
use web::report::ReportArguments;
use web::report::render;

#[test]
fn the_head_office_agrees_after_split_refunds_an_exchange_and_a_correction() {
    check_and(
        r#"
{"do":"open_shift","till":2,"operator":"2","pin":"2222","float":"5000.00"}
{"do":"sell","till":1,"code":"COFFEE","quantity":"3"}
{"do":"pay","tender":"card","amount":"400.00"}
{"do":"pay","id":"sold","tender":"cash","amount":"700.00"}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"card","expect":{"receipt.tenders.0.tender":"card"}}
{"do":"settle"}
{"do":"plan_return","till":2,"of":"@sold","expect":{"refund.0.amount":"51.00","refund.1.amount":"647.00"}}
{"do":"exchange","of":"@sold","lines":[{"line":1,"quantity":"1"}]}
{"do":"sell","code":"CHOC","quantity":"3"}
{"do":"pay","tender":"cash","amount":"20.00","expect":{"receipt.change":"9.03","returned.total":"349.00"}}
{"do":"sell","code":"CHOC"}
{"do":"pay","tender":"cash","amount":"119.99"}
{"do":"correct_tender","tender":"card","expect":{"receipt.tenders.0.tender":"card","returned.tenders.0.tender":"cash"}}
{"do":"close_shift","counted":"5010.97","expect":{"over_short":"0.00"}}
{"do":"close_shift","till":1,"counted":"5647.00","expect":{"over_short":"0.00"}}
{"do":"settle"}
"#,
        async |chain| {
            let database = chain.hq().expect("a head office").database().reader.clone();
            let rows = async |name: &str, by: Option<&str>| {
                let arguments = ReportArguments { by: by.map(str::to_owned), ..ReportArguments::default() };
                let table = REPORTS.find(name).expect("a report").run(&database, &arguments).await.expect("rows");
                render::json(&table).as_array().expect("rows").clone()
            };
            let sales = rows("sales", Some("tender")).await;
            for (tender, net) in [("card", "170.99"), ("cash", "657.97"), ("exchange", "0.00")] {
                assert!(sales.iter().any(|row| row["tender"] == tender && row["net"] == net), "{sales:?}");
            }
            let checks = rows("reconcile", None).await;
            assert!(!checks.is_empty() && checks.iter().all(|row| row.to_string().contains("\"ok\"")), "{checks:?}");
            assert!(backoffice::incidents::newest(&database, None, 10).await.expect("incidents").is_empty());
        },
    );
}

#[test]
fn a_waiting_return_is_refused_once_another_till_has_taken_the_goods() {
    check(
        r#"
{"do":"sell","code":"PASTE"}
{"do":"pay","id":"sold","tender":"card","amount":"100.00"}
{"do":"settle"}
{"do":"device","device":"terminal","fault":"declined"}
{"do":"return","of":"@sold","lines":[],"tender":"card","expect":{"ok":false,"error.code":"terminal"}}
{"do":"device","device":"terminal","fault":"none"}
{"do":"open_shift","till":2,"operator":"9","pin":"9999","float":"5000.00"}
{"do":"return","of":"@sold","lines":[],"tender":"cash"}
{"do":"settle"}
{"do":"return","till":1,"of":"@sold","lines":[],"tender":"card","expect":{"ok":false,"error.code":"return_too_much"}}
{"do":"pay","tender":"card","amount":"100.00","expect":{"ok":false,"error.code":"return_too_much"}}
{"do":"cancel","approver":"9"}
"#,
    );
}
