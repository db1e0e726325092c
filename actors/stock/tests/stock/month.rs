//! A random month in three stores, with tills that report weeks late and documents that are back-dated, corrected and
//! reversed. At every moment each item's stock and both its values must be those of the model, and the books must close.

use std::collections::BTreeMap;

use chrono::TimeDelta;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::ReceiptKind;
use domain::stock::document::{DocumentLine, DocumentState, StockDocument, StockDocumentKind};
use harness::effort;
use messages::v1::receipt::Receipt;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use rust_decimal::Decimal;
use sandbox::books::{Books, Moment, all_day_sums, assert_same, document, pieces, receipt};
use sandbox::in_system;
use sandbox::model::{self, Event, EventKind};
use stock::rules::recipe::Recipe;

use crate::stock::partitions::post_in_rivalry;
use crate::stock::turnover::assert_books_close;

const STORES: [&str; 3] = ["S1", "S2", "S3"];
/// The last but one is made ahead, the last when it is sold.
const ITEMS: [&str; 6] = ["BREAD", "CHEESE", "MILK", "TEA", "CAKE", "SANDWICH"];
const CAKE: [(&str, i64); 2] = [("BREAD", 500), ("MILK", 2_000)];
const SANDWICH: [(&str, i64); 2] = [("BREAD", 1_000), ("CHEESE", 35)];
const DAYS: i64 = 30;
/// The model puts the cost of goods that are written off under this key.
const LOST: i64 = 0;

type ClosedDay = (String, String, i64, i64, i64, i64);

struct Month {
    till_state: Books,
    random: StdRng,
    start: Moment,
    posted: BTreeMap<i64, StockDocument>,
    /// Each correction has the id of the first document that it stands for.
    first_ids: BTreeMap<i64, i64>,
    /// Documents are dated after it.
    open_from: Moment,
}

impl Month {
    /// Few different moments, so that many things happen at once.
    fn moment(&mut self, day: i64) -> Moment {
        self.start + TimeDelta::days(day) + TimeDelta::hours(self.random.random_range(0..8))
    }

    fn pick<T: Copy>(&mut self, among: &[T]) -> T {
        among[self.random.random_range(0..among.len())]
    }

    fn line(&mut self, items: &[&str], most: i64) -> DocumentLine {
        let item = self.pick(items);
        let price = Money::from_minor(self.random.random_range(1..5_000));
        let quantity = self.random.random_range(1..=most * 1_000);
        let quantity =
            if item == "CHEESE" { Quantity::from_thousandths(quantity) } else { pieces(1 + quantity / 1_000) };
        DocumentLine { price: Some(price.into()), ..DocumentLine::new(item, quantity) }
    }

    fn some_posted(&mut self, is_fit: impl Fn(&StockDocument) -> bool) -> Option<StockDocument> {
        let fit: Vec<i64> = self.posted.values().filter(|it| is_fit(it)).map(|it| it.id).collect();
        (!fit.is_empty()).then(|| self.pick(&fit)).map(|id| self.posted[&id].clone())
    }

