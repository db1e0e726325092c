//! One part of what the demonstration prints when it ends.

pub(crate) struct ClosingCheck {
    pub(crate) text: String,
    /// The demonstration exits with a failure unless every check has passed.
    pub(crate) passed: bool,
}
