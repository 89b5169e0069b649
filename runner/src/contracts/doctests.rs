//! Turns the examples in the instructor's docstrings into pytest files. Editing a docstring then gains nothing.

use lectern_frontend::session::{Error, Result};
use serde_json::json;

use super::read_text;
use crate::contracts::workspace::Workspace;
use crate::environment::state::remove;
use crate::sandbox::safe_folder::Folder;

/// Starts the name of each generated test, so that it can't hide one of Python's own names.
pub(crate) const PREFIX: &str = "doctest:";

/// Returns the pytest file for the module at `index` in the bundle's doctests. It is at the top of the submission.
pub(crate) fn test_file(index: usize) -> String {
    format!("lectern_doctest_{index}.py")
}

/// Writes the pytest files.
pub(super) fn write(workspace: &Workspace) -> Result<()> {
    let bundle = workspace.bundle;
    let given = Folder::open(bundle.folder()).map_err(|error| Error::io(bundle.folder(), error))?;

    for (index, (module, names)) in bundle.doctests.iter().enumerate() {
        let source = read_text(&given, module)?.unwrap_or_default();
        // JSON's strings and lists are Python's too.
        let call = format!("define(*{})", json!([PREFIX, module, source, names]));

        let path = workspace.autograder().join("submission").join(test_file(index));
        remove(&path).map_err(|error| Error::io(&path, error))?;
        workspace.state().write(&path, format!("{}\n\n{call}\n", include_str!("doctests.py")).as_bytes(), false)?;
    }
    Ok(())
}
