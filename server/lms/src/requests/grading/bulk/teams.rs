//! Handles team grades in bulk changes.
//!
//! An imported row applies to a single student, unless it is the first score of the team (`import/teams.rs`). A rule
//! that names students applies to each of them individually. A course-wide rule keeps a team's grade shared, even if the
//! rule skips an excused member.
//!
//! If everyone who submitted together gets the same score, that score remains the team's grade. Grading the team again
//! then replaces the score for all members. If the scores differ, each score becomes an individual grade, and later
//! team grades don't change it. The preview lists the team members that the file or rule leaves out.
//! `rules/team_files.rs` has the last word on the scores of a file.

use std::collections::{BTreeMap, BTreeSet};

use crate::access::prelude::*;
use crate::records::{anonymous, curves, grade, team};
use crate::requests::grading::bulk::{NewGrade, Plan, SkippedGrade, rule};
use crate::store::phrases::rows;

/// Marks a planned grade as individual if it differs from a teammate's. Teammates without a planned change are added to
/// `Plan::skipped`.
pub(crate) fn mark_individual_grades(view: &View<'_>, plan: &mut Plan) -> Result<()> {
    let mut planned_scores: BTreeMap<(usize, String), i64> = BTreeMap::new();
    for change in &plan.changes {
        if let NewGrade::Grade(grade) = &change.after {
            planned_scores.insert((change.assignment, change.user_id.to_string()), curves::shown_raw_score(grade));
        }
    }

    let mut skipped_teammates = BTreeSet::new();
    for change in &mut plan.changes {
        let NewGrade::Grade(grade) = &mut change.after else { continue };
        let at = change.assignment;
        let assignment = &plan.assignments[change.assignment];
        let user_id = &change.user_id;
        for other in team::graded_with(view.store, assignment, user_id, grade.attempt)? {
            if !team::enrollment_matches(view.store, assignment.course_id(), &other, enrollment::is_graded_student)? {
                continue;
            }

            let theirs = grade::grade(view.store, assignment.id(), &other)?;
            let after = planned_scores.get(&(at, other.to_string())).copied();
            if after.or(theirs.as_ref().map(curves::shown_raw_score)) == Some(curves::shown_raw_score(grade)) {
                continue;
            }

            grade.own = true;
            grade.from_file &= plan.action != rule::ACTION;
            if after.is_none()
                && plan.access.sees_user(view.store, &other)?
                && skipped_teammates.insert((at, other.clone()))
            {
                plan.skipped.push(SkippedGrade {
                    student: anonymous::person(view, assignment, &other)?,
                    assignment: at,
                    score: theirs.as_ref().map(grade::score),
                    reason: rows::changed_alone(&change.student.username),
                });
            }
        }
    }
    Ok(())
}
