//! Fetches the contents of a course's files from a folder, an archive or the server.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::BufReader;
use std::path::{Path, PathBuf};

use lectern_course::folder::AssignmentSource;
use lectern_course::{Archive, StoredFile};
use lectern_frontend::bundle::{Bundle, Choices};
use lectern_frontend::features::coursework::transfer;
use lectern_frontend::files::line_ends::to_lf;
use lectern_frontend::files::scratch::Scratch;
use lectern_frontend::session::{Error, Result, Session};
use lectern_proto::v1;

use super::invalid;
use super::sources::SourceTests;
use crate::autograding::bundles;

/// The location from which a file's content can be read.
#[derive(Clone, Debug)]
pub enum Place {
    /// A local file, and the byte offset at which the content starts.
    Local(PathBuf, usize),
    /// A local file to which git added CRLF line ends, and the content's offset once they are LF again.
    Converted(PathBuf, usize),
    /// A file on the server.
    Stored(v1::FileRef),
    /// A file inside a zip file on the server.
    Zipped(v1::FileRef),
}

pub type Places = BTreeMap<String, Place>;

/// The source of a course's files.
pub struct Files {
    places: Places,
    /// The archive to read from if a file isn't listed in `places`.
    archive: Option<Box<Archive<BufReader<File>>>>,
    /// The folder's sources, by their assignments' keys.
    pub sources: BTreeMap<String, AssignmentSource>,
    /// The sources' tests that are ready for uploading, by their assignments' keys.
    pub recorded: BTreeMap<String, SourceTests>,
    /// The digests of the files that the gate needn't look at, because the instructor has named them or it has already.
    pub named: BTreeSet<String>,
    /// The paths of the READMEs that the instructor has named.
    pub named_tasks: BTreeSet<String>,
    scratch: Scratch,
}

impl Files {
    pub fn new(places: Places) -> Result<Self> {
        Ok(Self {
            places,
            archive: None,
            sources: BTreeMap::new(),
            recorded: BTreeMap::new(),
            named: BTreeSet::new(),
            named_tasks: BTreeSet::new(),
            scratch: Scratch::new()?,
        })
    }

    pub fn of_archive(archive: Archive<BufReader<File>>) -> Result<Self> {
        Ok(Self { archive: Some(Box::new(archive)), ..Self::new(Places::new())? })
    }

    /// Adds file locations. If a file already has a location, that location is kept.
    pub fn add(&mut self, places: &Places) {
        for (digest, place) in places {
            self.places.entry(digest.clone()).or_insert_with(|| place.clone());
        }
    }

    /// Returns the source of the assignment `key`, if `tests` is that source's stamp.
    pub fn source_of(&self, key: &str, tests: &[StoredFile]) -> Option<&AssignmentSource> {
        self.sources.get(key).filter(|source| tests == [source.stamp()])
    }

    /// Returns a file's content. Fails if it doesn't match the file's digest.
    pub async fn read(&mut self, file: &StoredFile, session: &Session) -> Result<Vec<u8>> {
        let read_local = |path: &Path| fs::read(path).map_err(|error| Error::io(path, error));
        let mut content: Vec<u8> = Vec::new();
        match self.places.get(&file.digest).cloned() {
            Some(Place::Local(path, offset)) => content.extend(read_local(&path)?.get(offset..).unwrap_or_default()),
            Some(Place::Converted(path, offset)) => {
                content.extend(to_lf(&read_local(&path)?).get(offset..).unwrap_or_default());
            }
            Some(Place::Stored(stored)) => content = transfer::download_bytes(&stored, session).await?,
            Some(Place::Zipped(zip)) => {
                let bytes = transfer::download_bytes(&zip, session).await?;
                self.unpack(&bytes).map_err(|error| Error::io(&zip.name, error))?;
                content = read_local(&self.scratch.path().join(&file.digest))?;
            }
            None => {
                if let Some(archive) = &mut self.archive {
                    archive.extract(file, &mut content).map_err(invalid)?;
                }
            }
        }
        if StoredFile::of("", &content).digest != file.digest {
            return Err(Error::local_file(format!("{} has changed meanwhile; run the command again", file.name)));
        }
        Ok(content)
    }

    /// Returns each file with its content.
    pub async fn read_all(&mut self, files: &[StoredFile], session: &Session) -> Result<Vec<(StoredFile, Vec<u8>)>> {
        let mut contents = Vec::new();
        for file in files {
            contents.push((file.clone(), self.read(file, session).await?));
        }
        Ok(contents)
    }

    /// Extracts all files of a zip file to the scratch directory, so that the zip file is downloaded only once.
    fn unpack(&mut self, zip: &[u8]) -> std::io::Result<()> {
        bundles::unpack(zip, |file, content| {
            let path = self.scratch.path().join(&file.digest);
            fs::write(&path, content)?;
            self.places.insert(file.digest, Place::Local(path, 0));
            Ok(())
        })
    }

    /// Writes a file's content to a new file at `path`.
    pub async fn copy(&mut self, file: &StoredFile, path: &Path, session: &Session) -> Result<()> {
        let content = self.read(file, session).await?;
        fs::write(path, content).map_err(|error| Error::io(path, error))
    }

    /// Writes a zip file with an assignment's tests to `path`. Fails if runners can't run them.
    pub async fn bundle(&mut self, tests: &[StoredFile], path: &Path, session: &Session) -> Result<Bundle> {
        let contents = self.read_all(tests, session).await?;
        bundles::pack(&contents, path).map_err(|error| Error::io(path, error))?;
        // The temporary path would mean nothing to the user.
        let shown = path.display().to_string();
        let choices = Choices { is_exact: true, ..Choices::default() };
        let bundle = bundles::open(path, &choices);
        let bundle = bundle.map_err(|error| Error::local_file(error.to_string().replace(&shown, "the directory")))?;

        // The server's copy must stay equal to the directory, so nothing can be left out.
        match bundle.left_out().first() {
            Some(name) => Err(Error::local_file(format!("{name} seems to be a solution. Move it out of the tests"))),
            None => Ok(bundle),
        }
    }
}