    async fn document(&mut self, today: i64) {
        let back = self.pick(&[0, 0, 0, 1, 3, 12]);
        let store = self.pick(&STORES);
        let at = self.moment((today - back).max(0)).max(self.open_from);
        let mut new = |kind, items: &[&str], most| {
            let lines = (0..self.random.random_range(1..4)).map(|_| self.line(items, most)).collect();
            StockDocument { lines, ..document(kind, store, at, &[]) }
        };
        let unpriced = |mut document: StockDocument| {
            document.lines.iter_mut().for_each(|line| line.price = None);
            document
        };
        let all = [
            new(StockDocumentKind::Delivery, &ITEMS[..4], 60),
            new(StockDocumentKind::Delivery, &ITEMS[..4], 60),
            new(StockDocumentKind::SupplierReturn, &ITEMS[..4], 3),
            new(StockDocumentKind::WriteOff, &ITEMS[..5], 3),
            unpriced(new(StockDocumentKind::Count, &ITEMS[..5], 20)),
            new(StockDocumentKind::Production, &["CAKE"], 6),
            new(StockDocumentKind::CreditNote, &ITEMS[..4], 3),
            new(StockDocumentKind::CostChange, &ITEMS[..2], 20),
            StockDocument {
                party: STORES[usize::from(store == "S1")].to_owned(),
                ..new(StockDocumentKind::Transfer, &ITEMS[..5], 9)
            },
        ];
        let open_from = self.open_from;
        let stock = self.till_state.stock.clone();
        let answered: Vec<i64> = self.posted.values().map(|it| it.basis).collect();
        let may_change = |it: &StockDocument| it.id > 3 && it.at >= Some(open_from) && !answered.contains(&it.id);
        let draft = match self.random.random_range(0..all.len() + 6) {
            nth if nth < all.len() => all[nth].clone(),
            11 => {
                let Some(bought) = self.some_posted(|it| it.kind == StockDocumentKind::Delivery) else { return };
                let mut draft = stock.credit("test", bought.id).await.expect("a draft");
                draft.lines[0].price = Some(Money::from_minor(self.random.random_range(1..500)).into());
                let at = bought.at.max(Some(at));
                if self.random.random_bool(0.7) {
                    self.send_some_back(&bought, at).await;
                    let credited = pieces(self.random.random_range(1..40));
                    draft.lines[0].quantity = draft.lines[0].quantity.min(credited);
                }
                StockDocument { at, ..draft }
            }
            9 => {
                let Some(old) = self.some_posted(may_change) else { return };
                stock.reverse("test", old.id).await.expect("reversed");
                self.posted.remove(&old.id);
                return;
            }
            10 => {
                let Some(old) = self.some_posted(|it| may_change(it) && it.kind == StockDocumentKind::Delivery) else {
                    return;
                };
                let mut draft = stock.correct("test", old.id).await.expect("a draft");
                draft.lines[0] = self.line(&ITEMS[..4], 60);
                self.posted.remove(&old.id);
                self.first_ids.insert(draft.id, self.first_id(old.id));
                draft
            }
            _ => {
                let Some(sent) = self.some_posted(|it| it.kind == StockDocumentKind::Transfer) else { return };
                let mut draft = stock.receive("test", sent.id).await.expect("a draft");
                let Some(first) = draft.lines.first_mut() else {
                    return stock.delete("test", draft.id, draft.version).await.expect("deleted");
                };
                first.quantity = first.quantity.min(pieces(self.random.random_range(1..9)));
                first.damaged = first.quantity.min(pieces(self.pick(&[0, 0, 1])));
                StockDocument { at: sent.at.max(Some(at)), ..draft }
            }
        };
        let may_be_refused = draft.kind.changes_cost();
        let posted = match stock.enter("test", draft).await {
            // There may be no goods to write down, or a credit may be more than they cost.
            Err(stock::StockError::Invalid(_)) if may_be_refused => return,
            result => result.expect("posted"),
        };
        assert_eq!(posted.state, DocumentState::Posted);
        self.posted.insert(posted.id, posted);
    }

    /// Returns some goods of a delivery's first line at its price.
    async fn send_some_back(&mut self, delivery: &StockDocument, at: Option<Moment>) {
        let first = &delivery.lines[0];
        let quantity = first.quantity.min(pieces(self.random.random_range(1..12)));
        let lines = vec![DocumentLine { price: first.price, ..DocumentLine::new(&first.item, quantity) }];
        let empty = document(StockDocumentKind::SupplierReturn, &delivery.store, self.start, &[]);
        let posted = self.till_state.enter(StockDocument { at, lines, ..empty }).await;
        self.posted.insert(posted.id, posted);
    }

    /// Returns how much of one line of a delivery its credit notes name.
    fn credited(&self, delivery: &StockDocument, line: &DocumentLine) -> Decimal {
        let units = |it: &StockDocument| -> Decimal {
            it.lines.iter().filter(|other| other.item == line.item).map(|other| other.quantity.to_decimal()).sum()
        };
        let named = self.posted.values().filter(|it| it.basis == delivery.id).map(units).max().unwrap_or_default();
        (line.quantity.to_decimal() * named / units(delivery)).trunc_with_scale(3)
    }

    fn first_id(&self, id: i64) -> i64 {
        self.first_ids.get(&id).copied().unwrap_or(id)
    }

