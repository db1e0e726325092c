//! The keys and command words of the current screen, built from the list of actions.

use tui::model::{Dialog, DialogRow};
use web::texts::Language;

use super::WIDE;
use crate::actions::{self, ActionDefinition, ActionScope};
use crate::screen::{Screen, ScreenStage};
use crate::texts::ScreenTexts;

/// `keys` are those of the bottom line.
pub(super) fn help(
    screen: &Screen,
    stage: ScreenStage,
    keys: Vec<(String, String)>,
    from: usize,
    texts: &ScreenTexts,
) -> Dialog {
    let rows = match stage {
        ScreenStage::Sale => on(
            ActionScope::Sale,
            screen,
            texts,
            &["help-quantity", "help-percent", "help-weigh", "help-quick", "help-words"],
        ),
        ScreenStage::Payment { .. } => {
            on(ActionScope::Payment, screen, texts, &["help-cash", "help-part", "help-undo", "help-words"])
        }
        _ => keys.into_iter().map(|(left, right)| DialogRow::Pair { left, right }).collect(),
    };
    Dialog { from, ..Dialog::new(texts.tr("help-title"), rows, texts.tr("foot-help"), WIDE) }
}

/// Two columns of actions, and below them notes on combined input.
fn on(place: ActionScope, screen: &Screen, texts: &ScreenTexts, notes: &[&str]) -> Vec<DialogRow> {
    let here: Vec<[String; 3]> = actions::ALL
        .iter()
        // The menu shows its own actions with their command words.
        .filter(|known| known.on.includes(place) && known.digit.is_none())
        .map(|known| {
            let keys: Vec<&str> = screen.shop.keys_of(known.act).collect();
            [keys.join(" "), texts.tr(known.text), word(known, texts.language())]
        })
        .collect();
    let half = here.len().div_ceil(2);
    let mut rows: Vec<DialogRow> =
        (0..half).map(|index| DialogRow::Keys([here.get(index).cloned(), here.get(index + half).cloned()])).collect();
    rows.push(DialogRow::Blank);
    rows.extend(notes.iter().map(|note| DialogRow::Text(texts.tr(note))));
    rows
}

/// The word in Latin letters, and the one of the cashier's language.
pub(super) fn word(known: &ActionDefinition, language: Language) -> String {
    let latin = known.words.iter().find(|word| word.is_ascii());
    let mut own = known.words.iter().filter(|word| !word.is_ascii());
    let own = match language {
        Language::En => None,
        Language::Ru => own.next(),
        Language::Uk => own.next_back(),
    };
    latin.into_iter().chain(own).copied().collect::<Vec<_>>().join(" ")
}
