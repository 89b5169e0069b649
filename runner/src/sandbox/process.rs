//! Starts a program in a sandbox, enforces its limits, and reports how it ended.
//!
//! If the runner is root, the sandbox's users map to unused host user IDs, which [`user_ids`]
//! chooses. Tests can then start students' programs as a different user. If the runner is not root, the sandbox has a
//! single user, which maps to the runner's user.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::io::{self, PipeReader, Write as _};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use lectern_frontend::session::{Error, Result};
use rustix::process::{Pid, PidfdFlags, Signal, pidfd_open, pidfd_send_signal};

use crate::sandbox::capture::Captured;
use crate::sandbox::cgroup::{self, Cgroup};
use crate::sandbox::limits::{LimitReached, Limits, MAX_FILES};
use crate::sandbox::overlay::Overlays;
use crate::sandbox::process_group::ProcessGroup;
use crate::sandbox::safe_folder::{Folder, Size};
use crate::sandbox::stopwatch::{Sample, Stopwatch};
use crate::sandbox::usage::{self, ProcessTree};
use crate::sandbox::{Sandbox, seccomp, user_ids};

/// Ends the error of a sandbox that doesn't start.
pub(crate) const CHECK_HINT: &str = "; to find out why, run `lectern-runner check`";

/// The maximum interval between checks of a run's resource usage.
const MAX_POLL_INTERVAL: Duration = Duration::from_millis(50);
const DISK_POLL_INTERVAL: Duration = Duration::from_millis(400);
/// How long to wait for the sandbox's user namespace to be created.
const START_TIMEOUT: Duration = Duration::from_secs(20);

/// The shell script that starts bubblewrap in the new user namespace.
///
/// The script waits for a line on stdin, which signals that the user IDs are mapped. The script then closes inherited
/// file descriptors, forbids nested user namespaces, sets the usual umask, switches to user 0 and executes the other
/// arguments.
///
/// `$0` is the file where bubblewrap records whether the program started. `$1` is the `setpriv` flag that keeps or
/// clears supplementary groups.
const LAUNCH_SCRIPT: &str = r#"read -r _ || exit 1
for open in /proc/self/fd/*; do open=${open##*/}; [ "$open" -le 2 ] || eval "exec $open>&-"; done
echo 0 > /proc/sys/user/max_user_namespaces || exit 1
umask 022
groups=$1; shift
exec setpriv --reuid 0 --regid 0 "$groups" "$@" 3>>"$0""#;

/// How user IDs in a sandbox map to user IDs on the host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserMapping {
    /// Maps to the range of IDs that starts with this one. Requires root.
    Shifted(u32),
    /// Maps each ID to itself. The only privilege that this grants on the host is file access. Used to install
    /// packages.
    Identity,
    /// Maps user 0 to the user who started the runner. The sandbox has no other users.
    CurrentUser,
}

impl UserMapping {
    /// Returns the host ID of the sandbox's root user and group, or `None` if they are the runner's own.
    pub fn root_on_host(self) -> Option<u32> {
        match self {
            Self::Shifted(base) => Some(base),
            Self::Identity => Some(0),
            Self::CurrentUser => None,
        }
    }

    /// Makes the sandbox's root the owner of a file or folder.
    pub fn give_to_root(self, path: &Path) -> io::Result<()> {
        std::os::unix::fs::lchown(path, self.root_on_host(), self.root_on_host())
    }
}

/// A program to run in a sandbox.
#[derive(Debug)]
pub struct Program<'a> {
    /// The sandbox to run in.
    pub sandbox: &'a Sandbox,
    /// The program and its arguments.
    pub command: Vec<OsString>,
    /// The data to write to stdin.
    pub input: Vec<u8>,
    /// Whether to merge stderr into stdout, preserving the order of writes.
    pub merge_stderr: bool,
    /// How the sandbox's user IDs map to the host's.
    pub users: UserMapping,
    /// The resource limits to enforce.
    pub limits: &'a Limits,
    /// The host folder that receives all of the program's writes. Its size counts towards the disk limit.
    pub scratch_dir: &'a Path,
}

