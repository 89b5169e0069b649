//! The part of prost-build 0.11 that raft-proto's build script calls.
//!
//! The original runs `protoc`, which nothing else in the build needs. This version parses with protox, like Lectern's own
//! contract, and generates the code with the current prost-build.

use std::io;
use std::path::{Path, PathBuf};

/// The settings of the code generator.
#[derive(Default)]
pub struct Config(current::Config);

impl Config {
    /// Creates the default settings.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the folder for the generated code.
    pub fn out_dir(&mut self, path: impl Into<PathBuf>) -> &mut Self {
        self.0.out_dir(path);
        self
    }

    /// Generates code for `files`, and looks for their imports in `includes`.
    pub fn compile_protos(&mut self, files: &[impl AsRef<Path>], includes: &[impl AsRef<Path>]) -> io::Result<()> {
        self.0.compile_fds(protox::compile(files, includes).map_err(io::Error::other)?)
    }
}