    /// Returns the credit for one line of a delivery. The lines of an item share its credits by their amounts.
    fn credit(&self, delivery: &StockDocument, index: usize) -> Decimal {
        let sum = |lines: &[DocumentLine]| -> Decimal {
            lines.iter().filter(|line| line.item == delivery.lines[index].item).map(amount_of).sum()
        };
        let mut left: Decimal =
            self.posted.values().filter(|it| it.basis == delivery.id).map(|it| sum(&it.lines)).sum();
        let mut share = Decimal::ZERO;
        for nth in 0..=index {
            share = model::part(left, sum(&delivery.lines[nth..=nth]), sum(&delivery.lines[nth..]));
            left -= share;
        }
        share
    }

    /// Makes a return name an earlier sale of any store, and bring back some of its first line.
    fn answer_sale(&mut self, back: Receipt, earlier: &[Receipt]) -> Receipt {
        let sales = Vec::from_iter(earlier.iter().filter(|it| it.kind == ReceiptKind::Sale && it.at < back.at));
        if back.kind == ReceiptKind::Sale || sales.is_empty() || self.random.random_ratio(1, 4) {
            return back;
        }
        let sale = self.pick(&sales);
        let line = (sale.lines[0].code.0.clone(), sale.lines[0].quantity.min(pieces(1)), Money::from_minor(9_900));
        let mut back = receipt((back.store.as_str(), back.till.0, back.sequence), back.at, true, &[line]);
        back.of = Some(sale.uid);
        back.lines[0].of_line = Some(1);
        back
    }

    /// What the documents that stand at the end say.
    fn events(&self) -> Vec<Event> {
        let mut events = Vec::new();
        let mut on_the_way = BTreeMap::<i64, Decimal>::new();
        let key = |id: i64, item: &str| {
            id * 100 + i64::try_from(ITEMS.iter().position(|it| *it == item).expect("known")).expect("small")
        };
        let mut posted: Vec<&StockDocument> = self.posted.values().collect();
        posted.sort_by_key(|it| it.at);
        for it in posted {
            let order = (it.at.expect("dated").timestamp_millis(), 0, self.first_id(it.id));
            let mut add =
                |item: &str, what| events.push(Event { order, store: it.store.clone(), item: item.to_owned(), what });
            if it.kind == StockDocumentKind::Count {
                it.quantities().into_iter().for_each(|(item, found)| add(item, EventKind::Count(found.to_decimal())));
                continue;
            }
            for ((index, line), nth) in it.lines.iter().enumerate().zip(10..) {
                let item = line.item.as_str();
                let quantity = line.quantity.to_decimal();
                match it.kind {
                    StockDocumentKind::Delivery => {
                        let invoiced = amount_of(line);
                        let credit = self.credit(it, index);
                        let credited = self.credited(it, line);
                        add(item, EventKind::Buy { quantity, amount: invoiced - credit });
                        if !credited.is_zero() {
                            add(item, EventKind::CreditSome { quantity, invoiced, credited, credit });
                        }
                    }
                    StockDocumentKind::SupplierReturn => {
                        add(item, EventKind::SendBack { quantity, amount: amount_of(line) });
                    }
                    StockDocumentKind::CostChange => {
                        add(item, EventKind::Reprice { quantity, amount: amount_of(line) })
                    }
                    StockDocumentKind::CreditNote if it.basis != 0 => {}
                    StockDocumentKind::CreditNote => add(item, EventKind::Rebate { quantity, amount: amount_of(line) }),
                    StockDocumentKind::Transfer => {
                        *on_the_way.entry(key(it.id, item)).or_default() += quantity;
                        add(item, EventKind::Send { key: key(it.id, item), quantity });
                    }
                    StockDocumentKind::Arrival => {
                        let left = on_the_way.get_mut(&key(it.basis, item)).expect("it was sent");
                        let sent_ms = self.posted[&it.basis].at.expect("dated").timestamp_millis();
                        add(item, EventKind::Get { key: key(it.basis, item), quantity, of: *left, sent_ms });
                        add(item, EventKind::Send { key: LOST, quantity: line.damaged.to_decimal() });
                        *left -= quantity;
                    }
                    StockDocumentKind::Production => {
                        let key = it.id * 100 + nth;
                        CAKE.iter().for_each(|(part, each)| {
                            add(part, EventKind::Send { key, quantity: quantity * Decimal::new(*each, 3) })
                        });
                        add(item, EventKind::Get { key, quantity, of: quantity, sent_ms: i64::MIN });
                    }
                    _ => add(item, EventKind::Send { key: LOST, quantity }),
                }
            }
        }
        events
    }
}

