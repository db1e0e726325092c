//! Validation of the label scales section.

use std::collections::{BTreeMap, BTreeSet};

use domain::ids::StoreId;
use domain::item::{GROUP_CHARS_MAX, check_code};
use domain::validation::{ValidationError, ValidationErrors, check_count, is_plain};
use domain::{require, validation_error};
use messages::v1::scales::{LabelValue, ScaleDepartment, ScaleDevice, ScaleModel, Scales};

use super::checks::SectionCheck;

/// No shop has more counters.
const DEPARTMENTS_MAX: usize = 100;
/// Every store receives the whole section. A larger chain gives its stores sections of their own.
const DEVICES_MAX: usize = 1_000;
const ADDRESS_CHARS_MAX: usize = 200;
const NAME_CHARS_MAX: usize = 40;
/// Limit on each of a department's lists: the capacity of the largest scale.
const ROWS_MAX: usize = 20_000;
/// Keys of the largest scale.
const KEYS_MAX: usize = 1_000;
/// Two digits.
const PREFIX_MAX: u8 = 99;

impl SectionCheck for Scales {
    /// A form has only one scale or department.
    fn check(&self, errors: &mut ValidationErrors) {
        errors.note(check_scales(self));
    }
}

fn check_scales(scales: &Scales) -> Result<(), ValidationError> {
    check_count("departments", scales.departments.len(), DEPARTMENTS_MAX)?;
    let mut names = BTreeSet::new();
    for department in &scales.departments {
        let name = &department.name;
        let fits = name.is_empty() || is_plain(name, NAME_CHARS_MAX);
        require!(fits, "departments", "bad-department", given = name, max = NAME_CHARS_MAX);
        require!(names.insert(name), "departments", "bad-name-twice", given = name);
        check_department(department).map_err(|invalid| invalid.within(&format!("departments.\"{name}\""), "."))?;
    }

    check_count("devices", scales.devices.len(), DEVICES_MAX)?;
    let mut taken_names = TakenInStores::default();
    let mut taken_addresses = TakenInStores::default();
    for device in &scales.devices {
        let ScaleDevice { name, in_store: store, department, .. } = device;
        let address = checked_address(device)?;
        require!(
            department.is_empty() || names.contains(department),
            "devices.department",
            "bad-scale-department",
            given = department,
            scale = name
        );
        require!(taken_names.take(name.clone(), store.as_ref()), "devices.name", "bad-scale-twice", given = name);
        require!(
            taken_addresses.take(address, store.as_ref()),
            "devices.address",
            "bad-scale-twice",
            given = device.address
        );
    }
    Ok(())
}

/// It knows in which stores each text is used. `None` stands for all stores.
#[derive(Default)]
struct TakenInStores<'a>(BTreeMap<String, BTreeSet<Option<&'a StoreId>>>);

impl<'a> TakenInStores<'a> {
    /// Returns false if some store would have the text twice.
    fn take(&mut self, text: String, store: Option<&'a StoreId>) -> bool {
        let stores = self.0.entry(text).or_default();
        stores.insert(store) && (stores.len() == 1 || !stores.contains(&None))
    }
}

/// Checks all that concerns one scale alone.
fn checked_address(device: &ScaleDevice) -> Result<String, ValidationError> {
    let ScaleDevice { name, protocol, address, password, .. } = device;
    // The name becomes part of an actor's path and of the labels of its metrics.
    let is_simple = name.chars().all(|letter| letter.is_alphanumeric() || " -'’".contains(letter));
    require!(is_simple && is_plain(name, NAME_CHARS_MAX), "devices.name", "bad-scale-name", max = NAME_CHARS_MAX);
    let has_four_digits = |password: &String| password.len() == 4 && password.bytes().all(|byte| byte.is_ascii_digit());
    require!(password.as_ref().is_none_or(has_four_digits), "devices.password", "bad-scale-password");
    require!(device.articles_per_second_max != Some(0), "devices.articles_per_second_max", "bad-plu");

    let model = ScaleModel::find(protocol)
        .ok_or_else(|| validation_error!("devices.protocol", "form-not-choice", given = sheets::excerpt(protocol)))?;
    let parsed = model.whole_address(address).filter(|_| is_plain(address, ADDRESS_CHARS_MAX));
    parsed.ok_or_else(|| validation_error!("devices.address", "bad-scale-address", given = sheets::excerpt(address)))
}

fn check_department(department: &ScaleDepartment) -> Result<(), ValidationError> {
    check_count("groups", department.groups.len(), ROWS_MAX)?;
    for group in &department.groups {
        require!(is_plain(group, GROUP_CHARS_MAX), "groups", "bad-group", given = group);
    }
    check_count("items", department.items.len(), ROWS_MAX)?;
    department.items.iter().try_for_each(|item| check_code("items", item))?;

    for (field, prefix) in [("weight_prefix", department.weight_prefix), ("piece_prefix", department.piece_prefix)] {
        require!(prefix <= PREFIX_MAX, field, "bad-scale-prefix", given = prefix);
    }
    let prefix = department.piece_prefix;
    require!(prefix != department.weight_prefix, "piece_prefix", "bad-same-prefix", given = format!("{prefix:02}"));
    // Scales count pounds in hundredths or thousandths, and a barcode does not say which.
    require!(
        department.weight_unit.is_metric() || department.value == LabelValue::Sum,
        "value",
        "bad-pounds-in-barcode"
    );

    check_count("numbers", department.numbers.len(), ROWS_MAX)?;
    let mut plus = BTreeSet::new();
    let mut items = BTreeSet::new();
    for number in &department.numbers {
        check_code("numbers", &number.item)?;
        require!(number.plu > 0, "numbers", "bad-plu");
        require!(plus.insert(number.plu), "numbers", "bad-number-twice", given = number.plu);
        require!(items.insert(&number.item), "numbers", "bad-item-twice", given = number.item);
    }

    check_count("hot_keys", department.hot_keys.len(), KEYS_MAX)?;
    let mut keys = BTreeSet::new();
    for key in &department.hot_keys {
        check_code("hot_keys", &key.item)?;
        require!(key.key > 0, "hot_keys", "bad-hot-key");
        require!(keys.insert(key.key), "hot_keys", "bad-hot-key-twice", given = key.key);
    }
    Ok(())
}
