//! The `mail` subcommands, which show and change the kinds of email that the user receives.

use lectern_cli::{Result, Session, json};
use lectern_proto::v1::{self, MailKind, MailSettings};
use serde_json::{Value, json};

use crate::cli::{MailCommand, MailKindArg};

/// Each kind of email, with its description.
const KINDS: [(MailKind, &str); 3] = [
    (MailKind::Answer, "your question was answered"),
    (MailKind::Grade, "a grade is available"),
    (MailKind::Due, "something is due within a day, and you have submitted nothing"),
];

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

fn name(kind: MailKind) -> String {
    json::enum_name(kind.as_str_name(), "MAIL_KIND")
}

fn is_on(settings: &MailSettings, kind: MailKind) -> bool {
    settings.off().all(|off| off != kind)
}

fn to_json(settings: &MailSettings) -> Value {
    let kinds: serde_json::Map<String, Value> =
        KINDS.iter().map(|(kind, _)| (name(*kind), is_on(settings, *kind).into())).collect();
    let or_null = |text: &str| if text.is_empty() { Value::Null } else { text.into() };
    json!({"address": or_null(&settings.address), "kinds": kinds, "sending": settings.sending, "refusal": or_null(&settings.refusal)})
}

fn format_settings(settings: &MailSettings) -> String {
    let mut lines: Vec<String> = KINDS
        .iter()
        .map(|(kind, about)| {
            format!("{:7} {:3}  {about}", name(*kind), if is_on(settings, *kind) { "on" } else { "off" })
        })
        .collect();
    lines.push(match (&*settings.address, &*settings.refusal) {
        _ if !settings.sending => "This server sends no mail.".into(),
        ("", _) => "Your account has no mail address. An administrator can add it.".into(),
        (address, "") => format!("Mail goes to {address}."),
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
        assert!(output.contains("answer  on ") && output.contains("grade   off"), "{output}");
        assert!(output.ends_with("Mail goes to ada@example.org."), "{output}");
        assert_eq!(to_json(&settings)["kinds"]["grade"], false);
        settings.sending = false;
        assert!(format_settings(&settings).ends_with("sends no mail."));
    }
}
