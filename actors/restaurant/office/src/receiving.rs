//! The head office takes the entries of its restaurants, each once, and passes their losses on.

use std::collections::BTreeSet;
use std::sync::Arc;

use chrono::{DateTime, FixedOffset, NaiveDate, NaiveDateTime};
use db::QueryExt;
use db::bulk::UpsertSpec;
use db::database::Database;
use db::filter::SqlFilter;
use domain::ids::StoreId;
use domain::money::Money;
use domain::quantity::Quantity;
use domain::word::word_of;
use futures_util::future::LocalBoxFuture;
use link::apply::Peer;
use link::requests::{RequestRefusal, Responder, require_store};
use program::feature::{NodeContext, Registration};
use program::hand_in::{EntryCursor, HandInEntries, HandInTables};
use program::recovery::FeatureRecovery;
use restaurant::event::{IncidentGoods, IncidentKind};
use restaurant::reports::entry::{COLUMNS, ReportEntry, TIME_FORMAT};
use restaurant::reports::wire::HandInEntriesRpc;
use restaurant::reports::{CHAIN_REPORTS, CHAIN_TEXTS};
use sea_orm::{DbErr, Value};
use web::components::dotted;
use web::page::AppState;
use web::site::Pages;
use web::texts::Texts;

/// The stores send a restored head office what it lacks.
pub const RECOVERY: FeatureRecovery = FeatureRecovery::stateless("restaurant");

const LOSSES: [IncidentKind; 4] = [IncidentKind::Void, IncidentKind::Waste, IncidentKind::Comp, IncidentKind::WalkOut];
static TABLES: HandInTables = HandInTables {
    entries: UpsertSpec { key: &["store", "id"], ..UpsertSpec::new("restaurant_entry", COLUMNS) },
    cursors: "restaurant_cursor",
};

/// Something was ordered and not paid for.
pub struct OrderLoss {
    /// It is unique in its store.
    pub id: String,
    pub kind: IncidentKind,
    pub business_day: NaiveDate,
    /// A loss that an earlier release logged has its local time with an offset of zero, and no goods.
    pub at: DateTime<FixedOffset>,
    /// It is 0 for a phone, and where the till is not known.
    pub till: i64,
    pub waiter: String,
    /// It is empty unless the loss is of one known dish.
    pub code: String,
    pub name: String,
    pub quantity: Quantity,
    pub amount: Money,
    /// It names the table, the dish and the reason.
    pub description: String,
    /// These were made, and are on no receipt.
    pub goods: Vec<IncidentGoods>,
}

/// Gives a store's losses to other features before their entries are committed. After a failure it gets them again,
/// so it must book each id once.
pub type BookLosses = Arc<dyn Fn(StoreId, Vec<OrderLoss>) -> LocalBoxFuture<'static, anyhow::Result<()>> + Send + Sync>;

pub fn register(context: &mut NodeContext, book_losses: BookLosses) -> Registration {
    let receiver = EntryReceiver { database: context.database.clone(), book_losses };
    context.requests.route::<HandInEntriesRpc>(receiver.clone());
    let reports = CHAIN_REPORTS.bind(context.database.reader.clone()).listed_if(crate::has_restaurants);
    Ok(Some(Pages::new(&[], Vec::new, receiver).reports(reports)))
}

#[derive(Clone)]
struct EntryReceiver {
    database: Database,
    book_losses: BookLosses,
}

impl AppState for EntryReceiver {
    fn texts() -> &'static Texts {
        &CHAIN_TEXTS
    }
}

impl Responder<HandInEntriesRpc> for EntryReceiver {
    fn admit(&self, from: &Peer) -> Result<(), RequestRefusal> {
        require_store(from, "only a store reports its orders")
    }

    async fn respond(&self, from: &Peer, handed: HandInEntries<ReportEntry>) -> Result<EntryCursor, RequestRefusal> {
        let store: StoreId = from.name.parse().map_err(RequestRefusal::other)?;
        let receiver = self.clone();
        // In a task of its own the work runs to its end, even if the line is cut meanwhile.
        let taking = tokio::task::spawn_local(async move {
            TABLES.take(&receiver.database, store.as_str(), handed, |entries| receiver.book(&store, entries)).await
        });
        taking.await.map_err(RequestRefusal::other)?.map_err(RequestRefusal::other)
    }
}

