//! The remote helper: gitremote-helpers(7), with its one capability `connect`.
//!
//! Git sends commands in lines. After `connect git-receive-pack` and an empty line as the answer, standard input and output
//! belong to that service.

use std::fs::File;
use std::io::{self, Read as _};
use std::os::fd::AsFd as _;

use lectern_cli::args::AssignmentRef;
use lectern_cli::{Error, Result, Session, output};

use crate::service::{self, Service};

/// The longest line that git sends.
const LINE_BYTES: usize = 4096;

/// Answers git's commands for an assignment.
pub async fn run(assignment: &AssignmentRef, session: &Session) -> Result<()> {
    loop {
        let line = read_line()?;
        match (&*line, line.strip_prefix("connect ").map(Service::named)) {
            ("", _) => return Ok(()),
            ("capabilities", _) => output::bytes(b"connect\n\n"),
            (_, Some(Some(service))) => {
                return service::serve(service, assignment, session, || output::bytes(b"\n")).await;
            }
            (_, Some(None)) => output::bytes(b"fallback\n"),
            _ => return Err(Error::usage("this program is for git: `git remote add lectern lectern::cs101/hw1`")),
        }
    }
}

/// Reads one line. Nothing behind it is taken: that is for the service.
fn read_line() -> Result<String> {
    let trouble = |error| Error::io("standard input", error);
    let mut input = File::from(io::stdin().as_fd().try_clone_to_owned().map_err(trouble)?);
    let (mut line, mut byte) = (Vec::new(), [0]);
    while input.read(&mut byte).map_err(trouble)? == 1 && byte != *b"\n" && line.len() < LINE_BYTES {
        line.extend(byte);
    }
    Ok(String::from_utf8_lossy(&line).into_owned())
}
