//! The server goes back to a backup while tills refund.

use super::*;

#[test]
fn a_server_without_its_trail_takes_sales_refunds_and_resales_in_any_order() {
    let mut world = World { fault_percent: 0, ..World::new(1) };
    world.server.commit();
    let backup = world.server.disk.clone();
    for _ in 0..40 {
        for till in TILLS {
            (0..3).for_each(|_| world.cashier(till));
            world.refund(till);
            world.sync(till);
        }
    }
    world.calm_down();
    let sold_seats = Vec::from_iter(world.tickets.values().filter_map(|held| held.paper.ticket.place()));
    assert!(BTreeSet::from_iter(&sold_seats).len() < sold_seats.len(), "no seat was sold again");

    world.server.restore(backup, 1, world.now);
    world.calm_down();
    world.compare_with_server();
    assert_eq!(world.server.state.refund_rules().owed_tickets().count(), 0);
}

#[test]
fn a_refund_that_was_granted_before_a_restore_keeps_the_gates_shut_until_it_is_cancelled() {
    let mut world = World { fault_percent: 0, ..World::new(1) };
    (0..30).for_each(|_| world.cashier(1));
    world.calm_down();
    let id = world.any_ticket(|held| held.paper.ticket.place().is_some()).expect("a sale");
    let code = world.tickets[&id].paper.issue.code.clone();
    let now = world.now;
    world.server.commit();
    world.server.trail.clear();
    let backup = world.server.disk.clone();
    let scan_after_restore = |world: &mut World, count| {
        world.server.restore(backup.clone(), count, now);
        world.server.redo_trail(now);
        let scan = GateScan { nonce: Uuid::nil(), at: now.naive_local(), gate: "G1".into(), is_exit: false };
        let request = TicketRequest::Scan { code: code.clone(), scan };
        world.ask::<GateVerdict>(FIRST_GATE, request.clone()).expect("an answer");
        world.settle();
        world.ask::<GateVerdict>(FIRST_GATE, request).expect("an answer")
    };

    let receipt = ReceiptId(Uuid::nil());
    let refunds = [(id, Money::from_minor(1))].into();
    let wanted = ReceiptTickets { refunds, is_paying: true, ..ReceiptTickets::default() };
    assert!((0..5).any(|_| world.want(2, receipt, wanted.clone())));
    assert_eq!(scan_after_restore(&mut world, 1), GateVerdict::Refunded);

    world.counter(2).end(TillId(2), receipt, ReceiptEnding::Cancelled, now);
    world.settle();
    assert_eq!(scan_after_restore(&mut world, 2), GateVerdict::Admitted(None));
}

const RECEIPT: ReceiptId = ReceiptId(Uuid::nil());

impl World {
    fn backup(&mut self) -> machine::Disk {
        self.server.commit();
        self.server.disk.clone()
    }

    /// Returns whether the till may take the money for the first seat.
    fn begin_payment(&mut self, till: u32) -> bool {
        let now = self.now;
        let added = self.counter(till).price(RECEIPT, &seats(SESSION, [0]), now).expect("a price");
        self.want(till, RECEIPT, ReceiptTickets { added, is_paying: true, ..ReceiptTickets::default() })
    }

    fn cancel_payment(&mut self, till: u32) {
        let now = self.now;
        self.counter(till).end(TillId(till), RECEIPT, ReceiptEnding::Cancelled, now);
        self.settle();
    }
}

#[test]
fn a_payment_that_was_cancelled_after_the_backup_holds_no_seat() {
    let mut world = World { fault_percent: 0, ..World::new(1) };
    assert!(world.begin_payment(1));
    let backup = world.backup();
    world.cancel_payment(1);

    world.server.restore(backup, 1, world.now);
    world.settle();
    assert!(world.begin_payment(2));
}

#[test]
fn an_open_receipt_keeps_a_seat_whose_allotment_a_restore_has_lost() {
    let mut world = World { fault_percent: 0, ..World::new(1) };
    let backup = world.backup();
    world.server.state.mark(SESSION, &[0].into(), &SeatMark::Allotted(TillId(1)), "admin", world.now).expect("free");
    world.settle();
    assert!(world.begin_payment(1));

    world.server.restore(backup, 1, world.now);
    world.settle();
    assert!(!world.begin_payment(2));
    world.cancel_payment(1);
    assert!(world.begin_payment(3));
}

#[test]
fn a_restored_server_does_not_admit_for_a_gate_that_was_closed_in_the_backup() {
    let mut world = World { fault_percent: 0, ..World::new(1) };
    (0..30).for_each(|_| world.cashier(1));
    world.calm_down();
    let id = world.any_ticket(|held| held.paper.ticket.place().is_some()).expect("a sale");
    let paper = world.tickets[&id].paper.clone();
    let home = paper.ticket.grant.home.expect("a home gate").0;
    world.counter(home).open_gate(false);
    (0..4).for_each(|_| world.sync(home));
    let backup = world.backup();
    world.settle();

    let now = world.now;
    world.server.restore(backup, 1, now);
    let scan = GateScan { nonce: Uuid::nil(), at: now.naive_local(), gate: String::new(), is_exit: false };
    let verdict = world.server.state.scan(&paper.issue.code, scan, now);
    assert!(matches!(verdict, GateVerdict::HomeAway(_)), "{verdict:?}");
}
