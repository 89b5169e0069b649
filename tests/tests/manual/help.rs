//! Turns the `--help` of a program and all its subcommands into Markdown.

use std::cmp::Reverse;
use std::collections::{BTreeMap, HashMap};
use std::fmt::Write as _;
use std::process::Command;

use lectern_tests::RunResult;
use lectern_tests::program::bin;

/// clap indents the name of an option by at most this much, and its description by more.
const NAME_INDENT: usize = 6;

/// An argument that this many commands share is explained once, after the program's own options.
const COMMON_USES: usize = 8;

/// A subcommand, argument or option.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    name: String,
    meaning: String,
}

/// The subcommands under one heading, such as "Weekly commands".
struct Group {
    heading: String,
    commands: Vec<Entry>,
}

impl Group {
    /// Returns the name of the group's page, such as `weekly.md`.
    fn file_name(&self) -> String {
        let subject = self.heading.trim_end_matches(" commands");
        format!("{}.md", subject.to_lowercase().replace(' ', "-"))
    }
}

/// The parts of one help text.
#[derive(Default)]
pub(super) struct Help {
    about: String,
    usage: String,
    groups: Vec<Group>,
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
            let mut entries = Vec::new();
            while let Some(line) = lines.next_if(|line| line.is_empty() || line.starts_with(' ')) {
                add_line(&mut entries, line);
            }

            if heading.to_lowercase().ends_with("commands:") {
                entries.retain(|command| command.name != "help");
                help.groups.push(Group { heading: heading.trim_end_matches(':').to_owned(), commands: entries });
            } else {
                help.options.extend(entries);
            }
        }
        help.notes = lines.collect::<Vec<_>>().join("\n");
        help.options.retain(|option| !matches!(option.name.as_str(), "-h, --help" | "-V, --version"));
        help
    }

    fn commands(&self) -> impl Iterator<Item = &Entry> {
        self.groups.iter().flat_map(|group| &group.commands)
    }
}

fn output_of(program: &str, arguments: &[&str]) -> String {
    let mut command = Command::new(bin(program));
    command.args(arguments).env_clear().env("COLUMNS", "100");
    RunResult::of(&mut command).ok().stdout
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

/// Lists top-level commands, with links to their sections in `page`. An empty `page` is the current one.
fn command_table<'a>(page: &str, commands: impl IntoIterator<Item = &'a Entry>) -> String {
    let row = |command: &Entry| [format!("[`{0}`]({page}#{0})", command.name), command.meaning.clone()];
    table(["command", "purpose"], commands.into_iter().map(row))
}

/// Links to the subcommands of `path`. Their descriptions follow directly, so names are enough.
fn subcommand_line(path: &[&str], help: &Help) -> String {
    let link = |command: &Entry| {
        // A subcommand's own help doesn't name its aliases.
        let aliases = command.meaning.find(" [alias").map_or("", |start| &command.meaning[start..]);
        format!("[`{0}`](#{1}-{0}){aliases}", command.name, path.join("-"))
    };
    let links: Vec<_> = help.commands().map(link).collect();
    if links.is_empty() {
        return String::new();
    }
    format!("\nCommands: {}\n", links.join(", "))
}

/// Returns a command's description and its usage.
fn introduction(help: &Help) -> String {
    let block = |paragraph: &str| {
        let is_laid_out = paragraph.lines().any(|line| line.starts_with(' '));
        if is_laid_out { code_block(paragraph) } else { format!("\n{}\n", escape(paragraph)) }
    };
    help.about.split("\n\n").map(block).collect::<String>() + &code_block(&help.usage)
}

fn argument_table<'a>(arguments: impl IntoIterator<Item = &'a Entry>) -> String {
    let row = |entry: &Entry| [format!("`{}`", entry.name), entry.meaning.replace(" [default: \"\"]", "")];
    table(["argument", "meaning"], arguments.into_iter().map(row))
}

