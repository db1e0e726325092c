//! The commands that waiters and tills give a restaurant.

use actix::Message;
use chrono::NaiveDate;
use domain::ids::{ItemCode, ReceiptId};
use domain::money::Money;
use domain::quantity::Quantity;
use messages::v1::kitchen::{Decision, KitchenTicketId, OrderKind};
use serde::{Deserialize, Serialize};
use uuid::Uuid;
use web::texts::Language;

use crate::menu::DishChoice;
use crate::order::{CheckId, LineId, LinePick, OrderHead, OrderId};
use crate::order_error::OrderError;

/// Sender: a waiter's screen, to its desk; a page, to the server. Answer: the order that an `Open` led to. Repeat: yes
/// at the server, which carries an id out once; no at a desk.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, Message)]
#[rtype(result = "OrderResult")]
pub struct Request {
    pub id: Uuid,
    pub waiter: String,
    pub command: OrderCommand,
}

pub type OrderResult = Result<Option<OrderId>, OrderError>;

impl Request {
    pub fn new(waiter: &str, command: OrderCommand) -> Request {
        Request { id: Uuid::now_v7(), waiter: waiter.to_owned(), command }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum OrderCommand {
    /// At a table that has an order already, that one is answered.
    Open {
        kind: OrderKind,
        table: Option<String>,
        guests: u8,
    },
    /// Remove an order without lines.
    Close {
        order: OrderId,
    },
    Guests {
        order: OrderId,
        guests: u8,
    },
    /// Only an order without a table can be changed so.
    Takeaway {
        order: OrderId,
        is_takeaway: bool,
    },
    /// Become its waiter.
    Adopt {
        order: OrderId,
    },
    /// If `check` is locked or not given, the line goes to the first open one, or to a new one. `course` overrides the
    /// dish's own.
    Add {
        order: OrderId,
        check: Option<CheckId>,
        choice: DishChoice,
        count: u32,
        seat: u8,
        course: Option<u8>,
    },
    /// Add more portions of a line, at the same price.
    Repeat {
        line: LineId,
        count: u32,
    },
    /// Portions that the kitchen has need a reason, and are cancelled there at once. They are wasted if it has
    /// cooked them.
    Void {
        picks: Vec<LinePick>,
        reason: String,
        is_wasted: bool,
    },
    /// Tell the kitchen what it does not know yet, except for held courses.
    Send {
        order: OrderId,
    },
    /// Release the next held course, and then send.
    Fire {
        order: OrderId,
    },
    Move {
        picks: Vec<LinePick>,
        to: MoveTarget,
    },
    /// Give each seat a check of its own.
    SplitBySeat {
        check: CheckId,
    },
    /// Move the guests. At a table that has an order, the two are merged.
    Transfer {
        order: OrderId,
        table: String,
    },
    /// `from` ends; its guests and lines go to `into`.
    Merge {
        from: Vec<OrderId>,
        into: OrderId,
    },
    /// The discount is in hundredths of a per cent; zero takes it off.
    Discount {
        check: CheckId,
        hundredths: u32,
        reason: String,
    },
    /// Taking the service charge off needs a reason, and is possible after the pre-bill too.
    Service {
        check: CheckId,
        is_charged: bool,
        reason: String,
    },
    /// Lock the check, to be paid in `parts` equal parts. With `print`, the pre-bill goes to the print server in that
    /// language; a till prints it itself.
    PreBill {
        check: CheckId,
        parts: u8,
        print: Option<Language>,
    },
    Reopen {
        check: CheckId,
    },
    /// End the claims of other tills, and make this till the order's home.
    TakeOver {
        order: OrderId,
    },
    Claim {
        check: CheckId,
        part: usize,
        receipt: ReceiptId,
    },
    /// Money is about to be taken.
    Pin {
        receipt: ReceiptId,
    },
    Release {
        receipt: ReceiptId,
    },
    /// The receipt is closed. Never refused.
    Settle(Box<CheckPayment>),
    /// A tip is credited to the order's waiter or, without an order, to the sender. It is not revenue.
    Tip {
        order: Option<OrderId>,
        amount: Money,
        is_by_card: bool,
    },
    /// `left` is in portions; `None` takes the item off the stop list.
    Stop {
        item: ItemCode,
        left: Option<u32>,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum MoveTarget {
    /// The new check belongs to the order that the lines are in.
    NewCheck,
    Check(CheckId),
    /// The lines go to the order's first open check.
    Order(OrderId),
}

/// Says what a receipt is to pay for. The till keeps it until the receipt ends, whatever becomes of the check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckHold {
    pub receipt: ReceiptId,
    pub head: OrderHead,
    pub check: CheckId,
    pub part: usize,
    pub parts: usize,
    pub lines: Vec<LinePick>,
    pub is_pinned: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckPayment {
    pub hold: CheckHold,
    pub business_day: NaiveDate,
    /// The lines of the receipt, so that reports agree with it to the penny.
    pub sold: Vec<SoldDish>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SoldDish {
    pub code: ItemCode,
    pub name: String,
    pub quantity: Quantity,
    pub amount: Money,
}

/// Sender: a waiter's screen, to its desk. Answer: none; the board shows what followed. Repeat: no.
#[derive(Clone, Copy, Debug, Message)]
#[rtype(result = "()")]
pub struct DecideTicket(pub KitchenTicketId, pub Decision);
