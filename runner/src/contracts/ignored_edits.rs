//! Tells students which of their files weren't used.

use lectern_frontend::bundle::project::{inline_tests, names};
use lectern_frontend::bundle::test_files::name_some;

use super::{MAX_TEXT_BYTES, project};
use crate::contracts::workspace::Workspace;
use crate::sandbox::safe_folder::Folder;

/// Returns the sentences about the submission of a project, or of unit tests that list the instructor's files.
pub(crate) fn describe(workspace: &Workspace) -> String {
    let bundle = workspace.bundle;
    let project = bundle.contract.project();
    let is_listed = bundle.contract.has_unit_tests() && bundle.files.is_listed();
    let (Ok(submitted), Ok(given)) = (Folder::open(&workspace.submitted), Folder::open(bundle.folder())) else {
        return String::new();
    };
    if project.is_none() && !is_listed {
        return String::new();
    }

    let read = |folder: &Folder, path: &str| {
        let bytes = folder.read(path, MAX_TEXT_BYTES).ok()??;
        (!lectern_base::file_kind::is_compiled(&bytes)).then(|| String::from_utf8_lossy(&bytes).replace('\r', ""))
    };
    let differs = |path: &str, is_same: fn(&str, &str) -> bool| {
        read(&submitted, path).zip(read(&given, path)).is_some_and(|(own, given)| !is_same(&own, &given))
    };
    // Tools write these themselves.
    let is_edit = |path: &str| {
        !names::is_lock_file(path) && !path.split('/').any(|part| names::is_built_folder(part) || part == "build")
    };

    let restored = bundle.restored_files();
    let edited: Vec<&str> = restored.iter().copied().filter(|it| is_edit(it) && differs(it, |a, b| a == b)).collect();
    let shared = bundle.files.paths().filter(|path| inline_tests::is_rust(path) && !bundle.files.is_students(path));
    let shared = shared.filter(|path| project.is_some() && restored.binary_search(path).is_err());
    let with_tests: Vec<&str> = shared.filter(|path| differs(path, inline_tests::has_same_tests)).collect();
    let mut added = project.map_or_default(|project| project::ignored_files(&submitted, bundle, project));
    added.retain(|path| is_edit(path));

    let mut sentences = Vec::new();
    if !edited.is_empty() {
        sentences.push(format!("Your instructor's copies were used instead of your {}.", name_some(&edited)));
    }
    if !with_tests.is_empty() {
        sentences.push(format!("Your instructor's tests were used instead of those in {}.", name_some(&with_tests)));
    }
    if !added.is_empty() {
        sentences.push(format!("Tests and tool settings that you added were ignored: {}.", name_some(&added)));
    }
    sentences.join("\n")
}
