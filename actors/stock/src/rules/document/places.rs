//! The list of a store's places. Each has one spelling, so that "Back room" and "back room" share their stock.

use domain::require;
use domain::text::name_form;
use domain::validation::{ValidationError, check_count, check_text};
use domain::validation_error;
use serde::{Deserialize, Serialize};

use super::PLACE_CHARS_MAX;

const PLACES_MAX: usize = 2_000;
/// A place is still found by this many of its former names.
const FORMER_NAMES_MAX: usize = 10;

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct StorePlace {
    name: String,
    /// Programs may go on using them.
    former_names: Vec<String>,
    /// A removed place is not offered. It keeps its spelling, because older documents have it.
    is_removed: bool,
}

/// The sales floor is not on the list: every store has it, and its name in documents is empty.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct StorePlaces(Vec<StorePlace>);

impl StorePlaces {
    /// Returns the places that are offered, in alphabetical order.
    pub(crate) fn names(&self) -> Vec<&str> {
        let mut names = Vec::from_iter(self.0.iter().filter(|place| !place.is_removed).map(|place| &*place.name));
        names.sort_by_cached_key(|name| name_form(name));
        names
    }

    fn position(&self, name: &str) -> Option<usize> {
        let wanted = name_form(name);
        self.0.iter().position(|place| name_form(&place.name) == wanted)
    }

    fn offered(&self, name: &str) -> Result<usize, ValidationError> {
        let index = self.position(name).filter(|index| !self.0[*index].is_removed);
        index.ok_or_else(|| validation_error!("", "bad-place", given = name))
    }

    /// Finds a place by its name or a former one. An unknown name becomes a new place.
    fn find_or_add(&mut self, name: &str) -> &mut StorePlace {
        let wanted = name_form(name);
        let was_called_so = |place: &StorePlace| place.former_names.iter().any(|former| name_form(former) == wanted);
        let known = self.position(name).or_else(|| self.0.iter().rposition(was_called_so));
        let index = known.unwrap_or(self.0.len());
        if known.is_none() {
            self.0.push(StorePlace { name: name.to_owned(), ..StorePlace::default() });
        }
        &mut self.0[index]
    }

    /// Returns the list's spelling of a place that a stored document names.
    pub(crate) fn spelling(&mut self, name: &str) -> String {
        self.find_or_add(name).name.clone()
    }

    /// Returns the list's spelling of a place that a new document names, and offers it from now on.
    pub(crate) fn admit(&mut self, name: &str) -> Result<String, ValidationError> {
        let before = self.0.len();
        let place = self.find_or_add(name);
        place.is_removed = false;
        let spelling = place.name.clone();
        if self.0.len() > before {
            check_count("place", self.0.len(), PLACES_MAX)?;
        }
        Ok(spelling)
    }

    /// A removed place of this name comes back, in the new spelling.
    pub(crate) fn add(&mut self, name: &str) -> Result<(), ValidationError> {
        check_text("name", name, PLACE_CHARS_MAX)?;
        let Some(index) = self.position(name) else {
            check_count("name", self.0.len() + 1, PLACES_MAX)?;
            self.0.push(StorePlace { name: name.to_owned(), ..StorePlace::default() });
            return Ok(());
        };
        let place = &mut self.0[index];
        require!(place.is_removed, "name", "bad-part-twice", given = place.name);
        place.name = name.to_owned();
        place.is_removed = false;
        Ok(())
    }

    pub(crate) fn rename(&mut self, old: &str, name: &str) -> Result<(), ValidationError> {
        check_text("name", name, PLACE_CHARS_MAX)?;
        let index = self.offered(old)?;
        // Joining two places would change what their past stocktakes found.
        if let Some(other) = self.position(name).filter(|other| *other != index).map(|other| &self.0[other]) {
            require!(!other.is_removed, "name", "bad-place-removed", given = other.name);
            return Err(validation_error!("name", "bad-part-twice", given = other.name));
        }

        // The old name must lead to this place alone.
        let old = name_form(old);
        for place in &mut self.0 {
            place.former_names.retain(|former| name_form(former) != old);
        }
        let place = &mut self.0[index];
        let former = std::mem::replace(&mut place.name, name.to_owned());
        place.former_names.insert(0, former);
        place.former_names.truncate(FORMER_NAMES_MAX);
        Ok(())
    }

    /// Returns the list's spelling of the place.
    pub(crate) fn remove(&mut self, name: &str) -> Result<String, ValidationError> {
        let index = self.offered(name)?;
        self.0[index].is_removed = true;
        Ok(self.0[index].name.clone())
    }
}
