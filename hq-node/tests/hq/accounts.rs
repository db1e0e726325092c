//! Customer accounts at a head office: the API for web shops, the pages for people, and the book that anybody can
//! verify. Where rights matter, a store with its own book takes part.

#[path = "accounts/api.rs"]
mod api;
#[path = "accounts/audit.rs"]
mod audit;
#[path = "accounts/campaigns.rs"]
mod campaigns;
#[path = "accounts/import.rs"]
mod import;
#[path = "accounts/office.rs"]
mod office;
#[path = "accounts/pages.rs"]
mod pages;
#[path = "accounts/tiers.rs"]
mod tiers;
