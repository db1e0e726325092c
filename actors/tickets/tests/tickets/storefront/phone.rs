//! The online shop on a phone, in a real Chromium. `OPENSTORE_SCREENSHOTS` names a folder for pictures of its pages.

use std::cell::Cell;
use std::path::Path;

use data_encoding::BASE64;
use reqwest::Method;
use sandbox::browser::Browser;
use sandbox::house::*;
use sandbox::in_system;
use sandbox::online_house::{OnlineHouse, SETTINGS};
use sandbox::touch::{ScreenSize, TILL_SIZE, VIOLATIONS};
use serde_json::json;
use tickets::admission::GateVerdict;
use tickets::plan::HallId;
use tickets::seats::SeatState;
use tickets::setup::TicketPrice;

use super::{DAY_MINUTES, EMAIL, add_promo_code, assert_has, output_of};

const PHONE_SIZE: ScreenSize = ScreenSize { width: 390, height: 844 };
const STUDIO: HallId = 3;
const PAY: &str = "[name=do][value=pay]";
const DRAW_POSTER: &str = "(() => {
    const pen = Object.assign(document.createElement('canvas'), { width: 200, height: 280 }).getContext('2d');
    for (const [colour, y, radius] of [['#22346e', 140, 200], ['#fcefb4', 110, 55], ['#3f8fc9', 480, 280]]) {
        pen.fillStyle = colour;
        pen.beginPath();
        pen.arc(100, y, radius, 0, 7);
        pen.fill();
    }
    return pen.canvas.toDataURL().split(',')[1];
})()";

struct BuyerPhone {
    browser: Browser,
    taps: Cell<u32>,
}

impl BuyerPhone {
    async fn open(house: &OnlineHouse) -> BuyerPhone {
        let phone = BuyerPhone { browser: Browser::open(house.folder.path()).await, taps: Cell::new(0) };
        let axe = std::fs::read_to_string(std::env::var("AXE_SCRIPT").expect("AXE_SCRIPT is set")).expect("the script");
        phone.browser.devtools("Page.addScriptToEvaluateOnNewDocument", json!({ "source": axe })).await;
        phone.resize(PHONE_SIZE).await;
        phone
    }

    async fn resize(&self, ScreenSize { width, height }: ScreenSize) {
        let metrics = json!({ "width": width, "height": height, "deviceScaleFactor": 1, "mobile": false });
        self.browser.devtools("Emulation.setDeviceMetricsOverride", metrics).await;
    }

    async fn scroll_to(&self, selector: &str) {
        let element = format!("document.querySelector({})", json!(selector));
        self.browser.holds(&format!("document.readyState == 'complete' && {element} != null")).await;
        self.browser.value(&format!("{element}.scrollIntoView({{ block: 'center' }})")).await;
    }

    async fn tap(&self, selector: &str) {
        self.scroll_to(selector).await;
        self.browser.click(selector).await;
        self.taps.set(self.taps.get() + 1);
    }

    async fn shows(&self, text: &str) {
        self.browser
            .holds(&format!("document.readyState == 'complete' && document.body.innerText.includes({})", json!(text)))
            .await;
    }

    async fn screenshot(&self, file: &Path) {
        let shot = self.browser.devtools("Page.captureScreenshot", json!({})).await;
        let png = BASE64.decode(shot["data"].as_str().expect("a picture").as_bytes()).expect("Base64");
        std::fs::write(file, png).expect("it is written");
    }

    async fn inspect(&self, page: &str, text: &str) {
        self.shows(text).await;
        if let Some(folder) = std::env::var_os("OPENSTORE_SCREENSHOTS") {
            for size in [TILL_SIZE, ScreenSize { height: 2_000, ..PHONE_SIZE }] {
                self.resize(size).await;
                self.browser.value("scrollTo(0, 0)").await;
                self.screenshot(&Path::new(&folder).join(format!("{page}-{}.png", size.width))).await;
            }
            self.resize(PHONE_SIZE).await;
        }
        assert_eq!(self.browser.value(VIOLATIONS).await, json!([]), "{page}");
        assert_eq!(self.browser.value("document.documentElement.scrollWidth <= innerWidth").await, true, "{page}");
    }
}

