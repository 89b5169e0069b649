//! Turns the `--help` of a program and all its subcommands into Markdown.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::fmt::Write as _;
use std::process::Command;

use lectern_tests::RunResult;
use lectern_tests::program::bin;

/// clap indents the name of an option by at most this much, and its description by more.
const NAME_INDENT: usize = 6;

/// An argument that this many commands share is explained once, at the top of the page.
const COMMON_USES: usize = 8;

/// A subcommand, argument or option.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    name: String,
    meaning: String,
}

/// The parts of one help text.
#[derive(Default)]
pub(super) struct Help {
    about: String,
    usage: String,
    commands: Vec<Entry>,
    options: Vec<Entry>,
    /// The free text after the options.
    pub(super) notes: String,
}

impl Help {
    pub(super) fn of(program: &str, path: &[&str]) -> Self {
        let text = output_of(program, &[path, &["--help"]].concat());
        if text.contains(" help --all`") {
            return Self::parse(&output_of(program, &["help", "--all"]));
        }
        Self::parse(&text)
    }

    fn parse(text: &str) -> Self {
        let (about, rest) = text.split_once("Usage: ").expect("help has a usage line");
        let (usage, rest) = rest.split_once("\n\n").expect("help has options");
        let usage = usage.lines().map(str::trim).collect::<Vec<_>>().join("\n");
        let mut help = Self { about: about.trim().to_owned(), usage, ..Self::default() };
        let is_heading = |line: &str| {
            ["commands:", "arguments:", "options:"].iter().any(|ending| line.to_lowercase().ends_with(ending))
        };
        let mut lines = rest.lines().map(str::trim_end).peekable();
        while let Some(heading) = lines.next_if(|line| is_heading(line)) {
            let entries =
                if heading.to_lowercase().ends_with("commands:") { &mut help.commands } else { &mut help.options };
            while let Some(line) = lines.next_if(|line| line.is_empty() || line.starts_with(' ')) {
                add_line(entries, line);
            }
        }
        help.notes = lines.collect::<Vec<_>>().join("\n");
        help.commands.retain(|command| command.name != "help");
        help.options.retain(|option| !matches!(option.name.as_str(), "-h, --help" | "-V, --version"));
        help
    }
}

fn output_of(program: &str, arguments: &[&str]) -> String {
    let mut command = Command::new(bin(program));
    command.args(arguments).env_clear().env("COLUMNS", "100");
    let output = command.output().expect("the program starts");
    RunResult::new(format!("{program} {}", arguments.join(" ")), output).ok().stdout
}

fn add_line(entries: &mut Vec<Entry>, line: &str) {
    let text = line.trim_start();
    if !text.is_empty() && line.len() - text.len() <= NAME_INDENT {
        let (name, meaning) = text.split_once("  ").unwrap_or((text, ""));
        entries.push(Entry { name: name.to_owned(), meaning: escape(meaning) });
    } else if let Some(entry) = entries.last_mut().filter(|_| !text.is_empty()) {
        if !entry.meaning.is_empty() {
            entry.meaning += if text.starts_with("- ") || text == "Possible values:" { "<br>" } else { " " };
        }
        // A code span can continue from the previous line.
        let in_code = entry.meaning.matches('`').count() % 2 == 1;
        entry.meaning += &escape_from(text, in_code);
    }
}

/// Puts text on one line, and escapes what Markdown would interpret outside code spans.
pub(super) fn escape(text: &str) -> String {
    escape_from(text, false)
}

fn escape_from(text: &str, mut in_code: bool) -> String {
    let mut escaped = String::new();
    for letter in text.split_whitespace().collect::<Vec<_>>().join(" ").chars() {
        in_code ^= letter == '`';
        if !in_code && matches!(letter, '<' | '*' | '$' | '\\') {
            escaped.push('\\');
        }
        escaped.push(letter);
    }
    escaped
}

/// Returns a Markdown table, or nothing if there are no rows.
pub(super) fn table<const N: usize>(header: [&str; N], rows: impl Iterator<Item = [String; N]>) -> String {
    let rows: Vec<String> = rows.map(|row| row.map(|cell| cell.replace('|', "\\|")).join(" | ")).collect();
    if rows.is_empty() {
        return String::new();
    }
    format!("\n| {} |\n|{}\n| {} |\n", header.join(" | "), "---|".repeat(N), rows.join(" |\n| "))
}

pub(super) fn code_block(text: &str) -> String {
    format!("\n```text\n{text}\n```\n")
}

