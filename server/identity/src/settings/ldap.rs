//! `[sign_in.ldap]` in `server.toml`.

use std::path::PathBuf;
use std::time::Duration;

use serde::Deserialize;
use url::Url;

use super::{SettingsError, UnknownPeople, check_timeout, is_loopback, timeout_seconds, wrong};

/// The placeholder for the typed username in settings.
pub(crate) const USERNAME: &str = "{username}";

/// `[sign_in.ldap]`. `docs/sign-in.md` describes each key.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct LdapSettings {
    /// `ldaps://HOST` or `ldap://HOST`, with a port if it is not the usual one.
    pub url: String,
    /// Whether a connection to `ldap://` changes to TLS before anything is said.
    #[serde(default)]
    pub start_tls: bool,
    /// The authority that signed the directory's certificate, PEM; those of the system if absent.
    pub ca: Option<PathBuf>,
    /// The name with which people bind, such as `uid={username},ou=people,dc=example,dc=edu`; empty if it is searched
    /// for.
    #[serde(default)]
    pub bind_dn: String,
    /// The account that searches for people; empty for an anonymous search.
    #[serde(default)]
    pub service_dn: String,
    /// The file with its password.
    pub service_password_file: Option<PathBuf>,
    /// The entry below which people are searched for.
    #[serde(default)]
    pub search_base: String,
    /// The filter that finds a person.
    #[serde(default)]
    pub filter: String,
    /// The attributes that say who somebody is.
    #[serde(default)]
    pub attributes: Attributes,
    /// Groups whose members may create courses: DNs, or values of the attribute `groups`.
    #[serde(default)]
    pub course_creators: Vec<String>,
    /// The treatment of people without an account.
    #[serde(default)]
    pub unknown_people: UnknownPeople,
    /// The longest time for an answer.
    #[serde(default = "timeout_seconds")]
    pub timeout_seconds: u64,
    /// Wrong passwords for one person that are passed on to the directory …
    #[serde(default = "wrong_passwords")]
    pub wrong_passwords: u32,
    /// … within this time.
    #[serde(default = "wrong_password_minutes")]
    pub wrong_password_minutes: u32,
}

fn wrong_passwords() -> u32 {
    4
}

fn wrong_password_minutes() -> u32 {
    15
}

/// See [`LdapSettings::attributes`]. An empty one is not asked for.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields, default)]
pub struct Attributes {
    /// A name that never changes and is never given to somebody else.
    pub subject: String,
    /// The id in the registrar's files. It has no default: an employee's number may be some student's id.
    pub sis_id: String,
    /// The username.
    pub username: String,
    /// The name.
    pub name: String,
    /// The e-mail address.
    pub email: String,
    /// The groups.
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
    /// Refuses settings that contradict each other, or that would send passwords in the clear.
    pub fn check(&self) -> Result<(), SettingsError> {
        let example = "such as ldaps://ldap.example.edu";
        let url = Url::parse(&self.url).ok().filter(|url| url.host_str().is_some_and(|host| !host.is_empty()));
        let url =
            url.ok_or_else(|| wrong("sign_in.ldap.url", format!("`{}` is not an address {example}", self.url)))?;
        match url.scheme() {
            "ldaps" if self.start_tls => {
                return Err(wrong("sign_in.ldap.start_tls", "ldaps:// has TLS from the start"));
            }
            "ldaps" => {}
            "ldap" if self.start_tls || is_loopback(&url) => {}
            "ldap" => {
                let problem = "passwords would travel in the clear; write ldaps://, or add start_tls = true";
                return Err(wrong("sign_in.ldap.url", problem));
            }
            _ => return Err(wrong("sign_in.ldap.url", format!("`{}` is not an address {example}", self.url))),
        }
        self.check_search()?;
        if self.attributes.subject.is_empty() {
            return Err(wrong("sign_in.ldap.attributes.subject", "it is empty; accounts belong to people by it"));
        }
        check_timeout("sign_in.ldap.timeout_seconds", self.timeout_seconds)?;
        if self.wrong_passwords < 2 || self.wrong_password_minutes == 0 {
            let problem = "2 are the fewest, within at least a minute: people mistype their own password, too";
            return Err(wrong("sign_in.ldap.wrong_passwords", problem));
        }
        Ok(())
    }

    /// People are found in one of two ways: by the name they bind with, or by a search.
    fn check_search(&self) -> Result<(), SettingsError> {
        if self.bind_dn.is_empty() {
            if self.search_base.is_empty() {
                let problem = "name the DN under which people are searched for, or give bind_dn";
                return Err(wrong("sign_in.ldap.search_base", problem));
            }
        } else if !self.bind_dn.contains(USERNAME) {
            return Err(wrong("sign_in.ldap.bind_dn", format!("it must contain {USERNAME}")));
        } else if !self.service_dn.is_empty() {
            let problem = "give either bind_dn or a service account that searches, not both";
            return Err(wrong("sign_in.ldap.service_dn", problem));
        }
        if !self.bind_dn.contains('=') && self.search_base.is_empty() {
            let problem = "bind_dn is not a DN; say where the person's entry is searched for";
            return Err(wrong("sign_in.ldap.search_base", problem));
        }
        if !self.search_base.is_empty() && !self.filter.contains(USERNAME) {
            let problem = format!("it must contain {USERNAME}, such as (uid={USERNAME})");
            return Err(wrong("sign_in.ldap.filter", problem));
        }
        if self.service_dn.is_empty() != self.service_password_file.is_none() {
            let problem = "the service account needs both: service_dn, and a file with its password";
            return Err(wrong("sign_in.ldap.service_password_file", problem));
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

    fn checked(text: &str) -> Result<LdapSettings, String> {
        let settings: LdapSettings = toml::from_str(text).map_err(|error| error.to_string())?;
        settings.check().map(|()| settings).map_err(|error| error.to_string())
    }

    #[test]
    fn a_pattern_or_a_search_is_enough() {
        let pattern = checked("url = 'ldaps://ldap.uni.example'\nbind_dn = 'uid={username},dc=uni'").unwrap();
        assert_eq!((pattern.attributes, pattern.unknown_people), (Attributes::default(), UnknownPeople::Refuse));
        checked("url = 'ldap://[::1]:389'\nsearch_base = 'dc=uni'\nfilter = '(uid={username})'").unwrap();
        let service = "url = 'ldap://ldap.uni.example'\nstart_tls = true\nservice_dn = 'cn=lectern'\n\
                       service_password_file = 'ldap.password'\nsearch_base = 'dc=uni'\nfilter = '(uid={username})'";
        checked(service).unwrap();
    }

    #[test]
    fn settings_that_would_let_nobody_in_or_show_passwords_are_refused() {
        const PATTERN: &str = "bind_dn = 'uid={username},dc=uni'";
        const SEARCH: &str = "search_base = 'dc=uni'\nfilter = '(uid={username})'";
        let local = "url = 'ldaps://localhost'";
        for (text, key) in [
            (format!("url = 'ldap://ldap.uni.example'\n{PATTERN}"), "ldap.url: passwords would travel in the clear"),
            (format!("url = 'https://ldap.uni.example'\n{PATTERN}"), "ldap.url"),
            (format!("url = 'ldap.uni.example'\n{PATTERN}"), "ldap.url"),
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
            let problem = checked(&text).expect_err(&text);
            assert!(problem.contains(key), "{text}: {problem}");
        }
    }
}
