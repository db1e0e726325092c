//! The page of stores and their rights, with the two-person forms for a lost store.

use web::forms::{ACTION, Filled, Form, Kind, button, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{ChangeAccounts, Right, ViewAccounts};
use web::sheet::{Sheet, Told, seen_at};
use web::texts::Words;

use super::{Accounts, Answer, Query, by, choices, draw, field, file, list, look, told, words_of};
use crate::desk::changes::asked;
use crate::desk::notation::Notation;
use crate::desk::tables::{self, Names};
use crate::desk::words::{new_operation, operation_of, operation_text};
use crate::machine::root::{AskedFor, DeskError, PeerStanding};

pub(super) const PATH: &str = "/accounts/stores";

pub(super) async fn page(page: Page<ViewAccounts, Accounts>, query: actix_web::web::Query<Query>) -> Answer {
    shown(&page, &query, told(&page.words, &query.done)).await
}

async fn shown<R>(page: &Page<R, Accounts>, query: &Query, told: Told) -> Answer {
    let (peers, leases, names, epoch, recovering, now) =
        look(page, |root, now| (root.peers(), root.leases(), Names::of(root), root.epoch(), root.is_recovering(), now))
            .await?;
    let words = &page.words;
    let names = super::names_for(page, &query.format, names);
    let made = tables::leases(&words_of(words, &query.format), Notation::of(&page.site.directory()), &leases, &names);
    if let Some(file) = file("leases", &query.format, &made) {
        return file;
    }
    let note = if recovering { "stores-epoch-restored" } else { "stores-epoch" };
    let standing = tables::stores(words, &peers, &names, now);
    let mut stores = list(words, "tab-stores", &standing, "stores-none")
        .note(words.with(note, [("epoch", epoch.to_string().into())]));
    if page.may(Right::ChangeAccounts) && !peers.is_empty() {
        stores.forms = ["fence", "write_off"].map(|action| form(words, action, &peers, &names)).to_vec();
    }
    let sections = vec![stores, list(words, "leases-title", &made, "leases-none").files(PATH)];
    draw(page, &words.say("stores-title"), Sheet { told, tab: PATH, sections, ..Sheet::default() })
}

fn form(words: &Words, action: &'static str, peers: &[PeerStanding], names: &Names) -> Form {
    let (title, note) = match action {
        "fence" => ("store-fence", "store-fence-note"),
        _ => ("store-write-off", "store-write-off-note"),
    };
    let there = peers.iter().filter(|peer| !peer.retired);
    let which = choices(there.map(|peer| (peer.store.to_string(), names.name(words, peer.store))));
    Form::post(words.say(title), PATH, vec![button(action, words.say("button-ask")).asks(words.say("store-lost-sure"))])
        .hidden("operation", operation_text(new_operation()))
        .note(words.say(note))
        .fields(vec![field(words, "store", "column-store", which), field(words, "reason", "field-reason", Kind::Text)])
}

pub(super) async fn change(page: Page<ChangeAccounts, Accounts>, sent: web::body::Form<Filled>) -> Answer {
    match request(&page, &sent).await {
        Ok(()) => {
            super::log::write(&page, "stores", &serde_json::Value::Null, &super::log::form(&sent), None).await;
            Ok(seen_at(&format!("{PATH}?done=asked")))
        }
        Err(refusal) => shown(&page, &Query::default(), Told::refused(refusal, sent.into_inner())).await,
    }
}

async fn request(page: &Page<ChangeAccounts, Accounts>, sent: &Filled) -> Result<(), Refusal> {
    let bad = |key: &str| Refusal::bad_request(page.say(key));
    let operation = operation_of(text(sent, "operation")).ok_or_else(|| bad("refused-old-page"))?;
    let store = text(sent, "store").parse().map_err(|_| bad("refused-choose-store"))?;
    let reason = text(sent, "reason").to_owned();
    let what = match text(sent, ACTION) {
        "fence" => AskedFor::Fence { store, reason },
        "write_off" => AskedFor::WriteOff { store, reason },
        _ => return Err(bad("refused-action")),
    };
    let person = by(page);
    let asked = super::change(page, vec![operation.line(1)], move |root, now| {
        if !root.peers().iter().any(|peer| peer.store == store) {
            return Err(DeskError::NoStore);
        }
        asked(root, operation, person, what, now)
    });
    asked.await.map(|_| ())
}
