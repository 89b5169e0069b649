//! The settings of an assignment's tests, and their conversion between the API and the course folder.

use lectern_proto::v1::{self, CheckScores};

use super::Value::{Count, Custom, OneOf, OptionalCount, Points, Switch, Text, TimeLimit};
use super::{Choice, Edited, FlagStyle, Invalid, Separator, Settings, choice, short_enum_name};
use crate::folder::schema::Type;
use crate::kinds::Checker;

type Setting = super::Setting<v1::Checker>;

const CHECK_SCORES_PREFIX: &str = "CHECK_SCORES_";
const RUNNERS_DEFAULT: &str = "the runner's default";
const LIMIT_HINT: &str = "empty: the runner's default";

const SCORES: &[Choice] = &[
    choice("grade", "become the grade", CheckScores::Grade as i32),
    choice("criteria", "fill the rubric", CheckScores::Criteria as i32),
    choice("shown", "are only shown", CheckScores::Shown as i32),
];

const ALL: &[Setting] = &[
    Setting::new("scores", "Scores", OneOf(SCORES, |it| &mut settings(it).scores), "what the test scores do")
        .default("`\"grade\"`, or `\"criteria\"` if there are any"),
    Setting::new(
        "criteria",
        "Criteria",
        Custom { get: format_criteria, set: set_criteria },
        "the tests that score a rubric criterion, by name, number, tag or pattern, such as style=pep8,names or `right=test_*`",
    )
    .separator(Separator::Semicolon)
    .check(|typed| parse_criterion(typed).map(drop))
    .note(". A folder writes that as `{ style = [\"pep8\", \"names\"] }`")
    .hint("tests that fill the rubric, such as: style=pep8,names; right=hours")
    .aliases(&["criterion"])
    .format(Type::Lists),
    Setting::new(
        "total",
        "Total",
        Points(|it| &mut it.total),
        "the test score that earns all points",
    )
    .empty("the tests' maximum")
    .default("[see the guide](../teaching/automatic-tests.md)")
    .note(". It stays if the points change")
    .hint("the score that earns all points"),
    Setting::folder_only(
        "tests_maximum",
        Type::Points,
        "what `test set --solution` measured, as written by `course pull`. A new course starts with this total",
        "`test set --solution` measures it",
    ),
    Setting::new(
        "best_counts",
        "Best attempt counts",
        Switch(|it| &mut settings(it).best_counts),
        "whether the attempt with the best result counts instead of the latest",
    )
    .flag_style(FlagStyle::Equals),
    Setting::new(
        "results_per_day",
        "Results per day",
        Count(|it| &mut settings(it).results_per_day),
        "how many results a student sees in 24 hours. Further results are shown later",
    )
    .empty("no limit")
    .hint("that a student sees; empty: all"),
    Setting::new(
        "runs_per_day",
        "Public runs per day",
        OptionalCount(|it| &mut settings(it).runs_per_day),
        "how often in 24 hours a student can run the public tests on a runner; 0 for never",
    )
    .empty("20")
    .hint("on a runner, for each student; empty: 20; 0: none"),
    Setting::new(
        "history",
        "Read git history",
        Switch(|it| &mut settings(it).history),
        "whether the tests get the git history of pushed work, in `.git`",
    )
    .flag_style(FlagStyle::Equals),
    Setting::new(
        "image",
        "Image",
        Text(|it| &mut settings(it).image),
        "the image that the tests run in: a registry reference, or one that the runners have",
    )
    .empty(RUNNERS_DEFAULT)
    .check(check_image)
    .note("; see [runners](../operating/runners.md)")
    .hint("such as python:3.12; empty: the runner's default"),
    Setting::new(
        "cpu_seconds",
        "CPU time (s)",
        TimeLimit(|it| &mut limits(it).cpu_seconds),
        "the limit on a test run's CPU time",
    )
    .empty(RUNNERS_DEFAULT)
    .hint(LIMIT_HINT)
    .aliases(&["cpu"]),
    Setting::new(
        "wall_seconds",
        "Time (s)",
        TimeLimit(|it| &mut limits(it).wall_seconds),
        "the limit on a test run's elapsed time",
    )
    .empty(RUNNERS_DEFAULT)
    .hint(LIMIT_HINT)
    .aliases(&["wall"]),
    Setting::new(
        "memory_mib",
        "Memory (MiB)",
        Count(|it| &mut limits(it).memory_mib),
        "the limit on a test run's memory, in MiB",
    )
    .empty(RUNNERS_DEFAULT)
    .hint(LIMIT_HINT)
    .aliases(&["memory"]),
    Setting::new(
        "processes",
        "Processes",
        Count(|it| &mut limits(it).processes),
        "the limit on a test run's processes and threads",
    )
    .empty(RUNNERS_DEFAULT)
    .hint(LIMIT_HINT),
];

fn settings(checker: &mut v1::Checker) -> &mut v1::CheckerSettings {
    checker.settings.get_or_insert_default()
}

fn limits(checker: &mut v1::Checker) -> &mut v1::CheckLimits {
    settings(checker).limits.get_or_insert_default()
}

impl Settings for v1::Checker {
    const ALL: &'static [Setting] = ALL;

    fn finish(&mut self, before: &Self, edited: &Edited) -> Result<(), Invalid> {
        if edited.has("total") && self.total <= 0 {
            return Err(Invalid::new("total", "the total must be more than 0"));
        }
        let settings = settings(self);
        finish_scores(settings, edited)?;
        if settings.image != before.settings.as_ref().map_or("", |it| &it.image) {
            // An administrator approved the earlier image.
            settings.setup_approved &= settings.image.is_empty();
        }
        settings.limits.take_if(|limits| *limits == v1::CheckLimits::default());
        settings.upload_id.clear();
        Ok(())
    }
}

