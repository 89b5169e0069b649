//! Autolab's contract: <https://docs.autolabproject.com/lab/>. `make` runs `autograde-Makefile` beside the submission and
//! `autograde.tar`, and the last line of its output has the scores.
//!
//! The lab's own YAML file, which Autolab exports, names the file to submit and the points of each problem.

use std::collections::HashMap;
use std::fs;
use std::io;
use std::path::Path;

use lectern_cli::{Error, Result};
use serde_json::Value;

use super::{Parsed, read};
use crate::beneath::Folder;
use crate::check::{Stage, Step, ending};
use crate::process::shell;
use crate::state::remove;
use crate::{Outcome, Report, Status, Test, points};

/// The file that makes a folder a lab.
pub const MAKEFILE: &str = "autograde-Makefile";
/// The archive that it unpacks.
const ARCHIVE: &str = "autograde.tar";
const DIRECTORY: &str = "/autograder/submission";

/// A lab.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lab {
    /// The name that the submitted file has for the tests.
    file: Option<String>,
    /// Its problems and their points.
    problems: Vec<(String, i64)>,
}

impl Lab {
    /// Finds the lab of a folder.
    pub fn find(folder: &Folder) -> Result<Option<Self>> {
        if folder.file(MAKEFILE).is_err() {
            return Ok(None);
        }
        for entry in folder.entries().map_err(|error| Error::io(MAKEFILE, error))? {
            let name = entry.name.to_str().filter(|name| name.rsplit_once('.').is_some_and(|(_, end)| end == "yml"));
            let text = name.map(|name| read(folder, name)).transpose()?.flatten();
            if let Some(lab) = text.as_deref().and_then(Self::parse) {
                return Ok(Some(lab));
            }
        }
        Ok(Some(Self::default()))
    }

    /// Reads the lab's YAML file. Another one has no problems.
    fn parse(text: &str) -> Option<Self> {
        let lab: Value = serde_saphyr::from_str(text).ok()?;
        let problems = lab.get("problems")?.as_array()?.iter();
        let problems = problems.filter_map(|problem| {
            Some((
                problem.get("name")?.as_str()?.to_owned(),
                problem.get("max_score").and_then(points).unwrap_or_default(),
            ))
        });
        let file = lab.get("general").and_then(|general| general.get("handin_filename")?.as_str());
        Some(Self { file: file.map(str::to_owned), problems: problems.collect() })
    }

    /// Puts the tests beside the submission, and gives a single file the name that they expect.
    pub fn prepare(&self, stage: &Stage) -> Result<()> {
        let submission = stage.autograder().join("submission");
        let trouble = |error| Error::io(&submission, error);
        let files = Folder::open(&submission).and_then(|folder| folder.entries()).map_err(trouble)?;
        if let (Some(name), [only]) = (&self.file, &files[..])
            && Path::new(name).components().count() == 1
            && only.name != **name
        {
            fs::rename(submission.join(&only.name), submission.join(name)).map_err(trouble)?;
        }
        for (from, to) in [(MAKEFILE, "Makefile"), (ARCHIVE, ARCHIVE)] {
            let content = match Folder::open(stage.bundle.folder()).and_then(|bundle| bundle.file(from)) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                opened => opened.map_err(|error| Error::io(from, error))?,
            };
            // A student may have submitted a link or a folder of that name.
            remove(&submission.join(to)).map_err(trouble)?;
            stage.state().write_from(&submission.join(to), content, false)?;
        }
        Ok(())
    }

    /// Runs `make`, and reads the scores.
    pub fn check(&self, stage: &Stage) -> Result<Outcome> {
        let ended = stage.run(Step {
            command: shell("exec make"),
            directory: DIRECTORY,
            input: Vec::new(),
            is_merged: true,
            limits: None,
        })?;
        let log = ended.output.text();
        Ok(match self.scores(&log) {
            Ok(report) => Outcome::Checked(Report { log, reached: ended.reached, ..report }),
            Err(reason) => {
                let end = ending(&ended).map(|end| format!(" {end}")).unwrap_or_default();
                let reason = format!("The checker has no result: {reason}.{end}");
                match Outcome::without_result(ended.reached, &ended.output, reason) {
                    Outcome::Checked(report) if !self.problems.is_empty() => {
                        let output = report.reached.as_ref().map(ToString::to_string).unwrap_or_default();
                        let tests = self.problems.iter();
                        let tests = tests.map(|(name, points)| Test::of(&**name, *points, Status::Failed, &*output));
                        Outcome::Checked(Report { log, reached: report.reached, ..Report::of(tests.collect()) })
                    }
                    other => other,
                }
            }
        })
    }

    /// Reads `{"scores": {…}, "scoreboard": […]}` in the last line.
    fn scores(&self, output: &str) -> Parsed<Report> {
        let last = output.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default();
        let result: Value = serde_json::from_str(last).map_err(|_| "the last line of its output has no scores")?;
        let scores =
            result.get("scores").and_then(Value::as_object).ok_or("the last line of its output has no `scores`")?;
        // The first of two problems with one name counts.
        let problems: HashMap<&str, i64> =
            self.problems.iter().rev().map(|(name, points)| (&**name, *points)).collect();
        let tests = scores.iter().map(|(name, score)| {
            let score = points(score).ok_or_else(|| format!("the score of `{name}` is not a number"))?;
            let max_score = problems.get(&**name).copied().unwrap_or_default();
            let status = if score >= max_score { Status::Passed } else { Status::Failed };
            Ok(Test { score, status, ..Test::of(&**name, max_score, status, "") })
        });
        let report = Report::of(tests.collect::<Parsed<_>>()?);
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
    fn the_last_line_has_the_scores_and_the_lab_the_points() {
        let lab = "---\ngeneral:\n  handin_filename: hello.c\nproblems:\n- name: Correctness\n  max_score: 100.0\n";
        let lab = Lab::parse(lab).unwrap();
        assert_eq!(
            (lab.file.as_deref(), &lab.problems[..]),
            (Some("hello.c"), &[("Correctness".into(), 1_000_000)][..])
        );
        let report = lab.scores("gcc hello.c\n{\"scores\": {\"Correctness\": 80}, \"scoreboard\": [80]}\n\n").unwrap();
        assert_eq!((report.score, report.max_score, report.tests[0].status), (800_000, 1_000_000, Status::Failed));
        assert_eq!(report.leaderboard, [Value::from(80)]);
        assert!(lab.scores("Segmentation fault").unwrap_err().contains("no scores"));
        assert_eq!(Lab::parse("title: something else"), None);
    }
}
