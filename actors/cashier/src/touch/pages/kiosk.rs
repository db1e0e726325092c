//! The self-checkout, and its card on the attendant's screen.

use askama::Template;
use messages::v1::till::AttendantTask;
use serde_json::json;
use tui::tap::{ReceiptDelivery, ScreenTap};
use web::texts::Language;

use super::button::tap_json;
use super::lines::{ShownLine, item_count, shown_lines};
use super::sale::{TileGrid, group_label};
use super::sheet::{SheetRow, SheetSign, TouchSheet};
use super::{PageSource, TouchButton, TouchMessage, capitalised, display, html, icon, outcome};
use crate::model::dialogs;
use crate::screen::{AttendantCall, FormKind, Kiosk, KioskStage, UnreadError};
use crate::texts::ScreenTexts;

const GROUP_BUTTONS_MAX: usize = 4;

#[derive(Template)]
#[template(path = "touch/kiosk.html")]
struct KioskPage {
    texts: ScreenTexts,
    store: String,
    languages: Vec<TouchButton>,
    heading: String,
    hint: String,
    message: Option<TouchMessage>,
    rows: Vec<KioskRow>,
    count: String,
    saving: Option<String>,
    call: Option<CallNotice>,
    groups: Vec<GroupButton>,
    help: TouchButton,
    go: TouchButton,
    sheet: Option<TouchSheet>,
}

struct KioskRow {
    line: ShownLine,
    remove: TouchButton,
}

struct CallNotice {
    text: String,
    staff: TouchButton,
}

struct GroupButton {
    tap: String,
    label: String,
    picture: Option<String>,
}

pub(super) fn page(source: &PageSource<'_>, stage: KioskStage) -> String {
    let Some(kiosk) = &source.screen.kiosk else { return String::new() };
    let source = &source.for_customer(kiosk.language);
    let PageSource { screen, view, texts, .. } = source;
    // A till that is closed to customers may have a cashier's receipt.
    let lines = if stage == KioskStage::Closed { &[][..] } else { &view.lines };
    let rows = Vec::from_iter(shown_lines(source, lines, None).into_iter().map(|line| {
        let label = texts.tr_with("tap-remove-item", [("name", line.name.as_str().into())]);
        let remove = TouchButton::new(label, &ScreenTap::Remove { line: line.number }).icon("bin").only_icon();
        KioskRow { remove: remove.class("btn square bare"), line }
    }));
    let call = screen.attendant_call(view);
    let may_take_call_back = matches!(call, Some(AttendantCall::Help | AttendantCall::Void { .. }));
    let language = |language: Language| {
        let button = TouchButton::new(language.name().to_owned(), &ScreenTap::Language(language));
        button.class("btn").current_if(language == texts.language())
    };
    let groups = source.board.tabs.iter().take(GROUP_BUTTONS_MAX).map(|tab| GroupButton {
        tap: tap_json(&ScreenTap::Group(tab.group.clone())),
        label: group_label(texts, tab.group.as_deref()),
        picture: tab.cover.as_deref().and_then(|code| source.picture(code)),
    });
    let due = if rows.is_empty() { String::new() } else { source.price(view.due) };
    let go = source.button("tap-pay", &ScreenTap::Next).class("go").icon("card").sum(due);
    let help = source
        .button(if may_take_call_back { "tap-no-help" } else { "tap-help" }, &ScreenTap::Help(!may_take_call_back));
    html(&KioskPage {
        texts: *texts,
        store: source.store_name(),
        languages: Language::ALL.map(language).into(),
        heading: texts.tr(if rows.is_empty() { "tap-scan-first" } else { "tap-scan-next" }),
        hint: texts.tr(if source.board.tabs.is_empty() { "tap-cards-only" } else { "tap-no-barcode" }),
        message: screen.overlay.refusal().map(|refusal| customer_message(source, refusal)),
        count: item_count(source, lines),
        saving: display::saving(source, view.discount).filter(|_| !rows.is_empty()),
        call: call.map(|call| CallNotice { text: call_for_customer(source, call), staff: staff_button(source) }),
        groups: groups.collect(),
        help: help.class("btn").icon("help"),
        go: go.disabled_if(rows.is_empty() || call.is_some()),
        rows,
        sheet: sheet(source, kiosk, stage),
    })
}

