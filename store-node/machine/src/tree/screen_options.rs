//! Connects the cashier's screen to its till's catalogue and settings.

use std::sync::Arc;

use cashier::{GoodsFinder, ScreenOptions, SettingSource};
use domain::ids::StoreId;
use futures_util::FutureExt;
use messages::v1::catalogue::Item;
use messages::v1::settings::SettingsSection;
use runtime::clock::Clock;
use till::Peripherals;
use till::catalogue::{Catalogue, LookupResult};

use crate::promoting::PROMOTION_TEXTS;

/// Most goods that a search shows: more than fit on a screen, but few enough to read.
const FOUND_MAX: usize = 30;

/// The screen's options, with access to this till's catalogue, settings and terminals.
pub fn connect_screen(
    options: ScreenOptions,
    store: &StoreId,
    catalogue: &Catalogue,
    clock: &Clock,
    counter: &Peripherals,
) -> ScreenOptions {
    ScreenOptions {
        clock: clock.clone(),
        promotion_texts: PROMOTION_TEXTS,
        look_up: Some(code_finder(catalogue.clone())),
        limits: section(store, catalogue),
        cancel: counter.cancel.clone(),
        finder: Some(text_finder(catalogue.clone(), store.clone(), clock.clone())),
        bindings: section(store, catalogue),
        quick_keys: section(store, catalogue),
        cash: section(store, catalogue),
        ..options
    }
}

fn section<S: SettingsSection>(store: &StoreId, catalogue: &Catalogue) -> SettingSource<S> {
    let store = store.clone();
    let catalogue = catalogue.clone();
    Arc::new(move || S::clone(&catalogue.section(&store)))
}

fn text_finder(catalogue: Catalogue, store: StoreId, clock: Clock) -> GoodsFinder {
    Arc::new(move |text: String| {
        let priced = catalogue.priced_at(&store, clock.now(), catalogue.price_version());
        async move {
            let found = priced.search(&text, FOUND_MAX).await;
            found.inspect_err(|error| tracing::error!(%error, "the catalogue cannot be searched")).unwrap_or_default()
        }
        .boxed()
    })
}

fn code_finder(catalogue: Catalogue) -> GoodsFinder {
    Arc::new(move |code: String| {
        let catalogue = catalogue.clone();
        async move {
            let found = catalogue.find(&code).await;
            found.inspect_err(|error| tracing::error!(%error, "the catalogue cannot be read")).map_or(Vec::new(), items)
        }
        .boxed()
    })
}

/// The items that a code means.
fn items(found: LookupResult) -> Vec<Item> {
    match found {
        LookupResult::Several(all) => all.iter().filter_map(LookupResult::item).cloned().collect(),
        one => one.item().cloned().into_iter().collect(),
    }
}
