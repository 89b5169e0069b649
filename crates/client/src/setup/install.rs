//! Runs an installation: shows the plan, creates the folders, writes the files and starts the systemd units.
//!
//! Root never writes the files, because the service's user owns them and could replace them with symlinks. Instead,
//! root runs this program again as that user, once for [`Installer::write`] and once for [`Installer::finish`].

use std::fmt::Write as _;
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Args;

use crate::setup::files::{self, failed};
use crate::setup::{JoinTokenText, Result};

/// The environment variable that selects a [`Phase`] when root runs this program again as the service's user.
const PHASE: &str = "LECTERN_SETUP_PHASE";
/// The environment variable in which root passes the join token to its unprivileged child process. The child may not be
/// allowed to read the token's file.
const TOKEN: &str = "LECTERN_SETUP_TOKEN";
/// This folder exists if systemd manages the machine, according to `sd_booted(3)`.
const SYSTEMD: &str = "/run/systemd/system";

/// The options of every subcommand that sets up a machine.
#[derive(Args, Clone, Debug, Default)]
pub struct InstallArgs {
    /// Only show what would be written
    #[arg(long)]
    pub dry_run: bool,
    /// Write the files, but start nothing
    #[arg(long)]
    pub no_start: bool,
    /// Write below this folder instead of /, as the current user, and start nothing
    #[arg(long, value_name = "DIR", value_parser = |text: &str| std::path::absolute(text))]
    pub root: Option<PathBuf>,
}

impl InstallArgs {
    /// Maps an absolute path into the `--root` folder, if one was given.
    pub fn path(&self, path: &str) -> PathBuf {
        self.root.as_deref().unwrap_or(Path::new("/")).join(path.trim_start_matches('/'))
    }

    /// Returns true if the installation ends by starting the service through systemd.
    pub fn starts_units(&self) -> bool {
        !self.no_start && self.root.is_none() && Path::new(SYSTEMD).is_dir()
    }
}

/// The changes that an installation makes to a machine.
#[derive(Debug, Default)]
pub struct Plan {
    /// The user that the service runs as, or `None` for root.
    pub user: Option<&'static str>,
    /// The folders that the service's user must own. The first one is locked during the installation.
    pub folders: Vec<PathBuf>,
    /// The files and folders to show to the operator, each with a description.
    pub paths: Vec<(PathBuf, &'static str)>,
    /// The systemd units to enable and start.
    pub units: Vec<&'static str>,
    /// Whether to restart running units, so that they read their new credentials.
    pub restart: bool,
    /// The command that runs the service without systemd.
    pub command: String,
}

/// The installation steps that differ between nodes, tutors and runners. Each step may run in a process of its own.
pub trait Installer {
    /// Returns the token with which this machine joins an existing cluster, if any.
    fn token(&self) -> Option<&JoinTokenText>;

    /// Inspects the machine and returns the changes that the installation would make. Changes nothing.
    fn plan(&self) -> Result<Plan>;

    /// Returns the path and text of a systemd drop-in, if a unit needs one. Root writes it, so it must not copy text
    /// from files that the service's user can change.
    fn drop_in(&self) -> Option<(PathBuf, String)> {
        None
    }

    /// Writes the files that are missing.
    fn write(&self) -> Result<()>;

    /// Performs the steps that require the service to be running, and prints the result.
    fn finish(&self, is_started: bool) -> Result<()>;
}

/// A part of the installation that runs as the service's user.
#[derive(Clone, Copy)]
enum Phase {
    Write,
    Finish,
}

impl Phase {
    fn name(self) -> &'static str {
        match self {
            Self::Write => "write",
            Self::Finish => "finish",
        }
    }

    fn run(self, args: &InstallArgs, installer: &impl Installer) -> Result<()> {
        match self {
            Self::Write => installer.write(),
            Self::Finish => installer.finish(args.starts_units()),
        }
    }
}

/// Runs an installation. Progress goes to standard error. Exits the process if a child process has reported an error.
pub fn install(args: &InstallArgs, installer: &impl Installer) -> Result<()> {
    files::use_standard_umask();
    let requested = std::env::var(PHASE).unwrap_or_default();
    if let Some(phase) = [Phase::Write, Phase::Finish].into_iter().find(|phase| phase.name() == requested) {
        return phase.run(args, installer);
    }
    if args.root.is_none() && !args.dry_run && !rustix::process::geteuid().is_root() {
        return Err("this writes to /etc, so run it with sudo; or write to a folder of yours with --root DIR".into());
    }
    let plan = installer.plan()?;
    let owner = plan.user.filter(|_| args.root.is_none()).map(find_user).transpose()?;
    note(&describe(&plan, args));
    if args.dry_run {
        note("Nothing was changed.");
        return Ok(());
    }

    plan.folders.iter().try_for_each(|folder| create_folder(folder, owner))?;
    let _lock = plan.folders.first().map(|folder| lock(folder)).transpose()?;
    files::step_done("folders");
    let run = |phase: Phase| match owner {
        Some(owner) => run_as(owner, phase, installer.token()),
        None => phase.run(args, installer),
    };
    run(Phase::Write)?;
    if let Some((path, text)) = installer.drop_in() {
        write_drop_in(&path, &text).map_err(|error| failed("write", &path, &error))?;
    }
    if args.starts_units() {
        // This also makes systemd read the drop-in.
        systemctl("enable", &plan.units)?;
        files::step_done("enable");
        systemctl(if plan.restart { "restart" } else { "start" }, &plan.units)?;
        files::step_done("start");
    }
    run(Phase::Finish)?;
    if !args.starts_units() {
        note(&format!("\nNothing was started. To start it:\n  {}", start_command(&plan, args)));
    }
    Ok(())
}

