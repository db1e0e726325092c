//! Joins the clients, the cards and their links, which a load file lists apart.

use std::collections::BTreeMap;

use messages::v1::exchange::{CustomerChange, ImportRecord};

use super::lines::{FrontolLine, LineResult};
use crate::format::FormatSink;
use crate::values::date;

/// Frontol's own limit.
const CARD_BYTES_MAX: usize = 50;

#[derive(Default)]
pub(super) struct ClientReader {
    /// The key is the client's code.
    clients: BTreeMap<u64, Client>,
    links: BTreeMap<CardKey, CardLink>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct CardKey {
    card_type: u64,
    code: u64,
}

struct CardLink {
    line: u64,
    client: u64,
}

struct InactiveCard {
    line: u64,
    number: String,
}

struct Client {
    line: u64,
    customer: Box<CustomerChange>,
    inactive_cards: Vec<InactiveCard>,
}

impl ClientReader {
    pub(super) fn add_client(&mut self, line: &FrontolLine, sink: &mut dyn FormatSink) -> LineResult<()> {
        let is_group = line.field(5) == "1";
        if is_group {
            return Ok(());
        }
        let birthday = date(line.field(9));
        if birthday.is_none() && !line.field(9).is_empty() {
            sink.oddity(line.number, format!("{}; birthday skipped", line.invalid(9, "birthday")));
        }
        let customer =
            Box::new(CustomerChange { name: line.text(3), phone: line.text(16), birthday, ..Default::default() });
        let code = line.number(1, "client")?;
        self.clients.insert(code, Client { line: line.number, customer, inactive_cards: Vec::new() });
        Ok(())
    }

    pub(super) fn add_link(&mut self, line: &FrontolLine) -> LineResult<()> {
        let key = CardKey { card_type: line.number(2, "card type")?, code: line.number(3, "card code")? };
        self.links.insert(key, CardLink { line: line.number, client: line.number(1, "client")? });
        Ok(())
    }

    /// A card with an owner waits for [`ClientReader::finish`].
    pub(super) fn card(&mut self, line: &FrontolLine) -> LineResult<Option<ImportRecord>> {
        let number = line.text(3).filter(|card| card.len() <= CARD_BYTES_MAX).ok_or_else(|| line.invalid(3, "card"))?;
        let blocked = line.optional::<u8>(6, "state")?.map(|state| state == 0);
        let card_type = line.optional(2, "card type")?.unwrap_or(0);
        let key = CardKey { card_type, code: line.number(1, "card code")? };
        let Some(client) = self.links.get(&key).and_then(|link| self.clients.get_mut(&link.client)) else {
            return Ok(Some(ClientReader::lone_card(number, blocked)));
        };

        self.links.remove(&key);
        if blocked == Some(true) {
            client.inactive_cards.push(InactiveCard { line: line.number, number });
        } else {
            client.customer.cards.push(number);
            client.customer.blocked = blocked;
        }
        Ok(None)
    }

    pub(super) fn lone_card(number: String, blocked: Option<bool>) -> ImportRecord {
        ImportRecord::Customer(Box::new(CustomerChange { cards: vec![number], blocked, ..Default::default() }))
    }

    pub(super) fn finish(self, sink: &mut dyn FormatSink) -> anyhow::Result<()> {
        for CardLink { line, .. } in self.links.into_values() {
            sink.oddity(line, "the card and its client must both be in the file; link skipped".to_owned());
        }

        for Client { line, mut customer, mut inactive_cards } in self.clients.into_values() {
            // A block applies to a whole account.
            if customer.cards.is_empty() && !inactive_cards.is_empty() {
                customer.cards.extend(inactive_cards.drain(..).map(|card| card.number));
                customer.blocked = Some(true);
            }
            for InactiveCard { line, .. } in inactive_cards {
                sink.oddity(line, "one card of an active client cannot be blocked alone; line skipped".to_owned());
            }
            if customer.cards.is_empty() && customer.phone.is_none() {
                sink.oddity(line, "the client has neither a card nor a phone; line skipped".to_owned());
            } else {
                sink.record(line, ImportRecord::Customer(customer))?;
            }
        }
        Ok(())
    }
}
