//! Starts a program in a sandbox, watches its limits, and judges its end.
//!
//! The program's users are not users of the machine. Started by root, user 0 in the sandbox is user [`FIRST_USER`] outside, and
//! tests can start students' programs as another user. Started by another user, there is only that user.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::io::{self, PipeReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use lectern_cli::{Error, Result};
use rustix::process::{Pid, PidfdFlags, Signal, pidfd_open, pidfd_send_signal};

use crate::beneath::{Folder, Size};
use crate::cgroup::{self, Group};
use crate::limits::MOST_FILES;
use crate::sandbox::Sandbox;
use crate::usage::{self, Usage};
use crate::{Captured, Limits, Reached};

/// User 0 of a sandbox that root has started.
pub const FIRST_USER: u32 = 100_000;
/// The users of such a sandbox.
const USERS: u32 = 65_536;
/// The longest pause between two looks at a run.
const LOOK: Duration = Duration::from_millis(50);
/// The pause between two counts of its files.
const COUNT: Duration = Duration::from_millis(400);
/// The time that the sandbox itself may take to start.
const START: Duration = Duration::from_secs(20);

/// Waits for its users, closes what this program has inherited, forbids further user namespaces, becomes user 0, and starts
/// bubblewrap, which writes to the file `$0` whether the program was started. `$1` keeps or clears the other groups of this user.
const ENTER: &str = r#"read -r _ || exit 1
for open in /proc/self/fd/*; do open=${open##*/}; [ "$open" -le 2 ] || eval "exec $open>&-"; done
echo 0 > /proc/sys/user/max_user_namespaces || exit 1
groups=$1; shift
exec setpriv --reuid 0 --regid 0 "$groups" prlimit "$@" 3>>"$0""#;

/// The users that own the files of a sandbox.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Users {
    /// Users that the machine does not have. Only root can give them.
    Foreign,
    /// The same numbers as on the machine, without their rights beyond files. Packages are installed with them.
    Same,
    /// The user who started this program, and nobody else.
    Own,
}

/// A program to run in a sandbox.
#[derive(Debug)]
pub struct Program<'a> {
    /// The system that it sees.
    pub sandbox: &'a Sandbox,
    /// The program and its arguments.
    pub command: Vec<OsString>,
    /// Its standard input.
    pub input: Vec<u8>,
    /// Whether its errors belong to its output, in order.
    pub is_merged: bool,
    /// Its users.
    pub users: Users,
    /// Its limits.
    pub limits: &'a Limits,
    /// The folder with everything that it writes.
    pub written: &'a Path,
}

/// The end of a program.
#[derive(Debug)]
pub struct Ended {
    /// The exit code; 128 and the number of the signal if it was killed.
    pub code: i32,
    /// The limit that ended it.
    pub reached: Option<Reached>,
    /// Its output.
    pub output: Captured,
    /// Its errors, if they are apart.
    pub errors: Captured,
}

impl Program<'_> {
    /// Runs the program to its end. An error means that there was no sandbox, and that nothing was run.
    pub fn run(self, bubblewrap: &Path) -> Result<Ended> {
        let trouble = |error: io::Error| Error::local_file(format!("the sandbox can't be started: {error}"));
        let status = self.written.join("status");
        fs::write(&status, "").map_err(|error| Error::io(&status, error))?;
        let delegated = cgroup::delegated();
        let (mut child, output, errors) = self.start(bubblewrap, &status).map_err(trouble)?;
        let entered = self.enter(&mut child, delegated.as_deref());
        let watched = match &entered {
            Ok(group) => self
                .feed(&mut child)
                .and_then(|()| watch(&mut child, self.limits, self.written, group.as_ref()))
                .map_err(|error| error.to_string()),
            Err(error) => Err(error.to_string()),
        };
        let ended = end(&mut child).map_err(trouble)?;
        // It is empty now.
        drop(entered);
        let joined =
            |reader: JoinHandle<io::Result<Captured>>| reader.join().unwrap_or_else(|_| Ok(Captured::default()));
        let (output, errors) = (joined(output).map_err(trouble)?, joined(errors).map_err(trouble)?);
        let reached = watched.map_err(|error| {
            let said = if self.is_merged { output.text() } else { errors.text() };
            Error::local_file(format!("the sandbox can't be started: {error} {}", said.trim()))
        })?;
        let is_started = fs::read_to_string(&status).is_ok_and(|status| status.contains("\"exit-code\""));
        if !is_started && reached.is_none() {
            let said = if self.is_merged { output.text() } else { errors.text() };
            let said = said.trim().trim_start_matches("bwrap: ");
            return Err(Error::local_file(format!(
                "the sandbox can't be started: {said}; to find out why, run `lectern-runner check`"
            )));
        }
        Ok(Ended { code: code(ended), reached, output, errors })
    }

    /// Starts the process that becomes bubblewrap, and readers of its output.
    fn start(&self, bubblewrap: &Path, status: &Path) -> io::Result<(Child, Reader, Reader)> {
        let groups = if self.users == Users::Own { "--keep-groups" } else { "--clear-groups" };
        let (output, output_end) = io::pipe()?;
        let (errors, errors_end) = io::pipe()?;
        let mut command = Command::new("unshare");
        command.args(["--user", "--keep-caps", "bash", "-c", ENTER]).arg(status).arg(groups);
        command.args(resource_limits(self.limits)).arg(bubblewrap);
        command.args(["--json-status-fd", "3"]).args(self.sandbox.arguments()).arg("--").args(&self.command);
        command.current_dir("/").stdin(Stdio::piped()).env("LC_ALL", "C.UTF-8");
        command.stderr(if self.is_merged { output_end.try_clone()? } else { errors_end }).stdout(output_end);
        let child = command.spawn()?;
        // The last writers of this process go with the command, so that the readers find an end.
        drop(command);
        Ok((child, read(output), read(errors)))
    }

    /// Gives the new process its users and its limits, before it does anything.
    fn enter(&self, child: &mut Child, delegated: Option<&Path>) -> io::Result<Option<Group>> {
        let process = PathBuf::from(format!("/proc/{}", child.id()));
        let (own, began) = (fs::read_link("/proc/self/ns/user")?, Instant::now());
        while fs::read_link(process.join("ns/user"))? == own {
            if child.try_wait()?.is_some() || began.elapsed() > START {
                return Err(io::Error::other("no user namespace;"));
            }
            thread::sleep(Duration::from_millis(1));
        }
        let (user, group) = (rustix::process::getuid().as_raw(), rustix::process::getgid().as_raw());
        let map = |own: u32| match self.users {
            Users::Foreign => format!("0 {FIRST_USER} {USERS}\n"),
            Users::Same => format!("0 0 {USERS}\n"),
            Users::Own => format!("0 {own} 1\n"),
        };
        if self.users == Users::Own {
            fs::write(process.join("setgroups"), "deny")?;
        }
        fs::write(process.join("uid_map"), map(user))?;
        fs::write(process.join("gid_map"), map(group))?;
        let Some(delegated) = delegated else { return Ok(None) };
        let group = Group::new(delegated, &format!("run-{}", child.id()), self.limits)?;
        group.add(child.id())?;
        Ok(Some(group))
    }

    /// Lets the process go on, and writes the program's input.
    fn feed(&self, child: &mut Child) -> io::Result<()> {
        let mut stdin = child.stdin.take().ok_or_else(|| io::Error::other("no standard input"))?;
        stdin.write_all(b"\n")?;
        let input = self.input.clone();
        // A program need not read its input. The thread ends with the program at the latest.
        thread::spawn(move || drop(stdin.write_all(&input)));
        Ok(())
    }
}

