//! `override …`: other dates, more attempts, or an excuse, for one student or one section.

use clap::{Args, Subcommand};
use lectern_cli::args::AssignmentRef;

use super::ReasonArg;

/// Whom it is for.
#[derive(Args, Debug)]
#[group(required = true, multiple = false)]
pub struct WhomArgs {
    /// A student's username or id.
    #[arg(long)]
    pub student: Option<String>,
    /// The name of a section.
    #[arg(long)]
    pub section: Option<String>,
}

/// The settings of an extension; those that are left out stay as they are.
#[derive(Args, Debug, Default)]
pub struct OverrideArgs {
    /// When it opens: a date, `none` for now, or `assignment` for the assignment's own date.
    #[arg(long)]
    pub unlock: Option<String>,
    /// When it is due.
    #[arg(long)]
    pub due: Option<String>,
    /// When it closes.
    #[arg(long)]
    pub lock: Option<String>,
    /// Extra attempts.
    #[arg(long)]
    pub extra_attempts: Option<u32>,
    /// Extra time in a quiz, such as 15m; 0s for none. It adds to the time from `roster extra-time`.
    #[arg(long, value_parser = lectern_cli::args::duration)]
    pub extra_time: Option<std::time::Duration>,
    /// Whether the student is excused. Excused work doesn't count.
    #[arg(long)]
    pub excused: Option<bool>,
}

/// Overrides of single students and sections.
#[derive(Subcommand, Debug)]
pub enum OverrideCommand {
    /// List the extensions of an assignment.
    List {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Give or change an extension.
    Set {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Whom it is for.
        #[command(flatten)]
        whom: WhomArgs,
        /// The settings of the extension.
        #[command(flatten)]
        settings: OverrideArgs,
        /// Why.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// End an extension, so that the assignment's own dates apply.
    End {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Whom it is for.
        #[command(flatten)]
        whom: WhomArgs,
        /// Why.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
