//! The schema of every node's database, on SQLite and PostgreSQL.
//!
//! Each module is named after the crate that owns its tables, and has a file for each step and each entity. The SQL of
//! a step never changes after a release, nor does its file name, by which databases record it.
//!
//! Must never: hold a trigger, a database's own sequence, or a rule of the shop.

pub mod access;
pub mod backups;
pub mod dataserver;
mod ddl;
pub mod dispatch;
mod entity;
pub mod exchange;
pub mod fleet;
pub mod imports;
pub mod licence;
pub mod link;
pub mod months;
pub mod move_in;
pub mod orders;
pub mod print;
pub mod processing;
pub mod promotions;
pub mod receipt_index;
pub mod restaurant;
pub mod rollout;
pub mod scales;
pub mod shared;
mod step;
pub mod stock;
pub mod tickets;
pub mod till;
pub mod trade;

use sea_orm_migration::prelude::*;

use crate::step::SchemaStep;

/// The tables of a till: its journal and its outbox.
#[derive(Debug)]
pub struct TillMigrator;

impl MigratorTrait for TillMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            link::m20261125_link::Migration::boxed(),
            till::m20261125_till::Migration::boxed(),
            till::m20261126_till::Migration::boxed(),
            link::m20261128_recovery::Migration::boxed(),
            till::m20261227_compact_till::Migration::boxed(),
            link::m20270103_gaps::Migration::boxed(),
            till::m20270106_new_customers::Migration::boxed(),
            till::m20270108_waiting_mail::Migration::boxed(),
        ]
    }
}

/// The tables of a till's copy of the catalogue, in a file of its own.
#[derive(Debug)]
pub struct CatalogueMigrator;

impl MigratorTrait for CatalogueMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            till::m20261125_catalogue::Migration::boxed(),
            till::m20261126_catalogue::Migration::boxed(),
            till::m20261128_datasets::Migration::boxed(),
            till::m20261226_offers::Migration::boxed(),
            till::m20261227_business::Migration::boxed(),
            till::m20261231_pictures::Migration::boxed(),
            till::m20270106_customers::Migration::boxed(),
        ]
    }
}

/// The tables of a store server and of the head office. They keep the same trade data, for one store or for all.
#[derive(Debug)]
pub struct ServerMigrator;

