//! Price documents: their moment, their places, their kinds, packs.

use sandbox::check;

#[test]
fn an_open_receipt_keeps_its_version_and_a_parked_one_takes_the_new() {
    check(
        r#"
{"do":"prices","name":"N","rows":[{"item":"MILK","price":"91.90"}]}
{"do":"scan","data":"4600000000015","expect":{"due":"91.90"}}
{"do":"prices","name":"N + 1","from":"2026-06-01T08:00:00","stores":["S1"],"rows":[{"item":"MILK","price":"94.90"},{"item":"BREAD","price":"50.00"}]}
{"do":"settle"}
{"do":"crash","node":"till"}
{"do":"scan","data":"4600000000015","expect":{"due":"183.80"}}
{"do":"scan","data":"4600000000022","expect":{"due":"229.30"}}
{"do":"park","expect":{"receipt.price_version":1}}
{"do":"recall","expect":{"due":"239.80","notes.0":"Milk: 91.90 is now 94.90"}}
{"do":"pay","tender":"cash","amount":"239.80","expect":{"receipt.price_version":3}}
"#,
    );
}

#[test]
fn a_till_that_is_cut_off_puts_a_price_in_force_by_itself() {
    check(
        r#"
{"do":"prices","name":"June 2","from":"2026-06-02T00:00:00","until":"2026-06-02T06:00:00","rows":[{"item":"MILK","price":"94.90"},{"item":"BREAD","price":"39.00"}]}
{"do":"settle"}
{"do":"link","between":["till","store"],"up":false}
{"do":"scan","at":"2026-06-01T23:59:40","data":"4600000000015","expect":{"due":"89.90"}}
{"do":"scan","at":"2026-06-02T00:00:10","data":"4600000000022","expect":{"due":"135.40"}}
{"do":"pay","tender":"cash","amount":"135.40"}
{"do":"receipt","lines":[{"code":"MILK","quantity":"1"}],"tenders":[{"tender":"cash","amount":"100.00"}],"expect":{"receipt.total":"94.90"}}
{"do":"price_check","at":"2026-06-02T06:00:00","data":"BREAD","expect":{"item.price":"45.50"}}
{"do":"return_mode"}
{"do":"scan","data":"BREAD","expect":{"due":"39.00"}}
{"do":"link","between":["till","store"],"up":true}
"#,
    );
}

#[test]
fn what_a_percentage_leaves_is_the_same_at_till_store_and_head_office() {
    check(
        r#"
{"do":"item","code":"COAT","price":"829.00","vat":"22"}
{"do":"item","code":"GUM","price":"2.30","vat":"22"}
{"do":"promotion","name":"Coat","goods":{"items":["COAT"]},"offer":{"off":{"percent":"96.02"}}}
{"do":"promotion","name":"Gum","goods":{"items":["GUM"]},"offer":{"threshold":[{"from":"0","percent":"5"}]},"combine":"stack"}
{"do":"receipt","lines":[{"code":"COAT","quantity":"1"},{"code":"GUM","quantity":"1"}],"tenders":[{"tender":"cash","amount":"50.00"}],"expect":{"receipt.lines.0.amount":"32.99","receipt.lines.1.amount":"2.19"}}
{"do":"settle"}
{"do":"report","name":"sales","args":{"by":"product"},"expect":{"rows.0.sales":"32.99","rows.1.sales":"2.19"}}
{"do":"report","name":"store_sales","args":{"by":"product"},"expect":{"rows.0.sales":"32.99","rows.1.sales":"2.19"}}
"#,
    );
}

#[test]
fn the_most_specific_place_wins_and_cards_and_packs_have_their_prices() {
    check(
        r#"
{"do":"item","code":"COLA","price":"60.00","vat":"22","barcodes":["4600000000152","4600000000169"],"deposit":"BOTTLE"}
{"do":"account","card":"7000000001"}
{"do":"account","card":"7000000002"}
{"do":"groups","zones":{"North":["S1","S2","S3"],"Harbour":["S1","S2"]},"customers":{"staff":["7000000002"]}}
{"do":"prices","name":"Store","stores":["S1"],"rows":[{"item":"MILK","price":"81.00"}]}
{"do":"prices","name":"Small zone","stores":["Harbour"],"rows":[{"item":"MILK","price":"82.00"},{"item":"BREAD","price":"42.00"}]}
{"do":"prices","name":"Zone","stores":["North"],"rows":[{"item":"BREAD","price":"43.00"},{"item":"BAG","price":"5.00"}]}
{"do":"prices","name":"Chain","rows":[{"item":"MILK","price":"84.00"},{"item":"BAG","price":"6.00"},{"item":"CHEESE","price":"800.00"},{"item":"COLA","price":"500.00","pack":{"barcode":"4600000000169","pieces":12}}]}
{"do":"prices","name":"Cards","kind":"member","rows":[{"item":"MILK","price":"79.00"}]}
{"do":"prices","name":"Staff","kind":"staff","rows":[{"item":"MILK","price":"70.00"}]}
{"do":"scan","data":"MILK","expect":{"due":"81.00"}}
{"do":"card","number":"7000000001","expect":{"due":"79.00"}}
{"do":"card","number":"7000000002","expect":{"due":"70.00"}}
{"do":"scan","data":"BREAD","expect":{"due":"112.00"}}
{"do":"scan","data":"BAG","expect":{"due":"117.00"}}
{"do":"scan","data":"4600000000169","expect":{"due":"737.00"}}
{"do":"scan","data":"4600000000152","expect":{"due":"807.00"}}
{"do":"scan","data":"2400456400009","expect":{"due":"1207.00"}}
{"do":"park"}
{"do":"recall","expect":{"due":"1207.00"}}
{"do":"pay","tender":"cash","amount":"1207.00","expect":{"receipt.lines.3.quantity":"12","receipt.lines.7.quantity":"0.5"}}
{"do":"open_shift","store":"S9","operator":"1","pin":"1111"}
{"do":"scan","data":"MILK","expect":{"due":"84.00"}}
{"do":"scan","data":"BREAD","expect":{"due":"129.50"}}
"#,
    );
}
