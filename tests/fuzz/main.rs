//! The checks of `tests/parsers` under libFuzzer. One program serves all of them, so that it is linked only once.
//!
//! `OPENSTORE_FUZZ_TARGET` names the target, and its seeds are written into the folder `OPENSTORE_FUZZ_CORPUS`.

#![no_main]

#[path = "../parsers/barcodes.rs"]
mod barcodes;
#[path = "../parsers/bodies.rs"]
mod bodies;
#[path = "../parsers/conditions.rs"]
mod conditions;
#[path = "../parsers/device_answers.rs"]
mod device_answers;
#[path = "../parsers/frontol.rs"]
mod frontol;
#[path = "../parsers/link_frames.rs"]
mod link_frames;
#[path = "../parsers/receipt_templates.rs"]
mod receipt_templates;
#[path = "../parsers/seating_plans.rs"]
mod seating_plans;

use std::path::PathBuf;
use std::sync::LazyLock;
use std::{env, fs};

use peak_alloc::PeakAlloc;

/// Without a sanitizer libFuzzer does not see memory that is reserved and never touched, as for a forged length.
#[global_allocator]
static MEMORY: PeakAlloc = PeakAlloc;
/// This leaves room for the largest seating plan, which a short input can draw.
const MEMORY_BYTES_MAX: usize = 64 << 20;

struct Target {
    seeds: fn() -> Vec<Vec<u8>>,
    check: fn(&[u8]),
}

static TARGET: LazyLock<Target> =
    LazyLock::new(|| match env::var("OPENSTORE_FUZZ_TARGET").unwrap_or_default().as_str() {
        "barcodes" => Target { seeds: barcodes::seeds, check: barcodes::check },
        "bodies" => Target { seeds: bodies::seeds, check: bodies::check },
        "conditions" => Target { seeds: conditions::seeds, check: conditions::check },
        "device_answers" => Target { seeds: device_answers::seeds, check: device_answers::check },
        "frontol" => Target { seeds: frontol::seeds, check: frontol::check },
        "link_frames" => Target { seeds: link_frames::seeds, check: link_frames::check },
        "receipt_templates" => Target { seeds: receipt_templates::seeds, check: receipt_templates::check },
        "seating_plans" => Target { seeds: seating_plans::seeds, check: seating_plans::check },
        other => panic!("{other:?} is not a target: the name of a file in tests/parsers is expected"),
    });

fn write_seeds() {
    let Some(corpus) = env::var_os("OPENSTORE_FUZZ_CORPUS").map(PathBuf::from) else { return };
    for (number, seed) in (TARGET.seeds)().iter().enumerate() {
        fs::write(corpus.join(format!("seed-{number}")), seed).expect("the corpus can be written");
    }
}

fn check(input: &[u8]) {
    MEMORY.reset_peak_usage();
    (TARGET.check)(input);
    assert!(MEMORY.peak_usage() <= MEMORY_BYTES_MAX, "the input took {} bytes", MEMORY.peak_usage());
}

libfuzzer_sys::fuzz_target!(init: write_seeds(), |input: &[u8]| check(input));
