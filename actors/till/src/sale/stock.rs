//! Asks the store how much of an item there is.

use std::time::Duration;

use domain::sale_error::SaleError;
use link::requests::ItemStockRpc;
use messages::v1::stock::AskStock;
use messages::v1::till::{TillError, TillReply};

use crate::dialogue::PromptAnswers;
use crate::sale::selling::check_price;
use crate::till_state::{TillState, refused};
use crate::upstream::ask;

/// A customer at the counter waits this long; the store waits less for the head office.
const STOCK_DEADLINE: Duration = Duration::from_secs(3);

pub(crate) async fn check_stock(
    till_state: &TillState,
    answers: &PromptAnswers,
    data: String,
) -> Result<TillReply, TillError> {
    let reply = check_price(till_state, answers, data).await?;
    let Some(item) = &reply.item else { return Ok(reply) };
    let question = AskStock { item: item.code.clone() };
    let stock = ask::<ItemStockRpc>(till_state.upstream.as_ref(), &question, STOCK_DEADLINE).await;
    let stock = stock.ok_or_else(|| refused(SaleError::StockUnknown))?;
    Ok(TillReply { stock: Some(Box::new(stock)), ..reply })
}
