//! Runs one of a project's commands in the sandbox, and collects the reports that it writes.

use std::ffi::OsString;
use std::time::SystemTime;

use lectern_bundle::edition::Edition;
use lectern_bundle::expected_tests::{ExpectedTest, ExpectedTests};
use lectern_bundle::project::Project;
use lectern_session::{Error, Result};
use ulid::Ulid;

use super::vitest;
use crate::contracts::reports::{Damage, Format, Reading, Run, other_words, prove, unittest};
use crate::contracts::unit_tests::DIRECTORY;
use crate::contracts::workspace::{Step, Workspace, describe_failure};
use crate::outcome::formats::without_escapes;
use crate::sandbox::limits::{LimitReached, Limits};
use crate::sandbox::safe_folder::Folder;

/// Where Go's and Rust's own installers put their programs.
pub(crate) const SEARCH_PATH: &str = "PATH=$PATH:/usr/local/go/bin:/usr/local/cargo/bin:/root/.cargo/bin";
/// Sets the variables that recipes use. They aren't exported, because a makefile may have its own `TEST`.
const VARIABLES: &str = r#"CACHE=/opt/lectern/project REPORTS=$1 TEST=$2 SUITE=$3 PATTERN=$4
mkdir -p "$CACHE" "$REPORTS" && cd "./$0" || exit
[ -z "$TEST" ] || export GTEST_FILTER=$TEST
set --"#;
const OFFLINE: &str = "export GOPROXY=off GOSUMDB=off CARGO_NET_OFFLINE=true npm_config_offline=true \
                       npm_config_update_notifier=false";
/// Has C programs flush each line, so that a crash doesn't lose the results before it.
const LINE_BUFFERING: &str = "export $(stdbuf -oL env 2>/dev/null | grep -E '^(LD_PRELOAD|_STDBUF_O)=') \
                              ASAN_OPTIONS=verify_asan_link_order=0";
/// Does the same for Python, which has its own buffer. Stored tests keep their scores, so only newer ones get it.
const UNBUFFERED_PYTHON: &str = "export PYTHONUNBUFFERED=1";
/// The maximum size of all reports together, in bytes.
const MAX_REPORT_BYTES: u64 = 16 << 20;

/// A project's commands, in one check's workspace.
#[derive(Clone, Copy)]
pub(crate) struct Commands<'a> {
    pub workspace: &'a Workspace<'a>,
    pub project: &'a Project,
}

/// How a command ended.
pub(crate) struct Ended {
    /// What it printed, without colours and without the project's folder in paths.
    pub output: String,
    /// Why it failed, if it did.
    pub failure: Option<String>,
    pub limit_reached: Option<LimitReached>,
    /// True if it printed more than is kept.
    pub is_cut: bool,
}

