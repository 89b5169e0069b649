//! Checks that this machine meets the requirements for sandboxing, and suggests a fix for each unmet requirement.

use std::path::{Path, PathBuf};
use std::process::Command;

use lectern_frontend::session::{Error, Result};

use crate::environment::image::{DEFAULT_IMAGE, Images};
use crate::environment::root::{Layer, Root};
use crate::environment::state::StateDir;
use crate::environment::system::System;
use crate::sandbox::limits::Limits;
use crate::sandbox::process::{CHECK_HINT, shell};
use crate::sandbox::{cgroup, user_ids};

/// The oldest bubblewrap version that the runner was tried with.
pub const MIN_BUBBLEWRAP_VERSION: (u32, u32) = (0, 8);
/// The util-linux programs needed to start a sandbox.
const HELPERS: [&str; 4] = ["unshare", "setpriv", "prlimit", "mount"];
const SERVICE: &str = "lectern-runner.service";
const BUBBLEWRAP_ADVICE: &str = "Run `apt-get install bubblewrap`, or name a newer one in LECTERN_BWRAP";
const NAMESPACES_ADVICE: &str = "on Ubuntu 24.04 and later, allow lectern-runner to use user namespaces with an \
                                AppArmor profile (see docs/operating/runners.md); in a container, run the runner on \
                                its host";

/// A machine that is known to have the programs needed for sandboxing.
#[derive(Clone, Debug)]
pub struct Machine {
    bubblewrap: PathBuf,
}

/// The result of checking one requirement on this machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The name of the requirement.
    pub name: &'static str,
    /// Whether the machine meets the requirement.
    pub is_met: bool,
    /// Whether the requirement is mandatory for running any program.
    pub is_required: bool,
    /// A description of the result, such as the installed version.
    pub description: String,
    /// How to meet the requirement. Empty if it is already met.
    pub advice: String,
}

impl Machine {
    /// Locates bubblewrap and the util-linux programs. Fails if any is missing, since students' programs never run
    /// without a sandbox.
    pub fn find() -> Result<Self> {
        let (finding, bubblewrap) = check_bubblewrap();
        if let Some(missing) = std::iter::once(finding).chain([check_helpers()]).find(|finding| !finding.is_met) {
            return Err(Error::environment(format!(
                "students' code only runs in a sandbox, and this machine has none: {}. {}",
                missing.description, missing.advice
            )));
        }
        Ok(Self { bubblewrap })
    }

    /// Returns the path of bubblewrap.
    pub fn bubblewrap(&self) -> &Path {
        &self.bubblewrap
    }
}

/// Checks all requirements, including running a test program in a sandbox.
pub fn check_requirements(state: &Path, system: &System) -> Vec<Finding> {
    let mut all = vec![check_bubblewrap().0, check_helpers()];
    let sandbox_result = if all.iter().all(|finding| finding.is_met) {
        let tried = Machine::find().and_then(|machine| try_sandbox(&machine, &StateDir::open(state)?, system));
        tried.map_err(|error| error.to_string().replace(CHECK_HINT, ""))
    } else {
        Err("it needs the programs above".into())
    };
    let advice = if sandbox_result.is_ok() { String::new() } else { NAMESPACES_ADVICE.into() };
    let description =
        sandbox_result.as_ref().map_or_else(Clone::clone, |()| "a program ran in it, without network".into());
    all.push(Finding { name: "sandbox", is_met: sandbox_result.is_ok(), is_required: true, description, advice });
    let is_root = rustix::process::getuid().is_root();
    let (description, advice) = if is_root {
        ("setup.sh can install packages".into(), String::new())
    } else {
        let advice = "run lectern-runner as root, so that each student's program gets its own user";
        ("setup.sh cannot install packages".into(), advice.into())
    };
    all.push(Finding { name: "packages", is_met: is_root, is_required: false, description, advice });
    if let (Ok(()), Ok(machine), Ok(state)) = (&sandbox_result, Machine::find(), StateDir::open(state)) {
        all.push(check_capabilities(&machine, &state, system));
        all.extend(state.users().root_on_host().map(check_user_ids));
    }
    all.push(check_images(state));
    all.push(check_control_group(cgroup::delegated().as_deref(), service_has_control_group()));
    all
}

/// Checks for a delegated cgroup. A command in a terminal has none, which doesn't matter if the service gets one.
fn check_control_group(own: Option<&Path>, service_has_one: bool) -> Finding {
    let (description, advice) = match own {
        Some(group) => (group.display().to_string(), ""),
        None if service_has_one => (format!("delegated to {SERVICE}"), ""),
        None => (
            "memory and processes are limited by this program alone".into(),
            "for exact limits, start it with `systemd-run --scope -p Delegate=yes`, or set `Delegate=yes` in its unit",
        ),
    };
    Finding { name: "control group", is_met: advice.is_empty(), is_required: false, description, advice: advice.into() }
}

/// Returns true if the runner's unit is installed, and systemd delegates a cgroup of version 2 to it.
fn service_has_control_group() -> bool {
    if !Path::new("/run/systemd/system").is_dir() || !Path::new("/sys/fs/cgroup/cgroup.controllers").exists() {
        return false;
    }
    let shown = Command::new("systemctl").args(["show", "--property=Delegate", "--value", SERVICE]).output();
    shown.is_ok_and(|shown| shown.stdout.trim_ascii() == b"yes")
}

