//! What labels say, and that nothing on them overlaps or leaves the label, whatever its size.

use chrono::NaiveDate;
use devices::label_printer::image::LabelImage;
use domain::country::Country;
use domain::ids::{ItemCode, StoreId};
use domain::money::Money;
use domain::vat::VatRate;
use messages::v1::business::{Directory, StoreProfile};
use messages::v1::catalogue::{Item, Unit};
use scales::printing::content::{ItemLabelKind, LabelContent, LabelWriter};
use scales::printing::layout::{HEIGHTS_MM, LabelMedia, PrintResolution, WIDTHS_MM, draw};
use scales::printing::list::{ITEMS_MAX, LabelList, LabelListFull};

fn item(code: &str, name: &str, price: i64) -> Item {
    Item::new(ItemCode(code.to_owned()), name.to_owned(), Money::from_minor(price), VatRate::percent(20))
}

fn content(item: &Item) -> LabelContent {
    let unnamed = Directory::default().profile(&StoreId::new("S1").unwrap());
    let store = StoreProfile { language: Some("en".to_owned()), ..unnamed };
    LabelWriter::new(store, NaiveDate::from_ymd_opt(2026, 6, 1).unwrap()).content(item)
}

#[test]
fn a_shelf_label_says_what_its_price_is_for() {
    let unit_line = |unit| content(&Item { unit, ..item("TEA", "Tea", 250) }).unit;
    assert_eq!(unit_line(Unit::Piece), "each");
    assert_eq!(unit_line(Unit::Kilogram), "per kg");
    assert_eq!(unit_line(Unit::Gram), "per g · 2500.00 per kg");
    assert_eq!(unit_line(Unit::Ounce), "per oz · 40.00 per lb");
    let bottled = Item {
        contents: Some("2 l / 1 l".to_owned()),
        deposit: Some(ItemCode("D".to_owned())),
        ..item("C", "Cola", 250)
    };
    let LabelContent { name, unit, deposit, .. } = content(&bottled);
    assert_eq!([name, unit, deposit], ["Cola 2\u{a0}l", "1.25 per l", "plus deposit"]);
    assert_eq!(content(&Item { name: "Cola 2L".to_owned(), ..bottled.clone() }).name, "Cola 2L");
    assert_eq!(content(&Item { name: "Cola 12L".to_owned(), ..bottled }).name, "Cola 12L 2\u{a0}l");
    let open_price = Some([Money::from_minor(100), Money::from_minor(900)]);
    assert_eq!(content(&Item { open_price, ..item("ROSE", "Roses", 100) }).price, "");
}

#[test]
fn quebec_gets_its_least_sizes_of_type_or_a_warning() {
    let unnamed = Directory::default().profile(&StoreId::new("S1").unwrap());
    let store = StoreProfile { country: Country::with_code("CA-QC"), ..unnamed };
    let writer = LabelWriter::new(store, NaiveDate::from_ymd_opt(2026, 6, 1).unwrap());
    let deposit = Some(ItemCode("D".to_owned()));
    let beer = Item { contents: Some("12 x 355 ml".to_owned()), deposit, ..item("B", "Bière blonde", 2_499) };
    let is_lawful = |content: &LabelContent, width_mm, height_mm| {
        LabelMedia { width_mm, height_mm, ..LabelMedia::USUAL }.has_lawful_type(content)
    };
    assert!(is_lawful(&writer.content(&beer), 58, 35));
    assert!(!is_lawful(&writer.content(&beer), 58, 30));
    assert!(!is_lawful(&writer.content(&beer), 35, 40));
    assert!(is_lawful(&content(&beer), 30, 20), "no other law names a size");
}

