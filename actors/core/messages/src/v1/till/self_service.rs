//! What a customer and an attendant can do at a self-checkout.

use domain::ids::{ItemCode, OperatorNumber};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SelfServiceCommand {
    /// Sell what the code means; an age check waits until the payment. An attendant's badge does `badge_task`.
    Scan { data: String, badge_task: AttendantTask },
    /// Sell an item that was chosen by its picture. Goods that are sold by weight are weighed.
    Pick { code: ItemCode },
    /// Have the card terminal take all that is due. A till without one refuses, since nobody would vouch for the card.
    Pay,
    /// Cancel the sale of a customer who has left without paying any of it. That needs no right.
    Abandon,
    /// `operator` may be the code of a badge, which needs no PIN. Anybody on the store's staff may attend.
    Attend { operator: OperatorNumber, pin: String, task: AttendantTask },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AttendantTask {
    /// The buyer is at least this old.
    ConfirmAge {
        years: u8,
    },
    /// Void the lines that wait for an age check.
    RefuseAge,
    Void {
        line: u32,
    },
    /// The call is answered, and nothing on the receipt changes.
    Dismiss,
    /// The attendant is signed on, and goes on at the cashier's screen.
    TakeOver,
}
