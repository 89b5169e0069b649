//! Checks that a key means the same on every screen, and that the `keys.toml` of an earlier release keeps its meaning.
//!
//! What an action does is read from the first word of its help, so the help and the key can't drift apart.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

use lectern_tui_kit::action::{Action, Scope};
use lectern_tui_kit::chord::Chord;
use lectern_tui_kit::keymap::Keymap;

/// Keys that have one meaning in all programs.
struct Meaning {
    keys: &'static [&'static str],
    /// The verbs that need one of the keys.
    verbs: &'static [&'static str],
    /// Other verbs that may have one of the keys.
    related: &'static [&'static str],
    /// Whether a screen's second action of this kind may have another key. This is false for actions that destroy,
    /// since that key would do something harmless on other screens.
    allows_other_keys: bool,
}

const MEANINGS: [Meaning; 5] = [
    Meaning { keys: &["a"], verbs: &["Add", "Create"], related: &["Ask"], allows_other_keys: true },
    Meaning { keys: &["e"], verbs: &["Edit"], related: &["Write", "Type"], allows_other_keys: true },
    Meaning {
        keys: &["x", "X", "delete"],
        verbs: &["Delete", "Remove", "Revoke", "Discard", "Decline", "Cancel", "Clear", "Archive"],
        related: &["Hide", "Leave", "Suspend"],
        allows_other_keys: false,
    },
    Meaning { keys: &["/"], verbs: &["Filter", "Search"], related: &[], allows_other_keys: true },
    Meaning { keys: &["esc"], verbs: &[], related: &["Go"], allows_other_keys: false },
];

/// Returns a sentence for each action of `scope` that breaks the rules of [`MEANINGS`].
pub(super) fn violations(scope: &Scope) -> Vec<String> {
    let mut found = Vec::new();
    for meaning in &MEANINGS {
        let is_reserved = |key: &&&str| meaning.keys.contains(*key);
        let shows_key = |action: &Action| action.keys.first().as_ref().is_some_and(is_reserved);
        for action in scope.actions() {
            let verb = action.help.split([' ', ',', '.']).next().unwrap_or_default();
            let needs_key = meaning.verbs.contains(&verb);
            if let Some(key) = action.keys.iter().find(is_reserved)
                && !needs_key
                && !meaning.related.contains(&verb)
            {
                found.push(format!("{}: `{key}` must not mean \"{}\"", scope.name, action.help));
            }
            let has_key = if meaning.allows_other_keys {
                scope.actions().any(shows_key)
            } else {
                !action.keys.is_empty() && action.keys.iter().all(|key| is_reserved(&key))
            };
            // Letters are text in a text field.
            if needs_key && !has_key && !action.in_text {
                found.push(format!("{}: \"{}\" needs the key `{}`", scope.name, action.help, meaning.keys[0]));
            }
        }
    }
    found
}

/// Asserts that a `keys.toml` with all keys of the last release still loads, and binds each key to the same action.
/// `released` is the folder of the releases, and `program` a name such as `lectern-student`.
pub fn check_released_keys(program: &str, scopes: &'static [Scope], released: &Path) {
    let table = super::help::released_table(released, "keys.tsv");
    let mut bindings = BTreeMap::new();
    for row in table.lines() {
        let [owner, group, action, keys] = row.split('\t').collect::<Vec<_>>()[..] else { panic!("bad row {row}") };
        if owner == program {
            bindings.insert((group, action), keys.split(' ').collect::<Vec<_>>());
        }
    }
    assert!(!bindings.is_empty(), "{program} has no released keys");
    let mut file = String::new();
    for ((group, action), keys) in &bindings {
        let _ = writeln!(file, "{group}.{action} = {keys:?}");
    }
    let keymap = Keymap::new(scopes, &file).unwrap_or_else(|error| panic!("{error}"));
    for scope in scopes {
        let actions = scope.all_groups().flat_map(|group| group.actions.iter().map(move |it| (group.name, it)));
        for (group, action) in actions {
            for key in bindings.get(&(group, action.name)).into_iter().flatten() {
                let chord: Chord = key.parse().expect("the keymap has parsed it");
                assert_eq!(keymap.action(scope, chord), Some(action), "`{key}` on {}", scope.name);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use lectern_tui_kit::action::Group;

    use super::*;

    const ADD: Action = Action::new("add", &["a"], "add", "Add a row.");
    const ADD_OTHER: Action = Action::new("other", &["n"], "other", "Create a folder.");

    #[test]
    fn second_way_to_add_may_have_another_key() {
        const BOTH: Group = Group { name: "rows", title: "", actions: &[ADD, ADD_OTHER] };
        assert_eq!(violations(&Scope { name: "s", title: "", groups: &[&BOTH] }), [""; 0]);
    }

    #[test]
    fn finds_each_broken_rule() {
        const BROKEN: Group = Group {
            name: "rows",
            title: "",
            actions: &[
                ADD_OTHER,
                Action::new("previous", &["p", "x"], "previous", "Go to the previous row."),
                Action::new("delete", &["X", "d"], "delete", "Delete the row."),
            ],
        };
        assert_eq!(
            violations(&Scope { name: "s", title: "", groups: &[&BROKEN] }),
            [
                "s: \"Create a folder.\" needs the key `a`",
                "s: `x` must not mean \"Go to the previous row.\"",
                "s: \"Delete the row.\" needs the key `x`",
            ]
        );
    }
}