#[test]
fn an_ean_comes_first_then_another_barcode_that_fits_and_then_the_code() {
    let printed = |code: &str, barcodes: &[&str]| {
        let barcodes = barcodes.iter().map(|barcode| (*barcode).to_owned()).collect();
        let content = content(&Item { barcodes, ..item(code, "Tea", 250) });
        LabelMedia::USUAL.fitting_barcode(&content).map(|fitted| fitted.barcode.data().to_owned())
    };
    let too_long = "A".repeat(16);
    assert_eq!(printed("T-1", &["OWN-1", "4600000000015"]).unwrap(), "4600000000015");
    assert_eq!(printed("T-1", &[&too_long, "OWN-1"]).unwrap(), "OWN-1");
    assert_eq!(printed("T-1", &[&too_long]).unwrap(), "T-1");
    assert_eq!(printed(&too_long[1..], &[]).unwrap().len(), 15);
    assert_eq!(printed(&too_long, &[]), None);
}

/// The whole height of the bars and their quiet zones count as taken.
fn assert_clean(image: &LabelImage, what: &str) {
    let mut taken = vec![false; image.width * image.height];
    let mut take = |x: usize, y: usize| {
        assert!(x < image.width && y < image.height, "{what}: {x}, {y} is off the label");
        assert!(!std::mem::replace(&mut taken[y * image.width + x], true), "{what}: {x}, {y} is printed twice");
    };
    for bitmap in &image.bitmaps {
        for (index, _) in bitmap.dots.iter().enumerate().filter(|(_, dot)| **dot) {
            take(bitmap.left + index % bitmap.width, bitmap.top + index / bitmap.width);
        }
    }
    let bars = image.barcode.as_ref().expect("an EAN-13 fits every label");
    let quiet = 11 * bars.module_width;
    for x in bars.left - quiet..bars.left + bars.barcode.modules().len() * bars.module_width + quiet {
        (bars.top..bars.top + bars.height).for_each(|y| take(x, y));
    }
}

#[test]
#[ignore = "slow"]
fn the_longest_texts_keep_their_places_on_the_smallest_and_largest_labels() {
    let barcodes = vec!["4600000000015".to_owned()];
    let longest = item(&"W".repeat(64), &"Щедрий ґудзик ".repeat(18), 100_000_000_000);
    let deposit = Some(ItemCode("D".to_owned()));
    let bottled = Item { contents: Some("6 x 330 ml".to_owned()), deposit, ..item("1", "Їжу", 5) };
    let items = [Item { unit: Unit::Gram, ..longest }, bottled, item("1", &"Щ".repeat(256), 0)];
    let contents = items.map(|item| content(&Item { barcodes: barcodes.clone(), ..item }));
    let widths = [*WIDTHS_MM.start(), *WIDTHS_MM.end()];
    let sizes = widths.into_iter().flat_map(|width| [(width, *HEIGHTS_MM.start()), (width, *HEIGHTS_MM.end())]);
    for (width_mm, height_mm) in sizes {
        for media in PrintResolution::ALL.map(|resolution| LabelMedia { width_mm, height_mm, resolution }) {
            for (kind, content) in
                ItemLabelKind::ALL.into_iter().flat_map(|kind| contents.iter().map(move |content| (kind, content)))
            {
                assert_clean(&draw(kind, content, media), &format!("{kind:?} on {media:?} for {}", content.price));
            }
        }
    }
}

#[test]
fn labels_of_two_sizes_differ_even_where_the_name_is_cut() {
    let media = LabelMedia { width_mm: 30, height_mm: 20, ..LabelMedia::USUAL };
    let label = |size: &str| {
        let name = format!("Linen shirt with long sleeves, a breast pocket and pearl buttons, ivory, {size}");
        draw(ItemLabelKind::Barcode, &content(&item("1", &name, 100)), media)
    };
    assert_ne!(label("M"), label("XL"));
}

#[test]
fn a_full_list_takes_more_copies_but_no_more_items() {
    let codes = |numbers: std::ops::Range<usize>| numbers.map(|number| ItemCode(number.to_string())).collect();
    let mut list = LabelList::default();
    list.add_all(codes(0..ITEMS_MAX)).unwrap();
    assert_eq!(list.add_all(codes(ITEMS_MAX - 1..ITEMS_MAX + 1)), Err(LabelListFull));
    list.add_all(codes(0..2)).unwrap();
    assert_eq!(list.labels(), 202);
}
