//! Asks a device or a service that speaks HTTP. No request follows a redirect. Each has a connection of its own and
//! is sent once, unless the client is made by [`ServiceClient::reusing_connections`].

use std::fmt::Write as _;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::AsyncReadExt;
use tokio::time::{Instant, timeout_at};

use crate::http::{self, ParseProgress};
use crate::port::{self, BytePort, Connector};
use pool::ConnectionPool;

mod pool;

/// The longest body that is sent or read: a receipt of a few thousand lines.
pub const BODY_BYTES_MAX: usize = 1 << 20;
pub const JSON: &str = "application/json; charset=utf-8";
/// One read is enough for the usual answer.
const READ_BYTES: usize = 4096;

#[derive(Clone)]
pub struct ServiceClient {
    connector: Connector,
    host: String,
    pool: Option<Arc<ConnectionPool>>,
}

/// It has no `Debug`, because its headers hold keys.
pub struct ServiceRequest<'a> {
    pub method: &'a str,
    /// It includes the query. Whatever comes from outside must be percent-encoded.
    pub path: &'a str,
    pub headers: &'a [(&'a str, &'a str)],
    pub content_type: &'a str,
    pub body: &'a [u8],
    /// It covers connecting, sending and the whole answer.
    pub timeout: Duration,
}

pub struct ServiceResponse {
    pub status: u16,
    pub body: Vec<u8>,
}

/// Why there is no answer.
#[derive(Debug)]
pub enum NoResponse {
    /// The server certainly received nothing.
    Unreached(String),
    /// The request may have been received and carried out.
    Unanswered,
}

impl ServiceClient {
    pub fn new(connector: Connector, host: &str) -> ServiceClient {
        let host = if host.is_empty() { "device" } else { host };
        ServiceClient { connector, host: host.to_owned(), pool: None }
    }

    /// It is only for requests that do no harm when they are made twice: a server may close an idle connection just as
    /// a request goes out, which is then sent again. Any runtime may use the client.
    pub fn reusing_connections(connector: Connector, host: &str) -> ServiceClient {
        ServiceClient { pool: Some(Arc::new(ConnectionPool::new())), ..ServiceClient::new(connector, host) }
    }

    /// Returns `None` if a text would break out of its line.
    fn head(&self, request: &ServiceRequest<'_>) -> Option<String> {
        let ServiceRequest { method, path, headers, content_type, body, .. } = request;
        let host = &self.host;
        let is_path = path.bytes().all(|byte| byte.is_ascii_graphic());
        if !is_path
            || headers.iter().map(|(_, value)| *value).chain([host.as_str()]).any(|it| it.contains(char::is_control))
        {
            return None;
        }
        let length = body.len();
        let mut head = format!(
            "{method} {path} HTTP/1.1\r\nHost: {host}\r\nContent-Type: {content_type}\r\nContent-Length: {length}\r\n"
        );
        for (name, value) in *headers {
            write!(head, "{name}: {value}\r\n").ok()?;
        }
        Some(head + if self.pool.is_some() { "\r\n" } else { "Connection: close\r\n\r\n" })
    }

    pub async fn send(&self, request: ServiceRequest<'_>) -> Result<ServiceResponse, NoResponse> {
        let head = self.head(&request);
        let head =
            head.ok_or_else(|| NoResponse::Unreached("an id or a key has a sign that HTTP forbids".to_owned()))?;
        let deadline = Instant::now() + request.timeout;
        let bytes = [head.as_bytes(), request.body].concat();
        let Some(pool) = &self.pool else {
            return exchange(&mut self.connect(deadline).await?, &bytes, deadline).await;
        };

        let turn = timeout_at(deadline, pool.turns.acquire()).await;
        let _turn = turn.map_err(|_| NoResponse::Unreached("too many requests are waiting for it".to_owned()))?;
        let mut port = match pool.take() {
            Some(mut idle) => {
                if let Ok(response) = exchange(&mut idle, &bytes, deadline).await {
                    pool.keep(idle);
                    return Ok(response);
                }
                // The first try may have arrived.
                self.connect(deadline).await.map_err(|_| NoResponse::Unanswered)?
            }
            None => self.connect(deadline).await?,
        };
        let response = exchange(&mut port, &bytes, deadline).await?;
        pool.keep(port);
        Ok(response)
    }

    async fn connect(&self, deadline: Instant) -> Result<Box<dyn BytePort>, NoResponse> {
        match timeout_at(deadline, (self.connector)()).await {
            Ok(opened) => opened.map_err(|error| NoResponse::Unreached(error.to_string())),
            Err(_) => Err(NoResponse::Unreached("it does not accept a connection".to_owned())),
        }
    }
}

async fn exchange(
    port: &mut Box<dyn BytePort>,
    request: &[u8],
    deadline: Instant,
) -> Result<ServiceResponse, NoResponse> {
    let sent = timeout_at(deadline, port::send(port, request)).await;
    if !matches!(sent, Ok(Ok(()))) {
        return Err(NoResponse::Unanswered);
    }

    let mut bytes = Vec::new();
    let mut chunk = [0; READ_BYTES];
    loop {
        let count = match timeout_at(deadline, port.read(&mut chunk)).await {
            Ok(Ok(count)) => count,
            _ => return Err(NoResponse::Unanswered),
        };
        bytes.extend_from_slice(&chunk[..count]);
        match http::read_response(&bytes, count == 0, BODY_BYTES_MAX) {
            ParseProgress::Whole(response) => {
                return Ok(ServiceResponse { status: response.status, body: response.body.into_owned() });
            }
            ParseProgress::Part if count > 0 => {}
            _ => return Err(NoResponse::Unanswered),
        }
    }
}
