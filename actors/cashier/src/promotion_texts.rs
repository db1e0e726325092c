//! The words for promotions. The node supplies them, so that the screen says the same as the pages.

use domain::money::Money;
use messages::v1::receipt::ReceiptLine;
use messages::v1::till::PriceExplanation;
use web::texts::Language;

#[derive(Clone, Copy, Debug)]
pub struct PromotionTexts {
    /// Names a promotion, given its id and the name that the till knows.
    pub name: fn(Language, u32, Option<&str>) -> String,
    pub explain: fn(Language, &PriceExplanation) -> Vec<LineExplanation<'_>>,
}

/// Without a node the screen shows the names that the till knows, and explains nothing.
impl Default for PromotionTexts {
    fn default() -> PromotionTexts {
        PromotionTexts { name: |_, _, known| known.unwrap_or_default().to_owned(), explain: |_, _| Vec::new() }
    }
}

pub struct LineExplanation<'a> {
    pub line: &'a ReceiptLine,
    pub reasons: Vec<PromotionRemark>,
}

pub struct PromotionRemark {
    pub promotion: String,
    /// It is `None` if the line did not get the promotion, and then `why` has the reason.
    pub saved: Option<Money>,
    pub why: String,
}
