//! The OCI images that tests run in. Each is unpacked once, into the state folder:
//!
//! ```text
//! images/ID/root         the files, owned by the sandbox's users
//! images/ID/config.json  the configuration, whose SHA-256 is the ID
//! images/names.json      the ID of each name
//! ```

mod default;
mod import;
mod reference;

use std::collections::BTreeMap;
use std::fs::{self, DirBuilder, File};
use std::io;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use lectern_client::Reason;
use lectern_frontend::session::{Error, Result};
use serde::{Deserialize, Serialize};

use crate::environment::state::{ScratchDir, StateDir};
pub use default::Mirrors;
use import::Source;
pub use reference::ImageRef;

/// The name of the image to use if a checker doesn't specify an image.
pub const DEFAULT_IMAGE: &str = "default";
const ID_PREFIX: &str = "sha256:";

/// An unpacked image.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Image {
    /// The digest of the image's configuration, which Docker calls the image ID.
    pub id: String,
    /// A name that refers to exactly this image on every runner: `REPOSITORY@DIGEST`, or else the ID.
    pub pinned: String,
    /// The folder with the image's files.
    pub(crate) root: PathBuf,
    /// The image's environment variables.
    pub(crate) variables: Vec<(String, String)>,
    /// Describes the image's settings that have no effect here.
    pub notes: Vec<String>,
}

/// An entry of `names.json`, which maps each image name to an installed image.
#[derive(Clone, Debug, Deserialize, Serialize)]
struct Named {
    id: String,
    pinned: String,
}

/// The images of one runner.
#[derive(Clone, Debug)]
pub struct Images {
    state: StateDir,
    folder: PathBuf,
}

/// An empty private folder to work in, and the lock that must be held while changing the images.
struct Staging {
    // Fields are dropped in order, so the folder is deleted before the lock is released.
    folder: ScratchDir,
    _lock: File,
}

impl Images {
    /// Opens the images in a state folder.
    pub fn new(state: &StateDir) -> Self {
        Self { state: state.clone(), folder: state.path("images") }
    }

    /// Returns an image, fetching and unpacking it if it isn't installed. This may contact the registry that the name
    /// refers to. A tag is looked up each time, unless an image was installed under that name.
    pub fn get(&self, image: &ImageRef) -> Result<Image> {
        if let ImageRef::Name(name) = image {
            if let Some(image) = self.find(name)? {
                return Ok(image);
            }
            if name.starts_with(ID_PREFIX) || name == DEFAULT_IMAGE {
                return Err(Error::environment(format!(
                    "this runner doesn't have the image {name}; add it with `lectern-runner image install`"
                )));
            }
        }
        self.install(image, None)
    }

    /// Returns the installed image with this name or ID.
    pub fn find(&self, name: &str) -> Result<Option<Image>> {
        let is_id = name.strip_prefix(ID_PREFIX).is_some_and(|hex| hex.len() == 64 && hex::decode(hex).is_ok());
        // If the reference has a digest, ignore its tag. The digest already identifies the image.
        let name = &match reference::split(name) {
            (repository, Some(digest)) => format!("{repository}@{digest}"),
            (_, None) => name.to_owned(),
        };
        let named =
            if is_id { Some(Named { id: name.into(), pinned: name.into() }) } else { self.names()?.remove(name) };
        named.filter(|named| self.path(&named.id).exists()).map(|named| self.load(named)).transpose()
    }

    /// Fetches and unpacks an image, and gives it a name.
    pub fn install(&self, image: &ImageRef, name: Option<&str>) -> Result<Image> {
        let staging = self.lock()?;
        let source = match image {
            ImageRef::File(path) => Source::file(staging.folder.path(), path)?,
            ImageRef::Name(reference) => Source::registry(staging.folder.path(), reference)?,
        };
        self.add(&staging, &source, name)
    }

    /// Builds and installs the default image. With `save`, also writes it to a file for other runners.
    pub fn install_default(&self, mirrors: &Mirrors, name: &str, save: Option<&Path>) -> Result<Image> {
        // Check now that the file is writable, so that a wrong path doesn't fail after minutes of building.
        if let Some(file) = save {
            let opened = File::options().create(true).append(true).open(file);
            opened.map_err(|error| Error::io(file, error))?;
        }
        let staging = self.lock()?;
        default::build(staging.folder.path(), mirrors)?;
        let source = Source::layout(staging.folder.path())?;
        let image = self.add(&staging, &source, Some(name))?;
        if let Some(file) = save {
            source.save(staging.folder.path(), file)?;
        }
        Ok(image)
    }

