//! Corrections arrive in a folder on disk.

use std::collections::BTreeMap;
use std::fs;

use lectern_client::{NEW_VERSIONS_DIR, walk_directory};
use tempfile::TempDir;

use super::Outcome::{self, Added, Kept, Removed, Updated, Withdrawn};
use super::files::{Folder, Starter};
use crate::text;

type Files<'a> = &'a [(&'a str, &'a str)];

struct Desk {
    dir: TempDir,
    folder: Folder,
}

impl Desk {
    fn started_with(files: Files<'_>) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let folder = Folder { path: dir.path().join("work"), recorded: BTreeMap::new() };
        let mut desk = Self { dir, folder };
        desk.correct(files);
        desk
    }

    fn stage(&self, files: Files<'_>) -> Vec<Starter> {
        self.folder.prepare().unwrap();
        let stage = |(index, (name, content)): (usize, &(&str, &str))| {
            let staged = self.folder.staging_dir().join(index.to_string());
            fs::write(&staged, content).unwrap();
            let digest = text::hex(blake3::hash(content.as_bytes()).as_bytes());
            Starter { name: (*name).into(), digest, executable: false, staged, was_never_changed: false }
        };
        files.iter().enumerate().map(stage).collect()
    }

    fn correct(&mut self, files: Files<'_>) -> Vec<(String, Outcome)> {
        let starters = self.stage(files);
        let mut outcomes = self.folder.withdraw(&starters, true).unwrap();
        outcomes.extend(self.folder.apply(&starters, false).unwrap());
        self.folder.recorded = starters.into_iter().map(|given| (given.name, given.digest)).collect();
        self.folder.tidy();
        outcomes.into_iter().collect()
    }

    #[track_caller]
    fn expect(&mut self, files: Files<'_>, expected: &[(&str, Outcome)]) {
        let outcomes = self.correct(files);
        assert_eq!(outcomes.iter().map(|(name, it)| (name.as_str(), *it)).collect::<Vec<_>>(), expected);
    }

    fn write(&self, name: &str, content: &str) {
        fs::write(self.folder.path.join(name), content).unwrap();
    }

    fn read(&self, name: &str) -> String {
        fs::read_to_string(self.folder.path.join(name)).unwrap()
    }

    fn submitted_names(&self) -> Vec<String> {
        walk_directory(&self.folder.path).unwrap().files.into_iter().map(|file| file.name).collect()
    }
}

#[test]
fn updates_untouched_files_and_keeps_edited_ones() {
    let mut desk = Desk::started_with(&[("answer.py", "a1"), ("helper.py", "h1"), ("notes.md", "n1")]);
    assert!(!desk.folder.path.join(NEW_VERSIONS_DIR).exists());
    desk.write("answer.py", "mine");
    desk.write("notes.md", "my notes");

    let corrected = [("answer.py", "a2"), ("helper.py", "h2"), ("notes.md", "n1")];
    desk.expect(&corrected, &[("answer.py", Kept), ("helper.py", Updated)]);
    let contents = ["answer.py", "helper.py", "notes.md", ".lectern-new/answer.py"].map(|name| desk.read(name));
    assert_eq!(contents, ["mine", "h2", "my notes", "a2"]);
    assert_eq!(desk.submitted_names(), ["answer.py", "helper.py", "notes.md"]);

    // The reminder lasts until the student deletes the new version.
    desk.expect(&corrected, &[("answer.py", Kept)]);
    assert_eq!(desk.folder.unmerged().len(), 1);
    fs::remove_dir_all(desk.folder.path.join(NEW_VERSIONS_DIR)).unwrap();
    desk.expect(&corrected, &[]);
}

#[test]
fn file_without_a_digest_counts_as_edited() {
    let mut desk = Desk::started_with(&[("helper.py", "h1")]);
    desk.folder.recorded.clear();
    desk.expect(&[("helper.py", "h2")], &[("helper.py", Kept)]);
    assert_eq!(desk.read("helper.py"), "h1");
}

#[test]
fn follows_added_removed_and_renamed_files() {
    let mut desk = Desk::started_with(&[("lib/old.py", "o"), ("edited.py", "e"), ("data", "d")]);
    desk.write("edited.py", "mine");
    desk.write("own.py", "also mine");

    desk.expect(
        &[("lib", "o"), ("data/a.txt", "d"), ("own.py", "theirs")],
        &[
            ("data", Removed),
            ("data/a.txt", Added),
            ("edited.py", Withdrawn),
            ("lib", Added),
            ("lib/old.py", Removed),
            ("own.py", Kept),
        ],
    );
    assert_eq!([desk.read("edited.py"), desk.read("own.py")], ["mine", "also mine"]);
    assert_eq!(desk.read(".lectern-new/removed/lib/old.py"), "o");
}

/// `assignment edit --attach` replaces all files, so the staff may drop some by mistake.
#[test]
fn automatic_update_removes_nothing() {
    let desk = Desk::started_with(&[("Makefile", "m"), ("helper.c", "1")]);
    let outcomes = desk.folder.withdraw(&desk.stage(&[("helper.c", "2")]), false).unwrap();
    assert_eq!(outcomes, BTreeMap::from([("Makefile".to_owned(), Withdrawn)]));
    assert_eq!(desk.read("Makefile"), "m");
}

