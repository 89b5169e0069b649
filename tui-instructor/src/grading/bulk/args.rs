//! Arguments of `grade import`, `grade curve`, `grade clear`, `grade undo` and `grade changes`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_session::args::{AssignmentRef, CourseArg, ForceArg, ScopeArg};
use lectern_text::format;

use crate::app::cli::ReasonArg;

/// The `grade` subcommands for bulk changes.
#[derive(Subcommand, Debug)]
pub enum BulkCommand {
    /// Import grades from a CSV file or a workbook.
    ///
    /// The file can be a gradebook from Lectern, Canvas, Moodle, Gradescope or nbgrader, or any file with a student
    /// column and a score column. Cells with errors are listed, and the other cells are imported.
    ///
    /// For one assignment, columns that are named after the rubric's criteria score those criteria.
    Import {
        /// An assignment, or a course if the file has a column for each assignment.
        scope: ScopeArg,
        /// The file; `-` for standard input.
        file: PathBuf,
        /// Import nothing if a cell has an error.
        #[arg(long)]
        all_or_nothing: bool,
        /// The file has raw scores, so apply the late penalty to them. By default, imported scores are final.
        #[arg(long)]
        raw: bool,
        /// Take each changed score as a raw score, and apply the student's curve to it. Without this, it replaces the curve.
        #[arg(long)]
        keep_curve: bool,
        /// The `--preview` and `--reason` options.
        #[command(flatten)]
        how: BulkChangeArgs,
    },
    /// Export an assignment's scores by criterion or question.
    ///
    /// You can edit the file and read it with `grade import`. Columns that are marked `(read only)` are ignored. The
    /// scores are before late penalties, and the column `late deduction` tells the import so. They include curves,
    /// so a curved assignment also gets the column `raw score`.
    Export {
        /// The assignment, such as `cs101/midterm`.
        assignment: AssignmentRef,
        /// The output file, .csv or .xlsx; by default standard output.
        #[arg(long, short)]
        output: Option<PathBuf>,
        /// Whether to replace an existing file.
        #[command(flatten)]
        force: ForceArg,
    },
    /// Curve the scores of an assignment.
    Curve {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The curve to apply.
        #[command(flatten)]
        rule: RuleArgs,
        /// The `--preview` and `--reason` options.
        #[command(flatten)]
        how: BulkChangeArgs,
    },
    /// Remove a typed or imported score.
    ///
    /// The score from the rubric, autograder or quiz returns, or the work is ungraded again. A team's score is cleared
    /// for all members, and a member with an individual score gets the team's again.
    Clear {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Usernames or ids.
        #[arg(required = true)]
        users: Vec<String>,
        /// The `--preview` and `--reason` options.
        #[command(flatten)]
        how: BulkChangeArgs,
    },
    /// Undo an import, a curve or `grade clear`.
    ///
    /// Scores that you typed afterwards are kept.
    Undo {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The id of the change, from `grade changes`; by default the latest change.
        change: Option<String>,
        /// The `--preview` and `--reason` options.
        #[command(flatten)]
        how: BulkChangeArgs,
    },
    /// List the latest imports and curves.
    Changes {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
}

/// Options shared by all bulk grade changes.
#[derive(Args, Debug)]
pub struct BulkChangeArgs {
    /// Only show what would change.
    #[arg(long)]
    pub preview: bool,
    /// The reason, for the audit log.
    #[command(flatten)]
    pub reason: ReasonArg,
}

/// A curve: how scores change, and for which students.
#[derive(Args, Debug)]
pub struct RuleArgs {
    /// How the scores change.
    #[command(flatten)]
    pub kind: RuleKind,
    /// Only this student; may be given several times.
    #[arg(long = "student")]
    pub students: Vec<String>,
    /// Only the students of this section, for example after a harder sitting.
    #[arg(long, conflicts_with = "students", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub section: Option<String>,
    /// Leave out scores of 0. They neither count towards the mean nor change.
    #[arg(long, conflicts_with_all = ["students", "missing", "scale_from", "like_class"])]
    pub skip_zeros: bool,
    /// Leave out this student, and curve the rest of the class; may be given several times.
    #[arg(long, value_name = "STUDENT", conflicts_with_all = ["students", "missing", "scale_from", "like_class"])]
    pub except: Vec<String>,
    /// Cap scores at the assignment's points.
    #[arg(long)]
    pub within_possible: bool,
    /// Round scaled scores to multiples of this, such as 0.5; by default to 0.01.
    #[arg(long, value_parser = format::parse_points)]
    pub round_to: Option<i64>,
}

/// The kind of curve. Exactly one of these options is required.
#[derive(Args, Debug)]
#[group(required = true, multiple = false)]
pub struct RuleKind {
    /// Add points to every score, such as 5, or deduct them, such as -2.
    #[arg(long, value_parser = format::parse_signed_points, allow_hyphen_values = true)]
    pub add: Option<i64>,
    /// Scale all scores so that the highest becomes this.
    #[arg(long, value_parser = format::parse_points)]
    pub highest: Option<i64>,
    /// Scale all scores so that the mean becomes this.
    #[arg(long, value_parser = format::parse_points)]
    pub mean: Option<i64>,
    /// Raise all scores below this value to this value.
    #[arg(long, value_parser = format::parse_points)]
    pub at_least: Option<i64>,
    /// Give this score to students who have no grade and submitted nothing by their due date.
    #[arg(long, value_parser = format::parse_points)]
    pub missing: Option<i64>,
    /// Scale the typed scores from this many points to the assignment's points.
    #[arg(long, value_name = "POINTS", value_parser = format::parse_points)]
    pub scale_from: Option<i64>,
    /// Copy the class's curves to the scores that lack them, such as that of a make-up exam.
    #[arg(long, conflicts_with_all = ["within_possible", "round_to"])]
    pub like_class: bool,
}
