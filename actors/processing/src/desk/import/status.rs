//! Tells from the status that another program has exported whether a card may be used.

use domain::validation::ValidationError;
use domain::validation_error;
use sheets::{cell, excerpt, is_named};

const USABLE: &str = "active|available|activated|enabled|valid|open|issued|sold|live|ok|unused|not used|unredeemed|not redeemed|\
    partially redeemed|partly redeemed|partially used|partly used|partial|full|\
    активна|активен|активный|активная|активирован|активирована|действует|действующая|выдан|выдана|продан|продана|\
    частично погашен|частично погашена|активний|активована|активовано|діє|дійсна|дійсний|видано|продано|частково погашено";
const UNUSABLE: &str = "inactive|not active|not activated|deactivated|disabled|expired|blocked|locked|frozen|suspended|\
    on hold|pending|cancelled|canceled|void|voided|revoked|closed|deleted|archived|lost|stolen|invalid|refunded|\
    redeemed|fully redeemed|used|spent|depleted|empty|\
    неактивна|неактивен|неактивный|не активирован|не активирована|деактивирован|деактивирована|отключен|отключена|\
    заблокирован|заблокирована|аннулирован|аннулирована|просрочен|просрочена|истек|истекла|истек срок|погашен|погашена|\
    использован|использована|закрыт|закрыта|неактивний|не активована|деактивована|деактивовано|вимкнено|заблоковано|\
    заблокована|анульовано|анульована|прострочено|прострочена|прострочений|погашено|використано|закрито";

/// Reads a status, or the yes or no of a column such as "Enabled". An unknown word is refused, since it may mean either.
pub(super) fn is_usable(text: &str) -> Result<bool, ValidationError> {
    let is_among = |words: &str| is_named(text, &Vec::from_iter(words.split('|')));
    if is_among(UNUSABLE) {
        return Ok(false);
    }
    if is_among(USABLE) {
        return Ok(true);
    }
    cell::flag(text).map_err(|_| validation_error!("", "import-bad-status", given = excerpt(text)))
}

/// Reads whether a customer wants offers. Somebody who was never asked has not agreed.
pub(super) fn has_consented(text: &str) -> Result<bool, ValidationError> {
    match sheets::key(text).as_str() {
        "subscribed" => Ok(true),
        "unsubscribed" | "notsubscribed" | "unknown" | "pending" | "bounced" => Ok(false),
        _ => sheets::cell::flag(text),
    }
}
