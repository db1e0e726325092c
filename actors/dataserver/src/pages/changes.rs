//! How pages, the REST API and commands reach the publisher, and how its errors are reported.

use domain::item::Item;
use runtime::node::ChildRef;
use runtime::reference::{ActorRef, SendError};
use web::authentication::Principal;
use web::http_error::HttpError;
use web::texts::Localizer;

use crate::import::records::RecordImporter;
use crate::publisher::CataloguePublisher;
use crate::publisher::edits::{EditRow, RowEdit, RowVersion};
use crate::publisher::log::OnBehalfOf;
use crate::requests::{
    PublishError, PublishSummary, PutBarcodeRules, PutItems, PutOperators, PutTillSettings, RemoveItems,
    RemoveOperators, RemoveTillSettings,
};

/// References to the publisher, one per request type.
#[derive(Clone, Debug)]
pub struct PublisherHandle {
    pub put_items: ActorRef<PutItems>,
    pub remove_items: ActorRef<RemoveItems>,
    pub put_barcode_rules: ActorRef<PutBarcodeRules>,
    pub put_operators: ActorRef<PutOperators>,
    pub remove_operators: ActorRef<RemoveOperators>,
    pub put_till_settings: ActorRef<PutTillSettings>,
    pub remove_till_settings: ActorRef<RemoveTillSettings>,
    pub edit_row: ActorRef<OnBehalfOf<EditRow>>,
}

impl PublisherHandle {
    pub fn of(publisher: &ChildRef<CataloguePublisher>) -> PublisherHandle {
        PublisherHandle {
            put_items: publisher.reference(),
            remove_items: publisher.reference(),
            put_barcode_rules: publisher.reference(),
            put_operators: publisher.reference(),
            remove_operators: publisher.reference(),
            put_till_settings: publisher.reference(),
            remove_till_settings: publisher.reference(),
            edit_row: publisher.reference(),
        }
    }

    /// Change one row; 409 if it no longer has the version `expected`.
    pub async fn edit(
        &self,
        l10n: &Localizer,
        principal: &Principal,
        expected: Option<RowVersion>,
        edit: RowEdit,
    ) -> Result<PublishSummary, HttpError> {
        let answer =
            self.edit_row.ask(OnBehalfOf { author: principal.name.clone(), message: EditRow { expected, edit } }).await;
        http_result(l10n, answer)?.ok_or_else(|| HttpError::conflict(l10n.tr("edit-collided")))
    }

    /// Puts items that a person has entered on a page of another feature, which has checked the person's right.
    pub async fn put_items_of(&self, principal: &Principal, items: Vec<Item>) -> Result<(), HttpError> {
        let l10n = Localizer::new(&crate::TEXTS, principal.language);
        self.edit(&l10n, principal, None, RowEdit::PutItems(items)).await.map(drop)
    }
}

impl RecordImporter {
    /// Returns a handle for other requests to the same publisher.
    pub fn changes(&self) -> PublisherHandle {
        PublisherHandle::of(&self.publisher)
    }
}

/// Turn the publisher's errors into refusals.
pub(super) fn http_result<T>(
    l10n: &Localizer,
    answer: Result<Result<T, PublishError>, SendError>,
) -> Result<T, HttpError> {
    let busy = |error: SendError| HttpError::busy(l10n.tr_with("catalogue-busy", [("why", error.to_string().into())]));
    answer.map_err(busy)?.map_err(|error| match error {
        PublishError::Invalid(invalid) => invalid.refusal(l10n),
        PublishError::Refused(text) => HttpError::against_rules(text),
        PublishError::TooMany { .. } => HttpError::too_large(error.to_string()),
        PublishError::Busy(_) => HttpError::busy(error.to_string()),
        PublishError::NotStored(cause) => HttpError::internal(cause),
    })
}
