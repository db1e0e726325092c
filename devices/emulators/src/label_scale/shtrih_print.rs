//! Simulator of a Shtrih-Print label scale, firmware 4.5, 15 kg.
//!
//! Articles and texts are kept as they came. Clearing takes a while, during which only the query for the mode is
//! answered. A host that uses synchronised commands locks the scale until it acknowledges the answer.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::time::Instant;

use devices::label_scale::shtrih_print::codec::{self, ShtrihPrintFrame};
use devices::label_scale::shtrih_print::record::{self, ARTICLE_BYTES, TEXT_LINE_BYTES};
use devices::label_scale::shtrih_print::{FORMAT_AMOUNT, FORMAT_SUM, SET_BARCODE_FORMAT};
use devices::label_scale::{BarcodeValue, ItemUnit, ScaleItem, ScaleTransport};

use crate::label_scale::{EmulatedScaleState, HostConnection, ScaleFrontEnd};
use commands::execute;

mod commands;

const TEXTS_MAX: u16 = 1000;
const TEXT_LINES: u8 = 8;
/// Wrong passwords after which the scale accepts none until it is switched off.
const WRONG_PASSWORDS_MAX: u8 = 5;

#[derive(Debug)]
pub(crate) struct EmulatedShtrihPrint {
    articles: BTreeMap<u16, [u8; ARTICLE_BYTES]>,
    texts: BTreeMap<(u16, u8), [u8; TEXT_LINE_BYTES]>,
    password: [u8; 4],
    wrong_passwords: u8,
    /// Barcode prefixes for weighed goods, piece goods and totals.
    prefixes: [u8; 3],
    /// Raw settings, keyed by the command that writes them.
    settings: BTreeMap<u8, u8>,
    /// Until when the memory is being cleared.
    clearing: Option<Instant>,
    held: Option<UnacknowledgedReply>,
}

/// An answer that its host has not acknowledged.
#[derive(Debug)]
struct UnacknowledgedReply {
    host: Option<SocketAddr>,
    answer: Vec<u8>,
}

impl Default for EmulatedShtrihPrint {
    fn default() -> EmulatedShtrihPrint {
        EmulatedShtrihPrint {
            articles: BTreeMap::new(),
            texts: BTreeMap::new(),
            password: *b"0030",
            wrong_passwords: 0,
            prefixes: [20, 21, 22],
            settings: BTreeMap::new(),
            clearing: None,
            held: None,
        }
    }
}

impl ScaleFrontEnd for EmulatedShtrihPrint {
    fn item(&self, plu: u32) -> Option<ScaleItem> {
        let record = self.articles.get(&u16::try_from(plu).ok()?)?;
        let (mut item, text_number) = record::article(plu, record)?;
        let lines = (1..=TEXT_LINES).filter_map(|line| self.texts.get(&(text_number, line)));
        item.text = if text_number == 0 { String::new() } else { record::text_of(lines.map(|line| &line[..])) };
        item.barcode_prefix = self.prefixes[usize::from(item.unit == ItemUnit::Piece)];
        Some(item)
    }

    /// From the format that was set; without one, amounts, which is the factory setting.
    fn barcode_value(&self, _: &ScaleItem, _: &EmulatedScaleState) -> Option<BarcodeValue> {
        match self.settings.get(&SET_BARCODE_FORMAT) {
            None | Some(&FORMAT_AMOUNT) => Some(BarcodeValue::Amount),
            Some(&FORMAT_SUM) => Some(BarcodeValue::Sum),
            Some(_) => None,
        }
    }

    fn plus(&self) -> Vec<u32> {
        self.articles.keys().map(|plu| u32::from(*plu)).collect()
    }

    fn receive(&mut self, host: &mut HostConnection, model: &mut EmulatedScaleState, bytes: &[u8], out: &mut Vec<u8>) {
        if host.transport == ScaleTransport::Datagram {
            return self.receive_datagram(model, host.peer, bytes, out);
        }
        for frame in host.frames(codec::decoder(host.transport), bytes) {
            match (frame, host.transport) {
                (ShtrihPrintFrame::Body(body), ScaleTransport::Serial) => {
                    out.push(codec::ACK);
                    let answer = execute(self, model, &body);
                    codec::encode(ScaleTransport::Serial, &answer, out);
                    host.unacknowledged = Some(answer);
                }
                (ShtrihPrintFrame::Enq, ScaleTransport::Serial) => match &host.unacknowledged {
                    None => out.push(codec::NAK),
                    Some(answer) => {
                        out.push(codec::ACK);
                        codec::encode(ScaleTransport::Serial, answer, out);
                    }
                },
                (ShtrihPrintFrame::Ack, ScaleTransport::Serial) => host.unacknowledged = None,
                (ShtrihPrintFrame::Garbage, ScaleTransport::Serial) => out.push(codec::NAK),
                (ShtrihPrintFrame::Body(body), transport) => {
                    codec::encode(transport, &execute(self, model, &body), out)
                }
                _ => {}
            }
        }
    }
}

impl EmulatedShtrihPrint {
    /// Handle a datagram, which may lock the scale to its sender.
    fn receive_datagram(
        &mut self,
        model: &mut EmulatedScaleState,
        host: Option<SocketAddr>,
        bytes: &[u8],
        out: &mut Vec<u8>,
    ) {
        if let Some(held) = &self.held
            && held.host != host
        {
            put_busy(held.host, out);
            return;
        }
        match (bytes, &self.held) {
            ([codec::ENQ], None) => out.push(codec::ACK),
            ([codec::ENQ | codec::NAK], Some(held)) => codec::put_datagram(codec::HELD, &held.answer, out),
            ([codec::ACK], _) => self.held = None,
            (_, Some(_)) => out.push(codec::NAK),
            (_, None) => {
                if let Some(body) = codec::body_of(codec::HELD, bytes) {
                    let answer = execute(self, model, body);
                    codec::put_datagram(codec::HELD, &answer, out);
                    self.held = Some(UnacknowledgedReply { host, answer });
                } else if let Some(body) = codec::body_of(codec::STX, bytes) {
                    codec::put_datagram(codec::STX, &execute(self, model, body), out);
                } else {
                    out.push(codec::NAK);
                }
            }
        }
    }

    fn is_clearing(&mut self, model: &mut EmulatedScaleState) -> bool {
        let Some(until) = self.clearing else { return false };
        if model.instant < until {
            return true;
        }
        self.clearing = None;
        self.articles.clear();
        self.texts.clear();
        model.totals.clear();
        false
    }
}

fn put_busy(host: Option<SocketAddr>, out: &mut Vec<u8>) {
    let ([a, b, c, d], port) = match host.map(|host| (host.ip(), host.port())) {
        Some((IpAddr::V4(ip), port)) => (ip.octets(), port),
        _ => ([0; 4], 0),
    };
    out.extend([codec::BUSY, b, a, d, c]);
    out.extend(port.to_le_bytes());
}
