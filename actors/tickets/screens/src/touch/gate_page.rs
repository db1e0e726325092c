//! The usher's touch page.

use askama::Template;
use tickets::admission::{GateAction, GateLight};
use tui::touch::{KeyboardKind, PluginPage, TouchButton, html, icon, tap_json};
use web::texts::Localizer;

use super::sale_side::BoxOfficeSteps;
use super::{BoxOfficePages, UsherTap, own_tap};
use crate::UsherRequest;

#[derive(Template)]
#[template(path = "touch/gate.html")]
struct GateWork<'a> {
    l10n: Localizer,
    key_tap: String,
    typed: &'a str,
    tone: &'static str,
    sign: &'static str,
    lines: Vec<String>,
}

#[derive(Template)]
#[template(path = "touch/gate_side.html")]
struct GateSide<'a> {
    title: &'a str,
    directions: [TouchButton; 2],
}

impl BoxOfficePages<'_> {
    /// The first place leads to the gate.
    pub(crate) fn gate_places(&self) -> Vec<TouchButton> {
        vec![
            self.button("tap-gate", UsherTap::Gate).icon("scan").class("").current_if(true),
            self.button("find-guest", UsherTap::FindGuest).icon("search").class("").disabled_if(!self.view.is_online),
            self.button("tap-till", UsherTap::Till).icon("basket").class(""),
        ]
    }

    pub(crate) fn gate_page(&self, name: &str) -> PluginPage {
        let screen = self.screen;
        let (tone, sign) = match screen.current_scan(self.now).map(|scan| scan.verdict.light()) {
            Some(GateLight::Green) => ("is-good", "tick"),
            Some(GateLight::Amber) => ("is-warn", "alert"),
            Some(GateLight::Red) => ("is-bad", "close"),
            None => ("", "scan"),
        };
        let work = GateWork {
            l10n: self.l10n,
            key_tap: tap_json(&own_tap(if screen.is_typing { UsherTap::Gate } else { UsherTap::KeyNumber })),
            typed: screen.entry.as_str(),
            tone,
            sign,
            lines: screen.gate_lines(self.view, self.now),
        };
        let title = self.l10n.tr_with("gate", [("name", name.into())]);
        let directions = [
            self.button("tap-entry", UsherTap::Entry).class("choice tall").current_if(!screen.is_exit),
            self.button("tap-exit", UsherTap::Exit).class("choice tall").current_if(screen.is_exit),
        ];
        PluginPage {
            stage: "gate",
            title: self.l10n.tr(if screen.is_exit { "mode-exit" } else { "mode-entry" }),
            work: html(&work),
            keyboard: screen.is_typing.then_some(KeyboardKind::Code),
            side: html(&GateSide { title: &title, directions }),
            side_label: title,
            footer: html(&self.gate_steps()),
            cover: self.cover(),
            message: screen.message.clone(),
            needs_no_operator: true,
        }
    }

    fn gate_steps(&self) -> BoxOfficeSteps {
        let screen = self.screen;
        let after_scan =
            |key, tap: UsherTap, request| self.button(key, tap).disabled_if(!screen.can_follow_scan(request));
        let main = if screen.is_typing {
            self.button("tap-check", UsherTap::CheckNumber).disabled_if(screen.entry.is_empty())
        } else {
            after_scan("tap-wave", UsherTap::WaveThrough, UsherRequest::WaveThrough { is_exit: screen.is_exit })
        };
        let others = vec![
            after_scan("tap-undo", UsherTap::Undo, UsherRequest::Act(GateAction::Undo)).icon("back"),
            after_scan("tap-party", UsherTap::AdmitParty, UsherRequest::Act(GateAction::AdmitParty)).icon("users"),
        ];
        BoxOfficeSteps { others, main: main.class("go plain") }
    }
}
