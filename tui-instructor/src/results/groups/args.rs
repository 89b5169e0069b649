//! Arguments of the `group` subcommands, which manage assignment groups, their weights and dropped scores.

use clap::{Args, Subcommand};
use lectern_session::args::{AssignmentRef, CourseArg};
use lectern_text::format;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::ConsentArgs;

/// Assignment group settings. An omitted option keeps its current value, or gets its default in a new group.
#[derive(Args, Debug, Default)]
pub struct GroupArgs {
    /// The display name. A new group defaults to its short name.
    #[arg(long)]
    pub name: Option<String>,
    /// The weight in percent, such as 40; 0 for none.
    #[arg(long, value_parser = format::parse_percent)]
    pub weight: Option<i64>,
    /// Whether the group is extra credit. A weight of 5 then adds at most 5 %, and the group never lowers a grade.
    #[arg(long, num_args = 0..=1, default_missing_value = "true")]
    pub bonus: Option<bool>,
    /// How many of the lowest scores to drop.
    #[arg(long)]
    pub drop_lowest: Option<u32>,
    /// How many of the highest scores to drop.
    #[arg(long)]
    pub drop_highest: Option<u32>,
    /// Assignments that are never dropped, such as hw1,hw2; `none` for none.
    #[arg(long, value_delimiter = ',')]
    pub never_drop: Option<Vec<String>>,
}

/// The `group` subcommands. If no group has a weight, the course grade is based on total points.
#[derive(Subcommand, Debug)]
pub enum GroupCommand {
    /// List the assignment groups of a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Create a group.
    ///
    /// To put assignments into it, use `assignment edit --group`.
    Create {
        /// The group, such as `cs101/homework`.
        group: AssignmentRef,
        /// The new group's settings.
        #[command(flatten)]
        settings: GroupArgs,
    },
    /// Change a group.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The group, such as `cs101/homework`.
        group: AssignmentRef,
        /// The settings to change.
        #[command(flatten)]
        settings: GroupArgs,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Delete a group that has no assignments.
    #[command(name = "delete", alias = "remove")]
    Remove {
        /// The group, such as `cs101/homework`.
        group: AssignmentRef,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
