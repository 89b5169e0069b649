//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_frontend::features::coursework::folder::FolderArgs;
use lectern_frontend::session::args::{CourseArg, ScopeArg};

/// Subcommands for the help queue.
#[derive(Subcommand, Debug)]
pub enum QueueCommand {
    /// Join the help queue. First shows the staff's answers to your failing tests, and what the staff will see.
    ///
    /// With an assignment, the staff see your latest submission, unless you name files or add --no-code.
    Join(JoinArgs),
    /// Show the open queues, your position, and who is coming.
    Status {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Wait until it is your turn, then ring the terminal's bell.
        #[arg(long)]
        wait: bool,
    },
    /// Let others go first. You keep your place.
    Pause {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Wait again after a pause, or after the staff couldn't find you.
    Resume {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Where the staff find you now.
        #[arg(long = "at", value_name = "SEAT")]
        seat: Option<String>,
    },
    /// Leave the queue, and give up your place.
    Leave {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
}

/// The arguments of `queue join`.
#[derive(Args, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub struct JoinArgs {
    /// The course, or the assignment that you need help with, such as `cs101/hw1`.
    pub scope: ScopeArg,
    /// Your question.
    pub question: Option<String>,
    /// Working files or one directory to show the staff. They use one of your test runs on the server.
    pub paths: Vec<PathBuf>,
    /// Where the staff find you, such as "seat 14".
    #[arg(long = "at", value_name = "SEAT")]
    pub seat: Option<String>,
    /// The queue's place, if several are open.
    #[arg(long)]
    pub place: Option<String>,
    /// The failing test's name, or a part of it; by default the first that fails.
    #[arg(long)]
    pub test: Option<String>,
    /// Ask the staff to check off your lab, if your instructor allows that.
    #[arg(long)]
    pub check_off: bool,
    /// Show the staff no code.
    #[arg(long, conflicts_with = "paths")]
    pub no_code: bool,
    /// Options that select which files of a directory are sent.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// Join, and send the files, without asking.
    #[arg(long)]
    pub yes: bool,
    /// Wait until it is your turn, then ring the terminal's bell. Exits with 1 if you lose your turn.
    #[arg(long)]
    pub wait: bool,
}
