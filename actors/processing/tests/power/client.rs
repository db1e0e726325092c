//! A client of the accounts port.

use std::io;
use std::net::SocketAddr;

use processing::rules::ledger::transfer::Transfer;
use processing::rules::ledger::{Posting, ResultCode, encode};
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};

/// The other end of a connection.
pub(crate) struct Client {
    read: BufReader<OwnedReadHalf>,
    write: OwnedWriteHalf,
    next: u64,
}

impl Client {
    pub(crate) async fn connect(to: SocketAddr, token: &str) -> io::Result<Client> {
        let stream = TcpStream::connect(to).await?;
        stream.set_nodelay(true)?;
        let (read, mut write) = stream.into_split();
        let mut first = Vec::with_capacity(4 + token.len());
        first.extend((token.len() as u32).to_le_bytes());
        first.extend(token.bytes());
        write.write_all(&first).await?;
        Ok(Client { read: BufReader::new(read), write, next: 1 })
    }

    /// Send transfers without waiting for their answer.
    pub(crate) async fn send(&mut self, transfers: &[Transfer]) -> io::Result<u64> {
        let number = self.next;
        self.next += 1;
        self.write.write_all(&Client::bytes(number, transfers)).await?;
        Ok(number)
    }

    /// The bytes of a question.
    pub(crate) fn bytes(number: u64, transfers: &[Transfer]) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(4 + 12 + transfers.len() * 128);
        bytes.extend([0; 4]);
        bytes.extend(number.to_le_bytes());
        bytes.extend((transfers.len() as u32).to_le_bytes());
        for transfer in transfers {
            let asked = transfer.amount;
            let held = 0;
            let code = ResultCode::Created;
            encode(&Posting { transfer: transfer.clone(), code, asked, held }, &mut bytes);
        }
        let length = (bytes.len() - 4) as u32;
        bytes[..4].copy_from_slice(&length.to_le_bytes());
        bytes
    }

    pub(crate) async fn send_bytes(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.write.write_all(bytes).await
    }

    /// The next answer: its number and one code per transfer.
    pub(crate) async fn answer(&mut self) -> io::Result<(u64, Vec<u8>)> {
        let length = self.read.read_u32_le().await? as usize;
        let number = self.read.read_u64_le().await?;
        let mut rest = vec![0; length - 8];
        self.read.read_exact(&mut rest).await?;
        Ok((number, rest.split_off(4)))
    }

    /// Send and wait.
    pub(crate) async fn post(&mut self, transfers: &[Transfer]) -> io::Result<Vec<u8>> {
        self.send(transfers).await?;
        Ok(self.answer().await?.1)
    }
}
