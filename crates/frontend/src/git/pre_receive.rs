//! The `pre-receive` hook, which submits the pushed commit. If the hook fails, git rejects the push.

use std::fs;
use std::io::{self, Read as _};

use lectern_client::Reason;
use serde::{Deserialize, Serialize};

use crate::git::history::History;
use crate::git::rebuild::Main;
use crate::git::repository::{self, Repository, inherited_git};
use crate::git::submission::{self, Push};
use crate::git::team_change::{self, TeamChange};
use crate::git::{pushed, starter, verdict};
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session, output, waiting};
use crate::text;

/// The maximum size of the hook's input, which is git's list of ref updates.
const MAX_UPDATES_BYTES: u64 = 1 << 20;
/// The file in the temporary repository that holds the [`Connection`].
const CONNECTION_FILE: &str = "lectern-connection.json";

/// A snapshot of the student's attempts, taken when `git push` connected and passed on to the `pre-receive` hook.
///
/// The hook must use this snapshot instead of reading the attempts again. Git checked the push against the snapshot, so
/// the cluster must refuse the push if the attempts have changed since.
#[derive(Debug, Serialize, Deserialize)]
pub struct Connection {
    assignment: String,
    /// The id of the latest submission, or empty if there is none.
    pub follows: String,
    /// The number of the latest attempt.
    pub attempt: u32,
    /// The state of the student's `main` branch, which ends at the latest attempt.
    pub main: Main,
    /// True if the latest attempt also belongs to teammates.
    shared: bool,
    /// True if an earlier push went to `master`.
    pub master: bool,
    /// The name and hexadecimal digest of each starter file, from every version except the current one.
    pub earlier_starters: Vec<(String, String)>,
    /// Set if the student has submitted this assignment with another team.
    pub team_change: Option<TeamChange>,
}

impl Connection {
    /// Captures the state of a student's history. `main` is the branch that was rebuilt from that history.
    pub fn new(assignment: &AssignmentRef, history: &History, main: Main) -> Self {
        Self {
            assignment: assignment.to_string(),
            follows: history.latest().map_or_default(|latest| latest.submission_id.clone()),
            attempt: history.latest().map_or(0, |latest| latest.attempt),
            main,
            shared: history.is_shared(),
            master: history.pushed_to_master(),
            earlier_starters: history.earlier_starter_files(),
            team_change: None,
        }
    }

    /// Writes `self` to a file in `repository`, for the `pre-receive` hook to read.
    pub fn save(&self, repository: &Repository) -> Result<()> {
        let json = serde_json::to_vec(self).map_err(|error| Error::io(CONNECTION_FILE, error.into()))?;
        repository.write(CONNECTION_FILE, json)
    }

    /// Returns true if the `pre-receive` hook hasn't run. The hook deletes `CONNECTION_FILE` after reading it.
    pub fn is_unread(repository: &Repository) -> bool {
        repository.git_dir().join(CONNECTION_FILE).exists()
    }

    /// Reads and deletes `CONNECTION_FILE`. A relative path works, because git runs hooks in the repository's
    /// directory.
    fn take() -> Result<Self> {
        let read = || -> io::Result<Self> {
            let json = fs::read(CONNECTION_FILE)?;
            fs::remove_file(CONNECTION_FILE)?;
            Ok(serde_json::from_slice(&json)?)
        };
        read().map_err(|error| Error::io(CONNECTION_FILE, error))
    }
}

/// The options of `git push -o OPTION`.
#[derive(Debug, Default, PartialEq, Eq)]
struct Options {
    /// The user accepts the late penalty.
    late: bool,
    /// The user wants to replace an attempt whose commit the cluster didn't store. This needs a push option, because
    /// git doesn't tell the hook about `--force`.
    force: bool,
}

/// Runs the hook. Git shows the hook's output to the user who is pushing.
pub async fn run(session: &Session) -> Result<()> {
    let client = session.client().clone();
    tokio::spawn(async move {
        waiting::until_stalled(&client).await;
        let timeout = text::span(client.options().call_deadline.as_secs());
        output::note(&format!("No response yet. Still trying for up to {timeout}."));
    });
    submit(session).await.inspect_err(verdict::refuse).map_err(not_submitted)
}

/// Tells the user that a push has failed, and adds advice to the error.
pub fn not_submitted(error: Error) -> Error {
    if !matches!(error, Error::OutcomeUnknown { .. }) {
        output::note("NOT submitted.");
    }
    error.with_advice("nothing is queued: push again later; nothing is submitted twice")
}

