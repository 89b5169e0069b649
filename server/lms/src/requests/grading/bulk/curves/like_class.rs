//! Lets an assignment's curves reach the scores that lack them.

use lectern_proto::internal::v1::{CurveRecord, GradeRecord};

use crate::access::prelude::*;
use crate::records::curves;
use crate::requests::grading::bulk::Plan;
use crate::requests::grading::bulk::rule::Student;

/// Plans to curve the scores that skip a curve. If the students `are_named`, they also get the curves of the class or
/// of their section that weren't for them.
pub(in crate::requests::grading::bulk) fn plan(
    view: &View<'_>,
    plan: &mut Plan,
    students: Vec<Student>,
    are_named: bool,
) -> Result<()> {
    let assignment = plan.assignments[0].clone();
    let stored = curves::read(view.store, &assignment)?;
    if stored.curves.is_empty() {
        return refuse(because::no_curve_to_copy(&assignment.slug));
    }

    let mut record = stored.clone();
    if are_named {
        record.curves.clear();
        for curve in &stored.curves {
            record.curves.push(curve.clone());
            record.curves.extend(extension(view, plan, &stored.curves, curve, &students)?);
        }
    }

    for before in students.into_iter().filter_map(|student| student.grade) {
        let unskipped = GradeRecord { skipped_curve_ids: Vec::new(), ..before.clone() };
        let after = curves::apply(&record, &assignment, unskipped);
        if after == before {
            plan.unchanged += 1;
        } else {
            super::add_change(view, plan, before, after)?;
        }
    }

    super::unskip_curved(plan);
    if record != stored {
        plan.curves = Some(record);
    }
    Ok(())
}

/// Returns a copy of `curve` for those of the students who should have it but don't. `all` are the assignment's curves.
fn extension(
    view: &View<'_>,
    plan: &Plan,
    all: &[CurveRecord],
    curve: &CurveRecord,
    students: &[Student],
) -> Result<Option<CurveRecord>> {
    if !curve.original_change_id.is_empty() {
        return Ok(None);
    }

    let mut user_ids = Vec::new();
    for Student { user_id, .. } in students {
        let member = enrollment::find(view.store, plan.access.course.id(), user_id)?.unwrap_or_default();
        let is_in_section = !curve.section_id.is_empty() && sections::contains(&member, &curve.section_id);
        let has_it = all.iter().any(|it| super::origin_id(it) == curve.change_id && curves::is_for(it, user_id));
        if (curve.is_for_class || is_in_section) && !has_it {
            user_ids.push(user_id.to_string());
        }
    }
    if user_ids.is_empty() {
        return Ok(None);
    }

    user_ids.sort();
    Ok(Some(CurveRecord {
        change_id: String::new(),
        original_change_id: curve.change_id.clone(),
        is_for_class: false,
        except_user_ids: Vec::new(),
        user_ids,
        ..curve.clone()
    }))
}
