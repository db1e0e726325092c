//! Reads a file of customers and checks each row by itself. It blocks, so it never runs in the root's writer.

use std::collections::{BTreeSet, HashMap, HashSet};
use std::sync::Arc;

use chrono::Datelike;
use domain::customer::{Contact, ContactField, PHONES_MAX, is_phone, phones_in};
use domain::limits::AMOUNT_MAX;
use domain::loyalty::phone;
use domain::money::Money;
use domain::tender::Wallet;
use domain::validation::{ValidationError, check_amount, is_plain};
use domain::{require, validation_error};
use imports::{ImportQuestion, ImportReport, ImportTable, heading_key, matches_pattern};
use messages::v1::exchange::CustomerChange;
use sheets::{Row, Sheet, cell, excerpt};

use super::columns::{self, CUSTOMERS, CustomerField, FileSender};
use super::entries::CustomerEntries;
use super::totals::StatedTotals;
use super::{CustomerTally, status};
use crate::desk::changes::{NAME_BYTES_MAX, name_of};
use crate::desk::notation::Notation;
use crate::desk::words::birthday;
use crate::machine::customer::CARDS_MAX;
use crate::machine::day_of;
use crate::machine::wire::NUMBER_BYTES_MAX;
use crate::rules::ledger::{Day, NEVER};

/// Most rows of a file; all are held in memory.
const ROWS_MAX: usize = 100_000;
/// No date is shorter than "1/1/26".
const DATE_BYTES_MIN: usize = 6;
pub(crate) const FILE_BYTES_MAX: usize = 32 << 20;
/// The answer with this key is the asset of the file's points.
pub(crate) const PROGRAMME_QUESTION: &str = "programme";
/// The first programme of points that a business sets up has this asset.
const FIRST_PROGRAMME: u32 = 1;

/// What the head office adds to the reading of a file.
#[derive(Clone, Debug)]
pub(crate) struct CustomerFileContext {
    /// These assets of points are published.
    pub(crate) programmes: Vec<u32>,
    pub(crate) notation: Notation,
    pub(crate) sender: FileSender,
    /// See [`program::items::EarlierImports::known_ids`].
    pub(crate) known_ids: Arc<HashMap<String, String>>,
}

/// A file whose rows were checked one by one.
#[derive(Default)]
pub(crate) struct CustomerFile {
    pub(crate) entries: Vec<CustomerEntry>,
    /// It has only what the file alone can tell.
    pub(crate) tally: CustomerTally,
    pub(crate) totals: StatedTotals,
    /// An earlier file like this one has brought the customers with these ids, and this one lacks them.
    pub(crate) absent_ids: Vec<String>,
}

/// A customer or a gift card. `None` leaves a value as it is. Amounts are in minor units.
#[derive(Clone, Debug, Default)]
pub(crate) struct CustomerEntry {
    pub(super) row: u64,
    pub(super) numbers: Vec<String>,
    /// An earlier file has brought the row as the customer with this id.
    pub(super) known_id: Option<String>,
    /// The row has only a name, and so have this many rows before it, which the earlier till took for other people.
    pub(super) namesakes_before: usize,
    /// Its phones are among `numbers`, and an empty text leaves the stored one. A partner's customer has none, because
    /// the partner expects its own numbers on receipts.
    pub(super) contact: Option<Contact>,
    pub(super) wants_offers: Option<bool>,
    pub(super) is_gift_card: bool,
    pub(super) name: Option<String>,
    pub(super) birthday: Option<Option<(u32, u32)>>,
    pub(super) blocked: Option<bool>,
    /// The row says that its gift card may be used.
    pub(super) is_active: bool,
    pub(super) credit_limit: Option<i64>,
    pub(super) balances: Vec<(Wallet, i64)>,
    pub(super) valid_until: Option<Day>,
}

fn balance(amount: Money) -> Result<i64, ValidationError> {
    require!(check_amount("", amount, AMOUNT_MAX).is_ok(), "", "import-bad-balance", given = amount, max = AMOUNT_MAX);
    Ok(amount.minor())
}

fn is_blank(text: &str) -> bool {
    matches!(text, "" | "-" | "–" | "—")
}

fn checked_name(name: &str) -> Result<String, ValidationError> {
    name_of(name).map_err(|_| validation_error!("", "refused-name", most = NAME_BYTES_MAX))
}

