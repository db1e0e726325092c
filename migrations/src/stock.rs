//! The stock ledger.

pub(crate) mod m20261226_stock;
pub(crate) mod m20261230_buying_units;
pub(crate) mod m20261230_stock_origins;
pub(crate) mod m20261231_stock_at_stores;
pub(crate) mod m20261231_supplier_debts;
pub(crate) mod m20270101_stock_partitions;
pub(crate) mod m20270102_stock_sales_days;
pub(crate) mod m20270102_stock_sales_packs;
pub(crate) mod m20270104_archived_suppliers;
pub(crate) mod m20270105_one_closing;
pub(crate) mod m20270106_merged_items;
pub(crate) mod m20270107_former_suppliers;

pub mod stock_balance;
pub mod stock_change;
pub mod stock_cursor;
pub mod stock_debt;
pub mod stock_document;
pub mod stock_item;
pub mod stock_recipe;
pub mod stock_redated;
pub mod stock_setting;
pub mod stock_store;
pub mod stock_supplier;
pub mod stock_terms;
pub mod stock_waiting_delivery;
