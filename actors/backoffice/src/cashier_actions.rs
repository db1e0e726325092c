//! Sums by day what each cashier has done that lowers the money due or pays value out, and says when that stands out.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{Days, NaiveDate};
use db::bulk::{self, UpsertSpec};
use db::filter::SqlFilter;
use db::{Executor, QueryExt};
use domain::books::BookAccount;
use domain::ids::{OperatorNumber, StoreId};
use domain::money::Money;
use domain::receipt::ReceiptKind;
use domain::receipt::off::OffBy;
use domain::tender::{NamedWay, TenderKind};
use domain::word::{from_word, word_of};
use messages::codec::from_body;
use messages::v1::document::{AuditKind, CashKind, Document, ShiftClosed};
use messages::v1::receipt::{Receipt, ReceiptLine, ReceiptTender};
use migrations::trade::{cash_movement, shift};
use program::books::PostingAge;
use sea_orm::{DatabaseTransaction, DbErr, FromQueryResult, Value};
use serde::Serialize;
use strum::VariantArray;
use trade::receipts::{self, COLUMNS, ReceiptKey, StoredReceipt, StoredReceiptKind};

use crate::cash::drawers::{DrawerId, floats_short};
use crate::cash::postings::day_of_move;
use crate::day_corrections::MovingReceipt;
use crate::parked::PARKED;

const CASHIER_ACTION: UpsertSpec = UpsertSpec {
    replace: &["is_seen"],
    ..UpsertSpec::sums(
        "cashier_action",
        &["business_day", "store", "operator", "action"],
        &["times", "amount", "weight"],
    )
};
/// An action without an amount stands out if it is done this often in a day.
const TIMES_STANDING_OUT: i64 = 10;
const STANDING_OUT_MAX: usize = 200;
const OF_DAY: &str = "business_day = $1 AND store = $2";
/// Cash movements are looked for in the shifts that began this long before a day.
const SHIFT_DAYS_MAX: Days = Days::new(7);

/// Their names are stored: never rename them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, VariantArray)]
#[serde(rename_all = "snake_case")]
pub(crate) enum LossAction {
    /// It was parked, and never recalled.
    Parked,
    Cancelled,
    Voided,
    Discounted,
    RefundedCash,
    /// It went to a card or by a named way, and no terminal has confirmed whose that was.
    RefundedUnconfirmed,
    RefundedWithoutReceipt,
    RefundedDeposit,
    BoughtEmpties,
    ExchangedForGiftCard,
    /// Cash was corrected to an account, or to a card or a named way that no terminal has approved.
    CorrectedToCard,
    /// A card was booked by hand although the till has a terminal.
    CardByHand,
    /// It was sold on credit, and nobody's account was charged.
    AnonymousCredit,
    /// It never stands out, because a shop may get most of its money that way. Its balance shows what has not come.
    VouchedForWay,
    /// The terminal's slip at the closing had less than the receipts say was paid by card.
    CardsShort,
    /// The shift began with less than the one before had left in the drawer.
    FloatShort,
    PaidOut,
    PickupWithoutReason,
    OpenedDrawer,
    Reprinted,
}

impl LossAction {
    /// A cashier's day stands out from this weight on. `limit` is what a cashier of the country may usually pay out.
    fn threshold(self, limit: Money) -> i64 {
        use LossAction::*;
        match self {
            OpenedDrawer | Reprinted => TIMES_STANDING_OUT,
            VouchedForWay => i64::MAX,
            CardsShort | FloatShort => limit.minor() / 10,
            Parked | ExchangedForGiftCard | CorrectedToCard | AnonymousCredit => limit.minor() / 2,
            RefundedWithoutReceipt | RefundedDeposit | BoughtEmpties | CardByHand | PaidOut => limit.minor(),
            Cancelled | Voided | Discounted | RefundedCash | RefundedUnconfirmed | PickupWithoutReason => {
                limit.minor() * 2
            }
        }
    }

