//! The headers of all frame kinds. The layout is positional, so a new field needs a new kind or major version.

use super::fields::put;
use super::load::{FrameBody, FrameParts, Payload};
use super::{FieldReader, FrameError};
use crate::apply::PeerRole;
use crate::chain::ChainHash;
use crate::datasets::DatasetRow;
use crate::datasets::digest::Buckets;
use crate::document::NumberedDocument;
use crate::gaps::StoredPosition;

/// A field of a header.
trait HeaderField: Sized {
    fn put(&self, bytes: &mut Vec<u8>);
    fn take(fields: &mut FieldReader<'_>, name: &'static str) -> Result<Self, FrameError>;
}

macro_rules! plain_fields {
    ($($kind:ty),*) => {
        $(impl HeaderField for $kind {
            fn put(&self, bytes: &mut Vec<u8>) {
                put(bytes, self);
            }
            fn take(fields: &mut FieldReader<'_>, name: &'static str) -> Result<Self, FrameError> {
                fields.take(name)
            }
        })*
    };
}
plain_fields!(u16, u32, u64, bool, String, ChainHash, [u8; 32], Vec<u8>, Vec<Vec<u8>>);

impl HeaderField for Buckets {
    fn put(&self, bytes: &mut Vec<u8>) {
        put(bytes, &self.0);
    }

    fn take(fields: &mut FieldReader<'_>, name: &'static str) -> Result<Buckets, FrameError> {
        fields.take(name).map(Buckets)
    }
}

impl HeaderField for StoredPosition {
    fn put(&self, bytes: &mut Vec<u8>) {
        put(bytes, &(self.shift, self.receipt, self.notes));
    }

    fn take(fields: &mut FieldReader<'_>, name: &'static str) -> Result<StoredPosition, FrameError> {
        let (shift, receipt, notes) = fields.take(name)?;
        Ok(StoredPosition { shift, receipt, notes })
    }
}

/// Enumerations are a u32; a number that is not listed is refused.
macro_rules! numbered {
    ($name:ident { $($variant:ident = $number:literal),* }) => {
        impl HeaderField for $name {
            fn put(&self, bytes: &mut Vec<u8>) {
                let number: u32 = match self { $($name::$variant => $number),* };
                put(bytes, &number);
            }
            fn take(fields: &mut FieldReader<'_>, field: &'static str) -> Result<Self, FrameError> {
                match fields.take::<u32>(field)? {
                    $($number => Ok($name::$variant),)*
                    other => Err(fields.invalid(field, format!("{other} is not known"))),
                }
            }
        }
    };
}

