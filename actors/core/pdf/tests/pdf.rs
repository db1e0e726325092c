//! Papers as a foreign reader, Poppler, sees them, and the limits of a paper.

use std::process::Command;

use pdf::{BusinessPaper, PaperColumn, PaperFact, PaperParty, PaperSize, PdfError};

fn fact(label: &str, value: &str) -> PaperFact {
    PaperFact { label: label.to_owned(), value: value.to_owned() }
}

fn party(heading: &str, lines: &[&str]) -> PaperParty {
    PaperParty { heading: heading.to_owned(), lines: lines.iter().map(|line| (*line).to_owned()).collect() }
}

fn row(number: usize, name: &str) -> Vec<String> {
    [&number.to_string(), &format!("A-{number:05}"), name, "12 шт.", "1\u{202f}250,00", "15\u{202f}000,00"]
        .map(str::to_owned)
        .into()
}

fn order(rows: usize) -> BusinessPaper {
    let column = |title: &str, is_number| PaperColumn { title: title.to_owned(), is_number };
    let name = |number: usize| match number % 7 {
        0 => "Сорочка лляна з ґудзиками, з довгим рукавом і нагрудною кишенею, колір «слонова кістка», розмір XL",
        1 => "Crème brûlée (Größe 2) \\ 100 %",
        _ => "Чай чёрный",
    };
    BusinessPaper {
        title: "Заказ поставщику № 17".to_owned(),
        parties: vec![
            party("Покупатель", &["ООО «Ромашка»", "Казань, ул. Баумана, 1", "ИНН 1655000000"]),
            party("Supplier", &["Müller & Söhne GmbH", "Hauptstraße 5, Köln"]),
        ],
        facts: vec![fact("Дата", "31.12.2026"), fact("Currencies", "1€ 2£ 3₽ 4₴ 5$")],
        columns: vec![
            column("№", true),
            column("Артикул", false),
            column("Наименование", false),
            column("Количество", true),
            column("Цена без НДС", true),
            column("Сумма", true),
        ],
        rows: (1..=rows).map(|number| row(number, name(number))).collect(),
        totals: vec![fact("НДС", "3\u{202f}300,00\u{a0}₽"), fact("Итого", "18\u{202f}300,00\u{a0}₽")],
        note: "Разгрузка со двора.\nRing twice.".to_owned(),
        page_label: "Стр.".to_owned(),
        size: PaperSize::A4,
    }
}

