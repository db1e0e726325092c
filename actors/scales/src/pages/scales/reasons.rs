//! Why an item of its department is not on a scale, in the visitor's language.

use devices::label_scale::ScaleItemRefusal as Unfit;
use web::texts::Localizer;

use crate::label::UnreadableLabel;
use crate::plan::WhyNot;

pub(super) fn message(l10n: &Localizer, why: &WhyNot) -> String {
    match why {
        WhyNot::OpenPrice => l10n.tr("left-out-open-price"),
        WhyNot::ThirdDecimal => l10n.tr("left-out-third-decimal"),
        WhyNot::OtherUnit { unit, scale_unit } => {
            let unit = l10n.word(unit.symbol());
            let scale_unit = l10n.word(scale_unit.symbol());
            l10n.tr_with("left-out-other-unit", [("unit", unit.into()), ("scale", scale_unit.into())])
        }
        WhyNot::NoPounds => l10n.tr("left-out-no-pounds"),
        WhyNot::TareInPounds => l10n.tr("left-out-tare-in-pounds"),
        WhyNot::NoPrice => l10n.tr("left-out-no-price"),
        WhyNot::NoSums => l10n.tr("left-out-no-sums"),
        WhyNot::GiftCard => l10n.tr("left-out-gift-card"),
        WhyNot::Marked => l10n.tr("left-out-marked"),
        WhyNot::SharedNumber { number } => l10n.tr_with("left-out-shared-number", [("number", number.into())]),
        WhyNot::SameNumber { plu, other } => {
            l10n.tr_with("left-out-same-number", [("plu", plu.into()), ("other", other.0.as_str().into())])
        }
        WhyNot::Unreadable(why) => unreadable(l10n, why),
        WhyNot::Unfit(why) => unfit(l10n, *why),
        WhyNot::NoRoom { items_max } => l10n.tr_with("left-out-no-room", [("max", l10n.count(*items_max).into())]),
    }
}

fn unreadable(l10n: &Localizer, why: &UnreadableLabel) -> String {
    let digits = |prefix: &u8| ("prefix", format!("{prefix:02}").into());
    match why {
        UnreadableLabel::NoRule { prefix } => l10n.tr_with("left-out-no-rule", [digits(prefix)]),
        UnreadableLabel::OtherKind { prefix, kind } => {
            l10n.tr_with("left-out-other-kind", [digits(prefix), ("kind", l10n.word(kind).into())])
        }
        UnreadableLabel::OtherItem { read, printed } => {
            l10n.tr_with("left-out-other-item", [("read", read.into()), ("printed", printed.into())])
        }
        UnreadableLabel::TooMuch => l10n.tr("left-out-too-much"),
        UnreadableLabel::OtherValue { label, read } => {
            l10n.tr_with("left-out-other-value", [("label", label.into()), ("read", read.into())])
        }
    }
}

fn unfit(l10n: &Localizer, why: Unfit) -> String {
    let (key, max) = match why {
        Unfit::NoName => return l10n.tr("left-out-no-name"),
        Unfit::PrefixDigits => return l10n.tr("left-out-prefix-digits"),
        Unfit::Plu { max } => ("left-out-plu", max.to_string()),
        Unfit::Code { max } => ("left-out-code", max.to_string()),
        Unfit::Name { max } => ("left-out-name", max.to_string()),
        Unfit::Text { max } => ("left-out-text", max.to_string()),
        Unfit::TextPlu { max } => ("left-out-text-plu", max.to_string()),
        Unfit::Price { max } => ("left-out-price", l10n.money(max)),
        Unfit::Group { max } => ("left-out-group", max.to_string()),
        Unfit::Tare { max } => ("left-out-tare", l10n.number(&max.to_string())),
        Unfit::ShelfLife { max } => ("left-out-shelf-life", max.to_string()),
        Unfit::Label { max } => ("left-out-label", max.to_string()),
        Unfit::Prefix { expected } => ("left-out-prefix", format!("{expected:02}")),
    };
    l10n.tr_with(key, [("max", max.into())])
}