fn qr_codes_in(pictures: &[&str], folder: &Path) -> String {
    output_of("zbarimg", &[&["--quiet", "--raw", "--nodbus", "-Sdisable", "-Sqr.enable"], pictures].concat(), folder)
}

async fn present_film(house: &OnlineHouse, phone: &BuyerPhone) {
    let show = house.venue(|venue, _| venue.programme().setup.show("The Long Tide").expect("a film").id).await;
    let poster = phone.browser.value(DRAW_POSTER).await;
    let poster = BASE64.decode(poster.as_str().expect("a picture").as_bytes()).expect("Base64");
    let upload = house.owner.ask(Method::POST, &format!("/online-sales/poster/picture?show=S1/{show}"));
    upload.body(poster).send().await.expect("an answer").error_for_status().expect("it is taken");
    let about = [("do", "save"), ("description", "A lighthouse keeper & her son wait for a sea that has gone out.")];
    house.owner.submit(&format!("/online-sales/poster?show=S1/{show}"), &about).await;
    let site = [
        ("do", "site"),
        ("public_url", &house.at),
        ("terms_url", "https://example.com/terms"),
        ("contact", "help@example.com"),
    ];
    house.owner.submit(SETTINGS, &site).await;
}

#[test]
#[ignore = "needs Chromium, its driver, zbarimg, and AXE_SCRIPT, the path of axe.min.js"]
fn a_family_buys_three_tariffs_in_eight_taps_and_enters_with_the_phone() {
    in_system(async {
        let house = OnlineHouse::open(0, 1).await;
        let senior = TicketPrice { tariff: "Senior".to_owned(), price: money("350.00"), ..setup(1).prices[0].clone() };
        house.change_setup(|setup| setup.prices.insert(2, senior)).await;
        house.plan(RED, "", [180, 360, DAY_MINUTES, 2 * DAY_MINUTES]).await;
        house.plan(THEATRE, "", [420]).await;
        let session = house.on_sale(STUDIO, 40).await;
        let phone = BuyerPhone::open(&house).await;
        present_film(&house, &phone).await;

        phone.browser.go(&format!("{}/shop", house.at)).await;
        phone.browser.holds("document.querySelector('img.tile').naturalWidth > 0").await;
        phone.inspect("programme", "keeper & her son").await;
        phone.tap(".times a").await;
        for tariff in ["Adult", "Child", "Child", "Senior"] {
            phone.tap(&format!("[aria-label='One more: {tariff}']")).await;
        }
        phone.tap("[name=email]").await;
        phone.browser.key_in("[name=email]", EMAIL).await;
        phone.inspect("seats", "1,300.00").await;
        phone.tap(PAY).await;
        phone.tap("#pay").await;
        phone.inspect("tickets", "Show these codes").await;
        assert_eq!(phone.taps.get(), 8);
        assert_eq!(house.stripe.charges()[0].amount, money("1300.00"));

        house.agree().await;
        let folder = house.folder.path();
        for ticket in 1..=4 {
            phone.scroll_to(&format!(".e-ticket:nth-of-type({ticket}) .qr")).await;
            phone.screenshot(&folder.join("screen.png")).await;
            let code = qr_codes_in(&["screen.png"], folder);
            assert_eq!(house.scan(FIRST_GATE, code.trim(), false).await, GateVerdict::Admitted(None), "{code}");
        }

        phone.browser.devtools("Emulation.setScriptExecutionDisabled", json!({ "value": true })).await;
        phone.browser.go(&format!("{}/shop/S1/{session}", house.at)).await;
        phone.browser.retype("[name='count.Adult']", "2").await;
        phone.browser.key_in("[name=email]", &format!("{EMAIL}\n")).await;
        phone.shows("900.00").await;
        phone.tap(PAY).await;
        phone.tap("#pay").await;
        phone.shows("Ticket 0-6").await;
        phone.browser.close().await;
        house.close().await;
    });
}

