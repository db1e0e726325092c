//! The rows of the table "What moves in": what each file has, beside what OpenStore takes of it.

use domain::quantity::Unit;
use imports::FilePhase;
use web::components::dotted;
use web::texts::NOTHING;

use super::{MoveNow, MovePage, columns};
use crate::recognition::FileKind;
use crate::state::{LinkedPictures, MoveFile};
use crate::survey::FilePart;
use crate::tally::{ContentTally, FileAndOurs, MovedContent};

pub(super) struct ContentRow {
    content: MovedContent,
    pub(super) icon: &'static str,
    pub(super) title: String,
    pub(super) note: String,
    pub(super) in_file: String,
    pub(super) ours: String,
    pub(super) status: String,
    pub(super) tone: &'static str,
    pub(super) left_out: Vec<String>,
    pub(super) columns: Option<String>,
    /// Somebody must answer or decide something there.
    pub(super) is_held_up: bool,
}

pub(super) fn counted(page: &MovePage, key: &str, count: u64) -> String {
    page.l10n.tr_with(key, [("n", count.into()), ("count", page.l10n.count(count).into())])
}

impl MovedContent {
    fn name(self) -> &'static str {
        match self {
            MovedContent::Items => "items",
            MovedContent::Stock => "stock",
            MovedContent::Customers => "customers",
            MovedContent::GiftCards => "gift-cards",
            MovedContent::Sales => "sales",
            MovedContent::Pictures | MovedContent::LinkedPictures => "pictures",
        }
    }

    fn icon(self) -> &'static str {
        match self {
            MovedContent::Items => "tag",
            MovedContent::Stock => "box",
            MovedContent::Customers => "people",
            MovedContent::GiftCards => "card",
            MovedContent::Sales => "receipt",
            MovedContent::Pictures | MovedContent::LinkedPictures => "star",
        }
    }
}

impl ContentRow {
    fn of(page: &MovePage, file: &str, tally: &ContentTally) -> ContentRow {
        let is_by_value =
            tally.value.filter(|sums| tally.content != MovedContent::Customers && *sums != FileAndOurs::default());
        let shown = |value: Option<domain::money::Money>, count| match value {
            Some(value) => page.amount(value),
            None if tally.content == MovedContent::Stock && count > 0 => counted(page, "move-quantities", count),
            None => page.l10n.count(count),
        };
        let quantity = tally.quantity.filter(|quantity| quantity.is_positive());
        let quantity = quantity.map(|quantity| page.l10n.quantity(quantity, Unit::Piece));
        let with_quantity =
            |key| quantity.iter().map(|it| page.l10n.tr_with(key, [("count", it.into())])).collect::<String>();
        let if_any = |key, count| if count > 0 { counted(page, key, count) } else { String::new() };
        let details = match tally.content {
            MovedContent::Items => if_any("move-changed-items", tally.changed),
            MovedContent::Stock => dotted(&[
                &with_quantity("move-pieces"),
                &if_any("move-terms", tally.terms),
                &if_any("move-store-prices", tally.changed),
            ]),
            MovedContent::Customers => {
                let money = tally
                    .value
                    .map(|sums| page.l10n.tr_with("move-balances", [("sum", page.amount(sums.ours).into())]));
                dotted(&[&with_quantity("move-points"), &money.unwrap_or_default()])
            }
            MovedContent::GiftCards => counted(page, "move-cards", tally.count.ours),
            MovedContent::Sales => counted(page, "move-receipts", tally.count.ours),
            _ => String::new(),
        };
        let word = |left: &crate::tally::OmittedRows| {
            let text = counted(page, &format!("move-left-{}", left.reason), left.count);
            if left.amount.is_zero() { text } else { format!("{text} ({})", page.amount(left.amount)) }
        };
        let mut row = ContentRow {
            content: tally.content,
            icon: tally.content.icon(),
            title: page.tr(&format!("move-content-{}", tally.content.name())),
            note: dotted(&[file, &details]),
            in_file: shown(is_by_value.map(|sums| sums.in_file), tally.count.in_file),
            ours: shown(is_by_value.map(|sums| sums.ours), tally.count.ours),
            status: page.tr("move-agrees"),
            tone: "is-good",
            left_out: tally.left_out.iter().map(word).collect(),
            columns: None,
            is_held_up: false,
        };
        if !tally.agrees() {
            row.set_status(page.tr("move-differs"), "is-warn");
        } else if tally.warnings > 0 {
            row.set_status(counted(page, "move-warnings", tally.warnings as u64), "is-warn");
        } else if tally.joined > 0 {
            row.set_status(counted(page, "move-joined", tally.joined), "is-info");
        }
        row
    }

