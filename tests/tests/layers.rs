//! Checks that imports only go down in the crates that have layers. ARCHITECTURE.md shows their maps.

use std::fs;
use std::path::{Path, PathBuf};

use crate::layout::{root, sources_in};

/// A crate's top-level modules, from the top layer down. The modules of one layer may import each other.
type Layers = &'static [&'static [&'static str]];

const DOMAIN: Layers = &[
    &["migrations"],
    &["apply", "clock", "handlers", "jobs", "restore"],
    &["requests"],
    &["rules"],
    &["records"],
    &["access"],
    &["store"],
];

const RUNNER: Layers = &[
    &["bin"],
    &["cli"],
    &["serve"],
    &["authoring"],
    &["preparation"],
    &["check"],
    &["contracts"],
    &["outcome"],
    &["environment"],
    &["sandbox"],
];

const TUTOR: Layers = &[&["cli"], &["service"], &["rules"], &["answer"], &["passages"], &["task"], &["model"]];

const FRONTEND: Layers = &[&["git", "lti"], &["features"], &["bundle"], &["files"], &["session"], &["text"]];

/// Returns the depth of a top-level module, where 0 is the top layer.
fn depth(layers: Layers, module: &str) -> Option<usize> {
    layers.iter().position(|layer| layer.contains(&module))
}

pub fn is_for_tests(file: &Path) -> bool {
    file.iter().filter_map(|name| Path::new(name).file_stem()?.to_str()).any(is_test_module)
}

fn is_test_module(name: &str) -> bool {
    name == "tests" || name == "testing" || name.starts_with("fixture")
}

/// Returns a source without its comments and its inline tests.
pub fn product_code(source: &str) -> String {
    let code = source.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
    code.lines().filter(|line| !line.trim_start().starts_with("//")).collect::<Vec<_>>().join("\n")
}

/// Returns the relative path from a file's module to its crate's root, such as `super::super::`.
fn path_to_root(file: &Path) -> String {
    "super::".repeat(file.iter().count() - usize::from(file.ends_with("mod.rs")))
}

/// Returns the first segment of every path that starts at the crate's root, including those in `crate::{a, b}`.
fn imported_modules(file: &Path, code: &str) -> Vec<String> {
    // Inside an inline module, where lines are indented, `super` means something else.
    let code = format!("\n{code}").replace(&format!("\nuse {}", path_to_root(file)), "\nuse crate::");

    let mut names = Vec::new();
    for rest in code.split("crate::").skip(1) {
        match rest.strip_prefix('{') {
            Some(list) => names.extend(first_words_of_list(list)),
            None => names.push(first_word(rest)),
        }
    }
    names
}

/// Returns the first word of each item, up to the brace that closes the list.
fn first_words_of_list(list: &str) -> Vec<String> {
    let mut words = Vec::new();
    let mut open_braces = 1;
    let mut at_item_start = true;

    for (at, character) in list.char_indices() {
        match character {
            '{' => open_braces += 1,
            '}' if open_braces == 1 => break,
            '}' => open_braces -= 1,
            ',' if open_braces == 1 => at_item_start = true,
            _ if at_item_start && character.is_alphabetic() => {
                words.push(first_word(&list[at..]));
                at_item_start = false;
            }
            _ => {}
        }
    }
    words
}

fn first_word(text: &str) -> String {
    text.chars().take_while(|character| character.is_alphanumeric() || *character == '_').collect()
}

/// Describes how one file breaks the layers. Its path is relative to `src`.
fn violations(layers: Layers, file: &Path, code: &str) -> Vec<String> {
    let name = file.display().to_string();
    let module = name.split(['/', '.']).next().unwrap_or_default();
    let Some(own_depth) = depth(layers, module) else {
        let is_crate_root = ["lib.rs", "main.rs"].contains(&name.as_str());
        return if is_crate_root { Vec::new() } else { vec![format!("{name} is in no layer")] };
    };

    let mut found = Vec::new();
    for import in imported_modules(file, code) {
        match depth(layers, &import) {
            Some(other) if other >= own_depth => {}
            Some(_) => found.push(format!("{name} uses `crate::{import}`, which is above it")),
            None => found.push(format!("{name} uses `crate::{import}`; name the layer that it is in")),
        }
    }
    found
}

/// Returns the product's files in a folder, each with its path in that folder and its code.
fn product_files(folder: &str) -> Vec<(PathBuf, String)> {
    let folder = root().join(folder);
    let mut files = Vec::new();
    for path in sources_in(&folder) {
        let file = path.strip_prefix(&folder).expect("the file is in the folder");
        if !is_for_tests(file) {
            files.push((file.to_owned(), product_code(&fs::read_to_string(&path).expect("a source file"))));
        }
    }
    files
}

#[test]
fn imports_only_go_down() {
    let crates =
        [("server/lms/src", DOMAIN), ("runner/src", RUNNER), ("tutor/src", TUTOR), ("crates/frontend/src", FRONTEND)];
    for (folder, layers) in crates {
        let mut found = Vec::new();
        for (file, code) in product_files(folder) {
            found.extend(violations(layers, &file, &code));
        }

        assert!(found.is_empty(), "in {folder}:\n{}", found.join("\n"));
    }
}

/// Its layer keeps the sandbox from the runner's own code for tests. These crates define tests and their results.
#[test]
fn sandbox_knows_nothing_about_tests() {
    for (file, code) in product_files("runner/src/sandbox") {
        for name in ["lectern_frontend::bundle", "lectern_diagnosis", "lectern_proto", "v1::"] {
            assert!(!code.contains(name), "{} uses {name}", file.display());
        }
    }
}

/// An upload there needs the gate's `Pass`, so a new route to students can't skip the gate.
#[test]
fn instructor_app_uploads_only_through_the_gate() {
    for (file, code) in product_files("tui-instructor/src") {
        let code = code.replace("gate::upload_declared", "");
        let uploads = ["upload_declared", "upload_files", "BeginUploadRequest"].iter().any(|name| code.contains(name));
        assert!(!uploads || file.starts_with("gate"), "{} uploads files itself", file.display());
    }
}

#[test]
fn finds_imported_modules() {
    let code =
        "use crate::rules::{audit, counts};\nuse crate::{store::{Table, keys}, access};\nfn f() { crate::jobs::run() }";

    assert_eq!(imported_modules(Path::new("requests/mod.rs"), code), ["rules", "store", "access", "jobs"]);
}

#[test]
fn finds_each_kind_of_violation() {
    for (file, code, count) in [
        ("check/mod.rs", "use crate::sandbox::Limits;", 0),
        ("sandbox/process.rs", "use super::limits::Limits;", 0),
        ("sandbox/process.rs", "use crate::check::Runner;", 1),
        ("sandbox/process.rs", "use super::super::check::Runner;", 1),
        ("sandbox/mod.rs", "use super::check::Runner;", 1),
        ("sandbox/mod.rs", "use crate::Runner;", 1),
        ("loose.rs", "", 1),
    ] {
        assert_eq!(violations(RUNNER, Path::new(file), code).len(), count, "{file}: {code}");
    }
}
