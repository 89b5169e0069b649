//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::session::args::AssignmentRef;

/// Subcommands for drafts.
#[derive(Subcommand, Debug)]
pub enum DraftCommand {
    /// Save a draft.
    ///
    /// If another device has saved a draft in the meantime, both versions are kept.
    Save {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The file with the text; `-` for standard input.
        file: PathBuf,
        /// The revision that you edited; by default the latest.
        #[arg(long)]
        base: Option<u64>,
    },
    /// Print a draft.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The revision; by default the latest.
        #[arg(long)]
        revision: Option<u64>,
        /// Your own draft from before you joined a team.
        #[arg(long)]
        own: bool,
    },
    /// List the revisions of a draft.
    List {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
}
