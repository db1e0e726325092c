//! The addresses of the touch site. Only pairing, the certificate and the pages' own files are open to everybody.

use actix_web::cookie::{Cookie, SameSite, time};
use actix_web::http::StatusCode;
use actix_web::http::header::{self, ContentType};
use actix_web::web::{Data, Path, Payload, Query, ServiceConfig, get, post};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder};
use askama::Template;
use domain::ids::TillId;
use messages::v1::machines::{PairedScreen, ScreenRole};
use serde::Deserialize;
use tui::touch::icon;
use web::body::FormBody;
use web::camera::{self, SoughtCodes};
use web::channel::TRUST_PAGE;
use web::http_error::{HttpError, HttpResult};
use web::texts::language_of;

use super::{TouchAuthority, TouchSite, TouchTill, assets, socket};
use crate::texts::ScreenTexts;

/// A browser has a cookie for each of its screens, named by this and the screen's id.
const COOKIE_PREFIX: &str = "openstore_screen_";
/// Browsers keep no cookie longer. Each visit renews it.
const COOKIE_LIFETIME: time::Duration = time::Duration::days(400);
const CERTIFICATE: &str = "/trust/openstore.crt";
const PICTURE_DEADLINE: std::time::Duration = std::time::Duration::from_secs(10);

impl TouchSite {
    pub fn configure(&self, config: &mut ServiceConfig) {
        config.app_data(Data::new(self.clone()));
        assets::configure(config);
        config
            .route("/", get().to(front_page))
            .route("/", post().to(pair))
            .route(TRUST_PAGE, get().to(trust_page))
            .route(CERTIFICATE, get().to(certificate))
            .route("/till/{number}/picture", get().to(picture))
            .route("/till/{number}/{role}", get().to(screen_page))
            .route("/till/{number}/{role}/paired", get().to(check_pairing))
            .route("/till/{number}/{role}/paired", post().to(bring_pairing))
            .route("/till/{number}/{role}/moved", get().to(arrival_page))
            .route("/till/{number}/{role}/socket", get().to(connect))
            .route("/till/{number}/{role}/camera", post().to(read_camera));
    }

    /// Lists the pairings of the browser that has sent `request`.
    fn pairings_of(&self, request: &HttpRequest) -> Vec<BrowserPairing> {
        let cookies = request.cookies().map(|cookies| cookies.clone()).unwrap_or_default();
        let mut pairings = Vec::new();
        for (number, till) in self.all_tills() {
            for cookie in cookies.iter().filter(|cookie| cookie.name().starts_with(COOKIE_PREFIX)) {
                let secret = cookie.value().to_owned();
                let screen = till.pairings.screen_of(&secret);
                pairings.extend(screen.map(|screen| BrowserPairing { number, till: till.clone(), screen, secret }));
            }
        }
        pairings
    }

    /// A till's own screen may also show the display, on a second monitor.
    fn admit(&self, request: &HttpRequest, place: &ScreenPlace) -> Option<BrowserPairing> {
        let may_show =
            |paired| paired == place.role || (paired == ScreenRole::Till && place.role == ScreenRole::Display);
        let is_for_place = |pairing: &BrowserPairing| pairing.number == place.number && may_show(pairing.screen.role);
        self.pairings_of(request).into_iter().find(is_for_place)
    }

    fn authority(&self) -> Option<TouchAuthority> {
        self.listener.get()?.authority()
    }
}

pub(super) struct BrowserPairing {
    pub(super) number: TillId,
    pub(super) till: TouchTill,
    pub(super) screen: PairedScreen,
    pub(super) secret: String,
}

impl BrowserPairing {
    fn address(&self) -> String {
        ScreenPlace { number: self.number, role: self.screen.role }.address()
    }

    /// Customers must not find a cashier's screen in the browser of a self-checkout.
    fn replaces(&self, earlier: &BrowserPairing) -> bool {
        earlier.address() == self.address() || self.screen.role == ScreenRole::SelfCheckout
    }

    fn cookie(&self, request: &HttpRequest) -> Cookie<'static> {
        Cookie::build(format!("{COOKIE_PREFIX}{}", self.screen.id), self.secret.clone())
            .path("/")
            .http_only(true)
            .same_site(SameSite::Lax)
            .secure(request.connection_info().scheme() == "https")
            .max_age(COOKIE_LIFETIME)
            .finish()
    }
}

#[derive(Deserialize)]
struct ScreenPlace {
    number: TillId,
    role: ScreenRole,
}

impl ScreenPlace {
    fn address(&self) -> String {
        format!("/till/{}/{}", self.number, self.role.name())
    }
}

