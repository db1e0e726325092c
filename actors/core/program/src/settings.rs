//! Settings files: TOML, then environment variables.

use std::any::Any;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Arc;

use config::{Config, ConfigError, Environment, FileFormat, Format, Map, Source, Value};
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer};
use sheets::text::{self, TextError};

/// The settings cannot be used; the program ends with [`EXIT_USAGE`](crate::commands::EXIT_USAGE).
#[derive(Debug, thiserror::Error)]
#[error("settings {}: {reason}", file.display())]
pub struct SettingsError {
    file: PathBuf,
    reason: String,
}

impl SettingsError {
    pub fn new(file: &Path, reason: impl Display) -> SettingsError {
        SettingsError { file: file.to_owned(), reason: reason.to_string() }
    }
}

type DecodedSection = Arc<dyn Any + Send + Sync>;

/// A top-level table of the settings that belongs to a feature.
#[derive(Clone, Copy)]
pub struct ConfigSection {
    name: &'static str,
    decode: fn(Value) -> Result<DecodedSection, ConfigError>,
}

impl ConfigSection {
    pub(crate) fn of<S: DeserializeOwned + Send + Sync + 'static>(name: &'static str) -> ConfigSection {
        ConfigSection { name, decode: |value| Ok(Arc::new(value.try_deserialize::<S>()?)) }
    }
}

/// The decoded sections of features.
#[derive(Clone, Debug, Default)]
pub struct ConfigSections(Vec<DecodedSection>);

impl ConfigSections {
    /// Adds a section without a file, for a node that is set up in code.
    #[must_use]
    pub fn with<S: Send + Sync + 'static>(mut self, section: S) -> ConfigSections {
        self.0.push(Arc::new(section));
        self
    }

    /// `None` if the settings leave it out.
    pub fn get<S: 'static>(&self) -> Option<&S> {
        self.0.iter().find_map(|section| section.downcast_ref())
    }
}

/// A decoded file. The library's own reader would silently replace bytes that are not UTF-8.
#[derive(Clone, Debug)]
struct TomlFile {
    name: String,
    text: String,
}

impl TomlFile {
    /// A code page is tolerated in comments, where it garbles nothing.
    fn read(path: &Path) -> Result<TomlFile, TextError> {
        let with_text = |text: &str| TomlFile { name: path.display().to_string(), text: text::plain_spaces(text) };
        match text::read(path) {
            Err(error @ TextError::Encoding { .. }) => {
                let file = with_text(&String::from_utf8_lossy(&std::fs::read(path)?));
                let is_intact = |keys| !Value::from(keys).to_string().contains(char::REPLACEMENT_CHARACTER);
                if file.collect().is_ok_and(is_intact) { Ok(file) } else { Err(error) }
            }
            text => Ok(with_text(&text?)),
        }
    }
}

impl Source for TomlFile {
    fn clone_into_box(&self) -> Box<dyn Source + Send + Sync> {
        Box::new(self.clone())
    }

    fn collect(&self) -> Result<Map<String, Value>, ConfigError> {
        let keys = Format::parse(&FileFormat::Toml, Some(&self.name), &self.text);
        keys.map_err(|cause| ConfigError::FileParse {
            uri: Some(self.name.clone()),
            cause: without_secrets(&cause.to_string()).into(),
        })
    }
}

/// A syntax error quotes its line, and ends up in the service's log.
fn without_secrets(error: &str) -> String {
    let has_secret = ["password", "token", "://"].iter().any(|word| error.contains(word));
    error.split_inclusive('\n').filter(|line| !(has_secret && line.contains(" |"))).collect()
}

/// Read `file`, then variables such as `OPENSTORE_HQ__LISTEN` if the prefix is `OPENSTORE_HQ`. `T` gets all keys except
/// the `sections`.
pub fn read<T: DeserializeOwned>(
    file: &Path,
    prefix: &str,
    sections: &[ConfigSection],
) -> Result<(T, ConfigSections), SettingsError> {
    let refused = |reason: &dyn Display| SettingsError::new(file, sheets::cell::single_spaced(&reason.to_string()));
    // The extension may be left out.
    let found = [file.to_owned(), file.with_added_extension("toml")].into_iter().find(|path| path.is_file());
    let found = found.ok_or_else(|| refused(&format!("configuration file \"{}\" not found", file.display())))?;
    let file = TomlFile::read(&found).map_err(|error| refused(&error))?;

    let sources = Config::builder()
        .add_source(file)
        .add_source(Environment::with_prefix(prefix).prefix_separator("__").separator("__"));
    let mut keys = sources.build().and_then(|all| all.cache.into_table()).map_err(|error| refused(&error))?;
    place_data(&mut keys, &found).map_err(|error| refused(&error))?;

    let mut decoded = Vec::new();
    for ConfigSection { name, decode } in sections {
        let section = keys.remove(*name).map(decode).transpose();
        decoded.extend(section.map_err(|error| refused(&format!("[{name}]: {error}")))?);
    }

    let settings = Value::from(keys).try_deserialize().map_err(|error| match error {
        // Only a key at the top level is refused without a place. Serde lists the keys of `T`; the sections are valid too.
        ConfigError::Message(text) if text.starts_with("unknown field") => {
            refused(&sections.iter().fold(text, |text, section| format!("{text}, `{}`", section.name)))
        }
        error => refused(&error),
    })?;
    Ok((settings, ConfigSections(decoded)))
}

/// With `data_beside_settings`, a relative `data` begins at the folder of `file` and not at the current one. Such a
/// folder can be moved, and commands find its data from anywhere.
fn place_data(keys: &mut Map<String, Value>, file: &Path) -> Result<(), ConfigError> {
    let is_beside = keys.remove("data_beside_settings").map(Value::into_bool).transpose()?;
    if let Some(data) = keys.get_mut("data")
        && is_beside == Some(true)
    {
        let placed = file.parent().unwrap_or(Path::new("")).join(data.clone().into_string()?);
        *data = placed.to_string_lossy().into_owned().into();
    }
    Ok(())
}

/// Parses a setting that is written as text, such as the address of a port.
pub fn from_text<'de, T, D>(deserializer: D) -> Result<T, D::Error>
where
    T: FromStr<Err: Display>,
    D: Deserializer<'de>,
{
    String::deserialize(deserializer)?.parse().map_err(D::Error::custom)
}
