//! The `pre-receive` hook, which submits the pushed commit. If the hook fails, git rejects the push.

use std::io::{self, Read as _};

use lectern_cli::args::AssignmentRef;
use lectern_cli::{Error, Result, Session, output, text, waiting};

use crate::pushed;
use crate::repository::ASSIGNMENT_ENV;
use crate::submission::{self, Push};

/// The maximum size of the hook's input, which is git's list of ref updates.
const MAX_UPDATES_BYTES: u64 = 1 << 20;

/// Runs the hook. Git shows the hook's output to the user who is pushing.
pub async fn run(session: &Session) -> Result<()> {
    let client = session.client().clone();
    tokio::spawn(async move {
        waiting::until_stalled(&client).await;
        let timeout = text::span(client.options().call_deadline.as_secs());
        output::note(&format!("No answer yet. Still trying, for {timeout} at most."));
    });
    let result = submit(session).await;
    match &result {
        Ok(()) | Err(Error::OutcomeUnknown { .. }) => {}
        Err(_) => output::note("NOT submitted."),
    }
    result.map_err(|error| error.with_advice("nothing is queued: push again later; nothing is submitted twice"))
}

async fn submit(session: &Session) -> Result<()> {
    let mut updates = String::new();
    io::stdin()
        .take(MAX_UPDATES_BYTES)
        .read_to_string(&mut updates)
        .map_err(|error| Error::io("standard input", error))?;
    let commit = pushed::commit(&updates)?;
    let given = std::env::var(ASSIGNMENT_ENV).unwrap_or_default();
    let assignment: AssignmentRef = given.parse().map_err(Error::usage)?;
    let late = parse_late_option(&push_options())?;
    submission::submit(&Push { commit, assignment, late }, session).await
}

/// Returns the options given with `git push -o OPTION`. Git passes them in numbered environment variables.
fn push_options() -> Vec<String> {
    let count = std::env::var("GIT_PUSH_OPTION_COUNT").ok().and_then(|count| count.parse().ok()).unwrap_or(0);
    (0..count).map_while(|number: usize| std::env::var(format!("GIT_PUSH_OPTION_{number}")).ok()).collect()
}

/// Returns true if the user passed `-o late` to accept the late penalty. Fails on any other option.
fn parse_late_option(options: &[String]) -> Result<bool> {
    match options.iter().find(|option| *option != "late") {
        None => Ok(!options.is_empty()),
        Some(other) => {
            Err(Error::local_file(format!("there is no option `{other}`; the only one is `git push -o late`")))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn late_is_the_only_accepted_push_option() {
        let given = |options: &[&str]| parse_late_option(&options.iter().map(|&it| it.to_owned()).collect::<Vec<_>>());
        assert!(!given(&[]).unwrap() && given(&["late"]).unwrap() && given(&["late", "late"]).unwrap());
        assert!(given(&["late", "ci.skip"]).unwrap_err().to_string().contains("no option `ci.skip`"));
    }
}
