//! Guest mode: the program runs on an ssh gate on behalf of a remote user.
//!
//! The user has no files, editor or viewer on the gate, and anything written to disk is deleted when the connection
//! ends. The gate enables guest mode by giving the program a token (the gate pass) in an environment variable. Guest
//! mode applies to the whole process.

use std::io::{self, Write as _};
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use lectern_base::platform::process;
use lectern_client::Secret;

use crate::session::{Error, Result};
use crate::text;

/// The environment variable that holds the gate pass for this ssh connection.
pub const PASS_VARIABLE: &str = "LECTERN_GATE_PASS";
/// How long to wait for sshd to read a line of our output.
const SSHD_TIMEOUT: Duration = Duration::from_secs(20);

static PASS: LazyLock<Option<Secret>> =
    LazyLock::new(|| std::env::var(PASS_VARIABLE).ok().filter(|pass| !pass.is_empty()).map(Secret::new));

/// Returns true if this process runs in guest mode.
pub fn is_on() -> bool {
    PASS.is_some()
}

/// Returns the gate pass for this ssh connection, or `None` outside guest mode.
pub fn pass() -> Option<Secret> {
    PASS.clone()
}

/// Returns the error shown when a guest gives a file path.
pub fn no_file_access_error() -> Error {
    Error::local_file("the server can't read or write your files; use `-` for standard input or output")
}

/// Fails if standard input ended because the ssh connection broke. Without this check, a truncated essay would be
/// accepted as complete.
///
/// sshd signals a broken connection and a normal end of input in the same way. However, sshd only reads our output
/// while the connection is open. To test the connection, we write a line to standard error and wait for sshd to read
/// it.
pub fn require_whole_input(bytes: u64) -> Result<()> {
    let confirm = || -> io::Result<bool> {
        let mut stderr = process::unbuffered(&io::stderr())?;
        stderr.write_all(format!("Received {}.\n", text::size(bytes)).as_bytes())?;
        let started = Instant::now();
        while process::has_unread_bytes(&stderr)? {
            if started.elapsed() > SSHD_TIMEOUT {
                return Ok(false);
            }
            std::thread::sleep(Duration::from_millis(2));
        }
        Ok(true)
    };
    match confirm() {
        Ok(true) => Ok(()),
        Ok(false) | Err(_) => Err(Error::interrupted("the connection broke, so nothing was changed; try again")),
    }
}
