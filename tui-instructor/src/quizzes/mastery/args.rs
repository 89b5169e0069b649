//! Arguments of the `mastery` subcommands, which show how well students know each topic.

use clap::Subcommand;
use lectern_frontend::session::args::CourseArg;

/// The `mastery` subcommands.
#[derive(Subcommand, Debug)]
pub enum MasteryCommand {
    /// Show a student's topics, the weakest first.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The student's username.
        user: String,
    },
    /// Show the mastery of the whole course, the weakest topic first.
    Map {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
}
