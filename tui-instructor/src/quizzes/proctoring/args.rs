//! Arguments of the `quiz` subcommands for a running quiz or exam.

use clap::{Args, Subcommand};
use lectern_frontend::session::args::AssignmentRef;

use super::parse_minutes;
use crate::app::cli::ReasonArg;

/// The students that a subcommand is for. Exactly one of these options is required.
#[derive(Args, Debug)]
#[group(required = true, multiple = false)]
pub struct ExamineeArgs {
    /// A student's username; may be given several times.
    #[arg(long = "student", value_name = "USER", value_delimiter = ',')]
    pub students: Vec<String>,
    /// The students of this section.
    #[arg(long, value_name = "NAME")]
    pub section: Option<String>,
    /// All students.
    #[arg(long)]
    pub all: bool,
}

/// The subcommands for a running quiz.
#[derive(Subcommand, Debug)]
pub enum ProctorCommand {
    /// Show who has started, and their time left.
    Live {
        /// The quiz or timed assignment, such as `cs101/midterm`.
        quiz: AssignmentRef,
        /// Only this section.
        #[arg(long, value_name = "NAME")]
        section: Option<String>,
    },
    /// Add time to attempts in progress, even beyond the closing date.
    ///
    /// For students who haven't started, use `extend set --extra-time`.
    AddTime {
        /// The quiz or timed assignment, such as `cs101/midterm`.
        quiz: AssignmentRef,
        /// The time to add, such as 10m. A bare number means minutes.
        #[arg(value_name = "TIME", value_parser = parse_minutes)]
        seconds: u32,
        /// Who gets the time.
        #[command(flatten)]
        whom: ExamineeArgs,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// End a student's attempt or exam, as if they had finished it.
    ///
    /// Their saved answers or submissions count. To undo it, use `quiz reopen`.
    End {
        /// The quiz or timed assignment, such as `cs101/midterm`.
        quiz: AssignmentRef,
        /// A student's username; may be given several times.
        #[arg(long = "student", value_name = "USER", value_delimiter = ',', required = true)]
        students: Vec<String>,
        /// Also bar them from starting a quiz again, until `quiz reopen`. Their attempt may have ended already.
        #[arg(long)]
        no_more_attempts: bool,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
    /// Let students continue an attempt that has ended, with its questions and answers.
    ///
    /// The time starts now. The new score replaces the earlier one, and no attempt is used up. With
    /// --time, --all and --section leave out students who finished, and earlier sittings.
    Reopen {
        /// The quiz or timed assignment, such as `cs101/midterm`.
        quiz: AssignmentRef,
        /// Whose latest attempt to reopen.
        #[command(flatten)]
        whom: ExamineeArgs,
        /// The time to continue, such as 20m; by default the time that was left.
        #[arg(long = "time", value_name = "TIME", value_parser = parse_minutes)]
        seconds: Option<u32>,
        /// With --all or --section: also reopen it for students who finished.
        #[arg(long)]
        include_finished: bool,
        /// With --all or --section: also reopen it for earlier sittings.
        #[arg(long)]
        include_earlier: bool,
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
