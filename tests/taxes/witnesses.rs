//! Taxes that other people have worked out, sold through a till. Only their numbers are taken.

use serde_json::{Value, json};

use super::check;

const QUEBEC: &str = "Revenu Québec, \"Calculating the Taxes\"";
const HMRC: &str = "HMRC, \"Calculating VAT for VAT-inclusive and VAT-exclusive prices\"";
const NEW_YORK: &str = "New York, 20 NYCRR 526.5";
const ODOO_COMPUTATION: &str = "Odoo, addons/account/tests/test_taxes_computation.py";
const ODOO_TOTALS: &str = "Odoo, addons/account/tests/test_taxes_tax_totals_summary.py, without its compound third tax";
const ODOO_TAX: &str = "Odoo, addons/account/tests/test_tax.py";
const ERPNEXT: &str = "ERPNext, test_pos_invoice.py";

struct Case {
    source: &'static str,
    /// The settings `price_vat` and `vat_rounding`.
    rules: [&'static str; 2],
    /// The quantity and the price of each line.
    lines: &'static [[&'static str; 2]],
    discount: Option<&'static str>,
    /// The rate and the amount of each tax.
    taxes: &'static [[&'static str; 2]],
    base: &'static str,
    total: &'static str,
}

const fn case(
    source: &'static str,
    rules: [&'static str; 2],
    lines: &'static [[&'static str; 2]],
    taxes: &'static [[&'static str; 2]],
    [base, total]: [&'static str; 2],
) -> Case {
    Case { source, rules, lines, discount: None, taxes, base, total }
}

const ADDED_BY_LINE: [&str; 2] = ["added", "line"];
const ADDED_BY_TAX: [&str; 2] = ["added", "group"];
const ADDED_COMBINED: [&str; 2] = ["added", "combined"];
const INCLUDED_BY_LINE: [&str; 2] = ["included", "line"];
const INCLUDED_COMBINED: [&str; 2] = ["included", "combined"];

const GST_AND_QST: &[[&str; 2]] = &[["5", "5.00"], ["9.975", "9.98"]];
const FIVE_LINES: &[[&str; 2]] = &[["84", "4.60"], ["54", "4.60"], ["288", "4.60"], ["144", "4.60"], ["430", "4.60"]];

const AGREEING: [Case; 20] = [
    case(QUEBEC, ADDED_BY_TAX, &[["1", "100.00"]], GST_AND_QST, ["100.00", "114.98"]),
    case(QUEBEC, ADDED_COMBINED, &[["1", "100.00"]], GST_AND_QST, ["100.00", "114.98"]),
    case(HMRC, ADDED_BY_LINE, &[["1", "100.00"]], &[["20", "20.00"]], ["100.00", "120.00"]),
    case(HMRC, ADDED_BY_LINE, &[["1", "100.00"]], &[["5", "5.00"]], ["100.00", "105.00"]),
    case(NEW_YORK, ADDED_COMBINED, &[["1", "1040.00"], ["1", "60.00"]], &[["7", "77.00"]], ["1100.00", "1177.00"]),
    case(NEW_YORK, ADDED_COMBINED, &[["1", "1000.00"]], &[["7", "70.00"]], ["1000.00", "1070.00"]),
    case(ODOO_COMPUTATION, INCLUDED_BY_LINE, &[["1", "124.40"]], &[["8", "9.21"], ["0", "0.00"]], ["115.19", "124.40"]),
    case(ODOO_COMPUTATION, INCLUDED_BY_LINE, &[["1", "52.50"]], &[["12", "5.63"]], ["46.87", "52.50"]),
    case(ODOO_COMPUTATION, INCLUDED_BY_LINE, &[["1", "11.90"]], &[["21", "2.07"]], ["9.83", "11.90"]),
    case(ODOO_COMPUTATION, INCLUDED_BY_LINE, &[["1", "2.80"]], &[["21", "0.49"]], ["2.31", "2.80"]),
    case(ODOO_COMPUTATION, ADDED_BY_TAX, &[["1", "22689.00"]], &[["19", "4310.91"]], ["22689.00", "26999.91"]),
    case(ODOO_COMPUTATION, ADDED_BY_TAX, &[["1", "9176.00"]], &[["19", "1743.44"]], ["9176.00", "10919.44"]),
    case(ODOO_TOTALS, ADDED_BY_LINE, &[["1", "15.89"]; 2], &[["6", "1.90"]; 2], ["31.78", "35.58"]),
    case(ODOO_TOTALS, ADDED_BY_TAX, &[["1", "15.89"]; 2], &[["6", "1.91"]; 2], ["31.78", "35.60"]),
    case(ODOO_TOTALS, INCLUDED_BY_LINE, &[["1", "17.79"]; 2], &[["6", "1.90"]; 2], ["31.78", "35.58"]),
    case(ODOO_TAX, INCLUDED_BY_LINE, &[["1", "7.00"]], &[["21", "1.21"]], ["5.79", "7.00"]),
    case(ODOO_TAX, INCLUDED_BY_LINE, &[["1", "110.00"]], &[["10", "10.00"]], ["100.00", "110.00"]),
    case(ERPNEXT, ADDED_BY_TAX, FIVE_LINES, &[["19", "874.00"]], ["4600.00", "5474.00"]),
    case(ERPNEXT, INCLUDED_BY_LINE, &[["100", "50.00"]], &[["14", "614.04"]], ["4385.96", "5000.00"]),
    Case {
        discount: Some("100.00"),
        ..case(ERPNEXT, INCLUDED_BY_LINE, &[["100", "50.00"]], &[["14", "601.75"]], ["4298.25", "4900.00"])
    },
];

