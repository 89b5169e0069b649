//! A course's grading structure, built once and reused to calculate each student's totals.

use std::collections::BTreeSet;

use lectern_proto::v1::AssignmentGroupSettings;

use crate::contract::Outline;
use crate::course::{Course, Group, Method, Rules, Work};

/// A student's result for an assignment.
#[allow(clippy::struct_excessive_bools, reason = "independent facts")]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mark {
    /// The effective score, or `None` if ungraded.
    pub score: Option<i64>,
    /// Whether the student is excused from the assignment.
    pub excused: bool,
    /// Whether the assignment is only for other students. `excused` is then set too.
    pub not_assigned: bool,
    /// Whether the student did the work: they submitted it, or a person gave it credit.
    pub done: bool,
    /// Whether the work counts as late.
    pub late: bool,
}

impl Mark {
    /// Returns true if the student has the assignment, but is excused from it.
    pub fn is_excused(&self) -> bool {
        self.excused && !self.not_assigned
    }

    /// Returns true if the work counts but has no score.
    pub fn is_open(&self) -> bool {
        self.score.is_none() && !self.excused
    }
}

/// A course's groups and assignments.
///
/// Ungrouped assignments go in an extra group with default rules. That group has no weight, so it only counts if the
/// course is unweighted.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Plan {
    groups: Vec<Group>,
    /// For each assignment, the index of its group and its index within that group.
    positions: Vec<(usize, usize)>,
    method: Method,
}

/// A student's totals, and which of their assignments were dropped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    /// The course and group totals. The last group holds the ungrouped assignments.
    pub course: Course,
    /// For each assignment, whether it is dropped from the current grade.
    pub dropped: Vec<bool>,
    /// For each assignment, whether it is dropped from the final grade.
    pub dropped_in_final: Vec<bool>,
    /// The marks that the totals were calculated from.
    pub marks: Vec<Mark>,
}

impl Plan {
    /// Creates a plan for a course's groups and published assignments.
    pub(crate) fn new(outline: &Outline<'_>, method: Method) -> Self {
        let mut groups: Vec<Group> = Vec::new();
        let mut never_drop_ids: BTreeSet<String> = BTreeSet::new();
        for group in outline.groups {
            let AssignmentGroupSettings { weight, drop_lowest, drop_highest, bonus, never_drop, .. } =
                group.settings.clone().unwrap_or_default();
            groups.push(Group { rules: Rules { weight, drop_lowest, drop_highest, bonus }, work: Vec::new() });
            never_drop_ids.extend(never_drop);
        }
        groups.push(Group::default());

        let mut positions = Vec::new();
        for assignment in outline.published() {
            let group = outline.groups.iter().position(|group| group.group_id == assignment.group_id);
            let group = group.unwrap_or(outline.groups.len());
            let never_drop = never_drop_ids.contains(assignment.assignment_id);
            positions.push((group, groups[group].work.len()));
            groups[group].work.push(Work { possible: assignment.possible, never_drop, ..Work::default() });
        }
        Self { groups, positions, method }
    }

    /// Calculates a student's totals. Panics unless `marks` has exactly one entry per assignment.
    pub fn totals(&mut self, marks: &[Mark]) -> Totals {
        assert_eq!(marks.len(), self.positions.len(), "expected one mark per assignment");
        for ((group, at), mark) in self.positions.iter().zip(marks) {
            let work = &mut self.groups[*group].work[*at];
            (work.score, work.excused) = (mark.score, mark.excused);
        }
        let course = Course::calculate_as(&self.groups, self.method);
        let dropped = |is_final: bool| {
            self.positions
                .iter()
                .map(|(group, at)| {
                    let totals = &course.groups[*group];
                    let tally = if is_final { &totals.r#final } else { &totals.current };
                    tally.dropped.binary_search(at).is_ok()
                })
                .collect()
        };
        Totals { dropped: dropped(false), dropped_in_final: dropped(true), course, marks: marks.to_vec() }
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::v1::AssignmentGroup;

    use super::*;
    use crate::Percent;
    use crate::contract::AssignmentInfo;

    #[test]
    fn maps_assignments_to_groups_and_back() {
        let settings = Some(AssignmentGroupSettings { drop_lowest: 1, ..AssignmentGroupSettings::default() });
        let groups = [AssignmentGroup { group_id: "hw".into(), settings, ..AssignmentGroup::default() }];
        let in_group = |group_id| AssignmentInfo { assignment_id: "", slug: "", group_id, possible: 10 };
        let mut plan = Plan::new(&Outline::new(&groups, &["hw", "", "hw", "unknown"].map(in_group)), Method::CURRENT);
        let marks = [Some(9), Some(2), Some(4), None].map(|score| Mark { score, ..Mark::default() });
        let totals = plan.totals(&marks);
        assert_eq!(totals.dropped, [false, false, true, false]);
        assert_eq!(totals.course.current, Some(Percent(5_500)), "11 of 20");
        assert_eq!(totals.course.r#final, Some(Percent(3_667)), "11 of 30");
        assert_eq!(totals.course.groups.len(), 2);
        let again = plan.totals(&[Mark::default(); 4]);
        assert_eq!(
            (again.course.current, again.dropped),
            (None, vec![false; 4]),
            "no state carries over from the previous call"
        );
    }
}
