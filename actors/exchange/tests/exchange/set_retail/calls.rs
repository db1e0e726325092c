//! SOAP calls in both directions, with envelopes written by hand.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use actix_web::http::StatusCode;
use actix_web::{App, HttpRequest, HttpServer};
use data_encoding::BASE64;
use serde_json::json;

use super::catalogue::ONE_PRICE;
use super::{FORMAT, documents_of, text};
use crate::dom::{self, Node};
use crate::office::ExchangeRig;
use crate::trade;

const PASSWORD: &str = "the password of the ERP";
const GOODS: &str = "SET/WSGoodsCatalogImport";

fn envelope(name: &str, fields: &str) -> String {
    let namespaces = "xmlns:s='http://schemas.xmlsoap.org/soap/envelope/' xmlns:p='urn:erp'";
    format!("<s:Envelope {namespaces}><s:Header/><s:Body><p:{name}>{fields}</p:{name}></s:Body></s:Envelope>")
}

fn message_of(envelope: &[u8]) -> Node {
    dom::parse(envelope).child("Body").expect("a body").children[0].clone()
}

fn count_in(message: &Node, field: &str) -> usize {
    documents_of(&BASE64.decode(message.text_of(field).as_bytes()).expect("base64")).len()
}

struct Erp {
    office: ExchangeRig,
    url: String,
}

impl Erp {
    async fn new() -> Erp {
        let options = json!({ "shops": { "Main & Co": 7 } });
        let office =
            ExchangeRig::new(json!({ "format": FORMAT, "user": "erp", "password": PASSWORD, "options": options }));
        let office = office.await;
        Erp { url: format!("{}/SET-ERPIntegration", office.serve()), office }
    }

    async fn call(&self, service: &str, operation: &str, fields: &str) -> Node {
        let request = harness::http_client().post(format!("{}/{service}", self.url)).basic_auth("erp", Some(PASSWORD));
        let response = request.body(envelope(operation, fields)).send().await.expect("an answer");
        let status = response.status();
        let answer = message_of(&response.bytes().await.expect("a body"));
        assert_eq!(status, if answer.name == "Fault" { 500 } else { 200 });
        answer
    }

    async fn final_status(&self, id: &str) -> String {
        let fields = format!("<xmlGetstatus><import ti='{id}'/></xmlGetstatus>");
        for _ in 0..3000 {
            let answer = self.call("SET/FeedbackWS", "getPackageStatus", &fields).await;
            let package = answer.child("xmlGetstatus/import").expect("a package");
            match text(package, "status") {
                "3" if text(package, "status-message") != "correct" => panic!("{package:?}"),
                "2" => tokio::time::sleep(Duration::from_millis(10)).await,
                status => return status.to_owned(),
            }
        }
        panic!("package {id} is still being imported");
    }
}

fn goods(file: &str) -> String {
    format!("<goodsCatalogXML><![CDATA[{}]]></goodsCatalogXML>", BASE64.encode(file.as_bytes()))
}

#[actix::test]
async fn a_package_is_applied_once_and_has_a_status() {
    let erp = Erp::new().await;
    let newer = ONE_PRICE.replace("1.50", "2.50");
    let truncated = &ONE_PRICE[..ONE_PRICE.len() - 1];
    for (id, file, status) in [("1", ONE_PRICE, "3"), ("2", &newer, "3"), ("1", ONE_PRICE, "3"), ("3", truncated, "-1")]
    {
        let answer = erp.call(GOODS, "getGoodsCatalogWithTi", &format!("{}<TI>{id}</TI>", goods(file))).await;
        assert_eq!((answer.text_of("return"), erp.final_status(id).await.as_str()), ("true", status));
    }
    assert_eq!((erp.office.imported().len(), erp.final_status("4").await.as_str()), (2, "-1"));
    assert_eq!(erp.call(GOODS, "getGoodsCatalog", &goods(ONE_PRICE)).await.text_of("return"), "true");
    assert_eq!(erp.office.imported().len(), 3);
}

#[actix::test]
async fn bad_calls_get_a_reason_and_change_nothing() {
    let erp = Erp::new().await;
    for (service, operation, fields, reason) in [
        (GOODS, "getGoodsCatalog", "", "goodsCatalogXML is missing"),
        (GOODS, "getGoodsCatalog", "<goodsCatalogXML>&lt;goods/></goodsCatalogXML>", "base64"),
        (GOODS, "getGoodsCatalog", &goods("<goods-catalog>"), "truncated"),
        (GOODS, "getPurchasesByOperDay", "", "has no operation"),
        ("FiscalInfoExport", "getPurchasesByOperDay", "<dateOperDay>14.03.2026</dateOperDay>", "must be a date"),
        ("FiscalInfoExport", "getPurchasesByOperDay", "<dateOperDay>", "malformed"),
    ] {
        let fault = erp.call(service, operation, fields).await;
        assert_eq!(fault.text_of("faultcode"), "soap:Client");
        assert!(fault.text_of("faultstring").contains(reason), "{fault:?}");
    }
    let stranger = harness::http_client().post(format!("{}/{GOODS}", erp.url));
    assert_eq!(stranger.body(envelope("getGoodsCatalog", &goods(ONE_PRICE))).send().await.unwrap().status(), 401);
    assert!(erp.office.imported().is_empty());
}

