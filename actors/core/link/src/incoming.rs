//! A document on its way into the database, with the forms of it that are costly to make.

use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use messages::codec::stored;
use messages::v1::document::{Document, DocumentError};

use crate::chain::BodyHash;
use crate::document::ReceivedDocument;

/// All features that apply a document share this, so it is decoded once, by the first thread that needs it. It is cheap
/// to clone.
#[derive(Clone, Debug)]
pub struct IncomingDocument(Arc<DocumentForms>);

#[derive(Debug)]
struct DocumentForms {
    received: ReceivedDocument,
    body_hash: Option<BodyHash>,
    decoded: OnceLock<Result<Document, DocumentError>>,
    compressed: OnceLock<Vec<u8>>,
}

impl IncomingDocument {
    pub(crate) fn new(received: ReceivedDocument, body_hash: Option<BodyHash>) -> IncomingDocument {
        let forms = DocumentForms { received, body_hash, decoded: OnceLock::new(), compressed: OnceLock::new() };
        IncomingDocument(Arc::new(forms))
    }

    pub(crate) fn body_hash(&self) -> BodyHash {
        self.0.body_hash.unwrap_or_else(|| BodyHash::of(&self.body))
    }

    /// Fails for a damaged body, and for a type that is not a [`Document`] of this version.
    pub fn decoded(&self) -> Result<&Document, &DocumentError> {
        self.0.decoded.get_or_init(|| Document::from_body(self.type_id, &self.body)).as_ref()
    }

    /// Returns the body as it is kept on disk.
    pub fn stored_body(&self) -> &[u8] {
        self.0.compressed.get_or_init(|| stored::compress(&self.body))
    }
}

impl From<ReceivedDocument> for IncomingDocument {
    fn from(received: ReceivedDocument) -> IncomingDocument {
        IncomingDocument::new(received, None)
    }
}

impl From<&ReceivedDocument> for IncomingDocument {
    fn from(received: &ReceivedDocument) -> IncomingDocument {
        received.clone().into()
    }
}

impl Deref for IncomingDocument {
    type Target = ReceivedDocument;

    fn deref(&self) -> &ReceivedDocument {
        &self.0.received
    }
}
