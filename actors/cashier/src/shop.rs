//! The shop's screen settings: key bindings, command words, quick keys and denominations.

use std::collections::BTreeMap;

use messages::v1::settings::{CashRules, KeyBindings, QuickKeys};
use tui::key::KeyEvent;
use tui::key_names;

use super::actions::{self, ActionScope, CashierAction};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ShopKeys {
    bindings: KeyBindings,
    /// This maps the names of keys to their actions.
    keys: BTreeMap<String, CashierAction>,
    /// This maps words, in capitals, to their actions.
    words: BTreeMap<String, CashierAction>,
    pub quick_keys: QuickKeys,
    pub cash: CashRules,
}

/// A word that stands for an action, with the number or the code beside it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommandWord {
    pub act: CashierAction,
    pub argument: String,
    /// The word itself, in capitals.
    pub word: String,
}

impl ShopKeys {
    /// Names of actions that are not known are left out and logged.
    pub fn new(bindings: KeyBindings, quick_keys: QuickKeys, cash: CashRules) -> ShopKeys {
        let mut shop = ShopKeys { quick_keys, cash, ..ShopKeys::default() };
        for (bound, name) in &bindings.bindings {
            let Some(act) = actions::by_name(name) else {
                tracing::warn!(bound, name, "a key or word is bound to an action that this version does not know");
                continue;
            };
            match key_names::named(bound) {
                Some(key) => shop.keys.insert(key_names::name_of(&key), act),
                None => shop.words.insert(bound.to_uppercase(), act),
            };
        }
        shop.bindings = bindings;
        shop
    }

    /// Whether this was made from the same settings.
    pub fn is_of(&self, bindings: &KeyBindings, quick_keys: &QuickKeys, cash: &CashRules) -> bool {
        self.bindings == *bindings && self.quick_keys == *quick_keys && self.cash == *cash
    }

    /// Lists the keys that lead to an action: built-in ones that the shop left alone, and its own.
    pub fn keys_of(&self, act: CashierAction) -> impl Iterator<Item = &str> {
        let is_rebound = move |key: &str| self.keys.get(key).is_some_and(|own| *own != act);
        let built_in = actions::of(act).keys.iter().copied().filter(move |key| !is_rebound(key));
        let own = self.keys.iter().filter(move |(_, bound)| **bound == act).map(|(key, _)| key.as_str());
        built_in.chain(own)
    }

    pub fn act_of(&self, key: &KeyEvent, scope: ActionScope) -> Option<CashierAction> {
        let name = key_names::name_of(key);
        let own = self.keys.get(&name).copied().filter(|act| actions::of(*act).on.includes(scope));
        own.or_else(|| actions::by_key(&name, scope))
    }

    /// Returns the action that a typed line names, if it is a word: alone, after a number, or before one.
    pub fn command_word(&self, line: &str, scope: ActionScope) -> Option<CommandWord> {
        let line = line.trim();
        let is_figure = |c: char| c.is_ascii_digit() || matches!(c, '.' | ',' | '*');
        let before: String = line.chars().take_while(|c| is_figure(*c)).collect();
        let rest = line[before.len()..].trim_start();
        let word: String = rest.chars().take_while(|c| c.is_alphabetic()).collect();
        let after = rest[word.len()..].trim();
        let word = word.to_uppercase();

        let own = self.words.get(&word).copied().filter(|act| actions::of(*act).on.includes(scope));
        let act = own.or_else(|| actions::by_word(&word, scope))?;
        let has_one_argument = before.is_empty() || after.is_empty() || act == CashierAction::Quantity;
        if !has_one_argument || !after.chars().all(|c| is_figure(c) || act == CashierAction::Search) {
            return None;
        }

        let argument = match act {
            CashierAction::Quantity => format!("{before}*{after}"),
            _ if before.is_empty() => after.to_owned(),
            _ => before,
        };
        Some(CommandWord { act, argument, word })
    }
}
