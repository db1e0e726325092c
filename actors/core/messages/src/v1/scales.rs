//! Which goods the label scales of a shop carry: a section of the settings, beside those of the tills.

mod model;

use domain::ids::{ItemCode, StoreId};
use domain::quantity::Unit;
use serde::{Deserialize, Serialize};

pub use self::model::{SCALE_MODELS, ScaleModel};

/// The default prefix of labels for weighed goods.
pub const WEIGHT_PREFIX: u8 = 22;
/// The default prefix of labels for goods that are counted at the scale.
pub const PIECE_PREFIX: u8 = 23;

/// What the label scales of a shop sell, by department.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Scales {
    pub departments: Vec<ScaleDepartment>,
    /// A store server's settings file may name further ones.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub devices: Vec<ScaleDevice>,
}

impl Scales {
    pub fn devices_of(&self, store: &StoreId) -> impl Iterator<Item = &ScaleDevice> {
        self.devices.iter().filter(move |device| device.in_store.as_ref().is_none_or(|own| own == store))
    }
}

/// A label scale, and how its store server reaches it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScaleDevice {
    pub name: String,
    /// If it is `None`, every store has such a scale at the same address.
    pub in_store: Option<StoreId>,
    pub department: String,
    pub protocol: String,
    /// The scheme and the port may be left out if they are the protocol's usual ones.
    pub address: String,
    /// It has four digits, and is `None` for that of the factory.
    pub password: Option<String>,
    pub articles_per_second_max: Option<u32>,
}

/// What the last digits of a scale's labels are.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LabelValue {
    /// Grams or pieces.
    #[default]
    Amount,
    /// Money, in minor units.
    Sum,
}

/// The unit that a scale was built and sealed for. No protocol can ask for it or change it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum WeightUnit {
    #[default]
    #[serde(rename = "kg")]
    Kilogram,
    #[serde(rename = "lb")]
    Pound,
}

impl WeightUnit {
    pub fn is_metric(&self) -> bool {
        *self == WeightUnit::Kilogram
    }

    pub fn unit(self) -> Unit {
        match self {
            WeightUnit::Kilogram => Unit::Kilogram,
            WeightUnit::Pound => Unit::Pound,
        }
    }
}

/// Scales that carry the same goods.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ScaleDepartment {
    /// An empty name stands for the scales that name no department.
    pub name: String,
    /// Groups of goods. If neither groups nor items are listed, every item with a PLU.
    pub groups: Vec<String>,
    /// Items in addition to those of the groups.
    pub items: Vec<ItemCode>,
    /// The first two digits of labels.
    pub weight_prefix: u8,
    pub piece_prefix: u8,
    pub value: LabelValue,
    #[serde(skip_serializing_if = "WeightUnit::is_metric")]
    pub weight_unit: WeightUnit,
    /// The number of the label format in the scale; zero for the scale's default.
    pub label: u8,
    /// PLUs that override the items' own on these scales.
    pub numbers: Vec<ScaleNumber>,
    pub hot_keys: Vec<ScaleKey>,
}

impl Default for ScaleDepartment {
    fn default() -> ScaleDepartment {
        ScaleDepartment {
            name: String::new(),
            groups: Vec::new(),
            items: Vec::new(),
            weight_prefix: WEIGHT_PREFIX,
            piece_prefix: PIECE_PREFIX,
            value: LabelValue::Amount,
            weight_unit: WeightUnit::Kilogram,
            label: 0,
            numbers: Vec::new(),
            hot_keys: Vec::new(),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScaleNumber {
    pub plu: u32,
    pub item: ItemCode,
}

/// A hot key of the scale, numbered from 1, and its item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ScaleKey {
    pub key: u16,
    pub item: ItemCode,
}
