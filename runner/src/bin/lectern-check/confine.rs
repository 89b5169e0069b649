//! Restricts this process with Landlock, and replaces it with the student's program.

use std::io::Write as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Command, ExitCode};

use landlock::{
    ABI, Access as _, AccessFs, CompatLevel, Compatible as _, PathBeneath, PathFd, Ruleset, RulesetAttr as _,
    RulesetCreatedAttr as _, RulesetError, Scope,
};

const USAGE: &str = "usage: lectern-check student COMMAND [ARGUMENT]…

Starts a student's program, which can only read the system and
/autograder/submission, and write to /tmp.

Keep answers out of those folders. Read the program's output through a pipe,
because it can replace any file in /tmp. Start compilers this way too.";
/// Folders whose files the student's program may read and execute.
const READABLE: [&str; 12] = [
    "/usr",
    "/bin",
    "/sbin",
    "/lib",
    "/lib32",
    "/lib64",
    "/etc",
    "/opt",
    "/proc",
    "/var",
    "/run/lectern",
    "/autograder/submission",
];
/// Folders that the student's program may write to.
const WRITABLE: [&str; 2] = ["/tmp", "/dev"];

pub fn main() -> ExitCode {
    let mut arguments = std::env::args_os().skip(1);
    let (command, program) = (arguments.next(), arguments.next());
    if command.as_ref().is_some_and(|arg| arg == "--help") {
        let _ = writeln!(std::io::stdout(), "{USAGE}");
        return ExitCode::SUCCESS;
    }
    let (Some(_), Some(program)) = (command.filter(|arg| arg == "student"), program) else {
        return fail(USAGE, 2);
    };
    if let Some(path) = find_inherited_file() {
        return fail(
            &format!("error: the checker has {path} open, and the program would inherit it. Close it first."),
            1,
        );
    }
    if let Err(error) = confine() {
        return fail(&format!("error: the program was not started, because this kernel cannot confine it: {error}"), 1);
    }
    let error = Command::new(&program).args(arguments).exec();
    fail(&format!("error: {}: {error}", program.display()), 127)
}

fn fail(message: &str, code: u8) -> ExitCode {
    // Ignore write errors: if stderr is closed, there is nowhere to report them.
    let _ = writeln!(std::io::stderr(), "{message}");
    ExitCode::from(code)
}

/// Returns the path of an open file under `/autograder` that the student's program would inherit, if any. Ignores
/// stdin, stdout and stderr, which the program is meant to inherit.
fn find_inherited_file() -> Option<String> {
    let open = std::fs::read_dir("/proc/self/fd").ok()?.flatten();
    let others = open.filter(|entry| !matches!(entry.file_name().to_str(), Some("0" | "1" | "2")));
    let mut paths = others.filter_map(|entry| std::fs::read_link(entry.path()).ok());
    paths.find(|path| path.starts_with("/autograder")).map(|path| path.display().to_string())
}

/// Permanently restricts this process to the folders in `READABLE` and `WRITABLE`.
fn confine() -> Result<(), RulesetError> {
    let (all, read) = (AccessFs::from_all(ABI::V6), AccessFs::from_read(ABI::V6));
    // Require Landlock ABI v1, because there is no protection without it. Restrictions from later ABI versions apply
    // only if the kernel supports them.
    let mut rules = Ruleset::default()
        .set_compatibility(CompatLevel::HardRequirement)
        .handle_access(AccessFs::from_all(ABI::V1))?
        .set_compatibility(CompatLevel::BestEffort)
        .handle_access(all)?
        .scope(Scope::from_all(ABI::V6))?
        .create()?;
    for (folders, access) in [(&READABLE[..], read), (&WRITABLE, all)] {
        for folder in folders.iter().filter(|folder| Path::new(folder).exists()) {
            if let Ok(open) = PathFd::new(folder) {
                rules = rules.add_rule(PathBeneath::new(open, access))?;
            }
        }
    }
    rules.restrict_self().map(drop)
}
