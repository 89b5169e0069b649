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

use crate::admin::{accounts, audit, receipts, terms};
use crate::assignments::{assignment, attendance};
use crate::courses::{course, materials};
use crate::deadlines::{extensions, late_rules, late_work, outages};
use crate::grading::{comments, graders, offline, regrades, rubrics, similar, submissions};
use crate::messages::{announcements, help_queue, threads};
use crate::people::{join_codes, roster, sections, teams};
use crate::quizzes::{bank, mastery};
use crate::results::{formulas, gradebook, groups, policy};
use crate::{autograding, moodle};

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
    Account(accounts::args::AccountCommand),
    /// Manage the machines that serve students over ssh.
    #[command(subcommand)]
    Gate(lectern_frontend::features::account::ssh::GateCommand),
    /// Create, publish, copy and export courses, or apply a folder.
    #[command(subcommand)]
    Course(course::args::CourseCommand),
    /// Enrol people, and change their roles and sections.
    #[command(subcommand)]
    Roster(roster::args::RosterCommand),
    /// Divide a course into sections, such as lab groups.
    #[command(subcommand)]
    Section(sections::args::SectionCommand),
    /// Create codes that students use to join a course.
    #[command(subcommand)]
    JoinCode(join_codes::args::JoinCodeCommand),
    /// Form teams of students who submit together.
    #[command(subcommand)]
    Team(teams::args::TeamCommand),
    /// Create academic terms, and set their dates.
    #[command(subcommand)]
    Term(terms::args::TermCommand),
    /// Order the materials by week or topic.
    #[command(subcommand)]
    Module(materials::module_args::ModuleCommand),
    /// Upload lecture notes, readings and other files.
    #[command(subcommand)]
    Material(materials::args::MaterialCommand),
    /// Create assignments, and edit their tasks and dates.
    #[command(subcommand)]
    Assignment(assignment::args::AssignmentCommand),
    /// Set up the autograder and see its results.
    #[command(subcommand, name = "test", alias = "checker")]
    Checker(autograding::args::CheckerCommand),
    /// Write and import questions for quizzes and practice.
    #[command(subcommand, name = "question", alias = "item")]
    Item(bank::args::ItemCommand),
    /// See how well students know each topic.
    #[command(subcommand)]
    Mastery(mastery::args::MasteryCommand),
    /// Create quizzes and exams, watch them, and regrade questions.
    #[command(subcommand)]
    Quiz(quiz::QuizCommand),
    /// Take attendance, and check off labs.
    #[command(subcommand)]
    Attendance(attendance::args::AttendanceCommand),
    /// List, read, compare and download students' work.
    #[command(subcommand)]
    Submission(submissions::args::SubmissionCommand),
    /// Check for plagiarism with JPlag.
    #[command(subcommand)]
    Similar(similar::args::SimilarCommand),
    /// Verify the signed receipt of a submission.
    #[command(subcommand)]
    Receipt(receipts::args::ReceiptCommand),
    /// List, set, import, curve and post grades.
    #[command(subcommand)]
    Grade(grade::GradeCommand),
    /// Create and edit grading rubrics.
    #[command(subcommand)]
    Rubric(rubrics::args::RubricCommand),
    /// Assign graders and track their progress.
    #[command(subcommand)]
    Grader(graders::args::GraderCommand),
    /// Comment on lines of students' work, and reuse comments.
    #[command(subcommand)]
    Comment(comments::args::CommentCommand),
    /// Upload scores, comments and files for many students at once.
    #[command(subcommand)]
    Feedback(offline::args::FeedbackCommand),
    /// Show all grades, and export them for the registrar.
    #[command(subcommand)]
    Gradebook(gradebook::args::GradebookCommand),
    /// Get the roster from Moodle, and send it posted grades.
    #[command(subcommand)]
    Sync(moodle::args::SyncCommand),
    /// Weight groups of assignments, and drop the lowest scores.
    #[command(subcommand)]
    Group(groups::args::GroupCommand),
    /// Choose the letter grades and other rules of a course.
    #[command(subcommand)]
    Policy(policy::args::PolicyCommand),
    /// Calculate columns, such as the better of two exams.
    #[command(subcommand)]
    Column(formulas::args::ColumnCommand),
    /// Decide the course grade with conditions, such as a pass mark.
    #[command(subcommand)]
    Result(formulas::args::ResultCommand),
    /// See who meets the prerequisite of an assignment.
    #[command(subcommand)]
    Admission(formulas::args::AdmissionCommand),
    /// Set late penalties and other late rules.
    #[command(subcommand)]
    Late(late_rules::args::LateCommand),
    /// Give students late days, retakes and other allowances.
    #[command(subcommand)]
    Allowance(late_rules::args::AllowanceCommand),
    /// Give extensions or extra attempts, or excuse work.
    #[command(subcommand, name = "extend", alias = "override")]
    Extension(extensions::args::ExtensionCommand),
    /// Extend deadlines after a server outage.
    #[command(subcommand)]
    Outage(outages::args::OutageCommand),
    /// Grant or decline work that was sent after closing.
    #[command(subcommand, name = "late-work", alias = "extension")]
    LateWork(late_work::args::LateWorkCommand),
    /// Grant or decline regrade requests.
    #[command(subcommand)]
    Regrade(regrades::args::RegradeCommand),
    /// Answer students' questions, and review the tutor's answers.
    #[command(subcommand)]
    Thread(threads::args::ThreadCommand),
    /// Hold office hours with a help queue.
    #[command(subcommand)]
    Queue(help_queue::args::QueueCommand),
    /// Post announcements to a course or a section.
    #[command(subcommand)]
    Announcement(announcements::args::AnnouncementCommand),
    /// See who changed what, when and why.
    #[command(subcommand)]
    Audit(audit::args::AuditCommand),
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
