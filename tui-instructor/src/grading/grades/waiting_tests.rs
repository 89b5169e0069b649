//! The warning before grades are posted or exported while their tests are queued or running, as after a deadline,
//! or have ended without a score.

use lectern_frontend::session::args::AssignmentRef;
use lectern_frontend::session::{Result, Session, output};
use lectern_frontend::text;
use lectern_proto::v1;

use crate::ui::names::is_among;
use crate::ui::records::summaries;

/// The warning's name among the end-of-term warnings.
pub const KIND: &str = "waiting_tests";
/// More students than this are counted instead of named.
const MAX_NAMED: usize = 3;

/// Returns the warning about one assignment's submissions. If `users` isn't empty, only their work counts.
pub fn warning(slug: &str, rows: &[v1::SubmissionSummary], users: &[String]) -> Option<String> {
    let waiting = describe(slug, rows, users, is_waiting);
    let outdated = describe(slug, rows, users, is_outdated);
    let unscored = describe(slug, rows, users, is_unscored);
    sentences(waiting.as_slice(), outdated.as_slice(), unscored.as_slice())
}

/// Reads the warning about an assignment, or about the whole course if the assignment's slug is empty.
pub async fn read(scope: &AssignmentRef, users: &[String], session: &Session) -> Result<Option<String>> {
    let mut waiting = Vec::new();
    let mut outdated = Vec::new();
    let mut unscored = Vec::new();
    let mut held = Vec::new();
    for slug in slugs(scope, session).await? {
        let request = v1::GetCheckerRequest { course: scope.course.clone(), assignment: slug.clone() };
        let (counts, rerun) = match session.call(request).await {
            Ok(found) => (found.counts.unwrap_or_default(), found.rerun),
            Err(error) if error.is_transient() => return Err(error),
            // The request that posts or exports the grades reports a refusal.
            Err(_) => continue,
        };

        let open_rerun = rerun.filter(|it| !it.applied);
        let is_finished = |rerun: &v1::Rerun| rerun.done >= rerun.total && counts.waiting + counts.running == 0;
        let awaits_consent = open_rerun.as_ref().is_some_and(|it| it.held > 0 && is_finished(it));

        if counts.waiting + counts.running + counts.failed > 0 || open_rerun.is_some() {
            let rows = summaries(&AssignmentRef::new(&scope.course, &slug), false, session).await?;
            let pending = if awaits_consent { &mut held } else { &mut waiting };
            pending.extend(describe(&slug, &rows, users, is_waiting));
            outdated.extend(describe(&slug, &rows, users, is_outdated));
            unscored.extend(describe(&slug, &rows, users, is_unscored));
        }
    }

    let mut parts = Vec::from_iter(sentences(&waiting, &outdated, &unscored));
    if !held.is_empty() {
        parts.push(format!("Lower scores from corrected tests wait in `test rerun`: {}.", held.join(", ")));
    }
    Ok((!parts.is_empty()).then(|| parts.join(" ")))
}

/// Warns a subcommand's user. It doesn't ask, because scripts run at terminals too.
pub async fn warn(scope: &AssignmentRef, users: &[String], session: &Session) -> Result<()> {
    if let Some(warning) = read(scope, users, session).await? {
        output::note(&format!("warning: {warning} Check `test show`, then run this again."));
    }
    Ok(())
}

/// Returns a sentence about the grades that posting has left out, with a space before it. It is empty if there are none.
pub fn not_posted(count: u32) -> String {
    if count == 0 {
        return String::new();
    }
    format!(" Not posted, because the tests or `test rerun` may change them: {count}.")
}

/// Returns the scope's assignment, or else all of the course's assignments that have tests.
async fn slugs(scope: &AssignmentRef, session: &Session) -> Result<Vec<String>> {
    if !scope.assignment.is_empty() {
        return Ok(vec![scope.assignment.clone()]);
    }
    let all = session.list(v1::ListAssignmentsRequest::of(&scope.course)).await?;
    Ok(all.into_iter().filter(|it| it.has_checker).map(|it| it.slug).collect())
}

fn is_waiting(row: &v1::SubmissionSummary) -> bool {
    row.awaits_tests
}

/// Returns true if the tests have scored an earlier attempt, but ended without a score for the one that counts.
fn is_outdated(row: &v1::SubmissionSummary) -> bool {
    let counted = row.counted.unwrap_or_default().attempt;
    !row.awaits_tests && row.grade.as_ref().is_some_and(|grade| grade.by_checker && grade.attempt < counted)
}

/// Returns true if the tests have ended without a score, and no other sentence names the work.
fn is_unscored(row: &v1::SubmissionSummary) -> bool {
    row.unscored && !is_waiting(row) && !is_outdated(row)
}

/// Says whose work is affected, such as `hw1 (ada, bob)`.
fn describe(
    slug: &str,
    rows: &[v1::SubmissionSummary],
    users: &[String],
    is_affected: fn(&v1::SubmissionSummary) -> bool,
) -> Option<String> {
    let mut names = Vec::new();
    for student in rows.iter().filter(|row| is_affected(row) && !row.excused).filter_map(|row| row.submitter.as_ref()) {
        if is_among(student, users) {
            names.push(text::clean(&student.username));
        }
    }

    match names.len() {
        0 => None,
        1..=MAX_NAMED => Some(format!("{slug} ({})", names.join(", "))),
        count => Some(format!("{slug} ({count} students)")),
    }
}

fn sentences(waiting: &[String], outdated: &[String], unscored: &[String]) -> Option<String> {
    let mut sentences = Vec::new();
    if !waiting.is_empty() {
        sentences.push(format!("Tests haven't finished, so these grades may change: {}.", waiting.join(", ")));
    }
    if !outdated.is_empty() {
        sentences.push(format!("These grades are for an earlier attempt: {}.", outdated.join(", ")));
    }
    if !unscored.is_empty() {
        sentences.push(format!("The tests gave no score, so this work needs your grade: {}.", unscored.join(", ")));
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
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

        assert_eq!(describe("hw1", &rows, &[], is_waiting).unwrap(), "hw1 (4 students)");
        assert_eq!(describe("hw1", &rows, &["BOB".into(), "tested".into()], is_waiting).unwrap(), "hw1 (bob)");
        assert_eq!(warning("hw1", &rows, &["tested".into()]), None);
    }

    #[test]
    fn names_work_without_a_score() {
        let unscored = v1::SubmissionSummary { unscored: true, grade: None, ..row("ada", |_| {}) };
        let found = warning("hw1", &[unscored, row("bob", |_| {})], &[]);

        assert_eq!(found.unwrap(), "The tests gave no score, so this work needs your grade: hw1 (ada).");
    }

    #[test]
    fn names_grades_whose_newer_attempt_has_no_score() {
        let counted = Some(v1::Counted { attempt: 2, ..Default::default() });
        let rows = [row("ada", |grade| grade.attempt = 1), row("bob", |grade| grade.attempt = 2)];
        let found = warning("hw1", &rows.map(|row| v1::SubmissionSummary { counted, ..row }), &[]);

        assert_eq!(found.unwrap(), "These grades are for an earlier attempt: hw1 (ada).");
    }
}
