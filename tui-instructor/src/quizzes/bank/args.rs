//! Arguments of the `question` subcommands (alias `item`), which manage a course's question bank.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use lectern_frontend::session::args::{CourseArg, NumberedArg};
use lectern_proto::v1;

const EXAMPLE: &str = concat!("An example of the file:\n\n", include_str!("example.toml"));

/// A file format for importing questions.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum FormatArg {
    /// QTI 1.2, as Canvas exports it: an archive or an XML file.
    Qti,
    /// Moodle's GIFT.
    Gift,
    /// Moodle's XML.
    MoodleXml,
}

/// A kind of question.
#[derive(ValueEnum, Clone, Copy, Debug)]
pub enum KindArg {
    /// Choose one option.
    Choice,
    /// Choose several options.
    Choices,
    /// A number.
    Numeric,
    /// A short text.
    ShortText,
    /// Put options in order.
    Ordering,
    /// A written answer, graded by hand.
    Essay,
}

impl From<KindArg> for v1::ItemKind {
    fn from(kind: KindArg) -> Self {
        match kind {
            KindArg::Choice => Self::Choice,
            KindArg::Choices => Self::Choices,
            KindArg::Numeric => Self::Numeric,
            KindArg::ShortText => Self::ShortText,
            KindArg::Ordering => Self::Ordering,
            KindArg::Essay => Self::Essay,
        }
    }
}

/// Filters for `question list`.
#[derive(Args, Debug, Default)]
pub struct FilterArgs {
    /// Only this topic.
    #[arg(long, default_value = "")]
    pub topic: String,
    /// Only this difficulty, from 1 to 5.
    #[arg(long, default_value_t = 0)]
    pub difficulty: u32,
    /// Only this kind.
    #[arg(long)]
    pub kind: Option<KindArg>,
    /// Only questions that contain this text.
    #[arg(long, default_value = "")]
    pub text: String,
    /// List archived questions instead.
    #[arg(long)]
    pub archived: bool,
    /// Only questions that students can practise.
    #[arg(long)]
    pub practice: bool,
    /// List only the drafts, which are waiting for approval.
    #[arg(long, conflicts_with = "archived")]
    pub drafted: bool,
}

/// The arguments of `question release` and `question withdraw`.
#[derive(Args, Debug)]
pub struct ReleaseArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// The questions' numbers.
    #[arg(required_unless_present = "topic")]
    pub items: Vec<u32>,
    /// Also include all questions on this topic.
    #[arg(long)]
    pub topic: Option<String>,
}

/// The arguments of `question generate`.
#[derive(Args, Debug)]
pub struct GenerateArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// The materials' short names; by default all that students can read.
    pub materials: Vec<String>,
    /// Use only the code examples, even if the tutor has a model.
    #[arg(long)]
    pub no_model: bool,
    /// How many questions the model drafts for each material, at each of three difficulties.
    #[arg(long, value_name = "N", default_value_t = super::generate::PER_DIFFICULTY, conflicts_with = "no_model")]
    #[arg(value_parser = clap::value_parser!(u8).range(1..=20))]
    pub per_difficulty: u8,
}

/// The arguments of `question review`.
#[derive(Args, Debug)]
pub struct ReviewArgs {
    /// The course, such as `cs101`.
    pub course: CourseArg,
    /// Decline these drafts, such as `3,7`, and their variants. They aren't generated again.
    #[arg(long, value_name = "NUMBERS", value_delimiter = ',')]
    pub decline: Vec<u32>,
    /// Approve all other practice drafts, and release them to students.
    #[arg(long)]
    pub approve: bool,
}

