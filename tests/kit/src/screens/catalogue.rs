//! Checks a program's catalogue, and that the menu finds all its actions.

use std::collections::BTreeSet;

use lectern_proto::v1;
use lectern_tui_kit::action::Scope;
use lectern_tui_kit::app::App;
use lectern_tui_kit::catalogue;
use lectern_tui_kit::program::Program;
use lectern_tui_kit::selection::Selection;

use super::{Harness, resolve};

/// Asserts that the menu finds every action from the screen that `program` shows, and that no destructive one leads a
/// partial match.
///
/// `out_of_reach` names the screens that the menu can't open, such as dialogs and the first screen. Every other
/// screen with actions of its own needs an entry that [shows](catalogue::Entry::shows) it.
#[track_caller]
pub fn check_menu<P: Program>(program: &Harness<P>, out_of_reach: &[&str]) {
    assert_eq!(program.app().actions_not_found(), [""; 0]);
    assert_eq!(program.app().destructive_guesses(), [""; 0]);
    assert_eq!(App::<P>::screens_out_of_reach(), out_of_reach);
}

/// Asserts that the entries have different titles, that their keys exist and run only them, and that their commands
/// parse. Each distant key must exist on its screen.
#[track_caller]
pub fn check_catalogue<P: Program>() {
    for key in P::DISTANT_KEYS {
        let is_bound = key.scope.actions().any(|action| action == key.action);
        assert!(is_bound, "`{}` is no action of `{}`", key.action.name, key.scope.name);
    }

    let mut program = P::command_line().expect("the program has subcommands");
    let ada = v1::PersonRef { user_id: "1".into(), username: "ada".into(), name: "Ada".into() };
    let selection = Selection::of_course("cs101").with_assignment("hw1").with_student(Some(&ada));

    let mut titles = BTreeSet::new();
    for (index, entry) in catalogue::entries::<P>().enumerate() {
        assert!(titles.insert(entry.title), "`{}` is listed twice", entry.title);

        for action in entry.actions() {
            let has_key = |scope: &&Scope| entry.is_run_by(scope, action) && scope.actions().any(|it| it == action);
            let scope = P::SCOPES.iter().find(has_key);
            let runs = scope.and_then(|scope| catalogue::run_by::<P>(scope, action)).map(|(index, _)| index);
            assert_eq!(runs, Some(index), "`{}` doesn't run `{}`", action.name, entry.title);
        }

        if let Some(line) = entry.command_line(&selection) {
            let name = resolve(&mut program, line.trim_start_matches(P::NAME));
            assert_eq!(name, entry.command_name(), "`{line}` uses an alias");
        }
    }
}

/// Asserts that each subcommand belongs to an entry or a signpost, or else is declared shell-only.
///
/// `without_row` names those whose jobs the app does unasked, such as signing in.
#[track_caller]
pub fn check_subcommands<P: Program>(without_row: &[&str]) {
    let subcommands = subcommand_names(&P::command_line().expect("the program has subcommands"));
    let includes = |group: &str, name: &str| name == group || name.starts_with(&format!("{group} "));

    let mut in_app: Vec<String> = catalogue::entries::<P>().map(catalogue::Entry::command_name).collect();
    in_app.retain(|name| !name.is_empty());
    in_app.extend(without_row.iter().map(ToString::to_string));
    in_app.extend(catalogue::entries::<P>().flat_map(|entry| entry.covers).map(ToString::to_string));
    in_app.extend(P::SIGNPOSTS.iter().flat_map(|signpost| signpost.covers).map(ToString::to_string));
    let shell_only: Vec<String> = P::SHELL_ONLY.iter().map(|(name, _)| (*name).to_owned()).collect();

    let mut faults = Vec::new();
    for name in &subcommands {
        match [&in_app, &shell_only].map(|declared| declared.iter().any(|it| includes(it, name))) {
            [true, true] => faults.push(format!("`{name}` is declared shell-only, but the app does its job")),
            [false, false] => faults.push(format!("`{name}` needs an entry, a signpost or a line in SHELL_ONLY")),
            _ => {}
        }
    }
    for declared in in_app.iter().chain(&shell_only) {
        if !subcommands.iter().any(|name| includes(declared, name)) {
            faults.push(format!("`{declared}` is no subcommand"));
        }
    }
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

/// Returns the full names of the visible subcommands that have none of their own.
fn subcommand_names(parent: &clap::Command) -> Vec<String> {
    let mut names = Vec::new();
    for command in parent.get_subcommands().filter(|command| !command.is_hide_set()) {
        let name = command.get_name();
        names.extend((!command.has_subcommands()).then(|| name.to_owned()));
        names.extend(subcommand_names(command).iter().map(|rest| format!("{name} {rest}")));
    }
    names
}

/// Asserts that each phrase in the file at `path` finds its row first, and reports all that don't.
///
/// A line has a phrase, a tab, and the start of the row's title. More columns name other rows that are also right.
#[track_caller]
pub fn check_phrases<P: Program>(program: &Harness<P>, path: &str) {
    let table = std::fs::read_to_string(path).expect("the phrases can be read");
    let lines = table.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let (phrases, expected): (Vec<_>, Vec<_>) = lines.map(|line| line.split_once('\t').expect(line)).unzip();

    let mut misses = Vec::new();
    for (at, mut found) in program.app().search_results(&phrases).into_iter().enumerate() {
        let is_right = |title: &String| expected[at].split('\t').any(|it| !it.is_empty() && title.starts_with(it));
        if !found.first().is_some_and(is_right) {
            found.truncate(3);
            misses.push(format!("{}: expected {:?}, found {found:?}", phrases[at], expected[at]));
        }
    }
    assert!(misses.is_empty(), "{} of {} phrases missed:\n{}", misses.len(), phrases.len(), misses.join("\n"));
}
