//! What each till and gate holds, and writing off one that is lost. A manager asks for that; anybody else who can sign
//! in, such as a cashier with number and PIN, confirms it.

use domain::ids::TillId;
use web::body::Form as Sent;
use web::forms::{ACTION, Field, Filled, Form, button, text};
use web::page::Page;
use web::refusal::Refusal;
use web::report::Rows;
use web::rights::{AdmitGuests, Right};
use web::sheet::{Section, Sheet, Told, seen_at};

use super::{Answer, choices};
use crate::tree::TicketServer;

pub(super) const PATH: &str = "/tickets/tills";

type Witness = Page<AdmitGuests, TicketServer>;

async fn draw(page: &Witness, told: Told) -> Answer {
    let words = &page.words;
    let (tills, programme) = page.run(words, |venue, _| Ok((venue.holdings(), venue.programme()))).await?;
    let table = Rows::new(&tills)
        .text("till", |(till, _)| **till)
        .count("allotted", |(_, it)| it.allotted)
        .count("recalled", |(_, it)| it.recalled)
        .count("paying", |(_, it)| it.paying)
        .text("gate", |(till, it)| {
            let gate = programme.setup.gate_at(**till).filter(|_| it.is_open_gate);
            gate.map(|gate| gate.name.clone()).unwrap_or_default()
        });
    let mut section = Section::new(words.say("tills-held")).table(words, &table.table(), &words.say("none"), |_| None);
    for till in page.awaited.borrow().iter().filter(|_| page.may(Right::ManageTickets)) {
        let go_on = button("go_on", words.say("tills-go-on")).asks(words.say("tills-go-on-sure"));
        let note = words.with("tills-awaited", [("name", till.to_string().into())]);
        section.forms.push(Form::post("", PATH, vec![go_on]).note(note).hidden("till", till.to_string()));
    }
    if page.may(Right::ManageTickets) && !tills.is_empty() {
        let till = Field::new("till", words.say("column-till"), choices(tills.keys().map(TillId::to_string)));
        let form = Form::post(words.say("tills-write-off"), PATH, vec![button("ask", words.say("tills-ask"))]);
        section.forms.push(form.note(words.say("tills-help")).fields(vec![till]));
    }
    for (till, name) in tills.iter().filter_map(|(till, it)| Some((till, it.write_off.as_deref()?))) {
        let asked = words.with("tills-asked", [("name", name.into()), ("till", till.to_string().into())]);
        let buttons = vec![
            button("confirm", words.say("tills-confirm")).asks(words.say("tills-help")),
            button("withdraw", words.say("tills-withdraw")),
        ];
        section.forms.push(Form::post("", PATH, buttons).note(asked).hidden("till", till.to_string()));
    }
    page.draw_sheet(&words.say("tills-title"), PATH, &Sheet { told, sections: vec![section], ..Sheet::default() })
}

pub(super) async fn page(page: Witness) -> Answer {
    draw(&page, Told::default()).await
}

pub(super) async fn act(page: Witness, Sent(sent): Sent<Filled>) -> Answer {
    let (action, by) = (text(&sent, ACTION).to_owned(), page.visitor.name.clone());
    let till = text(&sent, "till").parse().map(TillId).map_err(|_| Refusal::no_such_page())?;
    if ["ask", "go_on"].contains(&action.as_str()) && !page.may(Right::ManageTickets) {
        return Err(Refusal::right_missing(&page.visitor, Right::ManageTickets));
    }
    let done = page.run(&page.words, move |venue, now| {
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
        Ok(()) => Ok(seen_at(PATH)),
        Err(refusal) => draw(&page, Told::refused(refusal, sent)).await,
    }
}
