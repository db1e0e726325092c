//! Why something was refused, in the visitor's language. Commands and programs get the rules' own English.

use domain::limits::AMOUNT_MAX;
use domain::loyalty::gift::{GiftRefusal, PREFIX_DIGITS_MAX};
use domain::money::Money;
use web::texts::Localizer;

use crate::desk::changes::{ChangeError, NAME_BYTES_MAX};
use crate::desk::gift::{CARDS_MAX as GIFT_CARDS_MAX, GiftError, LABEL_BYTES_MAX, VALID_DAYS_MAX};
use crate::desk::tables::numbered;
use crate::desk::words::{BadAmount, as_sentence, listed};
use crate::ledger_writer::LedgerUnavailable;
use crate::machine::customer::CARDS_MAX;
use crate::machine::root::desk::REASON_BYTES_MAX;
use crate::machine::root::merges::UNMERGE_DAYS;
use crate::machine::root::{DeskError, PeopleError};
use crate::machine::wire::NUMBER_BYTES_MAX;
use crate::rules::ledger::ResultCode;

pub(crate) trait LocalizedReason {
    fn message(&self, l10n: &Localizer) -> String;

    /// Names the field of the form that is at fault. It is empty if no single field is.
    fn field(&self) -> &'static str {
        ""
    }
}

/// Forms name these fields as a contact's check does.
const CONTACT_FIELDS: [&str; 5] = ["phone", "email", "company", "address", "note"];

fn at_most(l10n: &Localizer, key: &str, most: impl ToString) -> String {
    l10n.tr_with(key, [("most", most.to_string().into())])
}

fn free(l10n: &Localizer, key: &str, free: i64) -> String {
    l10n.tr_with(key, [("free", l10n.money(Money::from_minor(free)).into())])
}

impl LocalizedReason for LedgerUnavailable {
    fn message(&self, l10n: &Localizer) -> String {
        l10n.tr(match self {
            LedgerUnavailable::NotReady => "refused-not-ready",
            LedgerUnavailable::Busy => "refused-busy",
            LedgerUnavailable::Interrupted => "refused-interrupted",
        })
    }
}

impl LocalizedReason for BadAmount {
    fn message(&self, l10n: &Localizer) -> String {
        match self {
            BadAmount::Bad => at_most(l10n, "refused-amount", l10n.money(AMOUNT_MAX)),
            BadAmount::NotPositive => l10n.tr("refused-amount-not-positive"),
        }
    }
}

impl LocalizedReason for ResultCode {
    /// Codes that no page can cause have no translation and stay in English.
    fn message(&self, l10n: &Localizer) -> String {
        let key = format!("refused-code-{}", listed(self));
        l10n.find(&key).unwrap_or_else(|| as_sentence(self))
    }
}

impl LocalizedReason for PeopleError {
    fn message(&self, l10n: &Localizer) -> String {
        match self {
            PeopleError::Unknown(owner) => numbered(l10n, "refused-customer-unknown", owner),
            PeopleError::UnknownNumber(number) => numbered(l10n, "refused-number-unknown", number),
            PeopleError::NumberTaken(number, owner) => {
                let by = [("number", number.as_str().into()), ("customer", owner.to_string().into())];
                l10n.tr_with("refused-number-taken", by)
            }
            PeopleError::BadNumber => at_most(l10n, "refused-number", NUMBER_BYTES_MAX),
            PeopleError::TooManyCards => at_most(l10n, "refused-cards", CARDS_MAX),
            PeopleError::NumberTwice(number) => numbered(l10n, "refused-number-twice", number),
            PeopleError::BroughtBySelf => l10n.tr("refused-brought-by-self"),
            PeopleError::BadCertificate => at_most(l10n, "refused-certificate", domain::tax::EXEMPTION_CHARS_MAX),
            PeopleError::Merged(owner) => numbered(l10n, "refused-customer-merged", owner),
            PeopleError::Blocked(owner) => numbered(l10n, "refused-customer-blocked", owner),
            PeopleError::Unsettled(_) => l10n.tr("refused-unsettled"),
            PeopleError::Erased(_) => l10n.tr("refused-erased"),
            PeopleError::WithItself => l10n.tr("refused-merge-with-itself"),
            PeopleError::NoMerge => l10n.tr("refused-no-merge"),
            PeopleError::AtStores => l10n.tr("refused-merge-at-stores"),
            PeopleError::DebtsOverLimit { owed, limit } => {
                let money = |minor: i64| l10n.money(Money::from_minor(minor)).into();
                l10n.tr_with("refused-merge-over-limit", [("owed", money(*owed)), ("limit", money(*limit))])
            }
            PeopleError::TooLate => l10n.tr_with("refused-merge-too-late", [("days", UNMERGE_DAYS.into())]),
            PeopleError::Recovering => l10n.tr("refused-recovering"),
        }
    }
}

