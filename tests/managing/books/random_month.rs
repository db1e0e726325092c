//! A random month of each product has cuts, a restore of the head office, and receipts that come after a closing.
//! Afterwards every page, report, Z report and export agrees with the receipts, and hledger accepts the journal.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::process::Command;

use chrono::NaiveDate;
use db::QueryExt;
use db::database::Database;
use domain::ids::TillId;
use domain::money::Money;
use harness::effort;
use messages::v1::licence::Product;
use messages::v1::till::TillCommand;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use reqwest::Method;
use sandbox::house::seats;
use sandbox::program::binary;
use sandbox::shop::Shop;
use sandbox::visitor::{PASSWORD, Visitor};
use sandbox::{PATIENCE, in_system, until};
use serde_json::{Value, json};

use super::british_shop::{self, FIRM, balances, debits, money, opening, rows, summary, total};
use crate::restoring::trade::{plan, set_up_venue};

const MONTH: &str = "from=2026-11-01&to=2026-11-30";
const CLOSED_DAYS: &str = "from=2026-11-01&to=2026-11-20";
const STEPS_A_DAY: usize = 5;
const PRICES: [(&str, i64); 5] = [("LAMP", 6_000), ("MUG", 1_199), ("COAL", 1_745), ("BREAD", 644), ("COLA", 819)];
const MENU: &str = r#"{"do":"restaurant","setup":{"entries":[{"what":"MUG"},{"what":"BREAD"}],"rooms":[{"name":"Cafe","tables":["1"]}],"service":{"hundredths":1000,"vat":"20"}}}"#;

struct Month {
    shop: Shop,
    product: Product,
    random: StdRng,
    serial: u32,
    sales: Vec<String>,
    orders: Vec<String>,
    gift_cards: Vec<String>,
    float_left: Money,
    results: Vec<Value>,
    /// The address of a venue's own pages.
    venue_pages: String,
}

impl Month {
    fn next_id(&mut self) -> String {
        self.serial += 1;
        format!("2777{:04}", self.serial)
    }

    /// Returns the lines, and what they cost.
    fn basket(&mut self) -> (Vec<Value>, Money) {
        let goods = Vec::from_iter(PRICES.sample(&mut self.random, 2));
        let count = self.random.random_range(1..=3);
        let lines = goods.iter().map(|(code, _)| json!({ "do": "sell", "code": code, "quantity": count.to_string() }));
        (lines.collect(), Money::from_minor(goods.iter().map(|(_, price)| price * count).sum()))
    }

