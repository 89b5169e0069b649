//! Courses: listing, showing and joining them.

use lectern_proto::v1;
use serde_json::json;

use crate::args::CourseArg;
use crate::table::{cut, keep, spare};
use crate::{Result, Session, input, json, pages, text};

/// Shown instead of a person's courses.
pub const NO_COURSES: &str = "You have no courses yet. A course appears here once its instructor publishes it.";

/// Prints the courses of the account, or all courses, with the latest term first. `term` limits them to one term.
pub async fn list(all: bool, term: String, session: &Session) -> Result<()> {
    let request = |page_token| v1::ListCoursesRequest {
        page_token,
        all,
        term: term.clone(),
        ..v1::ListCoursesRequest::default()
    };
    let mut courses = pages::all(session, request).await?;
    courses.sort_by_cached_key(|course| {
        let starts = course.in_term.as_ref().and_then(|term| term.starts_at_ms);
        (std::cmp::Reverse(starts), course.term.clone(), course.slug.clone())
    });
    let value = json::list("courses", courses.iter().map(json::course).collect());
    session.show(value, || {
        let rows = courses.iter().map(|course| {
            vec![
                course.slug.clone(),
                course.code.clone(),
                course.title.clone(),
                course.term.clone(),
                json::name(course.state().as_str_name(), "COURSE_STATE"),
                json::role(course.my_type()).as_str().unwrap_or("–").to_owned(),
            ]
        });
        let columns = [keep("course"), spare("code"), cut("title"), spare("term"), keep("state"), keep("role")];
        let none = match (all, text::clean(&term)) {
            (true, term) if term.is_empty() => "There are no courses.".to_owned(),
            (false, term) if term.is_empty() => NO_COURSES.to_owned(),
            (true, term) => format!("There are no courses in the term {term}."),
            (false, term) => format!("You have no courses in the term {term}."),
        };
        text::table(&columns, rows, &none)
    })
}

/// Joins a course with its code.
pub async fn join(code: String, session: &Session) -> Result<()> {
    session.require_token()?;
    let code = if code == "-" { input::secret("Code", true)? } else { code };
    let joined = session.call(v1::JoinCourseRequest { code }).await?;
    let value = json!({
        "course": joined.course_slug, "title": joined.course_title, "section": joined.section,
        "state": json::name(joined.course_state().as_str_name(), "COURSE_STATE"),
    });
    session.show(value, || {
        let later = match joined.course_state() {
            v1::CourseState::Unpublished => " You see it once it is published.",
            _ => "",
        };
        format!("You are enrolled in {} ({}).{later}", text::clean(&joined.course_title), joined.course_slug)
    })
}

/// Accepts or declines an invitation.
pub async fn answer(course: &CourseArg, accept: bool, session: &Session) -> Result<()> {
    let answered = session.call(v1::AnswerInvitationRequest { course: course.to_string(), accept }).await?;
    let state = json::name(answered.state().as_str_name(), "ENROLLMENT_STATE");
    session.show(json!({"course": course.to_string(), "state": state}), || {
        if accept {
            format!("You are enrolled in {course}.")
        } else {
            format!("You declined the invitation to {course}.")
        }
    })
}

/// Fetches a course.
pub async fn get(course: &CourseArg, session: &Session) -> Result<v1::Course> {
    let response = session.call(v1::GetCourseRequest { course: course.to_string() }).await?;
    Ok(response.course.unwrap_or_default())
}

/// Prints a course with its syllabus.
pub async fn show(course: &CourseArg, session: &Session) -> Result<()> {
    let course = get(course, session).await?;
    session.show(json::course(&course), || describe(&course))
}

/// The percentage from which a course's storage is nearly full: one evening before a due date can fill the rest.
const NEARLY_FULL: u64 = 80;

/// Describes how much of a course's storage is used, if the account may know it.
pub fn storage(course: &v1::Course) -> Option<String> {
    let percent = percent_used(course)?;
    let (used, all) = (text::size(course.used_bytes), text::size(course.course_quota_bytes));
    let end = if percent < NEARLY_FULL { "" } else { " When it is full, students cannot submit." };
    Some(format!("Storage: {used} of {all} used, {percent} %.{end}"))
}

/// Tells whether the staff should be warned.
pub fn is_nearly_full(course: &v1::Course) -> bool {
    percent_used(course).is_some_and(|percent| percent >= NEARLY_FULL)
}

fn percent_used(course: &v1::Course) -> Option<u64> {
    let percent = course.used_bytes.saturating_mul(100).checked_div(course.course_quota_bytes);
    percent.filter(|_| course.used_bytes > 0)
}

/// Describes a course for people.
pub fn describe(course: &v1::Course) -> String {
    let mut facts = vec![
        text::clean(&course.term),
        json::name(course.state().as_str_name(), "COURSE_STATE"),
        text::count(course.student_count, "student", "students"),
    ];
    facts.retain(|fact| !fact.is_empty());
    let mut lines = vec![
        format!("{} – {} ({})", text::clean(&course.code), text::clean(&course.title), course.slug),
        facts.join(" · "),
    ];
    if !course.sis_course_id.is_empty() {
        lines.push(format!("The registrar's files call it {}.", text::clean(&course.sis_course_id)));
    }
    if !course.time_zone.is_empty() {
        lines.push(format!("Dates are in the time zone {}.", text::clean(&course.time_zone)));
    }
    lines.extend(storage(course));
    if !course.syllabus.is_empty() {
        lines.push(String::new());
        lines.push(text::clean_body(&course.syllabus));
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_course_without_a_term_begins_with_its_state() {
        let course = v1::Course { state: v1::CourseState::Available.into(), student_count: 2, ..Default::default() };
        assert_eq!(describe(&course).lines().nth(1), Some("available · 2 students"));
        let in_term = v1::Course { term: "Autumn".into(), ..course };
        assert_eq!(describe(&in_term).lines().nth(1), Some("Autumn · available · 2 students"));
    }

    #[test]
    fn a_user_who_may_know_reads_how_full_a_course_is_and_what_follows_when_it_nearly_is() {
        let full = |used_bytes| v1::Course { used_bytes, course_quota_bytes: 2_048, ..Default::default() };
        let words = |used_bytes| storage(&full(used_bytes));
        assert_eq!(words(0), None);
        assert_eq!(words(1_024).as_deref(), Some("Storage: 1.0 KiB of 2.0 KiB used, 50 %."));
        assert!(words(1_640).unwrap().ends_with("80 %. When it is full, students cannot submit."));
        assert_eq!([1_638, 1_640].map(|used| is_nearly_full(&full(used))), [false, true]);
    }
}
