//! Gift cards in bulk: a batch is issued under a label, and a lost card is blocked.
//!
//! Each card is a customer of its own with one wallet. Anyone who knows the number can spend the money.

use domain::ids::OperatorNumber;
use domain::loyalty::gift::{PREFIX_DIGITS_MAX, gift_number};
use domain::tender::Wallet;
use domain::validation::ValidationError;
use messages::v1::business::Directory;
use rand::RngExt as _;
use serde::{Deserialize, Serialize};

use super::changes::submit;
use super::words::{BadAmount, MONEY_ASSET, amount, new_operation};
use crate::machine::InputTime;
use crate::machine::customer::{Card, Customer, CustomerWallet};
use crate::machine::root::{DeskAction, DeskError, DeskRequest, PeopleError, Root};
use crate::rules::ledger::{AccountId, AccountKind, LotTerms};

/// Limit per batch.
pub const CARDS_MAX: usize = 10_000;
/// Cards issued in one turn of the writer: a few milliseconds.
pub const CARDS_AT_ONCE: usize = 250;
pub const LABEL_BYTES_MAX: usize = 60;
/// Longest validity, in days: ten years.
pub const VALID_DAYS_MAX: i32 = 3_660;
/// Prefix of the names of cards; the label follows.
pub const NAME: &str = "Gift card ";
/// Cards that are given away are loaded from this tender, which no till has.
pub(crate) const GIVEN_AWAY_TENDER: u64 = 1_001;

#[derive(Clone, Debug)]
pub struct GiftCardBatch {
    pub label: String,
    pub prefix: String,
    pub count: usize,
    /// Zero: the cards are loaded when they are sold.
    pub value: i64,
    /// None: as the chain's gift card rules say.
    pub valid_days: Option<i32>,
    /// Nobody has paid for their value, so it is an expense.
    pub is_given_away: bool,
}

