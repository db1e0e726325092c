//! The facts and tables that pages and commands both show.

use std::collections::BTreeSet;

use runtime::clock::Clock;
use web::report::{ReportBuilder, ReportTable};
use web::texts::Localizer;

use crate::documents::{AfterGrace, Licence};
use crate::pool::{SeatPool, SeatUsage, StoreShare};

/// Labels and values.
pub(crate) type LabelledValues = Vec<(String, String)>;

pub(crate) fn terms(l10n: &Localizer, licence: &Licence) -> LabelledValues {
    let after_grace = match licence.after_grace {
        AfterGrace::Sell => "licence-tills-marked",
        AfterGrace::Refuse => "licence-shifts-refused",
    };
    let facts = [
        ("terms-customer", licence.customer.clone()),
        ("terms-chain", licence.chain.clone().unwrap_or_else(|| l10n.tr("terms-any-chain"))),
        ("terms-serial", licence.serial.to_string()),
        ("terms-issued", l10n.day(licence.issued)),
        ("terms-expires", licence.expires.map_or_else(|| l10n.tr("no-limit"), |day| l10n.day(day))),
        ("terms-grace", l10n.count(licence.grace_days)),
        ("terms-after-grace", l10n.tr(after_grace)),
        ("terms-sites", licence.sites.map_or_else(|| l10n.tr("no-limit"), |sites| l10n.count(sites))),
    ];
    let mut facts: LabelledValues = facts.map(|(key, value)| (l10n.tr(key), value)).into();

    for (product, bought) in &licence.products {
        let label = |key| l10n.tr_with(key, [("product", product.as_str().into())]);
        let seats = match bought.overage_percent {
            0 => l10n.count(bought.seats),
            percent => format!("{} + {percent}%", l10n.count(bought.seats)),
        };
        facts.push((label("terms-seats"), seats));
        let listed = bought.modules.as_ref().map(|listed| modules(l10n, listed));
        facts.push((label("terms-modules"), listed.unwrap_or_else(|| l10n.tr("terms-all-modules"))));
    }
    facts
}

fn modules<'a>(l10n: &Localizer, names: impl IntoIterator<Item = &'a String>) -> String {
    let names: Vec<_> = names.into_iter().map(String::as_str).collect();
    if names.is_empty() { l10n.tr("terms-no-modules") } else { names.join(", ") }
}

pub(crate) fn chain(l10n: &Localizer, pool: &SeatPool, clock: &Clock) -> LabelledValues {
    vec![
        (l10n.tr("pool-chain-id"), pool.chain_id()),
        (l10n.tr("pool-time"), l10n.time(pool.now_ms(), clock)),
        (l10n.tr("pool-stores"), l10n.count(pool.totals().stores)),
        (l10n.tr("pool-machines"), l10n.count(pool.totals().tills)),
        (l10n.tr("pool-modules"), modules(l10n, pool.modules_in_use())),
    ]
}

pub(crate) fn seats(pool: &SeatPool) -> ReportTable {
    let bought = pool.terms().into_iter().flat_map(|terms| terms.products.keys());
    ReportBuilder::new(bought.chain(pool.totals().products.keys()).collect::<BTreeSet<_>>())
        .text("product", |product| *product)
        .count("limit", |product| pool.ceiling(product))
        .summed()
        .count("allotted", |product| pool.totals().usage(product).held)
        .summed()
        .count("in_use", |product| pool.totals().usage(product).in_use)
        .summed()
        .count("free", |product| pool.free(product))
        .summed()
        .count("without_seat", |product| pool.totals().usage(product).waiting)
        .summed()
        .table()
}

pub(crate) fn stores(l10n: &Localizer, shares: &[StoreShare], clock: &Clock) -> ReportTable {
    let sum = |share: &StoreShare, of: fn(&SeatUsage) -> u32| share.products.values().map(of).sum::<u32>();
    ReportBuilder::new(shares)
        .text("store", |share| share.store.clone())
        .count("allotted", |share| sum(share, |usage| usage.held))
        .summed()
        .count("in_use", |share| sum(share, |usage| usage.in_use))
        .summed()
        .count("without_seat", |share| sum(share, |usage| usage.waiting))
        .summed()
        .text("modules", |share| modules(l10n, &share.modules))
        .text("last_seen", |share| l10n.time(share.renewed_ms, &clock.of_store(share.store.as_str())))
        .text("allotted_until", |share| match share.is_uncovered {
            true => l10n.tr("pool-uncovered"),
            false => l10n.time(share.until_ms.unwrap_or_default(), &clock.of_store(share.store.as_str())),
        })
        .table()
}

pub(crate) fn machines(l10n: &Localizer, shares: &[StoreShare], clock: &Clock) -> ReportTable {
    ReportBuilder::new(shares.iter().flat_map(|share| share.machines.iter().map(|machine| (&share.store, machine))))
        .text("store", |(store, _)| *store)
        .text("till", |(_, machine)| machine.till)
        .text("machine", |(_, machine)| machine.name.clone())
        .text("product", |(_, machine)| machine.product.clone())
        .count("seats", |(_, machine)| machine.has_seat)
        .summed()
        .text("last_seen", |(store, machine)| l10n.time(machine.seen_ms, &clock.of_store(store.as_str())))
        .table()
}
