//! A web server that passes requests on and records them, or answers in the other's place.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use devices::web_client::BODY_BYTES_MAX;
use emulators::http::{self, ParseProgress};
use serde::Serialize;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

#[derive(Clone, Serialize)]
pub(super) struct Exchange {
    method: String,
    pub(super) path: String,
    pub(super) request: String,
    status: u16,
    response: String,
}

#[derive(Default)]
struct Traffic {
    connections: usize,
    exchanges: Vec<Exchange>,
    own_statuses: VecDeque<&'static str>,
}

#[derive(Clone)]
pub(super) struct Relay {
    pub(super) url: String,
    server: String,
    traffic: Arc<Mutex<Traffic>>,
}

async fn read_while(stream: &mut TcpStream, is_part: impl Fn(&[u8]) -> bool) -> Option<Vec<u8>> {
    let mut bytes = Vec::new();
    while is_part(&bytes) {
        stream.read_buf(&mut bytes).await.ok().filter(|count| *count > 0)?;
    }
    Some(bytes)
}

impl Relay {
    pub(super) async fn start(server_url: &str) -> Relay {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let relay = Relay { url, server: server_url.replace("http://", ""), traffic: Arc::default() };
        let accepting = relay.clone();
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                accepting.traffic.lock().unwrap().connections += 1;
                tokio::spawn(accepting.clone().serve(client));
            }
        });
        relay
    }

    /// It ends when either side closes its connection.
    async fn serve(self, mut client: TcpStream) -> Option<()> {
        let mut server = TcpStream::connect(&self.server).await.ok()?;
        loop {
            let asked =
                read_while(&mut client, |bytes| http::read_request(bytes, BODY_BYTES_MAX) == ParseProgress::Part);
            let asked = asked.await?;
            let answered = self.answer(&mut server, &asked).await?;
            let ParseProgress::Whole(request) = http::read_request(&asked, BODY_BYTES_MAX) else { return None };
            let response = http::split_response(&answered)?;
            self.traffic.lock().unwrap().exchanges.push(Exchange {
                method: request.method.to_owned(),
                path: request.path.to_owned(),
                request: String::from_utf8_lossy(request.body).into_owned(),
                status: response.status,
                response: String::from_utf8_lossy(response.body).into_owned(),
            });
            client.write_all(&answered).await.ok()?;
        }
    }

    async fn answer(&self, server: &mut TcpStream, request: &[u8]) -> Option<Vec<u8>> {
        if let Some(status) = self.traffic.lock().unwrap().own_statuses.pop_front() {
            return Some(format!("HTTP/1.1 {status}\r\nContent-Length: 0\r\n\r\n").into());
        }
        server.write_all(request).await.ok()?;
        read_while(server, |bytes| http::split_response(bytes).is_none()).await
    }

    pub(super) fn answer_next(&self, statuses: &[&'static str]) {
        self.traffic.lock().unwrap().own_statuses.extend(statuses);
    }

    pub(super) fn connections(&self) -> usize {
        self.traffic.lock().unwrap().connections
    }

    pub(super) fn exchanges(&self) -> Vec<Exchange> {
        self.traffic.lock().unwrap().exchanges.clone()
    }
}
