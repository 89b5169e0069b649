//! Checks a program's catalogue, and that the menu finds all its actions.

use std::collections::BTreeSet;

use lectern_proto::v1;

use super::{Harness, resolve};
use crate::action::Scope;
use crate::app::App;
use crate::catalogue;
use crate::program::Program;
use crate::selection::Selection;

/// Asserts that the menu finds every action of the program by its label, from the screen that `program` shows.
///
/// `out_of_reach` names the screens that the menu can't open, such as dialogs and the first screen. Every other
/// screen with actions of its own needs an entry that [shows](catalogue::Entry::shows) it.
#[track_caller]
pub fn check_menu<P: Program>(program: &Harness<P>, out_of_reach: &[&str]) {
    assert_eq!(program.app().actions_not_found(), [""; 0]);
    assert_eq!(App::<P>::screens_out_of_reach(), out_of_reach);
}

/// Asserts that the entries have different titles, that their keys exist and run only them, and that their commands
/// parse.
#[track_caller]
pub fn check_catalogue<P: Program>() {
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
