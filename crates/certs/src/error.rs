//! Why a certificate was not made.

use std::io;
use std::path::PathBuf;

/// An error and its advice.
#[derive(Debug, thiserror::Error)]
pub enum CertsError {
    /// A file is in the way.
    #[error("{} exists; add --renew to replace it (the old one goes to old/), or choose another --dir", path.display())]
    Exists {
        /// Which.
        path: PathBuf,
    },
    /// There is nothing to renew.
    #[error("{} does not exist, so there is nothing to renew; create it without --renew", path.display())]
    Missing {
        /// Which.
        path: PathBuf,
    },
    /// A file cannot be read or written.
    #[error("{}: {source}", path.display())]
    File {
        /// Which.
        path: PathBuf,
        /// The system's error.
        source: io::Error,
    },
    /// The folder holds no authority that can be used.
    #[error("{} contains no usable certificate authority: {problem}; create one with `certs ca`", dir.display())]
    NoAuthority {
        /// Which folder.
        dir: PathBuf,
        /// Why.
        problem: String,
    },
    /// The certificate cannot be made as asked for.
    #[error("{0}")]
    Request(String),
    /// The library refused.
    #[error("the certificate can't be created: {0}")]
    Making(#[from] rcgen::Error),
}
