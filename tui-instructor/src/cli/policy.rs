//! `policy …`: what holds for all grades of a course.

use clap::{Args, Subcommand, ValueEnum};
use lectern_cli::args::CourseArg;
use lectern_cli::format;

use super::ReasonArg;

/// How long an interval of lateness is.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum IntervalArg {
    /// By the hour.
    Hour,
    /// By the calendar day.
    Day,
}

/// The policy; what is left out stays as it is.
#[derive(Args, Debug, Default)]
pub struct PolicyArgs {
    /// Names for percentages, from high to low, the last from 0, such as "A=90 B=80 C=70 F=0"; `none` for none.
    #[arg(long)]
    pub scheme: Option<String>,
    /// The deduction for each interval that late work has begun, in percent of the points; 0 for none.
    #[arg(long, value_parser = format::parse_percent)]
    pub late_percent: Option<i64>,
    /// Whether to deduct by the hour or by the day.
    #[arg(long)]
    pub late_every: Option<IntervalArg>,
    /// The lowest score that the deduction leaves, in percent of the points.
    #[arg(long, value_parser = format::parse_percent)]
    pub late_floor: Option<i64>,
    /// The score for missing work, in percent of the points; `none` for no score.
    #[arg(long)]
    pub missing: Option<String>,
    /// How many late days each student has in the course before anything is deducted.
    #[arg(long)]
    pub late_days: Option<u32>,
}

/// The grading policy.
#[derive(Subcommand, Debug)]
pub enum PolicyCommand {
    /// Show the grading policy and the assignment groups of a course.
    Show {
        /// Such as `cs101`.
        course: CourseArg,
    },
    /// Change the grading policy.
    Set {
        /// Such as `cs101`.
        course: CourseArg,
        /// The settings to change.
        #[command(flatten)]
        policy: PolicyArgs,
        /// Why.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
