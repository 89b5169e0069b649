//! Helpers for running system programs and writing system files.

use std::ffi::OsStr;
use std::fs::{self, Permissions};
use std::io::ErrorKind;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, fchown};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lectern_base::atomic_file::Replacement;
use lectern_frontend::session::{Error, Result};

/// The directories to search for programs. `PATH` is ignored, because sshd must not run programs from an
/// administrator's home directory.
const SEARCH_DIRS: [&str; 6] = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/// Finds a program. If it is missing, the error names the Debian package to install.
pub fn find(program: &str, package: &str) -> Result<PathBuf> {
    let found = SEARCH_DIRS.iter().map(|folder| Path::new(folder).join(program)).find(|path| path.is_file());
    found.ok_or_else(|| Error::environment(format!("{program} is missing; install the package {package}")))
}

/// Runs a program with the given arguments and returns its standard output.
pub fn run<A: AsRef<OsStr>>(program: &Path, arguments: impl IntoIterator<Item = A>) -> Result<String> {
    output_of(Command::new(program).args(arguments))
}

/// Runs a command and returns its standard output. If the command fails, the error includes its standard error.
pub fn output_of(command: &mut Command) -> Result<String> {
    let program = PathBuf::from(command.get_program());
    let output = command.stdin(Stdio::null()).output().map_err(|error| Error::io(&program, error))?;
    if output.status.success() {
        return Ok(String::from_utf8_lossy(&output.stdout).into_owned());
    }
    let stderr = String::from_utf8_lossy(&output.stderr);
    Err(Error::environment(format!("{} failed ({}): {}", program.display(), output.status, stderr.trim())))
}

/// Fails if a user other than root could replace the program. sshd itself refuses to run such a program.
pub fn require_protected(program: &Path) -> Result<()> {
    for path in program.ancestors() {
        let metadata = fs::metadata(path).map_err(|error| Error::io(path, error))?;
        if metadata.uid() != 0 || metadata.mode() & 0o022 != 0 || metadata.mode() & 0o001 == 0 {
            return Err(Error::local_file(format!(
                "{} must belong to root, be writable only by root, and be open to everybody; install the programs in /usr/local/bin",
                path.display()
            )));
        }
    }
    Ok(())
}

/// Creates a world-readable directory, regardless of the umask.
pub fn make_folder(path: &Path) -> Result<()> {
    if path.is_dir() {
        return Ok(());
    }
    let made = fs::create_dir_all(path).and_then(|()| fs::set_permissions(path, Permissions::from_mode(0o755)));
    made.map_err(|error| Error::io(path, error))
}

/// Replaces a file atomically. If `group` is set, only the owner and that group can read the file.
pub fn write(path: &Path, text: &str, group: Option<u32>) -> Result<()> {
    let written = Replacement::new(path, text.as_bytes(), 0o600).and_then(|replacement| {
        let file = replacement.file();
        fchown(file, None, group)?;
        file.set_permissions(Permissions::from_mode(if group.is_some() { 0o640 } else { 0o644 }))?;
        replacement.commit()
    });
    written.map_err(|error| Error::io(path, error))
}

/// Deletes a file or directory. Returns true if it existed.
pub fn delete(path: &Path) -> Result<bool> {
    match if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) } {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        Err(error) => Err(Error::io(path, error)),
    }
}
