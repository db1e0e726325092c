//! CSV: encodings, separators, headers and limits; and text files.

use encoding_rs::{IBM866, KOI8_U, UTF_8, WINDOWS_874, WINDOWS_1251, WINDOWS_1252};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use sheets::write::{CellValue, SheetFormat, SheetWriter};
use sheets::{COLUMNS_MAX, DecimalMark, FILE_BYTES_MAX, ROW_BYTES_MAX, Row, Sheet, SheetOptions, find_column, text};

use super::{open, open_with, rows, table};

fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
    text.encode_utf16().flat_map(order).collect()
}

#[test]
fn the_encoding_is_detected_and_named() {
    let russian =
        "Сыр|Чай|Молоко|ХЛЕБ БЕЛЫЙ|МОЛОКО|САХАР|хлеб|вода|Пиво светлое 0,5 л|Яйцо С1|Ёрш для посуды|Кофе Jacobs";
    let mut wrong = Vec::new();
    for (encoding, names) in [
        (UTF_8, russian),
        (WINDOWS_1251, russian),
        (IBM866, russian),
        (WINDOWS_1251, "Coca-Cola 1 л|Сыр 1\u{a0}000\u{a0}000 р.|Хліб|Сіль|Їжа для котів|Олія «Соняшник» №1"),
        (KOI8_U, "Молоко пастеризованное"),
        (
            WINDOWS_1252,
            "Café|Crème brûlée|Größe|Jalapeño|Müsli|Tea £2|Ben’s|5\u{a0}€|Thé à la menthe|Açúcar|Maçã|a\u{a0}b",
        ),
    ] {
        for name in names.split('|') {
            let mut sheet = open(encoding.encode(&format!("code;name\r\n1;{name}\r\n")).0).unwrap();
            let source = sheet.source().to_string();
            if rows(&mut sheet).unwrap()[0].cell(1) != name || source != format!("CSV, {}, \";\"", encoding.name()) {
                wrong.push(format!("{name} in {}: {source}", encoding.name()));
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
    for text in ["\u{feff}Код\tЦена\r\n1\t2\r\n", "Код\tЦена\r\n1\t2\r\n"] {
        for bytes in [text.into(), utf16(text, u16::to_le_bytes), utf16(text, u16::to_be_bytes)] {
            assert_eq!(table(bytes), "Код|Цена 2:1|2");
        }
    }
    let thai = format!("code,name\n{}", "1,สมชาย ใจดี รักสงบ\n".repeat(9));
    assert!(table(WINDOWS_874.encode(&thai).0).ends_with("สมชาย ใจดี รักสงบ"));
    let garbled = b"1,Shirt,<div>guaranteed\xe5\xca</div>\n".repeat(40);
    assert!(open([&b"code,name,text\n"[..], &garbled].concat()).unwrap().source().to_string().contains("windows-1252"));
    let late = format!("code,name\n{}2,Молоко\n", "1,Plain milk in a bottle\n".repeat(4_000));
    assert!(table(WINDOWS_1251.encode(&late).0).ends_with("4002:2|Молоко"));
    assert_eq!(table(["code,name\n1,Молоко\n2,".as_bytes(), b"\xff"].concat()), "code|name 2:1|Молоко 3:2|\u{fffd}");
    let chosen =
        |label: &str| open_with(b"code,name\n1,\xe0\n", &SheetOptions { encoding: Some(label.into()), sheet: None });
    assert_eq!(rows(&mut chosen("cp866").unwrap()).unwrap()[0].cell(1), "р");
    assert_eq!(chosen("ansi").err().unwrap().key, "bad-sheet-encoding");
}

#[test]
fn rows_are_split_and_numbered_as_in_a_spreadsheet() {
    for (file, read) in [
        ("code,name\r\n1,a\r\n\r\n  \r\n,\r\n2,b", "code|name 2:1|a 6:2|b"),
        ("code|name\r1|a\r2|b\r\x1a", "code|name 2:1|a 3:2|b"),
        ("sep=^\r\ncode^name\r\n1^a,b;c\r\n", "code|name 2:1|a,b;c"),
        ("Код;Цена, руб., шт\n1;2,50\n", "Код|Цена, руб., шт 2:1|2,50"),
        ("code, name\n1, \"a, \"\"b\"\"\nc\"\n2,d\n", "code|name 2:1|a, \"b\"\nc 3:2|d"),
        ("code,name\n1,\"Sun\" oil\n2,Pipe 1/2\"\n", "code|name 2:1|\"Sun\" oil 3:2|Pipe 1/2\""),
        ("code,name\n=\"001\",\"=\"\"002\"\"\"\n", "code|name 2:001|002"),
        ("Price, list, May;;\n;;\n;code;name;\n;1;a;\n;code;name;\n", "|code|name 4:|1|a"),
        ("Code;Name;Retail\n;;Price\n1;a;2\n", "Code|Name|Price 3:1|a|2"),
        ("Code;Details;\n;Name;Price\n1;a;2\n", "Code|Name|Price 3:1|a|2"),
        ("Name;Trade;Retail\n;RUB;RUB\n;Price;Price\na;1;2\n", "Name|Price (Trade)|Price (Retail) 4:a|1|2"),
        ("Code;Name;Price, EUR\n;;Price\n1;a;2\n", "Code|Name|Price, EUR 3:1|a|2"),
        ("Code;Name;Price;Note\nA;a;;\n;;;name\n", "Code|Name|Price|Note 2:A|a 3:|||name"),
        ("Title\nx;y;z\n1;a,b,c,d,e;2\n", "x|y|z 3:1|a,b,c,d,e|2"),
        ("code\n1\n", "code 2:1"),
        ("code,name\n1,\"a\n2,b\n", "bad-sheet-quote"),
        ("code,name\n1,\"a\n2,\"b\"\n", "bad-sheet-quote"),
        ("\n \n", "bad-sheet-empty"),
        ("%PDF-1.7", "bad-sheet-format"),
        ("PK\x03\x04 cut short", "bad-sheet-format"),
    ] {
        assert_eq!(table(file), read, "{file:?}");
    }
}

#[test]
fn shifted_cells_totals_and_the_decimal_mark_are_noticed() {
    let mut sheet = open("code,price,group\n1,2.50,\n2,12,50,\n3,1\nИтого:,15.50,\nTotal,1,oil\n").unwrap();
    let rows = rows(&mut sheet).unwrap();
    assert_eq!(rows.iter().map(|row| row.check_width().is_ok()).collect::<Vec<_>>(), [true, false, false, true, true]);
    assert_eq!(rows.iter().map(Row::is_total).collect::<Vec<_>>(), [false, false, false, true, false]);
    assert_eq!(sheet.decimals(), DecimalMark::Point);
    for (prices, mark) in [
        ("1,5", DecimalMark::Comma),
        ("1.5", DecimalMark::Unknown),
        ("1,500", DecimalMark::Unknown),
        ("1,5\nB;1.5", DecimalMark::Unknown),
    ] {
        assert_eq!(open(format!("code;price\nA;{prices}")).unwrap().decimals(), mark);
    }
}

#[test]
fn columns_are_found_by_their_aliases() {
    let header = ["Min. Age", "Price [A]", "Price [B]", "ЦЕНА, руб."].map(String::from);
    assert_eq!(find_column(&header, &["min_age"]), Ok(Some(0)));
    assert_eq!(find_column(&header, &["цена", "price"]), Ok(Some(3)));
    assert_eq!(find_column(&["Цiна".into()], &["ціна"]), Ok(Some(0)), "with the Latin i of cp866");
    assert_eq!(find_column(&header, &["vat"]), Ok(None));
    assert_eq!(find_column(&header, &["price"]).unwrap_err().key, "bad-column-twice");
}

#[test]
fn a_file_past_a_limit_is_refused_when_it_is_opened() {
    let refusal = |text: String| open(text).err().map(|invalid| invalid.key);
    let long = "x".repeat(ROW_BYTES_MAX + 1);
    assert_eq!(refusal(format!("code,name\n{}{long}", "1,a\n".repeat(2_000))), Some("bad-sheet-line-length"));
    assert_eq!(refusal(long), Some("bad-sheet-line-length"));
    assert_eq!(refusal("code,".repeat(COLUMNS_MAX + 1)), Some("bad-sheet-columns"));
    assert_eq!(refusal("code,".repeat(COLUMNS_MAX)), None);
    let wide_at_the_end = format!("code,name\n{}{}x", "1,a\n".repeat(2_000), ",".repeat(COLUMNS_MAX));
    assert_eq!(refusal(wide_at_the_end), Some("bad-sheet-columns"));
    assert_eq!(refusal(format!("code,name\n1,\"{}", "a\n".repeat(ROW_BYTES_MAX))), Some("bad-sheet-quote"));
    let sparse = tempfile::tempfile().unwrap();
    sparse.set_len(FILE_BYTES_MAX + 1).unwrap();
    assert_eq!(Sheet::read(sparse, &SheetOptions::default(), &|_| true).err().unwrap().key, "bad-sheet-size");
}

#[test]
fn text_files_are_unicode_or_refused_by_the_name_of_their_encoding() {
    let saved = "\u{feff}a = 1\r\nname = \"Ромашка\"\r\n";
    for bytes in [saved.into(), utf16(saved, u16::to_le_bytes), utf16(saved, u16::to_be_bytes)] {
        assert_eq!(text::decode(&bytes[..]).unwrap(), "a = 1\nname = \"Ромашка\"\n");
    }
    let refused = text::decode(&WINDOWS_1251.encode(&saved[3..]).0[..]).unwrap_err();
    assert_eq!(refused.to_string(), "line 2 is not UTF-8 (it looks like windows-1251): save the file as UTF-8");
    assert!(matches!(text::decode(std::io::repeat(b'a')), Err(text::TextError::TooLarge)));
    assert_eq!(text::plain_spaces("a =\u{a0}\"b\u{a0}c\"\n"), "a = \"b\u{a0}c\"\n");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn written_text_is_no_formula_and_comes_back_unchanged(texts in prop::collection::vec("[-=+@'\",;|\t\n 0я]{0,6}", 300)) {
        let texts: Vec<&str> = texts.iter().map(|text| text.trim()).collect();
        for format in [SheetFormat::Csv, SheetFormat::Xlsx] {
            let mut writer = SheetWriter::new(format, Vec::new(), &["code", "name", "price"]).unwrap();
            for text in &texts {
                writer.row([CellValue::Text("007"), CellValue::Text(text), CellValue::Money("-0.07".parse().unwrap())]).unwrap();
            }
            let bytes = writer.finish().unwrap();
            let read = rows(&mut open(&bytes).unwrap()).unwrap();
            prop_assert_eq!(&read.iter().map(|row| row.cell(1)).collect::<Vec<_>>(), &texts);
            prop_assert!(read.iter().all(|row| (row.cell(0), row.cell(2)) == ("007", "-0.07")));
            if format == SheetFormat::Csv {
                prop_assert!(bytes.starts_with("\u{feff}".as_bytes()), "the mark");
                for record in csv::Reader::from_reader(&bytes[..]).records() {
                    prop_assert!(!record.unwrap()[1].starts_with(['=', '+', '-', '@']));
                }
            }
        }
    }
}

#[test]
fn many_spanish_names_are_not_taken_for_polish() {
    let names = "1;Castaño\r\n2;Peña\r\n3;José\r\n".repeat(20);
    let sheet = open(WINDOWS_1252.encode(&format!("code;name\r\n{names}")).0).unwrap();
    assert!(sheet.source().to_string().contains("windows-1252"));
}
