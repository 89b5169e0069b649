//! Warns about members who joined a team after the team submitted. These members get neither the team's submission nor
//! its grade. `team set` and `grade set` both print this warning.

use lectern_features::coursework::submission as work;
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{OptionalRead as _, Query as _, Result, Session, output};
use lectern_text as text;

use super::Teams;

/// Warns about members who joined a team after it had already submitted work. Call this after changing a team.
pub async fn warn_after_team_change(teams: &Teams, team: &v1::Team, session: &Session) {
    if session.is_json() {
        return;
    }
    let warnings = team_change_warnings(teams, team, session).await.or_warn("what the team has submitted");
    for warning in warnings.unwrap_or_default() {
        output::note(&warning);
    }
}

async fn team_change_warnings(teams: &Teams, team: &v1::Team, session: &Session) -> Result<Vec<String>> {
    let Teams { course, team_set } = teams;
    let mut warnings = Vec::new();
    for assignment in session.list(v1::ListAssignmentsRequest { course: course.clone(), ..Default::default() }).await? {
        let set_id = assignment.settings.as_ref().map_or("", |settings| &settings.team_set);
        let has_work = assignment.counts.is_some_and(|counts| counts.submitted > 0);
        if has_work && (assignment.team_set == *team_set || set_id == team_set) {
            let assignment = AssignmentRef::new(course, &assignment.slug);
            warnings.extend(late_member_warning(&assignment, team, &submissions(&assignment, session).await?));
        }
    }
    Ok(warnings)
}

async fn submissions(assignment: &AssignmentRef, session: &Session) -> Result<Vec<v1::SubmissionSummary>> {
    let AssignmentRef { course, assignment } = assignment.clone();
    session.list(v1::ListSubmissionsRequest { course, assignment, ..Default::default() }).await
}

/// Warns about members who joined the user's team after the team submitted. Call this after grading the user's work.
pub async fn warn_after_grading(assignment: &AssignmentRef, user: &str, session: &Session) {
    if session.is_json() {
        return;
    }
    if let Some(warning) = grading_warning(assignment, user, session).await.or_warn("the student's team").flatten() {
        output::note(&warning);
    }
}

async fn grading_warning(assignment: &AssignmentRef, user: &str, session: &Session) -> Result<Option<String>> {
    let Some(team_at_submission) = work::get(assignment, user, 0, session).await?.team else { return Ok(None) };
    let team_set = lectern_features::coursework::assignment::get(assignment, session).await?.team_set;
    let teams = Teams::of(&assignment.course, &team_set).run(session).await?;
    let Some(current_team) = teams.into_iter().find(|team| team.team_id == team_at_submission.team_id) else {
        return Ok(None);
    };
    Ok(late_member_warning(assignment, &current_team, &submissions(assignment, session).await?))
}

/// Returns a warning about the members who have no grade and aren't part of the team's submission. The warning names
/// these members and explains how to grade them. Returns `None` if there are no such members.
fn late_member_warning(assignment: &AssignmentRef, team: &v1::Team, rows: &[v1::SubmissionSummary]) -> Option<String> {
    let row_of = |member: &v1::PersonRef| {
        rows.iter().find(|row| row.submitter.as_ref().is_some_and(|person| person.user_id == member.user_id))
    };
    let rows: Vec<(&v1::PersonRef, &v1::SubmissionSummary)> =
        team.members.iter().filter_map(|member| Some((member, row_of(member)?))).collect();
    let is_from_team = |row: &v1::SubmissionSummary| row.team.as_ref().is_some_and(|it| it.team_id == team.team_id);
    let (_, submitted) = rows.iter().find(|(_, row)| row.attempts > 0 && is_from_team(row))?;
    let ungraded = rows.iter().filter(|(_, row)| row.attempts == 0 && row.grade.is_none());
    let names: Vec<&str> = ungraded.map(|(member, _)| &*member.username).collect();
    let first = *names.first()?;
    let score = submitted.grade.as_ref().map_or_else(|| "SCORE".into(), |grade| text::points(grade.entered_score));
    let (verb, them) = if names.len() == 1 { ("has", first) } else { ("have", "each of them") };
    Some(format!(
        "{} joined {} after the team submitted {assignment}, and {verb} no grade for it.\nTo give {them} the team's \
         grade: grade set {assignment} {first} {score} --only true",
        names.join(", "),
        text::clean(&team.name)
    ))
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn warns_about_late_member_until_graded() {
        let person = |name: &str| v1::PersonRef { user_id: name.into(), username: name.into(), name: name.into() };
        let team = v1::Team {
            team_id: "red".into(),
            name: "Red".into(),
            members: ["olga", "pavel", "quinn"].map(person).into(),
            ..Default::default()
        };
        let row = |name: &str, attempts, score: Option<i64>| v1::SubmissionSummary {
            submitter: Some(person(name)),
            attempts,
            team: (attempts > 0).then(|| team.clone()),
            grade: score.map(|score| v1::Grade { entered_score: score * POINT, ..Default::default() }),
            ..Default::default()
        };
        let assignment: AssignmentRef = "cs101/trio".parse().unwrap();
        let rows = |score, quinn_score| [row("olga", 1, score), row("pavel", 1, score), row("quinn", 0, quinn_score)];
        let warning = late_member_warning(&assignment, &team, &rows(None, None)).unwrap();
        assert!(
            warning.starts_with("quinn joined Red after the team submitted cs101/trio, and has no grade"),
            "{warning}"
        );
        assert!(warning.ends_with("grade set cs101/trio quinn SCORE --only true"), "{warning}");
        let warning = late_member_warning(&assignment, &team, &rows(Some(9), None)).unwrap();
        assert!(warning.ends_with("grade set cs101/trio quinn 9 --only true"), "{warning}");
        assert_eq!(late_member_warning(&assignment, &team, &rows(Some(9), Some(9))), None);
        assert_eq!(
            late_member_warning(&assignment, &team, &["olga", "pavel", "quinn"].map(|name| row(name, 0, None))),
            None
        );
    }
}
