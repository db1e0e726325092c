//! Partners that we call over HTTP and HTTPS, and that answer badly or not at all.

use std::sync::Arc;

use exchange::journal::ExchangeState;
use rustls::pki_types::PrivateKeyDer;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

use crate::imports::{price_list, prices};
use crate::office::{ExchangeRig, keys, keys_of};
use crate::trade;

async fn calling(direction: &str, scheme: &str, mut settings: Value) -> (ExchangeRig, TcpListener) {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    settings[direction] = json!(format!("{scheme}://{}/erp?key=hidden", listener.local_addr().expect("an address")));
    settings["format"] = json!("json");
    let office = ExchangeRig::new(settings).await;
    office.record(&trade::documents()).await;
    (office, listener)
}

fn response(status: &str, body: &str) -> String {
    format!("HTTP/1.1 {status}\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

/// Returns the head and the body of the request.
async fn reply(stream: impl AsyncRead + AsyncWrite + Unpin, answer: &str) -> (String, Vec<u8>) {
    let mut stream = BufReader::new(stream);
    let mut head = String::new();
    while stream.read_line(&mut head).await.expect("a request") > 2 {}
    let length = head.lines().find_map(|line| line.strip_prefix("Content-Length: ")?.parse().ok());
    let mut body = vec![0; length.unwrap_or(0)];
    stream.read_exact(&mut body).await.expect("a body");
    // The client hangs up on an answer that is too long.
    stream.write_all(answer.as_bytes()).await.and(stream.shutdown().await).ok();
    (head, body)
}

async fn serve_once(listener: &TcpListener, answer: &str) -> (String, Vec<u8>) {
    reply(listener.accept().await.expect("a call").0, answer).await
}

#[actix::test]
async fn after_a_lost_or_negative_answer_the_same_bytes_come_with_the_same_key() {
    let (office, listener) = calling("to", "http", json!({"remote_token": "t0ken"})).await;
    let mut requests = Vec::new();
    for answer in
        [String::new(), response("503 Busy", "try\0later"), response("302 Found", ""), response("200 OK", "ok")]
    {
        let restarted = office.reopen().await;
        let (sent, request) = tokio::join!(restarted.partner.send(), serve_once(&listener, &answer));
        assert_eq!(sent.is_ok(), answer.contains("200"), "{sent:?}");
        assert!(!format!("{sent:?}").contains("hidden"));
        requests.push(request);
    }
    requests.dedup();
    let ([(head, body)], [entry]) = (&requests[..], &office.partner.journal(None, 9).await.expect("a journal")[..])
    else {
        panic!("the attempts differ");
    };
    assert!(head.starts_with("POST /erp?key=hidden ") && head.contains("Authorization: Bearer t0ken"), "{head}");
    assert!(head.contains(&format!("Idempotency-Key: {}", entry.digest)), "{head}");
    assert_eq!((entry.state, entry.attempts, entry.answer.as_str()), (ExchangeState::Done, 4, "HTTP 200 ok"));
    assert_eq!(keys(body), keys_of(&trade::documents()));
    drop(listener);
    office.partner.send().await.expect("nothing is left to send");
}

#[actix::test]
async fn a_batch_that_is_refused_for_good_can_be_skipped() {
    let (office, listener) = calling("to", "http", json!({})).await;
    let refusal = response("400 Bad", "unknown item");
    tokio::join!(office.partner.send(), serve_once(&listener, &refusal)).0.expect_err("refused");
    office.partner.skip(1, "anna").await.expect("skipped");
    office.partner.skip(1, "anna").await.expect_err("it no longer waits");
    drop(listener);
    office.partner.send().await.expect("the queue is free");
    let entry = office.partner.entry(1).await.expect("a journal").expect("the entry");
    assert!(
        entry.state == ExchangeState::Failed && entry.answer.contains("anna") && entry.answer.contains("unknown item")
    );
}

#[actix::test]
async fn a_partner_that_never_answers_is_given_up_and_loses_nothing() {
    let (to, _silent) = calling("to", "http", json!({"timeout_s": 1})).await;
    let (from, _silent) = calling("from", "http", json!({"timeout_s": 1})).await;
    for result in <[_; 2]>::from(tokio::join!(to.partner.send(), from.partner.receive())) {
        assert!(format!("{:#}", result.expect_err("given up")).ends_with("no answer within 1 s"));
    }
    assert_eq!(to.partner.status().await.expect("status").waiting, 1);
}

#[actix::test]
async fn a_download_is_imported_when_it_is_whole_and_has_changed() {
    let (office, listener) = calling("from", "http", json!({"file_mb_max": 1})).await;
    let ok = |price, padding| response("200 OK", &(price_list(price) + &" ".repeat(padding)));
    let good = [ok("1.00", 0), ok("1.00", 0), response("204 No Content", ""), ok("2.00", 0), ok("1.00", 0)];
    let bad = [ok("3.00", 9).trim_end().to_owned(), ok("4.00", 1 << 20), response("500 Error", &price_list("5.00"))];
    for answer in good.iter().chain(&bad) {
        let (received, _) = tokio::join!(office.partner.receive(), serve_once(&listener, answer));
        assert_eq!(received.is_ok(), good.contains(answer), "{received:?}");
    }
    assert_eq!(prices(&office), ["1.00", "2.00", "1.00"]);
    assert_eq!(office.partner.journal(None, 9).await.expect("a journal").len(), 3);
}

#[actix::test]
async fn https_delivers_only_to_a_trusted_server() {
    let make = || rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a certificate");
    let trusted = make();
    let ca_file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&ca_file, trusted.cert.pem()).expect("written");
    for settings in [json!({"ca_file": ca_file.path()}), json!({"certificate": trusted.cert.pem()})] {
        let (office, listener) = calling("to", "https", settings).await;
        for (own, is_trusted) in [(&make(), false), (&trusted, true)] {
            let key = PrivateKeyDer::Pkcs8(own.signing_key.serialize_der().into());
            let config = rustls::ServerConfig::builder_with_provider(link::transport::tls::crypto_provider());
            let config = config.with_safe_default_protocol_versions().expect("TLS").with_no_client_auth();
            let tls =
                TlsAcceptor::from(Arc::new(config.with_single_cert(vec![own.cert.der().clone()], key).expect("a key")));
            let server = async {
                let stream = tls.accept(listener.accept().await.expect("a call").0).await.ok()?;
                Some(reply(stream, &response("200 OK", "")).await)
            };
            let (sent, request) = tokio::join!(office.partner.send(), server);
            assert_eq!((sent.is_ok(), request.is_some()), (is_trusted, is_trusted), "{sent:?}");
        }
    }
}
