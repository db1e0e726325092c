//! Texts and figures in the cashier's language. The Fluent files are built in; missing texts fall back to English.

pub(crate) mod causes;

use std::ops::Deref;
use std::sync::LazyLock;

use domain::quantity::{Quantity, Unit};
use domain::reason::{Reason, ReasonKind};
use domain::sale_error::ErrorDetails;
use domain::text::shortened;
use messages::v1::view::PlaceShown;
use sheets::cell::DateOrder;
use tui::formats::ScreenFormats;
use web::texts::{FluentValue, Language, Localizer, Texts as Files};

use super::screen::UnreadError;
use crate::promotion_texts::PromotionTexts;

static FILES: LazyLock<Files> = web::locales!("till.ftl", "touch.ftl");

/// How many characters of a refused code are shown: a whole marking code would leave no room for the reason.
const SUBJECT_CHARS_MAX: usize = 20;

/// Refusals whose English sentence from the till names a line, a time or a cause that the locale files do not know.
const DETAILED: [&str; 11] = [
    "clock_set_back",
    "fiscal_conflict",
    "line_voided",
    "locked",
    "no_sale_now",
    "not_stored",
    "price_out_of_range",
    "store_is_older",
    "unknown_code",
    "vat_rate_missing",
    "void_too_much",
];

/// The cashier's texts in one language, on top of the formats that all screens share.
#[derive(Clone, Copy, Debug)]
pub struct ScreenTexts {
    formats: ScreenFormats,
    pub(crate) promotions: PromotionTexts,
    /// Where a text names keys, a touch screen has one of its own, whose name begins with `touch-`.
    is_for_touch: bool,
}

impl Deref for ScreenTexts {
    type Target = ScreenFormats;

    fn deref(&self) -> &ScreenFormats {
        &self.formats
    }
}

impl ScreenTexts {
    pub(crate) fn return_reason(&self, reason: domain::returns::ReturnReason) -> String {
        self.tr(&format!("reason-{}", domain::word::word_of(&reason).replace('_', "-")))
    }

    pub fn new(language: Language) -> ScreenTexts {
        ScreenTexts::with_promotions(language, PromotionTexts::default())
    }

    pub fn with_promotions(language: Language, promotions: PromotionTexts) -> ScreenTexts {
        ScreenTexts { formats: ScreenFormats::new(language), promotions, is_for_touch: false }
    }

    /// The same texts with the figures, dates and times of the till's country, if its records name one.
    #[must_use]
    pub fn at(&self, place: &PlaceShown) -> ScreenTexts {
        ScreenTexts { formats: self.formats.at(place), ..*self }
    }

    #[must_use]
    pub fn for_touch(&self) -> ScreenTexts {
        ScreenTexts { is_for_touch: true, ..*self }
    }

    /// Says why a printer does not print, in a few words where the kind of fault has them.
    pub fn printer_fault(&self, reason: &Reason) -> String {
        match reason.kind {
            ReasonKind::Other => reason.text.clone(),
            kind => self.reason(&Reason::new(kind, kind.code())),
        }
    }

    fn words(&self) -> Localizer {
        Localizer::new(&FILES, self.language())
    }

    pub fn tr(&self, key: &str) -> String {
        self.tr_with(key, [])
    }

    pub fn tr_with<const N: usize>(&self, key: &str, args: [(&'static str, FluentValue<'_>); N]) -> String {
        self.touch_text(key, args.clone()).unwrap_or_else(|| self.words().tr_with(key, args))
    }

    fn touch_text<const N: usize>(&self, key: &str, args: [(&'static str, FluentValue<'_>); N]) -> Option<String> {
        self.is_for_touch.then(|| self.words().find_with(&format!("touch-{key}"), args)).flatten()
    }

    /// Returns the text of `key`, if this language or English has it.
    pub fn find(&self, key: &str) -> Option<String> {
        self.words().find(key)
    }

    /// Returns the message for a refusal: translated by its code, or the till's own, more detailed text in English.
    pub fn refusal(&self, refusal: &UnreadError) -> String {
        let sentence = match self.language() {
            Language::En if DETAILED.contains(&refusal.code.as_str()) && !refusal.text.is_empty() => {
                refusal.text.clone()
            }
            _ => self.refusal_by_code(refusal).unwrap_or_else(|| refusal.text.clone()),
        };
        match &refusal.subject {
            Some(subject) if !sentence.contains(subject.as_str()) => {
                format!("{}: {sentence}", shortened(subject, SUBJECT_CHARS_MAX))
            }
            _ => sentence,
        }
    }

