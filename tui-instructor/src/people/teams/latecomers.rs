//! Finds members who have no work although a teammate has some. A submission counts only for those who were members at
//! the time, so a latecomer gets neither the work nor its grade.

use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{OptionalRead as _, Result, Session};
use lectern_frontend::text;
use lectern_grading::doubts;
use lectern_proto::v1;

use super::Teams;
use crate::ui::names;
use crate::ui::records::summaries;

/// A member who has no part in a teammate's submission.
#[derive(Clone, Debug, PartialEq)]
pub struct Latecomer {
    username: String,
    assignment: String,
    team: v1::Team,
    /// The username of a teammate who has a submission.
    teammate: String,
    /// That teammate's score, if the work is graded.
    score: Option<i64>,
}

impl Latecomer {
    /// Returns an item for a list, such as `bob (hw1, submitted by ada)`.
    pub fn label(&self) -> String {
        format!("{} ({}, submitted by {})", self.username, self.assignment, self.teammate)
    }

    fn warning(&self, course: &str) -> String {
        let Self { username, teammate, .. } = self;
        let hw = AssignmentRef::new(course, &self.assignment);
        let score = self.score.map_or_else(|| "SCORE".into(), text::points);
        format!(
            "warning: {teammate}'s submission of {hw} doesn't count for {username}, who is in {} too. Ask the team to \
             submit again, or run: grade set {hw} {username} {score} --only true",
            text::clean(&self.team.name)
        )
    }
}

/// Finds the latecomers in the students' work on any number of assignments. A member who has left is none.
pub fn find(work: &[v1::SubmissionSummary]) -> Vec<Latecomer> {
    let latecomer = |(row, theirs): (&v1::SubmissionSummary, &v1::SubmissionSummary)| {
        Some(Latecomer {
            username: row.submitter.as_ref()?.username.clone(),
            assignment: row.assignment_slug.clone(),
            team: row.team.clone()?,
            teammate: theirs.submitter.as_ref()?.username.clone(),
            score: theirs.grade.as_ref().map(|grade| grade.entered_score),
        })
    };
    doubts::left_out(work).into_iter().filter(|(row, _)| !row.has_left).filter_map(latecomer).collect()
}

/// Reads the latecomers of all assignments that use a team set.
pub(super) async fn read(teams: &Teams, session: &Session) -> Result<Vec<Latecomer>> {
    let Teams { course, team_set } = teams;
    let mut found = Vec::new();
    for assignment in assignment::all(course, session).await? {
        let set_id = assignment.settings.as_ref().map_or("", |settings| &settings.team_set);
        if is_partly_submitted(&assignment) && (assignment.team_set == *team_set || set_id == team_set) {
            found.extend(find(&summaries(&AssignmentRef::new(course, &assignment.slug), false, session).await?));
        }
    }
    Ok(found)
}

fn is_partly_submitted(assignment: &v1::Assignment) -> bool {
    assignment.counts.is_some_and(|counts| (1..counts.students).contains(&counts.submitted))
}

/// Warns about the latecomers of the team that has changed, or else of all teams in the set.
pub(super) async fn warn_after_team_change(teams: &Teams, team: Option<&v1::Team>, session: &Session) {
    for latecomer in read(teams, session).await.or_warn("what the teams have submitted").unwrap_or_default() {
        if team.is_none_or(|team| team.team_id == latecomer.team.team_id) {
            session.note(&latecomer.warning(&teams.course));
        }
    }
}

/// Warns about the latecomers in the user's team. Call this after grading the user's work.
pub async fn warn_after_grading(hw: &AssignmentRef, user: &str, session: &Session) {
    let is_user = |it: &v1::PersonRef| names::is_named(it, user);
    for latecomer in of_assignment(hw, session).await.or_warn("the student's team").unwrap_or_default() {
        if latecomer.team.members.iter().any(is_user) {
            session.note(&latecomer.warning(&hw.course));
        }
    }
}

async fn of_assignment(hw: &AssignmentRef, session: &Session) -> Result<Vec<Latecomer>> {
    let assignment = assignment::get(hw, session).await?;
    if assignment.team_set.is_empty() || !is_partly_submitted(&assignment) {
        return Ok(Vec::new());
    }
    Ok(find(&summaries(hw, false, session).await?))
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    type Edit = fn(&mut v1::SubmissionSummary, &mut v1::SubmissionSummary);

    fn person(name: &str) -> v1::PersonRef {
        v1::PersonRef { user_id: name.into(), username: name.into(), name: name.into() }
    }

    fn team(name: &str, members: &[&str]) -> v1::Team {
        v1::Team { team_id: name.into(), members: members.iter().copied().map(person).collect(), ..Default::default() }
    }

    /// Ada has submitted alone, and is now in a team with Bob.
    fn labels(edit: Edit) -> Vec<String> {
        let row = |name| v1::SubmissionSummary {
            submitter: Some(person(name)),
            assignment_slug: "hw1".into(),
            ..Default::default()
        };
        let mut ada = v1::SubmissionSummary { attempts: 1, ..row("ada") };
        let mut bob = v1::SubmissionSummary { team: Some(team("red", &["ada", "bob"])), ..row("bob") };
        edit(&mut ada, &mut bob);
        find(&[ada, bob]).iter().map(Latecomer::label).collect()
    }

    #[test]
    fn finds_a_member_without_work() {
        let edits: [Edit; 5] = [
            |_, _| {},
            |ada, _| ada.team = Some(team("red", &["ada", "cy"])),
            |ada, _| ada.team = Some(team("blue", &["ada"])),
            |_, bob| bob.grade = Some(v1::Grade::default()),
            |_, bob| bob.grade = Some(v1::Grade { automatic: true, entered_score: POINT, ..Default::default() }),
        ];
        for (index, edit) in edits.into_iter().enumerate() {
            assert_eq!(labels(edit), ["bob (hw1, submitted by ada)"], "{index}");
        }
    }

    #[test]
    fn settled_or_unrelated_work_is_not_listed() {
        let edits: [Edit; 6] = [
            |ada, _| ada.attempts = 0,
            |ada, _| ada.assignment_slug = "hw2".into(),
            |ada, _| ada.team = Some(team("blue", &["ada", "cy"])),
            |_, bob| bob.excused = true,
            |_, bob| bob.grade = Some(v1::Grade { own: true, ..Default::default() }),
            |_, bob| bob.grade = Some(v1::Grade { entered_score: POINT, ..Default::default() }),
        ];
        for (index, edit) in edits.into_iter().enumerate() {
            assert!(labels(edit).is_empty(), "{index}");
        }
    }
}
