//! Arguments of the `submission` subcommands.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::coursework::folder::FolderArgs;
use lectern_frontend::session::args::{AssignmentRef, PagesArg, SaveDirArg};

use crate::app::cli::ReasonArg;
use crate::grading::offline::args::NbgraderArg;

/// The arguments of `submission create`.
#[derive(Args, Debug)]
pub struct StaffSubmissionArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The student's username or id.
    pub user: String,
    /// The files, or one directory.
    #[arg(required_unless_present = "text")]
    pub paths: Vec<PathBuf>,
    /// A text to submit; `-` for standard input.
    #[arg(long)]
    pub text: Option<String>,
    /// When the student sent the work, such as "2026-10-01 18:30". It decides lateness. By default, now.
    #[arg(long, value_name = "TIME")]
    pub at: Option<String>,
    /// Why you submit it. The student can read this.
    #[arg(long)]
    pub reason: String,
    /// Which files of a directory to leave out.
    #[command(flatten)]
    pub folder: FolderArgs,
}

/// The `submission` subcommands.
#[derive(Subcommand, Debug)]
pub enum SubmissionCommand {
    /// List the attempt that counts for each student, or all attempts of one student.
    List {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Only this student.
        user: Option<String>,
        /// Only submissions that need grading.
        #[arg(long)]
        needs_grading: bool,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Submit work for a student, such as work that they emailed.
    ///
    /// The closing date and the attempt limit don't apply. The receipt and the audit log name you.
    #[command(name = "create", alias = "add")]
    Add(StaffSubmissionArgs),
    /// Show one attempt.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Username or id.
        user: String,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Choose which attempt counts for a student and their team.
    ///
    /// Students can't choose once the assignment closes or the grade is posted. A grade from the autograder switches
    /// to the chosen attempt. If another attempt was graded by hand, that grade stays and the work returns to the
    /// grading queue.
    Choose {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Username or id.
        #[arg(value_parser = clap::builder::NonEmptyStringValueParser::new())]
        user: String,
        /// The attempt; 0 removes the choice.
        attempt: u32,
        /// The reason for the change.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Print the text of a submitted file, page by page.
    Read {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Username or id.
        user: String,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// The file's name. Needed only if there are several files.
        #[arg(long)]
        file: Option<String>,
        /// The pages to print.
        #[command(flatten)]
        pages: PagesArg,
    },
    /// Show what changed between two attempts.
    Diff {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Username or id.
        user: String,
        /// The old attempt; by default the one before the new attempt.
        #[arg(long, value_name = "ATTEMPT", value_parser = clap::value_parser!(u32).range(1..))]
        from: Option<u32>,
        /// The new attempt; by default the one that counts.
        #[arg(long, value_name = "ATTEMPT", value_parser = clap::value_parser!(u32).range(1..))]
        to: Option<u32>,
    },
    /// Download one student's files, or everyone's work with a folder for each student.
    ///
    /// Run the command again to get newer work.
    #[command(name = "download", alias = "fetch")]
    Fetch {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// Only this student.
        user: Option<String>,
        /// The folder to save into.
        #[command(flatten)]
        into: SaveDirArg,
        /// Selects the nbgrader layout when fetching everyone's work.
        #[command(flatten)]
        nbgrader: NbgraderArg,
        /// Also save the git history, in `.git` beside the files.
        #[arg(long)]
        git: bool,
        /// Only this section's students. Students who are already in the folder stay, and are updated too.
        #[arg(long, value_name = "NAME", conflicts_with = "user")]
        section: Option<String>,
    },
}
