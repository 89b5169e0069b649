//! The arguments of this feature's subcommands.

use clap::Subcommand;
use lectern_frontend::session::args::CourseArg;

/// Subcommands for courses.
#[derive(Subcommand, Debug)]
pub enum CourseCommand {
    /// List your courses, the latest term first.
    List {
        /// Only courses of this term.
        #[arg(long, default_value = "")]
        term: String,
    },
    /// Join a course with a code from your instructor.
    Join {
        /// The code, such as 7KQM-X2PA-94TV; `-` for standard input.
        code: String,
    },
    /// Accept the invitation to a course.
    Accept {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Decline the invitation to a course.
    Decline {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Show one course with its syllabus.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
}