/// Parses a join token from the command line. `@FILE` reads it from a file.
pub fn read_token(argument: &str) -> Result<JoinTokenText> {
    let text = match (argument.strip_prefix('@'), std::env::var(TOKEN)) {
        (None, _) => argument.to_owned(),
        (Some(_), Ok(token)) => token,
        (Some(path), Err(_)) => files::read(Path::new(path))?,
    };
    Ok(text.parse()?)
}

fn describe(plan: &Plan, args: &InstallArgs) -> String {
    let width = plan.paths.iter().map(|(path, _)| path.display().to_string().chars().count()).max().unwrap_or(0);
    let mut text = String::new();
    for (path, description) in &plan.paths {
        let is_there = path.is_file() || !is_empty(path);
        let verb = if is_there { "found " } else { "create" };
        let _ = writeln!(text, "{verb}  {:width$}  {description}", path.display().to_string());
    }
    if args.starts_units() {
        let _ = writeln!(text, "start   {}", plan.units.join(", "));
    }
    text
}

fn start_command(plan: &Plan, args: &InstallArgs) -> String {
    match plan.user {
        _ if args.root.is_some() => plan.command.clone(),
        _ if Path::new(SYSTEMD).is_dir() => format!("sudo systemctl enable --now {}", plan.units.join(" ")),
        Some(user) => format!("sudo -u {user} {}", plan.command),
        None => format!("sudo {}", plan.command),
    }
}

/// A user id and a group id.
type Owner = (u32, u32);

fn find_user(name: &str) -> Result<Owner> {
    let id =
        |flag| String::from_utf8(Command::new("id").args([flag, name]).output().ok()?.stdout).ok()?.trim().parse().ok();
    let missing =
        || format!("there is no user {name}; install the package, which creates it, or use --root DIR").into();
    id("-u").zip(id("-g")).ok_or_else(missing)
}

/// Returns true if a folder is missing or empty. Ignores `lost+found`, which a newly created file system contains.
fn is_empty(folder: &Path) -> bool {
    fs::read_dir(folder).into_iter().flatten().flatten().all(|entry| entry.file_name() == "lost+found")
}

/// Creates a folder for the service. A folder that already has contents keeps its owner.
fn create_folder(folder: &Path, owner: Option<Owner>) -> Result<()> {
    if let Some(parent) = folder.parent() {
        fs::create_dir_all(parent).map_err(|error| failed("create", parent, &error))?;
    }
    files::create_folder(folder)?;
    match owner {
        Some((user, group)) if is_empty(folder) => std::os::unix::fs::lchown(folder, Some(user), Some(group))
            .map_err(|error| failed("change the owner of", folder, &error)),
        _ => Ok(()),
    }
}

fn write_drop_in(path: &Path, text: &str) -> io::Result<()> {
    if let Some(folder) = path.parent() {
        fs::create_dir_all(folder)?;
    }
    lectern_base::atomic_file::write(path, text.as_bytes(), 0o644)
}

fn lock(folder: &Path) -> Result<File> {
    let file = File::open(folder).map_err(|error| failed("open", folder, &error))?;
    file.try_lock().map_err(|_| format!("another command is setting up {}; wait for it", folder.display()))?;
    Ok(file)
}

fn run_as((user, group): Owner, phase: Phase, token: Option<&JoinTokenText>) -> Result<()> {
    let program = std::env::current_exe()?;
    let mut child = Command::new(&program);
    child.args(std::env::args_os().skip(1)).uid(user).gid(group).env(PHASE, phase.name());
    child.envs(token.map(|token| (TOKEN, token.to_string())));
    let status = child.status().map_err(|error| format!("user {user} cannot run {}: {error}", program.display()))?;
    match status.code() {
        Some(0) => Ok(()),
        Some(code) => std::process::exit(code),
        None => Err(format!("the installation was interrupted ({status}); run this command again").into()),
    }
}

fn systemctl(verb: &str, units: &[&str]) -> Result<()> {
    let status = Command::new("systemctl").args(["--quiet", verb]).args(units).status();
    if status.map_err(|error| format!("cannot run systemctl: {error}"))?.success() {
        return Ok(());
    }
    let (all, first) = (units.join(" "), units.first().unwrap_or(&""));
    Err(format!("`systemctl {verb} {all}` failed; `journalctl -u {first}` says why. Then run this command again")
        .into())
}

fn note(text: &str) {
    // Ignore errors, so that a closed stderr doesn't abort the installation.
    let _ = writeln!(io::stderr(), "{text}");
}
