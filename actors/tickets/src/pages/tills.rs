//! What each till and gate holds, and writing off one that is lost. A manager asks for that; anybody else who can sign
//! in, such as a cashier with number and PIN, confirms it.

use domain::ids::TillId;
use web::body::FormBody;
use web::forms::{ACTION, Field, Form, FormData, button, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, PageLayout, Section, redirect};
use web::report::ReportBuilder;
use web::rights::{AdmitGuests, Right};

use super::choices;
use crate::tree::TicketServer;

pub(super) const PATH: &str = "/tickets/tills";

type AdmissionPage = Page<AdmitGuests, TicketServer>;

async fn render(page: &AdmissionPage, flash: Flash) -> HttpResult {
    let l10n = &page.l10n;
    let (tills, programme) = page.run(l10n, |venue, _| Ok((venue.holdings(), venue.programme()))).await?;
    let table = ReportBuilder::new(&tills)
        .text("till", |(till, _)| **till)
        .count("allotted", |(_, it)| it.allotted)
        .count("recalled", |(_, it)| it.recalled)
        .count("paying", |(_, it)| it.paying)
        .text("gate", |(till, it)| {
            let gate = programme.setup.gate_at(**till).filter(|_| it.is_open_gate);
            gate.map(|gate| gate.name.clone()).unwrap_or_default()
        });
    let mut section = Section::new(l10n.tr("tills-held")).table(l10n, &table.table(), &l10n.tr("none"), |_| None);
    for till in page.awaited.borrow().iter().filter(|_| page.may(Right::ManageTickets)) {
        let go_on = button("go_on", l10n.tr("tills-go-on")).asks(l10n.tr("tills-go-on-sure"));
        let note = l10n.tr_with("tills-awaited", [("name", till.to_string().into())]);
        section.forms.push(Form::post("", PATH, vec![go_on]).note(note).hidden("till", till.to_string()));
    }
    if page.may(Right::ManageTickets) && !tills.is_empty() {
        let till = Field::new("till", l10n.tr("column-till"), choices(tills.keys().map(TillId::to_string)));
        let form = Form::post(l10n.tr("tills-write-off"), PATH, vec![button("ask", l10n.tr("tills-ask"))]);
        section.forms.push(form.note(l10n.tr("tills-help")).fields(vec![till]));
    }
    for (till, name) in tills.iter().filter_map(|(till, it)| Some((till, it.write_off.as_deref()?))) {
        let asked = l10n.tr_with("tills-asked", [("name", name.into()), ("till", till.to_string().into())]);
        let buttons = vec![
            button("confirm", l10n.tr("tills-confirm")).asks(l10n.tr("tills-help")),
            button("withdraw", l10n.tr("tills-withdraw")),
        ];
        section.forms.push(Form::post("", PATH, buttons).note(asked).hidden("till", till.to_string()));
    }
    page.render_sheet(
        &l10n.tr("tills-title"),
        PATH,
        &PageLayout { flash, sections: vec![section], ..PageLayout::default() },
    )
}

pub(super) async fn page(page: AdmissionPage) -> HttpResult {
    render(&page, Flash::default()).await
}

pub(super) async fn act(page: AdmissionPage, FormBody(sent): FormBody<FormData>) -> HttpResult {
    let action = text(&sent, ACTION).to_owned();
    let by = page.principal.name.clone();
    let till = text(&sent, "till").parse().map(TillId).map_err(|_| HttpError::no_such_page())?;
    if ["ask", "go_on"].contains(&action.as_str()) && !page.may(Right::ManageTickets) {
        return Err(HttpError::right_missing(&page.principal, Right::ManageTickets));
    }
    let done = page.run(&page.l10n, move |venue, now| {
        if action == "go_on" {
            venue.stop_awaiting(till);
            return Ok(());
        }
        if action == "confirm" {
            return venue.write_off(till, &by, now);
        }
        venue.ask_write_off(till, (action == "ask").then_some(by));
        Ok(())
    });
    match done.await {
        Ok(()) => Ok(redirect(PATH)),
        Err(refusal) => render(&page, Flash::refused(refusal, sent)).await,
    }
}
