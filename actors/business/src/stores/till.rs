//! The page of one till: its name, language and devices, a test print, and closing, revoking and replacing it.

use actix_web::web::Query;
use askama::Template;
use domain::validation::Mistake;
use messages::v1::business::TillRecord;
use web::address::with_query;
use web::body::Form;
use web::console::icon;
use web::forms::{ACTION, Filled, choice, stale, text};
use web::page::Page;
use web::refusal::Refusal;
use web::rights::{OperateTills, Right, ViewStores};
use web::sheet::seen_at;
use web::texts::{Language, Words};

use super::board::{Board, TillRow, TillStatus};
use super::ports::Machine;
use super::{Answer, Draft, Estate, LIST, Rejected, STORE, Subject, TILL};
use super::{languages, optional, store_address, till_address, till_title};
use crate::checks::check_till;
use crate::controls::Control;
use crate::devices::{self, DevicesForm, Outcome};

/// The fleet's page of a node, with its journal and orders.
const NODE_PAGE: &str = "/nodes/node";

#[derive(Template)]
#[template(path = "stores/till.html")]
struct TillPage<'a> {
    words: Words,
    till: &'a TillRecord,
    store_name: String,
    row: TillRow,
    outcome: Option<Outcome>,
    notes: Vec<String>,
    controls: Vec<Control>,
    devices: DevicesForm,
    stamp: String,
    may_edit: bool,
    /// Whether it runs on its store server's machine, and so has no key.
    is_local: bool,
    has_joined: bool,
    node_page: Option<String>,
}

fn values(till: &TillRecord) -> Filled {
    let own = [("name", till.name.clone()), ("language", till.language.clone().unwrap_or_default())];
    own.into_iter().map(|(name, value)| (name.to_owned(), value)).chain(devices::filled(&till.devices)).collect()
}

fn controls<R>(page: &Page<R, Estate>, till: &TillRecord, values: &Filled, mistakes: &[Mistake]) -> Vec<Control> {
    let words = &page.words;
    let control = |name, label| Control::new(name, words.say(label), values).marked(words, mistakes);
    let of_store = page.records.directory().profile(&till.store).language;
    let of_store = of_store.as_deref().and_then(Language::with_code).unwrap_or_default();
    let inherited = choice("", words.with("till-as-store", [("value", of_store.name().into())]));
    let unnamed = TillRecord::new(till.store.clone(), till.number);
    vec![
        control("name", "till-name").placeholder(till_title(words, &unnamed)),
        control("language", "till-language").among([inherited].into_iter().chain(languages())),
    ]
}

/// Every control of the form, for the check of stale forms.
fn all_controls<R>(page: &Page<R, Estate>, till: &TillRecord, values: &Filled) -> Vec<Control> {
    let devices = DevicesForm::new(&*page.devices, page.words.language(), values, &[]);
    controls(page, till, values, &[]).into_iter().chain(devices.controls()).collect()
}

fn is_local<R>(page: &Page<R, Estate>, till: &TillRecord) -> bool {
    let server = page.chain.machine(till.store.as_str()).and_then(|machine| machine.server);
    server.is_some_and(|server| server.local_tills.contains(&till.number))
}

/// What the owner should know about the till's machine now.
fn notes(words: &Words, status: TillStatus, machine: Option<&Machine>) -> Vec<String> {
    let state = machine.and_then(|machine| machine.till.as_ref());
    let setup = state.and_then(|state| state.setup.as_ref());
    let overridden = setup.map(|setup| setup.overridden.join(", ")).filter(|keys| !keys.is_empty());
    let unsent = machine.map_or(0, |machine| machine.unsent);
    let notes = [
        match status {
            TillStatus::BeingRevoked => Some(words.say("till-being-revoked")),
            TillStatus::Closing => Some(words.say("till-closing")),
            _ => None,
        },
        (unsent > 0).then(|| words.with("machine-unsent", [("count", unsent.into())])),
        state
            .and_then(|state| state.device_fault.as_deref())
            .map(|why| words.with("till-fault", [("why", why.into())])),
        setup.is_some_and(|setup| setup.is_change_waiting).then(|| words.say("till-change-waits")),
        overridden.map(|keys| words.with("till-overridden", [("keys", keys.into())])),
        (state.is_some() && setup.is_none()).then(|| words.say("till-too-old")),
    ];
    notes.into_iter().flatten().collect()
}

