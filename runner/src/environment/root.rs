//! The writable root file system of a run: a [`System`], the layers that earlier runs left, and one layer that receives
//! all writes. The system and the earlier layers never change.

use std::ffi::OsString;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Component, Path, PathBuf};

use lectern_frontend::session::{Error, Result};

use crate::environment::network;
use crate::environment::state::{self, StateDir};
use crate::environment::system::{System, SystemParts};
use crate::sandbox::limits::Limits;
use crate::sandbox::process::{Program, UserMapping};
use crate::sandbox::safe_folder::Folder;
use crate::sandbox::{Mount, Sandbox, overlay};

/// The `PATH` to use unless the image sets its own.
const DEFAULT_PATH: &str = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
/// The folder with Lectern's replacement for `sudo`. It comes first in `PATH`, because the real `sudo` can't work in a
/// sandbox.
const FIRST_IN_PATH: &str = "/run/lectern/bin";
/// The contents of the sandbox's `/etc/hosts`. Images expect the container engine to provide this file.
const HOSTS: &str = "127.0.0.1 localhost sandbox\n::1 localhost\n";
/// The name of the layer's subfolder for changes to `/`. Separately mounted folders, such as `/usr`, get subfolders
/// under their own names, which never clash with this one.
const ROOT_PART: &str = "root";

/// A folder with the changes that a run made to a root file system.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Layer(PathBuf);

impl Layer {
    /// Refers to the layer in `folder`, which may not exist yet.
    pub fn new(folder: PathBuf) -> Self {
        Self(folder)
    }

    /// Returns the folder with this layer's changes to one mount. `part` is `ROOT_PART`, or a name such as `usr`.
    fn files(&self, part: &Path) -> PathBuf {
        self.0.join("files").join(part)
    }

    fn work(&self) -> PathBuf {
        self.0.join("work")
    }
}

/// A root file system that programs can write to.
#[derive(Debug)]
pub struct Root {
    state: StateDir,
    parts: SystemParts,
    variables: Vec<(String, String)>,
    layers: Vec<Layer>,
    writes: Layer,
    users: UserMapping,
}

impl Root {
    /// Creates a root file system by stacking `layers`, lowest first, on `system`. All changes go to the layer
    /// `writes`. They only count towards the disk limit if that layer is inside the program's scratch folder.
    pub fn new(state: &StateDir, system: &System, layers: &[Layer], writes: Layer) -> Result<Self> {
        Self::create(state, system, layers, writes, state.users())
    }

    /// Creates a root file system in which `setup.sh` can install packages.
    ///
    /// Without an image, the system files belong to the host's root user, and no other user can replace them. So in
    /// that case, a runner that runs as root keeps the host's user IDs instead of mapping them to unprivileged ones.
    pub fn for_setup(state: &StateDir, system: &System, writes: Layer) -> Result<Self> {
        let users = match (state.users(), system) {
            (UserMapping::Shifted(_), System::Host | System::Folder(_)) => UserMapping::Identity,
            (users, _) => users,
        };
        Self::create(state, system, &[], writes, users)
    }

    fn create(state: &StateDir, system: &System, layers: &[Layer], writes: Layer, users: UserMapping) -> Result<Self> {
        let parts = system.parts(state, users)?;
        let variables = if let System::Image(image) = system { image.variables.clone() } else { Vec::new() };
        let root = Self { state: state.clone(), parts, variables, layers: layers.to_vec(), writes, users };
        for part in root.parts.folders.iter().map(|folder| &*folder.name).chain([Path::new(ROOT_PART)]) {
            let folder = root.writes.files(part);
            state.create_folder(&folder)?;
            users.give_to_root(&folder).map_err(|error| Error::io(&folder, error))?;
        }
        root.create_folder("/root")?;
        let tmp = root.create_folder("/tmp")?;
        fs::set_permissions(&tmp, Permissions::from_mode(0o1777)).map_err(|error| Error::io(&tmp, error))?;
        root.write("/etc", "hosts", HOSTS.as_bytes())?;
        state.write(&root.writes.0.join("sudo"), include_bytes!("sudo.sh"), true)?;
        Ok(root)
    }

    /// Returns the user ID mapping that programs need in order to run in this file system.
    pub fn users(&self) -> UserMapping {
        self.users
    }

    /// Returns the value of `PATH` in the sandbox.
    pub fn path_variable(&self) -> String {
        let own = self.variables.iter().rfind(|(name, _)| name == "PATH");
        format!("{FIRST_IN_PATH}:{}:/run/lectern", own.map_or(DEFAULT_PATH, |(_, value)| value))
    }

