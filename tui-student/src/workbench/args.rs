//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::Args;
use lectern_frontend::session::args::{AssignmentRef, ForceArg};

/// The arguments of `start`.
#[derive(Args, Debug)]
pub struct StartArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The folder; by default the assignment's folder that you are in, or else one with its name.
    #[arg(long)]
    pub dir: Option<PathBuf>,
    /// The option to replace existing files.
    #[command(flatten)]
    pub force: ForceArg,
    /// Only start your time, for example to work in a git clone.
    #[arg(long, conflicts_with_all = ["dir", "force"])]
    pub no_folder: bool,
    /// The access code of a timed assignment; `-` for standard input.
    #[arg(long)]
    pub code: Option<String>,
    /// Start your time without asking.
    #[arg(long)]
    pub yes: bool,
}
