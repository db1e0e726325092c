//! The parts of the page that tell about restores: the last one, and what any would do.

use program::recovery::Recovery;
use runtime::concerns::Concern;
use sea_orm::DbErr;
use web::address::with_query;
use web::differences::Wording;
use web::forms::{Filled, Form, button, text};
use web::refusal::Refusal;
use web::sheet::{ROWS_SHOWN, Section};
use web::table::{Cell, TableOf};

use super::{Admin, PATH, details, what, who};
use crate::batches::KEPT_MS;
use crate::losses::{self, Outcome};
use crate::machine::{HEAD_OFFICE, RunningServer};
use crate::receipts;

const OUTCOMES: [Outcome; 3] = [Outcome::Lost, Outcome::Redone, Outcome::Waiting];

/// Without a choice, people see what is lost.
pub(super) fn chosen_outcome(query: &Filled) -> Outcome {
    OUTCOMES.into_iter().find(|outcome| outcome.name() == text(query, "outcome")).unwrap_or(Outcome::Lost)
}

pub(super) async fn section(page: &Admin, server: &RunningServer, query: &Filled) -> Result<Option<Section>, DbErr> {
    let words = &page.words;
    let reader = &server.database.reader;
    let restore = losses::last_restore(reader).await?;
    let Some(restore) = restore.filter(|it| it.reviewed_by.is_none() || crate::now_ms() - it.at_ms < KEPT_MS) else {
        return Ok(None);
    };
    let no_choice = Filled::new();
    let query = if text(query, "node") == server.name { query } else { &no_choice };
    let outcome = chosen_outcome(query);
    let address = |outcome: Outcome, after: &str| {
        with_query(PATH, [("node", server.name.as_str()), ("outcome", outcome.name()), ("after", after)])
    };
    let title = match server.name.as_str() {
        HEAD_OFFICE => words.say("restored-office"),
        code => words.with("restored-store", [("name", page.site.directory().store_name(code).into())]),
    };

    let actions = restore.list(reader, outcome, text(query, "after"), ROWS_SHOWN).await?;
    let table = TableOf::new(title, &actions)
        .text(words.say("column-at"), |it| words.time(it.at_ms, &page.clock))
        .text(words.say("column-who"), |it| who(it))
        .text(words.say("column-what"), |it| Cell::text(what(words, it)).tone("wide"))
        .text(words.say("column-details"), |it| {
            Cell::text(details(Wording { words, site: Some(&page.site) }, it)).tone("wide")
        });
    let mut section = Section::of(table.or(words.say("actions-none")));
    section.note = words.say(match outcome {
        Outcome::Waiting => "list-waiting",
        Outcome::Redone => "list-redone",
        Outcome::Lost if restore.is_complete && actions.is_empty() => "list-empty",
        Outcome::Lost if restore.is_complete => "list-complete",
        Outcome::Lost => "list-incomplete",
    });
    for other in OUTCOMES {
        let count = restore.count(reader, other).await?;
        if count > 0 || other != Outcome::Waiting {
            let label = format!("{} ({})", words.say(&format!("outcome-{}", other.name())), words.count(count));
            section.switch.push((label, address(other, ""), other == outcome));
        }
    }
    section.facts.push((words.say("restored-at"), words.time(restore.at_ms, &page.clock)));
    section.facts.extend(restore.backup_ms.map(|at_ms| (words.say("backup-of"), words.time(at_ms, &page.clock))));
    section
        .links
        .extend(actions.get(ROWS_SHOWN - 1).map(|last| (words.say("actions-later"), address(outcome, &last.id))));
    match restore.reviewed_by {
        Some(name) => section.facts.push((words.say("reviewed-by"), name)),
        None => section
            .forms
            .push(Form::post("", PATH, vec![button("review", words.say("review"))]).hidden("node", &server.name)),
    }
    Ok(Some(section))
}

pub(super) async fn missing_receipts(page: &Admin, server: &RunningServer) -> Result<Option<Section>, DbErr> {
    let missing = receipts::missing(&server.database.reader).await?;
    let directory = page.site.directory();
    let table = TableOf::new(page.say("missing-receipts"), missing.iter().take(ROWS_SHOWN))
        .text(page.say("missing-till"), |it| directory.node_name(&it.till))
        .number(page.say("missing-first"), |it| it.first.to_string())
        .number(page.say("missing-last"), |it| it.last.to_string());
    Ok((!missing.is_empty()).then(|| Section::of(table.or(String::new())).note(page.say("missing-receipts-note"))))
}

pub(super) async fn review(page: &Admin, node: &str) -> Result<(), Refusal> {
    let server = page.servers().into_iter().find(|server| server.name == node).ok_or_else(Refusal::no_such_page)?;
    losses::review(&server.database.writer, Some(&page.visitor.name)).await.map_err(Refusal::failed)?;
    server.concerns.set(Concern::RestoreUnreviewed, None);
    Ok(())
}

/// What the features have declared.
pub(super) fn declarations(page: &Admin) -> Section {
    let recoveries = Vec::from_iter(page.servers().into_iter().flat_map(|server| server.recoveries));
    let row = |title: &str, topics: fn(&Recovery) -> &'static [&'static str]| {
        let mut seen = std::collections::BTreeSet::new();
        let topics = recoveries.iter().flat_map(topics).filter(|topic| seen.insert(**topic));
        (page.say(title), Vec::from_iter(topics.map(|topic| page.say(&format!("topic-{topic}")))).join("; "))
    };
    let mut section = Section::new(page.say("declared")).note(page.say("declared-note"));
    section.facts = vec![
        row("declared-back", |it| it.comes_back),
        row("declared-jumps", |it| it.jumps),
        row("declared-lost", |it| it.loses),
    ];
    section
}