/// Returns the reference of all commands of `program`. Links to the page of settings instead of repeating `settings`.
pub(super) fn commands(program: &str, settings: &[String]) -> String {
    let root = Help::of(program, &[]);
    let all_texts = output_of(program, &["man", "--help-texts"]);
    let help_texts: HashMap<_, _> = all_texts.split('\x0c').filter_map(|text| text.split_once('\n')).collect();
    let common = common_arguments(help_texts.values().copied(), &root);

    let mut page = Page { program, help_texts, root: &root, common: &common, settings, text: String::new() };
    page.add(&[], &root);
    page.text
}

/// Returns the arguments that many commands describe in the same words, without the global options.
fn common_arguments<'a>(help_texts: impl Iterator<Item = &'a str>, root: &Help) -> Vec<Entry> {
    let mut uses = BTreeMap::<Entry, usize>::new();
    for option in help_texts.flat_map(|text| Help::parse(text).options) {
        *uses.entry(option).or_default() += 1;
    }
    uses.retain(|option, count| *count >= COMMON_USES && !root.options.contains(option));

    // A name can have only one common meaning, so the most frequent one wins.
    let mut common: Vec<_> = uses.into_iter().collect();
    common.sort_by_key(|(option, count)| (option.name.clone(), Reverse(*count)));
    common.dedup_by_key(|(option, _)| option.name.clone());
    common.into_iter().map(|(option, _)| option).collect()
}

/// Links to the subcommands of `path`. Below the top level, their descriptions follow directly, so names are enough.
fn command_index(path: &[&str], commands: &[Entry]) -> String {
    let link = |command: &Entry| {
        let anchor = [path, &[command.name.as_str()]].concat().join("-");
        format!("[`{}`](#{anchor})", command.name)
    };
    if commands.is_empty() {
        return String::new();
    }
    if path.is_empty() {
        return table(["command", "purpose"], commands.iter().map(|command| [link(command), command.meaning.clone()]));
    }

    // A subcommand's own help doesn't name its aliases.
    let with_aliases = |command: &Entry| match command.meaning.find(" [alias") {
        Some(start) => link(command) + &command.meaning[start..],
        None => link(command),
    };
    format!("\nCommands: {}\n", commands.iter().map(with_aliases).collect::<Vec<_>>().join(", "))
}

fn argument_table<'a>(arguments: impl IntoIterator<Item = &'a Entry>) -> String {
    let row = |entry: &Entry| [format!("`{}`", entry.name), entry.meaning.replace(" [default: \"\"]", "")];
    table(["argument", "meaning"], arguments.into_iter().map(row))
}

/// Names a command's common options. Its usage line already shows the positional arguments.
fn common_options_line(arguments: &[&Entry]) -> String {
    let options = arguments.iter().filter(|entry| entry.name.starts_with('-'));
    let names: Vec<_> = options.map(|entry| format!("`{}`", entry.name)).collect();
    if names.is_empty() {
        return String::new();
    }
    format!("\n[Common options](#common-arguments): {}\n", names.join(", "))
}

struct Page<'a> {
    program: &'a str,
    /// The `--help` of each command line.
    help_texts: HashMap<&'a str, &'a str>,
    root: &'a Help,
    common: &'a [Entry],
    settings: &'a [String],
    text: String,
}

impl Page<'_> {
    fn add(&mut self, path: &[&str], help: &Help) {
        for paragraph in help.about.split("\n\n") {
            let is_laid_out = paragraph.lines().any(|line| line.starts_with(' '));
            let block = if is_laid_out { code_block(paragraph) } else { format!("\n{}\n", escape(paragraph)) };
            self.text += &block;
        }
        self.text += &code_block(&help.usage);
        self.text += &command_index(path, &help.commands);
        // Global options are listed once, at the top.
        let options = help.options.iter().filter(|option| path.is_empty() || !self.root.options.contains(option));
        let (common, own): (Vec<&Entry>, Vec<&Entry>) = options.partition(|option| self.common.contains(option));
        self.text += &argument_table(own);
        self.text += &common_options_line(&common);
        if self.settings.contains(&help.notes) {
            self.text += "\n[Settings](../settings.md) lists the keys of the configuration file.\n";
        } else if !help.notes.is_empty() {
            self.text += &code_block(&help.notes);
        }
        if path.is_empty() && !self.common.is_empty() {
            self.text += "\n## Common arguments\n\nThese meanings apply unless a command gives its own.\n";
            self.text += &argument_table(self.common);
        }
        for command in &help.commands {
            let path = [path, &[command.name.as_str()]].concat();
            let _ = writeln!(self.text, "\n#{} {}", "#".repeat(path.len()), path.join(" "));
            let line = format!("{} {}", self.program, path.join(" "));
            self.add(&path, &Help::parse(self.help_texts[line.as_str()]));
        }
    }
}