impl Commands<'_> {
    /// Runs a command that reports no tests.
    pub fn run(self, script: &str, limits: Limits) -> Result<Ended> {
        self.start(script, "other", None, limits)
    }

    /// Runs a command that reports tests. With `only`, the command gets that test's name.
    pub fn test(
        self,
        script: &str,
        only: Option<&ExpectedTest>,
        expected: Option<&ExpectedTests>,
        limits: Limits,
    ) -> Result<(Ended, Reading)> {
        let reports = Ulid::generate().to_string();
        let began = SystemTime::now();
        let python = if self.project.edition >= Edition::V0_8 { UNBUFFERED_PYTHON } else { "" };
        let mut ended = self.start(&format!("{LINE_BUFFERING}\n{python}\n{script}"), &reports, only, limits)?;
        if self.project.edition >= Edition::V0_7 {
            ended.output = prove::without_file_verdicts(&ended.output);
            ended.output = unittest::with_short_names(&ended.output);
        }

        let files = self.reports(&reports, began)?;
        let command = self.project.short_command();
        let run = Run { command, files: &files, output: &ended.output, failure: ended.failure.as_deref() };
        let mut reading = Reading::of(&run, expected);
        if self.project.edition >= Edition::V0_7 {
            let is_one_pass = reading.format == Format::ExitCode && reading.tests.iter().all(|test| test.score > 0);
            let other = match expected {
                Some(expected) => other_words::read(&ended.output, expected, ended.failure.is_none()),
                None if is_one_pass && self.project.scripts.single.is_empty() => other_words::define(&ended.output),
                None => None,
            };
            reading = other.unwrap_or(reading);
        }
        vitest::add_values(&mut reading.tests, &files);
        if ended.is_cut && (reading.format != Format::Report || files.is_empty()) {
            reading.damage = Some(Damage::Truncated);
        }
        Ok((ended, reading))
    }

    fn start(self, script: &str, reports: &str, only: Option<&ExpectedTest>, limits: Limits) -> Result<Ended> {
        let offline = if self.workspace.is_online { "" } else { OFFLINE };
        let environment = self.project.recipe.map(|recipe| recipe.environment).unwrap_or_default();
        // The shell stays, so that it names the signal that ends a program.
        let script = format!("{SEARCH_PATH}\n{VARIABLES}\n{offline}\n{environment}\n(\n:\n{script}\n)\nexit");

        let (name, suite) = only.map(|test| (test.name.as_str(), test.suite.as_str())).unwrap_or_default();
        let reports = format!("/autograder/results/{reports}");
        let words = ["/usr/bin/env", "bash", "-c", &script, &self.project.folder, &reports, name, suite, &escape(name)];
        let command = words.map(OsString::from).into();

        let step = Step { command, directory: DIRECTORY, input: Vec::new(), merge_stderr: true, limits: Some(limits) };
        let ended = self.workspace.run(step)?;
        Ok(Ended {
            output: self.clean(&ended.output.text()),
            failure: describe_failure(&ended),
            limit_reached: ended.limit_reached,
            is_cut: ended.output.bytes_cut() > 0,
        })
    }

    fn clean(self, text: &str) -> String {
        let folder = format!("{DIRECTORY}/{}", self.project.folder);
        without_escapes(text).replace(&format!("file://{folder}"), "").replace(&folder, "").replace("\r\n", "\n")
    }

    /// Returns the files in the folder `reports`, and the XML files in the project that were written since `began`.
    fn reports(self, reports: &str, began: SystemTime) -> Result<Vec<(String, String)>> {
        let own = self.workspace.files()?.open_folder(format!("results/{reports}").as_ref()).ok();
        let project = self.workspace.mounted_submission()?;
        let is_new = |path: &String| {
            let modified = project.open_file(path).and_then(|file| file.metadata()?.modified());
            modified.is_ok_and(|time| time > began)
        };

        let list = |folder: &Folder| folder.file_paths().map_err(|error| Error::io(DIRECTORY, error));
        let mut paths = Vec::new();
        if let Some(own) = &own {
            paths.extend(list(own).unwrap_or_default().into_iter().map(|path| (own, path)));
        }
        let written = list(&project).unwrap_or_default().into_iter();
        let written = written.filter(|path| matches!(path.rsplit_once('.'), Some((_, "xml")))).filter(is_new);
        paths.extend(written.map(|path| (&project, path)));

        let mut files = Vec::new();
        let mut remaining_bytes = MAX_REPORT_BYTES;
        for (folder, path) in paths {
            let Ok(Some(bytes)) = folder.read(&path, remaining_bytes) else { continue };
            remaining_bytes -= bytes.len() as u64;
            files.push((path, self.clean(&String::from_utf8_lossy(&bytes))));
        }
        Ok(files)
    }
}

/// Escapes a name for the regular expressions of Go, JavaScript and `CMake`.
fn escape(name: &str) -> String {
    let mut pattern = String::new();
    for letter in name.chars() {
        if r"\.+*?()|[]{}^$".contains(letter) {
            pattern.push('\\');
        }
        pattern.push(letter);
    }
    pattern
}
