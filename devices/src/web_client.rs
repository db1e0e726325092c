//! Asks a device or a service that speaks HTTP. No request follows a redirect. Each has a connection of its own and
//! is sent once, unless the client is made by [`ServiceClient::reusing_connections`].

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use http_body_util::{BodyExt, Full, Limited};
use hyper::client::conn::http1;
use hyper::header::{CONNECTION, CONTENT_LENGTH, CONTENT_TYPE, HOST};
use hyper_util::rt::TokioIo;
use tokio::time::{Instant, timeout_at};

use crate::port::{BytePort, Connector};
use pool::ConnectionPool;

mod pool;

/// The longest body that is sent or read: a receipt of a few thousand lines.
pub const BODY_BYTES_MAX: usize = 1 << 20;
pub const JSON: &str = "application/json; charset=utf-8";
/// The head of an answer must fit.
const BUFFER_BYTES_MAX: usize = 64 * 1024;

type HttpRequest = hyper::Request<Full<Bytes>>;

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

    fn encode(&self, request: &ServiceRequest<'_>) -> Result<HttpRequest, hyper::http::Error> {
        let mut head = hyper::Request::builder()
            .method(request.method)
            .uri(request.path)
            .header(HOST, &self.host)
            .header(CONTENT_TYPE, request.content_type)
            .header(CONTENT_LENGTH, request.body.len());
        for (name, value) in request.headers {
            head = head.header(*name, *value);
        }
        if self.pool.is_none() {
            head = head.header(CONNECTION, "close");
        }
        head.body(Full::new(Bytes::copy_from_slice(request.body)))
    }

    pub async fn send(&self, request: ServiceRequest<'_>) -> Result<ServiceResponse, NoResponse> {
        let deadline = Instant::now() + request.timeout;
        let request = self.encode(&request);
        let request =
            request.map_err(|_| NoResponse::Unreached("an id or a key has a sign that HTTP forbids".to_owned()))?;
        let Some(pool) = &self.pool else {
            return exchange(&mut self.connect(deadline).await?, request, deadline).await;
        };

        let turn = timeout_at(deadline, pool.turns.acquire()).await;
        let _turn = turn.map_err(|_| NoResponse::Unreached("too many requests are waiting for it".to_owned()))?;
        let mut port = match pool.take() {
            Some(mut idle) => {
                if let Ok(response) = exchange(&mut idle, request.clone(), deadline).await {
                    pool.keep(idle);
                    return Ok(response);
                }
                // The first try may have arrived.
                self.connect(deadline).await.map_err(|_| NoResponse::Unanswered)?
            }
            None => self.connect(deadline).await?,
        };
        let response = exchange(&mut port, request, deadline).await?;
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

/// The library gets the port for this one request, so it can neither send that again nor close the port.
async fn exchange(
    port: &mut Box<dyn BytePort>,
    request: HttpRequest,
    deadline: Instant,
) -> Result<ServiceResponse, NoResponse> {
    let exchanging = async {
        let mut builder = http1::Builder::new();
        // Some devices expect header names in their usual case.
        builder.title_case_headers(true).max_buf_size(BUFFER_BYTES_MAX).writev(false);
        let (mut sender, connection) = builder.handshake(TokioIo::new(port)).await.ok()?;
        let mut reading = pin!(async {
            let response = sender.send_request(request).await.ok()?;
            let status = response.status().as_u16();
            let body = Limited::new(response.into_body(), BODY_BYTES_MAX).collect().await.ok()?;
            Some(ServiceResponse { status, body: body.to_bytes().into() })
        });
        tokio::select! {
            biased;
            response = &mut reading => return response,
            _ = connection.without_shutdown() => {}
        }
        reading.await
    };
    timeout_at(deadline, exchanging).await.ok().flatten().ok_or(NoResponse::Unanswered)
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    /// The device sends `answer` once it has a request, and then closes the connection if `closes`.
    async fn outcome(answer: String, closes: bool) -> String {
        let connector: Connector = Arc::new(move || {
            let (ours, mut device) = crate::port::memory();
            let answer = answer.clone();
            tokio::spawn(async move {
                device.read_u8().await.unwrap();
                device.write_all(answer.as_bytes()).await.ok();
                while !closes && device.read_u8().await.is_ok() {}
            });
            Box::pin(async { Ok(Box::new(ours) as Box<dyn BytePort>) })
        });
        let timeout = Duration::from_secs(5);
        let request = ServiceRequest { method: "GET", path: "/", headers: &[], content_type: JSON, body: &[], timeout };
        match ServiceClient::new(connector, "").send(request).await {
            Ok(ServiceResponse { status, body }) => format!("{status} {}", String::from_utf8_lossy(&body)),
            Err(reason) => format!("{reason:?}"),
        }
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_whole_answer_counts_whatever_tells_its_length() {
        const OK: &str = "HTTP/1.1 200 OK\r\n";
        for (answer, closes, expected) in [
            (format!("{OK}Content-Length: 2\r\n\r\n{{}}"), false, "200 {}"),
            (format!("{OK}Content-Length: 2\r\n\r\n{{"), false, "Unanswered"),
            (format!("{OK}Content-Length: 2\r\n\r\n{{"), true, "Unanswered"),
            ("HTTP/1.1 204 No Content\r\n\r\n".to_owned(), false, "204 "),
            (format!("{OK}\r\n{{}}"), true, "200 {}"),
            (format!("HTTP/1.1 100 Continue\r\n\r\n{OK}Content-Length: 1\r\n\r\nx"), false, "200 x"),
            (format!("{OK}Transfer-Encoding: chunked\r\n\r\n1\r\n{{\r\n1;a=b\r\n}}\r\n0\r\n\r\n"), false, "200 {}"),
            (format!("{OK}Transfer-Encoding: chunked\r\n\r\n1\r\n{{\r\n"), true, "Unanswered"),
            (format!("{OK}Content-Length: -1\r\n\r\n"), false, "Unanswered"),
            (format!("{OK}\r\n{}", "x".repeat(BODY_BYTES_MAX + 1)), true, "Unanswered"),
            (format!("{OK}A: {}\r\n\r\n", "x".repeat(2 * BUFFER_BYTES_MAX)), true, "Unanswered"),
            ("SSH-2.0\r\n".to_owned(), false, "Unanswered"),
        ] {
            assert_eq!(outcome(answer.clone(), closes).await, expected, "{answer:.80}");
        }
    }
}
