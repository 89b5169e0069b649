//! Arguments of the `join-code` subcommands. Students use a join code to enrol themselves.

use clap::Subcommand;
use lectern_frontend::session::args::CourseArg;

/// The `join-code` subcommands.
#[derive(Subcommand, Debug)]
pub enum JoinCodeCommand {
    /// Create a join code. It is shown once.
    ///
    /// Students join with: lectern-student course join CODE
    Create {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The section that students join; by default the course's default section.
        #[arg(long, default_value = "")]
        section: String,
        /// When the code expires: a date, or a time from now such as +14d.
        #[arg(long, default_value = "+14d")]
        until: String,
        /// How many students can use the code; by default any number.
        #[arg(long, default_value_t = 0)]
        uses: u32,
        /// A label, such as "first lecture".
        #[arg(long, default_value = "")]
        label: String,
    },
    /// List the join codes of a course, without the codes themselves.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Revoke a join code.
    ///
    /// Students who joined with it stay enrolled.
    Revoke {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The code's number, from `join-code list`.
        number: u32,
    },
}
