//! Checks a program's grouped help, its examples and its vocabulary.

use std::collections::BTreeSet;
use std::path::Path;

use clap::Command;
use clap::error::ErrorKind;
use lectern_tui_kit::guide::Help;

/// Verbs that may only be aliases, because the glossary has another word for their act.
const RETIRED_VERBS: [&str; 7] = ["update", "keep", "deny", "fetch", "file", "end", "discard"];

/// Parses a command line without the program's name, and returns the proper name of its command, such as `grade set`.
/// Double quotes join words. Panics if the line is not valid.
pub fn resolve(program: &mut Command, line: &str) -> String {
    let parts = line.split('"').enumerate();
    let words = parts.flat_map(|(at, part)| if at % 2 == 1 { vec![part] } else { part.split_whitespace().collect() });
    let parsed = program.try_get_matches_from_mut(["lectern"].into_iter().chain(words));
    let matches = parsed.unwrap_or_else(|error| panic!("{line}: {error}"));
    let path = std::iter::successors(matches.subcommand(), |(_, below)| below.subcommand());
    path.map(|(name, _)| name).collect::<Vec<_>>().join(" ")
}

/// Asserts that each top-level command has one group, a description and an example, and that all examples parse.
pub fn check_help(mut program: Command, help: &Help) {
    program.clone().debug_assert();
    for command in program.get_subcommands().filter(|it| !it.is_hide_set()) {
        let name = command.get_name();
        assert_eq!(help.commands().filter(|it| *it == name).count(), 1, "`{name}` must be in one group");
        assert!(!help.examples_of(name).is_empty(), "`{name}` needs an example");
        let about = command.get_about().map_or_default(ToString::to_string);
        assert!(about.split(' ').count() >= 3, "`{name}` needs a description");
        for verb in command.get_subcommands().map(Command::get_name) {
            // `end` is retired as a word for `delete`. A proctor does end an exam.
            let is_retired = RETIRED_VERBS.contains(&verb) && (name, verb) != ("quiz", "end");
            assert!(!is_retired, "`{name} {verb}`: see the verbs in docs/reference/programs.md");
        }
    }
    for name in help.commands().chain(help.everyday.iter().copied()).chain(help.aliases.iter().map(|(name, _)| *name)) {
        assert!(program.get_subcommands().any(|it| it.get_name() == name), "there is no command `{name}`");
    }
    for example in help.examples.lines().filter(|line| !line.is_empty()) {
        let path = resolve(&mut program, example);
        assert!(help.examples_of(&path).contains(&example), "`{example}` uses an alias of `{path}`");
        assert!(program.get_name().len() + example.len() + 3 <= 80, "`{example}` would be wrapped");
    }
}

/// Asserts that the program still accepts every subcommand and option of the last release in the folder `released`.
pub fn check_released_commands(program: &Command, released: &Path) {
    let rows = released_table(released, "commands.tsv");
    let prefix = format!("{}\t", program.get_name());
    let mut rows: BTreeSet<&str> = rows.lines().filter_map(|row| row.strip_prefix(&prefix)).collect();
    assert!(!rows.is_empty(), "no released commands were found");

    let mut program = program.clone();
    assert!(!accepts(&mut program, "\t--never-released\t"), "an unknown option goes unnoticed");
    rows.retain(|row| !accepts(&mut program, row));
    assert!(rows.is_empty(), "these are gone: {rows:#?}");
}

/// Reads a table that only the last release in the folder `released` has.
pub(super) fn released_table(released: &Path, name: &str) -> String {
    let mut folders = released.read_dir().expect("the folder exists").flatten();
    let table = folders.find_map(|folder| std::fs::read_to_string(folder.path().join(name)).ok());
    table.unwrap_or_else(|| panic!("no release has {name}"))
}

/// Tries a row of `commands.tsv`, which has a subcommand, an option, and `value` if the option takes one.
fn accepts(program: &mut Command, row: &str) -> bool {
    let [path, option, value] = row.split('\t').collect::<Vec<_>>()[..] else { panic!("bad row {row}") };
    if path.split_whitespace().try_fold(&*program, Command::find_subcommand).is_none() {
        return false;
    }

    // The sample may be invalid for this option. That is another kind of error, which shows that the option exists.
    let sample = if value.is_empty() { "" } else { "1" };
    let line = format!("lectern {path} {option} {sample} --help");
    let error = program.try_get_matches_from_mut(line.split_whitespace()).err().map(|error| error.kind());
    !matches!(error, Some(ErrorKind::UnknownArgument | ErrorKind::InvalidSubcommand))
}
