//! The exchange with a site over HTTP, step by step as 1C drives it.

use std::io::{Cursor, Write};

use messages::v1::exchange::ImportRecord;
use reqwest::{Method, RequestBuilder};
use serde_json::json;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use super::{offer, product, read_back};
use crate::office::ExchangeRig;
use crate::trade::{self, Sums};

struct Session {
    office: ExchangeRig,
    url: String,
    cookie: String,
}

impl Session {
    async fn begin(kind: &str) -> Session {
        let settings = json!({"format": "commerceml", "user": "1c", "password": "long enough", "file_mb_max": 1});
        let office = ExchangeRig::new(settings).await;
        let url = format!("{}/exchange/commerceml?type={kind}", office.serve());
        let mut session = Session { office, url, cookie: String::new() };
        let answer = text(session.request(Method::GET, "checkauth").basic_auth("1c", Some("long enough"))).await;
        let ["success", name, value] = answer.lines().collect::<Vec<_>>()[..] else { panic!("{answer}") };
        session.cookie = format!("{name}={value}");
        session
    }

    fn request(&self, method: Method, mode: &str) -> RequestBuilder {
        let client = harness::http_client_builder().no_proxy().build().expect("a client");
        client.request(method, format!("{}&mode={mode}", self.url)).header("Cookie", &self.cookie)
    }

    async fn get(&self, mode: &str) -> String {
        text(self.request(Method::GET, mode)).await
    }

    async fn post(&self, name: &str, chunk: &[u8]) -> String {
        text(self.request(Method::POST, &format!("file&filename={name}")).body(chunk.to_vec())).await
    }

    /// In chunks that also end in the middle of a letter.
    async fn upload(&self, name: &str, file: impl AsRef<[u8]>) {
        for chunk in file.as_ref().chunks(301) {
            assert_eq!(self.post(name, chunk).await, "success");
        }
    }

    async fn import(&self, name: &str) -> String {
        for _ in 0..60 {
            let answer = self.get(&format!("import&filename={name}")).await;
            if !answer.starts_with("progress\n") {
                return answer;
            }
        }
        panic!("the import of {name} does not end");
    }

    fn prices(&self) -> Vec<String> {
        let price = |record| if let ImportRecord::Item(item) = record { Some(item.price?.to_string()) } else { None };
        self.office.imported().into_iter().filter_map(price).collect()
    }
}

async fn text(request: RequestBuilder) -> String {
    request.send().await.expect("an answer").text().await.expect("a body")
}

fn priced(amount: &str) -> String {
    offer("7", &[("Розничная", amount)])
}

fn zipped(files: &[(&str, String)]) -> Vec<u8> {
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        archive.start_file(*name, SimpleFileOptions::default()).expect("an entry");
        archive.write_all(content.as_bytes()).expect("written");
    }
    archive.finish().expect("an archive").into_inner()
}

#[actix::test]
async fn files_come_in_chunks_and_each_upload_is_applied_once() {
    let session = Session::begin("catalog").await;
    session.upload("offers.xml", "<left by a broken session").await;
    for price in ["1", "2", "1"] {
        assert_eq!(session.get("init").await, "zip=yes\nfile_limit=1000000");
        session.upload("import_files/aa/shirt.jpg", "picture").await;
        session.upload("/tmp/offers.xml", priced(price)).await;
        for _ in 0..2 {
            assert!(session.import("offers.xml").await.starts_with("success\n"));
        }
        assert_eq!(session.get("complete").await, "success");
    }
    assert_eq!(session.prices(), ["1.00", "2.00", "1.00"]);
}

#[actix::test]
async fn the_files_of_an_archive_are_imported_by_name_with_progress() {
    let session = Session::begin("catalog").await;
    let files =
        [("offers0_1.xml", priced("5")), ("import_files/a.jpg", "-".into()), ("import0_1.xml", product("7", ""))];
    session.upload("v8_1A2B_3.zip", zipped(&files)).await;
    let busy = session.office.port.gate.lock().await;
    assert_eq!(session.get("import&filename=import0_1.xml").await, "progress\nimporting import0_1.xml");
    drop(busy);
    assert!(session.import("import0_1.xml").await.starts_with("success\n"));
    assert_eq!((session.office.imported().len(), session.prices().len()), (1, 0));
    assert!(session.import("offers0_1.xml").await.starts_with("success\n"));
    assert_eq!(session.prices(), ["5.00"]);
}

#[actix::test]
async fn what_is_cut_missing_or_too_large_fails_and_changes_nothing() {
    let mut session = Session::begin("catalog").await;
    for (name, file, reason) in [
        ("offers.xml", priced("5").replace("</КоммерческаяИнформация>", "").into_bytes(), "truncated"),
        ("other.xml", priced("5").into_bytes(), "not uploaded"),
        ("a.zip", zipped(&[("offers.xml", priced("5"))])[..200].to_vec(), "cannot be unpacked"),
        ("a.zip", zipped(&[("offers.xml", priced("5") + &" ".repeat(1 << 20))]), "file_mb_max"),
    ] {
        session.get("init").await;
        session.upload(name, file).await;
        let answer = session.import("offers.xml").await;
        assert!(answer.starts_with("failure\n") && answer.contains(reason), "{answer}");
    }
    session.post("a.xml", &vec![b' '; 600_000]).await;
    assert!(session.post("b.xml", &vec![b' '; 600_000]).await.starts_with("failure\nlimit reached"));
    assert!(session.get("dance").await.starts_with("failure\n"));
    assert_eq!(session.office.imported(), []);

    session.cookie.push('0');
    let wrong_password = session.request(Method::GET, "checkauth").basic_auth("1c", Some("wrong"));
    for request in [session.request(Method::GET, "init"), wrong_password] {
        let answer = request.send().await.unwrap();
        assert_eq!(answer.status(), 401);
        assert!(answer.text().await.unwrap().starts_with("failure\n"));
    }
}

#[actix::test]
async fn sales_are_offered_until_they_are_confirmed() {
    let session = Session::begin("sale").await;
    assert!(session.get("init").await.starts_with("zip=no\n"));
    assert_eq!(read_back(session.get("query").await.as_bytes()), []);
    session.office.record(&trade::documents()).await;
    assert_eq!(session.get("success").await, "success", "confirms the empty answer, not what came since");

    let sales = session.get("query").await;
    assert_eq!(read_back(sales.as_bytes()), trade::receipts().iter().map(Sums::of).collect::<Vec<_>>());
    assert_eq!(session.get("query").await, sales);
    assert_eq!(session.get("success").await, "success");
    session.upload("orders.xml", "<orders/>").await;
    assert_eq!(read_back(session.get("query").await.as_bytes()), []);
}
