//! The forms of a customer's page, and what each of their buttons does.

use domain::ids::OperatorNumber;
use domain::money::Money;
use web::forms::{ACTION, Button, Field, Filled, Form, Kind, button, text};
use web::texts::Words;

use super::customer::Seen;
use super::{choices, field, given, typed_amount};
use crate::desk::changes::{
    ChangeError, account_of, add_card, adjusted, asked, card, name_of, replace_card, set_wallet,
};
use crate::desk::tables::numbered;
use crate::desk::words::{
    MONEY_ASSET, WALLETS, amount, birthday, card_word, new_operation, operation_of, operation_text, signed_amount,
    wallet_key, wallet_named, wallet_of_key, wallet_text, wallet_word,
};
use crate::machine::Now;
use crate::machine::customer::{Card, CardState, Held};
use crate::machine::root::looks::WalletNow;
use crate::machine::root::{AskedFor, Done, PeopleError, Root};

fn does(words: &Words, value: &'static str, label: &str) -> Button {
    button(value, words.say(label))
}

pub(super) fn card_forms(words: &Words, seen: &Seen, path: &str) -> Vec<Form> {
    let form = |title, buttons| Form::post(words.say(title), path, buttons);
    let field = |name, label, kind| field(words, name, label, kind);
    let day_max = || field("day_max", "field-day-max", Kind::Amount).optional();
    let mut forms = vec![
        form("card-add", vec![does(words, "add_card", "button-add")])
            .fields(vec![field("number", "field-number", Kind::Text), day_max()]),
    ];
    let cards = &seen.customer.cards;
    if !cards.is_empty() {
        let named = |card: &Card| format!("{} ({})", card.number, words.word(card_word(card.state)));
        let which = || choices(cards.iter().map(|card| (card.number.clone(), named(card))));
        let change = vec![
            does(words, "block_card", "button-block").asks(words.say("card-block-sure")),
            does(words, "unblock_card", "button-unblock"),
            does(words, "limit_card", "card-set-limit"),
        ];
        forms.push(form("card-change", change).fields(vec![field("card", "field-card", which()), day_max()]));
        let replace = does(words, "replace_card", "button-replace").asks(words.say("sure"));
        forms.push(
            form("card-replace", vec![replace]).note(words.say("card-replace-note")).fields(vec![
                field("card", "field-old-card", which()),
                field("number", "field-new-number", Kind::Text),
            ]),
        );
    }
    forms.push(form("customer-rename", vec![does(words, "rename", "save")]).fields(vec![
        field("name", "field-name", Kind::Text).with(&seen.customer.name),
        field("birthday", "field-birthday", Kind::Text).optional(),
    ]));
    forms.push(
        form("customer-brought", vec![does(words, "brought", "save")])
            .note(words.say("customer-brought-note"))
            .fields(vec![field("brought_by", "field-brought-by-or-nobody", Kind::Text).optional()]),
    );
    forms
}

pub(super) fn wallet_forms(words: &Words, seen: &Seen, path: &str) -> Vec<Form> {
    let form = |title, buttons| Form::post(words.say(title), path, buttons);
    let field = |name, label, kind| field(words, name, label, kind);
    let kinds = choices(WALLETS.map(wallet_word).map(|word| (word.to_owned(), words.word(word))));
    let mut forms = vec![form("wallet-open", vec![does(words, "wallet", "save")]).fields(vec![
        field("wallet", "field-kind", kinds),
        field("asset", "field-asset", Kind::Whole).with(MONEY_ASSET.to_string()),
        field("limit", "field-limit", Kind::Amount).with("0.00"),
    ])];
    let other = || field("number", "field-other", Kind::Text);
    if !seen.wallets.is_empty() {
        let keys = seen.wallets.iter().map(|now| (now.wallet, now.asset));
        let keys = keys.map(|(wallet, asset)| (wallet_key(wallet, asset), wallet_text(words, wallet, asset)));
        let which: Field = field("wallet", "field-wallet", choices(keys));
        let operation = || operation_text(new_operation());
        let sum = || field("amount", "field-amount", Kind::Amount);
        forms.push(
            form("wallet-adjust", vec![does(words, "adjust", "button-ask")])
                .note(words.say("wallet-adjust-note"))
                .hidden("operation", operation())
                .fields(vec![which.clone(), sum(), field("reason", "field-reason", Kind::Text)]),
        );
        forms.push(
            form("wallet-transfer", vec![does(words, "transfer", "wallet-move")])
                .hidden("operation", operation())
                .fields(vec![which, other(), sum()]),
        );
    }
    let merge = does(words, "merge", "button-merge").asks(words.say("sure"));
    forms.push(form("merge-form", vec![merge]).note(words.say("merge-note")).fields(vec![other()]));
    forms
}

