//! Computes a scale's desired contents from the goods, the department's plan and the scale's capabilities alone.

use std::collections::{BTreeMap, BTreeSet};

use devices::label_scale::{BarcodeValue, ItemUnit, ScaleCapabilities, ScaleItem, ScaleItemRefusal};
use domain::ids::ItemCode;
use domain::item::group::is_within;
use domain::money::Money;
use domain::quantity::{Measure, Quantity};
use domain::rounding::line_amount;
use messages::v1::catalogue::{Item, Unit};
use messages::v1::scales::{LabelValue, ScaleDepartment, WeightUnit};
use sha2::{Digest as _, Sha256};

use crate::goods::ScaleGoods;
use crate::label::{self, UnreadableLabel};

/// A hash of an article's contents.
pub type ArticleDigest = i64;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ScalePlan {
    /// The catalogue version it was computed from.
    pub version: u64,
    /// Whether barcodes encode the quantity or the sum.
    pub value: BarcodeValue,
    pub weight_unit: WeightUnit,
    /// The scale's capacity.
    pub items_max: usize,
    /// The key is the PLU.
    pub items: BTreeMap<u32, Article>,
    /// Pairs of key and PLU.
    pub hot_keys: Vec<(u16, u32)>,
    pub left_out: Vec<LeftOut>,
}

