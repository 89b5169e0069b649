//! Converts between API messages and this crate's types. The cluster and the clients' "what if" previews share this
//! code.

use std::collections::BTreeSet;

use lectern_proto::internal::v1::FormulaBindings;
use lectern_proto::v1::{AssignmentGroup, CourseTotal, GradingPolicy, GroupTotal};

use crate::{Edition, Level, Percent, Scheme, SchemeError, Totals};

/// The properties of an assignment that affect the course grade.
#[derive(Clone, Copy, Debug)]
pub struct AssignmentInfo<'a> {
    /// The assignment's id.
    pub assignment_id: &'a str,
    /// The assignment's short name, as formulas use it.
    pub slug: &'a str,
    /// The id of the assignment's group, or empty if it has no group.
    pub group_id: &'a str,
    /// The points possible.
    pub possible: i64,
}

/// Everything in a course that its grading rules refer to.
#[derive(Clone, Debug, Default)]
pub struct Outline<'a> {
    /// The assignment groups, oldest first.
    pub groups: &'a [AssignmentGroup],
    /// The published and unpublished assignments, oldest first.
    pub assignments: Vec<AssignmentInfo<'a>>,
    /// The ids of the unpublished assignments.
    pub drafts: BTreeSet<&'a str>,
    /// Each assignment's slug and prerequisite, if it has one.
    pub prerequisites: Vec<(&'a str, &'a str)>,
    /// What the formulas were bound to.
    pub bindings: FormulaBindings,
    /// The version of the calculation.
    pub edition: Edition,
}

impl<'a> Outline<'a> {
    /// Describes a course whose assignments are all published.
    pub fn new(groups: &'a [AssignmentGroup], assignments: &[AssignmentInfo<'a>]) -> Self {
        Self { groups, assignments: assignments.to_vec(), ..Self::default() }
    }

    pub(crate) fn published(&self) -> impl Iterator<Item = AssignmentInfo<'a>> {
        self.assignments.iter().copied().filter(|it| !self.drafts.contains(it.assignment_id))
    }
}

/// Builds the letter grade scheme from a course's grading policy.
pub fn scheme(policy: &GradingPolicy) -> Result<Scheme, SchemeError> {
    let levels = policy.levels.iter().map(|level| Level { name: level.name.clone(), from: Percent(level.from) });
    Scheme::new(levels.collect())
}

/// Returns each group's totals. The last entry has an empty id and covers the ungrouped assignments.
pub fn group_totals(groups: &[AssignmentGroup], totals: &Totals) -> Vec<GroupTotal> {
    let ids = groups.iter().map(|group| &*group.group_id).chain([""]);
    ids.zip(&totals.course.groups)
        .map(|(group_id, sums)| GroupTotal {
            group_id: group_id.into(),
            current_score: sums.current.score,
            current_possible: sums.current.possible,
            final_score: sums.r#final.score,
            final_possible: sums.r#final.possible,
            ..GroupTotal::default()
        })
        .collect()
}

/// Returns the percentage that the registrar gets. A grade that was set by name, such as Incomplete, has none.
pub fn final_percent(total: &CourseTotal) -> Option<i64> {
    total.r#override.or(total.r#final).filter(|_| total.override_label.is_empty())
}

/// Returns true if an instructor replaced the calculated final grade with a percentage or a label.
pub fn is_set_by_hand(total: &CourseTotal) -> bool {
    total.r#override.is_some() || !total.override_label.is_empty()
}

/// Returns true if the registrar would get no grade, because a formula fails and no grade was set by hand.
pub fn is_not_calculable(total: &CourseTotal) -> bool {
    !total.problem.is_empty() && !is_set_by_hand(total)
}
