//! A typed basket under the published promotions and, on a promotion's own page, that one too.

use std::collections::BTreeMap;

use actix_web::web::Query;
use chrono::{Datelike, Days};
use domain::ids::{ItemCode, StoreId};
use domain::item::Item;
use domain::limits::{AMOUNT_MAX, QUANTITY_MAX};
use domain::money::{Money, Price};
use domain::prices::PriceQuery;
use domain::promotion::{
    Basket, BasketCustomer, BasketLine, Promotion, PromotionOutcome, PromotionRules, SaleContext, coupon,
};
use domain::quantity::Quantity;
use domain::rounding::line_amount;
use domain::validation::{ValidationError, check_count};
use domain::vat::VatRate;
use domain::{require, validation_error};
use serde::Deserialize;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, FormData, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, Section};
use web::texts::Localizer;

use super::editor::TENDERS;
use super::{PLACE_OPTIONS, TRIAL, ViewerPage, field, goods, refusal, render, typed};
use crate::book::{BookError, PromotionBook};
use crate::catalogue::{self, FoundItems};
use crate::explain::{self, ExplainedLine};

/// The basket travels in the address.
const LINES_MAX: usize = 100;

#[derive(Default, Deserialize)]
pub(super) struct TrialQuery {
    pub(super) basket: String,
    try_store: String,
    try_at: String,
    try_member: bool,
    try_birthday: bool,
    try_groups: String,
    try_code: String,
    try_coupon: bool,
    try_tender: String,
    try_points: String,
    /// The goods expire in this many days.
    try_expires: String,
}

impl TrialQuery {
    pub(super) fn empty() -> Lenient<TrialQuery> {
        Lenient { value: TrialQuery::default(), pairs: FormData::new() }
    }

    fn has_customer(&self) -> bool {
        self.try_member || self.try_birthday || !self.try_groups.is_empty() || !self.try_points.is_empty()
    }
}

pub(super) struct TrialLine {
    pub(super) quantity: Quantity,
    pub(super) item: Item,
}

/// One way to read a typed line. "7 Up" may be an item's name, or seven pieces of "Up".
struct LineReading<'a> {
    quantity: Quantity,
    name: &'a str,
}

pub(super) struct TrialOutcome {
    /// It names the store and the moment that were assumed.
    note: String,
    pub(super) lines: Vec<ExplainedLine>,
}

fn form(l10n: &Localizer, action: &str, pairs: &FormData) -> Form {
    let mut tenders = vec![choice("", l10n.tr("none"))];
    tenders.extend(TENDERS.iter().map(|tender| choice(*tender, l10n.tr(&format!("tender-{tender}")))));
    let fields = [
        ("basket", FieldKind::Texts),
        ("try_store", FieldKind::Text),
        ("try_at", FieldKind::Moment),
        ("try_member", FieldKind::Flag),
        ("try_birthday", FieldKind::Flag),
        ("try_groups", FieldKind::Text),
        ("try_code", FieldKind::Text),
        ("try_coupon", FieldKind::Flag),
        ("try_tender", FieldKind::Choice(tenders)),
        ("try_points", FieldKind::Text),
        ("try_expires", FieldKind::Text),
    ];
    let fields = fields.map(|(name, kind)| {
        let field = field(l10n, name, kind).with(text(pairs, name));
        if name == "try_store" { field.suggests(PLACE_OPTIONS).folded(l10n.tr("try-more")) } else { field }
    });
    Form::get(action, fields.into(), l10n.tr("try"))
}

/// Reads a line that begins with a quantity: "3 × Milk", "0.5 CHEESE", "2 group: Drinks @ 250".
fn split_quantity<'a>(l10n: &Localizer, line: &'a str) -> Option<LineReading<'a>> {
    let at = line.find([' ', '*', '×', '\t'])?;
    let quantity = typed::decimal(l10n, "", line[..at].trim_end_matches(['x', 'х'])).ok()?;
    let rest = line[at..].trim_start_matches([' ', '*', '×', '\t']);
    let name = ["x ", "х "].iter().find_map(|sign| rest.strip_prefix(sign)).unwrap_or(rest).trim();
    Some(LineReading { quantity, name })
}

/// The whole line is tried as a name first.
fn readings<'a>(l10n: &Localizer, line: &'a str) -> impl Iterator<Item = LineReading<'a>> {
    std::iter::once(LineReading { quantity: Quantity::ONE, name: line }).chain(split_quantity(l10n, line))
}

