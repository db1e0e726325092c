//! The parts from which features put pages together: figures, cards with lists, and the buttons beside a title.

use askama::Template;
use askama::filters::Safe;

use crate::report::percent;
use crate::texts::Localizer;

/// Returns the markup of an icon. `name` is the id of a symbol in `icons.svg`, without its "i-".
pub fn icon(name: &str) -> Safe<String> {
    Safe([r##"<svg class="icon" aria-hidden="true"><use href="#i-"##, name, r#""/></svg>"#].concat())
}

/// The most urgent tone sorts first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum StatusTone {
    Bad,
    Warning,
    Info,
    Good,
    #[default]
    Neutral,
}

impl StatusTone {
    pub fn class(self) -> &'static str {
        match self {
            StatusTone::Bad => "is-bad",
            StatusTone::Warning => "is-warn",
            StatusTone::Info => "is-info",
            StatusTone::Good => "is-good",
            StatusTone::Neutral => "",
        }
    }
}

#[derive(Clone, Debug)]
pub struct PageLink {
    pub label: String,
    pub href: String,
}

impl PageLink {
    pub fn new(label: String, href: impl Into<String>) -> PageLink {
        PageLink { label, href: href.into() }
    }
}

/// The change of a figure for which more is better.
#[derive(Clone, Debug, Template)]
#[template(path = "trend.html")]
pub struct Trend {
    is_rise: bool,
    /// A screen reader says this in place of the arrow.
    direction: String,
    text: String,
}

impl Trend {
    /// Returns `None` if `before` is not positive, or if the change rounds to 0.0 %.
    pub fn between(l10n: &Localizer, before: i64, now: i64) -> Option<Trend> {
        let change = percent(now.saturating_sub(before).saturating_abs(), before)?;
        let is_rise = now > before;
        let direction = l10n.tr(if is_rise { "trend-up" } else { "trend-down" });
        change.is_positive().then(|| Trend { is_rise, direction, text: l10n.percent(change) })
    }
}

/// One of the few large numbers at the top of a page.
#[derive(Clone, Debug, Default)]
pub struct KeyFigure {
    pub name: String,
    pub value: String,
    pub note: String,
    pub trend: Option<Trend>,
}

impl KeyFigure {
    pub fn new(name: String, value: String) -> KeyFigure {
        KeyFigure { name, value, ..KeyFigure::default() }
    }

    #[must_use]
    pub fn note(self, note: String) -> KeyFigure {
        KeyFigure { note, ..self }
    }
}

#[derive(Template)]
#[template(path = "figures.html")]
pub struct FigureRow<'a> {
    pub figures: &'a [KeyFigure],
}

#[derive(Clone, Debug)]
pub struct StatusBadge {
    pub text: String,
    pub tone: StatusTone,
}

/// A row of a [`Panel`]. Parts that are empty are left out.
#[derive(Clone, Debug, Default)]
pub struct PanelRow {
    pub icon: &'static str,
    /// The address of a picture, which takes the place of the icon.
    pub picture: Option<String>,
    /// It colours the icon.
    pub tone: StatusTone,
    pub title: String,
    pub href: String,
    pub note: String,
    pub badge: Option<StatusBadge>,
    pub trend: Option<Trend>,
    pub value: String,
}

/// A card with a title and a short list.
#[derive(Clone, Debug, Default, Template)]
#[template(path = "panel.html")]
pub struct Panel {
    /// The panels of all features stand on a page in this order.
    pub position: u8,
    /// On the page of one thing it stands in the narrow column.
    pub is_aside: bool,
    pub title: String,
    pub link: Option<PageLink>,
    /// These sentences stand first, in larger type.
    pub lead: String,
    /// The output of a template, such as a chart, stands above the rows.
    pub html: String,
    pub rows: Vec<PanelRow>,
    /// This sentence is shown if the card has nothing else.
    pub empty: String,
    pub footnote: String,
}

/// Joins the parts of a note that are not empty.
pub fn dotted(parts: &[&str]) -> String {
    Vec::from_iter(parts.iter().copied().filter(|part| !part.is_empty())).join(" · ")
}
