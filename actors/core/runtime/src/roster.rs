//! Keeps a node's children in step with a list that people change while it runs.

use std::collections::BTreeMap;

use tokio::sync::Mutex;

/// Remembers with which settings each child was started, by its name.
pub struct ChildRoster<S> {
    running: Mutex<BTreeMap<String, S>>,
}

impl<S> Default for ChildRoster<S> {
    fn default() -> ChildRoster<S> {
        ChildRoster { running: Mutex::default() }
    }
}

impl<S: PartialEq> ChildRoster<S> {
    /// Stops the children that are gone or have changed, and then starts those that are missing.
    ///
    /// `stop` must ignore a child that is not running. A start that fails is tried again by the next call, and holds up
    /// no other; its error is returned.
    pub async fn follow<E>(
        &self,
        wanted: BTreeMap<String, S>,
        stop: impl AsyncFn(&str),
        start: impl AsyncFn(&str, &S) -> Result<(), E>,
    ) -> Result<(), E> {
        let mut running = self.running.lock().await;
        let outdated = running.iter().filter(|(name, settings)| wanted.get(*name) != Some(settings));
        for name in Vec::from_iter(outdated.map(|(name, _)| name.clone())) {
            stop(&name).await;
            running.remove(&name);
        }

        let mut outcome = Ok(());
        for (name, settings) in wanted {
            if running.contains_key(&name) {
                continue;
            }
            // An earlier call may have been dropped after it had added the child.
            stop(&name).await;
            match start(&name, &settings).await {
                Ok(()) => drop(running.insert(name, settings)),
                Err(error) => outcome = Err(error),
            }
        }
        outcome
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    #[actix::test]
    async fn only_what_has_changed_or_failed_is_started_again() {
        let roster = ChildRoster::default();
        let children = RefCell::new(BTreeMap::new());
        let starts = RefCell::new(String::new());
        let follow = async |wanted: &[(&str, i32)]| {
            let wanted = BTreeMap::from_iter(wanted.iter().map(|(name, settings)| ((*name).to_owned(), *settings)));
            let stop = async |name: &str| children.borrow_mut().retain(|known: &String, _| known != name);
            let start = async |name: &str, settings: &i32| {
                starts.borrow_mut().push_str(name);
                u32::try_from(*settings)
                    .map(|settings| assert!(children.borrow_mut().insert(name.to_owned(), settings).is_none()))
            };
            roster.follow(wanted, stop, start).await
        };
        assert!(follow(&[("a", -1), ("b", 1), ("c", 1), ("d", 1)]).await.is_err());
        assert!(follow(&[("a", 1), ("b", 1), ("c", 2)]).await.is_ok());
        assert_eq!(*starts.borrow(), "abcdac");
        assert_eq!(Vec::from_iter(children.borrow().values().copied()), [1, 1, 2]);
    }
}
