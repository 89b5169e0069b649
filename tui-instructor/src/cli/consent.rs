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
