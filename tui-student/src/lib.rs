//! `lectern-student`, the program that students use to follow courses, submit work, take quizzes and see grades.
//!
//! With a subcommand, it runs once and exits. Without one, it opens a full-screen interface built on `lectern_tui_kit`.
//!
//! Each feature has a folder: its operations in `mod.rs`, its subcommands in `args` and `command`, and its screens and
//! their `keys`. `app` joins the features, and `ui` has what several of them use. Start with `app::dispatch::run` for a
//! subcommand, or `app::program::Student` for the full-screen interface.

mod app;
mod assignments;
mod attendance;
mod banner;
mod chat;
mod checks;
mod courses;
mod drafts;
mod exam_questions;
mod exams;
mod extensions;
mod grades;
mod help_queue;
mod home;
mod mirror;
mod own_data;
mod practice;
mod quizzes;
pub mod simulation;
mod ssh_keys;
mod submissions;
mod submit;
mod teams;
#[cfg(test)]
mod tests;
mod ui;
mod workbench;

use std::process::ExitCode;

use app::effects::Env;
use app::model::Model;
pub use app::program::Student;
use clap::FromArgMatches as _;
use home::screen::Home;
use lectern_frontend::features::coursework::sitting::footer::run_with_footer;
use lectern_frontend::session::args::GlobalArgs;
use lectern_frontend::session::{Error, Session};
use lectern_tui_kit::headless::{RunningSubcommand, Simulated};
use lectern_tui_kit::launch::{InitialState, launch};
use lectern_tui_kit::screen::Screen;
use lectern_tui_kit::shared::account;

use crate::app::{cli, dispatch, guest, shorthand};

/// Runs `lectern-student`.
pub fn main() -> ExitCode {
    lectern_base::platform::process::run_main(run)
}

fn run() -> ExitCode {
    let cli: cli::Cli = match lectern_frontend::session::parse_or_complete(shorthand::complete) {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    if lectern_frontend::session::guest::is_on()
        && let Err(error) = guest::require_allowed(&cli)
    {
        return lectern_frontend::session::output::fail(&error, cli.global.json);
    }
    match cli.command {
        None if cli.global.json => lectern_frontend::session::no_subcommand(),
        Some(command) => {
            let saves_profile = matches!(&command, cli::Command::Shared(shared) if shared.saves_profile());
            let global = GlobalArgs { saves_profile, ..cli.global };
            if matches!(command, cli::Command::Guide(_)) {
                // Every new shell may run `completions`, which must stay silent.
                let guide = |command, session| async move { dispatch::run(command, &session).await };
                return lectern_frontend::session::run(command, |_| global.clone(), guide);
            }
            run_with_footer(&global, async |session| dispatch::run(command, session).await)
        }
        None => launch(&cli.global, cli.tui, |session| Ok(Student::initial_state(session))),
    }
}

impl Simulated for Student {
    fn initial_state(session: Session) -> InitialState<Self, impl Screen<Self> + 'static> {
        let mut model = Model::new(account::State::from_session(&session));
        if lectern_frontend::session::guest::is_on() {
            // Hide the node's address. Guests only know the ssh gate's name.
            model.account.server.clear();
        }
        InitialState { env: Env::new(session), model, first: Home::default() }
    }

    fn run_subcommand(arguments: &clap::ArgMatches, session: Session) -> RunningSubcommand<'_> {
        Box::pin(async move {
            let command = cli::Command::from_arg_matches(arguments).map_err(|error| Error::usage(error.to_string()))?;
            dispatch::run(command, &session).await
        })
    }
}
