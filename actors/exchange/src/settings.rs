//! The tables `[exchange.NAME]` of a head office or a store server.

use std::collections::BTreeMap;
use std::fmt;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use chrono::{DateTime, FixedOffset, NaiveDate, NaiveTime};
use domain::country::Currency;
use domain::ids::StoreId;
use domain::vat::VatRate;
use program::http::{TrustedRoots, Uri};
use serde::Deserialize;

use crate::format::FormatOptions;
use crate::formats;

pub(crate) const NAME_BYTES_MAX: usize = 40;
pub(crate) const INTERVAL_S_MAX: u64 = 7 * 86_400;
pub(crate) const TIMEOUT_S_MAX: u64 = 3_600;

/// The partners by name.
#[derive(Clone, Default, Deserialize)]
#[serde(try_from = "BTreeMap<String, PartnerSettings>")]
pub struct ExchangeSettings(pub BTreeMap<String, PartnerSettings>);

impl ExchangeSettings {
    /// The partners in a node's settings file; none without a file.
    pub fn read(file: Option<&Path>, env_prefix: &str) -> anyhow::Result<ExchangeSettings> {
        #[derive(Deserialize)]
        struct Node {
            #[serde(default)]
            exchange: ExchangeSettings,
        }
        let Some(file) = file else { return Ok(ExchangeSettings::default()) };
        let (node, _) = program::settings::read::<Node>(file, env_prefix, &[])?;
        Ok(node.exchange)
    }
}

/// A partner's settings are wrong, or clash with those of another.
#[derive(Debug, thiserror::Error)]
pub enum PartnerSettingsError {
    #[error("partner \"{name}\": {error:#}")]
    Invalid { name: String, error: anyhow::Error },
    #[error("partners \"{other}\" and \"{name}\" have the same user")]
    SameUser { other: String, name: String },
    #[error("partners \"{other}\" and \"{name}\" both have {address} in `allow_from`")]
    SameAddress { other: String, name: String, address: IpAddr },
}

/// The ways in which a partner and we reach each other do not fit together.
#[derive(Clone, Copy, Debug, thiserror::Error)]
pub(crate) enum PartnerAccessError {
    #[error("set `from`, `to` or `user`")]
    NoPlace,
    #[error("set `user` or `allow_from`, not both")]
    UserAndAddresses,
    #[error("set both `user` and `password`, or neither")]
    HalfOfSignIn,
    #[error("`remote_password` needs `remote_user`")]
    NoRemoteUser,
    #[error("set `remote_user` or `remote_token`, not both")]
    UserAndToken,
}

impl TryFrom<BTreeMap<String, PartnerSettings>> for ExchangeSettings {
    type Error = PartnerSettingsError;

    fn try_from(partners: BTreeMap<String, PartnerSettings>) -> Result<ExchangeSettings, PartnerSettingsError> {
        let mut users = BTreeMap::new();
        let mut callers = BTreeMap::new();
        for (name, partner) in &partners {
            partner.check(name).map_err(|error| PartnerSettingsError::Invalid { name: name.clone(), error })?;
            if let Some(other) = partner.user.as_ref().and_then(|user| users.insert((&partner.format, user), name)) {
                return Err(PartnerSettingsError::SameUser { other: other.clone(), name: name.clone() });
            }
            for address in &partner.allow_from {
                if let Some(other) = callers.insert(address.to_canonical(), name).filter(|other| *other != name) {
                    return Err(PartnerSettingsError::SameAddress {
                        other: other.clone(),
                        name: name.clone(),
                        address: *address,
                    });
                }
            }
        }
        Ok(ExchangeSettings(partners))
    }
}

