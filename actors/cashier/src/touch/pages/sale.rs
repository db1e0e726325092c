//! The sale: the input line, the tiles and the usual actions on the left, the receipt on the right.

use askama::Template;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::receipt::{PriceVat, ReceiptKind};
use domain::tender::Wallet;
use domain::text::masked;
use messages::v1::accounts::Identification;
use messages::v1::catalogue::Item;
use tui::tap::{KeyboardLayer, ScreenTap};

use super::button::{action_tap, key_tap, tap_json};
use super::keyboard::TouchKeyboard;
use super::lines::{ShownLine, TotalRow, item_count, shown_lines, totals};
use super::{PageSource, TouchButton, TouchMessage, capitalised, html, icon};
use crate::actions::CashierAction;
use crate::model::dialogs::customers::price_list_name;
use crate::model::figures::{account_summary, exchange_refund, money_balances, piece_count};
use crate::screen::ScreenStage;
use crate::texts::ScreenTexts;

#[derive(Template)]
#[template(path = "touch/tiles.html")]
pub(super) struct TileGrid {
    texts: ScreenTexts,
    tabs: Vec<GroupTab>,
    tiles: Vec<GoodsTile>,
    /// It says that there are no tiles, or not all.
    note: Option<String>,
}

struct GroupTab {
    tap: String,
    label: String,
    /// The favourites have none.
    tint: Option<&'static str>,
    is_current: bool,
}

struct GoodsTile {
    tap: String,
    name: String,
    price: String,
    note: String,
    picture: Option<String>,
    tint: &'static str,
    /// The open receipt has this many.
    count: i64,
}

pub(super) fn group_label(texts: &ScreenTexts, group: Option<&str>) -> String {
    match group {
        None => texts.tr("tap-favourites"),
        Some("") => texts.tr("tap-ungrouped"),
        Some(name) => name.to_owned(),
    }
}

impl TileGrid {
    pub(super) fn of_board(source: &PageSource<'_>) -> TileGrid {
        let PageSource { board, texts, .. } = source;
        let tabs = board.tabs.iter().map(|tab| GroupTab {
            tap: tap_json(&ScreenTap::Group(tab.group.clone())),
            label: match &tab.group {
                None if board.has_best_sellers => texts.tr("tap-best-sellers"),
                group => group_label(texts, group.as_deref()),
            },
            tint: tab.group.as_deref().map(|group| super::tint_of(Some(group))),
            is_current: tab.group == board.group,
        });
        let note = match board.items.is_empty() {
            true => Some(texts.tr("tap-no-tiles")),
            false => board.is_cut.then(|| texts.tr("tap-more-tiles")),
        };
        TileGrid { tabs: tabs.collect(), ..TileGrid::of_items(source, &board.items, note) }
    }

    pub(super) fn of_items(source: &PageSource<'_>, items: &[Item], note: Option<String>) -> TileGrid {
        let tiles = items.iter().map(|item| tile(source, item)).collect();
        TileGrid { texts: source.texts, tabs: Vec::new(), tiles, note }
    }
}

fn tile(source: &PageSource<'_>, item: &Item) -> GoodsTile {
    let PageSource { view, texts, .. } = source;
    let code = item.code.clone();
    let tap =
        if item.unit.is_weight() && view.counter.has_scale { ScreenTap::Weigh(code) } else { ScreenTap::Item(code) };
    let note = match item.min_age {
        _ if !item.unit.is_piece() => texts.tr_with("tap-per", [("unit", texts.unit(item.unit).into())]),
        Some(years) => format!("{years}+"),
        None => String::new(),
    };
    GoodsTile {
        tap: tap_json(&tap),
        name: item.name.clone(),
        price: if item.open_price.is_some() { String::new() } else { source.price(item.price) },
        note,
        picture: source.picture(&item.code.0),
        tint: super::tint_of(item.group.as_deref()),
        count: piece_count(view.lines.iter().filter(|line| line.code == item.code)),
    }
}

#[derive(Template)]
#[template(path = "touch/sale.html")]
struct SaleWork {
    texts: ScreenTexts,
    search_tap: String,
    typed: String,
    busy: Option<String>,
    keypad_button: TouchButton,
    tiles: TileGrid,
    keyboard: Option<TouchKeyboard>,
    actions: Vec<TouchButton>,
}

