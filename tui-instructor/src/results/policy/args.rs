//! Arguments of the `policy` subcommands, which manage a course's grading policy.

use clap::{Args, Subcommand, ValueEnum};
use lectern_session::args::CourseArg;
use lectern_text::format;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::ConsentArgs;

/// The unit of time in which late deductions are counted.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum IntervalArg {
    /// By the hour.
    Hour,
    /// By the calendar day.
    Day,
}

/// Grading policy settings. Omitted options keep their current value.
#[derive(Args, Debug, Default)]
pub struct PolicyArgs {
    /// Letter grades with their minimum percentages, from the highest down to 0, such as "A=90 B=80 C=70 F=0"; `none`
    /// for no letter grades. For boundaries in points, add that word: "A=900 B=750 F=0 points".
    #[arg(long)]
    pub scheme: Option<String>,
    /// Whether to show course totals in points instead of percentages.
    #[arg(long, num_args = 0..=1, default_missing_value = "true")]
    pub show_points: Option<bool>,
    /// The deduction per hour or day late, in percent of the points; 0 for none. A started hour or day counts in full.
    #[arg(long, value_parser = format::parse_percent)]
    pub late_percent: Option<i64>,
    /// Whether to deduct by the hour or by the day.
    #[arg(long)]
    pub late_every: Option<IntervalArg>,
    /// The lowest score that late deductions can lead to, in percent of the points.
    #[arg(long, value_parser = format::parse_percent)]
    pub late_floor: Option<i64>,
    /// The score for missing work, in percent of the points; `none` for no score.
    #[arg(long)]
    pub missing: Option<String>,
    /// How many late days each student can use in the course before deductions start.
    #[arg(long)]
    pub late_days: Option<u32>,
}

/// The `policy` subcommands.
#[derive(Subcommand, Debug)]
pub enum PolicyCommand {
    /// Show the grading policy and the assignment groups of a course.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Change the grading policy.
    Set {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The settings to change.
        #[command(flatten)]
        policy: PolicyArgs,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
}
