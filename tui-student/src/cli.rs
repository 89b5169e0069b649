//! The command line: nothing for the full screen, or a subcommand: `noun verb`, plus the short `submit`, `next` and `status`.

use std::path::PathBuf;
use std::str::FromStr;

use clap::{Args, Parser, Subcommand};
use lectern_cli::args::{AssignmentRef, CourseArg, ForceArg, GlobalArgs, IntoArg, PagesArg, ScopeArg};
use lectern_cli::folder::FolderArgs;
use lectern_cli::watch::WatchArgs;
use lectern_cli::{
    assignment, calendar, format, material, notification, quiz, receipt, search, shared::SharedCommand, ssh, team,
    threads, tutor,
};
use lectern_tui_kit::guide::GuideCommand;
use lectern_tui_kit::settings::TuiArgs;

/// Lectern for students: courses, assignments, submissions and grades in the terminal. Without a subcommand it opens
/// full screen.
#[derive(Parser, Debug)]
#[command(name = "lectern-student", version, about, long_about = None, propagate_version = true)]
pub struct Cli {
    /// Options of every subcommand.
    #[command(flatten)]
    pub global: GlobalArgs,
    /// How the full screen looks.
    #[command(flatten)]
    pub tui: TuiArgs,
    /// The subcommand; without one, the full screen opens.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// The subcommands.
#[derive(Subcommand, Debug)]
pub enum Command {
    /// Account, tokens and connection.
    #[command(flatten)]
    Shared(SharedCommand),
    /// Keys, completions, manual.
    #[command(flatten)]
    Guide(GuideCommand),
    /// List what is due next.
    Next,
    /// Show your courses, what is due, what is unread, and your latest grades.
    Status,
    /// List dates, or export them to your calendar.
    #[command(subcommand)]
    Calendar(calendar::CalendarCommand),
    /// Search materials, assignments, threads and announcements.
    Search(search::SearchArgs),
    /// List notifications, and mark them as read.
    #[command(subcommand)]
    Notification(notification::NotificationCommand),
    /// Your courses.
    #[command(subcommand)]
    Course(CourseCommand),
    /// Lecture notes, readings and other files.
    #[command(subcommand)]
    Material(material::ReadCommand),
    /// Save your courses' materials in a folder, to read them offline.
    ///
    /// Run it again to get new materials.
    Mirror(MirrorArgs),
    /// Save everything that the server stores about you: account, work, grades and questions.
    OwnData(OwnDataArgs),
    /// Assignments and their dates.
    #[command(subcommand)]
    Assignment(AssignmentCommand),
    /// Quizzes and exams.
    #[command(subcommand)]
    Quiz(QuizCommand),
    /// Teams that submit together.
    #[command(subcommand)]
    Team(TeamCommand),
    /// Practise with questions at your level.
    #[command(subcommand)]
    Practice(PracticeCommand),
    /// Your mastery of each topic, from quizzes and practice.
    #[command(subcommand)]
    Mastery(MasteryCommand),
    /// Drafts, saved on the server with their revisions.
    #[command(subcommand)]
    Draft(DraftCommand),
    /// Create a folder for an assignment, with the files that belong to it.
    Start(StartArgs),
    /// Submit text, files or a directory.
    ///
    /// If the server does not answer, your work is queued on this machine. After an assignment has closed, it becomes a
    /// late-work request. In both cases it is NOT submitted, and the exit code is 5.
    Submit(SubmitArgs),
    /// Your submissions.
    #[command(subcommand)]
    Submission(SubmissionCommand),
    /// Results of automatic tests.
    #[command(subcommand)]
    Check(CheckCommand),
    /// Work that is queued on this machine. It is NOT submitted.
    #[command(subcommand)]
    Outbox(OutboxCommand),
    /// Signed receipts of your submissions.
    #[command(subcommand)]
    Receipt(ReceiptCommand),
    /// Your grades and feedback.
    #[command(subcommand)]
    Grade(GradeCommand),
    /// Ask for a regrade.
    #[command(subcommand)]
    Regrade(RegradeCommand),
    /// Late-work requests: work that you sent after an assignment closed.
    #[command(subcommand, name = "late-work", alias = "extension")]
    Extension(ExtensionCommand),
    /// Ask the course's staff or the tutor.
    Ask(tutor::AskArgs),
    /// Questions and their answers.
    #[command(subcommand)]
    Thread(ThreadCommand),
    /// Announcements.
    #[command(subcommand)]
    Announcement(threads::AnnouncementCommand),
    /// Choose what the server sends you mail about.
    #[command(subcommand)]
    Mail(MailCommand),
    /// Your public keys for ssh.
    #[command(subcommand)]
    Key(ssh::KeyCommand),
    /// Print changes as they happen, until interrupted.
    Watch(WatchArgs),
}

/// Mail.
#[derive(Subcommand, Debug)]
pub enum MailCommand {
    /// Show what you get mail about, and where it goes.
    Show,
    /// Turn mail on.
    On {
        /// The kind of mail; all kinds if it is left out.
        kind: Option<MailKindArg>,
    },
    /// Turn mail off.
    Off {
        /// The kind of mail; all kinds if it is left out.
        kind: Option<MailKindArg>,
    },
}

/// A kind of mail.
#[derive(clap::ValueEnum, Clone, Copy, Debug, PartialEq, Eq)]
pub enum MailKindArg {
    /// Your question was answered.
    Answer,
    /// A grade is available.
    Grade,
    /// Something is due within a day, and you have submitted nothing.
    Due,
}

impl From<MailKindArg> for lectern_proto::v1::MailKind {
    fn from(kind: MailKindArg) -> Self {
        match kind {
            MailKindArg::Answer => Self::Answer,
            MailKindArg::Grade => Self::Grade,
            MailKindArg::Due => Self::Due,
        }
    }
}

/// Courses.
#[derive(Subcommand, Debug)]
pub enum CourseCommand {
    /// List your courses, the latest term first.
    List {
        /// Only courses of this term.
        #[arg(long, default_value = "")]
        term: String,
    },
    /// Join a course with a code from your instructor.
    Join {
        /// Such as 7KQM-X2PA-94TV; `-` for standard input.
        code: String,
    },
    /// Accept the invitation to a course.
    Accept {
        /// Such as `cs101`.
        course: CourseArg,
    },
    /// Decline the invitation to a course.
    Decline {
        /// Such as `cs101`.
        course: CourseArg,
    },
    /// Show one course with its syllabus.
    Show {
        /// Such as `cs101`.
        course: CourseArg,
    },
}

/// Assignments.
#[derive(Subcommand, Debug)]
pub enum AssignmentCommand {
    /// List, show.
    #[command(flatten)]
    Read(assignment::ReadCommand),
    /// Save an assignment's attached files.
    Fetch {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The folder to save into.
        #[command(flatten)]
        into: IntoArg,
    },
}

/// Teams.
#[derive(Subcommand, Debug)]
pub enum TeamCommand {
    /// List.
    #[command(flatten)]
    Read(team::ReadCommand),
    /// Join a team, or start a new one, if students sign up themselves.
    Join {
        /// Such as `cs101`.
        course: CourseArg,
        /// The set, as `team list` shows it.
        team_set: String,
        /// The team's name.
        team: String,
    },
    /// Leave your team.
    ///
    /// This is possible until the team has started to work.
    Leave {
        /// Such as `cs101`.
        course: CourseArg,
        /// The set.
        team_set: String,
    },
}

/// Quizzes.
#[derive(Subcommand, Debug)]
pub enum QuizCommand {
    /// List, show.
    #[command(flatten)]
    Read(quiz::ReadCommand),
    /// Start an attempt, or continue the current one.
    Start {
        /// Such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The access code, if the quiz has one; `-` for standard input.
        #[arg(long)]
        code: Option<String>,
    },
    /// Show an attempt, with your answers and your score.
    Attempt {
        /// Such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The attempt; by default the latest.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Answer a question.
    ///
    /// You can change the answer until you finish the attempt.
    Answer {
        /// Such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The question's number.
        number: u32,
        /// Numbers of options, such as 2 or 1,3. For an ordering, all of them in your order. Otherwise the answer
        /// itself; nothing removes your answer.
        #[arg(allow_negative_numbers = true)]
        answer: Vec<String>,
        /// A file with a written answer; `-` for standard input.
        #[arg(long, conflicts_with = "answer")]
        file: Option<PathBuf>,
        /// The revision of the answer that you changed; by default the latest.
        #[arg(long)]
        base: Option<u64>,
    },
    /// Submit the attempt.
    Finish {
        /// Such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// Don't ask for confirmation.
        #[arg(long)]
        yes: bool,
    },
}

/// Mastery.
#[derive(Subcommand, Debug)]
pub enum MasteryCommand {
    /// Show your topics, the weakest first.
    Show {
        /// Such as `cs101`.
        course: CourseArg,
    },
}

/// Practice.
#[derive(Subcommand, Debug)]
pub enum PracticeCommand {
    /// Show the best question for you to practise now.
    ///
    /// If you have not answered the last one, it is shown again.
    Next {
        /// Such as `cs101`.
        course: CourseArg,
        /// Only questions on this topic.
        #[arg(long, default_value = "")]
        topic: String,
    },
    /// Answer the current question, and see the right answer.
    Answer {
        /// Such as `cs101`.
        course: CourseArg,
        /// The question's number.
        number: u32,
        /// Numbers of options, such as 2 or 1,3. For an ordering, all of them in your order. Otherwise the answer
        /// itself; nothing shows the right answer without counting.
        #[arg(allow_negative_numbers = true)]
        answer: Vec<String>,
    },
}

/// Drafts.
#[derive(Subcommand, Debug)]
pub enum DraftCommand {
    /// Save a draft.
    ///
    /// If another device has saved one since, both versions are kept.
    Save {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The file with the text; `-` for standard input.
        file: PathBuf,
        /// The revision that you edited; by default the latest.
        #[arg(long)]
        base: Option<u64>,
    },
    /// Print a draft.
    Show {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The revision; by default the latest.
        #[arg(long)]
        revision: Option<u64>,
        /// Your own draft from before you joined a team.
        #[arg(long)]
        own: bool,
    },
    /// List the revisions of a draft.
    List {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
}

/// A folder to work in.
#[derive(Args, Debug)]
pub struct StartArgs {
    /// Such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The folder; by default one with the assignment's name.
    #[arg(long)]
    pub dir: Option<PathBuf>,
    /// The option to replace existing files.
    #[command(flatten)]
    pub force: ForceArg,
}

/// The arguments of `submit`.
#[derive(Args, Debug)]
pub struct SubmitArgs {
    /// Such as `cs101/hw3`. In a folder that `start` created you can leave it out.
    pub assignment: Option<AssignmentRef>,
    /// Files, or one directory. Files that its ignore rules name are left out. A zip file is unpacked if the assignment
    /// only accepts a directory. `-` reads standard input, as ssh always does: a text, a PDF, or a folder as a tar or zip
    /// archive.
    pub paths: Vec<PathBuf>,
    /// Submit standard input as one file with this name.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["text", "draft"])]
    pub name: Option<String>,
    /// Which files of a directory go along.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// A file with the text of the submission; `-` for standard input.
    #[arg(long, conflicts_with = "draft")]
    pub text: Option<PathBuf>,
    /// Submit the saved draft as the text.
    #[arg(long)]
    pub draft: bool,
    /// A note to the grader; `-` for standard input.
    #[arg(long, default_value = "")]
    pub comment: String,
    /// Also save the signed receipt in this file. It is always kept in `receipts` in the state directory.
    #[arg(long, value_name = "FILE")]
    pub receipt: Option<PathBuf>,
    /// Don't ask before submitting late work that costs points or late days.
    #[arg(long)]
    pub yes: bool,
}

/// Attempts.
#[derive(Subcommand, Debug)]
pub enum SubmissionCommand {
    /// List your attempts with their digests, and unfinished uploads.
    List {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Show one attempt.
    Show {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Save the files of an attempt.
    Fetch {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// The folder to save into.
        #[command(flatten)]
        into: IntoArg,
    },
    /// Print the text of a submitted file, page by page.
    Read {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// The file's name. Needed only if there are several files.
        #[arg(long)]
        file: Option<String>,
        /// Which pages.
        #[command(flatten)]
        pages: PagesArg,
    },
    /// Choose which attempt counts.
    ///
    /// If you don't choose, the latest attempt that was on time counts. If none was on time, the latest counts.
    /// After the assignment closes or your grade is posted, only the staff can choose.
    Choose {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; 0 removes your choice.
        attempt: u32,
    },
    /// Cancel an unfinished upload.
    Withdraw {
        /// The upload's id, as `submission list` shows it.
        pledge: String,
    },
}

/// Automatic tests.
#[derive(Subcommand, Debug)]
pub enum CheckCommand {
    /// Show the result of an attempt: errors first, then each test with the expected and the actual output.
    Show {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The latest when left out.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Run the public tests on this machine, without submitting. It needs `lectern-runner`.
    Run {
        /// Such as `cs101/hw3`. In a folder that `start` created you can leave it out.
        assignment: Option<AssignmentRef>,
        /// Files, or one directory; by default the current directory.
        paths: Vec<PathBuf>,
        /// Which files of a directory are tested.
        #[command(flatten)]
        folder: FolderArgs,
        /// Approve the tests' setup.sh. It runs once, in a sandbox with network.
        #[arg(long)]
        allow_setup: bool,
    },
}

/// The outbox.
#[derive(Subcommand, Debug)]
pub enum OutboxCommand {
    /// List the work that is queued on this machine.
    List,
    /// Submit queued work now, with your account.
    ///
    /// Sending it twice submits it only once.
    Send {
        /// Its id, as `outbox list` shows it; by default all your work.
        id: Option<String>,
    },
    /// Delete queued work without submitting it.
    Discard {
        /// Its id, as `outbox list` shows it.
        id: String,
    },
}

/// Receipts.
#[derive(Subcommand, Debug)]
pub enum ReceiptCommand {
    /// List the receipts on this machine.
    List,
    /// Show one, and the keys that sign.
    #[command(flatten)]
    Shared(receipt::ReceiptCommand),
    /// Get a receipt from the server, and save it.
    Save {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// Also save it in this file.
        #[arg(short, long, value_name = "FILE")]
        output: Option<PathBuf>,
        /// The option to replace an existing file.
        #[command(flatten)]
        force: ForceArg,
    },
    /// Verify a receipt with the saved keys. This needs no connection.
    ///
    /// The exit code is 0 if the receipt is valid. Otherwise it is 1, and the reason is `RECEIPT_CHANGED`,
    /// `RECEIPT_KEY_UNKNOWN` or `NOT_A_RECEIPT`.
    Verify(receipt::VerifyArgs),
}

/// Grades.
#[derive(Subcommand, Debug)]
pub enum GradeCommand {
    /// List your posted grades in a course.
    List {
        /// Such as `cs101`.
        course: CourseArg,
    },
    /// Calculate what your grade would be with other scores.
    ///
    /// Nothing is saved, and nobody else sees it.
    WhatIf {
        /// Such as `cs101`.
        course: CourseArg,
        /// Scores to try, such as hw3=9.5, or hw3=none for no score.
        #[arg(required = true)]
        scores: Vec<SupposedArg>,
    },
    /// Show the grade and feedback of one assignment.
    Show {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Save the files that came with a grade.
    Fetch {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The folder to save into.
        #[command(flatten)]
        into: IntoArg,
    },
}

/// An assignment and the score to suppose for it: `hw3=9.5`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SupposedArg {
    /// The assignment's short name.
    pub assignment: String,
    /// Its score; none for no score.
    pub score: Option<i64>,
}

impl FromStr for SupposedArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let Some((assignment, score)) = text.split_once('=').filter(|(assignment, _)| !assignment.is_empty()) else {
            return Err(format!("`{text}` is not an assignment and a score; write it as hw3=9.5"));
        };
        let score = if score == "none" { None } else { Some(format::parse_points(score)?) };
        Ok(Self { assignment: assignment.into(), score })
    }
}

/// Questions.
#[derive(Subcommand, Debug)]
pub enum ThreadCommand {
    /// Commands on threads that everybody has.
    #[command(flatten)]
    Talk(threads::ThreadCommand),
    /// From the tutor to the staff.
    #[command(flatten)]
    HandOver(tutor::HandOverCommand),
}

/// Regrade requests.
#[derive(Subcommand, Debug)]
pub enum RegradeCommand {
    /// Ask for a regrade.
    Request {
        /// Such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The criterion that it is about; by default the whole grade.
        #[arg(long, default_value = "")]
        criterion: String,
        /// Why.
        #[command(flatten)]
        body: threads::BodyArgs,
    },
    /// List your regrade requests.
    ///
    /// To read one, use `thread show`. `thread reply` adds to it, and `thread resolve` withdraws it.
    List {
        /// Such as `cs101`.
        course: CourseArg,
    },
}

/// Extension requests.
#[derive(Subcommand, Debug)]
pub enum ExtensionCommand {
    /// List your late-work requests.
    List {
        /// A course, or one assignment of it.
        scope: ScopeArg,
    },
}

/// A folder with materials.
#[derive(Args, Debug)]
pub struct MirrorArgs {
    /// The folder. Each course gets its own folder in it.
    pub dir: PathBuf,
    /// Only these courses.
    pub courses: Vec<CourseArg>,
    /// The option to replace files that you changed.
    #[command(flatten)]
    pub force: ForceArg,
}

/// A folder with what is known of a person.
#[derive(Args, Debug)]
pub struct OwnDataArgs {
    /// The folder.
    pub dir: PathBuf,
    /// The option to replace files that you changed.
    #[command(flatten)]
    pub force: ForceArg,
}
