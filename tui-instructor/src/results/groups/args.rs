//! Arguments of the `group` subcommands, which manage assignment groups, their weights and dropped scores.

use clap::Subcommand;
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_proto::v1;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::ConsentArgs;
use crate::ui::settings::flags::Flags;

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
        settings: Flags<v1::AssignmentGroupSettings>,
        /// Show which grades would change, and change nothing.
        #[arg(long, alias = "preview")]
        dry_run: bool,
    },
    /// Edit a group.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The group, such as `cs101/homework`.
        group: AssignmentRef,
        /// The settings to change.
        #[command(flatten)]
        settings: Flags<v1::AssignmentGroupSettings>,
        /// The reason, for the audit log.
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
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
