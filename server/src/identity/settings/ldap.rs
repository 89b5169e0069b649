//! The `[sign_in.ldap]` section of `server.toml`.

use std::path::PathBuf;
use std::time::Duration;

use serde::Deserialize;
use url::Url;

use super::{SettingsError, UnknownPeople, check_timeout, invalid_setting, is_loopback, one_or_many, timeout_seconds};

/// The placeholder in `bind_dn` and `filter` that is replaced with the typed username.
pub(crate) const USERNAME_PLACEHOLDER: &str = "{username}";

/// The settings for an LDAP directory. See `docs/operating/sign-in.md` for details of each key.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct LdapSettings {
    /// `ldaps://HOST` or `ldap://HOST`, with an optional port. Several servers are tried in order.
    #[serde(deserialize_with = "one_or_many")]
    pub url: Vec<String>,
    /// Whether to upgrade an `ldap://` connection to TLS before sending any credentials.
    #[serde(default)]
    pub start_tls: bool,
    /// A PEM file with the CA that signed the directory's certificate. Defaults to the system's CAs.
    pub ca: Option<PathBuf>,
    /// The template for a user's bind name, such as `uid={username},ou=people,dc=example,dc=edu`. If empty, the bind
    /// name is found by a search.
    #[serde(default)]
    pub bind_dn: String,
    /// The DN of the service account that searches for users. If empty, searches are anonymous.
    #[serde(default)]
    pub service_dn: String,
    /// The file that holds the service account's password.
    pub service_password_file: Option<PathBuf>,
    /// The DN under which to search for users.
    #[serde(default)]
    pub search_base: String,
    /// The search filter that finds a user, such as `(uid={username})`.
    #[serde(default)]
    pub filter: String,
    /// The attributes to read the user's identity from.
    #[serde(default)]
    pub attributes: Attributes,
    /// Groups whose members may create courses. Each is a DN or a value of the `attributes.groups` attribute.
    #[serde(default)]
    pub course_creators: Vec<String>,
    /// What to do with users who have no Lectern account.
    #[serde(default)]
    pub unknown_people: UnknownPeople,
    /// How long to wait for the directory to respond.
    #[serde(default = "timeout_seconds")]
    pub timeout_seconds: u64,
    /// The maximum number of wrong passwords that Lectern sends to the directory for one user within
    /// `wrong_password_minutes`.
    #[serde(default = "wrong_passwords")]
    pub wrong_passwords: u32,
    /// The time window for the `wrong_passwords` limit.
    #[serde(default = "wrong_password_minutes")]
    pub wrong_password_minutes: u32,
}

fn wrong_passwords() -> u32 {
    4
}

fn wrong_password_minutes() -> u32 {
    15
}

/// The attribute names for [`LdapSettings::attributes`]. An attribute with an empty name isn't requested.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct Attributes {
    /// The attribute with a permanent identifier that is never reassigned to another user.
    pub subject: String,
    /// The attribute with the user's id in the registrar's files. There is no default, because an employee's number
    /// could match a student's id.
    pub sis_id: String,
    /// The attribute with the username.
    pub username: String,
    /// The attribute with the full name.
    pub name: String,
    /// The attribute with the e-mail address.
    pub email: String,
    /// The attribute that lists the user's groups.
    pub groups: String,
}

impl Default for Attributes {
    fn default() -> Self {
        let [subject, sis_id, username, name, email, groups] =
            ["entryUUID", "", "uid", "cn", "mail", "memberOf"].map(str::to_owned);
        Self { subject, sis_id, username, name, email, groups }
    }
}

impl LdapSettings {
    /// Rejects settings that contradict each other or would send passwords unencrypted.
    pub fn check(&self) -> Result<(), SettingsError> {
        if self.url.is_empty() {
            return Err(invalid_setting("sign_in.ldap.url", "it is empty; write one such as ldaps://ldap.example.edu"));
        }
        self.url.iter().try_for_each(|address| self.check_url(address))?;
        self.check_search()?;
        if self.attributes.subject.is_empty() {
            return Err(invalid_setting(
                "sign_in.ldap.attributes.subject",
                "it is empty; accounts belong to people by it",
            ));
        }
        check_timeout("sign_in.ldap.timeout_seconds", self.timeout_seconds)?;
        if self.wrong_passwords < 2 || self.wrong_password_minutes == 0 {
            let problem = "allow at least 2 within at least a minute, because people mistype their own password, too";
            return Err(invalid_setting("sign_in.ldap.wrong_passwords", problem));
        }
        Ok(())
    }

    fn check_url(&self, address: &str) -> Result<(), SettingsError> {
        let example = "such as ldaps://ldap.example.edu";
        let url = Url::parse(address).ok().filter(|url| url.host_str().is_some_and(|host| !host.is_empty()));
        let url =
            url.ok_or_else(|| invalid_setting("sign_in.ldap.url", format!("`{address}` is not an address {example}")))?;
        match url.scheme() {
            "ldaps" if self.start_tls => {
                return Err(invalid_setting("sign_in.ldap.start_tls", "ldaps:// has TLS from the start"));
            }
            "ldaps" => {}
            "ldap" if self.start_tls || is_loopback(&url) => {}
            "ldap" => {
                let problem = "passwords would be sent unencrypted; write ldaps://, or add start_tls = true";
                return Err(invalid_setting("sign_in.ldap.url", problem));
            }
            _ => {
                return Err(invalid_setting("sign_in.ldap.url", format!("`{address}` is not an address {example}")));
            }
        }
        Ok(())
    }

