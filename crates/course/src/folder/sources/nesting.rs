//! Gives a project that reaches other directories through `../` the layout that it has in the repository.

use super::{AssignmentSource, Declaration};
use crate::folder::selection::prefixes;

/// Starts the name of a file from `beside`, until [`nest`] gives all files their final names.
pub(in crate::folder) const BESIDE: &str = "../";

/// Returns the innermost directory that has the source and everything `beside` it. It is empty or ends with a slash.
pub(in crate::folder) fn common_directory(declaration: &Declaration) -> String {
    let parents = prefixes(&declaration.path).filter(|prefix| *prefix != declaration.path);
    let parents = parents.map(|parent| format!("{parent}/"));
    parents
        .take_while(|parent| declaration.beside.iter().all(|path| path.starts_with(parent)))
        .last()
        .unwrap_or_default()
}

/// Moves a source's own files into their directory, and makes its commands start there.
pub(in crate::folder) fn nest(source: &mut AssignmentSource, declaration: &Declaration) {
    if declaration.beside.is_empty() {
        return;
    }
    let directory = &declaration.path[common_directory(declaration).len()..];

    let files = source.starter.iter_mut().chain(&mut source.withheld).chain(&mut source.solution);
    for name in files.map(|file| &mut file.name).chain(&mut source.left_out) {
        if let Some(beside) = name.strip_prefix(BESIDE) {
            *name = beside.to_owned();
        } else if !lectern_base::file_kind::is_grader_file(name) {
            *name = format!("{directory}/{name}");
        }
    }

    let is_plain = directory.chars().all(|letter| letter.is_ascii_alphanumeric() || "_-./".contains(letter));
    let word = if is_plain && !directory.starts_with('-') {
        directory.to_owned()
    } else {
        format!("'./{}'", directory.replace('\'', r"'\''"))
    };
    for command in source.run.iter_mut().chain(&mut source.build) {
        *command = format!("cd {word} && {command}");
    }
}
