//! Runs Autolab bundles: <https://docs.autolabproject.com/lab/>. `make` runs `autograde-Makefile` in a folder with the
//! submission and `autograde.tar`. The last line of output contains the scores, and the rest is the student's feedback.
//!
//! The YAML file that Autolab exports for a lab gives the expected file name and the points for each problem.

use std::collections::HashMap;
use std::path::Path;
use std::sync::LazyLock;
use std::time::Duration;
use std::{fs, io};

use fancy_regex::Regex;
use lectern_frontend::session::{Error, Result};
use serde_json::Value;

use super::{Parsed, parse_yaml, read_text};
use crate::contracts::workspace::{Step, Workspace, describe_failure};
use crate::environment::state::remove;
use crate::outcome::results::{Outcome, Report, Status, Test, Visibility, parse_points};
use crate::sandbox::process::shell;
use crate::sandbox::safe_folder::Folder;

/// The makefile that identifies a folder as an Autolab bundle.
const MAKEFILE: &str = "autograde-Makefile";
/// The archive of tests that the makefile unpacks.
pub const ARCHIVE: &str = "autograde.tar";
/// The folder in which Autolab's driver runs `make`.
pub const DIRECTORY: &str = "/home/autograde/autolab";
/// The methods of a lab's Ruby file that change its input or its scores. Only Autolab can run them.
const HOOKS: [&str; 5] =
    ["autogradeInputFiles", "autogradeDone", "parseAutoresult", "modifySubmissionScores", "raw_score"];
/// Packs the files in `/autograder/handin`, if there are any, into the archive `$0`. Then runs `make`, which would prefer
/// a submitted `makefile` without `-f`.
const PACK_AND_MAKE: &str = r#"[ ! -d /autograder/handin ] || (
    archive=$PWD/$0
    cd /autograder/handin || exit
    case $0 in
    *.zip) find . -mindepth 1 -maxdepth 1 -exec python3 -I -m zipfile -c "$archive" {} + ;;
    *) find . -mindepth 1 -maxdepth 1 -printf '%P\0' | tar -caf "$archive" --null -T - ;;
    esac
) || exit
exec make -f Makefile"#;

/// Matches a key without quotes, which Autolab accepts in the line with the scores.
static BARE_KEY: LazyLock<Regex> = LazyLock::new(|| Regex::new(r"([a-zA-Z0-9]+):").expect("the regex is valid"));

/// The settings of an Autolab lab.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Lab {
    /// The name of the makefile that runs the tests.
    pub(crate) makefile: &'static str,
    /// The name that the tests expect the submitted file to have.
    file: Option<String>,
    /// The name and maximum score of each problem.
    problems: Vec<(String, i64)>,
    /// The lab's `autograde_timeout`.
    timeout: Option<Duration>,
    /// When students see the scores and the feedback.
    visibility: Visibility,
}

impl Lab {
    /// Loads the lab's settings from `folder`. Returns `None` if the folder is not an Autolab bundle.
    pub fn find(folder: &Folder) -> Result<Option<Self>> {
        let has = |name: &str| folder.open_file(name).is_ok();
        // Autolab accepts a makefile of any name, so some labs call theirs `Makefile`.
        let makefile = if has(MAKEFILE) || !has(ARCHIVE) { MAKEFILE } else { "Makefile" };
        if !has(makefile) {
            return Ok(None);
        }
        let mut lab = None;
        for entry in folder.entries().map_err(|error| Error::io(MAKEFILE, error))? {
            let Some(name) = entry.name.to_str() else { continue };
            match name.rsplit_once('.') {
                Some((_, "yml" | "yaml")) if lab.is_none() => {
                    let text = read_text(folder, name)?.unwrap_or_default();
                    if text.contains("handin_filename:") {
                        parse_yaml(&text).map_err(|error| Error::local_file(format!("{name}: {error}")))?;
                    }
                    lab = Self::parse(&text);
                }
                Some((_, "rb")) => {
                    let code = read_text(folder, name)?.unwrap_or_default();
                    let defines =
                        |hook: &&str| code.lines().any(|line| line.trim().starts_with(&format!("def {hook}")));
                    if let Some(hook) = HOOKS.into_iter().find(defines) {
                        return Err(Error::local_file(format!(
                            "{name} defines `{hook}`, which needs Autolab; do its work in the driver, and delete it"
                        )));
                    }
                }
                _ => {}
            }
        }
        Ok(Some(Self { makefile, ..lab.unwrap_or_default() }))
    }

