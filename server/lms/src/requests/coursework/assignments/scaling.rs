//! Scales the typed scores in the command that changes an assignment's points, so that no interruption falls between.

use lectern_proto::internal::v1::AssignmentRecord;
use lectern_proto::v1;
use lectern_proto::v1::change_grades_request::What;
use lectern_proto::v1::grade_rule::How;

use crate::access::prelude::*;
use crate::records::assignment::points_possible;
use crate::requests::grading::bulk;
use crate::requests::grading::recalculation::catch_up;
use crate::rules::settle::batches::{self, Consent};

/// Returns the bulk change that `update` asks for, or `None` if there is nothing to scale.
pub(crate) fn request(
    store: &dyn Store,
    before: &AssignmentRecord,
    update: &v1::UpdateAssignmentRequest,
) -> StoreResult<Option<v1::ChangeGradesRequest>> {
    let from = points_possible(before);
    let to = update.settings.as_ref().map_or(0, |settings| settings.points_possible);
    let has_factor = from > 0 && to > 0 && from != to;
    if !update.scale_scores || !has_factor || !store.contains_prefix(tables::Grades, before.id())? {
        return Ok(None);
    }

    Ok(Some(v1::ChangeGradesRequest {
        course: update.course.clone(),
        assignment: update.assignment.clone(),
        what: Some(What::Rule(v1::GradeRule { how: Some(How::ScaleFrom(from)), ..Default::default() })),
        reason: update.reason.clone(),
        ..Default::default()
    }))
}

/// Recalculates the grades for the new points, and then scales them.
pub(super) fn run(tx: &mut Tx<'_, '_>, scaling: &v1::ChangeGradesRequest, consent: Consent) -> Result<()> {
    batches::start(tx, consent)?;
    catch_up::before_next_step(tx, &scaling.course)?;
    let change_id = bulk::change_grades(tx, scaling)?.change_id;
    bulk::undo::mark_as_change_of_points(tx, &scaling.course, &change_id)
}
