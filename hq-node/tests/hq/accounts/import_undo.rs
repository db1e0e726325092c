//! Undoing an import of customers: the ledger is as before, and whatever was used since stays.

use domain::ids::OperatorNumber;
use processing::desk::changes::submit;
use processing::desk::words::new_operation;
use processing::machine::root::DeskAction;
use processing::rules::ledger::AccountKind;
use reqwest::Method;
use sandbox::office::Office;
use serde_json::{Value, json};

use super::import::{FILE, counts, import};
use super::office::{StoreBook, add_customer, call_api, office_at_noon, statement_of};

const CARDS: &str = "Gift card,Balance,Status,Expires\n990001,25.00,Active,2027-12-31\n990002,40.00,Blocked,\n\
    990003,7.00,,2020-01-31\n990004,0,,\n";

async fn step(office: &Office, who: &str, step: &str) -> (u16, Value) {
    let answer = office.ask_as(who, Method::POST, &format!("/api/accounts/import/{step}")).send().await.unwrap();
    (answer.status().as_u16(), answer.json().await.unwrap_or_default())
}

/// Returns the kinds of accounts whose sum is not zero.
async fn open_sums(office: &Office) -> Vec<(AccountKind, i128)> {
    let sums = office.node.accounts().ask(Vec::new(), |root, _| root.sums()).await.unwrap();
    sums.into_iter().map(|((_, kind), totals)| (kind, totals.balance)).filter(|(_, sum)| *sum != 0).collect()
}

#[actix::test]
async fn undo_returns_every_balance_and_frees_the_numbers() {
    let office = office_at_noon().await;
    add_customer(&office, "Boris", "200").await;
    let people = import(&office, "programme=1", FILE).await.1;
    let cards = import(&office, "preview=true", CARDS).await.1;
    let apply = format!("apply?id={}", cards["import"]["id"].as_str().unwrap());
    for _ in 0..2 {
        assert_eq!(step(&office, "anna", &apply).await.1["changed"], 4);
    }
    assert!(open_sums(&office).await.contains(&(AccountKind::Gift, 6_500)), "the file is applied once");

    for who in ["shop", "eve"] {
        assert_eq!(step(&office, who, "undo").await.0, 403);
    }
    let undone = step(&office, "anna", "undo").await.1;
    assert_eq!(json!([undone["phase"], undone["changed"], undone["notes"]]), json!(["undone", 4, []]));
    let again = format!("undo?id={}", cards["import"]["id"].as_str().unwrap());
    assert_eq!(step(&office, "anna", &again).await.0, 422);
    let earlier = format!("undo?id={}", people["import"]["id"].as_str().unwrap());
    assert_eq!(step(&office, "boris", &earlier).await.1["changed"], 2);
    assert_eq!(step(&office, "anna", "undo").await.0, 422);

    assert_eq!(open_sums(&office).await, []);
    for number in ["990001", "990002", "00100", "+79161234567"] {
        assert!(call_api(&office, &format!("get customers/{number}")).await.starts_with("404"), "{number}");
    }
    let list = office.page("anna", "/accounts").await.1;
    assert!(list.contains("Boris") && !list.contains("/accounts/2\""), "{list}");
    assert_eq!(office.page("anna", "/accounts/gift/numbers?q=import&format=csv").await.0, 404);

    assert_eq!(counts(&import(&office, "programme=1", FILE).await), "200: 1 new, 1 changed, 0 same");
    assert_eq!(counts(&import(&office, "", CARDS).await), "200: 4 new, 0 changed, 0 same");
    assert!(statement_of(&office, "990001", "").await.starts_with("balance 25.00\n"));
    office.node.shutdown().await;
}

