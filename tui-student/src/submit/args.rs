//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::Args;
use lectern_frontend::features::coursework::folder::FolderArgs;
use lectern_frontend::session::args::AssignmentRef;

/// The arguments of `submit`.
#[derive(Args, Debug)]
pub struct SubmitArgs {
    /// The assignment, such as `cs101/hw3`, or `hw3` if you have one course. Optional in a folder that `start` created.
    pub assignment: Option<AssignmentRef>,
    /// Files, or one directory (without its ignored files). A zip file is unpacked if the assignment only accepts a
    /// directory. `-` reads text, a PDF, or a tar or zip archive from standard input. Over ssh, standard input is
    /// always used.
    pub paths: Vec<PathBuf>,
    /// Submit standard input as one file with this name.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["text", "draft"])]
    pub name: Option<String>,
    /// Options that select which files of a directory are submitted.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// A file with the text of the submission; `-` for standard input.
    #[arg(long, conflicts_with = "draft")]
    pub text: Option<PathBuf>,
    /// Submit the saved draft as the text.
    #[arg(long)]
    pub draft: bool,
    /// A note to the grader; `-` for standard input.
    #[arg(long, default_value = "")]
    pub comment: String,
    /// Also save the signed receipt in this file. A copy is always kept in the state directory, under `receipts`.
    #[arg(long, value_name = "FILE")]
    pub receipt: Option<PathBuf>,
    /// Don't ask for confirmation if submitting late costs points or late days.
    #[arg(long)]
    pub yes: bool,
}
