//! Runs git's services for an assignment, to receive a push or to serve a fetch.

use std::str::FromStr;

use lectern_base::platform::process::{Signal, Signals};

use crate::git::address::Address;
use crate::git::history::History;
use crate::git::local::{self, Local};
use crate::git::pre_receive::{self, Connection};
use crate::git::rebuild::Rebuild;
use crate::git::repository::{Repository, run};
use crate::git::team_change::{self, TeamChange};
use crate::git::{commit, starter, submission, verdict};
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session, output};

/// A server-side git program that handles a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Service {
    /// `git-receive-pack`, for a push.
    Receive,
    /// `git-upload-pack`, for a clone or a fetch.
    Upload,
}

impl Service {
    /// Looks up a service by its program name, such as `git-receive-pack`.
    pub fn from_name(name: &str) -> Option<Self> {
        match name {
            "git-receive-pack" => Some(Self::Receive),
            "git-upload-pack" => Some(Self::Upload),
            _ => None,
        }
    }
}

/// A command that git sends over ssh, such as `git-receive-pack 'cs101/hw1.git'`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// The service to run.
    pub service: Service,
    /// The assignment named by the repository path.
    pub assignment: AssignmentRef,
}

impl FromStr for Request {
    type Err = String;

    fn from_str(command: &str) -> std::result::Result<Self, String> {
        let (service, path) = command.split_once(' ').unwrap_or((command, ""));
        let service = Service::from_name(service).ok_or("only `git push`, `git fetch` and `git clone` are served")?;
        let path = path.trim();
        let path = path.strip_prefix('\'').and_then(|path| path.strip_suffix('\'')).unwrap_or(path);
        if path.contains(['\'', ' ', ';']) {
            return Err(format!("`{path}` is not the path of one assignment"));
        }
        let Address(assignment) = path.parse()?;
        Ok(Self { service, assignment })
    }
}

/// What is known about the user's side of a connection.
pub struct Caller {
    /// The user's name for the remote, or its address.
    pub remote: String,
    /// The user's repository, if it is on this machine.
    pub local: Option<Local>,
}

impl Caller {
    /// Returns a caller on another machine. Its remote is assumed to have git's default name.
    pub fn over_ssh() -> Self {
        Self { remote: "origin".into(), local: None }
    }

    fn object_format(&self) -> &str {
        self.local.as_ref().map_or("sha1", |local| local.object_format)
    }
}

/// Serves one connection on standard input and output. Calls `ready` once the repository is set up, just before the
/// service starts.
pub async fn serve(
    service: Service,
    assignment: &AssignmentRef,
    caller: &Caller,
    session: &Session,
    ready: impl FnOnce(),
) -> Result<()> {
    // Catch SIGINT and SIGHUP, so that this process survives to delete the repository. Once the service runs, Ctrl-C
    // stops git, which ends the service.
    let mut signals =
        Signals::catch(&[Signal::Interrupt, Signal::HangUp]).map_err(|error| Error::io("signals", error))?;
    let repository = Repository::create(caller.object_format())?;
    let served = async {
        match service {
            Service::Upload => serve_fetch(&repository, assignment, caller, session, ready).await,
            Service::Receive => serve_push(&repository, assignment, caller, session, ready).await,
        }
    };
    tokio::select! {
        result = served => result,
        signal = signals.recv() => {
            Err(Error::interrupted(if signal == Signal::Interrupt { "interrupted" } else { "the connection was closed" }))
        }
    }
}

async fn serve_fetch(
    repository: &Repository,
    assignment: &AssignmentRef,
    caller: &Caller,
    session: &Session,
    ready: impl FnOnce(),
) -> Result<()> {
    let history = History::read(assignment, "", 0, session).await?;
    history.mark_fetched(assignment, session).await;
    let mut rebuild = Rebuild::new(repository, assignment, history, session);
    let starters = rebuild.starters().await?.to_vec();
    let (first_starter, starter) = (&starters[0], &starters[starters.len() - 1]);
    let main = rebuild.main().await?;
    let tip = match (&main.unstored, &caller.local) {
        // The cluster didn't store the pushed commit, but the user's repository still has it. Serve that commit instead
        // of the generated one, so that a pull changes nothing.
        (Some(commit), Some(local)) if local.lend(commit, repository)? => commit,
        _ => main.tip.as_ref().unwrap_or(starter),
    };
    repository.set_branch("main", tip)?;
    repository.set_branch("starter", starter)?;
    if rebuild.history.uses_master() {
        repository.set_branch("master", tip)?;
    }
    if starter != first_starter {
        let common = run(&mut repository.git(&["merge-base", starter, tip])).ok();
        if common.as_ref() != Some(starter) {
            let (option, remote) = (if common.is_some() { "" } else { " --allow-unrelated-histories" }, &caller.remote);
            output::note(&format!(
                "The starter files have changed. To merge them into your work:\n  git pull --no-rebase{option} {remote} starter"
            ));
        }
    }
    if let Some(advice) = advice_for_lost_files(repository, starter, tip, caller) {
        output::note(&advice);
    }
    if let Some(Err(error)) = caller.local.as_ref().map(Local::exclude_editor_files) {
        output::note(&format!("warning: this clone won't ignore your editor's files: {error}"));
    }
    ready();
    repository.serve("upload-pack")
}

