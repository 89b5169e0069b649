//! Fetches the contents of a course's files from a folder, an archive or the server.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::BufReader;
use std::path::PathBuf;

use lectern_archive::{Archive, StoredFile};
use lectern_cli::scratch::Scratch;
use lectern_cli::{Error, Result, Session};
use lectern_client::{Destination, LocalFile};
use lectern_proto::v1;

/// The source of a course's files. Files are looked up by digest.
pub enum Files {
    Folder(BTreeMap<String, PathBuf>),
    Archive(Box<Archive<BufReader<File>>>),
    Cluster(BTreeMap<String, v1::FileRef>),
}

impl Files {
    /// Returns a local copy of `file`, extracting or downloading it into `scratch` if necessary. The result keeps the
    /// file's original name for uploading.
    pub async fn fetch(&mut self, file: &StoredFile, scratch: &Scratch, session: &Session) -> Result<LocalFile> {
        let missing = || Error::local_file(format!("{} no longer exists; start again", file.name));
        // The same content can occur with both modes.
        let path = scratch.path().join(format!("{}{}", file.digest, if file.executable { "x" } else { "" }));
        let path = match self {
            Self::Folder(paths) => paths.get(&file.digest).cloned().ok_or_else(missing)?,
            Self::Archive(archive) => {
                let to = File::create(&path).map_err(|error| Error::io(&path, error))?;
                archive.extract(file, to).map_err(|problem| Error::local_file(problem.to_string()))?;
                path
            }
            Self::Cluster(files) => {
                let stored = files.get(&file.digest).ok_or_else(missing)?;
                lectern_client::save(session.client(), stored, &Destination::at(&path)?, false, &|_| {}).await?;
                path
            }
        };
        if file.executable && !matches!(self, Self::Folder(_)) {
            lectern_client::make_executable(&path)?;
        }
        Ok(LocalFile { path, name: file.name.clone() })
    }

    /// Deletes the temporary copy that [`Self::fetch`] made, if it made one.
    pub fn clean_up(&self, file: &LocalFile) -> Result<()> {
        match self {
            Self::Folder(_) => Ok(()),
            Self::Archive(_) | Self::Cluster(_) => {
                std::fs::remove_file(&file.path).map_err(|error| Error::io(&file.path, error))
            }
        }
    }
}
