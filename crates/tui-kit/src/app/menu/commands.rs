//! The program's subcommands, which the menu names for tasks that have no screen.

use clap::Command;

use crate::program::Program;

/// The options that change how the app looks, each with what it does and the phrases that find it.
const OPTIONS: [(&str, &str, &str); 4] = [
    ("--theme light", "Use the light theme", "light mode, white terminal background, change colours, settings"),
    ("--theme dark", "Use the dark theme", "dark mode, black terminal background, change colours, app settings"),
    ("--theme high-contrast", "Use the high-contrast theme", "appearance, unreadable, change colours, app settings"),
    ("--plain", "Draw for a screen reader", "plain text mode, accessibility, app settings"),
];

/// A command that the user can run in a shell.
#[derive(Clone, Debug)]
pub(in crate::app) struct ShellCommand {
    /// The subcommand, such as `course pull`.
    pub(super) name: String,
    pub(super) about: String,
    pub(super) words: &'static str,
    /// The command line, with placeholders for its required arguments.
    pub(in crate::app) line: String,
}

/// Returns the commands whose jobs the app can't do.
pub(super) fn all<P: Program>() -> Vec<ShellCommand> {
    let mut commands = Vec::new();
    // Guests have no shell on this machine.
    if lectern_frontend::session::guest::is_on() {
        return commands;
    }

    if let Some(program) = P::command_line() {
        commands.extend(P::SHELL_ONLY.iter().filter_map(|(name, words)| describe::<P>(&program, name, words)));
    }
    commands.extend(OPTIONS.map(|(option, about, words)| ShellCommand {
        name: option.into(),
        about: about.into(),
        words,
        line: format!("{} {option}", P::NAME),
    }));
    commands.extend(P::RELATED_COMMANDS.iter().map(|command| ShellCommand {
        name: command.line.into(),
        about: command.about.into(),
        words: command.words,
        line: command.line.into(),
    }));
    commands
}

fn describe<P: Program>(program: &Command, name: &str, words: &'static str) -> Option<ShellCommand> {
    let command = name.split(' ').try_fold(program, |parent, word| parent.find_subcommand(word))?;
    let about = command.get_about().map_or_default(ToString::to_string);

    let mut line = vec![P::NAME.to_owned(), name.to_owned()];
    line.extend(command.get_arguments().filter(|argument| argument.is_required_set()).map(placeholder));
    line.extend(command.is_subcommand_required_set().then(|| "--help".to_owned()));
    Some(ShellCommand { name: name.into(), about, words, line: line.join(" ") })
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
