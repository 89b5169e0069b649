//! A student's git repository for tests. Runs the real `git` with the `git-remote-lectern` helper.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use crate::{Person, RunResult};

/// A repository on a student's computer.
pub struct Repository {
    /// The work tree.
    pub folder: PathBuf,
    student: Person,
    ssh_command: Option<String>,
}

impl Repository {
    /// Creates an empty folder for a repository.
    pub fn at(student: &Person, folder: PathBuf) -> Self {
        fs::create_dir_all(&folder).expect("the folder is writable");
        Self { folder, student: student.clone(), ssh_command: None }
    }

    /// Makes git connect with this ssh command.
    #[must_use]
    pub fn over_ssh(self, ssh_command: String) -> Self {
        Self { ssh_command: Some(ssh_command), ..self }
    }

    /// Clones into the folder. `args` are the options and the address.
    #[must_use]
    #[track_caller]
    pub fn cloned(self, args: &[&str]) -> Self {
        self.ok(&[&["clone"], args, &["."]].concat());
        self
    }

    /// Builds a git command.
    pub fn command(&self, args: &[&str]) -> Command {
        let mut git = self.student.git(&self.folder, args);
        git.env("GIT_EDITOR", "true").envs(self.ssh_command.iter().map(|ssh| ("GIT_SSH_COMMAND", ssh)));
        git
    }

    /// Runs git.
    pub fn git(&self, args: &[&str]) -> RunResult {
        RunResult::new(format!("git {}", args.join(" ")), self.command(args).output().expect("git starts"))
    }

    /// Runs git, asserts that it succeeds, and returns its stderr.
    #[track_caller]
    pub fn ok(&self, args: &[&str]) -> String {
        self.git(args).ok().stderr
    }

    /// Runs git, and asserts that it fails with `message` in its stderr.
    #[track_caller]
    pub fn fails(&self, args: &[&str], message: &str) {
        let ran = self.git(args);
        assert!(ran.code != 0 && ran.stderr.contains(message) && !ran.stderr.contains('✓'), "{ran:?}");
    }

    /// Writes a file in the work tree.
    pub fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        let path = self.folder.join(name);
        fs::create_dir_all(path.parent().expect("the path has a parent")).expect("the folder is writable");
        fs::write(path, content).expect("the folder is writable");
    }

    /// Returns the content of a file in the work tree, or `None` if it doesn't exist.
    pub fn read(&self, name: &str) -> Option<String> {
        fs::read_to_string(self.folder.join(name)).ok()
    }

    /// Writes a file and commits all changes. The file's name is the commit message.
    pub fn commit(&self, name: &str, content: impl AsRef<[u8]>) {
        self.write(name, content);
        self.commit_all(name);
    }

    /// Commits all changes.
    pub fn commit_all(&self, message: &str) {
        self.ok(&["add", "--all"]);
        self.ok(&["commit", "--quiet", "--message", message]);
    }

    /// Returns the commit id of a revision, such as `HEAD`.
    pub fn id(&self, revision: &str) -> String {
        self.git(&["rev-parse", revision]).ok().stdout.trim().to_owned()
    }
}
