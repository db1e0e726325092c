//! The contents of label scales, and printed shelf labels.

pub(crate) mod m20261127_scales;
pub(crate) mod m20270103_label_digests;

pub mod scale;
pub mod scale_article;
pub mod shelf_label;
pub mod shelf_label_digest;
pub mod shelf_label_head;
