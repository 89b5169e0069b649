//! Backs up a node's state, and restores a backup as a new cluster.
//!
//! The state is a RocksDB directory, whose table and blob files never change once written. A backup is therefore a list
//! of files with their digests. Backups are incremental, because a file that is already in the repository is not stored
//! again.
//!
//! ```text
//! <repository>/repository.json      format, and the repository's key under the passphrase; written once
//! <repository>/lock                 held by who writes, shared by who reads
//! <repository>/locks/               takes the place of `lock` in S3
//! <repository>/objects/ab/abcd…     a file's content, sealed, under a name that says nothing about it
//! <repository>/backups/<id>         a manifest, sealed: which files, of which cluster, at which entry
//! <repository>/damaged              a read has found a damaged object, so the next backup checks what it reuses
//! <repository>/nodes                the data directories that hear of a failed verification (`failures.rs`)
//! <repository>/partial/             what is being written
//! ```
//!
//! * `keys.rs` decrypts the repository's master key with the passphrase and derives the other keys.
//! * `encrypt.rs` compresses, encrypts and authenticates a single file.
//! * `repository/` manages the directory shown above. `manifest.rs` describes one backup. `prune.rs` deletes old
//!   backups.
//! * `storage/` keeps those files in a folder or in S3. `env_file.rs` has the settings for that.
//! * `control.rs` and `serve.rs` let a backup request a checkpoint from a running node.
//! * `source.rs` provides the files to back up, from a checkpoint or from a stopped node's directory.
//! * `create/`, `verify.rs` and `restore.rs` implement the main operations, and `cli.rs` defines their subcommands.
//! * `job.rs` runs a command as a step of the scheduled job, and `outcome.rs` tells the node how it ended.
//!   `checked.rs` lets a scheduled verification skip old files.
//! * `first.rs` creates the repository and the first backup for `lectern-server setup`.
//! * `scratch.rs` provides the temporary directory that a backup is decrypted into for verification.
//!
//! Invariants:
//! * The manifest is written last and atomically, after all its files are durable, so there are no partial backups.
//!   Files left by an interrupted backup are reused by the next backup or deleted by `prune`.
//! * Nothing in the repository is ever overwritten, except a damaged file by its intact content.
//! * One cluster's backups never replace those of an unrelated cluster (`lineage.rs`), or those of another
//!   history of the same cluster (`history.rs`).
//! * A backup holds the state as of one specific log entry. The manifest names that entry, using the index stored in
//!   the checkpoint itself.
//! * Data read from the repository is trusted only after its authentication tag and digest are checked.
//! * The key, the passphrase and the cluster's secret never appear in a backup, message or log.

mod age;
mod checked;
mod cli;
mod control;
mod create;
mod encrypt;
mod env_file;
mod error;
mod failures;
mod files;
pub(crate) mod first;
mod history;
mod interval;
mod job;
mod keys;
mod lineage;
mod manifest;
mod notes;
mod outcome;
mod progress;
mod prune;
mod repository;
mod restore;
mod scratch;
mod serve;
mod source;
mod storage;
mod verify;

pub(crate) use age::{LastBackup, last as last_backup};
pub(crate) use cli::{Backup, HELP, RESTORE_HELP, Restore};
pub(crate) use env_file::EnvFile;
pub use error::BackupError;
pub(crate) use interval::Interval;
pub(crate) use outcome::JobStatus;
pub(crate) use serve::serve;
pub(crate) use storage::Location;
