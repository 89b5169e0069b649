//! lectern-check: starts a student's program for a checker, so that it can neither read the tests nor write the result.
//!
//! The program reads the system and the submission, and writes to `/tmp`. The kernel's Landlock enforces it, also for all that
//! the program starts.

use std::io::Write as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::{Command, ExitCode};

use landlock::{
    ABI, Access as _, AccessFs, CompatLevel, Compatible as _, PathBeneath, PathFd, Ruleset, RulesetAttr as _,
    RulesetCreatedAttr as _, RulesetError, Scope,
};

const USAGE: &str = "usage: lectern-check student COMMAND [ARGUMENT]…

Starts a student's program, which can neither read the tests nor write the
result. It reads the system and /autograder/submission, and writes to /tmp.";
/// The folders that the program may read and run.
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
/// The folders that it may change.
const WRITABLE: [&str; 2] = ["/tmp", "/dev"];

fn main() -> ExitCode {
    let mut arguments = std::env::args_os().skip(1);
    let (command, program) = (arguments.next(), arguments.next());
    if command.as_ref().is_some_and(|word| word == "--help") {
        let _ = writeln!(std::io::stdout(), "{USAGE}");
        return ExitCode::SUCCESS;
    }
    let (Some(_), Some(program)) = (command.filter(|word| word == "student"), program) else {
        return fail(USAGE, 2);
    };
    if let Some(open) = open_file() {
        return fail(
            &format!("error: the checker has {open} open, and the program would inherit it. Close it first."),
            1,
        );
    }
    if let Err(error) = confine() {
        return fail(&format!("error: the program was not started, because this kernel cannot confine it: {error}"), 1);
    }
    let error = Command::new(&program).args(arguments).exec();
    fail(&format!("error: {}: {error}", program.display()), 127)
}

fn fail(words: &str, code: u8) -> ExitCode {
    // If standard error is closed, nobody can be told.
    let _ = writeln!(std::io::stderr(), "{words}");
    ExitCode::from(code)
}

/// Finds a file of the checker that the program would inherit. Standard input, output and errors are meant for it.
fn open_file() -> Option<String> {
    let open = std::fs::read_dir("/proc/self/fd").ok()?.flatten();
    let others = open.filter(|entry| !matches!(entry.file_name().to_str(), Some("0" | "1" | "2")));
    let mut paths = others.filter_map(|entry| std::fs::read_link(entry.path()).ok());
    paths.find(|path| path.starts_with("/autograder")).map(|path| path.display().to_string())
}

/// Takes everything but the listed folders from this process, for good.
fn confine() -> Result<(), RulesetError> {
    let (all, read) = (AccessFs::from_all(ABI::V6), AccessFs::from_read(ABI::V6));
    // Rights that an older kernel does not know are left out; without the first version there is no protection.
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
