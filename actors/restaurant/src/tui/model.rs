//! The waiter's screen as texts. It keeps the frame and the status line of the cashier's, and fills them anew.

use chrono::{DateTime, FixedOffset};
use domain::money::Money;
use tui::model::{self, DialogRow, LightModel, Pane, PaneRow, Prompt, Tone, ViewModel};
use web::texts::Localizer;

use super::dialogs::{ChoiceList, WaiterDialog, WaiterPrompt};
use super::picker::ModifierPicker;
use super::{WaiterMode, WaiterScreen, listed, order};
use crate::bill::{self, SERVICE_CODE};
use crate::order::{Check, CheckPart, Order};
use crate::view::{KitchenStatus, RestaurantView};

const DIALOG_WIDTH: u16 = 60;
const LIST_KEYS: [(&str, &str); 6] = [
    ("Enter", "key-open"),
    ("+", "key-new"),
    ("F10", "key-kitchen"),
    ("F9", "key-till"),
    ("F1", "key-help"),
    ("Ctrl+R", "key-goods"),
];
const ORDER_KEYS: [(&str, &str); 12] = [
    ("F2", "key-send"),
    ("+", "key-pay"),
    ("F7", "key-pre-bill"),
    ("F8", "key-more"),
    ("F1", "key-help"),
    ("Esc", "key-back"),
    ("F3", "key-fire"),
    ("F4", "key-seat"),
    ("F5", "key-course"),
    ("F6", "key-split"),
    ("-", "key-void"),
    ("*", "key-again"),
];
const HELP: [(&str, &str); 14] = [
    ("2*", "help-portions"),
    ("!", "help-note"),
    ("→", "help-browse"),
    ("- *", "help-fewer"),
    ("F2 F3", "help-send"),
    ("F4 F5", "help-seat"),
    ("F6", "help-split"),
    ("F7 +", "help-pay"),
    ("F8", "help-more"),
    ("F10", "help-kitchen"),
    ("F9", "help-till"),
    ("Ctrl+R", "help-goods"),
    ("● ○ ✓", "help-has"),
    ("+ ~ ‖ !", "help-lacks"),
];

/// A sign as well as a colour, for terminals and eyes that have none.
fn sign(light: Option<KitchenStatus>) -> (&'static str, Tone) {
    match light {
        Some(KitchenStatus::Ready) => ("✓", Tone::Good),
        Some(KitchenStatus::Has) => ("●", Tone::Good),
        Some(KitchenStatus::Probably) => ("○", Tone::Good),
        Some(KitchenStatus::Held) => ("‖", Tone::Plain),
        Some(KitchenStatus::OnItsWay) => ("~", Tone::Plain),
        Some(KitchenStatus::New) => ("+", Tone::Attention),
        Some(KitchenStatus::Lacks) => ("!", Tone::Bad),
        None => (" ", Tone::Plain),
    }
}

fn row(left: String, right: String) -> PaneRow {
    PaneRow { left, right, ..PaneRow::default() }
}

fn heading(left: String, right: String) -> PaneRow {
    PaneRow { tone: Tone::Heading, ..row(left, right) }
}

impl WaiterScreen {
    fn money(&self, amount: Money) -> String {
        self.figures.money(amount)
    }

    fn of_restaurant(&self) -> Localizer {
        crate::localizer(self.language)
    }

    /// What is down in the kitchen, as sentences.
    pub(super) fn troubles(&self, view: &RestaurantView) -> Vec<String> {
        let print = (self.kitchen_texts.localizer)(self.language);
        let down = view
            .kitchen
            .board
            .troubles
            .iter()
            .map(|(name, trouble)| format!("{name}: {}.", print.word(trouble.name())));
        view.kitchen.is_silent.then(|| self.localizer().tr("no-print-server")).into_iter().chain(down).collect()
    }

