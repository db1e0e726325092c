//! Charts of amounts, drawn by the server. Each point shows its value under the pointer, and the page has the same
//! numbers in a table or links to their report.

use std::fmt::{self, Display};

use askama::Template;
use domain::money::Money;

use crate::texts::Localizer;

/// More bars than this are thinner than a line; the newest are shown.
pub const BARS_MAX: usize = 62;
/// Otherwise a single bar would fill the chart.
const BARS_MIN: usize = 7;
/// More labels than this run into each other. A phone shows every second one.
const LABELS_MAX: usize = 8;
/// The longest bar, in minor units.
const LARGEST: i64 = 10_i64.pow(16);
/// Lines of the scale from zero to the longest bar.
const SPLITS: i64 = 4;
/// The width and the height of a plot in its own units.
const PLOT_SIZE: i64 = 10_000;

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ChartShape {
    Bars,
    Area,
}

pub struct ChartPoint {
    pub label: String,
    /// It is `None` for a time that is still to come.
    pub amount: Option<Money>,
    /// It is the amount of the period that is compared.
    pub before: Option<Money>,
}

/// A length in the units of [`PLOT_SIZE`]. It is written in per cent, so that labels keep their size at any width.
#[derive(Clone, Copy)]
struct PlotLength(i64);

impl Display for PlotLength {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}.{:02}%", self.0 / 100, self.0 % 100)
    }
}

struct GridLine {
    y: PlotLength,
    label: String,
}

struct PlotBar {
    x: PlotLength,
    y: PlotLength,
    width: PlotLength,
    height: PlotLength,
}

/// The strip of the plot that belongs to one point.
struct PlotSlot<'a> {
    left: PlotLength,
    middle: PlotLength,
    y: Option<PlotLength>,
    label: &'a str,
    values: String,
}

#[derive(Template)]
#[template(path = "chart.html")]
struct PlotTemplate<'a> {
    description: String,
    grid: Vec<GridLine>,
    slots: Vec<PlotSlot<'a>>,
    slot_width: PlotLength,
    label_step: usize,
    bars: Vec<PlotBar>,
    /// These three are lists of coordinates, and are empty if they are not drawn.
    line: String,
    area: String,
    line_before: String,
    last_point: Option<usize>,
}

/// Draws amounts over time. Returns `None` if there is nothing to draw.
pub fn time_series(l10n: &Localizer, shape: ChartShape, points: &[ChartPoint]) -> Option<String> {
    let points = &points[points.len().saturating_sub(BARS_MAX)..];
    let description = describe(l10n, points)?;
    let axis = Axis::of(&Vec::from_iter(points.iter().flat_map(|point| [point.amount, point.before]).flatten()));
    let y_of = |minor: i64| PLOT_SIZE - axis.position(minor, PLOT_SIZE);
    let width = PLOT_SIZE / to_i64(points.len().max(BARS_MIN));
    let x_of = |index: usize| to_i64(index) * width + width / 2;
    let coordinates = |amount_of: fn(&ChartPoint) -> Option<Money>| -> String {
        let pair = |(index, point)| Some(format!("{},{} ", x_of(index), y_of(amount_of(point)?.minor())));
        points.iter().enumerate().filter_map(pair).collect()
    };

    let slots = points.iter().enumerate().map(|(index, point)| PlotSlot {
        left: PlotLength(x_of(index) - width / 2),
        middle: PlotLength(x_of(index)),
        y: point.amount.map(|amount| PlotLength(y_of(amount.minor()))),
        label: &point.label,
        values: values_text(l10n, point),
    });
    let mut plot = PlotTemplate {
        description,
        grid: axis.marks().map(|mark| GridLine { y: PlotLength(y_of(mark)), label: mark_text(l10n, mark) }).collect(),
        slots: slots.collect(),
        slot_width: PlotLength(width),
        label_step: points.len().div_ceil(LABELS_MAX),
        bars: Vec::new(),
        line: String::new(),
        area: String::new(),
        line_before: coordinates(|point| point.before),
        last_point: None,
    };

    let zero = y_of(0);
    match shape {
        ChartShape::Bars => plot.bars = plot.slots.iter().filter_map(|slot| bar_in(slot, width, zero)).collect(),
        ChartShape::Area => {
            plot.last_point = points.iter().rposition(|point| point.amount.is_some());
            plot.line = coordinates(|point| point.amount);
            plot.area = format!("{},{zero} {}{},{zero}", x_of(0), plot.line, x_of(plot.last_point.unwrap_or(0)));
        }
    }
    plot.render().inspect_err(|error| tracing::warn!(%error, "chart not drawn")).ok()
}

fn bar_in(slot: &PlotSlot<'_>, slot_width: i64, zero: i64) -> Option<PlotBar> {
    let PlotLength(end) = slot.y?;
    let gap = slot_width / 6;
    Some(PlotBar {
        x: PlotLength(slot.left.0 + gap),
        y: PlotLength(zero.min(end)),
        width: PlotLength(slot_width - 2 * gap),
        height: PlotLength((zero - end).abs()),
    })
}

/// Returns the sentence that a screen reader says in place of the chart.
fn describe(l10n: &Localizer, points: &[ChartPoint]) -> Option<String> {
    let best = points.iter().max_by_key(|point| point.amount)?;
    let arguments = [
        ("first", points.first()?.label.as_str().into()),
        ("last", points.last()?.label.as_str().into()),
        ("best", best.label.as_str().into()),
        ("amount", l10n.money(best.amount.unwrap_or(Money::ZERO)).into()),
    ];
    Some(l10n.tr_with("chart-description", arguments))
}

