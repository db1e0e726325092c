//! Customers' orders, and invoices to companies.

pub(crate) mod m20261231_customer_orders;
pub(crate) mod m20270106_order_customers;
