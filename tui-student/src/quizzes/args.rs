//! The arguments of this feature's subcommands.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::features::quizzes::quiz;
use lectern_frontend::session::args::AssignmentRef;

/// Subcommands for quizzes.
#[derive(Subcommand, Debug)]
pub enum QuizCommand {
    /// List and show quizzes.
    #[command(flatten)]
    Read(quiz::ReadCommand),
    /// Start an attempt, or continue the current one.
    Start {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The access code, if the quiz has one; `-` for standard input.
        #[arg(long)]
        code: Option<String>,
        /// Don't ask for confirmation if the attempt is late or is a retake.
        #[arg(long)]
        yes: bool,
    },
    /// Show an attempt, with your answers and your score.
    Attempt {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The attempt; by default the latest.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Answer a question.
    ///
    /// You can change the answer until you finish the attempt.
    Answer {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The question's number.
        number: u32,
        /// Option numbers, such as 2 or 1,3, or the answer itself. For an ordering question, list all options in order.
        /// Give no answer to remove your saved one.
        #[arg(allow_negative_numbers = true)]
        answer: Vec<String>,
        /// A file with a written answer; `-` for standard input.
        #[arg(long, conflicts_with = "answer")]
        file: Option<PathBuf>,
        /// The answer revision that your change is based on; by default the latest.
        #[arg(long)]
        base: Option<u64>,
    },
    /// Submit the attempt, or finish a timed assignment early.
    Finish {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// Don't ask for confirmation.
        #[arg(long)]
        yes: bool,
    },
}
