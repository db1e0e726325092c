//! Typed reading of stores, receipts and shifts.
