//! Recalculates the grades of one batch of students.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::{AssignmentRecord, EnrollmentRecord, ScheduledRecalculation};
use lectern_proto::v1::CourseState;

use crate::access::prelude::*;
use crate::records::gradebook_rows::{Cell, Row};
use crate::records::{anonymous, assignment, dates};
use crate::rules::rubrics::half_scored;
use crate::rules::settle::facts::{RuleChange, Rules, Trigger};
use crate::rules::settle::student::Student;
use crate::rules::settle::team_limits::TeamLimits;
use crate::rules::settle::write::{self, Summary};

/// How far a batch got.
#[derive(Clone, Copy, Default)]
pub(crate) struct Progress {
    pub(crate) visited: usize,
    /// The number of gradebook cells and attempts read.
    pub(crate) work: usize,
}

impl Progress {
    /// Returns the student after whom the next batch starts, or `None` if there is no next batch. `students` is what
    /// [`next_students`] returned for `limit`.
    pub(crate) fn resume_after(self, students: &[EnrollmentRecord], limit: usize) -> Option<&UserId> {
        let is_finished = self.visited == students.len() && students.len() < limit;
        if is_finished {
            return None;
        }
        students[..self.visited].last().map(HasUserId::user_id)
    }
}

/// Returns up to `limit` enrolments after `after_user_id`. If `user_ids` isn't empty, only those users are included.
pub(crate) fn next_students(
    store: &dyn Store,
    course_id: &CourseId,
    user_ids: &[String],
    after_user_id: &UserId,
    limit: usize,
) -> StoreResult<Vec<EnrollmentRecord>> {
    if user_ids.is_empty() {
        let cursor = tables::Enrollments.key((course_id, after_user_id));
        let after = if after_user_id.is_empty() { None } else { Some(cursor.as_slice()) };
        let rows = store.records(tables::Enrollments, course_id, after, Order::Ascending, limit)?;
        return Ok(rows.into_iter().map(|(_, enrollment)| enrollment).collect());
    }

    let mut students = Vec::new();
    for user_id in user_ids {
        if students.len() == limit {
            break;
        }

        let user_id = UserId::new(user_id);
        if user_id > after_user_id
            && let Some(student) = enrollment::find(store, course_id, user_id)?
        {
            students.push(student);
        }
    }
    Ok(students)
}

/// Recalculates the grades of `students`, stopping after about `max_work` gradebook cells and attempts.
pub(crate) fn settle_students(
    tx: &mut Tx<'_, '_>,
    job: &ScheduledRecalculation,
    students: &[EnrollmentRecord],
    max_work: usize,
) -> Result<Progress> {
    let mut progress = Progress::default();
    let Some(course) = tx.store.get(tables::Courses, job.course_id())? else { return Ok(progress) };
    if course.state() == CourseState::Deleted {
        return Ok(progress);
    }

    let rules = Rules::read(&*tx.store, &course)?;
    let listed = listed_assignments(&*tx.store, job)?;
    let assignments = if job.assignment_ids.is_empty() { rules.assignments(&*tx.store)? } else { &listed };

    let mut batch = Vec::new();
    for student in students {
        if progress.work >= max_work {
            break;
        }

        let targets = Targets::find(&*tx.store, job, &rules, assignments, student)?;
        progress.visited += 1;
        progress.work += targets.work;
        if !targets.assignments.is_empty() {
            batch.push(targets);
        }
    }

    // With anonymous grading, shuffle the students. Otherwise the order of the audit entries would reveal who has which
    // anonymous number.
    if let Some(assignment) = assignments.iter().find(|assignment| anonymous::is_active(assignment)) {
        anonymous::shuffle(&*tx.store, assignment, &mut batch, |targets| targets.user_id.as_str())?;
    }

    if job.unfreeze {
        for Targets { user_id, assignments, .. } in &batch {
            for assignment in assignments {
                half_scored::before_unfreezing(tx, &course, assignment, user_id, job.lower)?;
            }
        }
    }

    settle_batch(tx, &rules, &trigger(job), &batch)?;
    Ok(progress)
}

/// Returns the published assignments among those that `job` lists, each once.
fn listed_assignments(store: &dyn Store, job: &ScheduledRecalculation) -> StoreResult<Vec<AssignmentRecord>> {
    let assignment_ids: BTreeSet<&String> = job.assignment_ids.iter().collect();

    let mut listed = Vec::new();
    for assignment_id in assignment_ids {
        let key = (job.course_id(), AssignmentId::new(assignment_id));
        if let Some(assignment) = store.get(tables::Assignments, key)?
            && !assignment.deleted
            && assignment::is_published(&assignment)
        {
            listed.push(assignment);
        }
    }
    Ok(listed)
}

fn trigger(job: &ScheduledRecalculation) -> Trigger<'static> {
    if job.scores_only {
        return Trigger::Refresh;
    }

    let lower_since = if job.lower { Some(job.index) } else { None };
    Trigger::Rules(RuleChange { lower_since, unfreeze: job.unfreeze })
}

fn settle_batch(tx: &mut Tx<'_, '_>, rules: &Rules<'_>, trigger: &Trigger<'_>, batch: &[Targets<'_>]) -> Result<()> {
    let mut summary = Summary::default();
    let mut teams = TeamLimits::default();
    for targets in batch {
        let student = Student::read(&tx.view(), rules, &mut teams, targets.user_id, &targets.assignments, trigger)?;
        write::student(tx, rules.course, &student, &mut summary)?;
    }

    summary.finish(tx, rules.course)
}

/// The assignments on which a recalculation can change one student's grade.
struct Targets<'a> {
    user_id: &'a UserId,
    assignments: Vec<&'a AssignmentRecord>,
    /// The number of gradebook cells and attempts to read for them.
    work: usize,
}

impl<'a> Targets<'a> {
    /// Decides from the student's gradebook row, which is much cheaper than reading their work.
    fn find(
        store: &dyn Store,
        job: &ScheduledRecalculation,
        rules: &Rules<'_>,
        assignments: &'a [AssignmentRecord],
        student: &'a EnrollmentRecord,
    ) -> Result<Self> {
        let mut targets = Self { user_id: student.user_id(), assignments: Vec::new(), work: 0 };
        let is_listed = job.user_ids.is_empty() || job.user_ids.binary_search(&student.user_id).is_ok();
        if !is_listed {
            return Ok(targets);
        }

        let row = Row::read(store, job.course_id(), student.user_id())?;
        let gets_missing_scores = rules.policy.missing_percent.is_some() && enrollment::is_current_student(student);
        for assignment in assignments {
            let cell = row.cell(assignment.number);
            let may_change = if job.only_scored {
                cell.score.is_some()
            } else if cell.attempts == 0 {
                let can_be_missing = assignment.settings.as_ref().is_some_and(dates::takes_submissions);
                cell.score.is_some() || (gets_missing_scores && can_be_missing)
            } else {
                !job.skip_on_time || may_depend_on_lateness(cell)
            };

            if may_change {
                targets.assignments.push(assignment);
                targets.work += 1 + cell.attempts as usize;
            }
        }
        Ok(targets)
    }
}

/// Returns true if dates or late rules can matter for submitted work. A cell shows only whether the counted attempt is
/// late, so any other attempt may be.
fn may_depend_on_lateness(cell: Cell) -> bool {
    let was_scored_before_submitting = cell.score.is_some() && cell.graded_attempt == 0;
    cell.late || cell.attempts > 1 || cell.frozen || was_scored_before_submitting
}
