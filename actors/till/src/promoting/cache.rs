//! Remembers the engine's last answers. Every command and every new view asks, and most leave the basket as it was.

use std::cell::{Cell, RefCell};
use std::sync::Arc;

use domain::ids::StoreId;
use domain::promotion::{Basket, PromotionOutcome, PromotionRules};

/// Holds one answer for each way to pay, and one for a basket that is not being paid yet.
#[derive(Default)]
pub(crate) struct OutcomeCache {
    answers: RefCell<Vec<CachedOutcome>>,
    engine_runs: Cell<u64>,
}

struct CachedOutcome {
    rules: Arc<PromotionRules>,
    basket: Basket,
    outcome: PromotionOutcome,
}

impl OutcomeCache {
    /// The engine is a pure function of the rules and the basket, so an equal question has the same answer.
    pub(crate) fn outcome(&self, rules: &Arc<PromotionRules>, store: &StoreId, basket: &Basket) -> PromotionOutcome {
        let mut answers = self.answers.borrow_mut();
        if let Some(known) = answers.iter().find(|known| Arc::ptr_eq(&known.rules, rules) && known.basket == *basket) {
            return known.outcome.clone();
        }
        let outcome = rules.apply(store, basket);
        self.engine_runs.update(|runs| runs + 1);
        answers.retain(|known| known.basket.occasion.tender != basket.occasion.tender);
        answers.push(CachedOutcome { rules: rules.clone(), basket: basket.clone(), outcome: outcome.clone() });
        outcome
    }

    pub(crate) fn engine_runs(&self) -> u64 {
        self.engine_runs.get()
    }
}
