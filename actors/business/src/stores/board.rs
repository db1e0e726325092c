//! A store and its tills as the pages show them: what each is doing, and what it has sold today.

use std::sync::Arc;

use askama::Template;
use domain::ids::StoreId;
use domain::money::Money;
use messages::v1::business::{Directory, StoreRecord, TillDevices, TillRecord};
use messages::v1::view::TillMode;
use runtime::clock::MINUTE_MS;
use sea_orm::DbErr;
use web::components::icon;
use web::page::Page;
use web::rights::ViewSales;
use web::texts::{Localizer, NOTHING};

use super::ports::{MachineContact, MachineStatus, TillTrade};
use super::{STORE, StoresState, TILL, store_address, till_address, till_title};

/// An older sale is shown by its time.
const RECENT_MINUTES: i64 = 60;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TillSummary {
    Selling,
    /// The shift is open, and the cashier has locked the till or signed off.
    Paused,
    ShiftClosed,
    /// It is linked, and has not reported yet or is too old to.
    Online,
    /// It went away between shifts.
    SwitchedOff,
    Offline,
    /// Its store is offline.
    Unknown,
    NotJoined,
    /// Its store has not heard of the revocation yet.
    BeingRevoked,
    Revoked,
    /// It is closed, and still has an open shift or receipts to deliver.
    Closing,
    Closed,
}

impl TillSummary {
    /// `server` is the machine of the till's store.
    pub(super) fn of(
        till: &TillRecord,
        machine: Option<&MachineStatus>,
        server: Option<&MachineStatus>,
    ) -> TillSummary {
        let setup = server.and_then(|server| server.server.as_ref());
        // Nothing is known of the server of a store that has finished closing.
        let is_gone = till.is_closed && server.is_none();
        if !is_gone && till.revoked_ms > setup.and_then(|setup| setup.last_revocation_ms) {
            return TillSummary::BeingRevoked;
        }

        let state = machine.and_then(|machine| machine.till.as_ref());
        let has_open_shift = state.is_some_and(|state| state.has_open_shift);
        let is_admitted = setup.is_some_and(|setup| {
            setup.enrolled_tills.contains(&till.number) || setup.local_tills.contains(&till.number)
        });
        let is_revoked = till.revoked_ms.is_some() && !is_admitted;
        if till.is_closed {
            let has_work = has_open_shift || machine.is_some_and(|machine| machine.unsent > 0);
            return if has_work && !is_revoked { TillSummary::Closing } else { TillSummary::Closed };
        }

        match (machine.map(|machine| machine.contact), state.map(|state| state.mode)) {
            _ if is_revoked => TillSummary::Revoked,
            (None, _) => TillSummary::NotJoined,
            (Some(MachineContact::Unknown), _) => TillSummary::Unknown,
            (Some(MachineContact::Offline), _) if has_open_shift => TillSummary::Offline,
            (Some(MachineContact::Offline), _) => TillSummary::SwitchedOff,
            (Some(MachineContact::Online), None) => TillSummary::Online,
            _ if !has_open_shift => TillSummary::ShiftClosed,
            (_, Some(TillMode::Locked | TillMode::SignedOff)) => TillSummary::Paused,
            _ => TillSummary::Selling,
        }
    }
}

/// A word with the class that colours it.
pub(super) struct StatusLabel {
    pub(super) text: String,
    pub(super) tone: &'static str,
}

pub(super) struct TillRow {
    pub(super) title: String,
    pub(super) address: String,
    pub(super) kind: TillSummary,
    pub(super) status: StatusLabel,
    pub(super) cashier: Option<String>,
    /// It has a tone only if something is wrong.
    pub(super) devices: StatusLabel,
    pub(super) last_sale: String,
    pub(super) sales: Option<String>,
}

#[derive(Template)]
#[template(path = "stores/card.html")]
pub(super) struct StoreCard {
    l10n: Localizer,
    name: String,
    address: String,
    pub(super) badge: StatusLabel,
    receipts: String,
    /// `None` for a visitor who may not see sales.
    sales: Option<String>,
    /// Imported receipts count for the store, though their tills have no row.
    other_sales: Option<String>,
    pub(super) tills: Vec<TillRow>,
}

