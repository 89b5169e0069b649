//! Runs each connection's program in its own Bubblewrap sandbox.
//!
//! The sandbox contains the system libraries, Lectern's programs, git (for git commands only), and an empty in-memory
//! home directory. It has no shell, and can't see the gate's files or other processes. It shares the host's network so
//! that it can reach the cluster and the tutor.

use std::ffi::OsString;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;

use lectern_frontend::session::{Error, Result};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::request::{GIT_HELPER, Request, STUDENT};
use crate::settings::Programs;
use crate::system;
use crate::users::Account;

/// The file name of this program.
pub const GATE: &str = "lectern-ssh";

const BIN_DIR: &str = "/usr/bin";
const HOME: &str = "/home/guest";
/// The size of the home directory. It must have room for both a packed and an unpacked copy of the largest file.
const HOME_BYTES: u64 = 256 << 20;
/// Host paths that are mounted read-only in the sandbox, if they exist.
const READ_ONLY_PATHS: [&str; 11] = [
    "/lib",
    "/lib64",
    "/usr/lib",
    "/usr/lib64",
    "/usr/libexec/git-core",
    "/usr/share/zoneinfo",
    "/etc/ld.so.cache",
    "/etc/localtime",
    "/etc/hosts",
    "/etc/resolv.conf",
    "/etc/nsswitch.conf",
];
/// Environment variables that are passed from the connection to the program.
const FORWARDED_ENV_VARS: [&str; 9] =
    ["TERM", "COLORTERM", "NO_COLOR", "LANG", "LC_ALL", "LC_CTYPE", "LC_TERMINAL", "LECTERN_PICTURES", "GIT_PROTOCOL"];
/// Resource limits. The limit on the number of processes and threads applies to the whole sandbox. The other limits
/// apply to each process.
const LIMITS: [(Resource, u64); 5] = [
    (Resource::Data, 512 << 20),
    (Resource::Cpu, 10 * 60),
    (Resource::Nproc, 64),
    (Resource::Nofile, 1024),
    (Resource::Core, 0),
];

/// Builds the command that runs a request in a new sandbox. Callers must pass secrets in the command's environment,
/// because any user can list a process's arguments.
pub fn command(programs: &Programs, request: &Request) -> Command {
    let mut bwrap = Command::new(&programs.bwrap);
    bwrap.args(["--unshare-all", "--share-net", "--unshare-user", "--disable-userns", "--die-with-parent"]);
    for path in READ_ONLY_PATHS {
        bwrap.args(["--ro-bind-try", path, path]);
    }
    let inside = |name: &str| Path::new(BIN_DIR).join(name);
    for name in [GATE, request.program] {
        bwrap.arg("--ro-bind").arg(programs.lectern.join(name)).arg(inside(name));
    }
    if request.program == GIT_HELPER {
        bwrap.arg("--ro-bind").arg(&programs.git).arg(inside("git"));
    }
    bwrap.args(["--proc", "/proc", "--dev", "/dev", "--size", &HOME_BYTES.to_string(), "--tmpfs", HOME]);
    // /dev and / are also in memory but have no size limit, so make them read-only.
    bwrap.args(["--remount-ro", "/dev", "--remount-ro", "/", "--chdir", HOME]);
    // Don't use `--new-session`, because the program needs the terminal's signals. Omitting the option is safe, since
    // no process outside the sandbox reads from that terminal.
    bwrap.arg("--").arg(inside(GATE)).args(["confine", "--"]).arg(inside(request.program)).args(&request.arguments);
    bwrap.env_clear().envs([("PATH", BIN_DIR), ("HOME", HOME), ("TMPDIR", HOME)]);
    bwrap.envs(FORWARDED_ENV_VARS.into_iter().filter_map(|name| Some((name, std::env::var_os(name)?))));
    bwrap
}

/// Sets the resource limits and replaces this process with `program`. Only returns on failure.
///
/// Must run inside the sandbox. If the limits were set outside, all connections would share one limit on the number of
/// processes.
pub fn confine(program: &[OsString]) -> Error {
    for (resource, limit) in LIMITS {
        let limit = Some(getrlimit(resource).maximum.map_or(limit, |hard| hard.min(limit)));
        if let Err(error) = setrlimit(resource, Rlimit { current: limit, maximum: limit }) {
            return Error::environment(format!("the limit {resource:?} cannot be set: {error}"));
        }
    }
    let Some((program, arguments)) = program.split_first() else { return Error::usage("name a program") };
    Error::io(program, Command::new(program).args(arguments).exec())
}

/// Checks that a user can run the student program in a sandbox.
pub fn check_usable(programs: &Programs, account: &Account) -> Result<()> {
    let mut command = command(programs, &Request { program: STUDENT, arguments: vec!["--version".into()] });
    system::output_of(command.uid(account.uid).gid(account.gid).current_dir("/")).map(drop).map_err(|error| {
        Error::environment(format!(
            "{error}\nThe sandbox needs bubblewrap 0.8 or later, and user namespaces for ordinary users. On Ubuntu, it \
             also needs the AppArmor profile: see docs/operating/ssh.md."
        ))
    })
}
