//! Finds the excused work that a student makes up in another section.
//!
//! A scheme in points credits excused work. A student who sits another section's exam instead of their own must not get
//! that credit on top of the exam's points.

use std::collections::BTreeMap;

use lectern_grading::Mark;
use lectern_proto::internal::v1::AssignmentRecord;

use crate::records::{assignment, audience};

/// Marks excused work for some sections as not assigned, for as long as the student has more such work in its group than
/// their own section has. `marks` has one entry for each assignment.
pub(crate) fn drop_replaced(assignments: &[AssignmentRecord], marks: &mut [Mark]) {
    let is_limited = |it: &AssignmentRecord| !audience::section_ids(it).is_empty();
    let mut replaced = Vec::new();
    for (at, excused) in assignments.iter().enumerate() {
        if !marks[at].is_excused() || !is_limited(excused) {
            continue;
        }

        let mut own = 0;
        let mut by_section: BTreeMap<&String, SectionWork> = BTreeMap::new();
        for (index, other) in assignments.iter().enumerate() {
            if !is_limited(other) || assignment::group_id(other) != assignment::group_id(excused) {
                continue;
            }

            own += usize::from(!marks[index].not_assigned);
            for section_id in audience::section_ids(other) {
                let work = by_section.entry(section_id).or_default();
                work.count += 1;
                work.is_foreign |= marks[index].not_assigned && !replaced.contains(&index);
            }
        }

        // Compare with the student's own section. For a student who has moved, use the section that has the most work.
        if by_section.values().any(|work| !work.is_foreign) {
            by_section.retain(|_, work| !work.is_foreign);
        }

        marks[at].not_assigned = by_section.values().all(|work| work.count < own);
        if marks[at].not_assigned {
            replaced.push(at);
        }
    }
}

/// One section's work in an assignment group.
#[derive(Default)]
struct SectionWork {
    count: usize,
    /// True if the student doesn't have all of it, so that it isn't their own section.
    is_foreign: bool,
}
