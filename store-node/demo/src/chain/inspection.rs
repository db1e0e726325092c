//! Inspecting a chain: views, receipts, reports, chain heads, and waiting until all connected nodes agree.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::Context;
use backoffice::reports;
use dataserver::owner::CatalogueOwner;
use domain::ids::{StoreId, TillId};
use link::uplink::{Status, UplinkStatus};
use messages::v1::catalogue::{DATASETS, ITEMS};
use messages::v1::receipt::Receipt;
use messages::v1::view::TillView;
use runtime::clock::Clock;
use serde_json::Value;
use till::{ShowTill, records};
use web::report::ReportArguments;

use super::{Chain, ChainRefusal};

const REDIAL_WAIT_MAX: Duration = Duration::from_secs(5);
/// A head office elsewhere does not say when it has sent all datasets, so a silence of this length stands for that.
const DATASET_SILENCE_MS: i64 = 1_500;
const DATASET_WAIT_MAX: Duration = Duration::from_secs(30);
/// How often a state is checked while waiting for it.
const POLL_INTERVAL: Duration = Duration::from_millis(5);

impl Chain {
    pub async fn view(&self, store: &StoreId, till: TillId) -> anyhow::Result<Arc<TillView>> {
        Ok(self.till(store, till)?.show.ask(ShowTill).await?)
    }

    /// The number of the till's open receipt, or of its next one.
    pub async fn next_sequence(&self, store: &StoreId, till: TillId) -> anyhow::Result<u64> {
        Ok(self.view(store, till).await?.sequence)
    }

    /// The till's last receipt, if its number is `sequence` and it was not cancelled.
    pub async fn closed_receipt(
        &self,
        store: &StoreId,
        till: TillId,
        sequence: u64,
    ) -> anyhow::Result<Option<Receipt>> {
        let last = records::last_receipt(&self.till(store, till)?.database).await?;
        let ours = last.filter(|ended| ended.receipt.sequence == sequence && ended.is_closed());
        Ok(ours.map(|ended| ended.receipt))
    }

    /// Wait until every document has been applied and every till has the newest datasets, wherever links are up. Also
    /// does the day's work on accounts.
    pub async fn settle(&self, deadline: Duration) -> anyhow::Result<()> {
        let settled = async {
            if self.options.hq.is_some() {
                self.wait_for_remote_datasets().await?;
            }
            while self.accounts_turn().await? {}
            // Only a store that is behind is asked again and again. In the end all must agree in one pass.
            while let Some(store) = self.first_unsettled().await? {
                tokio::time::sleep(POLL_INTERVAL).await;
                while !self.is_settled(store).await? {
                    tokio::time::sleep(POLL_INTERVAL).await;
                }
            }
            Ok(())
        };
        tokio::time::timeout(deadline, settled).await.context("the connected nodes did not agree in time")?
    }