impl CustomerEntry {
    fn read(
        sheet: &Sheet,
        fields: &[Option<CustomerField>],
        row: &Row,
        context: &CustomerFileContext,
        report: &mut ImportReport,
    ) -> Result<CustomerEntry, ValidationError> {
        row.check_width()?;
        require_currency(sheet, fields, context.notation, |column| row.cell(column))?;
        let mut entry =
            CustomerEntry { row: row.number(), contact: Some(Contact::default()), ..CustomerEntry::default() };
        let has_full_name = fields.contains(&Some(CustomerField::Name));
        let has_gift_card = (0..fields.len())
            .any(|column| fields[column] == Some(CustomerField::GiftCard) && !row.cell(column).is_empty());
        for (column, field) in fields.iter().enumerate() {
            // In a customer's row a status is something else, such as a tier.
            if matches!(field, Some(CustomerField::GiftStatus | CustomerField::GiftDisabled)) && !has_gift_card {
                continue;
            }
            // A state belongs to an address only behind its street. In our own lists it is that of the account.
            let lacks_street = entry.contact.as_ref().is_some_and(|contact| contact.address.is_empty());
            if *field == Some(CustomerField::Address) && lacks_street && sheets::key(&sheet.header()[column]) == "state"
            {
                continue;
            }
            let is_part = matches!(field, Some(CustomerField::FirstName | CustomerField::MiddleName));
            if let Some(field) = *field
                && !(is_part && has_full_name)
            {
                let heading = &sheet.header()[column];
                if field == CustomerField::Phone && context.sender == FileSender::Mover {
                    if !entry.add_phones_in(row.cell(column)) {
                        report.warn(
                            "phone-unread",
                            "",
                            format_args!("{}: {}", row.number(), excerpt(row.cell(column))),
                        );
                    }
                    continue;
                }
                let before = field.is_contact().then(|| entry.contact.clone());
                let set = entry.set(field, row.cell(column), sheet);
                match before {
                    // Nobody's card and balance stay out because their address is written badly.
                    Some(before) if set.is_err() || entry.contact.iter().any(|contact| contact.check().is_err()) => {
                        entry.contact = before;
                        report.warn("contact-unread", "", format_args!("{}: {heading}", row.number()));
                    }
                    _ => set.map_err(|invalid| invalid.within(heading, ""))?,
                }
            }
        }
        entry.checked()
    }

    /// The customer of a partner's record. A bad number or name goes to `left_out`; a bad balance refuses the record.
    pub(crate) fn of(
        row: u64,
        change: CustomerChange,
        programmes: &[u32],
        left_out: &mut dyn FnMut(ValidationError),
    ) -> Result<CustomerEntry, ValidationError> {
        let name = change.name.map(|name| cell::single_spaced(&name)).filter(|name| !name.is_empty());
        let mut entry = CustomerEntry {
            row,
            is_gift_card: change.gift_balance.is_some(),
            name: name.and_then(|name| checked_name(&name).map_err(&mut *left_out).ok()),
            birthday: change.birthday.map(|date| Some((date.month(), date.day()))),
            blocked: change.blocked,
            valid_until: change.valid_until.map(day_of),
            ..CustomerEntry::default()
        };

        let cards = change.cards.into_iter().map(|card| (CustomerField::Card, card));
        for (field, number) in cards.chain(change.phone.map(|phone| (CustomerField::Phone, phone))) {
            if let Err(invalid) = entry.add_number(field, number.trim()) {
                left_out(invalid);
            }
        }
        if let Some(points) = change.points.filter(|points| !points.is_zero()) {
            require!(programmes.len() == 1, "", "import-one-programme");
            entry.balances.push((Wallet::Points, balance(points)?));
        }
        if let Some(amount) = change.gift_balance {
            entry.balances.push((Wallet::Gift, balance(amount)?));
        }
        entry.checked()
    }

    pub(super) fn email(&self) -> &str {
        self.contact.as_ref().map_or("", |contact| &contact.email)
    }

    /// Returns the name of a person who has no card, phone or mail address.
    pub(super) fn only_name(&self) -> Option<&str> {
        let is_bare = self.numbers.is_empty() && self.email().is_empty();
        self.name.as_deref().filter(|name| is_bare && self.contact.is_some() && !self.is_gift_card && !name.is_empty())
    }

