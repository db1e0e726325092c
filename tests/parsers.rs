//! Our parsers under damaged input. These are the quick, seeded versions of what `tests/fuzz/run` does for minutes.
//!
//! Each file in `parsers/` has `seeds`, which are good inputs, and `check`, which must hold for any bytes.

mod barcodes;
mod bodies;
mod conditions;
mod device_answers;
mod frontol;
mod link_frames;
mod receipt_templates;
mod seating_plans;

use std::panic::catch_unwind;

use harness::effort;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

/// With more damage, few inputs would get past the first check of a parser.
const DAMAGES_MAX: usize = 4;
const PIECE_BYTES_MAX: usize = 40;
/// Signs, limits of numbers and letters of several bytes are where parsers go wrong.
const AWKWARD: &[&[u8]] =
    &[b"-", b"0", b"\n", b"\0", b"\xFF\xFF\xFF\xFF", b"4294967295", b"9223372036854775807", "я€".as_bytes()];

fn piece_of<'a>(bytes: &'a [u8], random: &mut StdRng) -> &'a [u8] {
    let rest = &bytes[random.random_range(0..=bytes.len())..];
    &rest[..random.random_range(0..=rest.len().min(PIECE_BYTES_MAX))]
}

fn damaged(seeds: &[Vec<u8>], random: &mut StdRng) -> Vec<u8> {
    let mut input = seeds.choose(random).expect("a seed").clone();
    for _ in 0..random.random_range(1..=DAMAGES_MAX) {
        let added = match random.random_range(0..5) {
            0 => Vec::new(),
            1 => vec![random.random()],
            2 => vec![random.random_range(b'0'..=b'9')],
            3 => AWKWARD.choose(random).expect("a value").to_vec(),
            _ => piece_of(seeds.choose(random).expect("a seed"), random).to_vec(),
        };
        let removed = match random.random_range(0..4) {
            0 => 0,
            1 => random.random_range(1..=PIECE_BYTES_MAX),
            _ => added.len(),
        };
        let from = random.random_range(0..=input.len());
        let to = input.len().min(from + removed);
        input.splice(from..to, added);
    }
    input
}

/// Checks the seeds themselves, and then `count` damaged ones.
fn try_damaged(check: fn(&[u8]), seeds: &[Vec<u8>], count: usize) {
    for input in seeds {
        check(input);
    }
    for seed in (effort::first_seed()..).take(effort::share(count, count * 100)) {
        let input = damaged(seeds, &mut StdRng::seed_from_u64(seed));
        let outcome = catch_unwind(|| check(&input));
        assert!(outcome.is_ok(), "seed {seed} fails with b\"{}\"", input.escape_ascii());
    }
}

#[test]
fn damaged_barcodes_keep_their_identity_and_give_nothing_below_zero() {
    try_damaged(barcodes::check, &barcodes::seeds(), 5_000);
}

#[test]
#[ignore = "slow"]
fn damaged_conditions_are_refused_or_can_be_stored_and_evaluated() {
    try_damaged(conditions::check, &conditions::seeds(), 5_000);
}

#[test]
fn damaged_answers_never_stop_a_driver() {
    try_damaged(device_answers::check, &device_answers::seeds(), 2_000);
}

#[test]
fn damaged_frontol_files_give_only_receipts_that_add_up() {
    try_damaged(frontol::check, &frontol::seeds(), 1_000);
}

#[test]
fn damaged_link_frames_are_refused_or_written_back_the_same() {
    try_damaged(link_frames::check, &link_frames::seeds(), 5_000);
}

#[test]
fn damaged_receipt_templates_are_refused_or_fit_the_paper() {
    try_damaged(receipt_templates::check, &receipt_templates::seeds(), 500);
}

#[test]
fn damaged_seating_plans_are_refused_or_can_be_sold() {
    try_damaged(seating_plans::check, &seating_plans::seeds(), 1_000);
}

#[test]
fn damaged_bodies_are_never_read_otherwise_than_by_the_releases() {
    try_damaged(bodies::check, &bodies::seeds(), 10_000);
}
