//! The XML reader and writer, and SOAP envelopes.

use std::io::{self, Read};

use exchange::soap;
use exchange::xml::{Element, XmlReader, XmlWriter};
use messages::v1::exchange::ImportWarning;
use proptest::prelude::*;

use crate::dom;

fn items(input: impl Read) -> Result<Vec<Element>, ImportWarning> {
    let mut reader = XmlReader::new(input)?;
    std::iter::from_fn(|| reader.next_named(&["item"]).transpose()).collect()
}

const FILE: &str = "<?xml version='1.0'?>\r\n<x:list xmlns:x='urn:x'>\r\n<!-- a\r\nb -->\r\n<x:item x:id=' 1 '\r\n>\
                    <name> M&M &amp; &#1103;<![CDATA[<b>]]>&nbsp; </name></x:item>\r\n<group><item/></group></x:list>";

#[test]
fn elements_have_their_lines_and_no_prefixes() {
    let [first, second] = &items(FILE.as_bytes()).unwrap()[..] else { panic!("two items") };
    assert_eq!((first.line, first.children[0].line, second.line), (5, 6, 7));
    assert_eq!((first.attribute("id"), first.text_of("name")), (Some("1"), Some("M&M & я<b>&nbsp;")));
}

#[test]
fn a_file_cut_anywhere_is_refused() {
    for length in 0..FILE.len() {
        assert!(items(&FILE.as_bytes()[..length]).is_err(), "{length}");
    }
}

#[test]
fn usual_encodings_are_read() {
    let bare = "<item>Сыр</item>";
    let declared = |label: &str| format!("<?xml version=\"1.0\" encoding=\"{label}\"?>{bare}");
    let files: [Vec<u8>; 8] = [
        format!("\u{feff}{bare}").into(),
        declared("utf-16").into(),
        declared("windows-1251").into(),
        encoding_rs::WINDOWS_1251.encode(bare).0.into(),
        encoding_rs::WINDOWS_1251.encode(&declared("Windows-1251")).0.into(),
        encoding_rs::KOI8_R.encode(&declared("KOI8-R")).0.into(),
        format!("\u{feff}{bare}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        declared("utf-16").encode_utf16().flat_map(u16::to_be_bytes).collect(),
    ];
    for file in files {
        assert_eq!(items(file.as_slice()).unwrap()[0].text, "Сыр", "{file:?}");
    }
    let mislabelled = items(&*encoding_rs::WINDOWS_1251.encode(&declared("UTF-8")).0).unwrap_err();
    assert!(mislabelled.reason.starts_with("not UTF-8"), "{mislabelled}");
}

#[test]
fn input_past_a_limit_is_refused() {
    let refusal = |input: &mut dyn Read| items(input).unwrap_err().reason;
    assert_eq!(refusal(&mut "<a>".repeat(101).as_bytes()), "elements are nested more than 100 deep");
    assert_eq!(refusal(&mut b"<item>".chain(io::repeat(b'x'))), "an element is larger than 32 MB");
    assert_eq!(refusal(&mut &b"<!DOCTYPE item [<!ENTITY a 'b'>]><item>&a;</item>"[..]), "a DTD is not allowed");
}

#[test]
fn base64_is_read_however_it_is_wrapped() {
    let decoded = |field: &str| {
        let mut file = Vec::new();
        let envelope = format!("<Envelope><Header><a/></Header><Body><call>{field}<TI>1</TI></call></Body></Envelope>");
        let call = soap::read(envelope.as_bytes(), "f", &mut file).ok()?;
        assert_eq!(call.text_of("TI"), Some("1"));
        String::from_utf8(file).ok()
    };
    for field in ["<f>aGVsbG8=</f>", "<f>\n aGV&#13;\nsbG8&#61; </f>", "<f> <![CDATA[aGVsbG8=]]> </f>"] {
        assert_eq!(decoded(field).as_deref(), Some("hello"), "{field}");
    }
    assert_eq!(decoded("<f/>aGVs").as_deref(), Some(""));
    assert_eq!((decoded("<f>aGVsb</f>"), decoded("<f>a*Vs</f>")), (None, None));
}

#[test]
fn a_file_of_many_pieces_survives_an_envelope() {
    let file: Vec<u8> = (0..=250).cycle().take(200_002).collect();
    let mut xml = soap::message("urn:test", "call");
    let mut envelope = Vec::new();
    let mut read = Vec::new();
    soap::attach(&mut xml, "file", file.as_slice(), &mut envelope).unwrap();
    envelope.extend(xml.finish().bytes());
    soap::read(envelope.as_slice(), "file", &mut read).unwrap();
    assert!(read == file);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: proptest::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn any_text_is_written_as_text(text in "([\\x00-\\x7f\u{fffe}\u{ffff}я🍮]|]]>|&amp;){0,30}") {
        let root = dom::parse(XmlWriter::new().open("a").attribute("b", &text).leaf("c", &text).finish().as_bytes());
        let is_allowed = |character| matches!(character, '\t' | '\n' | '\r' | ' '..='\u{fffd}' | '\u{10000}'..);
        let expected = text.replace(|character| !is_allowed(character), " ");
        prop_assert_eq!((root.attribute("b"), root.text_of("c")), (Some(&*expected), &*expected));
    }
}
