//! What ZVT, PrivatBank and an outside program must all do: a whole day, and one charge wherever a request breaks off.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use devices::port::Connector;
use devices::terminal::{
    BankApproval, CancelSignal, PaymentTerminal, ROUBLE, TerminalError, TerminalOperation, TerminalOutcome,
    TerminalProtocol, TerminalRequest, outside, privatbank, zvt,
};
use domain::money::Money;
use emulators::bank::Cardholder;
use emulators::terminal::SimulatedTerminal;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::time::{Instant, sleep, timeout};

use super::{driver_of, money, perform, refund, reversal, sale, served_by};

type Start = fn(u16, Option<&Path>) -> io::Result<Box<dyn SimulatedTerminal>>;

const PROTOCOLS: [(&TerminalProtocol, Start); 3] = [
    (&zvt::PROTOCOL, emulators::zvt::start),
    (&privatbank::PROTOCOL, emulators::privatbank::start),
    (&outside::PROTOCOL, emulators::outside::start),
];

struct Bench {
    protocol: &'static TerminalProtocol,
    terminal: Box<dyn SimulatedTerminal>,
}

fn benches() -> [Bench; 3] {
    PROTOCOLS.map(|(protocol, start)| Bench { protocol, terminal: start(ROUBLE, None).expect("a terminal") })
}

impl Bench {
    /// Every call gets a new driver, as after a restart of the till.
    fn driver(&self) -> Box<dyn PaymentTerminal> {
        driver_of(self.protocol, self.terminal.connector(), self.terminal.options())
    }

    async fn perform(&self, request: &TerminalRequest) -> Result<BankApproval, TerminalError> {
        perform(&mut *self.driver(), request).await
    }

    async fn approve(&self, request: &TerminalRequest) -> BankApproval {
        self.perform(request).await.expect(self.protocol.name)
    }

    async fn mark(&self) -> String {
        self.driver().mark().await.expect(self.protocol.name)
    }

    async fn outcome(&self, mark: &str, request: &TerminalRequest) -> TerminalOutcome {
        self.driver().outcome(mark, request).await.expect(self.protocol.name)
    }

    async fn net(&self) -> Money {
        let totals = self.driver().totals().await.expect(self.protocol.name);
        totals.sales - totals.refunds
    }

    fn inject(&self, fault: &str) {
        self.terminal.inject(fault).expect("a fault");
    }

    /// Asks for a sale and presses Esc a second later.
    async fn call_off(&self, request: &TerminalRequest) -> Result<BankApproval, TerminalError> {
        let cancel = CancelSignal::default();
        let mut driver = self.driver();
        let escape = async {
            sleep(Duration::from_secs(1)).await;
            cancel.ask();
        };
        tokio::join!(driver.perform(request, &cancel), escape).0
    }
}

