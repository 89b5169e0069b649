//! Finds how a project's tests are run.

use std::collections::BTreeMap;

use lectern_bundle::edition::Edition;
use lectern_bundle::plan::TestPlan;
use lectern_bundle::route::Route;
use lectern_bundle::test_files::TestFiles;
use lectern_course_folder::folder::{is_leftover, names_solution};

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
/// The programs that run a script, by its extension.
const INTERPRETERS: [(&str, &str); 6] =
    [("sh", "bash"), ("py", "python3"), ("rb", "ruby"), ("js", "node"), ("pl", "perl"), ("rkt", "raco test")];

/// How a project's tests are run.
#[derive(Debug, PartialEq)]
pub enum Tests {
    /// Lectern knows that itself.
    Known,
    /// By this command, which is a guess.
    Command(String),
    None,
}

/// Looks at the files of a source, with those that it includes and those of its directory of tests.
pub fn find(tree: &Tree, source: &str, include: &[&str], tests: Option<&str>, read: &dyn Fn(&str) -> String) -> Tests {
    let mut paths: BTreeMap<&str, &str> = include.iter().map(|path| (name_of(path), *path)).collect();
    for directory in [source].into_iter().chain(tests) {
        paths.extend(tree.files_below(directory).map(|path| (&path[directory.len() + 1..], path)));
    }
    paths.retain(|name, _| !is_leftover(name) && !names_solution(name));

    let mut files = TestFiles::default();
    for (name, path) in &paths {
        files.add(name, &read(path));
    }
    let plan = TestPlan { edition: Edition::NEWEST, ..TestPlan::default() };
    let is_entry_point = |name: &&str| {
        ENTRY_POINTS.contains(name) || (name.starts_with(".github/") && ENTRY_POINTS.contains(&name_of(name)))
    };
    if paths.keys().any(is_entry_point) || matches!(Route::find(&files, &plan, false), Ok(Some(_))) {
        return Tests::Known;
    }

    let has_tests = paths.keys().any(|name| is_test_code(name));
    let is_at_top = |ending: &str| paths.keys().any(|name| !name.contains('/') && name.ends_with(ending));
    let tool = TOOLS.iter().find(|(manifest, _)| has_tests && is_at_top(manifest)).map(|(_, run)| (*run).to_owned());
    tool.or_else(|| script_command(&paths, read)).map_or(Tests::None, Tests::Command)
}

/// Returns the command for the one script at the top that runs tests, or else for the only such script anywhere.
fn script_command(paths: &BTreeMap<&str, &str>, read: &dyn Fn(&str) -> String) -> Option<String> {
    let is_plain = |name: &str| name.chars().all(|letter| letter.is_ascii_alphanumeric() || "_-./".contains(letter));
    let mut scripts = Vec::new();
    for (name, path) in paths.iter().filter(|(name, _)| is_test_code(name) && is_plain(name)) {
        let extension = name.rsplit_once('.').map_or("", |(_, extension)| extension);
        scripts.extend(INTERPRETERS.iter().find(|it| it.0 == extension).map(|(_, program)| (*name, *path, *program)));
    }
    if scripts.iter().any(|(name, ..)| !name.contains('/')) {
        scripts.retain(|(name, ..)| !name.contains('/'));
    }
    if scripts.iter().any(|(name, ..)| name.contains("grade")) {
        scripts.retain(|(name, ..)| name.contains("grade"));
    }

    let [(name, path, program)] = scripts[..] else { return None };
    // The tests have only the source's files, so a script can't start one from another directory.
    let needs_other_directory = !name.contains('/') && read(path).lines().any(|line| line.starts_with("../"));
    (!needs_other_directory).then(|| format!("{program} {name}"))
}
