//! Maps keys to actions. The user's `keys.toml` overrides the default keys. A key that the user has bound
//! is taken away from the action that has it by default, so a new default never invalidates the file. Other conflicts
//! are rejected with an error that names both actions.
//!
//! ```toml
//! [list]
//! down = ["j", "down", "ctrl-n"]
//! ```

use std::collections::{BTreeMap, HashMap};

use lectern_base::platform::System;

use crate::action::{Action, EDITING, SUSPEND, Scope, UNDO};
use crate::chord::Chord;
use crate::host::{self, Host};

/// An error in the key bindings.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeymapError {
    /// `keys.toml` is malformed or contains an invalid key.
    #[error("{message}")]
    Syntax {
        /// The location and cause of the error.
        message: String,
    },
    /// `keys.toml` names an action that no screen declares.
    #[error("`{name}` is not an action; `lectern-… keys` lists them")]
    Unknown {
        /// The name as the user wrote it, such as `list.dwon`.
        name: String,
    },
    /// Two actions on the same screen are bound to the same key.
    #[error("on the screen `{screen}` the key `{key}` would do two things: {first} and {second}; change one of them")]
    Conflict {
        /// The screen's name.
        screen: &'static str,
        /// The key that is bound twice.
        key: String,
        /// The first action, as `group.action`.
        first: String,
        /// The second action, as `group.action`.
        second: String,
    },
}

/// The user's keys, by group name and action name. Actions that are not listed keep their default keys.
type Overrides = BTreeMap<String, BTreeMap<String, Vec<String>>>;

/// The effective key bindings of all screens.
#[derive(Debug)]
pub struct Keymap {
    /// Maps a screen name and a key to the bound action.
    bound: HashMap<(&'static str, Chord), &'static Action>,
    /// Maps a screen name and an action name to the action's keys. The first key is the one to display.
    keys: HashMap<(&'static str, &'static str), Vec<Chord>>,
    /// The keys for undo and redo, which work in the text fields of every screen.
    editing: HashMap<Chord, &'static Action>,
}

impl Keymap {
    /// Builds the keymap from the screens' default keys and `overrides`, which is the text of `keys.toml` (empty if
    /// there is no such file).
    pub fn new(scopes: &'static [Scope], overrides: &str) -> Result<Self, KeymapError> {
        let mut overrides: Overrides = toml::from_str(overrides)
            .map_err(|error| KeymapError::Syntax { message: error.to_string().trim_end().to_owned() })?;
        rename_replaced(scopes, &mut overrides);
        check_names(scopes, &overrides)?;
        let mut keymap = Self { bound: HashMap::new(), keys: HashMap::new(), editing: HashMap::new() };
        for action in EDITING.actions {
            keymap.editing.extend(chords(EDITING.name, action, &overrides)?.into_iter().map(|chord| (chord, action)));
        }
        for scope in scopes {
            keymap.bind(scope, &overrides)?;
            keymap.bind_second_keys(scope, &overrides);
        }
        Ok(keymap)
    }

    fn bind(&mut self, scope: &'static Scope, overrides: &Overrides) -> Result<(), KeymapError> {
        let mut owners: HashMap<Chord, String> = HashMap::new();
        let mut chosen = Vec::new();
        for group in scope.all_groups() {
            for action in group.actions.iter().filter(|action| is_overridden(group.name, action, overrides)) {
                chosen.extend(chords(group.name, action, overrides)?);
            }
        }
        for group in scope.all_groups() {
            for action in group.actions {
                let mut chords = chords(group.name, action, overrides)?;
                if !is_overridden(group.name, action, overrides) {
                    chords.retain(|chord| !chosen.contains(chord));
                }
                let owner = format!("{}.{}", group.name, action.name);
                for chord in &chords {
                    if let Some(first) = owners.insert(*chord, owner.clone()) {
                        let key = chord.to_string();
                        return Err(KeymapError::Conflict { screen: scope.name, key, first, second: owner });
                    }
                    self.bound.insert((scope.name, *chord), action);
                }
                self.keys.insert((scope.name, action.name), chords);
            }
        }
        Ok(())
    }

    /// Adds a second key to each default key that a host takes, unless the screen uses it for something else.
    fn bind_second_keys(&mut self, scope: &'static Scope, overrides: &Overrides) {
        for group in scope.all_groups() {
            for action in group.actions.iter().filter(|action| !is_overridden(group.name, action, overrides)) {
                let Some(chord) = action.keys.iter().copied().find_map(host::second_key) else { continue };
                // Two screens may share a name, so the key may be this action's already.
                if *self.bound.entry((scope.name, chord)).or_insert(action) == action {
                    self.keys.entry((scope.name, action.name)).or_default().push(chord);
                }
            }
        }
    }

