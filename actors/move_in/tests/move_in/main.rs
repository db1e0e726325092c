//! Moving in: the proof on its pure core, and whole moves through the pages of a head office.

mod files;
mod moving;
mod newer_files;
mod proof;

use std::io::Write;

use reqwest::{Method, StatusCode};
use sandbox::office::{Office, until_ok};
use serde_json::{Value, json};

const PAGE: &str = "/move-in";

/// It is a business in New York with two stores, whose tills add 10 % to all but food.
struct MovingShop {
    office: Office,
}

impl MovingShop {
    async fn open() -> MovingShop {
        let shop = MovingShop { office: Office::open().await };
        let business = json!({ "name": "Finch", "country": "US", "currency": "USD", "zone": "America/New_York",
            "language": "en", "product": "store" });
        shop.put("business", business).await;
        for (code, name) in [("S1", "Main St"), ("S2", "Harbour")] {
            shop.put(&format!("stores/{code}"), json!({ "code": code, "name": name })).await;
        }
        let classes = json!([{ "id": "taxed", "name": "Taxed", "taxes": [{ "name": "Sales tax", "rate": "10" }] },
            { "id": "food", "name": "Food", "taxes": [] }]);
        shop.put("till-settings/tax", json!({ "price_vat": "added", "classes": classes })).await;
        until_ok("the stores are known", async || match shop.office.node.site().directory().stores.len() {
            2 => Ok(()),
            count => Err(count.to_string()),
        })
        .await;
        shop
    }

    async fn put(&self, path: &str, body: Value) {
        let (status, answer) = self.office.json(Method::PUT, &format!("/api/v1/{path}"), body).await;
        assert!(status.is_success(), "{path}: {answer}");
    }

    /// Returns the sentence of a refusal.
    async fn upload(&self, name: &str, file: impl Into<Vec<u8>>) -> Result<(), String> {
        let request = self.office.as_admin(Method::POST, &format!("/move-in/files?name={name}"));
        let answer = request.body(file.into()).send().await.unwrap();
        if answer.status() == StatusCode::NO_CONTENT {
            return Ok(());
        }
        Err(answer.json::<Value>().await.unwrap()["text"].as_str().unwrap().to_owned())
    }

    /// Returns the page when no work goes on.
    async fn html(&self, path: &str) -> String {
        until_ok("the work has ended", async || match self.office.get(path).await.1 {
            page if page.contains("data-progress-from") => Err(path.to_owned()),
            page => Ok(page),
        })
        .await
    }

    /// Returns the words of the page, with single spaces.
    async fn text(&self, path: &str) -> String {
        let page = self.html(path).await;
        let parts = page.split_once("<main").unwrap().1.split('<').filter_map(|part| Some(part.split_once('>')?.1));
        Vec::from_iter(parts.flat_map(str::split_whitespace)).join(" ")
    }

    async fn press(&self, fields: &[(&str, &str)]) -> String {
        self.office.send(PAGE, fields).await.unwrap();
        self.text(PAGE).await
    }

    /// Gives an answer to the first file that asks, whose page must have `question`.
    async fn answer(&self, question: &str, answer: &str) {
        let address = held_up(&self.html(PAGE).await);
        let page = self.text(&address).await;
        assert!(page.contains(question), "{question}: {page}");
        self.office.send(&address, &[("do", "check"), ("answer", answer)]).await.unwrap();
    }

    /// Returns the rows of a report, cut to these columns.
    async fn report(&self, query: &str, columns: &[&str]) -> Vec<String> {
        let address = format!("/api/v1/reports/{query}&from=2020-01-01&to=2030-01-01&format=csv");
        let (status, file) = self.office.get(&address).await;
        assert_eq!(status, StatusCode::OK, "{file}");
        let mut rows = file.lines().map(|line| Vec::from_iter(line.split(',')));
        let header = rows.next().unwrap();
        let at =
            |name: &&str| header.iter().position(|known| known == name).unwrap_or_else(|| panic!("{name}: {file}"));
        rows.map(|row| Vec::from_iter(columns.iter().map(|name| row[at(name)])).join(" ")).collect()
    }

    async fn close(self) {
        self.office.node.shutdown().await;
    }
}

/// Returns the address of the first file's page that holds the move up.
fn held_up(page: &str) -> String {
    let address = page.split_once("class=\"btn small primary\" href=\"").expect("something is asked").1;
    address.split('"').next().unwrap().replace("&#38;", "&").replace("&amp;", "&")
}

fn zipped(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut archive = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (name, content) in files {
        archive.start_file(*name, zip::write::SimpleFileOptions::default()).unwrap();
        archive.write_all(content).unwrap();
    }
    archive.finish().unwrap().into_inner()
}

fn picture() -> Vec<u8> {
    web::pictures::small_jpeg(&image::DynamicImage::new_rgb8(8, 8), 8).unwrap()
}
