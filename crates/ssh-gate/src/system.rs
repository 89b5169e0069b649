//! Finding and running this machine's programs, and writing its files.

use std::ffi::OsStr;
use std::fs::{self, Permissions};
use std::io::ErrorKind;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, fchown};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lectern_atomic_file::Replacement;
use lectern_cli::{Error, Result};

/// The folders with programs. `PATH` is not used: sshd must not run programs from an administrator's home.
const FOLDERS: [&str; 6] = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

/// Finds a program, or names the Debian package that has it.
pub fn find(program: &str, package: &str) -> Result<PathBuf> {
    let found = FOLDERS.iter().map(|folder| Path::new(folder).join(program)).find(|path| path.is_file());
    found.ok_or_else(|| Error::local_file(format!("{program} is missing; install the package {package}")))
}

/// Runs a program to its end, and returns what it printed.
pub fn run<A: AsRef<OsStr>>(program: &Path, arguments: impl IntoIterator<Item = A>) -> Result<String> {
    output_of(Command::new(program).args(arguments))
}

/// Runs a command to its end, and returns what it printed.
pub fn output_of(command: &mut Command) -> Result<String> {
    let program = PathBuf::from(command.get_program());
    let done = command.stdin(Stdio::null()).output().map_err(|error| Error::io(&program, error))?;
    if done.status.success() {
        return Ok(String::from_utf8_lossy(&done.stdout).into_owned());
    }
    let said = String::from_utf8_lossy(&done.stderr);
    Err(Error::local_file(format!("{} failed ({}): {}", program.display(), done.status, said.trim())))
}

/// Refuses a program that others than root can replace. sshd refuses to run it, too.
pub fn require_protected(program: &Path) -> Result<()> {
    for path in program.ancestors() {
        let found = fs::metadata(path).map_err(|error| Error::io(path, error))?;
        if found.uid() != 0 || found.mode() & 0o022 != 0 || found.mode() & 0o001 == 0 {
            return Err(Error::local_file(format!(
                "{} must belong to root, be writable only by root, and be open to everybody; install the programs in /usr/local/bin",
                path.display()
            )));
        }
    }
    Ok(())
}

/// Creates a folder that everybody can read, whatever the umask is.
pub fn make_folder(path: &Path) -> Result<()> {
    if path.is_dir() {
        return Ok(());
    }
    let made = fs::create_dir_all(path).and_then(|()| fs::set_permissions(path, Permissions::from_mode(0o755)));
    made.map_err(|error| Error::io(path, error))
}

/// Replaces a file in one step. With a `group`, only that group can read it.
pub fn write(path: &Path, text: &str, group: Option<u32>) -> Result<()> {
    let written = Replacement::new(path, text.as_bytes(), 0o600).and_then(|replacement| {
        let file = replacement.file();
        fchown(file, None, group)?;
        file.set_permissions(Permissions::from_mode(if group.is_some() { 0o640 } else { 0o644 }))?;
        file.sync_all()?;
        replacement.commit()
    });
    written.map_err(|error| Error::io(path, error))
}

/// Deletes a file or a folder. Returns whether it was there.
pub fn delete(path: &Path) -> Result<bool> {
    match if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) } {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
        Err(error) => Err(Error::io(path, error)),
    }
}