/// Described for operators in `docs/guides/exchange.md`. Not `Debug`, because it holds passwords.
#[derive(Clone, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields, expecting = "a table [exchange.NAME]")]
pub struct PartnerSettings {
    /// Pages show it in place of the name, which cannot change.
    pub title: Option<String>,
    pub format: String,
    pub options: FormatOptions,
    pub from: Option<PartnerAddress>,
    pub to: Option<PartnerAddress>,
    /// The pause between exports. With 0 they happen only on request.
    pub every_s: u64,
    /// Local times of the daily exports, instead of `every_s`.
    pub at: Vec<NaiveTime>,
    /// The pause between polls of `from`; by default 1 for a folder and 60 otherwise.
    pub poll_s: Option<u64>,
    /// How long a file must stay unchanged before it is read.
    pub settle_ms: u64,
    /// An empty list means all stores.
    pub stores: Vec<String>,
    /// The first business day of scheduled exports.
    pub since: Option<NaiveDate>,
    /// Also export the receipts that were imported from other systems.
    pub foreign: bool,
    /// New items that come without a rate get this one.
    pub default_vat: Option<VatRate>,
    /// The partner calls us with this user and `password`.
    pub user: Option<String>,
    pub password: Option<String>,
    /// The addresses from which the partner calls us without credentials. Empty: none.
    pub allow_from: Vec<IpAddr>,
    /// We call the partner with this user and `remote_password`, or else with `remote_token`.
    pub remote_user: Option<String>,
    pub remote_password: Option<String>,
    pub remote_token: Option<String>,
    /// PEM certificates that are trusted instead of the system's.
    pub ca_file: Option<PathBuf>,
    /// It has such certificates as text, and wins over `ca_file`.
    pub certificate: Option<String>,
    pub timeout_s: u64,
    pub file_mb_max: u64,
}

impl Default for PartnerSettings {
    fn default() -> PartnerSettings {
        PartnerSettings {
            title: None,
            format: String::new(),
            options: FormatOptions::new(),
            from: None,
            to: None,
            every_s: 60,
            at: Vec::new(),
            poll_s: None,
            settle_ms: 2_000,
            stores: Vec::new(),
            since: None,
            foreign: false,
            default_vat: None,
            user: None,
            password: None,
            allow_from: Vec::new(),
            remote_user: None,
            remote_password: None,
            remote_token: None,
            ca_file: None,
            certificate: None,
            timeout_s: 60,
            file_mb_max: 2_048,
        }
    }
}

impl PartnerSettings {
    /// Makes the business's currency that of the partner's files. Fails if the options name another one.
    pub fn trade_in(&mut self, currency: Option<&Currency>) -> anyhow::Result<()> {
        let Some(Currency { code, .. }) = currency else { return Ok(()) };
        if !formats::has_currency(&self.format) {
            return Ok(());
        }
        let named = self.options.entry("currency").or_insert_with(|| code.as_str().into());
        let is_ours = named.as_str().is_some_and(|named| named.eq_ignore_ascii_case(code));
        ensure!(is_ours, "the option currency is {named}, but this business trades in {code}: remove the option");
        Ok(())
    }

    pub(crate) fn trusted_roots(&self) -> TrustedRoots {
        TrustedRoots::of_settings(self.certificate.as_deref(), self.ca_file.as_deref())
    }

    pub fn timeout(&self) -> Duration {
        Duration::from_secs(self.timeout_s)
    }

    pub fn file_bytes_max(&self) -> u64 {
        self.file_mb_max.saturating_mul(1 << 20)
    }

    pub(crate) fn poll(&self) -> Duration {
        let default_s = if matches!(self.from, Some(PartnerAddress::Url(_))) { 60 } else { 1 };
        Duration::from_secs(self.poll_s.unwrap_or(default_s))
    }

    pub(crate) fn has_store(&self, store: &str) -> bool {
        self.stores.is_empty() || self.stores.iter().any(|own| own == store)
    }

    /// The latest of the times `at` that has come, in milliseconds of local time: daylight saving does not change it.
    pub(crate) fn scheduled_ms(&self, now: DateTime<FixedOffset>) -> Option<i64> {
        let days = [now.date_naive().pred_opt()?, now.date_naive()];
        let times = self.at.iter().flat_map(|at| days.map(|day| day.and_time(*at)));
        Some(times.filter(|time| *time <= now.naive_local()).max()?.and_utc().timestamp_millis())
    }

    fn check(&self, name: &str) -> anyhow::Result<()> {
        ensure!(is_partner_name(name), "a name is 1 to {NAME_BYTES_MAX} Latin letters, digits, - and _");
        ensure!(!self.format.is_empty(), "`format` is missing, expected one of {}", formats::names().join(", "));
        let schemes = formats::make(&self.format, self.options.clone())?.schemes();
        for address in self.from.iter().chain(&self.to) {
            address.check(schemes)?;
        }
        let may_allow = self.allow_from.is_empty() || self.format == formats::set_retail::KIND.name;
        ensure!(may_allow, "`allow_from` is only for the format set-retail");
        self.check_access()?;

        ensure!(self.every_s <= INTERVAL_S_MAX, "`every_s` must be at most {INTERVAL_S_MAX}");
        ensure!((1..=INTERVAL_S_MAX).contains(&self.poll().as_secs()), "`poll_s` must be 1 to {INTERVAL_S_MAX}");
        ensure!((1..=TIMEOUT_S_MAX).contains(&self.timeout_s), "`timeout_s` must be 1 to {TIMEOUT_S_MAX}");
        ensure!(self.file_mb_max > 0, "`file_mb_max` must be above 0");
        for store in &self.stores {
            StoreId::new(store)?;
        }
        Ok(())
    }

