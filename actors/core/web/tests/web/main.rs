//! The page kit and the operations endpoints.

#[path = "../../../runtime/tests/runtime/actors.rs"]
#[allow(dead_code)]
mod actors;
mod forms;
mod operations;
mod refusals;
mod stopping;
