//! Checks assignment prerequisites. A prerequisite is a condition on a student's posted grades. A student who meets it
//! is *admitted*, and may submit the assignment.

use lectern_grading::Mark;
use lectern_grading::results::Prerequisite;
use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1::{Admission, ConditionState};

use crate::records::course_totals::Ledger;
use crate::records::{extension, grade, timed};
use crate::store::prelude::*;

/// Returns an assignment's prerequisite, or an empty string if it has none.
pub(crate) fn prerequisite(assignment: &AssignmentRecord) -> &str {
    assignment.settings.as_ref().map_or("", |settings| &settings.prerequisite)
}

/// Checks students against one assignment's prerequisite.
pub(crate) struct Admissions<'a> {
    assignment: &'a AssignmentRecord,
    ledger: Ledger,
    prerequisite: Prerequisite,
}

impl<'a> Admissions<'a> {
    /// Compiles an assignment's prerequisite. If there is no prerequisite, returns `None` without reading the store.
    pub(crate) fn open(store: &dyn Store, assignment: &'a AssignmentRecord) -> Result<Option<Self>> {
        if prerequisite(assignment).is_empty() {
            return Ok(None);
        }
        let mut ledger = Ledger::open(store, assignment.course_id())?;
        let prerequisite = ledger.rules.prerequisite(&assignment.slug, prerequisite(assignment));
        Ok(Some(Self { assignment, ledger, prerequisite }))
    }

    /// Checks a student as staff may see it, without anonymous work.
    pub(crate) fn of(&mut self, store: &dyn Store, user_id: &UserId) -> Result<Admission> {
        let marks = grade::posted_marks(store, &self.ledger, self.assignment.course_id(), user_id)?;
        self.decide(store, user_id, &marks)
    }

    /// Checks the calling student, who knows which anonymous work they have submitted.
    fn own(&mut self, store: &dyn Store, user_id: &UserId) -> Result<Admission> {
        let row = self.ledger.row(store, self.assignment.course_id(), user_id)?;
        let marks: Vec<Mark> = self.ledger.assignments.iter().map(|it| row.cell(it.number).mark(true)).collect();
        self.decide(store, user_id, &marks)
    }

    fn decide(&mut self, store: &dyn Store, user_id: &UserId, marks: &[Mark]) -> Result<Admission> {
        let admission = self.ledger.admission(&self.prerequisite, marks);
        let waived = self.assignment.overrides > 0 && extension::of_student(store, self.assignment, user_id)?.admitted;
        Ok(Admission { admitted: admission.admitted || waived, waived, ..admission })
    }
}

/// Checks the calling student against an assignment's prerequisite. Returns `None` if it has none.
pub(crate) fn of(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<Option<Admission>> {
    Admissions::open(store, assignment)?.map(|mut admissions| admissions.own(store, user_id)).transpose()
}

/// Checks the prerequisite for a submission. A timed assignment checks it only at the start, so that a changed grade
/// can't lock a student out of a running exam.
pub(crate) fn require_to_submit(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    if timed::is_timed(assignment) { Ok(()) } else { require(store, assignment, user_id) }
}

/// Refuses unless the student meets the assignment's prerequisite, or staff have waived it. In a team, only the student
/// who submits is checked.
pub(crate) fn require(store: &dyn Store, assignment: &AssignmentRecord, user_id: &UserId) -> Result<()> {
    let Some(admission) = of(store, assignment, user_id)?.filter(|admission| !admission.admitted) else {
        return Ok(());
    };
    let unmet = admission.conditions.iter().filter(|condition| condition.state() != ConditionState::Met);
    let unmet: Vec<&str> = unmet.map(|condition| &*condition.formula).collect();
    refuse(because::not_admitted(&assignment.slug, &unmet.join(" and ")))
}
