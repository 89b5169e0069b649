//! Packs folders into zip files, and copies a zip file with changes.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use lectern_base::file_kind::Junk;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::bundle::contents::ENTRY_POINTS;
use crate::bundle::plan::is_runner_guard;
use crate::bundle::project::names::is_built_folder;
use crate::files::line_ends;
use crate::files::scratch::Scratch;
use crate::files::zip_file::decode_entry_name;
use crate::session::{Error, Result};

/// A zip file, with the temporary folder that holds it if it is our own.
#[derive(Debug)]
pub(crate) struct Zip {
    pub path: PathBuf,
    _folder: Option<Scratch>,
}

/// The new contents of files in a bundle. `None` deletes a file.
pub(crate) type Edits = BTreeMap<String, Option<Vec<u8>>>;

/// Whether to include the folders that hold only downloads or the results of a build. They can be very large.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Built {
    Keep,
    Skip,
}

/// The files below a folder.
#[derive(Default)]
pub(crate) struct Listing {
    /// Each file's name in a zip file, and its path on this machine.
    pub files: Vec<(String, PathBuf)>,
    /// True if [`Built::Skip`] has left something out.
    pub has_skipped: bool,
}

impl Listing {
    /// Lists `folders`, without symlinks and `.git`. Each is a pair of a prefix for its names and a folder on disk.
    pub fn of(folders: &[(&str, &Path)], built: Built) -> io::Result<Self> {
        let mut listing = Self::default();
        let mut pending: Vec<_> = folders.iter().map(|&(name, folder)| (folder.to_owned(), name.to_owned())).collect();
        while let Some((folder, prefix)) = pending.pop() {
            let mut entries = fs::read_dir(&folder)?.collect::<io::Result<Vec<_>>>()?;
            entries.sort_by_key(fs::DirEntry::file_name);

            for entry in entries {
                let path = entry.path();
                let kind = entry.file_type()?;
                let not_text = |_| io::Error::other(format!("{} is not UTF-8", path.display()));
                let name = entry.file_name().into_string().map_err(not_text)?;

                if kind.is_file() {
                    listing.files.push((format!("{prefix}{name}"), path));
                } else if kind.is_dir() && built == Built::Skip && is_built(&path, &name) {
                    listing.has_skipped = true;
                } else if kind.is_dir() && name != ".git" {
                    pending.push((path, format!("{prefix}{name}/")));
                }
            }
        }
        Ok(listing)
    }
}

fn is_built(folder: &Path, name: &str) -> bool {
    // Elsewhere, `target` may be a module.
    let is_beside_manifest =
        || ["Cargo.toml", "pom.xml", "build.sbt"].iter().any(|it| folder.with_file_name(it).exists());
    (is_built_folder(name) && (name != "target" || is_beside_manifest())) || folder.join("CMakeCache.txt").exists()
}

impl Zip {
    /// Refers to somebody else's zip file.
    pub fn existing(path: &Path) -> Self {
        Self { path: path.to_owned(), _folder: None }
    }

    fn temporary(name: impl AsRef<Path>) -> Result<Self> {
        let folder = Scratch::new()?;
        Ok(Self { path: folder.path().join(name), _folder: Some(folder) })
    }

    /// Zips the files of `folders` with their permissions. The output is deterministic. Also returns whether built
    /// folders were left out.
    pub fn pack(name: &str, folders: &[(&str, &Path)], built: Built) -> Result<(Self, bool)> {
        let zip = Self::temporary(name)?;
        let converted: BTreeSet<PathBuf> =
            folders.iter().flat_map(|(_, folder)| line_ends::converted_files(folder)).collect();

        let pack = || -> io::Result<bool> {
            let listing = Listing::of(folders, built)?;
            let mut writer = ZipWriter::new(File::create_new(&zip.path)?);
            for (name, path) in listing.files {
                // Windows has no permissions, so every file there is treated as executable.
                let mode = lectern_base::platform::fs::mode(&fs::metadata(&path)?).unwrap_or(0o755);
                writer
                    .start_file(name, SimpleFileOptions::default().unix_permissions(mode))
                    .map_err(io::Error::other)?;
                if converted.contains(&path) {
                    writer.write_all(&line_ends::to_lf(&fs::read(path)?))?;
                } else {
                    io::copy(&mut File::open(path)?, &mut writer)?;
                }
            }
            writer.finish().map_err(io::Error::other)?;
            Ok(listing.has_skipped)
        };
        let has_skipped = pack().map_err(|error| Error::io(folders[0].1, error))?;
        Ok((zip, has_skipped))
    }

    /// Returns a copy with the same name and these edits.
    pub fn edited(&self, edits: &Edits) -> Result<Self> {
        let copy = Self::temporary(self.path.file_name().unwrap_or_default())?;
        let write = || -> zip::result::ZipResult<()> {
            let mut archive = ZipArchive::new(File::open(&self.path)?)?;
            let mut writer = ZipWriter::new(File::create_new(&copy.path)?);
            let mut top = String::new();
            for (index, inside) in list_files(&mut archive)? {
                let entry = archive.by_index_raw(index)?;
                let name = decode_entry_name(entry.name_raw());
                name.strip_suffix(inside.as_str()).unwrap_or_default().clone_into(&mut top);
                if !edits.contains_key(&inside) {
                    writer.raw_copy_file(entry)?;
                }
            }

            for (name, content) in edits {
                let Some(content) = content else { continue };
                writer.start_file(format!("{top}{name}"), SimpleFileOptions::default().unix_permissions(0o644))?;
                writer.write_all(content)?;
            }
            writer.finish().map(drop)
        };
        write().map_err(|error| Error::io(&self.path, io::Error::other(error)))?;
        Ok(copy)
    }
}

/// Returns the length of the top-level folder's prefix, if the tests were zipped together with their enclosing folder.
fn top_folder_length(names: &[&str]) -> usize {
    let folder = names.first().and_then(|name| name.split_once('/')).map(|(folder, _)| format!("{folder}/"));
    let encloses = |folder: &String| names.iter().all(|name| name.starts_with(folder) && !ENTRY_POINTS.contains(name));
    folder.filter(encloses).map_or(0, |folder| folder.len())
}

/// Returns the index and the path of each file of a bundle.
pub(crate) fn list_files(archive: &mut ZipArchive<File>) -> zip::result::ZipResult<Vec<(usize, String)>> {
    let mut files = Vec::new();
    for index in 0..archive.len() {
        let entry = archive.by_index_raw(index)?;
        let name = decode_entry_name(entry.name_raw());
        if !entry.is_dir() && !Junk::System.matches(&name) && !is_runner_guard(&name) {
            files.push((index, name));
        }
    }
    let skipped = top_folder_length(&files.iter().map(|(_, name)| name.as_str()).collect::<Vec<_>>());
    Ok(files.into_iter().map(|(index, name)| (index, name[skipped..].to_owned())).collect())
}