impl MigratorTrait for ServerMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            link::m20261125_link::Migration::boxed(),
            trade::m20261125_backoffice::Migration::boxed(),
            access::m20261125_people::Migration::boxed(),
            trade::m20261126_trade::Migration::boxed(),
            trade::m20261126_customers::Migration::boxed(),
            trade::m20261128_days::Migration::boxed(),
            link::m20261128_recovery::Migration::boxed(),
            link::m20261128_identity::Migration::boxed(),
            trade::m20261129_months::Migration::boxed(),
            trade::m20261220_due::Migration::boxed(),
            dataserver::m20261225_imports::Migration::boxed(),
            access::m20261225_user_stores::Migration::boxed(),
            trade::m20261225_voids::Migration::boxed(),
            exchange::m20261225_exchange::Migration::boxed(),
            licence::m20261225_licence::Migration::boxed(),
            promotions::m20261226_promotions::Migration::boxed(),
            stock::m20261226_stock::Migration::boxed(),
            trade::m20261226_receipt_days::Migration::boxed(),
            fleet::m20261226_fleet::Migration::boxed(),
            access::m20261226_access::Migration::boxed(),
            dispatch::m20261226_dispatch::Migration::boxed(),
            trade::m20261226_sales_days::Migration::boxed(),
            link::m20261227_revocations::Migration::boxed(),
            access::m20261227_office_users::Migration::boxed(),
            trade::m20261227_taxes::Migration::boxed(),
            backups::m20261227_trail::Migration::boxed(),
            shared::m20261227_guards::Migration::boxed(),
            trade::m20261227_compact_server::Migration::boxed(),
            exchange::m20261230_exchange_numbers::Migration::boxed(),
            imports::m20261230_import_runs::Migration::boxed(),
            stock::m20261230_buying_units::Migration::boxed(),
            stock::m20261230_stock_origins::Migration::boxed(),
            shared::m20261231_change_packs::Migration::boxed(),
            stock::m20261231_supplier_debts::Migration::boxed(),
            stock::m20261231_stock_at_stores::Migration::boxed(),
            orders::m20261231_customer_orders::Migration::boxed(),
            trade::m20261231_serial_numbers::Migration::boxed(),
            restaurant::m20261231_chain_entries::Migration::boxed(),
            restaurant::m20261231_online_orders::Migration::boxed(),
            tickets::m20270101_chain_tickets::Migration::boxed(),
            tickets::m20270101_ticket_shop::Migration::boxed(),
            tickets::m20270101_ticket_channels::Migration::boxed(),
            access::m20270101_single_sign_on::Migration::boxed(),
            dispatch::m20270101_webhook_packs::Migration::boxed(),
            exchange::m20270101_exchange_orders::Migration::boxed(),
            rollout::m20270101_rollouts::Migration::boxed(),
            receipt_index::m20270101_receipt_index::Migration::boxed(),
            stock::m20270101_stock_partitions::Migration::boxed(),
            stock::m20270102_stock_sales_days::Migration::boxed(),
            dispatch::m20270102_plain_packs::Migration::boxed(),
            receipt_index::m20270102_packed_postings::Migration::boxed(),
            stock::m20270102_stock_sales_packs::Migration::boxed(),
            link::m20270103_gaps::Migration::boxed(),
            trade::m20270103_shift_notes::Migration::boxed(),
            dataserver::m20270103_item_sources::Migration::boxed(),
            trade::m20270103_doubted_receipts::Migration::boxed(),
            trade::m20270104_salvaged_receipts::Migration::boxed(),
            shared::m20270104_request_keys::Migration::boxed(),
            shared::m20270104_folded_searches::Migration::boxed(),
            stock::m20270104_archived_suppliers::Migration::boxed(),
            trade::m20270104_postings::Migration::boxed(),
            trade::m20270104_cash_entries::Migration::boxed(),
            shared::m20270105_book_moves::Migration::boxed(),
            trade::m20270105_books::Migration::boxed(),
            stock::m20270105_one_closing::Migration::boxed(),
            processing::m20270105_account_days::Migration::boxed(),
            orders::m20270106_order_customers::Migration::boxed(),
            stock::m20270106_merged_items::Migration::boxed(),
            stock::m20270107_former_suppliers::Migration::boxed(),
            restaurant::m20270107_reservation_customers::Migration::boxed(),
            tickets::m20270107_purchase_customers::Migration::boxed(),
            restaurant::m20270108_online_order_customers::Migration::boxed(),
            trade::m20270110_past_sales::Migration::boxed(),
            move_in::m20270110_move_in::Migration::boxed(),
        ]
    }
}

/// The account book of a processing node, in a database of its own.
#[derive(Debug)]
pub struct AccountsMigrator;

impl MigratorTrait for AccountsMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            processing::m20261126_accounts::Migration::boxed(),
            processing::m20261225_account_terms::Migration::boxed(),
        ]
    }
}

/// What a store's scales server knows of its scales, in a file of its own: an upload must not make a receipt wait.
#[derive(Debug)]
pub struct ScalesMigrator;

impl MigratorTrait for ScalesMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![scales::m20261127_scales::Migration::boxed(), scales::m20270103_label_digests::Migration::boxed()]
    }
}

/// A restaurant's orders, in a file of their own: a waiter must not wait for a receipt's commit.
#[derive(Debug)]
pub struct RestaurantMigrator;

impl MigratorTrait for RestaurantMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            restaurant::m20261225_restaurant::Migration::boxed(),
            restaurant::m20261231_restaurant_entries::Migration::boxed(),
            restaurant::m20261231_ended_orders::Migration::boxed(),
        ]
    }
}

/// Seats, tickets and admissions, in a file of their own.
#[derive(Debug)]
pub struct TicketsMigrator;

impl MigratorTrait for TicketsMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![
            tickets::m20261226_tickets::Migration::boxed(),
            tickets::m20270101_ticket_entries::Migration::boxed(),
            tickets::m20270101_ticket_channels::Migration::boxed(),
        ]
    }
}

/// The queue of a print server, which may run on another machine.
#[derive(Debug)]
pub struct PrintMigrator;

impl MigratorTrait for PrintMigrator {
    fn migrations() -> Vec<Box<dyn MigrationTrait>> {
        vec![print::m20261225_print::Migration::boxed()]
    }
}
