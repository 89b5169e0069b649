//! Makes a copy of a bundle without its hidden tests, for the runs whose output students see.
//!
//! A file that has only hidden tests is left out. In a file that also has visible tests, or that another file imports,
//! only the hidden tests are blanked.

mod definitions;

use std::collections::{BTreeMap, BTreeSet};

use lectern_frontend::bundle::discovery::test_name;
use lectern_frontend::bundle::expected_tests::{ExpectedTest, ExpectedTests};
use lectern_frontend::bundle::project::Project;
use lectern_frontend::bundle::project::inline_tests::is_rust;
use lectern_frontend::bundle::project::names::stem;
use lectern_frontend::bundle::results::Results;
use lectern_frontend::bundle::test_files::file_name;
use lectern_frontend::session::{Error, Result};
use lectern_frontend::text::languages::is_code;
use lectern_grading::points::POINT;

use crate::contracts::bundle::Bundle;
use crate::contracts::expected::TestList;
use crate::contracts::{Contract, read_text};
use crate::environment::state::StateDir;
use crate::outcome::results::{Status, Test, Visibility};
use crate::sandbox::safe_folder::Folder;
use definitions::{DOCSTRING, Definition};

/// Folders in which tools keep copies of tests, or their names.
const CACHE_FOLDERS: [&str; 3] = ["__pycache__", ".pytest_cache", ".git"];

/// A bundle's source files by their paths.
type Sources<'a> = BTreeMap<&'a str, Source>;

struct Source {
    text: String,
    definitions: Vec<Definition>,
}

impl Source {
    /// Returns the name of the definition that best fits the end of a test's qualified name.
    fn definition_of(&self, test: &str) -> Option<&str> {
        let fits = |name: &&str| test.strip_suffix(*name).is_some_and(|rest| rest.is_empty() || rest.ends_with("::"));
        self.definitions.iter().map(|it| it.name.as_str()).filter(fits).max_by_key(|name| name.len())
    }

    /// Returns the text without the hidden ones among its `tests`, or `None` if that changes nothing.
    fn redact(&self, tests: &[&KnownTest]) -> Option<String> {
        let names = |is_hidden: bool| -> BTreeSet<&str> {
            let chosen = tests.iter().filter(|test| test.is_hidden == is_hidden);
            chosen.filter_map(|test| self.definition_of(&test.name)).collect()
        };
        let hidden = &names(true) - &names(false);

        let blanked: Vec<&Definition> = self.definitions.iter().filter(|it| hidden.contains(&*it.name)).collect();
        (!blanked.is_empty()).then(|| definitions::blank(&self.text, blanked))
    }
}

/// A test, and where its code is.
struct KnownTest<'a> {
    /// The qualified name, whose parts are separated by `::`.
    name: String,
    /// The files that may define it.
    files: Vec<&'a str>,
    is_hidden: bool,
}

/// Returns the bundle with only the visible tests and those that have the visibility `shown`. Returns `None` if there
/// is nothing to take out, or if the runner can't tell what.
pub(crate) fn redact(bundle: &Bundle, shown: Visibility, state: &StateDir) -> Result<Option<Bundle>> {
    if bundle.visibility_patterns().next().is_none() {
        return Ok(None);
    }
    let is_hidden = |test: &Test| bundle.hidden_tests.is_hidden_from(test, shown);

    match &bundle.contract {
        Contract::Gradescope | Contract::Autolab(_) => Ok(None),
        Contract::Classroom(tests) => Ok(tests.without_hidden_inputs(&is_hidden).map(|tests| {
            let mut redacted = bundle.clone();
            redacted.contract = Contract::Classroom(tests);
            redacted
        })),
        Contract::Pytest | Contract::Junit | Contract::C => redact_unit_tests(bundle, &is_hidden, state),
        Contract::Project(project) => redact_project(bundle, project, &is_hidden, state),
    }
}

/// Returns a unit test as patterns see it, before it has run.
pub(crate) fn unit_test(file: &str, id: &str) -> Test {
    Test::new(test_name(id), POINT, Status::Failed, "").in_file(file)
}

