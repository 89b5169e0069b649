//! The `join-code` subcommands.

use lectern_client::CreatedSecret;
use lectern_frontend::features::account::revoked_note;
use lectern_frontend::features::json;
use lectern_frontend::session::{Change as _, Query as _, Result, Session};
use lectern_frontend::text::{self as text, format, zone};
use lectern_proto::v1;
use lectern_tui_kit::widgets::table;
use serde_json::{Value, json};

use super::args::JoinCodeCommand;
use super::columns::columns;
use super::{Create, JoinCodes, revoke};
use crate::ui::dates;

pub async fn run(command: JoinCodeCommand, session: &Session) -> Result<()> {
    match command {
        JoinCodeCommand::Create { course, section, until, uses, label } => {
            let request = v1::CreateJoinCodeRequest {
                course: course.to_string(),
                section,
                label,
                expires_at_ms: dates::parse(&until, &zone::current())?,
                max_uses: uses,
            };
            let CreatedSecret { response: created, revoked } = Create(request).apply(session).await?;
            let info = created.join_code.unwrap_or_default();
            let mut value = to_json(&info);
            value["code"] = created.code.clone().into();
            value["revoked"] = revoked.clone().into();
            session.show(value, || {
                let until = text::time(info.expires_at_ms);
                format!(
                    "{code}\nThis code is shown only once. It expires on {until}. Students join {course} with: \
                     lectern-student course join {code}{lost}",
                    code = created.code,
                    lost = revoked_note(&revoked)
                )
            })
        }
        JoinCodeCommand::List { course } => {
            let codes = JoinCodes::of(&course).run(session).await?;
            session.show(json::list("join_codes", codes.iter().map(to_json).collect()), || {
                table::print(&columns(), &codes, "No join codes yet.")
            })
        }
        JoinCodeCommand::Revoke { course, number } => {
            let code = revoke(&course, number).apply(session).await?.join_code.unwrap_or_default();
            session.show(to_json(&code), || format!("Join code {number} of {course} no longer works."))
        }
    }
}

fn to_json(code: &v1::JoinCode) -> Value {
    json!({
        "number": code.number, "label": code.label, "section": code.section,
        "created_by": json::person(code.created_by.as_ref()), "created_at": format::rfc3339(code.created_at_ms),
        "expires_at": format::rfc3339(code.expires_at_ms), "uses": code.uses, "max_uses": code.max_uses,
        "revoked_at": json::time(code.revoked_at_ms), "works": code.works,
    })
}
