//! POSLog: our own files read back, and receipts as other vendors write them.

use domain::receipt::ReceiptKind;
use domain::tender::TenderKind;
use domain::vat::VatRate;
use messages::v1::document::Document;
use messages::v1::exchange::{FIRST_FOREIGN_TILL, ForeignReceipt, ImportRecord};
use messages::v1::receipt::Receipt;
use serde_json::{Value, json};

use crate::dom::{self, Node};
use crate::trade::{self, Sums, minor};
use crate::{office, schemas};

/// Sums the lines of each finished transaction, and checks its totals against them.
pub(crate) fn read_back(file: &[u8]) -> Vec<Sums> {
    let log = dom::parse(file);
    let bodies = log.descendants("RetailTransaction").into_iter();
    bodies.filter(|body| body.attribute("TransactionStatus") == Some("Finished")).map(sums_of).collect()
}

fn sums_of(body: &Node) -> Sums {
    let mut sums = Sums::default();
    for line in body.all("LineItem").filter(|line| line.attribute("VoidFlag") != Some("true")) {
        let part = &line.children[0];
        let sign = if part.name == "Return" || part.attribute("TypeCode") == Some("Refund") { -1 } else { 1 };
        let amount = |path| part.child(path).map_or(0, |amount| sign * minor(&amount.text));
        if part.name == "Tender" {
            sums.paid += amount("Amount") - amount("TenderChange/Amount");
            continue;
        }
        let on_top = if part.text_of("TaxIncludedInPriceFlag") == "true" { 0 } else { amount("Tax/Amount") };
        sums.total += amount("ExtendedAmount") + on_top;
        sums.vat += amount("Tax/Amount");
        for off in part.all("RetailPriceModifier").filter_map(|modifier| modifier.child("Amount")) {
            sums.discount += minor(&off.text) * if off.attribute("Action") == Some("Add") { -sign } else { sign };
        }
    }
    let stated = ["TransactionGrandAmount", "TransactionTaxAmount", "DiscountAmount"].map(|kind| {
        minor(&body.all("Total").find(|total| total.attribute("TotalType") == Some(kind)).expect("a total").text)
    });
    assert_eq!(stated, [sums.total, sums.vat, sums.discount]);
    sums
}

fn read(options: Value, file: &[u8]) -> (Vec<ForeignReceipt>, Vec<(u64, String)>) {
    let found = office::read("poslog", options, file).expect("a POSLog");
    let receipt = |record| if let ImportRecord::Receipt(foreign) = record { *foreign } else { panic!("{record:?}") };
    (found.records.into_iter().map(receipt).collect(), found.oddities)
}

/// A file with one transaction, on line 2.
fn log(parts: &[String], totals: &str) -> String {
    let line = |(number, part)| format!("<LineItem>{part}<SequenceNumber>{number}</SequenceNumber></LineItem>");
    let lines: String = (1..).zip(parts).map(line).collect();
    format!(
        "<POSLog>\n<Transaction><BusinessUnit><UnitID>7</UnitID></BusinessUnit><WorkstationID>A1</WorkstationID>\
         <SequenceNumber>41</SequenceNumber><RetailTransaction>{lines}{totals}</RetailTransaction>\
         <EndDateTime>2026-03-14T23:30:00</EndDateTime></Transaction></POSLog>"
    )
}

fn sale(quantity: &str, amount: &str, more: &str) -> String {
    format!(
        "<Sale><ItemID>5</ItemID><ExtendedAmount>{amount}</ExtendedAmount><Quantity>{quantity}</Quantity>{more}</Sale>"
    )
}

fn tax(amount: &str) -> String {
    format!("<Tax><Amount>{amount}</Amount><Percent>25.00</Percent></Tax>")
}

fn cash(amount: &str) -> String {
    format!("<Tender><Amount>{amount}</Amount></Tender>")
}

fn plain() -> String {
    log(&[sale("1", "10.00000", &tax("2")), cash("10")], "")
}

fn only(file: &str) -> Receipt {
    let (mut receipts, oddities) = read(json!({}), file.as_bytes());
    assert_eq!(receipts.len(), 1, "{oddities:?}");
    receipts.remove(0).receipt
}

