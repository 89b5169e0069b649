//! Arguments of the `course` subcommands that work with a course's folder.

use std::path::PathBuf;

use clap::Args;

/// The arguments that `course plan`, `course apply` and `course pull` share.
#[derive(Args, Debug)]
pub struct FolderArgs {
    /// The course's folder.
    #[arg(default_value = ".")]
    pub dir: PathBuf,
    /// The course on the server, such as `cs101`; by default the one in course.toml.
    #[arg(long)]
    pub course: Option<String>,
    /// Replace the other side's version of the part with this key, such as `hw1`; `all` decides every conflict.
    #[arg(long, value_name = "KEY")]
    pub overwrite: Vec<String>,
    /// Also delete what the other side has removed.
    #[arg(long)]
    pub delete: bool,
}

/// The arguments of `course plan`.
#[derive(Args, Debug)]
pub struct PlanCourseArgs {
    /// The folder, and how to treat differences.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// Let posted grades fall. Otherwise they are frozen, or the change is refused.
    #[arg(long)]
    pub lower: bool,
    /// If an assignment's points change, scale its typed scores with them.
    #[arg(long)]
    pub scale: bool,
}

/// The arguments of `course apply`.
#[derive(Args, Debug)]
pub struct ApplyCourseArgs {
    /// What to change.
    #[command(flatten)]
    pub plan: PlanCourseArgs,
    /// Don't ask for confirmation.
    #[arg(long)]
    pub yes: bool,
    /// Apply a git checkout that lacks the commit that was applied last, as after a rebase.
    #[arg(long)]
    pub force: bool,
    /// Create this part although it looks like a renamed one. `all` covers every part.
    #[arg(long, value_name = "KEY")]
    pub new: Vec<String>,
}

/// The arguments of `course pull`.
#[derive(Args, Debug)]
pub struct PullCourseArgs {
    /// The folder, and how to treat differences.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// Also change files that aren't committed to git.
    #[arg(long)]
    pub force: bool,
}
