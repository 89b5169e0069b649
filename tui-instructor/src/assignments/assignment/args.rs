//! Arguments of the `assignment` subcommands.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueEnum};
use lectern_cli::coursework::assignment;
use lectern_proto::v1;
use lectern_session::args::AssignmentRef;
use lectern_text::format;

use crate::app::cli::ReasonArg;
use crate::rule_change::args::ConsentArgs;

/// A kind of work that students submit.
#[derive(ValueEnum, Clone, Copy, Debug)]
pub enum WorkType {
    /// A text.
    Text,
    /// Files.
    Files,
    /// A directory.
    Directory,
    /// Work on paper.
    OnPaper,
    /// No submission: a meeting, which students of other sections can attend as guests.
    #[value(alias = "meeting")]
    None,
    /// A quiz.
    Quiz,
}

impl From<WorkType> for v1::SubmissionType {
    fn from(kind: WorkType) -> Self {
        match kind {
            WorkType::Text => Self::Text,
            WorkType::Files => Self::Files,
            WorkType::Directory => Self::Directory,
            WorkType::OnPaper => Self::OnPaper,
            WorkType::None => Self::None,
            WorkType::Quiz => Self::Quiz,
        }
    }
}

/// The highest level of help that the tutor gives on a graded assignment while the student can still submit. The tutor
/// starts with a hint. Each recorded attempt by the student unlocks one more level.
#[derive(ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum CeilingArg {
    /// The tutor's own setting.
    Default,
    /// No answers.
    Off,
    /// A hint about where to look.
    Hint,
    /// A guiding question.
    GuidingQuestion,
    /// An explanation of the concept.
    Concept,
    /// A similar example.
    AnalogousExample,
}

impl From<CeilingArg> for v1::TutorCeiling {
    fn from(ceiling: CeilingArg) -> Self {
        match ceiling {
            CeilingArg::Default => Self::Unspecified,
            CeilingArg::Off => Self::Off,
            CeilingArg::Hint => Self::Hint,
            CeilingArg::GuidingQuestion => Self::GuidingQuestion,
            CeilingArg::Concept => Self::Concept,
            CeilingArg::AnalogousExample => Self::AnalogousExample,
        }
    }
}

/// Assignment settings. An omitted setting keeps its current value, or gets its default in a new assignment.
#[derive(Args, Debug, Default)]
pub struct SettingsArgs {
    /// The title.
    #[arg(long)]
    pub title: Option<String>,
    /// The task (Markdown); `-` for standard input.
    #[arg(long, conflicts_with = "description_file")]
    pub description: Option<String>,
    /// A file with the task; `-` for standard input.
    #[arg(long)]
    pub description_file: Option<PathBuf>,
    /// Points, such as 100 or 12.5.
    #[arg(long, value_parser = format::parse_points)]
    pub points: Option<i64>,
    /// When it opens: `2026-10-01 08:00`, `+1d`, or `none`.
    #[arg(long = "opens", alias = "unlock", value_name = "OPENS")]
    pub unlock: Option<String>,
    /// When it is due: `fri`, `Jan 19 17:00` or `2026-10-12 23:59`. 23:59 means 23:59:59.
    #[arg(long)]
    pub due: Option<String>,
    /// When it closes. Later work becomes a late-work request.
    #[arg(long = "closes", alias = "lock", value_name = "CLOSES")]
    pub lock: Option<String>,
    /// The deadline for regrade requests; `none` allows them until the course ends.
    #[arg(long)]
    pub regrades: Option<String>,
    /// A formula that a student's posted grades must meet before the student can submit, such as
    /// "percent(homework) >= 50"; `none` for no prerequisite.
    #[arg(long)]
    pub prerequisite: Option<String>,
    /// The kind of work that students submit; may be given several times.
    #[arg(long = "type")]
    pub types: Vec<WorkType>,
    /// An allowed file extension, such as py; may be given several times.
    #[arg(long = "extension", value_delimiter = ',')]
    pub extensions: Vec<String>,
    /// The number of attempts; 0 for no limit.
    #[arg(long)]
    pub attempts: Option<u32>,
    /// The maximum file size, in bytes.
    #[arg(long)]
    pub max_file_bytes: Option<u64>,
    /// The maximum text length, in bytes.
    #[arg(long)]
    pub max_text_bytes: Option<u64>,
    /// Whether students see a grade as soon as it is set (true), or when you post it (false).
    #[arg(long, num_args = 0..=1, default_missing_value = "true")]
    pub post_at_once: Option<bool>,
    /// Whether graders see numbers instead of names until all grades are posted.
    #[arg(long, num_args = 0..=1, default_missing_value = "true")]
    pub anonymous: Option<bool>,
    /// Whether submitting earns all points, less any late deduction. A grader's score replaces them.
    #[arg(long, num_args = 0..=1, default_missing_value = "true")]
    pub points_for_submitting: Option<bool>,
    /// The assignment group, such as homework; `none` for no group.
    #[arg(long)]
    pub group: Option<String>,
    /// The set of teams that submit together, such as labs; `none` if everyone works alone.
    #[arg(long)]
    pub teams: Option<String>,
    /// Give the assignment only to this section; may be given several times. `all` gives it to everyone.
    #[arg(long = "section", value_name = "NAME")]
    pub sections: Vec<String>,
    /// A topic, such as loops; may be given several times. Replaces the earlier topics.
    #[arg(long = "topic", value_delimiter = ',')]
    pub topics: Vec<String>,
    /// How much help the tutor gives while students can still submit.
    #[arg(long)]
    pub tutor: Option<CeilingArg>,
    /// Whether students can see the assignment.
    #[arg(long, num_args = 0..=1, default_missing_value = "true")]
    pub published: Option<bool>,
}

