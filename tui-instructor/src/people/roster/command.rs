//! The `roster` subcommands, which manage the people enrolled in a course.

use std::path::Path;

use lectern_cli::courses::section::SectionArg;
use lectern_cli::json;
use lectern_client::BadRow;
use lectern_proto::v1;
use lectern_session::args::{CourseArg, ForceArg};
use lectern_session::{Result, Session, output, pages};
use lectern_sis::Note;
use lectern_text as text;
use serde_json::{Map, Value, json};

use super::latecomers;
use super::registrar::{self, RosterImportOptions, RosterImportPlan};
use crate::admin::accounts::command::show_codes;
use crate::admin::codes::command::{describe_skipped, to_csv};
use crate::app::cli::ReasonArg;
use crate::people::roster::args::RosterCommand;
use crate::rule_change;
use crate::ui::table_file;
use crate::ui::table_file::Export;

pub async fn run(command: RosterCommand, session: &Session) -> Result<()> {
    match command {
        RosterCommand::Import {
            course,
            all: _,
            term,
            enrollments,
            users,
            sections,
            courses,
            all_or_nothing,
            remove_missing,
            consent,
        } => {
            let options = RosterImportOptions {
                course: course.map(|course| course.to_string()).unwrap_or_default(),
                term: term.unwrap_or_default(),
                enrollments,
                extra_files: [users, sections, courses].into_iter().flatten().collect(),
                all_or_nothing,
                remove_missing,
            };
            let Some(RosterImportPlan { response, notes, .. }) = registrar::run(&options, consent, session).await?
            else {
                return Ok(());
            };
            show_import(&response.rows, &registrar::totals(&response), &notes, consent.preview, session)
        }
        RosterCommand::Excuse { course, users, preview } => latecomers::excuse(&course, &users, preview, session).await,
        RosterCommand::Show { course, user } => crate::people::student::show(&course.to_string(), &user, session).await,
        RosterCommand::List { course, role, section } => {
            let kind = role.map_or(v1::EnrollmentType::Unspecified, Into::into);
            list(&course, kind, &section, session).await
        }
        RosterCommand::Codes { course, users, renew, output, force } => {
            let request = v1::IssueCodesRequest { users, course: course.to_string(), renew };
            issue_codes(request, output.as_deref(), force, session).await
        }
        RosterCommand::Add { course, user, role, section, only_section, invite } => {
            let mut sections = section.into_iter();
            let request = v1::EnrollRequest {
                course: course.to_string(),
                user,
                r#type: v1::EnrollmentType::from(role).into(),
                section: sections.next().unwrap_or_default(),
                more_sections: sections.collect(),
                only_sections: (!only_section.is_empty()).then_some(v1::SectionLimit { sections: only_section }),
                invite,
            };
            let enrollment = session.call(request).await?.enrollment.unwrap_or_default();
            show(&enrollment, session)?;
            if enrollment.r#type() == v1::EnrollmentType::Student {
                let username = enrollment.person.unwrap_or_default().username;
                if let Some(note) = latecomers::missed_work_note(&course.to_string(), &[username], session).await? {
                    output::note(&format!("{}: {}.", note.file, note.message));
                }
            }
            Ok(())
        }
        RosterCommand::ExtraTime { course, user, percent, reason } => {
            let update = v1::UpdateEnrollmentRequest { extra_time_percent: Some(percent), ..empty_update() };
            update_enrollment(&course, user, reason, update, session).await
        }
        RosterCommand::Role { course, user, role, reason } => {
            let role = v1::EnrollmentType::from(role).into();
            let update = v1::UpdateEnrollmentRequest { r#type: Some(role), ..empty_update() };
            update_enrollment(&course, user, reason, update, session).await
        }
        RosterCommand::Limit { course, user, sections, reason } => {
            let only_sections = Some(v1::SectionLimit { sections });
            let update = v1::UpdateEnrollmentRequest { only_sections, ..empty_update() };
            update_enrollment(&course, user, reason, update, session).await
        }
        RosterCommand::Move { course, user, section, reason, consent } => {
            let mut sections = section.into_iter();
            let (section, more_sections) = (sections.next(), sections.collect());
            let (course, reason) = (course.to_string(), reason.reason);
            let student = v1::GetStudentRequest { course: course.clone(), user: user.clone() };
            let request =
                v1::UpdateEnrollmentRequest { course, user, reason, section, more_sections, ..empty_update() };
            let Some(response) = rule_change::command::apply(request, consent, session).await? else { return Ok(()) };
            latecomers::warn_after_move(student, session).await;
            let enrollment = response.enrollment.unwrap_or_default();
            session.show(json::enrollment(&enrollment), || {
                let name = enrollment.person.as_ref().map_or("", |person| &person.name);
                text::clean(&format!("{name} is now in {}.", own_sections(&enrollment)))
            })
        }
        RosterCommand::State { course, user, state, reason } => {
            let state = Some(v1::EnrollmentState::from(state).into());
            let update = v1::UpdateEnrollmentRequest { state, ..empty_update() };
            update_enrollment(&course, user, reason, update, session).await
        }
        RosterCommand::Remove { course, user, reason } => {
            let state = Some(v1::EnrollmentState::Deleted.into());
            let update = v1::UpdateEnrollmentRequest { state, ..empty_update() };
            update_enrollment(&course, user, reason, update, session).await
        }
    }
}

