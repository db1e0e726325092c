//! What the till does with goods that are past a date in their GS1 code.
//!
//! The expiry date (AI 17, AI 7003) is about safety, and the shop's setting decides. The best-before date (AI 15) is
//! about quality, and the cashier is only told. Neither ever stops a return.

use chrono::NaiveDateTime;
use domain::barcode::{BarcodeContent, ScannedCode};
use domain::receipt::NewLine;
use domain::rights::RightRequest;
use domain::sale_error::SaleError;
use messages::v1::settings::{ExpiredGoods, SaleRules};
use messages::v1::till::TillError;

use crate::storage::store::TillChanges;
use crate::till_state::{TillState, refused};

#[derive(Default)]
pub(crate) struct CheckedDates {
    /// The goods are sold although a date has passed.
    pub(crate) is_past: bool,
    /// It holds the supervisor's grant, if one is used.
    pub(crate) permitted: TillChanges,
}

/// Reads the dates in the line's marking code, or else in what was `scanned`, and notes the expiry in the line.
pub(crate) async fn check_dates(
    till_state: &mut TillState,
    line: &mut NewLine,
    scanned: Option<&str>,
) -> Result<CheckedDates, TillError> {
    let code = line.traits.mark.as_ref().map(|mark| mark.code.as_str()).or(scanned);
    let reading = code.filter(|_| till_state.is_selling_now()).map(|code| ScannedCode::parse(code).reading);
    let Some(BarcodeContent::Elements(elements)) = reading else { return Ok(CheckedDates::default()) };

    let now = local_now(till_state);
    line.traits.facts.use_by = elements.use_by(now.date());
    if line.traits.facts.use_by.is_none_or(|use_by| now <= use_by) {
        let is_past = elements.date("15", now.date()).is_some_and(|best_before| best_before < now.date());
        return Ok(CheckedDates { is_past, ..CheckedDates::default() });
    }
    let rule = till_state.section::<SaleRules>().expired_goods;
    let permitted = match rule {
        ExpiredGoods::Refuse => return Err(refused(SaleError::GoodsExpired)),
        ExpiredGoods::AskSupervisor => till_state.permit(RightRequest::ExpiredGoods).await?,
        ExpiredGoods::Sell => TillChanges::default(),
    };
    Ok(CheckedDates { is_past: true, permitted })
}

/// Refuses goods that expired while their receipt was parked. Those that had expired before were allowed then.
pub(crate) fn check_recalled(
    till_state: &TillState,
    line: &NewLine,
    parked_at: NaiveDateTime,
) -> Result<(), TillError> {
    let has_expired =
        line.traits.facts.use_by.is_some_and(|use_by| (parked_at..local_now(till_state)).contains(&use_by));
    if has_expired && till_state.section::<SaleRules>().expired_goods != ExpiredGoods::Sell {
        return Err(refused(SaleError::GoodsExpired));
    }
    Ok(())
}

fn local_now(till_state: &TillState) -> NaiveDateTime {
    till_state.store_time(till_state.now()).naive_local()
}
