//! Where the manager's features meet: alarms and receipts go to the outbox, and saved reports are made for their users.

use std::sync::Arc;

use anyhow::Context;
use dispatch::saved::{Query, Reports};
use dispatch::{Alarm, Outbox};
use fleet::alarms::Notice;
use fleet::wire::OFFICE;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use migrations::database::Database;
use program::feature::{Grown, Host, Links};
use web::doors::Visitor;
use web::refusal::Refusal;
use web::report::Table;

use crate::settings::ProcessRole;
use crate::tree::Ground;

pub(crate) fn receipts(host: &mut Host, _: &Ground) -> Grown {
    let outbox = Outbox::of(host);
    let mail = outbox.sends_mail().then(|| -> receipts::Mail {
        Arc::new(move |language, to, subject, text| {
            let outbox = outbox.clone();
            async move { outbox.send_mail(language, &to, &subject, text).await }.boxed()
        })
    });
    receipts::grow(host, till::receipt_text::plain, mail)
}

struct Trade(Database);

impl Reports for Trade {
    fn user<'a>(&'a self, name: &'a str) -> BoxFuture<'a, Result<Option<Visitor>, String>> {
        access::sign_in::visitor(&self.0, name).boxed()
    }

    fn run<'a>(
        &'a self,
        visitor: &'a Visitor,
        report: &'a str,
        query: Query,
    ) -> BoxFuture<'a, Result<(String, Table), Refusal>> {
        backoffice::pages::query::run_for(&self.0.reader, visitor, report, query).boxed()
    }
}

pub(crate) fn dispatch(host: &mut Host, ground: &Ground) -> Grown {
    dispatch::grow(host, Arc::new(Trade(host.database.clone())), ground.settings.does(ProcessRole::Web))
}

pub(crate) fn listen(host: &mut Host, ground: &Ground) -> Grown {
    let (outbox, cluster) = (Outbox::of(host), ground.cluster.clone());
    let alarm = |Notice { event, store, lines, data }| Alarm { event, store, lines, data };
    // Processes on different machines may have the same address in `listen`.
    let machine = std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default();
    let direct = outbox.clone();
    let ports = fleet::Ports {
        name: if cluster.is_some() {
            format!("{OFFICE} {} {}", machine.trim(), ground.settings.listen)
        } else {
            OFFICE.to_owned()
        },
        elsewhere: cluster.map(|cluster| Arc::new(move || cluster.links.peers()) as _),
        announce: Some(Arc::new(move |notices| outbox.alarms(&Vec::from_iter(notices.into_iter().map(alarm))))),
        announce_at_once: Some(Arc::new(move |notice| direct.clone().send_at_once(alarm(notice)).boxed())),
        ..fleet::Ports::default()
    };
    ground.fleet.get_or_init(|| fleet::listen(host, ports));
    Ok(None)
}

pub(crate) fn fleet(host: &mut Host, ground: &Ground, links: &Links) -> Grown {
    fleet::grow(host, ground.fleet.get().context("the fleet must listen before the links start")?, links)
}
