//! Requests to the scale keepers and the planner.

use std::sync::Arc;

use actix::Message;
use devices::label_scale::{LabelScaleError, ScaleTotal};
use domain::ids::ItemCode;
use sea_orm::DbErr;
use serde::Deserialize;

use crate::plan::ScalePlan;
use crate::reconciler::ReadBackResult;

/// Articles whose totals are asked for at once.
pub const TOTALS_MAX: usize = 20_000;

/// A user's command to a scale.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ScaleCommand {
    /// Send missing articles now, even if the scale was emptied or unreachable, and retry refused ones.
    Load,
    /// Write every article again.
    WriteAll,
    /// Read every article back and correct differences, or rewrite them all if the scale cannot be read.
    Check,
    /// Remove everything, and leave it empty until it is loaded.
    Clear,
    SetTime,
}

impl ScaleCommand {
    /// Parse a name as used in forms and URLs: "write_all".
    pub fn named(name: &str) -> Option<ScaleCommand> {
        serde_json::from_value(name.into()).ok()
    }
}

/// Sender: pages, operators. Answer: it was accepted; the outcome appears in the view. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<(), ScaleCommandError>")]
pub struct Do {
    pub command: ScaleCommand,
}

#[derive(Debug)]
pub enum ScaleCommandError {
    NoClock,
    NotSaved(DbErr),
}

/// Read this PLU from the scale, along with the expected article as its protocol would store it (empty if none is
/// expected). Sender: pages. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<ReadBackResult, LabelScaleError>")]
pub struct ReadBack {
    pub plu: u32,
}

/// Read the scale's sales totals for its articles. Sender: pages. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<Vec<ScaleTotal>, LabelScaleError>")]
pub struct Totals;

/// Get the desired articles and the status of each. Sender: pages. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "ScaleAssortment")]
pub struct ShowShelf;

#[derive(Clone, Debug, Default)]
pub struct ScaleAssortment {
    /// `None` if its department has no plan.
    pub wanted: Option<Arc<ScalePlan>>,
    /// PLUs that the scale has not confirmed yet.
    pub waiting: Vec<u32>,
    /// What the scale refused, and why.
    pub set_aside: Vec<(u32, ItemCode, String)>,
}

/// List items that need a new shelf label, starting after this code. Sender: pages. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<Vec<ItemCode>, DbErr>")]
pub struct OutdatedLabels {
    pub after: String,
    pub limit: u64,
}

/// These items' labels, printed at this catalogue version, were put up. Sender: pages. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<(), DbErr>")]
pub struct HangLabels {
    pub items: Vec<ItemCode>,
    pub version: u64,
}

/// All changes up to this version are complete. Sender: the shop watch. Repeat: yes.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "Result<(), DbErr>")]
pub struct CloseChange {
    pub version: u64,
}

/// Did the label of one of these change after this version of the catalogue? Sender: pages. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<bool, DbErr>")]
pub struct LabelsChangedSince {
    pub items: Vec<ItemCode>,
    pub version: u64,
}
