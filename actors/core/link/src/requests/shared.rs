//! The requests that two features share, and those that the link answers itself.

use std::collections::BTreeMap;

use chrono::{DateTime, FixedOffset};
use domain::customer::CustomerRecord;
use messages::v1::accounts::{
    Authorisation, Authorise, CustomerBalances, Identification, IdentifyCustomer, OperationsTaken, ReleaseHold,
    TillOperations,
};
use messages::v1::orders::{OrderInquiry, OrderInquiryAnswer};
use messages::v1::promotions::ClaimUses;
use messages::v1::receipt::searching::ReceiptQuery;
use messages::v1::receipt::{FoundReceipt, Receipt};
use messages::v1::requests::{
    AskBusinessDay, AskSalvaged, BusinessDay, ClaimMark, ListParked, MailReceiptOutcome, MailReceiptRequest,
    MarkClaimed, MovedCash, ParkedList, RecallOutcome, SaleBy, TakeParked,
};
use messages::v1::stock::{AskStock, ItemStock};

use super::{EmptyBody, LinkRequest, NilBody, PlainText};
use crate::presence::Presence;

/// A till looks for a sale, with what has already been returned.
pub enum FindSaleRpc {}

impl LinkRequest for FindSaleRpc {
    const ID: u32 = 2;
    type Params = SaleBy;
    type Response = FoundReceipt;
}

/// A till asks which receipts are parked in the store.
pub enum ListParkedRpc {}

impl LinkRequest for ListParkedRpc {
    const ID: u32 = 3;
    type Params = ListParked;
    type Response = ParkedList;
}

/// A till takes a parked receipt.
pub enum TakeParkedRpc {}

impl LinkRequest for TakeParkedRpc {
    const ID: u32 = 4;
    type Params = TakeParked;
    type Response = RecallOutcome;
}

/// A till claims a marked unit for a receipt.
pub enum ClaimMarkRpc {}

impl LinkRequest for ClaimMarkRpc {
    const ID: u32 = 5;
    type Params = ClaimMark;
    type Response = MarkClaimed;
}

/// A till asks for the store's business day.
pub enum BusinessDayRpc {}

impl LinkRequest for BusinessDayRpc {
    const ID: u32 = 6;
    type Params = AskBusinessDay;
    type Response = BusinessDay;
}

/// A till looks up a customer.
pub enum IdentifyRpc {}

impl LinkRequest for IdentifyRpc {
    const ID: u32 = 7;
    type Params = IdentifyCustomer;
    type Response = Identification;
}

/// A till asks for a hold on an account.
pub enum AuthoriseRpc {}

impl LinkRequest for AuthoriseRpc {
    const ID: u32 = 8;
    type Params = Authorise;
    type Response = Authorisation;
}

/// A till gives a hold back.
pub enum ReleaseRpc {}

impl LinkRequest for ReleaseRpc {
    const ID: u32 = 9;
    type Params = ReleaseHold;
    type Response = Authorisation;
}

/// A till reports its settled and open operations.
pub enum TillOperationsRpc {}

impl LinkRequest for TillOperationsRpc {
    const ID: u32 = 10;
    type Params = TillOperations;
    type Response = OperationsTaken;
}

/// A node that links by key renews its certificate. The link answers in PEM, with the node's own certificate first.
pub enum RenewRpc {}

impl LinkRequest for RenewRpc {
    const ID: u32 = 12;
    type Params = EmptyBody;
    type Response = PlainText;
}

/// Two nodes exchange the names and versions of their programs. The link answers it.
pub enum ProgramRpc {}

impl LinkRequest for ProgramRpc {
    const ID: u32 = 13;
    type Params = PlainText;
    type Response = PlainText;
}

/// A store reports which of its tills are connected. The link answers it.
pub enum TillPresenceRpc {}

impl LinkRequest for TillPresenceRpc {
    const ID: u32 = 14;
    type Params = Presence;
    type Response = EmptyBody;
}

/// A till claims a coupon or a limited promotion. Its store passes the claim on to the head office.
pub enum ClaimUsesRpc {}

impl LinkRequest for ClaimUsesRpc {
    const ID: u32 = 19;
    type Params = ClaimUses;
    type Response = bool;
}

/// A till asks for the store's time with its offset.
pub enum StoreTimeRpc {}

impl LinkRequest for StoreTimeRpc {
    const ID: u32 = 20;
    type Params = NilBody;
    type Response = DateTime<FixedOffset>;
}

/// A till asks how much of an item the stores have. Its store asks the head office, or answers from its last copy.
pub enum ItemStockRpc {}

impl LinkRequest for ItemStockRpc {
    const ID: u32 = 30;
    type Params = AskStock;
    type Response = ItemStock;
}

/// A till finds, holds or cancels a customer's order. Its store passes that on to the head office.
pub enum CustomerOrdersRpc {}

impl LinkRequest for CustomerOrdersRpc {
    const ID: u32 = 31;
    type Params = OrderInquiry;
    type Response = OrderInquiryAnswer;
}

/// A till has a receipt mailed. Its store passes that on to the head office.
pub enum MailReceiptRpc {}

impl LinkRequest for MailReceiptRpc {
    const ID: u32 = 32;
    type Params = MailReceiptRequest;
    type Response = MailReceiptOutcome;
}

/// A till searches the closed receipts of its store.
pub enum SearchReceiptsRpc {}

impl LinkRequest for SearchReceiptsRpc {
    const ID: u32 = 52;
    type Params = ReceiptQuery;
    type Response = Vec<Receipt>;
}

/// A till asks for the sales and returns of its shift that its store has taken from another disk.
pub enum SalvagedReceiptsRpc {}

impl LinkRequest for SalvagedReceiptsRpc {
    const ID: u32 = 51;
    type Params = AskSalvaged;
    type Response = Vec<Receipt>;
}

/// A till asks what was put into the drawer of its shift with this number, and taken out. Some of it may be salvaged.
pub enum MovedCashRpc {}

impl LinkRequest for MovedCashRpc {
    const ID: u32 = 57;
    type Params = u32;
    type Response = MovedCash;
}

/// A till tells the head office of the customers whom it has added, until it gets them back in its catalogue. It is
/// no document, because those cannot be erased. The answer has the ids that have been erased already.
pub enum AddCustomersRpc {}

impl LinkRequest for AddCustomersRpc {
    const ID: u32 = 53;
    type Params = Vec<CustomerRecord>;
    type Response = Vec<String>;
}

/// A till asks the head office what the customers with these ids have and owe. It only reads: unlike [`IdentifyRpc`], it
/// moves no right to spend to the store.
pub enum CustomerBalancesRpc {}

impl LinkRequest for CustomerBalancesRpc {
    const ID: u32 = 54;
    type Params = Vec<String>;
    type Response = BTreeMap<String, CustomerBalances>;
}

/// A till asks its store what the latest punches of its people come to.
pub enum AttendanceRpc {}

impl LinkRequest for AttendanceRpc {
    const ID: u32 = 56;
    type Params = EmptyBody;
    type Response = messages::v1::requests::StaffAttendance;
}
