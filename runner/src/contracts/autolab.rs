//! Runs Autolab bundles: <https://docs.autolabproject.com/lab/>. `make` runs `autograde-Makefile` in a folder with the
//! submission and `autograde.tar`. The last line of output contains the scores.
//!
//! The YAML file that Autolab exports for a lab gives the expected file name and the points for each problem.

use std::collections::HashMap;
use std::fs;
use std::io;
use std::path::Path;

use lectern_cli::{Error, Result};
use serde_json::Value;

use super::{Parsed, read_text};
use crate::check::{Step, Workspace, describe_failure};
use crate::process::shell;
use crate::safe_folder::Folder;
use crate::state::remove;
use crate::{Outcome, Report, Status, Test, parse_points};

/// The makefile that identifies a folder as an Autolab bundle.
pub const MAKEFILE: &str = "autograde-Makefile";
/// The archive of tests that the makefile unpacks.
const ARCHIVE: &str = "autograde.tar";
const DIRECTORY: &str = "/autograder/submission";

/// The settings of an Autolab lab.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lab {
    /// The name that the tests expect the submitted file to have.
    file: Option<String>,
    /// The name and maximum score of each problem.
    problems: Vec<(String, i64)>,
}

impl Lab {
    /// Loads the lab's settings from `folder`. Returns `None` if the folder is not an Autolab bundle.
    pub fn find(folder: &Folder) -> Result<Option<Self>> {
        if folder.open_file(MAKEFILE).is_err() {
            return Ok(None);
        }
        for entry in folder.entries().map_err(|error| Error::io(MAKEFILE, error))? {
            let name = entry
                .name
                .to_str()
                .filter(|name| name.rsplit_once('.').is_some_and(|(_, extension)| extension == "yml"));
            let text = name.map(|name| read_text(folder, name)).transpose()?.flatten();
            if let Some(lab) = text.as_deref().and_then(Self::parse) {
                return Ok(Some(lab));
            }
        }
        Ok(Some(Self::default()))
    }

    /// Parses the lab's YAML file. Returns `None` if the file has no `problems` list and is therefore unrelated.
    fn parse(text: &str) -> Option<Self> {
        let lab: Value = serde_saphyr::from_str(text).ok()?;
        let problems = lab.get("problems")?.as_array()?.iter();
        let problems = problems.filter_map(|problem| {
            Some((
                problem.get("name")?.as_str()?.to_owned(),
                problem.get("max_score").and_then(parse_points).unwrap_or_default(),
            ))
        });
        let file = lab.get("general").and_then(|general| general.get("handin_filename")?.as_str());
        Some(Self { file: file.map(str::to_owned), problems: problems.collect() })
    }

    /// Copies the tests into the submission folder. If the submission is a single file, gives that file the name that
    /// the tests expect.
    pub fn prepare(&self, workspace: &Workspace) -> Result<()> {
        let submission = workspace.autograder().join("submission");
        let io_error = |error| Error::io(&submission, error);
        let files = Folder::open(&submission).and_then(|folder| folder.entries()).map_err(io_error)?;
        if let (Some(name), [only]) = (&self.file, &files[..])
            && Path::new(name).components().count() == 1
            && only.name != **name
        {
            fs::rename(submission.join(&only.name), submission.join(name)).map_err(io_error)?;
        }
        for (from, to) in [(MAKEFILE, "Makefile"), (ARCHIVE, ARCHIVE)] {
            let content = match Folder::open(workspace.bundle.folder()).and_then(|bundle| bundle.open_file(from)) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                opened => opened.map_err(|error| Error::io(from, error))?,
            };
            // The student may have submitted a symlink or folder with this name, so remove it first.
            remove(&submission.join(to)).map_err(io_error)?;
            workspace.state().write_from(&submission.join(to), content, false)?;
        }
        Ok(())
    }

    /// Runs `make` and parses the scores from its output.
    pub fn check(&self, workspace: &Workspace) -> Result<Outcome> {
        let ended = workspace.run(Step {
            command: shell("exec make"),
            directory: DIRECTORY,
            input: Vec::new(),
            merge_stderr: true,
            limits: None,
        })?;
        let log = ended.output.text();
        Ok(match self.parse_scores(&log) {
            Ok(report) => Outcome::Checked(Report { log, limit_reached: ended.limit_reached, ..report }),
            Err(reason) => {
                let failure = describe_failure(&ended).map(|failure| format!(" {failure}")).unwrap_or_default();
                let reason = format!("The checker has no result: {reason}.{failure}");
                match Outcome::without_result(ended.limit_reached, &ended.output, reason) {
                    Outcome::Checked(report) if !self.problems.is_empty() => {
                        let output = report.limit_reached.as_ref().map(ToString::to_string).unwrap_or_default();
                        let tests = self.problems.iter();
                        let tests = tests.map(|(name, points)| Test::new(&**name, *points, Status::Failed, &*output));
                        Outcome::Checked(Report {
                            log,
                            limit_reached: report.limit_reached,
                            ..Report::from_tests(tests.collect())
                        })
                    }
                    other => other,
                }
            }
        })
    }

    /// Parses the last non-empty line of output as `{"scores": {…}, "scoreboard": […]}`.
    fn parse_scores(&self, output: &str) -> Parsed<Report> {
        let last = output.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default();
        let result: Value = serde_json::from_str(last).map_err(|_| "the last line of its output has no scores")?;
        let scores =
            result.get("scores").and_then(Value::as_object).ok_or("the last line of its output has no `scores`")?;
        // If two problems have the same name, use the first.
        let problems: HashMap<&str, i64> =
            self.problems.iter().rev().map(|(name, points)| (&**name, *points)).collect();
        let tests = scores.iter().map(|(name, score)| {
            let score = parse_points(score).ok_or_else(|| format!("the score of `{name}` is not a number"))?;
            let max_score = problems.get(&**name).copied().unwrap_or_default();
            let status = if score >= max_score { Status::Passed } else { Status::Failed };
            Ok(Test { score, status, ..Test::new(&**name, max_score, status, "") })
        });
        let report = Report::from_tests(tests.collect::<Parsed<_>>()?);
        Ok(Report {
            leaderboard: result.get("scoreboard").and_then(Value::as_array).cloned().unwrap_or_default(),
            ..report
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_lab_yaml_and_scores() {
        let lab = "---\ngeneral:\n  handin_filename: hello.c\nproblems:\n- name: Correctness\n  max_score: 100.0\n";
        let lab = Lab::parse(lab).unwrap();
        assert_eq!(
            (lab.file.as_deref(), &lab.problems[..]),
            (Some("hello.c"), &[("Correctness".into(), 1_000_000)][..])
        );
        let report =
            lab.parse_scores("gcc hello.c\n{\"scores\": {\"Correctness\": 80}, \"scoreboard\": [80]}\n\n").unwrap();
        assert_eq!((report.score, report.max_score, report.tests[0].status), (800_000, 1_000_000, Status::Failed));
        assert_eq!(report.leaderboard, [Value::from(80)]);
        assert!(lab.parse_scores("Segmentation fault").unwrap_err().contains("no scores"));
        assert_eq!(Lab::parse("title: something else"), None);
    }
}
