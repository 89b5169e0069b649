//! Runs git in a repository of our own, isolated from the user's repository and configuration.

use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{ChildStdout, Command, ExitStatus, Stdio};

use crate::files::scratch::Scratch;
use crate::session::{Error, Result};

/// The name of the git hook that submits a pushed commit. Git runs the hook before accepting a push.
pub const HOOK: &str = "pre-receive";
/// The email address in the commits that Lectern generates.
pub const EMAIL: &str = "lectern@localhost";

/// The repository's git configuration. User and system settings can't override it.
///
/// `protectHFS` and `protectNTFS` decide which paths a generated commit can have. They are set here because their
/// defaults vary by system. `threads = 1` makes packing deterministic, so that a repeated push can resume its upload.
const CONFIG: &str = "[core]
\thooksPath = hooks
\tfsync = none
\tignoreCase = false
\tlongpaths = true
\tprotectHFS = true
\tprotectNTFS = true
[pack]
\tthreads = 1
[receive]
\tadvertisePushOptions = true
\tshallowUpdate = true
\tautogc = false
";

/// A temporary bare repository. It is deleted on drop.
pub struct Repository {
    scratch: Scratch,
    git_dir: PathBuf,
    /// True if this repository's object ids are SHA-1 hashes. All git packs that the cluster stores use SHA-1.
    pub is_sha1: bool,
}

impl Repository {
    /// Creates an empty repository with the given hash algorithm, such as `sha1`.
    pub fn create(object_format: &str) -> Result<Self> {
        let scratch = Scratch::new()?;
        let repository =
            Self { git_dir: scratch.path().join("repository.git"), scratch, is_sha1: object_format == "sha1" };
        run(init(object_format).arg("--bare").arg(&repository.git_dir))?;
        repository.write("HEAD", "ref: refs/heads/main\n")?;
        let config = repository.git_dir.join("config");
        let before = fs::read_to_string(&config).map_err(|error| Error::io(&config, error))?;
        repository.write("config", before + CONFIG)?;
        Ok(repository)
    }

    /// Installs this program as the `pre-receive` hook.
    pub fn install_hook(&self) -> Result<()> {
        let hook = self.git_dir.join("hooks").join(HOOK);
        let linked = fs::create_dir_all(self.git_dir.join("hooks"))
            .and_then(|()| lectern_base::platform::fs::link_current_program(&hook));
        linked.map_err(|error| Error::io(&hook, error))
    }

    /// Returns the repository's directory.
    pub fn git_dir(&self) -> &Path {
        &self.git_dir
    }

    /// Returns a folder for temporary files. Git commands run in this folder.
    pub fn scratch(&self) -> &Path {
        self.scratch.path()
    }

    /// Writes a file in the repository's directory.
    pub fn write(&self, name: &str, content: impl AsRef<[u8]>) -> Result<()> {
        let path = self.git_dir.join(name);
        fs::write(&path, content).map_err(|error| Error::io(path, error))
    }

    /// Removes a file from the repository's directory, if it exists.
    pub fn remove(&self, name: &str) -> Result<()> {
        let path = self.git_dir.join(name);
        match fs::remove_file(&path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(Error::io(path, error)),
            _ => Ok(()),
        }
    }

    /// Builds a git command for this repository.
    pub fn git(&self, args: &[&str]) -> Command {
        let mut command = git();
        command.env("GIT_DIR", &self.git_dir).current_dir(self.scratch()).args(args);
        command
    }

    /// Runs a git command with `input` on standard input, and returns its output.
    pub fn run_with_input(&self, args: &[&str], input: &[u8]) -> Result<String> {
        // Pass the input in a file. With a pipe, both processes could block on writing.
        self.write("input", input)?;
        run(self.git(args).stdin(open(&self.git_dir.join("input"))?))
    }

    /// Creates a commit. The author is fixed, so the same arguments give the same id on every machine.
    pub fn commit(&self, tree: &str, parent: Option<&str>, at_ms: i64, message: &str) -> Result<String> {
        self.commit_with_parents(tree, parent.as_slice(), at_ms, message)
    }

