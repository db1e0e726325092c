//! The forms of a customer's page, and what each of their buttons does.

use domain::ids::OperatorNumber;
use domain::money::Money;
use web::forms::stale::is_stamped;
use web::forms::{ACTION, Button, Field, Filled, Form, Kind, button, text};
use web::sheet::Told;
use web::texts::Words;

use super::customer::Seen;
use super::{choices, field, given, typed_amount};
use crate::desk::changes::{
    ChangeError, account_of, add_card, adjusted, asked, card, name_of, replace_card, set_wallet,
};
use crate::desk::notation::Notation;
use crate::desk::tables::numbered;
use crate::desk::words::{
    MONEY_ASSET, WALLETS, amount, birthday, birthday_text, card_word, decimal, new_operation, operation_of,
    operation_text, signed_amount, wallet_key, wallet_named, wallet_of_key, wallet_word,
};
use crate::machine::Now;
use crate::machine::customer::{Card, CardState, Customer, Held};
use crate::machine::root::looks::WalletNow;
use crate::machine::root::{Asked, AskedFor, Done, PeopleError, Root};
use crate::recovery::DeskChange;

fn does(words: &Words, value: &'static str, label: &str) -> Button {
    button(value, words.say(label))
}

/// If the sent form would overwrite a change made since it was opened: that change. Nothing delays a block.
pub(super) fn stale(words: &Words, notation: Notation, customer: &Customer, sent: &Filled) -> Option<Told> {
    let form = match text(sent, ACTION) {
        "limit_card" | "unblock_card" => card_form(words, customer, ""),
        "rename" => name_form(words, customer, ""),
        "brought" => referrer_form(words, customer, ""),
        "exempt" => exemption_form(words, customer, ""),
        "wallet" => limit_form(words, notation, customer, ""),
        _ => return None,
    };
    form.stale(words, sent)
}

fn which_card(words: &Words, customer: &Customer, label: &str) -> Field {
    let named = |card: &Card| format!("{} ({})", card.number, words.word(card_word(card.state)));
    field(words, "card", label, choices(customer.cards.iter().map(|card| (card.number.clone(), named(card)))))
}

fn day_max_field(words: &Words) -> Field {
    field(words, "day_max", "field-day-max", Kind::Amount).optional()
}

fn card_form(words: &Words, customer: &Customer, path: &str) -> Form {
    let buttons = vec![
        does(words, "block_card", "button-block").asks(words.say("card-block-sure")),
        does(words, "unblock_card", "button-unblock"),
        does(words, "limit_card", "card-set-limit"),
    ];
    let form = Form::post(words.say("card-change"), path, buttons)
        .fields(vec![which_card(words, customer, "field-card"), day_max_field(words)]);
    customer.cards.iter().fold(form, |form, Card { number, state, day_max, .. }| {
        let label = |key| format!("{number}, {}", words.say(key));
        form.watching(format!("state.{number}"), label("column-state"), words.word(card_word(*state))).watching(
            format!("limit.{number}"),
            label("column-limit-of-a-day"),
            day_max.map(decimal).unwrap_or_default(),
        )
    })
}

fn name_form(words: &Words, customer: &Customer, path: &str) -> Form {
    let born = customer.birthday.map(birthday_text).unwrap_or_default();
    Form::post(words.say("customer-rename"), path, vec![does(words, "rename", "save")]).guarded().fields(vec![
        field(words, "name", "field-name", Kind::Text).with(&customer.name),
        field(words, "birthday", "field-birthday", Kind::Text).optional().with(born),
    ])
}

fn referrer_form(words: &Words, customer: &Customer, path: &str) -> Form {
    let referrer = customer.referred_by.map(|owner| owner.to_string()).unwrap_or_default();
    Form::post(words.say("customer-brought"), path, vec![does(words, "brought", "save")])
        .note(words.say("customer-brought-note"))
        .fields(vec![field(words, "brought_by", "field-brought-by-or-nobody", Kind::Text).optional()])
        .watching("referrer", words.say("fact-brought-by"), referrer)
}

