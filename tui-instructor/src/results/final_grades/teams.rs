//! Finds teams whose members have different scores, although nobody graded them individually.

use std::collections::BTreeMap;

use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{Result, Session};
use lectern_text as text;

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

/// Lists such teams, as in `red (hw1: ada 8, bob 6)`. It compares raw scores, because each member has their own late
/// days and curves.
pub(super) fn unequal(work: &[v1::SubmissionSummary]) -> Vec<String> {
    let mut teams: BTreeMap<_, Vec<(&str, i64)>> = BTreeMap::new();
    for row in work {
        let (Some(team), Some(student), Some(grade)) = (&row.team, &row.submitter, &row.grade) else { continue };
        if !grade.own && !row.excused {
            // Somebody who joined after the team had submitted doesn't share its score.
            let has_submitted = row.attempts > 0;
            let members = teams.entry((&row.assignment_slug, &team.name, &team.team_id, has_submitted)).or_default();
            members.push((&student.username, grade.entered_score - grade.curve_points));
        }
    }

    let mut found = Vec::new();
    for ((slug, team, ..), members) in teams {
        if members.iter().any(|(_, score)| *score != members[0].1) {
            let scores: Vec<_> =
                members.iter().map(|(name, score)| format!("{name} {}", text::points(*score))).collect();
            found.push(format!("{} ({slug}: {})", text::clean(team), scores.join(", ")));
        }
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
        let reasons: [fn(&mut v1::SubmissionSummary); 6] = [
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
