//! Finding Massa-K scales: a broadcast datagram, which every scale answers with its identity.

use std::collections::BTreeMap;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use devices::label_scale::massak_vpm::codec::{self, MassakFrame};
use tokio::net::UdpSocket;
use tokio::time::{Instant, timeout_at};

/// The question and the answer.
const DISCOVER: u8 = 0x00;
const DISCOVERED: u8 = 0x01;
/// How many times we ask, because a datagram may be lost.
const POLLS: u32 = 3;
/// Scales that are remembered; a shop has fewer.
const FOUND_MAX: usize = 1000;
const SERIAL_BYTES: usize = 20;

/// A scale that answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Found {
    pub(crate) address: SocketAddr,
    pub(crate) serial: String,
}

/// Ask at `target`, usually 255.255.255.255:5001, three times, and wait for `wait` after each. Scales with an open
/// connection must not be asked.
pub(crate) async fn discover(target: SocketAddr, wait: Duration) -> io::Result<Vec<Found>> {
    let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).await?;
    socket.set_broadcast(true)?;
    let mut poll = Vec::new();
    codec::encode(&[DISCOVER], &mut poll);
    let mut found = BTreeMap::new();
    let mut bytes = [0; codec::BODY_BYTES_MAX];
    for _ in 0..POLLS {
        socket.send_to(&poll, target).await?;
        let deadline = Instant::now() + wait;
        while let Ok(received) = timeout_at(deadline, socket.recv_from(&mut bytes)).await {
            let (count, address) = received?;
            if let Some(serial) = serial(&bytes[..count])
                && found.len() < FOUND_MAX
            {
                found.insert(address, serial);
            }
        }
    }
    Ok(found.into_iter().map(|(address, serial)| Found { address, serial }).collect())
}

fn serial(datagram: &[u8]) -> Option<String> {
    let mut decoder = codec::decoder();
    decoder.feed(datagram);
    let Some(MassakFrame::Body(body)) = decoder.next_item() else { return None };
    let [DISCOVERED, 1, 0, rest @ ..] = &body[..] else { return None };
    let serial = rest.get(..SERIAL_BYTES)?;
    let end = serial.iter().position(|byte| *byte == 0).unwrap_or(SERIAL_BYTES);
    Some(String::from_utf8_lossy(&serial[..end]).trim().to_owned())
}
