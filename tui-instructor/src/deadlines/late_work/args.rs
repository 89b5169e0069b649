//! Arguments of the `late-work` subcommands (alias `extension`), which handle work that was sent after an assignment
//! closed.

use clap::Subcommand;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::{CourseArg, ScopeArg};

/// The `late-work` subcommands.
#[derive(Subcommand, Debug)]
pub enum LateWorkCommand {
    /// List late-work requests.
    List {
        /// A course or an assignment.
        scope: ScopeArg,
        /// Only pending requests.
        #[arg(long)]
        pending: bool,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Grant a request.
    ///
    /// The work becomes a submission, dated when the student sent it.
    #[command(name = "grant", alias = "accept")]
    Accept {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The request's id.
        request: String,
        /// A message to the student.
        #[arg(long, default_value = "")]
        reason: String,
    },
    /// Decline a request.
    ///
    /// The work is kept, but it is not a submission.
    Decline {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The request's id.
        request: String,
        /// A message to the student.
        #[arg(long, default_value = "")]
        reason: String,
    },
}
