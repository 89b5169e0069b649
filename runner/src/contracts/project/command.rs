//! Runs one of a project's commands in the sandbox, and collects the reports that it writes.

use std::ffi::OsString;
use std::time::SystemTime;

use lectern_frontend::bundle::expected_tests::{ExpectedTest, ExpectedTests};
use lectern_frontend::bundle::project::Project;
use lectern_frontend::bundle::results::Results;
use lectern_frontend::session::Result;
use ulid::Ulid;

use super::own_scores::search::{self, Found};
use super::vitest;
use crate::contracts::reports::{Damage, Format, Reading, Run, prove, recorded, unittest};
use crate::contracts::unit_tests::DIRECTORY;
use crate::contracts::workspace::{Step, Workspace, describe_failure};
use crate::outcome::formats::without_escapes;
use crate::sandbox::limits::{LimitReached, Limits};
use crate::sandbox::safe_folder::Folder;

/// Where Go's and Rust's own installers put their programs.
pub(crate) const SEARCH_PATH: &str = "PATH=$PATH:/usr/local/go/bin:/usr/local/cargo/bin:/root/.cargo/bin";
/// Sets the variables that recipes use. Only `REPORTS` is exported, because a makefile may have its own `TEST`.
const VARIABLES: &str = r#"CACHE=/opt/lectern/project REPORTS=$1 TEST=$2 SUITE=$3 PATTERN=$4
mkdir -p "$CACHE" "$REPORTS" && cd "./$0" || exit
[ -z "$TEST" ] || export GTEST_FILTER=$TEST
set --; export REPORTS"#;
/// Runs its arguments in a new terminal.
const IN_TERMINAL: &str = r#"SHELL=$BASH exec script -qec "$(printf '%q ' "$@")" /dev/null"#;
const OFFLINE: &str = "export GOPROXY=off GOSUMDB=off CARGO_NET_OFFLINE=true npm_config_offline=true \
                       npm_config_update_notifier=false";
/// Has C programs flush each line, so that a crash doesn't lose the results before it. The address sanitizer allows that only
/// with an option, which a project loses if it sets its own.
const LINE_BUFFERING: &str = "grep -qs ASAN_OPTIONS= [Mm]akefile CMakeLists.txt *.mk *.sh || \
                              export $(stdbuf -oL env 2>/dev/null | grep -E '^(LD_PRELOAD|_STDBUF_O)=') \
                              ASAN_OPTIONS=verify_asan_link_order=0";
