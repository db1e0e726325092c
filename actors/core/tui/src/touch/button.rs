//! A button of a touch page, with the tap that it sends.

use askama::Template;

use super::icon;
use crate::tap::ScreenTap;

#[derive(Clone, Template)]
#[template(path = "button.html")]
pub struct TouchButton {
    tap: String,
    label: String,
    class: &'static str,
    icon: &'static str,
    note: String,
    sum: String,
    count: String,
    has_only_icon: bool,
    is_current: bool,
    is_disabled: bool,
}

pub fn tap_json(tap: &ScreenTap) -> String {
    serde_json::to_string(tap).expect("a tap has only texts and numbers")
}

impl TouchButton {
    pub fn new(label: String, tap: &ScreenTap) -> TouchButton {
        TouchButton {
            tap: tap_json(tap),
            label,
            class: "btn tall",
            icon: "",
            note: String::new(),
            sum: String::new(),
            count: String::new(),
            has_only_icon: false,
            is_current: false,
            is_disabled: false,
        }
    }

    pub fn class(self, class: &'static str) -> TouchButton {
        TouchButton { class, ..self }
    }

    /// It is the safe or the usual answer.
    pub fn dark(self) -> TouchButton {
        self.class("btn tall dark")
    }

    pub fn icon(self, icon: &'static str) -> TouchButton {
        TouchButton { icon, ..self }
    }

    /// Only screen readers get the label.
    pub fn only_icon(self) -> TouchButton {
        TouchButton { has_only_icon: true, class: "btn square", ..self }
    }

    pub fn note(self, note: String) -> TouchButton {
        TouchButton { note, ..self }
    }

    pub fn sum(self, sum: String) -> TouchButton {
        TouchButton { sum, ..self }
    }

    pub fn count(self, count: u32) -> TouchButton {
        TouchButton { count: if count > 0 { count.to_string() } else { String::new() }, ..self }
    }

    pub fn current_if(self, is_current: bool) -> TouchButton {
        TouchButton { is_current, ..self }
    }

    pub fn disabled_if(self, is_disabled: bool) -> TouchButton {
        TouchButton { is_disabled: self.is_disabled || is_disabled, ..self }
    }
}
