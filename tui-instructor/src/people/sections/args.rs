//! Arguments of the `section` subcommands.

use clap::Subcommand;
use lectern_frontend::session::args::CourseArg;

/// The `section` subcommands.
#[derive(Subcommand, Debug)]
pub enum SectionCommand {
    /// List the sections of a course, and how many students each has.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Create a section.
    ///
    /// `roster import`, `roster move` and join codes create missing sections automatically.
    Create {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The section's name, such as "Monday 10".
        name: String,
    },
    /// Delete a section that is not in use.
    Delete {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The section's name or id.
        section: String,
    },
}
