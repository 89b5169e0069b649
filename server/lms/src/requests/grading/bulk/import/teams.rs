//! Gives a team's first score to the members who have no score in the file.

use std::collections::BTreeSet;

use super::Reader;
use crate::records::origin::Origin;
use crate::records::{anonymous, grade, team};
use crate::requests::grading::bulk::{Change, NewGrade, Plan};
use crate::store::prelude::*;

impl Reader<'_> {
    /// Plans the scores of the teammates whom the file leaves out. Call it after the last row.
    pub(super) fn score_teammates(&self, plan: &mut Plan) -> Result<()> {
        let mut planned = BTreeSet::new();
        let mut added = Vec::new();

        for change in &plan.changes {
            let Some(score) = self.first_team_score(plan, change)? else { continue };
            let assignment = &plan.assignments[change.assignment];

            for user_id in team::graded_with(self.view.store, assignment, &change.user_id, attempt(change))? {
                let key = (change.assignment, user_id.clone());
                if self.team_scores.contains_key(&key) || !planned.insert(key) {
                    continue;
                }

                let before = grade::grade(self.view.store, assignment.id(), &user_id)?;
                let after = self.new_grade(plan, assignment, &user_id, before.as_ref(), score)?;
                added.push(Change {
                    line: change.line,
                    student: anonymous::person(self.view, assignment, &user_id)?,
                    user_id,
                    assignment: change.assignment,
                    before,
                    after: NewGrade::Grade(Box::new(after)),
                });
            }
        }

        plan.changes.extend(added);
        Ok(())
    }

    /// Returns the file's score if it is for a team in which nobody has a score yet, and the members' rows agree.
    fn first_team_score(&self, plan: &Plan, change: &Change) -> Result<Option<i64>> {
        let in_file = |user_id: &UserId| self.team_scores.get(&(change.assignment, user_id.to_owned())).copied();
        let Some(score) = in_file(&change.user_id) else { return Ok(None) };

        let assignment_id = plan.assignments[change.assignment].id();
        let mut members = team::co_submitters(self.view.store, assignment_id, &change.user_id, attempt(change))?;
        members.push(change.user_id.clone());

        for member in &members {
            let stored = grade::grade(self.view.store, assignment_id, member)?;
            let has_score = stored.is_some_and(|stored| Origin::of(&stored) != Origin::Missing);
            if has_score || in_file(member).is_some_and(|theirs| theirs != score) {
                return Ok(None);
            }
        }
        Ok(Some(score))
    }
}

fn attempt(change: &Change) -> u32 {
    change.after.grade().map_or(0, |grade| grade.attempt)
}
