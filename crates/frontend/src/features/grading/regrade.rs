//! Lists and formats regrade requests for students and staff.

use lectern_proto::v1;
use serde_json::json;

use crate::features::courses::section::SectionArg;
use crate::features::grading::score_parts::ScoreParts;
use crate::features::json;
use crate::session::args::CourseArg;
use crate::session::{Result, Session};
use crate::text;
use crate::text::format::regrade_state;
use crate::text::table::{cut, keep, spare};

/// Returns the name of the request's reviewer, as shown to the staff. Returns an empty string once the request is
/// decided.
pub fn reviewer(regrade: &v1::Regrade) -> String {
    reviewer_or(regrade, INSTRUCTORS)
}

/// The reviewer shown to the staff when a request isn't assigned to a specific person.
pub const INSTRUCTORS: &str = "instructors";
/// The placeholder that students see instead of the reviewer's name. Students can't see who decides their request.
pub const STAFF: &str = "staff";

fn reviewer_or(regrade: &v1::Regrade, default_reviewer: &str) -> String {
    match (regrade.state(), &regrade.routed_to) {
        (v1::RegradeState::Active, Some(person)) => text::clean(&person.name),
        (v1::RegradeState::Active, None) => default_reviewer.into(),
        _ => String::new(),
    }
}

/// Formats the score before and after the regrade, such as `7 → 8.5 of 10`. Returns an empty string if the grade is
/// hidden from the caller.
pub fn scores(regrade: &v1::Regrade) -> String {
    let Some(before) = regrade.score_before else { return String::new() };
    let possible = text::points(regrade.points_possible);
    match regrade.score_after.filter(|after| *after != before) {
        Some(after) => format!("{} → {} of {possible}", text::points(before), text::points(after)),
        None => format!("{} of {possible}", text::points(before)),
    }
}

/// Describes a request's status, such as `pending (7 of 10), assigned to staff`. `default_reviewer` is [`INSTRUCTORS`] or
/// [`STAFF`].
pub fn describe_status(regrade: &v1::Regrade, default_reviewer: &str) -> String {
    let (scores, waits) = (scores(regrade), reviewer_or(regrade, default_reviewer));
    let scores = if scores.is_empty() { scores } else { format!(" ({scores})") };
    let waits = if waits.is_empty() { waits } else { format!(", assigned to {waits}") };
    format!("{}{scores}{waits}", regrade_state(regrade))
}

/// Returns the comma-separated names of the student's teammates, who share the grade.
pub fn team(regrade: &v1::Regrade) -> String {
    regrade.team.iter().map(|person| text::clean(&person.name)).collect::<Vec<_>>().join(", ")
}

/// Prints the course's regrade requests that the caller may see. `default_reviewer` is [`INSTRUCTORS`] or [`STAFF`].
pub async fn list(
    course: &CourseArg,
    open_only: bool,
    mine: bool,
    default_reviewer: &str,
    section: &SectionArg,
    session: &Session,
) -> Result<()> {
    let request = v1::ListRegradesRequest { course: course.to_string(), open_only, mine, ..Default::default() };
    let all = session.all_pages(request).await?;
    let threads = section.filter(course, all.regrades, session).await?;
    let value = json!({
        "open": all.open, "mine": all.mine, "regrades": threads.iter().map(json::thread).collect::<Vec<_>>(),
    });
    session.show(value, || {
        let rows = threads.iter().map(|thread| {
            let regrade = thread.regrade.clone().unwrap_or_default();
            let who: Vec<&str> = thread.author.iter().chain(&regrade.team).map(|person| &*person.username).collect();
            let new = if thread.unread_count > 0 { format!("{} new", thread.unread_count) } else { String::new() };
            let about = match &*regrade.criterion {
                "" => thread.assignment_slug.clone(),
                criterion => format!("{}: {criterion}", thread.assignment_slug),
            };
            let number = format!("{}/{}", thread.course_slug, thread.number);
            vec![
                number,
                about,
                who.join(", "),
                regrade_state(&regrade).into(),
                scores(&regrade),
                reviewer_or(&regrade, default_reviewer),
                new,
            ]
        });
        let columns = [
            keep("request"),
            cut("about"),
            keep("student"),
            keep("state"),
            keep("score"),
            spare("assigned to"),
            keep(""),
        ];
        text::table(&columns, rows, "No regrade requests.")
    })
}

/// Prints a regrade request's status after a change. See [`list`] for `default_reviewer`.
pub fn show(thread: &v1::Thread, default_reviewer: &str, session: &Session) -> Result<()> {
    session.show(json::thread(thread), || {
        let regrade = thread.regrade.clone().unwrap_or_default();
        let parts = ScoreParts::of_regrade(&regrade).and_then(ScoreParts::sentence);
        let parts = parts.map_or_default(|it| format!(" {it}."));
        let is_shared = regrade.outcome() == v1::RegradeOutcome::Granted && !regrade.team.is_empty();
        let team = if is_shared { format!(" The grade is shared with {}.", team(&regrade)) } else { String::new() };
        format!(
            "{}/{}: {}.{parts}{team}",
            thread.course_slug,
            thread.number,
            describe_status(&regrade, default_reviewer)
        )
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn status_includes_score_only_when_visible() {
        let hidden = v1::Regrade { state: v1::RegradeState::Active.into(), ..Default::default() };
        assert_eq!(describe_status(&hidden, STAFF), "pending, assigned to staff");
        let visible = v1::Regrade { score_before: Some(7 * POINT), points_possible: 10 * POINT, ..hidden };
        assert_eq!(describe_status(&visible, INSTRUCTORS), "pending (7 of 10), assigned to instructors");
        let outcome = v1::RegradeOutcome::Denied.into();
        let decided = v1::Regrade { state: v1::RegradeState::Resolved.into(), outcome, ..visible };
        assert_eq!(describe_status(&decided, STAFF), "declined (7 of 10)");
    }
}
