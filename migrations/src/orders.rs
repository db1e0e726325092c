//! Customers' orders, and invoices to companies.

pub(crate) mod m20261231_customer_orders;