/// Makes an item from a group and a price, for something that is not in the catalogue, such as a ticket.
fn unlisted_item(l10n: &Localizer, text: &str) -> Option<Item> {
    let (group, price) = goods::group_in(text)?.rsplit_once('@')?;
    let price = typed::decimal::<Price>(l10n, "", price).ok()?;
    if price.is_negative() || price.rounded() > AMOUNT_MAX {
        return None;
    }
    let group = group.trim();
    let item = Item::new(ItemCode(group.to_owned()), group.to_owned(), Money::ZERO, VatRate::None);
    Some(Item { price, group: Some(item.name.clone()), ..item })
}

fn read_line(l10n: &Localizer, found: &FoundItems, line: &str) -> Result<TrialLine, ValidationError> {
    for LineReading { quantity, name } in readings(l10n, line) {
        let item = unlisted_item(l10n, name).or_else(|| found.resolve(name).items.into_iter().next());
        let Some(item) = item else { continue };
        let fits =
            quantity.is_positive() && quantity <= QUANTITY_MAX && line_amount(item.price, quantity) <= AMOUNT_MAX;
        require!(fits, "basket", "bad-number", given = line);
        return Ok(TrialLine { quantity, item });
    }
    Err(validation_error!("basket", "bad-item", given = line))
}

async fn read_basket(book: &PromotionBook, l10n: &Localizer, basket: &str) -> Result<Vec<TrialLine>, BookError> {
    let lines: Vec<&str> = typed::list(basket, &[';']).collect();
    check_count("basket", lines.len(), LINES_MAX)?;

    let names: Vec<&str> = lines.iter().flat_map(|line| readings(l10n, line)).map(|reading| reading.name).collect();
    let found = catalogue::look_up(&book.database.reader, &names, &[]).await?;
    Ok(lines.into_iter().map(|line| read_line(l10n, &found, line)).collect::<Result<_, _>>()?)
}

fn sale_context(
    book: &PromotionBook,
    rules: &PromotionRules,
    tested: Option<&Promotion>,
    query: &TrialQuery,
) -> Result<SaleContext, ValidationError> {
    let begins = tested.and_then(|tested| tested.from).filter(|from| *from > book.now());
    let at = typed::moment("try_at", &query.try_at)?.or(begins).unwrap_or(book.now());
    let customer = query.has_customer().then(|| BasketCustomer {
        groups: typed::list(&query.try_groups, &[',']).map(str::to_owned).collect(),
        birthday: query.try_birthday.then(|| (at.month(), at.day())),
        ..BasketCustomer::default()
    });

    let mut codes: Vec<String> = typed::list(&query.try_code, &[',']).map(str::to_owned).collect();
    if query.try_coupon {
        for promotion in &rules.promotions {
            if tested.is_none_or(|tested| tested.id == promotion.id) && promotion.asks("coupon") {
                codes.push(coupon::code(promotion, 0));
            }
        }
    }

    Ok(SaleContext {
        at,
        till: 1,
        sequence: 1,
        customer,
        codes,
        tender: serde_json::from_value(query.try_tender.as_str().into()).ok(),
        points: if query.try_points.is_empty() { Money::ZERO } else { typed::money("try_points", &query.try_points)? },
        barred: Vec::new(),
    })
}

