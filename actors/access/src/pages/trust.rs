//! The page from which phones and computers get the certificate of the server's authority. It needs no sign-in.

use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, LazyLock};

use actix_web::http::header;
use actix_web::web::Data;
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;
use link::addresses::HostName;
use link::trust::browsers::{BrowserCertificate, PublicAuthority};
use runtime::concerns::{Concern, Concerns};
use web::channel::{TRUST_PAGE, asked_host, is_loopback};
use web::console::{self, icon};
use web::doors::Doors;
use web::page::Ground;
use web::refusal::Refusal;
use web::rights::Right;
use web::routes::{Guarded, get};
use web::site::{Banner, MenuGroup, MenuItem, Pages, Site};
use web::texts::{Language, Texts, Words};

use super::{Answer, qr};

const DOWNLOAD: &str = "/trust/openstore.crt";
const HTTPS_PORT: u16 = 443;
const FINGERPRINT_BYTES_PER_LINE: usize = 8;
const MENU: [MenuItem; 1] =
    [MenuItem { href: TRUST_PAGE, label: "trust-menu", right: Right::KeepOwnAccount, group: MenuGroup::Connections }];

static TEXTS: LazyLock<Texts> = web::locales!("trust.ftl");

#[derive(Clone)]
struct Trust {
    certificate: Arc<BrowserCertificate>,
}

impl Ground for Trust {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

/// The pages of a server that shows `certificate` to browsers.
/// It also has the node watch when the certificate expires.
pub fn trust_pages(certificate: Arc<BrowserCertificate>, concerns: &Concerns) -> Pages {
    let watched = certificate.clone();
    concerns.watch(Concern::CertificateExpiring, move || watched.expiry_warning());
    Pages::new(&MENU, routes, Trust { certificate: certificate.clone() }).banner(move |words, visitor| {
        certificate.problem().filter(|_| visitor.may(Right::ViewStores))?;
        Some(Banner { text: words.say("trust-not-renewed"), href: TRUST_PAGE, is_urgent: false })
    })
}

fn routes() -> Vec<Guarded> {
    vec![
        get(TRUST_PAGE, None, |route| route.to(page)).for_stores(),
        get(DOWNLOAD, None, |route| route.to(download)).for_stores(),
    ]
}

#[derive(Template)]
#[template(path = "trust.html")]
struct TrustPage {
    words: Words,
    /// `None` if the certificate was issued by somebody else.
    authority: Option<PublicAuthority>,
    /// `None` if no other machine can reach the server.
    for_phones: Option<PhoneAddress>,
    names: String,
    left_out: String,
    /// It names files of the server, so only those who look after it see it.
    problem: Option<String>,
}

/// How a phone finds the server.
struct PhoneAddress {
    /// Without TLS, because the phone cannot trust the server yet.
    trust_page: String,
    qr_code: String,
    first_page: String,
}

/// The host and port under which phones reach the server: those of this request, unless they mean "this machine".
fn host_for_phones(request: &HttpRequest, addresses: &[IpAddr]) -> Option<String> {
    let asked = asked_host(request)?;
    let port = asked.port_u16().unwrap_or(HTTPS_PORT);
    if !is_loopback(&asked) {
        return Some(format!("{}:{port}", asked.host()));
    }
    let address = addresses.iter().find(|address| !address.is_loopback())?;
    Some(SocketAddr::new(*address, port).to_string())
}

/// In short lines, so that people can compare it and no byte is broken across two.
fn fingerprint_lines(authority: &PublicAuthority) -> Vec<String> {
    let fingerprint = authority.fingerprint();
    let bytes: Vec<&str> = fingerprint.split_inclusive(':').collect();
    bytes.chunks(FINGERPRINT_BYTES_PER_LINE).map(<[&str]>::concat).collect()
}

fn listed(names: &[HostName]) -> String {
    names.iter().map(HostName::to_string).collect::<Vec<_>>().join(", ")
}

async fn page(request: HttpRequest, trust: Data<Trust>, site: Data<Site>, doors: Data<Doors>) -> Answer {
    let visitor = doors.visitor(&request).await?;
    let words = Words::new(&TEXTS, Language::of(&request));
    let status = trust.certificate.status();
    let for_phones = host_for_phones(&request, &trust.certificate.addresses()).map(|host| {
        let trust_page = format!("http://{host}{TRUST_PAGE}");
        let qr_code = qr::picture(words.say("trust-qr"), &trust_page).unwrap_or_default();
        PhoneAddress { trust_page, qr_code, first_page: format!("https://{host}/") }
    });
    let looks_after_server = visitor.as_ref().is_some_and(|visitor| visitor.may(Right::ViewStores));
    let body = TrustPage {
        words,
        authority: status.authority,
        for_phones,
        names: listed(&status.names),
        left_out: if looks_after_server { listed(&status.left_out) } else { String::new() },
        problem: status.problem.filter(|_| looks_after_server),
    };
    let title = words.say("trust-title");
    match &visitor {
        Some(visitor) => console::page(&site.frame(&title, TRUST_PAGE, visitor), &body),
        None => console::open_page(&site, &title, words.language(), &body),
    }
}

/// Safari offers to install a file of this type, unless it comes as an attachment.
async fn download(request: HttpRequest, trust: Data<Trust>) -> Answer {
    let authority =
        trust.certificate.status().authority.ok_or_else(|| Refusal::no_such_page().for_request(&request))?;
    Ok(HttpResponse::Ok()
        .content_type("application/x-x509-ca-cert")
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .body(authority.pem()))
}
