//! The fuzz target for course folders.

use std::collections::BTreeMap;

use lectern_course::folder::{self, Content, Files, Folder, Today};
use lectern_course::{Course, Parts};

use crate::files::split_files;

type Memory = BTreeMap<String, Vec<u8>>;

/// Reads a course folder. See [`split_files`] for the input.
///
/// The course must be unchanged after it is written to a new folder. Pulling edits into the original folder must give
/// the edited course.
pub(crate) fn folder(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let mut source: Memory = split_files(&text).into_iter().map(|(name, text)| (name.into(), text.into())).collect();
    let Ok(read) = folder::read(&mut source, &Today::default()) else { return };
    // An unreadable draft is refused, but must not panic.
    let _ = read.clone().hide_drafts(&mut source, &Today::default());

    // A source's tests become files only when they are uploaded.
    if read.sources().is_empty() {
        let written = folder::write(&read.course).expect("a valid course can be written");
        assert_holds(store(Memory::new(), written, &read, &source), &read.course);
    }
    if read.is_legacy {
        return;
    }
    let mut edited = read.course.clone();
    edited.about.title = "Edited".into();
    for assignment in &mut edited.assignments {
        assignment.title = "Edited".into();
    }
    for material in &mut edited.materials {
        material.title = "Edited".into();
    }
    for group in &mut edited.groups {
        group.name = format!("Edited {}", group.slug);
    }
    let changes = folder::update(&read, &parts(&read.course), &parts(&edited)).expect("a valid folder can be updated");
    assert_holds(store(source.clone(), changes, &read, &source), &edited);
}

fn parts(course: &Course) -> Parts {
    Parts::of(course).expect("the course is valid")
}

/// Writes `files` into `memory`. The content of stored files comes from `source`, which was read as `read`.
fn store(mut memory: Memory, files: Files, read: &Folder, source: &Memory) -> Memory {
    for (path, content) in files {
        match content {
            Content::Text(text) => memory.insert(path, text.into_bytes()),
            Content::Stored { prefix, file } => {
                let location = &read.contents[&file.digest];
                memory.insert(path, [prefix.as_bytes(), &source[&location.path][location.offset..]].concat())
            }
            Content::Removed => memory.remove(&path),
        };
    }
    memory
}

#[track_caller]
fn assert_holds(mut memory: Memory, course: &Course) {
    let again = folder::read(&mut memory, &Today::default()).unwrap_or_else(|problems| panic!("{problems:?}"));
    let (actual, expected) = (parts(&again.course), parts(course));
    assert_eq!(actual.0.len(), expected.0.len());
    // Compare part by part, so that a failure is short enough to read.
    for (actual, expected) in actual.by_id().into_iter().zip(expected.by_id()) {
        assert_eq!(actual, expected);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Mutations of an invalid folder would never reach the writer.
    #[test]
    fn seeds_are_valid() {
        for seed in [
            include_str!("../seeds/folder/rules.txt"),
            include_str!("../seeds/folder/content.txt"),
            include_str!("../seeds/folder/source.txt"),
        ] {
            let mut source: Memory = split_files(seed).into_iter().map(|(name, it)| (name.into(), it.into())).collect();
            folder::read(&mut source, &Today::default()).unwrap();
        }
    }
}