/// Makes `scores` and `criteria` agree.
fn finish_scores(settings: &mut v1::CheckerSettings, edited: &Edited) -> Result<(), Invalid> {
    let invalid = |in_form, for_flags| Err(Invalid::new("criteria", if edited.is_form { in_form } else { for_flags }));
    let has_new_criteria = edited.has("criteria") && !settings.criteria.is_empty();
    if has_new_criteria && !edited.has("scores") {
        settings.set_scores(CheckScores::Criteria);
    }
    match settings.scores() {
        CheckScores::Criteria if settings.criteria.is_empty() => invalid(
            "Name the tests of each criterion.",
            "name the tests of each criterion, such as --criteria style=pep8,names",
        ),
        CheckScores::Criteria => Ok(()),
        _ if has_new_criteria => {
            invalid("These need scores that fill the rubric.", "--criteria needs --scores criteria")
        }
        scores => {
            settings.set_scores(if scores == CheckScores::Unspecified { CheckScores::Grade } else { scores });
            settings.criteria.clear();
            Ok(())
        }
    }
}

fn format_criteria(checker: &v1::Checker) -> Vec<String> {
    let criteria = checker.settings.iter().flat_map(|settings| &settings.criteria);
    criteria.map(|it| format!("{}={}", it.criterion, it.tests.join(","))).collect()
}

fn set_criteria(checker: &mut v1::Checker, typed: &[String]) -> Result<(), String> {
    settings(checker).criteria = typed.iter().map(|it| parse_criterion(it)).collect::<Result<_, _>>()?;
    Ok(())
}

/// Parses a rubric criterion and the tests that score it, written as `style=pep8,names`.
fn parse_criterion(text: &str) -> Result<v1::CriterionTests, String> {
    let (criterion, tests) = text.split_once('=').unwrap_or((text, ""));
    let tests: Vec<String> = tests.split(',').map(str::trim).filter(|it| !it.is_empty()).map(str::to_owned).collect();
    if criterion.trim().is_empty() || tests.is_empty() {
        return Err(format!("`{text}` must be a criterion and its tests, such as style=pep8,names"));
    }
    Ok(v1::CriterionTests { criterion: criterion.trim().to_owned(), tests })
}

fn check_image(text: &str) -> Result<(), String> {
    if std::path::Path::new(text).is_file() {
        let advice = "install a file on each runner with `lectern-runner image install FILE --name NAME`";
        return Err(format!("{advice}, and give that name here"));
    }
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "._-/:@".contains(c);
    if !text.chars().all(is_allowed) || text.starts_with(['.', '/', '-']) {
        return Err("write an image's name, such as ghcr.io/cs101/grader:2026".into());
    }
    Ok(())
}

impl Checker {
    /// Converts an API checker, without its files.
    pub fn new(checker: &v1::Checker) -> Self {
        let settings = checker.settings.clone().unwrap_or_default();
        let limits = settings.limits.unwrap_or_default();
        Self {
            assignment: checker.assignment_slug.clone(),
            tests: Vec::new(),
            public: Vec::new(),
            scores: short_enum_name(settings.scores().as_str_name(), CHECK_SCORES_PREFIX).unwrap_or("shown".into()),
            criteria: settings.criteria.into_iter().map(|it| (it.criterion, it.tests)).collect(),
            total: checker.total,
            tests_maximum: 0,
            best_counts: settings.best_counts,
            results_per_day: settings.results_per_day,
            runs_per_day: settings.runs_per_day,
            history: settings.history,
            image: settings.image.clone(),
            cpu_seconds: limits.cpu_seconds,
            wall_seconds: limits.wall_seconds,
            memory_mib: limits.memory_mib,
            processes: limits.processes,
        }
    }

    /// Returns the checker's settings for an API request. The caller fills in the fields that depend on the files.
    pub fn settings(&self) -> Result<v1::CheckerSettings, String> {
        let scores = CheckScores::from_str_name(&format!("{CHECK_SCORES_PREFIX}{}", self.scores.to_uppercase()))
            .filter(|scores| *scores != CheckScores::Unspecified)
            .ok_or_else(|| format!("`{}` is none of grade, shown, criteria", self.scores))?;
        let limits = v1::CheckLimits {
            cpu_seconds: self.cpu_seconds,
            wall_seconds: self.wall_seconds,
            memory_mib: self.memory_mib,
            processes: self.processes,
        };
        let criteria = self.criteria.clone().into_iter();
        Ok(v1::CheckerSettings {
            upload_id: String::new(),
            limits: Some(limits).filter(|limits| *limits != v1::CheckLimits::default()),
            scores: scores.into(),
            criteria: criteria.map(|(criterion, tests)| v1::CriterionTests { criterion, tests }).collect(),
            results_per_day: self.results_per_day,
            runs_per_day: self.runs_per_day,
            best_counts: self.best_counts,
            setup_approved: false,
            has_setup: false,
            image: self.image.clone(),
            reads_metadata: false,
            history: self.history,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn criterion_requires_key_and_tests() {
        let parsed = parse_criterion("style=pep8, names").unwrap();
        assert_eq!((&*parsed.criterion, parsed.tests.len()), ("style", 2));
        for wrong in ["style", "style=", "=pep8", ""] {
            assert!(parse_criterion(wrong).is_err(), "{wrong}");
        }
    }
}
