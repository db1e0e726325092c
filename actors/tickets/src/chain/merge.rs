//! Works out a venue's set-up from what it has and from the chain's programme.

use std::collections::{BTreeMap, BTreeSet};

use domain::require;
use domain::validation::ValidationError;

use super::content::{ChainProgramme, FollowedPart};
use super::wire::ProgrammeDelivery;
use crate::VenueTime;
use crate::programme::{Programme, Session};
use crate::setup::office_parts::{OfficeParts, name_with_id};
use crate::setup::{Show, VenueSetup};

/// Leaves out the prices of zones that the venue lacks.
fn fitted(chain: &ChainProgramme, venue: &Programme) -> VenueSetup {
    let mut chain = VenueSetup::from(chain.clone());
    chain.prices.retain(|price| has_zone(venue, &price.zone));
    chain.scales.retain(|scale| chain.prices.iter().any(|price| price.scale == scale.name));
    chain.drop_unused_tariff_rules();
    chain
}

pub fn has_zone(venue: &Programme, zone: &String) -> bool {
    zone.is_empty() || venue.halls.values().any(|hall| hall.zones.contains(zone))
}

/// Names what the venue has of its own, and the chain has too but with other values.
pub fn differing_names(chain: &ChainProgramme, venue: &Programme, follows: FollowedPart) -> BTreeSet<String> {
    let chain = fitted(chain, venue);
    let mut own = VenueSetup::clone(&venue.setup);
    own.take_office_rows();
    let mut names = BTreeSet::new();
    for show in &chain.shows {
        if own.show(&show.name).is_some_and(|own| *own != Show { id: own.id, ..show.clone() }) {
            names.insert(show.name.clone());
        }
    }
    for name in chain.refunds.iter().map(|rule| &rule.rules) {
        let rules = own.refunds_in(name);
        if !rules.is_empty() && rules != chain.refunds_in(name) {
            names.insert(name.clone());
        }
    }
    if follows != FollowedPart::Everything {
        return names;
    }
    for scale in &chain.scales {
        let prices = own.prices_in(name_with_id(&own.from_office.scales, scale.id).unwrap_or(&scale.name));
        if !prices.is_empty() && prices != chain.prices_in(&scale.name) {
            names.insert(scale.name.clone());
        }
    }
    for (name, rule) in chain.tariff_rules.iter().filter(|(name, _)| !own.from_office.tariffs.contains(*name)) {
        if own.tariff_rules.get(name).is_some_and(|own| own != rule) {
            names.insert(name.clone());
        }
    }
    names
}

/// What the chain has dropped stays as the venue's own if it is still in use there.
pub(crate) fn merged(
    delivery: &ProgrammeDelivery,
    venue: &Programme,
    now: VenueTime,
) -> Result<VenueSetup, ValidationError> {
    let ProgrammeDelivery { revisions, membership, programme } = delivery;
    let mut setup = VenueSetup::clone(&venue.setup);
    require!(revisions.membership >= setup.from_office.revisions.membership, "", "bad-membership-older");
    if membership.follows == FollowedPart::Nothing {
        setup.from_office = OfficeParts { revisions: *revisions, ..OfficeParts::default() };
        return Ok(setup);
    }
    require!(revisions.programme >= setup.from_office.revisions.programme, "", "bad-chain-older");
    let unagreed = Vec::from_iter(&differing_names(programme, venue, membership.follows) - &membership.replaces);
    require!(unagreed.is_empty(), "", "bad-own-differs", name = unagreed.join(", "));

    let mut chain = fitted(programme, venue);
    let has_prices = membership.follows == FollowedPart::Everything;
    let parts = OfficeParts {
        revisions: *revisions,
        shows: chain.shows.iter().map(|show| (show.name.clone(), show.id)).collect(),
        scales: chain.scales.iter().map(|scale| (scale.name.clone(), scale.id)).collect(),
        has_prices,
        refunds: chain.refunds.iter().map(|rule| rule.rules.clone()).collect(),
        tariffs: chain.tariff_rules.keys().filter(|_| has_prices).cloned().collect(),
    };
    drop_withdrawn(&mut setup, &parts, &Vec::from_iter(venue.sessions.values().filter(|it| it.is_coming(now))));
    rename(&mut setup, &parts)?;

    for show in &mut chain.shows {
        show.id = setup.show(&show.name).map_or(0, |known| known.id);
    }
    if !has_prices {
        chain.prices.retain(|price| !setup.has_scale(&price.scale));
        chain.tariff_rules.retain(|tariff, _| setup.prices.iter().all(|price| price.tariff != *tariff));
    }
    let earlier = std::mem::replace(&mut setup.from_office, parts);
    setup.take_office_rows();
    setup.refunds.retain(|rule| {
        !earlier.refunds.contains(&rule.rules) || setup.shows.iter().any(|show| show.rules == rule.rules)
    });
    if has_prices {
        let is_of_chain = |tariff: &String| chain.prices.iter().any(|price| price.tariff == *tariff);
        setup.tariff_rules.retain(|tariff, _| !(earlier.tariffs.contains(tariff) && is_of_chain(tariff)));
    }
    setup.tariff_rules.append(&mut chain.tariff_rules);
    setup.prepend_rows(chain);
    setup.drop_unused_tariff_rules();
    Ok(setup)
}

fn drop_withdrawn(setup: &mut VenueSetup, parts: &OfficeParts, coming: &[&Session]) {
    let earlier = &setup.from_office;
    for (name, _) in earlier.shows.iter().filter(|(_, id)| name_with_id(&parts.shows, **id).is_none()) {
        if coming.iter().all(|session| session.show != *name) {
            setup.shows.retain(|show| show.name != *name);
        }
    }
    for (name, _) in earlier.scales.iter().filter(|(_, id)| name_with_id(&parts.scales, **id).is_none()) {
        if earlier.has_prices && coming.iter().all(|session| session.scale != *name) {
            setup.prices.retain(|price| price.scale != *name);
            setup.scales.retain(|scale| scale.name != *name);
        }
    }
}

/// Two shows or scales of the venue are never made one, because each has its own sessions and takings.
fn rename(setup: &mut VenueSetup, parts: &OfficeParts) -> Result<(), ValidationError> {
    let follow = |name: &mut String, before: &BTreeMap<String, u32>, after: &BTreeMap<String, u32>| {
        if let Some(new) = before.get(name).and_then(|id| name_with_id(after, *id)) {
            name.clone_from(new);
        }
    };
    let earlier = &setup.from_office;
    let mut shows = BTreeSet::new();
    for show in &mut setup.shows {
        follow(&mut show.name, &earlier.shows, &parts.shows);
        require!(shows.insert(&show.name), "", "bad-own-name", name = show.name);
    }
    let mut scales = BTreeSet::new();
    for scale in &mut setup.scales {
        follow(&mut scale.name, &earlier.scales, &parts.scales);
        require!(scales.insert(&scale.name), "", "bad-own-name", name = scale.name);
    }
    for price in &mut setup.prices {
        follow(&mut price.scale, &earlier.scales, &parts.scales);
    }
    Ok(())
}
