//! Bar charts as inline SVG. The table next to a chart has the same numbers, for accessibility.

use askama::Template;
use domain::money::Money;

use crate::texts::Localizer;

/// More bars than this are thinner than a line; the newest are shown.
pub const BARS_MAX: usize = 62;
/// Otherwise a single bar would fill the chart.
const BARS_MIN: usize = 7;
/// More labels than this run into each other under the bars.
const LABELS_MAX: usize = 14;
/// The longest bar, in minor units.
const LARGEST: i64 = 10_i64.pow(16);
/// Lines of the scale from zero to the longest bar.
const SPLITS: i64 = 4;

// Lengths in the units of the picture, which the page stretches to its width.
const ROW_HEIGHT: i64 = 30;
const LETTER_WIDTH: i64 = 8;
const LINE_HEIGHT: i64 = 24;
const EDGE: i64 = 8;

struct Bar {
    x: i64,
    y: i64,
    width: i64,
    height: i64,
}

struct GridLine {
    from: (i64, i64),
    to: (i64, i64),
}

struct AxisLabel {
    x: i64,
    y: i64,
    anchor: &'static str,
    text: String,
}

#[derive(Template)]
#[template(path = "chart.svg")]
struct Chart {
    width: i64,
    height: i64,
    lines: Vec<GridLine>,
    bars: Vec<Bar>,
    labels: Vec<AxisLabel>,
}

/// Vertical bars for amounts over time; `None` if there is nothing to draw. `width` and `height` give the
/// proportions.
pub fn vertical_bars(
    l10n: &Localizer,
    labels: Vec<String>,
    amounts: &[Money],
    width: u16,
    height: u16,
) -> Option<String> {
    let skipped = labels.len().saturating_sub(BARS_MAX);
    let amounts = amounts.get(skipped..).filter(|amounts| !amounts.is_empty())?;

    let width = i64::from(width);
    let height = i64::from(height);
    let scale = Axis::of(amounts);
    let left = scale.label_width(l10n) + 2 * EDGE;
    let plot_width = width - left - EDGE;
    let plot_height = height - LINE_HEIGHT - 2 * EDGE;
    let y_of = |amount| EDGE + plot_height - scale.position(amount, plot_height);

    let mut chart = Chart { width, height, lines: vec![], bars: vec![], labels: vec![] };
    for mark in scale.marks() {
        let y = y_of(mark);
        chart.lines.push(GridLine { from: (left, y), to: (width - EDGE, y) });
        chart.labels.push(AxisLabel { x: left - EDGE, y: y + 5, anchor: "end", text: mark_text(l10n, mark) });
    }

    let slots = to_i64(amounts.len().max(BARS_MIN));
    let step = (labels.len() - skipped).div_ceil(LABELS_MAX).max(1);
    for (index, (amount, text)) in amounts.iter().zip(labels.into_iter().skip(skipped)).enumerate() {
        let slot = |position: i64| left + plot_width * position / slots;
        let from = slot(to_i64(index));
        let to = slot(to_i64(index) + 1);
        let zero = y_of(0);
        let end = y_of(amount.minor());
        let gap = (to - from) / 6;
        chart.bars.push(Bar {
            x: from + gap,
            y: zero.min(end),
            width: (to - from - 2 * gap).max(1),
            height: (zero - end).abs(),
        });
        if index.is_multiple_of(step) {
            chart.labels.push(AxisLabel { x: (from + to) / 2, y: height - EDGE, anchor: "middle", text });
        }
    }
    render_svg(&chart)
}

/// Horizontal bars for a ranking, with the first at the top.
pub fn horizontal_bars(l10n: &Localizer, labels: Vec<String>, amounts: &[Money], width: u16) -> Option<String> {
    if amounts.is_empty() {
        return None;
    }
    let width = i64::from(width);
    let scale = Axis::of(amounts);
    let longest = labels.iter().map(|label| label.chars().count()).max().unwrap_or_default();
    let left = (to_i64(longest) * LETTER_WIDTH).min(width / 3) + 2 * EDGE;
    // Half of the last tick's label overhangs the plot.
    let plot_width = width - left - scale.label_width(l10n) / 2 - EDGE;
    let rows_height = ROW_HEIGHT * to_i64(amounts.len());
    let height = rows_height + LINE_HEIGHT + EDGE;

    let mut chart = Chart { width, height, lines: vec![], bars: vec![], labels: vec![] };
    for mark in scale.marks() {
        let x = left + scale.position(mark, plot_width);
        chart.lines.push(GridLine { from: (x, 0), to: (x, rows_height) });
        chart.labels.push(AxisLabel { x, y: height - EDGE, anchor: "middle", text: mark_text(l10n, mark) });
    }

    for (index, (amount, text)) in amounts.iter().zip(labels).enumerate() {
        let top = ROW_HEIGHT * to_i64(index);
        let zero = scale.position(0, plot_width);
        let end = scale.position(amount.minor(), plot_width);
        chart.bars.push(Bar {
            x: left + zero.min(end),
            y: top + EDGE / 2,
            width: (end - zero).abs(),
            height: ROW_HEIGHT - EDGE,
        });
        chart.labels.push(AxisLabel { x: left - EDGE, y: top + ROW_HEIGHT * 2 / 3, anchor: "end", text });
    }
    render_svg(&chart)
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

    fn label_width(&self, l10n: &Localizer) -> i64 {
        self.marks().map(|mark| to_i64(mark_text(l10n, mark).chars().count()) * LETTER_WIDTH).max().unwrap_or_default()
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

fn render_svg(chart: &Chart) -> Option<String> {
    chart.render().inspect_err(|error| tracing::warn!(%error, "chart not drawn")).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_cannot_break_out_of_the_picture() {
        let l10n = Localizer::of_kit(crate::texts::Language::En);
        let labels = vec!["<script>\"'&".to_owned(), "plain".to_owned()];
        let amounts = [Money::from_minor(100), Money::from_minor(250)];
        let drawn =
            [horizontal_bars(&l10n, labels.clone(), &amounts, 400), vertical_bars(&l10n, labels, &amounts, 400, 200)];
        for svg in drawn.map(|svg| svg.expect("there is something to draw")) {
            assert!(!svg.contains("<script") && !svg.contains("style="), "{svg}");
            assert!(svg.contains("&#60;script&#62;") && svg.matches("<rect").count() == 2, "{svg}");
        }
        assert_eq!(vertical_bars(&l10n, Vec::new(), &[], 400, 200), None);
        assert_eq!(horizontal_bars(&l10n, Vec::new(), &[], 400), None);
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
