//! Installs `lectern-check` where sandboxes can read it.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use lectern_frontend::session::{Error, Result};

use crate::environment::state::StateDir;

pub(crate) const NAME: &str = "lectern-check";

/// The program with which checkers isolate a student's program from the tests.
#[derive(Debug)]
pub(crate) struct Helper {
    pub program: PathBuf,
    /// The host's shared libraries that the program needs, including the dynamic loader.
    pub libraries: Vec<PathBuf>,
}

impl Helper {
    /// Copies the helper to the state folder, since sandboxed programs may lack access to the install folder.
    pub fn install(state: &StateDir) -> Result<Option<Self>> {
        let original = std::env::current_exe().unwrap_or_default().with_file_name(NAME);
        if !original.is_file() {
            return Ok(None);
        }

        let program = state.path(format!("{NAME}-{}", env!("CARGO_PKG_VERSION")));
        let content = fs::read(&original).map_err(|error| Error::io(&original, error))?;
        if fs::read(&program).ok().as_ref() != Some(&content) {
            let temp_path = state.path(format!("{NAME}.{}", std::process::id()));
            state.write(&temp_path, &content, true)?;
            lectern_base::atomic_file::publish(&temp_path, &program).map_err(|error| Error::io(&program, error))?;
        }
        let listed = Command::new("ldd").arg(&original).env_remove("LD_LIBRARY_PATH").env_remove("LD_PRELOAD").output();
        let listed = listed.map_or_default(|it| String::from_utf8_lossy(&it.stdout).into_owned());
        let libraries = listed.split_whitespace().filter(|word| word.starts_with('/')).map(PathBuf::from).collect();
        Ok(Some(Self { program, libraries }))
    }
}
