//! The two open routes of single sign-on: one sends a browser to the provider, and the other receives it back.

use actix_web::cookie::time::Duration;
use actix_web::cookie::{Cookie, SameSite};
use actix_web::http::header::{self, HeaderValue};
use actix_web::web::{Data, Query};
use actix_web::{HttpRequest, HttpResponse};
use data_encoding::BASE64URL_NOPAD;
use link::addresses::{self, HostName};
use serde::Deserialize;
use web::address::with_query;
use web::authentication::{Authenticator, random_token};
use web::channel::{is_from_this_machine, is_loopback, requested_host};
use web::http_error::{HttpError, HttpResult};
use web::layout::{self, SSO_START, next_address};
use web::page_layout::redirect;
use web::routes::{GuardedRoute, get};
use web::site::Site;
use web::texts::{Localizer, language_of};

use super::{AccessState, TEXTS, trust};
use crate::office_users::OfficeUsers;
use crate::sign_in::office_session_name;
use crate::sso::error::{SsoCause, SsoError};
use crate::sso::flow::{BrowserSecret, CallbackQuery, VisitedOrigin};
use crate::sso::settings::SsoClient;
use crate::sso::wire::{SsoStep, ask_office};
use crate::sso::{ATTEMPT_SECONDS, CALLBACK};

/// Each tab of a browser has its own attempt. More of them, or longer addresses, would exceed what proxies accept.
const ATTEMPTS_MAX: usize = 4;
const NEXT_BYTES_MAX: usize = 800;

pub(super) fn routes() -> [GuardedRoute; 2] {
    [get(SSO_START, None, |route| route.to(start)), get(CALLBACK, None, |route| route.to(callback))]
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct StartQuery {
    next: String,
    /// The browser has been sent to the public address already. A proxy that renames the host must not cause a loop.
    moved: bool,
}

/// A sign-in that is under way, as its cookie has it.
struct BrowserAttempt {
    secret: BrowserSecret,
    next: String,
}

struct AttemptCookies<'a> {
    request: &'a HttpRequest,
    is_secure: bool,
}

impl AttemptCookies<'_> {
    /// `__Host-` keeps a neighbouring host from planting its own attempt in the browser.
    fn name(&self, state: &str) -> String {
        format!("{}openstore_sso_{state}", if self.is_secure { "__Host-" } else { "" })
    }

    /// It is lax, because a strict cookie would not come back with a browser that the provider has sent.
    fn cookie(&self, name: String, value: String, lasts: Duration) -> Cookie<'static> {
        Cookie::build(name, value)
            .path("/")
            .http_only(true)
            .same_site(SameSite::Lax)
            .secure(self.is_secure)
            .max_age(lasts)
            .finish()
    }

    fn keep(&self, attempt: &BrowserAttempt) -> Vec<Cookie<'static>> {
        let sent = self.request.cookies().map(|cookies| cookies.clone()).unwrap_or_default();
        let newest_first = sent.iter().rev().filter(|cookie| cookie.name().starts_with(&self.name("")));
        let dropped = newest_first.skip(ATTEMPTS_MAX - 1).map(|cookie| self.removal(cookie.name().to_owned()));
        let value = format!("{}.{}", attempt.secret.0, BASE64URL_NOPAD.encode(attempt.next.as_bytes()));
        let kept = self.cookie(self.name(&attempt.secret.state()), value, Duration::seconds(ATTEMPT_SECONDS));
        dropped.chain([kept]).collect()
    }

    fn removal(&self, name: String) -> Cookie<'static> {
        self.cookie(name, String::new(), Duration::ZERO)
    }

    fn find(&self, state: &str) -> Option<BrowserAttempt> {
        let cookie = self.request.cookie(&self.name(state))?;
        let (secret, next) = cookie.value().split_once('.')?;
        let secret = BrowserSecret(secret.to_owned());
        let next = String::from_utf8(BASE64URL_NOPAD.decode(next.as_bytes()).ok()?).ok()?;
        (secret.state() == state).then_some(BrowserAttempt { secret, next })
    }
}

