//! `lectern-student`, the program that students use to follow courses, submit work, take quizzes and see grades.
//!
//! With a subcommand, it runs once and exits: `cli` defines the arguments and `commands` implements them. Without a
//! subcommand, it opens a full-screen interface built on `lectern_tui_kit`. There, `screens` draws and handles input,
//! `model` holds shared state, `effects` does all I/O, and `program` connects them to the event loop.
//!
//! Start with `commands::run` for a subcommand, or `program::Student` for the full-screen interface.

mod actions;
mod answers;
mod cli;
mod commands;
mod drafts;
mod echoes;
mod effects;
mod failed_test;
mod guest;
mod labels;
mod last_home;
mod model;
mod places;
mod program;
mod screens;
pub mod simulation;
mod stale_home;
mod tasks;
#[cfg(test)]
mod tests;

use std::process::ExitCode;

use lectern_session::args::GlobalArgs;
use lectern_tui_kit::launch::{InitialState, launch};
use lectern_tui_kit::shared::account;

use effects::Env;
use model::Model;
use screens::home::Home;

/// Runs `lectern-student`.
pub fn main() -> ExitCode {
    lectern_platform::process::run_main(run)
}

fn run() -> ExitCode {
    let cli: cli::Cli = match lectern_session::parse() {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    if lectern_session::guest::is_on()
        && let Err(error) = guest::require_allowed(&cli)
    {
        return lectern_session::output::fail(&error, cli.global.json);
    }
    match cli.command {
        None if cli.global.json => lectern_session::no_subcommand(),
        Some(command) => {
            let saves_profile = matches!(&command, cli::Command::Shared(shared) if shared.saves_profile());
            let global = GlobalArgs { saves_profile, ..cli.global };
            lectern_session::run(command, |_| global.clone(), commands::run)
        }
        None => full_screen(&cli),
    }
}

fn full_screen(cli: &cli::Cli) -> ExitCode {
    launch(&cli.global, cli.tui, |session| {
        let mut model = Model::new(account::State::from_session(&session));
        if lectern_session::guest::is_on() {
            // Hide the node's address. Guests only know the ssh gate's name.
            model.account.server.clear();
        }
        Ok(InitialState { env: Env::new(session), model, first: Home::default() })
    })
}
