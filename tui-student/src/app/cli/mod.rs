//! The command-line arguments of `lectern-student`.
//!
//! Without a subcommand, the program opens the full-screen interface. Most subcommands have the form `noun verb`, and a
//! few are single words, such as `submit`, `next` and `status`.

mod help;

use clap::{Parser, Subcommand};
use lectern_frontend::features::account::{SharedCommand, ssh};
use lectern_frontend::features::courses::watch::WatchArgs;
use lectern_frontend::features::courses::{calendar, material, search};
use lectern_frontend::features::messages::{notification, threads, tutor};
use lectern_frontend::session::args::GlobalArgs;
use lectern_tui_kit::guide::{GuideCommand, WithHelp as _};
use lectern_tui_kit::settings::TuiArgs;

use crate::assignments::args::AssignmentCommand;
use crate::checks::args::CheckCommand;
use crate::courses::args::CourseCommand;
use crate::drafts::args::DraftCommand;
use crate::extensions::args::{ExtendCommand, ExtensionCommand};
use crate::grades::args::{GradeCommand, RegradeCommand};
use crate::help_queue::args::QueueCommand;
use crate::mirror::args::MirrorArgs;
use crate::own_data::args::OwnDataArgs;
use crate::practice::args::{MasteryCommand, PracticeCommand};
use crate::quizzes::args::QuizCommand;
use crate::submissions::args::{ReceiptCommand, SubmissionCommand};
use crate::submit::args::SubmitArgs;
use crate::submit::outbox::args::OutboxCommand;
use crate::teams::args::TeamCommand;
use crate::workbench::args::StartArgs;

/// Lectern for students: courses, assignments, submissions and grades in the terminal. Without a subcommand it opens
/// full screen.
#[derive(Parser, Debug)]
#[command(name = "lectern-student", version, long_about = None, propagate_version = true)]
#[command(with_help = &help::HELP)]
pub struct Cli {
    /// Options that apply to every subcommand.
    #[command(flatten)]
    pub global: GlobalArgs,
    /// Display options for the full-screen interface.
    #[command(flatten)]
    pub tui: TuiArgs,
    /// The subcommand to run. Without one, the full-screen interface opens.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// The top-level subcommands.
#[derive(Subcommand, Debug)]
pub enum Command {
    /// Account, tokens and connection.
    #[command(flatten)]
    Shared(SharedCommand),
    /// Key bindings, shell completions and the manual.
    #[command(flatten)]
    Guide(GuideCommand),
    /// List what is due next.
    Next,
    /// Show your courses, due work, unread items and latest grades.
    Status,
    /// List dates, or export them to your calendar.
    #[command(subcommand)]
    Calendar(calendar::CalendarCommand),
    /// Search materials, assignments, threads and announcements.
    Search(search::SearchArgs),
    /// List notifications, and mark them as read.
    #[command(subcommand)]
    Notification(notification::NotificationCommand),
    /// Join a course, list yours, or read a syllabus.
    #[command(subcommand)]
    Course(CourseCommand),
    /// Read and download lecture notes and other files.
    #[command(subcommand)]
    Material(material::ReadCommand),
    /// Save your courses' materials in a folder, to read them offline.
    ///
    /// Run it again to get new materials.
    Mirror(MirrorArgs),
    /// Download everything that the server stores about you.
    OwnData(OwnDataArgs),
    /// Read assignments and their dates, and download their files.
    #[command(subcommand)]
    Assignment(AssignmentCommand),
    /// Take quizzes and exams, and see your results.
    #[command(subcommand)]
    Quiz(QuizCommand),
    /// Join or leave a team that submits together.
    #[command(subcommand)]
    Team(TeamCommand),
    /// Practise with questions at your level.
    #[command(subcommand)]
    Practice(PracticeCommand),
    /// See how well you know each topic.
    #[command(subcommand)]
    Mastery(MasteryCommand),
    /// Save drafts on the server, and get earlier revisions back.
    #[command(subcommand)]
    Draft(DraftCommand),
    /// Create a folder for an assignment, with its files.
    ///
    /// Run it again to get corrected starter files. It updates the files that you haven't edited, and keeps the others.
    ///
    /// If the assignment has a time limit, this asks first, and starts your time. On another computer, run it again
    /// to continue with your last submission.
    Start(StartArgs),
    /// Submit text, files or a directory.
    ///
    /// If the server does not answer, your work is queued on this machine. If the assignment has closed, your work
    /// becomes a late-work request. In both cases the work is NOT submitted, and the exit code is 5.
    Submit(SubmitArgs),
    /// See what you submitted, and choose which attempt counts.
    #[command(subcommand)]
    Submission(SubmissionCommand),
    /// Run the tests, and find out why one fails.
    #[command(subcommand, name = "test", alias = "check")]
    Check(CheckCommand),
    /// Send work that is queued on this machine and NOT submitted.
    #[command(subcommand)]
    Outbox(OutboxCommand),
    /// Download and verify the signed receipts of your submissions.
    #[command(subcommand)]
    Receipt(ReceiptCommand),
    /// See your grades and feedback, and try what-if scores.
    #[command(subcommand)]
    Grade(GradeCommand),
    /// Ask for a regrade.
    #[command(subcommand)]
    Regrade(RegradeCommand),
    /// Check in to a lecture or lab with its room code.
    Attend {
        /// The six digits that the staff show in the room.
        #[arg(required = true, num_args = 1..=2)]
        code: Vec<String>,
    },
    /// Ask for an extension before the due date.
    #[command(subcommand)]
    Extend(ExtendCommand),
    /// List the work that you sent after an assignment closed.
    #[command(subcommand, name = "late-work", alias = "extension")]
    Extension(ExtensionCommand),
    /// Ask the course's staff or the tutor.
    Ask(tutor::AskArgs),
    /// Ask the tutor, which answers from the course's pages.
    ///
    /// This is short for `ask --tutor`. The staff can read what you ask.
    #[command(mut_arg("tutor", |option| option.hide(true)))]
    Tutor(tutor::AskArgs),
    /// Wait for a person in office hours.
    #[command(subcommand)]
    Queue(QueueCommand),
    /// Read and answer the questions in a course.
    #[command(subcommand)]
    Thread(ThreadCommand),
    /// Read what the staff have announced.
    #[command(subcommand)]
    Announcement(threads::AnnouncementCommand),
    /// Choose which emails you get.
    #[command(subcommand)]
    Mail(lectern_frontend::features::account::mail::MailCommand),
    /// Manage your public keys for ssh.
    #[command(subcommand)]
    Key(ssh::KeyCommand),
    /// Print changes as they happen, until interrupted.
    Watch(WatchArgs),
}

/// Subcommands for question threads.
#[derive(Subcommand, Debug)]
pub enum ThreadCommand {
    /// The thread commands that students and staff share.
    #[command(flatten)]
    Talk(threads::ThreadCommand),
    /// Pass a thread from the tutor to the staff.
    #[command(flatten)]
    HandOver(tutor::HandOverCommand),
}
