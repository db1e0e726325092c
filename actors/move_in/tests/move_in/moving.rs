//! Whole moves: what comes in, that nothing doubles, and that all goes back.

use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use program::http::public::{FileFetcher, is_public};
use reqwest::{Method, StatusCode};
use sandbox::in_system;
use sandbox::office::{Office, until_ok};
use sandbox::shop::Shop;
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::{MovingShop, PAGE, held_up, picture, zipped};

const ITEMS: &str =
    "Token,Item Name,Variation Name,SKU,Reporting Category,Price,Archived,Default Unit Cost,Default Vendor Name,\
Current Quantity Main St,New Quantity Main St,Stock Alert Count Main St,Current Quantity Pier,New Quantity Pier
T1,Candle,Small,CAN-S,Candles,8.00,N,3.00,Wax & Co,12,,4,2,
T2,Candle,Large,CAN-L,Candles,14.00,N,5.00,Wax & Co,7,,,-1,
T3,Honey,Regular,HON,Food,6.00,N,2.50,,10,,,,
T4,Old mug,Regular,MUG,Gifts,9.00,Y,1.00,,3,,,,
";
const CUSTOMERS: &str = "First Name,Last Name,Email Address,Phone Number,Square Customer ID,Points
Ann,Lee,ann@example.com,'+12125550101,C1,40
Ann,Lee,ann@example.com,,C2,0
Bob,Ray,bob@example.com,(212) 555-0101,C3,5
";
const GIFT_CARDS: &str = "Gift card number,Balance\n7783000011112222,25.00\n7783000011113333,0.00\n";
const SALES: &str = "Date,Time,Item,Qty,Price Point Name,SKU,Gross Sales,Discounts,Net Sales,Tax,Transaction ID,Event Type,Location,Customer ID
2026-05-01,10:05:00,Candle,2.0,Small,CAN-S,$16.00,$0.00,$16.00,$1.60,A1,Payment,Main St,C2
2026-05-01,10:05:00,Honey,1.0,Regular,HON,$6.00,$0.00,$6.00,$0.00,A1,Payment,Main St,C2
2026-05-02,15:30:00,Candle,1.0,Large,CAN-L,$14.00,-$4.00,$10.00,$1.00,A2,Payment,Pier,
2026-05-02,15:30:00,Gift Card,1.0,,,$20.00,$0.00,$20.00,$0.00,A2,Payment,Pier,
2026-05-03,09:00:00,Candle,-1.0,Small,CAN-S,-$8.00,$0.00,-$8.00,-$0.80,A3,Refund,Main St,C2
";
const TRANSACTIONS: &str =
    "Date,Time,Gross Sales,Discounts,Net Sales,Tax,Tip,Total Collected,Transaction ID,Description,Event Type,Location
5/1/2026,10:05:00,$22.00,$0.00,$22.00,$1.60,$2.00,$25.60,A1,\"2 x Candle, Honey\",Payment,Main St
5/14/2026,11:00:00,$5.00,$0.00,$5.00,$0.50,$0.00,$5.50,A4,Custom Amount,Payment,Main St
";

impl MovingShop {
    pub(super) async fn sales(&self, by: &str) -> Vec<String> {
        self.report(&format!("sales?by={by}"), &[by, "sales", "returns", "vat"]).await
    }

    pub(super) async fn item(&self, code: &str) -> Value {
        self.office.json(Method::GET, &format!("/api/v1/items/{code}"), Value::Null).await.1
    }

    pub(super) async fn stock(&self, store: &str) -> String {
        let codes = ["CAN-L", "CAN-S", "HON"].map(str::to_owned);
        let levels = stock::on_hand(&self.office.node.database().reader, store, &codes).await.unwrap();
        let stocked = levels.iter().filter(|(_, quantity)| !quantity.is_zero());
        Vec::from_iter(stocked.map(|(code, quantity)| format!("{code} {quantity}"))).join(", ")
    }

    async fn journal(&self) -> String {
        self.office.get("/api/v1/journal?from=2020-01-01&to=2030-01-01&format=hledger").await.1
    }
}

