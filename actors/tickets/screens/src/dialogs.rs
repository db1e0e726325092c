//! The box office's dialogs, which a terminal and a touch screen share.

use chrono::{Datelike, NaiveDate};
use tickets::VenueTime;
use tickets::ticket::TicketId;
use tickets::ticket_error::TicketError;
use tickets::ticket_replica::{PendingPrint, ReplicaView};
use tickets::venue::sales::FoundTicket;
use tickets::wire::BookingRequest;
use tickets::wording::day_with_weekday;
use tui::entry::InputLine;
use tui::key::KeyCode;
use tui::model::{Dialog, DialogRow};
use tui::navigation::by_digit;

use super::found::FoundList;
use super::touch::OfferTab;
use super::{BoxOffice, BoxOfficeEffect, BoxOfficeJob, VisitingPass, edit};

const DIALOG_WIDTH: u16 = 70;
/// So many rows can be chosen by a digit.
pub(crate) const NUMBERED_ROWS: usize = 9;
const HELP: &[(&str, &str)] = &[
    ("4 Enter", "help-best"),
    ("C-12 Enter", "help-typed-seat"),
    ("← → ␣", "help-seat"),
    ("Tab F4", "help-tariff"),
    ("F5", "help-zone"),
    ("Enter", "help-add"),
    ("F6", "help-reserve"),
    ("2-117", "help-ticket"),
    ("F7", "help-reprint"),
    ("Ctrl+R", "help-receipt"),
    ("○ ● ×", "help-signs"),
    ("W C", "help-access-signs"),
    ("~ R ·", "help-other-signs"),
];

#[derive(Clone, Debug)]
pub(crate) enum BoxOfficeDialog {
    Help,
    Ticket(Box<FoundTicket>),
    Found(FoundList),
    Question(BoxOfficeQuestion, InputLine),
    Days(Vec<NaiveDate>),
    /// A touch screen shows all parts of a large hall.
    WholeHall,
}

#[derive(Clone, Debug)]
pub(crate) enum BoxOfficeQuestion {
    BookingName,
    GuestSearch,
    GuestAtGate,
    Holder(Box<FoundTicket>),
    /// The order of this ticket is to be mailed.
    Address(TicketId),
    TicketNumber,
    Count {
        tariff: String,
    },
}

#[derive(Clone, Copy)]
enum TicketChoice {
    Refund,
    Reprint,
    Excuse,
    NameHolder,
    BookVisit,
    Mail,
}

impl TicketChoice {
    fn all_for(found: &FoundTicket) -> &'static [TicketChoice] {
        use TicketChoice::*;
        match found.sold.ticket.place() {
            Some(_) => &[Refund, Reprint, Excuse, Mail],
            None => &[Refund, Reprint, Excuse, NameHolder, BookVisit, Mail],
        }
    }

    fn label(self) -> &'static str {
        match self {
            TicketChoice::Refund => "do-refund",
            TicketChoice::Reprint => "do-reprint",
            TicketChoice::Excuse => "do-excuse",
            TicketChoice::NameHolder => "do-name-holder",
            TicketChoice::BookVisit => "do-book-visit",
            TicketChoice::Mail => "do-mail",
        }
    }
}

pub(crate) fn choice_row(index: usize, selected: Option<usize>, left: String, right: String) -> DialogRow {
    let key = if index < NUMBERED_ROWS { (index + 1).to_string() } else { " ".to_owned() };
    DialogRow::Choice { key, left, right, chosen: selected == Some(index) }
}

impl BoxOffice {
    pub(crate) fn show_dialog(&mut self, dialog: BoxOfficeDialog) -> Option<BoxOfficeEffect> {
        self.dialog = Some(dialog);
        None
    }

    pub(crate) fn ask(&mut self, question: BoxOfficeQuestion) -> Option<BoxOfficeEffect> {
        self.entry.clear();
        self.is_typing = false;
        self.show_dialog(BoxOfficeDialog::Question(question, InputLine::default()))
    }

