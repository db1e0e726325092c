//! What can be shown over the sale: pages, confirmations, reports and notices.

use domain::money::Money;
use messages::v1::document::ShiftTotals;
use messages::v1::receipt::Receipt;
use messages::v1::till::ItemShown;

use super::{Back, Count, Form, List, Menu, Search};

/// A success message, cleared by the next key. The first field is the key of its text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notice {
    Plain(&'static str),
    Amount(&'static str, Money),
    /// With the number of a receipt.
    Receipt(&'static str, u64),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Question {
    Void {
        line: u32,
    },
    Cancel,
    /// Cancel a receipt that is paid but not fiscalised.
    GiveUp,
    /// Close a shift that is too old, without a count.
    CloseExpired,
    Leave,
}

/// A read-only dialog.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Report {
    X(Box<ShiftTotals>),
    Z {
        totals: Option<Box<ShiftTotals>>,
        over_short: Option<Money>,
    },
    Count {
        counted: Money,
        over_short: Option<Money>,
        totals: Option<Box<ShiftTotals>>,
    },
    Item(Box<ItemShown>),
    Receipt(Box<Receipt>),
    /// The notes in the till's reply.
    Notes(Vec<String>),
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(in crate::tui) enum Page {
    /// The default page for the till's mode.
    #[default]
    Base,
    Payment,
    Menu {
        menu: Menu,
        at: usize,
    },
    Form(Form),
    Ask(Question),
    List(List),
    Back(Box<Back>),
    Search(Search),
    Count(Count),
    QuickKeys,
    Report {
        report: Report,
        from: usize,
    },
}