pub(super) fn block_form(words: &Words, seen: &Seen, path: &str) -> Form {
    if seen.customer.blocked {
        return Form::post(words.say("customer-unblock"), path, vec![does(words, "unblock", "button-unblock")]);
    }
    let exposed = seen.wallets.iter().map(WalletNow::at_stores).sum();
    let exposed = [("amount", words.money(Money::from_minor(exposed)).into())];
    let block = does(words, "block", "button-block").asks(words.say("sure"));
    Form::post(words.say("customer-block"), path, vec![block]).note(words.with("customer-block-note", exposed))
}

pub(super) fn unmerge_form(words: &Words, merge: u64, from: u64, path: &str) -> Form {
    Form::post(words.say("merge-undo"), path, vec![does(words, "unmerge", "button-undo")])
        .hidden("merge", merge.to_string())
        .note(numbered(words, "merge-undo-note", from))
}

fn day_max(sent: &Filled) -> Result<Option<i64>, ChangeError> {
    Ok(given(sent, "day_max").map(|_| amount(&typed_amount(sent, "day_max"))).transpose()?)
}

/// Run the pressed button's action. Returns the `done` parameter for the redirect.
pub(super) fn carry(
    root: &mut Root,
    owner: u64,
    sent: &Filled,
    by: OperatorNumber,
    now: Now,
) -> Result<&'static str, ChangeError> {
    let (action, known, number) = (text(sent, ACTION), text(sent, "card"), text(sent, "number"));
    let of_this = |root: &Root| match root.whose(known).map(|customer| customer.owner) {
        Some(known) if known == owner => Ok(()),
        _ => Err(PeopleError::UnknownNumber(known.to_owned())),
    };
    root.mark_time(now);
    match action {
        "block" => root.update_customer(owner, |customer| customer.blocked = true)?,
        "unblock" => root.update_customer(owner, |customer| customer.blocked = false)?,
        "rename" => {
            let name = name_of(text(sent, "name"))?;
            let born = given(sent, "birthday").map(|text| birthday(text).ok_or(ChangeError::Birthday)).transpose()?;
            root.update_customer(owner, |customer| {
                customer.name = name;
                customer.birthday = born.or(customer.birthday);
            })?;
        }
        "add_card" => add_card(root, owner, Card { day_max: day_max(sent)?, ..card(number.to_owned()) })?,
        "block_card" | "unblock_card" => {
            of_this(root)?;
            let state = if action == "block_card" { CardState::Blocked } else { CardState::Active };
            root.set_card(known, state)?;
        }
        "limit_card" => {
            of_this(root)?;
            let limit = day_max(sent)?;
            root.update_customer(owner, |customer| {
                customer.cards.iter_mut().filter(|card| card.number == known).for_each(|card| card.day_max = limit);
            })?;
        }
        "replace_card" => {
            of_this(root)?;
            replace_card(root, known, number)?;
        }
        "wallet" => {
            let wallet = wallet_named(text(sent, "wallet")).ok_or(ChangeError::Wallet)?;
            let asset = text(sent, "asset").parse().ok().filter(|asset| *asset > 0).ok_or(ChangeError::Asset)?;
            let limit = signed_amount(&typed_amount(sent, "limit"))?;
            set_wallet(root, owner, Held { wallet, asset, limit })?;
        }
        "brought" => {
            let by = given(sent, "brought_by").map(|number| root.owner_of(number)).transpose()?;
            root.update_customer(owner, |customer| customer.referred_by = by)?;
        }
        "merge" => {
            let other = root.owner_of(number)?;
            root.merge_customers(other, owner, now)?;
        }
        "unmerge" => root.unmerge(text(sent, "merge").parse().map_err(|_| PeopleError::NoMerge)?, now)?,
        "adjust" | "transfer" => return move_amount(root, owner, sent, by, now),
        _ => return Err(ChangeError::Unknown),
    }
    Ok("saved")
}

fn move_amount(
    root: &mut Root,
    owner: u64,
    sent: &Filled,
    by: OperatorNumber,
    now: Now,
) -> Result<&'static str, ChangeError> {
    let operation = operation_of(text(sent, "operation")).ok_or(ChangeError::OldPage)?;
    let (wallet, asset) = wallet_of_key(text(sent, "wallet")).ok_or(ChangeError::Wallet)?;
    let sum = typed_amount(sent, "amount");
    let what = if text(sent, ACTION) == "adjust" {
        let account = account_of(root, owner, wallet, asset)?;
        AskedFor::Adjust { account, amount: adjusted(&sum)?, reason: text(sent, "reason").to_owned() }
    } else {
        let other = root.owner_of(text(sent, "number"))?;
        let from = account_of(root, owner, wallet, asset)?;
        let to = account_of(root, other, wallet, asset)?;
        AskedFor::Give2 { from, to, amount: amount(&sum)? }
    };
    match asked(root, operation, by, what, now)? {
        Done::Waits { .. } => Ok("asked"),
        Done::Posted { .. } => Ok("saved"),
    }
}