/// Names a command's common options. Its usage line already shows the positional arguments.
fn common_options_line(main_page: &str, arguments: &[&Entry]) -> String {
    let options = arguments.iter().filter(|entry| entry.name.starts_with('-'));
    let names: Vec<_> = options.map(|entry| format!("`{}`", entry.name)).collect();
    if names.is_empty() {
        return String::new();
    }
    format!("\n[Common options]({main_page}#common-arguments): {}\n", names.join(", "))
}

/// The reference of a program's commands: either one page, or an index and a page for each group.
pub(super) struct Reference<'a> {
    program: String,
    /// The `--help` of each command line.
    help_texts: HashMap<String, String>,
    root: Help,
    common: Vec<Entry>,
    /// Notes that the page of settings already has. They become links to it.
    settings: &'a [String],
}

impl<'a> Reference<'a> {
    pub(super) fn of(program: String, settings: &'a [String]) -> Self {
        let root = Help::of(&program, &[]);
        let all_texts = output_of(&program, &["man", "--help-texts"]);
        let texts = all_texts.split('\x0c').filter_map(|text| text.split_once('\n'));
        let help_texts: HashMap<_, _> = texts.map(|(line, text)| (line.to_owned(), text.to_owned())).collect();
        let common = common_arguments(help_texts.values().map(String::as_str), &root);
        Self { program, help_texts, root, common, settings }
    }

    /// Returns the program's options, followed by all of its commands.
    pub(super) fn single_page(&self) -> String {
        let mut text = introduction(&self.root);
        text += &command_table("", self.root.commands());
        text += &self.global_options();
        for command in self.root.commands() {
            text += &self.section("", &[command.name.as_str()]);
        }
        text
    }

    /// Returns the program's options, and links to its commands in the group pages, which are in `folder`.
    pub(super) fn index(&self, folder: &str) -> String {
        let mut text = introduction(&self.root);
        for group in &self.root.groups {
            let page = format!("{folder}/{}", group.file_name());
            let _ = writeln!(text, "\n## {}", group.heading);
            text += &command_table(&page, &group.commands);
        }
        text += "\n## Global options\n";
        text += &self.global_options();
        text
    }

    /// Returns each group's page by its file name. `index` is the link from these pages to the index.
    pub(super) fn group_pages(&self, index: &str) -> BTreeMap<String, String> {
        self.root.groups.iter().map(|group| (group.file_name(), self.group_page(index, group))).collect()
    }

    fn group_page(&self, index: &str, group: &Group) -> String {
        let mut text = format!("# {}\n\n", group.heading);
        let _ = writeln!(text, "This page is generated from the `--help` of [`{}`]({index}).", self.program);
        text += &command_table("", &group.commands);
        for command in &group.commands {
            text += &self.section(index, &[command.name.as_str()]);
        }
        text
    }

    fn global_options(&self) -> String {
        let mut text = argument_table(&self.root.options);
        text += &self.notes(&self.root);
        if !self.common.is_empty() {
            text += "\n## Common arguments\n\nThese meanings apply unless a command gives its own.\n";
            text += &argument_table(&self.common);
        }
        text
    }

    /// Describes the command `path` and its subcommands. `main_page` has the common arguments, and is empty if that is
    /// the current page.
    fn section(&self, main_page: &str, path: &[&str]) -> String {
        let name = path.join(" ");
        let help = Help::parse(&self.help_texts[&format!("{} {name}", self.program)]);
        let options = help.options.iter().filter(|option| !self.root.options.contains(option));
        let (common, own): (Vec<&Entry>, Vec<&Entry>) = options.partition(|option| self.common.contains(option));

        let mut text = format!("\n#{} {name}\n", "#".repeat(path.len()));
        text += &introduction(&help);
        text += &subcommand_line(path, &help);
        text += &argument_table(own);
        text += &common_options_line(main_page, &common);
        text += &self.notes(&help);

        for command in help.commands() {
            text += &self.section(main_page, &[path, &[command.name.as_str()]].concat());
        }
        text
    }

    fn notes(&self, help: &Help) -> String {
        if self.settings.contains(&help.notes) {
            "\n[Settings](../settings.md) lists the keys of the configuration file.\n".to_owned()
        } else if help.notes.is_empty() {
            String::new()
        } else {
            code_block(&help.notes)
        }
    }
}
