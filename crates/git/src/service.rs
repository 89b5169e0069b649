//! Git's services for an assignment: receiving a push, and handing out the starter files.

use std::str::FromStr;

use lectern_cli::args::AssignmentRef;
use lectern_cli::scratch::Scratch;
use lectern_cli::{Error, Result, Session};
use tokio::signal::unix::{SignalKind, signal};

use crate::address::Address;
use crate::repository::Repository;

/// A program of git that serves a connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Service {
    /// `git-receive-pack`, for a push.
    Receive,
    /// `git-upload-pack`, for a clone or a fetch.
    Upload,
}

impl Service {
    /// Finds a service by its name.
    pub fn named(name: &str) -> Option<Self> {
        match name {
            "git-receive-pack" => Some(Self::Receive),
            "git-upload-pack" => Some(Self::Upload),
            _ => None,
        }
    }

    /// Returns its name as a subcommand of git.
    pub fn subcommand(self) -> &'static str {
        match self {
            Self::Receive => "receive-pack",
            Self::Upload => "upload-pack",
        }
    }
}

/// The command that git sends over ssh: `git-receive-pack 'cs101/hw1.git'`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    /// The service.
    pub service: Service,
    /// The assignment.
    pub assignment: AssignmentRef,
}

impl FromStr for Request {
    type Err = String;

    fn from_str(command: &str) -> std::result::Result<Self, String> {
        let (service, path) = command.split_once(' ').unwrap_or((command, ""));
        let service = Service::named(service).ok_or("only `git push`, `git fetch` and `git clone` are served")?;
        let path = path.trim();
        let path = path.strip_prefix('\'').and_then(|path| path.strip_suffix('\'')).unwrap_or(path);
        if path.contains(['\'', ' ', ';']) {
            return Err(format!("`{path}` is not the path of one assignment"));
        }
        let Address(assignment) = path.parse()?;
        Ok(Self { service, assignment })
    }
}

/// Serves one connection on standard input and output. `ready` is called when everything is there.
pub async fn serve(
    service: Service,
    assignment: &AssignmentRef,
    session: &Session,
    ready: impl FnOnce(),
) -> Result<()> {
    // Ctrl-C ends git, which ends the service. This program removes the repository.
    let trouble = |error| Error::io("signals", error);
    let _waits = (signal(SignalKind::interrupt()).map_err(trouble)?, signal(SignalKind::hangup()).map_err(trouble)?);
    let scratch = Scratch::new()?;
    let repository = Repository::make(scratch.path())?;
    if service == Service::Upload {
        repository.fill(assignment, session).await?;
    }
    ready();
    repository.serve(service.subcommand(), assignment)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_gits_own_services_are_served_over_ssh() {
        let assignment = AssignmentRef::new("cs101", "hw1");
        let request: Request = "git-receive-pack 'cs101/hw1.git'".parse().unwrap();
        assert_eq!(request, Request { service: Service::Receive, assignment });
        assert_eq!("git-upload-pack '/cs101/hw1'".parse::<Request>().unwrap().service, Service::Upload);
        for command in ["", "sh", "git-receive-pack", "git-upload-archive 'cs101/hw1'", "git-receive-pack 'a/b'; sh"] {
            assert!(command.parse::<Request>().is_err(), "{command}");
        }
    }
}
