//! Makes `lectern-check` available in sandboxes.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_session::{Error, Result};

use crate::contracts::workspace::{PROGRAMS, Workspace};
use crate::environment::state::StateDir;
use crate::environment::system::System;

const NAME: &str = "lectern-check";
/// The folder in a sandbox with the helper's own libraries.
const LIBRARIES: &str = "/run/lectern/lib";

/// The program with which checkers isolate a student's program from the tests.
#[derive(Debug)]
pub(crate) struct Helper {
    program: PathBuf,
    /// The host's shared libraries that the program needs, including the dynamic loader.
    libraries: Vec<PathBuf>,
}

impl Helper {
    /// Copies the helper to the state folder, since sandboxed programs may lack access to the install folder.
    pub fn install(state: &StateDir) -> Result<Option<Self>> {
        // Also look one folder up, because test binaries are in a subfolder.
        let exe = std::env::current_exe().unwrap_or_default();
        let mut candidates = exe.ancestors().skip(1).take(2).map(|folder| folder.join(NAME));
        let Some(original) = candidates.find(|path| path.is_file()) else { return Ok(None) };
        let program = state.path(format!("{NAME}-{}", env!("CARGO_PKG_VERSION")));
        let content = fs::read(&original).map_err(|error| Error::io(&original, error))?;
        if fs::read(&program).ok().as_ref() != Some(&content) {
            let temp_path = state.path(format!("{NAME}.{}", std::process::id()));
            state.write(&temp_path, &content, true)?;
            lectern_atomic_file::publish(&temp_path, &program).map_err(|error| Error::io(&program, error))?;
        }
        let listed = Command::new("ldd").arg(&original).env_remove("LD_LIBRARY_PATH").env_remove("LD_PRELOAD").output();
        let listed = listed.map(|it| String::from_utf8_lossy(&it.stdout).into_owned()).unwrap_or_default();
        let libraries = listed.split_whitespace().filter(|word| word.starts_with('/')).map(PathBuf::from).collect();
        Ok(Some(Self { program, libraries }))
    }

    /// Puts the helper into the workspace's `PATH`. An image may have another C library, so there it brings the host's.
    pub fn add_to(&self, workspace: &mut Workspace, system: &System) -> Result<()> {
        let loader = self.libraries.iter().filter_map(|it| it.file_name()?.to_str()).find(|it| it.starts_with("ld-"));
        let Some(loader) = loader.filter(|_| *system != System::Host) else {
            workspace.mount_read_only(&self.program, &Path::new(PROGRAMS).join(NAME));
            return Ok(());
        };
        for library in &self.libraries {
            workspace.mount_read_only(library, &Path::new(LIBRARIES).join(library.file_name().unwrap_or_default()));
        }
        workspace.mount_read_only(&self.program, &Path::new(LIBRARIES).join(NAME));
        let script =
            format!("#!/bin/sh\nexec {LIBRARIES}/{loader} --library-path {LIBRARIES} {LIBRARIES}/{NAME} \"$@\"\n");
        workspace.add_program(NAME, &script)
    }
}
