//! Lists everything that needs the visitor, from all features and all their stores.

use askama::Template;

use super::ShellPage;
use crate::components::{StatusTone, icon};
use crate::console::INBOX;
use crate::contributions::{InboxEntry, PageTopic, gather};
use crate::http_error::HttpResult;
use crate::layout::html;
use crate::texts::Localizer;

const ALARMS: &str = "/alarms";

struct InboxGroup {
    title: String,
    entries: Vec<InboxEntry>,
}

#[derive(Template)]
#[template(path = "inbox.html")]
struct InboxTemplate {
    l10n: Localizer,
    groups: Vec<InboxGroup>,
    is_incomplete: bool,
    has_settings: bool,
}

pub(super) async fn page(page: ShellPage) -> HttpResult {
    let found = gather(&page.site, &page.principal, PageTopic::Inbox).await;
    let (urgent, others) = found.inbox.into_iter().partition(|entry| entry.tone == StatusTone::Bad);
    let mut groups = vec![
        InboxGroup { title: page.tr("inbox-now"), entries: urgent },
        InboxGroup { title: page.tr("inbox-later"), entries: others },
    ];
    groups.retain(|group| !group.entries.is_empty());
    let has_settings = page.leads_to(ALARMS);
    let body = InboxTemplate { l10n: page.l10n, groups, is_incomplete: found.is_incomplete, has_settings };
    page.render_console(&page.tr("inbox-title"), INBOX, None, &body)
}

/// Answers with the text of the badge in the top bar. The browser asks for it, so that no page waits for it.
pub(super) async fn count(page: ShellPage) -> HttpResult {
    let found = gather(&page.site, &page.principal, PageTopic::Inbox).await;
    Ok(html(match found.inbox.len() {
        0 if found.is_incomplete => "?".to_owned(),
        0 => String::new(),
        count => count.to_string(),
    }))
}
