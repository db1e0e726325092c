//! The steps that somebody can ask an import to take.

use web::http_error::HttpError;

use crate::{FileOptions, SentFile};

#[derive(Clone, Debug)]
pub enum ImportStep {
    /// Checks a file, and applies it unless the options ask for a preview.
    Begin {
        name: String,
        file: SentFile,
        options: FileOptions,
    },
    /// Checks the waiting file with other options.
    Recheck(FileOptions),
    /// Applies what was previewed.
    Apply,
    /// Checks the waiting file with other options, and applies it if nothing stands against that.
    ApplyWith(FileOptions),
    Discard,
    Undo,
}

impl ImportStep {
    /// Reads the last part of a path of the REST API.
    pub fn named(name: &str, options: FileOptions) -> Result<ImportStep, HttpError> {
        Ok(match name {
            "check" => ImportStep::Recheck(options),
            "apply" if options == FileOptions::default() => ImportStep::Apply,
            "apply" => ImportStep::ApplyWith(options),
            "discard" => ImportStep::Discard,
            "undo" => ImportStep::Undo,
            _ => return Err(HttpError::not_found("The steps are check, apply, discard and undo.")),
        })
    }
}
