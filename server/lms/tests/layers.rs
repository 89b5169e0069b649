//! The layers of the domain import only from themselves and from those below them.

use std::fs;
use std::path::{Path, PathBuf};

/// From the top down. What lies beside the folders is above them all.
const LAYERS: [&str; 5] = ["requests", "rules", "records", "access", "store"];

/// The place of a module of the crate's root, 0 at the top; none where it is no layer.
fn place(module: &str) -> Option<usize> {
    match LAYERS.iter().position(|layer| *layer == module) {
        Some(at) => Some(at + 1),
        None => ["apply", "clock", "handlers", "jobs", "restore"].contains(&module).then_some(0),
    }
}

fn sources(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).expect("the sources are there") {
        let path = entry.expect("the folder can be read").path();
        if path.is_dir() {
            sources(&path, found);
        } else {
            found.push(path);
        }
    }
}

/// Returns what follows each `crate::` in code that is not for tests: a name, or the names in braces.
fn imported(source: &str) -> Vec<String> {
    let code = source.split("#[cfg(test)]\nmod tests").next().unwrap_or_default();
    let code = code.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n");
    let mut names = Vec::new();
    for rest in code.split("crate::").skip(1) {
        let Some(braces) = rest.strip_prefix('{') else {
            names.push(first_word(rest));
            continue;
        };
        let (mut depth, mut begins) = (1, true);
        for (at, character) in braces.char_indices() {
            match character {
                '{' => depth += 1,
                '}' => depth -= 1,
                ',' if depth == 1 => begins = true,
                _ if begins && character.is_alphabetic() => {
                    names.push(first_word(&braces[at..]));
                    begins = false;
                }
                _ => {}
            }
            if depth == 0 {
                break;
            }
        }
    }
    names
}

fn first_word(text: &str) -> String {
    text.chars().take_while(|character| character.is_alphanumeric() || *character == '_').collect()
}

#[test]
fn imports_only_go_down() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let (mut files, mut wrong) = (Vec::new(), Vec::new());
    sources(&root, &mut files);
    for file in files {
        let name = file.strip_prefix(&root).expect("below the root").display().to_string();
        let is_for_tests = ["test", "fixture"].iter().any(|word| name.contains(word));
        let module = name.split(['/', '.']).next().unwrap_or_default();
        let Some(own) = place(module).filter(|_| !is_for_tests) else { continue };
        for import in imported(&fs::read_to_string(&file).expect("a source can be read")) {
            match place(&import) {
                Some(other) if other >= own => {}
                Some(_) => wrong.push(format!("{name} is in `{module}` and uses `crate::{import}`, which is above it")),
                None => wrong.push(format!("{name} uses `crate::{import}`; name the layer that it is in")),
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn refusals_take_their_words_from_the_catalog() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut files = Vec::new();
    sources(&root, &mut files);
    for file in files.iter().filter(|file| file.extension().is_some_and(|extension| extension == "rs")) {
        let name = file.strip_prefix(&root).expect("below the root").display().to_string();
        let source = fs::read_to_string(file).expect("a source can be read");
        let has_own_words = source.contains("Refusal::new(") && !name.contains("test");
        assert!(!has_own_words, "{name} makes a sentence part of the state: add the refusal to store/words/because/");
    }
}

#[test]
fn the_names_after_crate_are_found() {
    let source =
        "use crate::rules::{audit, counts};\nuse crate::{store::{Table, keys}, access};\nfn f() { crate::jobs::run() }";
    assert_eq!(imported(source), ["rules", "store", "access", "jobs"]);
}
