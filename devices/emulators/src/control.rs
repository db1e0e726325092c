//! The control port of simulated devices, over HTTP: a page for people, and one URL per command for scripts.
//!
//! `GET /` is the page: what the device shows, its faults as buttons, and its other commands. `POST /WORD` runs a
//! command, with its arguments in the body as plain text or as a form: `slow 5s` to `/fault`. `GET /WORD` runs a
//! read-only command. Answers are JSON, `{"ok": …}` or `{"error": a message}`; only `GET /picture` is an image: the
//! latest output.
//!
//! Must never: accept connections from other machines, because anyone who reaches it can do anything with the device.

use std::error::Error;
use std::net::SocketAddr;
use std::time::Duration;

use serde_json::{Value, json};
use tokio::io::{self, AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::fault::{self, InjectedFault, NotFault};
use crate::http::{self, DeviceRequest, ParseProgress};

/// A browser sends less than a kilobyte; a request that is longer is refused.
const REQUEST_BYTES_MAX: usize = 8192;
/// From the first byte of a request to the last of its answer.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// The limit on concurrent control connections.
const CONTROLLERS_MAX: usize = 8;
/// Redirects a browser back to the page after a command.
const SEE_PAGE: &str = "303 See Other";

/// A device knows the command, but did not carry it out.
#[derive(Debug, thiserror::Error)]
pub enum ControlError {
    #[error("this device has no faults")]
    NoFaults,
    #[error(transparent)]
    UnknownFault(#[from] NotFault),
    #[error("\"{0}\" is not a number")]
    NotANumber(String),
    #[error("\"{0}\" is not a PLU")]
    NotAPlu(String),
    #[error("a PLU and a quantity are expected")]
    MissingPluOrQuantity,
    #[error(transparent)]
    BadArgument(Box<dyn Error + Send + Sync>),
    #[error(transparent)]
    Refused(Box<dyn Error + Send + Sync>),
}

/// A device that supports fault injection and inspection.
pub trait Controllable: Clone + Send + Sync + 'static {
    /// Its commands, as help text: `fault WORD, put KILOGRAMS, stable or unstable`.
    const WORDS: &'static str;
    /// The read-only commands, whose results the page shows.
    const SHOWN: &'static [&'static str] = &[];
    /// Faults that it understands, besides `none`.
    const FAULTS: &'static [&'static str] = &[];

    /// Run a command; `None` if it is unknown.
    fn run_control(&self, word: &str, rest: &str) -> Option<Result<Value, ControlError>>;

    /// Its latest printout, as SVG.
    fn picture(&self) -> Option<String> {
        None
    }
}

/// Bind the control port. Returns its address and the server future, which ends only on an error.
pub async fn listen(
    device: impl Controllable,
    address: SocketAddr,
) -> io::Result<(SocketAddr, impl Future<Output = io::Error> + Send)> {
    if !address.ip().is_loopback() {
        let text = format!("{address} is open to others, and control has no password: use 127.0.0.1");
        return Err(io::Error::new(io::ErrorKind::InvalidInput, text));
    }
    let listener = TcpListener::bind(address).await?;
    let bound = listener.local_addr()?;
    Ok((bound, accept(device, listener)))
}

async fn accept(device: impl Controllable, listener: TcpListener) -> io::Error {
    let mut controllers = JoinSet::new();
    loop {
        match listener.accept().await {
            Ok((stream, _)) => {
                while controllers.try_join_next().is_some() {}
                if controllers.len() < CONTROLLERS_MAX {
                    controllers.spawn(timeout(REQUEST_TIMEOUT, serve(device.clone(), stream)));
                }
            }
            Err(error) => return error,
        }
    }
}

/// Parse a command's argument and pass it to `set`.
pub(super) fn set<T: std::str::FromStr<Err: Error + Send + Sync + 'static>>(
    text: &str,
    set: impl FnOnce(T),
) -> Result<Value, ControlError> {
    set(text.parse::<T>().map_err(|error| ControlError::BadArgument(error.into()))?);
    Ok(Value::Null)
}

/// Set a fault that the device knows.
pub(super) fn set_fault<D: Controllable>(text: &str, set: impl FnOnce(InjectedFault)) -> Result<Value, ControlError> {
    set(InjectedFault::of(text, D::FAULTS)?);
    Ok(Value::Null)
}

/// One request and its answer; then the connection is closed.
async fn serve<D: Controllable>(device: D, mut stream: TcpStream) -> io::Result<()> {
    let mut bytes = Vec::new();
    let answer = loop {
        let room = (REQUEST_BYTES_MAX - bytes.len()) as u64;
        if (&mut stream).take(room).read_buf(&mut bytes).await? == 0 {
            return Ok(());
        }
        match http::read_request(&bytes, REQUEST_BYTES_MAX) {
            ParseProgress::Whole(request) => break answer(&device, &request),
            ParseProgress::Part if bytes.len() < REQUEST_BYTES_MAX => {}
            ParseProgress::Part | ParseProgress::Noise => {
                break refusal("400 Bad Request", "the request cannot be read");
            }
        }
    };
    stream.write_all(&answer.bytes()).await?;
    stream.shutdown().await
}

struct ControlResponse {
    status: &'static str,
    content_type: &'static str,
    body: String,
}

impl ControlResponse {
    fn json(status: &'static str, value: &Value) -> ControlResponse {
        ControlResponse { status, content_type: "application/json", body: format!("{value}\n") }
    }

