//! The exchange commands need no more memory for a larger file.
//!
//! The heap is counted for the whole process, so this binary has one test.

#![allow(clippy::unwrap_used, reason = "a test binary: a failed step is a failed test")]

use std::fs;
use std::process::ExitCode;

use peak_alloc::PeakAlloc;

#[global_allocator]
static HEAP: PeakAlloc = PeakAlloc;

/// Each record has this much text, which is stored.
const NAME_BYTES: usize = 1_000;

/// The format, and a file's start, record and end.
type Layout = [&'static str; 4];

const FRONTOL: Layout = ["frontol", "##@@&&\n#\n$$$ADDQUANTITY\n", "{code};;{name};;9.90;\n", ""];
const SET_RETAIL: Layout = [
    "set-retail",
    "<goods-catalog>",
    "<good marking-of-the-good='{code}'><name>{name}</name></good>\n",
    "</goods-catalog>",
];
const COMMERCEML: Layout = [
    "commerceml",
    "<КоммерческаяИнформация><Каталог><Товары>",
    "<Товар><Ид>{code}</Ид><Наименование>{name}</Наименование></Товар>\n",
    "</Товары></Каталог></КоммерческаяИнформация>",
];
const POSLOG: Layout = [
    "poslog",
    "<POSLog>",
    "<Transaction><BusinessUnit><UnitID>1</UnitID></BusinessUnit><WorkstationID>1</WorkstationID>\
     <SequenceNumber>{code}</SequenceNumber><RetailTransaction><LineItem><Sale><ItemID>1</ItemID>\
     <Description>{name}</Description><ExtendedAmount>6</ExtendedAmount><Quantity>1</Quantity>\
     <Tax><Amount>1</Amount><Percent>20</Percent></Tax></Sale></LineItem>\
     <LineItem><Tender TenderType='Cash'><Amount>6</Amount></Tender></LineItem></RetailTransaction>\
     <EndDateTime>2026-03-14T10:00:00+03:00</EndDateTime></Transaction>\n",
    "</POSLog>",
];

/// The peak of the heap, in bytes.
fn exchange(arguments: &str, expected: ExitCode) -> usize {
    let commands: Vec<_> = hq_node::features::all().into_iter().filter_map(|feature| feature.commands).collect();
    let words = ["hq-node", "exchange"].into_iter().chain(arguments.split(' ')).map(Into::into);
    let before = HEAP.current_usage();
    HEAP.reset_peak_usage();
    assert_eq!(program::commands::main("hq-node", "", &commands, words), expected, "{arguments}");
    HEAP.peak_usage() - before
}

fn import([format, start, record, end]: Layout, count: usize, expected: ExitCode) -> usize {
    let (before, after) = record.split_once("{code}").unwrap();
    let after = after.replace("{name}", &"🍎".repeat(NAME_BYTES / 4));
    let records = (1..=count).map(|code| format!("{before}{code}{after}"));
    fs::write("in", [start, &records.collect::<String>(), end].concat()).unwrap();
    exchange(&format!("import in --format {format} --data {count}"), expected)
}

fn export(count: usize) -> usize {
    let arguments = format!("export --format poslog --foreign --from 2026-03-14 --out out --data {count}");
    let peak = exchange(&arguments, ExitCode::SUCCESS);
    assert_eq!(fs::read_to_string("out").unwrap().matches("<Sale>").count(), count);
    peak
}

/// The smaller count must fill every block and buffer.
fn assert_flat(what: &str, counts: [usize; 2], peak: impl Fn(usize) -> usize) {
    let [small, large] = counts.map(peak);
    let added = (counts[1] - counts[0]) * NAME_BYTES;
    assert!(large < small + added / 2, "{what}: {added} more bytes of names took the heap from {small} to {large}");
}

#[test]
fn memory_does_not_grow_with_the_file() {
    let folder = tempfile::tempdir().unwrap();
    std::env::set_current_dir(&folder).unwrap();
    // A truncated file is only read, so the larger buffers of the later steps cannot hide what its reader keeps.
    for [format, start, record, _] in [FRONTOL, SET_RETAIL, COMMERCEML, POSLOG] {
        assert_flat(format, [100, 1_200], |count| import([format, start, record, "1"], count, ExitCode::FAILURE));
    }
    assert_flat("items", [6_000, 16_000], |count| import(FRONTOL, count, ExitCode::SUCCESS));
    assert_flat("receipts", [3_000, 5_000], |count| import(POSLOG, count, ExitCode::SUCCESS));
    assert_flat("export", [3_000, 5_000], export);
}