async fn submit(session: &Session) -> Result<()> {
    let connection = Connection::take()?;
    let input = io::stdin().take(MAX_UPDATES_BYTES);
    let updates = io::read_to_string(input).map_err(|error| Error::io("standard input", error))?;
    let commit = pushed::commit(&updates)?;
    let assignment: AssignmentRef = connection.assignment.parse().map_err(Error::usage)?;
    let options = parse_options(&push_options())?;
    if connection.main.unstored.as_deref() == Some(commit) {
        return submission::report_latest(&assignment, &connection, session).await;
    }
    if starter::is_unchanged(commit)? {
        return Err(Error::local_file("these are the unchanged starter files; commit your work, then push again"));
    }
    require_own_team(commit, &connection)?;
    require_no_loss(commit, &connection, options.force)?;
    let master = connection.master || pushed::is_to_master(&updates);
    submission::submit(&Push { commit, assignment, late: options.late, master }, &connection, session).await
}

fn contains(commit: &str, ancestor: &str) -> bool {
    repository::run(&mut inherited_git(&["merge-base", "--is-ancestor", ancestor, commit])).is_ok()
}

/// Refuses a push that would add a former team's commits to the history.
fn require_own_team(commit: &str, connection: &Connection) -> Result<()> {
    let Some(TeamChange { summary, commits, is_recent }) = &connection.team_change else { return Ok(()) };
    let Main { tip, unstored, .. } = &connection.main;
    let is_submitted = |former: &str| tip.iter().chain(unstored).any(|tip| contains(tip, former));
    if commits.iter().any(|former| contains(commit, former) && !is_submitted(former)) {
        let message = format!("{summary}, and this push has the former team's work. {}", team_change::ADVICE);
        return Err(Error::rejected(Reason::WrongState, message));
    }
    if *is_recent {
        output::note(&format!("Note: {summary}. Everything in this push counts for the new team."));
    }
    Ok(())
}

/// Refuses a push that would lose work, because `commit` doesn't descend from the latest attempt. A student can force
/// such a push, unless the latest attempt is shared with teammates.
fn require_no_loss(commit: &str, connection: &Connection, force: bool) -> Result<()> {
    let Connection { main: Main { tip, unstored, .. }, attempt, .. } = connection;
    let is_ancestor = |ancestor: &String| contains(commit, ancestor);
    if tip.is_none() || tip.iter().chain(unstored).any(is_ancestor) {
        return Ok(());
    }
    let advice = "Run `git pull --no-rebase`, then push again";
    if connection.shared {
        return Err(Error::rejected(
            Reason::WrongState,
            format!("this push would drop your team's attempt {attempt}. {advice}"),
        ));
    }
    // If the cluster stores the latest attempt's commit, the user's git has already seen that this push isn't a
    // fast-forward. It was sent anyway, so the user must have passed `--force`.
    if unstored.is_none() || force {
        return Ok(());
    }
    Err(Error::rejected(
        Reason::WrongState,
        format!("this push would drop your attempt {attempt}. {advice}. To replace that attempt: git push -o force"),
    ))
}

/// Returns the options given with `git push -o OPTION`. Git passes them in numbered environment variables.
fn push_options() -> Vec<String> {
    let count = std::env::var("GIT_PUSH_OPTION_COUNT").ok().and_then(|count| count.parse().ok()).unwrap_or(0);
    (0..count).map_while(|number: usize| std::env::var(format!("GIT_PUSH_OPTION_{number}")).ok()).collect()
}

fn parse_options(given: &[String]) -> Result<Options> {
    let mut options = Options::default();
    for option in given {
        match &**option {
            "late" => options.late = true,
            "force" => options.force = true,
            other => {
                return Err(Error::invalid_input(format!("there is no option `{other}`; use `-o late` or `-o force`")));
            }
        }
    }
    Ok(options)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_unknown_push_options() {
        let given = |options: &[&str]| parse_options(&options.iter().map(|&it| it.to_owned()).collect::<Vec<_>>());
        assert_eq!(given(&[]).unwrap(), Options::default());
        assert_eq!(given(&["late", "late"]).unwrap(), Options { late: true, force: false });
        assert_eq!(given(&["force"]).unwrap(), Options { late: false, force: true });
        assert!(given(&["late", "ci.skip"]).unwrap_err().to_string().contains("no option `ci.skip`"));
    }
}