/// The cashier's sentences name keys and codes, which mean nothing to a customer.
fn customer_message(source: &PageSource<'_>, refusal: &UnreadError) -> TouchMessage {
    let text = match refusal.code.as_str() {
        "unknown_code" | "bad_check_digit" | "not_for_sale" | "not_added_earlier" => source.texts.tr("tap-not-added"),
        "scan_while_asked" | "scan_while_paying" | "already_paid" => source.texts.tr("tap-not-added"),
        "card_declined" | "terminal" => source.texts.tr("tap-card-failed"),
        "too_young" => source.texts.tr("tap-too-young"),
        _ => capitalised(&source.texts.refusal(&UnreadError { subject: None, ..refusal.clone() })),
    };
    TouchMessage { is_refusal: true, lines: vec![text], buttons: vec![source.button("tap-ok", &ScreenTap::Dismiss)] }
}

fn line_name(source: &PageSource<'_>, number: u32) -> String {
    source.view.lines.iter().find(|line| line.line == number).map(|line| line.name.clone()).unwrap_or_default()
}

fn call_for_customer(source: &PageSource<'_>, call: AttendantCall) -> String {
    match call {
        AttendantCall::Age { .. } => source.texts.tr("tap-call-age"),
        AttendantCall::Void { line } => {
            source.texts.tr_with("tap-call-void", [("name", line_name(source, line).into())])
        }
        AttendantCall::Help | AttendantCall::Stuck => source.texts.tr("tap-call-help"),
    }
}

fn staff_button(source: &PageSource<'_>) -> TouchButton {
    let task = source.screen.attendant_call(source.view).map_or(AttendantTask::TakeOver, |call| call.tasks()[0]);
    source.button("tap-staff", &ScreenTap::Attend(task)).icon("lock")
}

fn task_label(texts: &ScreenTexts, task: AttendantTask) -> String {
    match task {
        AttendantTask::ConfirmAge { years } => texts.tr_with("tap-task-age", [("years", u32::from(years).into())]),
        AttendantTask::RefuseAge => texts.tr("tap-task-too-young"),
        AttendantTask::Void { .. } => texts.tr("tap-remove"),
        AttendantTask::Dismiss => texts.tr("tap-task-dismiss"),
        AttendantTask::TakeOver => texts.tr("tap-task-take-over"),
    }
}

fn sheet(source: &PageSource<'_>, kiosk: &Kiosk, stage: KioskStage) -> Option<TouchSheet> {
    let texts = &source.texts;
    let question = |title, text, icon, tone, buttons| TouchSheet {
        title: texts.tr(title),
        rows: vec![SheetRow::Text(texts.tr(text))],
        sign: Some(SheetSign { icon, tone }),
        buttons,
        ..TouchSheet::default()
    };
    let back = || source.button("tap-back", &ScreenTap::Back);
    Some(match stage {
        KioskStage::Shopping => return None,
        KioskStage::Closed => {
            let why = if source.view.counter.has_card_terminal { "tap-closed-hint" } else { "tap-closed-no-terminal" };
            question("tap-till-closed", why, "lock", "is-warn", vec![staff_button(source)])
        }
        KioskStage::Stuck => question("tap-help-coming", "tap-stuck", "alert", "is-bad", vec![staff_button(source)]),
        KioskStage::StillThere => {
            let stay = source.button("tap-still-here", &ScreenTap::Dismiss).dark();
            question("tap-still-there", "tap-still-there-hint", "clock", "is-warn", vec![stay])
        }
        KioskStage::Paying => TouchSheet { subtitle: texts.tr("tap-use-terminal"), ..outcome::at_terminal(source) },
        KioskStage::Thanks => {
            let code = source.button("tap-qr", &ScreenTap::Receipt(ReceiptDelivery::QrCode)).icon("scan");
            let buttons = vec![code, source.button("tap-done", &ScreenTap::Home).dark()];
            let is_printed = source.view.printer.as_ref().is_none_or(|printer| printer.light.works);
            let hint = if is_printed { "tap-thanks-hint" } else { "tap-thanks-no-paper" };
            let mut sheet = question("tap-thanks", hint, "tick", "is-good", buttons);
            sheet.rows.extend(outcome::receipt_code(source).map(SheetRow::Picture));
            sheet
        }
        KioskStage::Browsing => TouchSheet {
            title: texts.tr("tap-find-item"),
            rows: vec![SheetRow::Tiles(Box::new(TileGrid::of_board(source)))],
            buttons: vec![back()],
            ..TouchSheet::default()
        },
        KioskStage::Asking => {
            let mut sheet = TouchSheet { buttons: vec![back()], ..TouchSheet::of_dialog(&source.model().dialog?) };
            sheet.rows.retain(|row| !matches!(row, SheetRow::Field { .. }));
            sheet
        }
        KioskStage::Attending => attending(source, kiosk)?,
    })
}