impl LocalizedReason for DeskError {
    fn message(&self, l10n: &Localizer) -> String {
        match self {
            DeskError::People(error) => error.message(l10n),
            DeskError::Refused(code) => code.message(l10n),
            DeskError::NotFree { free: left } => free(l10n, "refused-not-free", *left),
            DeskError::AmountNotPositive => BadAmount::NotPositive.message(l10n),
            DeskError::NoWallet => l10n.tr("refused-no-wallet"),
            DeskError::Blocked => l10n.tr("refused-blocked"),
            DeskError::SamePerson => l10n.tr("refused-same-person"),
            DeskError::NoRequest => l10n.tr("refused-no-request"),
            DeskError::Reason => at_most(l10n, "refused-reason", REASON_BYTES_MAX),
            DeskError::Gift(refusal) => {
                let limit = l10n.money(refusal.limit().unwrap_or_default());
                let key = match refusal {
                    GiftRefusal::Sold => "refused-gift-sold",
                    GiftRefusal::Expired => "refused-gift-expired",
                    GiftRefusal::LoadTooSmall { .. } => "refused-gift-load-min",
                    GiftRefusal::BalanceTooHigh { .. } => "refused-gift-balance-max",
                };
                l10n.tr_with(key, [("limit", limit.into())])
            }
            DeskError::NoStore => l10n.tr("refused-no-store"),
            DeskError::Recovering => l10n.tr("refused-recovering"),
            DeskError::NoOperation => l10n.tr("refused-old-page"),
        }
    }
}

impl LocalizedReason for ChangeError {
    fn field(&self) -> &'static str {
        match self {
            ChangeError::Name => "name",
            ChangeError::Birthday => "birthday",
            ChangeError::PaidOn => "paid_on",
            ChangeError::Phone => "phone",
            ChangeError::Contact(invalid) => {
                CONTACT_FIELDS.into_iter().find(|name| *name == invalid.field).unwrap_or("")
            }
            ChangeError::Asset => "asset",
            ChangeError::Amount(_) => "amount",
            ChangeError::People(PeopleError::BadCertificate) => "tax_certificate",
            ChangeError::People(PeopleError::BroughtBySelf) => "brought_by",
            ChangeError::People(
                PeopleError::BadNumber | PeopleError::NumberTaken(..) | PeopleError::UnknownNumber(_),
            ) => "number",
            _ => "",
        }
    }

    fn message(&self, l10n: &Localizer) -> String {
        match self {
            ChangeError::People(error) => error.message(l10n),
            ChangeError::Desk(error) => error.message(l10n),
            ChangeError::Amount(error) => error.message(l10n),
            ChangeError::Name => at_most(l10n, "refused-name", NAME_BYTES_MAX),
            ChangeError::Birthday => l10n.tr("refused-birthday"),
            ChangeError::Contact(invalid) => web::forms::as_sentence(&web::forms::explain(l10n, invalid)),
            ChangeError::Phone => web::forms::as_sentence(&l10n.tr("bad-phone")),
            ChangeError::Currency(other) => l10n.tr_with(
                "refused-currency",
                [("given", other.given.as_str().into()), ("currency", other.currency.into())],
            ),
            ChangeError::Asset => l10n.tr("refused-programme"),
            ChangeError::Wallet => l10n.tr("refused-choose-wallet"),
            ChangeError::NoWallet => l10n.tr("refused-no-wallet"),
            ChangeError::PaidOn => l10n.tr("refused-paid-on"),
            ChangeError::OldPage => l10n.tr("refused-old-page"),
            ChangeError::AtStores { free: left } => free(l10n, "refused-at-stores", *left),
            ChangeError::TooMuch { free: left } => free(l10n, "refused-too-much", *left),
            ChangeError::Unknown => l10n.tr("refused-action"),
        }
    }
}

impl LocalizedReason for GiftError {
    fn message(&self, l10n: &Localizer) -> String {
        match self {
            GiftError::Label => at_most(l10n, "refused-label", LABEL_BYTES_MAX),
            GiftError::LabelTaken(label) => l10n.tr_with("refused-label-taken", [("label", label.as_str().into())]),
            GiftError::Prefix => at_most(l10n, "refused-prefix", PREFIX_DIGITS_MAX),
            GiftError::OtherPrefix(prefix) => {
                l10n.tr_with("refused-other-prefix", [("prefix", prefix.as_str().into())])
            }
            GiftError::Count => at_most(l10n, "refused-gift-count", GIFT_CARDS_MAX),
            GiftError::ValidDays => at_most(l10n, "refused-valid-days", VALID_DAYS_MAX),
            GiftError::Value(error) => error.message(l10n),
            GiftError::People(error) => error.message(l10n),
            GiftError::Desk(error) => error.message(l10n),
            GiftError::NoCard => l10n.tr("refused-no-gift-card"),
        }
    }
}
