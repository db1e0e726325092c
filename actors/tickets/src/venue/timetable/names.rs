//! The set-up names halls and zones. It follows when one of them is renamed or removed.

use std::collections::{BTreeMap, BTreeSet};

use domain::require;
use domain::validation::ValidationError;

use super::{Hall, Timetable};
use crate::VenueTime;
use crate::plan::HallId;
use crate::setup::{Season, TicketPrice, VenueSetup};

struct Renaming<'a> {
    old: &'a str,
    new: &'a str,
}

/// The zones of one hall that get other names, all at once.
struct ZoneRenamings<'a> {
    list: Vec<Renaming<'a>>,
    /// The names of all the zones in any hall that are not renamed.
    staying: BTreeSet<&'a str>,
    /// Until the hall has sessions, a zone without prices of its own may be named after another to get that one's.
    has_sessions: bool,
}

impl ZoneRenamings<'_> {
    /// Returns the names that a rule for the zone `name` must have from now on.
    fn heirs<'a>(&'a self, name: &'a str) -> Vec<&'a str> {
        let mut heirs = Vec::from_iter(self.list.iter().filter(|it| it.old == name).map(|it| it.new));
        if heirs.is_empty() || self.staying.contains(name) {
            heirs.insert(0, name);
        }
        heirs
    }

    /// A zone may take a name that others have only if it brings no rules that they lack. Otherwise either it or they
    /// would change.
    fn check(&self, setup: &VenueSetup) -> Result<(), ValidationError> {
        for &Renaming { old, new } in &self.list {
            let prices = prices_of(setup, old);
            let renamed_alike = self.list.iter().filter(|other| other.new == new).map(|other| other.old);
            for other in renamed_alike.chain(self.staying.get(new).copied()).filter(|other| *other != old) {
                let other_prices = prices_of(setup, other);
                let has_same = prices.len() == other_prices.len() && prices.iter().all(|it| other_prices.contains(it));
                let mut gates = setup.gates.iter().filter(|gate| gate.admits.iter().any(|name| name == old));
                let fits = (has_same || (prices.is_empty() && !self.has_sessions))
                    && gates.all(|gate| gate.admits.iter().any(|name| name == other))
                    && setup.seasons.iter().all(|season| season.zone != old);
                require!(fits, "", "bad-zone-name-taken", name = old, given = new);
            }
        }
        Ok(())
    }

    fn prices(&self, prices: &[TicketPrice]) -> Vec<TicketPrice> {
        // A new name gets the prices of one zone. They replace those that a zone of the past has left under it.
        let has_prices = |renaming: &&Renaming| prices.iter().any(|price| price.zone == renaming.old);
        let source = |it: &Renaming| if self.staying.contains(it.new) { it.new.to_owned() } else { it.old.to_owned() };
        let sources: BTreeMap<_, _> = self.list.iter().filter(has_prices).map(|it| (it.new, source(it))).collect();

        let mut followed = Vec::new();
        for price in prices {
            for heir in BTreeSet::from_iter(self.heirs(&price.zone)) {
                if sources.get(heir).is_none_or(|source| *source == price.zone) {
                    followed.push(TicketPrice { zone: heir.to_owned(), ..price.clone() });
                }
            }
        }
        followed
    }
}

/// Returns a zone's own prices without its name, so that they can be compared.
fn prices_of(setup: &VenueSetup, zone: &str) -> Vec<TicketPrice> {
    let own = setup.prices.iter().filter(|price| price.zone == zone);
    own.map(|price| TicketPrice { zone: String::new(), ..price.clone() }).collect()
}

impl Timetable {
    /// Where another zone still has the old name, prices and gates hold for both names.
    pub(crate) fn setup_with_new_names(
        &self,
        id: HallId,
        before: &Hall,
        after: &Hall,
        now: VenueTime,
    ) -> Result<VenueSetup, ValidationError> {
        let zones = self.zone_renamings(id, before, after, now);
        zones.check(&self.setup)?;
        let mut setup = VenueSetup::clone(&self.setup);
        setup.prices = zones.prices(&setup.prices);

        for season in &mut setup.seasons {
            let Some(&Renaming { old, new }) = zones.list.iter().find(|it| it.old == season.zone) else { continue };
            let halls = self.halls_of_season(season, now);
            if !zones.staying.contains(old) || halls == BTreeSet::from([id]) {
                new.clone_into(&mut season.zone);
            } else {
                require!(!halls.contains(&id), "", "bad-zone-in-season", name = old, given = season.name);
            }
        }

        let hall = Renaming { old: &before.design.name, new: &after.design.name };
        let of_passes = setup.passes.iter_mut().map(|pass| &mut pass.hall);
        for name in of_passes.chain(setup.pretix.iter_mut().map(|event| &mut event.hall)) {
            if !name.is_empty() && name == hall.old {
                hall.new.clone_into(name);
            }
        }
        for gate in &mut setup.gates {
            gate.admits = self.followed_at_gate(&gate.admits, &hall, &zones);
        }

        // The copies of prices count towards the limits of the set-up.
        if setup.prices.len() > self.setup.prices.len() {
            setup.check()?;
        }
        Ok(setup)
    }

