//! The temporary git repository that is created for each connection.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lectern_cli::args::{AssignmentRef, ForceArg};
use lectern_cli::{Error, Result, Session, assignment, starter, text};

/// The name of the hook that submits the commit. Git runs the hook before accepting a push.
pub const HOOK: &str = "pre-receive";
/// The environment variable that passes the assignment to the hook.
pub const ASSIGNMENT_ENV: &str = "LECTERN_GIT_ASSIGNMENT";

/// The repository's git configuration. User and system settings can't override it.
const CONFIG: &str = "[core]
\thooksPath = hooks
[receive]
\tadvertisePushOptions = true
\tshallowUpdate = true
\tautogc = false
";

/// A temporary bare repository whose `pre-receive` hook is this program.
pub struct Repository {
    root: PathBuf,
    git_dir: PathBuf,
}

impl Repository {
    /// Creates an empty repository under `root` and installs the hook.
    pub fn create(root: &Path) -> Result<Self> {
        let repository = Self { root: root.into(), git_dir: root.join("repository.git") };
        let mut init = git();
        init.args(["init", "--quiet", "--bare", "--template="]);
        init.args(object_format().map(|format| format!("--object-format={format}")));
        run(init.arg(&repository.git_dir))?;
        repository.write("HEAD", "ref: refs/heads/main\n")?;
        let config = repository.git_dir.join("config");
        let before = fs::read_to_string(&config).map_err(|error| Error::io(&config, error))?;
        repository.write("config", &(before + CONFIG))?;
        // Install the hook as a symlink, which works even if the temporary directory is mounted `noexec`.
        let program = std::env::current_exe().and_then(fs::canonicalize);
        let hook = repository.git_dir.join("hooks").join(HOOK);
        let linked = program.and_then(|program| {
            fs::create_dir_all(repository.git_dir.join("hooks"))?;
            symlink(program, &hook)
        });
        linked.map_err(|error| Error::io(&hook, error))?;
        Ok(repository)
    }

    fn write(&self, name: &str, text: &str) -> Result<()> {
        let path = self.git_dir.join(name);
        fs::write(&path, text).map_err(|error| Error::io(path, error))
    }

    /// Commits the assignment's starter files. The author and date are fixed, so the same files always give the same
    /// commit id.
    pub async fn commit_starter_files(&self, assignment: &AssignmentRef, session: &Session) -> Result<()> {
        session.require_token()?;
        let found = assignment::get(assignment, session).await?;
        if found.content_hidden {
            let opens = text::optional_time(found.mine.and_then(|mine| mine.unlock_at_ms));
            return Err(Error::local_file(format!("{assignment} is not open yet; it opens at {opens}")));
        }
        let folder = self.root.join("files");
        starter::begin(&folder, assignment, &found, ForceArg::default(), session).await?;
        let date = format!("{} +0000", found.created_at_ms / 1000);
        let run_git = |args: &[&str]| {
            let mut command = git();
            command.arg("--git-dir").arg(&self.git_dir).arg("--work-tree").arg(&folder).args(args);
            for role in ["AUTHOR", "COMMITTER"] {
                command
                    .env(format!("GIT_{role}_NAME"), "Lectern")
                    .env(format!("GIT_{role}_EMAIL"), "lectern@localhost");
                command.env(format!("GIT_{role}_DATE"), &date);
            }
            command.current_dir(&folder);
            run(&mut command)
        };
        run_git(&["add", "--all", "--force", "."])?;
        run_git(&["commit", "--quiet", "--no-verify", "--message", &format!("Starter files of {assignment}")])
    }

    /// Runs `git SUBCOMMAND` on this process's standard input and output, and waits for it to exit.
    pub fn serve(&self, subcommand: &str, assignment: &AssignmentRef) -> Result<()> {
        let mut command = git();
        command.arg(subcommand).arg(&self.git_dir).env(ASSIGNMENT_ENV, assignment.to_string());
        let status = command.status().map_err(|error| Error::io("git", error))?;
        if status.success() {
            return Ok(());
        }
        Err(Error::local_file(format!("the connection ended early: git {subcommand} {status}")))
    }
}

/// Returns the hash algorithm of the user's repository, if it can be determined. The temporary repository must use the
/// same algorithm.
fn object_format() -> Option<String> {
    std::env::var_os("GIT_DIR")?;
    let output = Command::new("git").args(["rev-parse", "--show-object-format"]).stderr(Stdio::null()).output().ok()?;
    let format = String::from_utf8(output.stdout).ok()?;
    Some(format.trim().to_owned()).filter(|format| output.status.success() && !format.is_empty())
}

/// Builds a git command that ignores the user's repository and all user and system configuration.
fn git() -> Command {
    let mut command = Command::new("git");
    for (name, _) in std::env::vars_os().filter(|(name, _)| is_user_git_var(name)) {
        command.env_remove(name);
    }
    command.env("GIT_CONFIG_NOSYSTEM", "1").env("GIT_CONFIG_GLOBAL", "/dev/null");
    command
}

/// Returns true if the environment variable refers to the user's git repository or configuration.
fn is_user_git_var(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    name.starts_with("GIT_") && !name.starts_with("GIT_TRACE") && !matches!(&*name, "GIT_EXEC_PATH" | "GIT_PROTOCOL")
}

/// Runs a command and discards its output. On failure, returns its stderr as the error.
fn run(command: &mut Command) -> Result<()> {
    let output = command.stdin(Stdio::null()).output().map_err(|error| Error::io("git", error))?;
    if output.status.success() {
        return Ok(());
    }
    Err(Error::local_file(format!("git failed: {}", String::from_utf8_lossy(&output.stderr).trim())))
}