pub(super) fn work(source: &PageSource<'_>, busy: Option<String>) -> String {
    let PageSource { screen, view, .. } = source;
    let layer = screen.touch.keyboard.filter(|_| screen.stage(view) == ScreenStage::Sale);
    let other_layer = if layer.is_some() { None } else { Some(KeyboardLayer::Digits) };
    let is_empty = view.lines.is_empty() && view.exchange.is_none();
    let capitals = ScreenTap::Keyboard(Some(KeyboardLayer::Latin { is_capital: true }));
    let actions = match layer {
        Some(_) => vec![
            source.button("tap-clear", &key_tap("Esc")).icon("close"),
            source.button("tap-times", &ScreenTap::Type("*".to_owned())),
            source.button("tap-enter", &ScreenTap::Next).dark(),
        ],
        None => vec![
            source.action("tap-cancel-sale", CashierAction::CancelReceipt).icon("close").class("btn tall danger"),
            source.action("tap-park", CashierAction::Park).icon("park").disabled_if(is_empty),
            source.action("form-price", CashierAction::CheckPrice).icon("scan"),
            source.action("quick-button", CashierAction::Amount).icon("cash"),
            source.button("tap-coupon", &capitals).icon("ticket"),
            source.action("tap-discount", CashierAction::Discount).icon("percent").disabled_if(is_empty),
        ],
    };
    html(&SaleWork {
        texts: source.texts,
        search_tap: tap_json(&action_tap(CashierAction::Search, screen.entry.as_str())),
        typed: screen.entry.as_str().to_owned(),
        busy,
        keypad_button: source
            .button("tap-keypad", &ScreenTap::Keyboard(other_layer))
            .icon("keys")
            .current_if(layer.is_some()),
        tiles: TileGrid::of_board(source),
        keyboard: layer.map(|layer| TouchKeyboard::for_text(source, layer)),
        actions,
    })
}

#[derive(Template)]
#[template(path = "touch/customer.html")]
pub(super) struct CustomerHead {
    tap: String,
    initials: String,
    name: String,
    note: String,
    earns: Option<String>,
    remove: Option<TouchButton>,
}

impl CustomerHead {
    pub(super) fn new(source: &PageSource<'_>) -> CustomerHead {
        let PageSource { view, texts, .. } = source;
        let account = view.account.as_deref();
        let may_remove = view.customer.is_some() && source.screen.stage(view) == ScreenStage::Sale;
        let remove = source.action("tap-remove-customer", CashierAction::RemoveCustomer).icon("close").only_icon();
        let mut head = CustomerHead {
            remove: may_remove.then(|| remove.class("btn square bare")),
            tap: tap_json(&action_tap(CashierAction::Customer, "")),
            initials: String::new(),
            name: texts.tr("tap-add-customer"),
            note: String::new(),
            earns: account
                .filter(|account| account.earns.is_positive())
                .map(|account| points_earned(texts, account.earns)),
        };
        if let Some(number) = &view.customer {
            head.name = format!("{} {}", capitalised(&texts.tr("customer")), masked(number));
            head.note = account.and_then(|account| account_summary(account, texts)).unwrap_or_default();
        } else if let Some(order) = &view.order {
            head.name.clone_from(&order.customer);
            head.note.clone_from(&order.number);
        }
        if let Some(account) = account.filter(|account| !matches!(account.known, Some(Identification::Declined(_))))
            && let Some(record) = &account.record
        {
            head.name.clone_from(&record.name);
            head.initials = super::initials(&record.name);
            head.note.clone_from(&record.contact.note);
        }
        if let Some(account) = account
            && let Some(Identification::Customer(customer)) = &account.known
        {
            let points = customer.wallets.iter().find(|wallet| wallet.wallet == Wallet::Points);
            let left = points.map(|points| texts.money(points.balance - account.burned));
            let key = if customer.online { "tap-points" } else { "tap-points-stale" };
            let points = left.map(|left| texts.tr_with(key, [("points", left.into())]));
            let note = account.record.iter().map(|record| record.contact.note.clone()).filter(|note| !note.is_empty());
            head.note =
                Vec::from_iter(points.into_iter().chain(money_balances(customer, texts)).chain(note)).join(" · ");
            if !customer.name.is_empty() {
                head.initials = super::initials(&customer.name);
                head.name.clone_from(&customer.name);
            }
        }
        if let Some(list) = account.and_then(|account| price_list_name(account.record.as_ref()?, view)) {
            head.note = if head.note.is_empty() { list } else { format!("{list} · {}", head.note) };
        }
        head
    }
}

pub(super) fn points_earned(texts: &ScreenTexts, points: Money) -> String {
    texts.tr_with("tap-earns", [("points", texts.money(points).into())])
}

