//! The `mail` subcommands, which show and change the kinds of email that the user receives.

use clap::{Subcommand, ValueEnum};
use lectern_proto::v1::{self, MailKind, MailSettings};
use serde_json::{Value, json};

use crate::features::json;
use crate::session::{Result, Session};

/// Subcommands for mail settings.
#[derive(Subcommand, Debug)]
pub enum MailCommand {
    /// Show which emails you get, and your address.
    Show,
    /// Turn email on.
    On {
        /// The kind of email; by default all kinds.
        kind: Option<MailKindArg>,
    },
    /// Turn email off.
    Off {
        /// The kind of email; by default all kinds.
        kind: Option<MailKindArg>,
    },
}

/// A kind of mail.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum MailKindArg {
    /// Your question was answered.
    Answer,
    /// A grade is available or has changed.
    Grade,
    /// Work that you haven't submitted is due within a day.
    Due,
    /// There is a new announcement.
    Announcement,
    /// An assignment's dates have changed.
    Dates,
    /// Your request was decided.
    Decision,
    /// For staff: a question is waiting.
    Question,
    /// For staff: a request is waiting.
    Request,
}

impl From<MailKindArg> for MailKind {
    fn from(kind: MailKindArg) -> Self {
        match kind {
            MailKindArg::Answer => Self::Answer,
            MailKindArg::Grade => Self::Grade,
            MailKindArg::Due => Self::Due,
            MailKindArg::Announcement => Self::Announcement,
            MailKindArg::Dates => Self::Dates,
            MailKindArg::Decision => Self::Decision,
            MailKindArg::Question => Self::Question,
            MailKindArg::Request => Self::Request,
        }
    }
}

/// Returns each kind of email with its name and description, as in the help.
fn kinds() -> impl Iterator<Item = (MailKind, String, String)> {
    MailKindArg::value_variants().iter().filter_map(|kind| {
        let value = kind.to_possible_value()?;
        Some((MailKind::from(*kind), value.get_name().to_owned(), value.get_help()?.to_string()))
    })
}

/// Runs a `mail` subcommand.
pub async fn run(command: MailCommand, session: &Session) -> Result<()> {
    let settings = match command {
        MailCommand::Show => session.call(v1::GetMailSettingsRequest {}).await?.settings,
        MailCommand::On { kind } => set(kind, false, session).await?,
        MailCommand::Off { kind } => set(kind, true, session).await?,
    };
    let settings = settings.unwrap_or_default();
    session.show(to_json(&settings), || format_settings(&settings))
}

async fn set(kind: Option<MailKindArg>, off: bool, session: &Session) -> Result<Option<MailSettings>> {
    let kinds = kind.into_iter().map(|kind| MailKind::from(kind).into()).collect();
    Ok(session.call(v1::SetMailSettingsRequest { kinds, off }).await?.settings)
}

fn is_on(settings: &MailSettings, kind: MailKind) -> bool {
    settings.off().all(|off| off != kind)
}

fn to_json(settings: &MailSettings) -> Value {
    let kinds: serde_json::Map<String, Value> =
        kinds().map(|(kind, name, _)| (name, is_on(settings, kind).into())).collect();
    json!({
        "address": json::string_or_null(&settings.address), "kinds": kinds, "sending": settings.sending,
        "refusal": json::string_or_null(&settings.refusal),
    })
}

fn format_settings(settings: &MailSettings) -> String {
    let mut lines: Vec<String> = kinds()
        .map(|(kind, name, about)| format!("{name:12} {:3}  {about}", if is_on(settings, kind) { "on" } else { "off" }))
        .collect();
    lines.push(match (&*settings.address, &*settings.refusal) {
        _ if !settings.sending => "This server doesn't send email.".into(),
        ("", _) => "Your account has no email address. An administrator can add it.".into(),
        (address, "") => format!("Email goes to {address}."),
        (address, refusal) => {
            format!(
                "The mail server refuses {address}: {refusal}. An administrator can correct your address. To try it \
                 again: mail on"
            )
        }
    });
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shows_address_and_which_kinds_of_email_are_disabled() {
        let off = vec![MailKind::Grade.into()];
        let mut settings =
            MailSettings { address: "ada@example.org".into(), off, sending: true, refusal: String::new() };
        let output = format_settings(&settings);
        assert!(output.contains("answer       on ") && output.contains("grade        off"), "{output}");
        assert!(output.ends_with("Email goes to ada@example.org."), "{output}");
        assert_eq!(to_json(&settings)["kinds"]["grade"], false);
        settings.sending = false;
        assert!(format_settings(&settings).ends_with("doesn't send email."));
    }
}