#[actix::test]
async fn only_a_listed_address_may_call_without_a_password() {
    for (listed, (header, value), status) in [
        ("127.0.0.1", ("SOAPAction", ""), 200),
        ("::ffff:127.0.0.1", ("SOAPAction", ""), 200),
        ("192.0.2.7", ("X-Forwarded-For", "192.0.2.7"), 401),
        ("127.0.0.1", ("Origin", "null"), 401),
    ] {
        let office = ExchangeRig::new(json!({ "format": FORMAT, "allow_from": [listed] })).await;
        let client = harness::http_client();
        let url = office.serve();
        let call = client.post(format!("{url}/SET-ERPIntegration/{GOODS}")).header(header, value);
        let answer = call.body(envelope("getGoodsCatalog", &goods(ONE_PRICE))).send().await.expect("an answer");
        assert_eq!((answer.status().as_u16(), office.imported().len()), (status, usize::from(status == 200)));
        let other_format = client.get(format!("{url}/exchange/commerceml?mode=checkauth"));
        assert_eq!(other_format.send().await.expect("an answer").status(), 401);
    }
}

#[actix::test]
async fn a_pull_returns_only_what_was_asked_for() {
    let erp = Erp::new().await;
    erp.office.record(&trade::documents()).await;
    let day = |more: &str| format!("<dateOperDay>2026-03-14+03:00</dateOperDay>{more}");
    let between =
        |from: &str, to: &str| format!("<fromDate>2026-03-14{from}</fromDate><toDate>2026-03-14{to}</toDate>");
    for (operation, fields, count) in [
        ("getPurchasesByOperDay", day(""), 50),
        ("getPurchasesByOperDay", "<dateOperDay>2026-03-15</dateOperDay>".to_owned(), 0),
        ("getPurchasesByParams", day("<shopNumber>7</shopNumber>"), 16),
        ("getPurchasesByParams", day("<shopNumber>12</shopNumber><cashNumber>1</cashNumber>"), 17),
        ("getPurchasesByParams", day("<shiftNumber>1</shiftNumber><purchaseNumber>2</purchaseNumber>"), 3),
        ("getFullPurchasesByParams", day("<shopNumber>7</shopNumber>"), 16),
        ("getZReportsByParams", day("<shiftNumber>2</shiftNumber>"), 0),
        ("getWithdrawalsByPeriod", between("", ""), 6),
        ("getPurchasesByPeriod", between("T09:00:00", "T09:10:00"), 3),
        ("getPurchasesByPeriod", between("T06:00:00Z", "T06:10:00Z"), 2),
    ] {
        assert_eq!(count_in(&erp.call("FiscalInfoExport", operation, &fields).await, "return"), count, "{fields}");
    }
}

#[actix::test]
async fn a_push_is_repeated_unchanged_until_the_erp_returns_true() {
    let calls = Arc::new(Mutex::new(Vec::new()));
    let heard = calls.clone();
    let receive = move |request: HttpRequest, body: String| {
        let mut heard = heard.lock().unwrap();
        heard.push((request.path().to_owned(), body));
        std::future::ready(match heard.len() {
            1 => (envelope("Response", "<return>false</return><errorMessage>locked</errorMessage>"), StatusCode::OK),
            2 => ("<html>Please sign in</html>".to_owned(), StatusCode::OK),
            3 => (envelope("Fault", "<faultstring>disk full</faultstring>"), StatusCode::INTERNAL_SERVER_ERROR),
            _ => (envelope("Response", "<return>true</return>"), StatusCode::OK),
        })
    };
    let server = HttpServer::new(move || App::new().default_service(actix_web::web::to(receive.clone())));
    let server = server.workers(1).disable_signals().bind("127.0.0.1:0").unwrap();
    let office = ExchangeRig::new(json!({ "format": FORMAT, "to": format!("http://{}/", server.addrs()[0]) })).await;
    actix::spawn(server.run());
    office.record(&trade::documents()).await;
    for reason in ["locked", "not a SOAP envelope", "disk full"] {
        let error = format!("{:#}", office.partner.send().await.unwrap_err());
        assert!(error.contains(reason), "{error}");
    }
    office.partner.send().await.unwrap();
    office.partner.send().await.unwrap();

    let calls = calls.lock().unwrap();
    assert!(calls[..3].iter().all(|call| *call == calls[3]));
    let accepted = calls[3..].iter().map(|(path, body)| {
        let call = message_of(body.as_bytes());
        format!("{} {}", call.name, count_in(&call, &path[1..]))
    });
    let expected = [
        "processPurchasesWithTI 50",
        "processIntroductionsWithTI 3",
        "processWithdrawalsWithTI 6",
        "processZReportsWithTI 3",
    ];
    assert_eq!(accepted.collect::<Vec<_>>(), expected);
}

#[test]
fn a_list_of_addresses_that_could_be_misread_is_refused() {
    let listed = json!({ "format": FORMAT, "allow_from": ["::1"] });
    for (partners, reason) in [
        (json!({ "a": listed, "b": listed }), "both have ::1"),
        (json!({ "a": { "format": "commerceml", "allow_from": ["::1"] } }), "only for the format set-retail"),
        (json!({ "a": { "format": FORMAT, "allow_from": ["::1"], "user": "a", "password": "b" } }), "not both"),
        (json!({ "a": { "format": FORMAT, "allow_from": ["192.0.2.0/24"] } }), "IP address"),
    ] {
        let error =
            serde_json::from_value::<exchange::settings::ExchangeSettings>(partners).map(drop).expect_err(reason);
        assert!(error.to_string().contains(reason), "{error}");
    }
}