    /// Shown on the cashier's screen too: a cashier in the middle of a payment must see it as well.
    pub fn add_light(&self, view: &RestaurantView, model: &mut ViewModel) {
        let flagged = view.kitchen.board.flagged_count;
        let troubles = self.troubles(view);
        let works = flagged == 0 && troubles.is_empty();
        model.lights.push(LightModel {
            word: self.localizer().tr("light-kitchen"),
            works: Some(works),
            detail: String::new(),
        });
        let unprinted = (flagged > 0).then(|| self.localizer().tr_with("not-printed", [("count", flagged.into())]));
        let alone = (!view.is_online).then(|| self.localizer().tr("alone"));
        let banner = unprinted.into_iter().chain(alone).chain(troubles).chain(model.banner.take()).collect::<Vec<_>>();
        model.banner = (!banner.is_empty()).then(|| banner.join(" "));
    }

    /// Puts this screen in front.
    pub fn cover(&self, view: &RestaurantView, now: DateTime<FixedOffset>, model: &mut ViewModel) {
        let l10n = self.localizer();
        let (panes, keys, hint) = match self.mode {
            WaiterMode::List => ([self.orders(view, now), self.tables(view)], &LIST_KEYS[..], "hint-list"),
            WaiterMode::NewOrder | WaiterMode::Order(_) => {
                ([self.lines(view), self.menu(view)], &ORDER_KEYS[..], "hint-order")
            }
        };
        model.cover = Some(model::Overlay::Panes(panes));
        model.mode = l10n.tr(if self.mode == WaiterMode::List { "mode-orders" } else { "mode-order" });
        model.keys = keys.iter().map(|(key, text)| ((*key).to_owned(), l10n.tr(text))).collect();
        model.dialog = self.dialog.as_ref().map(|dialog| self.dialog(view, dialog));
        model.message = self.message.clone().or(model.message.take());
        let text = if self.dialog.is_some() { String::new() } else { self.entry.as_str().to_owned() };
        let hint = if self.dialog.is_some() { String::new() } else { l10n.tr(hint) };
        model.prompt = Prompt { text, hint, busy: String::new(), active: self.dialog.is_none() };
    }

    fn orders(&self, view: &RestaurantView, now: DateTime<FixedOffset>) -> Pane {
        let orders = listed(view);
        let texts = self.figures;
        let at = orders.iter().position(|order| Some(order.head.id) == self.listed).unwrap_or(0);
        let rows = orders.iter().enumerate().map(|(index, order)| {
            let head = &order.head;
            let (sign, tone) = sign(view.order_light(order));
            let is_billed = order.checks.iter().any(Check::is_locked);
            let state = if is_billed { self.localizer().tr("state-billed") } else { texts.age(now - head.opened) };
            let left = format!("{sign} {}  {}", bill::place(head, &self.of_restaurant()), head.waiter);
            PaneRow { tone, is_selected: index == at, ..row(left, format!("{state} {:>9}", self.money(order.total()))) }
        });
        Pane {
            title: heading(self.localizer().tr("open-orders"), orders.len().to_string()),
            rows: rows.collect(),
            foot: Vec::new(),
        }
    }

    fn tables(&self, view: &RestaurantView) -> Pane {
        /// Characters in a row of free tables, which fit the narrowest pane.
        const ROW_CHARS: usize = 26;
        let mut rows = Vec::new();
        for room in &view.menu.rooms {
            let free = room.tables.iter().filter(|table| view.floor.at_table(table).next().is_none());
            rows.push(heading(room.name.clone(), String::new()));
            let free = devices::printer::rows::wrap(
                &free.map(|table| table.replace(' ', "_")).collect::<Vec<_>>().join(" "),
                ROW_CHARS,
            );
            rows.extend(free.into_iter().map(|tables| row(format!(" {tables}"), String::new())));
        }
        if view.menu.dishes.is_empty() {
            rows.extend(
                devices::printer::rows::wrap(&self.localizer().tr("no-menu"), ROW_CHARS)
                    .into_iter()
                    .map(|text| row(text, String::new())),
            );
        }
        Pane { title: heading(self.localizer().tr("free-tables"), String::new()), rows, foot: Vec::new() }
    }