    fn bytes(&self) -> Vec<u8> {
        let ControlResponse { status, content_type, body } = self;
        let location = if *status == SEE_PAGE { "Location: /\r\n" } else { "" };
        let mut bytes = Vec::new();
        http::put_response(status, content_type, location, body.as_bytes(), &mut bytes);
        bytes
    }
}

fn refusal(status: &'static str, text: &str) -> ControlResponse {
    ControlResponse::json(status, &json!({ "error": text }))
}

fn answer<D: Controllable>(device: &D, request: &DeviceRequest<'_>) -> ControlResponse {
    let word = request.path.trim_start_matches('/');
    let status = match request.method {
        "GET" if word.is_empty() => {
            return ControlResponse { status: "200 OK", content_type: "text/html; charset=utf-8", body: page(device) };
        }
        "GET" if word == "picture" => {
            return match device.picture() {
                Some(body) => ControlResponse { status: "200 OK", content_type: "image/svg+xml", body },
                None => refusal("404 Not Found", "nothing came out of it yet"),
            };
        }
        "GET" if D::SHOWN.contains(&word) => "200 OK",
        "POST" => SEE_PAGE,
        _ => return refusal("405 Method Not Allowed", "GET shows, POST tells"),
    };

    match device.run_control(word, &arguments(&String::from_utf8_lossy(request.body))) {
        Some(Ok(value)) => ControlResponse::json(status, &json!({ "ok": value })),
        Some(Err(problem)) => refusal("400 Bad Request", &problem.to_string()),
        None => refusal("404 Not Found", &format!("\"{word}\" is not a command: {} is expected", D::WORDS)),
    }
}

/// The arguments in a body, which is plain text (`slow 5s`) or a form (`fault=slow&value=5s`).
fn arguments(body: &str) -> String {
    if !body.contains('=') {
        return body.trim().to_owned();
    }
    let values = form_urlencoded::parse(body.as_bytes()).map(|(_, value)| value);
    values.collect::<Vec<_>>().join(" ")
}

fn page<D: Controllable>(device: &D) -> String {
    let faults = fault_forms(D::FAULTS);
    let words = command_forms::<D>();
    let values = current_values(device);
    let picture = if device.picture().is_some() { "<p><img src=/picture alt=\"what came out last\">\n" } else { "" };
    format!(
        "<!doctype html>\n<html lang=en><meta charset=utf-8><meta name=viewport content=\"width=device-width\">\n\
         <title>Simulated device</title>\n<style>{STYLE}</style>\n<h1>Simulated device</h1>\n<h2>faults</h2>\n\
         {faults}<h2>words</h2>\n{words}{picture}{values}<script>{SCRIPT}</script>\n</html>\n",
    )
}

fn fault_forms(faults: &[&str]) -> String {
    if faults.is_empty() {
        return String::new();
    }
    ["none"].iter().chain(faults).map(|word| fault_form(word)).collect()
}

/// Renders a form for each command that has no other place on the page.
fn command_forms<D: Controllable>() -> String {
    let mut html = String::new();
    for usage in D::WORDS.split(", ").flat_map(|words| words.split(" or ")) {
        let has_buttons = !D::FAULTS.is_empty() && usage.starts_with("fault ");
        if !has_buttons && !D::SHOWN.contains(&usage) {
            html.push_str(&command_form(usage));
        }
    }
    html
}

/// Renders the result of each read-only command.
fn current_values<D: Controllable>(device: &D) -> String {
    let mut html = String::new();
    for word in D::SHOWN {
        let value = device.run_control(word, "").and_then(Result::ok).unwrap_or_default();
        html.push_str(&format!("<h2>{word}</h2>\n<pre id={word}>{}</pre>\n", escaped(&format!("{value:#}"))));
    }
    html
}

const STYLE: &str = "body{font:16px sans-serif;margin:1em;max-width:60em}form{display:inline-block;margin:.2em}\
                     pre{background:#f4f4f4;padding:.5em;overflow:auto;max-height:30em}";
/// Refreshes the displayed values every second without disturbing the forms.
const SCRIPT: &str = "setInterval(()=>document.querySelectorAll('pre').forEach(async shown=>{\
                      const answer=await(await fetch('/'+shown.id)).json();\
                      shown.textContent=JSON.stringify(answer.ok,null,2)}),1000)";

/// The button for a fault, with a field for its argument.
fn fault_form(word: &str) -> String {
    let value = match word {
        "slow" => " <input name=value aria-label=time value=5s size=5>",
        "loses" => " <input name=value aria-label=count value=7 size=5>",
        "refuse" => " <input name=value aria-label=code value=05 size=5>",
        _ => "",
    };
    let title = fault::with_value(word);
    let button = format!("<button name=fault value={word} title=\"{title}\">{word}</button>");
    format!("<form method=post action=/fault>{button}{value}</form>\n")
}

/// The button for a command, with a field for each argument.
fn command_form(word: &str) -> String {
    let (word, values) = word.split_once(' ').unwrap_or((word, ""));
    let value = |what| format!(" <input name=value aria-label={what} placeholder={what} size=10>");
    let values = values.split_whitespace().map(value).collect::<String>();
    format!("<form method=post action=/{word}><button>{word}</button>{values}</form>\n")
}

pub(crate) fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;")
}
