//! Finds stored receipts and shows them, at the head office and at a store server.
//!
//! Must never: change anything, or read more than a bounded number of receipts for one request.

mod api;
mod contributions;
mod list;
mod mailing;
mod query;
pub mod rights;
mod search;
mod tables;
mod till_search;
mod view;
mod z_report;

use domain::ids::StoreId;
use program::staff::{Staff, WorkTime};
use std::collections::BTreeMap;
use std::sync::LazyLock;

use link::datasets::read::by_keys;
use link::requests::{MailReceiptRpc, SearchReceiptsRpc};
use messages::v1::receipt::Receipt;
use messages::v1::settings::{ReceiptText, SettingsSection as _, TILL_SETTINGS};
use program::directory::DirectoryCache;
use program::feature::{NodeContext, Registration};
use program::mail::Mailer;
use program::recovery::FeatureRecovery;
use runtime::clock::Clock;
use sea_orm::{DatabaseConnection, DbErr};
use trade::receipts::StoredReceiptKind;
use web::address::escaped;
use web::menu::{MenuGroup, MenuItem};
use web::page::{AppState, Page};
use web::rights::ViewSales;
use web::routes::{GuardedRoute, get, post};
use web::site::Pages;
use web::texts::{Localizer, Texts};

use crate::rights::MailReceipts;

pub use mailing::forward_mail_requests;

/// A mail that was sent stays sent.
pub const RECOVERY: FeatureRecovery = FeatureRecovery {
    area: "receipts",
    comes_back: &[],
    jumps: &[],
    loses: &[],
    own_routes: &["/receipts", "/api/v1/receipts"],
};

static TEXTS: LazyLock<Texts> = web::locales!("receipts.ftl");
const PATH: &str = "/receipts";
const MENU: [MenuItem; 1] =
    [MenuItem { href: PATH, label: "menu-receipts", right: ViewSales, group: MenuGroup::Sales, position: 10 }];

#[derive(Clone)]
struct ReceiptsState {
    mailer: Mailer,
    reader: DatabaseConnection,
    clock: Clock,
    directory: DirectoryCache,
}

impl ReceiptsState {
    async fn paper_settings(&self, store: &StoreId) -> Result<ReceiptText, DbErr> {
        let own = format!("{}/{store}", ReceiptText::NAME);
        let mut settings: BTreeMap<String, ReceiptText> =
            by_keys(&self.reader, TILL_SETTINGS, [&own, ReceiptText::NAME]).await?;
        Ok(settings.remove(&own).or(settings.remove(ReceiptText::NAME)).unwrap_or_default())
    }

    /// Lays the receipt out as it was printed, or as a copy.
    async fn printed(&self, receipt: &Receipt, copy: Option<ReceiptCopy<'_>>) -> Result<Vec<String>, DbErr> {
        let settings = self.paper_settings(&receipt.store).await?;
        let staff = Staff::with_numbers(&self.reader, [receipt.operator.0.as_str()]).await?;
        let cashier = match &copy {
            Some(copy) => copy.printed_by.to_owned(),
            None => staff.member(&receipt.operator.0, time_of(receipt)).name_or_number(),
        };
        let number = copy.as_ref().map(|copy| copy.number);
        let customer = match &receipt.customer {
            Some(number) => program::customers::by_number(&self.reader, number).await?.record,
            None => None,
        };
        let customer = customer.map(|record| record.name).unwrap_or_default();
        Ok(receipt_text::plain(&settings, &self.directory.current(), receipt, cashier, customer, number))
    }
}

struct ReceiptCopy<'a> {
    number: u32,
    printed_by: &'a str,
}

impl AppState for ReceiptsState {
    fn texts() -> &'static Texts {
        &TEXTS
    }
}

type ReceiptsPage = Page<ViewSales, ReceiptsState>;

pub fn register(context: &mut NodeContext) -> Registration {
    let state = ReceiptsState {
        reader: context.database.reader.clone(),
        clock: context.clock.clone(),
        directory: context.directory.clone(),
        mailer: context.mailer.clone(),
    };
    context.requests.route::<SearchReceiptsRpc>(state.clone());
    if state.mailer.has_queue() {
        context.requests.route::<MailReceiptRpc>(state.clone());
    }
    Ok(Some(Pages::new(&MENU, routes, state).contributes(contributions::contribute)))
}

fn routes() -> Vec<GuardedRoute> {
    let right = Some(ViewSales);
    let to_mail = Some(MailReceipts);
    let pages = [
        get(PATH, right, |route| route.to(list::page)).for_stores().follows_switcher(),
        get("/receipts/{store}/{till}/{sequence}", right, |route| route.to(view::page)).for_stores(),
        post("/receipts/{store}/{till}/{sequence}", to_mail, |route| route.to(view::mail)).for_stores(),
        get("/z-reports/{store}/{till}/{shift}", right, |route| route.to(z_report::page)).for_stores(),
    ];
    pages.into_iter().chain(api::routes()).collect()
}

struct LoadedReceipt {
    /// Only this tells whether the receipt was cancelled or parked.
    kind: StoredReceiptKind,
    /// Reports count it for this day, which is the one that it states unless somebody has corrected that.
    day: chrono::NaiveDate,
    receipt: Receipt,
}

impl LoadedReceipt {
    fn number(&self) -> String {
        number(self.receipt.store.as_str(), self.receipt.till, self.receipt.sequence)
    }

    fn address(&self) -> String {
        address(self.receipt.store.as_str(), self.receipt.till, self.receipt.sequence)
    }
}

/// Returns a receipt's number as people say it: "S1/2-117".
fn number(store: &str, till: impl std::fmt::Display, sequence: impl std::fmt::Display) -> String {
    format!("{store}/{till}-{sequence}")
}

fn address(store: &str, till: impl std::fmt::Display, sequence: impl std::fmt::Display) -> String {
    format!("{PATH}/{}/{till}/{sequence}", escaped(store))
}

fn label(l10n: &Localizer, name: &str) -> String {
    l10n.tr(&format!("column-{}", name.replace('_', "-")))
}

fn time_of(receipt: &Receipt) -> WorkTime {
    WorkTime::At(receipt.at.timestamp_millis())
}
