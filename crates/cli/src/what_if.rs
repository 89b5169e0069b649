//! What-if grades: calculates a student's course grade with hypothetical scores. The calculation runs locally and
//! matches the server's.

use std::collections::BTreeMap;

use lectern_grading::Mark;
use lectern_grading::contract::{self, AssignmentInfo};
use lectern_grading::results::CourseRules;
use lectern_proto::v1;

/// A course grade calculated from hypothetical scores.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Projection {
    /// The overall percentages for the course.
    pub total: v1::CourseTotal,
    /// The total of each assignment group, in order. The last entry has an empty id and covers assignments without a
    /// group.
    pub groups: Vec<v1::GroupTotal>,
    /// For each assignment, whether its score is dropped from the current grade.
    pub dropped: Vec<bool>,
}

/// Returns `grades` with the `not_assigned` assignments appended as excused work. Those assignments are for other
/// sections, but the course's formulas refer to them.
pub fn with_not_assigned(grades: &[v1::MyGrade], not_assigned: &[v1::GradebookColumn]) -> Vec<v1::MyGrade> {
    let excused = not_assigned.iter().map(|column| v1::MyGrade {
        assignment_id: column.assignment_id.clone(),
        assignment_slug: column.slug.clone(),
        group_id: column.group_id.clone(),
        points_possible: column.points_possible,
        excused: true,
        ..v1::MyGrade::default()
    });
    grades.iter().cloned().chain(excused).collect()
}

/// Calculates the course grade with some scores replaced.
///
/// `hypothetical` maps assignment slugs to scores, where `None` means no score. An excused assignment stays excused.
pub fn calculate(
    grades: &[v1::MyGrade],
    groups: &[v1::AssignmentGroup],
    policy: &v1::GradingPolicy,
    hypothetical: &BTreeMap<String, Option<i64>>,
) -> Projection {
    let assignments = grades.iter().map(|row| AssignmentInfo {
        assignment_id: &row.assignment_id,
        slug: &row.assignment_slug,
        group_id: &row.group_id,
        possible: row.points_possible,
    });
    let mark = |row: &v1::MyGrade| {
        let real = || row.grade.as_ref().map(|grade| grade.score);
        let score = hypothetical.get(&row.assignment_slug).copied().unwrap_or_else(real);
        let is_automatic = row.missing && !hypothetical.contains_key(&row.assignment_slug);
        Mark {
            score,
            excused: row.excused,
            done: row.attempts > 0 || (score.is_some() && !is_automatic),
            late: row.late,
        }
    };
    let rules = CourseRules::new(policy, groups, &assignments.clone().collect::<Vec<_>>());
    let totals = contract::plan(groups, assignments).totals(&grades.iter().map(mark).collect::<Vec<_>>());
    Projection {
        total: rules.grade(&totals, None).total,
        groups: contract::group_totals(groups, &totals),
        dropped: totals.dropped,
    }
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    fn row(slug: &str, score: Option<i64>) -> v1::MyGrade {
        v1::MyGrade {
            assignment_slug: slug.into(),
            assignment_id: format!("id-{slug}"),
            group_id: "g".into(),
            points_possible: 10 * POINT,
            grade: score.map(|score| v1::Grade { score: score * POINT, ..v1::Grade::default() }),
            ..v1::MyGrade::default()
        }
    }

    #[test]
    fn hypothetical_scores_replace_real_and_missing_scores() {
        let settings = v1::AssignmentGroupSettings {
            drop_lowest: 1,
            never_drop: vec!["id-hw1".into()],
            ..v1::AssignmentGroupSettings::default()
        };
        let group =
            v1::AssignmentGroup { group_id: "g".into(), settings: Some(settings), ..v1::AssignmentGroup::default() };
        let level = |name: &str, from| v1::GradingLevel { name: name.into(), from };
        let policy =
            v1::GradingPolicy { levels: vec![level("A", 9_000), level("F", 0)], ..v1::GradingPolicy::default() };
        let grades = [row("hw1", Some(8)), row("hw2", Some(2)), row("hw3", None)];
        let with = |hypothetical: &[(&str, Option<i64>)]| {
            let hypothetical = hypothetical
                .iter()
                .map(|(slug, score)| ((*slug).to_owned(), score.map(|score| score * POINT)))
                .collect();
            calculate(&grades, std::slice::from_ref(&group), &policy, &hypothetical)
        };
        let actual = with(&[]);
        assert_eq!((actual.total.current, actual.total.current_level.as_str()), (Some(8_000), "F"));
        assert_eq!(actual.dropped, [false, true, false]);
        let projected = with(&[("hw3", Some(10))]);
        assert_eq!((projected.total.current, projected.total.current_level.as_str()), (Some(9_000), "A"));
        assert_eq!(with(&[("hw1", None)]).total.current, Some(2_000), "the last score is never dropped");
        let excused = [v1::MyGrade { excused: true, ..row("hw1", None) }];
        let hypothetical = BTreeMap::from([("hw1".to_owned(), Some(POINT))]);
        assert_eq!(calculate(&excused, &[], &policy, &hypothetical).total.current, None);
    }
}
