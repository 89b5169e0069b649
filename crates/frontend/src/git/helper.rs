//! Implements the git remote helper protocol (see gitremote-helpers(7)). Only the `connect` capability is supported.
//!
//! Git sends one command per line. On `connect git-receive-pack`, the helper replies with an empty line and then hands
//! standard input and output over to that service.

use std::io::{self, Read as _};

use crate::features::coursework::starter;
use crate::git::local::Local;
use crate::git::service::{self, Caller, Service};
use crate::session::args::AssignmentRef;
use crate::session::{Error, Result, Session, output};

/// The maximum length of a command line from git.
const MAX_LINE_BYTES: usize = 4096;

/// Handles git's remote helper commands for an assignment. `remote` is the name of the git remote, such as `origin`.
pub async fn run(remote: String, assignment: &AssignmentRef, session: &Session) -> Result<()> {
    loop {
        let line = read_line()?;
        match (&*line, line.strip_prefix("connect ").map(Service::from_name)) {
            ("", _) => return Ok(()),
            ("capabilities", _) => output::bytes(b"connect\n\n"),
            (_, Some(Some(service))) => {
                let caller = Caller { remote, local: Local::find() };
                if let Some(folder) = caller.local.as_ref().and_then(Local::folder) {
                    starter::remember_clone(folder, assignment, session).await;
                }
                return service::serve(service, assignment, &caller, session, || output::bytes(b"\n")).await;
            }
            (_, Some(None)) => output::bytes(b"fallback\n"),
            _ => return Err(Error::usage("this program is for git: `git remote add lectern lectern::cs101/hw1`")),
        }
    }
}

/// Reads one line from standard input. Reads without buffering, since any later bytes belong to the git service.
fn read_line() -> Result<String> {
    let io_error = |error| Error::io("standard input", error);
    let mut input = lectern_base::platform::process::unbuffered(&io::stdin()).map_err(io_error)?;
    let (mut line, mut byte) = (Vec::new(), [0]);
    while input.read(&mut byte).map_err(io_error)? == 1 && byte != *b"\n" && line.len() < MAX_LINE_BYTES {
        line.extend(byte);
    }
    Ok(String::from_utf8_lossy(&line).into_owned())
}
