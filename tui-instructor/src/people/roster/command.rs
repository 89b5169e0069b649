//! The `roster` subcommands, which manage the people enrolled in a course.

use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::json;
use lectern_frontend::session::args::CourseArg;
use lectern_frontend::session::{Change as _, Error, Result, Session, output};
use lectern_frontend::text;
use lectern_proto::v1;

use super::args::RosterCommand;
use super::new_person::{AddNewPerson, unused_id_warning};
use super::registrar::{self, RosterImportOptions, RosterImportPlan};
use super::{latecomers, own_sections, section_of, update};
use crate::admin::codes;
use crate::rule_change;
use crate::rule_change::ImportArgs;
use crate::ui::import_rows::show_import;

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
            column,
            all_or_nothing,
            remove_missing,
            consent,
        } => {
            let options = RosterImportOptions {
                course: course.map_or_default(|course| course.to_string()),
                term: term.unwrap_or_default(),
                enrollments,
                extra_files: [users, sections, courses].into_iter().flatten().collect(),
                all_or_nothing,
                remove_missing,
                sections: column.into(),
            };
            import(&options, consent, session).await
        }
        RosterCommand::Excuse { .. } | RosterCommand::Show { .. } => unreachable!("`app::dispatch` runs these"),
        RosterCommand::List { course, role, section } => {
            let kind = role.map_or(v1::EnrollmentType::Unspecified, Into::into);
            list(&course, kind, &section, session).await
        }
        RosterCommand::Codes { course, users, renew, output, force } => {
            codes::command::issue(codes::for_course(&course, users, renew), output.as_deref(), force, session).await
        }
        RosterCommand::Add { course, user, name, email, sis_id, role, section, only_section, invite } => {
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
            let enrollment = add(request, name, email, &sis_id.unwrap_or_default(), session).await?;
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
            let request = v1::UpdateEnrollmentRequest {
                extra_time_percent: Some(percent),
                ..update(&course, &user, reason.reason)
            };
            send(request, session).await
        }
        RosterCommand::Role { course, user, role, reason } => {
            let role = v1::EnrollmentType::from(role).into();
            let request = v1::UpdateEnrollmentRequest { r#type: Some(role), ..update(&course, &user, reason.reason) };
            send(request, session).await
        }
        RosterCommand::Limit { course, user, sections, reason } => {
            let only_sections = Some(v1::SectionLimit { sections });
            let request = v1::UpdateEnrollmentRequest { only_sections, ..update(&course, &user, reason.reason) };
            send(request, session).await
        }
        RosterCommand::Move { course, user, section, reason, consent } => {
            let mut sections = section.into_iter();
            let (section, more_sections) = (sections.next(), sections.collect());
            let request =
                v1::UpdateEnrollmentRequest { section, more_sections, ..update(&course, &user, reason.reason) };
            let Some(response) = rule_change::apply(request, consent, session).await? else { return Ok(()) };
            latecomers::warn_after_move(v1::GetStudentRequest { course: course.to_string(), user }, session).await;
            let enrollment = response.enrollment.unwrap_or_default();
            session.show(json::enrollment(&enrollment), || {
                let name = enrollment.person.as_ref().map_or("", |person| &person.name);
                text::clean(&format!("{name} is now in {}.", own_sections(&enrollment)))
            })
        }
        RosterCommand::State { course, user, state, reason } => {
            let state = Some(v1::EnrollmentState::from(state).into());
            let request = v1::UpdateEnrollmentRequest { state, ..update(&course, &user, reason.reason) };
            send(request, session).await
        }
        RosterCommand::Remove { course, user, reason } => {
            let state = Some(v1::EnrollmentState::Deleted.into());
            let request = v1::UpdateEnrollmentRequest { state, ..update(&course, &user, reason.reason) };
            send(request, session).await
        }
    }
}

/// Enrols an existing account, or a new one if there is a `name`.
async fn add(
    enroll: v1::EnrollRequest,
    name: Option<String>,
    email: Option<String>,
    student_id: &str,
    session: &Session,
) -> Result<v1::Enrollment> {
    let Some(name) = name else { return Ok(session.call(enroll).await?.enrollment.unwrap_or_default()) };
    let email = email.unwrap_or_else(|| enroll.user.clone());
    if !email.contains('@') {
        return Err(Error::usage("a new person needs an email address, such as --email ada@example.org"));
    }

    let advice = format!("To create their one-time code, run: roster codes {} {}", enroll.course, enroll.user);
    let enrollment = AddNewPerson { name, email, student_id: student_id.into(), enroll }.apply(session).await?;
    if let Some(warning) = unused_id_warning(student_id, &enrollment) {
        output::note(&warning);
    }
    if !enrollment.activated {
        output::note(&advice);
    }
    Ok(enrollment)
}

async fn send(request: v1::UpdateEnrollmentRequest, session: &Session) -> Result<()> {
    show(&session.call(request).await?.enrollment.unwrap_or_default(), session)
}

async fn import(options: &RosterImportOptions, consent: ImportArgs, session: &Session) -> Result<()> {
    let RosterImportPlan { mut rosters, mut response, mut notes, caveat, last_line } =
        registrar::plan(options, session).await?;
    if !registrar::review(&mut rosters, consent, session).await? {
        return Ok(());
    }
    if consent.preview {
        notes.extend(caveat);
    } else {
        response = registrar::import(rosters, session).await?;
        registrar::clear_removal_line_numbers(&mut response, last_line);
    }
    show_import(&response.rows, &registrar::totals(&response), &notes, consent.preview, session)
}

async fn list(course: &CourseArg, kind: v1::EnrollmentType, section: &SectionArg, session: &Session) -> Result<()> {
    let request = v1::ListEnrollmentsRequest { course: course.to_string(), r#type: kind.into(), ..Default::default() };
    let enrollments = session.list(request).await?;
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
                    (_, percent) => format!("{percent}% extra time"),
                },
            ]
        });
        text::table(&["username", "name", "role", "state", "section", ""], rows, "Nobody is enrolled yet.")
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
            percent => format!(", with {percent}% extra time in each quiz and exam"),
        };
        format!("{} is {role}{limit} ({state}){extra_time}.", text::clean(&person.name))
    })
}
