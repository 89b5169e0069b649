//! The `[mail]` section of `server.toml`.

use std::net::IpAddr;
use std::path::PathBuf;

use crate::identity::AccessTokenSettings;
use lettre::Address;
use lettre::message::Mailbox;
use serde::Deserialize;

/// The maximum value of `delay_seconds`: one day.
const MAX_DELAY_SECONDS: u64 = 24 * 60 * 60;
const MAX_SIGNATURE_BYTES: usize = 1_000;

/// Settings for sending email. They should be identical on every node, since any node can become the leader.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct MailSettings {
    /// The mail server's host name.
    pub server: String,
    /// The mail server's port. Defaults to the standard port for the `security` mode.
    pub port: Option<u16>,
    /// How the connection is encrypted.
    #[serde(default)]
    pub security: MailSecurity,
    /// A PEM file with the CA that signed the server's certificate. Defaults to the system's CAs.
    pub ca: Option<PathBuf>,
    /// The SMTP username. If unset, the node does not authenticate.
    pub user: Option<String>,
    /// The file that contains the SMTP password.
    pub password_file: Option<PathBuf>,
    /// The source of access tokens for XOAUTH2, which replace the password.
    pub oauth: Option<AccessTokenSettings>,
    /// The address in the `List-Unsubscribe` header (RFC 2369).
    pub unsubscribe: Option<String>,
    /// The sender, such as `Lectern <lectern@example.org>`.
    pub sender: String,
    /// Text appended to each email, such as a support contact. Links are not allowed, so that users don't get used to
    /// clicking links in email.
    #[serde(default)]
    pub signature: String,
    /// How long to hold back emails, so that mistakes can be corrected before anyone is notified.
    #[serde(default = "usual_delay")]
    pub delay_seconds: u64,
}

/// The encryption mode for the SMTP connection, set in [`MailSettings::security`].
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum MailSecurity {
    /// Upgrades to TLS after the initial greeting. The default port is 587.
    #[default]
    Starttls,
    /// Uses TLS from the start. The default port is 465.
    Tls,
    /// No encryption, only for a mail server on this machine. The default port is 25.
    None,
}

fn usual_delay() -> u64 {
    300
}

impl MailSettings {
    /// Validates the settings. Returns the first invalid key and an explanation, if any.
    pub(crate) fn problem(&self) -> Option<(&'static str, String)> {
        let is_local = self.server == "localhost" || self.server.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        let has_link = ["://", "www."].iter().any(|link| self.signature.to_lowercase().contains(link));
        let wrong = [
            ("server", self.server.is_empty() || self.server.contains(char::is_whitespace), "name the mail server"),
            (
                "security",
                self.security == MailSecurity::None && !is_local,
                "a mail server on another machine needs starttls or tls: mail names people and courses",
            ),
            (
                "password_file",
                self.user.is_some() != (self.password_file.is_some() || self.oauth.is_some()),
                "give user together with password_file or [mail.oauth], or none of them",
            ),
            ("oauth", self.oauth.is_some() && self.password_file.is_some(), "remove password_file, or [mail.oauth]"),
            (
                "unsubscribe",
                self.unsubscribe.as_ref().is_some_and(|address| address.parse::<Address>().is_err()),
                "it is not an address such as help@example.org",
            ),
            ("sender", self.sender().is_none(), "it is not an address such as `Lectern <lectern@example.org>`"),
            ("signature", has_link, "leave links out, so that nobody learns to click on them in mail"),
            ("signature", self.signature.len() > MAX_SIGNATURE_BYTES, "it is longer than 1000 bytes"),
            ("delay_seconds", self.delay_seconds > MAX_DELAY_SECONDS, "it is longer than a day"),
        ];
        wrong.into_iter().find(|(_, is_wrong, _)| *is_wrong).map(|(key, _, why)| (key, why.to_owned()))
    }

    /// Returns every configured file path with the key of its setting.
    pub(crate) fn files(&mut self) -> Vec<(&'static str, &mut PathBuf)> {
        let mut files = vec![("mail.ca", self.ca.as_mut()), ("mail.password_file", self.password_file.as_mut())];
        if let Some(oauth) = &mut self.oauth {
            files.push(("mail.oauth.client_secret_file", Some(&mut oauth.client_secret_file)));
            files.push(("mail.oauth.refresh_token_file", oauth.refresh_token_file.as_mut()));
        }
        files.into_iter().filter_map(|(key, path)| Some((key, path?))).collect()
    }

    /// Parses the sender's mailbox. Returns `None` if it is invalid.
    pub(super) fn sender(&self) -> Option<Mailbox> {
        self.sender.parse().ok()
    }

    pub(super) fn port(&self) -> u16 {
        self.port.unwrap_or(match self.security {
            MailSecurity::Starttls => 587,
            MailSecurity::Tls => 465,
            MailSecurity::None => 25,
        })
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// Returns settings for a mail server on this machine.
    pub(in crate::mail) fn local() -> MailSettings {
        toml::from_str("server = '127.0.0.1'\nsecurity = 'none'\nsender = 'Lectern <lectern@example.org>'").unwrap()
    }

    #[test]
    fn rejects_invalid_or_insecure_settings() {
        let key = |settings: MailSettings| settings.problem().map(|(key, _)| key);
        assert_eq!(key(local()), None);
        assert_eq!(key(MailSettings { server: "smtp.example.org".into(), ..local() }), Some("security"));
        assert_eq!(key(MailSettings { server: "127.mail.example.org".into(), ..local() }), Some("security"));
        assert_eq!(key(MailSettings { user: Some("lectern".into()), ..local() }), Some("password_file"));
        assert_eq!(key(MailSettings { unsubscribe: Some("help".into()), ..local() }), Some("unsubscribe"));
        assert_eq!(key(MailSettings { sender: "Lectern".into(), ..local() }), Some("sender"));
        assert_eq!(key(MailSettings { signature: "See https://example.org".into(), ..local() }), Some("signature"));
        assert_eq!(key(MailSettings { delay_seconds: 100_000, ..local() }), Some("delay_seconds"));
    }
}
