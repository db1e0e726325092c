//! Whatever is lost, the driver's last word agrees with the bank's books.

use std::time::Duration;

use devices::terminal::{CancelSignal, TerminalError, TerminalOperation, TerminalOutcome, TerminalRequest};
use emulators::bank::Cardholder;
use tokio::time::{sleep, timeout};

use crate::web_terminals::bench::{Bench, MAKERS, Maker, giving_back, money, sale};

/// A till waits no longer for an outcome.
const PATIENCE: Duration = Duration::from_secs(8);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mishap {
    LostMessage,
    /// The driver is dropped as well.
    PowerCut,
}

async fn ask_new_driver(bench: &Bench, mark: &str, request: &TerminalRequest) -> TerminalOutcome {
    timeout(PATIENCE, bench.driver().outcome(mark, request)).await.unwrap().unwrap()
}

/// Returns false if the operation has fewer steps.
async fn survives(maker: Maker, operation: TerminalOperation, fault: &str, mishap: Mishap, step: usize) -> bool {
    let case = format!("{maker:?} {operation:?} {fault} {mishap:?} {step}");
    let bench = Bench::new(maker);
    let payment = bench.perform(&sale("10.00")).await.unwrap();
    let request = match operation {
        TerminalOperation::Sale => sale("10.00"),
        _ => giving_back(operation, "10.00", &payment),
    };
    let mut driver = bench.driver();
    let mark = driver.mark().await.unwrap();
    bench.terminal.inject(fault).unwrap();
    bench.line.lock().unwrap().steps_until_loss = Some(step);

    let cancel = CancelSignal::default();
    let result = tokio::select! {
        biased;
        () = bench.loss.notified(), if mishap == Mishap::PowerCut => Err(TerminalError::NoAnswer),
        result = driver.perform(&request, &cancel) => result,
    };
    let has_happened = bench.line.lock().unwrap().steps_until_loss.take().is_none();
    let outcome = match result {
        Ok(approval) => TerminalOutcome::Approved(approval),
        Err(TerminalError::NoAnswer) => ask_new_driver(&bench, &mark, &request).await,
        Err(_) => TerminalOutcome::Nothing,
    };

    // Nothing may be charged late, and the outcome stays what it is.
    sleep(Duration::from_secs(300)).await;
    assert_eq!(ask_new_driver(&bench, &mark, &request).await, outcome, "{case}");
    if outcome == TerminalOutcome::Nothing {
        assert_eq!(bench.terminal.charges().len(), 1, "{case}");
        bench.terminal.inject("none").unwrap();
        bench.perform(&TerminalRequest { id: uuid::Uuid::now_v7(), ..request }).await.expect(&case);
    }
    assert_eq!(bench.terminal.charges().len(), 2, "{case}");
    assert_eq!(bench.driver().totals().await, Ok(bench.terminal.totals()), "{case}");
    has_happened
}

#[tokio::test(start_paused = true)]
#[ignore = "slow"]
async fn a_mishap_at_any_step_ends_with_one_charge() {
    let cases = [
        (TerminalOperation::Sale, "none"),
        (TerminalOperation::Sale, "slow 700ms"),
        (TerminalOperation::Refund, "none"),
        (TerminalOperation::Reverse, "none"),
    ];
    for maker in MAKERS {
        for (operation, fault) in cases {
            for mishap in [Mishap::LostMessage, Mishap::PowerCut] {
                let mut step = 0;
                while survives(maker, operation, fault, mishap, step).await {
                    step += 1;
                }
                assert!(step >= 2, "a request and its answer were lost");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_payment_that_waits_for_a_card_is_withdrawn_by_the_inquiry() {
    for maker in MAKERS {
        let bench = Bench::new(maker);
        let request = sale("4.00");
        let mark = bench.driver().mark().await.unwrap();
        bench.terminal.inject("slow 60s").unwrap();
        assert!(timeout(PATIENCE, bench.perform(&request)).await.is_err());
        assert_eq!(ask_new_driver(&bench, &mark, &request).await, TerminalOutcome::Nothing);
        sleep(Duration::from_secs(120)).await;
        assert_eq!(bench.terminal.charges(), []);
    }
}

#[tokio::test(start_paused = true)]
async fn a_restarted_emulator_still_tells_the_outcome_with_its_tip() {
    for maker in MAKERS {
        let folder = tempfile::tempdir().unwrap();
        let memory = folder.path().join("terminal");
        let bench = Bench::with_memory(maker, Some(&memory));
        let request = sale("4.00");
        let mark = bench.driver().mark().await.unwrap();
        bench.terminal.expect(Cardholder::Tips(money("0.50")));
        bench.terminal.inject("no_answer_after_commit").unwrap();
        assert!(matches!(bench.perform(&request).await, Ok(_) | Err(TerminalError::NoAnswer)));

        let bench = Bench::with_memory(maker, Some(&memory));
        let TerminalOutcome::Approved(approval) = ask_new_driver(&bench, &mark, &request).await else {
            panic!("{maker:?} has forgotten the payment");
        };
        assert_eq!((approval.amount, approval.proof.tip), (money("4.00"), money("0.50")));
        assert!(!approval.slip.is_empty());
        assert_eq!(bench.terminal.charges().len(), 1);
    }
}

/// The mark is from 2001, so Stripe would have forgotten the idempotency key.
pub(crate) async fn find_old_stripe_sales(bench: &Bench) {
    let request = sale("4.00");
    let approval = bench.perform(&request).await.unwrap();
    let seen = bench.line.lock().unwrap().exchanges.len();
    assert_eq!(ask_new_driver(bench, "1000000000", &request).await, TerminalOutcome::Approved(approval));
    assert_eq!(ask_new_driver(bench, "1000000000", &sale("4.00")).await, TerminalOutcome::Nothing);
    assert!(bench.line.lock().unwrap().exchanges[seen..].iter().all(|exchange| exchange.method == "GET"));
}

#[tokio::test(start_paused = true)]
async fn stripe_finds_a_sale_without_its_idempotency_key() {
    let bench = Bench::new(Maker::Stripe);
    find_old_stripe_sales(&bench).await;

    // After a settlement the same key would come with other parameters.
    let request = sale("5.00");
    let mark = bench.driver().mark().await.unwrap();
    let approval = bench.perform(&request).await.unwrap();
    bench.driver().settle().await.unwrap();
    assert_eq!(ask_new_driver(&bench, &mark, &request).await, TerminalOutcome::Approved(approval));
}
