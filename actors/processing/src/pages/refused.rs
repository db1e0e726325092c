//! Why something was refused, in the visitor's language. Commands and programs get the rules' own English.

use domain::ledger::Code;
use domain::limits::AMOUNT_MAX;
use domain::loyalty::gift::{GiftRefusal, PREFIX_DIGITS_MAX};
use domain::money::Money;
use web::texts::Words;

use crate::desk::changes::{ChangeError, NAME_BYTES_MAX};
use crate::desk::gift::{CARDS_MAX as GIFT_CARDS_MAX, GiftError, LABEL_BYTES_MAX, VALID_DAYS_MAX};
use crate::desk::tables::numbered;
use crate::desk::words::{BadAmount, listed, sentence};
use crate::keeper::DoorError;
use crate::machine::customer::CARDS_MAX;
use crate::machine::root::desk::REASON_BYTES_MAX;
use crate::machine::root::merges::UNMERGE_DAYS;
use crate::machine::root::{DeskError, PeopleError};
use crate::machine::wire::NUMBER_BYTES_MAX;

pub(super) trait Reason {
    fn said(&self, words: &Words) -> String;
}

fn at_most(words: &Words, key: &str, most: impl ToString) -> String {
    words.with(key, [("most", most.to_string().into())])
}

fn free(words: &Words, key: &str, free: i64) -> String {
    words.with(key, [("free", words.money(Money::from_minor(free)).into())])
}

impl Reason for DoorError {
    fn said(&self, words: &Words) -> String {
        words.say(match self {
            DoorError::NotReady => "refused-not-ready",
            DoorError::Busy => "refused-busy",
            DoorError::Interrupted => "refused-interrupted",
        })
    }
}

impl Reason for BadAmount {
    fn said(&self, words: &Words) -> String {
        match self {
            BadAmount::Bad => at_most(words, "refused-amount", words.money(AMOUNT_MAX)),
            BadAmount::NotPositive => words.say("refused-amount-not-positive"),
        }
    }
}

impl Reason for Code {
    /// Codes that no page can cause have no translation and stay in English.
    fn said(&self, words: &Words) -> String {
        let key = format!("refused-code-{}", listed(self));
        words.find(&key).unwrap_or_else(|| sentence(self))
    }
}

impl Reason for PeopleError {
    fn said(&self, words: &Words) -> String {
        match self {
            PeopleError::Unknown(owner) => numbered(words, "refused-customer-unknown", owner),
            PeopleError::UnknownNumber(number) => numbered(words, "refused-number-unknown", number),
            PeopleError::NumberTaken(number, owner) => {
                let by = [("number", number.as_str().into()), ("customer", owner.to_string().into())];
                words.with("refused-number-taken", by)
            }
            PeopleError::BadNumber => at_most(words, "refused-number", NUMBER_BYTES_MAX),
            PeopleError::TooManyCards => at_most(words, "refused-cards", CARDS_MAX),
            PeopleError::NumberTwice(number) => numbered(words, "refused-number-twice", number),
            PeopleError::BroughtBySelf => words.say("refused-brought-by-self"),
            PeopleError::BadCertificate => at_most(words, "refused-certificate", domain::tax::EXEMPTION_CHARS_MAX),
            PeopleError::Merged(owner) => numbered(words, "refused-customer-merged", owner),
            PeopleError::Blocked(owner) => numbered(words, "refused-customer-blocked", owner),
            PeopleError::Unsettled(_) => words.say("refused-unsettled"),
            PeopleError::Erased(_) => words.say("refused-erased"),
            PeopleError::WithItself => words.say("refused-merge-with-itself"),
            PeopleError::NoMerge => words.say("refused-no-merge"),
            PeopleError::TooLate => words.with("refused-merge-too-late", [("days", UNMERGE_DAYS.into())]),
            PeopleError::Recovering => words.say("refused-recovering"),
        }
    }
}

impl Reason for DeskError {
    fn said(&self, words: &Words) -> String {
        match self {
            DeskError::People(error) => error.said(words),
            DeskError::Refused(code) => code.said(words),
            DeskError::NotFree { free: left } => free(words, "refused-not-free", *left),
            DeskError::AmountNotPositive => BadAmount::NotPositive.said(words),
            DeskError::NoWallet => words.say("refused-no-wallet"),
            DeskError::Blocked => words.say("refused-blocked"),
            DeskError::SamePerson => words.say("refused-same-person"),
            DeskError::NoRequest => words.say("refused-no-request"),
            DeskError::Reason => at_most(words, "refused-reason", REASON_BYTES_MAX),
            DeskError::Gift(refusal) => {
                let limit = words.money(refusal.limit().unwrap_or_default());
                let key = match refusal {
                    GiftRefusal::Sold => "refused-gift-sold",
                    GiftRefusal::Expired => "refused-gift-expired",
                    GiftRefusal::LoadTooSmall { .. } => "refused-gift-load-min",
                    GiftRefusal::BalanceTooHigh { .. } => "refused-gift-balance-max",
                };
                words.with(key, [("limit", limit.into())])
            }
            DeskError::NoStore => words.say("refused-no-store"),
            DeskError::Recovering => words.say("refused-recovering"),
            DeskError::NoOperation => words.say("refused-old-page"),
        }
    }
}

impl Reason for ChangeError {
    fn said(&self, words: &Words) -> String {
        match self {
            ChangeError::People(error) => error.said(words),
            ChangeError::Desk(error) => error.said(words),
            ChangeError::Amount(error) => error.said(words),
            ChangeError::Name => at_most(words, "refused-name", NAME_BYTES_MAX),
            ChangeError::Birthday => words.say("refused-birthday"),
            ChangeError::Currency(other) => words.with(
                "refused-currency",
                [("given", other.given.as_str().into()), ("currency", other.currency.into())],
            ),
            ChangeError::Asset => words.say("refused-programme"),
            ChangeError::Wallet => words.say("refused-choose-wallet"),
            ChangeError::NoWallet => words.say("refused-no-wallet"),
            ChangeError::OldPage => words.say("refused-old-page"),
            ChangeError::AtStores { free: left } => free(words, "refused-at-stores", *left),
            ChangeError::TooMuch { free: left } => free(words, "refused-too-much", *left),
            ChangeError::Unknown => words.say("refused-action"),
        }
    }
}

impl Reason for GiftError {
    fn said(&self, words: &Words) -> String {
        match self {
            GiftError::Label => at_most(words, "refused-label", LABEL_BYTES_MAX),
            GiftError::LabelTaken(label) => words.with("refused-label-taken", [("label", label.as_str().into())]),
            GiftError::Prefix => at_most(words, "refused-prefix", PREFIX_DIGITS_MAX),
            GiftError::Count => at_most(words, "refused-gift-count", GIFT_CARDS_MAX),
            GiftError::ValidDays => at_most(words, "refused-valid-days", VALID_DAYS_MAX),
            GiftError::Value(error) => error.said(words),
            GiftError::People(error) => error.said(words),
            GiftError::Desk(error) => error.said(words),
            GiftError::NoCard => words.say("refused-no-gift-card"),
        }
    }
}
