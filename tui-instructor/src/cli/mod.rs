//! The command-line interface. Most subcommands have the form `noun verb`, and each noun has its own file. `next` and
//! `status` are single words.

mod account;
mod announcement;
mod assignment;
mod attendance;
mod audit;
mod bulk;
mod checker;
mod comment;
mod consent;
mod course;
mod course_folder;
mod extension;
mod feedback;
mod formulas;
mod grade;
mod gradebook;
mod grader;
mod group;
mod help;
mod item;
mod join_code;
mod late;
mod mastery;
mod material;
mod module;
mod outage;
mod overrides;
mod policy;
mod proctoring;
mod quiz;
mod receipt;
mod regrade;
mod roster;
mod rubric;
mod section;
mod similar;
mod submission;
mod team;
mod term;
mod thread;

use clap::{Args, Parser, Subcommand};
use lectern_cli::args::GlobalArgs;
use lectern_cli::shared::SharedCommand;
use lectern_cli::watch::WatchArgs;
use lectern_cli::{calendar, notification, search};
use lectern_tui_kit::guide::{GuideCommand, WithHelp as _};
use lectern_tui_kit::settings::TuiArgs;

pub use account::{AccountCommand, CreateAccountArgs, LinkArgs, UnlinkArgs, UpdateAccountArgs};
pub use announcement::AnnouncementCommand;
pub use assignment::{AssignmentCommand, SettingsArgs};
pub use attendance::AttendanceCommand;
pub use audit::{AuditCommand, AuditFilterArgs};
pub use bulk::{BulkChangeArgs, BulkCommand, RuleArgs};
pub use checker::{CheckerArgs, CheckerCommand, CriterionArg, ScoresArg, TestsArgs, parse_total};
pub use comment::CommentCommand;
pub use consent::{ConsentArgs, ImportArgs, PreviewArgs};
pub use course::{
    ConvertCourseArgs, CopyCourseArgs, CourseCommand, CreateCourseArgs, ExportCourseArgs, ImportCourseArgs,
    RetentionArgs, UpdateCourseArgs,
};
pub use course_folder::{ApplyCourseArgs, FolderArgs, PlanCourseArgs, PullCourseArgs};
pub use extension::ExtensionCommand;
pub use feedback::{FeedbackCommand, NbgraderArg, UploadFeedbackArgs};
pub use formulas::{AdmissionCommand, ColumnCommand, FormulaChangeArgs, ResultCommand};
pub use grade::{GradeCommand, MarkArg, MarkArgs};
pub use gradebook::GradebookCommand;
pub use grader::GraderCommand;
pub use group::{GroupArgs, GroupCommand};
pub use item::{FilterArgs, FormatArg, ItemCommand, ReleaseArgs};
pub use join_code::JoinCodeCommand;
pub use late::{AllowanceCommand, LateCommand, RuleOwnerArgs};
pub use mastery::MasteryCommand;
pub use material::MaterialCommand;
pub use module::ModuleCommand;
pub use outage::{OutageCommand, TimeArgs};
pub use overrides::{ExtensionTargetArgs, OverrideArgs, OverrideCommand, TimeRequestArgs};
pub use policy::{IntervalArg, PolicyArgs, PolicyCommand};
pub use proctoring::{ExamineeArgs, ProctorCommand, parse_minutes};
pub use quiz::{QuizCommand, RegradeArgs};
pub use receipt::ReceiptCommand;
pub use regrade::RegradeCommand;
pub use roster::RosterCommand;
pub use rubric::RubricCommand;
pub use section::SectionCommand;
pub use similar::{ExportSimilarArgs, SimilarCommand};
pub use submission::{StaffSubmissionArgs, SubmissionCommand};
pub use team::TeamCommand;
pub use term::{TermCommand, TermDates};
pub use thread::ThreadCommand;

