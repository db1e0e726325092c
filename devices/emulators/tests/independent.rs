//! What we print, read by programs that others wrote, and what they print on our simulated printer. Each test names the
//! program that it needs; `tests/run` installs them.

#[path = "independent/client.rs"]
mod client;
#[path = "independent/label.rs"]
mod label;
#[path = "independent/receipt.rs"]
mod receipt;