#[test]
fn folder_without_digests_gets_no_deleted_file_back() {
    let mut desk = Desk::started_with(&[("template.c", "1")]);
    desk.folder.recorded.clear();
    fs::remove_file(desk.folder.path.join("template.c")).unwrap();

    let mut starters = desk.stage(&[("template.c", "1")]);
    starters[0].was_never_changed = true;
    assert!(desk.folder.apply(&starters, false).unwrap().is_empty());
}

#[test]
fn deleted_file_returns_if_corrected_or_asked_for() {
    let mut desk = Desk::started_with(&[("a.py", "a1"), ("b.py", "b1")]);
    for name in ["a.py", "b.py"] {
        fs::remove_file(desk.folder.path.join(name)).unwrap();
    }
    let corrected = [("a.py", "a2"), ("b.py", "b1")];
    desk.expect(&corrected, &[("a.py", Added)]);

    desk.folder.apply(&desk.stage(&corrected), true).unwrap();
    assert_eq!(desk.read("b.py"), "b1");
}

#[test]
fn converted_line_ends_are_no_edit() {
    let mut desk =
        Desk::started_with(&[("dos.py", "1\r\n"), ("run.sh", "a\r\n"), ("same.py", "s\n"), ("unix.py", "1\n")]);
    desk.write("dos.py", "1\n");
    desk.write("same.py", "s\r\n");
    desk.write("unix.py", "1\r\n");

    let corrected = [("dos.py", "2\r\n"), ("run.sh", "a\n"), ("same.py", "s\n"), ("unix.py", "2\n")];
    desk.expect(&corrected, &[("dos.py", Updated), ("run.sh", Updated), ("unix.py", Updated)]);
    assert_eq!([desk.read("run.sh"), desk.read("same.py")], ["a\n", "s\r\n"]);
}

#[cfg(unix)]
#[test]
fn never_writes_through_a_link() {
    let mut desk = Desk::started_with(&[("a.py", "1"), ("gone.py", "1"), ("lib/b.py", "1"), ("lib/c.py", "1")]);
    for name in ["a.py", "gone.py", "lib"] {
        fs::rename(desk.folder.path.join(name), desk.dir.path().join(name)).unwrap();
        std::os::unix::fs::symlink(desk.dir.path().join(name), desk.folder.path.join(name)).unwrap();
    }
    fs::remove_file(desk.dir.path().join("gone.py")).unwrap();

    desk.expect(
        &[("a.py", "2"), ("gone.py", "2"), ("lib/b.py", "2"), ("lib/d.py", "2")],
        &[("a.py", Kept), ("gone.py", Kept), ("lib/b.py", Kept), ("lib/c.py", Withdrawn), ("lib/d.py", Kept)],
    );
    assert_eq!(["a.py", "lib/b.py", "lib/c.py"].map(|name| desk.read(name)), ["1"; 3]);
    assert!(!desk.dir.path().join("lib/d.py").exists());
}

#[test]
fn recorded_name_cannot_leave_the_folder() {
    let mut desk = Desk::started_with(&[("a.py", "1")]);
    fs::write(desk.dir.path().join("outside.py"), "1").unwrap();
    let digest = desk.folder.recorded["a.py"].clone();
    desk.folder.recorded.insert("../outside.py".into(), digest);

    desk.expect(&[("a.py", "1")], &[]);
    assert!(desk.dir.path().join("outside.py").exists());
}

/// The program dies after some of the files, before it has recorded any digest.
#[test]
fn interrupted_update_is_finished_by_the_next() {
    let corrected = [("a.py", "2"), ("b.py", "2"), ("c.py", "2")];
    for done in 0..=corrected.len() {
        let mut desk = Desk::started_with(&[("a.py", "1"), ("b.py", "1"), ("c.py", "1")]);
        desk.write("b.py", "mine");

        let starters = desk.stage(&corrected);
        for given in &starters[done..] {
            fs::rename(&given.staged, given.staged.with_extension("part")).unwrap();
        }
        desk.folder.apply(&starters, false).unwrap();
        assert_eq!(desk.submitted_names(), ["a.py", "b.py", "c.py"]);

        desk.correct(&corrected);
        assert_eq!(["a.py", "b.py", "c.py", ".lectern-new/b.py"].map(|name| desk.read(name)), ["2", "mine", "2", "2"]);
        assert_eq!(fs::read_dir(desk.folder.path.join(NEW_VERSIONS_DIR)).unwrap().count(), 2);
    }
}

#[test]
fn work_in_a_new_version_survives_the_next_correction() {
    let mut desk = Desk::started_with(&[("a.py", "1")]);
    desk.write("a.py", "mine");
    desk.correct(&[("a.py", "2")]);
    desk.write(".lectern-new/a.py", "merged");
    assert!(desk.correct(&[("a.py", "3")]).iter().any(|(_, outcome)| *outcome == Outcome::SetAside));

    let entries = fs::read_dir(desk.folder.path.join(NEW_VERSIONS_DIR)).unwrap();
    let mut contents: Vec<String> = entries.map(|entry| fs::read_to_string(entry.unwrap().path()).unwrap()).collect();
    contents.sort();
    assert_eq!(contents, ["*\n", "3", "merged"]);
}
