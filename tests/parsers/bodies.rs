//! Our reader of MessagePack beside that of `rmp_serde`, which the releases use.

use std::collections::BTreeMap;

use messages::codec::stored::{compress, decompress};
use messages::codec::{decode, to_body};
use serde::{Deserialize, Serialize};

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Nothing;

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Wrapped(u16);

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Pair(i8, char);

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Shape {
    Unit,
    Newtype(Option<Box<Shape>>),
    Tuple(Nothing, Wrapped, Pair, ()),
    Struct { is_on: bool, text: String },
}

/// It has every shape of data that serde knows.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Sample {
    signed: i64,
    #[serde(skip)]
    skipped: u8,
    #[serde(alias = "count")]
    unsigned: u64,
    wide: (i128, u128),
    hash: [u8; 4],
    shapes: Vec<Shape>,
    by_number: BTreeMap<u32, String>,
    #[serde(default)]
    untyped: serde_json::Value,
}

/// Numbers and lengths grow with `bits`, so that each of their encodings occurs.
fn sample(bits: u32) -> Sample {
    Sample {
        signed: -1 << bits,
        skipped: 0,
        unsigned: 1 << bits,
        wide: (i128::MIN >> bits, u128::MAX >> bits),
        hash: [0, 127, 192, 255],
        shapes: vec![
            Shape::Newtype(None),
            Shape::Newtype(Some(Box::new(Shape::Unit))),
            Shape::Tuple(Nothing, Wrapped(300), Pair(-100, 'ї'), ()),
            Shape::Struct { is_on: true, text: "чай".repeat(bits as usize) },
        ],
        by_number: (0..bits / 2).map(|number| (number, number.to_string())).collect(),
        untyped: serde_json::json!({ "fraction": 1.5, "flags": vec![false; bits as usize] }),
    }
}

pub(crate) fn seeds() -> Vec<Vec<u8>> {
    let mut seeds = Vec::new();
    for sample in [0, 7, 8, 16, 32, 63].map(sample) {
        let by_position = rmp_serde::to_vec(&sample).expect("it is written");
        for body in [to_body(&sample), by_position] {
            assert_eq!(decode::<Sample>(&body).expect("it is read"), sample);
            seeds.push(body);
        }
    }
    seeds.push(compress(&seeds[0]));
    seeds
}

pub(crate) fn check(input: &[u8]) {
    assert_eq!(decompress(&compress(input)).expect("it is whole"), input);
    let Ok(body) = decompress(input) else { return };
    let Ok(ours) = decode::<Sample>(&body) else { return };
    assert_eq!(decode::<Sample>(&to_body(&ours)).expect("it is read again"), ours);
    if let Ok(theirs) = rmp_serde::from_slice::<Sample>(&body) {
        assert_eq!(ours, theirs);
    }
}
