//! What providers have paid into the bank for takings, and tips that the bank has paid to the team.

pub(crate) mod file;
pub(crate) mod matching;

use chrono::NaiveDate;
use db::bulk::{self, UpsertSpec};
use db::changes::{self, LoggedChange};
use db::incidents as incident;
use db::json::{from_json, to_json};
use db::trail::Redo;
use db::{Executor, QueryExt};
use domain::books::{BookAccount, BookMove, MoveKind};
use domain::money::Money;
use program::books::{self, AREA, BookRange, DatedMove, PostingAge};
use program::feature::NodeContext;
use program::records::Author;
use schemars::JsonSchema;
use sea_orm::{DatabaseTransaction, DbErr};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;

use super::AccountKey;
use crate::ledger::incident::REFUND_FAILED;

const REDO: &str = "payout";
const SETTLED_PAYMENT: UpsertSpec = UpsertSpec::new("settled_payment", &["day", "payment", "payout"]);
/// A list has the newest ones.
const LISTED_MAX: usize = 1_000;

#[derive(Clone, Default, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Payout {
    /// That of a file has the provider's own number, so no payout is booked twice.
    pub(crate) id: String,
    pub(crate) day: NaiveDate,
    pub(crate) name: String,
    /// It has paid out these takings, less refunds and before fees.
    pub(crate) takings: Vec<PaidTakings>,
    pub(crate) fees: Money,
    pub(crate) chargebacks: Money,
    /// It counts the payments and refunds of its file that no receipt has.
    pub(crate) unmatched: usize,
    /// It names up to a hundred of them.
    pub(crate) unmatched_lines: Vec<String>,
    /// Each has the amount and the payment of a refund whose money has come back. They are among the unmatched.
    pub(crate) failed_refunds: Vec<String>,
    /// It counts the payments and refunds of its file that have a receipt.
    pub(crate) matched: usize,
    /// These are stored apart, so that no other payout is matched to them. Only a new payout has them.
    #[serde(skip)]
    pub(crate) settled: Vec<SettledPayment>,
}

#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct SettledPayment {
    /// Its receipt states this day.
    pub(crate) day: NaiveDate,
    /// It has the receipt's number and the payment's place on it.
    pub(crate) payment: String,
}

#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub(crate) struct PaidTakings {
    /// It is the id of an account. The amount of `tips` is below zero.
    pub(crate) account: String,
    pub(crate) amount: Money,
}

#[derive(Serialize, Deserialize)]
struct PayoutState {
    id: String,
    /// It is `None` once it was removed.
    payout: Option<Payout>,
    settled: Vec<SettledPayment>,
}

impl Payout {
    /// This has reached the bank.
    pub(crate) fn received(&self) -> Money {
        self.takings.iter().map(|paid| paid.amount).sum::<Money>() - self.fees - self.chargebacks
    }

    pub(crate) fn add_takings(&mut self, key: &AccountKey, amount: Money) {
        let account = key.id();
        match self.takings.iter_mut().find(|paid| paid.account == account) {
            Some(paid) => paid.amount += amount,
            None => self.takings.push(PaidTakings { account, amount }),
        }
    }

    fn moves(&self) -> Vec<DatedMove> {
        let of_takings = self.takings.iter().filter_map(|paid| {
            let AccountKey { account, name } = AccountKey::with_id(&paid.account)?;
            Some(match account {
                BookAccount::Tips => BookMove::new(MoveKind::BankTips, -paid.amount),
                _ => BookMove { name, ..BookMove::of(account, MoveKind::Payout, paid.amount) },
            })
        });
        let kept_back =
            [BookMove::new(MoveKind::PayoutFee, self.fees), BookMove::new(MoveKind::Chargeback, self.chargebacks)];
        of_takings.chain(kept_back).map(|moved| DatedMove { day: self.day, store: String::new(), moved }).collect()
    }

    fn for_log(&self) -> Value {
        json!({ "name": self.name, "day": self.day, "amount": self.received(), "fees": self.fees })
    }
}

impl PayoutState {
    async fn put(&self, transaction: &DatabaseTransaction) -> Result<(), DbErr> {
        db::sql("DELETE FROM payout WHERE id = $1", [self.id.as_str().into()]).execute(transaction).await?;
        if let Some(payout) = &self.payout {
            let values = [self.id.as_str().into(), payout.day.into(), to_json(payout).into()];
            db::sql("INSERT INTO payout (id, day, body) VALUES ($1, $2, $3)", values).execute(transaction).await?;
        }
        db::sql("DELETE FROM settled_payment WHERE payout = $1", [self.id.as_str().into()])
            .execute(transaction)
            .await?;
        let row = |it: &SettledPayment| [it.day.into(), it.payment.as_str().into(), self.id.as_str().into()];
        bulk::write(transaction, &SETTLED_PAYMENT, self.settled.iter().flat_map(row).collect()).await?;
        let moves = self.payout.as_ref().map(Payout::moves).unwrap_or_default();
        books::post(transaction, &source_of(&self.id), moves, PostingAge::New).await
    }
}

pub(crate) async fn find(db: &dyn Executor, id: &str) -> Result<Option<Payout>, DbErr> {
    let body: Option<String> = db::sql("SELECT body FROM payout WHERE id = $1", [id.into()]).fetch_value(db).await?;
    body.as_deref().map(from_json).transpose()
}

/// The newest comes first. No payout belongs to a store.
pub(crate) async fn list(db: &dyn Executor, days: std::ops::RangeInclusive<NaiveDate>) -> Result<Vec<Payout>, DbErr> {
    let filter = BookRange { days, stores: None }.filter();
    let select = format!("SELECT body FROM payout WHERE {} ORDER BY day DESC, id DESC LIMIT {LISTED_MAX}", filter.sql);
    db::sql(select, filter.values).fetch_column::<String>(db).await?.iter().map(|body| from_json(body)).collect()
}

/// Books `payout` under `id`, or takes back what that id has. It returns false if nothing has changed.
pub(crate) async fn write(
    transaction: &DatabaseTransaction,
    author: Author<'_>,
    id: &str,
    mut payout: Option<Payout>,
) -> Result<bool, DbErr> {
    let before = find(transaction, id).await?;
    if before.is_some() == payout.is_some() {
        return Ok(false);
    }
    let logged = |payout: &Option<Payout>| payout.as_ref().map_or(Value::Null, Payout::for_log);
    let change = LoggedChange::between(AREA, &format!("payout/{id}"), &logged(&before), &logged(&payout));
    for refund in payout.iter().flat_map(|payout| &payout.failed_refunds) {
        let text = format!("The provider's file says that the refund of {refund}, has failed.");
        let row = incident::row(
            REFUND_FAILED,
            Uuid::nil(),
            (String::new(), 0),
            author.at_ms,
            &format!("{id} {refund}"),
            text,
        );
        incident::write(transaction, row.into()).await?;
    }
    let settled = payout.as_mut().map(|payout| std::mem::take(&mut payout.settled)).unwrap_or_default();
    let state = PayoutState { id: id.to_owned(), payout, settled };
    state.put(transaction).await?;
    let redo = Redo::of_record(REDO, id, &state).compressed();
    changes::write(transaction, author.who, author.at_ms, [change.redone_by(redo)]).await?;
    Ok(true)
}

/// The books know a payout by this.
pub(crate) fn source_of(id: &str) -> String {
    format!("payout/{id}")
}

pub(crate) fn redo_after_restores(context: &NodeContext) {
    books::redo_after_closings(context, REDO, PayoutState::put);
}