fn exemption_form(words: &Words, customer: &Customer, path: &str) -> Form {
    let number = customer.tax_certificate.clone().unwrap_or_default();
    Form::post(words.say("customer-exempt"), path, vec![does(words, "exempt", "save")])
        .note(words.say("customer-exempt-note"))
        .guarded()
        .fields(vec![field(words, "tax_certificate", "field-tax-certificate", Kind::Text).optional().with(number)])
}

fn limit_form(words: &Words, notation: Notation, customer: &Customer, path: &str) -> Form {
    let kinds = choices(WALLETS.map(wallet_word).map(|word| (word.to_owned(), words.word(word))));
    let form = Form::post(words.say("wallet-open"), path, vec![does(words, "wallet", "save")]).fields(vec![
        field(words, "wallet", "field-kind", kinds),
        field(words, "asset", "field-asset", Kind::Text).with(words.word(&notation.asset_word(MONEY_ASSET))),
        field(words, "limit", "field-limit", Kind::Amount).with("0.00"),
    ]);
    customer.wallets.iter().fold(form.guarded(), |form, &Held { wallet, asset, limit }| {
        let label = format!("{}, {}", words.say("field-limit"), notation.wallet_text(words, wallet, asset));
        form.watching(wallet_key(wallet, asset), label, decimal(limit))
    })
}

pub(super) fn card_forms(words: &Words, Seen { customer, .. }: &Seen, path: &str) -> Vec<Form> {
    let form = |title, button| Form::post(words.say(title), path, vec![button]);
    let number = |label| field(words, "number", label, Kind::Text);
    let add = form("card-add", does(words, "add_card", "button-add"));
    let mut forms = vec![add.fields(vec![number("field-number"), day_max_field(words)])];
    if !customer.cards.is_empty() {
        let replace =
            form("card-replace", does(words, "replace_card", "button-replace").asks(words.say("card-replace-sure")))
                .note(words.say("card-replace-note"))
                .fields(vec![which_card(words, customer, "field-old-card"), number("field-new-number")]);
        forms.extend([card_form(words, customer, path), replace]);
    }
    forms.extend([
        name_form(words, customer, path),
        referrer_form(words, customer, path),
        exemption_form(words, customer, path),
    ]);
    forms
}

pub(super) fn wallet_forms(words: &Words, seen: &Seen, path: &str) -> Vec<Form> {
    let form = |title, buttons| Form::post(words.say(title), path, buttons);
    let field = |name, label, kind| field(words, name, label, kind);
    let mut forms = vec![limit_form(words, seen.notation, &seen.customer, path)];
    let other = || field("number", "field-other", Kind::Text);
    if !seen.wallets.is_empty() {
        let keys = seen.wallets.iter().map(|now| (now.wallet, now.asset));
        let keys =
            keys.map(|(wallet, asset)| (wallet_key(wallet, asset), seen.notation.wallet_text(words, wallet, asset)));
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
            form(
                "wallet-transfer",
                vec![does(words, "transfer", "wallet-move").asks(words.say("wallet-transfer-sure"))],
            )
            .hidden("operation", operation())
            .fields(vec![which, other(), sum()]),
        );
    }
    let merge = does(words, "merge", "button-merge").asks(words.say("merge-sure"));
    forms.push(form("merge-form", vec![merge]).note(words.say("merge-note")).fields(vec![other()]));
    forms
}

pub(super) fn block_form(words: &Words, seen: &Seen, path: &str) -> Form {
    if seen.customer.blocked {
        return Form::post(words.say("customer-unblock"), path, vec![does(words, "unblock", "button-unblock")]);
    }
    let exposed = seen.wallets.iter().map(WalletNow::at_stores).sum();
    let exposed = [("amount", words.money(Money::from_minor(exposed)).into())];
    let block = does(words, "block", "button-block").asks(words.say("customer-block-sure"));
    Form::post(words.say("customer-block"), path, vec![block]).note(words.with("customer-block-note", exposed))
}

