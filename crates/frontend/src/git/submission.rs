//! Submits a pushed commit and reports the outcome to the user.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use lectern_base::file_kind::Junk;
use lectern_client::{LocalFile, NewPush, NewSubmission, Reason, STARTER_FILE, Stage, submit_work_once};
use lectern_proto::MAX_FILE_BYTES;
use lectern_proto::v1::{self, SubmissionType};

use crate::features::coursework::assignment::{accepted, accepts, accepts_file};
use crate::features::coursework::{folder, missing_files, receipt, starter, submission};
use crate::features::deadlines::{earn_back, lateness};
use crate::git::history::COMMENT_PREFIX;
use crate::git::pre_receive::Connection;
use crate::git::repository::{inherited_git, run};
use crate::git::{checks, commit, pack, verdict};
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session, guest, output};
use crate::text;

/// The directory inside the temporary repository that the commit's files are exported to.
const FILES_DIR: &str = "lectern-files";
/// The file inside the temporary repository that the commit's history is written to.
const PACK_FILE: &str = "lectern-history.pack";
/// How long to wait for node statuses when counting the servers that have stored the submission.
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);

/// A push to submit.
pub struct Push<'a> {
    /// The id of the commit.
    pub commit: &'a str,
    /// The assignment to submit to.
    pub assignment: AssignmentRef,
    /// Whether the user accepted the late penalty with `git push -o late`.
    pub late: bool,
    /// Whether the student's branch is called `master`.
    pub master: bool,
}

/// Submits a commit with its history.
pub async fn submit(push: &Push<'_>, connection: &Connection, session: &Session) -> Result<()> {
    let Push { commit, assignment, late, .. } = push;
    let AssignmentRef { course, assignment: slug } = assignment.clone();
    let response = session.call(v1::GetAssignmentRequest { course: course.clone(), assignment: slug.clone() }).await?;
    let found = response.assignment.clone().unwrap_or_default();
    if let Some(warning) = late_warning(assignment, &response).filter(|_| !late) {
        return Err(Error::rejected(Reason::WrongState, format!("{warning} To submit it late: git push -o late")));
    }
    let (files, directory) = export_files(push, &found, &connection.earlier_starters)?;
    let added = added_paths(commit)?;
    let has_old_password = require_no_new_password(push, &files, &added, &found, connection)?;
    if let Some(warning) = missing_files::warning(&found, files.iter().map(|file| file.name.as_str())) {
        output::note(&format!("warning: {warning}"));
    }
    let new_submission = NewSubmission {
        course,
        assignment: slug,
        comment: format!("{COMMENT_PREFIX}{commit}"),
        files,
        directory,
        text: String::new(),
        push: Some(pack_history(push, connection, has_old_password)),
    };
    let on_stage = |stage: Stage<'_>| match stage {
        Stage::JournalFailed(problem) => output::note(&format!("warning: {problem}")),
        Stage::Pledged(pledge) if new_submission.is_pack_left_out(pledge) => {
            note_no_history("your storage is nearly full, or your team has just changed");
        }
        _ => {}
    };
    // Include the latest submission's id in the idempotency key, so that pushing an earlier commit again creates a new
    // attempt.
    let key_seed = format!("{} {commit} {}", found.assignment_id, connection.follows);
    let (client, dirs) = (session.client(), session.profiles().dirs());
    let outcome = submit_work_once(client, dirs, &session.owner(), &new_submission, &key_seed, &on_stage).await?;
    match (outcome.submission, outcome.extension_request) {
        (Some(submission), _) => {
            verdict::accept();
            report(&submission, outcome.counted, "✓ submitted", session).await;
            report_tests(&submission, session).await;
            Ok(())
        }
        (None, Some(request)) => Err(Error::PastLockDate(format!(
            "it is too late for {assignment}. Your work is kept as late-work request {}, and your instructor \
             decides on it.",
            request.request_id
        ))),
        (None, None) => Err(Error::internal("the server answered with neither a submission nor a request")),
    }
}