#[actix::test]
async fn a_shop_sees_the_proof_fixes_it_moves_in_once_and_takes_it_all_back() {
    let shop = MovingShop::open().await;
    let tables = [("items.csv", ITEMS), ("people/customers.csv", CUSTOMERS), ("__MACOSX/._items.csv", "x")];
    let mut archive = Vec::from(tables.map(|(name, text)| (name, text.as_bytes())));
    let jpeg = picture();
    archive.extend([("Candle.jpg", &jpeg[..]), ("hon.JPG", b"no picture"), ("stranger.jpg", &jpeg)]);
    shop.upload("all.zip", zipped(&archive)).await.unwrap();
    for (name, file) in [("cards.csv", GIFT_CARDS), ("sales.csv", SALES)] {
        shop.upload(name, file).await.unwrap();
    }
    assert!(shop.office.send(PAGE, &[("do", "move")]).await.unwrap_err().1.contains("answer what they ask"));
    shop.answer("Which of your stores is “Pier”?", "store:Pier=S2").await;

    let page = shop.text(PAGE).await;
    for words in [
        "Move in from Square",
        "1 of 2 receipts agree",
        "Some items have 10%, and your old till charged no tax One receipt, $0.60. Honey.",
        "$100.00 $102.00",
        "One without an item ($3.00)",
        "45 points 3 2 2 warnings",
        "$25.00 $25.00",
        "3 receipts, as they were charged $25.80 $25.80 Agrees One sale of a gift card ($20.00)",
    ] {
        assert!(page.contains(words), "{words}: {page}");
    }
    assert!(shop.office.get("/move-in/proof").await.1.contains("2026-05-01,S1,A1,23.60,24.20,1.60,2.20"));
    let html = shop.html(PAGE).await;
    let cause = html.split_once("name=\"cause\" value=\"").unwrap().1.split('"').next().unwrap();
    assert!(shop.press(&[("do", "fix"), ("cause", cause)]).await.contains("2 of 2 receipts agree"));
    assert_eq!(shop.item("HON").await["name"], Value::Null, "nothing is saved yet");

    let page = shop.press(&[("do", "move")]).await;
    assert!(
        page.contains("You have moved in")
            && page.contains("could not be taken: 2. stranger.jpg (no item has this code, barcode or name); hon.JPG"),
        "{page}"
    );
    assert_eq!(shop.item("HON").await["tax_class"], "food");
    assert_eq!([shop.stock("S1").await, shop.stock("S2").await], ["CAN-L 7, CAN-S 12, HON 10", "CAN-S 2"]);
    assert!(shop.text("/stock/suppliers").await.contains("Wax"));
    assert_eq!(shop.office.get("/catalogue/picture?code=CAN-L").await.0, StatusCode::OK);
    assert_eq!(shop.sales("store").await, ["S1 23.60 8.80 0.80", "S2 11.00 0.00 1.00"]);
    assert_eq!(shop.sales("product").await, ["CAN-L 11.00 0.00 1.00", "CAN-S 17.60 8.80 0.80", "HON 6.00 0.00 0.00"]);
    assert_eq!(shop.sales("hour").await, ["09 0.00 8.80 -0.80", "10 23.60 0.00 1.60", "15 11.00 0.00 1.00"]);
    assert_eq!(shop.report("sales?by=vat", &["vat"]).await, [""; 0], "the history is in no tax return");
    let customer = shop.text("/accounts/1").await;
    assert!(customer.contains("Ann Lee") && customer.contains("2 × Candle, Small $17.60, Honey $6.00"), "{customer}");

    shop.upload("later.csv", ITEMS.replace(",12,,4,", ",11,,4,").replace("Food,6.00", "Food,6.50")).await.unwrap();
    shop.upload("transactions.csv", TRANSACTIONS).await.unwrap();
    shop.upload("again.csv", format!("{GIFT_CARDS}\n")).await.unwrap();
    assert!(shop.press(&[("do", "move")]).await.contains("now has 4 receipts for $31.30"));
    assert_eq!(shop.stock("S1").await, "CAN-L 7, CAN-S 11, HON 10");
    assert_eq!(shop.sales("day").await[0], "2026-05-01 23.60 0.00 1.60");
    let turnover = shop.report("stock_turnover?", &["store", "closing"]).await;
    assert_eq!(turnover, ["S1 93.00", "S2 6.00"]);
    let journal = shop.journal().await;
    assert!(journal.contains("99.00") && !journal.to_lowercase().contains("count"), "{journal}");

    assert!(shop.press(&[("do", "undo")]).await.contains("The move was undone."));
    assert_eq!(shop.office.get("/api/v1/items/HON").await.0, StatusCode::NOT_FOUND);
    assert_eq!([shop.stock("S1").await, shop.sales("day").await.concat()], ["", ""]);
    assert!(!shop.text("/accounts").await.contains("Ann Lee"));
    assert!(shop.press(&[("do", "move")]).await.contains("now has 4 receipts for $31.30"), "the files wait again");
    assert_eq!(shop.stock("S1").await, "CAN-L 7, CAN-S 11, HON 10");
    shop.close().await;
}

