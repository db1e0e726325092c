//! Import of customers, cards and gift cards: what each row would change, and the change itself.
//!
//! A row finds its customer by any of its numbers. Balances go only to new customers, so importing a file again gives
//! nothing twice, and a correction still takes two people. Only a move from another till restates [`balances`].

mod balances;
mod columns;
mod entries;
mod file;
mod status;
mod totals;
mod undo;

use std::collections::BTreeMap;

use domain::customer::Contact;
use domain::ids::OperatorNumber;
use domain::require;
use domain::search::fold;
use domain::tender::Wallet;
use domain::text::masked;
use domain::validation::ValidationError;
use imports::{ChangedField, ChangedRow, ChangedValueKind, ImportReport, ImportWords, LISTED_MAX};
use web::forms::explain;
use web::texts::Localizer;

use self::balances::WalletBalance;
pub(crate) use self::balances::{BALANCES_QUESTION, FROM_FILE, OURS, RestatedWallets};
use self::undo::StoredCustomer;
use super::changes::{ChangeError, new_id, submit};
use super::gift;
use super::words::{MONEY_ASSET, birthday_text, decimal, new_operation, wallet_of};
use crate::machine::InputTime;
use crate::machine::customer::{CARDS_MAX, Card, Customer, CustomerWallet};
use crate::machine::root::{DeskAction, Root};
use crate::rules::ledger::{AccountId, Day, LotTerms};
use columns::CustomerField;
pub(crate) use columns::{CUSTOMERS, FileSender};
pub(crate) use file::{CustomerEntry, CustomerFile, CustomerFileContext, FILE_BYTES_MAX, PROGRAMME_QUESTION};
pub(crate) use totals::OpeningSums;
pub(crate) use undo::{BookBeforeImport, ImportedCustomer, UndoTally, record_without};

/// An imported balance was paid before these books began. The API names only tenders below it.
pub(crate) const IMPORTED_TENDER: u64 = 1_000;
/// The batch of imported gift cards.
const GIFT_LABEL: &str = "import";

#[derive(Clone, Debug)]
pub(crate) struct BadCustomerRow {
    pub(crate) row: u64,
    pub(crate) invalid: ValidationError,
}

/// What an import would do, or did. Its lists have only the first rows.
#[derive(Clone, Debug, Default)]
pub(crate) struct CustomerTally {
    /// New customers get a wallet of points in each.
    programmes: Vec<u32>,
    /// These are the names in the header, without the columns that have none.
    pub(crate) ignored_columns: Vec<String>,
    pub(crate) new: usize,
    pub(crate) changed: usize,
    pub(crate) unchanged: usize,
    pub(crate) bad_rows: usize,
    /// The balances of so many rows are ignored because the customer exists.
    pub(crate) balances_ignored: usize,
    pub(crate) sums: OpeningSums,
    pub(crate) bad: Vec<BadCustomerRow>,
    additions: Vec<ChangedRow>,
    changes: Vec<ChangedRow>,
    /// An interrupted run of this import may have changed the book since it was like this, and its undo is lost.
    pub(crate) resumed: Option<BookBeforeImport>,
    pub(crate) restated: RestatedWallets,
    /// So many known customers have used a wallet for which the file states another balance.
    pub(crate) other_balances: usize,
    /// Customers may have been merged, so the balances of their rows are added up here, by owner.
    stated: BTreeMap<u64, Vec<(Wallet, i64)>>,
    /// These customers keep more than the file states, because a store holds a part of their balance.
    pub(crate) held_balances: Vec<String>,
}

struct PlannedCustomer {
    customer: Customer,
    /// A known customer gets these.
    balances: Vec<WalletBalance>,
}

/// A mistake with the name of its column.
pub(crate) fn explained(l10n: &Localizer, invalid: &ValidationError) -> String {
    let colon = if invalid.field.is_empty() { "" } else { ": " };
    format!("{}{colon}{}", invalid.field, explain(l10n, invalid))
}

impl CustomerTally {
    pub(crate) fn new(programmes: Vec<u32>) -> CustomerTally {
        CustomerTally { programmes, ..CustomerTally::default() }
    }

