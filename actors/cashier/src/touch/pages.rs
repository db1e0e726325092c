//! Draws the screen's state as the pages of `assets/touch.css`. Every figure comes from the till's view.

mod bar;
mod button;
mod closing;
mod count;
mod customers;
mod display;
mod keyboard;
mod kiosk;
mod lines;
mod more;
mod outcome;
mod payment;
mod product;
mod quick_add;
mod receipts;
mod refund;
mod sale;
mod sheet;
mod sheet_buttons;
mod sign_on;

use std::time::Duration;

use askama::Template;
use chrono::{DateTime, FixedOffset};
use domain::money::Price;
use messages::v1::view::TillView;
use tui::model::{MessageKind, ViewModel};
use tui::tap::ScreenTap;
use tui::touch::{PluginFrame, TouchButton, html, icon, picture_address};
use web::texts::Language;

use super::hub::TouchFrame;
use super::tiles::TileBoard;
use crate::actions::CashierAction;
use crate::model::view_model;
use crate::screen::{CashierMenu, CountDialog, ReceiptsDialog, Screen, ScreenPage, ScreenStage, ShiftClosing};
use crate::texts::ScreenTexts;
use crate::texts::capitalised;
use bar::TopBar;

const TINTS: [&str; 5] = ["sky", "wheat", "leaf", "rose", "lilac"];
const UNGROUPED_TINT: &str = "stone";

/// Holds everything that the pages are drawn from.
#[derive(Clone, Copy)]
pub(crate) struct PageSource<'a> {
    pub(crate) screen: &'a Screen,
    pub(crate) view: &'a TillView,
    pub(crate) texts: ScreenTexts,
    pub(crate) board: &'a TileBoard,
    pub(crate) product: &'a PluginFrame,
    pub(crate) now: DateTime<FixedOffset>,
    /// The command in flight has run for this long.
    pub(crate) busy: Option<Duration>,
}

impl PageSource<'_> {
    fn model(&self) -> ViewModel {
        view_model(self.screen, self.view, &self.texts, self.now, self.busy)
    }

    /// Customers read the store's language, which need not be the cashier's.
    fn for_customer(self, chosen: Option<Language>) -> Self {
        let of_store = self.view.place.language.as_deref().and_then(Language::with_code);
        let language = chosen.or(of_store).unwrap_or(self.texts.language());
        let texts = ScreenTexts::with_promotions(language, self.texts.promotions).at(&self.view.place).for_touch();
        PageSource { texts, ..self }
    }

    fn price(&self, amount: impl Into<Price>) -> String {
        self.texts.price(&self.view.place, amount)
    }

    fn store_name(&self) -> String {
        self.view.place.store_name.clone().unwrap_or_else(|| self.view.store.to_string())
    }

    fn till_name(&self) -> String {
        let numbered = || self.texts.tr_with("tap-till", [("n", self.view.till.0.into())]);
        self.view.place.till_name.clone().unwrap_or_else(numbered)
    }

    fn picture(&self, code: &str) -> Option<String> {
        picture_address(&self.board.pictures, code)
    }

    fn button(&self, key: &str, tap: &ScreenTap) -> TouchButton {
        TouchButton::new(self.texts.tr(key), tap)
    }

    fn action(&self, key: &str, action: CashierAction) -> TouchButton {
        self.button(key, &button::action_tap(action, ""))
    }
}

/// A refusal stays until it is dismissed, and a notice until the next action.
#[derive(Template)]
#[template(path = "touch/message.html")]
struct TouchMessage {
    is_refusal: bool,
    lines: Vec<String>,
    buttons: Vec<TouchButton>,
}

impl TouchMessage {
    fn of_cashier(source: &PageSource<'_>, model: &ViewModel) -> Option<TouchMessage> {
        // The sheet for unknown goods says so itself.
        let is_said =
            source.screen.stage(source.view) == ScreenStage::QuickAdd && source.screen.overlay.unknown_code().is_some();
        let message = model.message.as_ref().filter(|_| !is_said)?;
        let is_refusal = message.kind == MessageKind::Refusal;
        let mut buttons = Vec::new();
        let is_unknown = source.screen.overlay.refusal().is_some_and(|refusal| refusal.code == "unknown_code");
        if is_refusal && is_unknown && source.screen.stage(source.view) == ScreenStage::Sale {
            buttons.push(source.action("tap-find-by-name", CashierAction::Search));
        }
        if is_refusal || source.screen.overlay.notice.is_some() || source.view.restored.is_some() {
            buttons.push(source.button("tap-dismiss", &ScreenTap::Dismiss).icon("close").only_icon());
        }
        Some(TouchMessage { is_refusal, lines: message.text.lines().map(capitalised).collect(), buttons })
    }
}

/// A name keeps its colour, whatever other groups or people are added.
fn tint_of(name: Option<&str>) -> &'static str {
    let Some(name) = name.filter(|name| !name.is_empty()) else { return UNGROUPED_TINT };
    TINTS[name.bytes().fold(0, |place, byte| (place * 3 + usize::from(byte)) % 251) % TINTS.len()]
}

fn initials(name: &str) -> String {
    name.split_whitespace().filter_map(|word| word.chars().next()).take(2).collect()
}

/// The terminal's refusals and labels begin with a small letter.

#[derive(Template)]
#[template(path = "touch/till.html")]
struct TillScreenPage {
    language: Language,
    stage: &'static str,
    is_of_product: bool,
    title: String,
    bar: TopBar,
    banners: Vec<String>,
    work: String,
    sheet: Option<String>,
    side: String,
}

