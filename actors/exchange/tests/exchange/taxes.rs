//! Named taxes in POSLog, which has an element for each.

use messages::v1::exchange::ImportRecord;
use serde_json::json;

use crate::{dom, office, trade};

#[test]
fn poslog_states_each_tax_and_the_exemption_and_reads_the_taxes_back() {
    let file = office::write("poslog", json!({}), &trade::documents_with_named_taxes());
    let log = dom::parse(&file);
    let stated = log.descendants("Tax").into_iter().map(|tax| {
        let paths = ["TaxAuthority", "TaxableAmount", "Amount", "Percent", "TaxExemption/CustomerExemptionID"];
        let texts = paths.into_iter().filter_map(|path| Some(tax.child(path)?.text.as_str()));
        tax.attribute("TaxType").into_iter().chain(texts).collect::<Vec<_>>().join(" ")
    });
    let charged = ["GST GST 100.00 5.00 5", "Sales QST 100.00 9.98 9.975"];
    let exempt = ["GST GST 0.00 Band <12>", "Sales QST 0.00 Band <12>"];
    assert_eq!(stated.collect::<Vec<_>>(), [charged, charged, exempt].concat());

    let read = office::read("poslog", json!({}), &file).unwrap().records.into_iter().map(|record| {
        let ImportRecord::Receipt(foreign) = record else { panic!("{record:?}") };
        let taxes = foreign.receipt.tax_summary().taxes.into_iter().map(|tax| format!(", {} {}", tax.name, tax.amount));
        format!("{}{}", foreign.receipt.total, taxes.collect::<String>())
    });
    assert_eq!(read.collect::<Vec<_>>(), ["114.98, GST 5.00, QST 9.98", "114.98, GST 5.00, QST 9.98", "100.00"]);
}
