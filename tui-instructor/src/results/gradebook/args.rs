//! Arguments of the `gradebook` subcommands.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::session::args::{CourseArg, ForceArg, ScopeArg};

use super::fill::FillArgs;

/// The `gradebook` subcommands.
#[derive(Subcommand, Debug)]
pub enum GradebookCommand {
    /// Show the gradebook.
    ///
    /// Parentheses mark a hidden score, * a dropped one, and ! a frozen one. The current grade is what the student
    /// sees.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Show mean, median, quartiles and a histogram.
    ///
    /// An assignment's statistics use its scores. A course's statistics use the current grades with unposted
    /// scores.
    Statistics {
        /// A course or an assignment.
        scope: ScopeArg,
    },
    /// Export the gradebook in Canvas's columns.
    ///
    /// `Current Score` counts graded work only. `Final Score` and `Final Grade` are the same as in `gradebook
    /// registrar`. `Override Score` is a final grade that was set by hand.
    ///
    /// To take grades back to Canvas or Moodle, export its gradebook and give that file as --like. Only posted scores
    /// are filled in. The command names each score that the other system would refuse or skip.
    Export {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The output file, .csv or .xlsx; by default standard output.
        #[arg(long, short)]
        output: Option<PathBuf>,
        /// Only this section's students.
        #[arg(long, value_name = "NAME", conflicts_with = "like")]
        section: Option<String>,
        /// Fill the scores into this export of Canvas or Moodle. Columns are matched by title.
        #[arg(long, value_name = "FILE")]
        like: Option<PathBuf>,
        /// Fill in only this assignment, such as `hw1`, for a file with one column of scores.
        #[arg(long, requires = "like")]
        assignment: Option<String>,
        /// How to fill in the file.
        #[command(flatten)]
        fill: FillArgs,
        /// Whether to replace an existing file.
        #[command(flatten)]
        force: ForceArg,
    },
    /// Show the grades that the registrar will get, and unfinished work.
    ///
    /// Lists what blocks the registrar's file, such as ungraded work, and warns of hidden grades and work that counts
    /// for nothing. `grade post COURSE --all` posts the hidden grades.
    Final {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Export final grades for the registrar.
    ///
    /// The file has a row for each student, with their SIS id. It is refused while a calculated grade rests on
    /// something unfinished, such as ungraded work. `gradebook final` lists that.
    Registrar {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The output file, .csv or .xlsx; by default standard output.
        #[arg(long, short)]
        output: Option<PathBuf>,
        /// The registrar's list, with ids for students whose accounts have none. It matches by username or email.
        #[arg(long, value_name = "FILE")]
        ids: Option<PathBuf>,
        /// Leave out students without a SIS id.
        #[arg(long)]
        without_others: bool,
        /// Whether to replace an existing file.
        #[command(flatten)]
        force: ForceArg,
    },
}