/// The stores and tills as one visitor sees them. It outlives the request, for a live page.
#[derive(Clone)]
pub(super) struct StoreBoard {
    pub(super) state: StoresState,
    pub(super) l10n: Localizer,
    shows_sales: bool,
}

impl StoreBoard {
    pub(super) fn new<R>(page: &Page<R, StoresState>) -> StoreBoard {
        StoreBoard { state: StoresState::clone(page), l10n: page.l10n, shows_sales: page.may(ViewSales) }
    }

    pub(super) fn directory(&self) -> Arc<Directory> {
        self.state.records.directory()
    }

    pub(super) fn server(&self, store: &StoreId) -> Option<MachineStatus> {
        self.state.chain.machine(store.as_str())
    }

    pub(super) fn till_status(&self, till: &TillRecord) -> Option<MachineStatus> {
        // The list asks this of every till of the chain, so the name is joined without building a `TillAddress`.
        self.state.chain.machine(&[till.store.as_str(), &till.number.0.to_string()].join("/"))
    }

    /// A server of an earlier release does not read the records.
    pub(super) fn old_server_warning(&self, store: &StoreId) -> Option<String> {
        let is_old = self.server(store).is_some_and(|status| {
            status.contact == MachineContact::Online && status.runs_other_release && status.server.is_none()
        });
        is_old.then(|| self.l10n.tr("store-too-old"))
    }

    /// Where the law may require a fiscal device, a till waits until somebody has said whether it has one.
    pub(super) fn devices_warning(&self, till: &TillRecord) -> Option<String> {
        let is_waiting = !till.has_chosen_devices && !self.directory().profile(&till.store).needs_no_fiscal_device();
        is_waiting.then(|| self.l10n.tr("till-choose-devices"))
    }

    /// It has every till of the store, closed ones too.
    pub(super) async fn card(&self, store: &StoreRecord) -> Result<StoreCard, DbErr> {
        let trade = self.state.chain.trade(&store.code).await?;
        let server = self.server(&store.code);
        let directory = self.directory();
        let row = |till: &TillRecord| {
            self.row(till, store, server.as_ref(), trade.get(&till.number).copied().unwrap_or_default())
        };
        let tills: Vec<TillRow> = directory.tills_of(&store.code).map(row).collect();
        let receipts: i64 = trade.values().map(|till| till.receipts).sum();
        let is_listed = |number| directory.tills_of(&store.code).any(|till| till.number == number);
        let unlisted = trade.iter().filter(|(number, _)| !is_listed(**number));
        let other_sales: Money = unlisted.map(|(_, till)| till.net_sales).sum();
        Ok(StoreCard {
            other_sales: self.money(other_sales).filter(|_| other_sales != Money::ZERO),
            l10n: self.l10n,
            name: store.name.clone(),
            address: store_address(STORE, &store.code),
            badge: self.badge(store, server.as_ref(), &tills),
            receipts: self.l10n.tr_with("stores-receipts", [("count", receipts.into())]),
            sales: self.money(trade.values().map(|till| till.net_sales).sum()),
            tills,
        })
    }

    fn badge(&self, store: &StoreRecord, server: Option<&MachineStatus>, tills: &[TillRow]) -> StatusLabel {
        let l10n = &self.l10n;
        let offline = tills.iter().filter(|till| till.kind == TillSummary::Offline).count();
        let has_work = tills.iter().any(|till| till.kind == TillSummary::Closing)
            || server.is_some_and(|status| status.unsent > 0);
        let (text, tone) = match server {
            _ if store.is_closed && has_work => (l10n.tr("status-closing"), "is-warn"),
            _ if store.is_closed => (l10n.tr("status-closed"), ""),
            None => (l10n.tr("status-not-joined"), ""),
            Some(server) if server.contact != MachineContact::Online => {
                (self.offline(&store.code, Some(server)), "is-bad")
            }
            Some(_) if offline > 0 => (l10n.tr_with("stores-tills-offline", [("count", offline.into())]), "is-bad"),
            Some(_) => (l10n.tr("status-online"), "is-good"),
        };
        StatusLabel { text, tone }
    }