#[actix::test]
async fn undo_leaves_whoever_was_used_or_edited_since() {
    let office = office_at_noon().await;
    let file = "Card,Name,Prepaid\n101,Spent,10\n102,Held,10\n103,Blocked,10\n104,At a till,10\n105,Corrected,10\n\
        106,Refilled,10\n107,Untouched,10\n";
    assert_eq!(counts(&import(&office, "", file).await), "200: 7 new, 0 changed, 0 same");
    for (key, (what, number)) in [("spend", 101), ("hold", 102), ("spend", 106), ("topup", 106)].iter().enumerate() {
        let body = format!(r#"{{"number":"{number}","wallet":"prepaid","amount":"3.00"}}"#);
        let answer = call_api(&office, &format!("{what} key{key} {body}")).await;
        assert!(answer.starts_with("20"), "{answer}");
    }
    let edit = office.node.accounts().ask(Vec::new(), |root, now| {
        root.update_customer(3, |customer| customer.blocked = true).unwrap();
        let account = root.wallets_now(5, now.moment.day)[0].account;
        let what = DeskAction::Adjust { account, amount: 100, reason: "A gift".to_owned() };
        submit(root, new_operation(), OperatorNumber("anna".to_owned()), what, now).unwrap();
    });
    edit.await.unwrap();
    let shop = StoreBook::open(&office, "S1").await;
    shop.meets("104", &office).await;

    let undone = step(&office, "anna", "undo").await.1;
    assert_eq!(undone["changed"], 1);
    let kept = ["106 Refilled", "105 Corrected", "104 At a till", "103 Blocked", "102 Held", "101 Spent"];
    assert_eq!(undone["notes"][0]["examples"], json!(kept));
    assert!(statement_of(&office, "101", "").await.starts_with("balance 7.00\n"));
    assert!(open_sums(&office).await.contains(&(AccountKind::TenderIn, -6_300)));
    assert_eq!(counts(&import(&office, "", file).await), "200: 1 new, 0 changed, 6 same");
    shop.close().await;
    office.node.shutdown().await;
}

#[actix::test]
async fn undo_restores_a_customer_whom_two_rows_have_changed() {
    let office = office_at_noon().await;
    add_customer(&office, "Anna", "100").await;
    import(&office, "", "Card,Name\n100|101,Anna\n").await;
    let file = "Card,Name,Credit limit,Blocked\n100|102,Ann,50,no\n101,Annie,70,yes\n";
    assert_eq!(counts(&import(&office, "", file).await), "200: 0 new, 2 changed, 0 same");

    assert_eq!(step(&office, "anna", "undo").await.1["changed"], 2);
    let anna = office.node.accounts().ask(Vec::new(), |root, _| root.customer(1).cloned()).await.unwrap().unwrap();
    assert!(anna.name == "Anna" && !anna.blocked && anna.cards_and_phones().len() == 2, "{anna:?}");
    assert!(anna.wallets.iter().all(|held| held.limit == 0), "{anna:?}");
    office.node.shutdown().await;
}

#[actix::test]
async fn an_erasure_reaches_waiting_files_and_what_is_kept_for_undo() {
    let office = office_at_noon().await;
    add_customer(&office, "Maiden Name", "100").await;
    add_customer(&office, "Boris", "200").await;
    let applied = import(&office, "", "Card,Name\n100,Married Name\n200,Bob\n").await.1;
    let waiting = import(&office, "preview=true", "Card,Name\n100,Third Name\n").await.1;
    let erasure = office.ask_as("boris", Method::DELETE, "/api/accounts/customers/100/personal-data").send().await;
    assert_eq!(erasure.unwrap().status(), 200);

    let id_of = |answer: &Value| answer["import"]["id"].as_str().unwrap().to_owned();
    assert_eq!(step(&office, "anna", &format!("apply?id={}", id_of(&waiting))).await.0, 409);
    let undone = step(&office, "anna", &format!("undo?id={}", id_of(&applied))).await.1;
    // A customer who was still in the record would be listed as edited.
    assert_eq!(json!([undone["changed"], undone["notes"]]), json!([1, []]));
    assert!(call_api(&office, "get customers/200").await.contains("Boris"));
    assert!(call_api(&office, "get customers/100").await.starts_with("404"));
    office.node.shutdown().await;
}

#[actix::test]
#[ignore = "slow"]
async fn a_file_of_many_turns_and_a_record_of_megabytes_is_undone() {
    const ROWS: u32 = 12_000;
    let office = office_at_noon().await;
    let rows = Vec::from_iter((0..ROWS).map(|row| format!("{},1.01", 5_000_000 + row)));
    let file = format!("Card,Prepaid\n{}\n", rows.join("\n"));
    assert_eq!(import(&office, "", &file).await.1["new"], ROWS);
    assert_eq!(step(&office, "anna", "undo").await.1["changed"], ROWS);
    assert_eq!(open_sums(&office).await, []);
    office.node.shutdown().await;
}

#[actix::test]
async fn undo_goes_back_through_the_imports_that_changed_something() {
    let office = office_at_noon().await;
    let people = "Card,Name,Prepaid\n101,Anna,10\n";
    import(&office, "name=people.csv", people).await;
    import(&office, "name=cards.csv", CARDS).await;
    import(&office, "name=same.csv", people).await;
    for name in ["cards.csv", "people.csv"] {
        let page = office.page("anna", "/accounts/import").await.1;
        assert!(page.contains(&format!("Undo the import of {name}")), "{page}");
        assert_eq!(step(&office, "anna", "undo").await.1["name"], name);
    }
    assert_eq!(open_sums(&office).await, []);
    assert!(!office.page("anna", "/accounts/import").await.1.contains("Undo the import of"));
    assert_eq!(step(&office, "anna", "undo").await.0, 422);
    office.node.shutdown().await;
}

#[actix::test]
async fn a_step_that_never_ended_is_reported_as_interrupted() {
    let office = office_at_noon().await;
    import(&office, "", "Card,Name,Prepaid\n101,Anna,10\n").await;
    import(&office, "name=cards.csv", CARDS).await;
    for (age_ms, is_reported) in [(0, false), (16 * 60_000, true)] {
        let claimed_ms = office.node.site().clock.now_ms() - age_ms;
        let crash = "UPDATE import_run SET state = 'claimed', outcome = $1 WHERE name = 'cards.csv'";
        let outcome = json!({ "claimed_ms": claimed_ms }).to_string();
        db::scratch::run(&office.node.database().writer, crash, [outcome.into()]).await.unwrap();

        let advice = "was interrupted and may be partly done";
        assert_eq!(office.page("anna", "/accounts/import").await.1.contains(advice), is_reported);
        let (status, refusal) = step(&office, "anna", "undo").await;
        assert_eq!((status, refusal.to_string().contains(advice)), (422, is_reported), "{refusal}");
    }
    assert!(statement_of(&office, "101", "").await.starts_with("balance 10.00\n"), "the earlier import stays");
    office.node.shutdown().await;
}
