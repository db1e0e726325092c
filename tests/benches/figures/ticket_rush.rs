//! A rush on the online ticket shop. Both servers, the tills, the provider and the buyers are in this process.

use runtime::clock::Clock;
use sandbox::online_house::OnlineHouse;
use sandbox::ticket_rush::{RushFigures, TicketRush};

use crate::bare::Bare;
use crate::table::{Table, Times, rate};

const TILLS: u32 = 4;
const BARE_COMMITS: u64 = 1_000;
/// A paid order stores about this much, with its entry in the trail.
const COMMIT_BYTES: usize = 4_000;

pub(crate) async fn measure(table: &mut Table, seats: u32) {
    for loads_plan in [false, true] {
        let house = OnlineHouse::open_with(TILLS, 0, Clock::system(), |_| {}).await;
        let figures = TicketRush { seats, tills: TILLS, loads_plan }.run(&house).await;
        let bare = Bare::open(&house.folder.path().join("bare.sqlite")).await;
        let commits = rate(BARE_COMMITS, bare.commits(BARE_COMMITS, COMMIT_BYTES).await);
        bare.close().await;
        house.close().await;

        let RushFigures { waits, sold_at_tills, busy_answers, last_ticket, last_answer, last_receipt, last_mail } =
            figures;
        let orders = rate(waits.len() as u64, last_ticket);
        let what = format!("{seats} seats, from the {}", if loads_plan { "plan" } else { "order" });
        table.row(
            &what,
            format!("{orders:.0} paid orders a second"),
            format!("bare commits, {commits:.0}"),
            orders / commits,
        );
        table.note(format!(
            "{} sold online and {sold_at_tills} at tills; {busy_answers} requests repeated",
            waits.len()
        ));
        let mut times = Times::default();
        waits.into_iter().for_each(|wait| times.add(wait));
        table.note(format!("from a buyer's first request to the ticket: {}", times.spread()));
        table.note(format!("all buyers answered after {last_answer:.1?}, receipts made after {last_receipt:.1?}, mails after {last_mail:.1?}"));
    }
}
