//! Writes the files of an installation, so that an interruption leaves each one complete or absent.

use std::fs;
use std::io;
use std::path::Path;

use crate::setup::{Error, Result};

/// Tests set this environment variable to the name of an installation step or of a file. After finishing that step or
/// writing that file, the process exits as if it had been killed.
const FAULT: &str = "LECTERN_FAULT_SETUP_AFTER";

/// Marks the end of an installation step. Exits the process if a test has asked to simulate a crash after this step.
pub fn step_done(step: &str) {
    if std::env::var(FAULT).is_ok_and(|chosen| chosen == step) {
        std::process::exit(137);
    }
}

/// Sets this process's umask to 022, which is what systemd gives a service.
///
/// Hardened servers use 027 or 077. A folder that root creates with that mask is closed to the service's user and to
/// sandboxes. Secrets are unaffected, because they are always created with a mode of their own.
pub fn use_standard_umask() {
    rustix::process::umask(rustix::fs::Mode::WGRP | rustix::fs::Mode::WOTH);
}

/// Creates a folder that only its owner can open, unless it exists.
pub fn create_folder(path: &Path) -> Result<()> {
    lectern_base::platform::fs::create_private_dir(path).map_err(|error| failed("create", path, &error))
}

/// Reads a text file.
pub fn read(path: &Path) -> Result<String> {
    fs::read_to_string(path).map_err(|error| failed("read", path, &error))
}

/// Replaces a file atomically and durably. Only its owner can read it.
pub fn write(path: &Path, text: &str) -> Result<()> {
    lectern_base::atomic_file::write(path, text.as_bytes(), 0o600).map_err(|error| failed("write", path, &error))?;
    step_done(&path.file_name().unwrap_or_default().to_string_lossy());
    Ok(())
}

/// Reads a file. If it doesn't exist, first writes the text that `create` returns.
pub fn read_or_create(path: &Path, create: impl FnOnce() -> Result<String>) -> Result<String> {
    if !path.try_exists().map_err(|error| failed("read", path, &error))? {
        write(path, &create()?)?;
    }
    read(path)
}

/// Returns 32 random bytes in hexadecimal, followed by a newline.
pub fn random_line() -> Result<String> {
    let mut bytes = [0; 32];
    getrandom::fill(&mut bytes).map_err(|error| format!("the system's random source failed: {error}"))?;
    Ok(format!("{}\n", hex::encode(bytes)))
}

pub(crate) fn failed(verb: &str, path: &Path, error: &io::Error) -> Error {
    format!("cannot {verb} {}: {error}", path.display()).into()
}
