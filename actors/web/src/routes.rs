//! The routes of a node, each with the right it needs, and readable refusals of malformed requests.

use std::fmt::Display;

use actix_web::middleware::from_fn;
use actix_web::{Error, HttpRequest, Route, web};

use crate::refusal::Refusal;
use crate::rights::Right;
use crate::{assets, guard};

/// A route and the right it needs; `None`: open to everybody, and listed as such.
pub struct Guarded {
    pub method: &'static str,
    pub path: &'static str,
    pub right: Option<Right>,
    pub is_for_stores: bool,
    route: Route,
}

impl Guarded {
    fn new(method: &'static str, path: &'static str, right: Option<Right>, route: Route) -> Guarded {
        Guarded { method, path, right, is_for_stores: false, route }
    }

    /// Open the route to visitors who are bound to stores. Its handler must keep to `Visitor::stores` (WB-5).
    #[must_use]
    pub fn for_stores(self) -> Guarded {
        Guarded { is_for_stores: true, ..self }
    }

    fn into_route(self) -> Route {
        let Guarded { right, is_for_stores, route, .. } = self;
        match right {
            Some(right) => route.wrap(from_fn(move |request, next| guard::needs(right, is_for_stores, request, next))),
            None => route,
        }
    }
}

type Handled = fn(Route) -> Route;

pub fn get(path: &'static str, right: Option<Right>, route: Handled) -> Guarded {
    Guarded::new("GET", path, right, route(web::get()))
}

pub fn post(path: &'static str, right: Option<Right>, route: Handled) -> Guarded {
    Guarded::new("POST", path, right, route(web::post()))
}

pub fn put(path: &'static str, right: Option<Right>, route: Handled) -> Guarded {
    Guarded::new("PUT", path, right, route(web::put()))
}

pub fn delete(path: &'static str, right: Option<Right>, route: Handled) -> Guarded {
    Guarded::new("DELETE", path, right, route(web::delete()))
}

/// The largest bodies that are read.
#[derive(Clone, Copy, Debug)]
pub struct Limits {
    pub json_bytes_max: usize,
    pub form_bytes_max: usize,
}

/// Refuses a part of a request that cannot be read.
fn unusable<E: Display>(part: &'static str) -> impl Fn(E, &HttpRequest) -> Error {
    move |error, request| {
        Refusal::bad_request(format!("The {part} cannot be used: {error}.")).for_request(request).into()
    }
}

/// Serve these routes and the static assets. Anything else is a 404.
pub fn configure(config: &mut web::ServiceConfig, routes: Vec<Guarded>, limits: Limits) {
    config
        .app_data(
            web::JsonConfig::default()
                .limit(limits.json_bytes_max)
                .content_type_required(false)
                .error_handler(unusable("body")),
        )
        .app_data(web::QueryConfig::default().error_handler(unusable("address")))
        .app_data(web::FormConfig::default().limit(limits.form_bytes_max).error_handler(unusable("form")))
        .app_data(web::PathConfig::default().error_handler(unusable("address")))
        .configure(assets::configure);
    for guarded in routes {
        config.route(guarded.path, guarded.into_route());
    }
    config.default_service(web::to(async |request: HttpRequest| {
        Err::<actix_web::HttpResponse, Refusal>(Refusal::no_such_page().for_request(&request))
    }));
}
