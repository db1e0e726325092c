//! The columns of a file of customers. The list of headings says what each may mean, and its neighbours decide.

use imports::{ImportColumn, ImportKind, ImportQuestion, ImportReport, ImportTable};
use sheets::{Row, key, stem};

use crate::desk::TEXTS;

pub(crate) static CUSTOMERS: ImportKind = ImportKind::new("customers", &TEXTS, include_str!("customer-columns.txt"));

/// The question about a column of balances in a file without gift cards has this key.
const BALANCE_QUESTION: &str = "balance";
const IGNORE: &str = "ignore";

/// Who has sent a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FileSender {
    Person,
    /// It is a person who brings the list of an earlier till, which often has somebody twice.
    Mover,
    /// A program that was written for a release answers no questions, so it is warned of a column that is left out.
    Program,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub(super) enum CustomerField {
    Name,
    FirstName,
    MiddleName,
    LastName,
    Card,
    Phone,
    Email,
    Company,
    /// Several columns make one line, in their order.
    Address,
    Note,
    WantsOffers,
    Birthday,
    Blocked,
    CreditLimit,
    Points,
    Prepaid,
    GiftCard,
    GiftBalance,
    ValidUntil,
    /// It says whether a gift card may be used: a word such as "Deactivated", or yes or no.
    GiftStatus,
    /// A yes, or the date on which it happened, blocks a gift card.
    GiftDisabled,
}