/// These hold our amounts, where the source has others.
const DIFFERING: [Case; 3] = [
    // The tax is exactly 66.665. That test rounds the base up and has 66.66; we round the tax up, as Odoo's other file
    // does for 52.50 above.
    case(ODOO_TAX, INCLUDED_BY_LINE, &[["1", "399.99"]], &[["20", "66.67"]], ["333.32", "399.99"]),
    // The sum of the two equal taxes agrees. Odoo gives the odd cent to the second, and we give it to the first.
    case(ODOO_TAX, INCLUDED_COMBINED, &[["1", "100.00"]], &[["10", "8.34"], ["10", "8.33"]], ["83.33", "100.00"]),
    // The regulation's example has 5 cents, although 7 % of 63 cents are 4.41.
    case(NEW_YORK, ADDED_COMBINED, &[["1", "0.63"]], &[["7", "0.04"]], ["0.63", "0.67"]),
];

fn operations(case: &Case) -> Vec<Value> {
    let name = |index: usize| format!("Tax {}", index + 1);
    let taxes = case.taxes.iter().enumerate().map(|(index, [rate, _])| json!({"name": name(index), "rate": rate}));
    let class = json!({"id": "all", "name": "All goods", "taxes": Value::from_iter(taxes)});
    let rules = json!({"price_vat": case.rules[0], "vat_rounding": case.rules[1], "classes": [class]});
    let mut operations = vec![json!({"do": "settings", "section": "tax", "value": rules})];
    for [quantity, price] in case.lines {
        operations.push(json!({"do": "sell", "code": "GOODS", "quantity": quantity, "price": price}));
    }
    operations.extend(case.discount.map(|amount| json!({"do": "discount", "amount": amount})));
    let sums = case.taxes.iter().enumerate();
    let sums = sums
        .map(|(index, [rate, amount])| json!({"name": name(index), "rate": rate, "base": case.base, "amount": amount}));
    let expect =
        json!({"receipt.total": case.total, "receipt.change": "0.00", "receipt.tax.taxes": Value::from_iter(sums)});
    operations.push(json!({"do": "pay", "id": case.source, "tender": "cash", "amount": case.total, "expect": expect}));
    operations
}

const OPEN: &str =
    r#"{"do":"open_shift","store":"S1","till":1,"at":"2027-01-11T09:00:00","operator":"1","pin":"1111","float":"0"}"#;

#[test]
#[ignore = "slow"]
fn the_till_charges_what_authorities_and_peers_have_worked_out() {
    let lines = AGREEING.iter().chain(&DIFFERING).flat_map(operations).map(|operation| operation.to_string());
    check(&format!("{OPEN}\n{}\n{{\"do\":\"settle\"}}", lines.collect::<Vec<_>>().join("\n")));
}

/// The source is the example on rounding in Canada's federal budget of 2012.
#[test]
fn canada_rounds_the_cash_and_not_the_tax() {
    check(&[
        OPEN,
        r#"
{"do":"settings","section":"cash","value":{"round_to":"0.05","round":"nearest"}}
{"do":"settings","section":"tax","value":{"price_vat":"added","vat_rounding":"group","classes":[{"id":"gst","name":"Taxable","taxes":[{"name":"GST","rate":"5"}]}]}}
{"do":"sell","code":"COFFEE","price":"1.83"}
{"do":"sell","code":"SANDWICH","price":"2.86","expect":{"due":"4.92"}}
{"do":"pay","tender":"cash","amount":"5.00","expect":{"receipt.total":"4.90","receipt.tax":{"prices":"added","subtotal":"4.69","taxes":[{"name":"GST","rate":"5","base":"4.69","amount":"0.23"}],"rounding":"-0.02"}}}
{"do":"correct_tender","tender":"card","expect":{"receipt.total":"4.92","receipt.tax.taxes.0.amount":"0.23","returned.total":"4.90","returned.tax.taxes.0.base":"4.69"}}
{"do":"settle"}
{"do":"report","name":"taxes","expect":{"rows.0.tax_base":"4.69","rows.0.tax_amount":"0.23"}}
"#,
    ].concat());
}
