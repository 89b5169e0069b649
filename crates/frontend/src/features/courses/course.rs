//! Subcommands that list, show and join courses.

use lectern_proto::v1;
use serde_json::json;

use crate::features::json;
use crate::session::args::CourseArg;
use crate::session::{Result, Session, input};
use crate::text;
use crate::text::table::{cut, keep, spare};

/// The message shown when the user has no courses.
pub const NO_COURSES: &str = "You have no courses yet. A course appears here once its instructor publishes it.";

/// Prints the user's courses (or every course, if `all` is set), latest term first. A non-empty `term` limits the list
/// to that term.
pub async fn list(all: bool, term: String, session: &Session) -> Result<()> {
    let request = v1::ListCoursesRequest { all, term: term.clone(), ..v1::ListCoursesRequest::default() };
    let mut courses = session.list(request).await?;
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
                json::enum_name(course.state().as_str_name(), "COURSE_STATE"),
                json::role(course.my_type()).as_str().unwrap_or("–").to_owned(),
            ]
        });
        let columns = [keep("course"), spare("code"), cut("title"), spare("term"), keep("state"), keep("role")];
        let empty_message = match (all, text::clean(&term)) {
            (true, term) if term.is_empty() => "There are no courses.".to_owned(),
            (false, term) if term.is_empty() => NO_COURSES.to_owned(),
            (true, term) => format!("There are no courses in the term {term}."),
            (false, term) => format!("You have no courses in the term {term}."),
        };
        text::table(&columns, rows, &empty_message)
    })
}

/// Joins a course with a join code. A code of `-` is read from standard input.
pub async fn join(code: String, session: &Session) -> Result<()> {
    session.require_token()?;
    let code = if code == "-" { input::secret("Code", true)? } else { code };
    let joined = session.call(v1::JoinCourseRequest { code }).await?;
    let value = json!({
        "course": joined.course_slug, "title": joined.course_title, "section": joined.section,
        "state": json::enum_name(joined.course_state().as_str_name(), "COURSE_STATE"),
    });
    session.show(value, || {
        let unpublished_note = match joined.course_state() {
            v1::CourseState::Unpublished => " You see it once it is published.",
            _ => "",
        };
        format!("You are enrolled in {} ({}).{unpublished_note}", joined.course_title, joined.course_slug)
    })
}

/// Accepts or declines an invitation to a course.
pub async fn answer_invitation(course: &CourseArg, accept: bool, session: &Session) -> Result<()> {
    let answered = session.call(v1::AnswerInvitationRequest { course: course.to_string(), accept }).await?;
    let state = json::enum_name(answered.state().as_str_name(), "ENROLLMENT_STATE");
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

/// A course's storage counts as nearly full at or above this percentage. The remaining space can fill up in a single
/// evening before a due date.
const NEARLY_FULL_PERCENT: u64 = 80;

/// Describes the course's storage usage. Returns `None` if nothing is stored or the user isn't allowed to see the
/// usage.
pub fn describe_storage(course: &v1::Course) -> Option<String> {
    let percent = percent_used(course)?;
    let (used, quota) = (text::size(course.used_bytes), text::size(course.course_quota_bytes));
    let warning = if percent < NEARLY_FULL_PERCENT { "" } else { " When it is full, students cannot submit." };
    Some(format!("Storage: {used} of {quota} used, {percent}%.{warning}"))
}

/// Returns true if the course's storage is so full that the staff should be warned.
pub fn is_nearly_full(course: &v1::Course) -> bool {
    percent_used(course).is_some_and(|percent| percent >= NEARLY_FULL_PERCENT)
}

fn percent_used(course: &v1::Course) -> Option<u64> {
    let percent = course.used_bytes.saturating_mul(100).checked_div(course.course_quota_bytes);
    percent.filter(|_| course.used_bytes > 0)
}

/// Formats a course's details and syllabus as text.
pub fn describe(course: &v1::Course) -> String {
    let mut facts = vec![
        text::clean(&course.term),
        json::enum_name(course.state().as_str_name(), "COURSE_STATE"),
        text::count(course.student_count, "student", "students"),
    ];
    facts.retain(|fact| !fact.is_empty());
    let mut lines =
        vec![format!("{} – {} ({})", text::clean(&course.code), course.title, course.slug), facts.join(" · ")];
    if !course.sis_course_id.is_empty() {
        lines.push(format!("The registrar's files call it {}.", text::clean(&course.sis_course_id)));
    }
    if !course.time_zone.is_empty() {
        lines.push(format!("Dates are in the time zone {}.", text::clean(&course.time_zone)));
    }
    lines.extend(describe_storage(course));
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
    fn description_omits_missing_term() {
        let course = v1::Course { state: v1::CourseState::Available.into(), student_count: 2, ..Default::default() };
        assert_eq!(describe(&course).lines().nth(1), Some("available · 2 students"));
        let in_term = v1::Course { term: "Autumn".into(), ..course };
        assert_eq!(describe(&in_term).lines().nth(1), Some("Autumn · available · 2 students"));
    }

    #[test]
    fn warns_when_storage_is_nearly_full() {
        let course_using = |used_bytes| v1::Course { used_bytes, course_quota_bytes: 2_048, ..Default::default() };
        let message = |used_bytes| describe_storage(&course_using(used_bytes));
        assert_eq!(message(0), None);
        assert_eq!(message(1_024).as_deref(), Some("Storage: 1.0 KiB of 2.0 KiB used, 50%."));
        assert!(message(1_640).unwrap().ends_with("80%. When it is full, students cannot submit."));
        assert_eq!([1_638, 1_640].map(|used| is_nearly_full(&course_using(used))), [false, true]);
    }
}
