//! The bytes that we write, forms that we never write but must read, limits, and stored bytes that must stay readable.

use std::collections::BTreeMap;
use std::ffi::CString;
use std::net::Ipv4Addr;

use codec::stored::{DICTIONARY, HEADER, compress, decompress, from_stored};
use codec::{decode, to_body};
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize, Serializer};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

#[derive(Debug, PartialEq, Deserialize)]
struct Row {
    key: Vec<u8>,
    #[serde(default)]
    count: u32,
}

#[test]
fn forms_of_other_writers_are_read() {
    for body in [
        &b"\x81\xa3key\xc4\x02\x01\xc0"[..],
        b"\xdf\0\0\0\x01\xdb\0\0\0\x03key\xdd\0\0\0\x02\xd3\0\0\0\0\0\0\0\x01\xcc\xc0",
        b"\x81\xc4\x03key\xc5\0\x02\x01\xc0",
        b"\x81\0\xc6\0\0\0\x02\x01\xc0",
        b"\x91\x92\x01\xcc\xc0",
    ] {
        let expected = Row { key: vec![1, 192], count: 0 };
        assert_eq!(decode::<Row>(body).expect("we read it"), expected, "{}", body.escape_ascii());
        assert_eq!(rmp_serde::from_slice::<Row>(body).expect("the releases read it"), expected);
    }
}

#[test]
fn an_unknown_field_is_skipped_whatever_it_holds() {
    let nested = [vec![0x91; 100_000], vec![0]].concat();
    for value in [&b"\xd6\xff\0\0\0\0"[..], b"\xc7\x03\x05abc", b"\xca\0\0\0\0", b"\x82\x01\x90\x02\x91\xc0", &nested] {
        let body = [b"\x82\xa3new", value, b"\xa3key\x91\x07"].concat();
        assert_eq!(decode::<Row>(&body).expect("it is read").key, [7]);
    }
}

#[test]
fn a_wrong_body_names_its_fault() {
    let fault = |body: &[u8]| decode::<Row>(body).expect_err("it is refused").to_string();
    assert_eq!(fault(b"\x81\xa3key\xdd\xff\xff\xff\xff"), "it ends in the middle of a value");
    assert_eq!(fault(b"\x80"), "missing field `key`");
    assert_eq!(fault(b"\x93\x90\x01\x02"), "invalid type: sequence, expected struct Row");
    assert_eq!(fault(b"\x92\x90\xff"), "invalid value: integer `-1`, expected u32");
    assert_eq!(fault(&compress(b"\x91\x90")), "it has a byte that MessagePack does not use");
    let too_long = decode::<[u8; 1]>(b"\x93\x01\x02\x03").expect_err("it is refused");
    assert_eq!(too_long.to_string(), "a list has 2 more values than expected");
    let too_deep = decode::<Value>(&vec![0x91; 100_000]).expect_err("it is refused");
    assert_eq!(too_deep.to_string(), "its values lie more than 256 deep");
}

#[test]
fn the_dictionary_never_changes() {
    let hash = HEXLOWER.encode(&Sha256::digest(DICTIONARY));
    assert_eq!(hash, "9e0371098bf24a1a0d88968398409cd2850bba8f54638f54072525bdba8b382a");
}

#[test]
fn plain_and_compressed_rows_are_read_alike() {
    let entry = json!({ "receipt": { "tendered": { "kind": "cash", "amount": 125, "number": null } } });
    // Python's `msgpack` and `zstandard` wrote this frame.
    let recorded = HEXLOWER.decode(b"c10128b52ffd202e550000087d02008010921e0104").expect("it is hexadecimal");
    for stored in [to_body(&entry), compress(&to_body(&entry)), recorded] {
        assert_eq!(from_stored::<Value>(&stored).expect("it is read"), entry);
    }
}

#[test]
fn a_damaged_frame_is_an_error() {
    let stored = compress(&[7; 1_000]);
    for length in HEADER.len()..stored.len() {
        assert!(decompress(&stored[..length]).is_err(), "{length} bytes");
    }
    let claims_a_terabyte = [&HEADER[..], b"\x28\xb5\x2f\xfd\xe0", &(1_u64 << 40).to_le_bytes()].concat();
    assert!(decompress(&claims_a_terabyte).is_err());
}

#[test]
fn no_flipped_bit_gives_another_receipt() {
    let receipt = json!({ "lines": [{ "name": "Молоко", "amount": 8_990 }, { "name": "Bread", "amount": 4_550 }] });
    let stored = compress(&to_body(&receipt));
    for bit in HEADER.len() * 8..stored.len() * 8 {
        let mut damaged = stored.clone();
        damaged[bit / 8] ^= 1 << (bit % 8);
        assert!(from_stored::<Value>(&damaged).ok().is_none_or(|read| read == receipt), "bit {bit}");
    }
}

/// The releases wrote with `rmp_serde`, and hash chains cover those bytes.
#[track_caller]
fn assert_written_as_released(value: &impl Serialize) {
    assert_eq!(to_body(value), rmp_serde::to_vec_named(value).expect("the releases write it"));
}

#[test]
fn numbers_of_every_width_are_written_as_the_releases_did() {
    for bits in 0..127 {
        let power = 1_i128 << bits;
        for n in [power - 1, power, -power, -power - 1] {
            assert_written_as_released(&(n as i8, n as i16, n as i32, n as i64, n, n as f32, n as f64));
            assert_written_as_released(&(n as u8, n as u16, n as u32, n as u64, n as u128));
        }
    }
}

#[test]
fn values_of_every_shape_and_length_are_written_as_the_releases_did() {
    #[derive(Serialize)]
    struct Unit;
    #[derive(Serialize)]
    struct Wrapped(char);
    #[derive(Serialize)]
    struct Pair(bool, Wrapped);
    #[derive(Serialize)]
    enum Shape {
        Plain,
        One(Unit),
        Two(Pair, ()),
        Named {
            absent: Option<u8>,
            #[serde(skip_serializing_if = "Option::is_none")]
            skipped: Option<u8>,
            // An address has another form for people than for machines.
            address: Option<Ipv4Addr>,
        },
    }
    #[derive(Serialize)]
    struct UnknownLengths {
        #[serde(serialize_with = "without_length")]
        list: Vec<usize>,
        #[serde(flatten)]
        map: BTreeMap<String, usize>,
    }
    fn without_length<S: Serializer>(list: &[usize], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(list.iter().filter(|_| true))
    }

    let named = Shape::Named { absent: None, skipped: None, address: Some(Ipv4Addr::LOCALHOST) };
    assert_written_as_released(&[Shape::Plain, Shape::One(Unit), Shape::Two(Pair(true, Wrapped('₴')), ()), named]);
    for length in [0, 1, 14, 15, 16, 31, 32, 255, 256, 65_535, 65_536] {
        let text = "a".repeat(length);
        let bytes = CString::new(text.clone()).expect("it has no zero");
        let list = Vec::from_iter(0..length);
        let map = BTreeMap::from_iter((0..length).map(|n| (n.to_string(), n)));
        assert_written_as_released(&(text, bytes, &list, &map));
        assert_written_as_released(&("before", UnknownLengths { list, map }, "after"));
    }
}
