//! The account book: what it survives, that three kinds of it are the same, and that nothing wrong in it stays unseen.
//!
//! With `OPENSTORE_TEST_POSTGRES` set to `postgres://user@host:port` the book on PostgreSQL is one of the three.

mod block;
mod damage;
mod differential;
mod forgetting;
mod index;
mod journal;
mod rounds;
mod shop;
