//! Finds how a project's tests are run.

use std::collections::BTreeMap;

use lectern_base::file_kind::{is_leftover, names_solution};
use lectern_frontend::bundle::discovery::Framework;
use lectern_frontend::bundle::plan::TestPlan;
use lectern_frontend::bundle::route::Route;
use lectern_frontend::bundle::test_files::TestFiles;

use super::projects::{Tree, name_of};
use crate::courses::folder::sources::hidden_tests::is_test_code;

/// The files that start the tests of Gradescope, Autolab and GitHub Classroom.
const ENTRY_POINTS: [&str; 4] = ["run_autograder", "autograde-Makefile", "autograding.json", "classroom.yml"];
/// The test commands of the tools without a recipe, by the ending of their manifest's name.
const TOOLS: [(&str, &str); 11] = [
    ("dune-project", "dune runtest -f"),
    ("build.gradle", "gradle test"),
    ("build.gradle.kts", "gradle test"),
    ("pom.xml", "mvn test"),
    ("build.sbt", "sbt test"),
    ("stack.yaml", "stack test"),
    (".cabal", "cabal test"),
    ("mix.exs", "mix test"),
    (".sln", "dotnet test"),
    (".rspec", "rspec"),
    ("Rakefile", "rake test"),
];
/// Go needs no manifest if modules are off. See <https://go.dev/ref/mod#mod-commands>.
const GO_WITHOUT_MODULE: &str = "GO111MODULE=off go test -v ./...";
/// The programs that run a script, by its extension.
const INTERPRETERS: [(&str, &str); 6] =
    [("sh", "bash"), ("py", "python3"), ("rb", "ruby"), ("js", "node"), ("pl", "perl"), ("rkt", "raco test")];

#[derive(Debug, PartialEq)]
pub enum Tests {
    /// Lectern knows that itself.
    Known,
    /// By this command, which is a guess.
    Command(String),
    None,
}

/// Where a project's files are.
#[derive(Clone, Copy)]
pub struct Layout<'a> {
    pub source: &'a str,
    pub include: &'a [&'a str],
    pub tests: Option<&'a str>,
    /// True if the source isn't the top of a student's folder, because it has files beside it.
    pub is_nested: bool,
}

/// Finds how the tests in a project's files are run.
pub fn find(tree: &Tree, layout: Layout, read: &dyn Fn(&str) -> String) -> Tests {
    let Layout { source, include, tests, is_nested } = layout;
    let mut paths: BTreeMap<&str, &str> = include.iter().map(|path| (name_of(path), *path)).collect();
    for directory in [source].into_iter().chain(tests) {
        paths.extend(tree.files_below(directory).map(|path| (&path[directory.len() + 1..], path)));
    }
    paths.retain(|name, _| !is_leftover(name) && !names_solution(name));

    let mut files = TestFiles::default();
    for (name, path) in &paths {
        files.add(name, &read(path));
    }
    let is_entry_point = |name: &&str| {
        ENTRY_POINTS.contains(name) || (name.starts_with(".github/") && ENTRY_POINTS.contains(&name_of(name)))
    };
    if paths.keys().any(is_entry_point) {
        return Tests::Known;
    }
    match Route::find(&files, &TestPlan::default(), false).ok().flatten() {
        // Unit tests would start at the top, where their relative paths lead nowhere.
        Some(Route::UnitTests { framework: Framework::Pytest, tests, .. }) if is_nested && !tests.is_empty() => {
            let names: Vec<&str> = tests.keys().map(String::as_str).filter(|name| is_plain(name)).collect();
            return Tests::Command(format!("pytest {}", names.join(" ")));
        }
        Some(route) if !is_nested || route.project().is_some() => return Tests::Known,
        _ => {}
    }

    if paths.keys().any(|name| name.ends_with("_test.go")) && !paths.keys().any(|name| name_of(name) == "go.mod") {
        return Tests::Command(GO_WITHOUT_MODULE.into());
    }

    if paths.iter().any(|(name, path)| is_test_code(name) && needs_jest(name, &read(path))) {
        return Tests::Command("npx jest".into());
    }

    let has_tests = paths.keys().any(|name| is_test_code(name));
    let is_at_top = |ending: &str| paths.keys().any(|name| !name.contains('/') && name.ends_with(ending));
    let tool = TOOLS.iter().find(|(manifest, _)| has_tests && is_at_top(manifest)).map(|(_, run)| (*run).to_owned());
    tool.or_else(|| script_command(paths.keys().copied())).map_or(Tests::None, Tests::Command)
}

/// Returns true for tests that use Jest's global `expect`, which Node.js lacks.
fn needs_jest(name: &str, code: &str) -> bool {
    let is_script = matches!(name.rsplit_once('.'), Some((_, "js" | "jsx" | "cjs" | "ts" | "tsx")));
    is_script && code.contains("expect(") && !["chai", "vitest", "node:test"].iter().any(|other| code.contains(other))
}

/// Returns true if a name needs no quotes in a shell.
fn is_plain(name: &str) -> bool {
    name.chars().all(|letter| letter.is_ascii_alphanumeric() || "_-./".contains(letter))
}

/// Returns the command for the one script at the top that runs tests, or else for the only such script anywhere.
fn script_command<'a>(names: impl Iterator<Item = &'a str>) -> Option<String> {
    let mut scripts = Vec::new();
    for name in names.filter(|name| is_test_code(name) && is_plain(name)) {
        let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
        scripts.extend(INTERPRETERS.iter().find(|it| it.0 == extension).map(|(_, program)| (name, *program)));
    }
    if scripts.iter().any(|(name, _)| !name.contains('/')) {
        scripts.retain(|(name, _)| !name.contains('/'));
    }
    if scripts.iter().any(|(name, _)| name.contains("grade")) {
        scripts.retain(|(name, _)| name.contains("grade"));
    }

    let [(name, program)] = scripts[..] else { return None };
    Some(format!("{program} {name}"))
}