    /// Returns the differences from Autolab that an instructor should know about.
    pub fn notes(&self) -> Vec<String> {
        let note = "The lab has no YAML file with problems. Set --total, and tell students which file name to use.";
        self.problems.is_empty().then(|| note.to_owned()).into_iter().collect()
    }

    /// Returns the expected file name if it is that of an archive.
    fn archive(&self) -> Option<&str> {
        self.file.as_deref().filter(|name| archive_format(name).is_some() && !name.contains('/'))
    }

    /// Parses the lab's YAML file. Returns `None` if the file has neither problems nor a file name.
    fn parse(text: &str) -> Option<Self> {
        let lab: Value = parse_yaml(text).ok()?;
        let (file, problems) = (lab["general"]["handin_filename"].as_str(), lab["problems"].as_array());
        if file.is_none() && problems.is_none() {
            return None;
        }
        let problems = problems.into_iter().flatten().filter_map(|problem| {
            Some((
                problem.get("name")?.as_str()?.to_owned(),
                problem.get("max_score").and_then(parse_points).unwrap_or_default(),
            ))
        });
        let is_withheld = lab["autograder"]["release_score"] == false;
        Some(Self {
            file: file.map(str::to_owned),
            problems: problems.collect(),
            timeout: lab["autograder"]["autograde_timeout"].as_u64().filter(|it| *it > 0).map(Duration::from_secs),
            visibility: if is_withheld { Visibility::AfterPublished } else { Visibility::Visible },
            ..Self::default()
        })
    }

