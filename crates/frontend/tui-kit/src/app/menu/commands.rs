//! The program's subcommands, which the menu names for tasks that have no screen.

use clap::Command;

use crate::catalogue;
use crate::program::Program;

/// A command that the user can run in a shell.
#[derive(Clone, Debug)]
pub(in crate::app) struct ShellCommand {
    /// The subcommand, such as `course pull`.
    pub(super) name: String,
    pub(super) about: String,
    /// The command line, with placeholders for its required arguments.
    pub(in crate::app) line: String,
}

/// Returns the subcommands that no entry of the catalogue stands for.
pub(super) fn all<P: Program>() -> Vec<ShellCommand> {
    let mut commands = Vec::new();
    // Guests have no shell on this machine.
    if lectern_session::guest::is_on() {
        return commands;
    }

    if let Some(program) = P::command_line() {
        collect::<P>(&program, "", &mut commands);
    }
    let covered: Vec<String> = catalogue::entries::<P>().map(catalogue::Entry::command_name).collect();
    commands.retain(|command| !covered.contains(&command.name));

    commands.extend(P::RELATED_COMMANDS.iter().map(|(about, line)| ShellCommand {
        name: (*line).into(),
        about: (*about).into(),
        line: (*line).into(),
    }));
    commands
}

fn collect<P: Program>(parent: &Command, path: &str, commands: &mut Vec<ShellCommand>) {
    for command in parent.get_subcommands().filter(|command| !command.is_hide_set()) {
        let name = format!("{path} {}", command.get_name()).trim_start().to_owned();
        if command.has_subcommands() {
            collect::<P>(command, &name, commands);
            continue;
        }

        let about = command.get_about().map(ToString::to_string).unwrap_or_default();
        let required = command.get_arguments().filter(|argument| argument.is_required_set()).map(placeholder);
        let words: Vec<String> = [P::NAME.to_owned(), name.clone()].into_iter().chain(required).collect();
        commands.push(ShellCommand { name, about, line: words.join(" ") });
    }
}

/// Returns how an argument is written, such as `--reason TEXT`.
fn placeholder(argument: &clap::Arg) -> String {
    let declared = argument.get_value_names().and_then(<[_]>::first).map(ToString::to_string);
    let value = declared.unwrap_or_else(|| argument.get_id().as_str().to_uppercase());
    match argument.get_long() {
        Some(long) if argument.get_action().takes_values() => format!("--{long} {value}"),
        Some(long) => format!("--{long}"),
        None => value,
    }
}
