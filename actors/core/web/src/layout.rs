//! What a page tells its frame, the sign-in page, and the addresses to which a visitor is sent back.

use actix_web::http::Uri;
use actix_web::http::header::{self, ContentType};
use actix_web::web::Data;
use actix_web::{HttpRequest, HttpResponse};
use askama::Template;

use crate::address::with_query;
use crate::assets;
use crate::authentication::{Authenticator, Principal};
use crate::channel::TRUST_PAGE;
use crate::components::PageLink;
use crate::http_error::{HttpError, HttpResult};
use crate::site::Site;
use crate::texts::{Localizer, language_of};

/// A sign-in through the identity provider begins at this address.
pub const SSO_START: &str = "/sign-in/sso";

/// The title and the menu around a page.
#[derive(Clone)]
pub struct PageFrame<'a> {
    pub title: &'a str,
    pub site: &'a Site,
    /// The menu line of this page.
    pub here: &'a str,
    pub principal: &'a Principal,
    /// Where the page's live parts come from.
    pub live: Option<&'a str>,
    /// These buttons stand beside the title. The last is the primary one.
    pub actions: &'a [PageLink],
}

impl Site {
    pub fn frame<'a>(&'a self, title: &'a str, here: &'a str, principal: &'a Principal) -> PageFrame<'a> {
        PageFrame { title, site: self, here, principal, live: None, actions: &[] }
    }
}

pub(crate) fn render_error(error: askama::Error) -> HttpError {
    HttpError::internal(format!("page not drawn: {error}"))
}

#[derive(Template)]
#[template(path = "sign_in.html")]
struct SignIn<'a> {
    l10n: Localizer,
    /// The name of the business or the store.
    title: String,
    offers_certificate: bool,
    /// It is a link and not a form, because the content policy lets no form end at another site.
    provider: Option<PageLink>,
    css: String,
    next: &'a str,
    name: &'a str,
    refusal: Option<&'a (String, &'a HttpError)>,
}

/// The sign-in page, with the refusal of the last attempt.
pub async fn sign_in(
    request: &HttpRequest,
    site: &Site,
    next: &str,
    name: &str,
    refusal: Option<&HttpError>,
) -> HttpResult {
    let l10n = Localizer::of_kit(language_of(request));
    let refusal = refusal.map(|refusal| (refusal.message(&l10n), refusal));
    let page = SignIn {
        l10n,
        title: site.title_in(&l10n),
        offers_certificate: site.has_path(TRUST_PAGE),
        provider: provider_link(request, &l10n, next).await,
        css: assets::css_address(),
        next,
        name,
        refusal: refusal.as_ref(),
    };
    let mut answer = html(page.render().map_err(render_error)?);
    if let Some((_, refusal)) = refusal {
        *answer.status_mut() = refusal.status();
    }
    Ok(answer)
}

async fn provider_link(request: &HttpRequest, l10n: &Localizer, next: &str) -> Option<PageLink> {
    let provider = request.app_data::<Data<Authenticator>>()?.provider_name().await?;
    let label = l10n.tr_with("sign-in-with", [("provider", provider.into())]);
    Some(PageLink::new(label, with_query(SSO_START, [("next", next)])))
}

#[derive(Template)]
#[template(path = "signed_in.html")]
struct SignedInPage<'a> {
    l10n: Localizer,
    next: &'a str,
}

/// Leads a visitor who has come from another site on to `next`. A redirect would still count as that site's request,
/// and the browser would leave out the session's strict cookie.
pub fn signed_in(request: &HttpRequest, next: &str) -> HttpResult {
    let page = SignedInPage { l10n: Localizer::of_kit(language_of(request)), next: next_address(next) };
    Ok(html(page.render().map_err(render_error)?))
}

/// An address within this server to go to after the sign-in; anything else is the first page.
pub fn next_address(next: &str) -> &str {
    let is_local = next.starts_with('/')
        && !next.starts_with("//")
        && !next.starts_with("/\\")
        && !next.chars().any(char::is_control);
    if is_local { next } else { "/" }
}

/// The address within this server from which the request was made; else the first page.
pub(crate) fn previous_address(request: &HttpRequest) -> String {
    let from = request.headers().get(header::REFERER).and_then(|from| from.to_str().ok()?.parse::<Uri>().ok());
    from.as_ref().and_then(Uri::path_and_query).map_or("/", |path| next_address(path.as_str())).to_owned()
}

pub(crate) fn html(page: String) -> HttpResponse {
    HttpResponse::Ok().insert_header(ContentType::html()).insert_header((header::CACHE_CONTROL, "no-store")).body(page)
}
