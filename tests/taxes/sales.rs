//! A grocery in New York with a second store in Albany: sales, exemptions, returns and reports.

use super::check;

const GROCERY: &str = r#"
{"do":"settings","store":"S1","till":1,"at":"2027-01-11T09:00:00","section":"tax","value":{"price_vat":"added","vat_rounding":"combined","classes":[{"id":"taxed","name":"Taxable","taxes":[{"name":"State","rate":"4"},{"name":"City","rate":"4.5"},{"name":"MCTD","rate":"0.375"}]},{"id":"food","name":"Food","taxes":[]},{"id":"clothes","name":"Clothes","taxes":[{"name":"State","rate":"4"}]}]}}
{"do":"settings","section":"tax","for":"S2","value":{"price_vat":"added","vat_rounding":"combined","classes":[{"id":"taxed","name":"Taxable","taxes":[{"name":"State","rate":"4"},{"name":"County","rate":"4"}]}]}}
{"do":"item","code":"SODA","name":"Soda","price":"1.99","tax_class":"taxed"}
{"do":"item","code":"TOWELS","name":"Paper towels","price":"10.00","tax_class":"Taxable"}
{"do":"item","code":"GUM","name":"Gum","price":"1.40","tax_class":"taxed"}
{"do":"item","code":"BREAD","name":"Bread","price":"3.50","tax_class":"food"}
{"do":"item","code":"COAT","name":"Coat","price":"200.00","tax_class":"clothes"}
{"do":"operator","number":"1","name":"Ann","pin":"1111","role":"cashier"}
{"do":"operator","number":"2","name":"Paul","pin":"2222","role":"senior_cashier"}
{"do":"open_shift","operator":"1","pin":"1111","float":"500.00"}
"#;

fn at_the_grocery(script: &str) {
    check(&format!("{GROCERY}{script}"));
}

#[test]
#[ignore = "slow"]
fn each_store_charges_its_own_taxes_and_takes_back_those_of_the_sale() {
    at_the_grocery(
        r#"
{"do":"sell","code":"SODA","quantity":"3"}
{"do":"sell","code":"BREAD"}
{"do":"sell","code":"TOWELS","expect":{"due":"20.89"}}
{"do":"pay","id":"sold","tender":"cash","amount":"21.00","expect":{"receipt.lines.0.vat_rate":"8.875","receipt.lines.0.amount":"6.50","receipt.tax":{"prices":"added","subtotal":"19.47","taxes":[{"name":"State","rate":"4","base":"15.97","amount":"0.64"},{"name":"City","rate":"4.5","base":"15.97","amount":"0.72"},{"name":"MCTD","rate":"0.375","base":"15.97","amount":"0.06"}],"untaxed":"3.50"}}}
{"do":"x_report","expect":{"totals.taxes.1.name":"City","totals.taxes.1.base.sales":"15.97","totals.taxes.1.amount.sales":"0.72"}}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"vat"},"expect":{"rows.0.vat":"none","rows.1.vat":"8.875","rows.1.vat_amount":"1.42"}}
{"do":"open_shift","store":"S2","till":1,"operator":"1","pin":"1111","float":"500.00"}
{"do":"sell","code":"TOWELS"}
{"do":"sell","code":"COAT","expect":{"due":"218.80"}}
{"do":"pay","tender":"cash","amount":"218.80","expect":{"receipt.tax.taxes":[{"name":"State","rate":"4","base":"210.00","amount":"8.40"},{"name":"County","rate":"4","base":"10.00","amount":"0.40"}]}}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"2.17","receipt.tax.subtotal":"1.99","receipt.tax.taxes.1":{"name":"City","rate":"4.5","base":"1.99","amount":"0.09"}}}
{"do":"settle"}
{"do":"settings","store":"S1","till":1,"section":"tax","value":{"price_vat":"added","classes":[{"id":"taxed","name":"Taxable","taxes":[{"name":"State","rate":"6"}]}]}}
{"do":"return","of":"@sold","lines":[],"tender":"cash","expect":{"receipt.total":"18.72","receipt.tax.subtotal":"17.48","receipt.tax.taxes.0.rate":"4"}}
{"do":"sell","code":"BREAD","expect":{"ok":false,"error.code":"unknown_tax_class"}}
{"do":"item","code":"NEW","price":"1.00","tax_class":"food","expect":{"ok":false,"error.code":"bad_item"}}
{"do":"sell","code":"TOWELS","expect":{"due":"10.60"}}
{"do":"cancel","approver":"2"}
{"do":"settle"}
{"do":"report","name":"taxes","expect":{"rows.0.tax_name":"City","rows.0.tax_amount":"0.00","rows.1.tax_name":"County","rows.1.tax_amount":"0.40","rows.2.tax_base":"0.00","rows.3.tax_name":"State","rows.3.tax_base":"210.00","rows.3.tax_amount":"8.40","rows.4.tax_name":"untaxed"}}
{"do":"report","name":"taxes","args":{"by":"store"},"expect":{"rows.0.store":"S1","rows.0.tax_name":"City","rows.0.tax_amount":"0.09"}}
{"do":"report","name":"reconcile","expect":{"ok":true}}
"#,
    );
}