    /// Add what these rows would do.
    pub(crate) fn preview(&mut self, root: &Root, entries: &[CustomerEntry], today: Day) {
        for entry in entries {
            self.plan(root, entry, today);
        }
    }

    /// Imports these rows, skipping bad ones, and returns what undoes them. After an error the rows before it stay.
    pub(crate) fn apply(
        &mut self,
        root: &mut Root,
        entries: &[CustomerEntry],
        by: &OperatorNumber,
        now: InputTime,
    ) -> Result<Vec<ImportedCustomer>, ChangeError> {
        root.mark_time(now);
        let mut imported = Vec::new();
        for entry in entries {
            let Some(PlannedCustomer { customer, balances }) = self.plan(root, entry, now.moment.day) else {
                imported.extend(self.resume(root, entry)?);
                continue;
            };
            let owner = customer.owner;
            if owner == 0 {
                self.resumed.iter_mut().for_each(|before| before.next_owner = u64::MAX);
                let (owner, openings) = open(root, customer, entry, by, now)?;
                if self.restated != RestatedWallets::None {
                    self.stated.insert(owner, entry.opening_balances().collect());
                }
                imported.push(ImportedCustomer::opened(root, owner, openings, self.restated)?);
                continue;
            }
            let earlier = self.resumed.as_mut().and_then(|before| before.customers.remove(&owner));
            let stored = root.customer(owner).map(|stored| StoredCustomer::of(root, stored));
            let before = earlier.or(stored).ok_or(ChangeError::NoWallet)?;
            root.update_customer(owner, |stored| *stored = customer)?;
            balances::restate(root, owner, &balances, entry.valid_until, by, now)?;
            let is_held = |stored: &&Customer| {
                let settled = balances::of_customer(root, stored);
                !balances.iter().all(|balance| settled.contains(balance))
            };
            self.held_balances.extend(root.customer(owner).filter(is_held).map(shown_name));
            imported.push(ImportedCustomer::updated(root, before, self.restated)?);
        }
        Ok(imported)
    }

    /// Returns what undoes an unchanged row, if the interrupted run has opened or changed its customer for it.
    fn resume(&mut self, root: &Root, entry: &CustomerEntry) -> Result<Option<ImportedCustomer>, ChangeError> {
        let Some(before) = &mut self.resumed else { return Ok(None) };
        let stored = merged(root, entry, &self.programmes).ok().and_then(|(stored, _)| stored);
        let Some(customer) = stored else { return Ok(None) };
        if customer.owner < before.next_owner {
            let differs = |old: &StoredCustomer| {
                values(&old.customer) != values(customer) || old.balances != balances::of_customer(root, customer)
            };
            let earlier = before.customers.remove(&customer.owner).filter(differs);
            return Ok(earlier.map(|earlier| ImportedCustomer::updated(root, earlier, self.restated)).transpose()?);
        }
        // Customers were opened in the order of the rows, so a later row that finds this one has not opened it.
        before.next_owner = customer.owner + 1;
        Ok(Some(ImportedCustomer::opened(root, customer.owner, openings(customer, entry)?, self.restated)?))
    }

