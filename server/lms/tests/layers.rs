//! Tests that each layer of the domain imports only from itself and from lower layers.

use std::fs;
use std::path::{Path, PathBuf};

/// The layers, from top to bottom. The files directly in `src/` are above all of them.
const LAYERS: [&str; 5] = ["requests", "rules", "records", "access", "store"];

/// Returns the depth of a top-level module, where 0 is the top layer. Returns `None` if the module is in no layer.
fn layer_depth(module: &str) -> Option<usize> {
    match LAYERS.iter().position(|layer| *layer == module) {
        Some(at) => Some(at + 1),
        None => ["apply", "clock", "handlers", "jobs", "restore"].contains(&module).then_some(0),
    }
}

fn collect_files(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in fs::read_dir(folder).expect("the sources are there") {
        let path = entry.expect("the folder can be read").path();
        if path.is_dir() {
            collect_files(&path, found);
        } else {
            found.push(path);
        }
    }
}

/// Returns the first path segment of every `crate::` path in non-test code, including those in `crate::{a, b}`.
fn imported_modules(source: &str) -> Vec<String> {
    let code = source.split("#[cfg(test)]\nmod tests").next().unwrap_or_default();
    let code = code.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n");
    let mut names = Vec::new();
    for rest in code.split("crate::").skip(1) {
        let Some(braces) = rest.strip_prefix('{') else {
            names.push(first_word(rest));
            continue;
        };
        let (mut depth, mut at_item_start) = (1, true);
        for (at, character) in braces.char_indices() {
            match character {
                '{' => depth += 1,
                '}' => depth -= 1,
                ',' if depth == 1 => at_item_start = true,
                _ if at_item_start && character.is_alphabetic() => {
                    names.push(first_word(&braces[at..]));
                    at_item_start = false;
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
fn layers_do_not_import_higher_layers() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let (mut files, mut violations) = (Vec::new(), Vec::new());
    collect_files(&root, &mut files);
    for file in files {
        let name = file.strip_prefix(&root).expect("below the root").display().to_string();
        let is_for_tests = ["test", "fixture"].iter().any(|word| name.contains(word));
        let module = name.split(['/', '.']).next().unwrap_or_default();
        let Some(own_depth) = layer_depth(module).filter(|_| !is_for_tests) else { continue };
        for import in imported_modules(&fs::read_to_string(&file).expect("a source can be read")) {
            match layer_depth(&import) {
                Some(other) if other >= own_depth => {}
                Some(_) => {
                    violations.push(format!("{name} is in `{module}` and uses `crate::{import}`, which is above it"));
                }
                None => violations.push(format!("{name} uses `crate::{import}`; name the layer that it is in")),
            }
        }
    }
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

#[test]
fn refusal_messages_are_defined_in_catalog() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut files = Vec::new();
    collect_files(&root, &mut files);
    for file in files.iter().filter(|file| file.extension().is_some_and(|extension| extension == "rs")) {
        let name = file.strip_prefix(&root).expect("below the root").display().to_string();
        let source = fs::read_to_string(file).expect("a source can be read");
        let has_inline_message = source.contains("Refusal::new(") && !name.contains("test");
        assert!(!has_inline_message, "{name} has an inline refusal message: move it to store/phrases/because/");
    }
}

#[test]
fn finds_imported_modules() {
    let source =
        "use crate::rules::{audit, counts};\nuse crate::{store::{Table, keys}, access};\nfn f() { crate::jobs::run() }";
    assert_eq!(imported_modules(source), ["rules", "store", "access", "jobs"]);
}

#[test]
fn only_settle_writes_grades() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let (mut files, mut writers) = (Vec::new(), Vec::new());
    collect_files(&root, &mut files);
    for file in files {
        let name = file.strip_prefix(&root).expect("below the root").display().to_string();
        let source: String = fs::read_to_string(&file).expect("the source is text").split_whitespace().collect();
        let has_call =
            |call: &str| ["tables", "Table"].iter().any(|path| source.contains(&format!("{call}({path}::Grades,")));
        if ["put", "put_raw", "delete", "delete_row", "delete_prefix"].into_iter().any(has_call)
            && !name.contains("test")
            && !name.contains("level9/")
        {
            writers.push(name);
        }
    }
    writers.sort();
    assert_eq!(writers, ["rules/deletion/rows.rs", "rules/settle/write.rs"]);
}

/// `Table::Grades` accepts any bytes as a key, so the compiler can't check the key's parts.
#[test]
fn only_deletion_names_a_table_with_untyped_keys() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut files = Vec::new();
    collect_files(&root, &mut files);
    for file in files {
        let name = file.strip_prefix(&root).expect("below the root").display().to_string();
        if ["test", "fixture"].iter().any(|word| name.contains(word)) || Path::new(&name).starts_with("rules/deletion")
        {
            continue;
        }
        let source = fs::read_to_string(&file).expect("the source is text");
        let code: String = source.split("mod tests {").next().unwrap_or_default().split_whitespace().collect();
        for call in
            ["get", "get_raw", "value", "contains", "scan", "keys", "records", "prefix", "put", "put_raw", "delete"]
        {
            assert!(
                !code.contains(&format!(".{call}(Table::")),
                "{name} calls `{call}` with `Table::`: use `tables::`"
            );
        }
    }
}
