//! Handles students who join a course after some work was due. The staff member who adds such students gets a warning,
//! and can excuse them from that work with `roster excuse`.

use std::collections::BTreeMap;

use lectern_cli::args::{AssignmentRef, CourseArg};
use lectern_cli::{Error, Result, Session, pages, text};
use lectern_client::Code;
use lectern_proto::v1;
use lectern_sis::Note;
use serde_json::json;

use super::student::LATE_JOINER_REASON;
use super::{gradebook, overrides};

/// The maximum number of students to name in the suggested `roster excuse` command.
const MAX_NAMES_SHOWN: usize = 5;

/// The students to excuse, keyed by assignment slug.
type Excused = BTreeMap<String, Vec<v1::PersonRef>>;

/// Returns a note listing the past-due assignments that new students have missed, or `None` if there are none.
pub async fn missed_work_note(course: &str, newcomers: &[String], session: &Session) -> Result<Option<Note>> {
    if newcomers.is_empty() {
        return Ok(None);
    }
    let now_ms = text::now_ms();
    let due = due_dates(course, session).await?;
    let mut past_due: Vec<(i64, &str)> =
        due.iter().filter(|(_, at_ms)| **at_ms < now_ms).map(|(slug, at_ms)| (*at_ms, &**slug)).collect();
    if past_due.is_empty() {
        return Ok(None);
    }
    past_due.sort_unstable();
    let past_due: Vec<&str> = past_due.into_iter().map(|(_, slug)| slug).collect();
    let names = newcomers.iter().take(MAX_NAMES_SHOWN).map(String::as_str).collect::<Vec<_>>().join(" ");
    // If there are too many names, suggest `roster excuse` without names. The command then excuses everyone who joined
    // late.
    let user_args = if newcomers.len() > MAX_NAMES_SHOWN { String::new() } else { format!(" {names}") };
    let message = format!(
        "new students missed work that is over: {}. To excuse them, use `roster excuse {course}{user_args}`",
        past_due.join(", ")
    );
    Ok(Some(Note { file: course.into(), message, ..Note::default() }))
}

/// Returns the due dates of a course's published assignments, keyed by slug.
async fn due_dates(course: &str, session: &Session) -> Result<BTreeMap<String, i64>> {
    let request =
        |page_token| v1::ListAssignmentsRequest { course: course.to_owned(), page_token, ..Default::default() };
    let assignments = pages::all(session, request).await?;
    let due = assignments.into_iter().filter_map(|assignment| {
        let settings = assignment.settings.filter(|settings| settings.published)?;
        Some((assignment.slug, settings.due_at_ms?))
    });
    Ok(due.collect())
}

/// Excuses students from assignments that were due before the students joined. An empty `users` means all students.
/// Work that was already submitted or graded still counts.
pub async fn excuse(course: &CourseArg, users: &[String], preview: bool, session: &Session) -> Result<()> {
    let excused = find_missed_work(course, users, session).await?;
    if !preview {
        for (slug, students) in &excused {
            let assignment = AssignmentRef { course: course.to_string(), assignment: slug.clone() };
            let ids: Vec<&str> = students.iter().map(|student| &*student.user_id).collect();
            overrides::excuse(&assignment, &ids, LATE_JOINER_REASON, session).await?;
        }
    }
    let rows =
        excused.iter().flat_map(|(slug, students)| students.iter().map(move |student| (slug, &student.username)));
    let value = rows.clone().map(|(slug, username)| json!({"assignment": slug, "student": username}));
    session.show(json!({"preview": preview, "excused": value.collect::<Vec<_>>()}), || {
        let rows = rows.map(|(slug, username)| vec![username.clone(), slug.clone()]);
        let empty_message = "No student missed work that was due before they joined.";
        let table = text::table(&["student", "excused from"], rows, empty_message);
        if preview { format!("{table}\n\nNothing was changed.") } else { table }
    })
}

async fn find_missed_work(course: &CourseArg, users: &[String], session: &Session) -> Result<Excused> {
    let due = due_dates(&course.to_string(), session).await?;
    let book = gradebook::fetch_all(course, session).await?;
    let members = pages::all(session, |page_token| v1::ListEnrollmentsRequest {
        course: course.to_string(),
        page_token,
        ..Default::default()
    })
    .await?;
    let joined: BTreeMap<String, i64> =
        members.into_iter().filter_map(|member| Some((member.person?.user_id, member.created_at_ms))).collect();
    let matches_user =
        |student: &v1::PersonRef, user: &str| student.user_id == user || user.eq_ignore_ascii_case(&student.username);
    for user in users {
        if !book.rows.iter().any(|row| row.student.as_ref().is_some_and(|student| matches_user(student, user))) {
            return Err(Error::refused(Code::NotFound, "NOT_FOUND", format!("{course} has no student `{user}`")));
        }
    }
    let mut excused = Excused::new();
    for row in &book.rows {
        let Some(student) = &row.student else { continue };
        let names_student = |user: &String| matches_user(student, user);
        let joined_at_ms = joined.get(&student.user_id).copied().unwrap_or(i64::MIN);
        if !users.is_empty() && !users.iter().any(names_student) {
            continue;
        }
        for (column, cell) in book.columns.iter().zip(&row.cells) {
            let due_before_joining = due.get(&column.slug).is_some_and(|due_at_ms| *due_at_ms < joined_at_ms);
            if due_before_joining && cell.attempts == 0 && cell.score.is_none() && !cell.excused {
                excused.entry(column.slug.clone()).or_default().push(student.clone());
            }
        }
    }
    Ok(excused)
}
