//! Handles students who join a course after some work was due. The staff member who adds such students gets a warning,
//! and can excuse them from that work with `roster excuse`.

use std::collections::{BTreeMap, BTreeSet};

use lectern_frontend::session::{OptionalRead as _, Result, Session, output};
use lectern_frontend::text;
use lectern_proto::v1;
use lectern_tables::sis::Note;

/// The maximum number of students to name in the suggested `roster excuse` command.
const MAX_NAMES_SHOWN: usize = 5;

/// Returns a note listing the past-due assignments that new students have missed, or `None` if there are none.
pub async fn missed_work_note(course: &str, newcomers: &[String], session: &Session) -> Result<Option<Note>> {
    if newcomers.is_empty() {
        return Ok(None);
    }
    let now_ms = text::now_ms();
    let deadlines = Deadlines::fetch(course, |_| true, session).await?;
    let mut past_due: Vec<(i64, &str)> = deadlines.earliest().filter(|(at_ms, _)| *at_ms < now_ms).collect();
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

/// Warns if a student who has just changed sections has neither section's assignment.
pub async fn warn_after_move(request: v1::GetStudentRequest, session: &Session) {
    let student = session.call(request.clone()).await.or_warn("the student's work");
    let book = student.and_then(|it| it.gradebook).unwrap_or_default();
    let v1::GetStudentRequest { course, user } = request;
    for slug in book.rows.iter().flat_map(|row| &row.skipped_by_move) {
        output::note(&format!(
            "{user} no longer has {slug}, and the new section's work is over. To keep it: extend set {course}/{slug} \
             --student {user} --by 1m"
        ));
    }
}

/// When a course's published assignments were over.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Deadlines {
    /// The due dates, by slug.
    due: BTreeMap<String, i64>,
    /// For meetings without a due date, when attendance was first taken, by slug and section.
    met: BTreeMap<String, BTreeMap<String, i64>>,
    /// The meetings that students missed by being away or changing sections, as slugs and user ids.
    away: BTreeSet<(String, String)>,
}

impl Deadlines {
    /// Fetches the deadlines of the assignments whose slugs are wanted.
    pub async fn fetch(course: &str, is_wanted: impl Fn(&str) -> bool, session: &Session) -> Result<Self> {
        let request = v1::ListAssignmentsRequest::of(course);
        let mut deadlines = Self::default();
        for assignment in session.list(request).await? {
            let Some(settings) = assignment.settings.filter(|it| it.published && is_wanted(&assignment.slug)) else {
                continue;
            };
            let is_meeting =
                settings.submission_types().all(|kind| kind == v1::SubmissionType::None) && !assignment.has_rubric;
            if let Some(due_at_ms) = settings.due_at_ms {
                deadlines.due.insert(assignment.slug.clone(), due_at_ms);
            }
            if is_meeting && !assignment.names_hidden && assignment.counts.is_some_and(|counts| counts.graded > 0) {
                let rows = attendance(course, &assignment.slug, session).await?;
                let away = rows.iter().filter(|row| row.away).filter_map(|row| row.student.as_ref());
                deadlines.away.extend(away.map(|student| (assignment.slug.clone(), student.user_id.clone())));
                if settings.due_at_ms.is_none() {
                    deadlines.met.insert(assignment.slug, meeting_times(rows));
                }
            }
        }
        Ok(deadlines)
    }

    /// Returns true if a meeting took place in the student's section before the student joined it, or returned.
    pub fn met_before(&self, slug: &str, student: &v1::Enrollment) -> bool {
        let sections = std::iter::once(&student.section).chain(&student.more_sections);
        let last = sections.filter_map(|section| self.met.get(slug)?.get(section)).max();
        last.is_some_and(|at_ms| *at_ms < student.created_at_ms)
            || student.person.as_ref().is_some_and(|it| self.away.contains(&(slug.into(), it.user_id.clone())))
    }

    fn earliest(&self) -> impl Iterator<Item = (i64, &str)> {
        let met = self.met.iter().filter_map(|(slug, times)| Some((slug, times.values().min()?)));
        self.due.iter().chain(met).map(|(slug, at_ms)| (*at_ms, &**slug))
    }
}

/// Returns a meeting's attendance.
async fn attendance(course: &str, slug: &str, session: &Session) -> Result<Vec<v1::AttendanceRow>> {
    let request = v1::ListAttendanceRequest { assignment: slug.into(), ..v1::ListAttendanceRequest::of(course) };
    Ok(session.list(request).await.if_available()?.unwrap_or_default())
}

/// Returns when each section first had its attendance taken. A guest counts for the section that they visited.
fn meeting_times(rows: Vec<v1::AttendanceRow>) -> BTreeMap<String, i64> {
    let mut times = BTreeMap::new();
    for row in rows {
        let Some(at_ms) = row.marked_at_ms else { continue };
        for section in if row.guest_in.is_empty() { row.sections } else { vec![row.guest_in] } {
            let first = times.entry(section).or_insert(at_ms);
            *first = at_ms.min(*first);
        }
    }
    times
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn meeting_is_missed_once_the_own_section_has_met() {
        let row = |section: &str, guest_in: &str, at_ms| v1::AttendanceRow {
            sections: vec![section.into()],
            guest_in: guest_in.into(),
            marked_at_ms: at_ms,
            ..Default::default()
        };
        let rows = vec![row("A", "", Some(10)), row("B", "A", Some(11)), row("B", "", Some(30)), row("C", "", None)];
        let deadlines = Deadlines { met: [("week1".into(), meeting_times(rows))].into(), ..Deadlines::default() };
        let joiner =
            |section: &str| v1::Enrollment { section: section.into(), created_at_ms: 20, ..Default::default() };
        assert_eq!(
            ["A", "B", "C"].map(|section| deadlines.met_before("week1", &joiner(section))),
            [true, false, false]
        );
    }
}