#[test]
fn tax_is_charged_on_what_promotions_and_discounts_leave_at_the_combined_rate() {
    at_the_grocery(
        r#"
{"do":"sell","code":"GUM","expect":{"due":"1.52"}}
{"do":"pay","tender":"cash","amount":"1.52","expect":{"receipt.lines.0.vat":"0.12"}}
{"do":"promotion","id":1,"name":"3 for 2","goods":{"items":["TOWELS"]},"offer":{"x_for_y":{"count":3,"paid":2}}}
{"do":"sell","code":"TOWELS","quantity":"3","expect":{"due":"21.78"}}
{"do":"discount","percent":"5","expect":{"due":"20.69"}}
{"do":"pay","id":"sold","tender":"cash","amount":"20.69","expect":{"receipt.discount":"11.00","receipt.tax.subtotal":"19.00","receipt.tax.taxes.0.amount":"0.76"}}
{"do":"sell","code":"COAT"}
{"do":"exchange","of":"@sold","lines":[],"expect":{"due":"187.31"}}
{"do":"pay","tender":"cash","amount":"187.31","expect":{"receipt.total":"208.00","returned.total":"20.69","returned.promotions.considered.0.name":"3 for 2","returned.tax.taxes.0.amount":"0.76"}}
{"do":"sell","code":"NOT-LISTED","price":"100.00"}
{"do":"pay","tender":"cash","amount":"50.00","expect":{"due":"58.88"}}
{"do":"undo_tender"}
{"do":"park","name":"taxed once"}
{"do":"recall","expect":{"due":"108.88"}}
{"do":"crash","node":"till"}
{"do":"pay","tender":"cash","amount":"108.88","expect":{"receipt.tax.taxes.2.name":"MCTD","receipt.change":"0.00"}}
{"do":"settle"}
"#,
    );
}

