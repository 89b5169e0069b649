//! Checks that no sentence in the apps spells out a key. `tui-kit/src/hint` says how to name one.

use std::fs;

use crate::layers::{is_for_tests, product_code};
use crate::layout::{root, sources_in};

const CRATES: [&str; 5] =
    ["tui-instructor/src", "tui-student/src", "tui-monitor/src", "crates/tui-kit/src", "crates/frontend/src/features"];

/// These list keys or keywords, and have no sentences for a screen.
const TABLES: [&str; 4] = ["src/chord.rs", "src/host.rs", "src/code/", "src/guide/"];

/// Phrases whose keys are no actions, so that nothing can rebind or refuse them.
const FIXED_KEYS: &[&str] = &[
    // A text field, a switch or a list of choices handles these itself.
    "Enter saves one and moves down",
    "Paste that line here, and press enter",
    "Press # to type points",
    "Press enter to save it instead",
    "Press enter to type",
    "Press space on",
    "Tab completes it",
    "Type a score and press enter",
    "Type the code, and press enter",
    "Type this question's score and press enter",
    "and # types points",
    "case-sensitive. Press enter to start",
    "enter saves, del clears",
    "press enter when done",
    "press left or right for other kinds",
    "press space to change",
    // So do the menu and the dialogs.
    "Press ctrl-u to clear the search",
    "Press esc to stay, or q to quit now",
    "with the arrow keys, and press enter",
    // The framework looks these up in the keymap.
    "There, press {key} to",
    "and press {other} instead",
    // These are words that find an entry in the menu.
    "enter grades, gradebook",
    // These belong to the shell, or to the reader's own app.
    "press Ctrl-C",
    "Students join with J on their home screen",
    "or press H on your home screen",
];

const NAMED_KEYS: [&str; 11] =
    ["enter", "tab", "space", "del", "backspace", "left", "right", "up", "down", "pageup", "pagedown"];

fn literals(code: &str) -> Vec<String> {
    let code = code.replace("'\"'", "").replace("\\\\", "").replace("\\\"", "'").replace("\\\n", " ");
    code.split('"').skip(1).step_by(2).map(str::to_owned).collect()
}

/// Returns true for a word that can only be a key.
fn is_chord(word: &str) -> bool {
    let is_function_key = word.strip_prefix('f').is_some_and(|number| matches!(number.parse::<u8>(), Ok(1..=12)));
    word == "esc" || is_function_key || ["ctrl-", "ctrl+", "alt-", "shift-"].iter().any(|it| word.starts_with(it))
}

/// Returns true if the word at `at` is a key, going by its neighbours.
fn is_key(words: &[&str], at: usize) -> bool {
    let before = if at == 0 { String::new() } else { words[at - 1].trim_start_matches('(').to_lowercase() };
    let after = words.get(at + 1).copied().unwrap_or_default();
    let bare = words[at].trim_start_matches('(');
    let bare = if bare.len() > 1 { bare.trim_end_matches(['.', ',', ';', ':', ')']) } else { bare };
    let word = bare.to_lowercase();

    let is_character = bare.chars().count() == 1;
    let is_letter = is_character && word != "a" && bare != "I" && bare.chars().all(|it| it.is_ascii_alphabetic());
    let is_named = NAMED_KEYS.contains(&word.as_str());
    // An action is a constant, or is called `action`.
    let is_variable = bare.strip_prefix('{').is_some_and(|name| name.starts_with(char::is_lowercase));
    let is_variable = is_variable && bare != "{action}";
    let starts_clause = at == 0 || before.ends_with(['.', ',', ';', ':']) || before == "and" || before == "or";
    let has_verb = after.trim_end_matches([',', ';', '.']).ends_with('s') && after.starts_with(char::is_lowercase);

    is_chord(&word)
        || (matches!(&*before, "press" | "hit") && (is_character || is_named || is_variable))
        || (matches!(&*before, "with" | "then") && (is_letter || (is_named && words[at].ends_with('.'))))
        || (is_character && after == "key" && before == "the")
        || (is_letter && words[at].starts_with('(') && after.ends_with(')'))
        || (starts_clause && is_letter && matches!(after, "to" | "for"))
        || (starts_clause && has_verb && (is_letter || bare == "#" || matches!(&*word, "enter" | "tab" | "space")))
}

fn spells_out_key(text: &str) -> bool {
    let words: Vec<&str> = text.split_whitespace().collect();
    words.len() > 1 && (0..words.len()).any(|at| is_key(&words, at))
}

/// Returns each string literal of the apps, with its file.
fn all_literals() -> Vec<(String, String)> {
    let mut found = Vec::new();
    for file in CRATES.iter().flat_map(|name| sources_in(&root().join(name))) {
        let relative = file.strip_prefix(root()).expect("the file is in the workspace");
        let name = relative.to_string_lossy().replace('\\', "/");
        if is_for_tests(relative) || TABLES.iter().any(|table| name.contains(table)) {
            continue;
        }

        let code = product_code(&fs::read_to_string(&file).expect("a source can be read"));
        found.extend(literals(&code).into_iter().map(|literal| (name.clone(), literal)));
    }
    found
}

#[test]
fn no_sentence_spells_out_a_key() {
    let literals = all_literals();
    let mut problems = Vec::new();
    for (file, literal) in &literals {
        let rest = FIXED_KEYS.iter().fold(literal.clone(), |rest, phrase| rest.replace(phrase, "…"));
        if spells_out_key(&rest) {
            problems.push(format!("{file}: \"{literal}\" spells out a key; write \"Press {{ACTION}} to …\""));
        }
    }

    let unused = FIXED_KEYS.iter().filter(|phrase| !literals.iter().any(|(_, literal)| literal.contains(**phrase)));
    problems.extend(unused.map(|phrase| format!("remove \"{phrase}\" from FIXED_KEYS")));
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

/// An offer with an unlisted key would never be shown.
#[test]
fn every_distant_key_is_listed() {
    for app in ["tui-instructor", "tui-student"] {
        let source = fs::read_to_string(root().join(app).join("src/app/distant_keys.rs")).unwrap();
        let (declarations, list) = source.split_once("pub const ALL:").unwrap();

        for (name, _) in declarations.lines().filter_map(|line| line.strip_prefix("pub const ")?.split_once(':')) {
            assert!(list.contains(name), "{app}: add {name} to ALL");
        }
    }
}

#[test]
fn finds_each_way_to_spell_out_a_key() {
    for text in [
        "No terms yet. Press a to add one.",
        "Select it and press *.",
        "Press {key} to quit.",
        "NOT saved (ctrl-s tries again)",
        "Write feedback; Esc ends it.",
        "Select another one with c.",
        "Mark several with space.",
        "Press the . key to include it.",
        "3 of 5 submitted (r remind)",
        "Press {ADD} to add one, or i to import.",
        "o opens its page",
        "Enter adds to the quiz",
    ] {
        assert!(spells_out_key(text), "{text}");
    }
    for text in ["Press {ADD} to add one, or {IMPORT} to import.", "Start with a rubric.", "Enter the code."] {
        assert!(!spells_out_key(text), "{text}");
    }
}