/// These fill the work area, where other dialogs only cover it with a sheet.
#[derive(Clone, Copy, PartialEq)]
enum OwnPage<'a> {
    SignOn,
    More,
    Receipts(&'a ReceiptsDialog),
    Refund(&'a crate::screen::ReturnDialog),
    Count(&'a CountDialog),
    Closing(&'a ShiftClosing),
}

impl<'a> OwnPage<'a> {
    fn of(source: &PageSource<'a>, stage: ScreenStage) -> Option<OwnPage<'a>> {
        let overlay = &source.screen.overlay;
        match (stage, &overlay.page) {
            (ScreenStage::SignOn, _) => Some(OwnPage::SignOn),
            (ScreenStage::Menu, ScreenPage::Menu { menu: CashierMenu::Cashier, .. }) => Some(OwnPage::More),
            (ScreenStage::Receipts, ScreenPage::Receipts(dialog)) => Some(OwnPage::Receipts(dialog)),
            (ScreenStage::Back, ScreenPage::Back(dialog)) => Some(OwnPage::Refund(dialog)),
            (ScreenStage::Count, ScreenPage::Count(dialog)) => Some(OwnPage::Count(dialog)),
            (ScreenStage::Ask | ScreenStage::Form, _) => overlay.closing().map(OwnPage::Closing),
            _ => None,
        }
    }
}

fn till_page(source: &PageSource<'_>) -> String {
    let model = source.model();
    let stage = source.screen.stage(source.view);
    let page = source.product.page.as_ref();
    let skips_sign_on = stage == ScreenStage::SignOn && page.is_some_and(|page| page.needs_no_operator);
    let own_page = OwnPage::of(source, stage).filter(|_| !skips_sign_on);
    let is_covered = own_page.is_none() || stage == ScreenStage::Form || source.screen.help.is_some();
    let mut sheet = sheet::of_cashier(source, &model).filter(|_| is_covered && !skips_sign_on);
    sheet = sheet.or_else(|| product::sheet(source, page.filter(|_| own_page.is_none())?));
    let mut message = TouchMessage::of_cashier(source, &model);
    // A product's notice must not hide what the till has refused.
    if let Some(own) = page.and_then(|page| product::message(source, page))
        && (own.is_refusal || message.is_none())
    {
        message = Some(own);
    }
    if let Some(sheet) = &mut sheet {
        sheet.message = message.take();
    }
    let is_paying = matches!(stage, ScreenStage::Payment { .. } | ScreenStage::Terminal { .. });
    // The till's own pages stand in place of a product's too.
    let page = page.filter(|_| own_page.is_none_or(|own| own == OwnPage::More));
    let training = source.view.training.then(|| source.texts.tr("tap-training"));
    let busy = Some(model.prompt.busy.clone()).filter(|busy| !busy.is_empty() && sheet.is_none());
    html(&TillScreenPage {
        language: source.texts.language(),
        stage: page.map_or(if is_paying { "payment" } else { "sale" }, |page| page.stage),
        is_of_product: page.is_some(),
        title: page.map_or(&model.mode, |page| &page.title).clone(),
        bar: TopBar::new(source, &model),
        banners: training.into_iter().chain(source.product.banners.clone()).chain(model.banner.clone()).collect(),
        work: match (own_page, page) {
            (Some(OwnPage::SignOn), _) => sign_on::work(source, &model),
            (Some(OwnPage::Receipts(dialog)), _) => receipts::work(source, dialog),
            (Some(OwnPage::Refund(dialog)), _) => refund::work(source, dialog),
            (Some(OwnPage::More), _) => more::work(source),
            (Some(OwnPage::Count(dialog)), _) => count::work(source, dialog),
            (Some(OwnPage::Closing(check)), _) => closing::work(source, check),
            (None, Some(page)) => product::work(source, page),
            (None, None) if is_paying => payment::work(source),
            (None, None) => sale::work(source, busy),
        },
        sheet: sheet.as_ref().map(html).or_else(|| product::own_sheet(page.filter(|_| own_page.is_none())?)),
        // A message stands above the total, where it moves no tile and no key from under a finger.
        side: match (own_page, page) {
            (Some(OwnPage::Receipts(dialog)), _) => receipts::side(source, dialog, message),
            (Some(OwnPage::Refund(dialog)), _) => refund::side(source, dialog, message),
            (Some(OwnPage::SignOn), _) => sign_on::side(source, message),
            (Some(OwnPage::Count(dialog)), _) => count::side(source, dialog, message),
            (Some(OwnPage::Closing(check)), _) => closing::side(source, check, message),
            (_, Some(page)) => product::side(page, message),
            _ if is_paying => payment::side(source, message),
            _ => sale::side(source, message),
        },
    })
}

/// `controller` is the connection that has the till.
pub(crate) fn draw(source: &PageSource<'_>, controller: Option<u64>, scene: u32, bells: u64) -> TouchFrame {
    let control = match source.screen.kiosk_stage(source.view) {
        _ if controller.is_none() => String::new(),
        Some(stage) => kiosk::page(source, stage),
        None => till_page(source),
    };
    TouchFrame {
        controller,
        scene,
        bells,
        control,
        display: display::page(source),
        attendant: kiosk::attendant_card(source),
        is_calling: source.screen.attendant_call(source.view).is_some(),
    }
}

#[derive(Template)]
#[template(path = "touch/taken.html")]
struct TakenPage {
    texts: ScreenTexts,
}

/// A screen that does not have the till sees nothing of it.
pub(super) fn taken(language: Language) -> String {
    html(&TakenPage { texts: ScreenTexts::new(language) })
}

#[derive(Template)]
#[template(path = "touch/attendant.html")]
struct AttendantPage {
    texts: ScreenTexts,
    cards: String,
}

pub(super) fn attendant(language: Language, cards: String) -> String {
    html(&AttendantPage { texts: ScreenTexts::new(language), cards })
}