    /// Returns the settings for a sandbox with this file system and no network. To override an environment variable,
    /// append it to `variables`: the last value wins.
    pub fn sandbox(&self, directory: &str) -> Sandbox {
        let overlay = |lower: &[PathBuf], part: &Path, at: PathBuf| {
            let layers = self.layers.iter().map(|layer| layer.files(part)).filter(|folder| folder.exists());
            let lower = lower.iter().cloned().chain(layers).collect();
            Mount::Overlay { lower, upper: self.writes.files(part), work: self.writes.work(), at }
        };
        let mut mounts = vec![overlay(std::slice::from_ref(&self.parts.base), Path::new(ROOT_PART), "/".into())];
        for folder in &self.parts.folders {
            let (from, at) = (folder.path.clone(), Path::new("/").join(&folder.name));
            mounts.push(match &folder.skeleton {
                Some(skeleton) => overlay(&[from, skeleton.clone()], &folder.name, at),
                None => Mount::ReadOnly { from, at },
            });
        }
        mounts.push(Mount::ReadOnly { from: self.writes.0.join("sudo"), at: Path::new(FIRST_IN_PATH).join("sudo") });

        let defaults = [("HOME", "/root"), ("USER", "root"), ("LANG", "C.UTF-8"), ("TERM", "dumb")];
        let mut variables: Vec<(String, OsString)> = defaults.map(|(name, value)| (name.into(), value.into())).into();
        variables.extend(self.variables.iter().map(|(name, value)| (name.clone(), value.into())));
        variables.push(("PATH".into(), self.path_variable().into()));
        Sandbox { mounts, variables, directory: directory.into(), ..Sandbox::default() }
    }

    /// Returns the settings for a sandbox that shares the host's network. Only approved scripts may run in it.
    pub fn online_sandbox(&self, directory: &str) -> Result<Sandbox> {
        let mut sandbox = Sandbox { network: true, ..self.sandbox(directory) };
        let of_host = |path: &str| fs::read(path).unwrap_or_default();
        self.write("/etc", "resolv.conf", &of_host("/etc/resolv.conf"))?;
        self.write("/etc", "hosts", &[HOSTS.as_bytes(), &of_host("/etc/hosts")].concat())?;
        if self.users == UserMapping::CurrentUser {
            // Tell apt to download as root. It normally switches to the user `_apt`, but this sandbox has only one
            // user.
            self.write("/etc/apt/apt.conf.d", "lectern", b"APT::Sandbox::User \"root\";\n")?;
        }
        network::add_host_settings(&mut sandbox, &self.state, &self.writes.0)?;
        Ok(sandbox)
    }

    /// Returns a program that runs as this file system's users, without input, and merges stderr into stdout.
    pub fn program<'a>(
        &self,
        sandbox: &'a Sandbox,
        command: Vec<OsString>,
        limits: &'a Limits,
        scratch_dir: &'a Path,
    ) -> Program<'a> {
        Program { sandbox, command, input: Vec::new(), merge_stderr: true, users: self.users, limits, scratch_dir }
    }

    /// Creates a folder in the sandbox, and returns its path on the host. Only use the path while no program runs.
    pub fn create_folder(&self, at: &str) -> Result<PathBuf> {
        let (top, path) = self.locate(at);
        overlay::create_folders(&top, &path, self.users).map_err(|error| Error::io(at, error))?;
        Ok(top.join(path))
    }

    /// Opens the host folder that holds the files that programs wrote under the sandbox path `at`.
    pub fn open_folder(&self, at: &str) -> Result<Folder> {
        let (top, path) = self.locate(at);
        let folder = Folder::open(&top).and_then(|top| top.open_folder(Path::new(".").join(path).as_os_str()));
        folder.map_err(|error| Error::io(at, error))
    }

    /// Finishes the layer with this file system's changes, so that later runs can use it as a lower layer.
    pub fn keep(self) -> Result<()> {
        let io_error = |error| Error::io(&self.writes.0, error);
        drop(state::ScratchDir::adopt(self.writes.work()));
        if self.users == UserMapping::Identity {
            self.state.shift_owners(&self.writes.0).map_err(io_error)?;
        }
        Ok(())
    }

    /// Returns the host folder that receives the writes to `at`, and the path of `at` inside that folder.
    fn locate(&self, at: &str) -> (PathBuf, PathBuf) {
        let path: PathBuf = Path::new(at).components().filter(|part| matches!(part, Component::Normal(_))).collect();
        for folder in &self.parts.folders {
            if let Ok(rest) = path.strip_prefix(&folder.name) {
                return (self.writes.files(&folder.name), rest.into());
            }
        }
        (self.writes.files(Path::new(ROOT_PART)), path)
    }

    fn write(&self, folder: &str, name: &str, content: &[u8]) -> Result<()> {
        let path = self.create_folder(folder)?.join(name);
        state::remove(&path).map_err(|error| Error::io(&path, error))?;
        self.state.write(&path, content, false)?;
        self.users.give_to_root(&path).map_err(|error| Error::io(&path, error))
    }
}
