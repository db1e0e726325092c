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
    Unavailable,
    Refused(RequestRefusal),
}

impl TradeAnswers {
    /// The legacy request, whose body is the uid as text.
    pub(super) async fn receipt(
        &self,
        requester: &Requester<'_>,
        text: PlainText,
    ) -> Result<FoundReceipt, AnswerError> {
        let uid = Uuid::parse_str(text.0.trim()).map_err(|_| FindError::NotUid { text: text.0.clone() })?;
        let by = SaleBy::Uid(ReceiptId(uid));
        self.find_everywhere(requester, &by, Box::pin(self.call_upstream::<FindReceiptRpc>(&text))).await
    }

    pub(super) async fn sale(&self, requester: &Requester<'_>, mut by: SaleBy) -> Result<FoundReceipt, AnswerError> {
        if let SaleBy::Number { store, .. } = &mut by {
            store.get_or_insert_with(|| requester.store.to_owned());
        }
        self.find_everywhere(requester, &by, Box::pin(self.call_upstream::<FindSaleRpc>(&by))).await
    }

    async fn find_everywhere(
        &self,
        requester: &Requester<'_>,
        by: &SaleBy,
        ask_upstream: BoxFuture<'_, UpstreamResponse>,
    ) -> Result<FoundReceipt, AnswerError> {
        let local = find_sale(&self.database.reader, by, requester.store).await;
        let what = match local {
            // Ask anyway: goods sold here may have been returned at another store.
            Ok(mut local) => {
                if let UpstreamResponse::Found(remote) = ask_upstream.await {
                    if remote.receipt.uid == local.receipt.uid {
                        merge(&mut local.returned, remote.returned);
                    } else if remote.receipt.at > local.receipt.at {
                        // A piece with a serial number has come back, and another store has sold it again.
                        return Ok(*remote);
                    }
                }
                return Ok(local);
            }
            Err(FindError::Unknown { what }) => what,
            Err(other) => return Err(other.into()),
        };

        match ask_upstream.await {
            UpstreamResponse::Found(mut remote) => {
                // Add local returns that have not reached the parent yet.
                let local = returned_of(&self.database.reader, remote.receipt.uid.0).await?;
                merge(&mut remote.returned, local);
                Ok(*remote)
            }
            UpstreamResponse::Unavailable if self.upstream.is_some() => {
                Err(AnswerError::Upstream(RequestRefusal::unreachable(format_args!(
                    "there is no {what} here, and the head office cannot be asked now"
                ))))
            }
            UpstreamResponse::NotKnown | UpstreamResponse::Unavailable => Err(FindError::Unknown { what }.into()),
            UpstreamResponse::Refused(refusal) => Err(AnswerError::Upstream(refusal)),
        }
    }

    async fn call_upstream<R: LinkRequest<Response = FoundReceipt>>(&self, params: &R::Params) -> UpstreamResponse {
        let Some(upstream) = &self.upstream else { return UpstreamResponse::Unavailable };
        match upstream.call::<R>(params).await {
            Ok(found) => UpstreamResponse::Found(Box::new(found)),
            Err(RequestError::Undecodable(error)) => {
                tracing::error!(error = %error, "the answer about a sale cannot be read");
                UpstreamResponse::Unavailable
            }
            Err(error) if error.is_not_known() => UpstreamResponse::NotKnown,
            Err(error) if error.is_unreachable() => UpstreamResponse::Unavailable,
            Err(RequestError::Refused(refusal)) => UpstreamResponse::Refused(refusal),
            Err(_) => UpstreamResponse::Unavailable,
        }
    }
}

/// A return known to both nodes counts once.
fn merge(local: &mut Vec<ReturnedLine>, others: Vec<ReturnedLine>) {
    for other in others {
        if !local.iter().any(|known| known.by == other.by && known.line == other.line) {
            local.push(other);
        }
    }
}
