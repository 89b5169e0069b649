//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::Args;
use lectern_frontend::session::args::ForceArg;

/// The arguments of `own-data`.
#[derive(Args, Debug)]
pub struct OwnDataArgs {
    /// The folder to save into.
    pub dir: PathBuf,
    /// The option to replace files that you changed.
    #[command(flatten)]
    pub force: ForceArg,
}