fn redact_unit_tests(bundle: &Bundle, is_hidden: &dyn Fn(&Test) -> bool, state: &StateDir) -> Result<Option<Bundle>> {
    let mut known = Vec::new();
    for (lists, is_doctest) in [(&bundle.unit_tests, false), (&bundle.doctests, true)] {
        for (file, id) in lists.iter().flat_map(|(file, ids)| ids.iter().map(move |id| (file, id))) {
            let name = if is_doctest { format!("{}::{DOCSTRING}", id.replace('.', "::")) } else { test_name(id) };
            known.push(KnownTest { name, files: vec![file.as_str()], is_hidden: is_hidden(&unit_test(file, id)) });
        }
    }
    if !known.iter().any(|test| test.is_hidden) {
        return Ok(None);
    }

    let Some(mut redacted) = redact_files(bundle, &read_sources(bundle)?, &known, state)? else { return Ok(None) };
    // A hidden test that can't be taken out, such as an inherited one, still runs.
    redacted.test_list = TestList::Recording;
    // A file keeps its entry even without tests, because the entries also decide how the submission is laid out.
    for (file, ids) in redacted.unit_tests.iter_mut().chain(&mut redacted.doctests) {
        ids.retain(|id| !is_hidden(&unit_test(file, id)));
    }
    Ok(Some(redacted))
}

fn redact_project(
    bundle: &Bundle,
    project: &Project,
    is_hidden: &dyn Fn(&Test) -> bool,
    state: &StateDir,
) -> Result<Option<Bundle>> {
    let Some(expected) = bundle.expected_tests() else { return Ok(None) };
    // Only a known tool finds its tests by itself. The course's own program would miss those that are gone.
    if project.scripts.single.is_empty() || bundle.plan.results != Results::Tool {
        return Ok(None);
    }

    let sources = read_sources(bundle)?;
    let known: Vec<KnownTest> = expected.0.iter().map(|test| locate(test, project, &sources, is_hidden)).collect();
    let Some(mut redacted) = redact_files(bundle, &sources, &known, state)? else { return Ok(None) };

    let remaining = expected.0.iter().zip(&known).filter(|(_, test)| !test.is_hidden || test.files.is_empty());
    let remaining: Vec<ExpectedTest> = remaining.map(|(test, _)| test.clone()).collect();
    // The compiler's errors are only reported if some test lacks a result.
    if !remaining.is_empty() {
        redacted.set_expected_tests(Some(ExpectedTests(remaining)));
    }
    Ok(Some(redacted))
}

/// Finds a project's test by its function, or else by its suite, which Jest and Vitest name after the file.
fn locate<'a>(
    test: &ExpectedTest,
    project: &Project,
    sources: &Sources<'a>,
    is_hidden: &dyn Fn(&Test) -> bool,
) -> KnownTest<'a> {
    // pytest's parameters and Go's subtests are in their function.
    let function = test.name.split(['[', '/']).next().unwrap_or_default();
    let name = format!("{}::{function}", test.suite.replace(['/', '.'], "::"));

    let mut files = Vec::new();
    for (&path, source) in sources {
        let is_restored = project.restored.contains(path);
        let is_suite = path.strip_prefix(&project.folder) == Some(test.suite.as_str());
        let has_function = source.definition_of(&name).is_some();
        // Rust's tests may be in the students' files, and its suite is a whole crate.
        let has_test = if is_rust(path) { has_function } else { is_restored && (has_function || is_suite) };
        if has_test {
            files.push(path);
        }
    }

    let is_named = |path: &&str| name.split("::").any(|part| part == stem(path));
    if files.iter().any(is_named) {
        files.retain(is_named);
    }

    let listed = Test::new(&*test.name, POINT, Status::Failed, "").with_tag(file_name(&test.suite));
    KnownTest { name, files, is_hidden: is_hidden(&listed) }
}

fn read_sources(bundle: &Bundle) -> Result<Sources<'_>> {
    let folder = Folder::open(bundle.folder()).map_err(|error| Error::io(bundle.folder(), error))?;
    let is_library = |path: &str| path.split('/').any(|part| matches!(part, "node_modules" | "site-packages"));

    let mut sources = Sources::new();
    for path in bundle.files.paths().filter(|path| is_code(path) && !is_library(path)) {
        // Tests are never looked for in a file that is too large to read.
        let text = read_text(&folder, path).ok().flatten().unwrap_or_default();
        sources.insert(path, Source { definitions: definitions::find(path, &text), text });
    }
    Ok(sources)
}

