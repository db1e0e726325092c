//! Finds the original sale for a return, combining local data with the parent node's.

use domain::ids::ReceiptId;
use futures_util::future::BoxFuture;
use link::requests::{FindSaleRpc, LinkRequest, PlainText, RequestError, RequestRefusal};
use messages::v1::receipt::{FoundReceipt, ReturnedLine};
use messages::v1::requests::SaleBy;
use uuid::Uuid;

use super::{AnswerError, FindReceiptRpc, Requester, TradeAnswers};
use crate::find_receipt::{FindError, find_sale, returned_of};

/// The parent node's answer.
enum UpstreamResponse {
    Found(Box<FoundReceipt>),
    NotKnown,
    /// It is unreachable, or there is none.
    Nothing,
    Refused(RequestRefusal),
}

impl TradeAnswers {
    /// The legacy request, whose body is the uid as text.
    pub(super) async fn receipt(&self, asker: &Requester<'_>, text: PlainText) -> Result<FoundReceipt, AnswerError> {
        let uid = Uuid::parse_str(text.0.trim()).map_err(|_| FindError::NotUid { text: text.0.clone() })?;
        self.found(asker, &SaleBy::Uid(ReceiptId(uid)), Box::pin(self.hear::<FindReceiptRpc>(&text))).await
    }

    pub(super) async fn sale(&self, asker: &Requester<'_>, mut by: SaleBy) -> Result<FoundReceipt, AnswerError> {
        if let SaleBy::Number { store, .. } = &mut by {
            store.get_or_insert_with(|| asker.store.to_owned());
        }
        self.found(asker, &by, Box::pin(self.hear::<FindSaleRpc>(&by))).await
    }

    async fn found(
        &self,
        asker: &Requester<'_>,
        by: &SaleBy,
        ask_upstream: BoxFuture<'_, UpstreamResponse>,
    ) -> Result<FoundReceipt, AnswerError> {
        let own = find_sale(&self.database.reader, by, asker.store).await;
        let what = match own {
            // Ask anyway: goods sold here may have been returned at another store.
            Ok(mut own) => {
                if let UpstreamResponse::Found(above) = ask_upstream.await {
                    merge(&mut own.returned, above.returned);
                }
                return Ok(own);
            }
            Err(FindError::Unknown { what }) => what,
            Err(other) => return Err(other.into()),
        };
        match ask_upstream.await {
            UpstreamResponse::Found(mut above) => {
                // Add local returns that have not reached the parent yet.
                let own = returned_of(&self.database.reader, above.receipt.uid.0).await?;
                merge(&mut above.returned, own);
                Ok(*above)
            }
            UpstreamResponse::Nothing if self.upstream.is_some() => {
                Err(AnswerError::Above(RequestRefusal::unreachable(format_args!(
                    "there is no {what} here, and the head office cannot be asked now"
                ))))
            }
            UpstreamResponse::NotKnown | UpstreamResponse::Nothing => Err(FindError::Unknown { what }.into()),
            UpstreamResponse::Refused(refusal) => Err(AnswerError::Above(refusal)),
        }
    }

    async fn hear<R: LinkRequest<Response = FoundReceipt>>(&self, params: &R::Params) -> UpstreamResponse {
        let Some(upstream) = &self.upstream else { return UpstreamResponse::Nothing };
        match upstream.call::<R>(params).await {
            Ok(found) => UpstreamResponse::Found(Box::new(found)),
            Err(RequestError::Undecodable(error)) => {
                tracing::error!(error = %error, "the answer about a sale cannot be read");
                UpstreamResponse::Nothing
            }
            Err(error) if error.is_not_known() => UpstreamResponse::NotKnown,
            Err(error) if error.is_unreachable() => UpstreamResponse::Nothing,
            Err(RequestError::Refused(refusal)) => UpstreamResponse::Refused(refusal),
            Err(_) => UpstreamResponse::Nothing,
        }
    }
}

/// A return known to both nodes counts once.
fn merge(own: &mut Vec<ReturnedLine>, others: Vec<ReturnedLine>) {
    for other in others {
        if !own.iter().any(|known| known.by == other.by && known.line == other.line) {
            own.push(other);
        }
    }
}
