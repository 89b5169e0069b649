//! The arguments of this feature's subcommands.

use std::str::FromStr;

use clap::Subcommand;
use lectern_frontend::features::messages::threads;
use lectern_frontend::session::args::{AssignmentRef, CourseArg, SaveDirArg};
use lectern_frontend::text::format;

/// Subcommands for grades.
#[derive(Subcommand, Debug)]
pub enum GradeCommand {
    /// List your posted grades in a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Explain your course grade, and what the next grade needs.
    Explain {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Calculate what your grade would be with other scores.
    ///
    /// Nothing is saved, and nobody else sees the result.
    WhatIf {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Scores to try, such as hw3=9.5, or hw3=none for no score.
        #[arg(required = true)]
        scores: Vec<WhatIfScoreArg>,
    },
    /// Show the grade and feedback of one assignment.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Save the files that came with a grade.
    #[command(name = "download", alias = "fetch")]
    Fetch {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The folder to save into.
        #[command(flatten)]
        into: SaveDirArg,
    },
}

/// A hypothetical score for an assignment, written as `hw3=9.5`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WhatIfScoreArg {
    /// The assignment's short name.
    pub assignment: String,
    /// The score to try, or `None` to treat the assignment as having no score.
    pub score: Option<i64>,
}

impl FromStr for WhatIfScoreArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let Some((assignment, score)) = text.split_once('=').filter(|(assignment, _)| !assignment.is_empty()) else {
            return Err(format!("`{text}` is not an assignment and a score; write it as hw3=9.5"));
        };
        let score = if score == "none" { None } else { Some(format::parse_points(score)?) };
        Ok(Self { assignment: assignment.into(), score })
    }
}

/// Subcommands for regrade requests.
#[derive(Subcommand, Debug)]
pub enum RegradeCommand {
    /// Ask for a regrade.
    Request {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The rubric criterion to regrade; by default the whole grade.
        #[arg(long, default_value = "")]
        criterion: String,
        /// The reason for the request.
        #[command(flatten)]
        body: threads::BodyArgs,
    },
    /// List your regrade requests.
    ///
    /// Use `thread show` to read a request, `thread reply` to add a message, and `thread resolve` to withdraw the
    /// request.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
}
