//! Groups of items, which all features know by their names.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::GROUP_CHARS_MAX;
use crate::require;
use crate::text::is_same_name;
use crate::validation::{ValidationError, check_text};

pub const FORMER_NAMES_MAX: usize = 32;

/// If `name` is `group` or lies below it, returns what follows the group's name: "/Cheese" of "Dairy/Cheese". Case
/// does not matter.
pub fn path_below<'a>(name: &'a str, group: &str) -> Option<&'a str> {
    let is_same_letter = |a: char, b: char| {
        if a.is_ascii() { a.eq_ignore_ascii_case(&b) } else { a == b || a.to_lowercase().eq(b.to_lowercase()) }
    };
    let mut letters = name.chars();
    let begins_so = group.chars().all(|wanted| letters.next().is_some_and(|letter| is_same_letter(letter, wanted)));
    let rest = letters.as_str();
    (begins_so && (rest.is_empty() || rest.trim_start().starts_with(['/', '>']))).then_some(rest)
}

/// Every rule that names a group holds for the items whose own group is within it.
pub fn is_within(name: &str, group: &str) -> bool {
    path_below(name, group).is_some()
}

/// Gives a group, with those below it, another name. If that group exists, the two become one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GroupRename {
    /// Its case does not matter.
    pub from: String,
    pub to: String,
}

impl GroupRename {
    /// Following a rename that has passed this twice is the same as following it once.
    pub fn check(&self) -> Result<(), ValidationError> {
        check_text("from", &self.from, GROUP_CHARS_MAX)?;
        check_text("to", &self.to, GROUP_CHARS_MAX)?;
        require!(path_below(&self.to, &self.from).is_none_or(str::is_empty), "to", "bad-group-into-itself");
        Ok(())
    }

    /// Returns the new name, or `None` if the group keeps its own.
    pub fn applied_to(&self, name: &str) -> Option<String> {
        Some(format!("{}{}", self.to, path_below(name, &self.from)?)).filter(|new| new != name)
    }

    pub fn follow(&self, name: &mut String) {
        if let Some(new) = self.applied_to(name) {
            *name = new;
        }
    }

    /// Renames the rows of a list that has one for each group. Of two for one group, the one that had the name stays.
    pub fn follow_rows<T>(&self, rows: &mut Vec<T>, group_of: impl Fn(&mut T) -> Option<&mut String>) {
        let names = Vec::from_iter(rows.iter_mut().filter_map(|row| group_of(row).cloned()));
        let is_taken = |new: &str| names.iter().any(|name| self.applied_to(name).is_none() && is_same_name(name, new));
        rows.retain_mut(|row| {
            let Some(name) = group_of(row) else { return true };
            let Some(new) = self.applied_to(name) else { return true };
            *name = new;
            !is_taken(name)
        });
    }
}

/// It has all renamings in their order. Stored receipts keep the names of their day.
#[derive(Clone, Debug, Default)]
pub struct GroupHistory(pub Vec<GroupRename>);

impl GroupHistory {
    /// Returns what a group that once had this name is called today.
    pub fn current(&self, name: &str) -> String {
        let mut name = name.to_owned();
        self.0.iter().for_each(|rename| rename.follow(&mut name));
        name
    }

    /// Returns `name` and the names that its goods had before, at most [`FORMER_NAMES_MAX`].
    pub fn names_of(&self, name: &str) -> Vec<String> {
        let mut names = vec![name.to_owned()];
        for rename in self.0.iter().rev() {
            let before =
                names.iter().filter_map(|name| Some(format!("{}{}", rename.from, path_below(name, &rename.to)?)));
            let new = Vec::from_iter(before.filter(|former| !names.contains(former)));
            names.extend(new);
            names.truncate(FORMER_NAMES_MAX);
        }
        names
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rename(from: &str, to: &str) -> GroupRename {
        GroupRename { from: from.to_owned(), to: to.to_owned() }
    }

    #[test]
    fn a_rename_takes_the_groups_below_along_and_no_others() {
        let names = ["dairy", "Dairy/Cheese", "Dairy > Eggs", "Dairy free", "Food/Dairy"];
        let renamed = names.map(|name| rename("Dairy", "Milk").applied_to(name).unwrap_or_default());
        assert_eq!(renamed, ["Milk", "Milk/Cheese", "Milk > Eggs", "", ""]);
        assert!(rename("Dairy", "dairy/Old").check().is_err());
        assert!(rename("dairy", "Dairy").check().is_ok());
    }

    #[test]
    fn a_group_is_followed_through_all_its_names() {
        let history =
            GroupHistory(vec![rename("Snaks", "Snacks"), rename("Drinks", "Pop"), rename("Snacks", "Food/Snacks")]);
        assert_eq!(history.current("Snaks/Nuts"), "Food/Snacks/Nuts");
        assert_eq!(history.names_of("Food/Snacks/Nuts"), ["Food/Snacks/Nuts", "Snacks/Nuts", "Snaks/Nuts"]);
    }

    #[test]
    fn the_group_that_stays_keeps_its_settings() {
        let mut rows = Vec::from(["Snaks", "Snaks/Nuts", "snacks"].map(|name| (name.to_owned(), name)));
        rename("Snaks", "Snacks").follow_rows(&mut rows, |row| Some(&mut row.0));
        assert_eq!(rows, [("Snacks/Nuts".to_owned(), "Snaks/Nuts"), ("snacks".to_owned(), "snacks")]);
    }
}