    fn is_of_ended_receipt(self) -> bool {
        use LossAction::*;
        !matches!(self, Parked | CardsShort | FloatShort | PaidOut | PickupWithoutReason | OpenedDrawer | Reprinted)
    }

    pub(crate) fn has_amount(self) -> bool {
        !matches!(self, LossAction::OpenedDrawer | LossAction::Reprinted)
    }
}

/// The goods of a customer's order or of a restaurant's check stay there, however their receipt ends.
fn is_still_owed(receipt: &Receipt) -> bool {
    receipt.order.is_some() || receipt.check.as_ref().is_some_and(|check| check.order != receipt.uid.0)
}

fn voided(receipt: &Receipt) -> Money {
    let lines = receipt.lines.iter().filter(|line| line.voided).map(|line| line.amount);
    lines.chain(receipt.reductions.iter().map(|part| part.amount)).sum()
}

fn actions_of_receipt(receipt: &Receipt) -> Vec<(LossAction, Money)> {
    let paid = |is_meant: fn(&ReceiptTender) -> bool| -> Money {
        receipt.tenders.iter().filter(|tender| is_meant(tender)).map(|tender| tender.amount).sum()
    };
    let lines = |is_meant: fn(&ReceiptLine) -> bool| -> Money {
        receipt.lines.iter().filter(|line| !line.voided && is_meant(line)).map(|line| line.amount).sum()
    };
    let mut actions = vec![(LossAction::Voided, voided(receipt))];
    // A restaurant closes the orders that a delivery site has been paid for in this way.
    if receipt.kind == ReceiptKind::Sale && receipt.check.is_none() {
        let on_credit = receipt.tenders.iter().filter(|paid| receipt.account_of(paid) == BookAccount::AnonymousCredit);
        actions.push((LossAction::AnonymousCredit, on_credit.map(|paid| paid.amount).sum()));
    }
    match receipt.kind {
        ReceiptKind::Sale if receipt.is_retendered => {
            let is_unproven = |it: &ReceiptTender| it.tender != TenderKind::Cash && it.proof.is_none();
            // One that was parked has counted for whoever took the cash out.
            actions.extend(receipt.recalled.is_none().then(|| (LossAction::CorrectedToCard, paid(is_unproven))));
        }
        ReceiptKind::Sale => {
            let parts = receipt.lines.iter().filter(|line| !line.voided).flat_map(|line| &line.off);
            actions.extend([
                (LossAction::Discounted, parts.filter(|off| off.by == OffBy::Hand).map(|off| off.amount).sum()),
                (
                    LossAction::ExchangedForGiftCard,
                    paid(|it| it.tender == TenderKind::Exchange).min(lines(|it| it.load)),
                ),
                (LossAction::CardByHand, paid(|it| it.way_id() == NamedWay::CARD_BY_HAND)),
                (LossAction::VouchedForWay, paid(|it| it.way.is_some() && it.way_id() != NamedWay::CARD_BY_HAND)),
            ]);
        }
        ReceiptKind::Return if receipt.is_retendered => {}
        ReceiptKind::Return if receipt.moves_deposit() => actions.push((LossAction::RefundedDeposit, receipt.total)),
        ReceiptKind::Return if receipt.is_without_receipt() => {
            let empties = lines(ReceiptLine::is_packaging_deposit);
            actions.extend([
                (LossAction::BoughtEmpties, empties),
                (LossAction::RefundedWithoutReceipt, receipt.total - empties),
            ]);
        }
        ReceiptKind::Return => actions.extend([
            (LossAction::RefundedCash, paid(|it| it.tender == TenderKind::Cash)),
            (LossAction::RefundedUnconfirmed, paid(|it| it.tender.is_cashless() && it.proof.is_none())),
        ]),
    }
    actions
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ActionDay {
    pub(crate) day: NaiveDate,
    pub(crate) store: String,
}

impl ActionDay {
    fn values(&self) -> [Value; 2] {
        [self.day.into(), self.store.as_str().into()]
    }

    fn key(&self, operator: &str, action: LossAction) -> ActionKey {
        ActionKey { place: self.clone(), operator: operator.to_owned(), action }
    }
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct ActionKey {
    place: ActionDay,
    operator: String,
    action: LossAction,
}

#[derive(Clone, Copy, Default, PartialEq, FromQueryResult)]
struct ActionSums {
    times: i64,
    amount: i64,
    /// It is the amount, or the times of an action without one, that no supervisor has approved.
    weight: i64,
}

#[derive(FromQueryResult)]
struct StoredAction {
    operator: String,
    action: String,
    #[sea_orm(nested)]
    sums: ActionSums,
}

#[derive(FromQueryResult)]
struct StoredNote {
    operator: String,
    kind: String,
}

/// It has what is to be added to the stored sums.
#[derive(Default)]
pub(crate) struct ActionBatch(BTreeMap<ActionKey, ActionSums>);

impl ActionBatch {
    /// `times` is 1, or −1 to take the action back.
    fn add(&mut self, key: ActionKey, times: i64, amount: Money, is_approved: bool) {
        let weight = if key.action.has_amount() { amount.minor() } else { 1 };
        let sums = self.0.entry(key).or_default();
        sums.times += times;
        sums.amount += times * amount.minor();
        sums.weight += if is_approved { 0 } else { times * weight };
    }

    pub(crate) fn add_receipt(&mut self, receipt: &Receipt, kind: StoredReceiptKind, day: NaiveDate, times: i64) {
        let actions = match kind {
            StoredReceiptKind::Sale | StoredReceiptKind::Return => actions_of_receipt(receipt),
            StoredReceiptKind::Cancelled if !is_still_owed(receipt) => {
                vec![(LossAction::Cancelled, receipt.total), (LossAction::Voided, voided(receipt))]
            }
            StoredReceiptKind::Parked if receipt.is_retendered && receipt.recalled.is_none() => {
                vec![(LossAction::CorrectedToCard, receipt.total)]
            }
            StoredReceiptKind::Cancelled | StoredReceiptKind::Parked => Vec::new(),
        };
        for (action, amount) in actions.into_iter().filter(|(_, amount)| amount.is_positive()) {
            // An approval of one thing says nothing about another.
            let approves = |right: &str| match action {
                LossAction::Voided => right == "void_lines",
                LossAction::Discounted => right == "discount",
                LossAction::AnonymousCredit => right == "sell_on_credit",
                LossAction::Cancelled => right == "cancel_receipt",
                LossAction::CardByHand | LossAction::VouchedForWay | LossAction::ExchangedForGiftCard => false,
                _ => receipt.kind == ReceiptKind::Return,
            };
            let key = ActionDay { day, store: receipt.store.to_string() }.key(&receipt.operator.0, action);
            self.add(key, times, amount, receipt.approvals.iter().any(|approval| approves(&approval.right)));
        }
    }

    /// Takes the stored sums of these actions off, so that the batch replaces them.
    async fn replace(
        &mut self,
        db: &DatabaseTransaction,
        place: &ActionDay,
        is_replaced: fn(LossAction) -> bool,
    ) -> Result<(), DbErr> {
        let select = format!("SELECT operator, action, times, amount, weight FROM cashier_action WHERE {OF_DAY}");
        for StoredAction { operator, action, sums } in db::sql(select, place.values()).fetch_rows(db).await? {
            let Some(action) = from_word(&action).filter(|action| is_replaced(*action)) else { continue };
            let change = self.0.entry(place.key(&operator, action)).or_default();
            change.times -= sums.times;
            change.amount -= sums.amount;
            change.weight -= sums.weight;
        }
        Ok(())
    }

    /// Reads again the sales that are still parked. Any till may have recalled one.
    async fn read_parked(&mut self, db: &DatabaseTransaction, place: &ActionDay) -> Result<(), DbErr> {
        self.replace(db, place, |action| action == LossAction::Parked).await?;
        let select = format!(
            "SELECT {COLUMNS} FROM receipt r WHERE {OF_DAY} AND kind = 'parked' AND kind <> 'sale' \
             AND EXISTS (SELECT 1 FROM parked_receipt p WHERE p.uid = r.uid AND p.state = '{PARKED}')"
        );
        let parked: Vec<StoredReceipt> = db::sql(select, place.values()).fetch_rows(db).await?;
        for receipt in parked.iter().filter_map(|row| row.decode().ok()).filter(|parked| !is_still_owed(parked)) {
            self.add(place.key(&receipt.operator.0, LossAction::Parked), 1, receipt.total, false);
        }
        Ok(())
    }

    /// Adds what a document says was done at a drawer.
    async fn add_at_drawer(&mut self, db: &DatabaseTransaction, document: &Document) -> Result<(), DbErr> {
        let day_of_shift = async |drawer: DrawerId| drawer.shift(db).await.map(|shift| Some(shift?.business_day));
        let mut add = |day: Option<NaiveDate>, store: &StoreId, operator: &OperatorNumber, action, amount| {
            if let Some(day) = day {
                self.add(ActionDay { day, store: store.to_string() }.key(&operator.0, action), 1, amount, false);
            }
        };
        match document {
            Document::CashMoved(moved) if moved.amount.is_negative() => {
                let Some(action) = action_of_move(word_of(&moved.kind), &moved.reason) else { return Ok(()) };
                let drawer = DrawerId::of(&moved.store, moved.till, moved.shift);
                let day = day_of_move(db, &drawer, moved.at.timestamp_millis()).await?;
                add(day, &moved.store, &moved.operator, action, -moved.amount);
            }
            Document::AuditNoted(noted) => {
                let Some(action) = action_of_note(word_of(&noted.kind)) else { return Ok(()) };
                let day = match noted.business_day {
                    None => day_of_shift(DrawerId::of(&noted.store, noted.till, noted.shift)).await?,
                    stated => stated,
                };
                add(day, &noted.store, &noted.operator, action, Money::ZERO);
            }
            Document::ShiftOpened(opened) => {
                let shift = DrawerId::of(&opened.store, opened.till, opened.shift).shift(db).await?;
                for (_, short) in floats_short(db, shift.as_slice()).await? {
                    add(Some(opened.business_day), &opened.store, &opened.operator, LossAction::FloatShort, short);
                }
            }
            Document::ShiftClosed(closed) => {
                let Some(short) = cards_short(closed) else { return Ok(()) };
                let day = day_of_shift(DrawerId::of(&closed.store, closed.till, closed.totals.shift)).await?;
                add(day, &closed.store, &closed.operator, LossAction::CardsShort, short);
            }
            _ => {}
        }
        Ok(())
    }

    /// Reads again all of a day that no ended receipt has: parked sales, and what was done at the drawers.
    async fn read_rare(&mut self, db: &DatabaseTransaction, place: &ActionDay) -> Result<(), DbErr> {
        self.read_parked(db, place).await?;
        self.replace(db, place, |action| !action.is_of_ended_receipt() && action != LossAction::Parked).await?;

        let kinds = [AuditKind::DrawerOpened, AuditKind::Reprinted].map(|kind| word_of(&kind));
        let select = format!("SELECT operator, kind FROM audit WHERE {OF_DAY} AND kind IN ('{}')", kinds.join("', '"));
        for StoredNote { operator, kind } in db::sql(select, place.values()).fetch_rows(db).await? {
            let Some(action) = action_of_note(&kind) else { continue };
            self.add(place.key(&operator, action), 1, Money::ZERO, false);
        }

        let select = format!("SELECT * FROM shift WHERE {OF_DAY}");
        let shifts: Vec<shift::Model> = db::sql(select, place.values()).fetch_rows(db).await?;
        for (shift, short) in floats_short(db, &shifts).await? {
            self.add(place.key(&shift.operator, LossAction::FloatShort), 1, short, false);
        }
        for closed in shifts.iter().filter_map(|shift| from_body::<ShiftClosed>(shift.closing.as_ref()?).ok()) {
            if let Some(short) = cards_short(&closed) {
                self.add(place.key(&closed.operator.0, LossAction::CardsShort), 1, short, false);
            }
        }
        self.read_cash_moves(db, place).await
    }

    async fn read_cash_moves(&mut self, db: &DatabaseTransaction, place: &ActionDay) -> Result<(), DbErr> {
        let select = "SELECT c.* FROM shift s JOIN cash_movement c USING (store, till, shift) \
                      WHERE s.business_day BETWEEN $3 AND $1 AND s.store = $2 AND c.amount < 0";
        let values = place.values().into_iter().chain([(place.day - SHIFT_DAYS_MAX).into()]);
        let moves: Vec<cash_movement::Model> = db::sql(select, values).fetch_rows(db).await?;
        for moved in moves {
            let Some(action) = action_of_move(&moved.kind, &moved.reason) else { continue };
            let drawer = DrawerId { store: moved.store, till: moved.till, shift: moved.shift };
            if day_of_move(db, &drawer, moved.at_ms).await? == Some(place.day) {
                self.add(place.key(&moved.operator, action), 1, Money::from_minor(-moved.amount), false);
            }
        }
        Ok(())
    }

    /// A cashier's day that changes stands out again. What was done before an upgrade never does.
    pub(crate) async fn write(self, transaction: &DatabaseTransaction, age: PostingAge) -> Result<(), DbErr> {
        let mut rows: Vec<Value> = Vec::new();
        for (ActionKey { place, operator, action }, sums) in self.0 {
            if sums != ActionSums::default() {
                rows.extend(place.values());
                rows.extend([operator.into(), word_of(&action).into()]);
                rows.extend([sums.times, sums.amount, sums.weight].map(Value::from));
                rows.push((age == PostingAge::History).into());
            }
        }
        bulk::write(transaction, &CASHIER_ACTION, rows).await
    }
}

/// `kind` is the stored word of a movement that takes cash out.
fn action_of_move(kind: &str, reason: &str) -> Option<LossAction> {
    if kind == word_of(&CashKind::PaidOut) {
        return Some(LossAction::PaidOut);
    }
    reason.trim().is_empty().then_some(LossAction::PickupWithoutReason)
}

fn action_of_note(kind: &str) -> Option<LossAction> {
    if kind == word_of(&AuditKind::DrawerOpened) {
        return Some(LossAction::OpenedDrawer);
    }
    (kind == word_of(&AuditKind::Reprinted)).then_some(LossAction::Reprinted)
}

fn cards_short(closed: &ShiftClosed) -> Option<Money> {
    closed.card_difference().filter(|difference| difference.is_negative()).map(Money::abs)
}

/// Returns the day whose parked sales this document has changed.
async fn day_of_parked(db: &DatabaseTransaction, document: &Document) -> Result<Option<ActionDay>, DbErr> {
    match document {
        Document::ReceiptParked(parked) => {
            Ok(Some(ActionDay { day: parked.receipt.business_day, store: parked.receipt.store.to_string() }))
        }
        Document::ParkedRecalled(recalled) => {
            let parked = receipts::find(db, &ReceiptKey::Uid(recalled.parked)).await?;
            let day_of = |row: StoredReceipt| {
                Some(ActionDay { day: row.business_day, store: row.decode().ok()?.store.to_string() })
            };
            Ok(parked.and_then(day_of))
        }
        _ => Ok(None),
    }
}

/// Adds the documents that have just been stored.
pub(crate) async fn write(transaction: &DatabaseTransaction, documents: &[&Document]) -> Result<(), DbErr> {
    let mut batch = ActionBatch::default();
    let mut changed_days = BTreeSet::new();
    for document in documents {
        if let Some((receipt, kind)) = document.receipt().zip(StoredReceiptKind::of(document)) {
            batch.add_receipt(receipt, kind, receipt.business_day, 1);
        }
        if !matches!(document, Document::ReceiptClosed(_)) {
            batch.add_at_drawer(transaction, document).await?;
            changed_days.extend(day_of_parked(transaction, document).await?);
        }
    }
    for place in &changed_days {
        batch.read_parked(transaction, place).await?;
    }
    batch.write(transaction, PostingAge::New).await
}

/// Follows receipts of one store that count for `day` now.
pub(crate) async fn follow_moved(
    transaction: &DatabaseTransaction,
    moved: &[&MovingReceipt],
    day: NaiveDate,
) -> Result<(), DbErr> {
    let mut batch = ActionBatch::default();
    let mut changed_days = BTreeSet::new();
    for MovingReceipt { counts_for, kind, receipt } in moved {
        batch.add_receipt(receipt, *kind, *counts_for, -1);
        batch.add_receipt(receipt, *kind, day, 1);
        changed_days.extend([*counts_for, day].map(|day| ActionDay { day, store: receipt.store.to_string() }));
    }
    for place in &changed_days {
        batch.read_rare(transaction, place).await?;
    }
    batch.write(transaction, PostingAge::New).await
}

/// Makes the sums of a day from before an upgrade. `ended` has what its sales, returns and cancelled receipts add.
pub(crate) async fn fill_in(db: &DatabaseTransaction, place: &ActionDay, mut ended: ActionBatch) -> Result<(), DbErr> {
    ended.replace(db, place, LossAction::is_of_ended_receipt).await?;
    ended.read_rare(db, place).await?;
    ended.write(db, PostingAge::History).await
}

#[derive(FromQueryResult)]
pub(crate) struct StandingOut {
    pub(crate) business_day: NaiveDate,
    pub(crate) store: String,
    pub(crate) operator: String,
    pub(crate) action: String,
    pub(crate) times: i64,
    pub(crate) amount: i64,
}

/// Lists the cashiers' days since `from` that stand out and that nobody has seen, the newest first. What was parked
/// `today` may still be recalled.
pub(crate) async fn standing_out(
    db: &dyn Executor,
    stores: Option<Vec<&str>>,
    limit: Money,
    from: NaiveDate,
    today: NaiveDate,
) -> Result<Vec<StandingOut>, DbErr> {
    let mut filter = SqlFilter::default();
    let over = |action: &LossAction| {
        // Money that nobody owes is the owner's concern, whoever has approved it.
        let measure = if *action == LossAction::AnonymousCredit { "amount" } else { "weight" };
        format!("action = '{}' AND {measure} >= {}", word_of(action), action.threshold(limit))
    };
    filter.sql +=
        &format!(" AND NOT is_seen AND ({})", Vec::from_iter(LossAction::VARIANTS.iter().map(over)).join(" OR "));
    filter.and("business_day >= ?", from);
    filter.and("(action <> 'parked' OR business_day < ?)", today);
    filter.among("store", stores);
    let select = format!(
        "SELECT business_day, store, operator, action, times, amount FROM cashier_action WHERE {} \
         ORDER BY business_day DESC, amount DESC LIMIT {STANDING_OUT_MAX}",
        filter.sql
    );
    db::sql(select, filter.values).fetch_rows(db).await
}

/// A day stands out again if the cashier does more of the same in it.
pub(crate) async fn mark_seen(db: &dyn Executor, store: &str, operator: &str, from: NaiveDate) -> Result<(), DbErr> {
    let update = "UPDATE cashier_action SET is_seen = TRUE WHERE business_day >= $1 AND store = $2 AND operator = $3";
    db::sql(update, [from.into(), store.into(), operator.into()]).execute(db).await.map(drop)
}