    fn check_state(&self, check: &Check) -> String {
        let l10n = self.localizer();
        let paid = check.parts.iter().filter(|part| **part == CheckPart::Paid).count();
        match check.claims().next() {
            Some((_, claim)) => l10n.tr_with("state-paying", [("till", claim.till.0.into())]),
            None if check.parts.len() > 1 => {
                l10n.tr_with("state-parts", [("paid", paid.into()), ("parts", check.parts.len().into())])
            }
            None if check.is_locked() => l10n.tr("state-billed"),
            None => String::new(),
        }
    }

    fn lines(&self, view: &RestaurantView) -> Pane {
        let l10n = self.localizer();
        let Some(order) = self.current_order(view) else {
            return Pane { title: heading(l10n.tr("new-order"), String::new()), ..Pane::default() };
        };
        let mut rows = Vec::new();
        let at = self.row_at(order::rows(order).len()).filter(|_| self.dish_at().is_none());
        let mut index = 0;
        for (number, check) in (1_u32..).zip(&order.checks) {
            if order.checks.len() > 1 || check.is_locked() {
                let name =
                    format!("{}  {}", l10n.tr_with("check", [("number", number.into())]), self.check_state(check));
                rows.push(heading(name, self.money(check.total())));
            }
            for one in check.rows() {
                let line = one.line();
                let (sign, tone) = sign(Some(view.light(order, one.line())));
                let seat = (line.seat > 0).then(|| l10n.tr_with("short-seat", [("number", line.seat.into())]));
                let course = (line.course > 1).then(|| l10n.tr_with("short-course", [("number", line.course.into())]));
                let right = seat.into_iter().chain(course).chain([format!("{:>8}", self.money(one.regular()))]);
                let left = format!("{sign} {} {}", one.count(), line.portion.name);
                rows.push(PaneRow {
                    tone,
                    is_selected: at == Some(index),
                    ..row(left, right.collect::<Vec<_>>().join(" "))
                });
                let note = Some(format!("! {}", line.portion.note)).filter(|_| !line.portion.note.is_empty());
                let details = line.portion.modifiers.iter().cloned().chain(note).collect::<Vec<_>>().join(", ");
                rows.extend((!details.is_empty()).then(|| row(format!("    {details}"), String::new())));
                index += 1;
            }
        }
        let guests = l10n.tr_with("guests", [("count", order.head.guests.into())]);
        let title =
            heading(format!("{}  {}", bill::place(&order.head, &self.of_restaurant()), order.head.waiter), guests);
        Pane { title, rows, foot: self.sums(order) }
    }

    fn sums(&self, order: &Order) -> Vec<PaneRow> {
        let l10n = self.localizer();
        let rows: Vec<_> = order.checks.iter().flat_map(|check| bill::rows(check, &self.of_restaurant())).collect();
        let discount: Money = rows.iter().map(|row| row.discount).sum();
        let service: Money = rows.iter().filter(|row| row.code.0 == SERVICE_CODE).map(|row| row.amount).sum();
        let parts = [(l10n.tr("order-discount"), -discount), (l10n.tr("service-charge"), service)];
        let parts = parts.into_iter().filter(|(_, sum)| !sum.is_zero()).map(|(name, sum)| row(name, self.money(sum)));
        parts.chain([heading(l10n.tr("order-total"), self.money(order.total()))]).collect()
    }