async fn draw<R>(page: &Page<R, Estate>, subject: &Subject, draft: Draft) -> Answer {
    let words = page.words;
    let store = subject.store(page)?;
    let till = subject.till(page)?;
    let board = Board::new(page);
    let rows = board.card(&store).await.map_err(Refusal::failed)?.tills;
    let row =
        rows.into_iter().find(|row| row.address == till_address(TILL, &till)).ok_or_else(Refusal::no_such_page)?;
    let machine = board.machine(&till);
    let setup = machine.as_ref().and_then(|machine| machine.till.as_ref()?.setup.clone()).unwrap_or_default();
    let country = board.directory().profile(&till.store).country;
    let devices = DevicesForm::new(&*page.devices, words.language(), &draft.values, &draft.mistakes)
        .requiring_fiscal(country.is_some_and(|country| country.fiscal_law.requires_device()))
        .overridden_by(&setup.overridden);
    let node_page = with_query(NODE_PAGE, [("node", till.address().to_string().as_str())]);
    let has_own_fiscal = setup.overridden.iter().any(|key| key == "fiscal");
    let is_too_old = machine.as_ref().and_then(|machine| machine.till.as_ref()).is_some_and(|it| it.setup.is_none());
    let other_notes = [
        board.devices_warning(&till).filter(|_| !has_own_fiscal && !is_too_old),
        board.old_server_warning(&till.store),
    ];
    let body = TillPage {
        words,
        till: &till,
        store_name: store.name,
        outcome: draft.outcome.clone(),
        notes: [notes(&words, row.kind, machine.as_ref()), other_notes.into_iter().flatten().collect()].concat(),
        row,
        controls: controls(page, &till, &draft.values, &draft.mistakes),
        devices,
        stamp: draft.stamp(&all_controls(page, &till, &draft.values)),
        may_edit: page.may(Right::OperateTills),
        is_local: is_local(page, &till),
        has_joined: machine.is_some(),
        node_page: (machine.is_some() && page.site.leads_to(NODE_PAGE, &page.visitor)).then_some(node_page),
    };
    draft.draw(page, &body.row.title, None, &body)
}

pub(super) async fn page(page: Page<ViewStores, Estate>, Query(subject): Query<Subject>) -> Answer {
    let values = values(&subject.till(&page)?);
    draw(&page, &subject, Draft { values, outcome: subject.outcome(&page.words), ..Draft::default() }).await
}

pub(super) async fn act(
    page: Page<OperateTills, Estate>,
    Query(subject): Query<Subject>,
    Form(sent): Form<Filled>,
) -> Answer {
    let editing = page.editing.lock().await;
    let till = subject.till(&page)?;
    let current = values(&till);
    let action = text(&sent, ACTION);
    let is_saving = matches!(action, "save" | "print");
    if is_saving
        && let Some(merged) = Draft::if_stale(&page.words, &all_controls(&page, &till, &current), &current, &sent)
    {
        return draw(&page, &subject, merged).await;
    }
    let done = carry_out(&page, &till, action, &sent).await;
    drop(editing);
    match done {
        Ok(saved) if action == "print" => {
            let outcome = devices::test_print(&*page.devices, page.words.language(), &saved, &page.visitor.name).await;
            draw(&page, &subject, Draft { values: values(&saved), outcome: Some(outcome), ..Draft::default() }).await
        }
        Ok(_) => Ok(seen_at(&format!("{}&done=till-{action}", till_address(TILL, &till)))),
        Err(why) => {
            draw(&page, &subject, Draft::rejected(&page.words, if is_saving { sent } else { current }, why)?).await
        }
    }
}

/// Returns the record as it was saved.
async fn carry_out(
    page: &Page<OperateTills, Estate>,
    till: &TillRecord,
    action: &str,
    sent: &Filled,
) -> Result<TillRecord, Rejected> {
    let changed = match action {
        "save" | "print" => read(page, till, sent).map_err(Rejected::Mistakes)?,
        "close" => TillRecord { is_closed: true, ..till.clone() },
        "reopen" => TillRecord { is_closed: false, ..till.clone() },
        "revoke" => revoked(page, till)?,
        _ => return Err(Rejected::Failed(Refusal::bad_request(page.say("unknown-action")))),
    };
    page.records.put_till(&page.visitor.name, &changed).await?;
    Ok(changed)
}

fn read(page: &Page<OperateTills, Estate>, till: &TillRecord, sent: &Filled) -> Result<TillRecord, Vec<Mistake>> {
    let named =
        TillRecord { name: text(sent, "name").to_owned(), language: optional(sent, "language"), ..till.clone() };
    let own_mistake = check_till(&named, &page.records.directory()).err();
    match (devices::read(&*page.devices, sent), own_mistake) {
        (Ok(devices), None) => Ok(named.with_devices(devices)),
        (devices, own) => Err(own.into_iter().chain(devices.err().unwrap_or_default()).collect()),
    }
}

/// The record that makes the till's store revoke its keys, whenever it arrives there.
pub(super) fn revoked(page: &Page<OperateTills, Estate>, till: &TillRecord) -> Result<TillRecord, Rejected> {
    if is_local(page, till) {
        return Err(Rejected::Whole(Refusal::conflict(page.say("till-is-local"))));
    }
    // It is later than every other revocation in the store even if the clock was set back.
    let latest_ms = page.records.directory().tills_of(&till.store).filter_map(|till| till.revoked_ms).max();
    let revoked_ms = page.clock.now_ms().max(latest_ms.map_or(0, |latest_ms| latest_ms + 1));
    Ok(TillRecord { revoked_ms: Some(revoked_ms), ..till.clone() })
}
