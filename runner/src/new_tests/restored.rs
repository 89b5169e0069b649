//! Finds the files of a solution that belong to the instructor: its test programs, and the files that build them. They
//! go with the tests and replace a student's copies, or else a student could pass by editing them.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use lectern_bundle::test_files::file_name;
use lectern_client::walk_directory;
use lectern_runner::Runner;
use lectern_session::{Error, Result};

use super::roles::is_hidden;

const SOURCE_EXTENSIONS: [&str; 13] = ["c", "cc", "cpp", "go", "h", "hpp", "java", "js", "py", "rb", "rs", "sh", "ts"];
const FIRST_MAKEFILE: &str = "GNUmakefile";
const BUILD_FILES: [&str; 4] = ["CMakeLists.txt", FIRST_MAKEFILE, "Makefile", "makefile"];

/// Files on this machine, by their paths in the solution.
pub type Files = BTreeMap<String, PathBuf>;

/// Returns the source and build files of a solution.
pub fn program_files(solution: &Path) -> Result<Files> {
    let files = walk_directory(solution)?.files.into_iter().filter(|file| !is_hidden(&file.name));
    Ok(files.filter(|file| is_source(&file.name) || is_build_file(&file.name)).map(|it| (it.name, it.path)).collect())
}

/// Returns the test programs that the solution needs to pass. `passes` tests a folder.
pub fn find(solution: &Path, runner: &Runner, passes: impl Fn(&Path) -> Result<bool>) -> Result<Files> {
    let files = program_files(solution)?;
    let names: Vec<&str> = files.keys().map(String::as_str).collect();

    // A test that no command uses may be secret, and would cost the protection.
    let mut restored = Files::new();
    for (name, path) in files.iter().filter(|(name, _)| is_test_program(name, &names)) {
        let copy = runner.state().create_scratch()?;
        runner.state().copy(solution, copy.path(), true, &[])?;
        fs::remove_file(copy.path().join(name)).map_err(|error| Error::io(name, error))?;
        if !passes(copy.path())? {
            restored.insert(name.clone(), path.clone());
        }
    }
    Ok(restored)
}

/// Adds the solution's build files, unless `restored` is empty. `scratch` is a folder for a file that this writes.
pub fn add_build_files(restored: &mut Files, solution: &Path, scratch: &Path) -> Result<()> {
    if restored.is_empty() {
        return Ok(());
    }
    for (name, path) in program_files(solution)?.into_iter().filter(|(name, _)| is_build_file(name)) {
        restored.entry(name).or_insert(path);
    }

    // make prefers this name, so a student could add such a file.
    let makefile = ["makefile", "Makefile"].into_iter().find(|name| restored.contains_key(*name));
    if let Some(makefile) = makefile.filter(|_| !restored.contains_key(FIRST_MAKEFILE)) {
        let path = scratch.join(FIRST_MAKEFILE);
        let content = format!("# Keeps make from reading a student's own makefile instead.\ninclude {makefile}\n");
        fs::write(&path, content).map_err(|error| Error::io(&path, error))?;
        restored.insert(FIRST_MAKEFILE.into(), path);
    }
    Ok(())
}

/// Returns the source and build files of the solution that `--file` names. Each may be the file itself, or a copy under
/// the same path.
pub fn named(solution: &Path, options: &[PathBuf]) -> Result<Files> {
    let mut named = Files::new();
    for (name, path) in program_files(solution)? {
        let is_same = |option: &&PathBuf| {
            option.strip_prefix(".").unwrap_or(option) == Path::new(&name)
                || fs::canonicalize(option).is_ok_and(|real| fs::canonicalize(&path).is_ok_and(|own| own == real))
        };
        if let Some(option) = options.iter().find(is_same) {
            named.insert(name, option.clone());
        }
    }
    Ok(named)
}

fn is_source(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, extension)| SOURCE_EXTENSIONS.contains(&extension))
}

fn is_build_file(path: &str) -> bool {
    BUILD_FILES.contains(&file_name(path))
}

fn stem(path: &str) -> &str {
    file_name(path).rsplit_once('.').map_or("", |(stem, _)| stem)
}

/// Returns true for names such as `test_half.c` and `tests/half.c`. `half_test.c` needs a `half.c` among `all`, because
/// `primality_test.c` may be the task.
fn is_test_program(path: &str, all: &[&str]) -> bool {
    let is_test = |word: &str| matches!(word, "test" | "tests" | "Test" | "Tests");
    let own = stem(path);
    let is_camel_case = own.strip_prefix("Test").is_some_and(|rest| rest.starts_with(char::is_uppercase));
    let subject = ["_test", "_tests", ".test", "Test"].iter().find_map(|ending| own.strip_suffix(ending));

    let is_named = path.split('/').any(is_test)
        || own.split(['_', '-']).next().is_some_and(is_test)
        || is_camel_case
        || subject.is_some_and(|subject| all.iter().any(|other| is_source(other) && stem(other) == subject));
    is_source(path) && is_named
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
            ("tests/1.out", false),
        ] {
            assert_eq!(is_test_program(path, &["src/half.go", path]), expected, "{path}");
        }
    }
}
