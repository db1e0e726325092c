//! The outbox, the inbox, datasets and the keys of nodes.

pub(crate) mod m20261125_link;
pub(crate) mod m20261128_identity;
pub(crate) mod m20261128_recovery;
pub(crate) mod m20261227_revocations;
pub(crate) mod m20270103_gaps;

pub mod copy_progress;
pub mod dataset_head;
pub mod dataset_row;
pub mod document_block;
pub mod enrolment;
pub mod inbox_cursor;
pub mod link_peer;
pub mod link_refusal;
pub mod node_identity;
pub mod node_key;
pub mod node_revocation;
pub mod origin_head;
pub mod out_head;
pub mod outbox;
pub mod parked;
pub mod parked_away;
pub mod peer_incarnation;
pub mod recovery;
