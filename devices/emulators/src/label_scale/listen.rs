//! Links to a simulated label scale: UDP, TCP, a pseudo-terminal, memory.

use std::io;
use std::net::SocketAddr;

use devices::label_scale::ScaleTransport;
use devices::port::{BytePort, Connector, PortAddress};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UdpSocket;

use super::{HostConnection, LabelScaleHandle};
use crate::listen::{self, DeviceListener, Emulated};

/// One read takes the longest datagram of any protocol.
const READ_BYTES: usize = 4096;

impl LabelScaleHandle {
    /// Opens a new link in memory each time, framed as on `transport`. Must be used inside a runtime.
    pub fn connector(&self, transport: ScaleTransport) -> Connector {
        listen::connector(&self.over(transport))
    }

    pub async fn listen_udp(&self, address: SocketAddr) -> io::Result<DeviceListener> {
        let socket = UdpSocket::bind(address).await?;
        let bound = socket.local_addr()?;
        let task = tokio::spawn(answer_datagrams(self.clone(), socket)).abort_handle();
        Ok(DeviceListener::new(PortAddress::Udp { host: bound.ip().to_string(), port: bound.port() }, task))
    }
}

impl Emulated for LabelScaleHandle {
    fn over(&self, transport: ScaleTransport) -> LabelScaleHandle {
        LabelScaleHandle { transport, ..self.clone() }
    }

    async fn listen_datagrams(&self, address: SocketAddr) -> io::Result<Option<DeviceListener>> {
        self.listen_udp(address).await.map(Some)
    }

    async fn serve(&self, mut port: impl BytePort + 'static) {
        let mut cut = self.shared.cut.subscribe();
        let mut host = HostConnection::new(self.transport, None);
        let mut bytes = [0; READ_BYTES];
        let mut out = Vec::new();
        loop {
            out.clear();
            let count = tokio::select! {
                biased;
                _ = cut.changed() => return,
                read = port.read(&mut bytes) => match read {
                    Ok(count) if count > 0 => count,
                    _ => return,
                },
            };

            let delay = self.feed(&mut host, &bytes[..count], &mut out);
            if out.is_empty() {
                continue;
            }
            if !delay.is_zero() {
                tokio::select! {
                    _ = cut.changed() => return,
                    () = tokio::time::sleep(delay) => {}
                }
            }
            if port.write_all(&out).await.is_err() {
                return;
            }
        }
    }
}

async fn answer_datagrams(scale: LabelScaleHandle, socket: UdpSocket) {
    let mut bytes = [0; READ_BYTES];
    let mut out = Vec::new();
    loop {
        out.clear();
        let (count, peer) = match socket.recv_from(&mut bytes).await {
            Ok(received) => received,
            // The host is gone, which is not a reason to stop.
            Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => continue,
            Err(error) => {
                tracing::error!(%error, "the simulated scale stopped receiving datagrams");
                return;
            }
        };

        let mut host = HostConnection::new(ScaleTransport::Datagram, Some(peer));
        let delay = scale.feed(&mut host, &bytes[..count], &mut out);
        if out.is_empty() {
            continue;
        }
        if !delay.is_zero() {
            tokio::time::sleep(delay).await;
        }
        if let Err(error) = socket.send_to(&out, peer).await {
            tracing::debug!(%peer, %error, "the answer was not sent");
        }
    }
}
