//! Finds a project's tests that share a file with the students' code, where students can change them.

use lectern_frontend::bundle::project::inline_tests::is_rust;
use lectern_frontend::bundle::test_files::name_some;
use lectern_frontend::text::languages::is_code;

use crate::authoring::silent_steps::count_silent;
use crate::contracts::bundle::Bundle;
use crate::contracts::text_of;

/// The number of tests whose names are searched for.
const MAX_NAMES: usize = 200;

/// Warns about the students' files that have tests. Rust's tests are restored even there.
pub(crate) fn warning(bundle: &Bundle) -> Option<String> {
    let project = bundle.contract.project()?;
    let read = |path: &str| text_of(bundle.folder(), path);

    let sources = bundle.files.paths().filter(|path| is_code(path) || project.is_manifest(path));
    let (restored, mut editable): (Vec<&str>, Vec<&str>) = sources.partition(|path| project.restored.contains(*path));
    let instructors: String = restored.iter().copied().map(read).chain([project.short_command().to_owned()]).collect();
    let has_test_code = restored.iter().any(|path| !project.is_manifest(path));

    let tests = &bundle.expected_tests()?.0;
    let mut signs: Vec<String> = tests.iter().take(MAX_NAMES).flat_map(|test| definitions(&test.name)).collect();
    if instructors.contains("doctest") {
        signs.push(">>> ".into());
    }
    if !has_test_code && count_silent(&instructors) == 0 {
        signs.extend(["assert", "FAIL"].map(String::from));
    }
    signs.retain(|sign| !instructors.contains(sign.as_str()));

    editable.retain(|path| {
        let code = read(path);
        !is_rust(path) && signs.iter().any(|sign| code.contains(sign.as_str()))
    });
    if editable.is_empty() {
        return None;
    }
    let files = name_some(&editable);
    Some(format!("Warning: students can pass by editing the tests in {files}. Move them to a file of their own."))
}

/// Returns the ways in which code could define a test: as a function, or by a title of several words.
fn definitions(name: &str) -> Vec<String> {
    let words = name.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    let functions = words.filter(|word| word.len() > "tests".len() && word.to_lowercase().starts_with("test"));
    let mut found: Vec<String> = functions.map(|function| format!("{function}(")).collect();

    let title = name.rsplit("::").next().unwrap_or(name);
    if title.contains(' ') {
        found.extend([format!("\"{title}\""), format!("'{title}'")]);
    }
    found
}
