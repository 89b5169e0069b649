//! Groups a program's `--help`, adds examples, and accepts the words that people guess.
//!
//! clap lists all subcommands under one heading, so the first page uses a template of its own.

use std::ffi::OsString;
use std::fmt::Write as _;

use clap::Command;

/// The width of the list of commands.
const WIDTH: usize = 80;
/// Other words for a verb. They are accepted unless the same noun has a command of that name.
const SYNONYMS: &[(&str, &[&str])] = &[
    ("list", &["ls"]),
    ("show", &["view"]),
    ("create", &["new", "add"]),
    ("upload", &["create"]),
    ("edit", &["update"]),
    ("delete", &["remove"]),
    ("remove", &["delete"]),
    ("download", &["fetch", "save"]),
    ("grant", &["accept"]),
    ("decline", &["deny"]),
    ("sign-in", &["login"]),
    ("sign-out", &["logout"]),
];

/// The parts of a program's help that clap can't derive.
#[derive(Debug)]
pub struct Help {
    /// Headings, each with its top-level commands in order. A command in no group is listed last.
    pub groups: &'static [(&'static str, &'static [&'static str])],
    /// The commands that `--help` lists, leaving the others to `help --all`. If empty, `--help` lists them all.
    pub everyday: &'static [&'static str],
    /// Hidden aliases of top-level commands.
    pub aliases: &'static [(&'static str, &'static [&'static str])],
    /// Command lines without the program's name. Each appears in the help of its noun and of its verb. The lines
    /// before the first empty one also appear on the first page.
    pub examples: &'static str,
}

/// Lets a parser name its [`Help`], as in `#[command(with_help = &HELP)]`.
pub trait WithHelp {
    /// Applies `help` to a program that has all its subcommands.
    #[must_use]
    fn with_help(self, help: &Help) -> Self;
}

impl WithHelp for Command {
    fn with_help(self, help: &Help) -> Self {
        let name = self.get_name().to_owned();
        let program = add_aliases(self, help.aliases).mut_subcommands(|command| {
            let order = help.commands().position(|it| it == command.get_name()).unwrap_or(usize::MAX);
            command.display_order(order)
        });
        let template = help.template(&program, help.everyday);
        help.extend(program, &name, "").help_template(template)
    }
}

impl Help {
    /// Returns the help page with every command, if `arguments` are `help --all`. They exclude the program's name.
    ///
    /// Call this before parsing, because clap's own `help` subcommand accepts no options.
    pub fn full_page(&self, program: fn() -> Command, arguments: &[OsString]) -> Option<String> {
        let [first, second] = arguments else { return None };
        if !matches!((first.to_str()?, second.to_str()?), ("help" | "--help" | "-h", "--all" | "-a")) {
            return None;
        }

        let program = program();
        let template = self.template(&program, &[]);
        Some(program.help_template(template).render_help().to_string())
    }

    /// Returns the subcommands that the help lists.
    pub fn commands(&self) -> impl Iterator<Item = &'static str> {
        self.groups.iter().flat_map(|(_, names)| names.iter().copied())
    }

    /// Returns the examples of the command at `path`, such as `grade set`.
    pub fn examples_of(&self, path: &str) -> Vec<&'static str> {
        let lines = self.examples.lines();
        if path.is_empty() {
            return lines.take_while(|line| !line.is_empty()).collect();
        }
        lines
            .filter(|line| line.strip_prefix(path).is_some_and(|rest| rest.is_empty() || rest.starts_with(' ')))
            .collect()
    }

    /// Adds examples and synonyms to the command at `path`, and to all below it.
    fn extend(&self, mut command: Command, program: &str, path: &str) -> Command {
        let examples = self.examples_of(path);
        if !examples.is_empty() {
            let header = command.get_styles().get_header();
            let mut section = format!("{header}Examples:{header:#}");
            for example in examples {
                let _ = write!(section, "\n  {program} {example}");
            }
            let long = command.get_after_long_help().map(|notes| format!("{notes}\n\n{section}"));
            let short = command.get_after_help().map(|notes| format!("{notes}\n\n{section}"));
            command = command.after_help(short.unwrap_or(section));
            if let Some(long) = long {
                command = command.after_long_help(long);
            }
        }
        add_aliases(command, SYNONYMS).mut_subcommands(|below| {
            let path = format!("{path} {}", below.get_name());
            self.extend(below, program, path.trim_start())
        })
    }

    /// Returns the first page's template. It lists the commands in `only`, or all commands if that is empty.
    fn template(&self, program: &Command, only: &[&str]) -> String {
        let header = program.get_styles().get_header();
        let literal = program.get_styles().get_literal();
        let shown = || program.get_subcommands().filter(|it| !it.is_hide_set()).map(Command::get_name);
        let others: Vec<_> = shown().filter(|name| self.commands().all(|it| it != *name)).collect();
        let column = shown().map(str::len).max().unwrap_or(0);
        let indent = format!("\n{:column$}    ", "");
        let mut page = String::from("{about-with-newline}\n{usage-heading} {usage}\n");
        let mut add_group = |heading: &str, names: &[&str]| {
            let names: Vec<_> = names.iter().filter(|name| only.is_empty() || only.contains(name)).collect();
            if names.is_empty() {
                return;
            }

            let _ = writeln!(page, "\n{header}{heading} commands:{header:#}");
            for name in names {
                let about = program.find_subcommand(name).and_then(Command::get_about).map(ToString::to_string);
                let about = textwrap::wrap(&about.unwrap_or_default(), WIDTH - column - 4).join(&indent);
                let _ = writeln!(page, "  {literal}{name:column$}{literal:#}  {about}");
            }
        };
        for (heading, names) in self.groups {
            add_group(heading, names);
        }
        add_group("Other", &others);

        if !only.is_empty() {
            let name = program.get_name();
            let _ = writeln!(page, "\nRun `{name} help --all` to see all {} commands.", shown().count());
        }
        format!("{page}\n{header}Options:{header:#}\n{{options}}{{after-help}}")
    }
}

/// Gives the subcommands of `parent` those of `aliases` that are still free.
fn add_aliases(parent: Command, aliases: &[(&str, &[&'static str])]) -> Command {
    let known = aliases.iter().filter(|(name, _)| parent.find_subcommand(name).is_some());
    let pairs = known.flat_map(|(name, words)| words.iter().map(move |word| (*name, *word)));
    let free: Vec<_> = pairs.filter(|(_, word)| parent.find_subcommand(word).is_none()).collect();
    if free.is_empty() {
        return parent;
    }
    parent.mut_subcommands(|command| {
        let words: Vec<_> =
            free.iter().filter(|(name, _)| *name == command.get_name()).map(|(_, word)| *word).collect();
        command.aliases(words)
    })
}