#[tokio::test(start_paused = true)]
async fn a_whole_day() {
    for bench in benches() {
        let name = bench.protocol.name;
        assert_eq!(bench.net().await, Money::ZERO, "{name}");
        bench.driver().settle().await.expect("an empty day is settled");

        bench.terminal.expect("tips 10.00".parse().expect("a customer"));
        let tipped = bench.approve(&sale(8_990)).await;
        let proof = &tipped.proof;
        assert_eq!((tipped.amount, proof.tip, proof.card.as_str()), (money(8_990), money(1_000), "************1234"));
        assert!([&proof.terminal, &proof.scheme, &proof.authorisation].iter().all(|text| !text.is_empty()), "{name}");
        assert!(tipped.slip.iter().any(|line| line.contains("99.90")), "{:?}", tipped.slip);
        assert_eq!(proof.reference, bench.terminal.charges()[0].reference);

        bench.terminal.expect(Cardholder::Has(money(3_000)));
        let partial = bench.approve(&sale(5_000)).await;
        assert_eq!((partial.amount, partial.proof.tip), (money(3_000), Money::ZERO), "{name}");
        bench.terminal.expect(Cardholder::Has(Money::ZERO));
        assert!(matches!(bench.perform(&sale(100)).await, Err(TerminalError::Declined { code: 51, .. })), "{name}");

        bench.approve(&refund(1_000, &partial)).await;
        assert!(matches!(bench.perform(&refund(2_001, &partial)).await, Err(TerminalError::Declined { .. })), "{name}");
        assert_eq!(bench.net().await, money(11_990), "{name}");
        assert_eq!(bench.approve(&reversal(9_990, &tipped)).await.amount, money(9_990), "{name}");
        bench.perform(&reversal(9_990, &tipped)).await.expect_err("it is reversed already");

        bench.inject("refuse 05");
        bench.driver().settle().await.expect_err("the bank refuses");
        bench.inject("none");
        let day = bench.driver().settle().await.expect(name);
        assert_eq!((day.totals.sales - day.totals.refunds, day.slip.is_empty()), (money(2_000), false), "{name}");
        bench.perform(&reversal(3_000, &partial)).await.expect_err("its day is closed");
        bench.approve(&refund(500, &partial)).await;
        assert_eq!((bench.net().await, bench.terminal.charges().len()), (money(-500), 5), "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_answer_is_found_with_its_tip_or_part_and_is_never_the_previous_customers() {
    for bench in benches() {
        for (cardholder, paid, tip) in [("pays", 500, 0), ("tips 1.00", 500, 100), ("has 2.00", 200, 0)] {
            for fault in ["no_answer", "no_answer_after_commit"] {
                let request = sale(500);
                let mark = bench.mark().await;
                bench.terminal.expect(cardholder.parse().expect("a customer"));
                bench.inject(fault);
                assert_eq!(bench.perform(&request).await, Err(TerminalError::NoAnswer));
                let found = match bench.outcome(&mark, &request).await {
                    TerminalOutcome::Approved(found) => Some((found.amount, found.proof.tip)),
                    TerminalOutcome::Nothing => None,
                };
                let expected = (fault != "no_answer").then_some((money(paid), money(tip)));
                assert_eq!(found, expected, "{} {cardholder}", bench.protocol.name);
            }
        }
        assert_eq!(bench.terminal.charges().len(), 3);
    }
}

/// Passes this many bytes, counted over both directions, and then breaks the line.
fn breaking(inner: Connector, bytes: usize) -> Connector {
    let left = Arc::new(AtomicUsize::new(bytes));
    served_by(move |mut host| {
        let inner = inner.clone();
        let left = left.clone();
        async move {
            let mut device = inner().await.expect("a port");
            while left.load(Ordering::Relaxed) > 0 {
                let passed = tokio::select! {
                    Ok(byte) = device.read_u8() => host.write_u8(byte).await,
                    Ok(byte) = host.read_u8() => device.write_u8(byte).await,
                    else => return,
                };
                left.fetch_sub(1, Ordering::Relaxed);
                if passed.is_err() {
                    return;
                }
            }
        }
    })
}

#[tokio::test(start_paused = true)]
async fn money_moves_once_wherever_the_line_breaks() {
    for bench in benches() {
        for operation in [TerminalOperation::Sale, TerminalOperation::Refund, TerminalOperation::Reverse] {
            let mut recovered = 0;
            // The step is shorter than any message that matters.
            for bytes in (0..).step_by(if bench.protocol.name == "zvt" { 3 } else { 29 }) {
                let previous = bench.approve(&sale(500)).await;
                let of = (operation != TerminalOperation::Sale).then_some(previous.proof.reference);
                let request = TerminalRequest { operation, of, ..sale(500) };
                let mark = bench.mark().await;
                let before = bench.terminal.charges().len();

                let connector = breaking(bench.terminal.connector(), bytes);
                let result = perform(&mut *driver_of(bench.protocol, connector, Default::default()), &request).await;
                let told = match bench.outcome(&mark, &request).await {
                    TerminalOutcome::Approved(found) => vec![found.proof.reference],
                    TerminalOutcome::Nothing => Vec::new(),
                };
                let booked: Vec<_> = bench.terminal.charges().drain(before..).map(|charge| charge.reference).collect();
                assert_eq!(told, booked, "{} {operation:?} after {bytes} bytes", bench.protocol.name);
                match result {
                    Ok(approval) => {
                        assert_eq!(booked, [approval.proof.reference]);
                        break;
                    }
                    Err(TerminalError::NoAnswer) => recovered += booked.len(),
                    Err(error) => assert!(booked.is_empty() && bytes < 10_000, "{error}"),
                }
            }
            assert!(recovered > 0, "{} {operation:?}", bench.protocol.name);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_dropped_driver_leaves_a_payment_that_is_found_or_stopped() {
    for bench in benches() {
        for (fault, is_paid) in [("hang", false), ("slow 60s", false), ("slow 5s", true)] {
            let request = sale(500);
            let mark = bench.mark().await;
            bench.inject(fault);
            timeout(Duration::from_secs(1), bench.perform(&request)).await.expect_err("the customer takes time");
            sleep(Duration::from_secs(10)).await;
            let outcome = bench.outcome(&mark, &request).await;
            sleep(Duration::from_secs(100)).await;
            assert_eq!(outcome != TerminalOutcome::Nothing, is_paid, "{} {fault}", bench.protocol.name);
            assert_eq!(bench.terminal.charges().len(), usize::from(is_paid));
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_customer_is_waited_for_until_the_cashier_calls_off() {
    for bench in benches() {
        bench.inject("slow 100s");
        bench.approve(&sale(100)).await;
        assert_eq!(bench.call_off(&sale(100)).await, Err(TerminalError::Cancelled), "{}", bench.protocol.name);

        // The terminal falls silent while it waits for the card.
        bench.inject("hang");
        let request = sale(100);
        let began = Instant::now();
        let (result, ()) = tokio::join!(bench.call_off(&request), async {
            sleep(Duration::from_millis(500)).await;
            bench.inject("offline");
        });
        assert_eq!((result, began.elapsed().as_secs()), (Err(TerminalError::NoAnswer), 5), "{}", bench.protocol.name);
        assert!(matches!(bench.driver().mark().await, Err(TerminalError::Offline { .. })));
        assert_eq!(bench.terminal.charges().len(), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn a_terminal_that_lost_power_still_tells_its_last_payment() {
    for (protocol, start) in PROTOCOLS {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().join("terminal.jsonl");
        let switch_on = || Bench { protocol, terminal: start(ROUBLE, Some(&path)).expect("a terminal") };
        let bench = switch_on();
        let request = sale(500);
        let mark = bench.mark().await;
        bench.terminal.expect(Cardholder::Has(money(200)));
        let paid = bench.approve(&request).await;
        assert_eq!(switch_on().outcome(&mark, &request).await, TerminalOutcome::Approved(paid));
    }
}
