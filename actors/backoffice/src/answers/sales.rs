//! Finds the original sale for a return, combining local data with the parent node's.

use domain::ids::ReceiptId;
use link::requests::{FIND_RECEIPT, FIND_SALE, RequestError, UNREACHABLE};
use messages::codec::{from_body, to_body};
use messages::v1::receipt::{FoundReceipt, ReturnedLine};
use messages::v1::requests::SaleBy;
use uuid::Uuid;

use super::{AnswerError, Requester, TradeAnswers};
use crate::find_receipt::{FindError, find_sale, returned_of};

/// The parent node's answer.
enum UpstreamResponse {
    Found(Box<FoundReceipt>),
    NotKnown,
    /// It is unreachable, or there is none.
    Nothing,
    Refused(String),
}

impl TradeAnswers {
    /// The legacy request, whose body is the uid as text.
    pub(super) async fn receipt(&self, asker: &Requester<'_>, body: &[u8]) -> Result<FoundReceipt, AnswerError> {
        let text = String::from_utf8_lossy(body);
        let uid = Uuid::parse_str(text.trim()).map_err(|_| FindError::NotUid { text: text.clone().into_owned() })?;
        self.found(asker, &SaleBy::Uid(ReceiptId(uid)), FIND_RECEIPT, body.to_vec()).await
    }

    pub(super) async fn sale(&self, asker: &Requester<'_>, mut by: SaleBy) -> Result<FoundReceipt, AnswerError> {
        if let SaleBy::Number { store, .. } = &mut by {
            store.get_or_insert_with(|| asker.store.to_owned());
        }
        let body = to_body(&by);
        self.found(asker, &by, FIND_SALE, body).await
    }

    async fn found(
        &self,
        asker: &Requester<'_>,
        by: &SaleBy,
        type_id: u32,
        body: Vec<u8>,
    ) -> Result<FoundReceipt, AnswerError> {
        let own = find_sale(&self.database.reader, by, asker.store).await;
        let what = match own {
            // Ask anyway: goods sold here may have been returned at another store.
            Ok(mut own) => {
                if let UpstreamResponse::Found(above) = self.hear(type_id, body).await {
                    merge(&mut own.returned, above.returned);
                }
                return Ok(own);
            }
            Err(FindError::Unknown { what }) => what,
            Err(other) => return Err(other.into()),
        };
        match self.hear(type_id, body).await {
            UpstreamResponse::Found(mut above) => {
                // Add local returns that have not reached the parent yet.
                let own = returned_of(&self.database.reader, above.receipt.uid.0).await?;
                merge(&mut above.returned, own);
                Ok(*above)
            }
            UpstreamResponse::Nothing if self.upstream.is_some() => Err(AnswerError::Above(format!(
                "{UNREACHABLE}: there is no {what} here, and the head office cannot be asked now"
            ))),
            UpstreamResponse::NotKnown | UpstreamResponse::Nothing => Err(FindError::Unknown { what }.into()),
            UpstreamResponse::Refused(text) => Err(AnswerError::Above(text)),
        }
    }

    async fn hear(&self, type_id: u32, body: Vec<u8>) -> UpstreamResponse {
        let Some(upstream) = &self.upstream else { return UpstreamResponse::Nothing };
        match upstream.ask(type_id, body).await {
            Ok(body) => match from_body(&body) {
                Ok(found) => UpstreamResponse::Found(Box::new(found)),
                Err(error) => {
                    tracing::error!(error = %error, "the answer about a sale cannot be read");
                    UpstreamResponse::Nothing
                }
            },
            Err(error) if error.is_not_known() => UpstreamResponse::NotKnown,
            Err(error) if error.is_unreachable() => UpstreamResponse::Nothing,
            Err(RequestError::Refused(text)) => UpstreamResponse::Refused(text),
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