type Reader = JoinHandle<io::Result<Captured>>;

fn read(from: PipeReader) -> Reader {
    thread::spawn(move || Captured::read(from))
}

/// Returns the limits that the kernel checks for each process. The watch is to find out first.
fn resource_limits(limits: &Limits) -> Vec<OsString> {
    let limit = |name: &str, value: u64| (value != u64::MAX).then(|| format!("--{name}={value}").into());
    let cpu = limits.cpu.as_secs().saturating_add(2);
    [
        limit("cpu", if limits.cpu == Duration::MAX { u64::MAX } else { cpu }),
        limit("data", limits.memory.saturating_mul(2)),
        limit("nproc", limits.processes),
        limit("fsize", limits.file),
        limit("core", 0),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// Waits for the end of the program, or until it reaches a limit.
fn watch(child: &mut Child, limits: &Limits, written: &Path, group: Option<&Group>) -> io::Result<Option<Reached>> {
    let (began, mut counted) = (Instant::now(), Instant::now());
    let files = Folder::open(written)?;
    loop {
        // Most runs are short.
        thread::sleep(LOOK.min(began.elapsed() / 4 + Duration::from_millis(1)));
        let status = child.try_wait()?;
        let refused = group.and_then(Group::reached);
        if let Some(status) = status {
            // A checker may cope with what the kernel has refused to a student's program.
            return Ok(refused.filter(|_| !status.success()));
        }
        if refused.is_some() {
            return Ok(refused);
        }
        let usage = Usage::of(child.id());
        if usage.cpu >= limits.cpu {
            return Ok(Some(Reached::Cpu(limits.cpu)));
        }
        if began.elapsed() >= limits.wall {
            return Ok(Some(Reached::Wall(limits.wall)));
        }
        if usage.processes >= limits.processes {
            return Ok(Some(Reached::Processes));
        }
        if limits.memory != u64::MAX && usage.exceeds_memory(limits.memory) {
            return Ok(Some(Reached::Memory));
        }
        if limits.disk != u64::MAX && counted.elapsed() > COUNT {
            if let Some(reached) = too_large(files.size()?, limits) {
                return Ok(Some(reached));
            }
            counted = Instant::now();
        }
    }
}

fn too_large(size: Size, limits: &Limits) -> Option<Reached> {
    if size.is_too_deep {
        return Some(Reached::Depth);
    }
    (size.bytes > limits.disk || size.files > MOST_FILES).then_some(Reached::Files)
}

/// Ends the process and its sandbox, if it still runs.
fn end(child: &mut Child) -> io::Result<ExitStatus> {
    if child.try_wait()?.is_none() {
        // With the first process of a sandbox, the kernel ends all others.
        let first = usage::children(child.id()).into_iter().filter_map(|id| Pid::from_raw(i32::try_from(id).ok()?));
        for first in first.filter_map(|id| pidfd_open(id, PidfdFlags::empty()).ok()) {
            let _ = pidfd_send_signal(first, Signal::KILL);
        }
        child.kill()?;
    }
    child.wait()
}

fn code(status: ExitStatus) -> i32 {
    use std::os::unix::process::ExitStatusExt as _;
    status.code().or_else(|| status.signal().map(|signal| 128 + signal)).unwrap_or(1)
}

/// Returns the command that has a shell run a line.
pub fn shell(line: impl AsRef<OsStr>) -> Vec<OsString> {
    vec!["/bin/sh".into(), "-c".into(), line.as_ref().into()]
}
