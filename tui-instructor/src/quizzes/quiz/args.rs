//! Arguments of the `quiz` subcommands, which manage quizzes and exams.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use lectern_cli::courses::section::SectionArg;
use lectern_cli::quizzes::quiz;
use lectern_session::args::AssignmentRef;

use crate::app::cli::ReasonArg;
use crate::assignments::assignment::args::SettingsArgs;
use crate::quizzes::proctoring::args::ProctorCommand;
use crate::rule_change::args::ConsentArgs;

const EXAMPLE: &str = concat!("An example of the file:\n\n", include_str!("example.toml"));

/// How to regrade a question. Exactly one of these options is required.
#[derive(Args, Debug, Default)]
#[group(required = true, multiple = false)]
#[allow(clippy::struct_excessive_bools, reason = "each bool is a command-line flag")]
pub struct RegradeArgs {
    /// Also count these answer options as correct. Give their numbers, such as 2 or 1,3.
    #[arg(long, value_delimiter = ',')]
    pub also_right: Vec<u32>,
    /// Also accept this typed answer.
    #[arg(long)]
    pub also_accept: Option<String>,
    /// Give full points to everyone who was asked the question.
    #[arg(long)]
    pub full_points: bool,
    /// Drop the question. Its points are shared among the other questions.
    #[arg(long)]
    pub drop: bool,
    /// Score earlier attempts by the question's current answer key.
    #[arg(long)]
    pub new_key: bool,
    /// Undo earlier regrades of the question.
    #[arg(long)]
    pub as_it_says: bool,
}

/// The `quiz` subcommands.
#[derive(Subcommand, Debug)]
pub enum QuizCommand {
    /// The subcommands that list and show quizzes.
    #[command(flatten)]
    Read(quiz::ReadCommand),
    /// Create a quiz from a TOML file.
    ///
    /// `quiz export` prints this format, and `quiz create --help` has an example.
    #[command(after_long_help = EXAMPLE)]
    Create {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The file; `-` for standard input.
        file: PathBuf,
        /// The settings that every assignment has, such as title, dates and attempts.
        #[command(flatten)]
        settings: Box<SettingsArgs>,
    },
    /// Print the questions of a quiz as a file for `create` and `edit`.
    #[command(name = "export", alias = "file")]
    File {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
    },
    /// Edit the questions of a quiz in your editor ($VISUAL, $EDITOR), or replace them from a file.
    ///
    /// Existing attempts keep their questions.
    Edit {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The file; `-` for standard input.
        #[arg(long)]
        file: Option<PathBuf>,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Take a quiz as a student, even before it is published. Nothing is saved.
    Try(crate::assignments::rehearsal::command::TryArgs),
    /// The subcommands for a running quiz.
    #[command(flatten)]
    Proctor(ProctorCommand),
    /// List all attempts.
    Results {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The section to show.
        #[command(flatten)]
        section: SectionArg,
    },
    /// Show a student's attempt.
    Attempt {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The student's username.
        student: String,
        /// The attempt; by default the latest.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Show statistics for each question: how often it was asked and answered correctly, its discrimination index, and
    /// which options students chose.
    Statistics {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
    },
    /// Regrade a question in all attempts, past and future.
    ///
    /// The audit trail lists every change.
    Regrade {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The question's number in the question bank.
        item: u32,
        /// How to regrade the question.
        #[command(flatten)]
        rule: RegradeArgs,
        /// The reason, for the audit trail.
        #[arg(long)]
        reason: String,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
}

#[cfg(test)]
mod tests {
    /// The example in `--help` must parse, and must also appear in the instructor guide.
    #[test]
    fn help_example_parses_and_matches_guide() {
        let example = include_str!("example.toml");
        assert_eq!(lectern_items::read_quiz(example).map(|quiz| quiz.entries.len()), Ok(2));
        assert!(include_str!("../../../../docs/teaching/quizzes.md").contains(example));
    }
}