#[test]
#[ignore = "needs Chromium, its driver, zbarimg, Poppler, and AXE_SCRIPT, the path of axe.min.js"]
fn a_russian_buyer_goes_back_for_another_seat_gets_a_pdf_and_returns_the_tickets() {
    in_system(async {
        let house = OnlineHouse::open(0, 0).await;
        add_promo_code(&house).await;
        let session = house.on_sale(STUDIO, DAY_MINUTES).await;
        let phone = BuyerPhone::open(&house).await;
        let form = format!("{}/shop/S1/{session}", house.at);
        phone.browser.go(&form).await;
        for selector in ["header summary", "a[lang=ru]", "html[lang=ru] [data-seat='0']"] {
            phone.tap(selector).await;
        }
        phone.browser.key_in("[name=email]", &format!("{EMAIL}\n")).await;
        phone.scroll_to("#back").await;
        phone.browser.value("history.back()").await;
        phone.shows("Ряд ").await;
        phone.tap(PAY).await;
        phone.tap("#back").await;
        assert_eq!(house.count(session, SeatState::Paying).await, 1);
        phone.inspect("held-ru", "Места закреплены").await;

        phone.browser.go(&form).await;
        for selector in ["[data-seat='0']", "[data-seat='1']", "details:has([name=promo]) summary"] {
            phone.tap(selector).await;
        }
        phone.browser.key_in("[name=email]", EMAIL).await;
        phone.browser.key_in("[name=promo]", "spring\n").await;
        phone.inspect("seats-ru", "810,00").await;
        phone.tap(PAY).await;
        phone.tap("#pay").await;
        phone.shows("Покажите эти коды").await;

        let mail = &house.mailbox.wait(EMAIL, 1).await[0];
        let purchase = house.purchase(house.stripe.charges()[0].reference.parse().expect("an id")).await;
        let link = format!("{}/shop/orders/{}", house.at, purchase.id);
        assert_has(&mail.text, &["Спасибо", "Ряд 1, место 2", "810,00", &link]);
        let download = harness::http_client().get(format!("{link}/tickets.pdf")).header("accept-language", "ru");
        let pdf = download.send().await.expect("an answer").bytes().await.expect("a file");
        assert!(pdf == mail.attachments[0] && pdf.len() < 30_000, "{}", pdf.len());
        let folder = house.folder.path();
        std::fs::write(folder.join("tickets.pdf"), pdf).expect("it is written");
        assert_has(&output_of("pdftotext", &["tickets.pdf", "-"], folder), &["High Street", "Место", "405,00", "0-2"]);
        output_of("pdftoppm", &["-r", "72", "-png", "tickets.pdf", "page"], folder);
        let codes = qr_codes_in(&["page-1.png", "page-2.png"], folder);
        assert!(codes.lines().eq(purchase.tickets.iter().filter_map(|bought| bought.code())), "{codes}");
        if let Some(kept) = std::env::var_os("OPENSTORE_SCREENSHOTS") {
            std::fs::copy(folder.join("page-1.png"), Path::new(&kept).join("pdf-ru.png")).expect("it is copied");
        }

        phone.tap("#refund summary").await;
        phone.inspect("tickets-ru", "Показать сумму возврата").await;
        phone.tap("[value=enquire]").await;
        phone.inspect("refund-ru", "Вернуть и получить 810,00").await;
        phone.tap("[value=refund]").await;
        phone.shows("Мы вернули 810,00").await;
        sandbox::until("all is free", async || (house.count(session, SeatState::Free).await == 50).then_some(())).await;
        phone.browser.close().await;
        house.close().await;
    });
}
