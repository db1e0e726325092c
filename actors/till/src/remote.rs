//! Orders of an administrator who is not at the till. The server that sends them has checked the right.

use actix::Message;
use domain::sale_error::SaleError;
use messages::v1::till::TillError;
use runtime::actor::{Handle, Scope};

use crate::shift::operations::close_remotely;
use crate::till::Till;
use crate::till_state::refused;

/// Sender: the node's agent. Answer: committed, or why not. Repeat: yes.
#[derive(Clone, Debug, Message)]
#[rtype(result = "Result<(), TillError>")]
pub enum RemoteOrder {
    Lock {
        by: String,
    },
    /// The order names its shift, so that a late one cannot close the next shift.
    CloseShift {
        shift: u32,
        by: String,
    },
    /// Print an example receipt that is marked as a test. It changes nothing, so a till does it in any state.
    TestPrint,
    /// Ask the fiscal device, the terminals and the permit service whether they answer.
    TestDevices,
}

impl Till {
    async fn execute_order(&mut self, order: RemoteOrder) -> Result<(), TillError> {
        match order {
            RemoteOrder::TestPrint => self.devices.print_test(&self.till_state).await,
            RemoteOrder::TestDevices => self.devices.try_connections(&self.till_state).await,
            RemoteOrder::Lock { by } => {
                self.ready_for_order().await?;
                if self.till_state.status().locked.is_some() {
                    return Ok(());
                }
                self.dialogue.decline(&mut self.till_state).await?;
                self.till_state.lock(false, by).await.map(drop)
            }
            RemoteOrder::CloseShift { shift, by } => {
                self.ready_for_order().await?;
                if self.till_state.shift()?.number != shift {
                    return Ok(());
                }
                Box::pin(self.till_state.take_salvaged()).await;
                let open_checks = self.participants.open_checks().await;
                close_remotely(&mut self.till_state, &mut self.devices, by, open_checks).await.map(drop)
            }
        }
    }

    async fn ready_for_order(&mut self) -> Result<(), TillError> {
        if self.training.till().is_some() {
            let code = "in_training".to_owned();
            let text = "the till is in training mode".to_owned();
            return Err(TillError::Refused { code, text, facts: Box::default() });
        }
        self.comparison.settle(&mut self.till_state, &mut self.devices).await?;
        if self.till_state.has_unfinished_work() {
            return Err(refused(SaleError::WaitingForFiscal));
        }
        Ok(())
    }
}

impl Handle<RemoteOrder> for Till {
    async fn handle(&mut self, order: RemoteOrder, _: &Scope<Till>) -> Result<(), TillError> {
        let result = Box::pin(self.execute_order(order)).await;
        self.show();
        result
    }
}
