//! The accounts port: plain transfers over a socket, for programs of the head office that bring their own rules
//! (settlement, imports, further processes). The rules for customers' cards and blocks do not apply here, so the port
//! is closed unless a token is set, and listens where the operator says.
//!
//! Frames are little-endian. The first: length u32, token. A question: length u32, number u64, count u32, then that
//! many postings in the layout of the book, of which only the transfer is read. Its answer: length u32, number u64,
//! count u32, one code per transfer. Questions may follow each other without waiting; their answers come in their
//! order, each after the commit.

use std::io;
use std::sync::Arc;

use runtime::actor::{Actor, Scope};
use runtime::spec::StartError;
use serde::Deserialize;
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, oneshot};

use crate::ledger_writer::{LedgerHandle, LedgerUnavailable};
use crate::machine::root::Root;
use crate::rules::ledger::transfer::Transfer;
use crate::rules::ledger::{ResultCode, TransferId, decode};

/// Transfers of one question.
pub const TRANSFERS_MAX: usize = 8_189;
/// Longest frame, in bytes: that many transfers of 128 bytes, with room for lots.
const FRAME_BYTES_MAX: usize = 4 * 1024 * 1024;
/// Most questions of one connection that are not answered yet.
const PIPELINE_MAX: usize = 32;
const HEAD_BYTES: usize = 8 + 4;
const TOKEN_BYTES_MAX: usize = 256;

#[derive(Debug, thiserror::Error)]
pub enum AccountsPortError {
    #[error("the accounts port: {0}")]
    Io(#[from] std::io::Error),
    #[error("a frame of {0} bytes is too long")]
    TooLong(usize),
    #[error("the token is wrong")]
    Token,
    #[error("a question cannot be read: {0}")]
    Unreadable(String),
    #[error(transparent)]
    Ledger(#[from] LedgerUnavailable),
}

/// Where the port is, as the settings say.
#[derive(Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AccountsPort {
    pub listen: String,
    pub token: String,
}

impl AccountsPort {
    pub fn open(&self) -> io::Result<OpenPort> {
        let listener = std::net::TcpListener::bind(&self.listen)?;
        listener.set_nonblocking(true)?;
        Ok(OpenPort { listener: Arc::new(listener), token: self.token.clone() })
    }
}

/// It stays open while its actor is restarted.
#[derive(Clone)]
pub struct OpenPort {
    listener: Arc<std::net::TcpListener>,
    token: String,
}

/// Answers at the port.
#[derive(Clone)]
pub struct PortServer {
    pub port: OpenPort,
    pub handle: LedgerHandle<Root>,
}

impl Actor for PortServer {
    type State = ();

    async fn started(&mut self, scope: &Scope<PortServer>) -> Result<(), StartError> {
        let listener = self.port.listener.try_clone().and_then(TcpListener::from_std).map_err(StartError::new)?;
        scope.spawn(serve(listener, self.handle.clone(), self.port.token.clone()));
        Ok(())
    }

