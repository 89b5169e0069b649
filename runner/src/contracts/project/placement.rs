//! Combines a submission with the instructor's project.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;
use std::time::{Duration, SystemTime};

use lectern_frontend::bundle::project::{Project, inline_tests};
use lectern_frontend::bundle::protection::WITHHELD_FILES;
use lectern_frontend::session::{Error, Result};
use lectern_frontend::text::languages::is_code;
use rustix::fs::FileType;

use crate::contracts::bundle::Bundle;
use crate::contracts::read_text;
use crate::contracts::unit_tests::{Language, move_sources};
use crate::contracts::workspace::Workspace;
use crate::environment::state::remove;
use crate::sandbox::overlay;
use crate::sandbox::safe_folder::Folder;

/// How much older than the instructor's files the submitted ones are made. So make rebuilds whatever depends on a test.
const SUBMITTED_AGE: Duration = Duration::from_secs(10);
/// Compiled files in the project are older still, so that make rebuilds them if it can.
const COMPILED_AGE: Duration = Duration::from_hours(1);
/// A larger Rust file is emptied, and so doesn't compile.
const MAX_SOURCE_BYTES: u64 = 64 << 20;

/// Returns the project's files that students write.
fn students_files<'a>(bundle: &'a Bundle, project: &'a Project) -> BTreeSet<&'a str> {
    let given = bundle.files.paths().filter(|path| !project.restored.contains(*path));
    given.chain(project.solved.iter().map(String::as_str)).collect()
}

/// Returns the files in `submission` that the student added, and that would change the tests.
pub(crate) fn ignored_files(submission: &Folder, bundle: &Bundle, project: &Project) -> Vec<String> {
    let own = students_files(bundle, project);
    let mut paths = submission.file_paths().unwrap_or_default();
    paths.retain(|path| !own.contains(path.as_str()) && !project.restored.contains(path));
    paths.retain(|path| project.ignores(path) && !bundle.files.is_students(path));
    paths
}

/// Returns true if the submission's own sources take the place of the starter's, whatever their names are.
pub(crate) fn replaces_starter(submission: &Folder, bundle: &Bundle, project: &Project) -> bool {
    let ignored = ignored_files(submission, bundle, project).into_iter().collect();
    !moved_sources(&submission.file_paths().unwrap_or_default(), &ignored, bundle, project).is_empty()
}

/// Leaves the student's own files in the submission, and takes all others from the project.
pub(crate) fn prepare(workspace: &Workspace, project: &Project) -> Result<()> {
    let bundle = workspace.bundle;
    let path = workspace.autograder().join("submission");
    let io_error = |error| Error::io(&path, error);
    move_sources(workspace, &students_files(bundle, project), Language::Any)?;

    let submission = Folder::open(&path).map_err(io_error)?;
    let ignored: BTreeSet<String> = ignored_files(&submission, bundle, project).into_iter().collect();
    let given = Folder::open(bundle.folder()).map_err(io_error)?;
    let submitted = submission.file_paths().map_err(io_error)?;
    for name in &submitted {
        if project.restored.contains(name) || ignored.contains(name) || is_compiled(&submission, name) {
            remove(&path.join(name)).map_err(io_error)?;
            continue;
        }

        if let Some(code) = with_given_tests(name, &submission, &given, bundle) {
            workspace.state().write(&path.join(name), code.as_bytes(), false)?;
        }
        set_age(&path.join(name), SUBMITTED_AGE)?;
    }

    remove_ignored_entries(&submission, &path, bundle, project).map_err(io_error)?;

    for name in &project.restored {
        // This replaces any submitted symlink on the way, which could lead out of the submission.
        let folder = Path::new(name).parent().unwrap_or(Path::new(""));
        overlay::create_folders(&path, folder, workspace.state().users()).map_err(io_error)?;
        remove(&path.join(name)).map_err(io_error)?;
    }
    let exclude = [&WITHHELD_FILES[..], &["setup.sh"], &moved_sources(&submitted, &ignored, bundle, project)].concat();
    workspace.state().copy(bundle.folder(), &path, false, &exclude)?;

    for name in bundle.files.paths().filter(|name| is_compiled(&submission, name)) {
        set_age(&path.join(name), COMPILED_AGE)?;
    }
    Ok(())
}

/// Removes the added folders and symlinks that would change the tests. make takes a folder `test` as its finished target.
fn remove_ignored_entries(submission: &Folder, path: &Path, bundle: &Bundle, project: &Project) -> io::Result<()> {
    let Ok(top) = submission.open_folder(format!("./{}", project.folder).as_ref()) else { return Ok(()) };
    for entry in top.entries()?.into_iter().filter(|entry| entry.kind != FileType::RegularFile) {
        let name = format!("{}{}", project.folder, entry.name.to_string_lossy());
        let is_given = students_files(bundle, project).iter().any(|file| Path::new(file).starts_with(&name));
        let is_ignored =
            if entry.kind == FileType::Directory { project.ignores_folder(&name) } else { project.ignores(&name) };
        if is_ignored && !is_given && !bundle.files.is_students(&name) {
            remove(&path.join(&project.folder).join(&entry.name))?;
        }
    }
    Ok(())
}

/// Returns the starter files that a student has renamed or split up. Beside their successors, they wouldn't compile.
/// Only a whole project, with its manifest and a new source file, can show that.
fn moved_sources<'a>(
    submitted: &[String],
    ignored: &BTreeSet<String>,
    bundle: &'a Bundle,
    project: &'a Project,
) -> Vec<&'a str> {
    let own = students_files(bundle, project);
    let is_new = |path: &String| {
        is_code(path) && !own.contains(path.as_str()) && !project.restored.contains(path) && !ignored.contains(path)
    };
    let is_whole = submitted.iter().any(|path| project.is_manifest(path) && project.restored.contains(path));
    if !is_whole || !submitted.iter().any(is_new) {
        return Vec::new();
    }
    own.iter().copied().filter(|path| is_code(path)).collect()
}

/// Returns a submitted Rust file with the instructor's tests in place of its own.
fn with_given_tests(name: &str, submission: &Folder, given: &Folder, bundle: &Bundle) -> Option<String> {
    if !inline_tests::is_rust(name) || bundle.files.is_students(name) {
        return None;
    }

    let submitted = submission.read(name, MAX_SOURCE_BYTES).ok().flatten().unwrap_or_default();
    let tests = read_text(given, name).ok().flatten().unwrap_or_default();
    Some(inline_tests::restore(&String::from_utf8_lossy(&submitted), &tests))
}

/// Returns true if the instructor's project came with a program or an object file.
pub(super) fn has_compiled_files(bundle: &Bundle) -> bool {
    Folder::open(bundle.folder()).is_ok_and(|given| bundle.files.paths().any(|name| is_compiled(&given, name)))
}

fn is_compiled(folder: &Folder, name: &str) -> bool {
    let mut start = Vec::new();
    folder.open_file(name).and_then(|file| file.take(8).read_to_end(&mut start)).is_ok()
        && lectern_base::file_kind::is_compiled(&start)
}

fn set_age(path: &Path, age: Duration) -> Result<()> {
    File::open(path).and_then(|file| file.set_modified(SystemTime::now() - age)).map_err(|error| Error::io(path, error))
}
