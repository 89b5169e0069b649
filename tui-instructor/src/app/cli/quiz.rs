//! The `quiz` subcommands, which belong to several features.

use std::path::PathBuf;

use clap::Subcommand;
use lectern_frontend::features::courses::course;
use lectern_frontend::features::courses::section::SectionArg;
use lectern_frontend::features::quizzes::quiz::{ReadCommand, read};
use lectern_frontend::session::args::{AssignmentRef, CourseArg};
use lectern_frontend::session::{Result, Session};
use lectern_proto::v1;

use super::ReasonArg;
use crate::assignments::assignment::args::SettingsArgs;
use crate::assignments::rehearsal;
use crate::assignments::rehearsal::command::TryArgs;
use crate::quizzes::proctoring::args::ProctorCommand;
use crate::quizzes::quiz::args::{EXAMPLE, RegradeArgs};
use crate::quizzes::{proctoring, quiz};
use crate::rule_change::ConsentArgs;
use crate::ui::dates;

/// The `quiz` subcommands.
#[derive(Subcommand, Debug)]
pub enum QuizCommand {
    /// The subcommands that list and show quizzes.
    #[command(flatten)]
    Read(ReadCommand),
    /// Create a quiz from a TOML file.
    ///
    /// `quiz export` prints this format, and `quiz create --help` has an example. An exam gets one attempt, unless you
    /// give --attempts.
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
        /// The reason, for the audit log.
        #[command(flatten)]
        reason: ReasonArg,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Take a quiz as a student, even before it is published. Nothing is saved.
    Try(TryArgs),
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
    ///
    /// Each random draw also has a row with the totals of its questions.
    Statistics {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
    },
    /// Regrade a question or a topic in all attempts, past and future.
    ///
    /// The audit log lists every change.
    Regrade {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The question's number in the question bank.
        #[arg(required_unless_present = "topic")]
        item: Option<u32>,
        /// Regrade all its questions on this topic instead, such as the variants of one question.
        #[arg(long, conflicts_with_all = ["item", "also_right", "also_accept"])]
        #[arg(value_parser = clap::builder::NonEmptyStringValueParser::new())]
        topic: Option<String>,
        /// How to regrade the question.
        #[command(flatten)]
        rule: RegradeArgs,
        /// The reason, for the audit log.
        #[arg(long)]
        reason: String,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
}

/// Runs a `quiz` subcommand.
pub async fn run(command: QuizCommand, session: &Session) -> Result<()> {
    match command {
        QuizCommand::Read(command) => read(&command, session).await,
        QuizCommand::Create { quiz: hw, file, settings } => {
            let mut quiz = quiz::command::read_file(&file)?;
            let assignment = assignment_settings(&hw, &settings, &mut quiz, session).await?;
            quiz::command::create(quiz::Create { hw, assignment, quiz }, session).await
        }
        QuizCommand::File { quiz } => quiz::command::export(&quiz, session).await,
        QuizCommand::Edit { quiz, file, reason, consent } => {
            quiz::command::edit(&quiz, file.as_deref(), reason.reason, consent, session).await
        }
        QuizCommand::Try(args) => Box::pin(rehearsal::command::run(args, session)).await,
        QuizCommand::Results { quiz, section } => quiz::command::results(&quiz, &section, session).await,
        QuizCommand::Proctor(command) => proctoring::command::run(command, session).await,
        QuizCommand::Attempt { quiz, student, attempt } => {
            quiz::command::attempt(&quiz, attempt, &student, session).await
        }
        QuizCommand::Statistics { quiz } => quiz::command::statistics(&quiz, session).await,
        QuizCommand::Regrade { quiz, item, topic, rule, reason, consent } => {
            quiz::command::regrade(&quiz, item.unwrap_or(0), topic.unwrap_or_default(), &rule, reason, consent, session)
                .await
        }
    }
}

async fn assignment_settings(
    hw: &AssignmentRef,
    args: &SettingsArgs,
    rules: &mut v1::QuizSettings,
    session: &Session,
) -> Result<v1::AssignmentSettings> {
    let course = course::get(&CourseArg::new(&hw.course), session).await?;
    let defaults = v1::AssignmentSettings { title: hw.assignment.clone(), published: true, ..quiz::default_settings() };
    quiz::exam::apply_flags(args, &defaults, rules, false, &dates::zone(&course.time_zone)?)
}
