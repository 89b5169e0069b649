//! The tests of an assignment on this machine: a zip, or a folder that is packed into one, as runners take it.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use lectern_client::LocalFile;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::packed::{check_size, is_of_the_system, name_of};
use crate::scratch::Scratch;
use crate::{Error, Result};

/// The files by which runners know tests: of Gradescope, Autolab and GitHub Classroom.
const KNOWN: [&str; 6] = [
    "run_autograder",
    "autograde-Makefile",
    "autograding.json",
    "classroom.yml",
    ".github/classroom/autograding.json",
    ".github/workflows/classroom.yml",
];
/// From here on, [`KNOWN`] are lists of commands, and the others are programs.
const LISTS: usize = 2;
/// The file that installs what the tests need.
const SETUP: &str = "setup.sh";
/// The largest script that is looked into.
const MOST_OF_A_SCRIPT: u64 = 1 << 20;
/// The maximum number of files in a bundle.
pub const MAX_FILES: usize = 50_000;
/// The command by which tests start a student's program apart.
const APART: &[u8] = b"lectern-check student";

/// The tests.
#[derive(Debug)]
pub struct Bundle {
    zip: PathBuf,
    /// The folder with the zip, if it was packed here.
    _packed: Option<Scratch>,
    /// Whether a `setup.sh` installs what they need. An administrator has to approve it.
    pub has_setup: bool,
    /// Whether students' programs can neither read the tests nor write the result, as far as the files say. A result
    /// says it exactly.
    pub is_protected: bool,
}

impl Bundle {
    /// Opens a zip, or packs a folder. Refuses what no runner knows.
    pub fn open(path: &Path) -> Result<Self> {
        if !path.is_dir() {
            return Self::read(path.to_owned(), path, None);
        }
        let scratch = Scratch::new()?;
        let zip = scratch.path().join("tests.zip");
        pack(path, &zip).map_err(|error| Error::io(path, error))?;
        Self::read(zip, path, Some(scratch))
    }

    /// Returns the zip, to be uploaded.
    pub fn file(&self) -> Result<LocalFile> {
        LocalFile::new(&self.zip)
    }

    /// Returns the zip, to be uploaded as the public tests.
    pub fn public_file(&self) -> LocalFile {
        LocalFile::named(&self.zip, lectern_proto::PUBLIC_TESTS)
    }

    /// Returns what an instructor should know: a sentence each.
    pub fn warnings(&self, is_approved: bool) -> Vec<&'static str> {
        let mut warnings = Vec::new();
        if !self.is_protected {
            warnings.push(
                "Students' programs can read these tests and write their result. To prevent that, start them with \
                 `lectern-check student` (see docs/runner.md).",
            );
        }
        if self.has_setup && !is_approved {
            warnings.push(
                "The tests have a setup.sh, which runs with network. Nothing is checked until an administrator \
                 approves it with `checker set COURSE/ASSIGNMENT --allow-setup`.",
            );
        }
        warnings
    }

    fn read(zip: PathBuf, shown_as: &Path, packed: Option<Scratch>) -> Result<Self> {
        let trouble = |why: String| Error::local_file(format!("{} cannot be used: {why}", shown_as.display()));
        let file = File::open(&zip).map_err(|error| Error::io(shown_as, error))?;
        let mut archive = ZipArchive::new(file).map_err(|error| trouble(error.to_string()))?;
        check_size(&mut archive, MAX_FILES).map_err(trouble)?;
        let (mut names, mut starts_apart) = (Vec::new(), false);
        for at in 0..archive.len() {
            let entry = archive.by_index(at).map_err(|error| trouble(error.to_string()))?;
            let name = name_of(entry.name_raw());
            if entry.is_dir() || is_of_the_system(&name) {
                continue;
            }
            if entry.size() <= MOST_OF_A_SCRIPT && !starts_apart {
                let mut content = Vec::new();
                entry
                    .take(MOST_OF_A_SCRIPT)
                    .read_to_end(&mut content)
                    .map_err(|error| trouble(format!("{name}: {error}")))?;
                starts_apart = content.windows(APART.len()).any(|words| words == APART);
            }
            names.push(name);
        }
        let names = without_folder(names);
        let has = |name: &str| names.iter().any(|own| own == name);
        let Some(known) = KNOWN.iter().position(|name| has(name)) else {
            return Err(trouble(format!("it has none of the files {}", KNOWN[..4].join(", "))));
        };
        let has_files = names.iter().any(|name| name != SETUP && !KNOWN.contains(&name.as_str()));
        let is_protected = if known < LISTS { starts_apart } else { !has_files };
        Ok(Self { zip, _packed: packed, has_setup: has(SETUP), is_protected })
    }
}

