//! The command-line interface. Most subcommands have the form `noun verb`, and each noun has its own file. `next` and
//! `status` are single words.

pub mod grade;
pub mod help;
pub mod quiz;

use clap::{Args, Parser, Subcommand};
use lectern_frontend::features::account::SharedCommand;
use lectern_frontend::features::courses::watch::WatchArgs;
use lectern_frontend::features::courses::{calendar, search};
use lectern_frontend::features::messages::notification;
use lectern_frontend::session::args::GlobalArgs;
use lectern_tui_kit::guide::{GuideCommand, WithHelp as _};
use lectern_tui_kit::settings::TuiArgs;
use quiz::QuizCommand;

use crate::admin::accounts::args::AccountCommand;
use crate::admin::audit::args::AuditCommand;
use crate::admin::receipts::args::ReceiptCommand;
use crate::admin::terms::args::TermCommand;
use crate::assignments::assignment::args::AssignmentCommand;
use crate::assignments::attendance::args::AttendanceCommand;
use crate::autograding::args::CheckerCommand;
use crate::courses::course::args::CourseCommand;
use crate::courses::materials::args::MaterialCommand;
use crate::courses::materials::module_args::ModuleCommand;
use crate::deadlines::extensions::args::ExtensionCommand;
use crate::deadlines::late_rules::args::{AllowanceCommand, LateCommand};
use crate::deadlines::late_work::args::LateWorkCommand;
use crate::deadlines::outages::args::OutageCommand;
use crate::grading::comments::args::CommentCommand;
use crate::grading::graders::args::GraderCommand;
use crate::grading::offline::args::FeedbackCommand;
use crate::grading::regrades::args::RegradeCommand;
use crate::grading::rubrics::args::RubricCommand;
use crate::grading::similar::args::SimilarCommand;
use crate::grading::submissions::args::SubmissionCommand;
use crate::messages::announcements::args::AnnouncementCommand;
use crate::messages::help_queue::args::QueueCommand;
use crate::messages::threads::args::ThreadCommand;
use crate::moodle::args::SyncCommand;
use crate::people::join_codes::args::JoinCodeCommand;
use crate::people::roster::args::RosterCommand;
use crate::people::sections::args::SectionCommand;
use crate::people::teams::args::TeamCommand;
use crate::quizzes::bank::args::ItemCommand;
use crate::quizzes::mastery::args::MasteryCommand;
use crate::results::formulas::args::{AdmissionCommand, ColumnCommand, ResultCommand};
use crate::results::gradebook::args::GradebookCommand;
use crate::results::groups::args::GroupCommand;
use crate::results::policy::args::PolicyCommand;

/// Lectern for instructors, teaching assistants and administrators. Without a subcommand it opens full screen.
#[derive(Parser, Debug)]
#[command(name = "lectern-instructor", version, long_about = None, propagate_version = true)]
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
    /// Choose which emails you get.
    #[command(subcommand)]
    Mail(lectern_frontend::features::account::mail::MailCommand),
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
    Gate(lectern_frontend::features::account::ssh::GateCommand),
    /// Create, publish, copy and export courses, or apply a folder.
    #[command(subcommand)]
    Course(CourseCommand),
    /// Enrol people, and change their roles and sections.
    #[command(subcommand)]
    Roster(RosterCommand),
    /// Divide a course into sections, such as lab groups.
    #[command(subcommand)]
    Section(SectionCommand),
    /// Create codes that students use to join a course.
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
    /// Set up the autograder and see its results.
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
    /// Check for plagiarism with JPlag.
    #[command(subcommand)]
    Similar(SimilarCommand),
    /// Verify the signed receipt of a submission.
    #[command(subcommand)]
    Receipt(ReceiptCommand),
    /// List, set, import, curve and post grades.
    #[command(subcommand)]
    Grade(grade::GradeCommand),
    /// Create and edit grading rubrics.
    #[command(subcommand)]
    Rubric(RubricCommand),
    /// Assign graders and track their progress.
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
    /// Get the roster from Moodle, and send it posted grades.
    #[command(subcommand)]
    Sync(SyncCommand),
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
    /// Set late penalties and other late rules.
    #[command(subcommand)]
    Late(LateCommand),
    /// Give students late days, retakes and other allowances.
    #[command(subcommand)]
    Allowance(AllowanceCommand),
    /// Give extensions or extra attempts, or excuse work.
    #[command(subcommand, name = "extend", alias = "override")]
    Extension(ExtensionCommand),
    /// Extend deadlines after a server outage.
    #[command(subcommand)]
    Outage(OutageCommand),
    /// Grant or decline work that was sent after closing.
    #[command(subcommand, name = "late-work", alias = "extension")]
    LateWork(LateWorkCommand),
    /// Grant or decline regrade requests.
    #[command(subcommand)]
    Regrade(RegradeCommand),
    /// Answer students' questions, and review the tutor's answers.
    #[command(subcommand)]
    Thread(ThreadCommand),
    /// Hold office hours with a help queue.
    #[command(subcommand)]
    Queue(QueueCommand),
    /// Post announcements to a course or a section.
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
    /// The reason, for the audit log.
    #[arg(long, default_value = "")]
    pub reason: String,
}
