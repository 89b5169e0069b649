//! Tests whether a failed download in a student's run was real, by repeating the run without the student's code.

use std::path::Path;

use lectern_cli::{Error, Result};
use rustix::fs::FileType;

use super::{TRIAL_TIMEOUT, Tools, missed_download, trial};
use crate::check::{Step, Workspace};
use crate::safe_folder::Folder;
use crate::state::remove;
use crate::{Limits, Outcome, Work, process};

/// Programs whose downloads a replay can miss, because they may only happen once the student's code works.
const LATE_DOWNLOADERS: [&str; 4] = ["mvn", "gradle", "curl", "wget"];
/// Parts of the paths of files that may list packages.
const MANIFESTS: [&str; 11] = [
    ".txt",
    "requirements",
    "constraints",
    "package.json",
    "lock.json",
    "shrinkwrap.json",
    ".npmrc",
    ".toml",
    ".lock",
    "setup.py",
    "setup.cfg",
];
/// The options with which a requirements file includes another file.
const INCLUDE_OPTIONS: [&str; 4] = ["-r", "-c", "--requirement", "--constraint"];
/// The size of the largest manifest that is searched for those options, in bytes.
const MAX_MANIFEST_BYTES: u64 = 1 << 20;
/// Runs each argument as a command, in the folders where tests usually do.
const RUN_COMMANDS: &str = r#"set -f
for folder in /autograder/submission /autograder/source; do
    cd "$folder" && for command; do $command; done
done"#;

impl Tools<'_> {
    /// Returns true if all downloads succeed with the package lists of `submission`. Returns false if in doubt.
    pub(super) fn downloads_succeed(&self, submission: &Path, limits: &Limits) -> Result<bool> {
        let (state, needs) = (self.runner.state(), &self.bundle.needs);
        let is_late = |command: &String| LATE_DOWNLOADERS.iter().any(|name| command.contains(name));
        // A variable or a pattern can stand for any file.
        let has_unknown_arguments = needs.downloads.iter().any(|command| command.contains(['$', '*']));
        if has_unknown_arguments || needs.downloads.iter().chain(&needs.programs).any(is_late) {
            return Ok(false);
        }
        let work = state.create_scratch()?;
        state.copy(submission, work.path(), true, &[])?;
        if !self.empty_all_but_manifests(work.path(), Path::new(""))? {
            return Ok(false);
        }
        let mut workspace = Workspace::new(self.runner, self.bundle, self.environment, &Work::of(work.path()), limits)?;
        workspace.set_timeout(TRIAL_TIMEOUT);
        let outcome = self.bundle.contract.check(&workspace)?;
        let was_stopped = matches!(&outcome, Outcome::Checked(report) if report.limit_reached.is_some());
        if was_stopped || missed_download(&outcome).is_some() {
            return Ok(false);
        }
        // With empty files, the tests may have stopped before some of their downloads.
        let mut command = process::shell(RUN_COMMANDS);
        command.push("replay".into());
        command.extend(needs.downloads.iter().map(Into::into));
        let ended =
            workspace.run(Step { command, directory: "/", input: Vec::new(), merge_stderr: true, limits: None })?;
        Ok(ended.limit_reached.is_none() && !trial::has_network_error(&ended.output.text()))
    }

    /// Empties the files below `folder`, which is relative to `top`, unless they list packages.
    ///
    /// Returns false if a list includes another file, whose packages may now be lost.
    fn empty_all_but_manifests(&self, top: &Path, folder: &Path) -> Result<bool> {
        let io_error = |error| Error::io(folder, error);
        let open = Folder::open(&top.join(folder)).map_err(io_error)?;
        let mut is_complete = true;
        for entry in open.entries().map_err(io_error)? {
            let name = folder.join(&entry.name);
            if entry.kind == FileType::Directory {
                is_complete &= self.empty_all_but_manifests(top, &name)?;
            } else if self.is_manifest(&name) {
                let bytes = open.read(&entry.name, MAX_MANIFEST_BYTES).ok().flatten().unwrap_or_default();
                let includes = |line: &str| INCLUDE_OPTIONS.iter().any(|option| line.trim_start().starts_with(option));
                is_complete &=
                    entry.kind != FileType::Symlink && !String::from_utf8_lossy(&bytes).lines().any(includes);
            } else {
                remove(&top.join(&name)).map_err(io_error)?;
                self.runner.state().write(&top.join(&name), b"", true)?;
            }
        }
        Ok(is_complete)
    }

    fn is_manifest(&self, path: &Path) -> bool {
        let installs = self.bundle.needs.downloads.iter().filter_map(|command| command.split_once(" install "));
        let mut arguments = installs.flat_map(|(_, arguments)| arguments.split([' ', '=']));
        MANIFESTS.iter().any(|part| path.to_string_lossy().contains(part))
            || arguments.any(|argument| Path::new(argument).file_name() == path.file_name())
    }
}