#[test]
fn an_exempt_buyer_pays_no_tax_and_the_receipt_says_why() {
    at_the_grocery(
        r#"
{"do":"account","card":"7001","name":"St Mary School","tax_certificate":"EX-123456"}
{"do":"account","card":"7002","name":"Bob"}
{"do":"sell","code":"TOWELS"}
{"do":"exempt","reason":" ","expect":{"ok":false,"error.code":"exemption_reason"}}
{"do":"exempt","reason":"ST-119.1 778","expect":{"ok":false,"error.code":"asks_approval"}}
{"do":"approve","operator":"2","pin":"2222","reason":"seen","expect":{"due":"10.00"}}
{"do":"remove_exemption","expect":{"due":"10.89"}}
{"do":"exempt","reason":"ST-119.1 778","approver":"2"}
{"do":"park","name":"school"}
{"do":"recall","expect":{"due":"10.00"}}
{"do":"pay","id":"sold","tender":"cash","amount":"10.00","expect":{"receipt.lines.0.vat_rate":"none","receipt.tax.exemption":{"reason":"ST-119.1 778","by":"cashier"},"receipt.tax.taxes.0":{"name":"State","rate":"4","base":"0.00","amount":"0.00","exempt":"10.00"}}}
{"do":"sell","code":"SODA","expect":{"due":"2.17"}}
{"do":"exchange","of":"@sold","lines":[]}
{"do":"cancel_exchange","expect":{"due":"2.17"}}
{"do":"exempt","reason":"ST-119.1 778","approver":"2"}
{"do":"exchange","of":"@sold","lines":[]}
{"do":"cancel_exchange","expect":{"due":"1.99"}}
{"do":"cancel","approver":"2"}
{"do":"return","of":"@sold","lines":[],"tender":"cash","expect":{"receipt.total":"10.00","receipt.tax.exemption.reason":"ST-119.1 778"}}
{"do":"card","number":"7001"}
{"do":"sell","code":"SODA","expect":{"due":"1.99"}}
{"do":"card","number":"7002","expect":{"due":"2.17"}}
{"do":"card","number":"7001"}
{"do":"pay","tender":"cash","amount":"1.99","expect":{"receipt.tax.exemption":{"reason":"EX-123456","by":"customer"}}}
{"do":"settle"}
{"do":"report","name":"taxes","expect":{"rows.0.tax_name":"City","rows.0.exempt_sales":"1.99","rows.0.tax_amount":"0.00"}}
"#,
    );
}

#[test]
fn an_exemption_stays_with_its_customer_once_payment_has_begun() {
    at_the_grocery(
        r#"
{"do":"account","card":"7001","name":"St Mary School","tax_certificate":"EX-123456"}
{"do":"account","card":"7002","name":"Bob"}
{"do":"card","number":"7001"}
{"do":"sell","code":"TOWELS"}
{"do":"sell","code":"BREAD"}
{"do":"pay","tender":"cash","amount":"5.00","expect":{"due":"8.50"}}
{"do":"card","number":"7002","expect":{"ok":false,"error.code":"payment_begun"}}
{"do":"card","number":"7001"}
{"do":"pay","tender":"cash","amount":"8.50","expect":{"receipt.tax.exemption":{"reason":"EX-123456","by":"customer"}}}
{"do":"x_report","expect":{"totals.exempt.sales":"10.00","totals.vat.0.sales":"13.50"}}
"#,
    );
}

#[test]
#[ignore = "slow"]
fn where_prices_include_tax_an_exemption_lowers_them() {
    at_the_grocery(
        r#"
{"do":"settings","section":"tax","value":{"classes":[{"id":"taxed","name":"Standard","taxes":[{"name":"VAT","rate":"20"}]}]}}
{"do":"sell","code":"TOWELS","quantity":"3"}
{"do":"sell","code":"UNNAMED","price":"10.50","vat":"5"}
{"do":"exempt","reason":"Embassy 44","approver":"2","expect":{"due":"35.00"}}
{"do":"pay","id":"sold","tender":"cash","amount":"35.00","expect":{"receipt.discount":"0.00","receipt.tax.subtotal":"40.50","receipt.tax.waived":"5.50","receipt.vat":[{"rate":"none","amount":"0.00"}]}}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"8.33","receipt.tax.subtotal":"10.00","receipt.tax.waived":"1.67"}}
{"do":"settle"}
{"do":"report","name":"taxes","expect":{"rows.0.tax_name":"unnamed_tax","rows.0.exempt_sales":"10.00","rows.1.exempt_sales":"16.67"}}
"#,
    );
}

