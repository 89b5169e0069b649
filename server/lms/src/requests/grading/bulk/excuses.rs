//! The excuses that are part of an import. They are saved with its grades, so that one undo covers both.

use std::collections::BTreeMap;

use lectern_proto::internal::v1::{AssignmentRecord, BulkGradeRecord};
use lectern_proto::v1;

use crate::access::prelude::*;
use crate::records::anonymous;
use crate::records::gradebook_rows::Row;
use crate::requests::deadlines::extensions;
use crate::requests::grading::bulk::{Plan, check_change_limit, find_assignment};
use crate::store::phrases;
use crate::store::phrases::rows;

/// The planned changes, by assignment id and user id.
pub(crate) type Excuses = BTreeMap<(String, String), Excuse>;

/// An excuse that begins or ends.
pub(crate) struct Excuse {
    pub slug: String,
    student: v1::PersonRef,
    begins: bool,
    /// The student's score, unless it is anonymous.
    score: Option<i64>,
}

/// Adds an import's excuses to its plan.
pub(super) fn plan(view: &View<'_>, plan: &mut Plan, excuses: &[v1::ExcusedWork]) -> Result<()> {
    for work in excuses {
        let assignment = find_assignment(view.store, &plan.access, &work.assignment)?;
        let student = enrollment::require_student(view.store, &plan.access, &work.user)?;
        let begins = true;
        plan_one(view, plan, &assignment, student.user_id(), begins)?;
        check_change_limit(plan)?;
    }
    Ok(())
}

/// Plans to begin or end an excuse, unless that has already happened.
pub(super) fn plan_one(
    view: &View<'_>,
    plan: &mut Plan,
    assignment: &AssignmentRecord,
    user_id: &UserId,
    begins: bool,
) -> Result<()> {
    plan.access.require_instructor()?;
    let cell = Row::read(view.store, assignment.course_id(), user_id)?.cell(assignment.number);
    if cell.excused == begins || assignment.deleted {
        return Ok(());
    }

    let excuse = Excuse {
        slug: assignment.slug.clone(),
        student: lookup::person(view.store, user_id)?,
        begins,
        score: if anonymous::is_active(assignment) { None } else { cell.score },
    };
    plan.excuses.insert((assignment.assignment_id.clone(), user_id.into()), excuse);
    Ok(())
}

/// Returns the rows that the preview of an undo has for its excuses. The sender of an import already knows them.
pub(super) fn preview(plan: &Plan) -> Vec<v1::GradeChange> {
    if plan.undoes.is_none() {
        return Vec::new();
    }
    plan.excuses.values().map(undo_row).collect()
}

fn undo_row(excuse: &Excuse) -> v1::GradeChange {
    let note = if excuse.begins { rows::excused_again() } else { rows::no_longer_excused() };
    v1::GradeChange {
        student: Some(excuse.student.clone()),
        assignment_slug: excuse.slug.clone(),
        before: excuse.score,
        after: excuse.score,
        kept: phrases::render(&note),
        ..v1::GradeChange::default()
    }
}

/// Makes the changes, and saves the former state. The bulk change must have saved its grades already.
pub(super) fn apply(
    tx: &mut Tx<'_, '_>,
    access: &CourseAccess,
    excuses: Excuses,
    change_id: &str,
    reason: &str,
) -> Result<()> {
    for ((assignment_id, user_id), excuse) in excuses {
        let assignment_id = AssignmentId::new(&assignment_id);
        extensions::set_excused(tx, access, assignment_id, excuse.student, excuse.begins, reason)?;

        let key = (change_id, assignment_id, UserId::new(&user_id));
        let saved = tx.store.get(tables::BulkGrades, key)?;
        let saved = saved.unwrap_or_else(|| BulkGradeRecord { only_excuse: true, ..BulkGradeRecord::default() });
        tx.put(tables::BulkGrades, key, &BulkGradeRecord { was_excused: Some(!excuse.begins), ..saved });
    }
    Ok(())
}
