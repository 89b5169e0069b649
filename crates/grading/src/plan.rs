//! A course's grading structure, built once and reused to calculate each student's totals.

use crate::course::{Course, Group, Method, Rules, Work};

/// How an assignment counts towards the course grade.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Weighting {
    /// The index of the assignment's group in the rules passed to [`Plan::new`], or `None` if the assignment has no
    /// group.
    pub group: Option<usize>,
    /// The points possible.
    pub possible: i64,
    /// Whether the assignment is exempt from its group's drop rules.
    pub never_drop: bool,
}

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
    /// Creates a plan from each group's rules and the course's assignments.
    pub fn new(rules: &[Rules], assignments: &[Weighting]) -> Self {
        let group = |rules: &Rules| Group { rules: *rules, work: Vec::new() };
        let mut groups: Vec<Group> = rules.iter().chain([&Rules::default()]).map(group).collect();
        let positions = assignments
            .iter()
            .map(|weighting| {
                let at = weighting.group.filter(|at| *at < rules.len()).unwrap_or(rules.len());
                let Weighting { possible, never_drop, .. } = *weighting;
                groups[at].work.push(Work { possible, never_drop, ..Work::default() });
                (at, groups[at].work.len() - 1)
            })
            .collect();
        Self { groups, positions, method: Method::CURRENT }
    }

    pub(crate) fn with_method(self, method: Method) -> Self {
        Self { method, ..self }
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
    use super::*;
    use crate::Percent;

    #[test]
    fn maps_assignments_to_groups_and_back() {
        let rules = [Rules { drop_lowest: 1, ..Rules::default() }];
        let in_group = |group| Weighting { group, possible: 10, never_drop: false };
        let mut plan = Plan::new(&rules, &[in_group(Some(0)), in_group(None), in_group(Some(0)), in_group(Some(7))]);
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
