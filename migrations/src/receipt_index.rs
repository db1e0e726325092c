//! The index of what is inside receipts.

pub(crate) mod m20270101_receipt_index;
pub(crate) mod m20270102_packed_postings;