    /// Record a row, and return the customer to save, if any.
    fn plan(&mut self, root: &Root, entry: &CustomerEntry, today: Day) -> Option<PlannedCustomer> {
        let (old, mut new) = match merged(root, entry, &self.programmes) {
            Ok(versions) => versions,
            Err(invalid) => {
                self.refuse(entry.row, invalid);
                return None;
            }
        };

        let is_new = old.is_none();
        let pairs = values(old.unwrap_or(&Customer::default())).into_iter().zip(values(&new));
        let differing = pairs.filter(|(old, new)| old != new);
        let mut fields = Vec::from_iter(differing.map(|((field, old), (_, new))| ChangedField {
            kind: match field {
                CustomerField::CreditLimit => ChangedValueKind::Number,
                CustomerField::Birthday => ChangedValueKind::DayOfYear,
                _ => ChangedValueKind::Text,
            },
            ..ChangedField::text(field.name(), old, new)
        }));
        let mut balances = Vec::new();
        match old {
            None => {
                self.sums.add_new(entry, today);
                fields.extend(entry.opening_balances().map(|(wallet, amount)| balance_field(wallet, None, amount)));
            }
            Some(_) if self.restated == RestatedWallets::None => {
                self.sums.add_known(entry);
                self.balances_ignored += usize::from(entry.opening_balances().next().is_some());
            }
            Some(old) => {
                let stated = self.stated.entry(old.owner).or_default();
                balances::add_up(stated, entry.balances.iter().copied());
                let others = balances::differing(root, old, stated, &self.programmes);
                self.other_balances += usize::from(others.iter().any(|other| other.is_used));
                if others.iter().all(|other| other.is_among(self.restated)) {
                    self.sums.add_new(entry, today);
                    // The earlier till has loaded a card again that it had marked as used up.
                    if entry.is_active && new.blocked && others.iter().any(|other| other.stated.amount > other.ours) {
                        new.blocked = false;
                        fields.push(ChangedField::text(CustomerField::Blocked.name(), "yes", "no"));
                    }
                    balances.extend(others.iter().map(|other| other.stated));
                    fields.extend(
                        others.iter().map(|it| balance_field(it.stated.wallet, Some(it.ours), it.stated.amount)),
                    );
                } else {
                    self.sums.add_known(entry);
                    self.balances_ignored += 1;
                }
            }
        }
        if fields.is_empty() {
            self.unchanged += 1;
            return None;
        }

        let listed = if is_new {
            self.new += 1;
            &mut self.additions
        } else {
            self.changed += 1;
            &mut self.changes
        };
        if listed.len() < LISTED_MAX {
            let code = shown_number(&new, entry.numbers.first().map_or(entry.email(), String::as_str));
            listed.push(ChangedRow { line: entry.row, code, name: new.name.clone(), is_new, fields });
        }
        Some(PlannedCustomer { customer: new, balances })
    }

    pub(crate) fn refuse(&mut self, row: u64, invalid: ValidationError) {
        self.bad_rows += 1;
        self.bad.insert(self.bad.partition_point(|listed| listed.row < row), BadCustomerRow { row, invalid });
        self.bad.truncate(LISTED_MAX);
    }

    /// Changes of known customers come first, since they overwrite something.
    pub(crate) fn listed_changes(&self) -> impl Iterator<Item = &ChangedRow> {
        self.changes.iter().chain(&self.additions)
    }

    /// Names those of the customers with these ids who have a balance.
    pub(crate) fn absent_with_balances(root: &Root, ids: &[String]) -> Vec<String> {
        let has_balance = |customer: &&Customer| balances::of_customer(root, customer).iter().any(|it| it.amount > 0);
        ids.iter().filter_map(|id| root.owner_of_number(id)).filter(has_balance).map(shown_name).collect()
    }

    /// Writes the counts and the listed rows into a report that has none yet.
    pub(crate) fn fill(&self, report: &mut ImportReport) {
        for BadCustomerRow { row, invalid } in &self.bad {
            let line = |words: &ImportWords| words.text("import-line", &[("number", row.to_string())]);
            report.refuse_as(*row, |words| format!("{}: {}", line(words), explained(&words.l10n, invalid)));
        }
        self.count_in(report);
        report.changes = self.listed_changes().cloned().collect();
        if self.balances_ignored > 0 {
            report.note("balances-ignored", "", self.balances_ignored);
        }
        if self.sums.points > 0 {
            report.note("opening-points", "", decimal(self.sums.points));
        }
    }

    pub(crate) fn count_in(&self, report: &mut ImportReport) {
        report.new = self.new as u64;
        report.updated = self.changed as u64;
        report.unchanged = self.unchanged as u64;
        report.bad_rows = self.bad_rows as u64;
        report.rows = report.new + report.updated + report.unchanged + report.bad_rows;
    }
}