    pub(crate) fn check_access(&self) -> Result<(), PartnerAccessError> {
        let has_password = self.password.as_ref().is_some_and(|password| !password.is_empty());
        if self.allow_from.is_empty() && self.from.is_none() && self.to.is_none() && self.user.is_none() {
            Err(PartnerAccessError::NoPlace)
        } else if !self.allow_from.is_empty() && self.user.is_some() {
            // Together they would read as "both are required".
            Err(PartnerAccessError::UserAndAddresses)
        } else if self.user.is_some() != has_password {
            Err(PartnerAccessError::HalfOfSignIn)
        } else if self.remote_user.is_none() && self.remote_password.is_some() {
            Err(PartnerAccessError::NoRemoteUser)
        } else if self.remote_user.is_some() && self.remote_token.is_some() {
            Err(PartnerAccessError::UserAndToken)
        } else {
            Ok(())
        }
    }
}

pub(crate) fn is_partner_name(name: &str) -> bool {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    is_plain && (1..=NAME_BYTES_MAX).contains(&name.len())
}

/// Where files come from or go. Displayed without credentials and query.
#[derive(Clone, PartialEq, Eq, Deserialize)]
#[serde(from = "String")]
pub enum PartnerAddress {
    Folder(PathBuf),
    Url(String),
}

impl PartnerAddress {
    pub(crate) fn check(&self, schemes: &[&str]) -> anyhow::Result<()> {
        match self {
            PartnerAddress::Folder(folder) => {
                ensure!(folder != Path::new(""), "`from` and `to` cannot be empty");
                // These would be created as local folders, where no partner looks.
                let first = folder.iter().next().unwrap_or_default().to_string_lossy();
                ensure!(
                    !first.starts_with('~') && !first.contains([':', '\\']),
                    "`from` and `to` take the path of a mounted folder, without ~, or an address that begins with {}",
                    schemes.join(" or ")
                );
            }
            PartnerAddress::Url(url) => {
                let is_known = schemes.iter().any(|scheme| url.starts_with(scheme));
                ensure!(is_known, "the address {self} must begin with {}", schemes.join(" or "));
                if url.starts_with("http") {
                    parse_http_url(url)?;
                }
            }
        }
        Ok(())
    }
}

impl From<String> for PartnerAddress {
    fn from(text: String) -> PartnerAddress {
        if text.contains("://") || text.starts_with("sqlite:") {
            PartnerAddress::Url(text)
        } else {
            PartnerAddress::Folder(text.into())
        }
    }
}

impl fmt::Display for PartnerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            PartnerAddress::Folder(folder) => folder.display().fmt(f),
            PartnerAddress::Url(url) => {
                let (url, query) = url.split_once('?').unwrap_or((url, ""));
                // The question mark may be part of a password.
                if query.contains('@') {
                    return write!(f, "{}://…", url.split(':').next().unwrap_or_default());
                }
                match url.split_once("://").zip(url.rsplit_once('@')) {
                    Some(((scheme, _), (_, place))) => write!(f, "{scheme}://{place}"),
                    None => f.write_str(url),
                }
            }
        }
    }
}

pub(crate) fn parse_http_url(url: &str) -> anyhow::Result<Uri> {
    let invalid = || format!("invalid address {}", PartnerAddress::Url(url.to_owned()));
    let uri: Uri = url.parse().with_context(invalid)?;
    let authority = uri.authority().filter(|authority| !authority.host().is_empty()).with_context(invalid)?;
    ensure!(
        !authority.as_str().contains('@'),
        "put credentials in `remote_user` and `remote_password`, not in the address"
    );
    ensure!(authority.port().is_some() || authority.as_str() == authority.host(), invalid());
    Ok(uri)
}
