//! Joins features on one page without their importing each other. The page names a [`PageTopic`], and each feature
//! answers with the figures, panels and inbox entries that it has for it.

pub(crate) mod topic;

use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use actix_web::web::Data;
use futures_util::future::join_all;

pub use self::topic::*;
use crate::authentication::Principal;
use crate::components::{PageLink, StatusTone};
use crate::http_error::HttpError;
use crate::page::{AppState, Page};
use crate::page_layout::{Html, PageLayout};
use crate::site::{Banner, Pages, Site};

/// A page is drawn without a feature that takes longer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);
/// The first search after a start waits for the catalogue to be read, because "nothing found" would be wrong.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(45);

impl Pages {
    /// Lets the feature add to the pages of others. No route guards `contribute`, so it must itself check the
    /// visitor's rights and keep to their stores.
    #[must_use]
    pub fn contributes<G, Answer>(mut self, contribute: fn(Page<(), G>, Rc<PageTopic>) -> Answer) -> Pages
    where
        G: AppState,
        Answer: Future<Output = ContributionResult> + 'static,
    {
        self.contributor = Some(Arc::new(move |site, principal, topic| {
            Box::pin(async move { contribute(Page::of_feature(site, principal)?, topic).await })
        }));
        self
    }
}

/// Asks all features at once, and puts their answers in order.
pub async fn gather(site: &Data<Site>, principal: &Principal, topic: PageTopic) -> Contribution {
    let mut all = Contribution::default();
    if matches!(topic, PageTopic::Inbox) {
        all.inbox.extend(site.banners(principal).into_iter().map(|banner| banner_entry(site, principal, banner)));
    }

    let timeout = if matches!(topic, PageTopic::Search(_)) { SEARCH_TIMEOUT } else { ANSWER_TIMEOUT };
    let topic = Rc::new(topic);
    let contributors = site.features_for(principal).filter_map(|feature| feature.contributor.as_ref());
    let answers = contributors.map(|contribute| contribute(site.clone(), principal.clone(), topic.clone()));
    for answer in join_all(answers.map(|answer| tokio::time::timeout(timeout, answer))).await {
        match answer {
            Ok(Ok(part)) => {
                all.item_tabs.extend(part.item_tabs);
                all.columns.extend(part.columns);
                all.figures.extend(part.figures);
                all.panels.extend(part.panels);
                all.inbox.extend(part.inbox);
                all.steps.extend(part.steps);
                all.uses.extend(part.uses);
                all.personal_data.extend(part.personal_data);
                all.is_incomplete |= part.is_incomplete;
            }
            Ok(Err(error)) => {
                tracing::debug!(%error, "a part of a page is left out");
                all.is_incomplete = true;
            }
            Err(_elapsed) => {
                tracing::warn!("a part of a page took too long");
                all.is_incomplete = true;
            }
        }
    }
    all.item_tabs.sort_by_key(|tab| tab.name);
    all.columns.sort_by_key(|column| column.position);
    all.panels.sort_by_key(|panel| panel.position);
    all.inbox.sort_by_key(|entry| entry.tone);
    all.steps.sort_by_key(|step| step.position);
    all
}

/// Draws the figures and panels about `topic`, for a page that has a template of its own.
pub async fn gather_html(site: &Data<Site>, principal: &Principal, topic: PageTopic) -> Result<Html, HttpError> {
    PageLayout::default().joined(gather(site, principal, topic).await).html(principal.language, "")
}

fn banner_entry(site: &Site, principal: &Principal, banner: Banner) -> InboxEntry {
    let line = site.menu_lines(principal).into_iter().find(|line| line.href == banner.href);
    InboxEntry {
        tone: if banner.is_urgent { StatusTone::Bad } else { StatusTone::Warning },
        icon: "alert",
        title: banner.text,
        place: String::new(),
        advice: banner.advice,
        action: line.map(|line| PageLink::new(line.label, line.href)),
    }
}
