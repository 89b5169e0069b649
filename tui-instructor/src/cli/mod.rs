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
use lectern_tui_kit::guide::GuideCommand;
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
    /// Accounts (administrators).
    #[command(subcommand)]
    Account(AccountCommand),
    /// Machines that serve the student program over ssh (administrators).
    #[command(subcommand)]
    Gate(lectern_cli::ssh::GateCommand),
    /// Courses.
    #[command(subcommand)]
    Course(CourseCommand),
    /// The people in a course.
    #[command(subcommand)]
    Roster(RosterCommand),
    /// The sections of a course.
    #[command(subcommand)]
    Section(SectionCommand),
    /// Join codes, with which students enrol themselves.
    #[command(subcommand)]
    JoinCode(JoinCodeCommand),
    /// Teams of students who submit together.
    #[command(subcommand)]
    Team(TeamCommand),
    /// Terms.
    #[command(subcommand)]
    Term(TermCommand),
    /// Modules, which order the materials.
    #[command(subcommand)]
    Module(ModuleCommand),
    /// Lecture notes, readings and other files.
    #[command(subcommand)]
    Material(MaterialCommand),
    /// Assignments.
    #[command(subcommand)]
    Assignment(AssignmentCommand),
    /// Automatic tests of students' programs.
    #[command(subcommand)]
    Checker(CheckerCommand),
    /// The question bank of a course.
    #[command(subcommand, name = "question", alias = "item")]
    Item(ItemCommand),
    /// Students' mastery of each topic.
    #[command(subcommand)]
    Mastery(MasteryCommand),
    /// Quizzes and exams.
    #[command(subcommand)]
    Quiz(QuizCommand),
    /// Attendance and lab check-offs.
    #[command(subcommand)]
    Attendance(AttendanceCommand),
    /// Students' submissions.
    #[command(subcommand)]
    Submission(SubmissionCommand),
    /// Similar passages in students' work, found with JPlag.
    #[command(subcommand)]
    Similar(SimilarCommand),
    /// Signed receipts of submissions.
    #[command(subcommand)]
    Receipt(ReceiptCommand),
    /// Grades.
    #[command(subcommand)]
    Grade(GradeCommand),
    /// Rubrics.
    #[command(subcommand)]
    Rubric(RubricCommand),
    /// Graders: who grades whose work.
    #[command(subcommand)]
    Grader(GraderCommand),
    /// Saved comments, and comments on lines of students' work.
    #[command(subcommand)]
    Comment(CommentCommand),
    /// Scores, comments and files for many students at once.
    #[command(subcommand)]
    Feedback(FeedbackCommand),
    /// The gradebook of a course.
    #[command(subcommand)]
    Gradebook(GradebookCommand),
    /// Assignment groups: weights and dropped scores.
    #[command(subcommand)]
    Group(GroupCommand),
    /// The grading policy of a course.
    #[command(subcommand)]
    Policy(PolicyCommand),
    /// Calculated columns: formulas such as caps or the better of two exams.
    #[command(subcommand)]
    Column(ColumnCommand),
    /// The result table, which gives the course grade, and each student's result.
    #[command(subcommand)]
    Result(ResultCommand),
    /// Who is admitted to an assignment that has a prerequisite.
    #[command(subcommand)]
    Admission(AdmissionCommand),
    /// Late rules of a course, its groups and its assignments.
    #[command(subcommand)]
    Late(LateCommand),
    /// Late days, retakes and other counters that each student has.
    #[command(subcommand)]
    Allowance(AllowanceCommand),
    /// Extensions, extra attempts and excused work, for a student or a section.
    #[command(subcommand, name = "extend", alias = "override")]
    Override(OverrideCommand),
    /// Outages of the server, and extensions for everyone affected.
    #[command(subcommand)]
    Outage(OutageCommand),
    /// Late-work requests: work that was sent after an assignment closed.
    #[command(subcommand, name = "late-work", alias = "extension")]
    Extension(ExtensionCommand),
    /// Regrade requests.
    #[command(subcommand)]
    Regrade(RegradeCommand),
    /// Students' questions and the answers.
    #[command(subcommand)]
    Thread(ThreadCommand),
    /// Announcements.
    #[command(subcommand)]
    Announcement(AnnouncementCommand),
    /// The audit trail: who changed what, when and why.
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
