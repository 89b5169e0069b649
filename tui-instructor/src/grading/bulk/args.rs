//! Arguments of `grade import`, `grade curve`, `grade clear`, `grade undo` and `grade changes`.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::session::args::{AssignmentRef, CourseArg, ForceArg, ScopeArg};
use lectern_frontend::text::format;

use crate::app::cli::ReasonArg;

/// The `grade` subcommands for bulk changes.
#[derive(Subcommand, Debug)]
pub enum BulkCommand {
    /// Import grades from a CSV file or a workbook.
    ///
    /// The file can be a gradebook from Lectern, Canvas, Moodle, Gradescope or nbgrader, or any file with a student
    /// column and a score column. Cells with errors are listed, and the other cells are imported.
    ///
    /// A changed score that has a late penalty needs --raw or --final, and so does a curved score that you edited in an
    /// export. Unedited cells of Lectern's own exports change nothing.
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
        /// What the scores include.
        #[command(flatten)]
        scores: ScoreKindArgs,
        /// Accept scores that are far above the assignment's points.
        #[arg(long)]
        extra_credit: bool,
        /// The `--preview` and `--reason` options.
        #[command(flatten)]
        how: BulkChangeArgs,
    },
    /// Export an assignment's scores by criterion or question.
    ///
    /// You can edit the file and read it with `grade import`. Leave the columns marked `(read only)` as they are. The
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
    ///
    /// The curve also applies to later corrections and make-ups, until you undo it.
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

/// Says what an imported file's scores include.
#[derive(Args, Debug)]
pub struct ScoreKindArgs {
    /// The file has raw scores, so apply late penalties and curves to them.
    #[arg(long)]
    pub raw: bool,
    /// The file has final scores, which already include late penalties and curves.
    #[arg(long = "final", conflicts_with = "raw")]
    pub is_final: bool,
    /// The scores are before curves.
    #[arg(long, hide = true)]
    pub keep_curve: bool,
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
#[allow(clippy::struct_excessive_bools, reason = "each is an option")]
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
    /// Curve scores of 0 too, and count them towards the mean. Missing work is never curved.
    #[arg(long, conflicts_with_all = ["skip_zeros", "missing", "scale_from", "like_class"])]
    pub with_zeros: bool,
    /// Leave out scores of 0, which is the default except for `--at-least`.
    #[arg(long, hide = true, conflicts_with_all = ["missing", "scale_from", "like_class"])]
    pub skip_zeros: bool,
    /// Add the curve even if these students already have the same one.
    #[arg(long, conflicts_with_all = ["missing", "scale_from", "like_class"])]
    pub again: bool,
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
    /// Curve the scores that were entered as final. With `--student`, also those that a curve left out.
    #[arg(long, conflicts_with_all = ["within_possible", "round_to"])]
    pub like_class: bool,
}
