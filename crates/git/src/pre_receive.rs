//! The `pre-receive` hook: it submits what was pushed, and fails if it cannot. Git then refuses the push.

use std::io::{self, Read as _};

use lectern_cli::args::AssignmentRef;
use lectern_cli::{Error, Result, Session, output, text, waiting};

use crate::pushed;
use crate::repository::ASSIGNMENT;
use crate::submission::{self, Push};

/// The longest list of branches and tags.
const UPDATES_BYTES: u64 = 1 << 20;

/// Runs the hook. Its output reaches the person who pushes.
pub async fn run(session: &Session) -> Result<()> {
    let client = session.client().clone();
    tokio::spawn(async move {
        waiting::until_remarkable(&client).await;
        let patience = text::span(client.options().call_deadline.as_secs());
        output::note(&format!("No answer yet. Still trying, for {patience} at most."));
    });
    let done = submit(session).await;
    match &done {
        Ok(()) | Err(Error::OutcomeUnknown { .. }) => {}
        Err(_) => output::note("NOT submitted."),
    }
    done.map_err(|error| error.advised("nothing is queued: push again later; nothing is submitted twice"))
}

async fn submit(session: &Session) -> Result<()> {
    let mut updates = String::new();
    io::stdin().take(UPDATES_BYTES).read_to_string(&mut updates).map_err(|error| Error::io("standard input", error))?;
    let commit = pushed::commit(&updates)?;
    let given = std::env::var(ASSIGNMENT).unwrap_or_default();
    let assignment: AssignmentRef = given.parse().map_err(Error::usage)?;
    let late = accepts_lateness(&options())?;
    submission::submit(&Push { commit, assignment, late }, session).await
}

/// Reads the options of `git push -o OPTION`, which git numbers.
fn options() -> Vec<String> {
    let count = std::env::var("GIT_PUSH_OPTION_COUNT").ok().and_then(|count| count.parse().ok()).unwrap_or(0);
    (0..count).map_while(|number: usize| std::env::var(format!("GIT_PUSH_OPTION_{number}")).ok()).collect()
}

/// Tells whether the person accepts what lateness costs. There is no other option.
fn accepts_lateness(options: &[String]) -> Result<bool> {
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
    fn there_is_one_option() {
        let given = |options: &[&str]| accepts_lateness(&options.iter().map(|&it| it.to_owned()).collect::<Vec<_>>());
        assert!(!given(&[]).unwrap() && given(&["late"]).unwrap() && given(&["late", "late"]).unwrap());
        assert!(given(&["late", "ci.skip"]).unwrap_err().to_string().contains("no option `ci.skip`"));
    }
}