    pub(crate) fn key_in_dialog(
        &mut self,
        view: &ReplicaView,
        now: VenueTime,
        dialog: BoxOfficeDialog,
        code: KeyCode,
    ) -> Option<BoxOfficeEffect> {
        match (dialog, by_digit(code), code) {
            (_, _, KeyCode::Esc) | (BoxOfficeDialog::Help | BoxOfficeDialog::WholeHall, ..) => {
                self.entry.clear();
                None
            }
            (BoxOfficeDialog::Question(question, line), _, KeyCode::Enter) => {
                self.answer(view, question, line.as_str().trim().to_owned())
            }
            (BoxOfficeDialog::Question(question, mut line), ..) => {
                let effect = edit(&mut line, code);
                self.dialog = Some(BoxOfficeDialog::Question(question, line));
                effect
            }
            (dialog, Some(row), _) => self.choose_row(view, now, dialog, row),
            (BoxOfficeDialog::Found(list), _, KeyCode::Enter) if let Some(row) = list.selected() => {
                self.choose_found(view, now, list, row)
            }
            (BoxOfficeDialog::Found(mut list), ..) => {
                list.press(code);
                self.show_dialog(BoxOfficeDialog::Found(list))
            }
            (dialog, ..) => self.show_dialog(dialog),
        }
    }

    pub(crate) fn choose_row(
        &mut self,
        view: &ReplicaView,
        now: VenueTime,
        dialog: BoxOfficeDialog,
        row: usize,
    ) -> Option<BoxOfficeEffect> {
        match dialog {
            BoxOfficeDialog::Ticket(found) if row < TicketChoice::all_for(&found).len() => {
                self.act_on_ticket(TicketChoice::all_for(&found)[row], found)
            }
            BoxOfficeDialog::Found(list) => self.choose_found(view, now, list, row),
            BoxOfficeDialog::Days(days) if row < days.len() => {
                self.tab = Some(OfferTab::Day(days[row]));
                self.show_offers()
            }
            dialog => self.show_dialog(dialog),
        }
    }

    fn act_on_ticket(&mut self, choice: TicketChoice, found: Box<FoundTicket>) -> Option<BoxOfficeEffect> {
        let id = found.sold.ticket.grant.id;
        match choice {
            TicketChoice::Refund => match &found.refund {
                Err(refusal @ TicketError::SoldByAgent(_)) => self.show_error(refusal),
                _ => Some(BoxOfficeEffect::Refund(found)),
            },
            TicketChoice::Reprint => {
                let paper = PendingPrint { ticket: found.sold.ticket, issue: found.sold.issue, is_copy: true };
                Some(BoxOfficeEffect::Run(BoxOfficeJob::Reprint(Some(vec![paper]))))
            }
            TicketChoice::Excuse => Some(BoxOfficeEffect::Run(BoxOfficeJob::Excuse(id, found.sold.issue.code))),
            TicketChoice::Mail => self.ask(BoxOfficeQuestion::Address(id)),
            TicketChoice::NameHolder => self.ask(BoxOfficeQuestion::Holder(found)),
            TicketChoice::BookVisit => {
                let pass = found.sold.ticket;
                self.visiting = Some(VisitingPass { grant: pass.grant, title: pass.title });
                self.tab = None;
                self.show_offers()
            }
        }
    }

