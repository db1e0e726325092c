//! The pass sees each order across all stations, calls it ready and hands it out. Pure.
//!
//! Must never: change the state of a ticket. What the pass sees is no proof that a station has it.

use messages::v1::kitchen::{KitchenTicketId, TicketItem, TicketState};
use uuid::Uuid;

use crate::dishes::DishDestination;
use crate::queue::{PrintJob, RECALL_MS};

/// A dish that nobody hands out leaves the pass after this time.
const AT_PASS_MS: i64 = 3 * 3_600_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PassAction {
    Call,
    Serve,
    Recall,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct PassTouch {
    pub(crate) action: PassAction,
    pub(crate) order: Uuid,
    /// The screen showed the jobs up to this position, so a dish that has come since is left alone.
    pub(crate) up_to: i64,
}

/// Holds the dishes of one order that are at the pass, or that left it together.
#[derive(Debug)]
pub(crate) struct PassOrder {
    pub(crate) destination: DishDestination,
    pub(crate) waiter: String,
    pub(crate) since_ms: i64,
    pub(crate) served_ms: Option<i64>,
    /// It is the position of its newest job.
    pub(crate) up_to: i64,
    pub(crate) dishes: Vec<PassDish>,
}

#[derive(Debug)]
pub(crate) struct PassDish {
    pub(crate) item: TicketItem,
    pub(crate) station: String,
    /// Another ticket of the order may ask for the same portions.
    pub(crate) is_repeat: bool,
    pub(crate) state: TicketState,
    pub(crate) ready_ms: Option<i64>,
}

impl PassOrder {
    /// Returns when its last dish became ready, if all are.
    pub(crate) fn ready_ms(&self) -> Option<i64> {
        self.dishes.iter().try_fold(i64::MIN, |last, dish| Some(last.max(dish.ready_ms?)))
    }
}

fn is_at_pass(job: &PrintJob, now_ms: i64) -> bool {
    job.copy.is_none() && job.only.is_none() && now_ms - job.fresh_ms < AT_PASS_MS
}

/// Nobody can bump paper, so its copy on a screen speaks for it.
fn bumped_ms(job: &PrintJob, jobs: &[PrintJob]) -> Option<i64> {
    let of_copy = |id: &KitchenTicketId| jobs.iter().find(|copy| copy.ticket.id == *id)?.bumped_ms;
    if job.is_on_paper() { job.copies.iter().find_map(of_copy) } else { job.bumped_ms }
}

/// Lists the orders that wait or can be recalled. Like `jobs`, they are sorted from the oldest.
pub(crate) fn orders(jobs: &[PrintJob], state: impl Fn(&PrintJob) -> TicketState, now_ms: i64) -> Vec<PassOrder> {
    let mut orders: Vec<PassOrder> = Vec::new();
    for job in jobs.iter().filter(|job| is_at_pass(job, now_ms)) {
        for dish in job.dishes() {
            if dish.count == 0 || dish.served_ms.is_some_and(|at_ms| now_ms - at_ms > RECALL_MS) {
                continue;
            }
            let ready_ms = dish.called_ms.or(bumped_ms(job, jobs));
            let shown = PassDish {
                item: job.current_item(&dish),
                station: job.ticket.station.clone(),
                is_repeat: job.ticket.is_repeat,
                state: if ready_ms.is_some() { TicketState::Ready } else { state(job) },
                ready_ms,
            };
            let is_its_order = |order: &&mut PassOrder| {
                order.destination.order == dish.destination.order && order.served_ms == dish.served_ms
            };
            match orders.iter_mut().find(is_its_order) {
                Some(order) => {
                    order.destination = dish.destination;
                    order.up_to = job.position;
                    order.dishes.push(shown);
                }
                None => orders.push(PassOrder {
                    destination: dish.destination,
                    waiter: job.ticket.waiter.clone(),
                    since_ms: job.ticket.at.timestamp_millis(),
                    served_ms: dish.served_ms,
                    up_to: job.position,
                    dishes: vec![shown],
                }),
            }
        }
    }
    orders
}

/// Applies the touch to `jobs`, and returns those that it has changed.
pub(crate) fn apply(jobs: &mut [PrintJob], touch: PassTouch, now_ms: i64) -> Vec<PrintJob> {
    let was_seen = |job: &PrintJob| job.position <= touch.up_to && is_at_pass(job, now_ms);
    let seen = jobs.iter().filter(|job| was_seen(job)).flat_map(PrintJob::dishes);
    let last_served_ms =
        seen.filter(|dish| dish.destination.order == touch.order).filter_map(|dish| dish.served_ms).max();

    let mut changed = Vec::new();
    for job in jobs.iter_mut().filter(|job| was_seen(job)) {
        let has_changed = job.change_dishes(|dishes, _| {
            for dish in dishes.iter_mut().filter(|dish| dish.destination.order == touch.order) {
                match (touch.action, dish.served_ms) {
                    (PassAction::Call, None) => dish.called_ms = Some(now_ms),
                    (PassAction::Serve, None) => dish.served_ms = Some(now_ms),
                    (PassAction::Recall, Some(_)) if dish.served_ms == last_served_ms => {
                        dish.called_ms = None;
                        dish.served_ms = None;
                    }
                    _ => {}
                }
            }
        });
        if has_changed {
            changed.push(job.clone());
        }
    }
    changed
}
