//! Runs the subcommands. Their arguments are defined in `crate::cli`.

mod account;
mod activity;
mod announcement;
pub mod assignment;
pub mod attendance;
mod audit;
pub mod bulk;
pub mod checker;
mod checker_approval;
mod checker_trial;
pub mod codes;
mod comment;
mod convert;
mod course;
pub mod criteria;
mod curve;
pub mod dates;
pub mod duplicate;
mod editor;
mod extension;
pub mod fill;
pub mod final_grades;
pub mod formulas;
pub mod grade;
pub mod grade_file;
pub mod gradebook;
mod grader;
pub mod group;
pub mod item;
pub mod join_code;
pub mod late;
mod latecomers;
pub mod link;
mod mastery;
mod material;
mod outage;
pub mod overrides;
pub mod policy;
pub mod proctoring;
pub mod quiz;
mod receipt;
pub mod registrar;
pub mod registrar_file;
mod regrade;
mod retention;
mod roster;
pub mod rubric;
mod rule_change;
mod section;
pub mod similar;
pub mod staff_submission;
pub mod student;
pub mod submission;
pub mod table_file;
mod team;
mod team_work;
mod term;
mod thread;
pub mod time_zone;
pub mod whole_course;

pub use account::format_rights;
pub use extension::accepted_message;
pub use grader::reassigned_message;
pub use material::{slug_of, title_of};
pub use outage::default_extension_seconds;
pub use quiz::{format_share, format_two_decimals};
pub use roster::section_of;
pub use rubric::describe_rubric_change;

use lectern_cli::{Result, Session, calendar, home, notification, search, shared, watch};

use lectern_tui_kit::guide;

use crate::actions::SCOPES;
use crate::cli::{Cli, Command};

/// Runs one subcommand.
pub async fn run(command: Command, session: Session) -> Result<()> {
    match command {
        Command::Shared(command) => shared::run(command, &session).await,
        Command::Guide(command) => guide::run::<Cli>(&command, SCOPES),
        Command::Next => submission::next(&session).await,
        Command::Status => home::status(&session).await,
        Command::Calendar(command) => calendar::run(command, &session).await,
        Command::Notification(command) => notification::run(command, &session).await,
        Command::Mail(command) => lectern_cli::mail::run(command, &session).await,
        Command::Search(args) => search::run(args, &session).await,
        Command::Account(command) => account::run(command, &session).await,
        Command::Gate(command) => lectern_cli::ssh::gate(command, &session).await,
        Command::Course(command) => Box::pin(course::run(command, &session)).await,
        Command::Roster(command) => roster::run(command, &session).await,
        Command::Section(command) => section::run(command, &session).await,
        Command::JoinCode(command) => join_code::run(command, &session).await,
        Command::Team(command) => team::run(command, &session).await,
        Command::Term(command) => term::run(command, &session).await,
        Command::Module(command) => material::module(command, &session).await,
        Command::Material(command) => material::run(command, &session).await,
        Command::Assignment(command) => assignment::run(command, &session).await,
        Command::Checker(command) => checker::run(command, &session).await,
        Command::Item(command) => item::run(command, &session).await,
        Command::Mastery(command) => mastery::run(command, &session).await,
        Command::Quiz(command) => quiz::run(command, &session).await,
        Command::Attendance(command) => attendance::run(command, &session).await,
        Command::Submission(command) => submission::run(command, &session).await,
        Command::Similar(command) => similar::run(command, &session).await,
        Command::Receipt(command) => receipt::run(command, &session).await,
        Command::Grade(command) => grade::run(command, &session).await,
        Command::Rubric(command) => rubric::run(command, &session).await,
        Command::Grader(command) => grader::run(command, &session).await,
        Command::Comment(command) => comment::run(command, &session).await,
        Command::Feedback(command) => bulk::feedback(command, &session).await,
        Command::Gradebook(command) => gradebook::run(command, &session).await,
        Command::Group(command) => group::run(command, &session).await,
        Command::Policy(command) => policy::run(command, &session).await,
        Command::Column(command) => formulas::column(command, &session).await,
        Command::Result(command) => formulas::result(command, &session).await,
        Command::Admission(command) => formulas::admission(command, &session).await,
        Command::Late(command) => Box::pin(late::run(command, &session)).await,
        Command::Allowance(command) => Box::pin(late::allowance(command, &session)).await,
        Command::Override(command) => overrides::run(command, &session).await,
        Command::Outage(command) => outage::run(command, &session).await,
        Command::Extension(command) => extension::run(command, &session).await,
        Command::Regrade(command) => regrade::run(command, &session).await,
        Command::Thread(command) => thread::run(command, &session).await,
        Command::Announcement(command) => announcement::run(command, &session).await,
        Command::Audit(command) => audit::run(command, &session).await,
        Command::Watch(args) => watch::run(&args, &session).await,
    }
}