    async fn wait_for_remote_datasets(&self) -> anyhow::Result<()> {
        self.wait_for_links().await?;
        let deadline = Instant::now() + DATASET_WAIT_MAX;
        for store in self.stores.keys() {
            while may_get_datasets(&self.store_status(store).await?) && Instant::now() < deadline {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        }
        Ok(())
    }

    /// Waits until the lines that are up are connected. Nodes that have nothing to send agree without that, and yet
    /// could not ask each other anything. A node that is refused never connects, so the wait ends without an error.
    pub async fn wait_for_links(&self) -> anyhow::Result<()> {
        let deadline = Instant::now() + REDIAL_WAIT_MAX;
        while !self.are_links_connected().await? && Instant::now() < deadline {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn are_links_connected(&self) -> anyhow::Result<bool> {
        for (store, place) in &self.stores {
            if place.line_up && !self.store_status(store).await?.connected {
                return Ok(false);
            }
            for (till, _) in place.tills.iter().filter(|(_, till)| till.line_up) {
                if !self.till_status(store, *till).await?.connected {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    async fn first_unsettled(&self) -> anyhow::Result<Option<&StoreId>> {
        for store in self.stores.keys() {
            if !self.is_settled(store).await? {
                return Ok(Some(store));
            }
        }
        Ok(None)
    }

    async fn is_settled(&self, store: &StoreId) -> anyhow::Result<bool> {
        let place = self.place(store)?;
        for (till, till_place) in &place.tills {
            if till_place.line_up && !self.till_agrees(store, *till, place.line_up).await? {
                return Ok(false);
            }
        }
        if place.line_up && !agrees(&self.store_status(store).await?, &self.store_versions(store).await?) {
            return Ok(false);
        }
        self.accounts_agree(store, place.line_up).await
    }

    async fn till_agrees(&self, store: &StoreId, till: TillId, store_up: bool) -> anyhow::Result<bool> {
        let versions = if store_up { self.till_versions(store).await? } else { BTreeMap::new() };
        Ok(agrees(&self.till_status(store, till).await?, &versions))
    }

    /// Wait until a till has the same datasets as the head office, if its lines are up.
    pub async fn settle_catalogue(&self, store: &StoreId, till: TillId, deadline: Duration) -> anyhow::Result<()> {
        if !self.place(store)?.line_up || !self.till_place(store, till)?.line_up {
            return Ok(());
        }
        let arrived = async {
            let wanted = self.till_versions(store).await?;
            while !has_versions(&self.till_status(store, till).await?, &wanted) {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            anyhow::Ok(())
        };
        tokio::time::timeout(deadline, arrived).await.context("the catalogue did not reach the till in time")?
    }

    pub async fn till_status(&self, store: &StoreId, till: TillId) -> anyhow::Result<UplinkStatus> {
        Ok(self.till(store, till)?.link.ask(Status).await?)
    }

    pub async fn store_status(&self, store: &StoreId) -> anyhow::Result<UplinkStatus> {
        Ok(self.store(store)?.link.ask(Status).await?)
    }

    fn owns_items(&self, store: &StoreId) -> bool {
        self.options
            .sections
            .get(store.as_str())
            .is_some_and(|sections| CatalogueOwner::of(sections) == CatalogueOwner::Store)
    }

    /// The dataset versions that the tills of a store should have.
    async fn till_versions(&self, store: &StoreId) -> anyhow::Result<BTreeMap<&'static str, u64>> {
        let mut versions = self.store_versions(store).await?;
        if self.owns_items(store) {
            versions.insert(ITEMS, link::datasets::version(&self.store(store)?.database.reader, ITEMS).await?);
        }
        Ok(versions)
    }

    /// The dataset versions that a store should get from the head office. If that runs elsewhere, they are its own.
    async fn store_versions(&self, store: &StoreId) -> anyhow::Result<BTreeMap<&'static str, u64>> {
        let database = self.hq_database().unwrap_or(self.store(store)?.database.clone());
        let mut versions = link::datasets::versions(&database.reader, &DATASETS).await?;
        if self.owns_items(store) {
            versions.remove(ITEMS);
        }
        Ok(versions)
    }

    /// Run a report. The inner error says what is wrong with the request.
    pub async fn report(
        &self,
        name: &str,
        args: &BTreeMap<String, Value>,
        store: Option<&StoreId>,
        till: Option<TillId>,
    ) -> anyhow::Result<Result<Value, ChainRefusal>> {
        let needs = |needed| ChainRefusal::ReportNeeds { report: name.to_owned(), needed };
        if name == "shift" {
            let (Some(store), Some(till)) = (store, till) else {
                return Ok(Err(needs("a store and a till")));
            };
            let totals = records::shift(&self.till(store, till)?.database).await?;
            let rows: Vec<Value> = totals.iter().map(serde_json::to_value).collect::<Result<_, _>>()?;
            return Ok(Ok(Value::Array(rows)));
        }

        if name == "account" {
            let Some(card) = args.get("card").and_then(Value::as_str) else {
                return Ok(Err(needs("a card")));
            };
            return self.customer_accounts(card).await;
        }

        let report = match reports::REPORTS.find(name) {
            Ok(report) => report,
            Err(error) => return Ok(Err(ChainRefusal::Report(error))),
        };
        let database = if name == reports::sales::STORE_SALES.name {
            let Some(store) = store else { return Ok(Err(needs("a store"))) };
            self.store(store)?.database.clone()
        } else {
            match self.hq_database() {
                Some(database) => database,
                None => return Ok(Err(ChainRefusal::ReportElsewhere)),
            }
        };

        let arguments = match arguments(args) {
            Ok(arguments) => arguments,
            Err(refusal) => return Ok(Err(refusal)),
        };
        match report.run(&database.reader, &arguments).await {
            Ok(table) => Ok(Ok(web::report::render::json(&table))),
            Err(error) => Ok(Err(ChainRefusal::Report(error))),
        }
    }
}

fn may_get_datasets(line: &UplinkStatus) -> bool {
    line.connected && line.since_ms.max(line.dataset_kept_ms) > Some(Clock::system().now_ms() - DATASET_SILENCE_MS)
}

fn agrees(line: &UplinkStatus, wanted: &BTreeMap<&'static str, u64>) -> bool {
    line.lag == 0 && has_versions(line, wanted)
}

fn has_versions(line: &UplinkStatus, wanted: &BTreeMap<&'static str, u64>) -> bool {
    wanted.iter().all(|(dataset, version)| line.datasets.get(dataset).is_some_and(|received| received >= version))
}

fn arguments(args: &BTreeMap<String, Value>) -> Result<ReportArguments, ChainRefusal> {
    let mut arguments = ReportArguments::default();
    for (name, value) in args {
        let text = value.as_str().ok_or_else(|| ChainRefusal::ArgumentNotText { name: name.clone() })?;
        let day =
            || text.parse().map_err(|_| ChainRefusal::ArgumentNotADay { name: name.clone(), text: text.to_owned() });
        match name.as_str() {
            "by" => arguments.by = Some(text.to_owned()),
            "from" => arguments.from = Some(day()?),
            "to" => arguments.to = Some(day()?),
            "store" => arguments.store = Some(text.to_owned()),
            // The report itself checks all other arguments.
            _ => {
                arguments.more.insert(name.clone(), text.to_owned());
            }
        }
    }
    Ok(arguments)
}
