//! Arguments of `feedback upload`, which saves scores, comments and files for many students at once.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::session::args::AssignmentRef;

use crate::app::cli::ReasonArg;

/// The `feedback` subcommands, for feedback written outside Lectern.
#[derive(Subcommand, Debug)]
pub enum FeedbackCommand {
    /// Upload scores, comments and files from a folder.
    ///
    /// Scores and comments are in `grades.csv`, files in `feedback/USERNAME/`.
    Upload(UploadFeedbackArgs),
}

/// The arguments of `feedback upload`.
#[derive(Args, Debug)]
#[allow(clippy::struct_excessive_bools, reason = "each bool is a command-line flag")]
pub struct UploadFeedbackArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The folder, in the layout that `submission download` writes, or only a sheet with scores and comments.
    pub dir: PathBuf,
    /// The CSV file or workbook with the scores; by default `grades.csv` in the folder.
    #[arg(long, value_name = "FILE")]
    pub scores: Option<PathBuf>,
    /// Selects the nbgrader folder layout.
    #[command(flatten)]
    pub nbgrader: NbgraderArg,
    /// Save the other students if some have errors. By default, nothing is saved then.
    #[arg(long)]
    pub skip_bad_rows: bool,
    /// Accept scores that are more than 10% above the maximum.
    #[arg(long)]
    pub extra_credit: bool,
    /// Apply the curves to each changed score, which is the default.
    #[arg(long, hide = true)]
    pub keep_curve: bool,
    /// Give students the feedback files with this name, although they look like a solution or a hidden test. May be
    /// given several times.
    #[arg(long, value_name = "NAME")]
    pub hand_out: Vec<String>,
    /// Only show what would be saved.
    #[arg(long)]
    pub preview: bool,
    /// The reason, for the audit log.
    #[command(flatten)]
    pub reason: ReasonArg,
}

/// The `--nbgrader` option, which selects nbgrader's folder layout.
#[derive(Args, Clone, Debug, Default)]
pub struct NbgraderArg {
    /// Use nbgrader's folder layout: `submitted/USERNAME/NAME/` and `feedback/USERNAME/NAME/`. NAME is the assignment's
    /// name in nbgrader; by default its short name in Lectern.
    #[arg(long, value_name = "NAME", num_args = 0..=1, require_equals = true, default_missing_value = "")]
    pub nbgrader: Option<String>,
}
