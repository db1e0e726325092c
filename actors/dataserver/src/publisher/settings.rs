//! Settings of the tills: a section is checked as a whole and published as a whole.

use messages::v1::settings::TILL_SETTINGS;
use runtime::actor::{Handle, Scope};

use super::{CataloguePublisher, DatasetChange};
use crate::invalid::InvalidRecord;
use crate::requests::{PublishError, PublishSummary, PutTillSettings, RemoveTillSettings};
use crate::sections;

impl Handle<PutTillSettings> for CataloguePublisher {
    async fn handle(&mut self, message: PutTillSettings, _: &Scope<Self>) -> Result<PublishSummary, PublishError> {
        let PutTillSettings { key, json } = message;
        let kind = sections::find(&key.section)?;
        let located = |invalid| InvalidRecord::Settings { key: key.to_string(), section: kind.name, invalid };
        let body = kind.body(&json).map_err(located)?;
        self.publish(TILL_SETTINGS, DatasetChange::Put(vec![(key.to_string(), body)])).await
    }
}

impl Handle<RemoveTillSettings> for CataloguePublisher {
    async fn handle(&mut self, message: RemoveTillSettings, _: &Scope<Self>) -> Result<PublishSummary, PublishError> {
        sections::find(&message.key.section)?;
        self.publish(TILL_SETTINGS, DatasetChange::Remove(vec![message.key.to_string()])).await
    }
}