/// Returns an update request that changes nothing, as a base for setting single fields.
fn empty_update() -> v1::UpdateEnrollmentRequest {
    v1::UpdateEnrollmentRequest::default()
}

async fn update_enrollment(
    course: &CourseArg,
    user: String,
    reason: ReasonArg,
    change: v1::UpdateEnrollmentRequest,
    session: &Session,
) -> Result<()> {
    let request = v1::UpdateEnrollmentRequest { course: course.to_string(), user, reason: reason.reason, ..change };
    show(&session.call(request).await?.enrollment.unwrap_or_default(), session)
}

/// Prints the result or preview of an import: its rows, the notes about its files, and the totals.
pub fn show_import(
    rows: &[v1::ImportRow],
    totals: &[(&str, u32)],
    notes: &[Note],
    preview: bool,
    session: &Session,
) -> Result<()> {
    let mut value = Map::new();
    value.insert("preview".into(), preview.into());
    value.extend(totals.iter().map(|(name, count)| ((*name).to_owned(), Value::from(*count))));
    value.insert("rows".into(), rows.iter().map(json::import_row).collect());
    value.insert("notes".into(), notes_to_json(notes));
    session.show(Value::Object(value), || {
        let lines = rows.iter().map(|row| {
            let action = json::enum_name(row.action().as_str_name(), "IMPORT_ACTION");
            vec![row.line.to_string(), action, row.subject.clone(), row.message.clone()]
        });
        let table = text::table(&["line", "action", "who", ""], lines, "The files contain no rows.");
        let refused = rows.iter().filter(|row| row.action() == v1::ImportAction::Refused).count();
        let refused = Some(("refused", u32::try_from(refused).unwrap_or(u32::MAX))).filter(|(_, count)| *count > 0);
        let totals =
            totals.iter().copied().filter(|(name, count)| *count > 0 || !registrar::RARE_TOTALS.contains(name));
        let sums = totals.chain(refused).map(|(name, count)| format!("{count} {name}"));
        let head = if preview { "Nothing was changed. Preview" } else { "Done" };
        format!("{table}\n\n{}{head}: {}.", format_notes(notes), sums.collect::<Vec<_>>().join(", "))
    })
}

/// Converts the notes about imported files to a JSON array.
pub fn notes_to_json(notes: &[Note]) -> Value {
    let note = |note: &Note| {
        json!({
            "file": note.file, "line": note.line, "subject": note.subject, "message": note.message, "left_out": note.left_out,
        })
    };
    notes.iter().map(note).collect()
}

/// Formats the notes about imported files as text, listing skipped rows first.
pub fn format_notes(notes: &[Note]) -> String {
    let format_group = |left_out: bool, head: &str| {
        let lines = notes.iter().filter(|note| note.left_out == left_out).map(|note| {
            let BadRow { location, message } = registrar::bad_row(note);
            format!("  {}: {}\n", text::clean(&location), text::clean(&message))
        });
        let lines: String = lines.collect();
        if lines.is_empty() { lines } else { format!("{head}\n{lines}\n") }
    };
    format_group(true, "Left out:") + &format_group(false, "Please note:")
}

