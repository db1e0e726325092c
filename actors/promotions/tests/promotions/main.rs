//! Promotions beyond one till: what the head office counts, its pages and commands, and the other products.

mod agreement;
mod commands;
mod coupons;
mod exchanges;
mod leaflets;
mod moved_days;
mod pages;
mod price_lists;
mod products;
mod refund_rule;
mod refunds;
