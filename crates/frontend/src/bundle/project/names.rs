//! Tells from a file's name whether it is a test, a build file or a solution.

use std::collections::BTreeSet;

use lectern_base::file_kind::{Junk, is_clutter, is_solved_folder};
use lectern_grading::test_names::matches_wildcards;

use super::Recipe;
use crate::bundle::test_files::{C_LIBRARIES, file_name};

pub(super) const MAKEFILES: [&str; 3] = ["GNUmakefile", "makefile", "Makefile"];
/// The build files of the tools that have no recipe, and of those that projects combine with others.
const BUILD_FILES: [&str; 28] = [
    "CMakeLists.txt",
    "*.mk",
    "meson.build",
    "pom.xml",
    ".mvn/",
    "build.xml",
    "*.gradle",
    "*.gradle.kts",
    "gradle.properties",
    "build.sbt",
    "*.csproj",
    "*.sln",
    "Gemfile*",
    "Rakefile",
    ".rspec",
    "composer.json",
    "phpunit.xml*",
    "*.cabal",
    "stack.yaml",
    "dune",
    "dune-project",
    "mix.exs",
    "conftest.py",
    "pytest.ini",
    ".pytest.ini",
    "tox.ini",
    "setup.cfg",
    "pyproject.toml",
];
/// The folders of tests, and the test libraries that projects keep a copy of.
const TEST_PLACES: [&str; 13] = [
    "test/",
    "tests/",
    "__tests__/",
    "spec/",
    "gtest/",
    "googletest/",
    "catch/",
    "catch2/",
    "catch.hpp",
    "catch_amalgamated.*",
    "doctest.h",
    "assert.h",
    "cassert",
];

/// The files that are only for people, or for their editors and repositories.
const DOCUMENTATION: [&str; 9] =
    ["*.md", "*.pdf", "README*", "LICENSE*", ".git*", ".github/", ".editorconfig", ".devcontainer/", ".vscode/"];

/// Returns true if a path has a file or folder that matches one of the patterns. A folder's pattern ends with a slash.
fn matches_any(patterns: &[&str], path: &str) -> bool {
    let (folders, name) = path.rsplit_once('/').unwrap_or(("", path));
    patterns.iter().any(|pattern| match pattern.strip_suffix('/') {
        Some(folder) => folders.split('/').any(|part| part == folder),
        None => matches_wildcards(pattern, name, '*'),
    })
}

pub(super) fn is_own_file(recipe: &Recipe, path: &str) -> bool {
    matches_any(recipe.own_files, path)
}

pub(super) fn is_in_tests(path: &str) -> bool {
    matches_any(&TEST_PLACES, path) || C_LIBRARIES.contains(&file_name(path))
}

/// Returns the path of `sum.js` for that of `sum.test.js` or `sum.spec.js`.
pub(super) fn tested_file(path: &str) -> Option<String> {
    let (start, extension) = path.rsplit_once('.')?;
    let stem = start.strip_suffix(".test").or_else(|| start.strip_suffix(".spec"))?;
    Some(format!("{stem}.{extension}"))
}

pub(super) fn is_makefile(path: &str) -> bool {
    MAKEFILES.contains(&file_name(path))
}

/// Returns true for a file such as a `Makefile` or a `pom.xml`.
pub fn is_build_file(path: &str) -> bool {
    is_makefile(path) || matches_any(&BUILD_FILES, path)
}

/// Returns true for a file in which a package manager records versions.
pub fn is_lock_file(path: &str) -> bool {
    matches_any(&["*.lock", "*.lockfile", "*-lock.json", "*-lock.yaml", "npm-shrinkwrap.json", "go.sum"], path)
}

/// Returns true for a file that a run, a build or an editor leaves behind.
pub fn is_leftover(path: &str) -> bool {
    let is_output = matches_any(&["*.log", "*.out", "*.gc*", "build/", "coverage/", "dist/"], path);
    is_output || is_lock_file(path) || matches_any(&[".*", "*.bak", "*.orig", "*.tmp"], path) || is_clutter(path)
}

/// Returns true for a README, a licence, or the notes of a person or an editor.
pub fn is_documentation(path: &str) -> bool {
    matches_any(&DOCUMENTATION, path) || is_clutter(path) || Junk::Settings.matches(path)
}

/// Returns true for names such as `check.sh` and `run_tests.py`. A command that starts such a file runs tests.
pub(super) fn is_test_script(path: &str) -> bool {
    let name = file_name(path).to_lowercase();
    let words: Vec<&str> = name.split(['_', '-', '.']).collect();
    matches!(
        words[..],
        ["check" | "checker" | "grade" | "grader" | "driver" | "runtests", ..] | ["run", "test" | "tests", ..]
    )
}

/// Returns true if a file is in a folder where courses keep their solutions.
pub fn is_in_solutions(path: &str) -> bool {
    path.rsplit('/').skip(1).any(is_solved_folder)
}

/// Returns true if a folder with this name holds only downloads or the results of a build.
pub fn is_built_folder(name: &str) -> bool {
    name == "target" || Junk::Packages.is_folder(name)
}

/// Returns a file's name without its folders and its extension.
pub fn stem(path: &str) -> &str {
    let name = file_name(path);
    name.rsplit_once('.').map_or(name, |(stem, _)| stem)
}

/// Returns the names of the source files among `paths`, without their folders and extensions.
pub fn source_stems<'a>(paths: impl Iterator<Item = &'a str>) -> BTreeSet<String> {
    paths.filter(|path| !is_documentation(path)).map(|path| stem(path).to_owned()).collect()
}

/// Returns true for names such as `test_half.c` and `tests/half.c`. `half_test.c` needs `half` among the
/// [`source_stems`], because `primality_test.c` may be the task.
pub fn is_test_program(path: &str, stems: &BTreeSet<String>) -> bool {
    let is_test = |word: &str| matches!(word, "test" | "tests" | "Test" | "Tests");
    let own = stem(path);
    let is_camel_case = own.strip_prefix("Test").is_some_and(|rest| rest.starts_with(char::is_uppercase));
    let subject = ["_test", "_tests", ".test", "Test"].iter().find_map(|ending| own.strip_suffix(ending));

    let is_named = path.split('/').any(is_test)
        || own.split(['_', '-']).next().is_some_and(is_test)
        || is_camel_case
        || subject.is_some_and(|subject| stems.contains(subject));
    !is_documentation(path) && is_named
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn task_is_no_test_program() {
        for (path, expected) in [
            ("test_half.c", true),
            ("tests/main.cc", true),
            ("TestHalf.java", true),
            ("half_test.go", true),
            ("primality_test.c", false),
            ("testament.py", false),
            ("test_half.rkt", true),
            ("test_plan.md", false),
        ] {
            let stems = source_stems(["src/half.go", path].into_iter());
            assert_eq!(is_test_program(path, &stems), expected, "{path}");
        }
    }
}
