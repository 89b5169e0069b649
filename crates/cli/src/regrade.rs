//! Regrade requests: lists and descriptions, for students and staff.

use lectern_proto::v1;
use serde_json::json;

use crate::args::CourseArg;
use crate::format::regrade_state;
use crate::table::{cut, keep, spare};
use crate::{Result, Session, json, text};

/// Names the person who has to decide, for the staff; empty after the decision.
pub fn waits_for(regrade: &v1::Regrade) -> String {
    waits_for_or(regrade, INSTRUCTORS)
}

/// The people who decide if nobody is named, as the staff read it.
pub const INSTRUCTORS: &str = "instructors";
/// The same as students read it. They do not see who decides.
pub const STAFF: &str = "staff";

fn waits_for_or(regrade: &v1::Regrade, unnamed: &str) -> String {
    match (regrade.state(), &regrade.routed_to) {
        (v1::RegradeState::Active, Some(person)) => text::clean(&person.name),
        (v1::RegradeState::Active, None) => unnamed.into(),
        _ => String::new(),
    }
}

/// Describes the scores that the caller may know: `7 → 8.5 of 10`.
pub fn scores(regrade: &v1::Regrade) -> String {
    let Some(before) = regrade.score_before else { return String::new() };
    let possible = text::points(regrade.points_possible);
    match regrade.score_after.filter(|after| *after != before) {
        Some(after) => format!("{} → {} of {possible}", text::points(before), text::points(after)),
        None => format!("{} of {possible}", text::points(before)),
    }
}

/// Describes a request: `open (7 of 10), waits for staff`. `unnamed` is [`INSTRUCTORS`] or [`STAFF`].
pub fn standing(regrade: &v1::Regrade, unnamed: &str) -> String {
    let (scores, waits) = (scores(regrade), waits_for_or(regrade, unnamed));
    let scores = if scores.is_empty() { scores } else { format!(" ({scores})") };
    let waits = if waits.is_empty() { waits } else { format!(", waits for {waits}") };
    format!("{}{scores}{waits}", regrade_state(regrade))
}

/// Names the other members of the student's team, who share the grade.
pub fn team(regrade: &v1::Regrade) -> String {
    regrade.team.iter().map(|person| text::clean(&person.name)).collect::<Vec<_>>().join(", ")
}

/// Prints the requests of a course that the caller may see; `unnamed` is [`INSTRUCTORS`] or [`STAFF`].
pub async fn list(course: &CourseArg, open_only: bool, mine: bool, unnamed: &str, session: &Session) -> Result<()> {
    let (mut threads, mut page_token) = (Vec::new(), String::new());
    let last = loop {
        let request = v1::ListRegradesRequest { course: course.to_string(), open_only, mine, page_token, page_size: 0 };
        let mut page = session.call(request).await?;
        threads.append(&mut page.regrades);
        if page.next_page_token.is_empty() {
            break page;
        }
        page_token = page.next_page_token;
    };
    let value = json!({
        "open": last.open, "mine": last.mine, "regrades": threads.iter().map(json::thread).collect::<Vec<_>>(),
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
                waits_for_or(&regrade, unnamed),
                new,
            ]
        });
        let columns = [
            keep("request"),
            cut("about"),
            keep("student"),
            keep("state"),
            keep("score"),
            spare("waits for"),
            keep(""),
        ];
        text::table(&columns, rows, "No regrade requests.")
    })
}

/// Prints the state of a request after a change; `unnamed` as in [`list`].
pub fn show(thread: &v1::Thread, unnamed: &str, session: &Session) -> Result<()> {
    session.show(json::thread(thread), || {
        let regrade = thread.regrade.clone().unwrap_or_default();
        format!("{}/{}: {}.", thread.course_slug, thread.number, standing(&regrade, unnamed))
    })
}

#[cfg(test)]
mod tests {
    use lectern_proto::POINT;

    use super::*;

    #[test]
    fn a_request_is_told_with_what_its_reader_may_know() {
        let hidden = v1::Regrade { state: v1::RegradeState::Active.into(), ..Default::default() };
        assert_eq!(standing(&hidden, STAFF), "open, waits for staff");
        let seen = v1::Regrade { score_before: Some(7 * POINT), points_possible: 10 * POINT, ..hidden };
        assert_eq!(standing(&seen, INSTRUCTORS), "open (7 of 10), waits for instructors");
        let outcome = v1::RegradeOutcome::Denied.into();
        let decided = v1::Regrade { state: v1::RegradeState::Resolved.into(), outcome, ..seen };
        assert_eq!(standing(&decided, STAFF), "denied (7 of 10)");
    }
}
