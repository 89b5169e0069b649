//! Arguments of the `regrade` subcommands, which handle students' regrade requests.

use clap::Subcommand;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::messages::threads::BodyArgs;
use lectern_frontend::session::args::{CourseArg, NumberedArg};
use lectern_frontend::text::format;

use crate::grading::grades::args::{MarkArg, parse_mark};

/// The `regrade` subcommands.
#[derive(Subcommand, Debug)]
pub enum RegradeCommand {
    /// List regrade requests, including decided ones.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Only pending requests.
        #[arg(long)]
        open: bool,
        /// Only requests that are waiting for your decision.
        #[arg(long)]
        mine: bool,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Grant a request.
    ///
    /// Use `thread show` to read the request, and `thread reply` to ask the student a question.
    Grant {
        /// The request, such as `cs101/12`.
        request: NumberedArg,
        /// The new raw score. If a correction later gives more, that counts. Not needed if you changed the grade already.
        #[arg(long, value_name = "SCORE", value_parser = format::parse_points, conflicts_with = "score")]
        given: Option<i64>,
        /// The new score after the late penalty and the curves.
        #[arg(long, value_parser = format::parse_points)]
        score: Option<i64>,
        /// A new score for one criterion or written answer, such as `proof=2.5` or `3=5`, as in `grade mark`. May be given
        /// several times.
        #[arg(long = "mark", value_name = "PART=SCORE", value_parser = parse_mark, conflicts_with_all = ["given", "score"])]
        marks: Vec<MarkArg>,
        /// Apply the curves to the raw score in `--given`, which is the default.
        #[arg(long, hide = true, requires = "given", conflicts_with = "score")]
        keep_curve: bool,
        /// A message to the student.
        #[command(flatten)]
        body: BodyArgs,
    },
    /// Decline a request.
    #[command(name = "decline", alias = "deny")]
    Deny {
        /// The request, such as `cs101/12`.
        request: NumberedArg,
        /// A message to the student.
        #[command(flatten)]
        body: BodyArgs,
    },
    /// Pass a request to somebody else.
    Route {
        /// The request, such as `cs101/12`.
        request: NumberedArg,
        /// A staff member's username, or `instructors`.
        to: String,
    },
}
