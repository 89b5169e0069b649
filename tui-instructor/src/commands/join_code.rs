//! The `join-code` subcommands. Students use a join code to enrol themselves in a course.

use lectern_cli::args::CourseArg;
use lectern_cli::shared::revoked_note;
use lectern_cli::table::{cut, keep, spare};
use lectern_cli::{Result, Session, format, json, pages, text, zone};
use lectern_client::{CreatedSecret, ListedSecret};
use lectern_proto::v1;
use serde_json::{Value, json};

use super::dates;
use crate::cli::JoinCodeCommand;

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
            let requested = request.clone();
            let list = async || {
                let listed = codes(&course, session).await?.into_iter();
                let matching =
                    listed.filter(|it| it.works && (&it.label, it.max_uses) == (&requested.label, requested.max_uses));
                let to_listed_secret = |it: v1::JoinCode| ListedSecret {
                    id: it.number.to_string(),
                    created_at_ms: it.created_at_ms,
                    is_used: it.uses > 0,
                };
                Ok(matching.map(to_listed_secret).collect())
            };
            let revoke = async |number: &str| {
                let request = v1::RevokeJoinCodeRequest {
                    course: course.to_string(),
                    number: number.parse().unwrap_or_default(),
                };
                session.call(request).await.map(drop)
            };
            let CreatedSecret { response: created, revoked } = session.make_secret(request, list, revoke).await?;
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
            let codes = codes(&course, session).await?;
            session.show(json::list("join_codes", codes.iter().map(to_json).collect()), || table(&codes))
        }
        JoinCodeCommand::Revoke { course, number } => {
            let request = v1::RevokeJoinCodeRequest { course: course.to_string(), number };
            let code = session.call(request).await?.join_code.unwrap_or_default();
            session.show(to_json(&code), || format!("Join code {number} of {course} no longer works."))
        }
    }
}

async fn codes(course: &CourseArg, session: &Session) -> Result<Vec<v1::JoinCode>> {
    pages::all(session, |page_token| v1::ListJoinCodesRequest {
        course: course.to_string(),
        page_token,
        ..Default::default()
    })
    .await
}

fn table(codes: &[v1::JoinCode]) -> String {
    let rows = codes.iter().map(|code| {
        vec![
            code.number.to_string(),
            code.label.clone(),
            code.section.clone(),
            uses(code),
            if code.works { "works".into() } else { "over".into() },
            text::time(code.expires_at_ms),
        ]
    });
    let columns = [keep("#"), cut("for"), spare("section"), keep("joined"), keep("state"), spare("until")];
    text::table(&columns, rows, "No join codes yet.")
}

/// Formats how often a code has been used, with its limit if it has one, such as `3 of 40`.
pub fn uses(code: &v1::JoinCode) -> String {
    match code.max_uses {
        0 => code.uses.to_string(),
        max => format!("{} of {max}", code.uses),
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