/// Lectern for instructors, teaching assistants and administrators. Without a subcommand it opens full screen.
#[derive(Parser, Debug)]
#[command(name = "lectern-instructor", version, about, long_about = None, propagate_version = true)]
#[command(with_help = &help::HELP)]
pub struct Cli {
    /// Options shared by all subcommands.
    #[command(flatten)]
    pub global: GlobalArgs,
    /// Options for the full-screen interface.
    #[command(flatten)]
    pub tui: TuiArgs,
    /// The subcommand to run. If there is none, the full-screen interface opens.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// The top-level subcommands of `lectern-instructor`.
#[derive(Subcommand, Debug)]
#[allow(clippy::large_enum_variant, reason = "only one command is parsed per run")]
pub enum Command {
    /// Commands for the user's account, tokens and connection.
    #[command(flatten)]
    Shared(SharedCommand),
    /// Commands that print key bindings, shell completions and the manual.
    #[command(flatten)]
    Guide(GuideCommand),
    /// List work to grade, by course.
    Next,
    /// Show your courses and what is new in them.
    Status,
    /// List dates, or export them to your calendar.
    #[command(subcommand)]
    Calendar(calendar::CalendarCommand),
    /// Choose which kinds of mail you get.
    #[command(subcommand)]
    Mail(lectern_cli::mail::MailCommand),
    /// Search materials, assignments, threads and announcements.
    Search(search::SearchArgs),
    /// List notifications, and mark them as read.
    #[command(subcommand)]
    Notification(notification::NotificationCommand),
    /// Create, import, suspend and erase accounts.
    #[command(subcommand)]
    Account(AccountCommand),
    /// Manage the machines that serve students over ssh.
    #[command(subcommand)]
    Gate(lectern_cli::ssh::GateCommand),
    /// Create, publish, copy and export courses, or apply a folder.
    #[command(subcommand)]
    Course(CourseCommand),
    /// Enrol people, and change their roles and sections.
    #[command(subcommand)]
    Roster(RosterCommand),
    /// Divide a course into sections, such as lab groups.
    #[command(subcommand)]
    Section(SectionCommand),
    /// Create codes with which students enrol themselves.
    #[command(subcommand)]
    JoinCode(JoinCodeCommand),
    /// Form teams of students who submit together.
    #[command(subcommand)]
    Team(TeamCommand),
    /// Create academic terms, and set their dates.
    #[command(subcommand)]
    Term(TermCommand),
    /// Order the materials by week or topic.
    #[command(subcommand)]
    Module(ModuleCommand),
    /// Upload lecture notes, readings and other files.
    #[command(subcommand)]
    Material(MaterialCommand),
    /// Create assignments, and edit their tasks and dates.
    #[command(subcommand)]
    Assignment(AssignmentCommand),
    /// Test students' programs automatically, and see the results.
    #[command(subcommand, name = "test", alias = "checker")]
    Checker(CheckerCommand),
    /// Write and import questions for quizzes and practice.
    #[command(subcommand, name = "question", alias = "item")]
    Item(ItemCommand),
    /// See how well students know each topic.
    #[command(subcommand)]
    Mastery(MasteryCommand),
    /// Create quizzes and exams, watch them, and regrade questions.
    #[command(subcommand)]
    Quiz(QuizCommand),
    /// Take attendance, and check off labs.
    #[command(subcommand)]
    Attendance(AttendanceCommand),
    /// List, read, compare and download students' work.
    #[command(subcommand)]
    Submission(SubmissionCommand),
    /// Find similar passages in students' work, with JPlag.
    #[command(subcommand)]
    Similar(SimilarCommand),
    /// Verify the signed receipt of a submission.
    #[command(subcommand)]
    Receipt(ReceiptCommand),
    /// List, set, import, curve and post grades.
    #[command(subcommand)]
    Grade(GradeCommand),
    /// Write the criteria by which work is graded.
    #[command(subcommand)]
    Rubric(RubricCommand),
    /// Share out the grading, and follow its progress.
    #[command(subcommand)]
    Grader(GraderCommand),
    /// Comment on lines of students' work, and reuse comments.
    #[command(subcommand)]
    Comment(CommentCommand),
    /// Upload scores, comments and files for many students at once.
    #[command(subcommand)]
    Feedback(FeedbackCommand),
    /// Show all grades, and export them for the registrar.
    #[command(subcommand)]
    Gradebook(GradebookCommand),
    /// Weight groups of assignments, and drop the lowest scores.
    #[command(subcommand)]
    Group(GroupCommand),
    /// Choose the letter grades and other rules of a course.
    #[command(subcommand)]
    Policy(PolicyCommand),
    /// Calculate columns, such as the better of two exams.
    #[command(subcommand)]
    Column(ColumnCommand),
    /// Decide the course grade with conditions, such as a pass mark.
    #[command(subcommand)]
    Result(ResultCommand),
    /// See who meets the prerequisite of an assignment.
    #[command(subcommand)]
    Admission(AdmissionCommand),
    /// Decide what late work costs.
    #[command(subcommand)]
    Late(LateCommand),
    /// Give students late days, retakes and other allowances.
    #[command(subcommand)]
    Allowance(AllowanceCommand),
    /// Give more time or attempts, or excuse work.
    #[command(subcommand, name = "extend", alias = "override")]
    Override(OverrideCommand),
    /// Extend the dates that an outage of the server affected.
    #[command(subcommand)]
    Outage(OutageCommand),
    /// Grant or decline work that was sent after closing.
    #[command(subcommand, name = "late-work", alias = "extension")]
    Extension(ExtensionCommand),
    /// Grant or decline requests for a regrade.
    #[command(subcommand)]
    Regrade(RegradeCommand),
    /// Answer students' questions, and review the tutor's answers.
    #[command(subcommand)]
    Thread(ThreadCommand),
    /// Tell a course or a section something, even during an exam.
    #[command(subcommand)]
    Announcement(AnnouncementCommand),
    /// See who changed what, when and why.
    #[command(subcommand)]
    Audit(AuditCommand),
    /// Print changes as they happen, until interrupted.
    Watch(WatchArgs),
}

/// The `--reason` option, shared by commands whose changes appear in the audit trail.
#[derive(Args, Debug, Default)]
pub struct ReasonArg {
    /// The reason, for the audit trail.
    #[arg(long, default_value = "")]
    pub reason: String,
}