fn with_cookies(mut answer: HttpResponse, cookies: &[Cookie<'_>]) -> HttpResult {
    answer.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    for cookie in cookies {
        answer.add_cookie(cookie).map_err(HttpError::internal)?;
    }
    Ok(answer)
}

/// Shows the cause on the sign-in page, where a password still works.
async fn refuse(request: &HttpRequest, site: &Site, next: &str, error: &SsoError) -> HttpResult {
    tracing::warn!(from = %web::client::address(request), %error, "single sign-on has failed");
    let refusal = error.refusal(&Localizer::new(&TEXTS, language_of(request)));
    layout::sign_in(request, site, next_address(next), "", Some(&refusal)).await
}

/// Returns the scheme and the host that the browser has asked for.
pub(super) fn requested_origin(request: &HttpRequest) -> String {
    let is_secure =
        request.app_data::<Data<Authenticator>>().is_some_and(|authenticator| authenticator.is_secure(request));
    let scheme = if is_secure { "https".to_owned() } else { request.connection_info().scheme().to_owned() };
    requested_host(request).map(|host| format!("{scheme}://{host}")).unwrap_or_default()
}

/// The port does not count, because browsers send the session's cookie to every port of a host anyway.
fn is_own_host(request: &HttpRequest, site: &Site) -> bool {
    let Some(host) = requested_host(request) else { return false };
    if is_loopback(&host) {
        return is_from_this_machine(request);
    }
    let mut own = trust::certified_names(site);
    own.extend(addresses::reachable("[::]:0").into_iter().map(HostName::Ip));
    host.host().trim_matches(['[', ']']).parse().is_ok_and(|host| own.contains(&host))
}

async fn start(
    request: HttpRequest,
    access: Data<AccessState>,
    site: Data<Site>,
    authenticator: Data<Authenticator>,
    query: Query<StartQuery>,
) -> HttpResult {
    let next = if query.next.len() <= NEXT_BYTES_MAX { next_address(&query.next) } else { "/" };
    let url = requested_origin(&request);
    // The cookie must be set for the host to which the provider will send the browser.
    if let Some(client) = SsoClient::active(&access.database.reader).await.map_err(HttpError::internal)?
        && !query.moved
        && !url.eq_ignore_ascii_case(&client.settings.public_url)
    {
        let start = format!("{}{SSO_START}", client.settings.public_url);
        return Ok(redirect(&with_query(&start, [("next", next), ("moved", "true")])));
    }

    let attempt = BrowserAttempt { secret: BrowserSecret(random_token()), next: next.to_owned() };
    let cookies = AttemptCookies { request: &request, is_secure: authenticator.is_secure(&request) }.keep(&attempt);
    let begun = match &access.office_users {
        Some(office) => {
            let origin = VisitedOrigin { url, is_own: is_own_host(&request, &site) };
            ask_office(office.upstream(), &SsoStep::Begin { secret: attempt.secret, origin }).await
        }
        None => access.party.begin(&attempt.secret).await,
    };
    match begun {
        Ok(address) => with_cookies(redirect(&address), &cookies),
        Err(error) => refuse(&request, &site, next, &error).await,
    }
}

/// Returns the name for the session.
async fn finish_at_store(office: &OfficeUsers, secret: BrowserSecret, sealed_code: String) -> Result<String, SsoError> {
    let name = ask_office(office.upstream(), &SsoStep::Finish { secret, sealed_code }).await?;
    office.sync().await.map_err(|error| SsoCause::OfficeUnreachable.with(error))?;
    let copied = office.find(&name).await?.ok_or(SsoCause::OtherStore)?;
    Ok(office_session_name(&copied))
}

async fn callback(
    request: HttpRequest,
    access: Data<AccessState>,
    site: Data<Site>,
    authenticator: Data<Authenticator>,
    query: Query<CallbackQuery>,
) -> HttpResult {
    let cookies = AttemptCookies { request: &request, is_secure: authenticator.is_secure(&request) };
    let Some(BrowserAttempt { secret, next }) = cookies.find(&query.state) else {
        let onward = if access.is_store {
            Err(SsoCause::StaleAttempt.into())
        } else {
            access.party.return_to_store(&query).await
        };
        return match onward {
            Ok(address) => with_cookies(redirect(&address), &[]),
            Err(error) => refuse(&request, &site, "/", &error).await,
        };
    };

    // Anybody can make up a code, and each one costs a request from the allowance that the provider gives this client.
    let from = web::client::address(&request);
    if let Err(wait) = access.code_throttle.attempt(&[&from]) {
        return layout::sign_in(&request, &site, next_address(&next), "", Some(&wait.into())).await;
    }
    let finished = match &access.office_users {
        Some(office) => finish_at_store(office, secret, query.code.clone()).await,
        None => access.party.finish(&secret, &query).await,
    };
    let used = cookies.removal(cookies.name(&query.state));
    match finished {
        Ok(name) => {
            access.code_throttle.forgive(&[&from]);
            tracing::info!(name, from, "signed in through the identity provider");
            let session = authenticator.open_session(&request, name).await?;
            with_cookies(layout::signed_in(&request, &next)?, &[session, used])
        }
        Err(error) => with_cookies(refuse(&request, &site, &next, &error).await?, &[used]),
    }
}
