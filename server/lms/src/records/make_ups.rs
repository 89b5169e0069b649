//! Finds the excused work that a student makes up in another section.
//!
//! A scheme in points credits excused work. A student who sits another section's exam instead of their own must not get
//! that credit on top of the exam's points.

use std::collections::BTreeMap;

use lectern_grading::Mark;
use lectern_proto::internal::v1::AssignmentRecord;

use crate::records::{assignment, audience};

/// Marks excused work for some sections as not assigned, for as long as the student has more such work in its group than
/// any one section has. `marks` has one entry for each assignment.
pub(crate) fn drop_replaced(assignments: &[AssignmentRecord], marks: &mut [Mark]) {
    let is_limited = |it: &AssignmentRecord| !audience::section_ids(it).is_empty();
    for (at, excused) in assignments.iter().enumerate() {
        if !marks[at].is_excused() || !is_limited(excused) {
            continue;
        }
        let mut own = 0;
        let mut by_section: BTreeMap<&String, usize> = BTreeMap::new();
        for (other, mark) in assignments.iter().zip(&*marks) {
            if is_limited(other) && assignment::group_id(other) == assignment::group_id(excused) {
                own += usize::from(!mark.not_assigned);
                for section_id in audience::section_ids(other) {
                    *by_section.entry(section_id).or_default() += 1;
                }
            }
        }
        marks[at].not_assigned = by_section.values().all(|count| *count < own);
    }
}