    /// Displays keys that the host passes on, in place of those that it takes.
    pub fn avoid_keys_of(&mut self, host: Host) {
        for chords in self.keys.values_mut() {
            chords.sort_by_key(|chord| host.takes(&chord.to_string()));
        }
    }

    /// Returns the action that a key is bound to on the given screen.
    pub fn action(&self, scope: &Scope, chord: Chord) -> Option<&'static Action> {
        self.bound.get(&(scope.name, chord)).copied()
    }

    /// Returns undo or redo, if a key is bound to one of them in text fields.
    pub(crate) fn editing_action(&self, chord: Chord) -> Option<&'static Action> {
        if chord.edits_text() { None } else { self.editing.get(&chord).copied() }
    }

    /// Returns an action's keys on the given screen. The first key is the one to display.
    pub fn keys(&self, scope: &Scope, action: &Action) -> &[Chord] {
        self.keys.get(&(scope.name, action.name)).map_or(&[], Vec::as_slice)
    }

    /// Returns the key to display for an action, or an empty string if the user has unbound all its keys.
    pub fn display_key(&self, scope: &Scope, action: &Action) -> String {
        self.keys(scope, action).first().map_or_default(ToString::to_string)
    }

    /// Returns the key to display for an action while a text field has focus. Keys that edit text are skipped. Returns
    /// an empty string if none of the action's keys works in a text field.
    pub fn display_key_in_text(&self, scope: &Scope, action: &Action) -> String {
        let mut keys = self.keys(scope, action).iter().filter(|_| action.in_text);
        keys.find(|chord| !chord.edits_text()).map_or_default(ToString::to_string)
    }
}

fn is_overridden(group: &str, action: &Action, overrides: &Overrides) -> bool {
    overrides.get(group).is_some_and(|actions| actions.contains_key(action.name))
}

/// Moves the keys of actions that no longer exist to the actions that replace them.
fn rename_replaced(scopes: &'static [Scope], overrides: &mut Overrides) {
    for group in scopes.iter().flat_map(Scope::all_groups) {
        for action in group.actions {
            for (old_group, old_name) in action.replaces {
                let Some(keys) = overrides.get_mut(*old_group).and_then(|it| it.remove(*old_name)) else { continue };
                overrides.entry(group.name.into()).or_default().entry(action.name.into()).or_insert(keys);
            }
        }
    }
}

fn check_names(scopes: &'static [Scope], overrides: &Overrides) -> Result<(), KeymapError> {
    for (group_name, actions) in overrides {
        for action_name in actions.keys() {
            let known = scopes
                .iter()
                .flat_map(Scope::all_groups)
                .any(|group| group.name == group_name && group.actions.iter().any(|action| action.name == action_name));
            if !known {
                return Err(KeymapError::Unknown { name: format!("{group_name}.{action_name}") });
            }
        }
    }
    Ok(())
}

/// Returns an action's default keys on `system`. The first one is displayed.
fn default_keys(system: System, action: &Action) -> Vec<&'static str> {
    let mut keys = action.keys.to_vec();
    match (system, *action) {
        // List Alt bindings last, because the Option key on macOS types special characters by default.
        (System::MacOs, _) => keys.sort_by_key(|key| key.contains("alt-")),
        // Windows can't suspend a program, and its users expect ctrl-z to undo.
        (System::Windows, SUSPEND) => keys.clear(),
        (System::Windows, UNDO) => keys.insert(0, "ctrl-z"),
        _ => {}
    }
    keys
}

