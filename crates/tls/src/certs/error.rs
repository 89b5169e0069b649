//! The errors of creating and loading certificates.

use std::io;
use std::path::PathBuf;

/// An error while managing certificates. Where possible, the message tells the operator what to do.
#[derive(Debug, thiserror::Error)]
pub enum CertsError {
    /// The file to create already exists.
    #[error("{} exists; add --renew to replace it (the old one goes to old/), or choose another --dir", path.display())]
    Exists {
        /// The existing file.
        path: PathBuf,
    },
    /// The certificate to renew doesn't exist.
    #[error("{} does not exist, so there is nothing to renew; create it without --renew", path.display())]
    Missing {
        /// The missing certificate file.
        path: PathBuf,
    },
    /// A file cannot be read or written.
    #[error("{}: {source}", path.display())]
    File {
        /// The file that couldn't be accessed.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The directory doesn't contain a usable certificate authority.
    #[error("{} contains no usable certificate authority: {problem}; create one with `certs ca`", dir.display())]
    NoAuthority {
        /// The directory that was opened.
        dir: PathBuf,
        /// Why the certificate authority can't be used.
        problem: String,
    },
    /// The requested name, host or node id is invalid.
    #[error("{0}")]
    Request(String),
    /// `rcgen` failed to generate a key or certificate.
    #[error("the certificate can't be created: {0}")]
    Generate(#[from] rcgen::Error),
}