/// Subcommands for managing assignments.
#[derive(Subcommand, Debug)]
pub enum AssignmentCommand {
    /// The read-only subcommands, `list` and `show`.
    #[command(flatten)]
    Read(assignment::ReadCommand),
    /// Create an assignment.
    Create {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The new assignment's settings.
        #[command(flatten)]
        settings: SettingsArgs,
        /// A folder of starter code. Its files are placed directly in each student's folder.
        #[arg(long, value_name = "DIR")]
        starter: Option<PathBuf>,
        /// A file or folder to attach; may be given several times. A folder keeps its name.
        #[arg(long = "attach")]
        attachments: Vec<PathBuf>,
    },
    /// Change an assignment.
    #[command(name = "edit", alias = "update")]
    Update {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The settings to change.
        #[command(flatten)]
        settings: SettingsArgs,
        /// A folder of starter code. Its files replace all attachments, and are placed directly in each student's
        /// folder.
        #[arg(long, value_name = "DIR")]
        starter: Option<PathBuf>,
        /// A file or folder to attach; may be given several times. Replaces the current attachments.
        #[arg(long = "attach")]
        attachments: Vec<PathBuf>,
        /// Delete all earlier attachments, for example if they contain the solution. Otherwise `git clone` includes
        /// them.
        #[arg(long)]
        forget_starters: bool,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
        /// If the points change, scale the scores that graders typed.
        #[arg(long, requires = "points")]
        scale: bool,
        /// Whether to preview the change, and whether posted grades may fall.
        #[command(flatten)]
        consent: ConsentArgs,
    },
    /// Copy an assignment with its files, rubric, quiz, tests and section dates.
    Duplicate {
        /// The assignment to copy, such as `cs101/lab1`.
        assignment: AssignmentRef,
        /// The copy's short name. By default, the next unused number, such as lab2.
        #[arg(long)]
        name: Option<String>,
        /// The copy's title. By default, the number in the title is raised too.
        #[arg(long)]
        title: Option<String>,
        /// When the copy is due, such as `fri`. By default, a week later for each number. Other dates move with it.
        #[arg(long)]
        due: Option<String>,
        /// Repeat weekly: the number of copies, each due a week after the last.
        #[arg(long, default_value_t = 1)]
        weeks: u32,
        /// Whether students can see the copies.
        #[arg(long, default_value_t = false, action = clap::ArgAction::Set)]
        published: bool,
    },
    /// Show an assignment's submissions per day and its most failed tests.
    Activity {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Delete an assignment that has no submissions.
    #[command(name = "delete", alias = "remove")]
    Remove {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The reason, for the audit trail.
        #[command(flatten)]
        reason: ReasonArg,
    },
}
