//! The live parts of the page: the stages of the rollout with its buttons, and its machines.

use std::collections::BTreeMap;

use askama::Template;
use runtime::clock::Clock;
use web::components::dotted;
use web::forms::{Form, button};
use web::page_layout::ROWS_SHOWN;
use web::site::Site;
use web::table::{Cell, Table, TableOf};
use web::texts::Localizer;

use crate::office::rollouts::RolloutOverview;
use crate::rules::{MachineStanding, Rollout, RolloutPhase};
use crate::wire::{UpgradeProgress, UpgradeState};

#[derive(Template)]
#[template(path = "summary.html")]
struct RolloutSummary {
    headline: String,
    tone: &'static str,
    advice: String,
    stages: Vec<StageBar>,
    buttons: String,
    footnote: Option<String>,
}

struct StageBar {
    title: String,
    upgraded: usize,
    machines: usize,
    counts: String,
}

pub(crate) fn headline(l10n: &Localizer, rollout: &Rollout) -> String {
    let arguments = [
        ("version", rollout.plan.version.to_string().into()),
        ("stage", rollout.stage.into()),
        ("stages", rollout.stage_count().into()),
    ];
    let kind = if rollout.stores.len() == 1 { "single" } else { "phase" };
    l10n.tr_with(&format!("{kind}-{}", <&str>::from(rollout.phase)), arguments)
}

pub(super) fn advice(l10n: &Localizer, rollout: &Rollout) -> String {
    l10n.tr(&format!("advice-{}", <&str>::from(rollout.phase)))
}

/// The advice for a running rollout also says when it goes on.
pub(crate) fn timed_advice(l10n: &Localizer, rollout: &Rollout, clock: &Clock) -> String {
    if rollout.phase != RolloutPhase::Running {
        return advice(l10n, rollout);
    }
    let with_time = |key: &str, at_ms: i64| l10n.tr_with(key, [("time", l10n.time(at_ms, clock).into())]);
    match rollout.next_stage_ms() {
        Some(at_ms) => with_time("advice-soaking", at_ms),
        None if clock.now_ms() < rollout.patience_end_ms() => {
            format!("{} {}", advice(l10n, rollout), with_time("advice-patience", rollout.patience_end_ms()))
        }
        None => advice(l10n, rollout),
    }
}

fn text_key(prefix: &str, state: UpgradeState) -> String {
    format!("{prefix}-{}", <&str>::from(state).replace('_', "-"))
}

pub(crate) fn state_text(l10n: &Localizer, progress: &UpgradeProgress) -> String {
    let name = l10n.tr(&text_key("upgrade", progress.state));
    if progress.state == UpgradeState::Downloading { format!("{name}, {} %", progress.percent) } else { name }
}

pub(crate) fn state_note(l10n: &Localizer, progress: &UpgradeProgress) -> String {
    let remedy = l10n.find(&text_key("remedy", progress.state)).unwrap_or_default();
    dotted(&[&remedy, &progress.detail])
}

pub(super) fn summary(l10n: &Localizer, site: &Site, overview: &RolloutOverview) -> askama::Result<String> {
    let Some(rollout) = &overview.rollout else { return Ok(String::new()) };
    let tone = match rollout.phase {
        RolloutPhase::Running | RolloutPhase::Finished => "done",
        RolloutPhase::Stopped | RolloutPhase::Unproven => "notice",
        RolloutPhase::Failed => "warning",
    };

    let mut buttons = Vec::new();
    if !rollout.phase.offers_release() {
        let is_single = rollout.stores.len() == 1;
        buttons.push(button("resume", l10n.tr(if is_single { "retry-button" } else { "resume-button" })));
        if !is_single && overview.machines.iter().any(|machine| machine.progress.state.is_failure()) {
            buttons.push(button("skip", l10n.tr("skip-button")));
        }
    }
    if rollout.phase != RolloutPhase::Stopped {
        buttons.push(button("stop", l10n.tr("stop-button")));
    }

    let is_cut = overview.machines.len() > ROWS_SHOWN;
    // One store has no stages to speak of.
    let stages = (1..=rollout.stage_count()).filter(|_| rollout.stores.len() > 1);
    let is_older = |machine: &MachineStanding| machine.version.is_some_and(|runs| runs < rollout.plan.version);
    let is_behind = rollout.phase == RolloutPhase::Finished
        && overview.machines.iter().any(|machine| rollout.stores.keys().eq([&machine.node]) && is_older(machine));
    let behind = || l10n.tr_with("single-behind", [("version", rollout.plan.version.to_string().into())]);
    let summary = RolloutSummary {
        headline: if is_behind { behind() } else { headline(l10n, rollout) },
        tone: if is_behind { "warning" } else { tone },
        advice: if is_behind { l10n.tr("advice-behind") } else { timed_advice(l10n, rollout, &site.clock) },
        stages: stages.map(|stage| stage_bar(l10n, rollout, &overview.machines, stage)).collect(),
        buttons: Form::post("", super::PATH, buttons).html(l10n)?,
        footnote: is_cut.then(|| l10n.tr_with("machines-cut", [("rows", ROWS_SHOWN.into())])),
    };
    summary.render()
}

fn stage_bar(l10n: &Localizer, rollout: &Rollout, machines: &[MachineStanding], stage: usize) -> StageBar {
    let mut by_state = BTreeMap::<UpgradeState, usize>::new();
    for machine in machines.iter().filter(|machine| machine.stage == stage) {
        *by_state.entry(machine.progress.state).or_default() += 1;
    }
    let counts = by_state.iter().map(|(state, count)| format!("{}: {count}", l10n.tr(&text_key("upgrade", *state))));
    let stores = rollout.stores.values().filter(|number| **number == stage).count();
    StageBar {
        title: l10n.tr_with("stage-title", [("stage", stage.into()), ("stores", stores.into())]),
        upgraded: by_state.get(&UpgradeState::Upgraded).copied().unwrap_or_default(),
        machines: by_state.values().sum(),
        counts: Vec::from_iter(counts).join(" · "),
    }
}

pub(super) fn machines(l10n: &Localizer, site: &Site, overview: &RolloutOverview) -> Table {
    let directory = site.directory();
    let has_stages = overview.rollout.as_ref().is_some_and(|rollout| rollout.stage_count() > 1);
    let name = |machine: &&MachineStanding| {
        let stage = if has_stages { format!("{} {}", l10n.tr("field-stage"), machine.stage) } else { String::new() };
        let version = machine.version.map(String::from).unwrap_or_default();
        Cell::text(directory.node_name(&machine.node)).note(dotted(&[&stage, &version]))
    };
    TableOf::new(l10n.tr("machines-title"), overview.machines.iter().take(ROWS_SHOWN))
        .text(l10n.tr("column-machine"), name)
        .text(l10n.tr("column-state"), |machine| state_cell(l10n, &machine.progress))
        .or(l10n.tr("stages-empty"))
}

fn state_cell(l10n: &Localizer, progress: &UpgradeProgress) -> Cell {
    let tone = match progress.state {
        UpgradeState::Upgraded => "good",
        state if state.is_failure() => "bad",
        state if state.is_left_out() => "warn",
        _ => "",
    };
    Cell::text(state_text(l10n, progress)).tone(tone).note(state_note(l10n, progress))
}
