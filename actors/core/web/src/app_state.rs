//! The state that a site keeps for each feature, and hands to its pages.

use crate::texts::Texts;

/// The pages of a feature share this state: databases, actors, views. It must be cheap to clone.
pub trait AppState: Clone + Send + Sync + 'static {
    fn texts() -> &'static Texts;
}
