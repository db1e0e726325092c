//! A connection that loses, changes or cuts frames as a test says.

use std::sync::Arc;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use link::transport::{Dial, DialError, Duplex, memory};
use tokio::sync::mpsc;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Way {
    Up,
    Down,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    Pass,
    Lose,
    Cut,
}

type Fault = dyn Fn(Way, &mut Vec<u8>) -> Fate + Send + Sync;

/// A dial whose wire does to every frame what `fault` says.
pub struct FaultyDial {
    pub inner: Arc<dyn Dial>,
    pub fault: Arc<Fault>,
}

impl Dial for FaultyDial {
    fn dial(&self) -> BoxFuture<'_, Result<Duplex, DialError>> {
        async move {
            let far = self.inner.dial().await?;
            let (ours, near) = memory::pair();
            let cut = near.cut.clone();
            let far_cut = far.cut.clone();
            tokio::spawn(async move {
                cut.cancelled().await;
                far_cut.cancel();
            });
            tokio::spawn(pump(near.receiver, far.sender, Way::Up, self.fault.clone(), near.cut.clone()));
            tokio::spawn(pump(far.receiver, near.sender, Way::Down, self.fault.clone(), near.cut));
            Ok(ours)
        }
        .boxed()
    }

    fn to(&self) -> String {
        self.inner.to()
    }
}

async fn pump(
    mut from: mpsc::Receiver<Vec<u8>>,
    to: mpsc::Sender<Vec<u8>>,
    way: Way,
    fault: Arc<Fault>,
    cut: tokio_util::sync::CancellationToken,
) {
    while let Some(mut frame) = from.recv().await {
        match fault(way, &mut frame) {
            Fate::Pass => {
                if to.send(frame).await.is_err() {
                    return;
                }
            }
            Fate::Lose => {}
            Fate::Cut => return cut.cancel(),
        }
    }
}