fn balance_field(wallet: Wallet, old: Option<i64>, amount: i64) -> ChangedField {
    let field = match wallet {
        Wallet::Points => CustomerField::Points,
        Wallet::Gift => CustomerField::GiftBalance,
        _ => CustomerField::Prepaid,
    };
    ChangedField::number(field.name(), old.map(decimal), decimal(amount))
}

/// Whoever knows the number of a gift card can spend it.
fn shown_number(customer: &Customer, number: &str) -> String {
    if customer.is_gift_card() { masked(number) } else { number.to_owned() }
}

fn shown_name(customer: &Customer) -> String {
    let card = customer.cards.first().filter(|_| customer.is_gift_card());
    card.map_or_else(|| format!("{} ({})", customer.name, customer.owner), |card| masked(&card.number))
}

fn is_credit(held: &CustomerWallet) -> bool {
    held.wallet == Wallet::Credit && held.asset == MONEY_ASSET
}

/// All that an import can change in a customer.
fn values(customer: &Customer) -> [(CustomerField, String); 10] {
    let numbers = customer.cards_and_phones().into_iter().map(|card| shown_number(customer, &card.number));
    let contact = customer.contact.as_deref().cloned().unwrap_or_default();
    let credit = customer.wallets.iter().find(|held| is_credit(held));
    [
        (CustomerField::Name, customer.name.clone()),
        (CustomerField::Card, numbers.collect::<Vec<_>>().join(", ")),
        (CustomerField::Email, contact.email),
        (CustomerField::Company, contact.company),
        (CustomerField::Address, contact.address),
        (CustomerField::Note, contact.note),
        (CustomerField::WantsOffers, if contact.wants_offers { "yes" } else { "no" }.to_owned()),
        (CustomerField::Birthday, customer.birthday.map(birthday_text).unwrap_or_default()),
        (CustomerField::Blocked, if customer.blocked { "yes" } else { "no" }.to_owned()),
        (CustomerField::CreditLimit, credit.map(|held| decimal(held.limit)).unwrap_or_default()),
    ]
}

/// The customer of a row as stored, if known, and as the row would leave it.
fn merged<'r>(
    root: &'r Root,
    entry: &CustomerEntry,
    programmes: &[u32],
) -> Result<(Option<&'r Customer>, Customer), ValidationError> {
    let mut old = entry.known_id.as_ref().and_then(|id| root.owner_of_number(id));
    let mut cards = Vec::new();
    for number in &entry.numbers {
        let Some(known) = root.owner_of_number(number) else {
            cards.push(Card::new(number.clone()));
            continue;
        };
        let is_known_as_other = entry.known_id.is_some() && old.is_some_and(|old| old.owner != known.owner);
        if is_known_as_other || shares_phone(entry, known, number) {
            continue;
        }
        let fits = old.get_or_insert(known).owner == known.owner && known.is_gift_card() == entry.is_gift_card;
        require!(fits, "", "refused-number-taken", number = number, customer = known.owner);
    }

    let by_name =
        || root.with_name(entry.only_name()?).filter(|known| known.has_only_name()).nth(entry.namesakes_before);
    let old = old.or_else(|| by_email(root, entry)).or_else(by_name);

    let mut new = old.cloned().unwrap_or_else(|| blank(entry, programmes));
    if let Some(given) = entry.contact.as_ref().filter(|_| !entry.is_gift_card) {
        let phones = cards.extract_if(.., |card| given.phones.contains(&card.number)).map(|card| card.number);
        let mut contact = Contact { phones: phones.collect(), ..given.clone() };
        if old.is_none() || contact != Contact::default() || entry.wants_offers.is_some() {
            let stored = new.contact_mut(new_id);
            contact.wants_offers = entry.wants_offers.unwrap_or(stored.wants_offers);
            contact.phones.splice(0..0, std::mem::take(&mut stored.phones));
            contact.fill_from(std::mem::take(stored));
            contact.check()?;
            *stored = contact;
        }
    }
    new.cards.extend(cards);
    require!(new.cards.len() <= CARDS_MAX, "", "refused-cards", most = CARDS_MAX);
    new.blocked = entry.blocked.unwrap_or(new.blocked);
    if !entry.is_gift_card {
        new.name = entry.name.clone().unwrap_or(new.name);
        new.birthday = entry.birthday.unwrap_or(new.birthday);
    }
    match (entry.credit_limit, new.wallets.iter_mut().find(|held| is_credit(held))) {
        (Some(limit), Some(held)) => held.limit = limit,
        (Some(limit @ 1..), None) => {
            new.wallets.push(CustomerWallet { wallet: Wallet::Credit, asset: MONEY_ASSET, limit })
        }
        _ => {}
    }
    Ok((old, new))
}

