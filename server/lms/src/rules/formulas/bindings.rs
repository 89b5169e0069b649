//! Stores which groups and assignments a course's formulas refer to, so that the formulas keep their meaning when the
//! course changes.

use lectern_grading::results::Occasion;
use lectern_proto::internal::v1::{BoundName, BoundPair, BoundPlaces, FormulaBindings, GradingPolicyRecord};
use lectern_proto::v1::EventKind;

use crate::access::prelude::*;
use crate::records::outline::StoredOutline;
use crate::records::policy;

/// Stores what a course's formulas refer to, after a formula or an assignment has changed.
pub(crate) fn bind(tx: &mut Tx<'_, '_>, course_id: &CourseId, occasion: Occasion) -> Result<()> {
    let mut course = StoredOutline::read(&*tx.store, course_id)?;
    course.bind(occasion);

    let record = policy::read(&*tx.store, course_id)?;
    if record.bindings != course.bindings {
        tx.put(tables::GradingPolicies, course_id, &GradingPolicyRecord { bindings: course.bindings, ..record });
    }
    Ok(())
}

/// Gives the formulas of a copied course the meaning that they have in `original`. Groups and assignments are matched by
/// their slugs. Does nothing if the formulas differ.
pub(crate) fn bind_like(tx: &mut Tx<'_, '_>, access: &CourseAccess, original: &str) -> Result<()> {
    access.require_open()?;
    let original = CourseAccess::open(&*tx.store, &tx.actor, original)?;
    original.require_staff()?;

    let original = StoredOutline::read(&*tx.store, original.course.id())?;
    let course_id = access.course.id();
    let copy = StoredOutline::read(&*tx.store, course_id)?;
    if original.policy.columns != copy.policy.columns || original.policy.results != copy.policy.results {
        return Ok(());
    }
    let Some(bindings) = &original.bindings else { return Ok(()) };

    let mut record = policy::read(&*tx.store, course_id)?;
    record.bindings = Some(with_new_ids(bindings, |id| id_in_copy(&original, &copy, id)));
    tx.put(tables::GradingPolicies, course_id, &record);
    tx.event(EventKind::Grading, course_id, course_id, Audience::Course);

    bind(tx, course_id, Occasion::OtherChange)
}

/// Returns the id that a group or an assignment of `original` has in `copy`.
fn id_in_copy(original: &StoredOutline, copy: &StoredOutline, id: &str) -> Option<String> {
    if let Some(group) = original.groups.iter().find(|group| group.group_id == id) {
        let copied = copy.groups.iter().find(|copied| copied.slug == group.slug)?;
        return Some(copied.group_id.clone());
    }

    let assignment = original.assignments.iter().find(|assignment| assignment.assignment_id == id)?;
    let copied = copy.assignments.iter().find(|copied| copied.slug == assignment.slug)?;
    Some(copied.assignment_id.clone())
}

/// Replaces each id in `bindings`. Drops the bindings for which `new_id` has no replacement.
fn with_new_ids(bindings: &FormulaBindings, new_id: impl Fn(&str) -> Option<String>) -> FormulaBindings {
    let new_name = |name: &BoundName| {
        let id = new_id(&name.id)?;
        Some(BoundName { name: name.name.clone(), id })
    };
    let new_pair = |pair: &BoundPair| {
        let first_id = new_id(&pair.first_id)?;
        let second_id = new_id(&pair.second_id)?;
        Some(BoundPair { first_id, second_id })
    };
    let new_places = |places: &BoundPlaces| {
        let group_id = new_id(&places.group_id)?;
        Some(BoundPlaces { group_id, slugs: places.slugs.clone() })
    };

    FormulaBindings {
        names: bindings.names.iter().filter_map(new_name).collect(),
        pairs: bindings.pairs.iter().filter_map(new_pair).collect(),
        repeated_ids: bindings.repeated_ids.iter().filter_map(|id| new_id(id)).collect(),
        places: bindings.places.iter().filter_map(new_places).collect(),
    }
}
