//! The cloud edition without the internet.

use std::time::Duration;

use chrono::{Datelike, Months, TimeDelta};
use devices::access::DeviceAccess;
use devices::fiscal::checkbox::Edition;
use devices::fiscal::{FiscalDevice, FiscalError};
use emulators::checkbox::CheckboxKind::{Sell, ServiceIn, ShiftOpen, ZReport};
use emulators::fault::InjectedFault;
use tokio::time::Instant;

use crate::checkbox::trade::full_receipt;
use crate::checkbox::{Bench, money, sale};

#[tokio::test(start_paused = true)]
async fn an_hour_with_restarts_and_a_new_shift_arrives_in_order_with_its_printed_numbers() {
    let bench = Bench::new(Edition::Cloud);
    bench.service.limit_codes(200);
    bench.opened().await;
    bench.line.set_cut(true);
    let mut printed = Vec::new();
    for minute in 0..60 {
        let mut driver = bench.driver();
        if minute == 30 {
            printed.push(driver.close_shift("").await.expect("a Z report").sign);
            printed.push(driver.open_shift("").await.expect("a shift").sign);
        }
        printed.push(driver.register(&sale("10.00")).await.expect("a sale").sign);
        bench.service.advance(TimeDelta::minutes(1));
    }
    let mut driver = bench.driver();
    let offline_totals = driver.totals().await.expect("totals");
    assert_eq!(driver.details().await.expect("details").unsent, 62);

    // Sending takes many calls on a slow line, and a sale between them waits its turn.
    bench.service.set_fault(InjectedFault::Slow(Duration::from_millis(100)));
    let began = Instant::now();
    bench.mend(&mut driver).await;
    assert!(began.elapsed() < Duration::from_secs(3), "{:?}", began.elapsed());
    assert_eq!(driver.totals().await, Ok(offline_totals));
    printed.push(driver.register(&sale("1.00")).await.expect("a sale").sign);
    for _ in 0..10 {
        driver.state().await.expect("a state");
    }
    let made: Vec<String> = bench.service.documents().into_iter().skip(1).map(|made| made.fiscal_code).collect();
    assert_eq!(made, printed);
    assert_eq!(driver.totals().await.expect("totals").cash_in_drawer, money("601.00"));
    let details = driver.details().await.expect("details");
    assert_eq!((details.unsent, details.blocks_at, bench.service.is_offline()), (0, None, false));
    assert_eq!(std::fs::read_dir(bench.folder.path().join("own")).expect("a folder").count(), 1);
}

