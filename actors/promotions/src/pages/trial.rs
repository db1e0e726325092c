//! A typed basket under the published promotions and, on a promotion's own page, that one too.

use std::collections::BTreeMap;

use actix_web::web::Query;
use chrono::{Datelike, Days};
use domain::ids::{ItemCode, StoreId};
use domain::item::Item;
use domain::limits::{AMOUNT_MAX, QUANTITY_MAX};
use domain::money::{Money, Price};
use domain::prices::PriceQuery;
use domain::promotion::{Basket, BasketCustomer, BasketLine, Promotion, PromotionRules, SaleContext, coupon};
use domain::quantity::Quantity;
use domain::validation::{ValidationError, check_count};
use domain::{require, validation_error};
use serde::Deserialize;
use web::forms::lenient::Lenient;
use web::forms::{FieldKind, Form, FormData, choice, text};
use web::http_error::{HttpError, HttpResult};
use web::page::Page;
use web::page_layout::{Flash, Section};
use web::texts::Localizer;

use super::editor::TENDERS;
use super::{TRIAL, ViewerPage, field, goods, refusal, render, typed};
use crate::book::{BookError, PromotionBook};
use crate::catalogue;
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

struct TrialOutcome {
    /// It names the store and the moment that were assumed.
    note: String,
    lines: Vec<ExplainedLine>,
}

fn form(l10n: &Localizer, action: &str, sent: &FormData) -> Form {
    let tenders = TENDERS.iter().map(|tender| choice(*tender, l10n.tr(&format!("tender-{tender}"))));
    let fields = [
        ("basket", FieldKind::Texts),
        ("try_store", FieldKind::Text),
        ("try_at", FieldKind::Moment),
        ("try_member", FieldKind::Flag),
        ("try_birthday", FieldKind::Flag),
        ("try_groups", FieldKind::Text),
        ("try_code", FieldKind::Text),
        ("try_coupon", FieldKind::Flag),
        ("try_tender", FieldKind::Choice([choice("", l10n.tr("none"))].into_iter().chain(tenders).collect())),
        ("try_points", FieldKind::Text),
        ("try_expires", FieldKind::Text),
    ];
    Form::get(action, fields.map(|(name, kind)| field(l10n, name, kind).with(text(sent, name))).into(), l10n.tr("try"))
}

/// "3 × Milk", "0.5 CHEESE", "2 group: Drinks @ 250": the quantity if there is one, and the rest.
fn split_quantity<'a>(l10n: &Localizer, line: &'a str) -> Option<(Quantity, &'a str)> {
    let at = line.find([' ', '*', '×', '\t'])?;
    let quantity = typed::decimal(l10n, "", line[..at].trim_end_matches(['x', 'х'])).ok()?;
    let rest = line[at..].trim_start_matches([' ', '*', '×', '\t']);
    Some((quantity, ["x ", "х "].iter().find_map(|sign| rest.strip_prefix(sign)).unwrap_or(rest).trim()))
}

/// Something that is not in the catalogue, such as a ticket: its group and its price.
fn unlisted_item(l10n: &Localizer, text: &str) -> Option<Item> {
    let (group, price) = goods::group_in(text)?.rsplit_once('@')?;
    let price = typed::decimal::<Price>(l10n, "", price)
        .ok()
        .filter(|price| !price.is_negative() && price.rounded() <= AMOUNT_MAX)?;
    let item =
        Item::new(ItemCode(group.trim().to_owned()), group.trim().to_owned(), Money::ZERO, domain::vat::VatRate::None);
    Some(Item { price, group: Some(item.name.clone()), ..item })
}

async fn read_basket(book: &PromotionBook, l10n: &Localizer, basket: &str) -> Result<Vec<(Quantity, Item)>, BookError> {
    let lines: Vec<&str> = typed::list(basket, &[';']).collect();
    check_count("basket", lines.len(), LINES_MAX)?;
    let readings = |line| [Some((Quantity::ONE, line)), split_quantity(l10n, line)].into_iter().flatten();
    let names: Vec<&str> = lines.iter().flat_map(|line| readings(*line)).map(|(_, name)| name).collect();
    let known = catalogue::look_up(&book.database.reader, &names, &[]).await?;
    let item = |line| -> Result<(Quantity, Item), ValidationError> {
        let find = |name| unlisted_item(l10n, name).or_else(|| known.resolve(name).items.into_iter().next());
        let found = readings(line).find_map(|(quantity, name)| Some((quantity, find(name)?)));
        let (quantity, item) = found.ok_or_else(|| validation_error!("basket", "bad-item", given = line))?;
        let fits = quantity.is_positive() && quantity <= QUANTITY_MAX;
        require!(
            fits && domain::rounding::line_amount(item.price, quantity) <= AMOUNT_MAX,
            "basket",
            "bad-number",
            given = line
        );
        Ok((quantity, item))
    };
    Ok(lines.into_iter().map(item).collect::<Result<_, _>>()?)
}

