//! What the managers of a chain see and do across features: reports, everyday questions, and the interface.

mod archiving;
mod books;
mod cash;
mod connections;
mod console;
mod counting;
mod crawl;
mod customers;
mod feature_reports;
mod finding_receipts;
mod forms;
mod interface;
mod items;
mod merging;
mod paging;
mod picking;
mod products;
mod reports;
mod staff;
mod tasks;
mod unknown_goods;
