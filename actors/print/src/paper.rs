//! What a kitchen ticket says, and how it looks on paper. Pure.

use devices::printer::{Align, PrintLine, rows};
use messages::v1::kitchen::{KitchenTicket, TicketItem};
use web::texts::Localizer;

use crate::queue::PrintJob;

/// "Table 5" or "Takeaway 112".
pub fn heading(ticket: &KitchenTicket, l10n: &Localizer) -> String {
    l10n.tr_with(&format!("place-{}", ticket.kind.name()), [("place", ticket.place.as_str().into())])
}

/// What a cook must read before the items.
pub fn marks(job: &PrintJob, l10n: &Localizer) -> Vec<String> {
    let ticket = &job.ticket;
    let repeat = ticket.is_repeat.then(|| l10n.tr_with("ticket-repeat", [("number", ticket.number.as_str().into())]));
    let rerouted =
        job.is_rerouted.then(|| l10n.tr_with("ticket-rerouted", [("station", ticket.station.as_str().into())]));
    let moved = ticket.moved_from.as_deref().map(|from| l10n.tr_with("ticket-moved", [("from", from.into())]));
    [repeat, rerouted, moved].into_iter().flatten().collect()
}

/// "2 Soup" or "CANCEL 1 Soup".
pub fn item(item: &TicketItem, l10n: &Localizer) -> String {
    let text = format!("{} {}", item.count.abs(), item.name);
    if item.count < 0 { format!("{} {text}", l10n.tr("ticket-cancel")) } else { text }
}

/// The modifiers of an item, its course unless it is the first, and its seat.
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
    let mut put = |text: &str, indent: &str, is_large: bool| {
        let room = if is_large { columns / 2 } else { columns } - indent.len();
        let line = |row| PrintLine::Text {
            text: format!("{indent}{row}"),
            align: Align::Left,
            bold: is_large,
            double: is_large,
        };
        document.extend(rows::wrap(text, room).into_iter().map(line));
    };
    marks(job, l10n).iter().for_each(|mark| put(mark, "", true));
    if let Some(slip) = &ticket.slip {
        document.extend(rows::document(&slip.rows, &slip.code, columns));
        return document;
    }
    put(&heading(ticket, l10n), "", true);
    put(&format!("{} {} {} {}", ticket.number, ticket.station, ticket.at.format("%H:%M"), ticket.waiter), "", false);
    put(&"-".repeat(columns), "", false);
    for one in &ticket.items {
        put(&item(one, l10n), "", true);
        details(one, l10n).iter().for_each(|detail| put(detail, "    ", false));
    }
    put(&l10n.tr_with("ticket-end", [("number", ticket.number.as_str().into())]), "", false);
    document.push(PrintLine::Cut);
    document
}
