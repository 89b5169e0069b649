//! The command-line arguments of `lectern-student`.
//!
//! Without a subcommand, the program opens the full-screen interface. Most subcommands have the form `noun verb`, and a
//! few are single words, such as `submit`, `next` and `status`.

mod help;

use std::path::PathBuf;
use std::str::FromStr;

use clap::{Args, Parser, Subcommand};
use lectern_cli::account::{SharedCommand, ssh};
use lectern_cli::courses::watch::WatchArgs;
use lectern_cli::courses::{calendar, material, search, team};
use lectern_cli::coursework::folder::FolderArgs;
use lectern_cli::coursework::{assignment, receipt};
use lectern_cli::messages::{notification, threads, tutor};
use lectern_cli::quizzes::quiz;
use lectern_session::args::{AssignmentRef, CourseArg, ForceArg, GlobalArgs, PagesArg, SaveDirArg, ScopeArg};
use lectern_text::format;
use lectern_tui_kit::guide::{GuideCommand, WithHelp as _};
use lectern_tui_kit::settings::TuiArgs;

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
    Start(StartArgs),
    /// Submit text, files or a directory.
    ///
    /// If the server does not answer, your work is queued on this machine. If the assignment has closed, your work
    /// becomes a late-work request. In both cases the work is NOT submitted, and the exit code is 5.
    Submit(SubmitArgs),
    /// See what you submitted, and choose which attempt counts.
    #[command(subcommand)]
    Submission(SubmissionCommand),
    /// Run the automatic tests, and find out why one fails.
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
    /// Read and answer the questions in a course.
    #[command(subcommand)]
    Thread(ThreadCommand),
    /// Read what the staff have announced.
    #[command(subcommand)]
    Announcement(threads::AnnouncementCommand),
    /// Choose which kinds of mail you get.
    #[command(subcommand)]
    Mail(lectern_cli::account::mail::MailCommand),
    /// Manage your public keys for ssh.
    #[command(subcommand)]
    Key(ssh::KeyCommand),
    /// Print changes as they happen, until interrupted.
    Watch(WatchArgs),
}

