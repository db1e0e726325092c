//! The node above, as far as a till can tell: it answers from what it is told, or has no line.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};

use chrono::NaiveDate;
use domain::ids::{ReceiptId, TillId};
use link::requests::{
    AskAbove, AuthoriseRpc, BusinessDayRpc, ClaimMarkRpc, FindSaleRpc, IdentifyRpc, LinkRequest, ListParkedRpc,
    MovedCashRpc, ProgramRpc, ReleaseRpc, RequestError, RequestRefusal, SalvagedReceiptsRpc, StoreTimeRpc,
    TakeParkedRpc, TillOperationsRpc,
};
use messages::codec::{from_body, to_body};
use messages::v1::accounts::{IdentifyCustomer, ReleaseHold};
use messages::v1::receipt::{FoundReceipt, Receipt};
use messages::v1::requests::{
    BusinessDay, ClaimMark, ListParked, MarkClaimed, ParkedList, ParkedReceipt, RecallOutcome, SaleBy, TakeParked,
};
use runtime::actor::{Actor, Handle, Scope};

use super::accounts::Accounts;

/// Clones are the same node.
#[derive(Clone, Default)]
pub(crate) struct Above {
    knows: Arc<Mutex<Knows>>,
}

#[derive(Default)]
pub(crate) struct Knows {
    pub(crate) no_line: bool,
    pub(crate) sales: Vec<FoundReceipt>,
    /// Parked receipts, with the till that took each.
    pub(crate) parked: Vec<(Receipt, Option<TillId>)>,
    /// Units by the receipt that has each.
    pub(crate) marks: BTreeMap<String, ReceiptId>,
    pub(crate) day: Option<NaiveDate>,
    pub(crate) software: Option<String>,
    pub(crate) accounts: Accounts,
}

impl Above {
    pub(crate) fn knows(&self) -> MutexGuard<'_, Knows> {
        self.knows.lock().expect("nobody fails while he holds it")
    }
}

impl Actor for Above {
    type State = ();
    fn observe(&self) {}
}

impl Handle<AskAbove> for Above {
    async fn handle(&mut self, question: AskAbove, _: &Scope<Above>) -> Result<Vec<u8>, RequestError> {
        let mut knows = self.knows();
        if knows.no_line {
            return Err(RequestError::NoLine);
        }
        match question.type_id {
            FindSaleRpc::ID => {
                let by: SaleBy = from_body(&question.body).expect("a question");
                let found = knows.sales.iter().find(|sale| is(&sale.receipt, &by));
                found.map(to_body).ok_or_else(|| RequestError::Refused(RequestRefusal::not_known("the sale")))
            }
            ListParkedRpc::ID => {
                let ListParked { own } = from_body(&question.body).expect("a question");
                let (free, taken): (Vec<_>, Vec<_>) = knows.parked.iter().partition(|(_, taken)| taken.is_none());
                let gone = taken.iter().map(|(receipt, _)| receipt.uid).filter(|uid| own.contains(uid)).collect();
                Ok(to_body(&ParkedList { parked: free.iter().map(|(receipt, _)| listed(receipt)).collect(), gone }))
            }
            TakeParkedRpc::ID => {
                let TakeParked { uid, .. } = from_body(&question.body).expect("a question");
                let asking = TillId(1);
                Ok(to_body(&match knows.parked.iter_mut().find(|(receipt, _)| receipt.uid == uid) {
                    None => RecallOutcome::Unknown,
                    Some((_, Some(till))) if *till != asking => RecallOutcome::Gone { till: *till },
                    Some((receipt, taken)) => {
                        *taken = Some(asking);
                        RecallOutcome::Yes(Box::new(receipt.clone()))
                    }
                }))
            }
            ClaimMarkRpc::ID => {
                let ClaimMark { identity, receipt, .. } = from_body(&question.body).expect("a question");
                let holder = *knows.marks.entry(identity).or_insert(receipt);
                Ok(to_body(&match holder == receipt {
                    true => MarkClaimed::Yes,
                    false => MarkClaimed::Taken { receipt: holder },
                }))
            }
            BusinessDayRpc::ID => match knows.day {
                Some(day) => Ok(to_body(&BusinessDay { day })),
                None => Err(RequestError::refused("no day".to_owned())),
            },
            SalvagedReceiptsRpc::ID => Ok(to_body(&Vec::<Receipt>::new())),
            MovedCashRpc::ID => Ok(to_body(&messages::v1::requests::MovedCash::default())),
            StoreTimeRpc::ID => Err(RequestError::refused("it has no clock".to_owned())),
            ProgramRpc::ID => {
                let software = knows.software.clone().ok_or_else(|| RequestError::refused("not known".to_owned()));
                software.map(String::into_bytes)
            }
            IdentifyRpc::ID => {
                let IdentifyCustomer { number, .. } = from_body(&question.body).expect("a question");
                Ok(to_body(&knows.accounts.identify(&number)))
            }
            AuthoriseRpc::ID => {
                let answer = knows.accounts.authorise(from_body(&question.body).expect("a question"));
                match std::mem::take(&mut knows.accounts.loses_answer) {
                    true => Err(RequestError::Deadline),
                    false => Ok(to_body(&answer)),
                }
            }
            ReleaseRpc::ID => {
                let ReleaseHold { operation } = from_body(&question.body).expect("a question");
                Ok(to_body(&knows.accounts.release(operation)))
            }
            TillOperationsRpc::ID => Ok(to_body(&knows.accounts.tell(from_body(&question.body).expect("a question")))),
            other => panic!("a till does not ask {other}"),
        }
    }
}

fn is(receipt: &Receipt, by: &SaleBy) -> bool {
    match by {
        SaleBy::Uid(uid) => receipt.uid == *uid,
        SaleBy::Number { store, till, sequence } => {
            store.as_deref().is_none_or(|store| store == receipt.store.as_str())
                && (receipt.till, receipt.sequence) == (*till, *sequence)
        }
        SaleBy::Fiscal(code) => {
            receipt.fiscal.as_ref().is_some_and(|fiscal| fiscal.device == code.device && fiscal.number == code.number)
        }
        SaleBy::Serial(serial) => receipt.lines.iter().any(|line| line.fiscal.serial_number.as_ref() == Some(serial)),
    }
}

fn listed(receipt: &Receipt) -> ParkedReceipt {
    ParkedReceipt {
        uid: receipt.uid,
        till: receipt.till,
        sequence: receipt.sequence,
        name: String::new(),
        customer: receipt.customer.clone(),
        at: receipt.at,
        total: receipt.total,
        lines: u32::try_from(receipt.lines.len()).expect("few"),
    }
}