pub(super) fn unmerge_form(words: &Words, merge: u64, from: u64, path: &str) -> Form {
    Form::post(
        words.say("merge-undo"),
        path,
        vec![does(words, "unmerge", "button-undo").asks(words.say("merge-undo-sure"))],
    )
    .hidden("merge", merge.to_string())
    .note(numbered(words, "merge-undo-note", from))
}

fn day_max(sent: &Filled) -> Result<Option<i64>, ChangeError> {
    Ok(given(sent, "day_max").map(|_| amount(&typed_amount(sent, "day_max"))).transpose()?)
}

pub(super) struct Carried {
    /// The `done` parameter of the redirect.
    pub(super) word: &'static str,
    pub(super) redo: Option<DeskChange>,
}

/// Run the pressed button's action.
pub(super) fn carry(
    root: &mut Root,
    notation: Notation,
    owner: u64,
    sent: &Filled,
    by: OperatorNumber,
    now: Now,
) -> Result<Carried, ChangeError> {
    let (action, known, number) = (text(sent, ACTION), text(sent, "card"), text(sent, "number"));
    let of_this = |root: &Root| match root.whose(known).map(|customer| customer.owner) {
        Some(known) if known == owner => Ok(()),
        _ => Err(PeopleError::UnknownNumber(known.to_owned())),
    };
    if root.customer(owner).is_some_and(|customer| customer.erased) {
        return Err(PeopleError::Erased(owner).into());
    }
    root.mark_time(now);
    match action {
        "block" => root.update_customer(owner, |customer| customer.blocked = true)?,
        "unblock" => root.update_customer(owner, |customer| customer.blocked = false)?,
        "rename" => {
            let name = name_of(text(sent, "name"))?;
            let born = given(sent, "birthday").map(|text| birthday(text).ok_or(ChangeError::Birthday)).transpose()?;
            root.update_customer(owner, |customer| {
                customer.name = name;
                // Only a form that showed the birthday can clear it.
                customer.birthday = if is_stamped(sent) { born } else { born.or(customer.birthday) };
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
            let asset = notation.asset_named(wallet, text(sent, "asset"))?.ok_or(ChangeError::Asset)?;
            let limit = signed_amount(&typed_amount(sent, "limit"))?;
            set_wallet(root, owner, Held { wallet, asset, limit })?;
        }
        "brought" => {
            let by = given(sent, "brought_by").map(|number| root.owner_of(number)).transpose()?;
            root.update_customer(owner, |customer| customer.referred_by = by)?;
        }
        "exempt" => {
            let number = given(sent, "tax_certificate").map(str::to_owned);
            root.update_customer(owner, |customer| customer.tax_certificate = number)?;
        }
        "merge" => {
            let other = root.owner_of(number)?;
            root.merge_customers(other, owner, now)?;
        }
        "unmerge" => root.unmerge(text(sent, "merge").parse().map_err(|_| PeopleError::NoMerge)?, now)?,
        "adjust" | "transfer" => return move_amount(root, owner, sent, by, now),
        _ => return Err(ChangeError::Unknown),
    }
    let edited = root.customer(owner).filter(|_| !["merge", "unmerge"].contains(&action));
    Ok(Carried { word: "saved", redo: edited.cloned().map(DeskChange::Edited) })
}

fn move_amount(
    root: &mut Root,
    owner: u64,
    sent: &Filled,
    by: OperatorNumber,
    now: Now,
) -> Result<Carried, ChangeError> {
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
    let redo = Some(DeskChange::Asked(Asked { operation, by: by.clone(), reference: 0, what: what.clone() }));
    let word = match asked(root, operation, by, what, now)? {
        Done::Waits { .. } => "asked",
        Done::Posted { .. } => "saved",
    };
    Ok(Carried { word, redo })
}
