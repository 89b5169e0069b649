//! The `[sign_in]` section of `server.toml`.

mod ldap;
mod oidc;

use std::path::PathBuf;

use lectern_tls::is_loopback;
use serde::{Deserialize, Deserializer};
use url::Url;

pub(crate) use ldap::USERNAME_PLACEHOLDER;
pub use ldap::{Attributes, LdapSettings};
pub(crate) use oidc::GOOGLE;
pub use oidc::{ClaimNames, OidcSettings};

/// The maximum configurable provider timeout. A node that forwards a call only waits 20 seconds for the response.
const MAX_TIMEOUT_SECONDS: u64 = 15;

/// The identity providers that users can sign in with. If none is configured, users can only use passwords managed by
/// the cluster.
#[derive(Clone, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct SignInSettings {
    /// An LDAP directory, for signing in with a password.
    pub ldap: Option<LdapSettings>,
    /// An OpenID Connect provider, for signing in with a browser.
    pub oidc: Option<OidcSettings>,
}

impl SignInSettings {
    /// Rejects settings that would make sign-in impossible or insecure.
    pub fn check(&self) -> Result<(), SettingsError> {
        self.ldap.as_ref().map_or(Ok(()), LdapSettings::check)?;
        self.oidc.as_ref().map_or(Ok(()), OidcSettings::check)
    }

    /// Returns every configured file path with the key of its setting.
    pub fn files(&mut self) -> impl Iterator<Item = (&'static str, &mut PathBuf)> {
        let ldap = self.ldap.iter_mut().flat_map(|ldap| {
            [("sign_in.ldap.ca", &mut ldap.ca), ("sign_in.ldap.service_password_file", &mut ldap.service_password_file)]
        });
        let oidc = self.oidc.iter_mut().flat_map(|oidc| {
            [("sign_in.oidc.ca", &mut oidc.ca), ("sign_in.oidc.client_secret_file", &mut oidc.client_secret_file)]
        });
        ldap.chain(oidc).filter_map(|(key, path)| Some((key, path.as_mut()?)))
    }
}

/// What to do when a provider authenticates a user who has no Lectern account.
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum UnknownPeople {
    /// Reject the sign-in.
    #[default]
    Refuse,
    /// Create an account with no courses.
    Create,
}

/// An invalid setting.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{key}: {problem}")]
pub struct SettingsError {
    /// The setting's key, such as `sign_in.ldap.url`.
    pub key: &'static str,
    /// A message that explains the mistake and how to fix it.
    pub problem: String,
}

fn invalid_setting(key: &'static str, problem: impl Into<String>) -> SettingsError {
    SettingsError { key, problem: problem.into() }
}

/// Reads a setting that is either a string or a list of strings. Empty strings are dropped.
fn one_or_many<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged, expecting = "expected a string or a list of strings")]
    enum Setting {
        One(String),
        Many(Vec<String>),
    }
    let mut values = match Setting::deserialize(deserializer)? {
        Setting::One(value) => vec![value],
        Setting::Many(values) => values,
    };
    values.retain(|value| !value.is_empty());
    Ok(values)
}

fn timeout_seconds() -> u64 {
    5
}

fn check_timeout(key: &'static str, seconds: u64) -> Result<(), SettingsError> {
    if (1..=MAX_TIMEOUT_SECONDS).contains(&seconds) {
        return Ok(());
    }
    Err(invalid_setting(key, format!("it must be from 1 to {MAX_TIMEOUT_SECONDS}")))
}

/// Returns true if it is safe to send secrets to the URL: it uses HTTPS, or HTTP on a loopback address.
pub(crate) fn is_secure(url: &Url) -> bool {
    url.scheme() == "https" || (url.scheme() == "http" && is_loopback(url))
}