    /// A step may be refused, as when its store is cut off. The next one then finds the till empty all the same.
    fn step(&mut self) -> Vec<Value> {
        let id = self.next_id();
        let (mut lines, due) = self.basket();
        let pay = |tender: &str, amount: Money| json!({ "do": "pay", "id": id, "tender": tender, "amount": amount });
        let pay_by = |tender: &str, number: &str, amount: Money| json!({ "do": "pay", "id": id, "tender": tender, "number": number, "amount": amount });
        let earlier = self.sales.choose(&mut self.random).map(|id| format!("@{id}"));
        let five = Money::from_minor(500);
        let kinds = if self.product == Product::Service { 17 } else { 13 };
        match self.random.random_range(0..kinds) {
            0 => lines.extend([json!({ "do": "tip", "amount": "1.50" }), pay("card", due)]),
            1 => lines.extend([json!({ "do": "discount", "percent": "7", "reason": "dent" }), pay("cash", due)]),
            2 => lines.extend([pay_by("named", "Cheque", five), pay("card", due - five)]),
            3 => {
                let sold = [json!({ "do": "sell", "code": "GIFT" }), json!({ "do": "answer", "gift": id })];
                lines.extend(sold.into_iter().chain([pay("card", due + Money::from_minor(6_000))]));
                self.gift_cards.push(id.clone());
            }
            4 => {
                lines.extend(self.gift_cards.choose(&mut self.random).map(|card| pay_by("gift", card, five)));
                lines.push(pay("cash", due));
            }
            5 => lines.extend([json!({ "do": "card", "number": FIRM }), pay_by("credit", FIRM, due), pay("cash", due)]),
            6 => lines = vec![json!({ "do": "pay_debt", "number": FIRM, "amount": five }), pay("cash", five)],
            7 if earlier.is_some() => {
                lines = vec![
                    json!({ "do": "return", "of": earlier, "lines": [{ "line": 1, "quantity": "1" }], "tender": "card" }),
                ];
            }
            8 if earlier.is_some() => {
                lines.insert(0, json!({ "do": "exchange", "of": earlier, "lines": [{ "line": 1, "quantity": "1" }] }));
                lines.push(pay("cash", due));
            }
            9 => {
                lines.push(json!({ "do": "place_order", "id": format!("order {id}"), "customer": { "name": "Lay" }, "deposit": five }));
                lines.push(json!({ "do": "pay", "tender": "card", "amount": five }));
                self.orders.push(format!("@order {id}"));
            }
            10 if !self.orders.is_empty() => {
                lines = vec![json!({ "do": "collect", "order": self.orders.pop() })];
                lines.extend([100, 200, 300].map(|amount| pay("cash", Money::from_minor(amount * 100))));
            }
            11 => lines.extend([json!({ "do": "buy_back", "data": "EMPTY", "quantity": "4" }), pay("cash", due)]),
            13.. => {
                lines = vec![json!({ "do": "open_order", "table": "1", "guests": 2 })];
                lines.extend(["MUG", "BREAD"].map(|code| json!({ "do": "add_dish", "code": code, "count": 2 })));
                lines.extend([
                    json!({ "do": "send" }),
                    json!({ "do": "take_check" }),
                    pay("cash", Money::from_minor(5_000)),
                ]);
            }
            _ => lines.extend([
                json!({ "do": "cash_out", "kind": "paid_out", "amount": "2", "reason": "milk" }),
                pay("cash", due),
            ]),
        }
        lines.push(json!({ "do": "cancel" }));
        lines
    }

    async fn run(&mut self, lines: impl IntoIterator<Item = Value>) {
        let script = String::from_iter(lines.into_iter().map(|line| format!("{line}\n")));
        let results = self.shop.try_run(&script).await;
        let sales = results.iter().filter(|result| result["receipt"]["kind"] == "sale");
        self.sales.extend(sales.filter_map(|result| Some(result["id"].as_str()?.to_owned())));
        self.results.extend(results);
    }

    async fn sell_tickets(&mut self, day: u32) {
        let store = self.shop.store.clone();
        let admin = Visitor::sign_in(&self.venue_pages, "admin", PASSWORD).await.expect("a session");
        let starts = NaiveDate::from_ymd_opt(2026, 11, day).and_then(|it| it.and_hms_opt(19, 0, 0)).expect("a time");
        let order = TillCommand::AddTickets(seats(plan(&admin, starts).await, [1, 2]));
        let chain = &*self.shop.chain();
        until("the tickets", async || chain.ask(&store, TillId(1), PATIENCE, order.clone()).await.ok()?.ok()).await;
        self.run([json!({ "do": "pay", "tender": "card", "amount": "1000" })]).await;
    }

    async fn trade(&mut self, day: u32, is_linked: bool) {
        let shift = opening(&format!("11-{day:02}"), "9");
        self.shop.run(shift.lines().take(if is_linked { 2 } else { 1 }).collect::<Vec<_>>().join("\n").as_str()).await;
        if self.product == Product::Show && day % 3 == 1 {
            self.sell_tickets(day).await;
        }
        let mut lines = Vec::from_iter((0..STEPS_A_DAY).flat_map(|_| self.step()));
        let counted = self.random.random_range(500..900);
        self.float_left = Money::from_minor(i64::from(day % 3) * 25_000);
        lines.push(json!({ "do": "close_shift", "counted": counted.to_string(), "float_left": self.float_left }));
        self.run(lines).await;
        assert_eq!(
            self.results.last().expect("a closing")["ok"],
            true,
            "{:#?}",
            &self.results[self.results.len() - 4..]
        );
    }

