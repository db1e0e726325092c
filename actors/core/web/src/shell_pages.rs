//! The pages behind the top bar: search, the inbox and the store switcher.

mod inbox;
mod search;
mod switcher;

use crate::console::{CHOOSE_STORE, INBOX, INBOX_COUNT, SEARCH};
use crate::forms::picker::STORE_OPTIONS;
use crate::page::{AppState, Page};
use crate::rights::KeepOwnAccount;
use crate::routes::{GuardedRoute, get, post};
use crate::site::Pages;
use crate::texts::{KIT, Texts};

#[derive(Clone)]
struct ShellState;

impl AppState for ShellState {
    fn texts() -> &'static Texts {
        &KIT
    }
}

/// Every office user has this right. The features decide what each of them finds.
type ShellPage = Page<KeepOwnAccount, ShellState>;

pub fn pages() -> Pages {
    Pages::new(&[], routes, ShellState)
}

fn routes() -> Vec<GuardedRoute> {
    let right = Some(KeepOwnAccount);
    vec![
        get(SEARCH, right, |route| route.to(search::page)).for_stores(),
        get(INBOX, right, |route| route.to(inbox::page)).for_stores(),
        get(INBOX_COUNT, right, |route| route.to(inbox::count)).for_stores(),
        get(CHOOSE_STORE, right, |route| route.to(switcher::page)).for_stores(),
        get(STORE_OPTIONS, right, |route| route.to(switcher::options)).for_stores(),
        post(CHOOSE_STORE, right, |route| route.to(switcher::choose)).for_stores(),
    ]
}
