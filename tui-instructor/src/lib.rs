//! `lectern-instructor`: the program for staff and administrators. Staff run courses with it, and administrators manage
//! accounts.
//!
//! With a subcommand, it runs once and exits. Without one, it opens a full-screen interface built on `lectern_tui_kit`.
//!
//! Each feature has a folder, such as `people/join_codes`: its operations in `mod.rs`, its subcommands in `args` and
//! `command`, and its screens in `screen`, `form` and `keys`. `app` joins the features, and `ui` has what several of
//! them use. Start with `app::dispatch::run` for a subcommand, or `app::program::Instructor` for the full-screen
//! interface.

mod admin;
mod app;
mod assignments;
mod autograding;
mod courses;
mod deadlines;
mod gate;
mod grading;
mod home;
mod messages;
mod moodle;
mod people;
mod quizzes;
mod requests;
mod results;
mod rule_change;
#[cfg(test)]
mod tests;
mod ui;

use std::process::ExitCode;
use std::sync::Arc;

use app::effects::Env;
use app::model::Model;
pub use app::program::Instructor;
use app::{cli, dispatch};
use clap::{CommandFactory as _, FromArgMatches as _};
use home::screen::HomeScreen;
use lectern_frontend::session::args::GlobalArgs;
use lectern_frontend::session::{Error, Session};
use lectern_tui_kit::headless::{RunningSubcommand, Simulated};
use lectern_tui_kit::launch::{InitialState, launch};
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::shared::account;

/// Runs `lectern-instructor`.
pub fn main() -> ExitCode {
    lectern_base::platform::process::run_main(run)
}

fn run() -> ExitCode {
    let arguments: Vec<_> = std::env::args_os().skip(1).collect();
    if let Some(page) = cli::help::HELP.full_page(cli::Cli::command, &arguments) {
        lectern_frontend::session::output::bytes(page.as_bytes());
        return ExitCode::SUCCESS;
    }

    let cli: cli::Cli = match lectern_frontend::session::parse() {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    match cli.command {
        None if cli.global.json => lectern_frontend::session::no_subcommand(),
        Some(command) => {
            let saves_profile = matches!(&command, cli::Command::Shared(shared) if shared.saves_profile());
            let global = GlobalArgs { saves_profile, ..cli.global };
            lectern_frontend::session::run(
                command,
                move |_| global.clone(),
                |command, session| dispatch::run(command, session.with_reviewer(rule_change::intercept)),
            )
        }
        None => launch(&cli.global, cli.tui, |session| Ok(Instructor::initial_state(session))),
    }
}

impl Simulated for Instructor {
    fn initial_state(session: Session) -> InitialState<Self, impl Screen<Self> + 'static> {
        let model = Model { account: account::State::from_session(&session), ..Model::default() };
        let env = Arc::new(Env::new(session.with_reviewer(rule_change::intercept)));
        InitialState { env, model, first: HomeScreen::default() }
    }

    fn run_subcommand(arguments: &clap::ArgMatches, session: Session) -> RunningSubcommand<'_> {
        Box::pin(async move {
            let command = cli::Command::from_arg_matches(arguments).map_err(|error| Error::usage(error.to_string()))?;
            Box::pin(dispatch::run(command, session)).await
        })
    }
}
