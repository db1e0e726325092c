//! Says in plain sentences what the offer of a promotion gives, and where and when it runs.

use domain::money::Price;
use domain::promotion::Promotion;
use sea_orm::DbErr;
use serde_json::Value;
use web::forms::rows_of;
use web::places::store_names;

use super::kinds::{self, OfferValues};
use super::{EditorPage, goods, record};
use crate::book::BookRecord;

pub(super) async fn of_promotion(page: &EditorPage, promotion: &Promotion) -> Result<String, DbErr> {
    let l10n = &page.l10n;
    let OfferValues { kind, values } = kinds::values(l10n, &promotion.offer);
    let values = Value::Object(values);
    let terms = OfferTerms { page, values: &values };
    let offer = match kind.name {
        "x_for_y" => terms.x_for_y(),
        "mix" => terms.sentence("says-mix", terms.number("count")),
        "steps" => terms.each_step(|step| step.sentence("says-step", step.number("from_quantity"))),
        "threshold" => terms.each_step(|step| step.sentence("says-threshold", step.amount("from_sum"))),
        "kit" => terms.kit().await?,
        "gift" => terms.gift().await?,
        _ => terms.sentence("says-each", None),
    };

    let stores = store_names(&page.directory(), &promotion.stores);
    let key = if stores.is_empty() { "says-everywhere" } else { "says-places" };
    let period = record::period_text(l10n, promotion.period());
    Ok(format!("{offer} {}", l10n.tr_with(key, [("stores", stores.into()), ("period", period.into())])))
}

/// It has the values of an offer's fields, or of one row of its table.
struct OfferTerms<'a> {
    page: &'a EditorPage,
    values: &'a Value,
}

impl OfferTerms<'_> {
    fn number(&self, field: &str) -> Option<String> {
        Some(self.page.l10n.number(self.values[field].as_str()?))
    }

    fn amount(&self, field: &str) -> Option<String> {
        Some(self.page.amount(self.values[field].as_str()?.parse::<Price>().ok()?))
    }

    async fn goods(&self, field: &str) -> Result<String, DbErr> {
        goods::describe(self.page, &self.page.l10n, self.values[field].as_str().unwrap_or_default()).await
    }

    /// Returns words such as "get 10 % off".
    fn reward(&self) -> String {
        let l10n = &self.page.l10n;
        let percent = ["percent", "rest_percent", "gift_percent"].into_iter().find_map(|field| self.number(field));
        match (self.amount("price").or(self.amount("set_price")), percent, self.amount("amount")) {
            (Some(price), ..) => l10n.tr_with("reward-price", [("amount", price.into())]),
            (_, Some(percent), Some(most)) => {
                l10n.tr_with("reward-capped", [("percent", percent.into()), ("amount", most.into())])
            }
            (_, Some(percent), None) => l10n.tr_with("reward-percent", [("percent", percent.into())]),
            (_, None, Some(amount)) => l10n.tr_with("reward-amount", [("amount", amount.into())]),
            (None, None, None) => l10n.tr("reward-free"),
        }
    }

    fn sentence(&self, key: &str, bought: Option<String>) -> String {
        self.page.l10n.tr_with(key, [("bought", bought.unwrap_or_default().into()), ("reward", self.reward().into())])
    }

    fn each_step(&self, sentence: impl Fn(OfferTerms<'_>) -> String) -> String {
        Vec::from_iter(rows_of(self.values, "steps").map(|values| sentence(OfferTerms { values, page: self.page })))
            .join(" ")
    }

    fn x_for_y(&self) -> String {
        let counts = ["count", "paid"].map(|field| (field, self.number(field).unwrap_or_default().into()));
        format!("{} {}", self.page.l10n.tr_with("says-x-for-y", counts), self.sentence("says-rest", None))
    }

    async fn kit(&self) -> Result<String, DbErr> {
        let mut parts = Vec::new();
        for values in rows_of(self.values, "parts") {
            let part = OfferTerms { values, page: self.page };
            parts.push(format!("{} × {}", part.number("part_count").unwrap_or_default(), part.goods("part").await?));
        }
        Ok(self.sentence("says-kit", Some(parts.join(" + "))))
    }

    async fn gift(&self) -> Result<String, DbErr> {
        let gift = self.sentence("says-gift", Some(self.goods("gift").await?));
        Ok(match self.number("bought").filter(|count| count != "0") {
            Some(count) => format!("{} {gift}", self.page.l10n.tr_with("says-gift-for", [("bought", count.into())])),
            None => gift,
        })
    }
}
