//! Runs `roster show` and `roster excuse`.

use std::collections::BTreeMap;

use futures_util::future::try_join;
use lectern_client::{Code, Reason};
use lectern_frontend::features::deadlines::late_rule::balances_json;
use lectern_frontend::features::json;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Error, Query as _, Result, Session};
use lectern_frontend::text;
use lectern_proto::v1;
use serde_json::{Value, json};

use super::{LATE_JOINER_REASON, Student, StudentWork, thread_state};
use crate::deadlines::extensions;
use crate::people::roster::Roster;
use crate::people::roster::latecomers::Deadlines;
use crate::ui::{names, records};

/// The students to excuse, keyed by assignment slug.
type Excused = BTreeMap<String, Vec<v1::PersonRef>>;

/// Runs `roster show`.
pub async fn show(course: &str, user: &str, session: &Session) -> Result<()> {
    let report = Student::of(course, user).run(session).await?;
    let value = json!({
        "enrollment": json::enrollment(&report.enrollment),
        "total": json::total(Some(&report.total)),
        "allowances": balances_json(&report.allowances),
        "work": report.work.iter().map(work_json).collect::<Vec<_>>(),
        "threads": report.threads.iter().map(json::thread).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let name = report.enrollment.person.clone().unwrap_or_default().name;
        let [identity, standing] = report.facts().map(|facts| facts.join(", "));
        let work = report.work.iter().map(|work| {
            let due = text::optional_time(work.dates.due_at_ms);
            vec![work.column.slug.clone(), due, work.status().into(), work.score(), work.notes()]
        });
        let work = text::table(&["assignment", "due", "state", "score", "notes"], work, "No assignments yet.");
        let threads = report.threads.iter().map(|thread| {
            vec![format!("{course}/{}", thread.number), thread.title.clone(), thread_state(thread).into()]
        });
        let threads = text::table(&["thread", "title", "state"], threads, "No questions.");
        let heading = format!("{name} ({identity})\n{standing}");
        format!("{}\n\n{work}\n\n{threads}", heading.trim_end())
    })
}

fn work_json(work: &StudentWork) -> Value {
    let (cell, extension) = (&work.cell, work.dates.extension.unwrap_or_default());
    json!({
        "assignment": work.column.slug, "title": work.column.title, "due_at": json::time(work.dates.due_at_ms),
        "score": json::score(cell.score), "points_possible": json::score(Some(work.column.points_possible)),
        "posted": cell.posted, "late": cell.late, "missing": cell.missing, "excused": cell.excused,
        "needs_grading": cell.needs_grading, "hidden": cell.hidden, "late_days": work.dates.late_days,
        "has_extension": work.dates.extension.is_some(), "extra_attempts": extension.extra_attempts,
        "extra_seconds": extension.extra_seconds,
    })
}

/// Excuses students from assignments that were due while they were not enrolled. An empty `users` means all students.
/// Work that was already submitted or graded still counts.
pub async fn excuse(course: &CourseArg, users: &[String], preview: bool, session: &Session) -> Result<()> {
    let excused = find_missed_work(course, users, session).await?;
    if !preview {
        for (slug, students) in &excused {
            let assignment = AssignmentRef { course: course.to_string(), assignment: slug.clone() };
            let ids: Vec<&str> = students.iter().map(|student| &*student.user_id).collect();
            extensions::excuse(&assignment, &ids, LATE_JOINER_REASON, session).await?;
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
    let deadlines = Deadlines::fetch(&course.to_string(), |_| true, session).await?;
    let (book, members) = try_join(records::gradebook(course, session), Roster::of(course).run(session)).await?;
    let members: BTreeMap<String, v1::Enrollment> =
        members.into_iter().filter_map(|member| Some((member.person.clone()?.user_id, member))).collect();
    for user in users {
        if !book.rows.iter().any(|row| row.student.as_ref().is_some_and(|student| names::is_named(student, user))) {
            return Err(Error::refused(Code::NotFound, Reason::NotFound, format!("{course} has no student `{user}`")));
        }
    }
    let mut excused = Excused::new();
    for row in &book.rows {
        let Some(student) = &row.student else { continue };
        let Some(member) = members.get(&student.user_id) else { continue };
        if !names::is_among(student, users) {
            continue;
        }
        for (column, cell) in book.columns.iter().zip(&row.cells) {
            let was_away = cell.away || deadlines.met_before(&column.slug, member);
            if was_away && cell.attempts == 0 && cell.score.is_none() && !cell.excused {
                excused.entry(column.slug.clone()).or_default().push(student.clone());
            }
        }
    }
    Ok(excused)
}
