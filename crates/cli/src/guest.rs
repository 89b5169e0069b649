//! Guest mode: the program runs on an ssh gate for a person who is elsewhere.
//!
//! The person has no files, editor or viewer there, and everything on its disk is gone when the connection ends. The gate turns
//! the mode on by giving the program a pass. A process has one mode, like one time zone.

use std::fs::File;
use std::io::{self, Write as _};
use std::os::fd::AsFd as _;
use std::os::unix::fs::FileTypeExt as _;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use lectern_client::Secret;

use crate::{Error, Result, text};

/// The environment variable with the pass of the connection.
pub const PASS_VARIABLE: &str = "LECTERN_GATE_PASS";
/// The longest wait for sshd to read a line.
const SSHD_PATIENCE: Duration = Duration::from_secs(20);

static PASS: LazyLock<Option<Secret>> =
    LazyLock::new(|| std::env::var(PASS_VARIABLE).ok().filter(|pass| !pass.is_empty()).map(Secret::new));

/// Tells whether this process runs for a guest.
pub fn is_on() -> bool {
    PASS.is_some()
}

/// Returns the pass of the connection.
pub fn pass() -> Option<Secret> {
    PASS.clone()
}

/// Makes the error for a path that a guest named.
pub fn no_files() -> Error {
    Error::local_file("the server can't read or write your files; use `-` for standard input or output")
}

/// Refuses standard input that ended because the connection broke. Half an essay looks like a whole one.
///
/// sshd passes on the end of the input in the same way in both cases. But it reads our output only while the connection is open.
pub fn require_whole_input(bytes: u64) -> Result<()> {
    let confirm = || -> io::Result<bool> {
        let mut errors = File::from(io::stderr().as_fd().try_clone_to_owned()?);
        errors.write_all(format!("Received {}.\n", text::size(bytes)).as_bytes())?;
        let (is_pipe, started) = (errors.metadata()?.file_type().is_fifo(), Instant::now());
        while is_pipe && rustix::io::ioctl_fionread(&errors)? > 0 {
            if started.elapsed() > SSHD_PATIENCE {
                return Ok(false);
            }
            std::thread::sleep(Duration::from_millis(2));
        }
        Ok(true)
    };
    match confirm() {
        Ok(true) => Ok(()),
        Ok(false) | Err(_) => Err(Error::local_file("the connection broke, so nothing was changed; try again")),
    }
}
