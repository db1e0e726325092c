//! The bar on top of the cashier's page: where the till is, its places, its health, and who works at it.

use askama::Template;
use messages::v1::view::TillMode;
use tui::model::ViewModel;
use tui::tap::ScreenTap;

use super::{PageSource, TouchButton, capitalised, icon};
use crate::actions::CashierAction;
use crate::screen::{CashierMenu, ListChoices, ScreenPage, ScreenStage};

#[derive(Template)]
#[template(path = "touch/bar.html")]
pub(super) struct TopBar {
    store: String,
    till: String,
    places_label: String,
    places: Vec<TouchButton>,
    lights: Vec<HealthLight>,
    time: String,
    who: Option<TouchButton>,
}

struct HealthLight {
    icon: &'static str,
    text: String,
    /// It is empty for a device that works.
    tone: &'static str,
}

#[derive(PartialEq)]
enum BarPlace {
    Sale,
    Parked,
    Receipts,
    More,
}

impl TopBar {
    pub(super) fn new(source: &PageSource<'_>, model: &ViewModel) -> TopBar {
        let who = match (&source.view.operator, source.view.mode) {
            _ if source.screen.kiosk.is_some() => {
                let name = source.view.operator.clone().unwrap_or_default();
                Some(source.button("tap-self-service", &ScreenTap::SelfService).icon("user").note(name).class("who"))
            }
            (Some(name), TillMode::Selling | TillMode::Paying) => {
                Some(source.action("menu-lock", CashierAction::Lock).icon("lock").note(name.clone()).class("who named"))
            }
            _ => None,
        };
        TopBar {
            store: source.store_name(),
            till: source.till_name(),
            places_label: source.texts.tr("role-till"),
            places: places(source),
            lights: lights(source, model),
            time: source.texts.time(source.now.time()),
            who,
        }
    }
}

fn places(source: &PageSource<'_>) -> Vec<TouchButton> {
    let view = source.view;
    let current = match &source.screen.overlay.page {
        ScreenPage::List(list) if matches!(list.choices, ListChoices::Parked(_)) => BarPlace::Parked,
        ScreenPage::Menu { menu: CashierMenu::Returns, .. } | ScreenPage::Back(_) | ScreenPage::Receipts(_) => {
            BarPlace::Receipts
        }
        ScreenPage::Menu { menu: CashierMenu::Cashier, .. } => BarPlace::More,
        _ => BarPlace::Sale,
    };
    let stage = source.screen.stage(view);
    let is_free = !matches!(stage, ScreenStage::Asking | ScreenStage::Stopped);
    let may_sell = is_free && view.mode == TillMode::Selling && !view.shift_expired;
    let has_menu =
        is_free && !matches!(view.mode, TillMode::Locked | TillMode::WaitingForFiscal | TillMode::WaitingForTerminal);
    let place =
        |button: TouchButton, place, is_open: bool| button.class("").current_if(current == place).disabled_if(!is_open);
    let mut places = source.product.places.clone();
    let of_sale = [
        place(source.button("tap-sale", &ScreenTap::Home).icon("basket"), BarPlace::Sale, may_sell),
        place(
            source.button("tap-parked", &ScreenTap::Parked).icon("park").count(view.parked),
            BarPlace::Parked,
            may_sell,
        ),
        place(source.action("receipts-title", CashierAction::Receipts).icon("bill"), BarPlace::Receipts, may_sell),
    ];
    if source.product.page.is_none() {
        places.extend(of_sale);
    }
    places.push(place(source.action("tap-more", CashierAction::Menu).icon("menu"), BarPlace::More, has_menu));
    places
}

/// Only what the till really watches has a light.
fn lights(source: &PageSource<'_>, model: &ViewModel) -> Vec<HealthLight> {
    let PageSource { view, texts, .. } = source;
    let light = |icon, text, tone| HealthLight { icon, text, tone };
    let mut lights = vec![match view.server.works {
        true => light("server", texts.tr("tap-online"), ""),
        false if crate::model::is_revoked(view) => light("server", texts.tr("tap-revoked"), "warn"),
        false if view.awaits_server => light("server", texts.tr("tap-awaits-server"), "warn"),
        false => light("server", texts.tr("tap-no-server"), "warn"),
    }];
    if let Some(device) = model.lights.first() {
        let icon = if view.mode == TillMode::WaitingForTerminal { "card" } else { "printer" };
        let word = capitalised(&device.word);
        match device.works {
            Some(true) => lights.push(light(icon, word, "")),
            Some(false) => lights.push(light(icon, format!("{word}: {}", device.detail), "bad")),
            None => {}
        }
    }
    if view.unsettled.is_some() {
        lights.push(light("card", texts.tr("tap-unsettled"), "bad"));
    }
    if view.shift_overdue && !view.shift_expired {
        lights.push(light("alert", texts.tr("tap-overdue"), "warn"));
    }
    if view.is_clock_in_doubt {
        lights.push(light("alert", texts.tr("tap-clock-in-doubt"), "warn"));
    }
    if let Some(percent) = view.disk_percent {
        lights.push(light("alert", capitalised(&texts.tr_with("disk", [("percent", percent.into())])), "bad"));
    }
    lights
}
