//! The page kit of the nodes: who may see what, how a page looks, and how it stays fresh.
//!
//! A feature brings its pages and their texts as [`site::Pages`]; a node lists them. Everything that every page
//! needs is here: forms, tables, files, languages. Nothing is served without a right ([`page::Page`]) except the few
//! things that are listed as open.
//!
//! Invariants:
//! - WB-1 Deny by default: a handler that names no right does not see the visitor, and a refusal names the right.
//! - WB-2 Only hashes of passwords, sessions and tokens are kept.
//! - WB-3 A request that changes something comes from this site's own page, or carries a token.
//! - WB-4 No inline script and no inline style: the content policy forbids both.
//! - WB-5 A visitor who is bound to stores reaches only the routes marked [`routes::GuardedRoute::for_stores`], and
//!   those that the site has taken from one of their stores.
//!
//! Must never: know a table of the database, or a rule of the shop.

pub mod address;
mod app_state;
pub mod assets;
pub mod authentication;
pub mod body;
mod body_limits;
pub mod bulk;
pub mod camera;
pub mod channel;
pub mod charts;
pub mod client;
pub mod components;
pub mod console;
pub mod contributions;
pub mod differences;
pub mod error_page;
pub mod forms;
pub mod guard;
pub mod headers;
pub mod http_error;
pub mod idempotency;
pub mod layout;
pub mod list_view;
pub mod live;
pub mod menu;
pub mod openapi;
pub mod ops;
pub mod page;
pub mod page_layout;
pub mod password;
pub mod pictures;
pub mod places;
mod principal;
pub mod qr;
pub mod report;
pub mod rights;
mod route_scope;
pub mod routes;
pub mod server;
pub mod settings_list;
pub mod shell_pages;
pub mod sign_in;
pub mod site;
pub mod sorting;
mod store_choice;
pub mod table;
pub mod texts;
pub mod throttle;

pub use locale::locales;
