//! `similar …`: passages that several students have in common, as JPlag finds them.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_cli::args::AssignmentRef;

/// Similar passages.
#[derive(Subcommand, Debug)]
pub enum SimilarCommand {
    /// Write a folder that JPlag reads, and print the command to run. Done again it brings what is new.
    Export(ExportSimilarArgs),
    /// List the pairs of a result of JPlag, or show the similar passages of one side by side.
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
    /// Open a case about a pair: a thread for staff who see both students. Until then the server stores nothing of a comparison.
    Case {
        /// The file that JPlag wrote, such as similar.jplag.
        result: PathBuf,
        /// The assignment that was exported.
        assignment: AssignmentRef,
        /// The pair, by its number in the list.
        #[arg(long, value_parser = clap::value_parser!(u32).range(1..))]
        pair: u32,
        /// What you saw in the passages; `-` for standard input.
        #[arg(long)]
        note: String,
    },
}

/// The work to compare.
#[derive(Args, Debug)]
pub struct ExportSimilarArgs {
    /// Such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The folder to write.
    pub dir: PathBuf,
    /// Also compare with the work of an earlier term; may be given several times.
    #[arg(long, value_name = "COURSE/ASSIGNMENT")]
    pub with: Vec<AssignmentRef>,
}