/// Copies the bundle without the code of the hidden tests. Returns `None` if none was found.
fn redact_files(bundle: &Bundle, sources: &Sources, known: &[KnownTest], state: &StateDir) -> Result<Option<Bundle>> {
    let mut removed = BTreeSet::new();
    let mut edited = BTreeMap::new();
    for (&path, source) in sources {
        let tests: Vec<&KnownTest> = known.iter().filter(|test| test.files.contains(&path)).collect();
        if !tests.is_empty() && tests.iter().all(|test| test.is_hidden) && has_only_tests(bundle, path) {
            removed.insert(path);
        }
        if let Some(text) = source.redact(&tests) {
            edited.insert(path, text);
        }
    }

    // A file that stays for its helpers may need those of another.
    while let Some(needed) = find_needed(&removed, sources, bundle) {
        removed.remove(needed.as_str());
    }
    edited.retain(|path, _| !removed.contains(path));

    let changed: Vec<&str> = removed.iter().chain(edited.keys()).copied().collect();
    if changed.is_empty() {
        return Ok(None);
    }

    let is_copy = |path: &&str| {
        let is_cached = path.split('/').any(|part| CACHE_FOLDERS.contains(&part));
        is_cached || (!sources.contains_key(*path) && changed.iter().any(|source| is_made_from(path, source)))
    };
    let mut exclude = changed.clone();
    exclude.extend(bundle.files.paths().filter(is_copy));

    let redacted = bundle.copy_without(&exclude, state)?;
    for (path, text) in edited {
        state.write(&redacted.folder().join(path), text.as_bytes(), text.starts_with("#!"))?;
    }
    Ok(Some(redacted))
}

/// Returns false for a file whose tests are beside the code that they test.
fn has_only_tests(bundle: &Bundle, path: &str) -> bool {
    !bundle.doctests.contains_key(path) && (!is_rust(path) || path.split('/').any(|part| part == "tests"))
}

/// Returns one of the `removed` files that the test command or a remaining file needs.
fn find_needed(removed: &BTreeSet<&str>, sources: &Sources, bundle: &Bundle) -> Option<String> {
    let command = bundle.contract.project().map_or("", |project| project.scripts.test.as_str());
    let is_imported = |path: &str| {
        let mut remaining = sources.iter().filter(|(other, _)| !removed.contains(**other));
        remaining.any(|(other, source)| imports(other, &source.text, stem(path)))
    };

    // A file whose tests can't be blanked must go in any case.
    let mut candidates = removed.iter().copied().filter(|path| !sources[*path].definitions.is_empty());
    candidates.find(|path| command.contains(file_name(path)) || is_imported(path)).map(str::to_owned)
}

/// Returns true if the source file at `path` seems to use a module or class.
fn imports(path: &str, text: &str, module: &str) -> bool {
    // Java needs no import within a package.
    let is_java = matches!(path.rsplit_once('.'), Some((_, "java")));
    let code = text.lines().map(str::trim_start);

    code.filter(|line| !["# ", "//", "/*", "*"].iter().any(|start| line.starts_with(start))).any(|line| {
        let words: Vec<&str> = line.split(|letter: char| !letter.is_alphanumeric() && letter != '_').collect();
        let is_import = is_java || words.iter().any(|word| matches!(*word, "import" | "include" | "mod"));
        is_import && words.contains(&module)
    })
}

/// Returns true if a file is a backup of `source`, or was built from it.
fn is_made_from(path: &str, source: &str) -> bool {
    let name = file_name(path).trim_start_matches('.');
    let is_backup = name.strip_prefix(file_name(source)).is_some_and(|rest| rest.starts_with(['.', '~']));
    let is_compiled = name
        .strip_prefix(stem(source))
        .is_some_and(|rest| matches!(rest, "" | ".class" | ".exe" | ".o" | ".pyc") || rest.starts_with('$'));
    let is_in_build = path.split('/').any(|part| matches!(part, "build" | "target"));

    is_backup || is_compiled || (is_in_build && name.contains(stem(source)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_of_a_test_file_are_told_from_its_data() {
        for path in ["ATest.java~", "src/.ATest.java.swp", "out/ATest$1.class", "target/reports/TEST-p.ATest.xml"] {
            assert!(is_made_from(path, "src/ATest.java"), "{path}");
        }
        assert!(is_made_from("test_a", "test_a.c"));
        assert!(!is_made_from("test_a.csv", "test_a.c") && !is_made_from("test_ab.o", "test_a.c"));
    }

    #[test]
    fn comment_is_no_import() {
        assert!(imports("a.py", "from tests.secret import same", "secret"));
        assert!(imports("A.java", "class A extends Secret {}", "Secret"));
        assert!(!imports("a.py", "# Don't import secret.\nsecret = 1", "secret"));
    }
}
