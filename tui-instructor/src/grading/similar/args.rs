//! Arguments of the `similar` subcommands, which use JPlag to find similar passages in students' work.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::session::args::AssignmentRef;

/// The `similar` subcommands.
#[derive(Subcommand, Debug)]
pub enum SimilarCommand {
    /// Check for plagiarism: list identical files, and run JPlag if it is installed.
    Check(CheckSimilarArgs),
    /// Export the work to a folder for JPlag, and print the command to run. Export again to add newer work.
    Export(ExportSimilarArgs),
    /// List the pairs in a JPlag result, or show one pair's similar passages side by side.
    Show {
        /// The file that JPlag wrote, such as similar.jplag.
        result: PathBuf,
        /// The assignment that was exported.
        assignment: AssignmentRef,
        /// Show the passages of this pair, by its number in the list.
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
        pair: Option<u32>,
        /// List at most this many pairs.
        #[arg(long, default_value_t = 50)]
        limit: usize,
    },
    /// Open a case about a pair. A case is a thread for the staff who can see both students. The server stores nothing
    /// about the comparison until you open a case.
    Case {
        /// The file that JPlag wrote, such as similar.jplag.
        result: PathBuf,
        /// The assignment that was exported.
        assignment: AssignmentRef,
        /// The pair, by its number in the list.
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
        pair: u32,
        /// Your notes on the passages; `-` for standard input.
        #[arg(long)]
        note: String,
    },
}

/// The arguments of `similar check`.
#[derive(Args, Debug)]
pub struct CheckSimilarArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// JPlag's jar file, 6.2 or newer; by default `LECTERN_JPLAG`, or `jplag` or `jplag.jar` on the `PATH`.
    #[arg(long, value_name = "FILE")]
    pub jplag: Option<PathBuf>,
    /// The folder for JPlag's input and result; by default one like `similar-cs101-hw3`.
    #[arg(long)]
    pub dir: Option<PathBuf>,
    /// Also compare with the work of an earlier term; may be given several times.
    #[arg(long, value_name = "COURSE/ASSIGNMENT")]
    pub with: Vec<AssignmentRef>,
    /// List at most this many pairs.
    #[arg(long, default_value_t = 20)]
    pub limit: usize,
}

/// The arguments of `similar export`.
#[derive(Args, Debug)]
pub struct ExportSimilarArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The folder to write.
    pub dir: PathBuf,
    /// Also compare with the work of an earlier term; may be given several times.
    #[arg(long, value_name = "COURSE/ASSIGNMENT")]
    pub with: Vec<AssignmentRef>,
}