    /// Says how a day is typed in the till's country.
    pub fn date_pattern(&self) -> String {
        let is_month_first = DateOrder::of_country(self.formats.formats()) == DateOrder::MonthFirst;
        self.tr(if is_month_first { "date-month-first" } else { "date-day-first" })
    }

    fn refusal_by_code(&self, refusal: &UnreadError) -> Option<String> {
        let ErrorDetails { amount, number, reason, name, is_card_expired } = &refusal.facts;
        if *is_card_expired {
            return Some(self.tr("refusal-gift-card-expired"));
        }
        if let Some(Reason { kind: ReasonKind::Declined, detail, .. }) = reason {
            // The bank's own words help only if the cashier can read them.
            let readable = !detail.is_empty() && detail.is_ascii() == (self.language() == Language::En);
            let sentence = self.tr("refusal-card-declined");
            return Some(if readable { format!("{sentence} ({detail})") } else { sentence });
        }
        let detail = reason.as_ref().map(|reason| self.reason(reason)).unwrap_or_default();
        let amount = amount.map(|amount| self.money(amount)).unwrap_or_default();
        let args = [
            ("detail", detail.into()),
            ("number", number.unwrap_or_default().into()),
            ("percent", self.percent(number.unwrap_or_default()).into()),
            ("amount", amount.into()),
            ("name", name.clone().unwrap_or_default().into()),
            ("pattern", self.date_pattern().into()),
        ];
        let key = format!("refusal-{}", refusal.code.replace('_', "-"));
        self.touch_text(&key, args.clone()).or_else(|| self.words().find_with(&key, args))
    }

    /// Formats a note about a recalled receipt. The till sends English sentences, which scripts compare; the usual two
    /// are translated.
    pub fn note(&self, note: &str) -> String {
        if self.language() != Language::En
            && let Some((name, _)) = note.split_once(" is left out")
        {
            return self.tr_with("notes-left-out", [("name", name.into())]);
        }
        if let Some((name, prices)) = note.rsplit_once(": ")
            && let Some((old, new)) = prices.split_once(" is now ")
        {
            let args = [("name", name.into()), ("old", self.grouped(old).into()), ("new", self.grouped(new).into())];
            return self.tr_with("notes-price", args);
        }
        note.to_owned()
    }

    /// Says why a device failed: translated by kind, or the driver's own message.
    pub fn reason(&self, reason: &Reason) -> String {
        let is_code = reason.text == reason.kind.code();
        if reason.kind == ReasonKind::Other || (self.language() == Language::En && !is_code) {
            return reason.text.clone();
        }
        let key = format!("reason-{}", reason.kind.code().replace('_', "-"));
        self.tr_with(&key, [("detail", reason.detail.as_str().into())])
    }

    /// "lb", or "pc".
    pub fn unit(&self, unit: Unit) -> String {
        self.words().word(unit.symbol())
    }

    /// "1.25 lb"; pieces are a bare number.
    pub fn measure(&self, quantity: Quantity, unit: Unit) -> String {
        let number = self.quantity(quantity);
        if unit.is_piece() { number } else { format!("{number} {}", self.unit(unit)) }
    }

    /// Formats a plain number ("2100000.00") as people say it: "2 million 100 thousand".
    pub fn in_words(&self, plain: &str) -> String {
        const ORDERS: [(u64, &str); 3] = [(1_000_000_000, "billions"), (1_000_000, "millions"), (1_000, "thousands")];
        let (whole, decimals) = plain.split_once('.').unwrap_or((plain, ""));
        let Ok(mut rest) = whole.parse::<u64>() else { return self.grouped(plain) };
        let mut words = Vec::new();
        for (order, key) in ORDERS {
            if rest >= order {
                words.push(self.tr_with(key, [("n", (rest / order).into())]));
            }
            rest %= order;
        }
        if decimals.contains(|digit| digit != '0') {
            words.push(self.grouped(&format!("{rest}.{decimals}")));
        } else if rest > 0 || words.is_empty() {
            words.push(rest.to_string());
        }
        words.join(" ")
    }
}

pub(crate) fn capitalised(text: &str) -> String {
    let mut letters = text.chars();
    letters.next().map(|first| first.to_uppercase().chain(letters).collect()).unwrap_or_default()
}
