//! Finds the work that a student had no chance to do, because they joined late, were away or changed sections.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord};

use crate::access::prelude::*;
use crate::records::gradebook_rows::Row;
use crate::records::{absence, assignment, audience, dates, extension, grade, submission, team};

/// Returns true if the student's team made its latest submission while the student was out of the course.
pub(crate) fn team_submitted_without(
    store: &dyn Store,
    assignment: &AssignmentRecord,
    student: &EnrollmentRecord,
) -> StoreResult<bool> {
    let team = team::team_for_assignment(store, assignment.id(), student.user_id())?.unwrap_or_default();
    for member in team.member_user_ids() {
        let latest = submission::latest(store, assignment.id(), member)?;
        if latest.is_some_and(|it| it.team_id == team.team_id && absence::was_away(student, it.stamped_at_ms)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the slugs of the former sections' assignments that a student lost by moving, without getting as many of the
/// new sections' in the same group. For example, she moved after the new section's midterm, and before her own.
/// `row` comes from [`audience::row`].
pub(crate) fn skipped_by_move(
    store: &dyn Store,
    assignments: &[AssignmentRecord],
    student: &EnrollmentRecord,
    row: &Row,
) -> StoreResult<Vec<String>> {
    let mut slugs = Vec::new();
    let lacks = |it: &AssignmentRecord| row.cell(it.number).context.not_assigned;
    for lost in assignments.iter().filter(|it| audience::has_left(it, student) && lacks(it)) {
        let stored = Row::read(store, student.course_id(), student.user_id())?;
        let is_alike = |it: &&AssignmentRecord| {
            !audience::section_ids(it).is_empty() && assignment::group_id(it) == assignment::group_id(lost)
        };
        let alike = || assignments.iter().filter(is_alike);
        let own = alike().filter(|it| !lacks(it) || stored.cell(it.number).excused).count();
        let expected = alike().filter(|it| audience::section_ids(it).iter().any(|id| sections::contains(student, id)));
        if own < expected.count() {
            slugs.push(lost.slug.clone());
        }
    }
    Ok(slugs)
}

/// When each section held a meeting: the time of its first room code or mark, by section id. A room code for all
/// sections has the empty id.
pub(crate) struct MeetingTimes(BTreeMap<String, i64>);

impl MeetingTimes {
    pub(crate) fn read(store: &dyn Store, meeting: &AssignmentRecord) -> Result<Self> {
        let mut times = BTreeMap::new();
        let mut add = |section_id: &String, at_ms: i64| {
            let first = times.entry(section_id.clone()).or_insert(at_ms);
            *first = at_ms.min(*first);
        };
        paging::each(store, tables::RoomCodes, (meeting.course_id(), meeting.id()), usize::MAX, |code| {
            add(&code.section_id, code.opened_at_ms);
            Ok(())
        })?;
        paging::each(store, tables::Grades, meeting.id(), usize::MAX, |given| {
            let at_ms = grade::given_at_ms(&given);
            match &given.check_in {
                Some(mark) if mark.section_id.is_empty() => {
                    let student = enrollment::find(store, meeting.course_id(), given.user_id())?.unwrap_or_default();
                    for section_id in sections_at(&student, at_ms) {
                        add(section_id, at_ms);
                    }
                }
                Some(mark) => add(&mark.section_id, at_ms),
                None => {}
            }
            Ok(())
        })?;
        Ok(Self(times))
    }

    /// Returns true if the student's section has met, and the student was in no section at the time when it met.
    pub(crate) fn was_away(
        &self,
        store: &dyn Store,
        meeting: &AssignmentRecord,
        student: &EnrollmentRecord,
    ) -> StoreResult<bool> {
        let (due_ms, _) =
            dates::configured_due_and_lock(meeting, &extension::in_effect(store, meeting, student.user_id())?);
        let was_expected = |(id, at_ms): (&String, &i64)| {
            !absence::was_surely_away(student, *at_ms) && (id.is_empty() || sections_at(student, *at_ms).contains(&id))
        };
        let has_met = self.0.keys().any(|id| id.is_empty() || sections::contains(student, id));
        let due_ms = due_ms.map(|due_ms| due_ms.max(meeting.published_at_ms.unwrap_or(meeting.created_at_ms)));
        // Staff may enter the marks long after the meeting, so its date counts too.
        Ok(due_ms.is_some_and(|due_ms| absence::was_surely_away(student, due_ms))
            || (has_met && !self.0.iter().any(was_expected)))
    }
}

fn sections_at(student: &EnrollmentRecord, at_ms: i64) -> Vec<&String> {
    let former = student.former_sections.iter().find(|it| it.keeps_dates && it.until_ms > at_ms);
    former.map_or_else(|| sections::ids(student).collect(), |it| it.section_ids.iter().collect())
}
