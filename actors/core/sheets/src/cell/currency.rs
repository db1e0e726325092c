//! Currencies that a cell or a column's name mentions. A chain has one, and amounts in another are never taken.

use domain::validation::ValidationError;

use super::{folded, is_one_of};
use crate::excerpt;

/// The codes of ISO 4217 that a spelling may mean, and those spellings in lower case. Both are separated by `|`.
const MEANINGS: [(&str, &str); 12] = [
    ("usd|cad|aud|nzd|sgd|hkd|mxn", "$|dollar|dollars"),
    ("usd", "us$|долл|долларах|доларах"),
    ("cad", "c$|ca$"),
    ("aud", "a$|au$"),
    ("eur", "€|euro|euros|евро|євро"),
    ("gbp", "£"),
    ("jpy|cny", "¥"),
    ("rub|byn", "₽|rur|р|руб|рубль|рубля|рублей|рублях"),
    ("uah", "₴|грн|гривня|гривні|гривень|гривнях"),
    ("kzt", "₸|тг|тенге"),
    ("inr", "₹"),
    ("pln", "zł"),
];
/// Codes that are no ordinary words, unlike ALL, TOP or CUP.
const CODES: &str =
    "usd|cad|aud|nzd|sgd|hkd|mxn|eur|gbp|jpy|cny|rub|byn|uah|kzt|inr|pln|chf|czk|sek|nok|dkk|huf|zar|brl";
const SIGNS: &str = "€£¥₽₴₸₹";

/// Refuses `text` if it mentions a currency that cannot be `ours`, a code of ISO 4217. A bare `$` may be any dollar.
/// Without `ours` everything passes.
pub fn require_currency(text: &str, ours: Option<&str>) -> Result<(), ValidationError> {
    let Some(ours) = ours else { return Ok(()) };
    let lower = folded(text);
    let own_code = ours.to_lowercase();
    let words = lower.split(|letter: char| !letter.is_alphabetic() && letter != '$');
    let signs = lower.matches(|letter| SIGNS.contains(letter));
    let is_foreign = |word: &str| {
        let meaning = MEANINGS.iter().find(|(_, spellings)| is_one_of(word, spellings)).map(|(codes, _)| *codes);
        let codes = meaning.or(is_one_of(word, CODES).then_some(word));
        codes.is_some_and(|codes| !is_one_of(&own_code, codes))
    };
    if words.chain(signs).filter(|word| !word.is_empty()).any(is_foreign) {
        let args = vec![("given", excerpt(text)), ("currency", ours.to_owned())];
        return Err(ValidationError { field: String::new(), key: "bad-other-currency", args });
    }
    Ok(())
}
