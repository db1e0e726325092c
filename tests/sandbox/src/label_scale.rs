//! An emulated label scale in a store.

use std::time::Duration;

use demo::chain::Chain;
use devices::label_scale::{self, LabelScaleTiming, ScaleTransport};
use domain::ids::StoreId;
use emulators::label_scale::LabelScaleHandle;
use scales::keeper::ScaleSettings;

use crate::PATIENCE;

pub fn scale(number: usize, device: &LabelScaleHandle) -> ScaleSettings {
    ScaleSettings {
        name: format!("scale-{number}"),
        department: String::new(),
        protocol: label_scale::find("shtrih-print").expect("it is spoken"),
        address: "memory".to_owned(),
        connector: device.connector(ScaleTransport::Datagram),
        password: None,
        articles_per_second_max: None,
        timing: LabelScaleTiming { answer: Duration::from_millis(300), ..LabelScaleTiming::default() },
    }
}

pub async fn says(chain: &Chain, store: &StoreId, expected: &str) {
    let mut shop = chain.store(store).expect("a store").shop.clone();
    let reached = shop.wait_for(|now| now.coherence.to_string() == expected);
    let reached = tokio::time::timeout(PATIENCE, reached).await.is_ok();
    assert!(reached, "{expected}, not {}", chain.store(store).expect("a store").shop.borrow().coherence);
}