#[derive(Debug, thiserror::Error)]
pub enum GiftError {
    #[error("a label has 1 to {LABEL_BYTES_MAX} bytes")]
    Label,
    #[error("cards were issued under the label \"{0}\" before: choose another")]
    LabelTaken(String),
    #[error("a prefix has at most {PREFIX_DIGITS_MAX} digits and nothing else")]
    Prefix,
    #[error("the tills take only cards with the prefix {0}")]
    OtherPrefix(String),
    #[error("1 to {CARDS_MAX} cards can be issued at once")]
    Count,
    #[error("cards are valid for 1 to {VALID_DAYS_MAX} days, or for ever")]
    ValidDays,
    #[error(transparent)]
    Value(#[from] BadAmount),
    #[error(transparent)]
    People(#[from] PeopleError),
    #[error(transparent)]
    Desk(#[from] DeskError),
    #[error("no gift card has this number")]
    NoCard,
}

impl GiftCardBatch {
    /// Refuses a life that is shorter than the law allows where the business trades.
    pub fn check_life(&self, directory: &Directory) -> Result<(), ValidationError> {
        let days = self.valid_days.map(i32::unsigned_abs);
        directory.countries().try_for_each(|country| country.gift_cards.check_life(days))
    }

    /// Parse a batch from form fields or command arguments.
    pub fn read(
        label: &str,
        prefix: &str,
        count: &str,
        value: &str,
        valid_days: &str,
    ) -> Result<GiftCardBatch, GiftError> {
        let label = label.trim();
        let prefix = prefix.trim();
        let value = value.trim();
        let valid_days = valid_days.trim();

        if label.is_empty() || label.len() > LABEL_BYTES_MAX || label.chars().any(char::is_control) {
            return Err(GiftError::Label);
        }
        if prefix.len() > PREFIX_DIGITS_MAX || !prefix.bytes().all(|byte| byte.is_ascii_digit()) {
            return Err(GiftError::Prefix);
        }

        let count = count.trim().parse().ok().filter(|count| (1..=CARDS_MAX).contains(count));
        let value = match value {
            "" | "0" | "0.00" => 0,
            text => amount(text)?,
        };
        let valid_days = match valid_days {
            "" => None,
            text => {
                Some(text.parse().ok().filter(|days| (1..=VALID_DAYS_MAX).contains(days)).ok_or(GiftError::ValidDays)?)
            }
        };

        let label = label.to_owned();
        let prefix = prefix.to_owned();
        Ok(GiftCardBatch {
            label,
            prefix,
            count: count.ok_or(GiftError::Count)?,
            value,
            valid_days,
            is_given_away: false,
        })
    }

    /// The tills sell and take only cards with the chain's prefix, if it has one.
    fn prefix_under<'a>(&'a self, of_chain: &'a str) -> Result<&'a str, GiftError> {
        match (self.prefix.as_str(), of_chain) {
            (prefix, "") | ("", prefix) => Ok(prefix),
            (own, of_chain) if own == of_chain => Ok(own),
            _ => Err(GiftError::OtherPrefix(of_chain.to_owned())),
        }
    }

    fn name(&self) -> String {
        format!("{NAME}{}", self.label)
    }
}

/// Refuse a label that is in use. This looks at every customer: call it once per batch.
pub fn check_label(root: &Root, batch: &GiftCardBatch) -> Result<(), GiftError> {
    let name = batch.name();
    if root.customers().any(|customer| customer.name == name) {
        Err(GiftError::LabelTaken(batch.label.clone()))
    } else {
        Ok(())
    }
}

/// A card as it was issued. Its number is random and may be printed already, so a restore must bring back this very one.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct IssuedCard {
    pub customer: Customer,
    pub(crate) load: Option<DeskRequest>,
}

/// Issue a card for each of these random numbers.
pub fn issue(
    root: &mut Root,
    batch: &GiftCardBatch,
    random: &[u64],
    by: &OperatorNumber,
    now: InputTime,
) -> Result<Vec<IssuedCard>, GiftError> {
    if batch.value > 0 {
        root.check_gift_load(None, batch.value, now.moment.day).map_err(DeskError::Gift)?;
    }

    let of_chain = root.gift_prefix().to_owned();
    let prefix = batch.prefix_under(&of_chain)?;
    let mut issued = Vec::with_capacity(random.len());
    for random in random {
        let number = gift_number(prefix, *random);
        let customer = Customer {
            name: batch.name(),
            cards: vec![Card::new(number)],
            wallets: vec![CustomerWallet { wallet: Wallet::Gift, asset: MONEY_ASSET, limit: 0 }],
            ..Customer::default()
        };
        let owner = root.open_customer(customer.clone())?;

        let mut load = None;
        if batch.value > 0 {
            let account = AccountId::wallet(AccountKind::Gift, MONEY_ASSET, owner);
            let last_day = |days: i32| now.shown_day.saturating_add(days);
            let lot = batch.valid_days.map(|days| LotTerms { expires_on: last_day(days), ..LotTerms::NONE });
            let tender = if batch.is_given_away { GIVEN_AWAY_TENDER } else { 0 };
            let what = DeskAction::TopUp { account, amount: batch.value, tender, lot };
            let operation = new_operation();
            submit(root, operation, by.clone(), what.clone(), now)?;
            load = Some(DeskRequest { operation, by: by.clone(), reference: 0, what });
        }
        issued.push(IssuedCard { customer: Customer { owner, ..customer }, load });
    }
    root.mark_time(now);
    Ok(issued)
}

/// Cryptographically random numbers.
pub fn random(count: usize) -> Vec<u64> {
    let mut random = rand::rng();
    (0..count).map(|_| random.random()).collect()
}

pub fn block(root: &mut Root, number: &str) -> Result<(), GiftError> {
    let customer =
        root.owner_of_number(number).filter(|customer| customer.wallets.iter().all(|held| held.wallet == Wallet::Gift));
    let owner = customer.ok_or(GiftError::NoCard)?.owner;
    Ok(root.update_customer(owner, |customer| customer.blocked = true)?)
}