/// Says how to restore the starter files that a submission without git has removed from the branch.
fn advice_for_lost_files(repository: &Repository, starter: &str, tip: &str, caller: &Caller) -> Option<String> {
    // The advice is optional, so an error must not fail the fetch.
    let lost = starter::lost_files(repository, starter, tip).ok()?;
    // A student who already has this commit may have restored and edited the files.
    if lost.is_empty() || (caller.local.is_some() && local::has_merged(tip)) {
        return None;
    }

    // A remote that is given by its address has no tracking branches.
    let source = if caller.remote.contains(':') { starter.to_owned() } else { format!("{}/starter", caller.remote) };
    Some(starter::restore_advice(&lost, &source))
}

async fn serve_push(
    repository: &Repository,
    assignment: &AssignmentRef,
    caller: &Caller,
    session: &Session,
    ready: impl FnOnce(),
) -> Result<()> {
    let is_for_editor = verdict::is_for_editor();
    let prepared = prepare_push(repository, assignment, session).await;
    if is_for_editor && let Err(error) = &prepared {
        output::note(&verdict::headline(error));
    }
    let connection = prepared.map_err(pre_receive::not_submitted)?;

    ready();
    if is_for_editor {
        verdict::receive(repository)?;
    } else {
        repository.serve("receive-pack")?;
    }

    let uncommitted = if caller.local.is_some() { local::uncommitted() } else { Vec::new() };
    if !uncommitted.is_empty() {
        output::note(&format!("Not committed, so not in this push: {}", commit::summarize(&uncommitted, ", ")));
    }
    // Git skips the hook if the push has nothing new, is behind, or is a dry run.
    match &connection.main.tip {
        Some(tip) if Connection::is_unread(repository) => {
            if caller.local.is_some() && connection.main.unstored.is_none() && !local::has_merged(tip) {
                output::note(&advice_when_behind(repository, &connection, tip));
                return Ok(());
            }
            // The push has not failed, so don't let this error make git report a failure.
            if let Err(error) = submission::report_latest(assignment, &connection, session).await {
                output::note(&format!("The receipt is not available: {error}"));
            }
            Ok(())
        }
        _ => Ok(()),
    }
}

fn advice_when_behind(repository: &Repository, connection: &Connection, tip: &str) -> String {
    let pull = format!("Your branch lacks attempt {}. Run `git pull --no-rebase` to get it.", connection.attempt);
    let Some(TeamChange { summary, commits, is_recent }) = &connection.team_change else { return pull };
    let is_submitted = |commit: &str| run(&mut repository.git(&["merge-base", "--is-ancestor", commit, tip])).is_ok();
    // If the former team submitted without git, its commits are unknown.
    if (commits.is_empty() && *is_recent) || commits.iter().any(|it| local::has_merged(it) && !is_submitted(it)) {
        format!("Don't pull: {summary}. {}.", team_change::ADVICE)
    } else {
        pull
    }
}

/// Fills the repository for a push, and leaves the state of the history for the hook.
async fn prepare_push(repository: &Repository, assignment: &AssignmentRef, session: &Session) -> Result<Connection> {
    let history = History::read(assignment, "", 0, session).await?;
    let mut rebuild = Rebuild::new(repository, assignment, history, session);
    let main = rebuild.main().await?;
    // Advertise the branches, so that the user's git refuses a push that is behind. Skip this if the latest pushed
    // commit is not stored. The tip is then a generated commit, which even the author of that push lacks, so the hook
    // does the check instead.
    if let (Some(tip), None) = (&main.tip, &main.unstored) {
        repository.set_branch("main", tip)?;
        repository.set_branch("master", tip)?;
    }
    let mut connection = Connection::new(assignment, &rebuild.history, main);
    if rebuild.history.latest().is_some() {
        connection.team_change = TeamChange::read(assignment, session).await?;
    }
    connection.save(repository)?;
    repository.install_hook()?;
    Ok(connection)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn accepts_only_push_and_fetch_commands() {
        let assignment = AssignmentRef::new("cs101", "hw1");
        let request: Request = "git-receive-pack 'cs101/hw1.git'".parse().unwrap();
        assert_eq!(request, Request { service: Service::Receive, assignment });
        assert_eq!("git-upload-pack '/cs101/hw1'".parse::<Request>().unwrap().service, Service::Upload);
        for command in ["", "sh", "git-receive-pack", "git-upload-archive 'cs101/hw1'", "git-receive-pack 'a/b'; sh"] {
            assert!(command.parse::<Request>().is_err(), "{command}");
        }
    }
}