fn amount_of(line: &DocumentLine) -> Decimal {
    (line.quantity.to_decimal() * line.price.expect("priced").to_decimal() + Decimal::new(5, 3)).trunc_with_scale(2)
}

/// Returns the events of each line of a receipt, in which a sandwich is its ingredients.
fn line_events(receipt: &Receipt) -> Vec<Vec<Event>> {
    let taken_apart = |event: Event| {
        let (&EventKind::Change(by), "SANDWICH") = (&event.what, event.item.as_str()) else { return vec![event] };
        let part = |(item, each): (&str, i64)| Event {
            item: item.to_owned(),
            what: EventKind::Change(by * Decimal::new(each, 3)),
            ..event.clone()
        };
        SANDWICH.map(part).into()
    };
    model::sold(receipt).map(taken_apart).collect()
}

fn receipt_events(receipts: &[Receipt]) -> Vec<Event> {
    let mut events = Vec::from_iter(receipts.iter().map(line_events));
    let mut key = LOST;
    for (sold, sale) in receipts.iter().enumerate() {
        let mut returns = Vec::from_iter((0..receipts.len()).filter(|nth| receipts[*nth].of == Some(sale.uid)));
        returns.sort_by_key(|nth| receipts.get(*nth).map(|it| (it.at, it.store.to_string(), it.till.0, it.sequence)));
        if returns.is_empty() {
            continue;
        }
        let mut first_line = std::mem::take(&mut events[sold][0]);
        for (part, event) in first_line.iter_mut().enumerate() {
            key -= 1;
            let EventKind::Change(taken) = event.what else { panic!("it is a sale") };
            event.what = EventKind::Send { key, quantity: -taken };
            let mut before = Decimal::ZERO;
            for back in &returns {
                let event = &mut events[*back][0][part];
                let EventKind::Change(quantity) = event.what else { panic!("it is a return") };
                event.what = EventKind::TakeBack { key, quantity, before, of: -taken };
                before += quantity;
            }
        }
        events[sold][0] = first_line;
    }
    events.into_iter().flatten().flatten().collect()
}

fn recipe(is_made_to_order: bool, parts: &[(&str, i64)]) -> Recipe {
    let parts = parts.iter().map(|(item, each)| ((*item).to_owned(), Quantity::from_thousandths(*each))).collect();
    Recipe { is_made_to_order, yields: Quantity::ONE, parts }
}

#[derive(Clone, Copy)]
enum MonthPosters {
    One,
    /// Several processes post while documents are entered, the period is closed and the ledger is rebuilt.
    Rivals,
}

