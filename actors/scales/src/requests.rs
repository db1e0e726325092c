//! What the keeper of a scale is asked and told.

use std::sync::Arc;

use actix::Message;
use devices::label_scale::{LabelScaleError, ScaleTotal};
use domain::ids::ItemCode;
use serde::Deserialize;

use crate::plan::Wanted;
use crate::reconciler::Compared;

/// Articles whose totals are asked for at once.
pub const TOTALS_MAX: usize = 20_000;

/// What a person does with a scale.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Command {
    /// Send what is missing now, also to a scale that was emptied or not reached, and try again what it refused.
    Load,
    /// Write every article again.
    WriteAll,
    /// Read every article back, or write every one where that cannot be read, and correct what differs.
    Check,
    /// Remove everything, and leave it empty until it is loaded.
    Clear,
    SetTime,
}

impl Command {
    /// As forms and addresses name it: "write_all".
    pub fn named(name: &str) -> Option<Command> {
        serde_json::from_value(name.into()).ok()
    }
}

/// Sender: pages, operators. Answer: it is noted and will be done; how it went is in the view. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<(), NotDone>")]
pub struct Do {
    pub command: Command,
}

#[derive(Debug)]
pub enum NotDone {
    NoClock,
    NotSaved(sea_orm::DbErr),
}

/// What is in the memory of the scale at this number now, beside what its protocol keeps of what should be there?
/// Nothing should be there: an empty article. Sender: pages. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<Compared, LabelScaleError>")]
pub struct ReadBack {
    pub plu: u32,
}

/// What was sold at the scale, of everything that should be on it? Sender: pages. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<Vec<ScaleTotal>, LabelScaleError>")]
pub struct Totals;

/// What should be on the scale, and how does each article stand? Sender: pages. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Shelf")]
pub struct ShowShelf;

#[derive(Clone, Debug, Default)]
pub struct Shelf {
    /// Nothing: its department has no plan.
    pub wanted: Option<Arc<Wanted>>,
    /// Numbers of those that are not surely there.
    pub waiting: Vec<u32>,
    /// What the scale refused, and why.
    pub set_aside: Vec<(u32, ItemCode, String)>,
}

/// Which items need a new label on their shelf, after this code? Sender: pages. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Vec<ItemCode>, String>")]
pub struct OutdatedLabels {
    pub after: String,
    pub limit: u64,
}

/// The new labels of these hang; they were printed at this version of the catalogue. Sender: pages. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<(), String>")]
pub struct HangLabels {
    pub items: Vec<ItemCode>,
    pub version: u64,
}

/// What changed up to this version is everywhere. Sender: the shop watch. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<(), String>")]
pub struct CloseChange {
    pub version: u64,
}

/// Did the label of one of these change after this version of the catalogue? Sender: pages. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<bool, String>")]
pub struct LabelsChangedSince {
    pub items: Vec<ItemCode>,
    pub version: u64,
}
