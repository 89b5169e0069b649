//! The machine's requirements for sandboxes, and how to meet those that are missing.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_cli::{Error, Result};

use crate::cgroup;
use crate::process::{Program, Users, shell};
use crate::sandbox::{Mount, Sandbox};
use crate::{Limits, State, System};

/// The first version of bubblewrap with overlays.
pub const OLDEST_BUBBLEWRAP: (u32, u32) = (0, 11);
/// Programs of util-linux that start a sandbox.
const HELPERS: [&str; 3] = ["unshare", "setpriv", "prlimit"];
const GET_BUBBLEWRAP: &str = "Debian 12 and later: `apt-get install bubblewrap`. Ubuntu 24.04 has 0.9: install a newer one from \
                              conda-forge or https://github.com/containers/bubblewrap, and name it in LECTERN_BWRAP";
const ALLOW_NAMESPACES: &str = "on Ubuntu 24.04 and later, allow lectern-runner to use user namespaces with an \
                                AppArmor profile (see docs/runner.md); in a container, run the runner on its host";

/// A machine that has the programs for sandboxes.
#[derive(Clone, Debug)]
pub struct Machine {
    bubblewrap: PathBuf,
}

/// Something that a machine has or lacks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The name of the requirement.
    pub name: &'static str,
    /// Whether the machine has it.
    pub is_there: bool,
    /// Whether nothing runs without it.
    pub is_needed: bool,
    /// The finding.
    pub found: String,
    /// The advice if it is missing.
    pub advice: String,
}

impl Machine {
    /// Finds the programs. Without them nothing is run.
    pub fn find() -> Result<Self> {
        let (finding, bubblewrap) = bubblewrap();
        if let Some(missing) = std::iter::once(finding).chain([helpers()]).find(|finding| !finding.is_there) {
            return Err(Error::local_file(format!(
                "students' programs only run in a sandbox, and this machine has none: {}. {}",
                missing.found, missing.advice
            )));
        }
        Ok(Self { bubblewrap })
    }

    /// Returns the path of bubblewrap.
    pub fn bubblewrap(&self) -> &Path {
        &self.bubblewrap
    }
}

/// Looks at everything that runs need, and tries a sandbox.
pub fn findings(state: &Path, system: &System) -> Vec<Finding> {
    let mut all = vec![bubblewrap().0, helpers()];
    let tried = if all.iter().all(|finding| finding.is_there) {
        let tried = Machine::find().and_then(|machine| try_sandbox(&machine, &State::open(state)?, system));
        tried.map_err(|error| error.to_string())
    } else {
        Err("it needs the programs above".into())
    };
    let advice = if tried.is_ok() { String::new() } else { ALLOW_NAMESPACES.into() };
    let found = tried.as_ref().map_or_else(Clone::clone, |()| "a program ran in it, without network".into());
    all.push(Finding { name: "sandbox", is_there: tried.is_ok(), is_needed: true, found, advice });
    let is_root = rustix::process::getuid().is_root();
    all.push(Finding {
        name: "packages",
        is_there: is_root,
        is_needed: false,
        found: if is_root { "setup.sh can install packages" } else { "setup.sh cannot install packages" }.into(),
        advice: if is_root {
            ""
        } else {
            "run lectern-runner as root, so that each student's program gets its own user"
        }
        .into(),
    });
    let group = cgroup::delegated();
    all.push(Finding {
        name: "control group",
        is_there: group.is_some(),
        is_needed: false,
        found: group.as_ref().map_or_else(
            || "memory and processes are limited by this program alone, and Java sees all memory of the machine".into(),
            |group| group.display().to_string(),
        ),
        advice: if group.is_some() {
            String::new()
        } else {
            "for exact limits, start it with `systemd-run --scope -p Delegate=yes`, or set `Delegate=yes` in its unit"
                .into()
        },
    });
    all
}

/// Finds bubblewrap, and tells whether it is new enough.
fn bubblewrap() -> (Finding, PathBuf) {
    let path = PathBuf::from(std::env::var_os("LECTERN_BWRAP").unwrap_or_else(|| "bwrap".into()));
    let said = Command::new(&path).arg("--version").output();
    let version = said.ok().map(|said| String::from_utf8_lossy(&said.stdout).trim().to_owned());
    let is_there = version.as_deref().and_then(number).is_some_and(|version| version >= OLDEST_BUBBLEWRAP);
    let (major, minor) = OLDEST_BUBBLEWRAP;
    let found = match version {
        Some(version) if is_there => version,
        Some(version) => format!("{} is `{version}`, but {major}.{minor} or later is needed", path.display()),
        None => format!("bubblewrap {major}.{minor} or later is missing"),
    };
    let advice = if is_there { String::new() } else { GET_BUBBLEWRAP.into() };
    (Finding { name: "bubblewrap", is_there, is_needed: true, found, advice }, path)
}

/// Parses `bubblewrap 0.12.0`.
fn number(said: &str) -> Option<(u32, u32)> {
    let mut numbers = said.strip_prefix("bubblewrap ")?.split('.').map(str::parse);
    Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
}

fn helpers() -> Finding {
    let is_missing =
        |program: &&&str| !Command::new(program).arg("--version").output().is_ok_and(|said| said.status.success());
    let missing: Vec<&str> = HELPERS.iter().filter(is_missing).copied().collect();
    let is_there = missing.is_empty();
    let found = if is_there { HELPERS.join(", ") } else { format!("{} missing", missing.join(", ")) };
    let advice = if is_there { "" } else { "Install util-linux: `apt-get install util-linux`" };
    Finding { name: "util-linux", is_there, is_needed: true, found, advice: advice.into() }
}

/// Runs a program in a sandbox, with an overlay as checks have it.
pub(crate) fn try_sandbox(machine: &Machine, state: &State, system: &System) -> Result<()> {
    let scratch = state.scratch()?;
    let folders = ["lower", "upper", "work"].map(|name| scratch.path().join(name));
    for folder in &folders {
        state.folder(folder)?;
    }
    let [lower, upper, work] = folders;
    let parts = system.parts(state)?;
    let mut mounts = parts.links;
    mounts.extend(parts.folders.into_iter().map(|(from, at)| Mount::ReadOnly { from, at }));
    mounts.push(Mount::Layers { lower: vec![lower], upper: Some((upper.clone(), work)), at: "/autograder".into() });
    let sandbox = Sandbox { mounts, directory: "/autograder".into(), ..Sandbox::default() };
    let is_root = rustix::process::getuid().is_root();
    let ended = Program {
        sandbox: &sandbox,
        command: shell("echo it works > file"),
        input: Vec::new(),
        is_merged: true,
        users: if is_root { Users::Foreign } else { Users::Own },
        limits: &Limits::default(),
        written: scratch.path(),
    }
    .run(machine.bubblewrap())?;
    if fs::read_to_string(upper.join("file")).is_ok_and(|text| text == "it works\n") {
        Ok(())
    } else {
        Err(Error::local_file(format!("a program in the sandbox failed: {}", ended.output.text().trim())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_are_compared_as_numbers() {
        assert_eq!(number("bubblewrap 0.12.0"), Some((0, 12)));
        assert!(number("bubblewrap 0.9.0").unwrap() < OLDEST_BUBBLEWRAP);
        assert!(number("bubblewrap 1.0").unwrap() > OLDEST_BUBBLEWRAP);
        assert_eq!(number("something else"), None);
    }
}
