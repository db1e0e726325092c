//! Loses one message between a driver and its device, or cuts the till's power at it.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use devices::port::{self, BytePort, Connector};
use domain::tender::TenderKind::Card;
use messages::v1::till::TillCommand;
use messages::v1::view::TillMode;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::Notify;

use super::{Counter, pay};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Mishap {
    #[default]
    LostRequest,
    LostAnswer,
    PowerCut,
}

/// Stands between a driver and its device, and spoils one of the driver's messages.
#[derive(Default)]
pub(crate) struct Tap {
    pub(crate) mishap: Mishap,
    /// It counts down with each message. The one that brings it to zero is spoiled.
    pub(crate) countdown: AtomicUsize,
    pub(crate) power_cut: Notify,
}

impl Tap {
    pub(crate) fn on(self: &Arc<Tap>, device: Connector) -> Connector {
        let tap = self.clone();
        Arc::new(move || {
            let tap = tap.clone();
            let device = device.clone();
            Box::pin(async move {
                let (driver_end, own_end) = port::memory();
                let device = device().await?;
                tokio::spawn(async move { tap.relay(own_end, device).await });
                Ok(Box::new(driver_end) as Box<dyn BytePort>)
            })
        })
    }

    async fn relay(&self, mut driver: impl BytePort, mut device: impl BytePort) -> Option<()> {
        let mut request = vec![0; 8192];
        let mut answer = vec![0; 8192];
        loop {
            tokio::select! {
                read = device.read(&mut answer) => {
                    let count = read.ok().filter(|count| *count > 0)?;
                    driver.write_all(&answer[..count]).await.ok()?;
                }
                read = driver.read(&mut request) => {
                    let count = read.ok().filter(|count| *count > 0)?;
                    let count_down = |left: usize| left.checked_sub(1);
                    let is_spoiled = self.countdown.try_update(Ordering::SeqCst, Ordering::SeqCst, count_down) == Ok(1);
                    if !is_spoiled || self.mishap != Mishap::LostRequest {
                        device.write_all(&request[..count]).await.ok()?;
                    }
                    if is_spoiled {
                        return self.spoil().await;
                    }
                }
            }
        }
    }

    async fn spoil(&self) -> Option<()> {
        // The device gets time to act on what it has received.
        tokio::time::sleep(Duration::from_millis(20)).await;
        if self.mishap == Mishap::PowerCut {
            self.power_cut.notify_one();
            std::future::pending::<()>().await;
        }
        None
    }
}

/// Does what a cashier would until the coffee is paid by card.
pub(crate) async fn finish_sale(counter: &Counter) {
    for _ in 0..10 {
        let view = counter.view().await;
        if view.closed.is_some() {
            return;
        }
        let next = if view.mode == TillMode::Selling { pay(Card, "349.00") } else { TillCommand::Resume };
        counter.ask(next).await.expect("an answer").ok();
    }
    panic!("the sale does not end: {:?}", counter.view().await);
}