    async fn with_office_stopped(&mut self, work: impl FnOnce()) {
        self.shop.chain().hq().expect("it runs").clone().shutdown().await;
        self.shop.chain().interrupt_hq(async { work() }).await.expect("it starts again");
    }

    /// What the office has done comes back after a restore only from a store's copy of the trail.
    async fn trail_reaches_store(&mut self) {
        let store = self.shop.store.clone();
        let office = self.shop.chain().hq().expect("it runs").database().clone();
        let server = self.shop.chain().store(&store).expect("it runs").database.clone();
        let number =
            async |db: &Database, select: &str| db::sql(select, []).fetch_value::<i64>(&db.reader).await.ok()?;
        let is_kept = async || {
            number(&office, "SELECT COUNT(*) FROM trail_action WHERE NOT is_sealed")
                .await
                .filter(|count| *count == 0)?;
            let last = number(&office, "SELECT MAX(number) FROM trail_batch WHERE owner = ''").await?;
            number(&server, "SELECT MAX(number) FROM trail_batch WHERE owner <> ''").await.filter(|kept| *kept >= last)
        };
        until("the store has the trail", is_kept).await;
    }

    async fn link(&mut self, is_up: bool) {
        self.run([json!({ "do": "link", "between": ["store", "hq"], "up": is_up })]).await;
    }
}

async fn buy_goods(owner: &Visitor) {
    let supplier = owner.send_json(Method::POST, "/api/v1/stock/suppliers", &json!({ "name": "Wholesale" })).await;
    let lines = PRICES.map(|(code, _)| json!({ "item": code, "quantity": "500", "price": "2.00", "vat": "20" }));
    let delivery = json!({
        "kind": "delivery", "state": "posted", "at": "2026-11-01T06:00:00+00:00", "store": "S1", "party": supplier["id"], "lines": lines
    });
    until("the store", async || owner.try_send_json(Method::POST, "/api/v1/stock/documents", &delivery).await.ok())
        .await;
}

/// The stores' folders lie within the head office's, so only the files are its own.
fn copy_files(from: &Path, to: &Path) {
    let files =
        |folder: &Path| fs::read_dir(folder).expect("a folder").flatten().filter(|entry| entry.path().is_file());
    files(to).try_for_each(|entry| fs::remove_file(entry.path())).expect("they are removed");
    for entry in files(from).filter(|entry| entry.file_name() != link::identity::NOTE_FILE) {
        fs::copy(entry.path(), to.join(entry.file_name())).expect("it is copied");
    }
}

/// These are added up from the tills' answers alone.
#[derive(Debug, Default, PartialEq)]
struct Figures {
    net_sales: Money,
    /// It leaves out the tax on deposits, which the head office works out.
    tax: Money,
    tenders: BTreeMap<String, Money>,
}

const MONEY_TENDERS: [&str; 3] = ["card", "cash", "named"];

fn of_receipts(results: &[Value]) -> Figures {
    let mut figures = Figures::default();
    for receipt in
        results.iter().flat_map(|result| [&result["receipt"], &result["returned"]]).filter(|it| it.is_object())
    {
        let signed = |amount: Money| match receipt["kind"].as_str() {
            _ if receipt["tenders"] == json!([]) => Money::ZERO,
            Some("return") => -amount,
            _ => amount,
        };
        for line in receipt["lines"].as_array().expect("lines").iter().filter(|line| line["voided"] != true) {
            figures.tax += signed(money(&line["vat"]));
            if line["load"] != true && line["code"] != "EMPTY" {
                figures.net_sales += signed(money(&line["amount"]) - money(&line["vat"]));
            }
        }
        *figures.tenders.entry("cash".to_owned()).or_default() -= signed(money(&receipt["change"]));
        for paid in receipt["tenders"].as_array().expect("tenders") {
            let tender = paid["tender"].as_str().expect("a word");
            if MONEY_TENDERS.contains(&tender) {
                *figures.tenders.entry(tender.to_owned()).or_default() +=
                    signed(money(&paid["amount"]) + money(&paid["proof"]["tip"]));
            }
        }
    }
    figures
}

