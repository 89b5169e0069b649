//! Arguments of the `policy` subcommands, which manage a course's grading policy.

use clap::Subcommand;
use lectern_frontend::session::args::CourseArg;
use lectern_proto::v1;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::ConsentArgs;
use crate::ui::settings::flags::Flags;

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
        policy: Flags<v1::GradingPolicy>,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
}