/// Divides a program's work into parts, each of which gets the time limits anew.
#[derive(Clone, Copy)]
pub(crate) struct Parts<'a> {
    /// Returns the index of the part that is running.
    pub current: &'a dyn Fn() -> usize,
    /// The wall-clock limit of all parts together.
    pub timeout: Duration,
}

/// The exit code and output of a finished program.
#[derive(Debug)]
pub struct ProgramResult {
    /// The exit code, or 128 plus the signal number if a signal killed the program.
    pub code: i32,
    /// The limit that stopped the program, or one of its processes.
    pub limit_reached: Option<LimitReached>,
    /// True if the program reached the wall-clock limit while it was starved of CPU.
    pub was_starved: bool,
    /// The captured stdout, including stderr if the two were merged.
    pub output: Captured,
    /// The captured stderr. Empty if it was merged into stdout.
    pub errors: Captured,
}

impl Program<'_> {
    /// Runs the program and waits for it to finish. An error means that the sandbox couldn't be started, so nothing
    /// ran.
    pub fn run(self, bubblewrap: &Path) -> Result<ProgramResult> {
        self.run_in_parts(bubblewrap, Parts { current: &|| 0, timeout: Duration::MAX })
    }

    /// Runs a program whose time limits apply to each of its `parts`.
    pub(crate) fn run_in_parts(self, bubblewrap: &Path, parts: Parts<'_>) -> Result<ProgramResult> {
        let start_error = |error: io::Error| Error::environment(format!("the sandbox can't be started: {error}"));
        let status = self.scratch_dir.join("status");
        fs::write(&status, "").map_err(|error| Error::io(&status, error))?;
        let delegated = cgroup::delegated();
        let process_group = ProcessGroup::new().map_err(start_error)?;
        let (mut child, output, errors) = self.start(bubblewrap, &status, &process_group).map_err(start_error)?;
        let configured = self.configure_child(&mut child, delegated.as_deref());
        let mut stopwatch = Stopwatch::default();
        let watched = match &configured {
            Ok(group) => self
                .send_input(&mut child)
                .and_then(|()| watch(&mut child, self.limits, self.scratch_dir, group.as_ref(), parts, &mut stopwatch))
                .map_err(|error| error.to_string()),
            Err(error) => Err(error.to_string()),
        };
        let exit_status = kill_and_wait(&mut child).map_err(start_error)?;
        drop(process_group);
        // Remove the run's cgroup, which is now empty.
        drop(configured);
        let join_reader =
            |reader: JoinHandle<io::Result<Captured>>| reader.join().unwrap_or_else(|_| Ok(Captured::default()));
        let (output, errors) = (join_reader(output).map_err(start_error)?, join_reader(errors).map_err(start_error)?);
        let limit_reached = watched.map_err(|error| {
            let message = if self.merge_stderr { output.text() } else { errors.text() };
            Error::environment(format!("the sandbox can't be started: {error} {}", message.trim()))
        })?;
        let is_started = fs::read_to_string(&status).is_ok_and(|status| status.contains("\"exit-code\""));
        if !is_started && limit_reached.is_none() {
            let message = if self.merge_stderr { output.text() } else { errors.text() };
            let message = message.trim().trim_start_matches("bwrap: ");
            return Err(Error::environment(format!("the sandbox can't be started: {message}{CHECK_HINT}")));
        }
        let was_starved = matches!(limit_reached, Some(LimitReached::Wall(_))) && stopwatch.is_starved();
        Ok(ProgramResult { code: exit_code(exit_status), limit_reached, was_starved, output, errors })
    }

    /// Spawns the process that will execute bubblewrap. Also starts threads that read the process's stdout and stderr.
    fn start(&self, bubblewrap: &Path, status: &Path, group: &ProcessGroup) -> io::Result<(Child, Reader, Reader)> {
        let groups = if self.users == UserMapping::CurrentUser { "--keep-groups" } else { "--clear-groups" };
        let (output, output_end) = io::pipe()?;
        let (errors, errors_end) = io::pipe()?;
        let mut command = Command::new("unshare");
        command.args(["--user", "--mount", "--keep-caps", "bash", "-c", LAUNCH_SCRIPT]).arg(status).arg(groups);
        let overlays = Overlays::prepare(self.sandbox, self.scratch_dir, self.users)?;
        let filter = overlays.folder.join("seccomp");
        fs::write(&filter, seccomp::filter())?;
        self.users.give_to_root(&filter)?;
        let mount = format!("cd \"$0\"\n{}exec 4<seccomp\ncd /\nexec prlimit \"$@\"", overlays.script);
        command.args(["sh", "-ec", &mount]).arg(&overlays.folder);
        command.args(resource_limits(self.limits)).arg(bubblewrap);
        command
            .args(["--json-status-fd", "3", "--seccomp", "4"])
            .args(overlays.sandbox.arguments())
            .arg("--")
            .args(&self.command);
        command.current_dir("/").stdin(Stdio::piped()).env("LC_ALL", "C.UTF-8");
        command.stderr(if self.merge_stderr { output_end.try_clone()? } else { errors_end }).stdout(output_end);
        group.include(&mut command);
        let child = command.spawn()?;
        // Close this process's copies of the pipes' write ends, so that the readers can reach EOF.
        drop(command);
        Ok((child, spawn_reader(output), spawn_reader(errors)))
    }

    /// Maps the child's user IDs and moves it into a cgroup, if one is available. The child waits until `send_input`
    /// releases it.
    fn configure_child(&self, child: &mut Child, delegated: Option<&Path>) -> io::Result<Option<Cgroup>> {
        let process = PathBuf::from(format!("/proc/{}", child.id()));
        let (own, began) = (fs::read_link("/proc/self/ns/user")?, Instant::now());
        while fs::read_link(process.join("ns/user"))? == own {
            if child.try_wait()?.is_some() || began.elapsed() > START_TIMEOUT {
                return Err(io::Error::other("no user namespace;"));
            }
            thread::sleep(Duration::from_millis(1));
        }
        let (user, group) = (rustix::process::getuid().as_raw(), rustix::process::getgid().as_raw());
        let map = |own: u32| match self.users {
            UserMapping::Shifted(base) => format!("0 {base} {}\n", user_ids::COUNT),
            UserMapping::Identity => format!("0 0 {}\n", user_ids::COUNT),
            UserMapping::CurrentUser => format!("0 {own} 1\n"),
        };
        if self.users == UserMapping::CurrentUser {
            fs::write(process.join("setgroups"), "deny")?;
        }
        fs::write(process.join("uid_map"), map(user))?;
        fs::write(process.join("gid_map"), map(group))?;
        let Some(delegated) = delegated else { return Ok(None) };
        let group = Cgroup::new(delegated, &format!("run-{}", child.id()), self.limits)?;
        group.add(child.id())?;
        Ok(Some(group))
    }

    /// Signals the waiting child to continue, then writes the program's input.
    fn send_input(&self, child: &mut Child) -> io::Result<()> {
        let mut stdin = child.stdin.take().ok_or_else(|| io::Error::other("no standard input"))?;
        stdin.write_all(b"\n")?;
        let input = self.input.clone();
        // Write on a separate thread, since the program may never read its input. The thread ends when the program
        // exits, if not sooner.
        thread::spawn(move || drop(stdin.write_all(&input)));
        Ok(())
    }
}