#[derive(Template)]
#[template(path = "touch/receipt.html")]
struct SaleSide {
    texts: ScreenTexts,
    customer: CustomerHead,
    taken_back: Vec<ShownLine>,
    cancel_exchange: Option<TouchButton>,
    rows: Vec<LineRow>,
    /// It says why goods that came back cannot be paid out yet.
    hint: Option<String>,
    message: Option<TouchMessage>,
    totals: Vec<TotalRow>,
    go: TouchButton,
}

struct LineRow {
    line: ShownLine,
    /// It is `None` on a closed receipt.
    tap: Option<String>,
    actions: Option<LineActions>,
}

struct LineActions {
    stepper: Option<QuantityStepper>,
    buttons: Vec<TouchButton>,
}

#[derive(Template)]
#[template(path = "touch/stepper.html")]
pub(super) struct QuantityStepper {
    fewer: TouchButton,
    value: String,
    more: TouchButton,
}

impl QuantityStepper {
    /// A step that is `None` cannot be taken.
    pub(super) fn new(
        texts: &ScreenTexts,
        name: &str,
        value: String,
        steps: [Option<ScreenTap>; 2],
    ) -> QuantityStepper {
        let step = |key, icon, tap: Option<ScreenTap>| {
            let label = texts.tr_with(key, [("name", name.into())]);
            TouchButton::new(label, tap.as_ref().unwrap_or(&ScreenTap::Dismiss))
                .icon(icon)
                .only_icon()
                .disabled_if(tap.is_none())
        };
        let [fewer, more] = steps;
        QuantityStepper { fewer: step("tap-fewer", "minus", fewer), value, more: step("tap-one-more", "plus", more) }
    }
}

fn line_actions(source: &PageSource<'_>, shown: &ShownLine) -> LineActions {
    let line = shown.number;
    let stepper = shown.pieces.clone().map(|pieces| {
        let fewer = Some(shown.quantity - Quantity::ONE).filter(|fewer| fewer.is_positive());
        let steps = [fewer, Some(shown.quantity + Quantity::ONE)];
        let taps = steps.map(|step| step.map(|quantity| ScreenTap::Quantity { line, quantity }));
        QuantityStepper::new(&source.texts, &shown.name, pieces, taps)
    });
    let buttons = vec![
        source.action("tap-discount", CashierAction::Discount).icon("percent").class("btn upright tall"),
        source.action("tap-details", CashierAction::Explain).icon("info").class("btn upright tall"),
        source.button("tap-remove", &ScreenTap::Remove { line }).icon("bin").class("btn upright tall danger"),
    ];
    LineActions { stepper, buttons }
}

pub(super) fn side(source: &PageSource<'_>, message: Option<TouchMessage>) -> String {
    let PageSource { screen, view, texts, .. } = source;
    let closed = screen.closed.as_deref();
    let lines = closed.map_or(&view.lines, |receipt| &receipt.lines);
    let chosen = screen.current_line(view).map(|line| line.line).filter(|_| closed.is_none());
    let is_selling = screen.stage(view) == ScreenStage::Sale;
    let rows = shown_lines(source, lines, chosen).into_iter().map(|line| LineRow {
        tap: closed.is_none().then(|| tap_json(&ScreenTap::Line(line.number))),
        actions: (Some(line.number) == chosen && is_selling).then(|| line_actions(source, &line)),
        line,
    });

    let total = closed.map_or(view.total, |receipt| receipt.total);
    // Where tax is added, the subtotal has a row of its own.
    let has_subtotal = closed.is_none() && view.tax.prices == PriceVat::Added;
    let amount = if has_subtotal { String::new() } else { source.price(total + view.discount) };
    let count = TotalRow { class: "", label: item_count(source, lines), amount };
    let refund = exchange_refund(view);
    let label = if view.kind == ReceiptKind::Return || refund.is_some() { "tap-refund" } else { "tap-pay" };
    let has_goods = view.lines.iter().any(|line| !line.voided);
    let go = source.action(label, CashierAction::Total).class("go").sum(source.price(refund.unwrap_or(view.due)));
    html(&SaleSide {
        texts: *texts,
        customer: CustomerHead::new(source),
        taken_back: view.exchange.iter().flat_map(|exchange| shown_lines(source, &exchange.lines, None)).collect(),
        cancel_exchange: (view.exchange.is_some() && is_selling)
            .then(|| source.button("menu-cancel-exchange", &ScreenTap::CancelExchange).icon("bin").class("btn danger")),
        rows: rows.collect(),
        hint: (view.exchange.is_some() && !has_goods).then(|| texts.tr("tap-exchange-needs-goods")),
        message,
        totals: [count].into_iter().chain(totals(source).into_iter().filter(|_| closed.is_none())).collect(),
        go: go.disabled_if(!has_goods || !is_selling),
    })
}