impl EntryReceiver {
    /// Books the losses among the new entries, and returns the rows of all new ones.
    async fn book(&self, store: &StoreId, entries: Vec<ReportEntry>) -> anyhow::Result<Vec<Value>> {
        let entries = self.unknown(store, entries).await?;
        let losses = Vec::from_iter(entries.iter().filter_map(loss_of));
        if !losses.is_empty() {
            (self.book_losses)(store.clone(), losses).await?;
        }

        let store = Value::from(store.as_str());
        Ok(entries.into_iter().flat_map(|entry| std::iter::once(store.clone()).chain(entry.values())).collect())
    }

    async fn unknown(&self, store: &StoreId, entries: Vec<ReportEntry>) -> Result<Vec<ReportEntry>, DbErr> {
        let mut filter = SqlFilter::default();
        filter.and("store = ?", store.as_str());
        filter.among("id", Some(entries.iter().map(|entry| entry.id.as_str()).collect()));
        let select = db::sql(format!("SELECT id FROM restaurant_entry WHERE {}", filter.sql), filter.values);
        let known = BTreeSet::from_iter(select.fetch_column::<String>(&self.database.reader).await?);

        let mut unknown = Vec::new();
        for entry in entries {
            let is_known =
                known.contains(&entry.id) || (entry.is_redone && self.has_earlier_form(store, &entry).await?);
            if !is_known {
                unknown.push(entry);
            }
        }
        Ok(unknown)
    }

    /// A store that goes back to a backup from before its upgrade makes the last rows of the earlier release again,
    /// under other ids. That release counted tips and incidents on the day of the calendar.
    async fn has_earlier_form(&self, store: &StoreId, entry: &ReportEntry) -> Result<bool, DbErr> {
        let mut filter = SqlFilter::default();
        filter.and("store = ?", store.as_str());
        filter.and("business_day >= ?", entry.business_day);
        filter.and("business_day <= ?", entry.business_day.succ_opt());
        filter.and("time IN ('', ?)", &entry.time);
        filter.and("hour = ?", entry.hour);
        filter.and("kind = ?", &entry.kind);
        filter.and("order_id = ?", &entry.order_id);
        filter.and("waiter = ?", &entry.waiter);
        filter.and("place = ?", &entry.place);
        filter.and("name = ?", &entry.name);
        filter.and("amount = ?", entry.amount);
        let select = format!("SELECT id FROM restaurant_entry WHERE at_ms = 0 AND {} LIMIT 1", filter.sql);
        Ok(db::sql(select, filter.values).fetch_value::<String>(&self.database.reader).await?.is_some())
    }
}

fn loss_of(entry: &ReportEntry) -> Option<OrderLoss> {
    let kind = LOSSES.into_iter().find(|kind| entry.is_incident && word_of(kind) == entry.kind)?;
    Some(OrderLoss {
        id: entry.id.clone(),
        kind,
        business_day: entry.business_day,
        at: moment_of(entry)?,
        till: entry.till,
        waiter: entry.waiter.clone(),
        code: entry.code.clone(),
        name: entry.name.clone(),
        quantity: Quantity::from_thousandths(entry.quantity),
        amount: Money::from_minor(entry.amount),
        description: dotted(&[&entry.place, &entry.name, &entry.reason]),
        goods: serde_json::from_str(&entry.goods).unwrap_or_default(),
    })
}

fn moment_of(entry: &ReportEntry) -> Option<DateTime<FixedOffset>> {
    let local = NaiveDateTime::parse_from_str(&entry.time, TIME_FORMAT).ok()?.and_utc();
    let instant = if entry.at_ms == 0 { local } else { DateTime::from_timestamp_millis(entry.at_ms)? };
    let offset = FixedOffset::east_opt((local.timestamp() - instant.timestamp()).try_into().ok()?)?;
    Some(instant.with_timezone(&offset))
}