    fn zone_renamings<'a>(
        &'a self,
        id: HallId,
        before: &'a Hall,
        after: &'a Hall,
        now: VenueTime,
    ) -> ZoneRenamings<'a> {
        let pairs = before.plan.zones.iter().zip(&after.plan.zones);
        let renamed = pairs.filter(|(old, new)| old.name != new.name);
        let list = renamed.map(|(old, new)| Renaming { old: &old.name, new: &new.name }).collect();

        let unchanged = after.plan.zones_in_use().filter(|(index, zone)| {
            before.plan.zones.get(usize::from(*index)).is_none_or(|earlier| earlier.name == zone.name)
        });
        let elsewhere = self.other_halls(id).flat_map(|hall| hall.plan.zones_in_use());
        ZoneRenamings {
            list,
            staying: unchanged.chain(elsewhere).map(|(_, zone)| zone.name.as_str()).collect(),
            has_sessions: self.sessions.values().any(|session| session.hall == id && session.is_coming(now)),
        }
    }

    fn halls_of_season(&self, season: &Season, now: VenueTime) -> BTreeSet<HallId> {
        let series: Vec<&str> = season.groups().into_iter().map(|(series, _)| series).collect();
        let coming = self.sessions.values().filter(|session| session.is_coming(now));
        coming.filter(|session| series.contains(&session.series.as_str())).map(|session| session.hall).collect()
    }

    /// At a gate one name may stand for a hall and for a zone.
    fn followed_at_gate(&self, admits: &[String], hall: &Renaming, zones: &ZoneRenamings) -> Vec<String> {
        let mut followed = Vec::new();
        for name in admits {
            let is_hall = self.programme.hall_named(name).is_some();
            if is_hall {
                followed.push(if name == hall.old { hall.new } else { name });
            }
            if !is_hall || self.programme.halls.values().any(|head| head.zones.contains(name)) {
                followed.extend(zones.heirs(name));
            }
        }
        let mut seen = BTreeSet::new();
        followed.into_iter().filter(|name| seen.insert(*name)).map(str::to_owned).collect()
    }

    /// Prices and gates forget the hall and the zones that only it has. What cannot do without them is a refusal.
    pub(crate) fn setup_without_hall(
        &self,
        id: HallId,
        hall: &Hall,
        now: VenueTime,
    ) -> Result<VenueSetup, ValidationError> {
        let halls = BTreeSet::from_iter(self.other_halls(id).map(|other| &other.design.name));
        let zones = BTreeSet::from_iter(self.other_halls(id).flat_map(|other| &other.plan.zones).map(|it| &it.name));
        let zone_stays = |name: &String| name.is_empty() || zones.contains(name);

        let mut setup = VenueSetup::clone(&self.setup);
        for pass in &setup.passes {
            require!(pass.hall != hall.design.name, "", "bad-hall-needed", name = pass.name);
        }
        for event in &setup.pretix {
            require!(event.hall != hall.design.name, "", "bad-hall-needed", name = "pretix");
        }
        for season in &setup.seasons {
            require!(zone_stays(&season.zone), "", "bad-hall-needed", name = season.name);
        }
        for gate in setup.gates.iter_mut().filter(|gate| !gate.admits.is_empty()) {
            gate.admits.retain(|name| halls.contains(name) || zones.contains(name));
            // A gate that names nothing would admit to all halls.
            require!(!gate.admits.is_empty(), "", "bad-hall-needed", name = gate.name);
        }

        setup.prices.retain(|price| zone_stays(&price.zone));
        setup.assign_ids(&self.setup);
        for session in self.sessions.values().filter(|session| session.is_coming(now) && !session.scale.is_empty()) {
            require!(setup.has_scale(&session.scale), "", "bad-hall-needed", name = session.scale);
        }
        Ok(setup)
    }
}
