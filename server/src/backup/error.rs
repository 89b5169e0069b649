//! Backup errors. Their messages tell the operator what happened and what to do.

use std::io;
use std::path::{Path, PathBuf};

use crate::init::InitError;
use crate::services::secrets::NoRandomness;
use crate::store::{DataDirError, DiskProblem, StoreProblem};

/// An error from creating, reading or restoring a backup.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// A file system operation failed.
    #[error("cannot {what} {}: {source}{}", path.display(), io_advice(source))]
    Io {
        /// The operation that failed, as a verb such as "read".
        what: &'static str,
        /// The file or directory that the operation was on.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// A request to S3 failed.
    #[error("cannot {what} {}: {source}", path.display())]
    S3 {
        /// The operation that failed, as a verb such as "read".
        what: &'static str,
        /// The address that the operation was on.
        path: PathBuf,
        /// The client's error.
        source: crate::s3::Error,
    },
    /// Neither the environment nor this file has a key for S3.
    #[error("S3 needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; set them in the environment or in {}", .0.display())]
    NoCredentials(PathBuf),
    /// The repository belongs to another user.
    #[error(
        "{} belongs to user {owner}, who could not read what another user writes there, so nothing was changed; run \
         this with `sudo -u '#{owner}'`",
        path.display()
    )]
    OtherOwner {
        /// The repository.
        path: PathBuf,
        /// The owner's numeric user id.
        owner: u32,
    },
    /// The directory contains no backup repository.
    #[error(
        "{} contains no backup repository; is the name right, and the disk mounted? \
         To create one: `lectern-server backup init --to DIR`",
        .0.display()
    )]
    NoRepository(PathBuf),
    /// The target directory is not empty.
    #[error("{} is not empty; name an empty or new directory", .0.display())]
    NotEmpty(PathBuf),
    /// The operation would leave too little free disk space.
    #[error(
        "{} has {free_mib} MiB free, but {needed_mib} MiB are needed, so that a node on that disk can continue; \
         {advice}",
        path.display()
    )]
    InsufficientSpace {
        /// The file or directory that was to be written.
        path: PathBuf,
        /// The free space on the disk, in MiB.
        free_mib: u64,
        /// The space needed, in MiB, including the reserve that must stay free.
        needed_mib: u64,
        /// Tells the operator how to fix the problem.
        advice: &'static str,
    },
    /// Another process has locked the repository.
    #[error("another backup, restore or prune is using {}; wait until it ends", .0.display())]
    Busy(PathBuf),
    /// The passphrase file cannot be used.
    #[error("cannot use the passphrase file {}: {problem}", path.display())]
    Passphrase {
        /// The path of the passphrase file.
        path: PathBuf,
        /// The reason the file cannot be used.
        problem: String,
    },
    /// The passphrase does not decrypt the repository's key.
    #[error("the passphrase does not open the repository {}; use the one that it was created with", .0.display())]
    WrongPassphrase(PathBuf),
    /// The data was written by a newer release and cannot be read.
    #[error("{what} has {version}, newer than this program understands; run the newer lectern-server")]
    UnsupportedVersion {
        /// The file or backup that cannot be read.
        what: String,
        /// The unsupported format or feature level.
        version: String,
    },
    /// Stored data failed an integrity check.
    #[error("{what} is damaged ({why}); restore another backup, or another copy of the repository")]
    Damaged {
        /// Names the damaged file or backup. For an object (a file's stored content), this gives both its path in the
        /// repository and its file name in the backup.
        what: String,
        /// A description of the damage.
        why: String,
    },
    /// No backup has the requested id.
    #[error(
        "there is no backup {id:?} in {}; to see the ids: `lectern-server backup list`",
        path.display()
    )]
    UnknownBackup {
        /// The requested backup id.
        id: String,
        /// The path of the repository.
        path: PathBuf,
    },
    /// Restoring this backup may lose acknowledged changes.
    #[error("{why}; to restore backup {id} anyway, add --accept-loss")]
    PossibleDataLoss {
        /// The id of the backup.
        id: String,
        /// The reason the backup may be incomplete.
        why: String,
    },
    /// The repository holds several lineages, so its newest backup may be of the wrong one. Lists the lineages.
    #[error(
        "this repository holds several clusters or histories. Choose one with --backup ID. Their newest backups are:\n{0}"
    )]
    SeveralClusters(String),
    /// The backups of a cluster can't be dropped.
    #[error(
        "--drop-cluster needs one of several clusters in the repository, and --drop-history a backup of one of several \
         histories, so nothing was deleted. It holds:\n{0}"
    )]
    CannotDropCluster(String),
    /// The repository has no backup yet.
    #[error("there are no backups in {} yet", .0.display())]
    NoBackups(PathBuf),
    /// The node could not provide its state for the backup.
    #[error("{0}")]
    Node(String),
    /// Accessing the node's data directory or databases failed.
    #[error(transparent)]
    Disk(#[from] DiskProblem),
    /// Accessing the state's tables failed.
    #[error(transparent)]
    Tables(#[from] lectern_lms::StoreError),
    /// Creating the new cluster failed.
    #[error(transparent)]
    Init(#[from] InitError),
    /// The backup's data can't be converted to this release's format.
    #[error(transparent)]
    Conversion(#[from] crate::conversion::ConversionError),
    /// The system's random number generator failed.
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

impl BackupError {
    /// Returns true if another command holds the repository's lock.
    pub(super) fn is_locked(&self) -> bool {
        matches!(self, Self::Busy(_) | Self::S3 { source: crate::s3::Error::Locked, .. })
    }

    /// Returns true if a file was out of reach, which says nothing about its content.
    pub(super) fn is_inaccessible(&self) -> bool {
        match self {
            Self::S3 { .. } => true,
            Self::Io { source, .. } => source.kind() == io::ErrorKind::PermissionDenied,
            _ => false,
        }
    }
}

fn io_advice(error: &io::Error) -> &'static str {
    match error.kind() {
        io::ErrorKind::PermissionDenied => "; run this as its owner, or give it to this user with `chown -R`",
        _ => "",
    }
}

impl From<StoreProblem> for BackupError {
    fn from(problem: StoreProblem) -> Self {
        Self::Disk(problem.into())
    }
}

impl From<DataDirError> for BackupError {
    fn from(problem: DataDirError) -> Self {
        Self::Disk(problem.into())
    }
}

/// Returns a `map_err` closure that adds the failed operation and the path to an I/O error.
pub(super) fn io_error(what: &'static str, path: &Path) -> impl FnOnce(io::Error) -> BackupError {
    let path = path.to_path_buf();
    move |source| BackupError::Io { what, path, source }
}
