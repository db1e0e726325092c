//! The head office's pages and REST routes for promotions and prices.

mod api;
mod editor;
mod goods;
mod groups;
mod kinds;
mod prices;
mod promotion;
mod record;
mod results;
mod trial;
mod typed;

use actix_web::HttpResponse;
use domain::prices::PriceDocument;
use domain::promotion::Promotion;
use domain::validation::Mistake;
use web::page::{Ground, Page};
use web::refusal::Refusal;
use web::rights::Right::{ChangeCatalogue as Change, ViewCatalogue as View, ViewSales};
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::routes::{Guarded, get, post, put};
use web::sheet::{Section, Sheet, Told};
use web::site::{MenuGroup, MenuItem, Pages};
use web::texts::{Texts, Words};

use crate::book::{Book, BookError};

type Viewer = Page<ViewCatalogue, Book>;
type Editor = Page<ChangeCatalogue, Book>;
type Answer = Result<HttpResponse, Refusal>;

const PROMOTIONS: &str = "/promotions";
const PRICES: &str = "/price-documents";
const GROUPS: &str = "/promotions/groups";
const TRIAL: &str = "/promotions/try";
const EXPLAIN: &str = "/promotions/explain";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PROMOTIONS, label: "menu-promotions", right: View, group: MenuGroup::Promotions }];

impl Ground for Book {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(book: Book) -> Pages {
    Pages::new(&MENU, routes, book).described(include_str!("../openapi.json"))
}

fn routes() -> Vec<Guarded> {
    vec![
        get(PROMOTIONS, Some(View), |route| route.to(promotion::list)).for_stores(),
        get("/promotions/new", Some(Change), |route| route.to(promotion::new)),
        get(TRIAL, Some(View), |route| route.to(trial::page)),
        get(EXPLAIN, Some(ViewSales), |route| route.to(results::explain)),
        get(GROUPS, Some(Change), |route| route.to(groups::page)),
        post(GROUPS, Some(Change), |route| route.to(groups::save)),
        get("/promotions/{id}", Some(View), |route| route.to(promotion::page)).for_stores(),
        post("/promotions/{id}", Some(Change), |route| route.to(promotion::act)),
        get("/promotions/{id}/coupons", Some(Change), |route| route.to(results::coupons)),
        get(PRICES, Some(View), |route| route.to(prices::list)).for_stores(),
        get("/price-documents/{id}", Some(View), |route| route.to(prices::page)).for_stores(),
        post("/price-documents/{id}", Some(Change), |route| route.to(prices::act)),
        get("/api/v1/promotions", Some(View), |route| route.to(api::promotions)),
        post("/api/v1/promotions", Some(Change), |route| route.to(api::publish::<Promotion>)),
        post("/api/v1/promotions/{id}/end", Some(Change), |route| route.to(api::end::<Promotion>)),
        put("/api/v1/promotions/groups", Some(Change), |route| route.to(api::groups)),
        post("/api/v1/price-documents", Some(Change), |route| route.to(api::publish::<PriceDocument>)),
        post("/api/v1/price-documents/{id}/end", Some(Change), |route| route.to(api::end::<PriceDocument>)),
    ]
}

fn label(words: &Words, field: &str) -> String {
    words.find(&format!("field-{}", field.replace('_', "-"))).unwrap_or_else(|| field.to_owned())
}

/// A mistake as a sentence, with the label of its field.
pub(crate) fn said(words: &Words, mistake: &Mistake) -> String {
    let why = web::forms::explain(words, mistake);
    if mistake.field.is_empty() {
        return why;
    }
    words.with("form-field", [("field", label(words, &mistake.field).into()), ("why", why.into())])
}

fn refusal(words: &Words, error: impl Into<BookError>) -> Refusal {
    match error.into() {
        BookError::Invalid(mistake) => Refusal::against_rules(said(words, &mistake)),
        BookError::Unknown => Refusal::no_such_page(),
        BookError::Database(error) => Refusal::failed(error),
    }
}

fn draw<R>(page: &Page<R, Book>, title: &str, tab: &'static str, told: Told, sections: Vec<Section>) -> Answer {
    let tabs = [
        (PROMOTIONS, "tab-promotions", View),
        (PRICES, "tab-prices", View),
        (TRIAL, "tab-trial", View),
        (EXPLAIN, "tab-explain", ViewSales),
        (GROUPS, "tab-groups", Change),
    ];
    let tabs = tabs
        .into_iter()
        .filter(|(path, _, right)| page.may(*right) && page.site.leads_to(path, &page.visitor))
        .map(|(path, key, _)| (path, page.say(key)));
    page.draw_sheet(title, PROMOTIONS, &Sheet { told, tabs: tabs.collect(), tab, sections, ..Sheet::default() })
}
