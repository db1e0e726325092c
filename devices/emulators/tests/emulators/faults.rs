//! Faults as people write them.

use std::time::Duration;

use emulators::fault::InjectedFault;
use strum::IntoEnumIterator;

#[test]
fn faults_are_read_as_they_are_written() {
    let values = |word: &str| match word {
        "slow" => "slow 250ms".to_owned(),
        "deaf" => "deaf 250ms".to_owned(),
        "loses" => "loses 7".to_owned(),
        "refuse" => "refuse 3C".to_owned(),
        word => word.to_owned(),
    };
    for text in InjectedFault::iter().map(InjectedFault::word).map(values) {
        assert_eq!(text.parse::<InjectedFault>().expect("a fault").to_string(), text);
    }
    for (text, meant) in [
        ("slow 5s", "slow 5000ms"),
        ("slow:250", "slow 250ms"),
        ("delay:600000", "slow 600000ms"),
        ("corrupt", "garbage"),
        ("refuse:4f", "refuse 4F"),
        ("declined", "refuse 05"),
        ("declined:33", "refuse 33"),
        (" none ", "none"),
    ] {
        assert_eq!(text.parse::<InjectedFault>().expect("a fault").to_string(), meant, "{text}");
    }
    for text in [
        "",
        "smoke",
        "slow",
        "slow x",
        "slow 601s",
        "slow 18446744073709551615s",
        "loses",
        "loses 1",
        "refuse",
        "refuse 00",
        "refuse 100",
        "declined:",
        "none:1",
        "paper_out now",
    ] {
        assert!(text.parse::<InjectedFault>().is_err(), "{text}");
    }
}

#[test]
fn a_device_knows_its_own_faults() {
    assert_eq!(InjectedFault::of("none", &[]), Ok(InjectedFault::None));
    assert_eq!(InjectedFault::of("slow 1s", &["slow"]), Ok(InjectedFault::Slow(Duration::from_secs(1))));
    assert_eq!(
        InjectedFault::of("paper_out", &["offline", "refuse"]).expect_err("not its own").to_string(),
        "\"paper_out\" is not a fault: none, offline, refuse CODE is expected"
    );
}