fn values_text(l10n: &Localizer, point: &ChartPoint) -> String {
    let now = point.amount.map(|amount| l10n.money(amount));
    let before = point.before.map(|amount| l10n.tr_with("chart-before", [("amount", l10n.money(amount).into())]));
    Vec::from_iter(now.into_iter().chain(before)).join(" · ")
}

struct RankedBar<'a> {
    label: &'a str,
    minor: i64,
    amount: String,
}

#[derive(Template)]
#[template(path = "ranking.html")]
struct RankingTemplate<'a> {
    bars: Vec<RankedBar<'a>>,
    largest: i64,
}

/// Draws horizontal bars with the first point at the top. A negative amount has its figure and no bar.
pub fn ranking(l10n: &Localizer, points: &[ChartPoint]) -> Option<String> {
    let mut bars = Vec::new();
    for point in points {
        let amount = point.amount.unwrap_or(Money::ZERO);
        bars.push(RankedBar { label: &point.label, minor: amount.minor().max(0), amount: l10n.money(amount) });
    }
    let largest = bars.iter().map(|bar| bar.minor).max()?.max(1);
    RankingTemplate { bars, largest }.render().inspect_err(|error| tracing::warn!(%error, "chart not drawn")).ok()
}

/// Ticks at round amounts, from the lowest bar or zero to the highest; in minor units.
struct Axis {
    step: i64,
    from: i64,
    to: i64,
}

impl Axis {
    fn of(amounts: &[Money]) -> Axis {
        let all = || amounts.iter().map(|amount| clamped(amount.minor()));
        let lowest = all().min().unwrap_or_default().min(0);
        let highest = all().max().unwrap_or_default().max(0);
        let step = round_top(highest.max(lowest.saturating_neg())) / SPLITS;
        let marks = |length: i64| length / step + i64::from(length % step != 0);
        let below = marks(lowest.saturating_neg());
        let above = marks(highest);
        // The axis needs a range even without sales.
        Axis { step, from: -below * step, to: if below + above == 0 { step } else { above * step } }
    }

    fn marks(&self) -> impl Iterator<Item = i64> + use<> {
        let step = self.step;
        (self.from / step..=self.to / step).map(move |mark| mark * step)
    }

    /// The position of an amount on an axis of this length.
    fn position(&self, amount: i64, length: i64) -> i64 {
        let position = i128::from(clamped(amount) - self.from) * i128::from(length) / i128::from(self.to - self.from);
        i64::try_from(position).unwrap_or_default()
    }
}

/// A bar is cut at an amount that no chain's sales reach, so that nothing overflows.
fn clamped(amount: i64) -> i64 {
    amount.clamp(-LARGEST, LARGEST)
}

/// The end of the scale: the least of 1, 2, 4, 6, 8 times a power of ten that is not below the largest bar.
fn round_top(largest: i64) -> i64 {
    let largest = largest.max(100);
    let mut power = 100;
    while power * 10 <= largest {
        power *= 10;
    }
    [1, 2, 4, 6, 8, 10].map(|times| power * times).into_iter().find(|top| *top >= largest).unwrap_or(power * 10)
}

fn mark_text(l10n: &Localizer, mark: i64) -> String {
    let text = Money::from_minor(mark).to_string();
    l10n.number(text.strip_suffix(".00").unwrap_or(&text))
}

fn to_i64(count: usize) -> i64 {
    i64::try_from(count).unwrap_or(i64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_cannot_break_out_of_the_picture() {
        let l10n = Localizer::of_kit(crate::texts::Language::En);
        let point =
            |label: &str| ChartPoint { label: label.to_owned(), amount: Some(Money::from_minor(250)), before: None };
        let points = [point("plain"), point("<script>\"'&")];
        let drawn = [
            ranking(&l10n, &points),
            time_series(&l10n, ChartShape::Bars, &points),
            time_series(&l10n, ChartShape::Area, &points),
        ];
        for html in drawn.map(|html| html.expect("there is something to draw")) {
            assert!(!html.contains("<script") && !html.contains("style="), "{html}");
            assert!(html.contains("&#60;script&#62;") && html.matches("2.50<").count() == 2, "{html}");
        }
        assert_eq!(time_series(&l10n, ChartShape::Bars, &[]), None);
        assert_eq!(ranking(&l10n, &[]), None);
    }

    #[test]
    fn the_scale_has_round_marks_around_all_bars() {
        let marks = |minor: &[i64]| {
            let amounts: Vec<Money> = minor.iter().copied().map(Money::from_minor).collect();
            Axis::of(&amounts).marks().collect::<Vec<i64>>()
        };
        assert_eq!(marks(&[0, 0]), [0, 25]);
        assert_eq!(marks(&[100, 7]), [0, 25, 50, 75, 100]);
        assert_eq!(marks(&[4_624_900]), [0, 1_500_000, 3_000_000, 4_500_000, 6_000_000]);
        assert_eq!(marks(&[-30, 100]), [-50, -25, 0, 25, 50, 75, 100]);
        assert_eq!(marks(&[-99_999_900]), [-100_000_000, -75_000_000, -50_000_000, -25_000_000, 0]);
        assert!(!marks(&[i64::MAX, i64::MIN]).is_empty());
    }

    #[test]
    fn bars_reach_from_zero_to_their_amount() {
        let scale = Axis::of(&[Money::from_minor(-200), Money::from_minor(400)]);
        assert_eq!([-200, 0, 100, 400].map(|amount| scale.position(amount, 600)), [0, 200, 300, 600]);
    }
}