    fn answer(&mut self, view: &ReplicaView, question: BoxOfficeQuestion, text: String) -> Option<BoxOfficeEffect> {
        let job = match question {
            BoxOfficeQuestion::BookingName => BoxOfficeJob::Book(BookingRequest {
                id: uuid::Uuid::from_u128(rand::random()),
                session: self.hall()?.session,
                seats: self.hall()?.chosen.clone(),
                name: text,
                ..BookingRequest::default()
            }),
            BoxOfficeQuestion::GuestSearch => BoxOfficeJob::Guests(text),
            BoxOfficeQuestion::GuestAtGate => BoxOfficeJob::GuestsAtGate(text),
            BoxOfficeQuestion::Holder(found) => {
                BoxOfficeJob::NameHolder { pass: found.sold.ticket.grant.id, code: found.sold.issue.code, name: text }
            }
            BoxOfficeQuestion::Address(ticket) => BoxOfficeJob::Mail { ticket, email: text },
            BoxOfficeQuestion::TicketNumber => BoxOfficeJob::Find(text),
            BoxOfficeQuestion::Count { tariff } => {
                return self.change_hall(|hall| hall.set_count(view, &tariff, text.parse().unwrap_or(usize::MAX)));
            }
        };
        Some(BoxOfficeEffect::Run(job))
    }

    pub(crate) fn day_name(&self, day: NaiveDate, now: VenueTime) -> String {
        let l10n = self.localizer();
        if day == now.date_naive() {
            return l10n.tr("day-today");
        }
        day_with_weekday(&l10n.for_page(), day)
    }

    pub(crate) fn dialog_model(&self, view: &ReplicaView, now: VenueTime, dialog: &BoxOfficeDialog) -> Dialog {
        let l10n = self.localizer();
        let build = |title, rows, foot| Dialog::new(l10n.tr(title), rows, l10n.tr(foot), DIALOG_WIDTH);
        match dialog {
            BoxOfficeDialog::Help => {
                let rows =
                    HELP.iter().map(|&(key, text)| DialogRow::Pair { left: key.to_owned(), right: l10n.tr(text) });
                build("key-help", rows.collect(), "foot-close")
            }
            BoxOfficeDialog::Ticket(found) => build("ticket", self.ticket_rows(found), "foot-choose"),
            BoxOfficeDialog::Found(list) => {
                let foot = l10n.tr(if list.is_long() { "foot-long-list" } else { "foot-choose" });
                Dialog::new(self.found_title(list), self.found_rows(view, list), foot, DIALOG_WIDTH)
            }
            BoxOfficeDialog::Question(question, line) => {
                let (title, label) = match question {
                    BoxOfficeQuestion::BookingName => ("key-reserve", l10n.tr("name")),
                    BoxOfficeQuestion::GuestSearch | BoxOfficeQuestion::GuestAtGate => {
                        ("find-guest", l10n.tr("name-or-number"))
                    }
                    BoxOfficeQuestion::Holder(_) => ("do-name-holder", l10n.tr("name")),
                    BoxOfficeQuestion::Address(_) => ("do-mail", l10n.tr("mail-address")),
                    BoxOfficeQuestion::TicketNumber => ("find-ticket", l10n.tr("keyed-number")),
                    BoxOfficeQuestion::Count { tariff } => ("key-count", tariff.clone()),
                };
                build(title, vec![DialogRow::Field { label, value: line.as_str().to_owned(), at: true }], "foot-ask")
            }
            BoxOfficeDialog::Days(days) => {
                let row = |(index, day): (usize, &NaiveDate)| {
                    choice_row(index, None, self.day_name(*day, now), day.year().to_string())
                };
                build("tap-day", days.iter().enumerate().map(row).collect(), "foot-choose")
            }
            BoxOfficeDialog::WholeHall => build("tap-whole-hall", Vec::new(), "foot-close"),
        }
    }

    fn ticket_rows(&self, found: &FoundTicket) -> Vec<DialogRow> {
        let mut rows = Vec::new();
        for (label, value) in found.rows(&self.ticket_localizer()) {
            rows.push(DialogRow::Text(format!("{label}: {value}")));
        }
        rows.push(DialogRow::Blank);
        for (index, choice) in TicketChoice::all_for(found).iter().enumerate() {
            rows.push(choice_row(index, None, self.localizer().tr(choice.label()), String::new()));
        }
        rows
    }
}