/// Leaves out the folder that was packed with its content.
fn without_folder(names: Vec<String>) -> Vec<String> {
    let is_known = |name: &String| KNOWN.contains(&name.as_str());
    let folder = names.first().and_then(|name| name.split_once('/')).map(|(folder, _)| format!("{folder}/"));
    match folder {
        Some(folder) if !names.iter().any(is_known) && names.iter().all(|name| name.starts_with(&folder)) => {
            names.iter().map(|name| name[folder.len()..].to_owned()).collect()
        }
        _ => names,
    }
}

/// Packs the files of a folder, with their permissions. Links and repositories are left out. Equal folders give equal
/// files.
fn pack(folder: &Path, zip: &Path) -> io::Result<()> {
    let mut writer = ZipWriter::new(File::create_new(zip)?);
    let mut left = vec![(folder.to_owned(), String::new())];
    while let Some((folder, name)) = left.pop() {
        let mut entries = fs::read_dir(&folder)?.collect::<io::Result<Vec<_>>>()?;
        entries.sort_by_key(fs::DirEntry::file_name);
        for entry in entries {
            let (path, found) = (entry.path(), entry.metadata()?);
            let own = entry.file_name();
            let own = own.to_str().ok_or_else(|| io::Error::other(format!("{} is not UTF-8", path.display())))?;
            let name = format!("{name}{own}");
            if found.is_dir() && own != ".git" {
                left.push((path, format!("{name}/")));
            } else if found.is_file() {
                let options = SimpleFileOptions::default().unix_permissions(mode(&found));
                writer.start_file(name, options).map_err(io::Error::other)?;
                io::copy(&mut File::open(path)?, &mut writer)?;
            }
        }
    }
    writer.finish().map_err(io::Error::other)?;
    Ok(())
}

#[cfg(unix)]
fn mode(file: &fs::Metadata) -> u32 {
    std::os::unix::fs::MetadataExt::mode(file) & 0o777
}

#[cfg(not(unix))]
fn mode(_file: &fs::Metadata) -> u32 {
    0o755
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder(files: &[(&str, &str)]) -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        for (name, content) in files {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, content).unwrap();
        }
        folder
    }

    #[test]
    fn a_folder_is_packed_as_it_is_and_its_warnings_fit() {
        let tests = folder(&[("run_autograder", "python3 test.py"), ("setup.sh", "pip install x"), ("data/a", "1")]);
        let bundle = Bundle::open(tests.path()).unwrap();
        assert!(bundle.has_setup && !bundle.is_protected);
        assert_eq!((bundle.warnings(false).len(), bundle.warnings(true).len()), (2, 1));
        let packed = fs::read(&bundle.zip).unwrap();
        assert_eq!(packed, fs::read(Bundle::open(tests.path()).unwrap().zip).unwrap());
        let copy = tests.path().join("copy.zip");
        fs::write(&copy, packed).unwrap();
        assert!(Bundle::open(&copy).unwrap().has_setup, "a zip is read the same");
    }

    #[test]
    fn tests_that_start_programs_apart_are_protected() {
        let apart = folder(&[("hw1/run_autograder", "lectern-check student python3 a.py < in > /tmp/out")]);
        assert!(Bundle::open(apart.path()).unwrap().is_protected);
        let list = folder(&[("autograding.json", "{}")]);
        assert!(Bundle::open(list.path()).unwrap().is_protected);
        let with_files = folder(&[("autograding.json", "{}"), ("test_a.py", "")]);
        assert!(!Bundle::open(with_files.path()).unwrap().is_protected);
    }

    #[test]
    fn a_folder_without_tests_is_refused_with_what_is_missing() {
        let error = Bundle::open(folder(&[("notes.txt", "")]).path()).unwrap_err();
        assert!(error.to_string().contains("run_autograder"), "{error}");
        let file = folder(&[("a.zip", "no zip")]);
        assert!(Bundle::open(&file.path().join("a.zip")).unwrap_err().to_string().contains("cannot be used"));
    }
}
