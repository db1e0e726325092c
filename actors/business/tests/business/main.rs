//! Opening a business, and its list of stores, through real nodes.

mod opening;
mod store_list;
