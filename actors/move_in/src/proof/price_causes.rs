//! Finds the items that the earlier till sold at another price, in the whole chain or in single stores.

use std::collections::BTreeMap;

use domain::money::Price;
use domain::receipt::PriceVat;
use program::items::StorePrices;

use super::causes::CauseKind;
use super::fixes::{ItemCorrection, ItemFix, ProofFix};
use super::ringing::ChargedLine;

/// The price of an item is judged by so many of its latest lines.
const LATEST_LINES: usize = 5;
/// So many wrong prices are a cause each. More are listed together.
const OWN_CAUSES_MAX: usize = 10;

/// It has the earlier till's prices where they are not ours.
#[derive(Default)]
pub(super) struct PriceFindings {
    of_chain: BTreeMap<String, Price>,
    of_stores: StorePrices,
}

/// Returns the earlier till's price if the latest line lacks ours, and so do most of those before it.
fn other_price(lines: &[ChargedLine<'_>], prices: PriceVat) -> Option<Price> {
    let latest = &lines[lines.len().saturating_sub(LATEST_LINES)..];
    let fitting = latest.iter().filter(|line| line.has_our_price(prices)).count();
    if latest.last()?.has_our_price(prices) || fitting * 2 > latest.len() {
        return None;
    }
    let times_seen = |price: &Price| latest.iter().filter(|line| line.unit_price(prices) == *price).count();
    let odd = latest.iter().filter(|line| line.unit_price(prices) != line.price);
    odd.map(|line| line.unit_price(prices)).max_by_key(times_seen)
}

/// Tells whether other stores have charged another price while this one charged `price`. Otherwise the price may just
/// have changed in between.
fn is_of_one_store(store: &str, price: Price, lines: &[ChargedLine<'_>], prices: PriceVat) -> bool {
    let is_own = |line: &ChargedLine<'_>| line.receipt.store == store;
    let is_odd = |line: &ChargedLine<'_>| is_own(line) && line.unit_price(prices) == price;
    let is_usual = |line: &ChargedLine<'_>| !is_own(line) && line.has_our_price(prices);
    let usual_since = lines.iter().position(is_usual);
    let usual_until = lines.iter().rposition(is_usual);
    usual_since.is_some() && usual_since < lines.iter().rposition(is_odd) && usual_until > lines.iter().position(is_odd)
}

impl PriceFindings {
    /// `lines` have the oldest first.
    pub(super) fn of(lines: &[ChargedLine<'_>], prices: PriceVat) -> PriceFindings {
        let mut by_item = BTreeMap::<&str, Vec<ChargedLine<'_>>>::new();
        for line in lines.iter().filter(|line| !line.past.regular.is_zero()) {
            if let Some(item) = line.priced_item() {
                by_item.entry(&item.code.0).or_default().push(*line);
            }
        }

        let mut findings = PriceFindings::default();
        for (code, lines) in by_item {
            let mut by_store = BTreeMap::<&str, Vec<ChargedLine<'_>>>::new();
            lines.iter().for_each(|line| by_store.entry(&line.receipt.store).or_default().push(*line));
            by_store.retain(|store, own| {
                let has_own_price = own.iter().any(ChargedLine::has_store_price);
                let old = other_price(own, prices)
                    .filter(|old| has_own_price || is_of_one_store(store, *old, &lines, prices));
                if let Some(old) = old {
                    findings.of_stores.entry((*store).to_owned()).or_default().insert(code.to_owned(), old);
                }
                old.is_none() && !has_own_price
            });
            let usual =
                Vec::from_iter(lines.iter().copied().filter(|line| by_store.contains_key(&*line.receipt.store)));
            findings.of_chain.extend(other_price(&usual, prices).map(|old| (code.to_owned(), old)));
        }
        findings
    }

    /// Returns why the line's item may have a wrong price in its store.
    pub(super) fn cause(&self, line: &ChargedLine<'_>) -> Option<CauseKind> {
        let item = line.item?;
        let store = &line.receipt.store;
        let of_store = self.of_stores.get(store).and_then(|prices| prices.get(&item.code.0));
        let old = *of_store.or_else(|| self.of_chain.get(&item.code.0).filter(|_| !line.has_store_price()))?;
        Some(match of_store {
            Some(_) if self.of_stores.values().map(BTreeMap::len).sum::<usize>() > OWN_CAUSES_MAX => {
                CauseKind::ManyStorePrices
            }
            None if self.of_chain.len() > OWN_CAUSES_MAX => CauseKind::ManyPrices,
            _ => CauseKind::Price {
                code: item.code.0.clone(),
                name: item.name.clone(),
                store: of_store.map(|_| store.clone()),
                ours: line.price,
                old,
            },
        })
    }

    pub(super) fn fix_for(&self, kind: &CauseKind) -> Option<ProofFix> {
        let fix = |(code, old): (&String, &Price)| ItemFix { code: code.clone(), change: ItemCorrection::Price(*old) };
        Some(match kind {
            CauseKind::Price { code, store: None, old, .. } => ProofFix::Items(vec![fix((code, old))]),
            CauseKind::Price { code, store: Some(store), old, .. } => {
                ProofFix::StorePrices([(store.clone(), [(code.clone(), *old)].into())].into())
            }
            CauseKind::ManyPrices => ProofFix::Items(self.of_chain.iter().map(fix).collect()),
            CauseKind::ManyStorePrices => ProofFix::StorePrices(self.of_stores.clone()),
            _ => return None,
        })
    }
}