#[derive(Deserialize)]
struct TillPlace {
    number: TillId,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct CodeField {
    code: String,
}

#[derive(Template)]
#[template(path = "touch/front.html")]
struct FrontPage {
    texts: ScreenTexts,
    code: String,
    refusal: Option<String>,
    screens: Vec<ScreenLink>,
    has_authority: bool,
}

struct ScreenLink {
    address: String,
    label: String,
}

#[derive(Template)]
#[template(path = "touch/trust.html")]
struct CertificatePage {
    texts: ScreenTexts,
    fingerprint: String,
    secure_address: String,
}

#[derive(Template)]
#[template(path = "touch/shell.html")]
struct ScreenShell {
    texts: ScreenTexts,
    title: String,
    role: ScreenRole,
    way_on: Option<PairingTransfer>,
}

/// A cookie belongs to one address, so a screen whose till has moved brings its secret along in a form.
struct PairingTransfer {
    action: String,
    secret: String,
}

#[derive(Deserialize)]
struct SecretField {
    secret: String,
}

fn html(mut answer: HttpResponseBuilder, page: &impl Template) -> HttpResult {
    Ok(answer
        .content_type(ContentType::html())
        .insert_header((header::CACHE_CONTROL, "no-cache"))
        .insert_header((header::CONTENT_SECURITY_POLICY, assets::CONTENT_POLICY))
        .insert_header(("Permissions-Policy", "camera=(self), microphone=(), geolocation=()"))
        .body(page.render().map_err(HttpError::internal)?))
}

fn see_other(address: String) -> HttpResponseBuilder {
    let mut answer = HttpResponse::SeeOther();
    answer.insert_header((header::LOCATION, address));
    answer
}

fn screen_title(texts: &ScreenTexts, number: TillId, role: ScreenRole) -> String {
    format!("{} · {}", texts.tr(&format!("role-{}", role.name())), texts.tr_with("tap-till", [("n", number.0.into())]))
}

fn front(site: &TouchSite, request: &HttpRequest, code: String) -> FrontPage {
    let texts = ScreenTexts::new(language_of(request));
    let link = |pairing: BrowserPairing| ScreenLink {
        label: screen_title(&texts, pairing.number, pairing.screen.role),
        address: pairing.address(),
    };
    let screens = site.pairings_of(request).into_iter().map(link).collect();
    FrontPage { texts, code, refusal: None, screens, has_authority: site.authority().is_some() }
}

/// A browser with one screen goes straight to it. A link with a code only fills the form in, because previews of
/// links would use the code up.
async fn front_page(site: Data<TouchSite>, request: HttpRequest, Query(link): Query<CodeField>) -> HttpResult {
    let page = front(&site, &request, link.code);
    match page.screens.as_slice() {
        [only] if request.query_string().is_empty() => Ok(see_other(only.address.clone()).finish()),
        _ => html(HttpResponse::Ok(), &page),
    }
}

async fn pair(site: Data<TouchSite>, request: HttpRequest, FormBody(form): FormBody<CodeField>) -> HttpResult {
    let address = web::client::address(&request);
    let mut page = front(&site, &request, form.code);
    if let Err(wait) = site.guesses.attempt(&[&address]) {
        page.refusal = Some(page.texts.tr_with("pair-wait", [("n", wait.seconds.into())]));
        return html(HttpResponse::build(StatusCode::TOO_MANY_REQUESTS), &page);
    }
    let earlier = site.pairings_of(&request);
    for (number, till) in site.all_tills() {
        let Some(new) = till.pairings.pair(&page.code, &address).map_err(HttpError::internal)? else { continue };
        site.guesses.forgive(&[&address]);
        tracing::info!(till = %number, role = new.screen.role.name(), address, "a screen was paired");
        let pairing = BrowserPairing { number, till, screen: new.screen, secret: new.secret };
        let mut answer = see_other(pairing.address());
        for replaced in earlier.iter().filter(|old| pairing.replaces(old)) {
            replaced.till.pairings.revoke(&replaced.screen.id).map_err(HttpError::internal)?;
            let mut cookie = replaced.cookie(&request);
            cookie.make_removal();
            answer.cookie(cookie);
        }
        return Ok(answer.cookie(pairing.cookie(&request)).finish());
    }
    page.refusal = Some(page.texts.tr("pair-wrong"));
    html(HttpResponse::Forbidden(), &page)
}

async fn trust_page(site: Data<TouchSite>, request: HttpRequest) -> HttpResult {
    let authority = site.authority().ok_or_else(HttpError::no_such_page)?;
    let host = web::channel::requested_host(&request).ok_or_else(HttpError::no_such_page)?;
    let texts = ScreenTexts::new(language_of(&request));
    let page =
        CertificatePage { texts, fingerprint: authority.fingerprint, secure_address: format!("https://{host}/") };
    html(HttpResponse::Ok(), &page)
}

async fn certificate(site: Data<TouchSite>) -> HttpResult {
    let authority = site.authority().ok_or_else(HttpError::no_such_page)?;
    Ok(HttpResponse::Ok().content_type("application/x-x509-ca-cert").body(authority.pem))
}

/// The page is empty until its socket fills it, so a browser may keep it for the times when the till is away.
async fn screen_page(site: Data<TouchSite>, request: HttpRequest, place: Path<ScreenPlace>) -> HttpResult {
    let Some(pairing) = site.admit(&request, &place) else { return Ok(see_other("/?pair".to_owned()).finish()) };
    let texts = ScreenTexts::new(pairing.till.hub.language());
    let mut answer = HttpResponse::Ok();
    answer.cookie(pairing.cookie(&request));
    let asked_at = web::channel::requested_host(&request).map(|host| format!("https://{host}"));
    let lasting = site.lasting_origin.get().filter(|origin| Some(*origin) != asked_at.as_ref());
    let way_on = lasting.map(|origin| PairingTransfer {
        action: format!("{origin}{}/paired", place.address()),
        secret: pairing.secret,
    });
    let title = screen_title(&texts, place.number, place.role);
    let mut answer = html(answer, &ScreenShell { title, texts, role: place.role, way_on })?;
    if let Some(origin) = lasting {
        let policy = assets::content_policy_with(origin).try_into().map_err(HttpError::internal)?;
        answer.headers_mut().insert(header::CONTENT_SECURITY_POLICY, policy);
    }
    Ok(answer)
}

async fn arrival_page(site: Data<TouchSite>, place: Path<ScreenPlace>) -> HttpResult {
    let Some(till) = site.till(place.number) else { return Ok(see_other(place.address()).finish()) };
    let texts = ScreenTexts::new(till.hub.language());
    let title = screen_title(&texts, place.number, place.role);
    let way_on = Some(PairingTransfer { action: format!("{}/paired", place.address()), secret: String::new() });
    html(HttpResponse::Ok(), &ScreenShell { title, texts, role: place.role, way_on })
}

/// Without a valid secret, the screen's page sends the browser on to be paired.
async fn bring_pairing(
    site: Data<TouchSite>,
    request: HttpRequest,
    place: Path<ScreenPlace>,
    FormBody(SecretField { secret }): FormBody<SecretField>,
) -> HttpResponse {
    let mut answer = see_other(place.address());
    if let Some(till) = site.till(place.number)
        && let Some(screen) = till.pairings.screen_of(&secret)
    {
        answer.cookie(BrowserPairing { number: place.number, till, screen, secret }.cookie(&request));
    }
    answer.finish()
}

/// A till that is starting or stopping cannot tell, and must not send its screen back to the pairing page.
async fn check_pairing(site: Data<TouchSite>, request: HttpRequest, place: Path<ScreenPlace>) -> HttpResponse {
    let mut answer = match site.admit(&request, &place) {
        Some(_) => HttpResponse::NoContent(),
        None if site.till(place.number).is_none() => HttpResponse::ServiceUnavailable(),
        None => HttpResponse::Forbidden(),
    };
    // A page at the site's old address asks without cookies, and learns only whether the till runs.
    answer.insert_header((header::ACCESS_CONTROL_ALLOW_ORIGIN, "*")).finish()
}

async fn connect(
    site: Data<TouchSite>,
    request: HttpRequest,
    place: Path<ScreenPlace>,
    body: Payload,
) -> actix_web::Result<HttpResponse> {
    // Any page may open a WebSocket, and another port of this host would get the cookies too.
    let Some(pairing) = site.admit(&request, &place).filter(|_| web::guard::comes_from_this_site(&request)) else {
        return Ok(HttpResponse::Forbidden().finish());
    };
    let (answer, session, stream) = actix_ws::handle(&request, body)?;
    actix_web::rt::spawn(socket::serve(TouchSite::clone(&site), pairing, place.role, session, stream));
    Ok(answer)
}

async fn picture(
    site: Data<TouchSite>,
    request: HttpRequest,
    place: Path<TillPlace>,
    Query(item): Query<CodeField>,
) -> HttpResponse {
    let Some(pairing) = site.pairings_of(&request).into_iter().find(|pairing| pairing.number == place.number) else {
        return HttpResponse::Forbidden().finish();
    };
    match pairing.till.hub.tiles().picture(item.code).await {
        // The address has the picture's version.
        Some(file) => HttpResponse::Ok()
            .content_type(ContentType::jpeg())
            .insert_header((header::CACHE_CONTROL, "private, max-age=86400"))
            .body(file),
        None => HttpResponse::NotFound().finish(),
    }
}

#[derive(Deserialize)]
struct PictureSize {
    width: usize,
}

/// Answers with the code in the picture, or with nothing. The page sends a code on as a scan.
async fn read_camera(
    site: Data<TouchSite>,
    request: HttpRequest,
    place: Path<ScreenPlace>,
    Query(size): Query<PictureSize>,
    body: Payload,
) -> HttpResponse {
    if site.admit(&request, &place).is_none() {
        return HttpResponse::Forbidden().finish();
    }
    let reading = tokio::time::timeout(PICTURE_DEADLINE, body.to_bytes_limited(camera::SIDE_PIXELS_MAX.pow(2)));
    let Ok(Ok(Ok(grey))) = reading.await else { return HttpResponse::PayloadTooLarge().finish() };
    let code = camera::read_code(grey.into(), size.width, SoughtCodes::Any).await;
    HttpResponse::Ok().content_type(ContentType::plaintext()).body(code.unwrap_or_default())
}
