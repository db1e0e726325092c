//! The head office's pages and REST routes for promotions and prices.

mod api;
mod bulk;
mod contributions;
mod editor;
mod goods;
mod group;
mod groups;
mod kinds;
mod places;
mod preview;
pub(crate) mod price_list;
mod prices;
mod promotion;
mod record;
mod results;
mod sentence;
mod trial;
mod typed;

use domain::prices::PriceDocument;
use domain::promotion::Promotion;
use web::forms::{Field, FieldKind};
use web::http_error::{HttpError, HttpResult};
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::page_layout::{Flash, PageLayout, Section};
use web::rights::{ChangeCatalogue, ViewCatalogue, ViewSales};
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::table::Cell;
use web::texts::{Localizer, Texts};

pub(crate) use self::group::TargetKind;
use crate::book::{BookError, PromotionBook};
use crate::reports::REPORTS;
use crate::wording::{error_message, label};

type ViewerPage = Page<ViewCatalogue, PromotionBook>;
type EditorPage = Page<ChangeCatalogue, PromotionBook>;

const PROMOTIONS: &str = "/promotions";
pub(crate) const PRICES: &str = "/price-documents";
const GROUPS: &str = "/promotions/groups";
const GROUP: &str = "/promotions/group";
const PLACE_OPTIONS: &str = "/promotions/places";
const AUDIENCE_OPTIONS: &str = "/promotions/audiences";
const PREVIEW: &str = "/promotions/preview";
const TRIAL: &str = "/promotions/try";
const EXPLAIN: &str = "/promotions/explain";
const UNWRAPPED_CHARS_MAX: usize = 60;
const MENU: [MenuItem; 5] = [
    MenuItem {
        href: PROMOTIONS,
        label: "all-promotions",
        right: ViewCatalogue,
        group: MenuGroup::Promotions,
        position: 10,
    },
    MenuItem { href: TRIAL, label: "tab-trial", right: ViewCatalogue, group: MenuGroup::Promotions, position: 11 },
    MenuItem { href: EXPLAIN, label: "tab-explain", right: ViewSales, group: MenuGroup::Promotions, position: 12 },
    MenuItem { href: GROUPS, label: "tab-groups", right: ChangeCatalogue, group: MenuGroup::Promotions, position: 14 },
    MenuItem { href: PRICES, label: "tab-prices", right: ViewCatalogue, group: MenuGroup::Items, position: 30 },
];

impl AppState for PromotionBook {
    fn texts() -> &'static Texts {
        &crate::TEXTS
    }
}

pub(crate) fn pages(book: PromotionBook) -> Pages {
    let reports = REPORTS.bind(book.database.reader.clone());
    Pages::new(&MENU, routes, book).reports(reports).contributes(contributions::contribute)
}

fn routes() -> Vec<GuardedRoute> {
    let pages = [
        get(PROMOTIONS, Some(ViewCatalogue), |route| route.to(promotion::list)).for_stores(),
        get("/promotions/new", Some(ChangeCatalogue), |route| route.to(promotion::new)),
        get(PLACE_OPTIONS, Some(ChangeCatalogue), |route| route.to(places::options)),
        get(AUDIENCE_OPTIONS, Some(ChangeCatalogue), |route| route.to(places::audience_options)),
        post(PREVIEW, Some(ChangeCatalogue), |route| route.to(preview::panels)),
        get(TRIAL, Some(ViewCatalogue), |route| route.to(trial::page)),
        get(EXPLAIN, Some(ViewSales), |route| route.to(results::explain)),
        get(GROUPS, Some(ChangeCatalogue), |route| route.to(groups::page)),
        post(GROUPS, Some(ChangeCatalogue), |route| route.to(groups::save)),
        get(GROUP, Some(ChangeCatalogue), |route| route.to(group::page)),
        post(GROUP, Some(ChangeCatalogue), |route| route.to(group::save)),
        get("/promotions/end", Some(ChangeCatalogue), |route| route.to(bulk::page::<Promotion>)),
        post("/promotions/end", Some(ChangeCatalogue), |route| route.to(bulk::submit::<Promotion>)),
        get("/price-documents/end", Some(ChangeCatalogue), |route| route.to(bulk::page::<PriceDocument>)),
        post("/price-documents/end", Some(ChangeCatalogue), |route| route.to(bulk::submit::<PriceDocument>)),
        get("/promotions/{id}", Some(ViewCatalogue), |route| route.to(promotion::page)).for_stores(),
        post("/promotions/{id}", Some(ChangeCatalogue), |route| route.to(promotion::submit)),
        get("/promotions/{id}/coupons", Some(ChangeCatalogue), |route| route.to(results::coupons)),
        get(PRICES, Some(ViewCatalogue), |route| route.to(prices::list)).for_stores(),
        get("/price-documents/{id}", Some(ViewCatalogue), |route| route.to(prices::page)).for_stores(),
        post("/price-documents/{id}", Some(ChangeCatalogue), |route| route.to(prices::submit)),
    ];
    price_list::routes::all().into_iter().chain(pages).chain(api::routes()).collect()
}

/// Makes an optional field with the label and the help that belong to its name.
fn field(l10n: &Localizer, name: &str, kind: FieldKind) -> Field {
    let help = l10n.find(&format!("help-{}", name.replace('_', "-"))).unwrap_or_default();
    Field::new(name, label(l10n, name), kind).optional().help(help)
}

/// Makes a cell that takes several lines if its text is long.
fn wrapping(text: String) -> Cell {
    let tone = if text.chars().count() > UNWRAPPED_CHARS_MAX { "wide" } else { "" };
    Cell::text(text).tone(tone)
}

fn refusal(l10n: &Localizer, error: impl Into<BookError>) -> HttpError {
    match error.into() {
        BookError::Invalid(invalid) => web::forms::refusal(l10n, error_message(l10n, &invalid), &invalid),
        BookError::Unknown => HttpError::no_such_page(),
        BookError::Database(error) => HttpError::internal(error),
    }
}

fn render<R>(
    page: &Page<R, PromotionBook>,
    title: &str,
    here: &str,
    flash: Flash,
    sections: Vec<Section>,
) -> HttpResult {
    page.render_sheet(title, here, &PageLayout { flash, sections, ..PageLayout::default() })
}