/// Returns what `pdftotext` prints with this option. It must have nothing to complain of.
fn read_with(option: &str, paper: &BusinessPaper) -> String {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, paper.to_pdf().unwrap()).unwrap();
    let output = Command::new("pdftotext").arg(option).arg(file.path()).arg("-").output().expect("pdftotext runs");
    assert!(output.status.success() && output.stderr.is_empty(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// Returns the text of each page, with one plain space for any run of spaces and line breaks.
fn pages(paper: &BusinessPaper) -> Vec<String> {
    let text = read_with("-layout", paper);
    text.split_terminator('\u{c}').map(|page| Vec::from_iter(page.split_whitespace()).join(" ")).collect()
}

#[test]
#[ignore = "needs pdftotext"]
fn a_foreign_reader_finds_every_text() {
    let [page] = &pages(&order(2))[..] else { panic!("it is not one page") };
    for expected in [
        "Заказ поставщику № 17",
        "ООО «Ромашка» Müller & Söhne GmbH",
        "Currencies 1€ 2£ 3₽ 4₴ 5$",
        "1 A-00001 Crème brûlée (Größe 2) \\ 100 % 12 шт. 1 250,00 15 000,00",
        "2 A-00002 Чай чёрный 12 шт.",
        "Итого 18 300,00 ₽",
        "Разгрузка со двора. Ring twice.",
        "Стр. 1 / 1",
    ] {
        assert!(page.contains(expected), "{expected} is not in {page}");
    }
}

#[test]
#[ignore = "needs pdftotext"]
fn a_long_table_repeats_its_heading_on_numbered_pages_and_loses_no_row() {
    let pages = pages(&order(150));
    assert!(pages.len() > 3);
    for (index, page) in pages.iter().enumerate() {
        assert!(page.contains("№ Артикул Наименование"), "{page}");
        assert!(page.ends_with(&format!("Стр. {} / {}", index + 1, pages.len())), "{page}");
    }
    let text = pages.concat();
    let articles = Vec::from_iter(text.split(' ').filter(|word| word.starts_with("A-")));
    assert_eq!(articles, Vec::from_iter((1..=150).map(|number| format!("A-{number:05}"))));
    assert_eq!(text.matches("XL").count(), 150 / 7);
}

#[test]
#[ignore = "needs pdftotext"]
fn texts_that_are_longer_than_a_page_stay_whole_and_within_the_margins() {
    let mut paper = BusinessPaper { size: PaperSize::Letter, note: "note ".repeat(2_000), ..order(0) };
    paper.rows = vec![row(1, &"cell ".repeat(1_000)), row(2, &"Q".repeat(500))];
    let boxes = read_with("-bbox", &paper);
    assert!(boxes.contains("<page width=\"612.000000\" height=\"792.000000\">"));
    assert_eq!(boxes.matches(">cell<").count(), 1_000);
    assert_eq!(boxes.matches(">note<").count(), 2_000);
    assert_eq!(boxes.matches('Q').count(), 500);

    let farthest = |edge: &str| {
        let values = boxes.split(edge).skip(1).map(|rest| rest.split('"').nth(1).unwrap().parse::<f32>().unwrap());
        values.fold(0.0, f32::max)
    };
    assert!(farthest("xMax=") < 612.0 - 40.0 && farthest("yMax=") < 792.0 - 38.0);
}

#[test]
#[ignore = "needs pdftotext"]
fn an_empty_paper_is_one_page() {
    assert_eq!(pages(&BusinessPaper::default()).concat().replace(' ', ""), "1/1");
}

#[test]
fn a_paper_is_small_and_always_the_same() {
    let file = order(20).to_pdf().unwrap();
    assert!(file.len() < 40_000, "{} bytes", file.len());
    assert_eq!(file, order(20).to_pdf().unwrap());
}

#[test]
fn what_cannot_be_printed_is_refused_with_its_reason() {
    let refusal = |change: fn(&mut BusinessPaper)| {
        let mut paper = order(2);
        change(&mut paper);
        paper.to_pdf().unwrap_err()
    };
    assert_eq!(order(pdf::ROWS_MAX + 1).to_pdf(), Err(PdfError::TooManyRows(10_001)));
    assert_eq!(refusal(|paper| paper.columns = vec![paper.columns[0].clone(); 13]), PdfError::TooManyColumns(13));
    assert_eq!(refusal(|paper| paper.parties = vec![party("", &[]); 4]), PdfError::TooManyParties(4));
    assert_eq!(refusal(|paper| paper.rows[1].truncate(5)), PdfError::UnevenRow { row: 2, cells: 5, columns: 6 });
    assert_eq!(refusal(|paper| paper.columns[0].title = "x".repeat(81)), PdfError::HeadingTooLong);
    assert_eq!(refusal(|paper| paper.note = "x".repeat(pdf::CHARS_MAX)), PdfError::TooMuchText);
    assert_eq!(refusal(|paper| paper.rows[0][5] = "9".repeat(150)), PdfError::TooWide);
}

#[test]
#[ignore = "needs pdftotext"]
fn east_asian_letters_are_drawn_and_not_replaced() {
    let with_note = |note: &str| BusinessPaper { note: note.to_owned(), ..order(1) };
    assert!(pages(&with_note("Green 茶 tea"))[0].contains("Green tea"));
    assert_ne!(with_note("茶").to_pdf().unwrap(), with_note("차").to_pdf().unwrap());
}
