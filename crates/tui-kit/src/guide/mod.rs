//! Generates a program's key reference, manual page and shell completions. All three are derived from the program's
//! arguments and declared actions, so the generated files can't get out of date.

mod help;
mod keys;
mod manual;

use clap::{CommandFactory, Subcommand};
pub use help::{Help, WithHelp};
pub use keys::keys;
use lectern_base::manual::ManualCommand;
use lectern_frontend::session::{Error, Result, output};

use crate::action::{GLOBAL, Group, Scope};

/// The subcommands that print documentation.
#[derive(Subcommand, Debug)]
pub enum GuideCommand {
    /// Print the keys of the full-screen interface.
    Keys,
    /// Print the manual page or shell completions.
    #[command(flatten)]
    Manual(ManualCommand),
}

/// Runs a documentation subcommand. `C` is the program's argument parser, and `scopes` lists its screens.
pub fn run<C: CommandFactory>(command: &GuideCommand, scopes: &[Scope]) -> Result<()> {
    let program = C::command();
    let text = match command {
        GuideCommand::Keys => keys(program.get_name(), scopes).into_bytes(),
        GuideCommand::Manual(command) => {
            command.run(program, &manual::keys(scopes)).map_err(|error| Error::io("the manual", error))?
        }
    };
    output::bytes(&text);
    Ok(())
}

/// Renders the program's manual page in roff, including the keys of the screens in `scopes`.
pub fn page(program: clap::Command, scopes: &[Scope]) -> Vec<u8> {
    lectern_base::manual::page(program, &manual::keys(scopes))
}

/// A section of the key reference: an action group and the screens that use it.
struct Chapter {
    group: &'static Group,
    screens: Vec<&'static str>,
}

impl Chapter {
    /// Returns one chapter per group: the global group first, then groups that several screens share, then the rest.
    fn all(scopes: &[Scope]) -> Vec<Self> {
        let mut chapters: Vec<Self> = Vec::new();
        for scope in scopes {
            for &group in scope.groups {
                match chapters.iter_mut().find(|it| it.group.name == group.name && it.group.actions == group.actions) {
                    Some(chapter) => chapter.screens.push(scope.title),
                    None => chapters.push(Self { group, screens: vec![scope.title] }),
                }
            }
        }
        chapters.sort_by_key(|chapter| chapter.screens.len() == 1);
        chapters.insert(0, Self { group: &GLOBAL, screens: Vec::new() });
        chapters
    }

    /// Returns a sentence that lists the screens on which the chapter's keys work.
    fn describe_screens(&self) -> String {
        if self.screens.is_empty() { "On every screen.".into() } else { format!("On: {}.", self.screens.join(", ")) }
    }
}
