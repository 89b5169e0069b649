//! Errors and output that all subcommands of `lectern-server` share.

use std::error::Error;
use std::io::{self, Write as _};

/// The error of a failed command, printed on standard error.
pub type Problem = Box<dyn Error + Send + Sync>;

/// The command line asks for nothing that can be done: exit code 2, as for what the parser refuses.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct WrongUsage(pub String);

/// A backup was made, and something acknowledged may be missing in it: exit code 3.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct Unconfirmed(pub String);

/// A line on standard output.
pub(crate) fn say(text: &str) -> Result<(), Problem> {
    writeln!(io::stdout(), "{text}")?;
    Ok(())
}