    fn set_status(&mut self, status: String, tone: &'static str) {
        self.status = status;
        self.tone = tone;
    }

    fn of_part(page: &MovePage, file: &MoveFile, part: &FilePart) -> ContentRow {
        let mut row = ContentRow::of(page, &file.name, &part.tally);
        let Some(report) = &part.report else { return row };
        row.columns = Some(columns::address(part));
        if part.tally.content == MovedContent::Stock && part.tally.count.in_file == 0 {
            row.set_status(page.tr("move-no-stock"), "");
        }
        if part.is_ready() {
            return row;
        }
        let language = page.l10n.language();
        let open = report.questions.iter().find(|question| question.is_open()).map(|question| &question.text);
        let first = open.or(report.failure.as_ref()).or(report.bad.first());
        row.note = dotted(&[&file.name, first.map_or("", |phrase| phrase.in_language(language))]);
        row.status = match report.phase {
            FilePhase::Asking => page.tr("move-asks"),
            FilePhase::Refused => counted(page, "move-bad-rows", report.bad_rows),
            _ => page.tr("move-unreadable"),
        };
        ContentRow {
            in_file: NOTHING.to_owned(),
            ours: NOTHING.to_owned(),
            left_out: Vec::new(),
            tone: "is-bad",
            is_held_up: true,
            ..row
        }
    }

    pub(super) fn is_of_linked_pictures(&self) -> bool {
        self.content == MovedContent::LinkedPictures
    }
}

pub(super) fn rows(page: &MovePage, now: &MoveNow) -> Vec<ContentRow> {
    let mut rows = Vec::new();
    for file in &now.state.files {
        let parts = now.survey.iter().flat_map(|survey| &survey.parts).filter(|part| part.file == file.id);
        rows.extend(parts.map(|part| ContentRow::of_part(page, file, part)));
        let has_something = |tally: &&ContentTally| {
            tally.count.in_file + tally.terms + tally.changed > 0 || file.kind != Some(FileKind::Items)
        };
        for tally in file.moved.iter().flat_map(|moved| &moved.tallies).filter(has_something) {
            let mut row = ContentRow::of(page, &file.name, tally);
            row.set_status(page.tr("move-is-in"), "is-good");
            rows.push(row);
        }
    }
    if let Some(linked) = now.survey.as_ref().map(|survey| survey.linked_pictures).filter(|count| *count > 0) {
        let choice = now.state.linked_pictures;
        let ours = if choice == LinkedPictures::Left { 0 } else { linked };
        let tally = ContentTally::new(MovedContent::LinkedPictures, FileAndOurs { in_file: linked, ours });
        let mut row = ContentRow::of(page, &page.tr("move-linked-note"), &tally);
        match choice {
            LinkedPictures::Left => {
                row.set_status(page.tr("move-linked-left"), "is-info");
                NOTHING.clone_into(&mut row.ours);
            }
            LinkedPictures::Wanted => row.set_status(page.tr("move-linked-wanted"), "is-good"),
            LinkedPictures::Fetched => row.set_status(page.tr("move-is-in"), "is-good"),
        }
        rows.push(row);
    }
    rows.sort_by_key(|row| row.content);
    rows
}