impl ScalePlan {
    fn add(&mut self, article: Article) -> Result<(), WhyNot> {
        let plu = article.item.plu;
        if let Some(other) = self.items.get(&plu) {
            return Err(WhyNot::SameNumber { plu, other: other.code.clone() });
        }
        self.items.insert(plu, article);
        Ok(())
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Article {
    /// Its code in the catalogue.
    pub code: ItemCode,
    pub item: ScaleItem,
    pub digest: ArticleDigest,
}

/// An item of the department that cannot be on this scale.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeftOut {
    pub code: ItemCode,
    pub name: String,
    pub why: WhyNot,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WhyNot {
    #[error("the cashier enters its price")]
    OpenPrice,
    #[error("it has no price")]
    NoPrice,
    #[error("its price has three decimals")]
    ThirdDecimal,
    #[error("its unit is {unit}, and the scales of this department weigh in {scale_unit}")]
    OtherUnit { unit: Unit, scale_unit: Unit },
    #[error("this kind of scale does not weigh in pounds")]
    NoPounds,
    #[error("it has a tare, which must be keyed at a scale in pounds")]
    TareInPounds,
    #[error("the labels of this scale cannot end with a sum")]
    NoSums,
    #[error("it is a gift card")]
    GiftCard,
    #[error("its marking code is needed at the till")]
    Marked,
    #[error("another item has its scale number {number} too, and the tills could not tell their labels apart")]
    SharedNumber { number: u32 },
    #[error("its number {plu} at this scale is also the number of {other}")]
    SameNumber { plu: u32, other: ItemCode },
    #[error("{0}")]
    Unreadable(#[from] UnreadableLabel),
    #[error("{0}")]
    Unfit(#[from] ScaleItemRefusal),
    #[error("the scale keeps {items_max} articles, and those with smaller numbers come first")]
    NoRoom { items_max: usize },
}

/// Computes what should be on a scale of this department with these abilities.
pub fn plan_for(goods: &ScaleGoods, department: &ScaleDepartment, abilities: &ScaleCapabilities) -> ScalePlan {
    let mut plan = ScalePlan {
        version: goods.version,
        value: barcode_value(department),
        weight_unit: department.weight_unit,
        items_max: abilities.items_max,
        ..ScalePlan::default()
    };
    let members = DepartmentIndex::of(department);
    for item in goods.items.values().filter(|item| members.include(item)) {
        let added = article(item, department, &members, abilities, goods).and_then(|article| plan.add(article));
        if let Err(why) = added {
            plan.left_out.push(LeftOut { code: item.code.clone(), name: item.name.clone(), why });
        }
    }

    while plan.items.len() > abilities.items_max {
        let Some((_, Article { code, item, .. })) = plan.items.pop_last() else { break };
        let why = WhyNot::NoRoom { items_max: abilities.items_max };
        plan.left_out.push(LeftOut { code, name: item.name, why });
    }
    plan.hot_keys = hot_keys(&plan, department, abilities);
    plan
}

/// A department's lists, indexed for lookup.
struct DepartmentIndex<'a> {
    groups: BTreeSet<&'a str>,
    items: BTreeSet<&'a ItemCode>,
    numbers: BTreeMap<&'a ItemCode, u32>,
}

impl<'a> DepartmentIndex<'a> {
    fn of(department: &'a ScaleDepartment) -> DepartmentIndex<'a> {
        DepartmentIndex {
            groups: department.groups.iter().map(String::as_str).collect(),
            items: department.items.iter().collect(),
            numbers: department.numbers.iter().map(|own| (&own.item, own.plu)).collect(),
        }
    }

    fn include(&self, item: &Item) -> bool {
        (self.groups.is_empty() && self.items.is_empty())
            || item.group.as_deref().is_some_and(|own| self.groups.iter().any(|group| is_within(own, group)))
            || self.items.contains(&item.code)
    }
}

fn article(
    item: &Item,
    department: &ScaleDepartment,
    members: &DepartmentIndex<'_>,
    abilities: &ScaleCapabilities,
    goods: &ScaleGoods,
) -> Result<Article, WhyNot> {
    check_sellable_by_label(item)?;
    let number = item.plu.unwrap_or_default();
    if goods.shared_numbers.contains(&number) {
        return Err(WhyNot::SharedNumber { number });
    }

    let own = members.numbers.get(&item.code).copied();
    let scale_unit = department.weight_unit.unit();
    let (unit, prefix) = match item.unit {
        Unit::Piece => (ItemUnit::Piece, department.piece_prefix),
        unit if unit.on_labels() == scale_unit => (ItemUnit::Weight, department.weight_prefix),
        // A converted price would be rounded, and the label would differ from the shelf.
        unit => return Err(WhyNot::OtherUnit { unit, scale_unit }),
    };
    if item.unit.on_labels() == Unit::Pound {
        check_pounds(item, abilities)?;
    }

    let tare = item.tare.and_then(|tare| Measure::new(tare, item.unit).in_unit(Unit::Kilogram));
    let article = ScaleItem {
        plu: own.unwrap_or(number),
        code: number,
        name: shortened(&item.name, abilities.name_bytes_max),
        price: price_at_scale(item)?,
        unit,
        group: 0,
        tare: tare.unwrap_or(Quantity::ZERO),
        shelf_life_days: item.shelf_life_days.unwrap_or(0),
        text: item.ingredients.clone().unwrap_or_default(),
        label: if abilities.labels_max == 0 { 0 } else { department.label },
        barcode_prefix: prefix,
    };

    abilities.fits(&article)?;
    let value = barcode_value(department);
    if value == BarcodeValue::Sum && !abilities.sums {
        return Err(WhyNot::NoSums);
    }
    label::check(&article, value, &goods.rules)?;
    // The barcode format is sent with the articles, so it is part of the digest.
    Ok(Article { code: item.code.clone(), digest: digest(&(&article, department.value)), item: article })
}

fn check_sellable_by_label(item: &Item) -> Result<(), WhyNot> {
    if item.open_price.is_some() {
        Err(WhyNot::OpenPrice)
    } else if item.gift_card {
        Err(WhyNot::GiftCard)
    } else if item.marked {
        Err(WhyNot::Marked)
    } else if item.price.is_zero() {
        Err(WhyNot::NoPrice)
    } else {
        Ok(())
    }
}

fn check_pounds(item: &Item, abilities: &ScaleCapabilities) -> Result<(), WhyNot> {
    if !abilities.pounds {
        return Err(WhyNot::NoPounds);
    }
    // A scale would take the same number for hundredths or for thousandths of a pound, depending on its capacity.
    if item.tare.is_some_and(|tare| tare != Quantity::ZERO) {
        return Err(WhyNot::TareInPounds);
    }
    Ok(())
}

/// The price of a kilogram, a pound or a piece.
fn price_at_scale(item: &Item) -> Result<Money, WhyNot> {
    const GRAMS_IN_KILOGRAM: Quantity = Quantity::from_thousandths(1_000_000);
    const OUNCES_IN_POUND: Quantity = Quantity::from_thousandths(16_000);
    match item.unit {
        Unit::Ounce => {
            let price = line_amount(item.price, OUNCES_IN_POUND);
            let is_exact = price.to_decimal() == item.price.to_decimal() * OUNCES_IN_POUND.to_decimal();
            if is_exact { Ok(price) } else { Err(WhyNot::ThirdDecimal) }
        }
        Unit::Gram => Ok(line_amount(item.price, GRAMS_IN_KILOGRAM)),
        _ => item.price.exact().ok_or(WhyNot::ThirdDecimal),
    }
}

/// The department's barcode format as the driver's type.
pub(crate) fn barcode_value(department: &ScaleDepartment) -> BarcodeValue {
    match department.value {
        LabelValue::Amount => BarcodeValue::Amount,
        LabelValue::Sum => BarcodeValue::Sum,
    }
}

/// Truncate a name. The customer can still recognise it, and the receipt has the full name.
fn shortened(name: &str, chars_max: usize) -> String {
    let short: String = name.chars().take(chars_max).collect();
    short.trim_end().to_owned()
}

fn hot_keys(plan: &ScalePlan, department: &ScaleDepartment, abilities: &ScaleCapabilities) -> Vec<(u16, u32)> {
    let plu_by_code: BTreeMap<&ItemCode, u32> = plan.items.iter().map(|(plu, article)| (&article.code, *plu)).collect();
    let existing_keys = department.hot_keys.iter().filter(|key| key.key <= abilities.hot_keys_max);
    existing_keys.filter_map(|key| Some((key.key, *plu_by_code.get(&key.item)?))).collect()
}

/// The digest is stable across processes of the same program version.
pub fn digest(item: &impl serde::Serialize) -> ArticleDigest {
    let bytes = serde_json::to_vec(item).unwrap_or_default();
    let hash = Sha256::digest(&bytes);
    hash.first_chunk().map_or(0, |first| i64::from_be_bytes(*first))
}
