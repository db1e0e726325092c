//! The simulated terminal, asked by a client that others wrote: what it says must be ZVT to them too.

use futures_util::StreamExt;
use tokio::io::AsyncWriteExt;
use zvt::packets::{self, CompletionData, StatusInformation};
use zvt::sequences::{AuthorizationResponse, EndOfDay, EndOfDayResponse, Registration, Sequence, read_packet_async};
use zvt::{ZvtParser, ZvtSerializer};

use super::*;

const ROUBLE: usize = 643;
const ACKNOWLEDGED: [u8; 3] = [0x80, 0, 0];

#[tokio::test]
async fn a_foreign_client_reads_payments_and_the_close_of_the_day() {
    let terminal = TerminalHandle::new(TerminalSettings::default());
    let mut line = (terminal.connector())().await.expect("a line");

    let registration = packets::Registration { password: 0, config_byte: 0x8A, currency: Some(ROUBLE), tlv: None };
    let answers: Vec<_> = Registration::into_stream(&registration, &mut line).collect().await;
    let [Ok(zvt::sequences::RegistrationResponse::CompletionData(CompletionData { currency, .. }))] = &answers[..]
    else {
        panic!("{answers:?}");
    };
    assert_eq!(*currency, Some(ROUBLE));

    for (receipt, amount) in [(1, 1_250), (2, 8_990)] {
        let StatusInformation { result_code, amount: charged, receipt_no, currency, .. } = pay(&mut line, amount).await;
        assert_eq!((result_code, charged, receipt_no, currency), (Some(0), Some(amount), Some(receipt), Some(ROUBLE)));
    }

    let closing = packets::EndOfDay { password: 0 };
    let answers: Vec<_> = EndOfDay::into_stream(&closing, &mut line).collect().await;
    let sums = answers.iter().find_map(|answer| match answer {
        Ok(EndOfDayResponse::StatusInformation(StatusInformation { amount, .. })) => *amount,
        _ => None,
    });
    assert_eq!(sums, Some(10_240), "{answers:?}");
}

/// The client has no plain payment, so its command is written by hand; every answer is read by the client.
async fn pay(mut line: &mut Box<dyn port::BytePort>, amount: usize) -> StatusInformation {
    let mut command = vec![0x06, 0x01, 0x0A, 0x04];
    command.extend((0..6).rev().map(|at| {
        let two = amount / 100_usize.pow(at) % 100;
        u8::try_from(two / 10 * 16 + two % 10).expect("two digits")
    }));
    command.extend([0x49, 0x06, 0x43]);
    line.write_all(&command).await.expect("it is sent");
    let line = &mut line;
    let mut line = std::pin::Pin::new(line);
    assert_eq!(read_packet_async(&mut line).await.expect("an answer"), ACKNOWLEDGED);
    let mut charged = None;
    loop {
        let packet = read_packet_async(&mut line).await.expect("a packet");
        let packet = AuthorizationResponse::zvt_parse(&packet).expect("it is known to the client");
        line.write_all(&packets::Ack {}.zvt_serialize()).await.expect("it is sent");
        match packet {
            AuthorizationResponse::StatusInformation(status) => charged = Some(status),
            AuthorizationResponse::CompletionData(_) => return charged.expect("a result before the end"),
            AuthorizationResponse::Abort(abort) => panic!("{abort:?}"),
            _ => {}
        }
    }
}