impl CustomerField {
    pub(super) fn name(self) -> &'static str {
        self.into()
    }

    fn is_of_gift_card(self) -> bool {
        matches!(self, Self::GiftBalance | Self::ValidUntil | Self::GiftStatus | Self::GiftDisabled)
    }

    pub(super) fn is_contact(self) -> bool {
        use CustomerField::{Address, Company, Email, Note, WantsOffers};
        matches!(self, Email | Company | Address | Note | WantsOffers)
    }

    /// A later file finds the customer again by it.
    pub(super) fn identifies(self) -> bool {
        matches!(self, Self::Card | Self::Phone | Self::Email | Self::GiftCard)
    }

    /// Any of several such columns may block a card.
    fn is_status(self) -> bool {
        matches!(self, Self::GiftStatus | Self::GiftDisabled)
    }

    pub(super) fn of(column: &ImportColumn) -> Option<CustomerField> {
        column.field?.parse().ok()
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum PhoneKind {
    Mobile,
    General,
    /// A household or an office may share it.
    Shared,
}

/// Recognises a heading that has only words for phones, such as "Mobile Number", "Cell #" or "Тел. моб.".
fn phone_kind(heading: &str) -> Option<PhoneKind> {
    const MOBILE: &str = "mobile|mobil|mob|cell|cellular|cellphone|mobilephone|mobilenumber|handy|sms|моб|мобильный|\
                          мобильного|сотовый|сотового|мобільний|мобільного";
    const GENERAL: &str = "phone|telephone|tel|telefon|phonenumber|телефон|телефона|телефону|тел";
    const SHARED: &str = "home|work|office|business|домашний|рабочий|домашній|робочий";
    const NEUTRAL: &str = "number|no|nr|num|1|contact|primary|main|customer|client|номер|контактный|основной|клиента|\
                           покупателя|контактний|основний|клієнта|покупця";
    let words =
        Vec::from_iter(heading.split(|sign: char| !sign.is_alphanumeric()).map(key).filter(|it| !it.is_empty()));
    let is_in = |word: &str, list: &str| list.split('|').any(|known| known == word);
    let has = |list: &str| words.iter().any(|word| is_in(word, list));
    if !words.iter().all(|word| [MOBILE, GENERAL, SHARED, NEUTRAL].iter().any(|list| is_in(word, list))) {
        return None;
    }
    if has(MOBILE) {
        return Some(PhoneKind::Mobile);
    }
    let kind = if has(SHARED) { PhoneKind::Shared } else { PhoneKind::General };
    let is_phone = has(GENERAL) || ["contactnumber", "contactno", "homenumber"].contains(&key(heading).as_str());
    is_phone.then_some(kind)
}

fn has(report: &ImportReport, field: CustomerField) -> bool {
    report.columns.has(field.name())
}

/// Returns the columns that have this field by their heading, and not by a person's choice.
fn recognised_as(report: &ImportReport, field: CustomerField) -> Vec<usize> {
    let mut columns = report.columns.all_of(field.name());
    columns.retain(|at| !report.columns.all[*at].is_chosen);
    columns
}

/// Gives the columns their final fields, and asks about a balance that may be several things.
pub(super) fn settle(table: &ImportTable, sender: FileSender, report: &mut ImportReport) {
    let header = table.sheet.header();
    recognise_plain_headings_first(header, &table.first_rows, report);
    if !has_gift_cards(report) {
        ask_about_balance(&table.first_rows, sender, report);
    }
    if !has_gift_cards(report) {
        ignore_gift_columns(report);
    }
    add_phones(header, report);
}

fn is_about(question: &ImportQuestion, is_wanted: impl Fn(CustomerField) -> bool) -> bool {
    question.key.strip_prefix("column:").and_then(|field| field.parse().ok()).is_some_and(is_wanted)
}

/// It counts a column that is still in question.
fn has_gift_cards(report: &ImportReport) -> bool {
    let is_asked = report.questions.iter().any(|question| is_about(question, |it| it == CustomerField::GiftCard));
    is_asked || has(report, CustomerField::GiftCard)
}

/// A remark may change the meaning, as in "Points (lifetime)", so such a heading counts only if no plain one does.
fn recognise_plain_headings_first(header: &[String], rows: &[Row], report: &mut ImportReport) {
    report.forget_recognised_columns();
    for is_plain in [true, false] {
        let of_this_round = |name: &String| Some(name.clone()).filter(|name| (key(name) == stem(name)) == is_plain);
        let headings = Vec::from_iter(header.iter().map(|name| of_this_round(name).unwrap_or_default()));
        let before = report.columns.clone();
        report.recognise_columns(&headings, rows);

        // A second column of numbers may be anything, such as the goods' barcodes, so a person must choose it.
        for (at, column) in report.columns.all.iter_mut().enumerate() {
            let is_second = CustomerField::of(column).is_some_and(|it| !it.is_status() && before.has(it.name()));
            if is_second && before.is_free(at) {
                column.field = None;
            }
        }
    }
}

/// Without a column of gift cards, "Balance" may be points or money, or the cards may be gift cards.
fn ask_about_balance(rows: &[Row], sender: FileSender, report: &mut ImportReport) {
    let has_amounts = |at: &usize| rows.iter().any(|row| row.cell(*at).contains(|digit| matches!(digit, '1'..='9')));
    let Some(balance) = recognised_as(report, CustomerField::GiftBalance).pop().filter(has_amounts) else { return };
    let cards = recognised_as(report, CustomerField::Card);

    let mut meanings = vec![CustomerField::Prepaid, CustomerField::Points];
    meanings.retain(|field| !has(report, *field));
    if cards.len() == 1 {
        meanings.push(CustomerField::GiftBalance);
    }
    let name = report.columns.all[balance].name.clone();
    let text = CUSTOMERS.phrase(|words| words.text("import-ask-balance", &[("name", name.clone())]));
    let mut question = ImportQuestion::new(BALANCE_QUESTION, text).remembered();
    for field in meanings {
        question = question.choice(field.name(), CUSTOMERS.phrase(|words| words.label(field.name())));
    }
    let assumed = (sender == FileSender::Program).then_some(IGNORE);
    let answer = report.ask(question.choice(IGNORE, CUSTOMERS.text("import-ignore")).assuming(assumed));

    match answer.as_deref().map(str::parse::<CustomerField>) {
        Some(Ok(CustomerField::GiftBalance)) => {
            report.columns.all[cards[0]].field = Some(CustomerField::GiftCard.name());
        }
        Some(Ok(field)) => report.columns.all[balance].field = Some(field.name()),
        Some(Err(_)) => report.warn("balance-unread", "", name),
        None => report.columns.all[balance].is_doubtful = true,
    }
}

/// In a list of customers, a status or a last day is about something else.
fn ignore_gift_columns(report: &mut ImportReport) {
    report.questions.retain(|question| !is_about(question, CustomerField::is_of_gift_card));
    let address = has(report, CustomerField::Address).then_some(CustomerField::Address.name());
    for column in report.columns.all.iter_mut().filter(|column| !column.is_chosen) {
        if CustomerField::of(column).is_some_and(CustomerField::is_of_gift_card) {
            column.field = address.filter(|_| key(&column.name) == "state");
            report.notes.retain(|note| note.kind != "rival-columns" || note.about != column.name);
        }
    }
}

/// A customer may have only the second of "Phone" and "Mobile". Other phones count if the file has no better one, and a
/// shared one only if nothing else finds the customer.
fn add_phones(header: &[String], report: &mut ImportReport) {
    let phone = CustomerField::Phone.name();
    let kind_of = |at: usize| header.get(at).and_then(|name| phone_kind(name));
    if report.columns.all_of(phone).len() > 1 {
        for at in recognised_as(report, CustomerField::Phone) {
            if kind_of(at) == Some(PhoneKind::Shared) {
                report.columns.all[at].field = None;
            }
        }
    }

    let has_gift_cards = has_gift_cards(report);
    let has_general = report.columns.all_of(phone).into_iter().any(|at| kind_of(at) != Some(PhoneKind::Mobile));
    for kind in [PhoneKind::Mobile, PhoneKind::General, PhoneKind::Shared] {
        let has_number = has(report, CustomerField::Phone) || has(report, CustomerField::Card);
        let is_wanted = match kind {
            PhoneKind::Mobile => true,
            PhoneKind::General => !has_gift_cards && !has_general,
            PhoneKind::Shared => !has_gift_cards && !has_number,
        };
        for at in (0..report.columns.all.len()).filter(|at| is_wanted && kind_of(*at) == Some(kind)) {
            if report.columns.is_free(at) {
                report.columns.all[at].field = Some(phone);
            }
        }
    }
}