#[actix::test]
async fn a_move_that_a_restart_interrupts_goes_on_and_doubles_nothing() {
    let shop = MovingShop::open().await;
    let row = |number| format!("{number},2026-05-{:02} 10:00,Tea,1,2.00,0.20,2.20,Main St\n", 1 + number % 28);
    let rows = String::from_iter((1..=9_000).map(row));
    shop.upload("sales.csv", format!("Receipt no,Date,Item,Qty,Price,Tax,Total,Store\n{rows}")).await.unwrap();
    shop.html(PAGE).await;
    shop.office.send(PAGE, &[("do", "move")]).await.unwrap();
    let Office { node, folder, .. } = shop.office;
    node.shutdown().await;

    let shop = MovingShop { office: Office::open_in(folder).await };
    assert!(shop.text(PAGE).await.contains("now has 9,000 receipts for $19,800.00"));
    assert_eq!(shop.sales("store").await, ["S1 19800.00 0.00 1800.00"]);
    assert!(!shop.press(&[("do", "remove_history")]).await.contains("now has"));
    assert_eq!(shop.sales("store").await, [""; 0]);
    shop.close().await;
}

#[test]
fn after_the_first_sale_nothing_is_undone_and_the_owner_says_whether_a_file_is_newer() {
    in_system(async {
        let mut shop = Shop::empty(async |options| options.has_fiscal_devices = false).await;
        let opening = r#"{"do":"operator","store":"S1","till":1,"at":"2026-06-01T08:00:00","number":"1","name":"Maya","pin":"1111","role":"cashier"}
{"do":"open_shift","operator":"1","pin":"1111","float":"0"}
{"do":"settle"}"#;
        shop.run(opening).await;
        let owner = shop.visitor("admin").await;
        let move_in = async |file: &'static str, is_newer: &str| {
            owner.ask(Method::POST, "/move-in/files?name=items.csv").body(file).send().await.unwrap();
            if !is_newer.is_empty() {
                let asked = async || {
                    Some(owner.page(PAGE).await).filter(|page| page.contains("has already sold")).ok_or(String::new())
                };
                let answer = format!("recount:S1={is_newer}");
                owner
                    .submit(&held_up(&until_ok("a question", asked).await), &[("do", "check"), ("answer", &answer)])
                    .await;
            }
            owner.submit(PAGE, &[("do", "move")]).await;
            let ended = async || {
                Some(owner.page(PAGE).await).filter(|page| page.contains("What has moved in")).ok_or(String::new())
            };
            until_ok("the move has ended", ended).await
        };
        assert!(move_in("SKU,Name,Price,Stock\nTEA,Tea,2.00,10\n", "").await.contains("Undo the move"));
        shop.run("{\"do\":\"settle\"}\n{\"do\":\"sell\",\"code\":\"TEA\"}\n{\"do\":\"pay\",\"tender\":\"cash\",\"amount\":\"2.00\"}\n{\"do\":\"settle\"}").await;
        assert!(owner.post(PAGE, &[("do", "undo")]).await.unwrap_err().contains("only until the first sale"));

        move_in("SKU,Name,Price,Stock\nTEA,Tea,2.00,50\nJAM,Jam,3.00,4\n", "no").await;
        let database = shop.chain().hq().unwrap().database().clone();
        let levels = async |expected: [&str; 2]| {
            let found = stock::on_hand(&database.reader, "S1", &["JAM".to_owned(), "TEA".to_owned()]).await.unwrap();
            let quantities = Vec::from_iter(found.values().map(ToString::to_string));
            if quantities == expected { Ok(()) } else { Err(format!("{found:?}")) }
        };
        until_ok("the sale has left the stock", async || levels(["4", "9"]).await).await;
        move_in("SKU,Name,Price,Stock\nTEA,Tea,2.00,3\n", "yes").await;
        until_ok("the stock is replaced", async || levels(["4", "3"]).await).await;
        owner.submit(PAGE, &[("do", "undo")]).await;
        until_ok("the first move's stock is back", async || levels(["0", "9"]).await).await;
        shop.close().await;
    });
}

