//! The head office of a chain: started, killed, and asked to publish.

use std::time::Duration;

use dataserver::pages::PublisherHandle;
use dataserver::requests::{
    NewOperator, PublishError, PublishSummary, PutBarcodeRules, PutItems, PutOperators, PutTillSettings, RemoveItems,
    SettingsKey,
};
use db::database::Database;
use domain::ids::{ItemCode, OperatorNumber, StoreId};
use hq_node::node::HqNode;
use hq_node::settings::HqSettings;
use machine::node_thread::NodeThread;
use messages::v1::catalogue::{BarcodeRule, Item, OperatorRole};
use runtime::reference::SendError;

use super::{Chain, ChainRefusal, HQ};

/// The display name of the head office.
const NAME: &str = "Head office";
/// One request may carry a whole catalogue.
const CATALOGUE_DEADLINE: Duration = Duration::from_secs(60);

impl Chain {
    pub(super) async fn start_hq(&mut self) -> anyhow::Result<()> {
        let mut settings = HqSettings::in_process(&self.options.data);
        settings.name = NAME.to_owned();
        settings.database = self.options.databases.get(HQ).cloned();
        settings.sections = self.options.sections.get(HQ).cloned().unwrap_or_default();
        settings.listen = self.options.hq_listen.clone();
        settings.ops_token = self.options.ops_token.clone();
        settings.admin_password = self.options.admin_password.clone();
        let clock = self.options.clock.clone();
        let thread = NodeThread::start("hq", move |_| HqNode::start_at(settings, clock)).await?;
        self.hub.up(HQ, thread.handle().acceptor());
        self.hq = Some(thread);
        Ok(())
    }

    pub(super) async fn stop_hq(&mut self) {
        if let Some(thread) = self.hq.take() {
            thread.handle().clone().shutdown().await;
            thread.kill().await;
        }
    }

    /// Kill the head office without warning and restart it on its files.
    pub async fn crash_hq(&mut self) -> anyhow::Result<()> {
        self.interrupt_hq(async {}).await
    }

    /// Does the same, and runs `meanwhile` while the head office is down.
    pub async fn interrupt_hq(&mut self, meanwhile: impl Future<Output = ()>) -> anyhow::Result<()> {
        self.hub.down(HQ);
        if let Some(thread) = self.hq.take() {
            thread.kill().await;
            meanwhile.await;
            self.start_hq().await?;
        }
        Ok(())
    }

    pub fn hq(&self) -> anyhow::Result<&HqNode> {
        let thread = self.hq.as_ref();
        thread.map(NodeThread::handle).ok_or_else(|| ChainRefusal::HqElsewhere.into())
    }

    pub(super) fn hq_database(&self) -> Option<Database> {
        self.hq.as_ref().map(|thread| thread.handle().database().clone())
    }

    /// Let a store link to the head office, if it runs in this process.
    pub(super) async fn admit(&self, store: &StoreId) -> anyhow::Result<()> {
        match &self.hq {
            Some(thread) => thread.handle().admit_store(store, &self.options.token).await,
            None => Ok(()),
        }
    }

    pub async fn put_items(&self, items: Vec<Item>) -> Result<(), ChainRefusal> {
        published(self.publisher()?.put_items.ask_within(CATALOGUE_DEADLINE, PutItems { items }).await)
    }

    pub async fn remove_item(&self, code: ItemCode) -> Result<(), ChainRefusal> {
        published(self.publisher()?.remove_items.ask(RemoveItems { codes: vec![code] }).await)
    }

    pub async fn put_barcode_rule(&self, rule: BarcodeRule) -> Result<(), ChainRefusal> {
        published(self.publisher()?.put_barcode_rules.ask(PutBarcodeRules { rules: vec![rule] }).await)
    }

    pub async fn put_operator(
        &self,
        number: OperatorNumber,
        name: String,
        pin: String,
        role: OperatorRole,
        card: Option<String>,
    ) -> Result<(), ChainRefusal> {
        let operators = vec![NewOperator { number, name, pin: Some(pin), role, card, stores: None, tax_number: None }];
        published(self.publisher()?.put_operators.ask(PutOperators { operators }).await)
    }

    /// Set a section of the tills' settings, for the chain or for one store.
    pub async fn put_till_settings(
        &self,
        section: String,
        store: Option<StoreId>,
        json: String,
    ) -> Result<(), ChainRefusal> {
        let put = PutTillSettings { key: SettingsKey { section, store }, json };
        published(self.publisher()?.put_till_settings.ask(put).await)
    }

    fn publisher(&self) -> Result<PublisherHandle, ChainRefusal> {
        let thread = self.hq.as_ref().ok_or(ChainRefusal::HqElsewhere)?;
        Ok(thread.handle().changes())
    }
}

fn published(answer: Result<Result<PublishSummary, PublishError>, SendError>) -> Result<(), ChainRefusal> {
    match answer {
        Ok(Ok(_)) => Ok(()),
        Ok(Err(refused)) => Err(ChainRefusal::NotPublished(refused)),
        Err(error) => Err(ChainRefusal::HqUnreachable(error)),
    }
}