fn attending(source: &PageSource<'_>, kiosk: &Kiosk) -> Option<TouchSheet> {
    let PageSource { screen, view, texts, .. } = source;
    let form = kiosk.form.as_ref()?;
    let mut tasks = screen.attendant_call(view).map(AttendantCall::tasks).unwrap_or_default();
    if !tasks.contains(&AttendantTask::TakeOver) {
        tasks.push(AttendantTask::TakeOver);
    }
    let choice = |task| {
        let button = TouchButton::new(task_label(texts, task), &ScreenTap::Attend(task));
        button.class("choice tall").current_if(form.kind == FormKind::Attend(task))
    };
    let mut sheet = TouchSheet::of_dialog(&dialogs::form(form, view, texts)).typing_into(source, form);
    sheet.rows.insert(0, SheetRow::Buttons { label: String::new(), buttons: tasks.into_iter().map(choice).collect() });
    let next = source.button(if form.is_at_last_question() { "tap-done" } else { "tap-next" }, &ScreenTap::Next).dark();
    sheet.buttons = vec![source.button("tap-back", &ScreenTap::Back), next];
    sheet.camera_label = None;
    sheet.message = attendant_message(texts, kiosk);
    Some(sheet)
}

fn attendant_message(texts: &ScreenTexts, kiosk: &Kiosk) -> Option<TouchMessage> {
    let lines = vec![capitalised(&texts.refusal(kiosk.attendant_refusal.as_ref()?))];
    Some(TouchMessage { is_refusal: true, lines, buttons: Vec::new() })
}

#[derive(Template)]
#[template(path = "touch/attendant_card.html")]
struct AttendantCard {
    till: String,
    state: String,
    tone: &'static str,
    call: String,
    lines: Vec<ShownLine>,
    sum: String,
    message: Option<TouchMessage>,
    decisions: Vec<DecisionButton>,
}

struct DecisionButton {
    /// The page adds the attendant's number and PIN to this JSON.
    decision: String,
    label: String,
}

/// It is empty unless the till is a self-checkout.
pub(super) fn attendant_card(source: &PageSource<'_>) -> String {
    let PageSource { screen, view, texts, .. } = source;
    let Some(kiosk) = &screen.kiosk else { return String::new() };
    let call = screen.attendant_call(view);
    let (state, tone) = match screen.kiosk_stage(view) {
        _ if call.is_some() => ("tap-state-calls", "is-bad"),
        None => ("tap-state-staffed", "is-info"),
        Some(KioskStage::Closed) => ("tap-state-closed", "is-warn"),
        Some(_) if view.lines.is_empty() => ("tap-state-free", "is-good"),
        Some(_) => ("tap-state-busy", "is-info"),
    };
    let decision = |task| DecisionButton {
        decision: json!({ "till": view.till, "receipt": view.sequence, "task": task }).to_string(),
        label: task_label(texts, task),
    };
    let tasks = call.map(AttendantCall::tasks).unwrap_or_default();
    html(&AttendantCard {
        till: source.till_name(),
        state: texts.tr(state),
        tone,
        call: match call {
            Some(AttendantCall::Age { years }) => texts.tr_with("asks-age", [("years", u32::from(years).into())]),
            Some(AttendantCall::Void { line }) => {
                texts.tr_with("tap-asks-void", [("name", line_name(source, line).into())])
            }
            Some(AttendantCall::Help | AttendantCall::Stuck) => texts.tr("tap-go-to-till"),
            None => String::new(),
        },
        lines: shown_lines(source, &view.lines, None),
        sum: source.price(view.total),
        message: attendant_message(texts, kiosk),
        decisions: tasks.into_iter().filter(|task| *task != AttendantTask::TakeOver).map(decision).collect(),
    })
}
