//! Partners and journal entries as tables and lists of facts.

use domain::text::shortened;
use web::places::store_names;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use super::{ENTRY, JOURNAL, address, entry_address};
use crate::journal::{EntryKind, ExchangeEntry, ExchangeState, PartnerStatus};
use crate::partner::Partner;

/// A partner may answer with a whole page; the entry shows the rest.
const ANSWER_CHARS_MAX: usize = 160;

pub(super) async fn partners(l10n: &Localizer, partners: &[Partner]) -> anyhow::Result<Table> {
    let mut rows = Vec::new();
    for partner in partners {
        rows.push((partner, partner.status().await?));
    }
    Ok(TableOf::new(l10n.tr("partners-title"), rows)
        .text(l10n.tr("partner-name"), |(partner, _)| Cell::link(partner.title(), address(JOURNAL, partner)))
        .text(l10n.tr("exchange-state"), |(_, status)| condition(l10n, status))
        .number(l10n.tr("partner-waiting"), |(_, status)| l10n.count(status.waiting))
        .text(l10n.tr("partner-last-sent"), |(partner, status)| time(l10n, partner, status.last_sent_ms))
        .text(l10n.tr("partner-last-received"), |(partner, status)| time(l10n, partner, status.last_received_ms))
        .text(l10n.tr("partner-retry"), |(partner, status)| time(l10n, partner, status.retry_ms))
        .text(l10n.tr("partner-error"), |(_, status)| excerpt(status.error.as_deref().unwrap_or_default()))
        .or(l10n.tr("partners-none")))
}

fn condition(l10n: &Localizer, status: &PartnerStatus) -> Cell {
    let (text, tone) = match status {
        PartnerStatus { is_running: false, .. } => (l10n.tr("partner-stopped"), "bad"),
        PartnerStatus { error: Some(_), .. } => (l10n.tr("partner-failing"), "bad"),
        PartnerStatus { waiting: 1.., .. } => (l10n.tr("partner-behind"), ""),
        PartnerStatus { last_sent_ms: None, last_received_ms: None, .. } => (l10n.tr("partner-unused"), "quiet"),
        _ => (l10n.tr("partner-working"), "good"),
    };
    Cell::text(text).tone(tone)
}

pub(super) fn settings(l10n: &Localizer, partner: &Partner) -> Vec<(String, String)> {
    let settings = &partner.settings;
    let times: Vec<_> = settings.at.iter().map(|at| at.format("%H:%M").to_string()).collect();
    let schedule = match settings.every_s {
        _ if !times.is_empty() => l10n.tr_with("schedule-at", [("times", times.join(", ").into())]),
        seconds @ 1.. if settings.to.is_some() => l10n.tr_with("schedule-every", [("seconds", seconds.into())]),
        _ => l10n.tr("schedule-on-request"),
    };
    filled([
        (l10n.tr("partner-format"), l10n.tr(&format!("format-{}", settings.format))),
        (l10n.tr("partner-from"), settings.from.as_ref().map(ToString::to_string).unwrap_or_default()),
        (l10n.tr("partner-to"), settings.to.as_ref().map(ToString::to_string).unwrap_or_default()),
        (l10n.tr("partner-schedule"), schedule),
        (l10n.tr("partner-stores"), store_names(&partner.clock.directory(), &settings.stores)),
    ])
}

pub(super) fn journal(l10n: &Localizer, partner: &Partner, entries: &[ExchangeEntry]) -> Table {
    let link = |entry: &ExchangeEntry| entry_address(ENTRY, partner, entry);
    TableOf::new(l10n.tr("journal-title"), entries)
        .text(l10n.tr("entry-created"), |entry| Cell::link(time(l10n, partner, Some(entry.created_ms)), link(entry)))
        .text(l10n.tr("exchange-state"), |entry| state(l10n, entry))
        .text(l10n.tr("entry-kind"), |entry| l10n.tr(&format!("entry-kind-{}", entry.kind)))
        .text(l10n.tr("entry-name"), |entry| excerpt(&entry.name))
        .number(l10n.tr("entry-count"), |entry| l10n.count(entry.count))
        .number(l10n.tr("oddities-title"), |entry| match entry.oddity_count {
            0 => Cell::default(),
            count => Cell::link(l10n.count(count), link(entry)).tone("bad"),
        })
        .text(l10n.tr("entry-answer"), |entry| excerpt(&entry.answer))
        .or(l10n.tr("journal-empty"))
}

fn state(l10n: &Localizer, entry: &ExchangeEntry) -> Cell {
    // Its batches have their own entries, which say whether they arrived.
    if entry.kind == EntryKind::Resend && entry.state == ExchangeState::Done {
        return Cell::text(l10n.tr("entry-batched")).tone("quiet");
    }
    Cell::text(l10n.tr(&format!("entry-state-{}", entry.state))).tone(match entry.state {
        ExchangeState::Done => "good",
        ExchangeState::Failed => "bad",
        ExchangeState::Repeated => "quiet",
        ExchangeState::Waiting | ExchangeState::Working => "",
    })
}

pub(super) fn entry(l10n: &Localizer, partner: &Partner, entry: &ExchangeEntry) -> Vec<(String, String)> {
    filled([
        (l10n.tr("entry-name"), entry.name.clone()),
        (l10n.tr("exchange-state"), state(l10n, entry).text),
        (l10n.tr("entry-created"), time(l10n, partner, Some(entry.created_ms))),
        (l10n.tr("entry-updated"), time(l10n, partner, Some(entry.updated_ms))),
        (l10n.tr("entry-count"), l10n.count(entry.count)),
        (l10n.tr("entry-attempts"), if entry.attempts > 0 { l10n.count(entry.attempts) } else { String::new() }),
        (l10n.tr("entry-answer"), entry.answer.clone()),
    ])
}

pub(super) fn oddities(l10n: &Localizer, entry: &ExchangeEntry) -> Table {
    TableOf::new(l10n.tr("oddities-title"), &entry.oddities)
        .text(l10n.tr("oddities-line"), |(line, _)| line.to_string())
        .text(l10n.tr("oddities-reason"), |(_, reason)| Cell::text(reason).tone("wide"))
        .or(l10n.tr("oddities-none"))
}

fn filled(facts: impl IntoIterator<Item = (String, String)>) -> Vec<(String, String)> {
    facts.into_iter().filter(|(_, value)| !value.is_empty()).collect()
}

fn time(l10n: &Localizer, partner: &Partner, at_ms: Option<i64>) -> String {
    l10n.time(at_ms.unwrap_or_default(), &partner.clock)
}

fn excerpt(text: &str) -> Cell {
    Cell::text(shortened(text, ANSWER_CHARS_MAX)).tone("wide")
}
