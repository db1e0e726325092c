//! A node on its own thread, with its own actix system: several nodes in one process stay as separate as processes. One
//! can be killed without warning, its tasks dropped wherever they are, while the others continue.

use std::thread::JoinHandle;

use anyhow::Context;
use tokio::sync::oneshot;
use tokio_util::sync::CancellationToken;

/// A running node and the thread it owns. Dropping it kills the node.
#[derive(Debug)]
pub struct NodeThread<H> {
    handle: H,
    kill: CancellationToken,
    thread: Option<JoinHandle<()>>,
}

impl<H: Send + 'static> NodeThread<H> {
    /// Start a thread called `name`, build the node on it, and return when it is built. `build` gets the token that
    /// kills the node, for a node that must die at a certain step.
    pub async fn start<F, Built>(name: &str, build: F) -> anyhow::Result<NodeThread<H>>
    where
        F: FnOnce(CancellationToken) -> Built + Send + 'static,
        Built: Future<Output = anyhow::Result<H>> + 'static,
    {
        let kill = CancellationToken::new();
        let (sender, receiver) = oneshot::channel();
        let killed = kill.clone();
        let thread = std::thread::Builder::new().name(name.to_owned()).spawn(move || {
            runtime::system::run(async move {
                match build(killed.clone()).await {
                    Ok(handle) => {
                        if sender.send(Ok(handle)).is_ok() {
                            killed.cancelled().await;
                        }
                    }
                    Err(error) => {
                        sender.send(Err(error)).ok();
                    }
                }
            });
        })?;
        let handle = receiver.await.with_context(|| format!("the thread of {name} ended while starting"))??;
        Ok(NodeThread { handle, kill, thread: Some(thread) })
    }

    pub fn handle(&self) -> &H {
        &self.handle
    }

    /// Cancelled as soon as anything kills the node.
    pub fn killed(&self) -> CancellationToken {
        self.kill.clone()
    }

    /// Kill the node and wait for its thread to end.
    pub async fn kill(mut self) {
        self.kill.cancel();
        if let Some(thread) = self.thread.take() {
            tokio::task::spawn_blocking(move || thread.join()).await.ok();
        }
    }
}

impl<H> Drop for NodeThread<H> {
    fn drop(&mut self) {
        self.kill.cancel();
    }
}
