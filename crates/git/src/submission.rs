//! Submitting a commit, and what the person who pushed it reads.

use std::path::Path;
use std::time::Duration;

use lectern_cli::args::AssignmentRef;
use lectern_cli::assignment::{accepted, accepts};
use lectern_cli::{Error, Result, Session, guest, lateness, output, receipt, starter, submission, text};
use lectern_client::{HandIn, Stage, hand_in_once};
use lectern_proto::MAX_FILE_BYTES;
use lectern_proto::v1::{self, SubmissionType};
use serde_json::json;

use crate::{checks, commit};

/// The folder in the repository for the files of the commit.
const FILES: &str = "lectern-files";
/// The longest wait for the nodes to say which of them has the submission.
const PATIENCE: Duration = Duration::from_secs(2);

/// A push to submit.
pub struct Push<'a> {
    /// The id of the commit.
    pub commit: &'a str,
    /// The assignment.
    pub assignment: AssignmentRef,
    /// The person accepts what lateness costs.
    pub late: bool,
}

/// Submits a commit, unless it is the latest attempt already.
pub async fn submit(push: &Push<'_>, session: &Session) -> Result<()> {
    let Push { commit, assignment, late } = push;
    session.require_token()?;
    let AssignmentRef { course, assignment: slug } = assignment.clone();
    let known = session.call(v1::GetAssignmentRequest { course: course.clone(), assignment: slug.clone() }).await?;
    let found = known.assignment.clone().unwrap_or_default();
    let comment = format!("git commit {commit}");
    let latest = submission::latest(assignment, session).await?;
    if let Some(latest) = latest.as_ref().filter(|latest| latest.comment == comment) {
        return report(latest, None, "submitted already", session).await;
    }
    if let Some(cost) = cost(assignment, &known).filter(|_| !late) {
        return Err(Error::local_file(format!("{cost} To submit it late: git push -o late")));
    }
    let settings = found.settings.clone().unwrap_or_default();
    if !accepts(&settings, &[SubmissionType::Directory, SubmissionType::Files]) {
        return Err(Error::local_file(format!("{assignment} accepts {}, and no files", accepted(&settings))));
    }
    let most_bytes = if settings.max_file_bytes == 0 { MAX_FILE_BYTES } else { settings.max_file_bytes };
    let files = commit::files(commit, Path::new(FILES), most_bytes.min(MAX_FILE_BYTES))?;
    let (files, directory) = starter::own_work(assignment, &found, files)?;
    if files.is_empty() {
        return Err(Error::local_file("this commit has no files of yours"));
    }
    // The same commit after another attempt is a new attempt: the person went back to it.
    let after = latest.map_or(0, |latest| latest.attempt);
    let name = format!("{} {commit} {after}", found.assignment_id);
    let what = HandIn { course, assignment: slug, comment, files, directory, text: String::new() };
    let (client, dirs) = (session.client(), session.profiles().dirs());
    let handed_in = hand_in_once(client, dirs, &session.owner(), &what, &name, &on_stage).await?;
    match (handed_in.submission, handed_in.extension_request) {
        (Some(submission), _) => report(&submission, handed_in.counted, "submitted", session).await,
        (None, Some(request)) => Err(Error::PastLockDate {
            message: format!(
                "{assignment} is closed. Your work is kept as late-work request {}, and your instructor decides on it.",
                request.request_id
            ),
        }),
        (None, None) => Err(Error::local_file("the server answered with neither a submission nor a request")),
    }
}

fn on_stage(stage: Stage<'_>) {
    if let Stage::Unkept(problem) = stage {
        output::note(&format!("warning: {problem}"));
    }
}

/// Returns what a submission costs now, as a sentence; `None` if it costs nothing.
fn cost(assignment: &AssignmentRef, known: &v1::GetAssignmentResponse) -> Option<String> {
    let closed = known.assignment.as_ref()?.mine?.lock_at_ms.filter(|lock| *lock < known.now_ms);
    let late_work = closed.map(|closed| {
        let closed = text::time(closed);
        format!("{assignment} closed at {closed}. Late work goes to your instructor, who decides on it.")
    });
    late_work.or_else(|| lateness::price(assignment, known))
}