/// The `tested` promotion takes part even as a draft.
pub(super) async fn run(
    book: &PromotionBook,
    l10n: &Localizer,
    tested: Option<&Promotion>,
    query: &TrialQuery,
    mut lines: Vec<TrialLine>,
) -> Result<TrialOutcome, BookError> {
    let reader = &book.database.reader;
    let mut rules = catalogue::rules(reader).await?;
    rules.promotions.retain(|promotion| tested.is_none_or(|tested| tested.id != promotion.id));
    rules.promotions.extend(tested.cloned());

    let place = goods::stores(book, &query.try_store).await?.pop_first();
    let place = place.or_else(|| tested?.stores.first().cloned()).unwrap_or_default();
    let code = rules.groups.zones.get(&place).and_then(|zone| zone.first()).unwrap_or(&place);
    // No store is called this, so it has only what is for the whole chain.
    let store = StoreId::new(code).or_else(|_| StoreId::new(web::texts::NOTHING)).expect("a dash is a code");

    let occasion = sale_context(book, &rules, tested, query)?;
    let prices = catalogue::prices(reader, lines.iter().map(|line| line.item.code.0.as_str())).await?;
    let price_query = PriceQuery {
        places: &rules.groups.places(&store),
        at: occasion.at.and_utc().fixed_offset(),
        version: u64::MAX,
    };
    let days_left = typed::whole("try_expires", &query.try_expires)?;

    let mut articles = Vec::new();
    for (line, TrialLine { quantity, item }) in (1..).zip(&mut lines) {
        let item_prices = prices.get(&item.code.0).cloned().unwrap_or_default();
        item_prices.put_on(item, price_query);
        let mut article = BasketLine::new(line, item.code.clone(), item.price, *quantity);
        article.group = item.group.clone();
        article.unit = item.unit;
        article.is_discountable = item.discountable && !item.gift_card;
        article.facts.least_price = item.least_price;
        article.facts.facets = item.facets();
        item_prices.note_in(&mut article.facts, price_query);
        article.facts.expires = days_left.and_then(|days| occasion.at.date().checked_add_days(Days::new(days.into())));
        article.facts.barcode = item.barcodes.first().cloned();
        articles.push(article);
    }
    let basket = Basket { occasion, articles };
    let outcome = rules.apply(&store, &basket);

    let store_name = if place.is_empty() { l10n.tr("all-stores") } else { book.directory().node_name(store.as_str()) };
    let at = l10n.moment(basket.occasion.at);
    let mut note = l10n.tr_with("try-assumed", [("store", store_name.into()), ("at", at.into())]);
    if tested.is_some_and(|tested| outcome.considered.iter().all(|promotion| promotion.promotion != tested.id)) {
        note = format!("{note} {}", l10n.tr("try-missed"));
    }
    Ok(TrialOutcome { note, lines: explain_lines(l10n, &lines, &basket, &outcome) })
}

fn explain_lines(
    l10n: &Localizer,
    lines: &[TrialLine],
    basket: &Basket,
    outcome: &PromotionOutcome,
) -> Vec<ExplainedLine> {
    let mut discounts: BTreeMap<u32, Vec<(u32, Money)>> = BTreeMap::new();
    for share in &outcome.shares {
        discounts.entry(share.line).or_default().push((share.promotion, share.amount));
    }

    let mut explained = Vec::with_capacity(lines.len());
    for (article, TrialLine { quantity, item }) in basket.articles.iter().zip(lines) {
        let discounts = discounts.get(&article.line).map(Vec::as_slice).unwrap_or_default();
        explained.push(ExplainedLine {
            description: format!("{} × {}", l10n.number(&quantity.to_string()), item.name),
            regular: article.regular,
            amount: article.regular - discounts.iter().map(|(_, amount)| *amount).sum(),
            reasons: explain::reasons(l10n, article.line, discounts, &outcome.considered),
        });
    }
    explained
}

/// Shows the form, and the answer if a basket was typed. A refusal goes into `flash`.
pub(super) async fn section(
    page: &Page<impl Sized, PromotionBook>,
    action: &str,
    tested: Option<&Promotion>,
    query: &Lenient<TrialQuery>,
    flash: &mut Flash,
) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let mut section = Section::new(l10n.tr("tab-trial")).note(l10n.tr("try-note"));
    if !query.basket.is_empty() {
        let outcome = async { run(page, l10n, tested, query, read_basket(page, l10n, &query.basket).await?).await };
        match outcome.await {
            Ok(TrialOutcome { note, lines }) => {
                let regular: Money = lines.iter().map(|line| line.regular).sum();
                let paid: Money = lines.iter().map(|line| line.amount).sum();
                section = section.note(note).table(l10n, &explain::table(&lines), "", |_| None);
                section.facts =
                    vec![(l10n.tr("try-pays"), page.amount(paid)), (l10n.tr("try-saves"), page.amount(regular - paid))];
            }
            Err(BookError::Database(error)) => return Err(HttpError::internal(error)),
            Err(error) => flash.refusal = Some(refusal(l10n, error)),
        }
    }
    section.forms.push(form(l10n, action, &query.pairs));
    Ok(section)
}

pub(super) async fn page(page: ViewerPage, query: Query<Lenient<TrialQuery>>) -> HttpResult {
    let mut flash = Flash::default();
    let section = section(&page, TRIAL, None, &query, &mut flash).await?;
    render(&page, &page.tr("tab-promotions"), TRIAL, flash, vec![section])
}