type Reader = JoinHandle<io::Result<Captured>>;

fn spawn_reader(pipe: PipeReader) -> Reader {
    thread::spawn(move || Captured::read(pipe))
}

/// Returns the `prlimit` arguments for the per-process limits that the kernel enforces. The CPU limit has some slack,
/// so that `watch` detects excess usage before the kernel does.
///
/// Memory is limited by the cgroup and by `watch` instead. `RLIMIT_DATA` counts memory that is only reserved, and a
/// program built with `-fsanitize=address` reserves terabytes.
fn resource_limits(limits: &Limits) -> Vec<OsString> {
    let limit = |name: &str, value: u64| (value != u64::MAX).then(|| format!("--{name}={value}").into());
    // The kernel samples CPU time for this limit, and can overcount on a busy machine. If the kernel killed a process
    // first, a test would fail without naming the limit.
    let cpu = limits.cpu.as_secs().saturating_mul(2).saturating_add(2);
    [
        limit("cpu", if limits.cpu == Duration::MAX { u64::MAX } else { cpu }),
        limit("nproc", limits.processes),
        limit("fsize", limits.file),
        limit("core", 0),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// Polls until the program exits or reaches a limit. Returns the limit that was reached, if any.
///
/// At the memory limit, only the largest processes are killed, so that a checker can go on to its next test.
fn watch(
    child: &mut Child,
    limits: &Limits,
    scratch_dir: &Path,
    group: Option<&Cgroup>,
    parts: Parts<'_>,
    stopwatch: &mut Stopwatch,
) -> io::Result<Option<LimitReached>> {
    let (began, mut last_disk_check) = (Instant::now(), Instant::now());
    let files = Folder::open(scratch_dir)?;
    let mut tree = ProcessTree::new(child.id());
    let mut memory_limit = None;
    loop {
        // Poll more often at first, since most runs are short.
        thread::sleep(MAX_POLL_INTERVAL.min(began.elapsed() / 4 + Duration::from_millis(1)));
        let status = child.try_wait()?;
        let process_limit = group.is_some_and(Cgroup::has_refused_process).then_some(LimitReached::Processes);
        if group.is_some_and(Cgroup::has_killed_for_memory) {
            memory_limit = Some(LimitReached::Memory);
        }
        if let Some(status) = status {
            // A checker that succeeded has handled a program that couldn't start more processes.
            return Ok(memory_limit.or(process_limit.filter(|_| !status.success())));
        }
        if process_limit.is_some() {
            return Ok(process_limit);
        }

        let usage = tree.measure();
        let part = (parts.current)();
        stopwatch.record(Sample { wall: began.elapsed(), cpu: usage.cpu, is_active: usage.is_active, part });
        let timeout = (began.elapsed() >= parts.timeout).then_some(LimitReached::Wall(parts.timeout));
        match stopwatch.limit_reached(limits).or(timeout) {
            Some(reached @ LimitReached::Wall(_)) => return Ok(memory_limit.or(Some(reached))),
            Some(reached) => return Ok(Some(reached)),
            None => {}
        }

        if usage.processes >= limits.processes {
            return Ok(Some(LimitReached::Processes));
        }
        if limits.memory != u64::MAX && group.is_none() {
            for id in usage.over_memory_limit(limits.memory) {
                kill(id);
                memory_limit = Some(LimitReached::Memory);
            }
        }
        if limits.disk != u64::MAX && last_disk_check.elapsed() > DISK_POLL_INTERVAL {
            if let Some(reached) = check_disk_limit(files.size()?, limits) {
                return Ok(Some(reached));
            }
            last_disk_check = Instant::now();
        }
    }
}

fn check_disk_limit(size: Size, limits: &Limits) -> Option<LimitReached> {
    if size.is_too_deep {
        return Some(LimitReached::Depth);
    }
    (size.bytes > limits.disk || size.files > MAX_FILES).then_some(LimitReached::Files)
}

/// Kills the process and its sandbox if they are still running, and returns the exit status.
fn kill_and_wait(child: &mut Child) -> io::Result<ExitStatus> {
    if child.try_wait()?.is_none() {
        // Killing the sandbox's init process makes the kernel kill all other processes in the sandbox.
        usage::children(child.id()).into_iter().for_each(kill);
        child.kill()?;
    }
    child.wait()
}

/// Kills a process, unless it has ended.
fn kill(id: u32) {
    let pid = i32::try_from(id).ok().and_then(Pid::from_raw);
    if let Some(process) = pid.and_then(|pid| pidfd_open(pid, PidfdFlags::empty()).ok()) {
        let _ = pidfd_send_signal(process, Signal::KILL);
    }
}

fn exit_code(status: ExitStatus) -> i32 {
    use std::os::unix::process::ExitStatusExt as _;
    status.code().or_else(|| status.signal().map(|signal| 128 + signal)).unwrap_or(1)
}

/// Returns the arguments that run `line` with `/bin/sh`.
pub fn shell(line: impl AsRef<OsStr>) -> Vec<OsString> {
    vec!["/bin/sh".into(), "-c".into(), line.as_ref().into()]
}