    fn add_text(&mut self, field: ContactField, text: &str) {
        let Some(known) = self.contact.as_mut().map(|contact| contact.text_mut(field)) else { return };
        let joint = if known.is_empty() { "" } else { ", " };
        *known += &format!("{joint}{}", Vec::from_iter(text.split_whitespace()).join(" "));
    }

    pub(super) fn opening_balances(&self) -> impl Iterator<Item = (Wallet, i64)> {
        self.balances.iter().copied().filter(|(_, amount)| *amount > 0)
    }

    /// Only the balance of a gift card expires.
    pub(super) fn last_day(&self) -> Day {
        self.valid_until.filter(|_| self.is_gift_card).unwrap_or(NEVER)
    }

    fn checked(self) -> Result<CustomerEntry, ValidationError> {
        require!(
            !self.numbers.is_empty() || !self.email().is_empty() || self.only_name().is_some(),
            "",
            "import-no-number"
        );
        self.contact.as_ref().map_or(Ok(()), Contact::check)?;
        let fits = self.balances.iter().all(|(wallet, _)| (*wallet == Wallet::Gift) == self.is_gift_card);
        let is_personal = self.numbers.len() > 1 || self.credit_limit.is_some_and(|limit| limit > 0);
        require!(fits && !(self.is_gift_card && is_personal), "", "import-gift-mixed");
        Ok(self)
    }

    fn set(&mut self, field: CustomerField, text: &str, sheet: &Sheet) -> Result<(), ValidationError> {
        let amount = || balance(cell::money(text, sheet.decimals())?);
        match field {
            CustomerField::Birthday if text.is_empty() => self.birthday = Some(None),
            CustomerField::CreditLimit if text.is_empty() => self.credit_limit = Some(0),
            // Nobody is unblocked, and no card or name is lost, by a cell that was left empty.
            _ if text.is_empty() => {}
            CustomerField::Name | CustomerField::FirstName | CustomerField::MiddleName | CustomerField::LastName => {
                self.add_name_part(field, text)?;
            }
            CustomerField::Card | CustomerField::Phone | CustomerField::GiftCard => {
                self.is_gift_card |= field == CustomerField::GiftCard;
                // A comma without a space may be a spreadsheet's: 4,6E+12 or 1,234,567.
                for number in text.split(['|', ';', '\n']).flat_map(|part| part.split(", ")).map(str::trim) {
                    self.add_number(field, &cell::code(number)?)?;
                }
            }
            CustomerField::Email if is_blank(text) => {}
            CustomerField::Email => self.add_text(ContactField::Email, text),
            CustomerField::Company => self.add_text(ContactField::Company, text),
            CustomerField::Address => self.add_text(ContactField::Address, text.trim_start_matches('\'')),
            CustomerField::Note => self.add_text(ContactField::Note, text),
            CustomerField::WantsOffers => self.wants_offers = Some(status::has_consented(text)?),
            CustomerField::Birthday => self.birthday = Some(Some(birthday(text, sheet.date_order())?)),
            CustomerField::Blocked => self.blocked = Some(cell::flag(text)? || self.blocked == Some(true)),
            // "Active" in another program's older export must not lift a block that was set here.
            CustomerField::GiftStatus => {
                let is_usable = status::is_usable(text)?;
                self.block_if(!is_usable);
                self.is_active = is_usable && self.blocked != Some(true);
            }
            CustomerField::GiftDisabled => {
                let is_moment =
                    text.starts_with(|letter: char| letter.is_ascii_digit()) && text.len() >= DATE_BYTES_MIN;
                self.block_if(is_moment || cell::flag(text)?);
            }
            CustomerField::CreditLimit => self.credit_limit = Some(amount()?),
            CustomerField::Points => self.balances.push((Wallet::Points, amount()?)),
            CustomerField::Prepaid => self.balances.push((Wallet::Prepaid, amount()?)),
            CustomerField::GiftBalance => self.balances.push((Wallet::Gift, amount()?)),
            CustomerField::ValidUntil => self.valid_until = Some(day_of(cell::date(text, sheet.date_order())?)),
        }
        Ok(())
    }

    /// Takes the phones out of a cell that may have words too. Returns false if it has digits, but no phone.
    fn add_phones_in(&mut self, text: &str) -> bool {
        // A spreadsheet may have rounded the number.
        let intact = cell::code(text).unwrap_or_default();
        let phones = phones_in(&intact);
        let added =
            phones.iter().take(PHONES_MAX).filter(|number| self.add_number(CustomerField::Phone, number).is_ok());
        added.count() > 0 || !text.contains(char::is_numeric)
    }

