//! SOAP 1.1 messages in the wrapped document/literal style. A file travels in one base64 field, and is streamed.

use std::io::{self, Read, Write};

use actix_web::HttpResponse;
use anyhow::{Context, ensure};
use data_encoding::BASE64;

use crate::xml::{Element, XmlReader, XmlWriter};

pub mod wsdl;

pub const CONTENT_TYPE: &str = "text/xml; charset=utf-8";
const FIELDS_MAX: usize = 16;
/// A multiple of 3, so that only the last piece is padded.
const PIECE_BYTES: u64 = 48 << 10;

/// Reads the call, answer or fault in an envelope. The field `file_field` is decoded into `file` and left empty.
pub fn read(input: impl Read, file_field: &str, file: &mut dyn Write) -> anyhow::Result<Element> {
    let mut reader = XmlReader::new(input)?;
    let mut message: Option<Element> = None;
    while let Some(start) = reader.next_start()? {
        match (reader.path().len(), &mut message) {
            (1, _) => ensure!(start.name == "Envelope", "not a SOAP envelope"),
            (2, _) if start.name == "Body" => {}
            (3, None) => message = Some(start),
            (4, Some(message)) => {
                ensure!(message.children.len() < FIELDS_MAX, "the message has more than {FIELDS_MAX} fields");
                if start.name == file_field {
                    decode(&mut reader, file).with_context(|| format!("{file_field} cannot be read as base64"))?;
                    message.children.push(start);
                } else {
                    message.children.push(reader.complete(start)?);
                }
            }
            _ => reader.skip()?,
        }
    }
    message.context("the SOAP body is empty")
}

fn decode(reader: &mut XmlReader, file: &mut dyn Write) -> anyhow::Result<()> {
    let mut pending = Vec::new();
    reader.stream_text(|piece| {
        pending.extend(piece.iter().filter(|byte| !byte.is_ascii_whitespace()));
        let whole = pending.drain(..pending.len() / 4 * 4);
        file.write_all(&BASE64.decode(whole.as_slice()).map_err(|error| io::Error::other(error.kind.to_string()))?)
    })?;
    ensure!(pending.is_empty(), "it is cut short");
    Ok(())
}

/// Starts a call or an answer; its fields follow.
pub fn message(namespace: &str, name: &str) -> XmlWriter {
    let mut xml = envelope();
    xml.open(format!("m:{name}")).attribute("xmlns:m", namespace);
    xml
}

/// Adds `file` as a base64 field, and drains `xml` to `out` on the way.
pub fn attach(xml: &mut XmlWriter, field: &'static str, mut file: impl Read, out: &mut dyn Write) -> io::Result<()> {
    xml.open(field).text("").drain_to(out)?;
    let mut piece = Vec::new();
    while file.by_ref().take(PIECE_BYTES).read_to_end(&mut piece)? > 0 {
        out.write_all(BASE64.encode(&piece).as_bytes())?;
        piece.clear();
    }
    xml.close();
    Ok(())
}

pub fn response(xml: &mut XmlWriter) -> HttpResponse {
    HttpResponse::Ok().content_type(CONTENT_TYPE).body(xml.finish())
}

/// Why a call failed.
#[derive(Debug)]
pub enum SoapFault {
    /// Repeating the call will not help.
    Client(anyhow::Error),
    Server(anyhow::Error),
}

impl<E: Into<anyhow::Error>> From<E> for SoapFault {
    fn from(error: E) -> SoapFault {
        SoapFault::Server(error.into())
    }
}

impl SoapFault {
    pub fn into_response(self) -> HttpResponse {
        let (code, error) = match self {
            SoapFault::Client(error) => ("soap:Client", error),
            SoapFault::Server(error) => ("soap:Server", error),
        };
        let mut xml = envelope();
        xml.open("soap:Fault").leaf("faultcode", code).leaf("faultstring", format!("{error:#}"));
        // SOAP 1.1 prescribes this status for every fault.
        HttpResponse::InternalServerError().content_type(CONTENT_TYPE).body(xml.finish())
    }
}

fn envelope() -> XmlWriter {
    let mut xml = XmlWriter::new();
    xml.open("soap:Envelope").attribute("xmlns:soap", "http://schemas.xmlsoap.org/soap/envelope/").open("soap:Body");
    xml
}
