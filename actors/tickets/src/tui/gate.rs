//! The usher's keys and scans at a gate.

use tui::entry::InputLine;
use tui::key::{KeyCode, KeyEvent, KeyEventKind};

use super::{BoxOffice, BoxOfficeEffect, BoxOfficeJob};
use crate::admission::GateLight;

impl BoxOffice {
    pub fn scan_at_gate(&mut self, code: String) -> Option<BoxOfficeEffect> {
        self.entry.clear();
        self.last_scan = None;
        Some(BoxOfficeEffect::Run(BoxOfficeJob::Scan { code, is_exit: self.is_exit, is_waved: false }))
    }

    pub fn press_at_gate(&mut self, key: KeyEvent) -> Option<BoxOfficeEffect> {
        if key.kind != KeyEventKind::Press {
            return None;
        }
        if key.is_control {
            return Some(BoxOfficeEffect::Pass(key));
        }

        match key.code {
            KeyCode::Enter if !self.entry.is_empty() => {
                let code = self.entry.take();
                return self.scan_at_gate(code);
            }
            // Enter must not wave a guest through, because scanners send it.
            KeyCode::F(2) => {
                let code = self.last_scan.take_if(|scan| scan.verdict.light() == GateLight::Amber)?.code;
                return Some(BoxOfficeEffect::Run(BoxOfficeJob::Scan { code, is_exit: self.is_exit, is_waved: true }));
            }
            KeyCode::F(4) => {
                self.is_exit = !self.is_exit;
                self.last_scan = None;
            }
            KeyCode::Esc => {
                self.entry = InputLine::default();
                self.last_scan = None;
            }
            code => return self.edit(code),
        }
        None
    }
}