/// Exports the files to submit. Also returns whether they form a directory.
fn export_files(
    push: &Push<'_>,
    found: &v1::Assignment,
    earlier_starters: &[(String, String)],
) -> Result<(Vec<LocalFile>, bool)> {
    let (assignment, settings) = (&push.assignment, found.settings.clone().unwrap_or_default());
    if !accepts(&settings, &[SubmissionType::Directory, SubmissionType::Files]) {
        return Err(Error::rejected(
            Reason::WrongType,
            format!("{assignment} accepts {}, and no files", accepted(&settings)),
        ));
    }
    let max_bytes =
        if settings.max_file_bytes == 0 { MAX_FILE_BYTES } else { settings.max_file_bytes.min(MAX_FILE_BYTES) };
    let (files, mut left_out) =
        commit::files(push.commit, Path::new(FILES_DIR), max_bytes, |path| accepts_file(path, &settings))?;
    left_out.retain(|path| path != STARTER_FILE);
    if !left_out.is_empty() {
        let (names, allowed) = (commit::summarize(&left_out, ", "), settings.allowed_extensions.join(", ."));
        output::note(&format!("left out: {names} ({assignment} accepts only .{allowed})"));
    }
    let (files, directory) = starter::select_files_to_submit(assignment, found, earlier_starters, files);
    if files.is_empty() {
        return Err(Error::local_file("this commit has no files of yours"));
    }
    Ok((files, directory))
}

/// Returns the paths that any of the pushed commits adds.
fn added_paths(commit: &str) -> Result<BTreeSet<String>> {
    let options = ["-c", "-z", "--format=", "--name-only", "--no-renames", "--diff-filter=A"];
    let names = run(inherited_git(&["log"]).args(options).args([commit, "--not", "--all"]))?;
    Ok(names.split(['\0', '\n']).map(str::to_owned).collect())
}

/// Refuses a push that adds a file with passwords, because nobody could delete that attempt. Returns true if such a
/// file is only in the history, which then must not be stored.
fn require_no_new_password(
    push: &Push<'_>,
    files: &[LocalFile],
    added: &BTreeSet<String>,
    found: &v1::Assignment,
    connection: &Connection,
) -> Result<bool> {
    let starters = found.attachments.iter().map(|file| &file.name);
    let starters: BTreeSet<&String> =
        starters.chain(connection.earlier_starters.iter().map(|(name, _)| name)).collect();
    let is_new = |name: &String| added.contains(name) && !starters.contains(name);

    let Some(file) = files.iter().find(|file| is_new(&file.name) && folder::holds_passwords(file)) else {
        return Ok(added.iter().any(|name| is_new(name) && Junk::Password.matches(name)));
    };
    let name = text::clean(&file.name);
    Err(Error::local_file(format!(
        "this push adds {name}, which may hold passwords. List it in .gitignore, run `git rm --cached {name}` and \
         `git commit --amend`, then push again. To send the rest at once: lectern-student submit {} .",
        push.assignment
    )))
}

/// Packs the commit's history. A history that can't be stored is left out, and never prevents the submission.
fn pack_history(push: &Push<'_>, connection: &Connection, has_password: bool) -> NewPush {
    let (base_attempt, base) =
        connection.main.base.as_ref().map_or((0, None), |(attempt, commit)| (*attempt, Some(&**commit)));
    let mut pack = None;
    if has_password {
        note_no_history("it has a file that may hold passwords");
    } else if let Err(reason) = pack::write(inherited_git(&[]), push.commit, base, Path::new(PACK_FILE), MAX_FILE_BYTES)
    {
        note_no_history(&reason);
    } else {
        pack = Some(LocalFile::named(PACK_FILE, PACK_FILE));
    }
    NewPush { commit: push.commit.into(), follows: connection.follows.clone(), pack, base_attempt, master: push.master }
}

fn note_no_history(reason: &str) {
    output::note(&format!("The commit's history is not stored: {reason}. Its files are submitted as usual."));
}

/// Reports the latest attempt after a push that submitted nothing. Over ssh, this is how a student gets the receipt and
/// the test results again.
pub async fn report_latest(assignment: &AssignmentRef, connection: &Connection, session: &Session) -> Result<()> {
    output::note("Nothing new was submitted.");
    match submission::latest(assignment, session).await? {
        Some(latest) if latest.submission_id == connection.follows => {
            report(&latest, None, &format!("Attempt {} was submitted already", latest.attempt), session).await;
            report_tests(&latest, session).await;
        }
        Some(latest) if latest.attempt > connection.attempt => {}
        _ => output::note(&format!(
            "Your team submitted attempt {} before you joined, so it doesn't count for you. Push a new commit.",
            connection.attempt
        )),
    }
    Ok(())
}

/// Describes the consequences of submitting late right now. Returns `None` if there are none.
fn late_warning(assignment: &AssignmentRef, response: &v1::GetAssignmentResponse) -> Option<String> {
    let found = response.assignment.as_ref()?;
    if let Some(terms) = earn_back::consequence(found, response.now_ms) {
        return Some(terms);
    }

    let closed = found.mine?.lock_at_ms.filter(|lock| *lock < response.now_ms);
    let late_work = closed.map(|closed| {
        let closed = text::time(closed);
        format!("{assignment} closed at {closed}. Late work goes to your instructor, who decides on it.")
    });
    late_work.or_else(|| lateness::penalty_warning(assignment, response))
}

