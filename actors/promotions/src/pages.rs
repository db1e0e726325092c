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

use domain::validation::ValidationError;
use web::http_error::{HttpError, HttpResult};
use web::page::{AppState, Page};
use web::page_layout::{Flash, PageLayout, Section};
use web::rights::Right::{ChangeCatalogue as Change, ViewCatalogue as View, ViewSales};
use web::rights::{ChangeCatalogue, ViewCatalogue};
use web::routes::{GuardedRoute, get, post};
use web::site::{MenuGroup, MenuItem, Pages};
use web::texts::{Localizer, Texts};

use crate::book::{BookError, PromotionBook};
use crate::reports::REPORTS;

type ViewerPage = Page<ViewCatalogue, PromotionBook>;
type EditorPage = Page<ChangeCatalogue, PromotionBook>;

const PROMOTIONS: &str = "/promotions";
const PRICES: &str = "/price-documents";
const GROUPS: &str = "/promotions/groups";
const TRIAL: &str = "/promotions/try";
const EXPLAIN: &str = "/promotions/explain";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PROMOTIONS, label: "menu-promotions", right: View, group: MenuGroup::Promotions }];

impl AppState for PromotionBook {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(book: PromotionBook) -> Pages {
    let reports = REPORTS.bind(book.database.reader.clone());
    Pages::new(&MENU, routes, book).reports(reports)
}

fn routes() -> Vec<GuardedRoute> {
    let pages = [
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
    ];
    pages.into_iter().chain(api::routes()).collect()
}

fn label(l10n: &Localizer, field: &str) -> String {
    l10n.find(&format!("field-{}", field.replace('_', "-"))).unwrap_or_else(|| field.to_owned())
}

/// A mistake as a sentence, with the label of its field.
pub(crate) fn error_message(l10n: &Localizer, invalid: &ValidationError) -> String {
    let why = web::forms::explain(l10n, invalid);
    if invalid.field.is_empty() {
        return why;
    }
    l10n.tr_with("form-field", [("field", label(l10n, &invalid.field).into()), ("why", why.into())])
}

fn refusal(l10n: &Localizer, error: impl Into<BookError>) -> HttpError {
    match error.into() {
        BookError::Invalid(invalid) => HttpError::against_rules(error_message(l10n, &invalid)),
        BookError::Unknown => HttpError::no_such_page(),
        BookError::Database(error) => HttpError::internal(error),
    }
}

fn render<R>(
    page: &Page<R, PromotionBook>,
    title: &str,
    tab: &'static str,
    flash: Flash,
    sections: Vec<Section>,
) -> HttpResult {
    let tabs = [
        (PROMOTIONS, "tab-promotions", View),
        (PRICES, "tab-prices", View),
        (TRIAL, "tab-trial", View),
        (EXPLAIN, "tab-explain", ViewSales),
        (GROUPS, "tab-groups", Change),
    ];
    let tabs = tabs
        .into_iter()
        .filter(|(path, _, right)| page.may(*right) && page.site.leads_to(path, &page.principal))
        .map(|(path, key, _)| (path, page.tr(key)));
    page.render_sheet(
        title,
        PROMOTIONS,
        &PageLayout { flash, tabs: tabs.collect(), tab, sections, ..PageLayout::default() },
    )
}
