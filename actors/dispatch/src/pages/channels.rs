//! Lists the mail server, the recipients of alarms and the webhooks.

use sea_orm::DbErr;
use web::components::{PageLink, Panel, PanelRow, StatusBadge, StatusTone, dotted};
use web::page::Page;
use web::places::store_names;
use web::rights::{ConnectSystems, OperateNode, StoreScope};

use super::editor::{ChannelKind, event_label};
use crate::book::ChannelsById;
use crate::channel::without_credentials;
use crate::saved::SavedReports;
use crate::settings::{AlarmRecipient, DispatchSettings, MailSettings, Webhook};

type DeliveriesPage = Page<OperateNode, SavedReports>;

pub(super) async fn panels(page: &DeliveriesPage) -> Result<Vec<Panel>, DbErr> {
    let stored = page.outbox.channels.reload().await?;
    let mut recipients = panel(page, ChannelKind::Recipient, &stored);
    if !page.outbox.sends_mail() && !recipients.rows.is_empty() {
        recipients.footnote = page.tr("no-mail");
    }
    let webhooks = Panel { is_aside: true, ..panel(page, ChannelKind::Webhook, &stored) };
    Ok(vec![panel(page, ChannelKind::Mail, &stored), recipients, webhooks])
}

fn panel(page: &DeliveriesPage, kind: ChannelKind, stored: &ChannelsById) -> Panel {
    let may_change = page.may(ConnectSystems);
    let mut listed = rows(page, kind, &page.outbox.channels.of_file);
    for row in &mut listed {
        row.badge = Some(StatusBadge { text: page.tr("channel-in-file"), tone: StatusTone::Neutral });
    }
    for (id, channel) in stored {
        let href = if may_change { kind.address(id) } else { String::new() };
        let row = rows(page, kind, &channel.settings().unwrap_or_default()).pop();
        listed.extend(row.map(|row| PanelRow { href, ..row }));
    }

    let link = match listed.first().filter(|_| kind == ChannelKind::Mail) {
        Some(only) => PageLink::new(page.tr("channel-change"), &only.href),
        None => PageLink::new(kind.text(&page.l10n, "add"), kind.address("")),
    };
    Panel {
        title: kind.text(&page.l10n, "title"),
        link: (may_change && !link.href.is_empty()).then_some(link),
        rows: listed,
        empty: kind.text(&page.l10n, "about"),
        ..Panel::default()
    }
}

fn rows(page: &DeliveriesPage, kind: ChannelKind, settings: &DispatchSettings) -> Vec<PanelRow> {
    let row = |title, note| PanelRow { title, note, ..PanelRow::default() };
    let stores = |scope: &StoreScope| store_names(&page.site.directory(), scope.only().unwrap_or_default());
    let of_mail = |mail: &MailSettings| {
        row(mail.from.to_string(), without_credentials(&mail.url).host().unwrap_or_default().to_owned())
    };
    let of_recipient = |recipient: &AlarmRecipient| row(recipient.to.to_string(), stores(&recipient.stores));
    let of_webhook = |hook: &Webhook| {
        let events = Vec::from_iter(hook.events.iter().map(|event| event_label(&page.l10n, event)));
        row(hook.name.clone(), dotted(&[&events.join(", "), &stores(&hook.stores)]))
    };
    match kind {
        ChannelKind::Mail => settings.mail.iter().map(of_mail).collect(),
        ChannelKind::Recipient => settings.alarms.iter().map(of_recipient).collect(),
        ChannelKind::Webhook => settings.webhooks.iter().map(of_webhook).collect(),
    }
}
