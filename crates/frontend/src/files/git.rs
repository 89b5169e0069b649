//! Runs git in a user's checkout.

use std::io;
use std::path::Path;
use std::process::{Command, Stdio};

/// Why git gave no answer.
#[derive(Debug, thiserror::Error)]
pub enum GitError {
    /// Git is not installed, or can't be run.
    #[error("git can't be started: {0}")]
    NotStarted(#[from] io::Error),
    /// Git exited with an error, and printed this message.
    #[error("git failed: {0}")]
    Failed(String),
}

impl From<GitError> for crate::session::Error {
    fn from(error: GitError) -> Self {
        Self::environment(error.to_string())
    }
}

/// Runs git in `dir` and returns its output.
pub fn git(dir: &Path, args: &[&str]) -> Result<String, GitError> {
    let output = Command::new("git").arg("-C").arg(dir).args(args).stdin(Stdio::null()).output()?;
    if !output.status.success() {
        return Err(GitError::Failed(String::from_utf8_lossy(&output.stderr).trim().to_owned()));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}
