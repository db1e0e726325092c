//! Reads how a scale is reached, from a store's settings file or from the head office's plan.

use devices::label_scale::{self, LabelScaleProtocol, LabelScaleTiming};
use devices::port::{PortAddress, connector};
use messages::v1::scales::{ScaleDevice, ScaleModel};
use program::settings::from_text;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

use crate::keeper::ScaleSettings;

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ScaleSetting {
    /// Lower-case letters, digits and dashes.
    pub name: String,
    /// Its department, as named in the head office's settings.
    #[serde(default)]
    pub department: String,
    #[serde(deserialize_with = "label_scale")]
    pub protocol: &'static LabelScaleProtocol,
    #[serde(deserialize_with = "from_text")]
    pub address: PortAddress,
    /// Four digits, if the protocol has a password; the factory default if omitted.
    #[serde(default)]
    pub password: Option<String>,
    /// A rate limit, for a line shared with other devices.
    #[serde(default)]
    pub articles_per_second_max: Option<u32>,
}

const SCALE_NAME_CHARS_MAX: usize = 40;

#[derive(Debug, thiserror::Error)]
pub enum ScaleSettingError {
    #[error(
        "\"{name}\" is not the name of a scale: 1 to {SCALE_NAME_CHARS_MAX} small letters, digits and dashes are expected"
    )]
    BadName { name: String },
    #[error("the password of the scale {name} must have four digits")]
    BadPassword { name: String },
}

impl ScaleSetting {
    /// Validate the entry and build the keeper's settings.
    pub fn scale(&self) -> Result<ScaleSettings, ScaleSettingError> {
        let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-';
        if self.name.is_empty() || self.name.len() > SCALE_NAME_CHARS_MAX || !self.name.chars().all(is_plain) {
            return Err(ScaleSettingError::BadName { name: self.name.clone() });
        }
        let password = match self.password.as_deref().map(str::as_bytes) {
            None => None,
            Some(&[a, b, c, d]) if [a, b, c, d].iter().all(u8::is_ascii_digit) => Some([a, b, c, d]),
            Some(_) => return Err(ScaleSettingError::BadPassword { name: self.name.clone() }),
        };
        Ok(ScaleSettings {
            name: self.name.clone(),
            department: self.department.clone(),
            protocol: self.protocol,
            address: self.address.to_string(),
            connector: connector(self.address.clone()),
            password,
            articles_per_second_max: self.articles_per_second_max,
            timing: LabelScaleTiming::default(),
        })
    }
}

/// Returns `None` if this version does not know the protocol or the address.
pub(crate) fn of_device(device: &ScaleDevice) -> Option<ScaleSettings> {
    let protocol = label_scale::find(&device.protocol)?;
    let address = ScaleModel::find(&device.protocol)?.whole_address(&device.address)?;
    let address = address.parse().ok().filter(PortAddress::is_safe_from_afar)?;
    Some(ScaleSettings {
        name: device.name.clone(),
        department: device.department.clone(),
        protocol,
        address: address.to_string(),
        connector: connector(address),
        password: device.password.as_ref().and_then(|digits| digits.as_bytes().try_into().ok()),
        articles_per_second_max: device.articles_per_second_max,
        timing: LabelScaleTiming::default(),
    })
}

fn label_scale<'de, D: Deserializer<'de>>(deserializer: D) -> Result<&'static LabelScaleProtocol, D::Error> {
    let name = String::deserialize(deserializer)?;
    label_scale::find(&name).ok_or_else(|| {
        let known: Vec<&str> = label_scale::all().iter().map(|protocol| protocol.name).collect();
        D::Error::custom(format!("\"{name}\" is not a protocol of label scales: {} is expected", known.join(", ")))
    })
}
