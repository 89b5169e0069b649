//! Checks whether a download really failed in a student's run, since the student's code could have printed the error
//! itself. The check is a *replay*: a second run with the student's source files emptied.

use std::path::Path;

use lectern_frontend::session::{Error, Result};
use rustix::fs::FileType;

use super::{TRIAL_TIMEOUT, Tools, missed_download, trial};
use crate::contracts::workspace::{Step, Work, Workspace};
use crate::environment::state::remove;
use crate::outcome::results::Outcome;
use crate::sandbox::limits::Limits;
use crate::sandbox::process;
use crate::sandbox::safe_folder::Folder;

/// Programs that may download only after the student's code has built or run. Repeating the run without that code can't
/// show whether their downloads work.
const LATE_DOWNLOADERS: [&str; 4] = ["mvn", "gradle", "curl", "wget"];
/// A file whose path contains one of these strings is treated as a manifest: a file that may list packages to install.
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
/// The size of the largest manifest that is searched for `INCLUDE_OPTIONS`, in bytes.
const MAX_MANIFEST_BYTES: u64 = 1 << 20;
/// A script that runs each argument as a command, once in the submission's folder and once in the tests' folder.
const RUN_COMMANDS: &str = r#"set -f
for folder in /autograder/submission /autograder/source; do
    cd "$folder" && for command; do $command; done
done"#;

impl Tools<'_> {
    /// Runs the tests with only the submission's manifests, such as `requirements.txt`, and its other files emptied.
    /// Returns true if all downloads succeed, and false if in doubt.
    pub(super) fn downloads_succeed(&self, submission: &Path, limits: &Limits) -> Result<bool> {
        let (state, needs) = (self.runner.state(), &self.bundle.needs);
        let is_late = |command: &String| LATE_DOWNLOADERS.iter().any(|name| command.contains(name));
        // In a command such as `pip install -r $LIST`, we can't tell which file lists the packages.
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
        // Also run the download commands directly. With empty source files, the tests may have stopped before reaching
        // them.
        let mut command = process::shell(RUN_COMMANDS);
        command.push("replay".into());
        command.extend(needs.downloads.iter().map(Into::into));
        let ended = workspace.run(Step::new(command, "/"))?;
        Ok(ended.limit_reached.is_none() && !trial::has_network_error(&ended.output.text()))
    }

    /// Empties all files under `top/folder`, except for manifests such as `requirements.txt`.
    ///
    /// Returns false if a manifest is a symlink or includes another file, since the file it refers to may now be empty.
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
