//! The warning before grades are posted or exported while their tests are queued or running, as after a deadline.

use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_session::{Result, Session, output};
use lectern_text as text;

use crate::ui::records::summaries;

/// The warning's name among the end-of-term warnings.
pub const KIND: &str = "waiting_tests";
/// More students than this are counted instead of named.
const MAX_NAMED: usize = 3;

/// Returns the warning about one assignment's submissions. If `users` isn't empty, only their work counts.
pub fn warning(slug: &str, rows: &[v1::SubmissionSummary], users: &[String]) -> Option<String> {
    sentence(describe(slug, rows, users).as_slice())
}

/// Reads the warning about an assignment, or about the whole course if the assignment's slug is empty.
pub async fn read(scope: &AssignmentRef, users: &[String], session: &Session) -> Result<Option<String>> {
    let mut items = Vec::new();
    for slug in slugs(scope, session).await? {
        let request = v1::GetCheckerRequest { course: scope.course.clone(), assignment: slug.clone() };
        let counts = match session.call(request).await {
            Ok(found) => found.counts.unwrap_or_default(),
            Err(error) if error.is_transient() => return Err(error),
            // The request that posts or exports the grades reports a wrong name or a missing right.
            Err(_) => continue,
        };

        if counts.waiting + counts.running > 0 {
            let rows = summaries(&AssignmentRef::new(&scope.course, &slug), false, session).await?;
            items.extend(describe(&slug, &rows, users));
        }
    }
    Ok(sentence(&items))
}

/// Warns a subcommand's user. It doesn't ask, because that would stop a released script that runs at a terminal.
pub async fn warn(scope: &AssignmentRef, users: &[String], session: &Session) -> Result<()> {
    if let Some(warning) = read(scope, users, session).await? {
        output::note(&format!("warning: {warning} Run this again once `test show` has nothing waiting or running."));
    }
    Ok(())
}

/// Returns the scope's assignment, or else all of the course's assignments that have tests.
async fn slugs(scope: &AssignmentRef, session: &Session) -> Result<Vec<String>> {
    if !scope.assignment.is_empty() {
        return Ok(vec![scope.assignment.clone()]);
    }
    let all = session.list(v1::ListAssignmentsRequest { course: scope.course.clone(), ..Default::default() }).await?;
    Ok(all.into_iter().filter(|it| it.has_checker).map(|it| it.slug).collect())
}

/// Says whose work waits, such as `hw1 (ada, bob)`.
fn describe(slug: &str, rows: &[v1::SubmissionSummary], users: &[String]) -> Option<String> {
    let mut names = Vec::new();
    for student in rows.iter().filter(|row| row.awaits_tests && !row.excused).filter_map(|row| row.submitter.as_ref()) {
        let is_named = |user: &String| *user == student.user_id || user.eq_ignore_ascii_case(&student.username);
        if users.is_empty() || users.iter().any(is_named) {
            names.push(text::clean(&student.username));
        }
    }

    match names.len() {
        0 => None,
        1..=MAX_NAMED => Some(format!("{slug} ({})", names.join(", "))),
        count => Some(format!("{slug} ({count} students)")),
    }
}

fn sentence(items: &[String]) -> Option<String> {
    (!items.is_empty()).then(|| format!("Tests haven't finished, so these grades may change: {}.", items.join(", ")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::grading::grades::above_total::tests::row;

    #[test]
    fn names_few_students_and_counts_many() {
        let waiting = |name| v1::SubmissionSummary { awaits_tests: true, ..row(name, |_| {}) };
        let mut rows = ["ada", "bob", "cy", "dora"].map(waiting).to_vec();
        rows.extend([row("tested", |_| {}), v1::SubmissionSummary { excused: true, ..waiting("excused") }]);

        assert_eq!(describe("hw1", &rows, &[]).unwrap(), "hw1 (4 students)");
        assert_eq!(describe("hw1", &rows, &["BOB".into(), "tested".into()]).unwrap(), "hw1 (bob)");
        assert_eq!(warning("hw1", &rows, &["tested".into()]), None);
    }
}
