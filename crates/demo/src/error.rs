//! The launcher's errors, and their exit codes.

use std::io;
use std::path::{Path, PathBuf};

use lectern_client::ClientError;

/// The result of a step of the launcher.
pub type Result<T = ()> = std::result::Result<T, Error>;

/// Why the launcher could not finish.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// One of Lectern's programs reported a failure.
    #[error("`{command}` failed: {message}")]
    Program {
        /// The program and its subcommand.
        command: String,
        /// The exit code, unless a signal ended the program.
        code: Option<i32>,
        /// What the program printed.
        message: String,
    },
    /// A program that shares the terminal has already reported its failure.
    #[error("a program ended with exit code {0}")]
    Reported(u8),
    /// A file could not be read, written or started.
    #[error("{}: {source}", path.display())]
    File {
        /// The file or folder.
        path: PathBuf,
        /// The cause.
        source: io::Error,
    },
    /// A call to the cluster failed.
    #[error(transparent)]
    Client(#[from] ClientError),
    /// The user pressed Ctrl-C, or the process was told to stop.
    #[error("interrupted")]
    Interrupted,
    /// Any other failure, with its remedy.
    #[error("{0}")]
    Failed(String),
}

impl Error {
    pub(crate) fn exit_code(&self) -> u8 {
        match self {
            Self::Reported(code) => *code,
            Self::Interrupted => 130,
            _ => 1,
        }
    }
}

/// Returns [`Error::Failed`] as a result.
pub(crate) fn fail<T>(message: impl Into<String>) -> Result<T> {
    Err(Error::Failed(message.into()))
}

/// Names the file that an error is about.
pub(crate) trait At<T> {
    fn at(self, path: impl AsRef<Path>) -> Result<T>;
}

impl<T, E: std::error::Error + Send + Sync + 'static> At<T> for std::result::Result<T, E> {
    fn at(self, path: impl AsRef<Path>) -> Result<T> {
        self.map_err(|error| Error::File { path: path.as_ref().to_owned(), source: io::Error::other(error) })
    }
}
