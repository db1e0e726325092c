//! The contents of label scales, and printed shelf labels.

pub(crate) mod m20261127_scales;

pub mod scale;
pub mod scale_article;
pub mod shelf_label;
pub mod shelf_label_head;