async fn list(course: &CourseArg, kind: v1::EnrollmentType, section: &SectionArg, session: &Session) -> Result<()> {
    let enrollments = pages::all(session, |page_token| v1::ListEnrollmentsRequest {
        course: course.to_string(),
        r#type: kind.into(),
        page_token,
        ..Default::default()
    })
    .await?;
    let enrollments = section.filter(&course.to_string(), enrollments, session).await?;
    let value = json::list("enrollments", enrollments.iter().map(json::enrollment).collect());
    session.show(value, || {
        let rows = enrollments.iter().map(|enrollment| {
            let person = enrollment.person.clone().unwrap_or_default();
            vec![
                person.username,
                person.name,
                json::role(enrollment.r#type()).as_str().unwrap_or_default().to_owned(),
                json::enum_name(enrollment.state().as_str_name(), "ENROLLMENT_STATE"),
                section_of(enrollment),
                match (enrollment.activated, enrollment.extra_time_percent) {
                    // The server sends `activated` and `created_at_ms` only to staff.
                    (false, _) if enrollment.created_at_ms != 0 => "never signed in".into(),
                    (_, 0) => String::new(),
                    (_, percent) => format!("{percent} % extra time"),
                },
            ]
        });
        text::table(&["username", "name", "role", "state", "section", ""], rows, "Nobody is enrolled yet.")
    })
}

/// Formats the sections that a member belongs to. If a teaching assistant is limited to certain sections, lists the
/// permitted sections instead.
pub fn section_of(enrollment: &v1::Enrollment) -> String {
    match &*enrollment.only_sections {
        [] => own_sections(enrollment),
        sections => format!("only {}", sections.join(", ")),
    }
}

fn own_sections(enrollment: &v1::Enrollment) -> String {
    [&enrollment.section].into_iter().chain(&enrollment.more_sections).cloned().collect::<Vec<_>>().join(", ")
}

async fn issue_codes(
    request: v1::IssueCodesRequest,
    path: Option<&Path>,
    force: ForceArg,
    session: &Session,
) -> Result<()> {
    let destination = table_file::destination(path, force)?;
    let response = session.call(request).await?;
    let (Some(destination), Some(path)) = (destination, path) else {
        if path.is_none() {
            return show_codes(&response, session);
        }
        output::bytes(&to_csv(&response.codes));
        return Ok(());
    };
    if response.codes.is_empty() {
        // Don't overwrite an existing file with an empty one. The existing file may contain codes that are still valid.
        return show_codes(&response, session);
    }
    destination.write(&Export::Codes.encode(&to_csv(&response.codes), path)?, force.force)?;
    let count = response.codes.len();
    let value = json!({
        "path": path.display().to_string(), "count": count, "left_out": response.left_out, "kept": response.kept,
    });
    session.show(value, || {
        let codes = text::count(count, "code", "codes");
        let others = describe_skipped(&response).map(|others| format!("\n{others}")).unwrap_or_default();
        format!("Saved {codes} to {}. Only you can read the file.{others}", path.display())
    })
}

fn show(enrollment: &v1::Enrollment, session: &Session) -> Result<()> {
    session.show(json::enrollment(enrollment), || {
        let person = enrollment.person.clone().unwrap_or_default();
        if enrollment.state() == v1::EnrollmentState::Deleted {
            return format!("{} is no longer in the course.", text::clean(&person.name));
        }
        let role = match enrollment.r#type() {
            v1::EnrollmentType::Student => "a student",
            v1::EnrollmentType::Ta => "a teaching assistant",
            v1::EnrollmentType::Instructor => "an instructor",
            v1::EnrollmentType::Observer => "an observer",
            v1::EnrollmentType::Unspecified => "not enrolled",
        };
        let state = json::enum_name(enrollment.state().as_str_name(), "ENROLLMENT_STATE");
        let limit = match &*enrollment.only_sections {
            [] => String::new(),
            sections => format!(" for {} only", text::clean(&sections.join(", "))),
        };
        let extra_time = match enrollment.extra_time_percent {
            0 => String::new(),
            percent => format!(", with {percent} % extra time in each quiz"),
        };
        format!("{} is {role}{limit} ({state}){extra_time}.", text::clean(&person.name))
    })
}