    fn row(&self, till: &TillRecord, store: &StoreRecord, server: Option<&MachineStatus>, trade: TillTrade) -> TillRow {
        let l10n = &self.l10n;
        let machine = self.till_status(till);
        let in_effect = TillRecord { is_closed: till.is_closed || store.is_closed, ..till.clone() };
        let kind = TillSummary::of(&in_effect, machine.as_ref(), server);
        let (text, tone) = match kind {
            TillSummary::Selling => (l10n.tr("status-selling"), "is-good"),
            TillSummary::Paused => (l10n.tr("status-paused"), "is-info"),
            TillSummary::ShiftClosed => (l10n.tr("status-shift-closed"), ""),
            TillSummary::Online => (l10n.tr("status-online"), "is-good"),
            TillSummary::SwitchedOff => (l10n.tr("status-switched-off"), ""),
            TillSummary::Offline => (self.offline(&till.store, machine.as_ref()), "is-bad bad"),
            TillSummary::Unknown => (l10n.tr("status-unknown"), ""),
            TillSummary::NotJoined => (l10n.tr("status-not-joined"), ""),
            TillSummary::BeingRevoked => (l10n.tr("status-being-revoked"), "is-warn"),
            TillSummary::Revoked => (l10n.tr("status-revoked"), ""),
            TillSummary::Closing => (l10n.tr("status-closing"), "is-warn"),
            TillSummary::Closed => (l10n.tr("status-closed"), ""),
        };

        TillRow {
            title: till_title(l10n, till),
            address: till_address(TILL, till),
            kind,
            status: StatusLabel { text, tone },
            cashier: machine.as_ref().and_then(|machine| machine.till.as_ref()?.cashier.clone()),
            devices: self.devices(till, machine.as_ref()),
            last_sale: trade
                .last_receipt_ms
                .map_or_else(|| NOTHING.to_owned(), |at_ms| self.recency(&till.store, at_ms)),
            sales: self.money(trade.net_sales),
        }
    }

    fn devices(&self, till: &TillRecord, machine: Option<&MachineStatus>) -> StatusLabel {
        let online = machine.filter(|machine| machine.contact == MachineContact::Online);
        let Some(state) = online.and_then(|machine| machine.till.as_ref()) else {
            return StatusLabel { text: self.l10n.tr("status-unknown"), tone: "" };
        };
        let is_bare = till.devices == TillDevices::default()
            && state.setup.as_ref().is_some_and(|setup| setup.overridden.is_empty());
        let (key, tone) = match &state.setup {
            _ if state.has_payment_to_check => ("devices-payment", "is-bad"),
            _ if state.device_fault.is_some() => ("devices-fault", "is-bad"),
            Some(setup) if setup.is_change_waiting => ("devices-waiting", "is-info"),
            _ if is_bare => ("devices-none", ""),
            _ => ("devices-no-fault", ""),
        };
        StatusLabel { text: self.l10n.tr(key), tone }
    }

    fn offline(&self, store: &StoreId, machine: Option<&MachineStatus>) -> String {
        match machine.and_then(|machine| machine.silent_since_ms) {
            Some(since_ms) => {
                self.l10n.tr_with("status-offline-since", [("time", self.moment(store, since_ms).into())])
            }
            None => self.l10n.tr("status-offline"),
        }
    }

    fn money(&self, amount: Money) -> Option<String> {
        self.shows_sales.then(|| self.l10n.amount(amount.into(), self.directory().currency()))
    }

    fn recency(&self, store: &StoreId, at_ms: i64) -> String {
        match (self.state.clock.now_ms() - at_ms) / MINUTE_MS {
            0 => self.l10n.tr("stores-just-now"),
            minutes @ 1..RECENT_MINUTES => self.l10n.tr_with("stores-minutes-ago", [("count", minutes.into())]),
            _ => self.moment(store, at_ms),
        }
    }

    /// An instant on the store's clock, with its date unless that is today.
    pub(super) fn moment(&self, store: &StoreId, at_ms: i64) -> String {
        let clock = self.state.clock.of_store(store.as_str());
        let local = clock.local(at_ms);
        if local.date_naive() == clock.now().date_naive() {
            return self.l10n.time_of_day(local.time());
        }
        self.l10n.moment(local.naive_local())
    }
}
