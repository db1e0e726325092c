//! A lost request, a lost answer or a power cut at every step ends with each document made once.

use std::time::Duration;

use chrono::TimeDelta;
use devices::access::DeviceAccess;
use devices::fiscal::ReceiptLookup;
use devices::fiscal::checkbox::{Checkbox, Edition};
use devices::fiscal::{FiscalDevice, FiscalError, FiscalReceipt};
use emulators::checkbox::CheckboxKind::{Sell, ServiceIn, ShiftOpen, ZReport};
use emulators::fault::InjectedFault;

use crate::checkbox::line::Loss;
use crate::checkbox::{Bench, EDITIONS, is_found, money, sale};

/// Each step first looks whether it is done, as the till does.
enum Step {
    Open,
    CashIn,
    Sell(Box<FiscalReceipt>),
    Cut,
    Mend,
    Close,
}

fn day(edition: Edition) -> Vec<Step> {
    let sell = |price| Step::Sell(Box::new(sale(price)));
    match edition {
        Edition::Cloud => {
            vec![Step::Open, Step::CashIn, sell("1.00"), Step::Cut, sell("2.00"), sell("4.00"), Step::Mend, Step::Close]
        }
        Edition::Kasa => vec![Step::Open, Step::CashIn, sell("1.00"), sell("2.00"), sell("4.00"), Step::Close],
    }
}

async fn take(bench: &Bench, driver: &mut Checkbox, step: &Step) -> Result<(), FiscalError> {
    let is_open = driver.state().await?.shift_open;
    match step {
        Step::Open if !is_open => drop(driver.open_shift("").await?),
        Step::Close if is_open => drop(driver.close_shift("").await?),
        Step::CashIn if driver.totals().await?.cash_in_drawer.is_zero() => driver.cash_in(money("50.00")).await?,
        Step::Sell(receipt) if !is_found(&driver.find_receipt(receipt).await?) => drop(driver.register(receipt).await?),
        Step::Cut => bench.line.set_cut(true),
        Step::Mend => {
            bench.line.set_cut(false);
            bench.service.advance(TimeDelta::minutes(3));
        }
        _ => {}
    }
    Ok(())
}

async fn assert_made_once(bench: &Bench, case: &str) {
    let mut driver = bench.driver();
    for _ in 0..3 {
        bench.line.set_cut(false);
        bench.service.advance(TimeDelta::minutes(3));
        driver.state().await.map(drop).unwrap_or_default();
    }
    assert_eq!(bench.kinds(), [ShiftOpen, ServiceIn, Sell, Sell, Sell, ZReport], "{case}");
    let sums: Vec<String> = bench.service.documents().iter().map(|made| made.total().to_string()).collect();
    assert_eq!(sums, ["0.00", "50.00", "1.00", "2.00", "4.00", "0.00"], "{case}");
    assert!(!bench.service.is_offline(), "{case}");
    assert_eq!(driver.state().await.expect(case).last_document, 6, "{case}");
}

#[tokio::test(start_paused = true)]
#[ignore = "slow"]
async fn a_loss_at_any_request_makes_each_document_once() {
    for edition in EDITIONS {
        for loss in [Loss::Request, Loss::Answer, Loss::AnswerAndLine] {
            for request in 0.. {
                let case = format!("{edition:?}, {loss:?} of request {request}");
                let bench = Bench::new(edition);
                bench.line.lose(request, loss);
                let mut driver = bench.driver();
                for step in day(edition) {
                    // The line is mended only if the till cannot go on without it.
                    if take(&bench, &mut driver, &step).await.is_err()
                        && take(&bench, &mut driver, &step).await.is_err()
                    {
                        bench.line.set_cut(false);
                        bench.service.advance(TimeDelta::minutes(3));
                        take(&bench, &mut driver, &step).await.expect(&case);
                    }
                }
                if !bench.line.has_lost() {
                    assert!(request > 20, "{case}");
                    break;
                }
                assert_made_once(&bench, &case).await;
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_local_program_that_ignores_our_id_is_judged_by_its_sums() {
    let bench = Bench::new(Edition::Kasa);
    let mut driver = bench.opened().await;
    let receipt = sale("3.00");
    bench.line.set_cut(true);
    assert!(matches!(driver.register(&receipt).await, Err(FiscalError::NoAnswer { .. })));
    bench.line.set_cut(false);
    assert_eq!(driver.find_receipt(&receipt).await, Ok(ReceiptLookup::Missing));

    let mut other = bench.driver_with(DeviceAccess { folder: None, ..bench.access() });
    other.register(&sale("3.00")).await.expect("the same sale under another id");
    assert!(is_found(&driver.find_receipt(&receipt).await.expect("an answer")));
    assert_eq!(bench.kinds(), [ShiftOpen, Sell]);
}

#[tokio::test(start_paused = true)]
#[ignore = "slow"]
async fn a_power_cut_during_any_request_makes_each_document_once() {
    const DELAY: Duration = Duration::from_millis(10);
    for edition in EDITIONS {
        for request in 0.. {
            let case = format!("{edition:?}, request {request}");
            let bench = Bench::new(edition);
            bench.service.set_fault(InjectedFault::Slow(DELAY));
            let steps = day(edition);
            let mut done = 0;
            let first_life = async {
                let mut driver = bench.driver();
                for step in &steps {
                    take(&bench, &mut driver, step).await.expect(&case);
                    done += 1;
                }
            };
            if tokio::time::timeout(DELAY * request + DELAY / 2, first_life).await.is_ok() {
                assert!(request > 20, "{case}");
                break;
            }
            let mut driver = bench.driver();
            for step in &steps[done..] {
                take(&bench, &mut driver, step).await.expect(&case);
            }
            assert_made_once(&bench, &case).await;
        }
    }
}
