//! Turns the stages that an operator has typed into a stage for each store.

use std::collections::BTreeMap;

use messages::v1::business::Directory;

pub const STAGES_MAX: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StageError {
    /// This word is neither an open store nor a share from 1 to 100 per cent.
    Unknown(String),
    Repeated(String),
    /// A share is not larger than an earlier one, so its stage could have no store.
    NotRising,
    NoStores,
    TooMany,
}

/// A share takes stores in the order of their codes, but none that a stage names. A stage that would be empty is
/// dropped, and stores that no stage reaches are left out.
pub fn assign(stages: &[String], directory: &Directory) -> Result<BTreeMap<String, usize>, StageError> {
    if stages.len() > STAGES_MAX {
        return Err(StageError::TooMany);
    }
    if !stages.iter().filter_map(|stage| share(stage)).is_sorted_by(|earlier, later| earlier < later) {
        return Err(StageError::NotRising);
    }
    let open = Vec::from_iter(directory.store_codes().filter(|code| !directory.is_closed(code)));
    let mut named_in: BTreeMap<&str, Option<usize>> = open.iter().map(|code| (*code, None)).collect();
    for (position, stage) in stages.iter().enumerate().filter(|(_, stage)| share(stage).is_none()) {
        for word in stage.split(',').map(str::trim).filter(|word| !word.is_empty()) {
            let place =
                named_in.get_mut(directory.code_of(word)).ok_or_else(|| StageError::Unknown(word.to_owned()))?;
            if place.replace(position).is_some() {
                return Err(StageError::Repeated(word.to_owned()));
            }
        }
    }

    let mut unnamed = open.iter().filter(|code| named_in[**code].is_none());
    let mut assigned = BTreeMap::new();
    let mut number = 0;
    for (position, stage) in stages.iter().enumerate() {
        let stores: Vec<_> = match share(stage) {
            Some(percent) => {
                let missing = (open.len() * percent).div_ceil(100).saturating_sub(assigned.len());
                unnamed.by_ref().take(missing).collect()
            }
            None => open.iter().filter(|code| named_in[**code] == Some(position)).collect(),
        };
        number += usize::from(!stores.is_empty());
        assigned.extend(stores.into_iter().map(|code| (code.to_string(), number)));
    }
    if assigned.is_empty() { Err(StageError::NoStores) } else { Ok(assigned) }
}

fn share(stage: &str) -> Option<usize> {
    stage.trim().strip_suffix('%')?.trim().parse().ok().filter(|percent| (1..=100).contains(percent))
}