fn sale_context(
    book: &PromotionBook,
    rules: &PromotionRules,
    own: Option<&Promotion>,
    query: &TrialQuery,
) -> Result<SaleContext, ValidationError> {
    let begins = own.and_then(|own| own.from).filter(|from| *from > book.now());
    let at = typed::moment("try_at", &query.try_at)?.or(begins).unwrap_or(book.now());
    let customer = query.has_customer().then(|| BasketCustomer {
        groups: typed::list(&query.try_groups, &[',']).map(str::to_owned).collect(),
        birthday: query.try_birthday.then(|| (at.month(), at.day())),
    });
    let coupons =
        rules.promotions.iter().filter(|promotion| query.try_coupon && own.is_none_or(|own| own.id == promotion.id));
    let codes = typed::list(&query.try_code, &[',']).map(str::to_owned);
    Ok(SaleContext {
        at,
        till: 1,
        sequence: 1,
        customer,
        codes: codes
            .chain(coupons.filter(|promotion| promotion.asks("coupon")).map(|promotion| coupon::code(promotion, 0)))
            .collect(),
        tender: serde_json::from_value(query.try_tender.as_str().into()).ok(),
        points: if query.try_points.is_empty() { Money::ZERO } else { typed::money("try_points", &query.try_points)? },
        barred: Vec::new(),
    })
}

async fn run(
    book: &PromotionBook,
    l10n: &Localizer,
    own: Option<&Promotion>,
    query: &TrialQuery,
) -> Result<TrialOutcome, BookError> {
    let reader = &book.database.reader;
    let mut rules = catalogue::rules(reader).await?;
    rules.promotions.retain(|promotion| own.is_none_or(|own| own.id != promotion.id));
    rules.promotions.extend(own.cloned());
    let place = goods::stores(book, &query.try_store).await?.pop_first();
    let place = place.or_else(|| own?.stores.first().cloned()).unwrap_or_default();
    let code = rules.groups.zones.get(&place).and_then(|zone| zone.first()).unwrap_or(&place);
    // No store is called this, so it has only what is for the whole chain.
    let store = StoreId::new(code).or_else(|_| StoreId::new(web::texts::NOTHING)).expect("a dash is a code");
    let occasion = sale_context(book, &rules, own, query)?;
    let mut items = read_basket(book, l10n, &query.basket).await?;
    let prices = catalogue::prices(reader, items.iter().map(|(_, item)| item.code.0.as_str())).await?;
    let wanted = PriceQuery {
        places: &rules.groups.places(&store),
        at: occasion.at.and_utc().fixed_offset(),
        version: u64::MAX,
    };
    let days_left = typed::whole("try_expires", &query.try_expires)?;
    let mut articles = Vec::new();
    for (line, (quantity, item)) in (1..).zip(&mut items) {
        let own = prices.get(&item.code.0).cloned().unwrap_or_default();
        own.put_on(item, wanted);
        let mut article = BasketLine::new(line, item.code.clone(), item.price, *quantity);
        article.group = item.group.clone();
        article.unit = item.unit;
        article.is_discountable = item.discountable;
        own.note_in(&mut article.facts, wanted);
        article.facts.expires = days_left.and_then(|days| occasion.at.date().checked_add_days(Days::new(days.into())));
        article.facts.barcode = item.barcodes.first().cloned();
        articles.push(article);
    }
    let store_name = if place.is_empty() { l10n.tr("all-stores") } else { book.directory().node_name(store.as_str()) };
    let assumed = [("store", store_name.into()), ("at", typed::display_moment(l10n, occasion.at).into())];
    let basket = Basket { occasion, articles };
    let outcome = rules.apply(&store, &basket);
    let mut taken: BTreeMap<u32, Vec<(u32, Money)>> = BTreeMap::new();
    for share in &outcome.shares {
        taken.entry(share.line).or_default().push((share.promotion, share.amount));
    }
    let priced = |(article, (quantity, item)): (&BasketLine, &(Quantity, Item))| {
        let taken = taken.get(&article.line).map_or(&[][..], Vec::as_slice);
        ExplainedLine {
            what: format!("{} × {}", l10n.number(&quantity.to_string()), item.name),
            regular: article.regular,
            amount: article.regular - taken.iter().map(|(_, amount)| *amount).sum(),
            reasons: explain::reasons(l10n, article.line, taken, &outcome.considered),
        }
    };
    let mut note = l10n.tr_with("try-assumed", assumed);
    if own.is_some_and(|own| outcome.considered.iter().all(|promotion| promotion.promotion != own.id)) {
        note = format!("{note} {}", l10n.tr("try-missed"));
    }
    Ok(TrialOutcome { note, lines: basket.articles.iter().zip(&items).map(priced).collect() })
}

/// The form, and the answer if a basket was typed. A refusal goes into `flash`.
pub(super) async fn section(
    page: &Page<impl Sized, PromotionBook>,
    action: &str,
    own: Option<&Promotion>,
    query: &Lenient<TrialQuery>,
    flash: &mut Flash,
) -> Result<Section, HttpError> {
    let l10n = &page.l10n;
    let mut section = Section::new(l10n.tr("tab-trial")).note(l10n.tr("try-note"));
    if !query.basket.is_empty() {
        match run(page, l10n, own, query).await {
            Ok(TrialOutcome { note, lines }) => {
                let regular: Money = lines.iter().map(|line| line.regular).sum();
                let paid: Money = lines.iter().map(|line| line.amount).sum();
                section = section.note(note).table(l10n, &explain::table(&lines), "", |_| None);
                section.facts =
                    vec![(l10n.tr("try-pays"), l10n.money(paid)), (l10n.tr("try-saves"), l10n.money(regular - paid))];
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
