//! The options of every subcommand that changes a grading rule.

use clap::Args;

/// Says whether to preview a change of rules, and whether it may lower posted grades.
#[derive(Args, Clone, Copy, Debug, Default)]
pub struct ConsentArgs {
    /// Show which grades would change, and change nothing.
    #[arg(long, alias = "preview")]
    pub dry_run: bool,
    /// Let posted grades fall, without asking. Otherwise they are frozen as they are.
    #[arg(long)]
    pub lower: bool,
    /// Don't ask before grades change.
    #[arg(long)]
    pub yes: bool,
}

/// The options of a change that never lowers a posted grade.
#[derive(Args, Clone, Copy, Debug, Default)]
pub struct PreviewArgs {
    /// Show which grades would change, and change nothing.
    #[arg(long, alias = "preview")]
    pub dry_run: bool,
    /// Don't ask before grades change.
    #[arg(long)]
    pub yes: bool,
}

impl From<PreviewArgs> for ConsentArgs {
    fn from(PreviewArgs { dry_run, yes }: PreviewArgs) -> Self {
        Self { dry_run, lower: false, yes }
    }
}

/// The options of an import that can change grades.
#[derive(Args, Clone, Copy, Debug, Default)]
pub struct ImportArgs {
    /// Only show what would happen.
    #[arg(long, alias = "dry-run")]
    pub preview: bool,
    /// Let posted grades fall, without asking. Otherwise they are frozen as they are.
    #[arg(long)]
    pub lower: bool,
    /// Don't ask before grades change.
    #[arg(long)]
    pub yes: bool,
}