    fn block_if(&mut self, is_blocked: bool) {
        if is_blocked {
            self.blocked = Some(true);
            self.is_active = false;
        }
    }

    fn add_name_part(&mut self, field: CustomerField, text: &str) -> Result<(), ValidationError> {
        let before = self.name.take().unwrap_or_default();
        let part = cell::text(text)?;
        // "Name" beside "Surname" may be the first name or the full one.
        let name = match field {
            CustomerField::LastName if before.contains(' ') && before.split(' ').any(|word| word == part) => before,
            CustomerField::Name if part.contains(&before) => part.into_owned(),
            _ => format!("{before} {part}"),
        };
        self.name = Some(checked_name(&name)?);
        Ok(())
    }

    fn add_number(&mut self, field: CustomerField, number: &str) -> Result<(), ValidationError> {
        if is_blank(number) || self.numbers.iter().any(|known| phone::same(known, number)) {
            return Ok(());
        }
        // Our own lists, and those of other tills, show only the end of a gift card's number.
        let is_whole = !number.contains(['…', ',', '•'])
            && !number.to_lowercase().contains("xxxx")
            && !number.contains("**")
            && number.contains(|letter: char| letter.is_ascii_digit());
        let fits = is_whole && number.len() <= NUMBER_BYTES_MAX && is_plain(number, NUMBER_BYTES_MAX);
        require!(
            fits && (field != CustomerField::Phone || phone::digits(number).is_some()),
            "",
            "import-bad-number",
            given = excerpt(number)
        );
        require!(self.numbers.len() < CARDS_MAX, "", "refused-cards", most = CARDS_MAX);
        self.numbers.push(number.to_owned());
        if let Some(contact) = self.contact.as_mut().filter(|_| field == CustomerField::Phone && is_phone(number)) {
            contact.phones.push(number.to_owned());
        }
        Ok(())
    }
}

/// Refuses a row, or the header, that mentions another currency where it has money.
fn require_currency<'a>(
    sheet: &Sheet,
    fields: &[Option<CustomerField>],
    notation: Notation,
    cell_at: impl Fn(usize) -> &'a str,
) -> Result<(), ValidationError> {
    let is_money = |column: &usize| {
        matches!(
            fields[*column],
            Some(CustomerField::CreditLimit | CustomerField::Prepaid | CustomerField::GiftBalance)
        )
    };
    for column in (0..fields.len()).filter(is_money) {
        let checked = cell::require_currency(cell_at(column), notation.currency_code());
        checked.map_err(|invalid| invalid.within(&sheet.header()[column], ""))?;
    }
    Ok(())
}

/// A grouped list has headings such as "Customer (526)", and rows that only go on with a column that is not read.
fn is_no_person(row: &Row, fields: &[Option<CustomerField>]) -> bool {
    let is_heading = |text: &str| {
        let count = text.strip_suffix(')').and_then(|rest| rest.rsplit_once(" ("));
        count.is_some_and(|(_, count)| count.parse::<u32>().is_ok())
    };
    let mut read = row.cells().zip(fields).filter(|(text, field)| field.is_some() && !text.is_empty());
    read.next().is_none() || row.filled_cells() == 1 && is_heading(row.cell(0))
}

/// Returns the programmes in which new customers get a wallet. A file with points needs exactly one.
fn choose_programmes(
    published: Vec<u32>,
    sender: FileSender,
    report: &mut ImportReport,
) -> Result<Vec<u32>, ValidationError> {
    if let Some(given) = report.options.answer_to(PROGRAMME_QUESTION) {
        let asset = given.parse().ok().filter(|asset| *asset > 0);
        return Ok(vec![asset.ok_or_else(|| validation_error!("", "refused-programme"))?]);
    }
    if report.columns.has(CustomerField::Points.name()) && published.len() != 1 {
        if published.is_empty() && sender == FileSender::Mover {
            let points = report.columns.of(CustomerField::Points.name());
            if points.is_some_and(|at| !report.first_values(at).is_empty()) {
                report.warn("no-programme", "", report.name.clone());
            }
            return Ok(vec![FIRST_PROGRAMME]);
        }
        require!(!published.is_empty(), "", "import-which-programme");
        let mut question = ImportQuestion::new(PROGRAMME_QUESTION, CUSTOMERS.text("import-ask-programme"));
        for asset in &published {
            let label = CUSTOMERS.phrase(|words| words.text("import-programme", &[("number", asset.to_string())]));
            question = question.choice(asset.to_string(), label);
        }
        report.ask(question);
    }
    Ok(published)
}

