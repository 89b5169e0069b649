//! The arguments of this feature's subcommands.

use clap::Subcommand;
use lectern_frontend::session::args::CourseArg;

/// Subcommands for topic mastery.
#[derive(Subcommand, Debug)]
pub enum MasteryCommand {
    /// Show your topics, the weakest first.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Show or choose the style of the tutor's answers.
    Style {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The new style.
        #[arg(value_enum)]
        style: Option<lectern_frontend::features::quizzes::practice::StyleArg>,
    },
}

/// Subcommands for practice.
#[derive(Subcommand, Debug)]
pub enum PracticeCommand {
    /// List the topics in the course's order, with your level and what is due.
    Topics {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Show the next question of your round, or start a round.
    ///
    /// If you have not answered the previous question, that question is shown again.
    Next {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Only questions on this topic. Some of its words are enough.
        #[arg(long, default_value = "")]
        topic: String,
    },
    /// Answer the current question, and see the right answer.
    Answer {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The question's number.
        number: u32,
        /// Option numbers, such as 2 or 1,3, or the answer itself. For an ordering question, list all options in order.
        /// Give no answer to see the right one without being scored.
        #[arg(allow_negative_numbers = true)]
        answer: Vec<String>,
    },
}
