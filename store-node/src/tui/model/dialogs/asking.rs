//! Dialogs for the till's prompts.

use messages::v1::till::Ask;

use super::{Dialog, DialogRow, fields, said};
use crate::tui::screen::Asking;
use crate::tui::texts::Texts;

pub(super) fn asking(asking: &Asking, texts: &Texts) -> Dialog {
    let of_item = |title, name: &String, what| {
        (texts.say(title), vec![DialogRow::Text(name.clone()), DialogRow::Text(what)], "foot-answer")
    };
    let (title, mut rows, foot) = match &asking.ask {
        Ask::Age { years, name } => {
            let question = texts.say_with("asks-age", [("years", u32::from(*years).into())]);
            let title = texts.say_with("asks-age-title", [("years", u32::from(*years).into())]);
            (title, vec![DialogRow::Text(name.clone()), DialogRow::Blank, DialogRow::Text(question)], "foot-age")
        }
        Ask::Mark { name } => of_item("asks-mark-title", name, texts.say("asks-mark")),
        Ask::Price { name, from, to } => {
            let range = [("from", texts.money(*from).into()), ("to", texts.money(*to).into())];
            of_item("asks-price-title", name, texts.say_with("asks-price", range))
        }
        Ask::Quantity { name } => of_item("asks-quantity-title", name, texts.say("asks-quantity")),
        Ask::Gift { name } => of_item("asks-gift-title", name, texts.say("lead-gift")),
        Ask::Pin { name } => of_item("asks-pin-title", name, texts.say("asks-pin")),
        Ask::Approval { right } => {
            let key = format!("right-{}", right.replace('_', "-"));
            let right = texts.find(&key).unwrap_or_else(|| right.clone());
            let mut rows = vec![DialogRow::Text(texts.say_with("asks-approval", [("right", right.into())]))];
            if asking.by_card {
                rows.push(DialogRow::Text(texts.say("asks-card")));
            }
            (texts.say("asks-approval-title"), rows, "foot-approval")
        }
    };
    if let Some(form) = &asking.form {
        rows.push(DialogRow::Blank);
        rows.extend(fields(form, texts));
    }
    said(title, rows, texts.say(foot))
}