#[test]
fn a_russian_fiscal_device_takes_one_named_tax_and_refuses_several() {
    sandbox::check(
        r#"
{"do":"settings","section":"tax","value":{"classes":[{"id":"one","name":"One","taxes":[{"name":"НДС","rate":"22"}]},{"id":"two","name":"Two","taxes":[{"name":"A","rate":"10"},{"name":"B","rate":"10"}]}]}}
{"do":"item","code":"ONE","price":"122.00","tax_class":"one"}
{"do":"item","code":"TWO","price":"120.00","tax_class":"two"}
{"do":"sell","code":"TWO","expect":{"ok":false,"error.code":"several_taxes"}}
{"do":"receipt","lines":[{"code":"TWO","quantity":"1"}],"tenders":[{"tender":"cash","amount":"120.00"}],"expect":{"ok":false,"error.code":"several_taxes"}}
{"do":"sell","code":"MILK"}
{"do":"pay","tender":"cash","amount":"89.90"}
{"do":"sell","code":"ONE"}
{"do":"pay","tender":"cash","amount":"122.00","expect":{"receipt.lines.0.taxes":[{"name":"НДС","rate":"22","amount":"22.00"}]}}
{"do":"x_report","expect":{"totals.taxes.0.rate":"10","totals.taxes.0.amount.sales":"8.17","totals.taxes.1.name":"НДС"}}
"#,
    );
}

#[test]
fn partial_cash_refunds_are_in_coins_that_exist_and_add_up_to_the_sale() {
    at_the_grocery(
        r#"
{"do":"settings","section":"cash","value":{"round_to":"0.05","round":"nearest","round_refunds":true}}
{"do":"sell","code":"SODA"}
{"do":"sell","code":"GUM"}
{"do":"sell","code":"TOWELS","expect":{"due":"14.58"}}
{"do":"pay","id":"sold","tender":"cash","amount":"20.00","expect":{"receipt.total":"14.60"}}
{"do":"return","of":"@sold","lines":[{"line":1,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"2.15","receipt.of_number":"S1/1-1","receipt.tax.subtotal":"1.99"}}
{"do":"return","of":"@sold","lines":[{"line":2,"quantity":"1"}],"tender":"cash","expect":{"receipt.total":"1.55"}}
{"do":"return","of":"@sold","lines":[],"tender":"cash","expect":{"receipt.total":"10.90"}}
{"do":"sell","code":"SODA"}
{"do":"pay","id":"by-card","tender":"card","amount":"2.17"}
{"do":"return","of":"@by-card","lines":[],"tender":"card","expect":{"receipt.total":"2.17"}}
{"do":"settle"}
{"do":"report","name":"taxes","expect":{"rows.0.tax_base":"0.00","rows.0.tax_amount":"0.00","rows.1.tax_amount":"0.00","rows.2.tax_amount":"0.00"}}
"#,
    );
}

#[test]
fn exchanges_and_cash_for_a_card_sale_need_no_odd_cents() {
    at_the_grocery(
        r#"
{"do":"settings","section":"cash","value":{"round_to":"0.05","round":"nearest","round_refunds":true}}
{"do":"item","code":"ROLL","name":"Roll","price":"1.02","tax_class":"food"}
{"do":"item","code":"PIE","name":"Pie","price":"4.99","tax_class":"food"}
{"do":"sign_on","operator":"2","pin":"2222"}
{"do":"sell","code":"PIE","quantity":"3"}
{"do":"pay","id":"pies","tender":"cash","amount":"14.95","expect":{"receipt.total":"14.95"}}
{"do":"exchange","of":"@pies","lines":[{"line":1,"quantity":"1"}]}
{"do":"sell","code":"PIE","expect":{"due":"0.00"}}
{"do":"pay","tender":"cash","amount":"0","expect":{"returned.total":"4.99"}}
{"do":"exchange","of":"@pies","lines":[{"line":1,"quantity":"1"}]}
{"do":"sell","code":"ROLL"}
{"do":"pay","tender":"cash","amount":"0","expect":{"returned.total":"4.97","returned.tax.subtotal":"4.99"}}
{"do":"return","of":"@pies","lines":[],"tender":"cash","expect":{"receipt.total":"5.00","receipt.tax.subtotal":"4.99"}}
{"do":"sell","code":"ROLL"}
{"do":"pay","id":"by-card","tender":"card","amount":"1.02"}
{"do":"return","of":"@by-card","lines":[],"tender":"cash","expect":{"receipt.total":"1.00"}}
{"do":"settle"}
"#,
    );
}