/// Tells what was submitted, where its receipt is, and what the tests say.
async fn report(submission: &v1::Submission, counted: Option<v1::Counted>, how: &str, session: &Session) -> Result<()> {
    let (when, kept) = (text::time_of_day(submission.submitted_at_ms), kept_by(submission.index, session).await);
    let timeliness = lateness::timeliness(submission);
    say(session, format!("✓ {how}, {timeliness} ({when}), kept by {kept}"))?;
    if let Some(counted) = counted.filter(|counted| counted.attempt != submission.attempt) {
        say(session, submission::another_counts(submission, &counted))?;
    }
    let (place, attempt) = (format!("{}/{}", submission.course_slug, submission.assignment_slug), submission.attempt);
    let receipt = match receipt::of_submission(submission, session).await {
        // A guest's machine keeps no copy.
        Ok((signed, _)) if guest::is_on() => text::clean_body(&signed.text),
        Ok(_) => format!("receipt: `lectern-student receipt show {place} --attempt {attempt}`"),
        Err(error) if guest::is_on() => format!("There is no signed receipt yet: {error}\nPush again to get it."),
        Err(error) => format!(
            "There is no signed receipt yet: {error}\n`lectern-student receipt save {place} --attempt {attempt}` gets it later."
        ),
    };
    say(session, receipt)?;
    if let Some(results) = checks::results(submission, session).await {
        say(session, results)?;
    }
    Ok(())
}

fn say(session: &Session, words: String) -> Result<()> {
    session.show(json!({}), || words)
}

/// Returns how many servers have an entry of the log: `2 of 3 servers`.
async fn kept_by(index: u64, session: &Session) -> String {
    let asked = tokio::time::timeout(PATIENCE, session.client().statuses()).await;
    let views = asked.unwrap_or_default().into_iter().filter_map(|(_, view)| view.ok()).collect::<Vec<_>>();
    in_servers(index, &views).unwrap_or_else(|| "a majority of the servers".into())
}

/// Counts the servers in the leader's view. The answer to a submission says that a majority has it.
fn in_servers(index: u64, views: &[v1::GetStatusResponse]) -> Option<String> {
    let leads = |view: &&v1::GetStatusResponse| {
        view.leader_id != 0 && view.self_.as_ref().is_some_and(|node| node.node_id == view.leader_id)
    };
    let leader = views.iter().filter(leads).max_by_key(|view| view.term)?;
    let voters = leader.nodes.iter().filter(|node| node.role() != v1::NodeRole::Learner);
    let (kept, all) = (voters.clone().filter(|node| node.match_index >= index).count(), voters.count());
    let kept = kept.max(all / 2 + 1);
    Some(if all == 1 { "the server".into() } else { format!("{kept} of {all} servers") })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_leader_knows_how_many_servers_have_it() {
        let view = |node_id, matched: &[u64]| {
            let nodes = matched.iter().zip(1..).map(|(match_index, node_id)| v1::NodeStatus {
                match_index: *match_index,
                node_id,
                ..v1::NodeStatus::default()
            });
            let own = v1::NodeStatus { node_id, ..v1::NodeStatus::default() };
            v1::GetStatusResponse { self_: Some(own), leader_id: 1, nodes: nodes.collect(), ..Default::default() }
        };
        let leader = view(1, &[9, 9, 4]);
        assert_eq!(in_servers(9, &[view(2, &[0, 9, 0]), leader.clone()]).as_deref(), Some("2 of 3 servers"));
        assert_eq!(in_servers(4, std::slice::from_ref(&leader)).as_deref(), Some("3 of 3 servers"));
        assert_eq!(in_servers(99, &[leader]).as_deref(), Some("2 of 3 servers"), "a majority has answered");
        assert_eq!(in_servers(9, &[view(1, &[9])]).as_deref(), Some("the server"));
        assert_eq!(in_servers(9, &[view(2, &[0, 9, 0])]), None);
    }

    #[test]
    fn work_that_comes_after_closing_needs_a_word_of_the_person() {
        let known = |lock_at_ms| {
            let mine = v1::MySubmissionState { due_at_ms: Some(1_000), lock_at_ms, ..Default::default() };
            let assignment = Some(v1::Assignment { mine: Some(mine), ..Default::default() });
            v1::GetAssignmentResponse { assignment, now_ms: 10_000 }
        };
        let place = AssignmentRef::new("cs101", "hw1");
        assert!(cost(&place, &known(Some(2_000))).unwrap().starts_with("cs101/hw1 closed at "));
        assert_eq!(cost(&place, &known(Some(20_000))), None, "lateness costs nothing there");
    }
}