    /// Checks the settings for finding users. They must specify either a `bind_dn` template or a search.
    fn check_search(&self) -> Result<(), SettingsError> {
        if self.bind_dn.is_empty() {
            if self.search_base.is_empty() {
                let problem = "name the DN under which people are searched for, or give bind_dn";
                return Err(invalid_setting("sign_in.ldap.search_base", problem));
            }
        } else if !self.bind_dn.contains(USERNAME_PLACEHOLDER) {
            return Err(invalid_setting("sign_in.ldap.bind_dn", format!("it must contain {USERNAME_PLACEHOLDER}")));
        } else if !self.service_dn.is_empty() {
            let problem = "give either bind_dn or a service account that searches, not both";
            return Err(invalid_setting("sign_in.ldap.service_dn", problem));
        }
        if !self.bind_dn.contains('=') && self.search_base.is_empty() {
            let problem = "bind_dn is not a DN; say where the person's entry is searched for";
            return Err(invalid_setting("sign_in.ldap.search_base", problem));
        }
        if !self.search_base.is_empty() && !self.filter.contains(USERNAME_PLACEHOLDER) {
            let problem = format!("it must contain {USERNAME_PLACEHOLDER}, such as (uid={USERNAME_PLACEHOLDER})");
            return Err(invalid_setting("sign_in.ldap.filter", problem));
        }
        if self.service_dn.is_empty() != self.service_password_file.is_none() {
            let problem = "the service account needs both: service_dn, and a file with its password";
            return Err(invalid_setting("sign_in.ldap.service_password_file", problem));
        }
        Ok(())
    }

    pub(crate) fn timeout(&self) -> Duration {
        Duration::from_secs(self.timeout_seconds)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_and_check(text: &str) -> Result<LdapSettings, String> {
        let settings: LdapSettings = toml::from_str(text).map_err(|error| error.to_string())?;
        settings.check().map(|()| settings).map_err(|error| error.to_string())
    }

    #[test]
    fn accepts_bind_template_or_search() {
        let pattern = parse_and_check("url = 'ldaps://ldap.uni.example'\nbind_dn = 'uid={username},dc=uni'").unwrap();
        assert_eq!((pattern.attributes, pattern.unknown_people), (Attributes::default(), UnknownPeople::Refuse));
        parse_and_check("url = 'ldap://[::1]:389'\nsearch_base = 'dc=uni'\nfilter = '(uid={username})'").unwrap();
        let service = "url = 'ldap://ldap.uni.example'\nstart_tls = true\nservice_dn = 'cn=lectern'\n\
                       service_password_file = 'ldap.password'\nsearch_base = 'dc=uni'\nfilter = '(uid={username})'";
        parse_and_check(service).unwrap();
    }

    #[test]
    fn rejects_invalid_or_insecure_settings() {
        const PATTERN: &str = "bind_dn = 'uid={username},dc=uni'";
        const SEARCH: &str = "search_base = 'dc=uni'\nfilter = '(uid={username})'";
        let local = "url = 'ldaps://localhost'";
        for (text, key) in [
            (format!("url = 'ldap://ldap.uni.example'\n{PATTERN}"), "ldap.url: passwords would be sent unencrypted"),
            (format!("url = 'https://ldap.uni.example'\n{PATTERN}"), "ldap.url"),
            (format!("url = 'ldap.uni.example'\n{PATTERN}"), "ldap.url"),
            (format!("url = ['ldaps://a.example', 'ldap://b.example']\n{PATTERN}"), "unencrypted"),
            (format!("url = []\n{PATTERN}"), "ldap.url"),
            (format!("url = 'ldaps://'\n{PATTERN}"), "ldap.url"),
            (format!("{local}\nstart_tls = true\n{PATTERN}"), "ldap.start_tls"),
            (local.into(), "ldap.search_base"),
            (format!("{local}\nbind_dn = 'uid=ada,dc=uni'"), "ldap.bind_dn"),
            (format!("{local}\nsearch_base = 'dc=uni'\nfilter = '(uid=ada)'"), "ldap.filter"),
            (format!("{local}\n{SEARCH}\nservice_dn = 'cn=lectern'"), "ldap.service_password_file"),
            (format!("{local}\n{PATTERN}\nservice_dn = 'cn=x'\nservice_password_file = 'p'"), "ldap.service_dn"),
            (format!("{local}\n{PATTERN}\ntimeout_seconds = 0"), "ldap.timeout_seconds"),
            (format!("{local}\n{PATTERN}\ntimeout_seconds = 60"), "ldap.timeout_seconds"),
            (format!("{local}\n{PATTERN}\nwrong_passwords = 1"), "ldap.wrong_passwords"),
            (format!("{local}\n{PATTERN}\n[attributes]\nsubject = ''"), "ldap.attributes.subject"),
            (format!("{local}\n{PATTERN}\nunknown_people = 'ask'"), "unknown variant"),
            (format!("{local}\n{PATTERN}\nfitler = ''"), "fitler"),
        ] {
            let problem = parse_and_check(&text).expect_err(&text);
            assert!(problem.contains(key), "{text}: {problem}");
        }
    }
}