    fn observe(&self) {}
}

/// Serve `handle` on `listener` until the task ends. One bad connection ends alone.
pub async fn serve(listener: TcpListener, handle: LedgerHandle<Root>, token: String) {
    loop {
        match listener.accept().await {
            Ok((stream, from)) => {
                let handle = handle.clone();
                let token = token.clone();
                tokio::spawn(async move {
                    if let Err(error) = serve_connection(stream, handle, &token).await {
                        tracing::warn!(%error, %from, "a connection to the accounts port ended");
                    }
                });
            }
            Err(error) => {
                tracing::warn!(%error, "a connection to the accounts port was not taken");
                tokio::task::yield_now().await;
            }
        }
    }
}

async fn serve_connection(stream: TcpStream, handle: LedgerHandle<Root>, token: &str) -> Result<(), AccountsPortError> {
    stream.set_nodelay(true)?;
    let (read, write) = stream.into_split();
    let mut read = BufReader::with_capacity(256 * 1024, read);
    let first = read_frame(&mut read, TOKEN_BYTES_MAX).await?.ok_or(AccountsPortError::Token)?;
    if !is_same_token(&first, token) || token.is_empty() {
        return Err(AccountsPortError::Token);
    }

    let (answers, waiting) = mpsc::channel(PIPELINE_MAX);
    let writer = tokio::spawn(write_answers(write, waiting));
    let submitted = submit_batches(&mut read, &handle, &answers).await;
    drop(answers);
    writer.await.map_err(|error| AccountsPortError::Unreadable(error.to_string()))??;
    submitted
}

/// All bytes are compared, so that the time it takes does not tell how much of the token was right.
fn is_same_token(received: &[u8], token: &str) -> bool {
    if received.len() != token.len() {
        return false;
    }
    let difference = received.iter().zip(token.bytes()).fold(0, |bits, (left, right)| bits | (left ^ right));
    difference == 0
}

struct PendingBatch {
    number: u64,
    answer: oneshot::Receiver<Result<Vec<ResultCode>, LedgerUnavailable>>,
}

async fn submit_batches(
    read: &mut BufReader<OwnedReadHalf>,
    handle: &LedgerHandle<Root>,
    answers: &mpsc::Sender<PendingBatch>,
) -> Result<(), AccountsPortError> {
    while let Some(bytes) = read_frame(read, FRAME_BYTES_MAX).await? {
        let (number, transfers) = parse_batch(&bytes)?;
        let (sender, receiver) = oneshot::channel();
        // Room in the pipeline first: it bounds what is not answered yet.
        if answers.send(PendingBatch { number, answer: receiver }).await.is_err() {
            return Ok(());
        }
        let handle = handle.clone();
        let ids = transfers
            .iter()
            .flat_map(|transfer| [transfer.id, transfer.pending])
            .filter(|id| *id != TransferId::NONE)
            .collect();
        let queued = handle.put(ids, move |root, now| root.post_plain(&transfers, now));
        match queued {
            Ok(answer) => {
                tokio::spawn(async move { sender.send(answer.await.map_err(|_| LedgerUnavailable::Interrupted)) });
            }
            Err(error) => drop(sender.send(Err(error))),
        }
    }
    Ok(())
}

async fn write_answers(
    mut write: OwnedWriteHalf,
    mut waiting: mpsc::Receiver<PendingBatch>,
) -> Result<(), AccountsPortError> {
    while let Some(PendingBatch { number, answer }) = waiting.recv().await {
        let codes = answer.await.map_err(|_| LedgerUnavailable::Interrupted)??;
        let length = HEAD_BYTES + codes.len();
        let mut bytes = Vec::with_capacity(4 + length);
        bytes.extend((length as u32).to_le_bytes());
        bytes.extend(number.to_le_bytes());
        bytes.extend((codes.len() as u32).to_le_bytes());
        bytes.extend(codes.iter().map(|code| *code as u8));
        write.write_all(&bytes).await?;
    }
    Ok(())
}

/// Returns `None` once the other side is done.
async fn read_frame(
    read: &mut BufReader<OwnedReadHalf>,
    bytes_max: usize,
) -> Result<Option<Vec<u8>>, AccountsPortError> {
    let length = match read.read_u32_le().await {
        Ok(length) => length as usize,
        Err(error) if error.kind() == std::io::ErrorKind::UnexpectedEof => return Ok(None),
        Err(error) => return Err(error.into()),
    };
    if length > bytes_max {
        return Err(AccountsPortError::TooLong(length));
    }
    let mut bytes = vec![0; length];
    read.read_exact(&mut bytes).await?;
    Ok(Some(bytes))
}

fn parse_batch(bytes: &[u8]) -> Result<(u64, Vec<Transfer>), AccountsPortError> {
    let short = || AccountsPortError::Unreadable("it is too short".to_owned());
    let (number, rest) = bytes.split_first_chunk::<8>().ok_or_else(short)?;
    let (count, mut rest) = rest.split_first_chunk::<4>().ok_or_else(short)?;
    let count = u32::from_le_bytes(*count) as usize;
    if count > TRANSFERS_MAX {
        return Err(AccountsPortError::Unreadable(format!("{count} transfers are more than {TRANSFERS_MAX}")));
    }

    let mut transfers = Vec::with_capacity(count);
    for _ in 0..count {
        let (posting, after) = decode(rest).map_err(|error| AccountsPortError::Unreadable(error.to_string()))?;
        transfers.push(posting.transfer);
        rest = after;
    }
    if rest.is_empty() { Ok((u64::from_le_bytes(*number), transfers)) } else { Err(short()) }
}
