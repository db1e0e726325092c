//! How a product's own screen shares a session with the cashier's screen, its host.
//!
//! The plugin sees every input and every answer of the till first, and every view-model last.

use std::sync::Arc;

use chrono::{DateTime, FixedOffset};
use domain::sale_error::ErrorDetails;
use futures_util::future::LocalBoxFuture;
use messages::v1::receipt::Receipt;
use messages::v1::till::{ReturnLine, TillCommand, TillReply};
use messages::v1::view::TillView;
use web::texts::Language;

use crate::input::{CommandFailure, ScreenEffect, ScreenInput};
use crate::model::ViewModel;
use crate::tap::ScreenTap;
use crate::touch::TouchPlugin;

/// A burst that is shorter than this was typed by a quick hand.
const BARCODE_CHARS_MIN: usize = 8;

/// Makes the plugin when a session starts, and again when its language changes.
pub type PluginFactory = Arc<dyn Fn(Language) -> Box<dyn ScreenPlugin> + Send + Sync>;

/// A plugin asks the session for at most one of these at a time.
#[derive(Debug)]
pub enum PluginEffect {
    /// The input is for the host.
    Pass(ScreenInput),
    /// The tap that [`TouchPlugin::on_tap`] was given is for the host.
    PassTap(ScreenTap),
    /// The burst was no barcode, so it comes again as single keys and Enter.
    Retype(String),
    Send(TillCommand),
    Bell,
}

pub trait ScreenPlugin {
    /// The next input waits while this is true.
    fn is_busy(&self) -> bool;
    /// Waits until its request is answered or its view has changed. It must be cancel-safe.
    fn changed(&mut self) -> LocalBoxFuture<'_, ()>;
    /// Handles what [`ScreenPlugin::changed`] has waited for.
    fn on_changed(&mut self, till: &TillView) -> Option<PluginEffect>;
    fn on_input(&mut self, host: &mut dyn ScreenHost, till: &TillView, input: ScreenInput) -> Option<PluginEffect>;
    /// Handles an answer of the till, or gives it to the host.
    fn on_answer(
        &mut self,
        host: &mut dyn ScreenHost,
        till: &TillView,
        command: &TillCommand,
        answer: Result<TillReply, CommandFailure>,
    ) -> Option<ScreenEffect>;
    /// Adds to the host's view-model, or covers it.
    fn present(&mut self, host: &dyn ScreenHost, till: &TillView, now: DateTime<FixedOffset>, model: &mut ViewModel);
    /// Without touch pages, a browser shows only the cashier's screen, and the plugin sees none of its inputs.
    fn touch(&mut self) -> Option<&mut dyn TouchPlugin> {
        None
    }
}

/// A plugin knows this much of the cashier's screen.
pub trait ScreenHost {
    /// It takes items, and shows neither help nor a refusal.
    fn takes_items(&self, till: &TillView) -> bool;
    /// It is on the page of the receipt, though help or a refusal may cover that.
    fn is_on_receipt(&self, till: &TillView) -> bool;
    fn is_on_payment(&self, till: &TillView) -> bool;
    fn shows_change(&self) -> bool;
    /// The command in flight is the host's own.
    fn awaits_answer(&self) -> bool;
    /// Puts the change and the notices away.
    fn clear_notices(&mut self);
    fn open_payment(&mut self);
    /// A browser has the till, and not the terminal.
    fn is_touched(&self) -> bool;
    /// Closes whatever the cashier may simply walk away from. A question of the till stays.
    fn close_dialogs(&mut self, till: &TillView);
    /// Pays all that is due by card, as the button of the open payment does.
    fn pay_by_card(&mut self, till: &TillView) -> Option<ScreenEffect>;
    /// Returns the sale whose lines are being chosen for a return.
    fn returned_sale(&self) -> Option<&Receipt>;
    /// Chooses lines of that sale. Returns false if none of them is left.
    fn pick_for_return(&mut self, lines: &[ReturnLine]) -> bool;
    /// Translates a refusal of the till.
    fn refusal_text(&self, language: Language, code: &str, text: &str, facts: &ErrorDetails) -> String;
    fn on_answer(
        &mut self,
        till: &TillView,
        command: &TillCommand,
        answer: Result<TillReply, CommandFailure>,
    ) -> Option<ScreenEffect>;
}

pub fn is_barcode(data: &str) -> bool {
    data.len() >= BARCODE_CHARS_MIN && data.bytes().take(4).all(|byte| byte.is_ascii_digit())
}