/// The `question` subcommands.
#[derive(Subcommand, Debug)]
pub enum ItemCommand {
    /// List questions.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Filters for the questions.
        #[command(flatten)]
        filter: FilterArgs,
    },
    /// Print a question in the format of question files.
    // Here `--version` selects the question's version, so clap's own flag is disabled.
    #[command(disable_version_flag = true)]
    Show {
        /// The question, such as `cs101/12`.
        item: NumberedArg,
        /// The version; by default the latest.
        #[arg(long, default_value_t = 0)]
        version: u32,
    },
    /// Add the questions of a TOML file.
    ///
    /// `question show` prints this format, and `question create --help` has an example.
    #[command(after_long_help = EXAMPLE)]
    #[command(name = "create", alias = "add")]
    Add {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The file; `-` for standard input.
        file: PathBuf,
        /// Only show what would be added.
        #[arg(long)]
        dry_run: bool,
    },
    /// Import questions from another system.
    ///
    /// Lectern reads QTI 1.2 from Canvas and other systems (.zip, .imscc, .xml), and Moodle's GIFT and XML formats.
    /// Questions that can't be imported are listed with their line number, and the rest are added.
    Import {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The file.
        file: PathBuf,
        /// The file's format; by default recognised from its content.
        #[arg(long)]
        format: Option<FormatArg>,
        /// A topic to add to every imported question; may be given several times.
        #[arg(long = "topic")]
        topics: Vec<String>,
        /// The difficulty of all questions, from 1 to 5.
        #[arg(long, default_value_t = 1)]
        difficulty: u32,
        /// Only show what would be added.
        #[arg(long)]
        dry_run: bool,
    },
    /// Edit a question in your editor ($VISUAL, $EDITOR), or replace it from a file.
    ///
    /// Existing attempts keep their version of the question. If the answer key changes, you can regrade them.
    Edit {
        /// The question, such as `cs101/12`.
        item: NumberedArg,
        /// The file; `-` for standard input.
        #[arg(long)]
        file: Option<PathBuf>,
        /// Regrade the attempts that were scored by the old answer key.
        #[arg(long)]
        regrade: bool,
        /// Let the regrade lower posted grades. Otherwise they are frozen as they are.
        #[arg(long, requires = "regrade")]
        lower: bool,
    },
    /// Archive a question.
    ///
    /// Quizzes no longer pick the question at random, and you can't add it to a quiz.
    Archive {
        /// The question, such as `cs101/12`.
        item: NumberedArg,
    },
    /// Restore an archived question, or approve a model's draft.
    #[command(visible_alias = "approve")]
    Restore {
        /// The question, such as `cs101/12`.
        item: NumberedArg,
    },
    /// Have the tutor's model draft questions about a course material.
    ///
    /// Only the staff see the drafts. List them with `question list --drafted`, then use `question approve` or
    /// `question archive`.
    Draft {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The material's short name.
        material: String,
        /// How many questions to draft.
        #[arg(long, default_value_t = 5, value_parser = clap::value_parser!(u32).range(1..=20))]
        count: u32,
        /// A topic for all questions; by default the material's title, which quizzes' pools ignore.
        #[arg(long, default_value = "")]
        topic: String,
        /// The difficulty of all questions, from 1 to 5: 1 and 2 ask students to recall, 3 to apply, and 4 and 5 to reason.
        #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=5))]
        difficulty: u32,
    },
    /// Generate practice questions from the course's materials.
    ///
    /// Python and Java examples become "What does this print?" questions, with up to three variants each. They run on
    /// this machine, in the sandbox of `lectern-runner`. If the tutor has a model, it also drafts questions on the prose.
    /// Running the command again adds only what is new. Students see nothing until you approve it with `question review`.
    Generate(GenerateArgs),
    /// Show the practice drafts with their answers, or approve and release them.
    Review(ReviewArgs),
    /// Let students practise questions.
    ///
    /// If an open quiz can still ask a question, that question is held back until the quiz closes.
    Release(ReleaseArgs),
    /// Stop students from practising questions.
    Withdraw(ReleaseArgs),
}

#[cfg(test)]
mod tests {
    /// The example in `--help` must parse, and must also appear in the instructor guide.
    #[test]
    fn help_example_parses_and_matches_guide() {
        let example = include_str!("example.toml");
        assert_eq!(lectern_course::questions::read_items(example).map(|items| items.len()), Ok(4));
        assert!(include_str!("../../../../docs/teaching/quizzes.md").contains(example));
    }
}
