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
    let mut scales = Vec::new();
    for (name, protocol, kind, transport) in SCALES {
        let Some(protocol) = label_scale::find(protocol) else { continue };
        let device = LabelScaleHandle::new(kind, LabelScaleSettings::default());
        scales.push(ScaleSettings {
            name: name.to_owned(),
            department: String::new(),
            protocol,
            address: "memory".to_owned(),
            connector: device.connector(transport),
            password: None,
            articles_per_second_max: None,
            timing: LabelScaleTiming::default(),
        });
    }
    scales
}
