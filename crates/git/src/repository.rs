//! A repository that exists for one connection.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use lectern_cli::args::{AssignmentRef, ForceArg};
use lectern_cli::{Error, Result, Session, assignment, starter, text};

/// The hook that submits. Git calls it before it accepts anything.
pub const HOOK: &str = "pre-receive";
/// The environment variable that tells the hook its assignment.
pub const ASSIGNMENT: &str = "LECTERN_GIT_ASSIGNMENT";

/// The configuration. Nobody's own settings replace it.
const CONFIG: &str = "[core]
\thooksPath = hooks
[receive]
\tadvertisePushOptions = true
\tshallowUpdate = true
\tautogc = false
";

/// The repository.
pub struct Repository {
    root: PathBuf,
    git_dir: PathBuf,
}

impl Repository {
    /// Makes an empty one in a folder.
    pub fn make(root: &Path) -> Result<Self> {
        let repository = Self { root: root.into(), git_dir: root.join("repository.git") };
        let mut init = git();
        init.args(["init", "--quiet", "--bare", "--template="]);
        init.args(object_format().map(|format| format!("--object-format={format}")));
        run(init.arg(&repository.git_dir))?;
        repository.write("HEAD", "ref: refs/heads/main\n")?;
        let config = repository.git_dir.join("config");
        let before = fs::read_to_string(&config).map_err(|error| Error::io(&config, error))?;
        repository.write("config", &(before + CONFIG))?;
        // A link also runs where programs in the folder for temporary files do not.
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

    /// Commits what the assignment hands out. The same files are the same commit, whenever they are fetched.
    pub async fn fill(&self, assignment: &AssignmentRef, session: &Session) -> Result<()> {
        session.require_token()?;
        let found = assignment::get(assignment, session).await?;
        if found.content_hidden {
            let opens = text::optional_time(found.mine.and_then(|mine| mine.unlock_at_ms));
            return Err(Error::local_file(format!("{assignment} is not open yet; it opens at {opens}")));
        }
        let folder = self.root.join("files");
        starter::begin(&folder, assignment, &found, ForceArg::default(), session).await?;
        let date = format!("{} +0000", found.created_at_ms / 1000);
        let in_folder = |args: &[&str]| {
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
        in_folder(&["add", "--all", "--force", "."])?;
        in_folder(&["commit", "--quiet", "--no-verify", "--message", &format!("Starter files of {assignment}")])
    }

    /// Runs `git SUBCOMMAND` on standard input and output, to its end.
    pub fn serve(&self, subcommand: &str, assignment: &AssignmentRef) -> Result<()> {
        let mut command = git();
        command.arg(subcommand).arg(&self.git_dir).env(ASSIGNMENT, assignment.to_string());
        let status = command.status().map_err(|error| Error::io("git", error))?;
        if status.success() {
            return Ok(());
        }
        Err(Error::local_file(format!("the connection ended early: git {subcommand} {status}")))
    }
}

/// Returns the hash function of the repository from which git called, if it tells. Both sides need the same.
fn object_format() -> Option<String> {
    std::env::var_os("GIT_DIR")?;
    let told = Command::new("git").args(["rev-parse", "--show-object-format"]).stderr(Stdio::null()).output().ok()?;
    let format = String::from_utf8(told.stdout).ok()?;
    Some(format.trim().to_owned()).filter(|format| told.status.success() && !format.is_empty())
}

/// Makes a git command that knows neither the repository from which this program was called, nor anybody's settings.
fn git() -> Command {
    let mut command = Command::new("git");
    for (name, _) in std::env::vars_os().filter(|(name, _)| is_of_the_caller(name)) {
        command.env_remove(name);
    }
    command.env("GIT_CONFIG_NOSYSTEM", "1").env("GIT_CONFIG_GLOBAL", "/dev/null");
    command
}

/// Tells whether a variable says something about the caller's repository or settings.
fn is_of_the_caller(name: &OsStr) -> bool {
    let name = name.to_string_lossy();
    name.starts_with("GIT_") && !name.starts_with("GIT_TRACE") && !matches!(&*name, "GIT_EXEC_PATH" | "GIT_PROTOCOL")
}

/// Runs a command whose output nobody needs.
fn run(command: &mut Command) -> Result<()> {
    let done = command.stdin(Stdio::null()).output().map_err(|error| Error::io("git", error))?;
    if done.status.success() {
        return Ok(());
    }
    Err(Error::local_file(format!("git failed: {}", String::from_utf8_lossy(&done.stderr).trim())))
}
