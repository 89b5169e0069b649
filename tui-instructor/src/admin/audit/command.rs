//! Runs the `audit` subcommands.

use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::json;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Error, Query as _, Result, Session, output};
use lectern_frontend::text::table::{cut, keep, spare};
use lectern_frontend::text::{self as text, format};
use lectern_proto::v1;
use serde_json::json;

use super::args::{AuditCommand, AuditFilterArgs};
use super::{Accesses, AuditTrail, NO_ACCESSES};
use crate::ui::table_file::{Export, escape_cell};
use crate::ui::{dates, table_file};

pub async fn run(command: AuditCommand, session: &Session) -> Result<()> {
    match command {
        AuditCommand::List { course, filter, limit } => {
            show(&fetch_entries(course, &filter, limit, session).await?, session)
        }
        AuditCommand::Export { course, filter, output: path, force } => {
            let destination = table_file::destination(path.as_deref(), force)?;
            let entries = fetch_entries(course, &filter, usize::MAX, session).await?;
            let Some((destination, path)) = destination.zip(path) else {
                if session.is_json() {
                    return show(&entries, session);
                }
                output::bytes(&to_csv(&entries)?);
                return Ok(());
            };
            destination.write(&Export::Audit.encode(&to_csv(&entries)?, &path)?, force.force)?;
            let value = json!({"path": path.display().to_string(), "count": entries.len()});
            session.show(value, || {
                format!("Exported {} to {}.", text::count(entries.len(), "entry", "entries"), path.display())
            })
        }
        AuditCommand::Accesses { course, student, by, limit, section } => {
            list_accesses(&course, &student, &by, limit, &section, session).await
        }
    }
}

async fn fetch_entries(
    course: Option<CourseArg>,
    filter: &AuditFilterArgs,
    limit: usize,
    session: &Session,
) -> Result<Vec<v1::AuditEntry>> {
    let course = course.map_or_default(|course| course.to_string());
    let since_ms = filter.since.as_deref().map(|typed| dates::parse_past(typed, true)).transpose()?;
    let until_ms = filter.until.as_deref().map(|typed| dates::parse_past(typed, false)).transpose()?;
    let filter = v1::ListAuditRequest {
        course,
        actor: filter.by.clone(),
        action: filter.action.clone(),
        contains: filter.contains.clone(),
        since_ms,
        until_ms,
        ..Default::default()
    };
    AuditTrail { filter, limit }.run(session).await
}

fn show(entries: &[v1::AuditEntry], session: &Session) -> Result<()> {
    let value = json::list("entries", entries.iter().map(json::audit).collect());
    session.show(value, || {
        let rows = entries.iter().map(|entry| {
            let actor = entry.actor.as_ref().map_or_default(|actor| actor.username.clone());
            let change = format!("{} → {}", entry.before, entry.after);
            vec![
                text::time(entry.at_ms),
                actor,
                entry.action.clone(),
                entry.subject.clone(),
                change,
                entry.reason.clone(),
            ]
        });
        text::table(&["when", "who", "what", "of", "change", "why"], rows, "No entries match.")
    })
}

fn to_csv(entries: &[v1::AuditEntry]) -> Result<Vec<u8>> {
    let write_csv = || -> std::io::Result<Vec<u8>> {
        let mut csv = csv::Writer::from_writer(Vec::new());
        csv.write_record(["at", "actor", "action", "subject", "before", "after", "reason", "index"])?;
        for entry in entries {
            let actor = entry.actor.clone().unwrap_or_default().username;
            let texts = [&actor, &entry.action, &entry.subject, &entry.before, &entry.after, &entry.reason];
            let cells = [format::rfc3339(entry.at_ms)].into_iter().chain(texts.map(|text| escape_cell(text)));
            csv.write_record(cells.chain([entry.index.to_string()]))?;
        }
        csv.into_inner().map_err(csv::IntoInnerError::into_error)
    };
    write_csv().map_err(|error| Error::io("the audit log", error))
}

async fn list_accesses(
    course: &CourseArg,
    student: &str,
    by: &str,
    limit: usize,
    section: &SectionArg,
    session: &Session,
) -> Result<()> {
    let fetched = if section.section.is_some() { usize::MAX } else { limit };
    let filter = v1::ListAccessesRequest {
        course: course.to_string(),
        student: student.into(),
        reader: by.into(),
        ..Default::default()
    };
    let accesses = Accesses { filter, limit: fetched }.run(session).await?;
    let mut accesses = section.filter(&course.to_string(), accesses, session).await?;
    accesses.truncate(limit);
    let to_json = |it: &v1::Access| {
        json!({
            "reader": json::person(it.reader.as_ref()), "student": json::person(it.student.as_ref()),
            "assignment": it.assignment_slug, "first_at": json::time(Some(it.first_at_ms)),
            "last_at": json::time(Some(it.last_at_ms)),
        })
    };
    session.show(json::list("accesses", accesses.iter().map(to_json).collect()), || {
        let name = |person: &Option<v1::PersonRef>| person.clone().unwrap_or_default().username;
        let rows = accesses.iter().map(|it| {
            vec![text::time(it.first_at_ms), name(&it.reader), name(&it.student), it.assignment_slug.clone()]
        });
        let columns = [keep("when"), keep("who"), cut("read the work of"), spare("at")];
        text::table(&columns, rows, NO_ACCESSES)
    })
}
