//! Runs the subcommands. Their arguments are defined in `crate::app::cli`.

use lectern_frontend::features::account;
use lectern_frontend::features::courses::{calendar, home, search, watch};
use lectern_frontend::features::messages::notification;
use lectern_frontend::session::{Result, Session};
use lectern_tui_kit::guide;

use crate::admin::{accounts, audit, receipts, terms};
use crate::app::cli::{Cli, Command};
use crate::app::keys::SCOPES;
use crate::assignments::{assignment, attendance};
use crate::courses::{course, materials};
use crate::deadlines::{extensions, late_rules, late_work, outages};
use crate::grading::{comments, graders, offline, regrades, rubrics, similar, submissions};
use crate::messages::{announcements, help_queue, threads};
use crate::people::roster::args::RosterCommand;
use crate::people::{join_codes, roster, sections, student, teams};
use crate::quizzes::{bank, mastery};
use crate::results::{formulas, gradebook, groups, policy};
use crate::{autograding, moodle};

pub async fn run(command: Command, session: Session) -> Result<()> {
    match command {
        Command::Shared(command) => account::run(command, &session).await,
        Command::Guide(command) => guide::run::<Cli>(&command, SCOPES),
        Command::Next => submissions::command::next(&session).await,
        Command::Status => home::status(&session).await,
        Command::Calendar(command) => calendar::run(command, &session).await,
        Command::Notification(command) => notification::run(command, &session).await,
        Command::Mail(command) => lectern_frontend::features::account::mail::run(command, &session).await,
        Command::Search(args) => search::run(args, &session).await,
        Command::Account(command) => accounts::command::run(command, &session).await,
        Command::Gate(command) => lectern_frontend::features::account::ssh::gate(command, &session).await,
        Command::Course(command) => Box::pin(course::command::run(command, &session)).await,
        Command::Roster(RosterCommand::Show { course, user }) => student::command::show(&course, &user, &session).await,
        Command::Roster(RosterCommand::Excuse { course, users, preview }) => {
            student::command::excuse(&course, &users, preview, &session).await
        }
        Command::Roster(command) => roster::command::run(command, &session).await,
        Command::Section(command) => sections::command::run(command, &session).await,
        Command::JoinCode(command) => join_codes::command::run(command, &session).await,
        Command::Team(command) => teams::command::run(command, &session).await,
        Command::Term(command) => terms::command::run(command, &session).await,
        Command::Module(command) => materials::command::module(command, &session).await,
        Command::Material(command) => materials::command::run(command, &session).await,
        Command::Assignment(command) => Box::pin(assignment::command::run(command, &session)).await,
        Command::Checker(command) => autograding::command::run(command, &session).await,
        Command::Item(command) => bank::command::run(command, &session).await,
        Command::Mastery(command) => mastery::command::run(command, &session).await,
        Command::Quiz(command) => super::cli::quiz::run(command, &session).await,
        Command::Attendance(command) => attendance::command::run(command, &session).await,
        Command::Submission(command) => submissions::command::run(command, &session).await,
        Command::Similar(command) => similar::command::run(command, &session).await,
        Command::Receipt(command) => receipts::command::run(command, &session).await,
        Command::Grade(command) => super::cli::grade::run(command, &session).await,
        Command::Rubric(command) => rubrics::command::run(command, &session).await,
        Command::Grader(command) => graders::command::run(command, &session).await,
        Command::Comment(command) => comments::command::run(command, &session).await,
        Command::Feedback(command) => offline::command::run(command, &session).await,
        Command::Gradebook(command) => gradebook::command::run(command, &session).await,
        Command::Sync(command) => Box::pin(moodle::command::run(command, &session)).await,
        Command::Group(command) => groups::command::run(command, &session).await,
        Command::Policy(command) => policy::command::run(command, &session).await,
        Command::Column(command) => formulas::command::column(command, &session).await,
        Command::Result(command) => formulas::command::result(command, &session).await,
        Command::Admission(command) => formulas::command::admission(command, &session).await,
        Command::Late(command) => Box::pin(late_rules::command::run(command, &session)).await,
        Command::Allowance(command) => Box::pin(late_rules::command::allowance::run(command, &session)).await,
        Command::Extension(command) => extensions::command::run(command, &session).await,
        Command::Outage(command) => outages::command::run(command, &session).await,
        Command::LateWork(command) => late_work::command::run(command, &session).await,
        Command::Regrade(command) => regrades::command::run(command, &session).await,
        Command::Thread(command) => threads::command::run(command, &session).await,
        Command::Queue(command) => Box::pin(help_queue::command::run(command, &session)).await,
        Command::Announcement(command) => announcements::command::run(command, &session).await,
        Command::Audit(command) => audit::command::run(command, &session).await,
        Command::Watch(args) => watch::run(&args, &session).await,
    }
}
