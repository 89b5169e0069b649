//! A bundle: the zip or folder with the tests of an assignment.

use std::fs::{self, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

use lectern_cli::bundle::MAX_FILES;
use lectern_cli::packed::{check_size, is_of_the_system, name_of};
use lectern_cli::{Error, Result};
use rustix::fs::FileType;
use zip::ZipArchive;

use crate::State;
use crate::beneath::Folder;
use crate::contracts::Contract;
use crate::limits::MAX_DEPTH;
use crate::state::Scratch;
use crate::tools::Needs;

/// The largest size that a bundle may unpack to.
const MOST_BYTES: u64 = 2 << 30;
/// The largest script that is looked into.
const MOST_OF_A_SCRIPT: u64 = 1 << 20;

/// The tests of an assignment, unpacked.
#[derive(Debug)]
pub struct Bundle {
    scratch: Scratch,
    folder: PathBuf,
    /// A digest of all names and contents.
    pub digest: String,
    /// The way to run it, and the place of its scores.
    pub contract: Contract,
    /// Its `setup.sh`.
    pub setup: Option<String>,
    /// Whether students' code can neither read its tests nor write its result, as far as the bundle says.
    pub is_protected: bool,
    /// The programs that its scripts start.
    pub(crate) needs: Needs,
}

impl Bundle {
    /// Reads a zip or a folder, and finds its contract.
    pub fn read(path: &Path, state: &State) -> Result<Self> {
        let scratch = state.scratch()?;
        let mut folder = scratch.path().join("bundle");
        state.folder(&folder)?;
        if path.is_dir() {
            state.copy(path, &folder, true, &[])?;
        } else {
            unpack(path, &folder, state)?;
        }
        // Some zip the folder and not its content.
        if Contract::find(&folder)?.is_none() {
            let inside =
                Folder::open(&folder).and_then(|open| open.entries()).map_err(|error| Error::io(path, error))?;
            if let [only] = &inside[..]
                && only.kind == FileType::Directory
            {
                folder = folder.join(&only.name);
            }
        }
        let Some(contract) = Contract::find(&folder)? else {
            return Err(Error::local_file(format!(
                "{} has no tests that lectern-runner knows: no run_autograder, autograding.json, classroom.yml or \
                 autograde-Makefile",
                path.display()
            )));
        };
        let open = Folder::open(&folder).map_err(|error| Error::io(path, error))?;
        let mut digest = blake3::Hasher::new();
        let mut starts_students = false;
        hash(&open, "", &mut digest, &mut starts_students).map_err(|error| Error::io(path, error))?;
        let setup = open.read("setup.sh", MOST_OF_A_SCRIPT).map_err(|error| Error::io(path.join("setup.sh"), error))?;
        Ok(Self {
            is_protected: contract.is_protected(starts_students),
            setup: setup.map(|bytes| String::from_utf8_lossy(&bytes).replace('\r', "")),
            digest: digest.finalize().to_hex().to_string(),
            needs: Needs::of(&contract, &folder).map_err(|error| Error::io(path, error))?,
            contract,
            folder,
            scratch,
        })
    }

    /// Returns the folder with its files.
    pub fn folder(&self) -> &Path {
        debug_assert!(self.folder.starts_with(self.scratch.path()));
        &self.folder
    }
}

/// Adds a folder to a digest. Notes whether one of the files starts students' programs with `lectern-check`.
fn hash(folder: &Folder, path: &str, digest: &mut blake3::Hasher, starts_students: &mut bool) -> io::Result<()> {
    for entry in folder.entries()? {
        let path = format!("{path}/{}", entry.name.to_string_lossy());
        let is_program = entry.mode & 0o100 != 0;
        digest.update(format!("{}:{path}:{:?}:{is_program}:", path.len(), entry.kind).as_bytes());
        match entry.kind {
            FileType::Directory => hash(&folder.folder(&entry.name)?, &path, digest, starts_students)?,
            FileType::RegularFile => {
                let (mut file, mut head) = (folder.file(&entry.name)?, Vec::new());
                file.by_ref().take(MOST_OF_A_SCRIPT + 1).read_to_end(&mut head)?;
                digest.update(blake3::Hasher::new().update(&head).update_reader(file)?.finalize().as_bytes());
                *starts_students |= head.len() as u64 <= MOST_OF_A_SCRIPT
                    && String::from_utf8_lossy(&head).contains("lectern-check student");
            }
            FileType::Symlink => drop(digest.update(folder.link(&entry.name)?.as_encoded_bytes())),
            _ => {}
        }
    }
    Ok(())
}

/// Unpacks a zip file. Nothing is written outside the folder, and links are left out.
fn unpack(zip: &Path, into: &Path, state: &State) -> Result<()> {
    let trouble = |why: String| Error::local_file(format!("{} cannot be unpacked: {why}", zip.display()));
    let file = File::open(zip).map_err(|error| Error::io(zip, error))?;
    let mut archive = ZipArchive::new(file).map_err(|error| trouble(error.to_string()))?;
    check_size(&mut archive, MAX_FILES).map_err(trouble)?;
    let mut left = MOST_BYTES;
    for at in 0..archive.len() {
        let entry = archive.by_index(at).map_err(|error| trouble(error.to_string()))?;
        let name = name_of(entry.name_raw());
        if entry.is_dir() || name.ends_with('/') || entry.is_symlink() || is_of_the_system(&name) {
            continue;
        }
        if name.split('/').any(|part| matches!(part, "" | "." | "..")) || name.contains('\0') {
            return Err(trouble(format!("`{name}` is not a path inside it")));
        }
        if name.matches('/').count() > MAX_DEPTH {
            return Err(trouble(format!("it has folders over {MAX_DEPTH} levels deep")));
        }
        let is_program = entry.unix_mode().is_some_and(|mode| mode & 0o100 != 0);
        let path = into.join(&name);
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder).map_err(|error| Error::io(folder, error))?;
        }
        let written = state.write_from(&path, entry.take(left + 1), is_program)?;
        left = left.checked_sub(written).ok_or_else(|| trouble("it unpacks to over 2 GiB".into()))?;
    }
    Ok(())
}