fn chords(group: &str, action: &Action, overrides: &Overrides) -> Result<Vec<Chord>, KeymapError> {
    let changed = overrides.get(group).and_then(|actions| actions.get(action.name));
    let parse = |key: &str| {
        key.parse().map_err(|why| KeymapError::Syntax { message: format!("{group}.{}: {why}", action.name) })
    };
    match changed {
        Some(keys) => keys.iter().map(|key| parse(key)).collect(),
        None => default_keys(System::CURRENT, action).into_iter().map(parse).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::action::{DOWN, FORM, Group, LIST, QUIT, SEND};

    const SCOPES: &[Scope] = &[
        Scope { name: "home", title: "Home", groups: &[&LIST] },
        Scope { name: "form", title: "A form", groups: &[&FORM] },
    ];

    fn chord(text: &str) -> Chord {
        text.parse().unwrap()
    }

    #[test]
    fn key_of_a_replaced_action_goes_to_its_successor() {
        const GRANT: Action = Action::new("grant", &["y"], "grant", "Grant it.").replacing(&[("old", "accept")]);
        const MERGED: &[Scope] =
            &[Scope { name: "s", title: "", groups: &[&Group { name: "new", title: "", actions: &[GRANT] }] }];
        let key = |file| Keymap::new(MERGED, file).unwrap().display_key(&MERGED[0], &GRANT);

        assert_eq!(key("old.accept = ['o']"), "o");
        assert_eq!(key("old.accept = ['o']\nnew.grant = ['n']"), "n");
    }

    #[test]
    fn keys_are_bound_only_on_screens_that_declare_them() {
        let keymap = Keymap::new(SCOPES, "").unwrap();
        assert_eq!(keymap.action(&SCOPES[0], chord("j")), Some(&DOWN));
        assert_eq!(keymap.action(&SCOPES[1], chord("j")), None);
        assert_eq!(keymap.action(&SCOPES[1], chord("ctrl-s")), Some(&SEND));
        assert_eq!(keymap.action(&SCOPES[1], chord("q")), Some(&QUIT));
        assert_eq!(keymap.display_key(&SCOPES[0], &DOWN), "j");
    }

    #[test]
    fn default_keys_are_replaced_by_overrides() {
        let keymap = Keymap::new(SCOPES, "[list]\ndown = ['ctrl-n']").unwrap();
        assert_eq!(keymap.action(&SCOPES[0], chord("j")), None);
        assert_eq!(keymap.action(&SCOPES[0], chord("ctrl-n")), Some(&DOWN));
    }

    #[test]
    fn second_key_always_works_and_is_displayed_in_zellij() {
        let mut keymap = Keymap::new(SCOPES, "").unwrap();
        assert_eq!(keymap.action(&SCOPES[1], chord("alt-s")), Some(&SEND));
        assert_eq!(keymap.display_key(&SCOPES[1], &SEND), "ctrl-s");

        keymap.avoid_keys_of(Host::Zellij);
        assert_eq!(keymap.display_key_in_text(&SCOPES[1], &SEND), "alt-s");
    }

    #[test]
    fn user_key_wins_over_second_key() {
        let keymap = Keymap::new(SCOPES, "[global]\nquit = ['alt-s']").unwrap();
        assert_eq!(keymap.action(&SCOPES[1], chord("alt-s")), Some(&QUIT));
    }

    #[test]
    fn user_key_wins_over_default() {
        let keymap = Keymap::new(SCOPES, "[list]\ndown = ['q']").unwrap();
        assert_eq!(keymap.action(&SCOPES[0], chord("q")), Some(&DOWN));
        assert_eq!(keymap.display_key(&SCOPES[0], &QUIT), "ctrl-c");
        assert_eq!(keymap.action(&SCOPES[1], chord("q")), Some(&QUIT));
    }

    #[test]
    fn invalid_binding_is_named_in_the_error() {
        let conflict = Keymap::new(SCOPES, "[list]\ndown = ['x']\n[global]\nquit = ['x']").unwrap_err().to_string();
        assert!(conflict.contains("home") && conflict.contains("list.down") && conflict.contains("global.quit"));
        let unknown = Keymap::new(SCOPES, "[list]\ndwon = ['q']").unwrap_err().to_string();
        assert!(unknown.contains("list.dwon"));
        let no_key = Keymap::new(SCOPES, "[list]\ndown = ['retrun']").unwrap_err().to_string();
        assert!(no_key.contains("retrun") && no_key.contains("list.down"));
        assert!(Keymap::new(SCOPES, "list = 3").is_err());
    }

    #[test]
    fn default_keys_suit_the_system() {
        assert_eq!(System::ALL.map(|system| default_keys(system, &UNDO)[0]), ["alt-u", "f2", "ctrl-z"]);
        assert!(default_keys(System::Windows, &SUSPEND).is_empty());
    }

    #[test]
    fn rejects_conflicting_default_keys() {
        const TWICE: Group = Group { name: "twice", title: "", actions: &[Action::new("a", &["q"], "a", "A.")] };
        const CLASH: &[Scope] = &[Scope { name: "clash", title: "", groups: &[&TWICE] }];
        assert!(matches!(Keymap::new(CLASH, ""), Err(KeymapError::Conflict { screen: "clash", .. })));
    }
}