/// It answers `/moved` with a redirect to `/picture`, and counts its connections.
async fn picture_server() -> (String, Arc<AtomicUsize>) {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let visits = Arc::new(AtomicUsize::new(0));
    let counter = visits.clone();
    tokio::spawn(async move {
        while let Ok((mut line, _)) = listener.accept().await {
            counter.fetch_add(1, Ordering::SeqCst);
            let mut request = [0; 1_024];
            let length = line.read(&mut request).await.unwrap();
            let head = match request[..length].starts_with(b"GET /moved") {
                true => "302 Found\r\nLocation: /picture",
                false => "200 OK",
            };
            let answer = format!("HTTP/1.1 {head}\r\nConnection: close\r\nContent-Length: 4\r\n\r\njpeg");
            line.write_all(answer.as_bytes()).await.unwrap();
        }
    });
    (address, visits)
}

#[actix::test]
async fn pictures_are_fetched_only_after_consent_and_never_from_a_private_address() {
    let (address, visits) = picture_server().await;
    let by_name = address.replace("127.0.0.1", "localhost");
    let shop = MovingShop::open().await;
    let file =
        format!("SKU,Name,Price,Image URL\nA,Ale,2.00,http://{address}/a.jpg\nB,Bun,1.00,http://{by_name}/b.jpg\n");
    shop.upload("items.csv", file).await.unwrap();
    let page = shop.press(&[("do", "move")]).await;
    assert!(page.contains("Only if you agree") && !page.contains("could not be taken"), "{page}");
    shop.press(&[("do", "fetch_pictures")]).await;
    let page = shop.press(&[("do", "move")]).await;
    assert!(page.contains("could not be taken: 2") && page.matches("not a public one").count() == 2, "{page}");
    assert_eq!(visits.load(Ordering::SeqCst), 0);
    shop.close().await;

    let fetcher = FileFetcher::new(|address| address.is_loopback()).await.unwrap();
    assert_eq!(fetcher.fetch(&format!("http://{by_name}/moved"), 4).await.unwrap(), b"jpeg");
    assert!(fetcher.fetch(&format!("http://{address}/picture"), 3).await.is_err(), "it is too large");
    let private = "0.0.0.0 10.1.2.3 100.64.0.1 127.0.0.2 169.254.1.1 172.16.0.1 192.168.1.1 224.0.0.1 ::1 ::ffff:10.0.0.1 \
                   fd00::1 fe80::1 64:ff9b::a00:1 2002:a00:1::";
    let is_public = |text: &str| is_public(text.parse::<IpAddr>().unwrap());
    assert_eq!(private.split_whitespace().find(|text| is_public(text)), None);
    assert!(is_public("23.227.38.65") && is_public("2620:127:f00f::"));
}