fn of_z_reports(results: &[Value]) -> Figures {
    let mut figures = Figures::default();
    for totals in results.iter().filter(|result| result["do"] == "close_shift").map(|result| &result["totals"]) {
        let totals: messages::v1::document::ShiftTotals = serde_json::from_value(totals.clone()).expect("a Z report");
        figures.net_sales += totals.sold.as_ref().expect("it has sales").net_sales;
        figures.tax += totals.each_tax().iter().map(|tax| tax.amount.sales - tax.amount.returns).sum();
        for tender in MONEY_TENDERS {
            *figures.tenders.entry(tender.to_owned()).or_default() +=
                totals.charged_by(serde_json::from_value(tender.into()).expect("a tender"));
        }
    }
    figures
}

async fn assert_reports_agree(owner: &Visitor, wanted: &Figures) {
    let net_sales = wanted.net_sales.to_string();
    for report in ["sales?", "sales?by=product&", "sales?by=hour&", "sales?by=store&", "cashiers?", "compare?"] {
        assert_eq!(total(owner, &format!("{report}{MONTH}"), "net_sales").await, net_sales, "{report}");
    }
    assert_eq!(total(owner, &format!("shifts?{MONTH}"), "net_sales").await, net_sales);
    let journal = debits(owner, MONTH).await;
    let credited = |accounts: &[&str]| -> Money {
        let is_meant = |id: &str| accounts.contains(&id.split('.').next().unwrap_or_default());
        journal.iter().filter(|(id, _)| is_meant(id)).map(|(_, amount)| -*amount).sum()
    };
    assert_eq!(credited(&["sales", "discounts", "returns"]), wanted.net_sales);
    assert_eq!(credited(&["tax", "tax_on_advances"]), wanted.tax);
    let tax_due = credited(&["tax"]).to_string();
    assert_eq!(total(owner, &format!("taxes?{MONTH}"), "tax_amount").await, tax_due);
    assert_eq!(owner.json(&format!("/api/v1/tax-return?{MONTH}")).await["figures"][0]["amount"], tax_due);

    for page in ["/money", "/sales"] {
        let text = owner.page(&format!("{page}?{MONTH}")).await.replace(',', "");
        assert!(text.contains(&net_sales), "{page} lacks {net_sales}");
    }
    let by_tender = rows(owner, &format!("sales?by=tender&{MONTH}")).await;
    let entries = summary(owner, MONTH).await;
    for (tender, amount) in &wanted.tenders {
        let reported = by_tender.iter().filter(|row| row["tender"] == tender.replace("named", "Cheque"));
        assert_eq!(reported.map(|row| money(&row["taken"])).sum::<Money>(), *amount, "{tender}: {by_tender:?}");
        let name = format!("paid_{}", tender.replace("named", "named_way"));
        assert_eq!(entries.get(&name), Some(amount), "{entries:?}");
    }
}

/// These features sum the receipts a little later, each for itself. Tickets have no margin.
async fn assert_features_agree(owner: &Visitor, product: Product, wanted: &Figures) {
    let sum = async |report: &str, column: &str| money(&total(owner, &format!("{report}{MONTH}"), column).await.into());
    let read = async || {
        let tickets = sum("venues_film?by=sale_day&", "without_tax").await;
        let of_checks =
            if product == Product::Service { sum("chain_day?", "net_sales").await } else { wanted.net_sales };
        [sum("stock_margin?", "revenue").await + tickets, of_checks]
    };
    let waiting = until("they agree", async || (read().await == [wanted.net_sales; 2]).then_some(()));
    if tokio::time::timeout(PATIENCE / 2, waiting).await.is_err() {
        assert_eq!(read().await, [wanted.net_sales; 2]);
    }
}