/// A frame: its kind on the wire, the fields of its header in order, and what it carries in its body, if anything.
macro_rules! header {
    (
        $(#[$doc:meta])* $name:ident = $kind:literal { $($(#[$field_doc:meta])* $field:ident: $type:ty),* $(,)? }
        $(+ $(#[$load_doc:meta])* $load:ident: $load_type:ty)?
    ) => {
        $(#[$doc])*
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub struct $name {
            $($(#[$field_doc])* pub $field: $type,)*
            $($(#[$load_doc])* pub $load: $load_type,)?
        }

        impl $name {
            pub(super) const KIND: u8 = $kind;

            pub(super) fn encode(&self) -> FrameParts {
                let mut header = Vec::new();
                $(self.$field.put(&mut header);)*
                let parts = FrameParts { header, body: Vec::new(), flags: 0 };
                $(let parts = self.$load.pack(parts.header);)?
                parts
            }

            pub(super) fn decode(header: &[u8], body: &FrameBody<'_>) -> Result<$name, FrameError> {
                let frame = stringify!($name);
                let loads: &[&str] = &[$(stringify!($load))?];
                let mut fields = if loads.is_empty() {
                    body.require_empty(frame)?;
                    FieldReader::new(frame, header)
                } else {
                    FieldReader::new(concat!(stringify!($name), "Header"), header)
                };
                $(let $field = HeaderField::take(&mut fields, stringify!($field))?;)*
                $(let $load = Payload::unpack(frame, &mut fields, body)?;)?
                fields.end()?;
                Ok($name { $($field,)* $($load)? })
            }
        }
    };
}

numbered!(PeerRole { Till = 1, Store = 2, Hq = 3 });

/// Encode a name and a role as headers do.
pub(crate) fn encode_peer(name: &str, role: PeerRole) -> Vec<u8> {
    let mut bytes = Vec::new();
    put(&mut bytes, &name);
    role.put(&mut bytes);
    bytes
}

/// Why a session ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ByeReason {
    /// Name, role or token are not accepted.
    NotAdmitted,
    /// The two databases disagree about what was sent: an operator must look.
    Incident,
    /// A newer session of the same node has taken over.
    Replaced,
    /// The node is shutting down.
    Leaving,
    /// The line was cut on purpose.
    LineCut,
    /// The other side broke the protocol.
    Protocol,
    /// The database did not accept the documents; it may do so later.
    Database,
    /// The other side reads too slowly.
    Slow,
}

numbered!(ByeReason {
    NotAdmitted = 1, Incident = 2, Replaced = 3, Leaving = 4, LineCut = 5, Protocol = 6, Database = 7, Slow = 8
});

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplyStatus {
    Answered,
    Refused,
    TooLate,
}

numbered!(ReplyStatus { Answered = 0, Refused = 1, TooLate = 2 });

header! {
    /// The first frame of the lower node.
    Hello = 1 {
        name: String,
        role: PeerRole,
        token: String,
        /// Identifies the database; another database at the same place has another one.
        incarnation: u64,
        /// The end of the outbox.
        last_sequence: u64,
        last_chain: ChainHash,
        software: String,
    }
}
header! {
    /// The answer to a Hello that announces a key: the upper node's proof of identity, and a nonce to sign.
    Challenge = 2 {
        nonce: [u8; 32],
        /// The upper node's time, against which certificates are checked.
        time_ms: u64,
        /// The upper node's certificate, then the cross-certificates that lead to older authorities.
        certificates: Vec<Vec<u8>>,
        /// Over `trust::proof::upper_text`.
        signature: Vec<u8>,
    }
}
header! {
    /// The answer to a Challenge.
    Auth = 3 {
        certificate: Vec<u8>,
        /// Over `trust::proof::lower_text`.
        signature: Vec<u8>,
    }
}
header! {
    /// The answer to a Hello that is accepted.
    Welcome = 4 {
        name: String,
        role: PeerRole,
        incarnation: u64,
        /// Grows with every session of the answering node.
        session: u64,
        /// The last document of the lower node that is committed here.
        applied_sequence: u64,
        applied_chain: ChainHash,
        window_documents: u32,
        window_bytes: u32,
    }
}
header! {
    /// Everything up to here is committed in the receiver's database.
    Ack = 6 { channel: u16, sequence: u64, chain: ChainHash }
}
header! {
    /// A document is missing: send again from `expected`.
    Nack = 7 { channel: u16, expected: u64, sentence: String }
}
header! {
    /// A new window: how much may be in flight unacknowledged.
    Credit = 8 { channel: u16, documents: u32, bytes: u32 }
}
header! { Ping = 9 { number: u64 } }
header! { Pong = 10 { number: u64 } }
header! {
    /// A request, with the time left until its deadline.
    Request = 11 { id: u64, ttl_ms: u32, type_id: u32 } + body: Vec<u8>
}
header! {
    /// The answer to a request. The body of a refusal is an error message.
    Reply = 12 { id: u64, status: ReplyStatus } + body: Vec<u8>
}
header! {
    /// The lower node's version of a dataset. Also acknowledges each chunk.
    DatasetHave = 15 {
        dataset: String,
        /// Committed.
        kept: u64,
        /// Received in this session, perhaps not committed yet.
        received: u64,
    }
}
header! {
    /// Rows of a dataset above version `after`, oldest first, the last of them of version `upto`.
    DatasetChunk = 16 { dataset: String, after: u64, upto: u64, more: bool } + rows: Vec<DatasetRow>
}
header! {
    /// All rows of some buckets of a dataset, as they are at `version`: any others that the lower node has there are
    /// obsolete.
    Anew = 17 {
        dataset: String,
        version: u64,
        round: u32,
        /// The same in each frame of one answer.
        buckets: Buckets,
        /// More rows of these buckets follow in the next frame.
        more: bool,
    } + rows: Vec<DatasetRow>
}
header! {
    /// The sums of the sender's rows of a dataset at `version`.
    Digest = 18 {
        dataset: String,
        version: u64,
        /// Numbers the upper node's comparisons within a session. Answers and repair rows repeat it.
        round: u32,
        /// The number of rows, not counting tombstones.
        rows: u64,
        /// How many rows the lower node has repaired in this comparison, and their first few keys for the operator.
        mended: u32,
        keys: String,
    } +
    /// One sum over all rows, or one per bucket.
    sums: Vec<u128>
}
header! {
    /// Documents in order.
    Data = 5 { channel: u16 } + documents: Vec<NumberedDocument>
}
header! {
    /// The lower node's history matches the Welcome. From now on this session represents that node.
    Agreed = 14 { last_sequence: u64 }
}
header! {
    /// Requests the documents after `after`, which the lower node sent and has since lost. `chain` is its hash at
    /// `after`. Answered with a Data frame.
    Backfill = 19 { channel: u16, after: u64, chain: ChainHash }
}
header! {
    /// Asks what the upper node has of each till, because the archives do not meet. Answered with Tills.
    AskTills = 23 { channel: u16 }
}
header! {
    /// The body lists the tills in MessagePack.
    Tills = 24 { channel: u16 } + body: Vec<u8>
}
header! {
    /// Asks for copies of a till's stored documents after a position. Answered with Copies.
    AskCopies = 25 { till: u32, position: StoredPosition }
}
header! {
    /// `end` is the position after these documents. There are none when all have been sent.
    Copies = 26 { end: StoredPosition } + documents: Vec<NumberedDocument>
}
header! {
    /// Moves the upper node's cursor ahead. Copies of what it leaves out will follow.
    Skip = 27 { channel: u16, sequence: u64, chain: ChainHash }
}
header! {
    /// The last frame of either side, with a message for the other's operator.
    Bye = 21 {
        reason: ByeReason,
        /// Do not reconnect sooner than this; 0 leaves it to the other side.
        retry_after_ms: u32,
        sentence: String,
    }
}