#[tokio::test(start_paused = true)]
async fn an_offline_receipt_is_laid_out_with_excise_before_vat() {
    let bench = Bench::new(Edition::Cloud);
    let mut driver = bench.opened().await;
    bench.cut(&mut driver).await;
    let mut receipt = full_receipt();
    receipt.lines[1].name = "Сир твердий витриманий дванадцять місяців, ваговий".to_owned();
    driver.register(&receipt).await.expect("a sale");
    let paper = driver.take_paper().expect("a paper");
    assert!(paper.lines.iter().all(|line| line.chars().count() <= 42));
    let lines: Vec<String> = paper.lines.iter().map(|it| it.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    for expected in [
        "ПН 999999999999",
        "УКТ ЗЕД 2204",
        "Акцизна марка ABCD123456",
        "Вино 252.00 Г",
        "Знижка -16.76 А",
        "RRN 123456789012",
        "ПДВ А 20% 10.00",
        "ПДВ Г 20% 40.00",
        "Акцизний податок Г 5% 12.00",
        "ДО СПЛАТИ 412.00 грн",
        "РЕШТА 8.00 грн",
        "ЧЕК № 9999-0000001",
        "ОФЛАЙН",
        "ФН ПРРО 9999078900001234",
        "ФІСКАЛЬНИЙ ЧЕК",
    ] {
        assert!(lines.iter().any(|line| line == expected), "{expected} is not in {lines:#?}");
    }
    assert!(paper.code.starts_with("https://cabinet.tax.gov.ua/cashregs/check?id=9999-0000001&date="));
    assert!(paper.code.ends_with("&fn=9999078900001234&sm=412.00"), "{}", paper.code);
}

#[tokio::test(start_paused = true)]
async fn a_silent_service_holds_the_till_briefly_once_a_minute() {
    let bench = Bench::new(Edition::Cloud);
    bench.service.limit_codes(20);
    let mut driver = bench.opened().await;
    bench.service.set_fault(InjectedFault::Offline);
    let began = Instant::now();
    for _ in 0..5 {
        driver.state().await.expect("a state");
        driver.register(&sale("1.00")).await.expect("a sale");
        driver.details().await.expect("details");
    }
    assert!(began.elapsed() < Duration::from_secs(4), "{:?}", began.elapsed());
}

#[tokio::test(start_paused = true)]
async fn the_till_stops_after_36_hours_in_a_row_and_168_in_a_month() {
    let bench = Bench::new(Edition::Cloud);
    let now = bench.service.now();
    bench.service.advance(now.with_day(2).expect("a day") + Months::new(1) - now);
    let mut driver = bench.opened().await;
    driver.close_shift("").await.expect("a Z report");
    for hours in [36, 36, 36, 36, 24] {
        bench.cut(&mut driver).await;
        driver.open_shift("").await.expect("a shift");
        driver.close_shift("").await.expect("a Z report");
        let details = driver.details().await.expect("details");
        let allowed = details.blocks_at.expect("a limit") - details.unsent_since.expect("a start");
        assert!((TimeDelta::hours(hours) - allowed).abs() < TimeDelta::minutes(20), "{allowed} for {hours}");

        bench.service.advance(allowed - TimeDelta::minutes(1));
        driver.state().await.expect("a minute is left");
        bench.service.advance(TimeDelta::minutes(1));
        let refused = driver.open_shift("").await.expect_err("the limit").to_string();
        assert!(refused.contains("36 hours"), "{refused}");
        assert_eq!(driver.details().await.expect("details").blocks_at, details.blocks_at);
        bench.mend(&mut driver).await;
    }
    bench.line.set_cut(true);
    assert!(driver.state().await.is_err(), "the month's hours are spent");
    bench.service.advance(TimeDelta::days(25));
    driver.state().await.expect("a new month");
}

#[tokio::test(start_paused = true)]
async fn what_checkbox_would_refuse_later_is_refused_at_once() {
    let bench = Bench::new(Edition::Cloud);
    let mut driver = bench.opened().await;
    bench.cut(&mut driver).await;
    assert!(matches!(driver.cash_out(money("0.01")).await, Err(FiscalError::Protocol { .. })));
    driver.cash_in(money("5.00")).await.expect("cash in");
    bench.service.advance(TimeDelta::hours(25));
    assert!(driver.state().await.expect("a state").shift_expired);
    assert!(matches!(driver.register(&sale("1.00")).await, Err(FiscalError::Protocol { .. })));
    driver.close_shift("").await.expect("a Z report");
    let mut forgetful = bench.driver_with(DeviceAccess { folder: None, ..bench.access() });
    assert!(matches!(forgetful.state().await, Err(FiscalError::Offline { .. })));
    bench.mend(&mut driver).await;
    assert_eq!(bench.kinds(), [ShiftOpen, ServiceIn, ZReport]);
}

#[tokio::test(start_paused = true)]
async fn the_till_stops_when_the_codes_run_out_and_can_still_send() {
    let bench = Bench::new(Edition::Cloud);
    let mut driver = bench.opened().await;
    bench.cut(&mut driver).await;
    for _ in 0..5 {
        driver.register(&sale("1.00")).await.expect("a sale");
    }
    let refused = driver.register(&sale("1.00")).await.expect_err("no code").to_string();
    assert!(refused.contains("there are no offline codes"), "{refused}");
    assert!(driver.details().await.expect("details").warnings[0].starts_with("only 0 offline codes"));
    bench.mend(&mut driver).await;
    assert_eq!(bench.kinds(), [ShiftOpen, Sell, Sell, Sell, Sell, Sell]);
}

#[tokio::test(start_paused = true)]
async fn a_refused_queue_is_kept_and_reported() {
    let bench = Bench::new(Edition::Cloud);
    bench.service.limit_codes(2_000);
    let mut driver = bench.opened().await;
    bench.cut(&mut driver).await;
    driver.register(&sale("1.00")).await.expect("a sale");
    bench.service.set_fault(InjectedFault::Refuse(7));
    bench.mend(&mut driver).await;
    let details = driver.details().await.expect("details");
    assert!(details.unsent == 1 && details.warnings[0].contains("with code 07"), "{details:?}");
    bench.service.set_fault(InjectedFault::None);
    bench.mend(&mut driver).await;
    assert_eq!(bench.kinds(), [ShiftOpen, Sell]);
    assert_eq!(driver.details().await.expect("details").warnings, [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn a_code_that_checkbox_spent_itself_is_replaced() {
    let bench = Bench::new(Edition::Cloud);
    let mut driver = bench.opened().await;
    bench.service.set_tax_office_away(true);
    let mut other = bench.driver_with(DeviceAccess { folder: None, ..bench.access() });
    let spent = other.register(&sale("1.00")).await.expect("a sale").sign;
    bench.service.set_tax_office_away(false);
    bench.cut(&mut driver).await;
    assert_eq!(driver.register(&sale("2.00")).await.expect("a sale").sign, spent);
    bench.mend(&mut driver).await;
    assert_eq!(bench.kinds(), [ShiftOpen, Sell, Sell]);
}

#[tokio::test(start_paused = true)]
async fn a_damaged_ledger_stops_the_till_and_is_left_alone() {
    let bench = Bench::new(Edition::Cloud);
    bench.opened().await;
    let path = bench.folder.path().join("own/ledger.json");
    std::fs::write(&path, "{").expect("written");
    let refused = bench.driver().state().await.expect_err("it may have held a queue").to_string();
    assert!(refused.contains("ledger.json cannot be read"), "{refused}");
    assert_eq!(std::fs::read_to_string(path).expect("a file"), "{");
}
