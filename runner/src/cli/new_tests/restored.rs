//! Finds the files of a solution that belong to the instructor: its test programs, and the files that build them. They
//! go with the tests and replace a student's copies, or else a student could pass by editing them.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use lectern_client::walk_directory;
use lectern_frontend::bundle::project::names::{is_build_file, is_test_program, source_stems};
use lectern_frontend::session::{Error, Result};
use lectern_frontend::text::languages::is_code;
use lectern_runner::Runner;

use super::roles::is_hidden;

const FIRST_MAKEFILE: &str = "GNUmakefile";

/// Files on this machine, by their paths in the solution.
pub type Files = BTreeMap<String, PathBuf>;

/// Returns the source and build files of a solution.
pub fn program_files(solution: &Path) -> Result<Files> {
    let files = walk_directory(solution)?.files.into_iter().filter(|file| !is_hidden(&file.name));
    Ok(files.filter(|file| is_code(&file.name) || is_build_file(&file.name)).map(|it| (it.name, it.path)).collect())
}

/// Returns the test programs that the solution needs to pass. `passes` tests a folder.
pub fn find(solution: &Path, runner: &Runner, passes: impl Fn(&Path) -> Result<bool>) -> Result<Files> {
    let files = program_files(solution)?;
    let stems = source_stems(files.keys().map(String::as_str));

    // A test that no command uses may be secret, and would cost the protection.
    let mut restored = Files::new();
    for (name, path) in files.iter().filter(|(name, _)| is_test_program(name, &stems)) {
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
