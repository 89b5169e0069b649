//! What-if grades: a student's course grade with hypothetical scores.
//!
//! The server calculates them. Servers before version 0.4 can't, so for those `calculate` repeats their calculation.

use std::collections::BTreeMap;

use lectern_grading::contract::{self, AssignmentInfo, Outline};
use lectern_grading::results::CourseRules;
use lectern_grading::{Edition, Mark};
use lectern_proto::v1;
use lectern_text as text;

/// Maps assignment slugs to hypothetical scores, where `None` means no score.
pub type Scores = BTreeMap<String, Option<i64>>;

/// Converts hypothetical scores for a `ListMyGrades` request.
pub fn to_request(scores: &Scores) -> Vec<v1::WhatIfScore> {
    scores.iter().map(|(slug, score)| v1::WhatIfScore { assignment_slug: slug.clone(), score: *score }).collect()
}

/// Returns the result of hypothetical scores. `grades` are the rows of all pages, and `page` is the last response.
pub fn projection(grades: &[v1::MyGrade], page: &v1::ListMyGradesResponse, scores: &Scores) -> v1::GradeProjection {
    page.projection.clone().unwrap_or_else(|| {
        let policy = page.policy.clone().unwrap_or_default();
        calculate(&with_not_assigned(grades, &page.not_assigned), &page.groups, &policy, scores)
    })
}

/// Says what lateness leaves of the hypothetical scores. Returns `None` if it takes nothing.
pub fn deductions(scores: &Scores, projection: &v1::GradeProjection) -> Option<String> {
    let describe = |left: &v1::WhatIfScore| {
        let raw_score = (*scores.get(&left.assignment_slug)?)?;
        let parts = super::score_parts::ScoreParts { raw_score, late_penalty: raw_score - left.score(), curve: 0 };
        Some(format!("{}: {parts}, counts as {}.", text::clean(&left.assignment_slug), text::points(left.score())))
    };
    let sentences: Vec<String> = projection.after_deductions.iter().filter_map(describe).collect();
    (!sentences.is_empty()).then(|| sentences.join(" "))
}

/// Returns `grades` with the `not_assigned` assignments appended as excused work. Those assignments are for other
/// sections, but the course's formulas refer to them.
fn with_not_assigned(grades: &[v1::MyGrade], not_assigned: &[v1::GradebookColumn]) -> Vec<v1::MyGrade> {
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
    hypothetical: &Scores,
) -> v1::GradeProjection {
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
            not_assigned: false,
            done: row.attempts > 0 || (score.is_some() && !is_automatic),
            late: row.late,
        }
    };
    let outline = Outline { edition: Edition::Level10, ..Outline::new(groups, &assignments.collect::<Vec<_>>()) };
    let totals = outline.plan().totals(&grades.iter().map(mark).collect::<Vec<_>>());
    let dropped = grades.iter().zip(&totals.dropped).filter(|(_, dropped)| **dropped);
    v1::GradeProjection {
        total: Some(CourseRules::of(policy, &outline).grade(&totals, None).total),
        group_totals: contract::group_totals(groups, &totals),
        dropped: dropped.map(|(row, _)| row.assignment_slug.clone()).collect(),
        after_deductions: Vec::new(),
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
        let actual = with(&[]).total.unwrap();
        assert_eq!((actual.current, actual.current_level.as_str()), (Some(8_000), "F"));
        assert_eq!(with(&[]).dropped, ["hw2"]);
        let projected = with(&[("hw3", Some(10))]).total.unwrap();
        assert_eq!((projected.current, projected.current_level.as_str()), (Some(9_000), "A"));
        assert_eq!(with(&[("hw1", None)]).total.unwrap().current, Some(2_000), "the last score is never dropped");
        let excused = [v1::MyGrade { excused: true, ..row("hw1", None) }];
        let hypothetical = BTreeMap::from([("hw1".to_owned(), Some(POINT))]);
        assert_eq!(calculate(&excused, &[], &policy, &hypothetical).total.unwrap().current, None);
    }
}