async fn live_through(seed: u64, posters: MonthPosters) {
    let folder = tempfile::tempdir().expect("a folder");
    let start = "2026-03-01T09:00:00+02:00".parse().expect("a time");
    let till_state = Books::open(folder.path(), start, ITEMS.map(str::to_owned)).await;
    till_state.stock.put_recipe("CAKE", recipe(false, &CAKE)).await.expect("a recipe");
    till_state.stock.put_recipe("SANDWICH", recipe(true, &SANDWICH)).await.expect("a recipe");
    let mut month = Month {
        till_state,
        random: StdRng::seed_from_u64(seed),
        start,
        posted: BTreeMap::new(),
        first_ids: BTreeMap::new(),
        open_from: start,
    };
    for store in STORES {
        let opening = month
            .till_state
            .enter(document(StockDocumentKind::Delivery, store, start, &[("BREAD", 20, "3.33"), ("MILK", 7, "1.01")]))
            .await;
        month.posted.insert(opening.id, opening);
    }
    let mut all = Vec::<Receipt>::new();
    let mut unsent = Vec::<(i64, Receipt)>::new();
    let mut sequences = BTreeMap::new();
    let closed_days = &format!(
        "SELECT store || item || kind || about, CAST(day AS TEXT), quantity, average, fifo, revenue FROM {} \
         WHERE day <= '2026-03-10' ORDER BY 1, 2",
        all_day_sums()
    );
    let mut closed = Vec::<ClosedDay>::new();
    for day in 0..DAYS + 15 {
        month.till_state.clock.set(start + TimeDelta::days(day) + TimeDelta::hours(9));
        for _ in (0..month.random.random_range(5..25)).filter(|_| day < DAYS) {
            let store = month.pick(&STORES);
            let till = month.pick(&[1, 2]);
            let at = month.moment(day);
            let lines: Vec<_> = (0..month.random.random_range(1..4)).map(|_| month.line(&ITEMS, 3)).collect();
            let lines: Vec<_> =
                lines.into_iter().map(|line| (line.item, line.quantity, Money::from_minor(9_900))).collect();
            let sequence = sequences.entry((store, till)).and_modify(|it| *it += 1).or_insert(1);
            let new = receipt((store, till, *sequence), at, month.random.random_ratio(1, 6), &lines);
            let new = month.answer_sale(new, &all);
            all.push(new);
            // The second tills report every two weeks. Now and then a receipt is parked and comes after later ones.
            let due = if till == 2 { (day / 14 + 1) * 14 } else { day + month.pick(&[0, 0, 0, 0, 0, 0, 2]) };
            unsent.push((due, all[all.len() - 1].clone()));
        }
        let sent: Vec<_> = unsent.extract_if(.., |(due, _)| *due <= day).map(|(_, receipt)| receipt).collect();
        month.till_state.take(&sent).await;
        month.till_state.take(&sent[..sent.len().min(2)]).await;
        let books = month.till_state.clone();
        let rivals = actix_web::rt::spawn(async move {
            if let MonthPosters::Rivals = posters {
                let rebuild = async {
                    if day == 20 {
                        books.stock.rebuild().await.expect("rebuilt");
                    }
                };
                tokio::join!(post_in_rivalry(&books, &STORES), rebuild);
            }
        });
        for _ in (0..4).filter(|_| day < DAYS) {
            month.document(day).await;
            if month.random.random_bool(0.4) {
                month.till_state.stock.catch_up().await.expect("posted");
            }
        }
        if day == 11 {
            month.till_state.stock.close("test", "2026-03-10".parse().expect("a day")).await.expect("closed");
            (closed, month.open_from) = (month.till_state.rows(closed_days).await, start + TimeDelta::days(10));
        }
        rivals.await.expect("no poster failed");
    }
    month.till_state.stock.catch_up().await.expect("posted");
    let mut events = month.events();
    events.extend(receipt_events(&all));
    let expected = model::history(events);
    let till_state = &month.till_state;
    let net = |it: &Receipt| (it.total - it.vat[0].amount).minor() * if it.kind == ReceiptKind::Sale { 1 } else { -1 };
    for what in ["as it came", "rebuilt"] {
        assert_same(&till_state.history().await, &expected, &format!("seed {seed}, {what}"));
        assert!(
            till_state.rows::<ClosedDay>(closed_days).await == closed && !closed.is_empty(),
            "seed {seed}, {what}: a closed day changed"
        );
        let revenue =
            till_state.rows::<i64>(&format!("SELECT CAST(SUM(revenue) AS BIGINT) FROM {}", all_day_sums())).await;
        assert_eq!(revenue, [all.iter().map(net).sum::<i64>()], "seed {seed}, {what}");
        let documents = Vec::from_iter(month.posted.values());
        let days = [0, 4, 10, 11, 19, 50].map(|day| (start + TimeDelta::days(day)).date_naive());
        let closing = assert_books_close(till_state, &documents, &days, &format!("seed {seed}, {what}")).await;
        let by_model =
            [1, 2].map(|method| expected.values().map(|steps| steps[steps.len() - 1].1[method]).sum::<i64>());
        assert_eq!(closing, by_model, "seed {seed}, {what}");
        assert_eq!(till_state.stock.rebuild().await.expect("rebuilt").1, 0, "seed {seed}");
    }
    month.till_state.database.close().await.expect("closed");
}

#[test]
#[ignore = "slow"]
fn in_a_random_month_stock_equals_the_model_at_every_moment_and_the_books_close() {
    for seed in (effort::first_seed()..).take(effort::share(1, 200)) {
        in_system(live_through(seed, MonthPosters::One));
    }
}

#[test]
#[ignore = "long; needs PostgreSQL"]
fn a_random_month_comes_out_the_same_when_rivals_post_it_and_take_each_others_leases() {
    for seed in (effort::first_seed()..).take(effort::share(1, 100)) {
        in_system(live_through(seed, MonthPosters::Rivals));
    }
}
