//! The set-up's tables send neither ids nor details. This finds the record that each of their rows stands for.

use std::collections::{BTreeMap, BTreeSet};

use web::forms::{FormData, texts};

use crate::setup::VenueSetup;

/// Returns the old names by the new ones. A name counts as corrected if it is gone, and a new one stands in its rows.
fn typed_over<'a>(before: impl Iterator<Item = &'a String>, sent: &FormData, input: &str) -> BTreeMap<String, &'a str> {
    let old: Vec<&str> = before.map(String::as_str).collect();
    let new: Vec<&str> = texts(sent, input).collect();
    // A page sends its emptied rows too. A program that sends fewer rows does not say which ones it has left out.
    if new.len() < old.len() {
        return BTreeMap::new();
    }
    let pairs = || old.iter().zip(&new).filter(|(_, name)| !name.is_empty());
    let corrected = pairs().filter(|(from, to)| !new.contains(from) && !old.contains(to));
    let unambiguous = corrected.filter(|(from, to)| pairs().all(|(old, new)| (old == *from) == (new == *to)));
    unambiguous.map(|(from, to)| ((*to).to_owned(), *from)).collect()
}

/// Gives the rows of `setup` the ids and details that they had `before`. The `planned` shows have coming sessions.
pub(super) fn carry_over(setup: &mut VenueSetup, before: &VenueSetup, planned: &BTreeSet<String>, sent: &FormData) {
    // Typing over a film that has left the programme enters another film, and must not take over its takings.
    let is_planned = |name: &str| planned.contains(name);
    let shows = typed_over(before.shows.iter().map(|show| &show.name), sent, "shows.name");
    let rules = typed_over(before.refunds.iter().map(|rule| &rule.rules), sent, "refunds.rules");
    for show in &mut setup.shows {
        if let Some(known) =
            before.show(shows.get(&show.name).copied().filter(|old| is_planned(old)).unwrap_or(&show.name))
        {
            let rating = std::mem::take(&mut show.details.rating);
            show.id = known.id;
            show.details = known.details.clone();
            show.details.rating = rating;
        }
        if let Some((new, _)) = rules.iter().find(|(_, old)| **old == show.rules) {
            show.rules.clone_from(new);
        }
    }

    for (new, old) in typed_over(before.prices.iter().map(|price| &price.scale), sent, "prices.scale") {
        if let Some(scale) = setup.scales.iter_mut().find(|scale| scale.name == old) {
            scale.name = new;
        }
    }
    for (new, old) in typed_over(before.prices.iter().map(|price| &price.tariff), sent, "prices.tariff") {
        setup.tariff_rules.extend(before.tariff_rules.get(old).map(|rule| (new, rule.clone())));
    }
    let passes = typed_over(before.passes.iter().map(|pass| &pass.name), sent, "passes.name");
    for pass in &mut setup.passes {
        let known = before.pass(passes.get(&pass.name).copied().unwrap_or(&pass.name));
        pass.details = known.map(|known| known.details).unwrap_or_default();
    }
}
