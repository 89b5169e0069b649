//! Finds the Python modules that unit tests import, but that neither the tests' folder nor the submission has.
//!
//! Such a module is either a package or a file that the student didn't write, and its name doesn't say which. So the
//! runner looks at what else the importing file needs. If the student wrote none of that, the work is missing, and its
//! score stands. If the student did, correct work may have failed for lack of a package.

use std::collections::BTreeSet;
use std::path::Path;

use lectern_frontend::bundle::test_files::{Layout, file_name};

use crate::contracts::bundle::Bundle;
use crate::contracts::workspace::Work;
use crate::contracts::{file_paths, text_of};

/// Returns the modules that the instructor's files import beside the student's code, and that no file supplies. They
/// include the installed ones.
pub fn unsupplied(bundle: &Bundle, work: &Work) -> BTreeSet<String> {
    let submitted = file_paths(work.folder);
    let restored = bundle.files.replacing(Layout::UnitTests);
    let is_edited = |path: &&str| !text_of(work.folder, path).lines().eq(text_of(bundle.folder(), path).lines());
    let is_code = |path: &&str| Path::new(path).extension().is_some_and(|it| it == "py") && !restored.contains(path);
    let written: Vec<&str> = submitted.iter().map(String::as_str).filter(is_code).filter(is_edited).collect();
    let written_modules: BTreeSet<&str> = written.iter().copied().flat_map(module_names).collect();

    let mut modules = BTreeSet::new();
    for test in bundle.unit_tests.keys() {
        let imported = imports(&text_of(bundle.folder(), test));
        if imported.iter().any(|module| written_modules.contains(module.as_str())) {
            modules.extend(imported);
        }
    }
    if modules.is_empty() {
        return modules;
    }

    // The tests also fail if pytest's plugins, or the starter code that the student completed, lack a module.
    for path in bundle.files.paths().filter(|path| file_name(path) == "conftest.py" || written.contains(path)) {
        modules.extend(imports(&text_of(bundle.folder(), path)));
    }

    let solved = work.solution.map_or_default(file_paths);
    let paths = bundle.files.paths().chain(submitted.iter().chain(&solved).map(String::as_str));
    let supplied: BTreeSet<&str> = paths.flat_map(module_names).collect();
    modules.retain(|module| !supplied.contains(module.as_str()) && !is_declared(bundle, module));
    modules
}

/// Returns true if the instructor has said that students write a module.
fn is_declared(bundle: &Bundle, module: &str) -> bool {
    bundle.files.is_students(module) || bundle.files.is_students(&format!("{module}.py"))
}

/// Returns the names under which a file may be imported: its own, and those of its folders.
fn module_names(path: &str) -> impl Iterator<Item = &str> {
    path.split('/').filter_map(|name| name.split('.').next())
}

/// Returns the top-level names in a file's absolute imports.
/// See <https://docs.python.org/3/reference/simple_stmts.html#the-import-statement>.
fn imports(text: &str) -> BTreeSet<String> {
    let mut modules = BTreeSet::new();
    for statement in text.lines().flat_map(|line| line.split('#').next().unwrap_or_default().split(';')) {
        let names: Vec<&str> = match statement.trim().split_once(' ') {
            Some(("import", list)) => list.split(',').collect(),
            Some(("from", rest)) if rest.contains(" import") => vec![rest],
            _ => continue,
        };

        let tops = names.into_iter().filter_map(|name| name.trim().split(['.', ' ']).next());
        modules.extend(tops.filter(|name| !name.is_empty()).map(str::to_owned));
    }
    modules
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn imports_are_named_by_their_package() {
        let text = "import a.x as y, b # c\nfrom d.x import (\n  y)\ndef test():\n    import e; import f\r\n\
                    from . import g\nfrom .h import x\n# import i\nfrom here to there\nimportant = 1";
        assert_eq!(Vec::from_iter(imports(text)), ["a", "b", "d", "e", "f"]);
    }
}