    /// Lists the ID and the names of each installed image.
    pub fn list(&self) -> Result<BTreeMap<String, Vec<String>>> {
        let entries = fs::read_dir(&self.folder).into_iter().flatten().flatten();
        let folders = entries.filter(|entry| entry.path().join("config.json").exists());
        let mut images: BTreeMap<String, Vec<String>> =
            folders.map(|entry| (format!("{ID_PREFIX}{}", entry.file_name().display()), Vec::new())).collect();
        for (name, named) in self.names()? {
            if let Some(names) = images.get_mut(&named.id) {
                names.push(name);
            }
        }
        Ok(images)
    }

    /// Deletes the image with this name or ID, and all of its names. Returns the ID.
    pub fn remove(&self, name: &str) -> Result<String> {
        let staging = self.lock()?;
        let Some(image) = self.find(name)? else {
            return Err(Error::rejected(
                Reason::NotFound,
                format!("no image is named {name}; see `lectern-runner image list`"),
            ));
        };
        let mut names = self.names()?;
        names.retain(|_, named| named.id != image.id);
        self.save_names(&staging, &names)?;
        let path = self.path(&image.id);
        fs::rename(&path, staging.folder.path().join("removed")).map_err(|error| Error::io(&path, error))?;
        Ok(image.id)
    }

    fn add(&self, staging: &Staging, source: &Source, name: Option<&str>) -> Result<Image> {
        let id = import::sha256(&source.config);
        let path = self.path(&id);
        if !path.exists() {
            let staged = staging.folder.path().join("image");
            self.state.create_folder(&staged)?;
            source.unpack(staging.folder.path(), "image/root")?;
            let finish = || {
                fs::write(staged.join("config.json"), &source.config)?;
                self.state.shift_owners(&staged)?;
                lectern_base::atomic_file::publish(&staged, &path)
            };
            finish().map_err(|error| Error::io(&path, error))?;
        }
        let named = Named { pinned: source.pinned.clone().unwrap_or_else(|| id.clone()), id };
        let mut index = self.names()?;
        for name in name.into_iter().chain(source.pinned.as_deref()) {
            index.insert(name.into(), named.clone());
        }
        self.save_names(staging, &index)?;
        self.load(named)
    }

    fn load(&self, Named { id, pinned }: Named) -> Result<Image> {
        let path = self.path(&id).join("config.json");
        let config = fs::read(&path).map_err(|error| Error::io(&path, error))?;
        let config: serde_json::Value = serde_json::from_slice(&config).unwrap_or_default();
        let lines = config["config"]["Env"].as_array().into_iter().flatten().filter_map(|line| line.as_str());
        let pairs = lines.filter_map(|line| line.split_once('=')).filter(|(name, _)| !name.is_empty());
        let variables = pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        let ignored = [("User", "run as root"), ("WorkingDir", "start in the folder of their format")];
        let notes = ignored.into_iter().filter_map(|(key, instead)| {
            let value =
                config["config"][key].as_str().filter(|it| !["", "/", "root", "0", "/autograder"].contains(it))?;
            Some(format!("The image's {key}, {}, is ignored. Tests {instead}.", lectern_frontend::text::clean(value)))
        });
        Ok(Image { root: self.path(&id).join("root"), id, pinned, variables, notes: notes.collect() })
    }

    fn path(&self, id: &str) -> PathBuf {
        self.folder.join(id.trim_start_matches(ID_PREFIX))
    }

    fn names(&self) -> Result<BTreeMap<String, Named>> {
        let path = self.folder.join("names.json");
        match fs::read(&path) {
            Ok(text) => serde_json::from_slice(&text).map_err(|error| Error::io(&path, error.into())),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(BTreeMap::new()),
            Err(error) => Err(Error::io(&path, error)),
        }
    }

    fn save_names(&self, staging: &Staging, names: &BTreeMap<String, Named>) -> Result<()> {
        let (staged, path) = (staging.folder.path().join("names.json"), self.folder.join("names.json"));
        let save = || -> io::Result<()> {
            serde_json::to_writer_pretty(File::create(&staged)?, names)?;
            lectern_base::atomic_file::publish(&staged, &path)
        };
        save().map_err(|error| Error::io(&path, error))
    }

    /// Locks the images against changes by other threads and processes, and creates an empty staging folder. Blocks
    /// until the lock is free.
    fn lock(&self) -> Result<Staging> {
        let folder = self.folder.join("staging");
        let lock = || -> io::Result<Staging> {
            fs::create_dir_all(&self.folder)?;
            let lock = File::create(self.folder.join("lock"))?;
            lock.lock()?;
            // Delete any staging folder that a killed process left behind.
            drop(ScratchDir::adopt(folder.clone()));
            // Keep other users out. An image's files may be setuid root until their owners are shifted into the
            // sandbox's ID range.
            DirBuilder::new().mode(0o700).create(&folder)?;
            Ok(Staging { folder: ScratchDir::adopt(folder.clone()), _lock: lock })
        };
        lock().map_err(|error| Error::io(&self.folder, error))
    }
}