impl CustomerFile {
    /// # Errors
    /// The file as a whole cannot be used.
    pub(crate) fn read(
        table: ImportTable,
        context: CustomerFileContext,
        report: &mut ImportReport,
    ) -> Result<CustomerFile, ValidationError> {
        let CustomerFileContext { notation, sender, ref programmes, ref known_ids } = context;
        columns::settle(&table, sender, report);
        let fields = Vec::from_iter(report.columns.all.iter().map(CustomerField::of));
        let has_numbers = fields.iter().flatten().any(|field| field.identifies());
        if !has_numbers && report.has_open_questions() {
            return Ok(CustomerFile::default());
        }

        let mut sheet = table.sheet;
        require_currency(&sheet, &fields, notation, |column| &sheet.header()[column])?;
        require!(has_numbers, "", "import-no-number-column");
        let mut tally = CustomerTally::new(choose_programmes(programmes.clone(), sender, report)?);
        let ignored = sheet.header().iter().zip(&fields).filter(|(name, field)| field.is_none() && !name.is_empty());
        tally.ignored_columns = ignored.map(|(name, _)| name.clone()).collect();

        let mut totals = StatedTotals::new(&fields);
        let mut entries = CustomerEntries::default();
        let id_column = sheet.header().iter().position(|name| matches_pattern(&heading_key(name), "id|*customer id"));
        // A bare "ID" may be anything, and numbers the rows of many files alike.
        let keys = sheet.header().iter().map(|name| heading_key(name)).enumerate();
        let id_keys = Vec::from_iter(keys.filter(|(_, key)| !known_ids.is_empty() && key != "id"));
        let mut row = Row::default();
        while sheet.next_row(&mut row)? {
            if totals.take(&row, &fields, sheet.decimals()) {
                continue;
            }
            if sender == FileSender::Mover && is_no_person(&row, &fields) {
                report.note("no-person", "", row.number());
                continue;
            }
            require!(entries.all.len() + tally.bad_rows < ROWS_MAX, "", "import-too-many-rows", max = ROWS_MAX);
            let entry = CustomerEntry::read(&sheet, &fields, &row, &context, report);
            let added = entry.and_then(|mut entry| {
                if sender != FileSender::Mover {
                    return entries.add(entry);
                }
                entries.count_namesakes(&mut entry, id_column.map_or("", |at| row.cell(at)));
                let Some(mut entry) = entries.join_duplicate(entry, report) else {
                    report.note("joined", "", row.number());
                    return Ok(());
                };
                let known = id_keys.iter().find_map(|(at, key)| known_ids.get(&format!("{key}:{}", row.cell(*at))));
                entry.known_id = known.cloned().filter(|_| !entry.is_gift_card);
                if entries.drop_shared(&mut entry) {
                    report.warn("shared-contact", "", entry.name.as_deref().unwrap_or_default());
                }
                entries.add(entry)
            });
            if let Err(invalid) = added {
                tally.refuse(row.number(), invalid);
            }
        }
        let listed = HashSet::<&String>::from_iter(entries.all.iter().filter_map(|entry| entry.known_id.as_ref()));
        let is_of_file =
            |key: &str| key.split_once(':').is_some_and(|(heading, _)| id_keys.iter().any(|(_, it)| it == heading));
        // A file with none of them is another part of the list, and no newer one.
        let absent = known_ids.iter().filter(|(key, id)| !listed.is_empty() && !listed.contains(id) && is_of_file(key));
        let absent_ids = Vec::from_iter(BTreeSet::from_iter(absent.map(|(_, id)| id.clone())));
        Ok(CustomerFile { entries: entries.all, tally, totals, absent_ids })
    }

    /// What has expired at the earlier till is no income of ours, so it never enters the books.
    pub(crate) fn drop_expired_money(&mut self, today: Day, report: &mut ImportReport) {
        for entry in self.entries.iter_mut().filter(|entry| entry.last_day() < today) {
            self.tally.sums.add_expired(entry);
            if entry.opening_balances().next().is_some() {
                report.warn("expired-left-out", "", entry.row);
            }
            entry.balances.iter_mut().for_each(|(_, amount)| *amount = 0);
        }
    }
}
