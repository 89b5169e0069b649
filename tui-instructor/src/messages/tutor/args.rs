//! Arguments of the `thread` subcommands that concern the tutor. `tutor` is an alias of `thread`.

use clap::{Subcommand, value_parser};
use lectern_frontend::session::args::{CourseArg, ScopeArg};

use super::{DEFAULT_DAYS, Persona};

/// The subcommands about the tutor.
#[derive(Subcommand, Debug)]
pub enum TutorCommand {
    /// Show where students are stuck.
    ///
    /// Lists difficult topics, failed tests, and the questions to the tutor that no page answers.
    Stuck {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// How many days of chats and submissions to cover.
        #[arg(long, default_value_t = DEFAULT_DAYS, value_parser = value_parser!(u32).range(1..=366))]
        days: u32,
    },
    /// See how the tutor answers a weak and a strong student.
    ///
    /// The tutor reads only what students can read, and nothing is saved.
    Preview {
        /// `cs101`, or `cs101/hw3` for a question on an assignment.
        scope: ScopeArg,
        /// The student's question; `-` for standard input.
        question: String,
        /// Ask as only this student.
        #[arg(long = "as", value_name = "STUDENT")]
        persona: Option<Persona>,
    },
}
