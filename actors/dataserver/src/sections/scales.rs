//! Validation of the label scales section.

use std::collections::BTreeSet;

use domain::item::{GROUP_CHARS_MAX, check_code};
use domain::require;
use domain::validation::{ValidationError, check_count, is_plain};
use messages::v1::scales::{LabelValue, ScaleDepartment, Scales};

use super::checks::SectionCheck;

/// No shop has more counters.
const DEPARTMENTS_MAX: usize = 100;
const NAME_CHARS_MAX: usize = 40;
/// Limit on each of a department's lists: the capacity of the largest scale.
const ROWS_MAX: usize = 20_000;
/// Keys of the largest scale.
const KEYS_MAX: usize = 1_000;
/// Two digits.
const PREFIX_MAX: u8 = 99;

impl SectionCheck for Scales {
    fn check(&self) -> Result<(), ValidationError> {
        check_count("departments", self.departments.len(), DEPARTMENTS_MAX)?;
        let mut names = BTreeSet::new();
        for department in &self.departments {
            let name = &department.name;
            let fits = name.is_empty() || is_plain(name, NAME_CHARS_MAX);
            require!(fits, "departments", "bad-department", given = name, max = NAME_CHARS_MAX);
            require!(names.insert(name), "departments", "bad-name-twice", given = name);
            department.check().map_err(|invalid| invalid.within(&format!("departments.\"{name}\""), "."))?;
        }
        Ok(())
    }
}

impl SectionCheck for ScaleDepartment {
    fn check(&self) -> Result<(), ValidationError> {
        check_count("groups", self.groups.len(), ROWS_MAX)?;
        for group in &self.groups {
            require!(is_plain(group, GROUP_CHARS_MAX), "groups", "bad-group", given = group);
        }
        check_count("items", self.items.len(), ROWS_MAX)?;
        self.items.iter().try_for_each(|item| check_code("items", item))?;

        for (field, prefix) in [("weight_prefix", self.weight_prefix), ("piece_prefix", self.piece_prefix)] {
            require!(prefix <= PREFIX_MAX, field, "bad-scale-prefix", given = prefix);
        }
        let prefix = self.piece_prefix;
        require!(prefix != self.weight_prefix, "piece_prefix", "bad-same-prefix", given = format!("{prefix:02}"));
        // Scales count pounds in hundredths or thousandths, and a barcode does not say which.
        require!(self.weight_unit.is_metric() || self.value == LabelValue::Sum, "value", "bad-pounds-in-barcode");

        check_count("numbers", self.numbers.len(), ROWS_MAX)?;
        let mut plus = BTreeSet::new();
        let mut items = BTreeSet::new();
        for number in &self.numbers {
            check_code("numbers", &number.item)?;
            require!(number.plu > 0, "numbers", "bad-plu");
            require!(plus.insert(number.plu), "numbers", "bad-number-twice", given = number.plu);
            require!(items.insert(&number.item), "numbers", "bad-item-twice", given = number.item);
        }

        check_count("hot_keys", self.hot_keys.len(), KEYS_MAX)?;
        let mut keys = BTreeSet::new();
        for key in &self.hot_keys {
            check_code("hot_keys", &key.item)?;
            require!(key.key > 0, "hot_keys", "bad-hot-key");
            require!(keys.insert(key.key), "hot_keys", "bad-hot-key-twice", given = key.key);
        }
        Ok(())
    }
}
