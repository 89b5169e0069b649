//! The sandbox of one connection.
//!
//! It has the system's libraries, our programs, git for those who use it, and an empty home in memory. It has no shell, none of the
//! gate's files, and no other processes. It shares the machine's network, to reach the cluster and the tutor.

use std::ffi::OsString;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;

use lectern_cli::{Error, Result};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::request::{GIT_HELPER, Request, STUDENT};
use crate::settings::Programs;
use crate::system;
use crate::users::Account;

/// This program.
pub const GATE: &str = "lectern-ssh";

const PROGRAMS: &str = "/usr/bin";
const HOME: &str = "/home/guest";
/// The size of the home: the largest file, packed and unpacked.
const HOME_BYTES: u64 = 256 << 20;
/// Paths that the sandbox can read, if the machine has them.
const SHARED: [&str; 11] = [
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
/// Variables of the connection that the program gets.
const PASSED_ON: [&str; 7] = ["TERM", "COLORTERM", "NO_COLOR", "LANG", "LC_ALL", "LC_CTYPE", "GIT_PROTOCOL"];
/// The limits of each process. Processes and threads are counted for the whole sandbox.
const LIMITS: [(Resource, u64); 5] = [
    (Resource::Data, 512 << 20),
    (Resource::Cpu, 10 * 60),
    (Resource::Nproc, 64),
    (Resource::Nofile, 1024),
    (Resource::Core, 0),
];

/// Makes the command that runs a request in a new sandbox. Secrets go into its environment, since everybody can list arguments.
pub fn command(programs: &Programs, request: &Request) -> Command {
    let mut bwrap = Command::new(&programs.bwrap);
    bwrap.args(["--unshare-all", "--share-net", "--unshare-user", "--disable-userns", "--die-with-parent"]);
    for path in SHARED {
        bwrap.args(["--ro-bind-try", path, path]);
    }
    let inside = |name: &str| Path::new(PROGRAMS).join(name);
    for name in [GATE, request.program] {
        bwrap.arg("--ro-bind").arg(programs.lectern.join(name)).arg(inside(name));
    }
    if request.program == GIT_HELPER {
        bwrap.arg("--ro-bind").arg(&programs.git).arg(inside("git"));
    }
    bwrap.args(["--proc", "/proc", "--dev", "/dev", "--size", &HOME_BYTES.to_string(), "--tmpfs", HOME]);
    // Both are in memory, too, and have no size.
    bwrap.args(["--remount-ro", "/dev", "--remount-ro", "/", "--chdir", HOME]);
    // No `--new-session`: the program needs the terminal's signals, and nothing outside reads from that terminal.
    bwrap.arg("--").arg(inside(GATE)).args(["confine", "--"]).arg(inside(request.program)).args(&request.arguments);
    bwrap.env_clear().envs([("PATH", PROGRAMS), ("HOME", HOME), ("TMPDIR", HOME)]);
    bwrap.envs(PASSED_ON.into_iter().filter_map(|name| Some((name, std::env::var_os(name)?))));
    bwrap
}

/// Sets the limits, and becomes the program. Set outside, the limit on processes would be one for all connections together.
pub fn confine(program: &[OsString]) -> Error {
    for (resource, most) in LIMITS {
        let most = Some(getrlimit(resource).maximum.map_or(most, |hard| hard.min(most)));
        if let Err(error) = setrlimit(resource, Rlimit { current: most, maximum: most }) {
            return Error::local_file(format!("the limit {resource:?} cannot be set: {error}"));
        }
    }
    let Some((program, arguments)) = program.split_first() else { return Error::usage("name a program") };
    Error::io(program, Command::new(program).args(arguments).exec())
}

/// Checks that a user can run the student program in a sandbox.
pub fn try_out(programs: &Programs, account: &Account) -> Result<()> {
    let mut command = command(programs, &Request { program: STUDENT, arguments: vec!["--version".into()] });
    system::output_of(command.uid(account.uid).gid(account.gid).current_dir("/")).map(drop).map_err(|error| {
        Error::local_file(format!(
            "{error}\nThe sandbox needs bubblewrap 0.8 or later, and user namespaces for ordinary users."
        ))
    })
}
