//! Tells a tap that was meant from one that was not: a double tap, or a tap on a screen that has changed since (UI-8).

use std::mem::{Discriminant, discriminant};

use domain::money::Money;
use messages::v1::till::TillPrompt;
use messages::v1::view::TillView;
use tui::tap::{ScreenTap, SeenTap};

use super::{CashierMenu, Confirmation, FormKind, KioskStage, ListChoices, Screen, ScreenPage, ScreenStage};

/// The second tap of a double tap comes within this time, and nobody reads a new screen faster.
const DOUBLE_TAP_MS: u64 = 300;

/// Everything that decides what the buttons of a touch screen mean.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Scene {
    stage: ScreenStage,
    kiosk: Option<KioskStage>,
    page: PageIdentity,
    prompt: Option<TillPrompt>,
    options_chosen: usize,
    product: u64,
    receipt: u64,
    shows_change: bool,
    /// It is only there while the screen takes payments.
    due: Option<Money>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum PageIdentity {
    Menu(CashierMenu),
    Form(FormKind),
    List(Discriminant<ListChoices>),
    Question(Box<Confirmation>),
    Return { is_planned: bool },
    Other,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct SceneCounter {
    number: u32,
    scene: Option<Scene>,
    last_tap: Option<SeenTap>,
}

impl Screen {
    /// A screen that starts anew must not take the taps that were meant for the one before it.
    pub fn begin_scenes_at(&mut self, number: u32) {
        self.touch.scenes.number = number;
    }

    /// Returns the number that a tap must carry now.
    pub fn scene(&mut self, view: &TillView) -> u32 {
        let stage = self.stage(view);
        let scene = Scene {
            stage,
            kiosk: self.kiosk_stage(view),
            page: match &self.overlay.page {
                ScreenPage::Menu { menu, .. } => PageIdentity::Menu(*menu),
                ScreenPage::Form(form) => PageIdentity::Form(form.kind),
                ScreenPage::List(list) => PageIdentity::List(discriminant(&list.choices)),
                ScreenPage::Ask(question) => PageIdentity::Question(Box::new(question.clone())),
                ScreenPage::Back(dialog) => {
                    PageIdentity::Return { is_planned: dialog.refund.is_some() && !self.touch.is_in_control }
                }
                _ => PageIdentity::Other,
            },
            prompt: self.prompt.asking.as_ref().map(|asking| asking.ask.clone()),
            options_chosen: self.prompt.asking.as_ref().map_or(0, |asking| asking.option_values.len()),
            product: self.touch.product_scene,
            receipt: view.sequence,
            shows_change: self.closed.is_some() && stage == ScreenStage::Sale,
            due: (matches!(stage, ScreenStage::Payment { .. }) || self.serves_customer()).then_some(view.due),
        };
        let scenes = &mut self.touch.scenes;
        if scenes.scene.as_ref() != Some(&scene) {
            scenes.scene = Some(scene);
            scenes.number = scenes.number.wrapping_add(1);
            self.touch.keyboard = None;
        }
        self.touch.scenes.number
    }

    pub(crate) fn is_meant(&mut self, view: &TillView, seen: &SeenTap) -> bool {
        let is_seen = seen.scene == self.scene(view) && seen.scene_age_ms >= DOUBLE_TAP_MS;
        let before = self.touch.scenes.last_tap.replace(seen.clone());
        let is_double = before
            .is_some_and(|before| seen.at_ms.abs_diff(before.at_ms) < DOUBLE_TAP_MS && repeats(&before.tap, &seen.tap));
        is_seen && !is_double
    }
}

fn repeats(first: &ScreenTap, second: &ScreenTap) -> bool {
    match (first, second) {
        // People key 100 as fast as they double-tap.
        (_, ScreenTap::Type(_) | ScreenTap::Erase) => false,
        // The next line's button has moved under the finger.
        (ScreenTap::Remove { .. }, ScreenTap::Remove { .. }) => true,
        _ => first == second,
    }
}
