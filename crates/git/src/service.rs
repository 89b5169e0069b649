//! Runs git's services for an assignment, to receive a push or to send the starter files.

use std::str::FromStr;

use lectern_cli::args::AssignmentRef;
use lectern_cli::scratch::Scratch;
use lectern_cli::{Error, Result, Session};
use tokio::signal::unix::{SignalKind, signal};

use crate::address::Address;
use crate::repository::Repository;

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

    /// Returns the git subcommand that runs the service.
    pub fn subcommand(self) -> &'static str {
        match self {
            Self::Receive => "receive-pack",
            Self::Upload => "upload-pack",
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

/// Serves one connection on standard input and output. Calls `ready` once the repository is set up, just before the
/// service starts.
pub async fn serve(
    service: Service,
    assignment: &AssignmentRef,
    session: &Session,
    ready: impl FnOnce(),
) -> Result<()> {
    // Catch SIGINT and SIGHUP, so that this process survives to delete the repository. Ctrl-C still stops git, which
    // ends the service.
    let io_error = |error| Error::io("signals", error);
    let _signal_handlers =
        (signal(SignalKind::interrupt()).map_err(io_error)?, signal(SignalKind::hangup()).map_err(io_error)?);
    let scratch = Scratch::new()?;
    let repository = Repository::create(scratch.path())?;
    if service == Service::Upload {
        repository.commit_starter_files(assignment, session).await?;
    }
    ready();
    repository.serve(service.subcommand(), assignment)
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