/// Checks that the sandbox's root has its capabilities. An `AppArmor` profile for bubblewrap can deny them.
fn check_capabilities(machine: &Machine, state: &StateDir, system: &System) -> Finding {
    let script = "(umask 777; echo it works > locked) && read -r line < locked && echo $line > file";
    let is_met = try_script(machine, state, system, script).is_ok();
    let (description, advice) = if is_met {
        ("tests can act as root in their sandbox", "")
    } else {
        ("denied, so tests can't install packages or switch users", "see \"AppArmor\" in docs/operating/runners.md")
    };
    Finding { name: "capabilities", is_met, is_required: false, description: description.into(), advice: advice.into() }
}

/// Checks that no account can use the sandboxes' user IDs, and so change images and prepared tests.
fn check_user_ids(base: u32) -> Finding {
    let subuid = std::fs::read_to_string("/etc/subuid").unwrap_or_default();
    let other = user_ids::other_user(&subuid, base);
    let shared = other.map_or_default(|name| format!(", which /etc/subuid also gives to {name}"));
    Finding {
        name: "user ids",
        is_met: other.is_none(),
        is_required: false,
        description: format!("{base} to {}{shared}", base + user_ids::COUNT - 1),
        advice: other.map_or_default(|_| "see \"User ids\" in docs/operating/runners.md".into()),
    }
}

/// Checks whether the default image is installed.
fn check_images(state: &Path) -> Finding {
    let image = StateDir::open(state).and_then(|state| Images::new(&state).find(DEFAULT_IMAGE)).ok().flatten();
    let is_met = image.is_some();
    let description =
        image.map_or_else(|| "none, so tests only have this machine's tools".into(), |image| image.pinned);
    let advice = if is_met { "" } else { "for the tools that autograders expect, run `lectern-runner image install`" };
    Finding { name: "default image", is_met, is_required: false, description, advice: advice.into() }
}

/// Locates bubblewrap and checks its version.
fn check_bubblewrap() -> (Finding, PathBuf) {
    let path = PathBuf::from(std::env::var_os("LECTERN_BWRAP").unwrap_or_else(|| "bwrap".into()));
    let output = Command::new(&path).arg("--version").output();
    let version = output.ok().map(|output| String::from_utf8_lossy(&output.stdout).trim().to_owned());
    let is_met = version.as_deref().and_then(parse_version).is_some_and(|version| version >= MIN_BUBBLEWRAP_VERSION);
    let (major, minor) = MIN_BUBBLEWRAP_VERSION;
    let description = match version {
        Some(version) if is_met => version,
        Some(version) => format!("{} is `{version}`, but {major}.{minor} or later is needed", path.display()),
        None => format!("bubblewrap {major}.{minor} or later is missing"),
    };
    let advice = if is_met { String::new() } else { BUBBLEWRAP_ADVICE.into() };
    (Finding { name: "bubblewrap", is_met, is_required: true, description, advice }, path)
}

/// Parses the major and minor version from output such as `bubblewrap 0.12.0`.
fn parse_version(output: &str) -> Option<(u32, u32)> {
    let mut numbers = output.strip_prefix("bubblewrap ")?.split('.').map(str::parse);
    Some((numbers.next()?.ok()?, numbers.next()?.ok()?))
}

fn check_helpers() -> Finding {
    let is_missing =
        |program: &&&str| !Command::new(program).arg("--version").output().is_ok_and(|output| output.status.success());
    let missing: Vec<&str> = HELPERS.iter().filter(is_missing).copied().collect();
    let is_met = missing.is_empty();
    let description = if is_met { HELPERS.join(", ") } else { format!("{} missing", missing.join(", ")) };
    let advice = if is_met { "" } else { "Install util-linux: `apt-get install util-linux mount`" };
    Finding { name: "util-linux", is_met, is_required: true, description, advice: advice.into() }
}

/// Runs a test program in a sandbox with an overlay mount, as a real check would.
pub(crate) fn try_sandbox(machine: &Machine, state: &StateDir, system: &System) -> Result<()> {
    try_script(machine, state, system, "echo it works > file")
}

/// Runs a script that must write `it works` to `file`.
fn try_script(machine: &Machine, state: &StateDir, system: &System, script: &str) -> Result<()> {
    let scratch = state.create_scratch()?;
    let root = Root::new(state, system, &[], Layer::new(scratch.path().join("system")))?;
    let sandbox = root.sandbox("/tmp");
    let ended = root.program(&sandbox, shell(script), &Limits::default(), scratch.path()).run(machine.bubblewrap())?;
    if root.open_folder("/tmp")?.read("file", 100).is_ok_and(|text| text.unwrap_or_default() == b"it works\n") {
        Ok(())
    } else {
        Err(Error::environment(format!("a program in the sandbox failed: {}", ended.output.text().trim())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cgroup_advice_considers_the_service() {
        assert_eq!(check_control_group(None, true).advice, "");
        assert!(check_control_group(None, false).advice.contains("Delegate=yes"));
    }

    #[test]
    fn compares_versions_numerically() {
        assert_eq!(parse_version("bubblewrap 0.12.0"), Some((0, 12)));
        assert!(parse_version("bubblewrap 0.6.1").unwrap() < MIN_BUBBLEWRAP_VERSION);
        assert!(parse_version("bubblewrap 0.10.0").unwrap() > MIN_BUBBLEWRAP_VERSION);
        assert!(parse_version("bubblewrap 1.0").unwrap() > MIN_BUBBLEWRAP_VERSION);
        assert_eq!(parse_version("something else"), None);
    }
}