/// Does the same for Python, which has its own buffer.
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
    /// The project's own scores, if it has left any.
    pub scores: Option<Found>,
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
        let buffering = if script.contains("ASAN_OPTIONS=") { "" } else { LINE_BUFFERING };
        let mut ended = self.start(&format!("{buffering}\n{UNBUFFERED_PYTHON}\n{script}"), &reports, only, limits)?;
        ended.output = prove::without_file_verdicts(&ended.output);
        ended.output = unittest::with_short_names(&ended.output);

        let files = self.reports(&reports, began)?;
        let results = &self.workspace.bundle.plan.results;
        match (expected, results.scores()) {
            (Some(_), Some(scores)) => {
                ended.scores = search::at(scores, &self.score_files(&reports, began)?, &ended.output);
            }
            (None, _) => {
                ended.scores = search::anywhere(&self.score_files(&reports, began)?, &ended.output);
            }
            _ => {}
        }

        let mut reading = match (expected, results) {
            (Some(_), Results::Scores(_)) => Reading::new(Format::Report, Vec::new()),
            (Some(expected), Results::Lines { ignored }) => {
                recorded::read(&ended.output, expected, ignored, ended.failure.is_none())
            }
            _ => self.read(&files, &ended, expected),
        };
        vitest::add_values(&mut reading.tests, &files);
        if ended.is_cut && (reading.format != Format::Report || files.is_empty()) {
            reading.damage = Some(Damage::Truncated);
        }
        Ok((ended, reading))
    }

    /// Reads a test tool's results, or else the exit code. Only the solution's run can define hand-written tests.
    fn read(self, files: &[(String, String)], ended: &Ended, expected: Option<&ExpectedTests>) -> Reading {
        let command = self.project.short_command();
        let run = Run { command, files, output: &ended.output, failure: ended.failure.as_deref() };
        let reading = Reading::of(&run, expected);
        if expected.is_none() && reading.is_hand_written() { Reading::of_hand_written(&run) } else { reading }
    }

    fn start(self, script: &str, reports: &str, only: Option<&ExpectedTest>, limits: Limits) -> Result<Ended> {
        let offline = if self.workspace.is_online { "" } else { OFFLINE };
        let environment = self.project.recipe.map_or_default(|recipe| recipe.environment);
        // The shell stays, so that it names the signal that ends a program.
        let script = format!("{SEARCH_PATH}\n{VARIABLES}\n{offline}\n{environment}\n(\n:\n{script}\n)\nexit");

        let (name, suite) = only.map_or_default(|test| (test.name.as_str(), test.suite.as_str()));
        let reports = format!("/autograder/results/{reports}");
        let words = ["/usr/bin/env", "bash", "-c", &script, &self.project.folder, &reports, name, suite, &escape(name)];
        let terminal = ["/usr/bin/env", "bash", "-c", IN_TERMINAL, "bash"];
        let terminal = terminal.into_iter().filter(|_| self.workspace.bundle.plan.terminal);
        let command = terminal.chain(words).map(OsString::from).collect();

        let ended = self.workspace.run(Step { limits: Some(limits), ..Step::new(command, DIRECTORY) })?;
        Ok(Ended {
            output: self.clean(&ended.output.text()),
            failure: describe_failure(&ended),
            limit_reached: ended.limit_reached,
            is_cut: ended.output.bytes_cut() > 0,
            scores: None,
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

        let mut paths = Vec::new();
        if let Some(own) = &own {
            paths.extend(own.file_paths().unwrap_or_default().into_iter().map(|path| (own, "", path)));
        }
        paths.extend(written_files(&project, "xml", began).into_iter().map(|path| (&project, "", path)));
        Ok(self.read_files(paths))
    }

    /// Returns the JSON files that may have the project's own scores, each with its path in the sandbox. A file from
    /// before `began` came with the submission.
    fn score_files(self, reports: &str, began: SystemTime) -> Result<Vec<(String, String)>> {
        let results = self.workspace.files()?.open_folder("results".as_ref()).ok();
        let own = results.as_ref().and_then(|results| results.open_folder(reports.as_ref()).ok());
        let project = self.workspace.mounted_submission()?;

        let mut paths = Vec::new();
        if let Some(own) = &own {
            let written = written_files(own, "json", SystemTime::UNIX_EPOCH);
            paths.extend(written.into_iter().map(|path| (own, "$REPORTS/", path)));
        }
        paths.extend(results.iter().map(|results| (results, "/autograder/results/", "results.json".to_owned())));
        paths.extend(written_files(&project, "json", began).into_iter().map(|path| (&project, "", path)));
        Ok(self.read_files(paths))
    }

    /// Reads files from their folders, up to the limit for all reports. Each name gets its prefix.
    fn read_files(self, paths: Vec<(&Folder, &str, String)>) -> Vec<(String, String)> {
        let mut files = Vec::new();
        let mut remaining_bytes = MAX_REPORT_BYTES;
        for (folder, prefix, path) in paths {
            let Ok(Some(bytes)) = folder.read(&path, remaining_bytes) else { continue };
            remaining_bytes -= bytes.len() as u64;
            files.push((format!("{prefix}{path}"), self.clean(&String::from_utf8_lossy(&bytes))));
        }
        files
    }
}

/// Returns the paths of the files with an extension that were written since `began`.
fn written_files(folder: &Folder, extension: &str, began: SystemTime) -> Vec<String> {
    let is_new = |path: &String| {
        let modified = folder.open_file(path).and_then(|file| file.metadata()?.modified());
        modified.is_ok_and(|time| time > began)
    };
    let mut paths = folder.file_paths().unwrap_or_default();
    paths.retain(|path| path.rsplit_once('.').is_some_and(|(_, end)| end == extension) && is_new(path));
    paths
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