#[test]
fn our_own_export_comes_back_with_every_line_tender_and_id() {
    let mut documents = trade::documents();
    documents.extend(schemas::awkward_receipts().map(|receipt| Document::ReceiptClosed(Box::new(receipt))));
    let options = json!({"currency": "BYN"});
    let (receipts, oddities) = read(options.clone(), &office::write("poslog", options, &documents));
    assert_eq!(oddities, [(3, "only receipts are imported; shifts, cash and other transactions skipped: 15".into())]);
    let sent = documents.into_iter().filter_map(|document| match document {
        Document::ReceiptClosed(receipt) => Some((*receipt, false)),
        Document::ReceiptCancelled(cancelled) => Some((cancelled.receipt, true)),
        _ => None,
    });
    assert_eq!(receipts.len(), 55);
    for (read, (sent, cancelled)) in receipts.into_iter().zip(sent) {
        let workstation = sent.till.to_string();
        // The tax that a cancelled receipt would have had is in none of its lines.
        let tax = sent.tax.clone().filter(|_| !cancelled);
        let receipt =
            Receipt { till: FIRST_FOREIGN_TILL, discounts: vec![], accounts: vec![], points: None, tax, ..sent };
        assert_eq!(read, ForeignReceipt { workstation, cancelled, receipt });
    }
}

#[test]
fn shifts_and_cash_agree_with_the_receipts() {
    let file = office::write("poslog", json!({}), &trade::documents());
    let log = dom::parse(&file);
    let sum = |name, path| {
        log.descendants(name).iter().filter_map(|node| node.child(path)).map(|sum| minor(&sum.text)).sum::<i64>()
    };
    let takings: i64 = read_back(&file).iter().map(|sums| sums.total).sum();
    assert_eq!(sum("SessionSettle", "GrossPositiveAmount") - sum("SessionSettle", "GrossNegativeAmount"), takings);
    assert_eq!(sum("Sales", "Amount") - sum("Returns", "Amount"), takings);
    let moved = ["TenderLoan/Totals/Amount", "TenderPickup/Totals/Amount", "PaidOut/Amount"];
    assert_eq!(moved.map(|path| sum("TenderControlTransaction", path)), [3 * 50_000, 3 * 120_050, 3 * 1_999]);
}

#[test]
fn vendors_conventions_give_the_amounts_that_were_paid() {
    let item = || sale("1", "10", &tax("2"));
    let discount = || "<Discount><Amount>1</Amount></Discount>".to_owned();
    let rounding = |way| format!("<Tender><Rounding RoundingDirection='{way}'>0.15</Rounding></Tender>");
    let change = "<TenderChange><TenderChange><Amount>40</Amount></TenderChange></TenderChange>".to_owned();
    let with = |tender: String, more: &str| tender.replace("</Tender>", &format!("{more}</Tender>"));
    let handed_back = || with(cash("-40"), "<TenderChange><Amount>-40</Amount></TenderChange>");
    let cashback = || with(cash("50"), "<Cashback>40</Cashback>");
    let voided = |line: String| format!("<VoidFlag>true</VoidFlag>{line}");
    let reversal = || voided(sale("-1", "-10", ""));
    let reward = |flag| {
        let fields = "<RewardCategory>Monetary</RewardCategory><ExtendedRewardAmount>-1</ExtendedRewardAmount>";
        format!("<LoyaltyReward {flag}='true'>{fields}</LoyaltyReward>")
    };
    for (parts, [total, vat, discount]) in [
        (vec![item(), cash("50"), handed_back()], [1000, 200, 0]),
        (vec![item(), cashback()], [1000, 200, 0]),
        (vec![item(), cashback(), handed_back()], [1000, 200, 0]),
        (vec![item(), item(), item(), reversal(), reversal(), cash("10")], [1000, 200, 0]),
        (vec![item(), voided(item()), reversal(), cash("10")], [1000, 200, 0]),
        (vec![item(), reward("detailedData"), reward("summarizedActivity"), cash("9")], [900, 200, 100]),
        (vec![item(), cash("50"), change], [1000, 200, 0]),
        (vec![item(), cash("50"), cash("-40")], [1000, 200, 0]),
        (vec![item(), cash("9.85"), rounding("Down")], [985, 200, 15]),
        (vec![item(), cash("10.15"), rounding("Up")], [1015, 200, -15]),
        (vec![item(), discount(), cash("9")], [900, 200, 100]),
        (vec![item(), discount(), cash("10")], [1000, 200, 0]),
        (vec![item(), item(), "<Voids><ItemLink>1</ItemLink></Voids>".to_owned(), cash("10")], [1000, 200, 0]),
        (vec![sale("1", "8", &tax("2")), cash("10")], [1000, 200, 0]),
        (vec![sale("1", "3", ""), sale("2", "5", ""), tax("2"), cash("10")], [1000, 200, 0]),
        (vec![sale("-1", "10", &tax("2")), cash("10").replacen('>', " TypeCode='Refund'>", 1)], [-1000, -200, 0]),
        (vec![item().replace("Sale", "Return"), cash("10")], [-1000, -200, 0]),
    ] {
        let receipt = only(&log(&parts, ""));
        assert_eq!(Sums::of(&receipt), Sums { total, vat, discount, paid: total }, "{parts:?}");
        assert_eq!(receipt.vat[0].rate, VatRate::percent(25));
    }
}

