//! Documents in transit, and the size limits of a link.

use domain::ids::{StoreId, TillId};
use uuid::Uuid;

use crate::chain::{BodyHash, ChainPosition};

/// Longest body of a frame in bytes, before and after compression; larger things go in several frames.
pub const BODY_BYTES_MAX: usize = 1 << 20;
/// The channel of documents. Others (commands down, audit) get numbers of their own when something uses them.
pub const DOCUMENTS: u16 = 1;
/// The schema version of the bodies that this release writes.
pub(crate) const SCHEMA: u16 = 1;
/// The largest body of a document, in bytes: with its envelope it must fit one frame. A receipt of 4,000 lines fits.
pub const DOCUMENT_BYTES_MAX: usize = 960 * 1024;
/// One batch never has more than this: it is one transaction at the receiver.
pub const BATCH_DOCUMENTS_MAX: usize = 500;
/// Bytes of a batch before compression: the body of a frame.
pub const BATCH_BYTES_MAX: usize = BODY_BYTES_MAX;
/// The maximum encoding overhead of a document, used to keep a batch within one frame.
pub const ENVELOPE_BYTES_MAX: usize = 192;

/// The till that made a document, and the document's position in that till's chain. Unchanged on every hop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Origin {
    pub store: StoreId,
    pub till: TillId,
    /// From 1, without gaps, per till; or that of a [copy](Origin::is_copy).
    pub sequence: u64,
    /// Hash over the document and all before it.
    pub chain: [u8; 16],
}

impl Origin {
    pub(crate) const FIRST_COPY: u64 = 1 << 62;

    /// A copy was made from a stored document to fill a [gap](crate::gaps), and has no place in its till's chain.
    pub fn is_copy(&self) -> bool {
        self.sequence >= Origin::FIRST_COPY
    }
}

/// A document as it arrived, in order and with its chain checked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReceivedDocument {
    pub id: Uuid,
    pub type_id: u32,
    pub schema: u16,
    pub origin: Origin,
    pub created_ms: i64,
    pub body: Vec<u8>,
}

/// A document and its position in this link's chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NumberedDocument {
    pub place: ChainPosition,
    pub document: ReceivedDocument,
    /// The session that has checked the link's chain leaves this for the check of the till's. No frame has it.
    pub body_hash: Option<BodyHash>,
}

impl NumberedDocument {
    pub fn new(place: ChainPosition, document: ReceivedDocument) -> NumberedDocument {
        NumberedDocument { place, document, body_hash: None }
    }
}
