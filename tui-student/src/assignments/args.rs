//! The arguments of this feature's subcommands.

use clap::Subcommand;
use lectern_frontend::features::coursework::assignment;
use lectern_frontend::session::args::{AssignmentRef, SaveDirArg};

/// Subcommands for assignments.
#[derive(Subcommand, Debug)]
pub enum AssignmentCommand {
    /// List and show assignments.
    #[command(flatten)]
    Read(assignment::ReadCommand),
    /// Save an assignment's attached files.
    ///
    /// To get corrected starter files into a folder with your work, use `start`.
    #[command(name = "download", alias = "fetch")]
    Fetch {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The folder to save into.
        #[command(flatten)]
        into: SaveDirArg,
    },
}