fn assert_export_agrees(data: &Path, wanted: &Figures) {
    let folder = tempfile::tempdir().expect("a folder");
    let period = ["--from", "2026-11-01", "--to", "2026-11-30"];
    let mut export = Command::new(binary("hq-node"));
    export.args(["exchange", "export", "--format", "json"]).args(period).arg("--data").arg(data);
    let output = export.arg("--out").arg(folder.path().join("")).output().expect("it runs");
    assert!(output.status.success(), "{output:?}");
    let file = fs::read_dir(folder.path()).expect("a folder").flatten().next().expect("a file");
    let exported: Value = serde_json::from_slice(&fs::read(file.path()).expect("it is read")).expect("JSON");
    let receipts = exported["receipts"].as_array().expect("a list");
    assert_eq!(receipts.iter().map(|receipt| money(&receipt["net_sales"])).sum::<Money>(), wanted.net_sales);
    for (tender, amount) in &wanted.tenders {
        let payments = receipts.iter().flat_map(|receipt| receipt["payments"].as_array().expect("a list"));
        let charged = payments.filter(|paid| paid["tender"] == **tender).map(|paid| money(&paid["charged"]));
        assert_eq!(charged.sum::<Money>(), *amount, "{tender}");
    }
}

async fn assert_balances_agree(month: &mut Month) {
    let mut on_gift_cards = Money::ZERO;
    for card in &month.gift_cards {
        let account = month.shop.chain().customer_accounts(card).await.expect("an answer");
        on_gift_cards += account.map_or(Money::ZERO, |wallets| money(&wallets[0]["balance"]));
    }
    let firm = month.shop.chain().customer_accounts(FIRM).await.expect("an answer").expect("an account");
    let owner = month.shop.visitor("admin").await;
    let balances = balances(&owner, MONTH).await;
    let balance = |account: &str| balances.get(account).copied().unwrap_or_default();
    assert_eq!(balance("gift_cards"), on_gift_cards);
    assert_eq!(balance("customers"), -money(&firm[0]["balance"]));
    assert_eq!(balance("deposits").to_string(), total(&owner, &format!("orders_deposits?{MONTH}"), "held_after").await);
    assert_eq!(balance("stock").to_string(), total(&owner, &format!("stock_turnover?{MONTH}"), "closing").await);
    assert_eq!(balance("suppliers").to_string(), total(&owner, &format!("stock_debts?{MONTH}"), "owed").await);
    assert_eq!([balance("cash"), balance("exchange")], [month.float_left, Money::ZERO], "every drawer is closed");
    let over_short = total(&owner, &format!("shifts?{MONTH}"), "over_short").await;
    assert_eq!((-debits(&owner, MONTH).await["over_short"]).to_string(), over_short);
}

async fn assert_hledger_agrees(owner: &Visitor, wanted: &Figures) {
    let journal = owner.page(&format!("/api/v1/journal?{MONTH}&format=hledger")).await;
    assert!(journal.contains(" = "), "it asserts balances: {journal}");
    let file = tempfile::NamedTempFile::new().expect("a file");
    fs::write(file.path(), journal).expect("it is written");
    let hledger = |words: &[&str]| {
        let output = Command::new("hledger")
            .env("LC_ALL", "C.UTF-8")
            .arg("-f")
            .arg(file.path())
            .args(words)
            .output()
            .expect("hledger is installed");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8_lossy(&output.stdout).into_owned()
    };
    hledger(&["check", "ordereddates"]);
    let income = hledger(&["balance", "^income", "--depth", "1", "--invert", "--no-total"]);
    assert!(income.contains(&wanted.net_sales.to_string()), "{income}");
}