#[actix::test]
async fn a_program_moves_in_by_rest() {
    let shop = MovingShop::open().await;
    let ask = async |method: Method, path: &str, body: &'static str| {
        let answer = shop.office.as_admin(method, &format!("/api/v1/move-in{path}")).body(body).send().await.unwrap();
        assert_eq!(answer.status(), StatusCode::OK, "{path}");
        shop.html(PAGE).await;
        shop.office.json(Method::GET, "/api/v1/move-in", Value::Null).await.1
    };
    ask(Method::POST, "/files?name=items.csv", ITEMS).await;
    let state = ask(Method::POST, "/files?name=sales.csv", SALES).await;
    assert_eq!(state["may_move"], false);
    assert!(state["files"][1]["parts"][0]["import"]["questions"].to_string().contains("store:Pier"));
    for (file, part) in [(0, "part=stock&"), (1, "")] {
        let id = state["files"][file]["id"].as_str().unwrap();
        ask(Method::PUT, &format!("/files/{id}?{part}answer=store:Pier%3DS2"), "").await;
    }

    let state = ask(Method::GET, "", "").await;
    let cause = &state["proof"]["causes"][0];
    assert_eq!([&cause["difference"], &cause["fix"]], ["0.60", "Charge no tax"]);
    let fix = web::address::with_query("/steps/fix", [("cause", cause["key"].as_str().unwrap())]);
    assert_eq!(ask(Method::POST, &fix, "").await["proof"]["differing"], 0);
    let state = ask(Method::POST, "/steps/move", "").await;
    assert_eq!([&state["may_undo"], &state["files"][1]["has_moved"]], [true, true]);
    assert_eq!(state["files"][1]["parts"][0]["tally"]["value"]["ours"], "25.80");
    let (status, _) = shop.office.json(Method::POST, "/api/v1/move-in/steps/move", Value::Null).await;
    assert_eq!(status, StatusCode::UNPROCESSABLE_ENTITY);
    shop.close().await;
}

#[actix::test]
async fn an_undo_also_takes_back_what_came_in_before_a_restart() {
    let shop = MovingShop::open().await;
    let known = shop.office.as_admin(Method::POST, "/api/accounts/import").body("name,email\nAnn,ann@example.com\n");
    assert_eq!(known.send().await.unwrap().status(), StatusCode::OK);
    let rows = String::from_iter((0..1_500).map(|number| format!(",,77830000{number:08},10.00\n")));
    let file = format!("Name,Email,Gift card number,Balance\nAnn Renamed,ann@example.com,,\n{rows}");
    shop.upload("cards.csv", file).await.unwrap();
    shop.html(PAGE).await;
    shop.office.send(PAGE, &[("do", "move")]).await.unwrap();
    let has_first = async |shop: &MovingShop| shop.office.get("/accounts/2").await.1.contains("Gift card import");
    until_ok("the first cards are in", async || has_first(&shop).await.then_some(()).ok_or(String::new())).await;
    let Office { node, folder, .. } = shop.office;
    node.shutdown().await;

    let shop = MovingShop { office: Office::open_in(folder).await };
    assert!(shop.text(PAGE).await.contains("You have moved in"));
    assert!(has_first(&shop).await && shop.text("/accounts/1").await.contains("Ann Renamed"));
    assert!(shop.press(&[("do", "undo")]).await.contains("The move was undone."));
    assert!(shop.text("/accounts/1").await.contains("Ann Edit details"));
    for card in ["/accounts/2", "/accounts/1501"] {
        let page = shop.text(card).await;
        assert!(page.contains("Gift $0.00") && page.contains("closed"), "{page}");
    }
    shop.close().await;
}

#[actix::test]
async fn sold_goods_that_are_no_items_get_the_usual_rate_and_one_spelling() {
    let shop = MovingShop::open().await;
    shop.put("till-settings/tax", json!({ "price_vat": "included" })).await;
    shop.upload("items.csv", "code,name,price,vat\nTEA,Tea,1.20,20\n").await.unwrap();
    let sales = "Receipt,Date,SKU,Qty,Price,Store\n1,2026-05-01,J1A,1,6.00,Harbour\n2,2026-05-01,j1a,1,6.00,Harbour\n";
    shop.upload("sales.csv", sales).await.unwrap();
    shop.answer("The file names no tax", "own-rates=yes").await;
    shop.press(&[("do", "move")]).await;
    assert_eq!(shop.sales("product").await, ["J1A 12.00 0.00 2.00"]);
    shop.close().await;
}