#[test]
fn an_unknown_kind_of_line_is_named_once() {
    let survey = || "<Survey><Answer>5</Answer></Survey>".to_owned();
    let file = log(&[sale("1", "10", &tax("2")), survey(), survey(), cash("10")], "");
    let (receipts, oddities) = read(json!({}), file.as_bytes());
    assert!(matches!((&receipts[..], &oddities[..]), ([_], [(_, said)]) if said.starts_with("Survey is ignored")));
}

#[test]
fn a_rate_is_inferred_from_the_total_tax_only_if_it_fits() {
    for (tax, rate) in [("19.00", VatRate::percent(19)), ("13.37", VatRate::None)] {
        let total = format!("<Total TotalType='TransactionTaxAmount'>{tax}</Total>");
        let file = log(&[sale("1", "100", ""), sale("1", "19", ""), cash("119")], &total);
        let (receipts, oddities) = read(json!({}), file.as_bytes());
        assert_eq!((receipts[0].receipt.vat[0].rate, Sums::of(&receipts[0].receipt).vat), (rate, minor(tax)));
        assert!(oddities[0].1.starts_with("lines have no tax"));
    }
}

#[test]
fn a_transaction_that_sells_and_returns_becomes_an_exchange() {
    let file = log(&[sale("1", "10", &tax("2")), sale("-1", "25", &tax("5")), cash("-15")], "");
    let (receipts, _) = read(json!({}), file.as_bytes());
    let [back, sold] = [&receipts[0].receipt, &receipts[1].receipt];
    assert_eq!(Sums::of(back), Sums { total: -2500, vat: -500, discount: 0, paid: -2500 });
    assert_eq!(Sums::of(sold), Sums { total: 1000, vat: 200, discount: 0, paid: 1000 });
    assert_eq!((sold.tenders[0].tender, &sold.tenders[0]), (TenderKind::Exchange, &back.tenders[0]));
    assert_ne!(back.uid, sold.uid);
}

#[test]
fn a_doubtful_transaction_is_skipped_with_its_line_and_reason() {
    for (from, to, reason) in [
        ("10.00000", "11", "its lines make 11.00, but 10.00 was paid"),
        ("10.00000", "10.001", "more than two decimals"),
        ("10.00000", "10,000", "ambiguous"),
        ("10.00000", "ten", "not a number"),
        ("10.00000", "9999999999999999999999", "too large"),
        ("<ExtendedAmount>", "<ExtendedAmount Currency='SEK'>", "it is in SEK, not in EUR"),
        ("</Retail", "<Total TotalType='TransactionGrandAmount'>9</Total></Retail", "its total is 9.00"),
        ("<Transaction>", "<Transaction TrainingModeFlag='true'>", "training"),
        ("<RetailTransaction>", "<RetailTransaction TransactionStatus='Suspended'>", "Suspended"),
        ("2026-03-14", "2026-02-30", "no valid date"),
        ("<UnitID>7</UnitID>", "", "no BusinessUnit"),
    ] {
        let (receipts, oddities) = read(json!({"currency": "EUR"}), plain().replace(from, to).as_bytes());
        assert_eq!(receipts, []);
        assert!(matches!(&oddities[..], [(2, said)] if said.contains(reason)), "{reason}: {oddities:?}");
    }
    for refused in [plain().replace("</POSLog>", ""), plain().replace("POSLog", "Other")] {
        assert!(office::read("poslog", json!({}), refused.as_bytes()).is_err());
    }
}

#[test]
fn a_receipt_keeps_its_local_time_and_its_id_and_a_return_finds_it() {
    let sold = only(&plain());
    let moved = read(json!({"utc_offset_minutes": 180}), plain().as_bytes()).0.remove(0).receipt;
    assert_eq!((moved.uid, moved.at.to_rfc3339().as_str()), (sold.uid, "2026-03-14T23:30:00+03:00"));
    assert_ne!(only(&plain().replace("03-14", "03-15")).uid, sold.uid);
    let both = "Z</EndDateTime><ReceiptDateTime>2026-03-15T01:30:00</ReceiptDateTime>";
    assert_eq!(only(&plain().replace("</EndDateTime>", both)).at.to_rfc3339(), "2026-03-15T01:30:00+02:00");

    let link = "<TransactionLink><BusinessUnit>7</BusinessUnit><WorkstationID>A1</WorkstationID>\
        <BusinessDayDate><Date>2026-03-14</Date></BusinessDayDate><SequenceNumber>41</SequenceNumber></TransactionLink>";
    let back = only(&log(&[sale("-1", "10", link), cash("10")], "").replacen("41", "42", 1));
    assert_eq!((back.kind, back.of), (ReceiptKind::Return, Some(sold.uid)));
}
