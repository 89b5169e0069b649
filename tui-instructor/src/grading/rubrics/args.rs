//! Arguments of the `rubric` subcommands.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::session::args::AssignmentRef;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::ConsentArgs;

/// The `rubric` subcommands. A rubric lists criteria with points and levels. Students see the rubric before they
/// submit.
#[derive(Subcommand, Debug)]
pub enum RubricCommand {
    /// Show the rubric of an assignment.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Print the rubric as a TOML file for `rubric set`. If there is no rubric, print an example.
    #[command(name = "export", alias = "file")]
    File {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Set the rubric from a file.
    ///
    /// This also sets the assignment's points. Grades with rubric scores are calculated again.
    Set {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// A TOML file; `-` for standard input.
        file: PathBuf,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Edit the rubric in your editor ($VISUAL, $EDITOR).
    Edit {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Delete the rubric.
    ///
    /// Grades are kept. To grade the other work by its test results, run `test set ASSIGNMENT` afterwards.
    #[command(name = "delete", alias = "remove")]
    Remove {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
}
