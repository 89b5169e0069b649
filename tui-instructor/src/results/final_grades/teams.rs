//! Finds teams whose members have different scores, although nobody graded them individually.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session};
use lectern_frontend::text;
use lectern_grading::doubts;
use lectern_proto::v1;

use crate::ui::records::summaries;

/// Returns the students' work on the published team assignments.
pub(super) async fn read(
    course: &str,
    assignments: &[v1::Assignment],
    session: &Session,
) -> Result<Vec<v1::SubmissionSummary>> {
    let mut work = Vec::new();
    for assignment in assignments {
        if assignment.settings.as_ref().is_some_and(|it| it.published && !it.team_set.is_empty()) {
            work.extend(summaries(&AssignmentRef::new(course, &assignment.slug), false, session).await?);
        }
    }
    Ok(work)
}

/// Lists such teams with their raw scores, as in `red (hw1: ada 8, bob 6)`.
pub(super) fn unequal(work: &[v1::SubmissionSummary]) -> Vec<String> {
    let work: Vec<_> = work.iter().filter(|row| !row.has_left).cloned().collect();
    let mut found = Vec::new();
    for team in doubts::unequal_teams(&work) {
        let scores: Vec<_> =
            team.members.iter().map(|(name, score)| format!("{name} {}", text::points(*score))).collect();
        found.push(format!("{} ({}: {})", text::clean(team.name), team.assignment, scores.join(", ")));
    }
    found
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    fn member(username: &str, points: i64) -> v1::SubmissionSummary {
        v1::SubmissionSummary {
            submitter: Some(v1::PersonRef { username: username.into(), ..Default::default() }),
            team: Some(v1::Team { name: "red".into(), ..Default::default() }),
            grade: Some(v1::Grade { entered_score: points * POINT, ..Default::default() }),
            assignment_slug: "hw1".into(),
            ..Default::default()
        }
    }

    #[test]
    fn names_each_members_score() {
        assert_eq!(unequal(&[member("ada", 8), member("bob", 6)]), ["red (hw1: ada 8, bob 6)"]);
    }

    #[test]
    fn intended_differences_are_not_listed() {
        let reasons: [fn(&mut v1::SubmissionSummary); 7] = [
            |row| row.has_left = true,
            |row| row.attempts = 1,
            |row| row.excused = true,
            |row| row.assignment_slug = "hw2".into(),
            |row| row.team.as_mut().unwrap().name = "blue".into(),
            |row| row.grade.as_mut().unwrap().own = true,
            |row| row.grade.as_mut().unwrap().curve_points = 2 * POINT,
        ];

        for reason in reasons {
            let mut ada = member("ada", 8);
            reason(&mut ada);
            assert!(unequal(&[ada.clone(), member("bob", 6)]).is_empty(), "{ada:?}");
        }
    }
}
