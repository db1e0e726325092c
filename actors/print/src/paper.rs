//! The texts of a kitchen ticket, and its layout on paper. Pure.

use devices::printer::{Align, PrintLine, rows};
use messages::v1::kitchen::{KitchenTicket, TicketItem};
use web::texts::Localizer;

use crate::queue::PrintJob;

/// Returns a text such as "Table 5" or "Takeaway 112".
pub fn heading(ticket: &KitchenTicket, l10n: &Localizer) -> String {
    l10n.tr_with(&format!("place-{}", ticket.kind.name()), [("place", ticket.place.as_str().into())])
}

/// Returns the warnings that a cook must read before the items.
pub fn marks(job: &PrintJob, l10n: &Localizer) -> Vec<String> {
    let ticket = &job.ticket;
    let mut marks = Vec::new();
    if ticket.is_repeat {
        marks.push(l10n.tr_with("ticket-repeat", [("number", ticket.number.as_str().into())]));
    }
    if job.is_rerouted {
        marks.push(l10n.tr_with("ticket-rerouted", [("station", ticket.station.as_str().into())]));
    }
    if let Some(from) = &ticket.moved_from {
        marks.push(l10n.tr_with("ticket-moved", [("from", from.as_str().into())]));
    }
    marks
}

/// Returns a text such as "2 Soup" or "CANCEL 1 Soup".
pub fn item(item: &TicketItem, l10n: &Localizer) -> String {
    let text = format!("{} {}", item.count.abs(), item.name);
    if item.count < 0 { format!("{} {text}", l10n.tr("ticket-cancel")) } else { text }
}

/// Lists the modifiers of an item, its course unless it is the first, and its seat.
pub fn details(item: &TicketItem, l10n: &Localizer) -> Vec<String> {
    let course = (item.course > 1).then(|| l10n.tr_with("ticket-course", [("course", item.course.into())]));
    let seat = (item.seat > 0).then(|| l10n.tr_with("ticket-seat", [("seat", item.seat.into())]));
    item.details.iter().cloned().chain(course).chain(seat).collect()
}

/// The marks come first, so that even the beginning of a repeat says what it is. A ticket that lacks its last line was
/// cut off.
pub fn document(job: &PrintJob, l10n: &Localizer, columns: usize) -> Vec<PrintLine> {
    let ticket = &job.ticket;
    let mut document = Vec::new();
    let mut put = |text: &str, style| add_text(&mut document, text, style, columns);
    for mark in marks(job, l10n) {
        put(&mark, TextStyle::Large);
    }
    if let Some(slip) = &ticket.slip {
        document.extend(rows::document(&slip.rows, &slip.code, columns));
        return document;
    }

    put(&heading(ticket, l10n), TextStyle::Large);
    put(
        &format!("{} {} {} {}", ticket.number, ticket.station, ticket.at.format("%H:%M"), ticket.waiter),
        TextStyle::Normal,
    );
    put(&"-".repeat(columns), TextStyle::Normal);
    for ticket_item in &ticket.items {
        put(&item(ticket_item, l10n), TextStyle::Large);
        for detail in details(ticket_item, l10n) {
            put(&detail, TextStyle::Indented);
        }
    }
    put(&l10n.tr_with("ticket-end", [("number", ticket.number.as_str().into())]), TextStyle::Normal);
    document.push(PrintLine::Cut);
    document
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum TextStyle {
    Normal,
    Indented,
    /// The letters are bold and twice as wide.
    Large,
}

fn add_text(document: &mut Vec<PrintLine>, text: &str, style: TextStyle, columns: usize) {
    let is_large = style == TextStyle::Large;
    let indent = if style == TextStyle::Indented { "    " } else { "" };
    let width = if is_large { columns / 2 } else { columns - indent.len() };
    for row in rows::wrap(text, width) {
        let text = format!("{indent}{row}");
        document.push(PrintLine::Text { text, align: Align::Left, bold: is_large, double: is_large });
    }
}