    /// Copies the tests into the submission folder. If the submission is a single file, gives that file the name that
    /// the tests expect. If they expect an archive instead, moves the files aside for [`PACK_AND_MAKE`].
    pub fn prepare(&self, workspace: &Workspace) -> Result<()> {
        let submission = workspace.autograder().join("submission");
        let io_error = |error| Error::io(&submission, error);
        let files = Folder::open(&submission).and_then(|folder| folder.entries()).map_err(io_error)?;
        if let (Some(name), [only]) = (&self.file, &files[..])
            && Path::new(name).components().count() == 1
            && only.name != **name
            && (self.archive().is_none() || archive_format(&only.name.to_string_lossy()) == archive_format(name))
        {
            fs::rename(submission.join(&only.name), submission.join(name)).map_err(io_error)?;
        }
        if self.archive().is_some_and(|name| fs::symlink_metadata(submission.join(name)).is_err()) {
            let handin = workspace.autograder().join("handin");
            fs::rename(&submission, &handin).map_err(io_error)?;
            workspace.state().create_folder(&submission)?;
        }
        for (from, to) in [(self.makefile, "Makefile"), (ARCHIVE, ARCHIVE)] {
            // The student may have submitted something with this name, so remove it first.
            remove(&submission.join(to)).map_err(io_error)?;
            let content = match Folder::open(workspace.bundle.folder()).and_then(|bundle| bundle.open_file(from)) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                opened => opened.map_err(|error| Error::io(from, error))?,
            };
            workspace.state().write_from(&submission.join(to), content, false)?;
        }
        Ok(())
    }

    /// Runs `make` and parses the scores from its output.
    pub fn check(&self, workspace: &Workspace) -> Result<Outcome> {
        // Autolab's user isn't root. As root, tar would fail to restore an owner whose ID the sandbox lacks.
        let mut command = shell(format!("export TAR_OPTIONS=--no-same-owner\n{PACK_AND_MAKE}"));
        command.extend(self.archive().map(Into::into));
        let limits = self.timeout.map(|timeout| workspace.limits().with_timeout(timeout));
        let ended = workspace.run(Step { limits, ..Step::new(command, DIRECTORY) })?;
        let log = ended.output.text();
        Ok(match self.parse_scores(&log) {
            Ok(report) => Outcome::Checked(Report { log, limit_reached: ended.limit_reached, ..report }),
            Err(reason) => {
                let failure = describe_failure(&ended).map_or_default(|failure| format!(" {failure}"));
                let reason = format!("The checker has no result: {reason}.{failure}");
                match Outcome::without_result(ended.limit_reached, &ended.output, reason) {
                    Outcome::Checked(report) if !self.problems.is_empty() => {
                        let output = report.limit_reached.as_ref().map_or_default(ToString::to_string);
                        let tests = self.problems.iter();
                        let tests = tests.map(|(name, points)| Test::new(&**name, *points, Status::Failed, &*output));
                        let tests = tests.map(|test| Test { visibility: self.visibility, ..test });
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
        let (feedback, last) = split_last_line(output);
        let result: Value = serde_json::from_str(last)
            .or_else(|_| serde_json::from_str(&BARE_KEY.try_replacen(last, 0, "\"${1}\":").unwrap_or_default()))
            .map_err(|_| "the last line of its output has no scores")?;
        let scores =
            result.get("scores").and_then(Value::as_object).ok_or("the last line of its output has no `scores`")?;
        if scores.is_empty() {
            return Err("its `scores` are empty".into());
        }
        // If two problems have the same name, use the first.
        let problems: HashMap<&str, i64> =
            self.problems.iter().rev().map(|(name, points)| (&**name, *points)).collect();
        let tests = scores.iter().map(|(name, score)| {
            let score = parse_points(score).ok_or_else(|| format!("the score of `{name}` is not a number"))?;
            let max_score = match problems.get(&**name) {
                Some(points) => *points,
                None if problems.is_empty() => 0,
                None => return Err(format!("`{name}` is not a problem in the lab's YAML file")),
            };
            let has_passed = if problems.is_empty() { score > 0 } else { score >= max_score };
            let status = if has_passed { Status::Passed } else { Status::Failed };
            Ok(Test { score, visibility: self.visibility, ..Test::new(&**name, max_score, status, "") })
        });
        let report = Report::from_tests(tests.collect::<Parsed<_>>()?);
        Ok(Report {
            output: format_feedback(feedback),
            visibility: self.visibility,
            leaderboard: result.get("scoreboard").and_then(Value::as_array).cloned().unwrap_or_default(),
            ..report
        })
    }
}

/// Returns the archive format that a file name indicates, ignoring compression.
fn archive_format(name: &str) -> Option<&'static str> {
    let formats = [(".tar", "tar"), (".tgz", "tar"), (".tar.gz", "tar"), (".zip", "zip")];
    formats.into_iter().find_map(|(extension, format)| name.ends_with(extension).then_some(format))
}

/// Splits a text before its last non-empty line.
fn split_last_line(text: &str) -> (&str, &str) {
    text.trim_end().rsplit_once('\n').unwrap_or(("", text))
}

/// Returns the driver's output. If its last line describes stages in JSON, that line becomes a list. See
/// <https://docs.autolabproject.com/features/formatted-feedback/>.
fn format_feedback(output: &str) -> String {
    let (before, last) = split_last_line(output);
    let layout: Value = serde_json::from_str(last).unwrap_or_default();
    if layout["_presentation"] != "semantic" {
        return output.trim_end().to_owned();
    }
    let mut lines = vec![before.trim_end().to_owned()];
    // Show each stage only once, even if it is listed repeatedly. Otherwise a short output could expand into a huge
    // text.
    let mut stages = layout.as_object().cloned().unwrap_or_default();
    for stage in layout["stages"].as_array().into_iter().flatten().filter_map(Value::as_str) {
        let Some(Value::Object(entries)) = stages.get_mut(stage).map(Value::take) else { continue };
        lines.push(format!("\n{stage}"));
        for (name, entry) in entries.iter().filter(|(name, _)| !name.starts_with('_')) {
            let hint = entry["hint"].as_str().map_or_default(|hint| format!(". {hint}"));
            lines.push(match (entry["passed"].as_bool(), entry.as_str()) {
                (Some(true), _) => format!("  {name}: passed"),
                (Some(false), _) => format!("  {name}: failed{hint}"),
                (None, Some(text)) => format!("  {name}: {text}"),
                (None, None) => format!("  {name}: {entry}"),
            });
        }
    }
    lines.join("\n").trim().to_owned()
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
        assert!(lab.parse_scores("{scores: {Style: 1}}").unwrap_err().contains("`Style` is not a problem"));
    }

    #[test]
    fn output_becomes_feedback() {
        let stages =
            r#"{"_presentation": "semantic", "stages": ["Run"], "Run": {"a": {"passed": false, "hint": "Try 0."}}}"#;
        let report = Lab::default().parse_scores(&format!("built\n{stages}\n{{scores: {{Sum: 2}}}}\n")).unwrap();
        assert_eq!((report.score, &*report.output), (20_000, "built\n\nRun\n  a: failed. Try 0."));
    }

    #[test]
    fn file_name_needs_no_problems() {
        assert_eq!(Lab::parse("general: {handin_filename: a.c}").unwrap().file.unwrap(), "a.c");
    }

    #[test]
    fn empty_scores_are_no_result() {
        assert!(Lab::default().parse_scores("{scores: {}}").is_err());
    }
}