/// Subcommands for courses.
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
        /// The code, such as 7KQM-X2PA-94TV; `-` for standard input.
        code: String,
    },
    /// Accept the invitation to a course.
    Accept {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Decline the invitation to a course.
    Decline {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Show one course with its syllabus.
    Show {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
}

/// Subcommands for assignments.
#[derive(Subcommand, Debug)]
pub enum AssignmentCommand {
    /// List and show assignments.
    #[command(flatten)]
    Read(assignment::ReadCommand),
    /// Save an assignment's attached files.
    #[command(name = "download", alias = "fetch")]
    Fetch {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The folder to save into.
        #[command(flatten)]
        into: SaveDirArg,
    },
}

/// Subcommands for teams.
#[derive(Subcommand, Debug)]
pub enum TeamCommand {
    /// List teams.
    #[command(flatten)]
    Read(team::ReadCommand),
    /// Join a team or create one, if the course lets students sign up.
    Join {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The team set, as `team list` shows it.
        team_set: String,
        /// The team's name.
        team: String,
    },
    /// Leave your team.
    ///
    /// You can't leave a team that has saved a draft or submitted.
    Leave {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// The team set, as `team list` shows it.
        team_set: String,
    },
}

/// Subcommands for quizzes.
#[derive(Subcommand, Debug)]
pub enum QuizCommand {
    /// List and show quizzes.
    #[command(flatten)]
    Read(quiz::ReadCommand),
    /// Start an attempt, or continue the current one.
    Start {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The access code, if the quiz has one; `-` for standard input.
        #[arg(long)]
        code: Option<String>,
        /// Don't ask for confirmation if the attempt is late or is a retake.
        #[arg(long)]
        yes: bool,
    },
    /// Show an attempt, with your answers and your score.
    Attempt {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The attempt; by default the latest.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Answer a question.
    ///
    /// You can change the answer until you finish the attempt.
    Answer {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// The question's number.
        number: u32,
        /// Option numbers, such as 2 or 1,3, or the answer itself. For an ordering question, list all options in order.
        /// Give no answer to remove your saved one.
        #[arg(allow_negative_numbers = true)]
        answer: Vec<String>,
        /// A file with a written answer; `-` for standard input.
        #[arg(long, conflicts_with = "answer")]
        file: Option<PathBuf>,
        /// The answer revision that your change is based on; by default the latest.
        #[arg(long)]
        base: Option<u64>,
    },
    /// Submit the attempt.
    Finish {
        /// The quiz, such as `cs101/quiz1`.
        quiz: AssignmentRef,
        /// Don't ask for confirmation.
        #[arg(long)]
        yes: bool,
    },
}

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
        style: Option<lectern_cli::quizzes::practice::StyleArg>,
    },
}

/// Subcommands for practice.
#[derive(Subcommand, Debug)]
pub enum PracticeCommand {
    /// Show the best question for you to practise now.
    ///
    /// If you have not answered the previous question, that question is shown again.
    Next {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Only questions on this topic.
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

/// Subcommands for drafts.
#[derive(Subcommand, Debug)]
pub enum DraftCommand {
    /// Save a draft.
    ///
    /// If another device has saved a draft in the meantime, both versions are kept.
    Save {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The file with the text; `-` for standard input.
        file: PathBuf,
        /// The revision that you edited; by default the latest.
        #[arg(long)]
        base: Option<u64>,
    },
    /// Print a draft.
    Show {
        /// The assignment, such as `cs101/hw3`.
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
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
}

/// The arguments of `start`.
#[derive(Args, Debug)]
pub struct StartArgs {
    /// The assignment, such as `cs101/hw3`.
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
    /// The assignment, such as `cs101/hw3`. Optional in a folder that `start` created.
    pub assignment: Option<AssignmentRef>,
    /// Files, or one directory (without its ignored files). A zip file is unpacked if the assignment only accepts a
    /// directory. `-` reads text, a PDF, or a tar or zip archive from standard input. Over ssh, standard input is
    /// always used.
    pub paths: Vec<PathBuf>,
    /// Submit standard input as one file with this name.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["text", "draft"])]
    pub name: Option<String>,
    /// Options that select which files of a directory are submitted.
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
    /// Also save the signed receipt in this file. A copy is always kept in the state directory, under `receipts`.
    #[arg(long, value_name = "FILE")]
    pub receipt: Option<PathBuf>,
    /// Don't ask for confirmation if submitting late costs points or late days.
    #[arg(long)]
    pub yes: bool,
}

/// Subcommands for submissions.
#[derive(Subcommand, Debug)]
pub enum SubmissionCommand {
    /// List your unfinished uploads, and your attempts with their digests.
    List {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Show one attempt.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Save the files of an attempt.
    #[command(name = "download", alias = "fetch")]
    Fetch {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// The folder to save into.
        #[command(flatten)]
        into: SaveDirArg,
    },
    /// Print the text of a submitted file, page by page.
    Read {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// The file's name. Needed only if there are several files.
        #[arg(long)]
        file: Option<String>,
        /// The pages to print.
        #[command(flatten)]
        pages: PagesArg,
    },
    /// Choose which attempt counts.
    ///
    /// If you don't choose, your latest on-time attempt counts. If all were late, your latest attempt counts. After the
    /// assignment closes or your grade is posted, only the staff can choose.
    Choose {
        /// The assignment, such as `cs101/hw3`.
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

/// Subcommands for automatic tests.
#[derive(Subcommand, Debug)]
pub enum CheckCommand {
    /// Show the result of an attempt: errors first, then each test with the expected and the actual output.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the latest.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
    },
    /// Explain why a test failed, and point at the lines to look at. Without --tutor, nothing is sent anywhere.
    Why(WhyArgs),
    /// Run the public tests without submitting: on this machine if it can, and otherwise on the server.
    Run(RunArgs),
}

/// The arguments of `test run`.
#[derive(Args, Debug)]
pub struct RunArgs {
    /// The assignment, such as `cs101/hw3`. Optional in a folder that `start` created.
    pub assignment: Option<AssignmentRef>,
    /// Files, one directory, or `-` for a zip or tar on standard input; by default the current directory.
    pub paths: Vec<PathBuf>,
    /// Test standard input as one file with this name.
    #[arg(long, value_name = "FILE", conflicts_with = "paths")]
    pub name: Option<String>,
    /// Options that select which files of a directory are tested.
    #[command(flatten)]
    pub folder: FolderArgs,
    /// Run the tests on the server (true) or only on this machine (false). The server allows a number of runs a day.
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "true", value_name = "BOOL")]
    pub remote: Option<bool>,
    /// Allow the tests' setup.sh to run on this machine. It runs once, in a sandbox with network access.
    #[arg(long)]
    pub allow_setup: bool,
    /// Exit with 1 if a test fails. Without this option, the exit code only says whether the tests ran.
    #[arg(long)]
    pub exit_code: bool,
}

/// The arguments of `test why`.
#[derive(Args, Debug)]
pub struct WhyArgs {
    /// The assignment, such as `cs101/hw3`.
    pub assignment: AssignmentRef,
    /// The test's name, or a part of it; by default the first failed test.
    pub test: Option<String>,
    /// The attempt; by default the latest, or your last `test run` if that is newer.
    #[arg(long, default_value_t = 0)]
    pub attempt: u32,
    /// Also ask the tutor. This sends the test's result and your code to its language model, and saves them in a
    /// private thread that the staff can read.
    #[arg(long)]
    pub tutor: bool,
    /// Your own question for the tutor.
    #[arg(long, requires = "tutor", value_name = "TEXT")]
    pub question: Option<String>,
}

/// Subcommands for the outbox.
#[derive(Subcommand, Debug)]
pub enum OutboxCommand {
    /// List the work that is queued on this machine.
    List,
    /// Submit queued work now, with your account.
    ///
    /// Work that is sent twice is submitted only once.
    Send {
        /// The id that `outbox list` shows; by default all your queued work.
        id: Option<String>,
    },
    /// Delete queued work without submitting it.
    #[command(name = "delete", alias = "discard")]
    Discard {
        /// The id that `outbox list` shows.
        id: String,
    },
}

/// Subcommands for receipts.
#[derive(Subcommand, Debug)]
pub enum ReceiptCommand {
    /// List the receipts on this machine.
    List,
    /// Show a receipt or the signing keys.
    #[command(flatten)]
    Shared(receipt::ReceiptCommand),
    /// Get a receipt from the server, and save it.
    #[command(name = "download", alias = "save")]
    Save {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The attempt; by default the one that counts.
        #[arg(long, default_value_t = 0)]
        attempt: u32,
        /// Also save the receipt in this file.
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

/// Subcommands for grades.
#[derive(Subcommand, Debug)]
pub enum GradeCommand {
    /// List your posted grades in a course.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Explain your course grade, and what the next grade needs.
    Explain {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
    /// Calculate what your grade would be with other scores.
    ///
    /// Nothing is saved, and nobody else sees the result.
    WhatIf {
        /// The course, such as `cs101`.
        course: CourseArg,
        /// Scores to try, such as hw3=9.5, or hw3=none for no score.
        #[arg(required = true)]
        scores: Vec<WhatIfScoreArg>,
    },
    /// Show the grade and feedback of one assignment.
    Show {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// Save the files that came with a grade.
    #[command(name = "download", alias = "fetch")]
    Fetch {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The folder to save into.
        #[command(flatten)]
        into: SaveDirArg,
    },
}

/// A hypothetical score for an assignment, written as `hw3=9.5`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WhatIfScoreArg {
    /// The assignment's short name.
    pub assignment: String,
    /// The score to try, or `None` to treat the assignment as having no score.
    pub score: Option<i64>,
}

impl FromStr for WhatIfScoreArg {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let Some((assignment, score)) = text.split_once('=').filter(|(assignment, _)| !assignment.is_empty()) else {
            return Err(format!("`{text}` is not an assignment and a score; write it as hw3=9.5"));
        };
        let score = if score == "none" { None } else { Some(format::parse_points(score)?) };
        Ok(Self { assignment: assignment.into(), score })
    }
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

/// The `extend` subcommands.
#[derive(Subcommand, Debug)]
pub enum ExtendCommand {
    /// Ask for more time. Some courses grant short extensions at once; otherwise your instructor decides.
    Request {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// How much more time you need, such as 12h or 2d.
        #[arg(long, value_parser = lectern_grading::late_text::parse_length)]
        by: u32,
        /// Why you need it. Only your instructors can read this.
        #[arg(long, default_value = "")]
        reason: String,
    },
    /// Withdraw a request that isn't decided yet.
    Withdraw {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
    },
    /// List your requests and their answers.
    List {
        /// The course, such as `cs101`, or an assignment, such as `cs101/hw3`.
        scope: ScopeArg,
    },
}

/// Subcommands for regrade requests.
#[derive(Subcommand, Debug)]
pub enum RegradeCommand {
    /// Ask for a regrade.
    Request {
        /// The assignment, such as `cs101/hw3`.
        assignment: AssignmentRef,
        /// The rubric criterion to regrade; by default the whole grade.
        #[arg(long, default_value = "")]
        criterion: String,
        /// The reason for the request.
        #[command(flatten)]
        body: threads::BodyArgs,
    },
    /// List your regrade requests.
    ///
    /// Use `thread show` to read a request, `thread reply` to add a message, and `thread resolve` to withdraw the
    /// request.
    List {
        /// The course, such as `cs101`.
        course: CourseArg,
    },
}

/// Subcommands for late-work requests.
#[derive(Subcommand, Debug)]
pub enum ExtensionCommand {
    /// List your late-work requests.
    List {
        /// A course or a single assignment.
        scope: ScopeArg,
    },
}

/// The arguments of `mirror`.
#[derive(Args, Debug)]
pub struct MirrorArgs {
    /// The folder to save into. Each course gets a subfolder.
    pub dir: PathBuf,
    /// Only these courses.
    pub courses: Vec<CourseArg>,
    /// The option to replace files that you changed.
    #[command(flatten)]
    pub force: ForceArg,
}

/// The arguments of `own-data`.
#[derive(Args, Debug)]
pub struct OwnDataArgs {
    /// The folder to save into.
    pub dir: PathBuf,
    /// The option to replace files that you changed.
    #[command(flatten)]
    pub force: ForceArg,
}