fn trade_a_month(product: Product) {
    let seed = effort::setting::<u64>("OPENSTORE_BOOKS_SEED").unwrap_or(79);
    in_system(async {
        let shop = british_shop::open(product).await;
        let random = StdRng::seed_from_u64(seed + product as u64);
        let mut month = Month {
            float_left: Money::ZERO,
            shop,
            product,
            random,
            serial: 0,
            sales: vec![],
            orders: vec![],
            gift_cards: vec![],
            results: vec![],
            venue_pages: String::new(),
        };
        let store = month.shop.store.clone();
        month.shop.chain().ensure_store(&store).await.expect("it starts");
        match product {
            Product::Store => {}
            Product::Service => drop(month.shop.run(MENU).await),
            Product::Show => {
                let admin = Visitor::admin_of(month.shop.chain(), &store).await;
                set_up_venue(&admin).await;
                month.venue_pages = admin.at;
            }
        }
        buy_goods(&month.shop.visitor("admin").await).await;
        let data = month.shop.folder.path().to_owned();
        let backup = tempfile::tempdir().expect("a folder");
        let mut closed = BTreeMap::new();
        for day in 2..=29 {
            let is_linked = !matches!(day, 5 | 6 | 19..=21);
            month.link(is_linked).await;
            month.trade(day, is_linked).await;
            if day == 8 {
                month.with_office_stopped(|| copy_files(&data, backup.path())).await;
            }
            if day == 10 {
                let closing = json!({ "until": "2026-11-09", "anyway": true });
                let owner = month.shop.visitor("admin").await;
                owner.send_json(Method::PUT, "/api/v1/closing", &closing).await;
                let late = json!({ "store": "S1", "kind": "from_bank", "amount": "5", "at": "2026-11-08T12:00" });
                owner.send_json(Method::POST, "/api/v1/cash/entries", &late).await;
                closed = debits(&owner, "from=2026-11-01&to=2026-11-09").await;
            }
            if day == 12 {
                month.trail_reaches_store().await;
                let restore = || {
                    copy_files(backup.path(), &data);
                    program::recovery::declare_restored(&data).expect("it is noted");
                };
                month.with_office_stopped(restore).await;
                let owner = month.shop.visitor("admin").await;
                let is_closed = async || owner.json("/api/v1/closing").await["closed_until"] == "2026-11-09";
                until("the days are closed again", async || is_closed().await.then_some(())).await;
                let is_late = async || owner.page("/money/closing").await.contains("Cash from the bank");
                until("the entry comes late again", async || is_late().await.then_some(())).await;
                assert_eq!(debits(&owner, "from=2026-11-01&to=2026-11-09").await, closed);
            }
            if day == 21 {
                let owner = month.shop.visitor("admin").await;
                owner
                    .send_json(Method::PUT, "/api/v1/closing", &json!({ "until": "2026-11-20", "anyway": true }))
                    .await;
                closed = debits(&owner, CLOSED_DAYS).await;
            }
        }
        month.shop.run(r#"{"do":"settle","at":"2026-12-01T06:00:00+00:00"}"#).await;

        let wanted = of_receipts(&month.results);
        assert!(month.sales.len() > 80, "most steps go through: {}", month.sales.len());
        assert_eq!(of_z_reports(&month.results), wanted);
        let owner = month.shop.visitor("admin").await;
        assert_reports_agree(&owner, &wanted).await;
        assert_features_agree(&owner, product, &wanted).await;
        assert_eq!(debits(&owner, CLOSED_DAYS).await, closed, "closed days stay as they were");
        assert!(owner.page("/money/closing").await.contains("Receipts 1-"));
        assert_balances_agree(&mut month).await;
        assert_hledger_agrees(&owner, &wanted).await;
        assert_export_agrees(&data, &wanted);
        month.shop.close().await;
    });
}

#[test]
#[ignore = "slow"]
fn a_shop_has_one_set_of_figures() {
    trade_a_month(Product::Store);
}

#[test]
#[ignore = "slow"]
fn a_restaurant_has_one_set_of_figures() {
    trade_a_month(Product::Service);
}

#[test]
#[ignore = "slow"]
fn a_venue_has_one_set_of_figures() {
    trade_a_month(Product::Show);
}