    fn menu(&self, view: &RestaurantView) -> Pane {
        let l10n = self.localizer();
        let mut rows = Vec::new();
        let mut section = None;
        for (index, dish) in self.dishes(view).into_iter().enumerate() {
            if self.entry.is_empty() && dish.section != section {
                section.clone_from(&dish.section);
                rows.push(heading(section.clone().unwrap_or_default(), String::new()));
            }
            // A file without codes gives each item its name as its code.
            let code = if dish.code.0 == dish.name { String::new() } else { format!("{} ", dish.code) };
            let left = view.floor.counts.stop_list.get(&dish.code).map(|stock| stock.left);
            let age = dish.min_age.map(|years| format!(" {years}+")).unwrap_or_default();
            let price = left.map(|left| format!("[{left}] ")).unwrap_or_default() + &self.money(dish.price);
            let tone = left.map_or(Tone::Plain, |left| if left == 0 { Tone::Bad } else { Tone::Attention });
            rows.push(PaneRow {
                tone,
                is_selected: self.dish_at() == Some(index),
                ..row(format!("{code}{}{age}", dish.name), price)
            });
        }
        let seat = (self.seat > 0).then(|| l10n.tr_with("for-seat", [("number", self.seat.into())]));
        let course = self.course.map(|course| l10n.tr_with("for-course", [("number", course.into())]));
        let title = heading(l10n.tr("menu-pane"), seat.into_iter().chain(course).collect::<Vec<_>>().join(", "));
        Pane { title, rows, foot: Vec::new() }
    }

    fn dialog(&self, view: &RestaurantView, dialog: &WaiterDialog) -> model::Dialog {
        let l10n = self.localizer();
        let (title, rows, foot) = match dialog {
            WaiterDialog::Help => {
                let rows =
                    HELP.iter().map(|(key, text)| DialogRow::Pair { left: (*key).to_owned(), right: l10n.tr(text) });
                return model::Dialog::new(l10n.tr("key-help"), rows.collect(), l10n.tr("foot-close"), 72);
            }
            WaiterDialog::List(ChoiceList { title, note, rows, at }) => {
                let note = (!note.is_empty()).then(|| DialogRow::Text(note.clone()));
                let rows =
                    rows.iter().enumerate().map(|(index, (text, _))| choice(index, *at, text.clone(), String::new()));
                (title.clone(), note.into_iter().chain(rows).collect(), "foot-choose")
            }
            WaiterDialog::Ask(question) => {
                let title = match question {
                    WaiterPrompt::NewGuests(table) => l10n.tr_with("new-guests", [("table", table.as_str().into())]),
                    WaiterPrompt::Left(_, name) => l10n.tr_with("stop-list", [("name", name.as_str().into())]),
                    _ => self
                        .current_order(view)
                        .map_or_else(|| l10n.tr("key-more"), |order| bill::place(&order.head, &self.of_restaurant())),
                };
                let field = DialogRow::Field {
                    label: l10n.tr(question.text()),
                    value: self.entry.as_str().to_owned(),
                    at: true,
                };
                (title, vec![field], "foot-ask")
            }
            WaiterDialog::Pick(picker) => self.modifiers(view, picker),
        };
        model::Dialog::new(title, rows, l10n.tr(foot), DIALOG_WIDTH)
    }

    fn modifiers(&self, view: &RestaurantView, picker: &ModifierPicker) -> (String, Vec<DialogRow>, &'static str) {
        let Some(group) = picker.group(&view.menu) else { return (picker.dish.clone(), Vec::new(), "foot-pick") };
        let rows = group.modifiers.iter().enumerate().map(|(index, modifier)| {
            let ticks = " ✓".repeat(picker.chosen(group).filter(|name| **name == modifier.name).count());
            let price =
                if modifier.price.is_zero() { String::new() } else { format!("+{}", self.money(modifier.price)) };
            choice(index, picker.at, format!("{}{ticks}", modifier.name), price)
        });
        let rule = DialogRow::Text(format!("{}: {}", group.name, group.rule(&self.of_restaurant())));
        let foot = if picker.chosen(group).count() < group.least as usize { "foot-choose" } else { "foot-pick" };
        (picker.dish.clone(), std::iter::once(rule).chain(rows).collect(), foot)
    }
}

fn choice(index: usize, at: usize, left: String, right: String) -> DialogRow {
    DialogRow::Choice {
        key: if index < 9 { (index + 1).to_string() } else { String::new() },
        left,
        right,
        chosen: index == at,
    }
}