/// Tells whether the row is somebody else at the phone of `known`: they have another first name and their own email.
fn shares_phone(entry: &CustomerEntry, known: &Customer, number: &str) -> bool {
    let first_name = |name: &str| name.split_whitespace().next().map(fold);
    let names = entry.name.as_deref().and_then(first_name).zip(first_name(&known.name));
    let has_own_email = |contact: &Contact| !entry.email().is_empty() && !contact.has_email(entry.email());
    names.is_some_and(|(new, old)| new != old)
        && known.contact.as_ref().is_some_and(|contact| contact.phone(number).is_some() && has_own_email(contact))
}

/// A row whose numbers are all new means a known customer only if the name agrees too.
fn by_email<'r>(root: &'r Root, entry: &CustomerEntry) -> Option<&'r Customer> {
    let holders = || root.with_email(entry.email()).filter(|_| !entry.is_gift_card);
    let namesake = holders().find(|known| entry.name.as_ref().is_some_and(|name| fold(name) == fold(&known.name)));
    namesake.or_else(|| holders().find(|_| entry.numbers.is_empty()))
}

/// A new customer with the wallets that the row needs.
fn blank(entry: &CustomerEntry, programmes: &[u32]) -> Customer {
    let new_wallet = |wallet, asset| CustomerWallet { wallet, asset, limit: 0 };
    if entry.is_gift_card {
        let name = format!("{}{GIFT_LABEL}", gift::NAME);
        return Customer { name, wallets: vec![new_wallet(Wallet::Gift, MONEY_ASSET)], ..Customer::default() };
    }
    let points = programmes.iter().map(|asset| new_wallet(Wallet::Points, *asset));
    let has_prepaid = entry.balances.iter().any(|(wallet, _)| *wallet == Wallet::Prepaid);
    Customer {
        wallets: points.chain(has_prepaid.then(|| new_wallet(Wallet::Prepaid, MONEY_ASSET))).collect(),
        ..Customer::default()
    }
}

fn opening(wallet: Wallet, account: AccountId, amount: i64, last_day: Day) -> DeskAction {
    let lot = Some(LotTerms { expires_on: last_day, ..LotTerms::NONE });
    match wallet {
        Wallet::Points => DeskAction::Give { account, amount, campaign: 0, lot },
        _ => DeskAction::TopUp { account, amount, tender: IMPORTED_TENDER, lot },
    }
}

fn openings(customer: &Customer, entry: &CustomerEntry) -> Result<Vec<DeskAction>, ChangeError> {
    let of_wallet = |(wallet, amount)| {
        let account = wallet_of(customer, wallet, None).ok_or(ChangeError::NoWallet)?;
        Ok(opening(wallet, account, amount, entry.last_day()))
    };
    entry.opening_balances().map(of_wallet).collect()
}

/// Returns the number of the new customer, and the actions that have given them their balances.
fn open(
    root: &mut Root,
    mut customer: Customer,
    entry: &CustomerEntry,
    by: &OperatorNumber,
    now: InputTime,
) -> Result<(u64, Vec<DeskAction>), ChangeError> {
    // A blocked customer takes no money, so the block comes last.
    customer.owner = root.open_customer(Customer { blocked: false, ..customer.clone() })?;
    let openings = openings(&customer, entry)?;
    for action in &openings {
        submit(root, new_operation(), by.clone(), action.clone(), now)?;
    }
    if customer.blocked {
        root.update_customer(customer.owner, |customer| customer.blocked = true)?;
    }
    Ok((customer.owner, openings))
}
