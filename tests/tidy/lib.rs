//! Reads the project's sources, for the house rules and for the record of the public interface.

pub mod source;