    /// Like [`Self::commit`], but can also create a merge commit.
    pub fn commit_with_parents(&self, tree: &str, parents: &[&str], at_ms: i64, message: &str) -> Result<String> {
        let mut command = self.git(&["commit-tree", tree, "-m", message]);
        command.args(parents.iter().flat_map(|&parent| ["-p", parent]));
        for role in ["AUTHOR", "COMMITTER"] {
            command.env(format!("GIT_{role}_NAME"), "Lectern").env(format!("GIT_{role}_EMAIL"), EMAIL);
            command.env(format!("GIT_{role}_DATE"), format!("{} +0000", at_ms / 1000));
        }
        run(&mut command)
    }

    /// Points a branch at a commit.
    pub fn set_branch(&self, name: &str, commit: &str) -> Result<()> {
        run(&mut self.git(&["update-ref", &format!("refs/heads/{name}"), commit])).map(drop)
    }

    /// Runs `git SUBCOMMAND` on this process's standard input and output, and waits for it to exit.
    pub fn serve(&self, subcommand: &str) -> Result<()> {
        require_success(subcommand, self.service(subcommand).status())
    }

    /// Like [`Self::serve`], but hands the service's output to `relay`.
    pub fn serve_through(&self, subcommand: &str, relay: impl FnOnce(ChildStdout) -> io::Result<()>) -> Result<()> {
        let status = self.service(subcommand).stdout(Stdio::piped()).spawn().and_then(|mut child| {
            let relayed = child.stdout.take().map_or(Ok(()), relay);
            let status = child.wait()?;
            relayed.map(|()| status)
        });
        require_success(subcommand, status)
    }

    fn service(&self, subcommand: &str) -> Command {
        let mut command = git();
        command.arg(subcommand).arg(&self.git_dir).stdin(Stdio::inherit());
        command
    }
}

fn require_success(subcommand: &str, status: io::Result<ExitStatus>) -> Result<()> {
    let status = status.map_err(|error| Error::io("git", error))?;
    if status.success() {
        return Ok(());
    }
    Err(Error::interrupted(format!("the connection ended early: git {subcommand} {status}")))
}

/// Builds a git command that ignores the user's repository and all user and system configuration.
pub fn git() -> Command {
    let mut command = Command::new("git");
    for (name, _) in std::env::vars_os().filter(|(name, _)| is_user_git_var(name)) {
        command.env_remove(name);
    }
    command.env("GIT_CONFIG_NOSYSTEM", "1").env("GIT_CONFIG_GLOBAL", "/dev/null").stdin(Stdio::null());
    command
}

/// Builds a `git init` command. The hash algorithm and the ref format are set through environment variables, because
/// old versions of git would reject the equivalent command-line options.
pub fn init(object_format: &str) -> Command {
    let mut command = git();
    command.env("GIT_DEFAULT_HASH", object_format).env("GIT_DEFAULT_REF_FORMAT", "files");
    command.args(["init", "--quiet", "--template="]);
    command
}

/// Builds a git command that inherits our environment, including `GIT_DIR`. It acts on the user's repository when we
/// run as a git remote helper, and on our temporary repository when we run as the `pre-receive` hook.
pub fn inherited_git(args: &[&str]) -> Command {
    let mut command = Command::new("git");
    command.args(args).stdin(Stdio::null());
    command
}

/// Returns true if the environment variable refers to the user's git repository or configuration.
fn is_user_git_var(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    name.starts_with("GIT_") && !name.starts_with("GIT_TRACE") && !matches!(&*name, "GIT_EXEC_PATH" | "GIT_PROTOCOL")
}

/// Opens a file for reading.
pub fn open(path: &Path) -> Result<File> {
    File::open(path).map_err(|error| Error::io(path, error))
}

/// Runs a command and returns its output, without the final newline.
pub fn run(command: &mut Command) -> Result<String> {
    Ok(String::from_utf8_lossy(&run_for_bytes(command)?).trim_end_matches('\n').to_owned())
}

/// Runs a command and returns its output. On failure, returns its stderr as the error.
pub fn run_for_bytes(command: &mut Command) -> Result<Vec<u8>> {
    let output = command.output().map_err(|error| Error::io("git", error))?;
    if output.status.success() {
        return Ok(output.stdout);
    }
    Err(Error::environment(format!("git failed: {}", String::from_utf8_lossy(&output.stderr).trim())))
}
