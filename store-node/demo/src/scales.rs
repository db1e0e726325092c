//! Label scales of the demonstration: simulators that speak the real protocols, one for each manufacturer.

use devices::label_scale::{self, LabelScaleTiming, ScaleTransport};
use emulators::label_scale::{LabelScaleHandle, LabelScaleKind, LabelScaleSettings};
use scales::keeper::ScaleSettings;

const SCALES: [(&str, &str, LabelScaleKind, ScaleTransport); 2] = [
    ("cheese", "shtrih-print", LabelScaleKind::ShtrihPrint, ScaleTransport::Datagram),
    ("vegetables", "massak-vpm", LabelScaleKind::MassakVpm, ScaleTransport::Tcp),
];

/// The scales of one store. The devices live as long as the settings.
pub(super) fn of_store() -> Vec<ScaleSettings> {
    let scale = |(name, protocol, kind, wire): (&str, &str, _, _)| {
        let device = LabelScaleHandle::new(kind, LabelScaleSettings::default());
        Some(ScaleSettings {
            name: name.to_owned(),
            department: String::new(),
            protocol: label_scale::find(protocol)?,
            address: "memory".to_owned(),
            connector: device.connector(wire),
            password: None,
            articles_per_second_max: None,
            timing: LabelScaleTiming::default(),
        })
    };
    SCALES.into_iter().filter_map(scale).collect()
}
