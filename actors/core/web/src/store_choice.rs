//! Keeps the store that a visitor has chosen in the switcher, and puts it into the addresses of pages that take one.

use actix_web::body::BoxBody;
use actix_web::cookie::{Cookie, SameSite};
use actix_web::dev::{ServiceRequest, ServiceResponse};
use actix_web::middleware::Next;
use actix_web::web::Data;
use actix_web::{Error, HttpMessage};
use domain::ids::StoreId;
use messages::v1::business::{Directory, StoreRecord};

use crate::address::escaped;
use crate::forms::FormData;
use crate::page_layout::redirect;
use crate::principal::{Principal, STORE_COOKIE};
use crate::site::Site;

/// An empty code stands for all stores.
pub(crate) fn cookie(code: &str) -> Cookie<'static> {
    Cookie::build(STORE_COOKIE, escaped(code)).path("/").same_site(SameSite::Lax).http_only(true).finish()
}

/// Lists the open stores that the visitor may see, in the order of their codes.
pub(crate) fn offered<'a>(directory: &'a Directory, principal: &Principal) -> impl Iterator<Item = &'a StoreRecord> {
    directory.stores.values().filter(|store| !store.is_closed && principal.stores.has(store.code.as_str()))
}

/// A store server has no switcher, and neither has a visitor with one store.
pub(crate) fn has_switcher(site: &Site, principal: &Principal) -> bool {
    !site.is_store_server() && offered(&site.directory(), principal).nth(1).is_some()
}

/// Ignores a choice that does not fit this visitor, such as one that another user has left in the browser.
pub(crate) fn chosen(site: &Site, principal: &Principal) -> Option<StoreId> {
    let code = principal.store_choice.as_deref().filter(|code| principal.stores.has(code))?;
    let store = site.directory().stores.get(code)?.code.clone();
    has_switcher(site, principal).then_some(store)
}

/// Redirects an address without `store` to the chosen store, so that links, files and bookmarks name what the page
/// shows. An address with `store` wins, and "all stores" in a page's own filter also resets the switcher.
pub(crate) async fn narrow(request: ServiceRequest, next: Next<BoxBody>) -> Result<ServiceResponse, Error> {
    let query: FormData = serde_urlencoded::from_str(request.query_string()).unwrap_or_default();
    let Some((_, asked)) = query.into_iter().find(|(name, _)| name == "store") else {
        return match address_with_choice(&request) {
            Some(address) => Ok(request.into_response(redirect(&address))),
            None => next.call(request).await,
        };
    };

    let is_reset = asked.is_empty() && request.cookie(STORE_COOKIE).is_some();
    if let Some(principal) = request.extensions_mut().get_mut::<Principal>() {
        principal.store_choice = Some(asked);
    }
    let mut answer = next.call(request).await?;
    if is_reset {
        answer.response_mut().add_cookie(&cookie(""))?;
    }
    Ok(answer)
}

fn address_with_choice(request: &ServiceRequest) -> Option<String> {
    let store = chosen(request.app_data::<Data<Site>>()?, request.extensions().get()?)?;
    let query = request.query_string();
    let separator = if query.is_empty() { "" } else { "&" };
    Some(format!("{}?{query}{separator}store={}", request.path(), escaped(store.as_str())))
}