/// Prints the submission's status and receipt. In some cases, prints how to get the receipt instead of
/// the receipt itself. Uses standard error, because the remote helper's standard output belongs to git.
async fn report(submission: &v1::Submission, counted: Option<v1::Counted>, headline: &str, session: &Session) {
    let (when, replicas) =
        (text::time_of_day(submission.submitted_at_ms), describe_replication(submission.index, session).await);
    let timeliness = lateness::timeliness(submission);
    output::note(&format!("{headline}, {timeliness} ({when}), kept by {replicas}"));
    if let Some(counted) = counted.filter(|counted| counted.attempt != submission.attempt) {
        output::note(&submission::explain_still_counts_with_hint(submission, &counted));
    }
    let (assignment, attempt) =
        (format!("{}/{}", submission.course_slug, submission.assignment_slug), submission.attempt);
    let receipt = match receipt::save_for_submission(submission, session).await {
        // Print the whole receipt in guest mode, since no copy is saved on the machine.
        Ok((signed, _)) if guest::is_on() => text::clean_body(&signed.text),
        Ok(_) => format!("receipt: `lectern-student receipt show {assignment} --attempt {attempt}`"),
        Err(error) if guest::is_on() => format!("There is no signed receipt yet: {error}\nPush again to get it."),
        Err(error) => format!(
            "There is no signed receipt yet: {error}\n`lectern-student receipt download {assignment} --attempt {attempt}` gets it later."
        ),
    };
    output::note(receipt.trim_end());
}

/// Waits for the submission's test results and prints them.
async fn report_tests(submission: &v1::Submission, session: &Session) {
    if let Some(results) = checks::wait_for_results(submission, session).await {
        output::note(results.trim_end());
    }
}

/// Describes how many servers have stored the log entry at `index`, e.g. `2 of 3 servers`.
async fn describe_replication(index: u64, session: &Session) -> String {
    let statuses = tokio::time::timeout(STATUS_TIMEOUT, session.client().statuses()).await;
    let views = statuses.unwrap_or_default().into_iter().filter_map(|(_, view)| view.ok()).collect::<Vec<_>>();
    format_replica_count(index, &views).unwrap_or_else(|| "a majority of the servers".into())
}

/// Describes how many voters have stored the log entry at `index`, according to the leader. The submission was
/// acknowledged, so a majority has stored it, and the reported count is never lower than that. Returns `None` if no
/// leader responded.
fn format_replica_count(index: u64, views: &[v1::GetStatusResponse]) -> Option<String> {
    let is_leader = |view: &&v1::GetStatusResponse| {
        view.leader_id != 0 && view.self_.as_ref().is_some_and(|node| node.node_id == view.leader_id)
    };
    let leader = views.iter().filter(is_leader).max_by_key(|view| view.term)?;
    let voters = leader.nodes.iter().filter(|node| node.role() != v1::NodeRole::Learner);
    let (stored, all) = (voters.clone().filter(|node| node.match_index >= index).count(), voters.count());
    let stored = stored.max(all / 2 + 1);
    Some(if all == 1 { "the server".into() } else { format!("{stored} of {all} servers") })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_replicas_from_leader_status() {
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
        assert_eq!(format_replica_count(9, &[view(2, &[0, 9, 0]), leader.clone()]).as_deref(), Some("2 of 3 servers"));
        assert_eq!(format_replica_count(4, std::slice::from_ref(&leader)).as_deref(), Some("3 of 3 servers"));
        assert_eq!(format_replica_count(99, &[leader]).as_deref(), Some("2 of 3 servers"), "a majority has answered");
        assert_eq!(format_replica_count(9, &[view(1, &[9])]).as_deref(), Some("the server"));
        assert_eq!(format_replica_count(9, &[view(2, &[0, 9, 0])]), None);
    }

    #[test]
    fn warns_when_assignment_is_closed() {
        let response = |lock_at_ms| {
            let mine = v1::MySubmissionState { due_at_ms: Some(1_000), lock_at_ms, ..Default::default() };
            let assignment = Some(v1::Assignment { mine: Some(mine), ..Default::default() });
            v1::GetAssignmentResponse { assignment, now_ms: 10_000 }
        };
        let place = AssignmentRef::new("cs101", "hw1");
        assert!(late_warning(&place, &response(Some(2_000))).unwrap().starts_with("cs101/hw1 closed at "));
        assert_eq!(late_warning(&place, &response(Some(20_000))), None, "the assignment has no late penalty");
    }
}
