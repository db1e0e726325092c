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
use web::authentication::Authenticator;
use web::channel::{TRUST_PAGE, is_loopback, requested_host};
use web::components::icon;
use web::console;
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page::AppState;
use web::qr;
use web::rights::{KeepOwnAccount, ViewStores};
use web::routes::{GuardedRoute, get};
use web::site::{Banner, Pages, Site};
use web::texts::{Localizer, Texts, language_of};

const DOWNLOAD: &str = "/trust/openstore.crt";
const HTTPS_PORT: u16 = 443;
const FINGERPRINT_BYTES_PER_LINE: usize = 8;
const MENU: [MenuItem; 1] = [MenuItem {
    href: TRUST_PAGE,
    label: "trust-menu",
    right: KeepOwnAccount,
    group: MenuGroup::Connections,
    position: 20,
}];

static TEXTS: LazyLock<Texts> = web::locales!("trust.ftl");

#[derive(Clone)]
struct TrustPageState {
    certificate: Arc<BrowserCertificate>,
}

impl AppState for TrustPageState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

/// The pages of a server that shows `certificate` to browsers.
/// It also has the node watch when the certificate expires.
pub fn trust_pages(certificate: Arc<BrowserCertificate>, concerns: &Concerns) -> Pages {
    let watched = certificate.clone();
    concerns.watch(Concern::CertificateExpiring, move || watched.expiry_warning());
    Pages::new(&MENU, routes, TrustPageState { certificate: certificate.clone() }).banner(move |l10n, principal| {
        if certificate.problem().is_none() || !principal.may(ViewStores) {
            return None;
        }
        Some(Banner {
            text: l10n.tr("trust-not-renewed"),
            advice: String::new(),
            href: TRUST_PAGE,
            is_way_back: false,
            is_urgent: false,
        })
    })
}

/// Returns the names for which the server has a certificate. A server without TLS has none.
pub(super) fn certified_names(site: &Site) -> Vec<HostName> {
    site.app_state::<TrustPageState>().map(|trust| trust.certificate.status().names).unwrap_or_default()
}

fn routes() -> Vec<GuardedRoute> {
    vec![
        get(TRUST_PAGE, None, |route| route.to(page)).for_stores(),
        get(DOWNLOAD, None, |route| route.to(download)).for_stores(),
    ]
}

#[derive(Template)]
#[template(path = "trust.html")]
struct TrustPage {
    l10n: Localizer,
    /// `None` if the certificate was issued by somebody else.
    authority: Option<PublicAuthority>,
    /// `None` if no other machine can reach the server.
    for_phones: Option<PhoneAddress>,
    names: String,
    left_out: String,
    /// It names files of the server, so only those who look after it see it.
    problem: Option<String>,
}

/// A phone finds the server by these addresses.
struct PhoneAddress {
    /// This address is without TLS, because the phone cannot trust the server yet.
    trust_page: String,
    qr_code: String,
    first_page: String,
}

/// Phones reach the server under the host and port of this request, unless those mean "this machine".
fn host_for_phones(request: &HttpRequest, addresses: &[IpAddr]) -> Option<String> {
    let requested = requested_host(request)?;
    let port = requested.port_u16().unwrap_or(HTTPS_PORT);
    if !is_loopback(&requested) {
        return Some(format!("{}:{port}", requested.host()));
    }
    let address = addresses.iter().find(|address| !address.is_loopback())?;
    Some(SocketAddr::new(*address, port).to_string())
}

/// The lines are short, so that people can compare them and no byte is broken across two.
fn fingerprint_lines(authority: &PublicAuthority) -> Vec<String> {
    let fingerprint = authority.fingerprint();
    let bytes: Vec<&str> = fingerprint.split_inclusive(':').collect();
    bytes.chunks(FINGERPRINT_BYTES_PER_LINE).map(<[&str]>::concat).collect()
}

fn join_names(names: &[HostName]) -> String {
    names.iter().map(HostName::to_string).collect::<Vec<_>>().join(", ")
}

async fn page(
    request: HttpRequest,
    trust: Data<TrustPageState>,
    site: Data<Site>,
    authenticator: Data<Authenticator>,
) -> HttpResult {
    let principal = authenticator.authenticate(&request).await?;
    let l10n = Localizer::new(&TEXTS, language_of(&request));
    let status = trust.certificate.status();
    let for_phones = host_for_phones(&request, &trust.certificate.addresses()).map(|host| {
        let trust_page = format!("http://{host}{TRUST_PAGE}");
        let qr_code = qr::picture(l10n.tr("trust-qr"), &trust_page).unwrap_or_default();
        PhoneAddress { trust_page, qr_code, first_page: format!("https://{host}/") }
    });

    let looks_after_server = principal.as_ref().is_some_and(|principal| principal.may(ViewStores));
    let body = TrustPage {
        l10n,
        authority: status.authority,
        for_phones,
        names: join_names(&status.names),
        left_out: if looks_after_server { join_names(&status.left_out) } else { String::new() },
        problem: if looks_after_server { status.problem } else { None },
    };
    let title = l10n.tr("trust-title");
    match &principal {
        Some(principal) => console::page(&site.frame(&title, TRUST_PAGE, principal), &body),
        None => console::open_page(&site, &title, l10n.language(), &body),
    }
}

/// Safari offers to install a file of this type, unless it comes as an attachment.
async fn download(request: HttpRequest, trust: Data<TrustPageState>) -> HttpResult {
    let authority =
        trust.certificate.status().authority.ok_or_else(|| HttpError::no_such_page().for_request(&request))?;
    Ok(HttpResponse::Ok()
        .content_type("application/x-x509-ca-cert")
        .insert_header((header::CACHE_CONTROL, "no-store"))
        .body(authority.pem()))
}
