//! `lectern-instructor`: the program for staff and administrators. Staff run courses with it, and administrators manage
//! accounts.
//!
//! With a subcommand, the program runs once and exits. `cli` defines the subcommands and `commands` implements them.
//! Without a subcommand, the program opens a full-screen interface. `screens` handles input and drawing, `model` holds
//! the screens' shared state, and `effects` performs calls and file I/O. Start reading at `program`, which connects
//! these parts to `lectern_tui_kit`.

mod admin;
mod app;
mod assignments;
mod autograding;
mod courses;
mod deadlines;
mod grading;
mod home;
mod legacy;
mod messages;
mod people;
mod quizzes;
mod results;
mod rule_change;
#[cfg(test)]
mod tests;
mod ui;

use std::process::ExitCode;
use std::sync::Arc;

use lectern_session::args::GlobalArgs;
use lectern_tui_kit::launch::{InitialState, launch};
use lectern_tui_kit::shared::account;

use app::effects::Env;
use app::model::Model;
use app::{cli, dispatch};
use home::HomeScreen;

/// Runs `lectern-instructor`.
pub fn main() -> ExitCode {
    lectern_platform::process::run_main(run)
}

fn run() -> ExitCode {
    let cli: cli::Cli = match lectern_session::parse() {
        Ok(cli) => cli,
        Err(code) => return code,
    };
    match cli.command {
        None if cli.global.json => lectern_session::no_subcommand(),
        Some(command) => {
            let saves_profile = matches!(&command, cli::Command::Shared(shared) if shared.saves_profile());
            let global = GlobalArgs { saves_profile, ..cli.global };
            lectern_session::run(command, move |_| global.clone(), dispatch::run)
        }
        None => launch(&cli.global, cli.tui, |session| {
            let model = Model { account: account::State::from_session(&session), ..Model::default() };
            Ok(InitialState { env: Arc::new(Env::new(session)), model, first: HomeScreen::default() })
        }),
    }
}
