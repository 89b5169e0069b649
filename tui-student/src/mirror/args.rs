//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::Args;
use lectern_frontend::session::args::{CourseArg, ForceArg};

/// The arguments of `mirror`.
#[derive(Args, Debug)]
pub struct MirrorArgs {
    /// The folder to save into. Each course gets a subfolder.
    pub dir: PathBuf,
    /// Only these courses.
    pub courses: Vec<CourseArg>,
    /// The option to replace files that you changed.
    #[command(flatten)]
    pub force: ForceArg,
}
