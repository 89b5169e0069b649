//! `[mail]` in server.toml.

use std::net::IpAddr;
use std::path::PathBuf;

use lettre::message::Mailbox;
use serde::Deserialize;

/// The longest time for which mail is held back: a day.
const LONGEST_DELAY: u64 = 24 * 60 * 60;
/// Bytes of the lines below each mail.
const SIGNATURE_BYTES: usize = 1_000;

/// How mail is sent. The same on every node, since each may lead.
#[derive(Clone, Debug, Deserialize, PartialEq, Eq)]
#[serde(deny_unknown_fields)]
pub struct MailSettings {
    /// The mail server's name.
    pub server: String,
    /// Its port; absent: the usual one.
    pub port: Option<u16>,
    /// How the connection is protected.
    #[serde(default)]
    pub security: MailSecurity,
    /// The user as whom to sign in; absent: nobody.
    pub user: Option<String>,
    /// The file with the user's password.
    pub password_file: Option<PathBuf>,
    /// The sender, such as `Lectern <lectern@example.org>`.
    pub sender: String,
    /// Lines below each mail, such as whom to ask. Links are refused: nobody is to learn to click on them.
    #[serde(default)]
    pub signature: String,
    /// Seconds in which a mistake can be corrected before anybody is told.
    #[serde(default = "usual_delay")]
    pub delay_seconds: u64,
}

/// See [`MailSettings::security`].
#[derive(Clone, Copy, Debug, Default, Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
pub enum MailSecurity {
    /// TLS after a first greeting, port 587.
    #[default]
    Starttls,
    /// TLS from the beginning, port 465.
    Tls,
    /// None: for a mail server on this machine, port 25.
    None,
}

fn usual_delay() -> u64 {
    300
}

impl MailSettings {
    /// Returns the key that is wrong, and why.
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
                self.user.is_some() != self.password_file.is_some(),
                "give user and password_file, or neither",
            ),
            ("sender", self.sender().is_none(), "it is not an address such as `Lectern <lectern@example.org>`"),
            ("signature", has_link, "leave links out, so that nobody learns to click on them in mail"),
            ("signature", self.signature.len() > SIGNATURE_BYTES, "it is longer than 1000 bytes"),
            ("delay_seconds", self.delay_seconds > LONGEST_DELAY, "it is longer than a day"),
        ];
        wrong.into_iter().find(|(_, is_wrong, _)| *is_wrong).map(|(key, _, why)| (key, why.to_owned()))
    }

    /// Returns the sender's mailbox.
    pub(super) fn sender(&self) -> Option<Mailbox> {
        self.sender.parse().ok()
    }

    /// Returns the mail server's port.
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

    /// Settings for a server on this machine.
    pub(in crate::mail) fn local() -> MailSettings {
        MailSettings {
            server: "127.0.0.1".into(),
            port: None,
            security: MailSecurity::None,
            user: None,
            password_file: None,
            sender: "Lectern <lectern@example.org>".into(),
            signature: String::new(),
            delay_seconds: 0,
        }
    }

    #[test]
    fn settings_that_could_not_work_or_would_tell_strangers_are_refused() {
        let key = |settings: MailSettings| settings.problem().map(|(key, _)| key);
        assert_eq!(key(local()), None);
        assert_eq!(key(MailSettings { server: "smtp.example.org".into(), ..local() }), Some("security"));
        assert_eq!(key(MailSettings { server: "127.mail.example.org".into(), ..local() }), Some("security"));
        assert_eq!(key(MailSettings { user: Some("lectern".into()), ..local() }), Some("password_file"));
        assert_eq!(key(MailSettings { sender: "Lectern".into(), ..local() }), Some("sender"));
        assert_eq!(key(MailSettings { signature: "See https://example.org".into(), ..local() }), Some("signature"));
        assert_eq!(key(MailSettings { delay_seconds: 100_000, ..local() }), Some("delay_seconds"));
    }
}
