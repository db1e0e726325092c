//! Tells what a heading means, by the list that [`ImportKind::new`](crate::ImportKind::new) describes.

use std::collections::HashMap;

use sheets::key;

const USELESS: &str = "-";

/// Returns a heading for comparing. Unlike [`sheets::key`] it tells "VAT %" from "VAT", and "Item #" from "Item".
pub fn heading_key(heading: &str) -> String {
    key(&heading.replace('%', " percent ").replace('#', " no "))
}

/// Tells whether a [`heading_key`] fits one of the patterns, which are separated by `|`. `*` stands for any text.
pub fn matches_pattern(text_key: &str, patterns: &str) -> bool {
    PatternList::new(patterns).matches(text_key)
}

/// The patterns of [`matches_pattern`], prepared once for a test of every row.
pub struct PatternList(Vec<Vec<String>>);

impl PatternList {
    pub fn new(patterns: &str) -> PatternList {
        PatternList(patterns.split('|').map(parts_of).collect())
    }

    pub fn matches(&self, text_key: &str) -> bool {
        self.0.iter().any(|parts| fits(text_key, parts))
    }
}

fn parts_of(pattern: &str) -> Vec<String> {
    pattern.split('*').map(heading_key).collect()
}

fn fits(text: &str, parts: &[String]) -> bool {
    let [first, middle @ .., last] = parts else { return parts.first().is_some_and(|whole| whole == text) };
    let inner = text.strip_prefix(first.as_str()).and_then(|rest| rest.strip_suffix(last.as_str()));
    let after_all = inner.and_then(|inner| {
        middle.iter().try_fold(inner, |rest, part| rest.split_once(part.as_str()).map(|(_, after)| after))
    });
    after_all.is_some()
}

#[derive(Clone, Copy, Debug)]
pub struct HeadingMeaning {
    /// It is `None` for a column that is known to be of no use.
    pub field: Option<&'static str>,
    /// The column with the least weakness gets the field.
    pub weakness: usize,
    /// An earlier heading of the list has a lower place, and a field's own name has 0 unless it is listed.
    pub place: usize,
}

struct HeadingPattern {
    parts: Vec<String>,
    meaning: HeadingMeaning,
}

/// A list of headings, ready for looking up.
#[derive(Default)]
pub struct Headings {
    fields: Vec<&'static str>,
    repeatable: Vec<&'static str>,
    whole: HashMap<String, HeadingMeaning>,
    patterns: Vec<HeadingPattern>,
}

impl Headings {
    pub fn parse(list: &'static str) -> Headings {
        let mut all = Headings::default();
        let mut place = 0;
        for (marked, names) in list.lines().filter(|line| !line.starts_with('#')).filter_map(|it| it.split_once(':')) {
            let field = Some(marked.trim_end_matches(['?', '+'])).filter(|field| *field != USELESS);
            let weakness = marked.matches('?').count();
            all.fields.extend(field.filter(|field| !all.fields.contains(field)));
            all.repeatable.extend(field.filter(|_| marked.contains('+')));
            for equals in names.split('|').filter(|equals| !equals.trim().is_empty()) {
                place += 1;
                for name in equals.split('=') {
                    all.add(name, HeadingMeaning { field, weakness, place });
                }
            }
        }
        for field in &all.fields {
            all.whole.entry(heading_key(field)).or_insert(HeadingMeaning { field: Some(field), weakness: 0, place: 0 });
        }
        all
    }

    fn add(&mut self, name: &str, meaning: HeadingMeaning) {
        if name.contains('*') {
            self.patterns.push(HeadingPattern { parts: parts_of(name), meaning });
        } else {
            self.whole.entry(heading_key(name)).or_insert(meaning);
        }
    }

    pub(crate) fn fields(&self) -> &[&'static str] {
        &self.fields
    }

    pub(crate) fn may_repeat(&self, field: &str) -> bool {
        self.repeatable.contains(&field)
    }

    /// A remark after a comma or in brackets is dropped last, since it may change the meaning: "Price, with VAT".
    pub fn meaning(&self, heading: &str) -> Option<HeadingMeaning> {
        let whole = heading_key(heading);
        let by_pattern = || self.patterns.iter().find(|pattern| fits(&whole, &pattern.parts)).map(|it| &it.meaning);
        let by_stem = || self.whole.get(&heading_key(heading.split([',', '(', '[', '（']).next()?));
        self.whole.get(&whole).or_else(by_pattern).or_else(by_stem).copied().filter(|_| !whole.is_empty())
    }

    /// Finds a field by its own name or by one of its headings.
    pub(crate) fn field_named(&self, name: &str) -> Option<&'static str> {
        let own = self.fields.iter().copied().find(|field| key(field) == key(name));
        own.or_else(|| self.whole.get(&heading_key(name))?.field)
    }
}

const GIFT_CARD_NAMES: &str = "gift card|egift card|gift certificate|gift voucher|egift voucher|vend-internal-gift-card|\
                               подарочная карта|подарочный сертификат|подарункова картка|подарунковий сертифікат";

/// Tells whether another till's item is a gift card by its code or name, which may have an amount after it.
pub fn names_gift_card(text: &str) -> bool {
    // This passes over most texts quickly.
    let may_be = !text.is_ascii() || text.as_bytes().windows(4).any(|part| part.eq_ignore_ascii_case(b"gift"));
    may_be && matches_pattern(heading_key(text).trim_end_matches(char::is_numeric), GIFT_CARD_NAMES)
}
